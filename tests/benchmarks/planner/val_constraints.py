#!/usr/bin/env python3
"""Gives random plans with PDDL 3 constraints to `lamma validate` and to VAL, and fails if verdict or metric differ.

All robots begin at once, so that steps often start and end together.
The tasks avoid the differences that shared/planner/README.md names.
"""

import argparse
import json
import math
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

ROBOTS = ["r1", "r2", "r3"]
ROOMS = ["a", "b", "c"]
ARITY = {
    "at end": 1,
    "always": 1,
    "sometime": 1,
    "within": 1,
    "at-most-once": 1,
    "sometime-before": 2,
    "sometime-after": 2,
    "always-within": 2,
    "hold-during": 1,
    "hold-after": 1,
}
DURATIONS = {"go": 2, "work": 1}
HEAD = """(define (domain d)
(:requirements :adl :fluents :durative-actions :timed-initial-literals :derived-predicates :constraints :preferences)
(:types robot room)
(:predicates (in ?r - robot ?x - room) (done ?x - room) (open ?x - room) (used ?x - room))
(:functions (load ?r - robot))
{constraints}
(:derived (used ?x - room) (exists (?r - robot) (in ?r ?x)))
"""
TIMED = """(:durative-action go :parameters (?r - robot ?x ?y - room) :duration (= ?duration 2)
  :condition (and (at start (in ?r ?x)) {preference})
  :effect (and (at start (not (in ?r ?x))) (at end (in ?r ?y))))
(:durative-action work :parameters (?r - robot ?x - room) :duration (= ?duration 1)
  :condition (at start (in ?r ?x)) :effect (and (at end (done ?x)) (at end (increase (load ?r) 1)))))"""
CLASSICAL = """(:action go :parameters (?r - robot ?x ?y - room) :precondition (and (in ?r ?x) {preference})
  :effect (and (not (in ?r ?x)) (in ?r ?y)))
(:action work :parameters (?r - robot ?x - room) :precondition (in ?r ?x)
  :effect (and (done ?x) (increase (load ?r) 1))))"""


@dataclass
class Plan:
    text: str
    happenings: list[float]


def walk(rng: random.Random, places: dict[str, str], timed: bool) -> Plan:
    """Each robot wanders by itself. Its steps are an eighth apart, which VAL adds up without rounding."""
    steps = []
    for robot, place in places.items():
        time = 1.0
        for _ in range(rng.randint(1, 3)):
            target = rng.choice(ROOMS)
            name, args = ("work", [place]) if target == place else ("go", [place, target])
            steps.append((time, f"({name} {robot} {' '.join(args)})", DURATIONS[name]))
            time = time + DURATIONS[name] + 0.125
            place = target
    steps.sort()
    if not timed:
        return Plan("".join(f"{act}\n" for _, act, _ in steps), [float(n + 1) for n in range(len(steps))])
    text = "".join(f"{start:.3f}: {act} [{length}]\n" for start, act, length in steps)
    return Plan(text, sorted(time for start, _, length in steps for time in (start, start + length)))


def condition(rng: random.Random, robots: list[str], rooms: list[str], depth: int) -> str:
    kind = rng.choice(["leaf", "leaf", "and", "or", "not", "imply", "forall", "exists"]) if depth else "leaf"
    if kind in ("forall", "exists"):
        variable = f"?v{depth}"
        if rng.random() < 0.5:
            return f"({kind} ({variable} - robot) {condition(rng, [variable], rooms, depth - 1)})"
        return f"({kind} ({variable} - room) {condition(rng, robots, [variable], depth - 1)})"
    if kind != "leaf":
        parts = [condition(rng, robots, rooms, depth - 1) for _ in range(1 if kind == "not" else 2)]
        return f"({kind} {' '.join(parts)})"
    robot, room = rng.choice(robots), rng.choice(rooms)
    leaves = [f"(in {robot} {room})", f"(not (in {robot} {room}))", f"(done {room})", f"(not (done {room}))"]
    return rng.choice([*leaves, f"(open {room})", f"(used {room})", f"(< (+ (load {robot}) (load r1)) 1.5)"])


def operator(rng: random.Random, plan: Plan, robots: list[str], rooms: list[str], is_hard: bool, seen: Counter[str]) -> str:
    """Where VAL needs another text, both stand as `«lamma's¦VAL's»`."""
    name = rng.choice(sorted(ARITY))
    seen[name] += 1
    happening = rng.choice(plan.happenings)
    conditions = " ".join(condition(rng, robots, rooms, 2) for _ in range(ARITY[name]))
    if is_hard and name in ("hold-during", "hold-after"):
        # VAL gets a window for each happening, which it does judge.
        until = happening + rng.randint(1, 3) if name == "hold-during" else math.inf
        inside = sorted({time for time in plan.happenings if happening <= time < until})
        windows = " ".join(f"(hold-during {time} {time + 0.005:.3f} {conditions})" for time in inside)
        span = f"{happening} {until}" if name == "hold-during" else f"{happening}"
        return f"«({name} {span} {conditions})¦(and {windows})»"
    times = {
        "within": f"{happening - rng.choice([0, 0, 0.001]):.3f}",
        "always-within": f"{rng.randint(0, 3) + 0.5}",
        # VAL looks only at the first happening in a window, and not at the state that lasts into it.
        "hold-during": f"{happening} {happening + 0.005:.3f}",
        # VAL takes the time of a `hold-after` for 0.
        "hold-after": "0",
    }
    return f"({name} {times.get(name, '')} {conditions})"


def ours(text: str) -> str:
    return re.sub("«(.*?)¦.*?»", r"\1", text)


def theirs(text: str) -> str:
    return re.sub("«.*?¦(.*?)»", r"\1", text)


def constraint(rng: random.Random, plan: Plan, name: str | None, seen: Counter[str]) -> str:
    """A hard constraint or a preference, with or without a `forall` around or inside."""
    shape = rng.choice(["plain", "plain", "around", "inside"])
    robots, rooms = (ROBOTS, ROOMS) if shape == "plain" else rng.choice([(["?q"], ROOMS), (ROBOTS, ["?q"])])
    forall = f"(forall (?q - {'robot' if robots == ['?q'] else 'room'}) {{}})"
    text = operator(rng, plan, robots, rooms, name is None, seen)
    text = forall.format(text) if shape == "inside" else text
    text = f"(preference {name} {text})" if name else text
    return forall.format(text) if shape == "around" else text


def task(rng: random.Random, seen: Counter[str]) -> dict[str, str]:
    timed = rng.random() < 0.8
    places = {robot: rng.choice(ROOMS) for robot in ROBOTS}
    plan = walk(rng, places, timed)
    seen["simultaneous"] += len(set(plan.happenings)) < len(plan.happenings)
    literals = []
    if timed and rng.random() < 0.4:
        time, fact = rng.randint(0, int(plan.happenings[-1]) - 1) + 0.5, f"(open {rng.choice(ROOMS)})"
        literals.append(f"(at {time} {rng.choice([fact, f'(not {fact})'])})")
        plan.happenings.append(time)
    names = [f"p{n}" for n in range(rng.randint(1, 4))]
    constraints = [constraint(rng, plan, name, seen) for name in names]
    constraints += [constraint(rng, plan, None, seen) for _ in range(rng.choice([0, 1, 1]))]
    # No action changes `open`, so that a preference on it makes no steps interfere.
    preference = "(preference step (at start (open ?y)))" if timed else "(preference step (open ?y))"
    in_domain = rng.choice(["", "", "", "(:constraints (forall (?r - robot) (always (< (load ?r) 1.5))))"])
    domain = HEAD.format(constraints=in_domain) + (TIMED if timed else CLASSICAL).format(preference=preference)
    init = [f"(in {robot} {place}) (= (load {robot}) 0)" for robot, place in places.items()]
    init += [f"(open {room})" for room in ROOMS if rng.random() < 0.6]
    init += literals
    # The weights make the metric tell how often each preference is violated.
    terms = [f"(* {10**n} (is-violated {name}))" for n, name in enumerate([*names, "last", "step"])]
    metric = terms[0]
    for term in terms[1:]:
        metric = f"(+ {metric} {term})"
    problem = (
        f"(define (problem t) (:domain d) (:objects {' '.join(ROBOTS)} - robot {' '.join(ROOMS)} - room)\n"
        f"(:init {' '.join(init)})\n(:goal (and (preference last {condition(rng, ROBOTS, ROOMS, 1)})))\n"
        f"(:constraints (and {' '.join(constraints)}))\n(:metric minimize {metric}))"
    )
    return {"domain.pddl": domain, "problem.pddl": problem, "plan": plan.text}


def by_val(val: str, paths: list[str]) -> float | str:
    """The metric of a valid plan, `invalid`, or what VAL says instead."""
    done = subprocess.run([val, "-t", "0.001", *paths], capture_output=True, text=True, timeout=120, check=False)
    value = re.search(r"Final value: (\S+)", done.stdout)
    if "Plan valid" in done.stdout and value:
        return float(value[1])
    return "invalid" if "Failed plans" in done.stdout else f"exit {done.returncode}: {done.stdout[-300:]}"


def by_lamma(lamma: str, paths: list[str]) -> float | str:
    command = [lamma, "validate", *paths, "--format", "json"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
    if done.returncode == 0:
        return float(json.loads(done.stdout)["cost"])
    return "invalid" if done.returncode == 1 else f"exit {done.returncode}: {done.stdout}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--val", required=True, help="VAL's program Validate")
    parser.add_argument("--lamma", default="target/release/lamma")
    parser.add_argument("--plans", type=int, default=2500)
    parser.add_argument("--first-seed", type=int, default=0)
    args = parser.parse_args()
    verdicts: Counter[str] = Counter()
    seen: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(args.first_seed, args.first_seed + args.plans):
            files = task(random.Random(seed), seen)
            paths = [str(Path(folder, name)) for name in files]
            answers = []
            for version, judge, program in ((ours, by_lamma, args.lamma), (theirs, by_val, args.val)):
                for name, text in files.items():
                    Path(folder, name).write_text(version(text), encoding="utf-8")
                answers.append(judge(program, paths))
            if answers[0] == answers[1]:
                verdicts["invalid" if answers[0] == "invalid" else "valid"] += 1
            else:
                verdicts["disputed"] += 1
                print(f"seed {seed}", *files.values(), f"lamma: {answers[0]}", f"VAL: {answers[1]}", sep="\n")
    print(f"{seen.pop('simultaneous', 0)} plans with simultaneous happenings; operators: {dict(sorted(seen.items()))}")
    print(", ".join(f"{verdicts[verdict]} {verdict}" for verdict in ("valid", "invalid", "disputed")))
    return 1 if verdicts["disputed"] else 0


if __name__ == "__main__":
    sys.exit(main())
