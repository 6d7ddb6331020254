#!/usr/bin/env python3
"""How long a standing team takes for a burst of instructions with a slow chat model, and for a PDDL goal behind them.

    PYTHONPATH=deploy/python python3 tests/chat/burst.py [--instructions 20] [--latency 6] [--slots N]

A script on loopback plays the model. LAMMA names the program, if it is not on the PATH.
"""

import argparse
import contextlib
import json
import re
import tempfile
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from lamma import Team
from lamma._team import command


def service(latency: float, slots: int) -> ThreadingHTTPServer:
    """A fake chat service that answers after `latency` seconds, and works on `slots` requests at a time."""
    free = threading.Semaphore(slots)

    class Handler(BaseHTTPRequestHandler):
        def log_message(self, *_: object) -> None:
            pass

        def do_POST(self) -> None:
            body = json.loads(self.rfile.read(int(self.headers["content-length"])))
            text = body["messages"][-1]["content"].rpartition("Instruction: ")[2]
            goal = "(tote-at {} {})".format(*re.findall(r"\w+\d", text))
            answer = json.dumps({"steps": [{"text": text, "goal": [{"pddl": goal}]}]})
            data = json.dumps({"choices": [{"message": {"content": answer}, "finish_reason": "stop"}]}).encode()
            with free:
                time.sleep(latency)
            with contextlib.suppress(ConnectionError):
                self.send_response(200)
                self.send_header("content-length", str(len(data)))
                self.end_headers()
                self.wfile.write(data)

    class Server(ThreadingHTTPServer):
        request_queue_size = 64

    server = Server(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--instructions", type=int, default=20)
    parser.add_argument("--latency", type=float, default=6, help="seconds for an answer")
    parser.add_argument("--slots", type=int, default=1000, help="requests that the service works on at a time")
    args = parser.parse_args()
    count = args.instructions
    url = f"http://127.0.0.1:{service(args.latency, args.slots).server_port}/v1"
    with tempfile.TemporaryDirectory() as folder:
        command("new", f"--world={folder}/site", "--robots=4", f"--goals={count + 1}")
        options = [f"--lm-url={url}", "--lm-model=script"]
        with Team.up(f"{folder}/site", run_dir=f"{folder}/team", options=options) as team:
            start = time.monotonic()
            ids = [team.submit(f"Bringe tote{n} nach bay{1 + n % 4}").id for n in range(1, count + 1)]
            goal = team.submit(goal=f"(tote-at tote{count + 1} bay1)").id
            while any(it.id in ids and it.state == "queued" and not it.read_back for it in team.status().missions):
                time.sleep(0.2)
            read = time.monotonic() - start
            done = sum(team.wait(id).state == "done" for id in ids)
            first_step = team.wait(goal).first_step_ms
    print("| instructions | all read after, s | done | the goal's first step after, ms |\n|--:|--:|--:|--:|")
    print(f"| {count} | {read:.1f} | {done} | {first_step} |")


if __name__ == "__main__":
    main()
