#!/usr/bin/env python3
"""Compares lamma with Kairos on generated PDDL 3 tasks: `pddl3.py LAMMA KAIROS [--durative] [--seeds FROM TO]`.

Each task has random constraints and preferences. Both validators judge a random walk, and Kairos judges the plans of
`lamma plan` and of `lamma solve`. They must agree on validity and on the metric. Where lamma proves that there is no
plan, Kairos must find none. Needs `kairos-planner==1.0.6`.
"""

from __future__ import annotations

import argparse
import json
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

DOMAIN = """(define (domain rounds)
  (:requirements :typing :adl :numeric-fluents :constraints :preferences)
  (:types robot room)
  (:predicates (in ?r - robot ?x - room) (door ?a ?b - room) (checked ?x - room) (lit ?x - room))
  (:functions (total-cost) (wear ?r - robot))
  (:action enter :parameters (?r - robot ?a ?b - room) :precondition (and (in ?r ?a) (door ?a ?b))
    :effect (and (not (in ?r ?a)) (in ?r ?b) (increase (total-cost) 2)))
  (:action check :parameters (?r - robot ?x - room) :precondition (and (in ?r ?x) (not (checked ?x)))
    :effect (and (checked ?x) (increase (wear ?r) 1) (increase (total-cost) 1)))
  (:action light :parameters (?r - robot ?x - room) :precondition (in ?r ?x)
    :effect (and (forall (?y - room) (when (door ?x ?y) (not (lit ?y)))) (lit ?x) (increase (total-cost) 1))))
"""
DURATIONS = {"enter": 3, "check": 2, "light": 1}
DURATIVE = """(define (domain rounds)
  (:requirements :typing :adl :numeric-fluents :durative-actions :constraints :preferences)
  (:types robot room)
  (:predicates (in ?r - robot ?x - room) (door ?a ?b - room) (checked ?x - room) (lit ?x - room))
  (:functions (total-cost) (wear ?r - robot))
  (:durative-action enter :parameters (?r - robot ?a ?b - room) :duration (= ?duration 3)
    :condition (at start (and (in ?r ?a) (door ?a ?b)))
    :effect (and (at start (not (in ?r ?a))) (at end (in ?r ?b)) (at end (increase (total-cost) 2))))
  (:durative-action check :parameters (?r - robot ?x - room) :duration (= ?duration 2)
    :condition (and (at start (not (checked ?x))) (over all (in ?r ?x)))
    :effect (and (at end (checked ?x)) (at start (increase (wear ?r) 1)) (at end (increase (total-cost) 1))))
  (:durative-action light :parameters (?r - robot ?x - room) :duration (= ?duration 1)
    :condition (over all (in ?r ?x))
    :effect (and (at start (lit ?x)) (at end (increase (total-cost) 1)))))
"""
ROBOTS, ROOMS = ["r1", "r2"], ["a", "b", "c", "d"]
DOORS = [(room, ROOMS[(at + way) % len(ROOMS)]) for at, room in enumerate(ROOMS) for way in (1, -1)]


def condition(draw: random.Random) -> str:
    robot, room, other = draw.choice(ROBOTS), draw.choice(ROOMS[1:]), draw.choice(ROOMS)
    return draw.choice(
        [
            f"(in {robot} {room})",
            f"(checked {room})",
            f"(lit {room})",
            f"(exists (?r - robot) (in ?r {room}))",
            f"(and (in r1 {room}) (in r2 {other}))",
            f"(or (lit {room}) (checked {other}))",
            f"(>= (wear {robot}) 2)",
        ]
    )


def constraint(draw: random.Random, durative: bool) -> str:
    one, other = condition(draw), condition(draw)
    return draw.choice(
        [
            f"(always (not {one}))",
            f"(always (imply {one} {other}))",
            f"(sometime {one})",
            f"(at end {one})",
            f"(within {draw.randint(2, 12) + 0.5 if durative else draw.randint(1, 5)} {one})",
            f"(sometime-before {one} {other})",
            f"(sometime-after {one} {other})",
            f"(at-most-once {one})",
            f"(forall (?q - robot) (at-most-once (in ?q {draw.choice(ROOMS)})))",
        ]
    )


def problem(draw: random.Random, goal: str, durative: bool) -> str:
    hard = " ".join(constraint(draw, durative) for _ in range(draw.randint(0, 2)))
    soft = " ".join(f"(preference p{n} {constraint(draw, durative)})" for n in (1, 2))
    penalties = " ".join(f"(* {draw.randint(1, 9)} (is-violated p{n}))" for n in (0, 1, 2))
    return f"""(define (problem p) (:domain rounds) (:objects r1 r2 - robot {" ".join(ROOMS)} - room)
  (:init (in r1 a) (in r2 a) {" ".join(f"(door {x} {y})" for x, y in DOORS)}
         (= (total-cost) 0) (= (wear r1) 0) (= (wear r2) 0))
  (:goal (and {goal} (preference p0 {condition(draw)})))
  (:constraints (and {hard} {soft}))
  (:metric minimize (+ (total-cost) {penalties})))
"""


def walk(draw: random.Random) -> tuple[list[str], str]:
    """Applicable actions, and a goal that holds after them."""
    places, checked, plan = dict.fromkeys(ROBOTS, "a"), list[str](), list[str]()
    while len(plan) < 6 or not checked:
        robot = draw.choice(ROBOTS)
        here, action = places[robot], draw.choice(["enter", "enter", "check", "light"])
        if action == "enter":
            places[robot] = draw.choice([y for x, y in DOORS if x == here])
            plan.append(f"(enter {robot} {here} {places[robot]})")
        elif action == "light" or here not in checked:
            checked += [here] if action == "check" else []
            plan.append(f"({action} {robot} {here})")
    return plan, f"(checked {checked[-1]})"


def timed(plan: list[str]) -> list[str]:
    """Each robot's steps one after the other, beside those of the other robot."""
    free, steps = {robot: 0.001 + 0.004 * at for at, robot in enumerate(ROBOTS)}, list[tuple[float, str]]()
    for step in plan:
        action, robot, *_ = step.strip("()").split()
        steps.append((free[robot], f"{step} [{DURATIONS[action]}]"))
        free[robot] += DURATIONS[action] + 0.01
    return [f"{start:.3f}: {step}" for start, step in sorted(steps)]


def run(folder: Path, *command: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run(list(map(str, command)), cwd=folder, capture_output=True, text=True, check=False)


def compare(lamma: Path, kairos: Path, seed: int, durative: bool, folder: Path) -> list[str]:
    """What happened, with "DISAGREE" before each difference."""
    draw, task = random.Random(seed), ["d.pddl", "p.pddl"]
    plan, goal = walk(draw)
    domain, plan = (DURATIVE, timed(plan)) if durative else (DOMAIN, plan)
    for name, content in ("d.pddl", domain), ("p.pddl", problem(draw, goal, durative)), ("walk", "\n".join(plan)):
        (folder / name).write_text(content)

    def judged(name: str, claimed: float | None = None) -> str:
        ours = json.loads(run(folder, lamma, "validate", *task, name, "--format", "json").stdout)
        theirs = run(folder, kairos, "validate", *task, name)
        value = re.search(r"(?:metric|cost)\D*(-?[\d.]+)", theirs.stdout + theirs.stderr) if theirs.returncode == 0 else None
        costs = {ours["cost"], float(value[1]) if value else None, claimed or ours["cost"]}
        agree = len(costs) == 1 and (ours["valid"] or name == "walk")
        return f"{name}: {'valid' if ours['valid'] else 'invalid'}" if agree else f"DISAGREE on {name}"

    found = [judged("walk")]
    planned = run(folder, lamma, "plan", *task, "--plan-file", "plan", "--time-limit", 20, "--format", "json")
    if planned.returncode == 0:
        found.append(judged("plan", json.loads(planned.stdout)["plan"]["cost"]))
    elif planned.returncode == 10:
        run(folder, kairos, *task, "--no-anytime", "--threads", 1, "--timeout", 2, "--output", "theirs")
        found.append("DISAGREE on no plan" if list(folder.glob("theirs*")) else "plan: proved that there is none")
    else:
        found.append(f"plan: exit {planned.returncode}")
    options = ["--agent-type", "robot", "--bus", "inproc", "--no-record", "--no-improve", "--time-limit", 5]
    team = run(folder, lamma, "solve", "--pddl", *task, *options, "--plan-file", "team").returncode
    if team == 10 and planned.returncode == 0:
        return [*found, "DISAGREE on no team plan"]
    return [*found, judged("team") if team == 0 else f"team: exit {team}"]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("lamma", type=Path)
    parser.add_argument("kairos", type=Path)
    parser.add_argument("--durative", action="store_true", help="the actions have durations")
    parser.add_argument("--seeds", type=int, nargs=2, default=[0, 200], metavar=("FROM", "TO"))
    given, counts = parser.parse_args(), Counter[str]()
    for seed in range(*given.seeds):
        with tempfile.TemporaryDirectory() as folder:
            found = compare(given.lamma.resolve(), given.kairos.resolve(), seed, given.durative, Path(folder))
        counts.update(found)
        for line in (line for line in found if line.startswith("DISAGREE")):
            print(f"seed {seed}: {line}")
    for line, count in sorted(counts.items()):
        print(f"{count:5} {line}")
    return int(any(line.startswith("DISAGREE") for line in counts))


if __name__ == "__main__":
    sys.exit(main())
