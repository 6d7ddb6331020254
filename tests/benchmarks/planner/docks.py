#!/usr/bin/env python3
"""Compares "one robot at a dock" as an `always` with the same world written with a `free` predicate.

Robots fetch totes from shelves and unload them at docks. Fails if the constraint's makespan is over 10 % longer.
"""

import argparse
import json
import subprocess
import sys
import tempfile
from pathlib import Path

DOMAIN = """(define (domain depot) (:requirements :adl :durative-actions :constraints)
  (:types robot tote place)
  (:predicates (at ?r - robot ?p - place) (lies ?t - tote ?p - place) (carries ?r - robot ?t - tote) (empty ?r - robot)
    (lane ?a ?b - place) (dock ?p - place) (floor ?p - place) (free ?p - place))
  {moves}
  (:durative-action pick :parameters (?r - robot ?t - tote ?p - place) :duration (= ?duration 2)
    :condition (and (at start (lies ?t ?p)) (at start (empty ?r)) (over all (at ?r ?p)))
    :effect (and (at start (not (lies ?t ?p))) (at start (not (empty ?r))) (at end (carries ?r ?t))))
  (:durative-action unload :parameters (?r - robot ?t - tote ?p - place) :duration (= ?duration 6)
    :condition (and (at start (carries ?r ?t)) (over all (at ?r ?p)))
    :effect (and (at start (not (carries ?r ?t))) (at end (lies ?t ?p)) (at end (empty ?r)))))"""
MOVE = """(:durative-action {name} :parameters (?r - robot ?a ?b - place) :duration (= ?duration 3)
    :condition (at start (and (at ?r ?a) (lane ?a ?b) {needs}))
    :effect (and (at start (not (at ?r ?a))) (at end (at ?r ?b)) {does}))"""
RULE = """(:constraints (always (forall (?a ?b - robot ?p - place)
  (imply (and (dock ?p) (at ?a ?p) (at ?b ?p)) (= ?a ?b)))))"""


def domain(with_free: bool) -> str:
    moves = [("drive", "", "")]
    if with_free:
        moves = [
            ("drive", "(floor ?a) (floor ?b)", ""),
            ("enter", "(dock ?b) (free ?b)", "(at start (not (free ?b)))"),
            ("leave", "(dock ?a)", "(at start (free ?a))"),
        ]
    return DOMAIN.format(moves="\n  ".join(MOVE.format(name=name, needs=needs, does=does) for name, needs, does in moves))


def problem(robots: int, with_free: bool) -> str:
    """A row of halls, each with a shelf and a dock. There are five robots and ten totes for each hall."""
    halls = max(robots // 5, 1)
    init, goal, places = [], [], []
    for n in range(halls):
        places += [f"hall{n}", f"shelf{n}", f"dock{n}"]
        for other in [f"shelf{n}", f"dock{n}", *([f"hall{n - 1}"] if n else [])]:
            init.append(f"(lane hall{n} {other}) (lane {other} hall{n})")
        init.append(f"(dock dock{n}) (free dock{n}) (floor hall{n}) (floor shelf{n})")
    init += [f"(at r{n} hall{n % halls}) (empty r{n})" for n in range(robots)]
    for n in range(2 * robots):
        init.append(f"(lies t{n} shelf{n % halls})")
        goal.append(f"(lies t{n} dock{(n + n // halls % 2) % halls})")
    names = f"{' '.join(f'r{n}' for n in range(robots))} - robot {' '.join(f't{n}' for n in range(2 * robots))} - tote"
    return (
        f"(define (problem day) (:domain depot) (:objects {names} {' '.join(places)} - place)\n"
        f"(:init {' '.join(init)})\n(:goal (and {' '.join(goal)}))\n{'' if with_free else RULE})"
    )


def makespan(lamma: str, folder: Path, robots: int, with_free: bool) -> float:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "domain.pddl").write_text(domain(with_free), encoding="utf-8")
    (folder / "problem.pddl").write_text(problem(robots, with_free), encoding="utf-8")
    command = [lamma, "solve", "--world", ".", "--bus", "inproc", "--plan-file", "plan", "--format", "json"]
    result = json.loads(subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False).stdout)
    if result["outcome"] != "success":
        sys.exit(f"{folder.name}: {result['reason']}")
    subprocess.run([lamma, "validate", "domain.pddl", "problem.pddl", "plan"], cwd=folder, capture_output=True, check=True)
    return float(result["plan"]["makespan"])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lamma", default="target/release/lamma")
    parser.add_argument("--robots", type=int, nargs="+", default=[10, 40])
    parser.add_argument("--keep", type=Path, help="a folder for the worlds")
    args = parser.parse_args()
    lamma, worst = str(Path(args.lamma).resolve()), 0.0
    with tempfile.TemporaryDirectory() as temporary:
        folder = args.keep or Path(temporary)
        for robots in args.robots:
            free = makespan(lamma, folder / f"free-{robots}", robots, True)
            always = makespan(lamma, folder / f"always-{robots}", robots, False)
            worst = max(worst, always / free)
            print(f"{robots} robots: {free:.2f} with `free`, {always:.2f} with `always`: {always / free:.2f}", flush=True)
    return 1 if worst > 1.1 else 0


if __name__ == "__main__":
    sys.exit(main())
