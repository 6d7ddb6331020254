"""A run of lamma, and the figures that its event log gives."""

import json
import re
import statistics
import tempfile
from collections import defaultdict
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path
from typing import Any

import program

Entry = dict[str, Any]


@dataclass(frozen=True)
class Run:
    outcome: str
    log: list[Entry]
    cpu_s: float

    def of_kind(self, kind: str) -> list[Entry]:
        return [entry for entry in self.log if entry["kind"] == kind]

    def makespan(self) -> float:
        return float(max(step["end"] for step in self.of_kind("applied")))

    def goals(self) -> list[str]:
        return [subtask["goal"] for subtask in self.of_kind("understood")[0]["subtasks"]]

    def mean_completion(self, goals: list[str]) -> float | None:
        """The mean time at which the goals are reached. Numeric and negative goals are left out."""
        added = {fact.lower(): step["end"] for step in self.of_kind("applied") for fact in step.get("added", [])}
        facts = [re.findall(r"\([^()]*\)", goal.lower()) for goal in goals]
        times = [[added[fact] for fact in own if fact in added] for own in facts]
        return float(statistics.mean(max(ends) for ends in times if ends)) if any(times) else None

    def turn_backs(self, moves: set[str]) -> int:
        """How often a robot was on its way to a step that the next plan gave to another robot."""
        begun: dict[tuple[int, str], int] = defaultdict(int)
        for step in self.of_kind("applied"):
            begun[step["epoch"], step["robot"]] = max(begun[step["epoch"], step["robot"]], step["step"])
        count = 0
        is_on_its_way: dict[str, bool] = defaultdict(bool)
        for old, new in pairwise(self.of_kind("plan")):
            # A station's place may change with the robot, so a step is known by its action and its first argument.
            doers = {(step["action"], *step["args"][:1]): step["robot"] for step in new["steps"]}
            next_work: dict[str, Entry] = {}
            for step in old["steps"]:
                robot, is_move = step["robot"], step["action"] in moves
                if step["step"] <= begun[old["epoch"], robot]:
                    is_on_its_way[robot] = is_move
                elif not is_move:
                    next_work.setdefault(robot, step)
            for robot, step in next_work.items():
                if is_on_its_way[robot] and doers.get((step["action"], *step["args"][:1]), robot) != robot:
                    count += 1
                    is_on_its_way[robot] = False
        return count


def read_log(folder: Path) -> list[Entry]:
    path = folder / "record.jsonl"
    entries = [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []
    return sorted(entries, key=lambda entry: entry["t"])


def run(lamma: program.Lamma, world: Path, *options: object) -> Run:
    with tempfile.TemporaryDirectory() as folder:
        measured = lamma.measure("run", "--world", world, "--bus=inproc", "--run-dir", Path(folder, "run"), *options)
        return Run(measured.result["outcome"], read_log(Path(folder, "run")), measured.cpu_s)
