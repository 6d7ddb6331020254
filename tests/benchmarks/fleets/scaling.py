#!/usr/bin/env python3
"""Prints the makespans of growing teams on the same 32 goals, and the worst slowdown against a smaller team.

A team is the first robots of a shipped world, as in `lamma scale --world`. Options of `lamma run` go behind `--`.
"""

import argparse
import sys
import tempfile
from itertools import combinations
from pathlib import Path
from typing import Any

import program
import tables

WORLDS = ["warehouse", "hospital", "assembly"]
TEAMS = [2, 4, 8, 16, 32]


def measure(lamma: program.Lamma, name: str, seed: int, options: list[str]) -> list[dict[str, Any]]:
    with tempfile.TemporaryDirectory(prefix="lamma-scaling-") as scratch:
        world = Path(scratch) / "world"
        lamma.output("new", "--world", world, "--example", name, "--robots=32", "--goals=32", f"--seed={seed}")
        teams = [f"--agents={','.join(map(str, TEAMS))}", "--repeats=1"]
        # One process for all robots and no event log save CPU time.
        cheap = ["--workers=1", "--no-record"]
        done = lamma.call(
            "scale", "--world", world, *teams, *cheap, "--format=json", "--", *options, folder=Path(scratch)
        )
    result = program.result_of(done)
    if "samples" not in result:
        raise SystemExit(f"lamma scale: {result.get('reason')}")
    return list(result["samples"])


def worst_slowdown(samples: list[dict[str, Any]]) -> float:
    """Infinite if a team fails where a smaller one succeeds."""
    pairs = combinations([sample["makespan"] for sample in samples], 2)
    return max([0.0, *((large or float("inf")) / small - 1 for small, large in pairs if small)])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--worlds", nargs="+", choices=WORLDS, default=WORLDS)
    parser.add_argument("--seeds", nargs="+", type=int, default=range(5))
    program.add_option(parser)
    split = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    args = parser.parse_args(sys.argv[1:split])
    lamma, slowdowns = program.find(args.lamma), []
    tables.head("world", "seed", *(f"{robots} robots" for robots in TEAMS), "worst slowdown", "CPU, s")
    for name in args.worlds:
        for seed in args.seeds:
            samples = measure(lamma, name, seed, sys.argv[split + 1 :])
            slowdowns.append(worst_slowdown(samples))
            cells = [f"{one['makespan']:.1f}" if one["makespan"] else one["outcome"] for one in samples]
            tables.line(
                name, seed, *cells, f"{100 * slowdowns[-1]:.1f} %", f"{sum(one['cpu_s'] for one in samples):.1f}"
            )
    print(f"\nWorst slowdown against a smaller team: {100 * max(slowdowns):.1f} %")


if __name__ == "__main__":
    main()
