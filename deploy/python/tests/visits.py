"""A small world with travel times, and single runs with their event logs."""

import json
import os
import tempfile
from pathlib import Path
from typing import Any

from studies import write
from support import PACKAGE, lamma

SEEDS = range(*map(int, os.environ.get("LAMMA_SEEDS", "0..4").split("..")))
STUDIES = PACKAGE.parent / "studies"
# No load of the host makes a robot late, and planning is cheap.
QUICK = ["--stall-limit=60", "--join-limit=100", "--effort=quick", "--no-improve"]
DOMAIN = """(define (domain visit) (:requirements :typing :durative-actions :numeric-fluents :timed-initial-literals)
  (:types robot place) (:predicates (robot-at ?r - robot ?p - place) (lane ?a ?b - place) (visited ?p - place) (open ?p - place))
  (:functions (way ?a ?b - place) (distance))
  (:durative-action drive :parameters (?r - robot ?a ?b - place) :duration (= ?duration (way ?a ?b))
    :condition (and (at start (robot-at ?r ?a)) (at start (lane ?a ?b)))
    :effect (and (at start (not (robot-at ?r ?a))) (at end (robot-at ?r ?b)) (at end (increase (distance) (way ?a ?b)))))
  (:durative-action visit :parameters (?r - robot ?p - place) :duration (= ?duration 1)
    :condition (and (at start (open ?p)) (over all (robot-at ?r ?p))) :effect (at end (visited ?p))))"""


def write_visits(ways: dict[str, int], metric: str = "", **hours: tuple[int, int]) -> None:
    """The world `w`: two robots start at `h`, and visit all other places. A key of `ways` has the letters of a lane's ends."""
    targets = sorted(set("".join(ways)) - {"h"})
    init = [f"(lane {a} {b}) (= (way {a} {b}) {time})" for ends, time in ways.items() for a, b in zip(ends, ends[::-1], strict=True)]
    init += [f"(open {it})" for it in targets if it not in hours]
    init += [f"(at {opens} (open {it})) (at {closes} (not (open {it})))" for it, (opens, closes) in hours.items()]
    write("w/domain.pddl", DOMAIN)
    write("w/problem.pddl", f"""(define (problem p) (:domain visit) (:objects r1 r2 - robot h {" ".join(targets)} - place)
  (:init (robot-at r1 h) (robot-at r2 h) (= (distance) 0) {" ".join(init)})
  (:goal (and {" ".join(f"(visited {it})" for it in targets)})) {metric})""")


def allocator(command: str) -> str:
    """The option for a Python program that finds the package."""
    return f"--allocator=command:PYTHONPATH='{PACKAGE}:{PACKAGE}/examples' python3 -S {command}"


class Run:
    SETTINGS = QUICK

    def __init__(self, world: str, *options: str, code: int = 0) -> None:
        self.folder = Path(tempfile.mkdtemp(dir="."))
        done = lamma("run", "--world", world, "--format=json", "--run-dir", self.folder, *self.SETTINGS, *options)
        assert done.returncode == code, done.stdout[:2000] + done.stderr
        self.result = json.loads(done.stdout)
        self.makespan = self.result["plan"]["makespan"]
        self.log = [json.loads(line) for line in (self.folder / "record.jsonl").read_text().splitlines()]

    def of(self, kind: str) -> list[dict[str, Any]]:
        return [line for line in self.log if line["kind"] == kind]

    def steps(self, before: float = float("inf")) -> list[tuple[float, str, str, list[str]]]:
        return sorted((it["start"], it["robot"], it["action"], it["args"]) for it in self.of("applied") if it["start"] < before)
