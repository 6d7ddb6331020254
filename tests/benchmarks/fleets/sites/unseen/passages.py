"""Twists in the way from one half of the site to the other."""

from collections.abc import Iterator
from itertools import pairwise

from world import names

from sites.actions import Action
from sites.grid import place
from sites.unseen.simulation import Process, until
from sites.unseen.yard import Delivery, Yard


class Airlock(Yard):
    """Two airlocks, each with two doors of which only one may be open. The dispatcher sends one robot at a time."""

    negated = ("shut",)

    def change(self) -> None:
        self.chamber = {a: f"lock{n}" for n, sides in enumerate(self.wall("lock", self.quarters)) for a in sides}
        self.objects["place"] += dict.fromkeys(self.chamber.values())
        self.declare("door", "de", [f"door-{a}" for a in self.chamber])
        self.actions["open"] = Action(
            "rdea",
            "1",
            needs="button ?d ?a, paired ?d ?e, shut ?d, shut ?e",
            during="pos ?r ?a",
            start="-shut ?d",
            end="ajar ?d",
        )
        self.actions["close"] = Action(
            "rda", "1", needs="button ?d ?a, ajar ?d", during="pos ?r ?a", start="-ajar ?d", end="shut ?d"
        )
        self.actions["pass"] = Action(
            "rdab", "2", needs="pos ?r ?a, joins ?d ?a ?b", during="ajar ?d", start="-pos ?r ?a", end="pos ?r ?b"
        )

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        for a, chamber in self.chamber.items():
            door = f"door-{a}"
            yield f"shut {door}, button {door} {a}, button {door} {chamber}"
            yield f"joins {door} {a} {chamber}, joins {door} {chamber} {a}"
            yield from (f"paired {door} door-{b}" for b, kind in self.links[a].items() if kind == "lock")

    def cycle(self, robot: str, a: str, b: str) -> Process:
        chamber = self.chamber[a]
        for near, far, origin, goal in [(a, b, a, chamber), (b, a, chamber, b)]:
            yield self.do("open", robot, f"door-{near}", f"door-{far}", origin)
            yield self.do("pass", robot, f"door-{near}", origin, goal)
            yield self.do("close", robot, f"door-{near}", goal)

    def cross(self, robot: str, a: str, b: str) -> Process:
        if self.links[a][b] == "lock":
            return self.using(self.chamber[a], self.cycle(robot, a, b))
        return super().cross(robot, a, b)


class Bridge(Yard):
    """Each of two bridges bears a weight of 10. A robot weighs 3, and its load 1 to 6."""

    def change(self) -> None:
        self.bridge = {a: f"k{n}" for n, sides in enumerate(self.wall("gap", self.quarters)) for a in sides}
        self.declare("bridge", "k", names("k", 2))
        self.extend("pick", Action(end="increase (weight ?r) (mass ?i)"))
        self.extend("drop", Action(end="decrease (weight ?r) (mass ?i)"))
        self.actions["traverse"] = Action(
            "rkab",
            "6",
            needs="pos ?r ?a, spans ?k ?a ?b, <= (+ (burden ?k) (weight ?r)) 10",
            start="-pos ?r ?a, increase (burden ?k) (weight ?r)",
            end="pos ?r ?b, decrease (burden ?k) (weight ?r)",
        )

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        for a, bridge in self.bridge.items():
            yield from (f"spans {bridge} {a} {b}" for b, kind in self.links[a].items() if kind == "gap")
        yield from (f"= (burden {bridge}) 0" for bridge in self.objects["bridge"])
        yield from (f"= (weight {robot}) 3" for robot in self.at)
        yield from (f"= (mass {job.item}) {self.rng.randint(1, 6)}" for job in self.jobs)

    def cross(self, robot: str, a: str, b: str) -> Process:
        if self.links[a][b] == "gap":
            yield self.do("traverse", robot, self.bridge[a], a, b)
        else:
            yield from super().cross(robot, a, b)


class Conveyor(Yard):
    """No robot passes the wall. Two belts of three cells carry items east, one item to a cell."""

    is_durative = False
    negated = ("clear",)

    def change(self) -> None:
        self.wall("road", [])
        for n, robot in enumerate(self.at):
            x, y = self.xy[self.at[robot]]
            self.at[robot] = place(x % self.half + n % 2 * self.half, y)
        # Each belt's cells, by the places at its ends.
        self.belts = {(place(self.half - 1, y), place(self.half, y)): names(f"c{y}-", 3) for y in self.quarters}
        self.declare("cell", "kl", [cell for cells in self.belts.values() for cell in cells])
        self.actions["feed"] = Action(
            "riak",
            needs="pos ?r ?a, holds ?r ?i, inlet ?a ?k, clear ?k",
            end="-holds ?r ?i, empty ?r, -clear ?k, rides ?i ?k",
        )
        self.actions["convey"] = Action(
            "ikl", needs="rides ?i ?k, leads ?k ?l, clear ?l", end="-rides ?i ?k, clear ?k, -clear ?l, rides ?i ?l"
        )
        self.actions["take"] = Action(
            "riak",
            needs="pos ?r ?a, empty ?r, outlet ?k ?a, rides ?i ?k",
            end="-rides ?i ?k, clear ?k, -empty ?r, holds ?r ?i",
        )
        self.feeds: dict[Delivery, str] = {}  # the trips that end on a belt, each with the cell
        self.takes: dict[Delivery, str] = {}  # those that begin on one
        self.fed: list[str] = []
        for job in self.jobs:
            if self.is_west(job.target) and not self.is_west(job.source):
                job.source, job.target = job.target, job.source
            if self.is_west(job.source) and not self.is_west(job.target):
                self.divide(job)

    def is_west(self, a: str) -> bool:
        return self.xy[a][0] < self.half

    def divide(self, job: Delivery) -> None:
        inlet, outlet = min(
            self.belts, key=lambda ends: self.blocks(job.source, ends[0]) + self.blocks(ends[1], job.target)
        )
        self.feeds[job] = self.belts[inlet, outlet][0]
        self.takes[Delivery(job.item, outlet, job.target)] = self.belts[inlet, outlet][-1]
        job.target = inlet

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        for (inlet, outlet), cells in self.belts.items():
            yield f"inlet {inlet} {cells[0]}, outlet {cells[-1]} {outlet}"
            yield from (f"leads {cell} {following}" for cell, following in pairwise(cells))
            yield from (f"clear {cell}" for cell in cells)

    def goals(self) -> Iterator[str]:
        yield from (f"lies {job.item} {job.target}" for job in [*self.jobs, *self.takes] if job not in self.feeds)

    def may_take(self, robot: str, job: Delivery) -> bool:
        if self.is_west(self.at[robot]) != self.is_west(job.source):
            return False
        if job not in self.takes:
            return True
        # Items leave a belt in the order in which they came.
        waiting = {other.item for other in self.takes if other.source == job.source and not other.is_claimed}
        return job.item == next((item for item in self.fed if item in waiting), None)

    def fetch(self, robot: str, job: Delivery) -> Process:
        if job in self.takes:
            yield from self.go(robot, job.source)
            yield self.do("take", robot, job.item, job.source, self.takes[job])
        else:
            yield from super().fetch(robot, job)

    def bring(self, robot: str, job: Delivery) -> Process:
        if job in self.feeds:
            yield from self.go(robot, job.target)
            yield self.do("feed", robot, job.item, job.target, self.feeds[job])
            self.fed.append(job.item)
        else:
            yield from super().bring(robot, job)

    def roller(self, cell: str, following: str) -> Process:
        while True:
            yield from until(lambda: not self.holds("clear", cell))
            item = next(item for item in self.objects["item"] if self.holds("rides", item, cell))
            yield self.do("convey", item, cell, following)

    def processes(self) -> list[Process]:
        self.jobs += self.takes
        rollers = [self.roller(*pair) for cells in self.belts.values() for pair in pairwise(cells)]
        return rollers + super().processes()
