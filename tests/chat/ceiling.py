#!/usr/bin/env python3
"""What the paper's six modules reach if the chat model's answers are right, beside the built-in model.

    python3 tests/chat/ceiling.py [--mat-thor DIR] [--only TEXT] [--no-built-in]

A scripted endpoint on loopback answers from the tasks' labels. It may use only what the prompt and the schema offer: it
takes names from the prompt, chooses among the crews that it offers, and refuses if its answer does not fit the
schema. The result is the method's ceiling, and says nothing of any model's skill. LAMMA names the program, if it is not
on the PATH. The exit code is 1 if a suite has more than one failure among its fair tasks.
"""

import argparse
import difflib
import json
import os
import re
import subprocess
import sys
import tempfile
import threading
from collections import Counter
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

Json = Any
OWN_TASKS = Path(__file__).resolve().parents[2] / "domains/tasks/mat-thor.jsonl"
# The released lines that no right reading can pass.
UNFAIR = {
    "FloorPlan15pddl-9": "its label is about other objects",
    "FloorPlan21pddl-4": "its label is about other objects",
    "FloorPlan303pddl-1": "its label is about other objects",
    "FloorPlan414-1": "its label is about other objects",
    "FloorPlan21pddl-1": "nobody can open the fridge",
    "FloorPlan303pddl-2": "the scene lacks its television",
}
FLAGS = {"isToggled": ("off", "on"), "isOpen": ("closed", "open"), "isDirty": ("clean", "dirty")}


def make(thing: str, state: str, many: str = "1") -> Json:
    return {"make": thing, "be": state, "many": many}


def put(thing: str, place: str, count: int = 1) -> Json:
    return {"put": thing, "in": place, "many": str(count)}


def facts_of(entry: Json) -> Iterator[Json]:
    """An entry of a task file's goal, as the facts of an answer."""
    contents = entry.get("contains", [])
    for at, item in enumerate(contents):
        if isinstance(item, dict):
            yield from facts_of(item)
            yield put(item["object"], entry["object"])
        elif item not in contents[:at]:
            yield put(item, entry["object"], contents.count(item))
    for name, value in entry.get("is", {}).items():
        if name in FLAGS:
            state = FLAGS[name][value]
        elif name == "fillLiquid":
            state = f"full of {value}"
        else:
            state = (value if isinstance(value, str) else name.removeprefix("is")).lower()
        yield make(entry["object"], state, "all" if entry.get("all") else "1")


def own_labels() -> dict[str, list[Json]]:
    tasks = map(json.loads, OWN_TASKS.read_text().splitlines())
    return {task["instruction"]: [fact for entry in task["goal"] for fact in facts_of(entry)] for task in tasks}


def released_labels(folder: Path) -> dict[str, list[Json]]:
    """A third of the released lines are no JSON, so they are searched and not parsed."""
    entry = re.compile(r'"name" *: *"(.*?)", *"contains" *: *\[(.*?)\], *"state" *: *"?(\w+)')
    labels: dict[str, list[Json]] = {}
    for line in (line for file in sorted(folder.glob("*.json")) for line in file.read_text().splitlines()):
        if task := re.search(r'"task" *: *"(.*?)"', line):
            facts = labels[task[1].strip()] = []
            for name, contents, state in entry.findall(line):
                items = re.findall(r"\w+", contents)
                word = state.lower().replace("opened", "open")
                if word != "none":
                    # "Sliced" beside a list of contents is said of those.
                    facts += [make(thing, word) for thing in (items if word == "sliced" and items else [name])]
                facts += [put(item, name) for item in items]
    return labels


def conforms(value: Json, schema: Json, root: Json) -> bool:
    if "$ref" in schema:
        return conforms(value, root["$defs"][schema["$ref"].split("/")[-1]], root)
    if "anyOf" in schema:
        return any(conforms(value, choice, root) for choice in schema["anyOf"])
    if schema["type"] == "object":
        keys = schema["properties"]
        is_whole = isinstance(value, dict) and value.keys() == keys.keys()
        return is_whole and all(conforms(value[key], keys[key], root) for key in keys)
    if schema["type"] == "array":
        is_bounded = isinstance(value, list) and len(value) <= schema.get("maxItems", len(value))
        return is_bounded and all(conforms(item, schema["items"], root) for item in value)
    kinds = {"string": str, "boolean": bool, "integer": int, "null": type(None)}
    return isinstance(value, kinds[schema["type"]]) and value in schema.get("enum", [value])


def numbered(text: str) -> list[str]:
    return re.findall(r"^\d+\. (.*)", text, re.MULTILINE)


def answer_parts(said: str, schema: Json) -> Json:
    keys = schema["properties"]["parts"]["items"]["properties"]
    part = {"text": said.strip(), "then": False, "after": [], "robots": []}
    return {"parts": [{key: part[key] for key in keys}]}


def answer_facts(label: list[Json], prompt: str, schema: Json, objection: str) -> Json:
    types = re.findall(r"In this room there are: (.*)\.", prompt)[0].split(", ")
    names = {name.lower(): name for name in types}

    def spelt(name: str) -> str:
        close = difflib.get_close_matches(name.strip(" ,").lower(), names, 1, 0.75)
        return names[close[0]] if close else name

    def short(fact: Json) -> Json:
        goal = f"{spelt(fact['put'])} at {spelt(fact['in'])}" if "put" in fact else f"{spelt(fact['make'])} {fact['be']}"
        if "goal" not in schema["$defs"]:
            return goal if fact["many"] == "1" else f"{fact['many']} {goal}"
        # A small model's schema lists the goals, but not with every count.
        return goal if fact["many"] == "1" else {"many": fact["many"], "goal": goal, "using": None, "which": []}

    facts = [short(fact) for fact in label]
    # Labels leave parts of their sentences out. What lamma finds missing is listed as unused.
    unused = re.findall(r'(?:names|corresponds to) "(.*?)"', objection)
    return {"1": facts, "unused": unused}


def answer_robots(schema: Json, said: str, objection: str) -> Json:
    """The smallest crew, of the robots with the least work so far. After a failure, the largest."""
    work: Counter[str] = Counter()
    answer = {}
    for number, choice in schema["properties"].items():
        crews = [crew.split(" + ") for crew in choice["items"]["enum"]]
        crews.sort(key=lambda crew: (len(crew), sum(work[robot] for robot in crew)))
        crew = crews[-1 if f'"{number}":' in objection or "Allocate otherwise" in said else 0]
        work.update(crew)
        answer[number] = [" + ".join(crew)]
    return answer


def answer_order(said: str, objection: str) -> Json:
    """A plan waits for the earlier ones with which it shares a robot or an object. If that fails, it waits for all."""
    names = [set(re.findall(r"^\S+:|\w+_\d+", plan)) for plan in numbered(said)]
    return {
        str(at + 1): [str(before + 1) for before in range(at) if objection or names[before] & own]
        for at, own in enumerate(names)
    }


def answer(request: Json, labels: dict[str, list[Json]]) -> Json:
    asked, texts = request["response_format"]["json_schema"], [it["content"] for it in request["messages"]]
    is_sent_back = texts[-1].startswith("This answer cannot be used")
    said, objection = (texts[-3], texts[-1]) if is_sent_back else (texts[-1], "")
    schema = asked["schema"]
    if asked["name"] == "parts":
        found = answer_parts(said, schema)
    elif asked["name"] == "facts":
        found = answer_facts(labels[numbered(said)[0]], texts[0], schema, objection)
    elif asked["name"] == "robots":
        found = answer_robots(schema, said, objection)
    else:
        found = answer_order(said, objection)
    return found if conforms(found, schema, schema) else None


def serve(labels: dict[str, list[Json]]) -> ThreadingHTTPServer:
    class Endpoint(BaseHTTPRequestHandler):
        def reply(self, value: Json) -> None:
            body = json.dumps(value).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def do_GET(self) -> None:
            self.reply({"data": [{"id": "scripted"}]})

        def do_POST(self) -> None:
            found = answer(json.loads(self.rfile.read(int(self.headers["Content-Length"]))), labels)
            refusal = {"content": None, "refusal": "the schema cannot express the label"}
            self.reply({"choices": [{"message": {"content": json.dumps(found)} if found else refusal}]})

        def log_message(self, format: str, *args: object) -> None:
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 0), Endpoint)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server


def bench(title: str, options: list[str]) -> int:
    """Prints the successes of a suite, and returns the number of its fair tasks that have failed."""
    command = [os.environ.get("LAMMA", "lamma"), "bench", "--format=json", "--bus=inproc", "--no-improve", *options]
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run([*command, f"--run-dir={folder}/runs"], capture_output=True, text=True, check=False)
    tasks = json.loads(done.stdout or sys.exit(done.stderr))["tasks"]
    fair = [task for task in tasks if task["id"] not in UNFAIR]
    failed = [task for task in fair if task["outcome"] != "success"]
    of_all = f"{sum(task['outcome'] == 'success' for task in tasks)} of {len(tasks)}"
    of_fair = f"; {len(fair) - len(failed)} of the {len(fair)} fair ones" if len(fair) < len(tasks) else ""
    unrequested = sum(len(task["understood"].get("unrequested", [])) for task in fair)
    print(f"{title}: {of_all}{of_fair}; {unrequested} unrequested goals", flush=True)
    for task in failed:
        print(f"    {task['id']}: {task['outcome']}: {task['reason'][:160]}")
    return len(failed)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--mat-thor", type=Path, metavar="DIR", help="the released files: tasks/ and robots.json")
    parser.add_argument("--only", metavar="TEXT", help="only the tasks with this in their id")
    parser.add_argument("--no-built-in", action="store_true", help="leave the built-in model out")
    args = parser.parse_args()
    suites = [("our tasks", [f"--tasks={OWN_TASKS}"], own_labels())]
    if args.mat_thor:
        released = [f"--mat-thor={args.mat_thor}/tasks", f"--robots={args.mat_thor}/robots.json"]
        suites.append(("MAT-THOR", released, released_labels(args.mat_thor / "tasks")))
    failures = []
    for name, options, labels in suites:
        options += [f"--only={args.only}"] if args.only else []
        with serve(labels) as server:
            model = [f"--lm-url=http://127.0.0.1:{server.server_port}/v1", "--lm-model=scripted"]
            failures.append(bench(f"{name}, six modules", [*options, *model, "--allocator=lm", "--combiner=lm"]))
            server.shutdown()
        if not args.no_built_in:
            bench(f"{name}, built-in model", options)
    return int(max(failures) > 1)


if __name__ == "__main__":
    sys.exit(main())
