"""Replays a run's steps against the site file, and finds the rules that they break."""

import math
from dataclasses import dataclass, field, replace

from combined.history import History, Step
from combined.rules import (
    EPSILON,
    Finding,
    Table,
    duration,
    has_skills,
    is_allowed,
    is_lane,
    jobs_of,
    length,
    shift,
)

MOVES = ("drive", "fly")
LOADING = ("pick-up", "put-down", "set-down")
ROUNDING = 1e-6
# A deadline allows for the gaps of 0.001 s between the steps before it.
GAPS = 0.05
# Distances are rounded to a centimetre.
TOLERANCE = 0.01


@dataclass(frozen=True)
class Pose:
    """A robot between two steps."""

    time: float
    place: str
    charge: float
    tool: str | None = None


@dataclass
class Robot:
    kind: Table
    # Its poses since its last work or load. From each of them it has only travelled, recharged or changed its tool.
    idle: list[Pose]
    load: set[str] = field(default_factory=set)
    step: Step | None = None

    @property
    def pose(self) -> Pose:
        return self.idle[-1]


@dataclass
class Progress:
    """The steps that have served a job."""

    start: float
    robots: set[str] = field(default_factory=set)
    end: float | None = None


class Replay:
    def __init__(self, site: Table, history: History) -> None:
        self.site, self.history, self.jobs = site, history, jobs_of(site)
        self.verbs = {*site["work"], *(job.verb for job in self.jobs.values())}
        self.findings: list[Finding] = []
        self.robots: dict[str, Robot] = {}
        for name, row in site["robots"].items():
            kind = site["kinds"][row["kind"]]
            self.robots[name] = Robot(kind, [Pose(0, row["at"], kind.get("range", math.inf))])
        # The place of each item that can be picked up.
        self.lies: dict[str, str] = {job.thing: job.row["from"] for job in self.jobs.values() if job.verb == "carry"}
        self.done: dict[str, float] = {}
        self.progress: dict[str, Progress] = {}
        # Until when each ("charger", PLACE) and ("station", PLACE) is taken.
        self.taken: dict[tuple[str, str], float] = {}
        # A step that overruns is news to the team, as a fault is.
        self.calm = history.calm
        self.play()

    def play(self) -> None:
        # At one time, steps end, then loads are dropped, and then steps begin.
        timeline = [(round(time, 6), 1, n) for n, (time, _) in enumerate(self.history.drops)]
        for n, step in enumerate(self.history.steps):
            timeline += [(round(step.start, 6), 2, n), (round(step.end, 6), 3 if step.end <= step.start else 0, n)]
        for time, phase, n in sorted(timeline):
            if phase == 1:
                self.drop(self.robots[self.history.drops[n][1]], time)
            elif phase == 2:
                self.begin(self.history.steps[n])
            else:
                self.end(self.history.steps[n])

    def need(self, holds: bool, code: str, step: Step) -> None:
        if not holds:
            self.findings.append((code, str(step)))

    def begin(self, step: Step) -> None:
        self.need(step.state != "begun", "step-never-ends", step)
        for name in step.crew:
            robot = self.robots[name]
            self.need(robot.step is None, "two-steps", step)
            self.need(robot.pose.place == step.args[0 if step.action in MOVES else -1], "elsewhere", step)
            robot.step = step
            start, end = shift(self.site, name)
            self.need(step.start >= start - ROUNDING, "before-shift", step)
            self.need((step.end if step.state == "applied" else step.start) <= end + ROUNDING, "after-shift", step)
        if step.action in LOADING:
            takes = self.begin_loading(step)
        elif step.action in self.verbs:
            takes = self.begin_work(step)
        else:
            takes = self.begin_errand(step)
        self.check_timing(step, takes)

    def begin_errand(self, step: Step) -> float:
        """Returns the step's nominal duration, as `begin_work` does."""
        robot, args = self.robots[step.crew[0]], step.args
        if step.action in MOVES:
            self.need(is_lane(self.site, robot.kind, *args), "no-lane", step)
            way = length(self.site, robot.kind, *args)
            self.need(robot.pose.charge >= way - TOLERANCE, "flat", step)
            return way / float(robot.kind.get("speed", 1))
        if step.action == "recharge":
            self.occupy("charger", self.site["chargers"], step)
            return float(robot.kind.get("recharge", 1))
        tool = self.site["tools"][args[1]]
        self.need(tool["at"] == args[2], "rack", step)
        return float(tool["takes"])

    def begin_loading(self, step: Step) -> float:
        robot, (item, place) = self.robots[step.crew[0]], step.args
        job = self.jobs[f"carry {item}"]
        if step.action == "pick-up":
            self.need(is_allowed(self.site, job, step.crew[0]), "by", step)
            self.need(self.lies.pop(item, None) == place, "load-is-elsewhere", step)
            weight = sum(self.jobs[f"carry {it}"].row["weight"] for it in robot.load | {item})
            self.need(weight <= robot.kind.get("payload", 0), "payload", step)
            self.check_start(f"carry {item}", step)
        else:
            self.need(item in robot.load, "not-carried", step)
        if step.action == "put-down":
            self.check_end(f"carry {item}", step)
        return duration(self.site, job, step.crew)

    def begin_work(self, step: Step) -> float:
        name, verb = f"{step.action} {step.args[0]}", self.site["work"].get(step.action, {})
        if name not in self.jobs:
            self.need(False, "work-nobody-asked-for", step)
            return 0
        self.need("needs" in verb or len(set(step.crew)) == len(verb.get("crew", [step.action])), "crew", step)
        self.need(has_skills(self.site, self.jobs[name], step.crew), "skill", step)
        self.need(all(is_allowed(self.site, self.jobs[name], member) for member in step.crew), "by", step)
        self.need("tool" not in verb or self.robots[step.crew[0]].pose.tool == verb["tool"], "tool", step)
        self.need(name not in self.done, "done-twice", step)
        if "stations" in verb:
            self.occupy("station", verb["stations"], step)
        else:
            self.need(self.jobs[name].row["at"] == step.args[1], "elsewhere", step)
        self.check_start(name, step)
        self.check_end(name, step)
        return duration(self.site, self.jobs[name], step.crew)

    def occupy(self, what: str, places: list[str], step: Step) -> None:
        place = step.args[-1]
        self.need(place in places and self.taken.get((what, place), 0) <= step.start + ROUNDING, what, step)
        self.taken[what, place] = step.end

    def check_start(self, name: str, step: Step) -> None:
        self.need(all(first in self.done for first in self.jobs[name].after), "order", step)
        self.need(step.start >= self.jobs[name].earliest - ROUNDING, "too-early", step)

    def check_end(self, name: str, step: Step) -> None:
        self.need(step.state != "applied" or step.end <= self.jobs[name].deadline + GAPS, "too-late", step)

    def check_timing(self, step: Step, takes: float) -> None:
        pauses = []
        for outage in self.history.outages:
            if outage.member in step.crew:
                self.need(not outage.start + ROUNDING < step.start < outage.end - ROUNDING, "begins-while-silent", step)
                if outage.cause != "cut":
                    pauses.append((outage.start, outage.end))
        took = step.end - step.start
        if took > takes + TOLERANCE:
            self.calm = max(self.calm, step.end)
        if step.state != "applied":
            return
        disturbed = {*self.history.slowed, *(outage.member for outage in self.history.outages)}
        self.need(took <= takes + TOLERANCE or not disturbed.isdisjoint(step.crew), "too-slow", step)
        stood, until = 0.0, step.start
        for start, end in sorted(pauses):
            self.need(not start + EPSILON < step.end < end - EPSILON, "ends-while-paused", step)
            stood += max(0, min(end, step.end) - max(start, until))
            until = max(until, end)
        slowed = takes * max(self.history.slowness(name, step.start) for name in step.crew)
        if took < takes - TOLERANCE:
            self.need(False, "too-quick", step)
        elif took < slowed - TOLERANCE:
            self.need(False, "not-slowed", step)
        else:
            self.need(took >= slowed + stood - TOLERANCE, "works-while-paused", step)

    def end(self, step: Step) -> None:
        is_errand = step.action not in LOADING and step.action not in self.verbs
        for name in step.crew:
            robot = self.robots[name]
            robot.step = None
            pose = replace(self.pose_after(robot, step), time=step.end)
            robot.idle = [*robot.idle, pose] if is_errand else [pose]
        if step.state != "applied":
            if step.action == "pick-up":
                self.lies[step.args[0]] = step.args[1]
        elif not is_errand:
            self.end_work(step)

    def pose_after(self, robot: Robot, step: Step) -> Pose:
        pose = robot.pose
        if step.state != "applied":
            return pose
        if step.action in MOVES:
            return replace(pose, place=step.args[1], charge=pose.charge - length(self.site, robot.kind, *step.args))
        if step.action == "recharge":
            return replace(pose, charge=robot.kind.get("range", math.inf))
        return replace(pose, tool=step.args[1]) if step.action == "change-tool" else pose

    def end_work(self, step: Step) -> None:
        robot, thing = self.robots[step.crew[0]], step.args[0]
        name = f"{'carry' if step.action in LOADING else step.action} {thing}"
        progress = self.progress.setdefault(name, Progress(step.start))
        progress.robots.update(step.crew)
        progress.end = step.end
        if step.action == "pick-up":
            robot.load.add(thing)
            self.done.pop(name, None)
            progress.end = None
        elif step.action == "put-down":
            self.unload(robot, thing, step.end)
        elif step.action == "set-down":
            robot.load.discard(thing)
        else:
            self.done[name] = step.end

    def drop(self, robot: Robot, time: float) -> None:
        for item in sorted(robot.load):
            if time < self.jobs[f"carry {item}"].deadline:
                self.unload(robot, item, time)
        robot.load.clear()

    def unload(self, robot: Robot, item: str, time: float) -> None:
        robot.load.discard(item)
        self.lies[item] = robot.pose.place
        if self.jobs[f"carry {item}"].row["to"] == robot.pose.place:
            self.done[f"carry {item}"] = self.progress[f"carry {item}"].end = time
