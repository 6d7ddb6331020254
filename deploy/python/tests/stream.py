"""The latency of missions that arrive at random, beside that of a nearest-robot dispatcher. Prints JSON lines.

The team's steps take real time. The dispatcher's figures are computed, so it loses no time between steps.
"""

import argparse
import os
import random
import statistics
import tempfile
import time
from typing import NamedTuple

from benchmark import report
from floor import Floor, Layout
from lamma import Team
from support import HANG, serve

LAYOUT = Layout(width=4, height=3, full=1_000_000, exclusive=False, lengths=(2, 3, 4, 5))
# Seconds for a unit of time, which makes steps last 0.2 to 1 s.
UNIT = 0.2


class Order(NamedTuple):
    arrival: float
    item: str
    origin: str
    target: str


def dispatcher(floor: Floor, orders: list[Order], slowness: dict[str, float]) -> list[float]:
    """First come, first served: the nearest idle robot takes the order."""
    places, free, latencies = dict(floor.robots), dict.fromkeys(floor.robots, 0.0), []
    for order in orders:
        start = max(order.arrival, min(free.values()))
        ways = {robot: floor.distance[places[robot], order.origin] for robot in free if free[robot] <= start}
        robot = min(ways, key=ways.__getitem__)
        units = ways[robot] + floor.distance[order.origin, order.target] + 2
        free[robot], places[robot] = start + units * UNIT * slowness.get(robot, 1), order.target
        latencies.append(free[robot] - order.arrival)
    return latencies


def standing_team(floor: Floor, orders: list[Order], slowness: dict[str, float]) -> list[float]:
    floor.before = lambda step, units: time.sleep(units * UNIT * slowness.get(step.robot, 1))
    floor.write()
    with Team.up("world", executor=serve(floor.executor)) as team:
        start, missions = time.monotonic(), []
        for order in orders:
            time.sleep(max(0, start + order.arrival - time.monotonic()))
            missions.append(team.submit(goal=f"(lies {order.item} {order.target})"))
        ended = [mission.wait(HANG) for mission in missions]
    assert all(mission.state == "done" for mission in ended), ended
    assert all(floor.items[order.item] == order.target for order in orders) and not floor.illegal
    return [(mission.total_ms or 0) / 1000 for mission in ended]


def compare(args: argparse.Namespace, slowness: dict[str, float]) -> None:
    floor, rng, arrival, orders = Floor(LAYOUT, args.seed), random.Random(args.seed), 0.0, []
    for number in range(args.robots):
        floor.put_robot(f"r{number}", rng.choice(floor.cells))
    for number in range(args.missions):
        arrival += rng.expovariate(args.rate)
        orders.append(Order(arrival, f"item{number}", *rng.sample(floor.cells, 2)))
        floor.items[orders[-1].item] = orders[-1].origin
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        both = dispatcher(floor, orders, slowness), standing_team(floor, orders, slowness)
    for name, percentile in ("median", 50), ("p95", 95):
        theirs, ours = (statistics.quantiles(times, n=100, method="inclusive")[percentile - 1] for times in both)
        seconds = {"dispatcher_s": round(theirs, 2), "lamma_s": round(ours, 2)}
        report(slow=len(slowness), latency=name, **seconds, ratio=round(ours / theirs, 2))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name, default in {"robots": 8, "missions": 120, "seed": 0}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--rate", type=float, default=2, help="missions a second")
    args = parser.parse_args()
    compare(args, {})
    compare(args, {"r0": 5})


if __name__ == "__main__":
    main()
