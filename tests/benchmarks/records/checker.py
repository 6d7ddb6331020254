"""Replays a schedule against the rules of its site, without lamma."""

import statistics
from collections import defaultdict
from dataclasses import dataclass, field, replace
from itertools import pairwise

from greedy import Table
from program import Invalid

from records.rules import NO_TOOL, Site

# The rounding of times and of distances that is allowed.
SLACK = 0.002
RANGE_SLACK = 1e-4
# The action of a step that stands for the loss of its robot.
LOST = "lost"


@dataclass(frozen=True)
class Step:
    start: float
    takes: float
    action: str
    robots: tuple[str, ...]
    # The other arguments. The last is a place.
    args: tuple[str, ...]


@dataclass(frozen=True)
class Figures:
    makespan: float
    # The metres of all robots, and the mean end of the jobs.
    travel: float
    completion: float


@dataclass
class Robot:
    place: str
    range_left: float
    tool: str = NO_TOOL
    loads: dict[str, float] = field(default_factory=dict)


@dataclass
class Needs:
    """What a step takes, what it occupies besides its robots, and which operation it is."""

    takes: float
    resources: list[str] = field(default_factory=list)
    ready: float = 0
    operation: int | None = None


def need(holds: bool, otherwise: str) -> None:
    if not holds:
        raise Invalid(otherwise)


class Replay:
    def __init__(self, site: Site) -> None:
        self.site = site
        self.robots = {name: Robot(row["at"], row["range"]) for name, row in site.robots.items()}
        self.numbers = {(it.action, it.thing): number for number, it in enumerate(site.operations)}
        self.lying = {it.thing: it.places[0] for it in site.operations if it.load > 0}
        # When each robot and resource is free, and when each operation has ended.
        self.free: dict[str, float] = defaultdict(float)
        self.ends: dict[int, float] = {}
        self.travel = 0.0

    def apply(self, step: Step, is_timed: bool = True) -> None:
        """A step that is not timed starts as soon as it can."""
        need(all(name in self.robots for name in step.robots), "no such robot, or it is lost")
        if step.action == LOST:
            self.lose(step.robots[0], step.start)
            return
        needs = self.move(step) if step.action in ("drive", "fly") else self.stop(step)
        occupied = [*step.robots, *needs.resources]
        ready = max(needs.ready, *(self.free[name] for name in occupied))
        if not is_timed:
            step = replace(step, start=ready, takes=needs.takes)
        need(step.start > ready - SLACK, "too early")
        need(abs(step.takes - needs.takes) < SLACK, "wrong duration")
        end = step.start + step.takes
        self.free |= dict.fromkeys(occupied, end)
        if needs.operation is not None:
            self.end(needs.operation, step.args[-1], end)

    def end(self, number: int, place: str, time: float) -> None:
        operation = self.site.operations[number]
        need(time < operation.deadline + SLACK, "late")
        # A load that is put down elsewhere waits for another robot.
        if operation.load > 0 or place in operation.places:
            self.ends[number] = time

    def lose(self, name: str, time: float) -> None:
        need(self.free[name] < time + SLACK, "a step ends after its robot is lost")
        robot = self.robots.pop(name)
        for thing in robot.loads:
            self.lying[thing] = robot.place
            self.end(self.numbers["put-down", thing], robot.place, time)

    def move(self, step: Step) -> Needs:
        (name,), (origin, to) = step.robots, step.args
        robot, kind = self.robots[name], self.site.robots[name]
        need(robot.place == origin, "not there")
        need((step.action == "fly") == kind["flies"], "not its way of moving")
        need(self.site.is_one_move(kind["flies"], origin, to), "no lane")
        metres = self.site.length(origin, to)
        robot.place = to
        robot.range_left -= metres
        self.travel += metres
        need(robot.range_left > -RANGE_SLACK, "empty battery")
        return Needs(metres / kind["speed"])

    def stop(self, step: Step) -> Needs:
        name, place = step.robots[0], step.args[-1]
        robot, kind = self.robots[name], self.site.robots[name]
        need(all(self.robots[member].place == place for member in step.robots), "not there")
        if step.action == "recharge":
            need(place in self.site.chargers, "no charger")
            robot.range_left = kind["range"]
            return Needs(kind["recharge"] or 1, [f"charger {place}"])
        if step.action == "change-tool":
            robot.tool = step.args[-2]
            rack = self.site.tools[robot.tool]
            need(rack["at"] == place, "no rack")
            return Needs(rack["takes"])
        return self.work(step)

    def work(self, step: Step) -> Needs:
        name, thing, place = step.robots[0], step.args[0], step.args[-1]
        need((step.action, thing) in self.numbers, "not a job")
        number = self.numbers[step.action, thing]
        operation = self.site.operations[number]
        need(len(set(step.robots)) == len(step.robots) == len(operation.crew), "wrong size of crew")
        for member, able in zip(step.robots, operation.crew, strict=True):
            need(member in able, "wrong crew")
        need(operation.tool in (None, self.robots[name].tool), "wrong tool")
        needs = Needs(operation.takes, ready=operation.earliest, operation=number)
        for other in operation.before:
            need(other in self.ends, "out of order")
            needs.ready = max(needs.ready, self.ends[other])
        if operation.is_at_station:
            needs.resources.append(f"station {place}")
        if operation.load:
            needs.resources.append(f"item {thing}")
            self.handle(name, thing, operation.load)
        else:
            need(place in operation.places, "wrong place")
        return needs

    def handle(self, name: str, thing: str, load: float) -> None:
        robot = self.robots[name]
        if load > 0:
            need(self.lying.pop(thing, None) == robot.place, "no such load here")
            robot.loads[thing] = load
            need(sum(robot.loads.values()) <= self.site.robots[name]["payload"], "too heavy")
            self.ends.pop(self.numbers["put-down", thing], None)
        else:
            need(robot.loads.pop(thing, None) is not None, "not loaded")
            self.lying[thing] = robot.place

    def go(self, name: str, to: str) -> None:
        """Moves a robot along its shortest way, as soon as it is free."""
        origin, path = self.robots[name].place, [to]
        while path[0] != origin:
            path.insert(0, self.site.way(name, origin, path[0]).via)
        action = "fly" if self.site.robots[name]["flies"] else "drive"
        for pair in pairwise(path):
            self.apply(Step(0, 0, action, (name,), pair), is_timed=False)

    def finish(self) -> Figures:
        for job, number in self.site.last.items():
            need(number in self.ends, f"not done: {job}")
        for name, robot in self.robots.items():
            need(self.site.robots[name].get("end", robot.place) == robot.place, f"not at its end: {name}")
        completion = statistics.mean(self.ends[number] for number in self.site.last.values())
        return Figures(max(self.free.values()), self.travel, completion)


def step_of(site: Site, entry: Table) -> Step:
    """Reads a step of a plan or of an event log."""
    words = entry["args"] if entry["robot"] in entry["args"] else [entry["robot"], *entry["args"]]
    robots = tuple(word for word in words if word in site.robots)
    args = tuple(word for word in words if word not in site.robots)
    takes = entry["end"] - entry["start"] if "end" in entry else entry.get("duration", 1)
    return Step(entry["start"], takes, entry["action"], robots, args)


def executed_steps(site: Site, log: list[Table]) -> list[Step]:
    """The steps in an event log, and the losses of robots that carry something."""
    steps = []
    for entry in log:
        if entry["kind"] == "applied":
            steps.append(step_of(site, entry))
        elif entry["kind"] == "happened" and entry["what"].startswith("(drop-load "):
            robot = entry["what"].strip("()").split()[1]
            steps.append(Step(entry["time"], 0, LOST, (robot,), ()))
    return steps


def check(site: Site, steps: list[Step]) -> Figures:
    """Raises `Invalid` if the steps break a rule, or leave something undone."""
    replay = Replay(site)
    for step in sorted(steps, key=lambda step: step.start):
        try:
            replay.apply(step)
        except Invalid as rule:
            raise Invalid(f"{rule}: {step}") from None
    return replay.finish()


def check_stops(site: Site, stops: list[Step]) -> Figures:
    """Checks the earliest schedule that makes these stops in the order of their starts. It adds the moves."""
    replay = Replay(site)
    for stop in sorted(stops, key=lambda stop: stop.start):
        for name in stop.robots:
            replay.go(name, stop.args[-1])
        replay.apply(stop, is_timed=False)
    for name, row in site.robots.items():
        if "end" in row:
            replay.go(name, row["end"])
    return replay.finish()
