"""Instances in which each task needs a crew of robots with certain skills, for the benchmark `skills`.

It reads the public instances, and writes each in several PDDL encodings, with its best known schedule as a plan.
"""

import json
import math
import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import combinations, count, permutations
from pathlib import Path
from typing import Any

GAP = 0.002  # between dependent happenings of a reference plan
SPEED = 0.2  # of HeteroMRTA's robots
SHORTEST = 0.01  # of a drive or a task

Point = tuple[float, ...]
Step = tuple[float, str, float]  # the start, the action, and its duration or 0
Schedule = list[tuple[str, list[str]]]  # tasks in the order of their starts, each with one robot for each of its needs


@dataclass(frozen=True)
class Robot:
    skills: list[str]
    base: str = ""


@dataclass(frozen=True)
class Task:
    """Each of its needs takes a robot of its own, and all work together from start to end."""

    time: float
    needs: list[str]
    after: list[str] = field(default_factory=list)
    place: str = ""


@dataclass(frozen=True)
class Instance:
    """If there are places, robots drive straight between them and end at their bases."""

    robots: dict[str, Robot]
    tasks: dict[str, Task]
    places: dict[str, Point] = field(default_factory=dict)

    @property
    def skills(self) -> list[str]:
        return sorted({skill for robot in self.robots.values() for skill in robot.skills})

    @property
    def crew_sizes(self) -> list[int]:
        return sorted({len(task.needs) for task in self.tasks.values()})

    @property
    def is_ordered(self) -> bool:
        return any(task.after for task in self.tasks.values())

    def travel(self, origin: str, target: str) -> float:
        return max(round(math.dist(self.places[origin], self.places[target]) / SPEED, 3), SHORTEST)


def read_coalitions(file: Path) -> Instance:
    """HeteroMRTA's config.json."""
    data, bases = json.loads(file.read_text()), dict[Point, str]()

    def skills(entry: Any) -> list[str]:
        return [f"s{skill}" for skill, amount in entry["skillset"].items() for _ in range(amount)]

    robots = {
        f"r{number}": Robot(skills(robot), bases.setdefault(tuple(robot["pose"].values()), f"base{len(bases)}"))
        for number, robot in data["robots"].items()
    }
    tasks = {
        f"t{number}": Task(max(round(task["duration"], 3), SHORTEST), skills(task), place=f"p{number}")
        for number, task in data["tasks"].items()
    }
    places = {f"p{number}": tuple(task["pos"].values()) for number, task in data["tasks"].items()}
    return Instance(robots, tasks, places | {name: point for point, name in bases.items()})


def read_project(file: Path) -> Instance:
    """A MiniZinc file of the multi-skill project scheduling library, without its first and last, empty activities."""
    arrays = dict(re.findall(r"^(\w+) = \[(.*?)\];", file.read_text(), re.MULTILINE | re.DOTALL))

    def table(name: str) -> list[list[int]]:
        lines = arrays[name].replace("true", "1").replace("false", "0").split("|")
        return [list(map(int, numbers)) for line in lines if (numbers := re.findall(r"\d+", line))]

    def skills(counts: list[int]) -> list[str]:
        return [f"s{skill}" for skill, amount in enumerate(counts) for _ in range(amount)]

    order, times = list(zip(table("pred")[0], table("succ")[0])), table("dur")[0]
    tasks = {
        f"t{number}": Task(time, skills(needs), [f"t{a}" for a, b in order if b == number and a > 1])
        for number, (time, needs) in enumerate(zip(times, table("sreq")), 1)
        if 1 < number < len(times)
    }
    return Instance({f"r{number}": Robot(skills(row)) for number, row in enumerate(table("mastery"))}, tasks)


def read_instance(data: Path, name: str) -> Instance:
    file = data / f"{name}.json"
    return read_coalitions(file) if file.exists() else read_project(data / f"{name}.dzn")


def read_schedule(data: Path, name: str) -> Schedule:
    return [(task, crew) for task, *crew in map(str.split, (data / f"{name}.best").read_text().splitlines())]


def moments(steps: list[Step]) -> set[float]:
    """When the steps that have a duration start and end."""
    return {round(moment, 3) for start, _, time in steps if time for moment in (start, start + time)}


class Encoding:
    """One way to write an instance in PDDL, and a schedule as its plan."""

    LARGEST_CREW = math.inf
    AGENT = "robot"

    def __init__(self, instance: Instance) -> None:
        self.instance = instance

    def domain(self) -> str:
        raise NotImplementedError

    def objects(self) -> dict[str, list[str]]:
        given = self.instance
        return {"robot": [*given.robots], "task": [*given.tasks], "skill": given.skills, "place": [*given.places]}

    def init(self) -> Iterator[str]:
        given = self.instance
        for name, robot in given.robots.items():
            yield f"(idle {name})" + "".join(f" (has {name} {skill})" for skill in robot.skills)
        for name, task in given.tasks.items():
            yield f"(to-do {name}) (= (work-time {name}) {task.time})"
            yield from (f"(before {earlier} {name})" for earlier in task.after)
        if given.places:
            yield from (f"(robot-at {name} {robot.base})" for name, robot in given.robots.items())
            yield from (f"(task-at {name} {task.place})" for name, task in given.tasks.items())
            yield from (f"(= (travel-time {a} {b}) {given.travel(a, b)})" for a, b in permutations(given.places, 2))

    def goal(self) -> Iterator[str]:
        yield from (f"(done {name})" for name in self.instance.tasks)
        yield from (f"(robot-at {name} {robot.base})" for name, robot in self.instance.robots.items() if robot.base)

    def drive(self, robot: str, origin: str, target: str) -> str:
        return f"drive {robot} {origin} {target}"

    def perform(self, name: str, crew: list[str], start: float) -> list[Step]:
        """The steps of one task, whose crew is at its place and whose predecessors have ended."""
        raise NotImplementedError

    def placed(self, text: str) -> str:
        return text if self.instance.places else ""

    def ordered(self, text: str) -> str:
        return text if self.instance.is_ordered else ""

    def frame(self, predicates: str, functions: str, actions: str) -> str:
        places = "\n               (robot-at ?r - robot ?p - place) (task-at ?t - task ?p - place)"
        return f"""\
(define (domain crews)
  (:requirements :adl :durative-actions :numeric-fluents)
  (:types robot task skill{self.placed(" place")})
  (:predicates (idle ?r - robot) (has ?r - robot ?s - skill) (to-do ?t - task) (done ?t - task)\
{self.ordered(" (before ?u ?t - task)")}{self.placed(places)}
               {predicates})
  (:functions (work-time ?t - task){self.placed(" (travel-time ?from ?to - place)")}{functions})\
{self.placed(DRIVE)}{actions})
"""

    def problem(self) -> str:
        objects = [f"{' '.join(names)} - {kind}" for kind, names in self.objects().items() if names]
        parts = ["\n    ".join(lines) for lines in (objects, self.init(), self.goal())]
        name = self.domain().split("(domain ")[1].split(")")[0]
        return (
            f"(define (problem day) (:domain {name})\n  (:objects\n    {parts[0]})\n  (:init\n    {parts[1]})\n"
            f"  (:goal (and\n    {parts[2]}))\n  (:metric minimize (total-time)))\n"
        )

    def plan(self, schedule: Schedule) -> str:
        given, steps = self.instance, list[Step]()
        at = {name: robot.base for name, robot in given.robots.items()}
        ready, taken = dict.fromkeys([*given.robots, *given.tasks], 0.0), set[float]()

        def go(robot: str, target: str) -> None:
            if at[robot] != target:
                time = given.travel(at[robot], target)
                steps.append((ready[robot], self.drive(robot, at[robot], target), time))
                at[robot], ready[robot] = target, ready[robot] + time + GAP

        for name, crew in schedule:
            task = given.tasks[name]
            for robot in crew:
                go(robot, task.place)
            # A condition on all tasks reads every `done`, so no task may end at the moment when another starts.
            for start in count(max(ready[other] for other in crew + task.after), GAP):
                if not moments(work := self.perform(name, crew, start)) & taken:
                    break
            taken |= moments(work)
            ready |= dict.fromkeys([name, *crew], max(start + time for start, _, time in work) + GAP)
            steps += work
        for robot in given.robots:
            go(robot, given.robots[robot].base)
        return "".join(f"{start:.3f}: ({text})" + f" [{time}]" * bool(time) + "\n" for start, text, time in sorted(steps))

    def write(self, folder: Path, schedule: Schedule) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "domain.pddl").write_text(self.domain())
        (folder / "problem.pddl").write_text(self.problem())
        (folder / "world.toml").write_text(f'version = 1\nagent_types = ["{self.AGENT}"]\n')
        (folder / "reference.plan").write_text(self.plan(schedule))


DRIVE = """
  (:durative-action drive
    :parameters (?r - robot ?from ?to - place)
    :duration (= ?duration (travel-time ?from ?to))
    :condition (and (at start (robot-at ?r ?from)) (at start (not (= ?from ?to))) (over all (idle ?r)))
    :effect (and (at start (not (robot-at ?r ?from))) (at end (robot-at ?r ?to))))"""
IN_ORDER = "\n      (at start (forall (?u - task) (imply (before ?u ?t) (done ?u))))"


class Joint(Encoding):
    """A task is one step with all its robots as arguments. There is an action for each size of crew."""

    LARGEST_CREW = 6

    def action(self, size: int) -> str:
        def each(text: str) -> str:
            return "".join(text.replace("#", str(number)) for number in range(1, size + 1))

        apart = "".join(f" (at start (not (= ?r{a} ?r{b})))" for a, b in combinations(range(1, size + 1), 2))
        return f"""
  (:durative-action work{size}
    :parameters ({each("?r# ")}- robot ?t - task{each(" ?s#")} - skill{self.placed(" ?p - place")})
    :duration (= ?duration (work-time ?t))
    :condition (and
      (at start (to-do ?t)) (at start (needs{size} ?t{each(" ?s#")})){self.placed(" (at start (task-at ?t ?p))")}
     {each(" (at start (idle ?r#)) (at start (has ?r# ?s#))" + self.placed(" (over all (robot-at ?r# ?p))"))}
     {apart}{self.ordered(IN_ORDER)})
    :effect (and (at start (not (to-do ?t))) (at end (done ?t))
     {each(" (at start (not (idle ?r#))) (at end (idle ?r#))")}))"""

    def domain(self) -> str:
        sizes = self.instance.crew_sizes
        needs = [f"(needs{size} ?t - task {' '.join(f'?s{n + 1}' for n in range(size))} - skill)" for size in sizes]
        return self.frame(" ".join(needs), "", "".join(map(self.action, sizes)))

    def init(self) -> Iterator[str]:
        yield from super().init()
        yield from (f"(needs{len(t.needs)} {name} {' '.join(t.needs)})" for name, t in self.instance.tasks.items())

    def perform(self, name: str, crew: list[str], start: float) -> list[Step]:
        task = self.instance.tasks[name]
        return [(start, " ".join([f"work{len(crew)}", *crew, name, *task.needs, task.place]).strip(), task.time)]


class Roster(Encoding):
    """Robots join a task one by one. It runs when nobody is missing, and then they leave. Crews have any size."""

    def domain(self) -> str:
        actions = f"""
  (:action join
    :parameters (?r - robot ?t - task ?s - skill{self.placed(" ?p - place")})
    :precondition (and (idle ?r) (has ?r ?s) (> (missing ?t ?s) 0){self.placed(" (robot-at ?r ?p) (task-at ?t ?p)")})
    :effect (and (not (idle ?r)) (serves ?r ?t) (decrease (missing ?t ?s) 1)))
  (:durative-action work
    :parameters (?t - task)
    :duration (= ?duration (work-time ?t))
    :condition (and
      (at start (to-do ?t)) (at start (forall (?s - skill) (<= (missing ?t ?s) 0))){self.ordered(IN_ORDER)})
    :effect (and (at start (not (to-do ?t))) (at end (done ?t))))
  (:action leave
    :parameters (?r - robot ?t - task)
    :precondition (and (serves ?r ?t) (done ?t))
    :effect (and (not (serves ?r ?t)) (idle ?r)))"""
        return self.frame("(serves ?r - robot ?t - task)", " (missing ?t - task ?s - skill)", actions)

    def init(self) -> Iterator[str]:
        yield from super().init()
        for name, task in self.instance.tasks.items():
            counts = Counter(task.needs)
            yield " ".join(f"(= (missing {name} {skill}) {counts[skill]})" for skill in self.instance.skills)

    def perform(self, name: str, crew: list[str], start: float) -> list[Step]:
        task, begins = self.instance.tasks[name], start + GAP * len(crew)
        joins = [f"join {robot} {name} {skill} {task.place}".strip() for robot, skill in zip(crew, task.needs)]
        return [
            *((start + GAP * turn, join, 0.0) for turn, join in enumerate(joins)),
            (begins, f"work {name}", task.time),
            *((begins + task.time + GAP, f"leave {robot} {name}", 0.0) for robot in crew),
        ]


class Posts(Encoding):
    """Each need is a post, which takes a moment to take up. A task counts its open predecessors, and frees its own crew."""

    TAKING_UP = 0.01

    def domain(self) -> str:
        there = self.placed(" (at start (task-at ?t ?p)) (over all (robot-at ?r ?p))")
        counted = "\n      (forall (?u - task) (when (at end (before ?t ?u)) (at end (decrease (blockers ?u) 1))))"
        actions = f"""
  (:durative-action take-up
    :parameters (?o - post ?s - skill ?t - task{self.placed(" ?p - place")} ?r - robot)
    :duration (= ?duration {self.TAKING_UP})
    :condition (and (at start (vacant ?o)) (at start (post-of ?t ?o)) (at start (calls-for ?o ?s))
      (at start (has ?r ?s)) (at start (idle ?r)){there})
    :effect (and (at start (not (idle ?r))) (at start (not (vacant ?o))) (at end (staffed ?o)) (at end (on ?t ?r))))
  (:durative-action perform
    :parameters (?t - task)
    :duration (= ?duration (work-time ?t))
    :condition (and (at start (to-do ?t)) (at start (= (blockers ?t) 0))
      (at start (forall (?o - post) (or (staffed ?o) (not (post-of ?t ?o))))))
    :effect (and (at start (not (to-do ?t))) (at end (done ?t)){self.ordered(counted)}
      (forall (?r - robot) (when (at start (on ?t ?r)) (at end (idle ?r))))))"""
        predicates = (
            "(post-of ?t - task ?o - post) (calls-for ?o - post ?s - skill) (vacant ?o - post) (staffed ?o - post) "
            "(on ?t - task ?r - robot)"
        )
        return self.frame(predicates, " (blockers ?t - task)", actions).replace("(:types ", "(:types post ")

    def posts(self, name: str) -> list[tuple[str, str]]:
        return [(f"{name}-{number}", skill) for number, skill in enumerate(self.instance.tasks[name].needs)]

    def objects(self) -> dict[str, list[str]]:
        return super().objects() | {"post": [post for name in self.instance.tasks for post, _ in self.posts(name)]}

    def init(self) -> Iterator[str]:
        yield from super().init()
        for name, task in self.instance.tasks.items():
            yield f"(= (blockers {name}) {len(task.after)})"
            for post, skill in self.posts(name):
                yield f"(post-of {name} {post}) (calls-for {post} {skill}) (vacant {post})"

    def perform(self, name: str, crew: list[str], start: float) -> list[Step]:
        task = self.instance.tasks[name]
        steps = [
            (start, " ".join(filter(None, ["take-up", post, skill, name, task.place, robot])), self.TAKING_UP)
            for robot, (post, skill) in zip(crew, self.posts(name), strict=True)
        ]
        return [*steps, (start + self.TAKING_UP + GAP, f"perform {name}", task.time)]
