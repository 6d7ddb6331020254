"""A plain delivery world with a greedy dispatcher, which subclasses change in one respect."""

import heapq
import random
import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from itertools import pairwise
from pathlib import Path

from rewriting import Rewriting
from world import World, names

from sites.actions import Action, split, typed
from sites.grid import Grid, Size, place
from sites.unseen.simulation import Process, Simulation, Step, ground, until


@dataclass(eq=False)
class Delivery:
    item: str
    source: str
    target: str
    is_claimed: bool = False
    is_done: bool = False


class Yard(Grid):
    """A grid. A free robot takes a job that is near and long, and goes by the shortest way."""

    is_durative = True
    requirements = ""  # beyond types, durations and numbers
    negated: tuple[str, ...] = ()  # the predicates that are written as their opposites

    def __init__(self, size: Size, seed: int) -> None:
        super().__init__(size.side)
        self.seed = seed
        self.rng = random.Random(seed)
        self.at = {robot: self.rng.choice([*self.xy]) for robot in names("r", size.robots)}
        ends = {item: self.rng.sample([*self.xy], 2) for item in names("i", size.jobs)}
        self.jobs = [Delivery(item, source, target) for item, (source, target) in ends.items()]
        # From each place to its neighbours: the predicate that links them.
        self.links = {a: {b: "road" for b in self.xy if self.blocks(a, b) == 1} for a in self.xy}
        self.types = {"robot": "rs", "place": "abc", "item": "ij"}
        self.objects = {"robot": [*self.at], "place": [*self.xy], "item": [job.item for job in self.jobs]}
        self.actions = {
            "move": Action("rab", "2", needs="pos ?r ?a, road ?a ?b", start="-pos ?r ?a", end="pos ?r ?b"),
            "pick": Action("ria", "2", "empty ?r, lies ?i ?a", "pos ?r ?a", "-empty ?r, -lies ?i ?a", "holds ?r ?i"),
            "drop": Action("ria", "2", "holds ?r ?i", "pos ?r ?a", "-holds ?r ?i", "empty ?r, lies ?i ?a"),
        }
        self.subtypes: list[str] = []  # of robots
        self.timed: list[str] = []  # timed initial literals, which the simulation does not see
        self.taken: list[str] = []
        self.change()
        self.init = split(",".join(self.facts()))
        self.simulation = Simulation(self.init, self.is_durative)

    # The world.

    def change(self) -> None:
        """Edits the map, the jobs and the actions."""

    def facts(self) -> Iterator[str]:
        yield from (f"{kind} {a} {b}" for a in self.xy for b, kind in self.links[a].items())
        yield from (f"pos {robot} {a}, empty {robot}" for robot, a in self.at.items())
        yield from (f"lies {job.item} {job.source}" for job in self.jobs)

    def goals(self) -> Iterator[str]:
        yield from (f"lies {job.item} {job.target}" for job in self.jobs)

    def declare(self, kind: str, letters: str, objects: list[str]) -> None:
        self.types[kind] = letters
        self.objects[kind] = objects

    def extend(self, name: str, more: Action) -> None:
        self.actions[name] = self.actions[name].plus(more)

    def wall(self, kind: str, rows: list[int]) -> list[tuple[str, str]]:
        """Splits the grid in two, and returns the links of this kind that are left, from west to east."""
        pairs = [(place(self.half - 1, y), place(self.half, y)) for y in range(self.side)]
        for y, (a, b) in enumerate(pairs):
            del self.links[a][b], self.links[b][a]
            if y in rows:
                self.links[a][b] = self.links[b][a] = kind
        return [pairs[y] for y in rows]

    def world(self) -> World:
        write = Action.durative if self.is_durative else Action.classical
        actions = "".join(write(action, name, self.types) for name, action in self.actions.items())
        # The first mention of a predicate or function gives its types.
        declared: dict[str, str] = {}
        for name, variables in re.findall(r"\(([a-z]+)((?: \?\w)*)\)", actions):
            declared.setdefault(name, f"({name} {typed(variables[2::3], self.types)})")
        init = [fact for fact in self.init if re.findall("[a-z]+", fact)[0] in declared]
        numeric = {re.findall("[a-z]+", fact)[0] for fact in init if fact.startswith("(=")}
        requirements = f":typing {self.requirements}" + (" :durative-actions" if self.is_durative else "")
        symbols = f"(:predicates {' '.join(text for name, text in declared.items() if name not in numeric)})"
        if numeric:
            requirements += " :fluents"
            symbols += f" (:functions {' '.join(text for name, text in declared.items() if name in numeric)})"
        types = " ".join(f"{kind} - {'robot' if kind in self.subtypes else 'object'}" for kind in self.types)
        domain = f"(define (domain site) (:requirements {requirements}) (:types {types}) {symbols}{actions})"
        goals = split(",".join(self.goals()))
        return World(domain, self.objects, init + self.timed, goals, "(total-time)" if self.is_durative else "")

    def write(self, folder: Path) -> None:
        """Writes the world and `reference.plan`, with names and orders that the seed draws."""
        world = self.world()
        self.simulation.run(self.processes(), self.is_done)
        rewriting = Rewriting(world.domain, world.problem(), list(self.negated), self.seed)
        rewriting.write(folder, "robot")
        (folder / "reference.plan").write_text(rewriting.plan(self.simulation.text()))

    # The dispatcher.

    def do(self, name: str, *objects: str) -> Step:
        action = self.actions[name]
        return ground(name, action if self.is_durative else action.instantaneous(), objects)

    def holds(self, *atom: str) -> bool:
        return atom in self.simulation.state.facts

    def using(self, thing: str, steps: Process) -> Process:
        yield from until(lambda: thing not in self.taken)
        self.taken.append(thing)
        yield from steps
        self.taken.remove(thing)

    def ways_to(self, goal: str) -> dict[str, tuple[int, str]]:
        """For each place: the length of the way to the goal, and the next place."""
        found: dict[str, tuple[int, str]] = {}
        queue = [(0, goal, goal)]
        while queue:
            length, a, onward = heapq.heappop(queue)
            if a not in found:
                found[a] = length, onward
                for b, kind in self.links[a].items():
                    heapq.heappush(queue, (length + (1 if kind == "road" else 3), b, a))
        return found

    @cached_property
    def ways(self) -> dict[str, dict[str, tuple[int, str]]]:
        return {goal: self.ways_to(goal) for goal in self.xy}

    def length(self, *stops: str) -> int:
        return sum(self.ways[b][a][0] for a, b in pairwise(stops))

    def between(self, a: str, places: list[str], b: str) -> str:
        return min(places, key=lambda middle: self.length(a, middle, b))

    def cross(self, robot: str, a: str, b: str) -> Process:
        yield self.do("move", robot, a, b)

    def go(self, robot: str, goal: str) -> Process:
        while (a := self.at[robot]) != goal:
            b = self.ways[goal][a][1]
            yield from self.cross(robot, a, b)
            self.at[robot] = b

    def fetch(self, robot: str, job: Delivery) -> Process:
        yield from self.go(robot, job.source)
        yield self.do("pick", robot, job.item, job.source)

    def bring(self, robot: str, job: Delivery) -> Process:
        yield from self.go(robot, job.target)
        yield self.do("drop", robot, job.item, job.target)

    def deliver(self, robot: str, job: Delivery) -> Process:
        yield from self.fetch(robot, job)
        yield from self.bring(robot, job)

    def may_take(self, robot: str, job: Delivery) -> bool:
        return True

    def claim(self, robot: str) -> Delivery | None:
        def score(job: Delivery) -> float:
            return self.length(self.at[robot], job.source) - self.length(job.source, job.target) / 2

        offered = [job for job in self.jobs if not job.is_claimed and self.may_take(robot, job)]
        job = min(offered, key=score, default=None)
        if job:
            job.is_claimed = True
        return job

    def worker(self, robot: str) -> Process:
        while True:
            if job := self.claim(robot):
                yield from self.deliver(robot, job)
                job.is_done = True
            else:
                yield None

    def processes(self) -> list[Process]:
        return [self.worker(robot) for robot in self.at]

    def is_done(self) -> bool:
        return all(job.is_done for job in self.jobs)
