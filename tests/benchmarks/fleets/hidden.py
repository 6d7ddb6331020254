#!/usr/bin/env python3
"""Measures `lamma run` on worlds with hidden totes or blocked lanes, against a greedy search on the same seeds.

The ratio is lamma's mean makespan divided by the greedy search's. The clairvoyant makespan is the best that a local
search finds with full knowledge. CPU time is that of all of lamma's processes. "A plan" divides that of the whole run by
its plans. "A repair" first subtracts a run with `--reveal`, which starts, plans once and executes, and divides by the
further plans. The exit code is 1 if a run does not reach its goal.
"""

import argparse
import json
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from statistics import mean

import hidden_worlds
import program


@dataclass(frozen=True)
class Row:
    size: int = 12
    robots: int = 4
    totes: int = 8
    candidates: int = 8
    skew: float = 1.0
    blocked: float = 0.0
    seeds: int = 50


ROWS = {
    "default": Row(),
    "sharp-priors": Row(skew=2.0),
    "blocked-lanes": Row(candidates=1, blocked=0.3),
    "20-robots": Row(size=24, robots=20, totes=40, seeds=10),
}


@dataclass(frozen=True)
class Run:
    is_reached: bool
    makespan: float
    greedy: int
    clairvoyant: int
    plans: int
    cpu_s: float
    revealed_cpu_s: float


def measured(lamma: program.Lamma, folder: Path, *options: str) -> program.Measured:
    return lamma.measure("run", "--world=.", "--time-limit=600", *options, folder=folder)


def revealed_cpu_s(lamma: program.Lamma, folder: Path) -> float:
    """The CPU seconds of the same run with nothing hidden."""
    done = measured(lamma, folder, "--run-dir=revealed", "--reveal")
    if done.result["outcome"] != "success":
        raise SystemExit(f"the run with --reveal failed: {done.result.get('reason')}")
    return done.cpu_s


def run(lamma: program.Lamma, row: Row, seed: int) -> Run:
    world = hidden_worlds.generate(row.size, row.robots, row.totes, row.candidates, row.skew, row.blocked, seed)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        hidden_worlds.write(world, folder, hide=True)
        done = measured(lamma, folder, "--run-dir=run")
        result = done.result
        if "plan" not in result:
            raise SystemExit(f"seed {seed}: {result['reason']}")
        if result["outcome"] != "success":
            print(f"seed {seed}: {result['outcome']}: {result['reason']}", file=sys.stderr)
        entries = (folder / "run" / "record.jsonl").read_text().splitlines()
        return Run(
            is_reached=result["outcome"] == "success",
            makespan=result["plan"]["makespan"],
            greedy=hidden_worlds.search(world, informed=False),
            clairvoyant=hidden_worlds.clairvoyant(world)[1],
            plans=sum(json.loads(entry)["kind"] == "plan" for entry in entries),
            cpu_s=done.cpu_s,
            revealed_cpu_s=revealed_cpu_s(lamma, folder),
        )


def line(name: str, runs: list[Run]) -> str:
    makespan = mean(it.makespan for it in runs)
    greedy = mean(it.greedy for it in runs)
    cells = [
        name,
        f"{sum(it.is_reached for it in runs)} of {len(runs)}",
        f"{makespan:.1f}",
        f"{greedy:.1f}",
        f"{mean(it.clairvoyant for it in runs):.1f}",
        f"{makespan / greedy:.3f}",
        f"{mean(it.plans for it in runs):.0f}",
        f"{sum(it.cpu_s for it in runs) / max(1, sum(it.plans for it in runs)):.2f}",
        f"{sum(it.cpu_s - it.revealed_cpu_s for it in runs) / max(1, sum(it.plans - 1 for it in runs)):.2f}",
    ]
    return f"| {' | '.join(cells)} |"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("rows", nargs="*", help=f"of {', '.join(ROWS)}; all by default")
    parser.add_argument("--first-seed", type=int, default=0)
    parser.add_argument("--seeds", type=int, help="how many; 50 by default, and 10 for 20 robots")
    program.add_option(parser)
    args = parser.parse_args()
    if unknown := [name for name in args.rows if name not in ROWS]:
        parser.error(f"there is no row {unknown[0]}")
    lamma = program.find(args.lamma)
    print("| Worlds | Reached | lamma | Greedy | Clairvoyant | lamma ÷ greedy | Plans | CPU s a plan | a repair |")
    print("|---|--:|--:|--:|--:|--:|--:|--:|--:|")
    all_reached = True
    for name in args.rows or ROWS:
        seeds = range(args.first_seed, args.first_seed + (args.seeds or ROWS[name].seeds))
        runs = [run(lamma, ROWS[name], seed) for seed in seeds]
        print(line(name, runs), flush=True)
        all_reached &= all(it.is_reached for it in runs)
    return 0 if all_reached else 1


if __name__ == "__main__":
    sys.exit(main())
