#!/usr/bin/env python3
"""What the record of a run costs: the same run with and without it, in pairs.

    run.py record-cost -- --pairs 40                 # the README's run
    run.py record-cost -- --pairs 10 --robots 1000   # a large team, in a few processes

Each pair is two runs, one after the other, in an order that alternates; what counts is the median of the differences
within the pairs, so that what else the machine does falls out. Where that is much, look at the processor time.
"""

import argparse
import random
import statistics
import tempfile
from pathlib import Path

import program

README = [
    "run",
    "Put the tomato and the lettuce in the fridge, then switch off the light",
    "--scene",
    "FloorPlan6",
    "--team",
    "robot1,robot17,robot24",
]


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    program.add_option(parser)
    parser.add_argument("--pairs", type=int, default=20)
    parser.add_argument("--bus", default="iceoryx2", help="`inproc` is one process, and varies less [default: %(default)s]")
    parser.add_argument("--robots", type=int, help="measure `lamma scale` with so many robots instead")
    parser.add_argument("--workers", type=int, default=4, help="processes that host them [default: %(default)s]")
    return parser.parse_args()


def command(options: argparse.Namespace, folder: Path) -> list[str]:
    if options.robots is None:
        return [*README, "--bus", options.bus, "--run-dir", str(folder)]
    team = ["--agents", str(options.robots), "--workers", str(options.workers)]
    return ["scale", *team, "--run-dir", str(folder), "--plot", str(folder / "scale.svg")]


def measure(options: argparse.Namespace, *more: str) -> tuple[float, float]:
    """The time that a run took and the processor time of all its processes, in milliseconds."""
    with tempfile.TemporaryDirectory() as folder:
        done = program.find(options.lamma).measure(*command(options, Path(folder) / "run"), *more)
    result = done.result
    if result.get("outcome", "success") != "success":
        raise SystemExit(f"{result['outcome']}: {result.get('reason')}")
    wall = result["elapsed_ms"] if options.robots is None else 1e3 * result["levels"][0]["total_s"]
    return wall, 1e3 * done.cpu_s


def interval(values: list[float]) -> tuple[float, float]:
    """Where the median lies with 95 %, by drawing again (bootstrap)."""
    draw = random.Random(1)
    medians = sorted(statistics.median(draw.choices(values, k=len(values))) for _ in range(2000))
    return medians[50], medians[-51]


def main() -> None:
    options = arguments()
    measure(options)  # The first reads the program from the disk.
    pairs = []
    for pair in range(options.pairs):
        order = [True, False] if pair % 2 == 0 else [False, True]
        measured = {recorded: measure(options, *([] if recorded else ["--no-record"])) for recorded in order}
        pairs.append((measured[True], measured[False]))
    for what, name in enumerate(["time", "processor time"]):
        shares = [100 * (recorded[what] / bare[what] - 1) for recorded, bare in pairs]
        recorded, bare = (statistics.median(pair[side][what] for pair in pairs) for side in (0, 1))
        low, high = interval(shares)
        print(f"{name}: {recorded:.0f} ms with the record, {bare:.0f} ms without, {len(pairs)} pairs; "
              f"it costs {statistics.median(shares):.1f} % (95 %: {low:.1f} to {high:.1f})")


if __name__ == "__main__":
    main()
