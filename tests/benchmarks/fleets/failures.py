#!/usr/bin/env python3
"""Measures what one failed step costs, in the worlds with a twist and in those that are no deliveries.

Each world is run without a fault. Then it is run again, and a drawn step of a drawn robot fails once without effect.
The cost is the share by which the makespan grows. The exit code is 1 if a run misses its goal, or if more than 5 % of
the runs cost more than 25 %.
"""

import argparse
import random
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

import program
import tables
import twists
from fresh_worlds import ROWS
from sites import standard

TOLERATED_COST, TOLERATED_SHARE = 0.25, 0.05
FRESH_ROBOTS = 8


@dataclass(frozen=True)
class Failure:
    # None if the goal was missed.
    cost: float | None
    fault: str

    def is_costly(self) -> bool:
        return self.cost is None or self.cost > TOLERATED_COST


def measure(lamma: program.Lamma, world: Path, count: int, rng: random.Random, effort: str) -> list[Failure]:
    command = ["run", "--world=.", "--bus=inproc", "--time-limit=600", "--stall-limit=120", f"--effort={effort}"]
    clean = lamma.measure(*command, folder=world).result
    if clean["outcome"] != "success":
        return [Failure(None, "no fault")]
    robots = Counter(step["robot"] for step in clean["plan"]["actions"] if step["robot"] in names(world))
    steps = [(robot, number + 1) for robot, total in sorted(robots.items()) for number in range(total)]
    failures = []
    for robot, number in rng.sample(steps, min(count, len(steps))):
        fault = f"fail {robot} at {number}"
        result = lamma.measure(*command, f"--fault={fault}", folder=world).result
        if result["outcome"] != "success":
            failures.append(Failure(None, fault))
        elif result["injected"][0]["landed"]:
            failures.append(Failure(result["plan"]["makespan"] / clean["plan"]["makespan"] - 1, fault))
    return failures


def names(world: Path) -> set[str]:
    """The words of the problem. The equipment's channels are not among them."""
    return set((world / "problem.pddl").read_text().split())


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rows", nargs="*", metavar="ROW", help="twists and other domains [default: all]")
    parser.add_argument("--failures", type=int, default=3, metavar="N", help="runs for each world [default: 3]")
    parser.add_argument("--seed", type=int, default=1, help="of the worlds and the faults [default: 1]")
    parser.add_argument("--effort", default="normal", help="of `lamma run` [default: normal]")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="keep each world and run in DIR")
    program.add_option(parser)
    args = parser.parse_args()
    known = [*standard.ROWS, *ROWS]
    if unknown := [row for row in args.rows if row not in known]:
        parser.error(f"there is no row {unknown[0]}; choose from {', '.join(known)}")
    if args.failures < 1:
        parser.error("--failures must be at least 1")
    args.rows = list(dict.fromkeys(args.rows or known))
    return args


def main() -> int:
    args = arguments()
    lamma = program.find(args.lamma)
    tables.head("world", "runs", "goal reached", "within 25 %", "worst makespan ratio", "worst fault")
    failures: list[Failure] = []
    with tempfile.TemporaryDirectory(prefix="lamma-failures-") as scratch:
        for row in args.rows:
            world = Path(args.keep or scratch, row)
            if row in ROWS:
                ROWS[row](FRESH_ROBOTS, args.seed).write(world)
            else:
                standard.write(row, twists.SIZES[12], args.seed, world)
            own = measure(lamma, world, args.failures, random.Random(f"{row} {args.seed}"), args.effort)
            worst = max(own, key=lambda it: float("inf") if it.cost is None else it.cost, default=Failure(None, "-"))
            reached, cheap = (sum(it.cost is not None for it in own), sum(not it.is_costly() for it in own))
            ratio = None if worst.cost is None else 1 + worst.cost
            tables.line(row, len(own), reached, cheap, tables.number(ratio, 2), worst.fault)
            failures += own
    missed, costly = (sum(it.cost is None for it in failures), sum(it.is_costly() for it in failures))
    print(f"\n{len(failures)} runs; {missed} missed the goal; {len(failures) - costly} cost at most 25 %")
    return int(missed > 0 or costly > TOLERATED_SHARE * len(failures))


if __name__ == "__main__":
    sys.exit(main())
