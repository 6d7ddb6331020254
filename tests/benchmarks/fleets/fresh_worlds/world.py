"""A generated problem, with a greedy list scheduler's plan as its reference."""

import heapq
import json
import math
import random
from collections import defaultdict
from collections.abc import Iterable, Iterator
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

    def place(self, robots: Iterable[str], where: str, predicate: str = "at") -> None:
        for robot in robots:
            self.at[robot] = where
            self.init.append(f"({predicate} {robot} {where})")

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

    def network(self, places: list[str], far: dict[tuple[str, str], int], predicate: str, function: str) -> None:
        """Joins two places unless a third is nearer to both."""
        for (a, b), distance in far.items():
            if a < b and not any(max(far[a, c], far[c, b]) < distance for c in places if c not in (a, b)):
                self.connect(a, b, distance, predicate, function)

    def site(self, kind: str, count: int) -> list[str]:
        """Places at an even density, joined by `road` and `road-time`."""
        places = self.declare(kind, count)
        self.network(places, self.scatter(places, 3 * math.sqrt(count)), "road", "road-time")
        return places

    def first_free(self, names: Iterable[str]) -> str:
        return min(names, key=lambda name: self.free[name])

    def nearest(self, robot: str, places: Iterable[str]) -> str:
        return min(places, key=lambda place: self.route(robot, place)[0])

    def do(self, step: str, duration: float, *busy: str, after: float = 0.0) -> float:
        """Adds a step as early as those that it occupies allow, and returns when its effects can be used."""
        start = max([after, *(self.free[name] for name in busy)])
        self.steps.append((start, step, duration))
        self.free.update(dict.fromkeys(busy, start + duration + GAP))
        return start + duration + GAP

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
        robot = min(robots, key=lambda r: self.route(r, to, opens)[0])
        self.go(action, robot, to, opens)
        return robot

    def work(
        self, action: str, robots: Iterable[str], place: str, duration: float, after: float, counts: bool = False
    ) -> float:
        """Sends a robot for a step of its own at a place. Steps that count start and end at distinct times."""
        robot = self.send("move", robots, place)
        start = max(after, self.free[robot])
        while counts and any(abs(time - own) < GAP for time in self.counted for own in (start, start + duration)):
            start += GAP
        self.counted += [start, start + duration] * counts
        return self.do(f"{action} {robot} {place}", duration, robot, after=start)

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
