"""A grid of cells for tests and benchmarks: its world's files, and an executor that keeps the true state.

A robot that drives holds both cells. `depot` leads to the first cell and cannot be entered, so robots are added there.
"""

import itertools
import threading
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from lamma import Executor, Failed, Step

DOMAIN = """(define (domain floor)
  (:requirements :typing :durative-actions :fluents :negative-preconditions)
  (:types bot item cell)
  (:predicates (stands ?c - cell ?r - bot) (lane ?a ?b - cell) (occupied ?c - cell) (charger ?c - cell)
               (lies ?i - item ?c - cell) (grips ?r - bot ?i - item) (laden ?r - bot))
  (:functions (energy ?r - bot) (length ?a ?b - cell))
  (:durative-action drive :parameters (?r - bot ?a ?b - cell) :duration (= ?duration (length ?a ?b))
    :condition (and (at start (stands ?a ?r)) (at start (lane ?a ?b)) (at start (>= (energy ?r) (length ?a ?b)))
                    (at start (not (occupied ?b))))
    :effect (and (at start (not (stands ?a ?r))) (at end (stands ?b ?r)) (at end (decrease (energy ?r) (length ?a ?b)))
                 (at start (occupied ?b)) (at end (not (occupied ?a)))))
  (:durative-action pick :parameters (?r - bot ?i - item ?c - cell) :duration (= ?duration 1)
    :condition (and (over all (stands ?c ?r)) (at start (lies ?i ?c)) (at start (not (laden ?r))))
    :effect (and (at start (not (lies ?i ?c))) (at start (laden ?r)) (at end (grips ?r ?i))))
  (:durative-action place :parameters (?r - bot ?i - item ?c - cell) :duration (= ?duration 1)
    :condition (and (over all (stands ?c ?r)) (at start (grips ?r ?i)))
    :effect (and (at start (not (grips ?r ?i))) (at end (not (laden ?r))) (at end (lies ?i ?c))))
  (:durative-action charge :parameters (?r - bot ?c - cell) :duration (= ?duration 3)
    :condition (and (over all (stands ?c ?r)) (at start (charger ?c)))
    :effect (at end (assign (energy ?r) {full}))))
"""


@dataclass
class Layout:
    width: int
    height: int
    chargers: tuple[str, ...] = ("c0-0",)
    full: int = 40


class Floor:
    """`before` is called at the start of each step, and may block or raise."""

    def __init__(self, layout: Layout, ahead: int = 1) -> None:
        self.layout = layout
        points = list(itertools.product(range(layout.width), range(layout.height)))
        self.cells = [f"c{x}-{y}" for x, y in points]
        self.lanes = {("depot", self.cells[0]): 1}
        for x, y in points:
            for here, there in (f"c{x}-{y}", f"c{x + 1}-{y}"), (f"c{x}-{y}", f"c{x}-{y + 1}"):
                if there in self.cells:
                    self.lanes[here, there] = self.lanes[there, here] = 1
        self.distance = distances(["depot", *self.cells], self.lanes)
        self.robots: dict[str, str] = {}
        self.targets: dict[str, str] = {}
        self.energy: dict[str, int] = {}
        # On a cell, or with a robot.
        self.items: dict[str, str] = {}
        self.steps = 0
        self.illegal: list[str] = []
        self.stranded: set[str] = set()
        self.before: Callable[[Step], object] = lambda _: None
        self.lock = threading.Lock()
        self.executor = Executor(ahead=ahead)
        for action in ("drive", "pick", "place", "charge"):
            self.executor.action(action)(self.perform)

    def put_robot(self, robot: str, cell: str, energy: int | None = None) -> list[str]:
        """Returns its facts."""
        self.robots[robot], self.energy[robot] = cell, self.layout.full if energy is None else energy
        return self.robot_facts(robot)

    def robot_facts(self, robot: str) -> list[str]:
        cell = self.robots[robot]
        return [f"(stands {cell} {robot})", f"(occupied {cell})", f"(= (energy {robot}) {self.energy[robot]})"]

    def write(self, folder: str = "world", settings: str = "") -> None:
        facts = [f"(charger {cell})" for cell in self.layout.chargers]
        facts += [f"(lane {a} {b}) (= (length {a} {b}) {length})" for (a, b), length in self.lanes.items()]
        facts += dict.fromkeys(fact for robot in self.robots for fact in self.robot_facts(robot))
        facts += [f"(lies {item} {cell})" for item, cell in self.items.items()]
        kinds = (self.robots, "bot"), (self.items, "item"), (["depot", *self.cells], "cell")
        objects = "\n".join(f"{' '.join(names)} - {kind}" for names, kind in kinds if names)
        init = "\n".join(facts)
        files = {
            "domain.pddl": DOMAIN.format(full=self.layout.full),
            "problem.pddl": f"(define (problem site) (:domain floor)\n(:objects\n{objects})\n(:init\n{init}))\n",
            "world.toml": f'agent_types = ["bot"]\n{settings}\n[phrases]\nlies = ["bring {{0}} to {{1}}"]\n',
        }
        Path(folder).mkdir(parents=True)
        for name, text in files.items():
            Path(folder, name).write_text(text)

    def perform(self, step: Step, *args: str) -> None:
        robot = step.robot
        with self.lock:
            if not self.is_possible(robot, step.action, args):
                self.illegal.append(" ".join([robot, step.action, *args]))
                raise Failed("that is not possible here")
            if step.action == "drive":
                self.targets[robot] = args[1]
        try:
            self.before(step)
            with self.lock:
                self.apply(robot, step.action, args)
        finally:
            with self.lock:
                self.targets.pop(robot, None)

    def is_possible(self, robot: str, action: str, args: tuple[str, ...]) -> bool:
        here = self.robots.get(robot)
        if action == "drive":
            is_taken = args[1] in (*self.robots.values(), *self.targets.values())
            return here == args[0] and not is_taken and self.energy[robot] >= self.lanes[args[0], args[1]]
        if action == "charge":
            return here == args[0]
        if action == "pick":
            return here == args[1] == self.items.get(args[0]) and robot not in list(self.items.values())
        return here == args[1] and self.items.get(args[0]) == robot

    def apply(self, robot: str, action: str, args: tuple[str, ...]) -> None:
        self.steps += 1
        if action == "drive":
            self.robots[robot] = args[1]
            self.energy[robot] -= self.lanes[args[0], args[1]]
            if all(self.energy[robot] < self.distance[args[1], charger] for charger in self.layout.chargers):
                self.stranded.add(robot)
        elif action == "charge":
            self.energy[robot] = self.layout.full
        else:
            self.items[args[0]] = robot if action == "pick" else args[1]


def distances(cells: list[str], lanes: dict[tuple[str, str], int]) -> dict[tuple[str, str], float]:
    """The shortest ways between all cells (Floyd and Warshall)."""
    best = {(a, b): 0.0 if a == b else lanes.get((a, b), float("inf")) for a in cells for b in cells}
    for via, a, b in itertools.product(cells, repeat=3):
        best[a, b] = min(best[a, b], best[a, via] + best[via, b])
    return best
