"""Team orienteering with time windows: its instances, their site files, and the reward of a set of routes."""

import math
from dataclasses import dataclass
from fractions import Fraction
from pathlib import Path

from combined.history import Step
from combined.rules import Table
from records.checker import need

from problems.measuring import number_in

# Leaves room for the milliseconds between steps. All other times are whole, so it admits no further route.
SLACK = 0.5


@dataclass(frozen=True)
class Stop:
    takes: int
    reward: int
    # The earliest and the latest start.
    opens: int
    closes: int


@dataclass(frozen=True)
class Instance:
    """Its times are in the units to which the distances are rounded. Stop 0 is the depot."""

    stops: list[Stop]
    distances: list[list[int]]
    robots: int


def read(file: Path, robots: int) -> Instance:
    """Distances are rounded down, to two decimals for Cordeau's instances and to one for Solomon's."""
    scale = 100 if file.name.startswith("pr") else 10
    rows = [[scale * Fraction(word) for word in line.split()] for line in file.read_text().strip().splitlines()[2:]]
    stops = [Stop(int(row[3]), int(row[4] / scale), int(row[-2]), int(row[-1])) for row in rows]
    distances = [[math.isqrt(int((a[1] - b[1]) ** 2 + (a[2] - b[2]) ** 2)) for b in rows] for a in rows]
    return Instance(stops, distances, robots)


def site_of(instance: Instance) -> Table:
    """One unit of each visit counts as travel, since rounding down would otherwise reward a way past other stops."""
    depot, places = instance.stops[0], [f"spot{n}" for n in range(len(instance.stops))]
    distances = {}
    for a, row in enumerate(instance.distances[:-1]):
        distances[places[a]] = {places[b]: row[b] + 1 for b in range(a + 1, len(row))}
    jobs = {}
    for n, stop in enumerate(instance.stops[1:], 1):
        window = {"earliest": stop.opens + 1, "deadline": stop.closes + stop.takes + SLACK}
        jobs[f"visit customer{n}"] = {"at": places[n], "takes": stop.takes - 1, "reward": stop.reward} | window
    rover = {"kind": "rover", "at": places[0], "end": places[0], "shift": [depot.opens, depot.closes + 1 + SLACK]}
    return {
        "places": {place: {} for place in places},
        "distances": distances,
        "kinds": {"rover": {"skills": ["visit"]}},
        "robots": {f"rover{n}": rover for n in range(instance.robots)},
        "work": {},
        "jobs": jobs,
    }


def routes_of(steps: list[Step]) -> list[list[int]]:
    routes: dict[str, list[int]] = {}
    for step in steps:
        if step.action == "visit":
            routes.setdefault(step.crew[0], []).append(number_in(step.args[0]))
    return list(routes.values())


def reward(instance: Instance, routes: list[list[int]]) -> int:
    """Raises `Invalid` unless the routes keep every window, in exact arithmetic."""
    visited = [n for route in routes for n in route]
    need(len(routes) <= instance.robots, "too many routes")
    need(len(set(visited)) == len(visited), "a stop is visited twice")
    for route in routes:
        time, here = instance.stops[0].opens, 0
        for n in [*route, 0]:
            stop = instance.stops[n]
            start = max(time + instance.distances[here][n], stop.opens)
            need(start <= stop.closes, f"late at stop {n}")
            time, here = start + stop.takes, n
    return sum(instance.stops[n].reward for n in visited)
