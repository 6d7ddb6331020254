"""Twists in how items are carried and where they may go."""

from collections.abc import Iterator

from world import names

from sites.actions import Action
from sites.grid import place
from sites.unseen.simulation import Process
from sites.unseen.yard import Delivery, Yard


class Trolleys(Yard):
    """Every third item needs a trolley. There is one for three robots, and each must end in its own bay."""

    is_durative = False
    negated = ("unhitched", "light")

    def change(self) -> None:
        trolleys = names("t", len(self.at) // 3)
        self.declare("trolley", "t", trolleys)
        self.bay = dict(zip(trolleys, self.rng.sample([*self.xy], len(trolleys)), strict=True))
        self.spare = trolleys.copy()
        self.bulky = self.jobs[::3]
        self.actions["heave"] = self.actions["pick"].plus(Action("t", needs="pulls ?r ?t"))
        self.extend("pick", Action(needs="light ?i"))
        self.actions["hitch"] = Action(
            "rta", needs="pos ?r ?a, parked ?t ?a, unhitched ?r", end="-parked ?t ?a, -unhitched ?r, pulls ?r ?t"
        )
        self.actions["park"] = Action(
            "rta", needs="pos ?r ?a, pulls ?r ?t, empty ?r", end="-pulls ?r ?t, unhitched ?r, parked ?t ?a"
        )

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"unhitched {robot}" for robot in self.at)
        yield from (f"light {job.item}" for job in self.jobs if job not in self.bulky)
        yield from (f"parked {trolley} {bay}" for trolley, bay in self.bay.items())

    def goals(self) -> Iterator[str]:
        yield from super().goals()
        yield from (f"parked {trolley} {bay}" for trolley, bay in self.bay.items())

    def may_take(self, robot: str, job: Delivery) -> bool:
        """Trolleys are scarce, so one that is free is used first."""
        is_due = bool(self.spare) and not all(other.is_claimed for other in self.bulky)
        return is_due == (job in self.bulky)

    def deliver(self, robot: str, job: Delivery) -> Process:
        if job not in self.bulky:
            yield from super().deliver(robot, job)
            return
        trolley = min(
            self.spare, key=lambda t: self.length(self.at[robot], self.bay[t], job.source, job.target, self.bay[t])
        )
        self.spare.remove(trolley)
        yield from self.go(robot, self.bay[trolley])
        yield self.do("hitch", robot, trolley, self.bay[trolley])
        yield from self.go(robot, job.source)
        yield self.do("heave", robot, job.item, job.source, trolley)
        yield from self.bring(robot, job)
        yield from self.go(robot, self.bay[trolley])
        yield self.do("park", robot, trolley, self.bay[trolley])
        self.spare.append(trolley)


class Pallets(Yard):
    """Any three parcels fill a pallet, which is wrapped and only then moved. The goal names the pallets alone."""

    is_durative = False
    negated = ("movable",)
    PARCELS = 3

    def change(self) -> None:
        self.pallets = self.jobs[:: self.PARCELS + 1]
        self.parcels = [job for job in self.jobs if job not in self.pallets]
        self.declare("count", "nm", names("n", self.PARCELS + 1))
        self.extend("pick", Action(needs="movable ?i"))
        self.actions["pack"] = Action(
            "rijanm",
            needs="pos ?r ?a, holds ?r ?i, parcel ?i, lies ?j ?a, bears ?j ?n, next ?n ?m",
            end="-holds ?r ?i, empty ?r, -bears ?j ?n, bears ?j ?m",
        )
        self.actions["wrap"] = Action("rjan", needs="pos ?r ?a, lies ?j ?a, bears ?j ?n, full ?n", end="movable ?j")
        self.onto: dict[Delivery, Delivery] = {}
        self.packed = dict.fromkeys(self.pallets, 0)
        pairs = [(parcel, pallet) for parcel in self.parcels for pallet in self.pallets]
        for parcel, pallet in sorted(pairs, key=lambda pair: self.blocks(pair[0].source, pair[1].source)):
            if parcel not in self.onto and [*self.onto.values()].count(pallet) < self.PARCELS:
                self.onto[parcel] = pallet
                parcel.target = pallet.source
        for pallet in self.pallets:
            pallet.target = place(0, self.xy[pallet.target][1])
            if pallet.target == pallet.source:
                pallet.target = place(self.side - 1, self.xy[pallet.source][1])

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"parcel {job.item}, movable {job.item}" for job in self.parcels)
        yield from (f"bears {job.item} n0" for job in self.pallets)
        yield from (f"next n{n} n{n + 1}" for n in range(self.PARCELS))
        yield f"full n{self.PARCELS}"

    def goals(self) -> Iterator[str]:
        yield from (f"lies {job.item} {job.target}" for job in self.pallets)

    def may_take(self, robot: str, job: Delivery) -> bool:
        return all(parcel.is_claimed for parcel, pallet in self.onto.items() if pallet is job)

    def fetch(self, robot: str, job: Delivery) -> Process:
        if job in self.pallets:
            yield from self.go(robot, job.source)
            yield self.do("wrap", robot, job.item, job.source, f"n{self.PARCELS}")
        yield from super().fetch(robot, job)

    def bring(self, robot: str, job: Delivery) -> Process:
        if pallet := self.onto.get(job):
            yield from self.go(robot, job.target)
            count = self.packed[pallet]
            self.packed[pallet] += 1
            yield self.do("pack", robot, job.item, pallet.item, job.target, f"n{count}", f"n{count + 1}")
        else:
            yield from super().bring(robot, job)


class Rearrange(Yard):
    """A place holds one item, and the items exchange their places in rings of four."""

    is_durative = False
    negated = ("empty",)
    RING = 4

    def change(self) -> None:
        places = self.rng.sample([*self.xy], len(self.jobs))
        for n, job in enumerate(self.jobs):
            job.source = places[n]
            job.target = places[n - n % self.RING + (n + 1) % self.RING]
        self.extend("pick", Action(end="vacant ?a"))
        self.extend("drop", Action(needs="vacant ?a", end="-vacant ?a"))

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"vacant {a}" for a in self.xy if all(job.source != a for job in self.jobs))

    def may_take(self, robot: str, job: Delivery) -> bool:
        """An item that is in another robot's way comes first, so that not all robots end up waiting."""
        wanted = {other.target for other in self.jobs if other.is_claimed}
        in_the_way = [other for other in self.jobs if not other.is_claimed and other.source in wanted]
        return not in_the_way or job in in_the_way
