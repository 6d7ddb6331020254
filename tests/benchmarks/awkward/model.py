"""A site as docs/sites.md defines it: what `combined.rules` has, with finders, paths and the number of moves of each way."""

import math
from collections.abc import Iterable
from dataclasses import dataclass, field
from itertools import pairwise, permutations, product

from combined import rules
from combined.rules import Table

INF = math.inf
# Dependent steps are this far apart.
GAP = 0.001
FEW_GAPS = 9
EPS = 1e-4
SHORTEST_LANE = 0.01

Crew = tuple[str, ...]
Lanes = dict[tuple[str, str], float]
# For each pair of places: the length of the shortest way, and its number of moves.
Ways = dict[tuple[str, str], tuple[float, int]]


@dataclass
class Job(rules.Job):
    # The jobs that must end before the team knows of it.
    finders: set[str] = field(default_factory=set)

    @property
    def name(self) -> str:
        return f"{self.verb} {self.thing}"


def listed(value: str | Iterable[str] | None) -> list[str]:
    return [] if value is None else [value] if isinstance(value, str) else list(value)


def shortest(places: list[str], lanes: Lanes) -> Ways:
    way: Ways = {(a, b): (0, 0) if a == b else (lanes.get((a, b), INF), 1) for a in places for b in places}
    for via, a, b in product(places, repeat=3):
        way[a, b] = min(way[a, b], (way[a, via][0] + way[via, b][0], way[a, via][1] + way[via, b][1]))
    return way


class Site:
    def __init__(self, data: Table) -> None:
        self.data = data
        self.robots: dict[str, Table] = data["robots"]
        self.work: dict[str, Table] = data["work"]
        self.places: list[str] = list(data["places"])
        self.jobs: dict[str, Job] = {}
        self._read_jobs()
        self._at = {job.thing: job.row["at"] for job in self.jobs.values() if "at" in job.row}
        self._lanes = {flies: self._lengths(flies) for flies in map(self._flies, self.robots)}
        self._ways = {flies: shortest(self.places, lanes) for flies, lanes in self._lanes.items()}

    def _read_jobs(self) -> None:
        for name, row in self.data["jobs"].items():
            verb, thing = name.split(" ", 1)
            self.jobs[name] = Job(verb, thing, row, listed(row.get("after")))
        todo = list(self.jobs.values())
        while todo:
            job = todo.pop()
            for verb in listed(self.work.get(job.verb, {}).get("after")):
                first = Job(verb, job.thing, {}, [], is_implied=True)
                job.after.append(first.name)
                if first.name not in self.jobs:
                    self.jobs[first.name] = first
                    todo.append(first)
        finder = {job.name: job.row["found_by"] for job in self.jobs.values() if "found_by" in job.row}
        for job in self.jobs.values():
            job.finders = {finder[it] for it in self.closure([job.name]) if it in finder}
        roots = [it.name for it in self.jobs.values() if not (it.is_implied or "reward" in it.row)]
        for name in self.closure([*roots, *finder.values()]):
            self.jobs[name].is_required = True

    def _flies(self, robot: str) -> bool:
        return bool(self.kind(robot).get("flies"))

    def _line(self, a: str, b: str) -> float:
        return max(SHORTEST_LANE, round(rules.straight(self.data["places"][a], self.data["places"][b]), 2))

    def _lengths(self, flies: bool) -> Lanes:
        data = self.data
        if all(data["places"].values()) and (flies or not (data.get("lanes") or data.get("distances"))):
            return {(a, b): self._line(a, b) for a, b in permutations(self.places, 2)}
        given = {(a, b): far or SHORTEST_LANE for a, row in data.get("distances", {}).items() for b, far in row.items() if a != b}
        lanes = {(b, a): far for (a, b), far in given.items()} | given
        for path in data.get("lanes", []):
            for a, b in pairwise(path):
                if (a, b) not in lanes:
                    lanes[a, b] = lanes[b, a] = self._line(a, b)
        return lanes

    def closure(self, names: Iterable[str]) -> set[str]:
        """These jobs, and all that must come before them."""
        todo = list(names)
        seen = set(todo)
        while todo:
            for first in self.jobs[todo.pop()].after:
                if first not in seen:
                    seen.add(first)
                    todo.append(first)
        return seen

    def kind(self, robot: str) -> Table:
        kind: Table = self.data["kinds"][self.robots[robot]["kind"]]
        return kind

    def speed(self, robot: str) -> float:
        return float(self.kind(robot).get("speed", 1))

    def lane(self, robot: str, a: str, b: str) -> float:
        return self._lanes[self._flies(robot)].get((a, b), INF)

    def far(self, robot: str, a: str, b: str) -> float:
        return self._ways[self._flies(robot)][a, b][0]

    def trip(self, robot: str, a: str, b: str) -> float:
        """The time of a way, with the gap after each move."""
        far, moves = self._ways[self._flies(robot)][a, b]
        return far / self.speed(robot) + moves * GAP

    def shift(self, robot: str) -> tuple[float, float]:
        return rules.shift(self.data, robot)

    def takes(self, job: Job, crew: Iterable[str]) -> float:
        return rules.duration(self.data, job, crew)

    def crews(self, job: Job, robots: Iterable[str]) -> list[Crew]:
        """Each sorted, and without a spare member. `rules.crews` tries every order, which is too slow for a crew of eight."""
        verb = self.work.get(job.verb, {})
        allowed = [it for it in robots if rules.is_allowed(self.data, job, it)]
        if job.verb == "carry":
            return [(it,) for it in allowed if self.kind(it).get("payload", 0) >= job.row.get("weight", 1)]
        crews: set[frozenset[str]] = {frozenset()}
        for skill in verb.get("crew") or verb.get("needs") or [job.verb]:
            able = [it for it in allowed if skill in self.kind(it).get("skills", [])]
            crews = {crew | {it} for crew in crews for it in able if "needs" in verb or it not in crew}
        return sorted(tuple(sorted(crew)) for crew in crews)

    def able(self, job: Job) -> set[str]:
        """The robots that can take part in the job."""
        return {robot for crew in self.crews(job, self.robots) for robot in crew}

    def spots(self, job: Job) -> list[str]:
        return list(self.work.get(job.verb, {}).get("stations") or [self._at[job.thing]])
