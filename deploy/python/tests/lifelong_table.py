"""Runs lifelong.py on four maps, with 10 to 60 robots and five orders for each, and prints the table of the manual.

The exit code is 1 if a run reports a fault.
"""

import argparse
import json
import statistics
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

MAPS = {
    "maze-32-32-2.map": (10, 30, 60),
    "room-32-32-4.map": (10, 30, 60),
    "random-32-32-10.map": (10, 30, 60),
    "warehouse_graph.geojson": (10, 30),
}
ORDERS_PER_ROBOT = 5


class Run(NamedTuple):
    throughput: float
    clocked: float
    standing: float
    cpu: float
    longest_wait: float
    faults: list[str]


def run(lamma: str, site: Path, robots: int, seed: int) -> Run:
    script = Path(__file__).with_name("lifelong.py")
    line = [sys.executable, str(script), lamma, str(site), str(robots), str(ORDERS_PER_ROBOT * robots), f"--seed={seed}"]
    lines = subprocess.run(line, stdout=subprocess.PIPE, text=True, check=False).stdout.splitlines()
    figures = {text[:18].strip(): json.loads(text[18:]) for text in lines if not text.startswith("FAULT")}
    ours, nearest = figures["ours"], figures["reference nearest"]["throughput"]
    return Run(
        throughput=ours["throughput"] / nearest,
        clocked=ours["clocked"] / nearest,
        standing=ours["standing"],
        cpu=ours["cpu_per_order"],
        longest_wait=ours["service_max"] / figures["reference oldest"]["service_max"],
        faults=[text for text in lines if text.startswith("FAULT")],
    )


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("lamma", help="the binary")
    parser.add_argument("maps", type=Path, help="a folder with the maps somewhere in it")
    parser.add_argument("--seeds", type=int, default=3)
    parser.add_argument("--jobs", type=int, default=1, help="runs at once; more than one spoils the wall-clock columns")
    args = parser.parse_args()
    print("| Map | Robots | Throughput | By the wall clock | Fleet stands | CPU s an order | Longest wait |")
    print("|---|--:|--:|--:|--:|--:|--:|")
    runs: list[Run] = []
    for name, sizes in MAPS.items():
        site = next(args.maps.rglob(name))
        for robots in sizes:
            with ThreadPoolExecutor(args.jobs) as pool:
                futures = [pool.submit(run, args.lamma, site, robots, seed) for seed in range(args.seeds)]
            row = [future.result() for future in futures]
            runs += row
            cells = [
                f"{statistics.geometric_mean(one.throughput for one in row):.2f}",
                f"{statistics.geometric_mean(one.clocked for one in row):.2f}",
                f"{max(one.standing for one in row):.0%}",
                f"{statistics.mean(one.cpu for one in row):.2f}",
                f"{max(one.longest_wait for one in row):.1f}",
            ]
            print(f"| {site.stem} | {robots} | {' | '.join(cells)} |", flush=True)
    print(f"Geometric mean of the throughput: {statistics.geometric_mean(one.throughput for one in runs):.2f}")
    faults = [fault for one in runs for fault in one.faults]
    print("\n".join(faults), end="")
    return int(bool(faults))


if __name__ == "__main__":
    sys.exit(main())
