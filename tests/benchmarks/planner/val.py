#!/usr/bin/env python3
"""Gives random timed plans to `lamma validate` and to VAL, and fails if they disagree on one.

The tasks avoid the differences that shared/planner/README.md names.
"""

import argparse
import random
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

FACTS = ["(p)", "(q)", "(r)"]
NUMBERS = ["(x)", "(y)"]
ACTIONS = 4


def literal(rng: random.Random, fact: str) -> str:
    return fact if rng.random() < 0.7 else f"(not {fact})"


def condition(rng: random.Random) -> str:
    if rng.random() < 0.6:
        return literal(rng, rng.choice(FACTS))
    relation = rng.choice([">", ">=", ">=", "<", "<="])
    # VAL's tolerance makes it accept `(> 2 2)`, so no number ever equals a strict bound.
    bound = rng.randint(1, 3) + (0 if "=" in relation else 0.5)
    return f"({relation} {rng.choice(NUMBERS)} {bound})"


def effect(rng: random.Random, target: str, reads: str) -> str:
    if target in FACTS:
        return literal(rng, target)
    # VAL forgets that a happening reads a number if it also increases it.
    operator = "assign" if target in reads else rng.choice(["increase", "increase", "assign"])
    return f"({operator} {target} {rng.randint(1, 2)})"


def action(rng: random.Random, name: str, duration: str) -> str:
    conditions = [f"({when} {condition(rng)})" for when in ("at start", "over all", "at end") if rng.random() < 0.3]
    effects = [f"(at end (done-{name}))"]
    for when in ("at start", "at end"):
        reads = "".join(part for part in [*conditions, f"(at start {duration})"] if when in part)
        for target in rng.sample(FACTS + NUMBERS, rng.randint(0, 1)):
            effects.append(f"({when} {effect(rng, target, reads)})")
    return (
        f"(:durative-action {name} :parameters () :duration (= ?duration {duration})\n"
        f"  :condition (and {' '.join(conditions)}) :effect (and {' '.join(effects)}))\n"
    )


def task(rng: random.Random) -> dict[str, str]:
    """Whole times make happenings coincide often. Numbers start at 2, which is the duration that reads one."""
    durations = {f"a{n}": rng.choice(["1", "2", "3", rng.choice(NUMBERS)]) for n in range(ACTIONS)}
    done = " ".join(f"(done-{name})" for name in durations)
    domain = (
        "(define (domain d)\n"
        "(:requirements :durative-actions :fluents :negative-preconditions :timed-initial-literals)\n"
        f"(:predicates {' '.join(FACTS)} {done}) (:functions {' '.join(NUMBERS)})\n"
        f"{''.join(action(rng, name, duration) for name, duration in durations.items())})"
    )
    names = rng.sample(sorted(durations), rng.randint(1, ACTIONS))
    starts = sorted(rng.randint(1, 4) + rng.choice([0, 0, 0, 0.01]) for _ in names)
    lengths = [2 if durations[name] in NUMBERS else int(durations[name]) for name in names]
    plan = "".join(f"{start:.3f}: ({name}) [{length}]\n" for start, name, length in zip(starts, names, lengths))
    init = [fact for fact in FACTS if rng.random() < 0.7] + [f"(= {number} 2)" for number in NUMBERS]
    if rng.random() < 0.3:
        # No later than the plan's end: VAL alone applies later literals before it checks the goal.
        end = max(start + length for start, length in zip(starts, lengths))
        init.append(f"(at {rng.randint(1, int(end))} {literal(rng, rng.choice(FACTS))})")
    goal = f"(and (done-{names[0]}) {condition(rng) if rng.random() < 0.3 else ''})"
    problem = f"(define (problem t) (:domain d) (:init {' '.join(init)}) (:goal {goal}))"
    return {"domain.pddl": domain, "problem.pddl": problem, "plan": plan}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--val", required=True, help="VAL's program Validate")
    parser.add_argument("--lamma", default="target/release/lamma")
    parser.add_argument("--plans", type=int, default=2500)
    parser.add_argument("--first-seed", type=int, default=0)
    args = parser.parse_args()
    verdicts: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(args.first_seed, args.first_seed + args.plans):
            files = task(random.Random(seed))
            for name, text in files.items():
                Path(folder, name).write_text(text, encoding="utf-8")
            paths = [str(Path(folder, name)) for name in files]
            ours, theirs = (
                subprocess.run([*command, *paths], capture_output=True, text=True, timeout=60, check=False)
                for command in ([args.lamma, "validate"], [args.val, "-t", "0.001"])
            )
            valid = "Plan valid" in theirs.stdout
            judged = valid or "Failed plans" in theirs.stdout
            if judged and ours.returncode == (0 if valid else 1):
                verdicts["valid" if valid else "invalid"] += 1
            else:
                verdicts["disputed"] += 1
                print(f"seed {seed}", *files.values(), f"lamma: {ours.stdout}", f"VAL: {theirs.stdout}", sep="\n")
    print(", ".join(f"{verdicts[verdict]} {verdict}" for verdict in ("valid", "invalid", "disputed")))
    return 1 if verdicts["disputed"] else 0


if __name__ == "__main__":
    sys.exit(main())
