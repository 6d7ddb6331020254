#!/usr/bin/env python3
"""Measures `lamma solve` on robots with a state of their own, such as a heading, in many encodings.

Each robot has two ordered errands on a grid, or there is a load for each robot. A ratio is the makespan divided by
lamma's for the same task without that state. `lamma validate` checks and prices both plans. CPU time is that of all of
lamma's processes together. The exit code is 1 if a row has no valid plan.
"""

import argparse
import functools
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

import program
import tables
from turning_worlds import (
    MOTIONS,
    ROWS,
    WORKS,
    Site,
    draw_grid,
    encode,
    read_grid,
    without_state,
)


@dataclass(frozen=True)
class Run:
    makespan: float | None
    allocator: str
    cpu_s: float
    verdict: str


def solve(lamma: program.Lamma, world: Path, options: list[str]) -> Run:
    solved = lamma.solve(world, options)
    if solved.result["outcome"] != "success":
        reason = " ".join(str(solved.result.get("reason")).split())
        return Run(None, "-", solved.cpu_s, f"{solved.result['outcome']}: {reason[:200]}")
    allocator = solved.result["plan"].get("allocator") or "-"
    try:
        return Run(lamma.price(world, solved).makespan, allocator, solved.cpu_s, "valid")
    except program.Invalid as why:
        return Run(None, allocator, solved.cpu_s, f"INVALID: {why}")


def arguments() -> tuple[argparse.Namespace, list[str]]:
    kinds = f"Motions: {', '.join(MOTIONS)}. Work: {', '.join(WORKS)}."
    parser = argparse.ArgumentParser(description=__doc__, epilog=f"{kinds} Options of `lamma solve` go behind `--`.")
    parser.add_argument("rows", nargs="*", metavar="MOTION[+WORK]", help=f"[default: {len(ROWS)} such pairs]")
    parser.add_argument("--robots", type=int, default=100, metavar="N", help="[default: 100]")
    parser.add_argument("--side", type=int, default=32, metavar="N", help="of the drawn grid [default: 32]")
    parser.add_argument("--map", type=Path, metavar="FILE", help="a Moving AI grid instead of a drawn one")
    parser.add_argument("--seed", type=int, default=1, metavar="N", help="[default: 1]")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="keep each world, run and plan in DIR")
    parser.add_argument("--write", type=Path, metavar="DIR", help="only write the world of one row to DIR")
    program.add_option(parser)
    split = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    args = parser.parse_intermixed_args(sys.argv[1:split])
    if args.write and len(args.rows) != 1:
        parser.error("--write needs exactly one row")
    return args, sys.argv[split + 1 :]


def main() -> int:
    args, options = arguments()
    site = Site(read_grid(args.map) if args.map else draw_grid(args.side, args.seed), args.robots, args.seed)
    if args.write:
        encode(args.rows[0], site).write(args.write)
        return 0
    lamma = program.find(args.lamma)
    references = {row: without_state(row) for row in args.rows or ROWS}
    with tempfile.TemporaryDirectory(prefix="lamma-turning-") as scratch:

        @functools.cache
        def run(encoding: str) -> Run:
            world = Path(args.keep or scratch, encoding)
            encode(encoding, site).write(world)
            return solve(lamma, world, options)

        tables.head("encoding", "allocator", "makespan", "without state", "ratio", "CPU, s", "`lamma validate`")
        for row, reference in references.items():
            own, plain = run(row), run(reference)
            ratio = own.makespan / plain.makespan if own.makespan and plain.makespan else None
            figures = tables.number(own.makespan, 1), tables.number(plain.makespan, 1), tables.number(ratio, 2)
            tables.line(row, own.allocator, *figures, f"{own.cpu_s:.1f}", own.verdict)
        return int(any(run(row).makespan is None for row in references))


if __name__ == "__main__":
    sys.exit(main())
