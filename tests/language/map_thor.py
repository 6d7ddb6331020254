#!/usr/bin/env python3
"""Runs MAP-THOR's tasks from their sentences, which are read from a checkout of LLaMAR. README.md explains map_thor.json."""

from __future__ import annotations

import argparse
import json
import subprocess
import tempfile
from collections import Counter
from functools import cache
from pathlib import Path

from states import Row

FACTS: dict[str, Row] = json.loads(Path(__file__).with_suffix(".json").read_text())
VERDICTS = {"success": "succeeded", "needs_clarification": "asked", "goal_not_reached": "goal missed"}
QUICK = ["--bus", "inproc", "--no-improve", "--no-record", "--time-limit", "5"]


def call(lamma: Path, *arguments: str, folder: str | None = None) -> Row:
    done = subprocess.run([str(lamma), *arguments, "--format", "json"], cwd=folder, capture_output=True, text=True, check=False)
    if not done.stdout:
        raise SystemExit(done.stderr)
    return dict(json.loads(done.stdout))


@cache
def objects_of(lamma: Path, scene: str) -> list[Row]:
    return list(call(lamma, "show", scene)["objects"])


def pairs(checkout: Path) -> dict[tuple[str, str], str]:
    """The sentence of each task and scene, without repeats."""
    folders = {facts.get("listed_as", name): name for name, facts in FACTS.items()}
    return {
        (folders[entry["task_name"]], scene): entry["task_description"]
        for file in sorted(checkout.glob("configs/config_type*.json"))
        for entry in json.loads(file.read_text())["tasks"]
        for scene in entry["task_floorplans"]
    }


def goal(facts: Row, objects: list[Row]) -> list[Row]:
    def wanted(kinds: list[str]) -> list[str]:
        return [kind for kind in kinds if not facts.get("if_present") or any(each["type"] == kind for each in objects)]

    def items(kind: str) -> list[str]:
        return [each["name"] for each in objects if each["type"] == kind and facts.get("every")] or [kind]

    places = [(place, kind) for place, kinds in facts.get("put", {}).items() for kind in wanted(kinds)]
    entries: list[Row] = [{"object": place, "contains": [item]} for place, kind in places for item in items(kind)]
    return entries + [{"object": kind, "all": True, "is": facts["make"]} for kind in wanted(facts.get("of", []))]


def start(facts: Row, objects: list[Row]) -> list[Row]:
    """The scene's movable objects, with the task's initial state."""
    moved = {f"{kind}_1" for kinds in facts.get("put", {}).values() for kind in kinds}
    entries = []
    for each in objects:
        changed = facts["start_is"] if each["type"] in facts.get("of", []) else {}
        if "pickupable" in each["affordances"]:
            place = facts["start_on"] if each["name"] in moved else each["in"]
            entries.append({"type": each["type"], "in": place, "is": each["is"] | changed})
        elif changed:
            entries.append({"type": each["type"], "is": changed})
    return entries


def task(lamma: Path, name: str, scene: str, sentence: str) -> Row:
    facts = FACTS[name] | FACTS[name].get("scenes", {}).get(scene, {})
    objects = objects_of(lamma, scene)
    if "correct" in facts:
        sentence = sentence.replace(*facts["correct"])
    row: Row = {"id": f"{name}-{scene}", "category": name, "scene": scene, "instruction": sentence}
    row |= {"team": ["robot1", "robot2"], "goal": goal(facts, objects)}
    return row | {"objects": start(facts, objects)} if facts.keys() & {"start_is", "start_on"} else row


def lines(rows: list[Row]) -> str:
    return "".join(json.dumps(row) + "\n" for row in rows)


def leaves_open(result: Row) -> bool:
    door = FACTS[result["category"]].get("closes")
    steps = Counter(step["action"] for step in result["plan"]["actions"] if step["args"][:1] == [f"{door}_1"])
    return steps["OpenObject"] > steps["CloseObject"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("lamma", type=Path, help="the binary")
    parser.add_argument("checkout", type=Path, help="of github.com/nsidn98/LLaMAR")
    parser.add_argument("--details", action="store_true", help="print a line for each pair that failed or does not fit")
    parser.add_argument("--keep", type=Path, help="write the task file of the fitting pairs here")
    given = parser.parse_args()
    lamma = given.lamma.resolve()
    tasks = [task(lamma, name, scene, sentence) for (name, scene), sentence in pairs(given.checkout).items()]
    if not tasks:
        parser.error("no configs/config_type*.json in the checkout")
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "tasks.jsonl").write_text(lines(tasks))
        report = call(lamma, "bench", "--tasks", "tasks.jsonl", *QUICK, folder=folder)
    # `bench` does not run a task whose objects are missing or whose placement is refused.
    unfit = {tasks[entry["line"] - 1]["id"]: entry["what"] for entry in report["not_read"]}
    results = [result | {"verdict": VERDICTS.get(result["outcome"], "other")} for result in report["tasks"]]
    if given.keep:
        given.keep.write_text(lines([row for row in tasks if row["id"] not in unfit]))
    if given.details:
        for name, why in unfit.items():
            print(f"{name}: does not fit: {why}")
        for result in results:
            if result["verdict"] != "succeeded":
                print(f'{result["id"]}: {result["verdict"]}: "{result["instruction"]}": {result["reason"]}')
    verdicts = Counter(result["verdict"] for result in results)
    counts = {"pairs": len(tasks), "fitting": len(results)} | {name: verdicts[name] for name in [*VERDICTS.values(), "other"]}
    for name, count in counts.items():
        print(f"{name:12}{count:4}")
    done = [result for result in results if result["verdict"] == "succeeded"]
    idle = sum(not result["plan"]["actions"] for result in done)
    print(f"Of the successes, {idle} had nothing to do, and {sum(map(leaves_open, done))} left the fridge open.")


if __name__ == "__main__":
    main()
