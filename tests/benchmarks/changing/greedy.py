"""A greedy list scheduler for a site file: the baseline for mixed teams. It carries one load at a time."""

import copy
import itertools
import math
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

Table = dict[str, Any]
HANDLING = 5.0
# Distances are rounded, so a detour can be shorter than the direct way, by less than this.
ROUNDING = 1.0
RULES = ("soonest", "longest", "first")


def ready_jobs(waiting: Table, done: Table) -> Iterator[str]:
    for name, job in waiting.items():
        for other in job["after"]:
            if other not in done:
                break
        else:
            yield name


class Site:
    """A valid site file's content, with its defaults and the jobs that `work.after` implies."""

    def __init__(self, given: Table) -> None:
        self.given = given
        self.work: Table = given["work"]
        self.chargers: list[str] = given.get("chargers", [])
        defaults = {"flies": False, "payload": 0}
        self.robots: Table = {name: defaults | row | given["kinds"][row["kind"]] for name, row in given["robots"].items()}
        self.jobs: Table = self.ordered_jobs()
        self.ways = {flies: self.distances(flies) for flies in (True, False)}
        self.to_charger = {flies: self.charger_distances(way) for flies, way in self.ways.items()}

    def ordered_jobs(self) -> Table:
        jobs: Table = copy.deepcopy(self.given["jobs"])
        names = list(jobs)
        for name in names:
            job, (verb, thing) = jobs[name], name.split()
            work = self.work[verb]
            implied = [f"{work['after']} {thing}"] if "after" in work else []
            for other in implied:
                if other not in jobs:
                    jobs[other] = {"at": job["at"]}
                    names.append(other)
            earlier = [job["after"]] if "after" in job else []
            job.update(verb=verb, thing=thing, after=earlier + implied, crew=work.get("crew", [verb]))
            job.setdefault("takes", work.get("takes", HANDLING))
        ordered: Table = {}
        while jobs:
            first = next(ready_jobs(jobs, ordered))
            ordered[first] = jobs.pop(first)
        return ordered

    def distances(self, flies: bool) -> dict[tuple[str, str], float]:
        places, paths = self.given["places"], [] if flies else self.given.get("lanes", [])
        lanes = [pair for path in paths for way in (path, path[::-1]) for pair in itertools.pairwise(way)]
        ways = defaultdict(lambda: math.inf, {(place, place): 0.0 for place in places})
        for a, b in lanes or itertools.permutations(places, 2):
            ways[a, b] = max(round(math.dist(places[a], places[b]), 1), 0.1)
        for via, a, b in itertools.product(places if lanes else [], repeat=3):
            ways[a, b] = min(ways[a, b], ways[a, via] + ways[via, b])
        return ways

    def charger_distances(self, way: dict[tuple[str, str], float]) -> dict[str, float]:
        return {place: min((way[place, it] for it in self.chargers), default=math.inf) for place in self.given["places"]}

    def crews(self, job: Table) -> list[tuple[str, ...]]:
        def is_able(robot: Table, skill: str) -> bool:
            return bool(robot["payload"] >= job["weight"] if skill == "carry" else skill in robot["skills"])

        able = [[name for name, robot in self.robots.items() if is_able(robot, skill)] for skill in job["crew"]]
        return [crew for crew in itertools.product(*able) if len(set(crew)) == len(crew)]

    def tail(self, name: str) -> float:
        """The longest chain of work that begins with a job."""
        followers = (other for other, job in self.jobs.items() if name in job["after"])
        return float(self.jobs[name]["takes"] + max(map(self.tail, followers), default=0))


@dataclass
class Robot:
    at: str
    range_left: float
    time: float = 0.0
    tool: str | None = None


@dataclass
class Schedule:
    site: Site
    robots: dict[str, Robot]
    # When each station and charger is free, and when each job ends.
    free: dict[str, float] = field(default_factory=dict)
    ends: dict[str, float] = field(default_factory=dict)

    def makespan(self) -> float:
        return max(robot.time for robot in self.robots.values())

    def act(self, crew: tuple[str, ...], takes: float, earliest: float = 0, resource: str | None = None) -> None:
        begin = max(earliest, self.free.get(resource or "", 0), *(self.robots[name].time for name in crew))
        if resource:
            self.free[resource] = begin + takes
        for name in crew:
            self.robots[name].time = begin + takes

    def go(self, name: str, to: str, may_recharge: bool = True) -> None:
        kind, robot, chargers = self.site.robots[name], self.robots[name], self.site.chargers
        way = self.site.ways[kind["flies"]]
        if may_recharge and "range" in kind:
            needed = way[robot.at, to] + self.site.to_charger[kind["flies"]][to] + 0.01
            if robot.range_left < needed:
                reachable = [it for it in chargers if way[robot.at, it] <= robot.range_left] or chargers
                charger = min(reachable, key=lambda it: way[robot.at, it] + way[it, to])
                self.go(name, charger, may_recharge=False)
                self.act((name,), kind["recharge"], resource=f"charger {charger}")
                robot.range_left = kind["range"]
        self.act((name,), way[robot.at, to] / kind["speed"])
        robot.range_left -= way[robot.at, to]
        robot.at = to

    def soonest_ends(self, name: str, place: str) -> dict[str, float]:
        """For each robot, a time before which it cannot end the job at this place."""
        job = self.site.jobs[name]
        ready = max((self.ends[other] for other in job["after"]), default=0)
        ends = {}
        for member, robot in self.robots.items():
            kind = self.site.robots[member]
            metres = max(self.site.ways[kind["flies"]][robot.at, place] - ROUNDING, 0)
            ends[member] = max(ready, robot.time + metres / kind["speed"]) + job["takes"]
        return ends

    def with_job(self, name: str, crew: tuple[str, ...], place: str, arrival: float) -> "Schedule":
        robots = self.robots | {member: copy.copy(self.robots[member]) for member in crew}
        new = Schedule(self.site, robots, dict(self.free), dict(self.ends))
        job = self.site.jobs[name]
        work = self.site.work[job["verb"]]
        ready = max((self.ends[other] for other in job["after"]), default=0)
        for member in crew:
            robot = robots[member]
            robot.time = max(robot.time, arrival)
            if work.get("tool", robot.tool) != robot.tool:
                rack = self.site.given["tools"][work["tool"]]
                new.go(member, rack["at"])
                new.act((member,), rack["takes"])
                robot.tool = work["tool"]
            if "from" in job:
                new.go(member, job["from"])
                new.act(crew, job["takes"], ready)
            new.go(member, place)
        new.act(crew, job["takes"], max(ready, job.get("earliest", 0)), place if "stations" in work else None)
        new.ends[name] = robots[crew[0]].time
        return new


def schedule(site: Site, rule: str, arrivals: dict[str, float] | None = None) -> Schedule:
    """Appends one ready job at a time to the robots that finish it first. `rule` chooses the job."""
    robots = {name: Robot(row["at"], row.get("range", math.inf)) for name, row in site.robots.items()}
    plan, jobs = Schedule(site, robots), site.jobs
    arrival = {name: (arrivals or {}).get(job["thing"], 0.0) for name, job in jobs.items()}
    waiting = dict(jobs)
    while ready := list(ready_jobs(waiting, plan.ends)):
        if rule == "longest":
            ready = [max(ready, key=site.tail)]
        elif rule == "first":
            ready = [min(ready, key=arrival.__getitem__)]
        best, best_end, chosen = plan, math.inf, ready[0]
        for name in ready:
            job = jobs[name]
            places = site.work[job["verb"]].get("stations") or [job.get("at") or job["to"]]
            soonest = {place: plan.soonest_ends(name, place) for place in places}
            for crew, place in itertools.product(site.crews(job), places):
                if max(map(soonest[place].__getitem__, crew)) >= best_end:
                    continue
                new = plan.with_job(name, crew, place, arrival[name])
                if new.ends[name] < best_end:
                    best, best_end, chosen = new, new.ends[name], name
        if best is plan:
            raise ValueError(f"no robot can {chosen}")
        plan = best
        del waiting[chosen]
    for name, row in site.robots.items():
        if "end" in row:
            plan.go(name, row["end"])
    return plan


def baseline(site: Site) -> Schedule:
    """The best schedule of the three rules, among those that meet the deadlines."""

    def rank(plan: Schedule) -> tuple[bool, float]:
        is_late = any(end > site.jobs[name].get("deadline", end) for name, end in plan.ends.items())
        return is_late, plan.makespan()

    return min((schedule(site, rule) for rule in RULES), key=rank)
