#!/usr/bin/env python3
"""Measures `lamma solve` on delivery worlds with ordinary twists, against a weak greedy dispatcher.

A ratio is lamma's makespan, or for `prefer` its metric, divided by the dispatcher's. `lamma validate` checks and prices
both plans. A row's mean is arithmetic; the last line has the geometric mean of all solved runs. CPU time is that of all
of lamma's processes together. The exit code is 1 if a run has no valid plan. Options of `lamma solve` go behind `--`.
"""

import argparse
import shutil
import sys
import tempfile
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from statistics import geometric_mean, mean

import program
import tables
from sites import standard, unseen
from sites.grid import Size

SIZES = {12: Size(robots=12, jobs=24, side=10), 40: Size(robots=40, jobs=80, side=12)}


@dataclass(frozen=True)
class Run:
    ratio: float | None
    note: str  # the allocator, or why there is no valid plan
    cpu_s: float


@dataclass(frozen=True)
class Benchmark:
    writer: Callable[[str, Size, int, Path], None]
    size: Size
    folder: Path

    def write(self, row: str, seed: int) -> Path:
        world = self.folder / f"{row}-{self.size.robots}-{seed}"
        shutil.rmtree(world, ignore_errors=True)
        self.writer(row, self.size, seed, world)
        return world

    def measure(self, lamma: program.Lamma, options: list[str], row: str, seed: int) -> Run:
        world = self.write(row, seed)
        try:
            theirs = reference(lamma, world)
        except program.Invalid as why:
            return Run(None, f"INVALID reference: {why}", 0)
        solved = lamma.solve(world, options)
        if solved.result["outcome"] != "success":
            return Run(None, f"{solved.result['outcome']}: {solved.result.get('reason')}", solved.cpu_s)
        try:
            ours = lamma.price(world, solved)
        except program.Invalid as why:
            return Run(None, f"INVALID: {why}", solved.cpu_s)
        ratio = ours.cost / theirs.cost if row == "prefer" else ours.makespan / theirs.makespan
        return Run(ratio, solved.result["plan"].get("allocator") or "-", solved.cpu_s)


def reference(lamma: program.Lamma, world: Path) -> program.Price:
    price = lamma.validate(world, "reference.plan")
    if ":durative-action" in (world / "domain.pddl").read_text():
        return price
    # The validator's classical steps take no time, and a team's take 1.
    return program.Price(price.makespan + 1, price.cost)


def report(row: str, runs: list[Run]) -> None:
    ratios = [run.ratio for run in runs if run.ratio is not None]
    tables.line(
        row,
        *(tables.number(run.ratio, 2) for run in runs),
        tables.number(mean(ratios) if len(ratios) == len(runs) else None, 3),
        tables.number(max(run.cpu_s for run in runs), 1),
        "; ".join(dict.fromkeys(" ".join(run.note.split())[:120] for run in runs)),
    )


def summary(runs: list[Run]) -> None:
    ratios = [run.ratio for run in runs if run.ratio is not None]
    overall = tables.number(geometric_mean(ratios) if ratios else None, 3)
    most = max(run.cpu_s for run in runs)
    print(f"\nsolved {len(ratios)} of {len(runs)}; geometric mean {overall}; at most {most:.1f} CPU seconds")


def numbers(text: str) -> list[int]:
    return [int(word) for word in text.split(",")]


def arguments() -> tuple[argparse.Namespace, list[str]]:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rows", nargs="*", metavar="ROW", help="[default: all]")
    sets = parser.add_mutually_exclusive_group()
    sets.add_argument("--further", action="store_true", help="ten more twists, in drawn encodings")
    sets.add_argument("--unseen", action="store_true", help="the ten twists that are kept for evaluation")
    parser.add_argument("--robots", type=int, choices=SIZES, default=12, help="with twice as many jobs [default: 12]")
    parser.add_argument("--seeds", type=numbers, default="1,2,3", metavar="N,N", help="[default: 1,2,3]")
    parser.add_argument("--jobs", type=int, default=1, metavar="N", help="runs at a time [default: 1]")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="keep each world, run and plan in DIR")
    parser.add_argument("--write-only", action="store_true", help="only write the worlds; needs --keep")
    program.add_option(parser)
    split = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    args = parser.parse_intermixed_args(sys.argv[1:split])
    known = list(unseen.ROWS if args.unseen else unseen.FURTHER if args.further else standard.ROWS)
    if unknown := [row for row in args.rows if row not in known]:
        parser.error(f"there is no row {unknown[0]}; choose from {', '.join(known)}")
    if args.write_only and not args.keep:
        parser.error("--write-only needs --keep DIR")
    if args.jobs < 1:
        parser.error("--jobs must be at least 1")
    # Two runs of one world would share a folder.
    args.rows = list(dict.fromkeys(args.rows or known))
    args.seeds = list(dict.fromkeys(args.seeds))
    return args, sys.argv[split + 1 :]


def main() -> int:
    args, options = arguments()
    tasks = [(row, seed) for row in args.rows for seed in args.seeds]
    with tempfile.TemporaryDirectory(prefix="lamma-twists-") as scratch, ThreadPoolExecutor(args.jobs) as pool:
        writer = unseen.write if args.unseen or args.further else standard.write
        benchmark = Benchmark(writer, SIZES[args.robots], args.keep or Path(scratch))
        if args.write_only:
            for row, seed in tasks:
                print(benchmark.write(row, seed))
            return 0
        lamma = program.find(args.lamma)
        tables.head("twist", *(f"seed {seed}" for seed in args.seeds), "mean", "most CPU, s", "allocator")
        results = pool.map(lambda task: benchmark.measure(lamma, options, *task), tasks)
        runs: list[Run] = []
        for row in args.rows:
            runs += [next(results) for _ in args.seeds]
            report(row, runs[-len(args.seeds) :])
    summary(runs)
    return int(any(run.ratio is None for run in runs))


if __name__ == "__main__":
    sys.exit(main())
