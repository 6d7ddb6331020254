"""What a site file means, as the manual defines it."""

import heapq
import math
from collections import defaultdict
from dataclasses import dataclass
from graphlib import TopologicalSorter
from itertools import pairwise
from typing import NamedTuple

from greedy import HANDLING, Table

# Stands for no limit on a time or a distance.
FAR = 1e9
NO_TOOL = "no-tool"
KIND = {"speed": 1, "flies": False, "skills": [], "payload": 0, "range": FAR, "recharge": 0}


class Way(NamedTuple):
    metres: float
    # The last place before the destination.
    via: str


@dataclass
class Operation:
    """A job, or one half of a `carry`."""

    action: str
    thing: str
    takes: float
    places: list[str]
    # The robots that can fill each role.
    crew: list[list[str]]
    # The numbers of the operations that must end first.
    before: list[int]
    earliest: float = 0
    deadline: float = FAR
    # The change of the robot's load.
    load: float = 0
    tool: str | None = None
    is_at_station: bool = False


class Site:
    """A site file with its defaults and implied jobs."""

    def __init__(self, given: Table) -> None:
        self.places: Table = given["places"]
        self.chargers: list[str] = given.get("chargers", [])
        self.tools: Table = {name: {"takes": HANDLING} | row for name, row in given.get("tools", {}).items()}
        self.robots: Table = {name: KIND | given["kinds"][row["kind"]] | row for name, row in given["robots"].items()}
        self.lanes: dict[str, set[str]] = defaultdict(set)
        for path in given.get("lanes", []):
            for a, b in pairwise(path):
                self.lanes[a].add(b)
                self.lanes[b].add(a)
        air = {place: self.straight_from(place) for place in self.places}
        ground = {place: self.by_lanes_from(place) for place in self.places} if self.lanes else air
        # By whether the robot flies, the origin and the destination.
        self.ways = {True: air, False: ground}
        self.jobs = with_implied_jobs(given)
        self.operations: list[Operation] = []
        # The number of each job's last operation.
        self.last: dict[str, int] = {}
        order = TopologicalSorter({name: job["after"] for name, job in self.jobs.items()})
        for name in order.static_order():
            self.add_operations(name)
            self.last[name] = len(self.operations) - 1

    def add_operations(self, name: str) -> None:
        job = self.jobs[name]
        verb, thing = name.split()
        before = [self.last[other] for other in job["after"]]
        earliest, deadline = job.get("earliest", 0), job.get("deadline", FAR)
        if verb == "carry":
            weight, takes = job.get("weight", 1), job.get("takes", HANDLING)
            crew = [[robot for robot, row in self.robots.items() if row["payload"] >= weight]]
            loading = [len(self.operations)]
            self.operations += [
                Operation("pick-up", thing, takes, [job["from"]], crew, before, earliest=earliest, load=weight),
                Operation("put-down", thing, takes, [job["to"]], crew, loading, deadline=deadline, load=-weight),
            ]
            return
        crew = [self.with_skill(skill) for skill in job.get("crew", [verb])]
        places = job.get("stations") or [job["at"]]
        work = Operation(verb, thing, job["takes"], places, crew, before, earliest, deadline)
        work.tool, work.is_at_station = job.get("tool"), "stations" in job
        self.operations.append(work)

    def with_skill(self, skill: str) -> list[str]:
        return [robot for robot, row in self.robots.items() if skill in row["skills"]]

    def length(self, a: str, b: str) -> float:
        return 0 if a == b else max(round(math.dist(self.places[a], self.places[b]), 2), 0.01)

    def straight_from(self, origin: str) -> dict[str, Way]:
        return {place: Way(self.length(origin, place), origin) for place in self.places}

    def by_lanes_from(self, origin: str) -> dict[str, Way]:
        found: dict[str, Way] = {}
        queue = [(0.0, origin, origin)]
        while queue:
            metres, place, via = heapq.heappop(queue)
            if place in found:
                continue
            found[place] = Way(metres, via)
            for to in self.lanes[place]:
                heapq.heappush(queue, (metres + self.length(place, to), to, place))
        return {place: found.get(place, Way(FAR, origin)) for place in self.places}

    def way(self, robot: str, a: str, b: str) -> Way:
        return self.ways[self.robots[robot]["flies"]][a][b]

    def is_one_move(self, flies: bool, a: str, b: str) -> bool:
        return a != b if flies or not self.lanes else b in self.lanes[a]


def predecessors(row: Table) -> list[str]:
    after = row.get("after", [])
    return [after] if isinstance(after, str) else list(after)


def with_implied_jobs(given: Table) -> Table:
    """Each job with its verb's keys, and with all its predecessors under `after`."""
    places = {name.split()[1]: row["at"] for name, row in given["jobs"].items() if "at" in row}
    names = list(given["jobs"])
    jobs: Table = {}
    for name in names:
        if name in jobs:
            continue
        verb, thing = name.split()
        row, work = given["jobs"].get(name, {}), given.get("work", {}).get(verb, {})
        after = predecessors(row) + [f"{other} {thing}" for other in predecessors(work)]
        jobs[name] = work | {"at": places.get(thing)} | row | {"after": after}
        names += after
    return jobs
