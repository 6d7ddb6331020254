"""Twists in what must happen before or after a delivery, and when."""

from collections.abc import Iterator

from world import names

from sites.actions import Action
from sites.grid import place
from sites.unseen.simulation import TICKS, Process, pause
from sites.unseen.yard import Delivery, Yard


class Hygiene(Yard):
    """A robot that has carried raw food touches nothing else until it has washed, and must end clean."""

    is_durative = False
    requirements = ":adl"
    negated = ("clean",)

    def change(self) -> None:
        self.basins = [place(n, n) for n in self.quarters]
        self.raw = self.jobs[::2]
        self.extend("pick", Action(needs="or (raw ?i) (clean ?r)", end="when (raw ?i) (not (clean ?r))"))
        self.actions["wash"] = Action("ra", needs="pos ?r ?a, basin ?a, empty ?r", end="clean ?r")

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"basin {a}" for a in self.basins)
        yield from (f"raw {job.item}" for job in self.raw)
        yield from (f"clean {robot}" for robot in self.at)

    def goals(self) -> Iterator[str]:
        yield from super().goals()
        yield from (f"clean {robot}" for robot in self.at)

    def wash(self, robot: str, towards: str) -> Process:
        if not self.holds("clean", robot):
            basin = self.between(self.at[robot], self.basins, towards)
            yield from self.go(robot, basin)
            yield self.do("wash", robot, basin)

    def worker(self, robot: str) -> Process:
        while job := self.claim(robot):
            if job not in self.raw:
                yield from self.wash(robot, job.source)
            yield from self.deliver(robot, job)
            job.is_done = True
        yield from self.wash(robot, self.at[robot])

    def is_done(self) -> bool:
        return super().is_done() and all(self.holds("clean", robot) for robot in self.at)


class Inspection(Yard):
    """A quarter of the robots are drones, which carry nothing. One must inspect each item before it is picked up."""

    negated = ("passed",)

    def change(self) -> None:
        robots = self.objects.pop("robot")
        self.drones = robots[::4]
        self.subtypes = ["drone", "porter"]
        self.declare("drone", "d", self.drones)
        self.declare("porter", "p", [robot for robot in robots if robot not in self.drones])
        self.extend("move", Action(duration="(pace ?r)"))
        self.extend("pick", Action(needs="passed ?i"))
        for name in ("pick", "drop"):
            self.actions[name] = self.actions[name].renamed("r", "p")
        self.actions["inspect"] = Action("dia", "3", during="pos ?d ?a, lies ?i ?a", end="passed ?i")
        self.unchecked = self.jobs.copy()

    def facts(self) -> Iterator[str]:
        yield from (f"road {a} {b}" for a in self.xy for b in self.links[a])
        yield from (f"lies {job.item} {job.source}" for job in self.jobs)
        for robot, a in self.at.items():
            yield f"pos {robot} {a}"
            yield f"= (pace {robot}) 1" if robot in self.drones else f"= (pace {robot}) 2, empty {robot}"

    def may_take(self, robot: str, job: Delivery) -> bool:
        return job not in self.unchecked

    def inspector(self, drone: str) -> Process:
        while self.unchecked:
            job = min(self.unchecked, key=lambda job: self.length(self.at[drone], job.source))
            self.unchecked.remove(job)
            yield from self.go(drone, job.source)
            yield self.do("inspect", drone, job.item, job.source)

    def processes(self) -> list[Process]:
        return [*map(self.inspector, self.drones), *map(self.worker, self.objects["porter"])]


class Shifts(Yard):
    """Three crews take turns to rest, for 12 in every 36. A resting robot does nothing."""

    requirements = ":timed-initial-literals"
    REST = 12
    CREWS = 3
    ROUNDS = 6

    def change(self) -> None:
        for name in self.actions:
            self.extend(name, Action(during="working ?r"))
        period = self.REST * self.CREWS
        self.rests: dict[str, range] = {}  # the times at which they begin
        for n, robot in enumerate(self.at):
            self.rests[robot] = range((n % self.CREWS + 1) * self.REST, self.ROUNDS * period + 1, period)
            for begin in self.rests[robot]:
                self.timed += [f"(at {begin} (not (working {robot})))", f"(at {begin + self.REST} (working {robot}))"]

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"working {robot}" for robot in self.at)

    def worker(self, robot: str) -> Process:
        margin = 0.1  # for the gaps between the happenings of other robots
        for step in super().worker(robot):
            if step:
                now = self.simulation.now / TICKS
                ends = now + self.simulation.state.value(step.duration)
                for begin in self.rests[robot]:
                    if begin < ends + margin and now < begin + self.REST + 0.01:
                        yield pause(begin + self.REST + 0.01 - now)
            yield step


class Cooldown(Yard):
    """Each item is sealed at any of a few presses on its way. A press must cool for 8 after every use."""

    negated = ("sealed",)

    def change(self) -> None:
        presses = names("k", len(self.at) // 3)
        self.declare("press", "k", presses)
        self.spot = dict(zip(presses, self.rng.sample([*self.xy], len(presses)), strict=True))
        self.queue = dict.fromkeys(presses, 0)
        self.actions["seal"] = Action(
            "rika",
            "1",
            needs="stands ?k ?a, cold ?k",
            during="pos ?r ?a, holds ?r ?i",
            start="-cold ?k",
            end="sealed ?i, hot ?k",
        )
        self.actions["cool"] = Action("k", "8", needs="hot ?k", start="-hot ?k", end="cold ?k")

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"stands {press} {a}, cold {press}" for press, a in self.spot.items())

    def goals(self) -> Iterator[str]:
        yield from super().goals()
        yield from (f"sealed {job.item}" for job in self.jobs)

    def bring(self, robot: str, job: Delivery) -> Process:
        press = min(self.spot, key=lambda k: 2 * self.length(job.source, self.spot[k], job.target) + 9 * self.queue[k])
        self.queue[press] += 1
        yield from self.go(robot, self.spot[press])
        yield self.do("seal", robot, job.item, press, self.spot[press])
        self.queue[press] -= 1
        yield from super().bring(robot, job)

    def cooling(self, press: str) -> Process:
        while True:
            yield self.do("cool", press)

    def processes(self) -> list[Process]:
        return super().processes() + [self.cooling(press) for press in self.spot]
