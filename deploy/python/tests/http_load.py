"""Requests a second over HTTP on loopback, beside a working team. Prints a JSON line for each offered rate.

Of 20 requests, 16 look up a mission, and one each submits, lists new events, lists rules and asks for the whole status.
"""

import argparse
import contextlib
import json
import os
import statistics
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from lamma import Team
from lamma._team import command
from web import Web

TOTES = 40


def client(web: Web, number: int, clients: int, rate: int, seconds: float) -> list[tuple[int, float]]:
    """Sends on a fixed schedule. Gives each status, and the time from when the request was due."""
    results, start, mission, cursor = [], time.monotonic() + number / rate, "first", 0
    with contextlib.closing(web.connection()) as connection:
        for count in range(round(rate * seconds / clients)):
            due = start + count * clients / rate
            time.sleep(max(0, due - time.monotonic()))
            kind, serial = (count + number) % 20, count // 20 * clients + number
            if kind == 0:
                mission = f"m-{rate}-{serial}"
                goal = f"(tote-at tote{serial % TOTES + 1} bay{serial * 7 % 13 + 1})"
                connection.request("POST", "/v1/missions", json.dumps({"id": mission, "goal": goal}), web.bearer())
            else:
                path = {1: f"events/page?after={cursor}", 2: "rules", 3: "status"}.get(kind, f"missions/{mission}")
                connection.request("GET", f"/v1/{path}", headers=web.bearer())
            response = connection.getresponse()
            answer = response.read()
            if kind == 1 and (events := json.loads(answer).get("events")):
                cursor = events[-1]["cursor"]
            results.append((response.status, time.monotonic() - due))
    return results


def measure(rate: int, args: argparse.Namespace) -> None:
    with Team.up("w", run_dir=f"run-{rate}", options=["--http=0", f"--step-ms={args.step_ms}"]) as team:
        web = Web(team)
        team.submit(goal="(tote-at tote1 bay1)", id="first").wait()
        with ThreadPoolExecutor(args.clients) as pool:
            start = time.monotonic()
            clients = [pool.submit(client, web, it, args.clients, rate, args.seconds) for it in range(args.clients)]
            results = [result for one in clients for result in one.result()]
        elapsed = time.monotonic() - start
        states = Counter(event.state for event in team.events() if event.id != "first")
    statuses = Counter(status for status, _ in results)
    percentiles = statistics.quantiles([seconds * 1000 for _, seconds in results], n=100)
    figures = {"offered_per_s": rate, "answered_per_s": round(statuses[200] / elapsed), "statuses": statuses}
    figures |= {"median_ms": round(percentiles[49], 1), "p99_ms": round(percentiles[98], 1)}
    print(json.dumps(figures | {"missions_done": states["done"], "missions_failed": states["failed"]}), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rates", type=int, nargs="+", default=[500, 900], help="requests a second")
    parser.add_argument("--seconds", type=float, default=20)
    parser.add_argument("--clients", type=int, default=20)
    parser.add_argument("--robots", type=int, default=8)
    parser.add_argument("--step-ms", type=int, default=10)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="lamma-load-") as folder:
        os.chdir(folder)
        command("new", "--world=w", f"--robots={args.robots}", f"--goals={TOTES}")
        for rate in args.rates:
            measure(rate, args)


if __name__ == "__main__":
    main()
