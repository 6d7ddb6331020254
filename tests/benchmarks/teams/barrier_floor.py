#!/usr/bin/env python3
"""Measures the CPU time for one robot and barrier over iceoryx2 and over Zenoh, and prints a Markdown table.

The floor is that of bare processes (barrier_floor.c; needs `cc`), which use a futex for iceoryx2 and Unix sockets for Zenoh.
lamma's is the difference between transport benchmarks with many and with few barriers, in all processes. Figures are medians.
"""

import argparse
import json
import os
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from statistics import median

import program
from processes import LIMITS, TIME_LIMIT_S, Row

FLOORS = {"iceoryx2": "futex", "zenoh": "unix"}
FLOOR_SOURCE = Path(__file__).resolve().with_name("barrier_floor.c")
FEW_ROUNDS = 2


@dataclass(frozen=True)
class Setup:
    lamma: program.Lamma
    sizes: list[int]
    buses: list[str]
    repeats: int

    def medians(self, sample: Callable[..., list[float]], *args: object) -> list[float]:
        samples = [sample(self.lamma, *args) for _ in range(self.repeats)]
        return [median(column) for column in zip(*samples, strict=True)]


def barriers(lamma: program.Lamma, bus: str, robots: int, rounds: int) -> program.Measured:
    run = lamma.measure("scale", f"--bus={bus}", f"--agents={robots}", f"--rounds={rounds}", "--out=out", LIMITS[0])
    if not run.result.get("levels"):
        raise SystemExit(f"{robots} robots over {bus}: {run.result.get('reason')}")
    return run


def barrier_cost(lamma: program.Lamma, bus: str, robots: int) -> list[float]:
    rounds = min(200, max(10, (20_000 if bus == "iceoryx2" else 4_000) // robots))
    few = barriers(lamma, bus, robots, FEW_ROUNDS)
    bare = ["./floor", FLOORS[bus], str(robots), str(max(20, 20_000 // robots))]
    floor_us = json.loads(subprocess.check_output(bare, timeout=TIME_LIMIT_S))["cpu_us"]
    many = barriers(lamma, bus, robots, FEW_ROUNDS + rounds)
    cpu_us = 1e6 * (many.cpu_s - few.cpu_s) / robots / rounds
    return [cpu_us, floor_us, cpu_us / floor_us, many.result["levels"][0]["barrier_us"]["p50"] / 1e3]


def floor(setup: Setup) -> Iterator[Row]:
    yield ["bus", "robots", "CPU, µs", "floor, µs", "ratio", "barrier, ms"]
    subprocess.run(["cc", "-O2", "-o", "floor", FLOOR_SOURCE], check=True)
    for bus in setup.buses:
        for robots in setup.sizes or [16, 64, 256]:
            yield [bus, robots, *(f"{figure:.1f}" for figure in setup.medians(barrier_cost, bus, robots))]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("robots", nargs="*", type=int, help="team sizes [default: 16 64 256]")
    parser.add_argument("--bus", choices=FLOORS, help="only this one")
    parser.add_argument("--repeats", type=int, default=3)
    program.add_option(parser)
    args = parser.parse_intermixed_args()
    setup = Setup(program.find(args.lamma), args.robots, [args.bus] if args.bus else list(FLOORS), args.repeats)
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for number, row in enumerate(floor(setup)):
            print("|", " | ".join(map(str, row)), "|", flush=True)
            if number == 0:
                print("|" + " --- |" * len(row))


if __name__ == "__main__":
    main()
