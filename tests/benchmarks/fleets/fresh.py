#!/usr/bin/env python3
"""Measures `lamma solve` on team domains that are no deliveries, against greedy list schedulers.

A ratio is lamma's makespan divided by the reference's. `lamma validate` checks and prices both plans. CPU time is that
of all of lamma's processes together. The exit code is 1 if a run has no valid plan.

With `--rewritten`, each world is also solved in other encodings: with drawn names, orders of arguments and polarities,
and with a fact such as `empty` as a quantified condition. The spread is the longest makespan divided by the shortest.
"""

import argparse
import sys
import tempfile
from pathlib import Path

import program
import tables
import twists
from fresh_worlds import ROWS, UNSEEN
from fresh_worlds.rewritten import encodings

# The most that the encoding may change a makespan.
SPREAD = 1.1


def solve(lamma: program.Lamma, world: Path, options: list[str]) -> twists.Run:
    reference = lamma.validate(world, "reference.plan").makespan
    solved = lamma.solve(world, options)
    if solved.result["outcome"] != "success":
        return twists.Run(None, f"{solved.result['outcome']}: {solved.result.get('reason')}", solved.cpu_s)
    try:
        ratio = lamma.price(world, solved).makespan / reference
    except program.Invalid as why:
        return twists.Run(None, f"INVALID: {why}", solved.cpu_s)
    return twists.Run(ratio, solved.result["plan"].get("allocator") or "-", solved.cpu_s)


def compare_encodings(lamma: program.Lamma, world: Path, seed: int, options: list[str]) -> bool:
    runs = [solve(lamma, folder, options) for folder in [world, *encodings(world, seed)]]
    ratios = [run.ratio for run in runs if run.ratio is not None]
    spread = max(ratios) / min(ratios) if len(ratios) == len(runs) else None
    tables.line(world.name, " ".join(tables.number(run.ratio, 2) for run in runs), tables.number(spread, 3))
    return spread is not None and spread <= SPREAD


def arguments() -> tuple[argparse.Namespace, list[str]]:
    parser = argparse.ArgumentParser(description=__doc__, epilog="Options of `lamma solve` go behind `--`.")
    parser.add_argument("rows", nargs="*", metavar="ROW", help=f"of {', '.join(ROWS)}; all by default")
    parser.add_argument("--robots", type=int, default=8, metavar="N", help="at least 8 [default: 8]")
    parser.add_argument("--seeds", type=twists.numbers, default="1,2,3", metavar="N,N", help="[default: 1,2,3]")
    parser.add_argument("--unseen", action="store_true", help=f"use {', '.join(UNSEEN)} instead")
    parser.add_argument("--rewritten", action="store_true", help="compare encodings; fails above a spread of 1.1")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="keep each world, run and plan in DIR")
    program.add_option(parser)
    split = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    args = parser.parse_intermixed_args(sys.argv[1:split])
    args.kinds = UNSEEN if args.unseen else ROWS
    if unknown := [row for row in args.rows if row not in args.kinds]:
        parser.error(f"there is no row {unknown[0]}; choose from {', '.join(args.kinds)}")
    if args.robots < 8:
        parser.error("--robots must be at least 8")
    return args, sys.argv[split + 1 :]


def main() -> int:
    args, options = arguments()
    lamma = program.find(args.lamma)
    with tempfile.TemporaryDirectory(prefix="lamma-fresh-") as scratch:

        def write(row: str, seed: int) -> Path:
            world = Path(args.keep or scratch, f"{row}-{args.robots}-{seed}")
            args.kinds[row](args.robots, seed).write(world)
            return world

        if args.rewritten:
            tables.head("world", "ratios", "spread")
            tasks = [(row, seed) for row in args.rows or args.kinds for seed in args.seeds]
            verdicts = [compare_encodings(lamma, write(row, seed), seed, options) for row, seed in tasks]
            return int(not all(verdicts))
        tables.head("domain", *(f"seed {seed}" for seed in args.seeds), "mean", "most CPU, s", "allocator")
        runs: list[twists.Run] = []
        for row in args.rows or args.kinds:
            own = [solve(lamma, write(row, seed), options) for seed in args.seeds]
            twists.report(row, own)
            runs += own
    twists.summary(runs)
    return int(any(run.ratio is None for run in runs))


if __name__ == "__main__":
    sys.exit(main())
