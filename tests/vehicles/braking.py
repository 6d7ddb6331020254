#!/usr/bin/env python3
"""Times vehicles that brake, with one order for each edge and with steps granted ahead. Prints a Markdown table."""

import argparse
from pathlib import Path

from missions import DEMO
from rig import Rig, fleet


def seconds(args: argparse.Namespace, seed: int, ahead: int) -> float:
    """In the vehicles' time, from the first move to the last drop."""
    with Rig() as rig:
        sizes = ["--robots", args.vehicles, "--goals", args.deliveries, "--seed", seed]
        rig.lamma("new", "--world", rig.world, "--map", args.map.resolve(), *sizes)
        vehicles = fleet.vehicles_of(rig.world)
        rig.start_vehicles(vehicles, time_lapse=args.time_lapse, acceleration=args.acceleration)
        # No improvement, whose result depends on the time that it gets: each setting has the same plan.
        flags = ["--executor", f"{rig.url}?ahead={ahead}", "--no-improve", "--time-limit", 800]
        rig.lamma("run", "--world", rig.world, *flags)
        rig.check_messages()
        # The first two entries are where the vehicle was started.
        times = [entry["t"] for vehicle in vehicles for entry in rig.log(vehicle.serial)[2:]]
    return float(args.time_lapse * (max(times) - min(times)))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--map", type=Path, default=DEMO, help="a layout (default: openTCS's Demo-01.xml)")
    parser.add_argument("--vehicles", type=int, default=4)
    parser.add_argument("--deliveries", type=int, default=8)
    parser.add_argument("--acceleration", type=float, default=0.5, help="in m/s², also for braking")
    parser.add_argument("--ahead", type=int, default=2, help="open steps")
    parser.add_argument("--time-lapse", type=float, default=10, help="network delays count so many times")
    parser.add_argument("--seeds", type=int, default=3)
    args = parser.parse_args()
    print(f"| Seed | One order an edge, s | {args.ahead} open steps, s | Ratio |\n|--:|--:|--:|--:|")
    for seed in range(args.seeds):
        single, ahead = seconds(args, seed, 1), seconds(args, seed, args.ahead)
        print(f"| {seed} | {single:.0f} | {ahead:.0f} | {ahead / single:.2f} |", flush=True)


if __name__ == "__main__":
    main()
