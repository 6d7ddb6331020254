"""Twists in what a robot must have with it, or bring together."""

from collections.abc import Iterator

from world import names

from sites.actions import Action
from sites.grid import place
from sites.unseen.simulation import Process
from sites.unseen.yard import Delivery, Yard


class Keycards(Yard):
    """Two gates open only to a robot that has a card. There is one for two robots, and it can be put down anywhere."""

    is_durative = False
    negated = ("cardless",)

    def change(self) -> None:
        self.wall("gate", self.quarters)
        cards = names("k", len(self.at) // 2)
        self.declare("card", "k", cards)
        self.spot = {card: self.rng.choice([*self.xy]) for card in cards}
        self.card: dict[str, str] = {}
        for card, a in self.spot.items():
            near = [robot for robot in self.at if robot not in self.card and self.is_local(self.at[robot], a)]
            if near:
                self.card[min(near, key=lambda robot: self.blocks(self.at[robot], a))] = card
        self.actions["grab"] = Action(
            "rka", needs="pos ?r ?a, rests ?k ?a, cardless ?r", end="-rests ?k ?a, -cardless ?r, wears ?r ?k"
        )
        self.actions["lay"] = Action(
            "rka", needs="pos ?r ?a, wears ?r ?k", end="-wears ?r ?k, cardless ?r, rests ?k ?a"
        )
        self.actions["swipe"] = Action("rkab", needs="pos ?r ?a, gate ?a ?b, wears ?r ?k", end="-pos ?r ?a, pos ?r ?b")

    def is_local(self, *places: str) -> bool:
        return len({self.xy[a][0] < self.half for a in places}) == 1

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"cardless {robot}" for robot in self.at)
        yield from (f"rests {card} {a}" for card, a in self.spot.items())

    def may_take(self, robot: str, job: Delivery) -> bool:
        """Robots with cards do the crossings first."""
        if robot not in self.card:
            return self.is_local(self.at[robot], job.source, job.target)
        crossing = [
            other for other in self.jobs if not other.is_claimed and not self.is_local(other.source, other.target)
        ]
        return not crossing or job in crossing

    def cross(self, robot: str, a: str, b: str) -> Process:
        yield (
            self.do("swipe", robot, self.card[robot], a, b)
            if self.links[a][b] == "gate"
            else self.do("move", robot, a, b)
        )

    def worker(self, robot: str) -> Process:
        if card := self.card.get(robot):
            yield from self.go(robot, self.spot[card])
            yield self.do("grab", robot, card, self.spot[card])
        yield from super().worker(robot)


class Kitting(Yard):
    """A product is made from its two parts at any of a few benches, and then delivered. The goal names the products alone."""

    def change(self) -> None:
        self.benches = [place(x, y) for x in self.quarters for y in self.quarters]
        self.kits = {self.jobs[n]: self.jobs[n + 1 : n + 3] for n in range(0, len(self.jobs) - 2, 3)}
        self.jobs = [job for product, parts in self.kits.items() for job in (product, *parts)]
        self.types["item"] += "p"
        for product, parts in self.kits.items():
            ends = [product.target, *(part.source for part in parts)]
            product.source = min(self.benches, key=lambda bench: sum(self.blocks(bench, a) for a in ends))
            for part in parts:
                part.target = product.source
        self.actions["assemble"] = Action(
            "rpija",
            "5",
            needs="bench ?a, recipe ?p ?i ?j, lies ?i ?a, lies ?j ?a",
            during="pos ?r ?a",
            start="-lies ?i ?a, -lies ?j ?a",
            end="lies ?p ?a",
        )

    def facts(self) -> Iterator[str]:
        absent = {f"lies {product.item} {product.source}" for product in self.kits}
        yield from (fact for fact in super().facts() if fact not in absent)
        yield from (f"bench {a}" for a in self.benches)
        yield from (
            f"recipe {product.item} {first.item} {second.item}" for product, (first, second) in self.kits.items()
        )

    def goals(self) -> Iterator[str]:
        yield from (f"lies {product.item} {product.target}" for product in self.kits)

    def may_take(self, robot: str, job: Delivery) -> bool:
        return all(part.is_claimed for part in self.kits.get(job, []))

    def fetch(self, robot: str, job: Delivery) -> Process:
        if parts := self.kits.get(job):
            yield from self.go(robot, job.source)
            yield self.do("assemble", robot, job.item, *(part.item for part in parts), job.source)
        yield from super().fetch(robot, job)


class Permits(Yard):
    """Every second item is picked up only against a permit. Two offices stamp one permit at a time."""

    negated = ("idle", "harmless")

    def change(self) -> None:
        self.offices = [place(n, n) for n in self.quarters]
        self.risky = self.jobs[::2]
        self.actions["collect"] = self.actions["pick"].plus(Action(needs="allowed ?r", start="-allowed ?r"))
        self.extend("pick", Action(needs="harmless ?i"))
        self.actions["stamp"] = Action("ra", "3", "office ?a, idle ?a", "pos ?r ?a", "-idle ?a", "idle ?a, allowed ?r")

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"office {a}, idle {a}" for a in self.offices)
        yield from (f"harmless {job.item}" for job in self.jobs if job not in self.risky)

    def fetch(self, robot: str, job: Delivery) -> Process:
        if job not in self.risky:
            yield from super().fetch(robot, job)
            return
        office = self.between(self.at[robot], self.offices, job.source)
        yield from self.go(robot, office)
        yield self.do("stamp", robot, office)
        yield from self.go(robot, job.source)
        yield self.do("collect", robot, job.item, job.source)


class Wear(Yard):
    """A gripper lasts for two picks, and some have had one. Workshops in two corners renew it."""

    is_durative = False

    def change(self) -> None:
        self.workshops = [place(n, n) for n in (0, self.side - 1)]
        self.extend("pick", Action(needs="< (worn ?r) 2", end="increase (worn ?r) 1"))
        self.actions["renew"] = Action("ra", needs="pos ?r ?a, workshop ?a, >= (worn ?r) 2", end="decrease (worn ?r) 2")

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"workshop {a}" for a in self.workshops)
        yield from (f"= (worn {robot}) {min(n % 3, 1)}" for n, robot in enumerate(self.at))

    def fetch(self, robot: str, job: Delivery) -> Process:
        if self.simulation.state.numbers["worn", robot] >= 2:
            workshop = self.between(self.at[robot], self.workshops, job.source)
            yield from self.go(robot, workshop)
            yield self.do("renew", robot, workshop)
        yield from super().fetch(robot, job)


class Payload(Yard):
    """A move takes the longer the more a robot carries. Items weigh 1 to 3."""

    def change(self) -> None:
        self.extend("move", Action(duration="(+ 1 (burden ?r))"))
        self.extend("pick", Action(end="increase (burden ?r) (mass ?i)"))
        self.extend("drop", Action(end="decrease (burden ?r) (mass ?i)"))
        self.mass = {job: self.rng.randint(1, 3) for job in self.jobs}

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"= (burden {robot}) 0" for robot in self.at)
        yield from (f"= (mass {job.item}) {mass}" for job, mass in self.mass.items())

    def may_take(self, robot: str, job: Delivery) -> bool:
        """The heaviest come first."""
        return self.mass[job] == max(self.mass[other] for other in self.jobs if not other.is_claimed)
