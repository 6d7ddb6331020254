"""Tasks whose skills a coalition of robots must cover, drawn in the manner of Sadcher (Bichler et al. 2025)."""

import math
import random
from dataclasses import dataclass
from itertools import combinations

from combined.history import Step
from combined.rules import Table
from records.checker import need

from problems.measuring import ROUNDING, number_in

SKILLS = ["lift", "weld", "scan"]
# The numbers of tasks and of robots, which the seeds take in turn. The first is the size of Sadcher's data set.
SIZES = [(8, 3), (10, 4), (12, 3)]
ORDERED_PAIRS = 3
Point = tuple[int, int]


@dataclass(frozen=True)
class Task:
    point: Point
    takes: int
    needs: list[str]
    after: list[int]


@dataclass(frozen=True)
class Mission:
    start: Point
    end: Point
    # The skills of each robot.
    robots: list[list[str]]
    tasks: list[Task]


def centimetres(a: Point, b: Point) -> int:
    """A robot covers a metre in a second."""
    return round(100 * math.dist(a, b))


def draw(seed: int) -> Mission:
    rng, (count, team) = random.Random(seed), SIZES[seed % len(SIZES)]

    def some_skills() -> list[str]:
        return [skill for skill in SKILLS if rng.random() < 0.5] or [rng.choice(SKILLS)]

    robots = [some_skills() for _ in range(team)]
    for skill in SKILLS:
        if not any(skill in own for own in robots):
            rng.choice(robots).append(skill)
    start, end, *points = (divmod(cell, 100) for cell in rng.sample(range(100 * 100), count + 2))
    pairs = rng.sample(list(combinations(range(count), 2)), ORDERED_PAIRS)
    tasks = [Task(point, rng.randrange(50, 100), some_skills(), [a for a, b in pairs if b == n]) for n, point in enumerate(points)]
    return Mission(start, end, robots, tasks)


def site_of(mission: Mission) -> Table:
    """Each set of needed skills is a verb."""
    site: Table = {"places": {"depot": mission.start, "home": mission.end}, "kinds": {}, "robots": {}, "work": {}, "jobs": {}}
    for n, skills in enumerate(mission.robots):
        site["kinds"][f"model{n}"] = {"skills": skills}
        site["robots"][f"unit{n}"] = {"kind": f"model{n}", "at": "depot", "end": "home"}
    verbs = ["-".join(["do", *task.needs]) for task in mission.tasks]
    for n, task in enumerate(mission.tasks):
        site["places"][f"spot{n}"] = task.point
        site["work"][verbs[n]] = {"needs": task.needs}
        job = site["jobs"][f"{verbs[n]} task{n}"] = {"at": f"spot{n}", "takes": task.takes}
        if task.after:
            job["after"] = [f"{verbs[first]} task{first}" for first in task.after]
    return site


def makespan(mission: Mission, steps: list[Step]) -> float:
    """Raises `Invalid` unless the steps, in the order of their starts, do the mission."""
    poses = [(0.0, mission.start)] * len(mission.robots)
    points = {"depot": mission.start, "home": mission.end} | {f"spot{n}": task.point for n, task in enumerate(mission.tasks)}
    ends: dict[int, float] = {}
    for step in steps:
        crew = [number_in(name) for name in step.crew]
        if step.action == "drive":
            origin, point = (points[place] for place in step.args)
            takes = centimetres(origin, point) / 100
        else:
            task = mission.tasks[number_in(step.args[0])]
            origin, point, takes = task.point, task.point, task.takes
            need(set(task.needs) <= {skill for robot in crew for skill in mission.robots[robot]}, f"a skill is missing: {step}")
            need(all(ends.get(first, math.inf) < step.start + ROUNDING for first in task.after), f"out of order: {step}")
            ends[number_in(step.args[0])] = step.end
        need(abs(step.end - step.start - takes) < ROUNDING, f"wrong duration: {step}")
        for robot in crew:
            need(poses[robot][0] < step.start + ROUNDING and poses[robot][1] == origin, f"busy or elsewhere: {step}")
            poses[robot] = step.end, point
    need(len(ends) == len(mission.tasks), "a task is not done")
    need(all(point == mission.end for _, point in poses), "a robot is not at the end")
    return max(time for time, _ in poses)
