#!/usr/bin/env python3
"""Replays the labelled sentences beside this file through `lamma solve`; exits with 1 while any fails.

    python3 check.py [-v] [ID or FILE STEM ...]

README.md describes the labels. A case with `answers` is read by a scripted chat endpoint on loopback, which chooses its answer by
the requested schema and not by the wording of the prompt.
"""

import json
import re
import shutil
import subprocess
import sys
import tempfile
import threading
from collections import Counter
from fnmatch import fnmatchcase
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

HERE = Path(__file__).resolve().parent
QUICK = ["--format", "json", "--bus", "inproc", "--no-improve", "--no-record", "--time-limit", "60"]


class Endpoint(BaseHTTPRequestHandler):
    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        asked = request.get("response_format", {}).get("json_schema", {})
        keys = asked.get("schema", {}).get("properties", {})
        kind = "mission" if "steps" in keys else "parts" if "parts" in keys else asked.get("name")
        self.server.requests.append((kind, request))
        answers = self.server.answers
        answer = answers.get(kind)
        if kind == "robots" and isinstance(answer, list):
            # A server that enforces the schema can name only a crew that it lists.
            answer = {
                part: [crew for crew in form["items"]["enum"] if set(crew.split(" + ")) <= set(answer)][:1]
                for part, form in keys.items()
            }
        if answer and (kind == "mission" or "unused" in keys):
            answer = {**answer, "unused": answers.get("unused", [])}
        prompt = "\n".join(message["content"] for message in request["messages"])
        if kind in ("mission", "facts") and not re.search(answers.get("needs", ""), prompt):
            answer = None
        message = (
            {"content": json.dumps(answer)} if answer else {"content": None, "refusal": f"I lack what `{kind}` needs"}
        )
        body = json.dumps({"choices": [{"message": message}]}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


def serve(handler=Endpoint):
    server = HTTPServer(("127.0.0.1", 0), handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server


def solve(case, server, options=()):
    command = [
        shutil.which("lamma") or sys.exit("lamma is not on PATH"),
        "solve",
        *QUICK,
        *case.get("options", []),
        *options,
    ]
    if "scene" in case:
        command += ["--scene", case["scene"], "--team", case.get("team", "robot1,robot2,robot3")]
    else:
        command += ["--world", str(HERE / "worlds" / case["world"])]
    if "answers" in case:
        server.answers, server.requests = case["answers"], []
        command += ["--lm-url", f"http://127.0.0.1:{server.server_port}/v1", "--lm-model", "scripted"]
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run(
            [*command, "--", case["sentence"]], cwd=folder, capture_output=True, text=True, timeout=90, check=False
        )
    return json.loads(done.stdout) if done.stdout else {"outcome": "error", "reason": done.stderr}


def literals(goal):
    """The literals of a PDDL goal as lists of words. A variable becomes its type, with a number."""
    types = {}
    for names, kind in re.findall(r"((?:\?\S+ )+)- ([\w-]+)", goal):
        types.update({name: f"{kind}_{900 + len(types) + at}" for at, name in enumerate(names.split())})
    goal = re.sub(r"\((?:\?[^()]*)\)|\(not \(= [^()]*\)\)", "", goal)
    found = re.findall(r"\((?:not \([^()]*\)|[<>=]+ \([^()]*\) [^()]*|(?!and |or |exists )[^()]+)\)", goal)
    return [tuple(types.get(word, word) for word in re.findall(r"[^\s()]+", one)) for one in found]


def fits(literal, label):
    def same(word, pattern):
        return any(fnmatchcase(it.lower(), pattern.lower()) for it in (word, re.sub(r"(Basin)?_\d+$", "", word)))

    patterns = [option.split() for option in label.split("|")]
    return any(len(it) == len(literal) and all(map(same, literal, it)) for it in patterns)


def faults(case, goals, plan):
    stated = {literal for goal in goals for literal in literals(goal)}
    labels = [re.fullmatch(r"(?:(\d+) )?(.*)", label).groups() for label in case["goal"]]
    for count, label in labels:
        found = sum(fits(literal, label) for literal in stated)
        if not found or count and found != int(count):
            yield f"{found} of `{label}`"
    allowed = [label for _, label in labels] + case.get("also", [])
    yield from (
        f"not asked for: {' '.join(it)}" for it in sorted(stated) if not any(fits(it, label) for label in allowed)
    )
    if plan is None:
        return

    def ends(pattern):
        said = (
            (" ".join([it["action"], it["robot"], *it["args"]]).lower(), it["start"] + it.get("duration", 1))
            for it in plan
        )
        return [end for text, end in said if fnmatchcase(text, pattern.lower())]

    yield from (f"no step `{it}`" for it in case.get("must", []) if not ends(it))
    yield from (f"forbidden step `{it}`" for it in case.get("never", []) if ends(it))
    yield from (
        f"`{b}` is not after `{a}`"
        for a, b in case.get("order", [])
        if max(ends(a), default=0) >= min(ends(b), default=1e9)
    )
    yield from (f"`{it}` is late" for it, time in case.get("by", []) if max(ends(it), default=0) > time + 0.05)


def verdict(case, result):
    """One of right, asked, no plan and wrong, with the reason."""
    outcome, understood = result["outcome"], result.get("understood", {})
    if "answers" in case and any("built-in" in note for note in understood.get("assumptions", [])):
        return "no plan", understood["assumptions"][0]
    if "outcome" in case:
        return ("right", "") if outcome == case["outcome"] else ("wrong", f"{outcome}: {result.get('reason')}")
    if outcome != "success":
        if case["goal"] is None and outcome != "error":
            return "right", ""
        return "asked" if outcome == "needs_clarification" else "no plan", result["reason"]
    goals = [goal for subtask in understood["subtasks"] for goal in subtask["goal"]]
    why = "acted on" if case["goal"] is None else "; ".join(faults(case, goals, result["plan"]["actions"]))
    return ("wrong", f"{why}. Read back: {understood['read_back']}") if why else ("right", "")


def main():
    wanted, server, passed, total = set(sys.argv[1:]) - {"-v"}, serve(), 0, 0
    for file in sorted(HERE.glob("*.jsonl")):
        counts = Counter()
        for case in map(json.loads, file.read_text(encoding="utf-8").splitlines()):
            if wanted and not wanted & {case["id"], file.stem}:
                continue
            name, why = verdict(case, solve(case, server))
            passes = name == "right" or name == "asked" and case.get("may_ask", False)
            counts[name] += 1
            passed, total = passed + passes, total + 1
            if not passes and "-v" in sys.argv:
                print(f"{case['id']} {name}: {case['sentence']}\n    {why}")
        if counts:
            print(
                f"{file.stem}: "
                + ", ".join(f"{counts[name]} {name}" for name in ("right", "asked", "no plan", "wrong"))
            )
    print(f"{passed} of {total} pass")
    return int(passed < total or not total)


if __name__ == "__main__":
    sys.exit(main())
