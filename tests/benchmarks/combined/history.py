"""What the event log and the options say about a run: its steps, arrivals and outages."""

import math
import re
from dataclasses import dataclass, field

from combined.cases import Case
from combined.rules import Table


@dataclass
class Step:
    crew: list[str]
    action: str
    # Without the robots.
    args: list[str]
    start: float
    end: float
    # The kind of its last event: `begun`, `applied` or `aborted`.
    state: str = "applied"

    def __str__(self) -> str:
        return f"{'+'.join(self.crew)} {self.action} {' '.join(self.args)} [{self.start:g}, {self.end:g}] {self.state}"


@dataclass(frozen=True)
class Outage:
    member: str
    cause: str
    start: float
    end: float


@dataclass
class History:
    steps: list[Step]
    # The time at which each word of a goal has arrived.
    arrivals: dict[str, float] = field(default_factory=dict)
    # When a lost robot has dropped its load.
    drops: list[tuple[float, str]] = field(default_factory=list)
    outages: list[Outage] = field(default_factory=list)
    # From when, and by which factor, a robot is slow.
    slowed: dict[str, tuple[float, float]] = field(default_factory=dict)
    # The robots that are lost when the run ends, and those that will never return.
    lost: set[str] = field(default_factory=set)
    dead: set[str] = field(default_factory=set)
    ever_lost: set[str] = field(default_factory=set)
    # The time by which the team knows of the last arrival, failed step or outage.
    calm: float = 0

    def slowness(self, robot: str, time: float = math.inf) -> float:
        since, factor = self.slowed.get(robot, (0, 1))
        return factor if time >= since else 1


def words_of(text: str) -> list[str]:
    return re.findall(r"[^\s()]+", text)


def step_of(site: Table, entry: Table, end: float) -> Step:
    crew = [entry["robot"], *(name for name in entry["args"] if name in site["robots"])]
    if "needs" in site["work"].get(entry["action"], {}):
        # The step names a robot for each skill.
        crew = list(dict.fromkeys(crew))
    return Step(crew, entry["action"], [name for name in entry["args"] if name not in crew], entry["start"], end)


def steps_of(site: Table, log: list[Table]) -> list[Step]:
    steps: list[Step] = []
    running: dict[tuple[object, ...], Step] = {}
    for event in log:
        if event["kind"] not in ("begun", "applied", "aborted"):
            continue
        key = event["robot"], event["action"], *event["args"], event["start"]
        if event["kind"] == "begun" or key not in running:
            running[key] = step_of(site, event, event["end"])
            steps.append(running[key])
        step = running[key] if event["kind"] == "begun" else running.pop(key)
        step.end, step.state = event["end"], event["kind"]
    return steps


def read(case: Case, log: list[Table]) -> History:
    history = History(steps_of(case.site, log))
    delay = max(map(float, case.values("--detection-delay")), default=0)
    changes = [step.end for step in history.steps if step.state == "aborted"]
    for event in log:
        match event["kind"]:
            case "arrived":
                history.arrivals |= dict.fromkeys(words_of(event["goal"]), float(event["time"]))
                changes.append(event["time"])
            case "happened" if "drop-load" in event["what"]:
                for robot in case.site["robots"].keys() & words_of(event["what"]):
                    history.drops.append((event.get("time", 0), robot))
                changes.append(event.get("time", 0))
            case "outage":
                history.outages.append(Outage(event["member"], event["cause"], event["start"], event.get("end", math.inf)))
                changes.append(event.get("end", event["start"] + delay))
                if "end" not in event:
                    history.dead.add(event["member"])
            case "lost":
                history.lost.add(event["robot"])
                history.ever_lost.add(event["robot"])
            case "returned":
                history.lost.discard(event["robot"])

    # The options count too, so that a fault which lamma overlooks is noticed.
    last = max((step.end for step in history.steps), default=0)
    for fault in case.values("--fault"):
        match fault.split():
            case ["slow", robot, "at", "time", time, "by", factor]:
                history.slowed[robot] = float(time), float(factor)
            case ["kill", robot, "at", "time", time]:
                history.outages.append(Outage(robot, "kill", float(time), math.inf))
                if float(time) <= last or robot in history.lost:
                    history.dead.add(robot)
                    changes.append(float(time) + delay)
            case ["kill", robot, "before" | "during" | "after", _] if robot in history.lost:
                history.dead.add(robot)
                changes += [step.end + delay for step in history.steps if robot in step.crew]
            case [cause, member, "at", "time", time, "for" | "back", span]:
                history.outages.append(Outage(member, cause, float(time), float(time) + float(span)))
                if float(time) <= last:
                    changes.append(float(time) + float(span))
    history.calm = max(changes, default=0)
    return history
