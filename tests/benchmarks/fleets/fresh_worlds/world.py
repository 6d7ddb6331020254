"""A generated problem, with a greedy list scheduler's plan as its reference."""

import heapq
import json
import math
import random
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from itertools import pairwise, permutations
from pathlib import Path

GAP = 0.002  # between dependent happenings


class World:
    """A problem, and a schedule for it that grows step by step."""

    AGENTS = ""

    def __init__(self, robots: int, seed: int) -> None:
        self.rng = random.Random(seed)
        self.objects: dict[str, list[str]] = {}
        self.init: list[str] = []
        self.goal: list[str] = []
        self.steps: list[tuple[float, str, float]] = []
        self.free: dict[str, float] = defaultdict(float)  # when a robot or a resource is next available
        self.counted: list[float] = []
        self.at: dict[str, str] = {}
        self.roads: dict[str, dict[str, int]] = defaultdict(dict)
        self.build(robots)

    def build(self, robots: int) -> None:
        raise NotImplementedError

    def declare(self, kind: str, count: int, stem: str = "") -> list[str]:
        names = [f"{stem or kind}{n + 1}" for n in range(max(1, count))]
        self.objects.setdefault(kind, []).extend(names)
        return names

    def let(self, term: str, value: int) -> int:
        self.init.append(f"(= ({term}) {value})")
        return value

    def place(self, robots: Iterable[str], where: str, predicate: str = "at") -> None:
        for robot in robots:
            self.at[robot] = where
            self.init.append(f"({predicate} {robot} {where})")

    def distribute(self, places: list[str], *pools: list[str]) -> None:
        """Spreads the robots of each pool evenly over the places."""
        for pool in pools:
            for n, robot in enumerate(pool):
                self.place([robot], places[n * len(places) // len(pool)])

    def connect(self, a: str, b: str, time: int, predicate: str = "", function: str = "") -> None:
        for x, y in ((a, b), (b, a)):
            self.roads[x][y] = time
            self.init += [f"({predicate} {x} {y})"] * bool(predicate) + [f"(= ({function} {x} {y}) {time})"] * bool(
                function
            )

    def scatter(self, places: list[str], width: float) -> dict[tuple[str, str], int]:
        """Distances between random points in a square."""
        xy = {p: (self.rng.uniform(0, width), self.rng.uniform(0, width)) for p in places}
        return {(a, b): math.ceil(math.dist(xy[a], xy[b])) for a, b in permutations(places, 2)}

    def open_ground(self, places: list[str], width: float, function: str) -> None:
        """Scatters places, and joins each to every other."""
        for (a, b), time in self.scatter(places, width).items():
            self.roads[a][b] = self.let(f"{function} {a} {b}", time)

    def network(self, places: list[str], predicate: str, function: str, width: float | None = None) -> None:
        """Scatters places, by default at an even density, and joins two unless a third is nearer to both."""
        far = self.scatter(places, width or 3 * math.sqrt(len(places)))
        for (a, b), distance in far.items():
            if a < b and not any(max(far[a, c], far[c, b]) < distance for c in places if c not in (a, b)):
                self.connect(a, b, distance, predicate, function)

    def site(self, kind: str, count: int, stem: str = "") -> list[str]:
        """Places at an even density, joined by `road` and `road-time`."""
        places = self.declare(kind, count, stem)
        self.network(places, "road", "road-time")
        return places

    def direct_time(self, robot: str, to: str) -> int:
        """Only for open ground, where the direct way is the shortest."""
        return self.roads[self.at[robot]].get(to, 0)

    def first_free(self, names: Iterable[str]) -> str:
        return min(names, key=lambda name: self.free[name])

    def first_to_arrive(self, robots: Iterable[str], to: str, opens: dict[str, float] | None = None) -> str:
        return min(robots, key=lambda robot: self.route(robot, to, opens)[0])

    def nearest(self, robot: str, places: Iterable[str]) -> str:
        return min(places, key=lambda place: self.route(robot, place)[0])

    def do(self, step: str, duration: float, *busy: str, after: float = 0.0) -> float:
        """Adds a step as early as those that it occupies allow, and returns when its effects can be used."""
        start = max([after, *(self.free[name] for name in busy)])
        self.steps.append((start, step, duration))
        self.free.update(dict.fromkeys(busy, start + duration + GAP))
        return start + duration + GAP

    def count(self, step: str, duration: float, *busy: str, after: float = 0.0, apart: float = 0.9 * GAP) -> float:
        """Like `do`, but at distinct times: nothing may be read, even by a `forall`, while a step changes it."""
        start = max([after, *(self.free[name] for name in busy)])
        while any(abs(time - own) < apart for time in self.counted for own in (start, start + duration)):
            start += GAP
        self.counted += [start, start + duration]
        return self.do(step, duration, *busy, after=start)

    def route(self, robot: str, to: str, opens: dict[str, float] | None = None) -> tuple[float, list[str]]:
        """The earliest arrival and its way. With `opens`, a robot sets out for a place only from that time on."""
        queue, seen = [(self.free[robot], [self.at[robot]])], set()
        while queue:
            time, way = heapq.heappop(queue)
            if way[-1] == to:
                return time, way
            if way[-1] not in seen:
                seen.add(way[-1])
                for there, takes in self.roads[way[-1]].items():
                    if there not in seen and (opens is None or there in opens):
                        heapq.heappush(queue, (max(time, opens[there] if opens else 0) + takes, [*way, there]))
        return math.inf, []

    def go(self, action: str, robot: str, to: str, opens: dict[str, float] | None = None) -> None:
        for a, b in pairwise(self.route(robot, to, opens)[1]):
            self.do(f"{action} {robot} {a} {b}", self.roads[a][b], robot, after=opens[b] if opens else 0)
        self.at[robot] = to

    def send(self, action: str, robots: Iterable[str], to: str, opens: dict[str, float] | None = None) -> str:
        """Sends the robot that gets there first."""
        robot = self.first_to_arrive(robots, to, opens)
        self.go(action, robot, to, opens)
        return robot

    def send_pair(self, robots: Collection[str], to: str) -> tuple[str, str]:
        first = self.send("move", robots, to)
        return first, self.send("move", (robot for robot in robots if robot != first), to)

    def work(self, action: str, robots: Iterable[str], place: str, duration: float, after: float) -> float:
        """Sends a robot for a step of its own at a place."""
        robot = self.send("move", robots, place)
        return self.do(f"{action} {robot} {place}", duration, robot, after=after)

    def interleave(self, jobs: list[Iterator[float]], most: int) -> None:
        """Runs at most so many jobs at a time. Each yields when it can go on, and the earliest does."""
        running = [(0.0, number) for number in range(min(most, len(jobs)))]
        waiting = list(range(len(running), len(jobs)))
        while running:
            time, number = heapq.heappop(running)
            if (later := next(jobs[number], None)) is not None:
                heapq.heappush(running, (later, number))
            elif waiting:
                heapq.heappush(running, (time, waiting.pop(0)))

    def write(self, folder: Path) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        name = type(self).__name__.lower()
        objects = "\n    ".join(f"{' '.join(names)} - {kind}" for kind, names in self.objects.items())
        init, goal = "\n    ".join(self.init), "\n    ".join(self.goal)
        (folder / "domain.pddl").write_text(Path(__file__).with_name(f"{name}.pddl").read_text())
        (folder / "problem.pddl").write_text(
            f"(define (problem {name}-1) (:domain {name})\n  (:objects\n    {objects})\n  (:init\n    {init})\n"
            f"  (:goal (and\n    {goal}))\n  (:metric minimize (total-time)))\n"
        )
        (folder / "world.toml").write_text(f"agent_types = {json.dumps(self.AGENTS.split())}\n")
        (folder / "reference.plan").write_text("".join(f"{t:.3f}: ({s}) [{d:.3f}]\n" for t, s, d in sorted(self.steps)))
