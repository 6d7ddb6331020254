"""Twists in what is in a delivery's way, or is left behind by it."""

from collections.abc import Iterator

from world import names

from sites.actions import Action
from sites.grid import place
from sites.unseen.simulation import Process, until
from sites.unseen.yard import Delivery, Yard


class Reversible(Yard):
    """Two ramps are one-way. A lever at either end reverses one while nobody is on it."""

    negated = ("eastward",)

    def change(self) -> None:
        self.ramps = {f"k{n}": sides for n, sides in enumerate(self.wall("gap", self.quarters))}
        self.declare("ramp", "k", [*self.ramps])
        for name, wanted, other in [("east", "eastward ?k", "-eastward ?k"), ("west", "-eastward ?k", "eastward ?k")]:
            link = "rises ?k ?a ?b" if name == "east" else "rises ?k ?b ?a"
            self.actions[name] = Action("rkab", "6", f"pos ?r ?a, {link}", wanted, "-pos ?r ?a", "pos ?r ?b")
            self.actions[f"set{name}"] = Action("rka", "2", f"lever ?k ?a, {other}", "pos ?r ?a", start=wanted)

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"rises {ramp} {a} {b}, lever {ramp} {a}, lever {ramp} {b}" for ramp, (a, b) in self.ramps.items())
        yield "eastward k0"

    def cross(self, robot: str, a: str, b: str) -> Process:
        if self.links[a][b] != "gap":
            yield from super().cross(robot, a, b)
            return
        ramp = next(ramp for ramp, sides in self.ramps.items() if a in sides)
        way = "east" if a == self.ramps[ramp][0] else "west"
        other = f"{ramp} {'west' if way == 'east' else 'east'}"
        yield from until(lambda: other not in self.taken)
        is_first = f"{ramp} {way}" not in self.taken
        self.taken.append(f"{ramp} {way}")
        if is_first and self.holds("eastward", ramp) != (way == "east"):
            yield self.do(f"set{way}", robot, ramp, a)
        yield self.do(way, robot, ramp, a, b)
        self.taken.remove(f"{ramp} {way}")


class Rubble(Yard):
    """Rubble blocks a quarter of the places until a robot clears it from beside. The dispatcher goes round where that pays."""

    negated = ("passable",)

    def change(self) -> None:
        unoccupied = [a for a in self.xy if a not in self.at.values()]
        self.blocked = self.rng.sample(unoccupied, len(self.xy) // 4)
        self.extend("move", Action(needs="passable ?b"))
        self.actions["shovel"] = Action("rab", "5", "road ?a ?b", "pos ?r ?a", end="passable ?b")

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"passable {a}" for a in self.xy if a not in self.blocked)

    def processes(self) -> list[Process]:
        for a in self.blocked:
            self.links[a] = dict.fromkeys(self.links[a], "rubble")
        return super().processes()

    def cross(self, robot: str, a: str, b: str) -> Process:
        if not self.holds("passable", b):
            yield self.do("shovel", robot, a, b)
        yield from super().cross(robot, a, b)


class Spills(Yard):
    """Every second item leaks where it is picked up. A sixth of the robots mop and carry nothing. The floor must end dry."""

    is_durative = False
    requirements = ":adl"
    negated = ("dry",)

    def change(self) -> None:
        self.cleaners = [*self.at][::6]
        self.leaking = self.jobs[::2]
        self.extend("pick", Action(end="when (leaks ?i) (not (dry ?a))"))
        self.actions["mop"] = Action("ra", needs="pos ?r ?a, cleaner ?r", end="dry ?a")
        self.unmopped = self.leaking.copy()

    def facts(self) -> Iterator[str]:
        yield from (f"road {a} {b}, dry {a}" for a in self.xy for b in self.links[a])
        yield from (
            f"pos {robot} {a}, {'cleaner' if robot in self.cleaners else 'empty'} {robot}"
            for robot, a in self.at.items()
        )
        yield from (f"lies {job.item} {job.source}" for job in self.jobs)
        yield from (f"leaks {job.item}" for job in self.leaking)

    def goals(self) -> Iterator[str]:
        yield from super().goals()
        yield from (f"dry {a}" for a in self.xy)

    def worker(self, robot: str) -> Process:
        if robot not in self.cleaners:
            yield from super().worker(robot)
        while True:
            due = [job for job in self.unmopped if job.is_claimed]
            if job := min(due, key=lambda job: self.length(self.at[robot], job.source), default=None):
                self.unmopped.remove(job)
                yield from self.go(robot, job.source)
                while self.holds("lies", job.item, job.source):
                    yield None
                yield self.do("mop", robot, job.source)
            else:
                yield None

    def is_done(self) -> bool:
        return super().is_done() and all(self.holds("dry", a) for a in self.xy)


class Clutter(Yard):
    """Scrap lies on a third of the targets. It has to go into one of two skips first, and the goal does not say so."""

    is_durative = False
    negated = ("tidy",)

    def change(self) -> None:
        self.skips = [place(n, self.side - 1 - n) for n in self.quarters]
        places = dict.fromkeys(job.target for job in self.jobs[::3])
        pieces = names("x", len(places))
        self.declare("scrap", "x", pieces)
        self.scrap = [Delivery(x, a, self.between(a, self.skips, a)) for x, a in zip(pieces, places, strict=True)]
        self.extend("drop", Action(needs="tidy ?a"))
        self.actions["lift"] = Action(
            "rxa", needs="pos ?r ?a, empty ?r, litters ?x ?a", end="-empty ?r, -litters ?x ?a, tidy ?a, hauls ?r ?x"
        )
        self.actions["dump"] = Action("rxa", needs="pos ?r ?a, hauls ?r ?x, skip ?a", end="-hauls ?r ?x, empty ?r")

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"skip {a}" for a in self.skips)
        yield from (f"litters {job.item} {job.source}" for job in self.scrap)
        yield from (f"tidy {a}" for a in self.xy if all(job.source != a for job in self.scrap))

    def may_take(self, robot: str, job: Delivery) -> bool:
        return job in self.scrap or all(other.is_claimed for other in self.scrap if other.source == job.target)

    def deliver(self, robot: str, job: Delivery) -> Process:
        if job not in self.scrap:
            yield from super().deliver(robot, job)
            return
        for action, a in [("lift", job.source), ("dump", job.target)]:
            yield from self.go(robot, a)
            yield self.do(action, robot, job.item, a)

    def processes(self) -> list[Process]:
        self.jobs += self.scrap
        return super().processes()


class Spotters(Yard):
    """Every third item is put down only while a second robot watches from a neighbouring place."""

    requirements = ":equality"
    negated = ("low",)

    def change(self) -> None:
        self.tall = self.jobs[::3]
        self.spotters = [*self.at][::4]
        self.actions["stow"] = self.actions["drop"].plus(Action("sb", needs="road ?a ?b, -= ?r ?s", during="pos ?s ?b"))
        self.extend("drop", Action(needs="low ?i"))
        self.watch: dict[Delivery, str] = {}
        self.ready: list[Delivery] = []

    def facts(self) -> Iterator[str]:
        yield from super().facts()
        yield from (f"low {job.item}" for job in self.jobs if job not in self.tall)

    def bring(self, robot: str, job: Delivery) -> Process:
        if job not in self.tall:
            yield from super().bring(robot, job)
            return
        yield from self.go(robot, job.target)
        yield from until(lambda: job in self.ready)
        yield self.do("stow", robot, job.item, job.target, self.watch[job], self.at[self.watch[job]])

    def worker(self, robot: str) -> Process:
        while robot in self.spotters and len(self.watch) < len(self.tall):
            due = [job for job in self.tall if job.is_claimed and job not in self.watch]
            if job := min(due, key=lambda job: self.length(self.at[robot], job.target), default=None):
                self.watch[job] = robot
                yield from self.go(robot, min(self.links[job.target], key=lambda a: self.length(self.at[robot], a)))
                self.ready.append(job)
                while not job.is_done:
                    yield None
            else:
                yield None
        yield from super().worker(robot)
