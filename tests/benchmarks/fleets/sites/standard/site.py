"""The map, the robots and the jobs that a seed draws for the delivery world of the benchmark `twists`.

A twist is an optional feature of the world, such as batteries or a lift.
"""

import random
from dataclasses import dataclass, replace

from world import names

from sites.actions import Action
from sites.grid import Grid, Size, place
from sites.standard.schemas import PARTS

HEADINGS = [(1, 0), (0, 1), (-1, 0), (0, -1)]
KINDS = 4  # of items, for `anysku`
UNITS = 4  # of each good, for `stock`


@dataclass(eq=False)
class Job:
    item: str
    source: str
    target: str
    after: "Job | None" = None


@dataclass(frozen=True)
class Link:
    kind: str  # road, door or shaft
    heading: int


class Site(Grid):
    """A wall with two doors may split the grid one way, and a floor with a shaft the other.

    All twists' values are drawn in every world, so that the rows of one seed have the same robots and jobs.
    """

    def __init__(self, twists: set[str], size: Size, seed: int) -> None:
        super().__init__(size.side)
        self.twists = twists | {"any"}
        if not self.has("briefcase", "trays"):
            self.twists |= {"hand"} if self.has("stock", "forall") else {"hand", "items"}
        self.actions: dict[str, Action] = {}
        for wanted_by, name, part in PARTS:
            if self.has(*wanted_by.split()):
                self.actions[name] = self.actions.get(name, Action()).plus(part)
        self.links = {a: self.links_from(a) for a in self.xy}
        self.hubs = [place(n, n) for n in self.quarters]  # with a charger and a rack of tools
        self.cabin = place(self.half, self.half)
        self.banned = [place(self.half - 1, y) for y in range(1, self.side - 1, 2) if self.has("always")]

        rng = random.Random(seed)
        spots = [p for p in self.xy if p not in self.banned]
        targets = rng.sample(spots * (1 + size.jobs // len(spots)), size.jobs)
        jobs = [Job(f"i{n}", rng.choice([p for p in spots if p != b]), b) for n, b in enumerate(targets)]
        self.at = {r: rng.choice([p for p in spots if self.may(r, p)]) for r in names("r", size.robots)}
        if self.has("carrier"):
            self.at |= {f"r{n}": self.at[f"r{n - 1}"] for n in range(1, size.robots, 2)}
        self.level = {r: min(self.blocks(a, hub) for hub in self.hubs) + rng.randrange(20) for r, a in self.at.items()}
        self.tool = {name: f"t{rng.randrange(3)}" for name in [*self.at, *(job.item for job in jobs)]}
        self.machines = {f"m{n}": a for n, a in enumerate(rng.sample(spots, size.robots * 2 // 3))}
        self.drag = {p: rng.choice([1, 2, 2, 5]) if self.has("speed") else 2 for p in self.xy}

        self.adapt(jobs)
        self.heavy = [job.item for job in jobs[::3] if self.has("pairs")]
        self.orders = jobs[: size.jobs // UNITS] if self.has("stock") else jobs  # one for each goal

    def has(self, *twists: str) -> bool:
        return not self.twists.isdisjoint(twists)

    def may(self, robot: str, *places: str) -> bool:
        """In a relay, even robots keep to the east and odd ones to the west. They share the middle column."""
        sign = -1 if int(robot[1:]) % 2 else 1
        return not self.has("relay") or all((self.xy[p][0] - self.half) * sign >= 0 for p in places)

    def links_from(self, a: str) -> dict[str, Link]:
        x, y = self.xy[a]
        links = {}
        for heading, (dx, dy) in enumerate(HEADINGS):
            kind: str | None = "road"
            if self.has("spring", "held") and {x, x + dx} == {self.half - 1, self.half}:
                kind = "door" if y in self.quarters else None
            if self.has("lift") and {y, y + dy} == {self.half - 1, self.half}:
                kind = "shaft" if x == self.half else None
            if kind and (b := place(x + dx, y + dy)) in self.xy:
                links[b] = Link(kind, heading)
        return links

    def adapt(self, jobs: list[Job]) -> None:
        for n, job in enumerate(jobs):
            if self.has("anyshelf", "anysku"):
                self.take_nearest_target(job, jobs[n :: KINDS if self.has("anysku") else 1])
            if self.has("kiva"):
                job.target = place(0, self.xy[job.target][1])  # a station, from which the shelf goes home
            if self.has("stacks") and n % 2:
                job.after = jobs[n - 1]
                job.source = job.after.source
            if self.has("order") and n % 3:
                job.after = jobs[n - 1]

    def take_nearest_target(self, job: Job, others: list[Job]) -> None:
        """Where the goal leaves a choice, this is the dispatcher's. An item does not stay where it is."""
        other = min(others, key=lambda other: self.blocks(job.source, other.target) or 2 * self.side**2)
        job.target, other.target = other.target, job.target

    def trips(self) -> list[Job]:
        """What the dispatcher hands out: a trip for each unit, and two where no robot may go the whole way."""
        if self.has("stock"):
            return [replace(order) for order in self.orders for _ in range(UNITS)]
        trips = list(self.orders)
        for n, job in enumerate(self.orders):
            if not any(self.may(r, job.source, job.target) for r in self.at):
                border = place(self.half, self.xy[job.source][1])
                trips[n] = replace(job, target=border)
                trips.append(replace(job, source=border, after=trips[n]))
        return trips
