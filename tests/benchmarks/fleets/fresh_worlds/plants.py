"""Worlds of a kitchen, a brewery, an engine shop and an aircraft factory."""

import heapq
import math
from collections import Counter
from collections.abc import Callable, Generator, Iterator
from itertools import accumulate, pairwise

from .world import GAP, World

Wait = float | Callable[[], object]
Job = Iterator[Wait]


class Shift(World):
    """Jobs wait for a time or for a condition. Of those whose condition holds, the one listed first goes on."""

    def __init__(self, robots: int, seed: int) -> None:
        self.now = 0.0
        self.jobs: list[Job] = []
        self.timers: list[tuple[float, int]] = []
        self.held: set[str] = set()
        self.done: set[str] = set()
        self.instants: set[int] = set()
        self.stock: Counter[str] = Counter()
        super().__init__(robots, seed)
        waiting: dict[int, Callable[[], object]] = {}
        while self.timers:
            time, first = heapq.heappop(self.timers)
            self.now = max(self.now, time)
            number: int | None = first
            while number is not None:
                waiting.pop(number, None)
                if callable(wait := next(self.jobs[number], None)):
                    waiting[number] = wait
                elif wait is not None:
                    heapq.heappush(self.timers, (wait, number))
                number = next((n for n in sorted(waiting) if waiting[n]()), None)
        assert not waiting, "the reference is stuck"

    def spawn(self, *jobs: Job) -> None:
        for job in jobs:
            heapq.heappush(self.timers, (self.now, len(self.jobs)))
            self.jobs.append(job)

    def let(self, term: str, value: int) -> int:
        self.stock[term] = value
        return super().let(term, value)

    def after(self, *facts: str) -> Wait:
        return lambda: self.done.issuperset(facts)

    def draw(self, term: str, amount: int) -> Job:
        yield lambda: self.stock[term] >= amount
        self.stock[term] -= amount

    def draw_any(self, function: str, names: list[str], amount: int) -> Generator[Wait, None, str]:
        """Draws from the first that has enough, and returns its name."""
        yield lambda: any(self.stock[f"{function} {n}"] >= amount for n in names)
        name = next(n for n in names if self.stock[f"{function} {n}"] >= amount)
        self.stock[f"{function} {name}"] -= amount
        return name

    def step(self, step: str, duration: float) -> float:
        """Starts now, but at instants of its own, since nothing may be read while a step changes it."""
        while self.instants & (own := {round(self.now / GAP), round((self.now + duration) / GAP)}):
            self.now += GAP
        self.instants |= own
        self.steps.append((self.now, step, duration))
        return self.now + duration + GAP

    def vacant(self, *pools: list[str]) -> list[str]:
        """One from each pool, or nobody."""
        chosen: list[str] = []
        for pool in pools:
            if (name := next((n for n in pool if n not in self.held and n not in chosen), None)) is None:
                return []
            chosen.append(name)
        return chosen

    def take(self, *pools: list[str], when: Callable[[], object] = lambda: True) -> Generator[Wait, None, list[str]]:
        """Takes all at once, so that no two jobs wait for each other."""
        if not (when() and self.vacant(*pools)):
            yield lambda: when() and self.vacant(*pools)
        self.held.update(chosen := self.vacant(*pools))
        return chosen

    def take_nearest(self, place: str, *pools: list[str]) -> Generator[Wait, None, list[str]]:
        # Waits before it sorts, since robots move meanwhile.
        yield lambda: self.vacant(*pools)
        return (yield from self.take(*(sorted(pool, key=lambda r: self.direct_time(r, place)) for pool in pools)))

    def use(self, step: str, duration: float, *taken: str) -> Job:
        yield self.step(step, duration)
        self.held.difference_update(taken)

    def task(self, action: str, rest: str, duration: float, pool: list[str]) -> Job:
        (name,) = yield from self.take(pool)
        yield from self.use(f"{action} {name} {rest}", duration, name)


class Banquet(Shift):
    """Dishes are prepared on boards that allergens soil, and each course of a table is finished in one short window."""

    AGENTS = "chef commis"

    def build(self, robots: int) -> None:
        self.commis = self.declare("commis", robots // 4)
        self.chefs = self.declare("chef", robots - len(self.commis))
        self.boards, self.lamps = self.declare("board", 2 * robots // 3), self.declare("lamp", robots // 3)
        self.ovens, self.allergens = self.declare("oven", robots // 4), self.declare("allergen", 3)
        self.residue: dict[str, set[str]] = {b: set() for b in self.boards}
        self.init += [f"(free {c})" for c in self.commis + self.chefs] + [f"(board-free {b})" for b in self.boards]
        self.init += [f"(lamp-free {lamp})" for lamp in self.lamps]
        for oven in self.ovens:
            self.let(f"shelves {oven}", 6)
        tables = robots // 2
        tickets, dishes = self.declare("ticket", 2 * tables), self.declare("dish", 6 * tables)
        earlier = dict(zip(tickets[tables:], tickets, strict=False))
        self.init += [f"(comes-after {t} {e})" for t, e in earlier.items()] + [f"(ordered {t})" for t in tickets]
        self.goal += [f"(served {t})" for t in tickets]
        for n, ticket in enumerate(tickets):
            own = dishes[3 * n : 3 * n + 3]
            self.init += [f"(on-ticket {d} {ticket}) (raw {d})" for d in own]
            self.spawn(self.serve(ticket, own, earlier.get(ticket)))
        self.spawn(*map(self.cook, dishes))

    def cook(self, dish: str) -> Job:
        allergens = self.rng.sample(self.allergens, 3)
        contains, avoids = allergens[: self.rng.randint(0, 2)], set(allergens[2:] * (self.rng.random() < 0.4))
        self.init += [f"(contains {dish} {a})" for a in contains] + [f"(avoids {dish} {a})" for a in avoids]
        prep = self.let(f"prep-time {dish}", self.rng.randint(3, 8))
        roast = self.let(f"oven-time {dish}", self.rng.randint(4, 12))
        trays = self.let(f"trays {dish}", self.rng.randint(1, 2))
        (cook,) = yield from self.take(self.commis + self.chefs, when=lambda: self.vacant(self.boards))
        boards = [b for b in self.boards if b not in self.held]
        board = min(boards, key=lambda b: (bool(self.residue[b] & avoids), -len(self.residue[b])))
        self.held.add(board)
        if self.residue[board] & avoids:
            yield self.step(f"scrub {cook} {board}", 3)
            self.residue[board].clear()
        self.residue[board].update(contains)
        yield from self.use(f"prep {cook} {board} {dish}", prep, cook, board)
        oven = yield from self.draw_any("shelves", self.ovens, trays)
        yield self.step(f"roast {oven} {dish}", roast)
        self.stock[f"shelves {oven}"] += trays
        self.done.add(dish)

    def serve(self, ticket: str, dishes: list[str], earlier: str | None) -> Job:
        takes = {d: self.let(f"finish-time {d}", self.rng.randint(3, 6)) for d in dishes}
        *quick, slow = sorted(dishes, key=takes.__getitem__)
        needs = {*dishes, earlier} if earlier else set(dishes)
        lamp, lead, *others = yield from self.take(self.lamps, *[self.chefs] * 3, when=lambda: needs <= self.done)
        self.spawn(self.use(f"fire {ticket} {lamp}", 9, lamp))
        self.spawn(*(self.use(f"finish {c} {d} {ticket}", takes[d], c) for c, d in zip(others, quick, strict=True)))
        # Lets those begin first, so that the lead's dish is the last to be done.
        yield self.now + GAP
        yield self.step(f"finish {lead} {slow} {ticket}", takes[slow])
        yield from self.use(f"garnish {lead} {ticket}", 1, lead)
        if not earlier:
            yield self.step(f"eat {ticket}", 10)
            self.done.add(ticket)


class Brewery(Shift):
    """Tanks of several sizes are filled brew by brew through hoses. Only the volume of each beer counts."""

    AGENTS = "cellarer packer"

    def build(self, robots: int) -> None:
        self.packers = self.declare("packer", robots // 3)
        self.cellarers = self.declare("cellarer", robots - len(self.packers))
        self.kettles, tanks = self.declare("kettle", 3 * robots // 4), self.declare("tank", robots)
        beers = self.declare("beer", robots // 3)
        self.open = Counter(beers + self.rng.choices(beers, k=3 * robots - len(beers)))
        self.init += [f"(idle {r})" for r in self.packers + self.cellarers]
        self.init += [f"(empty {v}) (capped {v})" for v in self.kettles + tanks]
        self.goal += [f"(>= (kegged {b}) {20 * self.open[b]})" for b in beers]
        self.goal += [f"(= (hoses) {self.let('hoses', robots // 2)})"] + [f"(empty {t})" for t in tanks]
        for beer in beers:
            self.let(f"yeast {beer}", self.rng.randint(2, 3))
            self.let(f"ferment-time {beer}", self.rng.randint(10, 20))
            self.let(f"kegged {beer}", 0)
        brews = {t: self.let(f"size {t}", self.rng.choice([20, 40, 60])) // 20 for t in tanks}
        self.spawn(*(self.tank(t, brews[t]) for t in sorted(tanks, key=lambda t: -brews[t])))

    def wanted(self) -> list[str]:
        return [beer for beer, brews in self.open.most_common() if brews and self.stock[f"yeast {beer}"]]

    def tank(self, tank: str, room: int) -> Job:
        self.let(f"level {tank}", 0)
        while True:
            yield lambda: self.wanted() or not self.open.total()
            if not self.open.total():
                return
            yield from self.batch(tank, beer := self.wanted()[0], min(room, self.open[beer]))

    def batch(self, tank: str, beer: str, brews: int) -> Job:
        self.open[beer] -= brews
        self.stock[f"yeast {beer}"] -= 1
        self.stock[f"level {tank}"] = 0
        yield from self.task("pitch", f"{tank} {beer}", 2, self.cellarers)
        self.spawn(*(self.brew(tank, beer) for _ in range(brews)))
        yield lambda: self.stock[f"level {tank}"] == 20 * brews
        yield self.step(f"ferment {tank} {beer}", self.stock[f"ferment-time {beer}"])
        if self.open[beer] > self.stock[f"yeast {beer}"]:
            yield from self.task("crop", f"{tank} {beer}", 2, self.cellarers)
            self.stock[f"yeast {beer}"] += 2
        yield from self.task("keg", f"{tank} {beer}", 2 + 4 * brews, self.packers)
        yield from self.task("wash", tank, 5, self.cellarers + self.packers)

    def brew(self, tank: str, beer: str) -> Job:
        robot, kettle = yield from self.take(self.cellarers, self.kettles)
        yield from self.use(f"mash-in {robot} {kettle} {beer}", 4, robot)
        yield self.step(f"boil {kettle} {beer}", 5)
        robot, _ = yield from self.take(self.cellarers, [tank], when=lambda: self.stock["hoses"])
        self.stock["hoses"] -= 1
        yield from self.use(f"couple {robot} {kettle} {tank}", 2, robot)
        yield self.step(f"knock-out {kettle} {tank} {beer}", 2)
        yield from self.task("uncouple", f"{kettle} {tank}", 1, self.cellarers)
        self.held -= {kettle, tank}
        self.stock.update({"hoses": 1, f"level {tank}": 20})


class Overhaul(Shift):
    """Engines are stripped down to their worn modules and built up again, with parts from a common pool."""

    AGENTS = "mechanic machinist"

    def build(self, robots: int) -> None:
        self.machinists = self.declare("machinist", robots // 4)
        self.mechanics = self.declare("mechanic", robots - len(self.machinists))
        tools, parts = self.declare("tool", 3), self.declare("part", 6)
        self.cells = self.declare("cell", robots // 4)
        self.tool = dict(zip(parts, self.rng.sample(2 * tools, 6), strict=True))
        self.wields = {r: tools[n % 3] for n, r in enumerate(self.mechanics)}
        self.init += [f"(opens {t} {p})" for p, t in self.tool.items()]
        self.init += [f"(wields {r} {t})" for r, t in self.wields.items()]
        for tool in tools:
            self.let(f"in-crib {tool}", robots // 6)
        for part in parts:
            self.let(f"wrench-time {part}", self.rng.randint(3, 7))
            self.let(f"spares {part}", self.rng.randint(0, robots // 8))
            self.let(f"cores {part}", 0)
        self.off: set[str] = set()
        self.refitted: set[str] = set()
        engines = self.declare("engine", 3 * robots // 4)
        modules = self.declare("module", 6 * len(engines))
        for n, engine in enumerate(engines):
            self.engine(engine, dict(zip(modules[6 * n : 6 * n + 6], parts, strict=True)))

    def engine(self, engine: str, parts: dict[str, str]) -> None:
        own = list(parts)
        layers = pairwise([own[:2], own[2:4], own[4:]])
        covers = [(o, i) for up, down in layers for i in down for o in self.rng.sample(up, self.rng.randint(1, 2))]
        worn = self.rng.sample(own[2:], 2)
        self.init += [f"(slot {m} {engine} {p}) (in-engine {m} {engine}) (fitted {m})" for m, p in parts.items()]
        self.init += [f"(covers {o} {i})" for o, i in covers] + [f"(worn {m})" for m in worn]
        self.goal += [f"(certified {engine})"]
        self.let(f"crew {engine}", 0)
        needed = set(worn)
        for outer, inner in reversed(covers):
            if inner in needed:
                needed.add(outer)
        for m in (m for m in own if m in needed):
            above, below = {o for o, i in covers if i == m}, {i for o, i in covers if o == m} & needed
            self.spawn(self.module(m, engine, parts[m], above, below, m in worn))
        self.spawn(self.test(engine, needed))

    def module(self, module: str, engine: str, part: str, above: set[str], below: set[str], worn: bool) -> Job:
        yield lambda: above <= self.off
        yield from self.wrench("remove", module, engine, part)
        self.off.add(module)
        if worn:
            self.spawn(self.recondition(part))
        yield lambda: below <= self.refitted and self.stock[f"spares {part}"] >= worn
        self.stock[f"spares {part}"] -= worn
        yield from self.wrench("refit", module, engine, part)
        self.refitted.add(module)

    def wrench(self, action: str, module: str, engine: str, part: str) -> Job:
        tool, crew, crib = self.tool[part], f"crew {engine}", f"in-crib {self.tool[part]}"

        def able() -> list[str]:
            idle = [r for r in self.mechanics if r not in self.held]
            return [r for r in idle if self.wields[r] == tool] or (idle if self.stock[crib] else [])

        yield lambda: self.stock[crew] < 2 and not self.held.issuperset(self.mechanics) and able()
        (robot,) = yield from self.take(able())
        self.stock[crew] += 1
        if (old := self.wields[robot]) != tool:
            self.stock[crib] -= 1
            yield self.step(f"swap-tool {robot} {old} {tool}", 3)
            self.stock[f"in-crib {old}"] += 1
            self.wields[robot] = tool
        yield from self.use(
            f"{action} {robot} {tool} {module} {engine} {part}", self.stock[f"wrench-time {part}"], robot
        )
        self.stock[crew] -= 1

    def recondition(self, part: str) -> Job:
        yield from self.task("recondition", part, 6, self.machinists)
        self.stock[f"spares {part}"] += 1

    def test(self, engine: str, modules: set[str]) -> Job:
        yield lambda: modules <= self.refitted
        yield from self.task("test-run", engine, 5, self.cells)


class Riveting(Shift):
    """Carriages share one rail outside each fuselage and one inside. Each pair gets a zone of about equal work."""

    AGENTS = "gantry bucker"

    def build(self, robots: int) -> None:
        gantries, buckers = self.declare("gantry", robots // 2), self.declare("bucker", robots // 2)
        self.frames = self.declare("frame", 6 * len(gantries))
        self.holes = [self.let(f"holes {f}", self.rng.choice([20, 30, 40, 60, 80])) for f in self.frames]
        self.plies = [self.let(f"plies {f}", self.rng.randint(2, 4)) for f in self.frames]
        self.init += [f"(blank {f})" for f in self.frames] + [f"(mounted {g} spindle)" for g in gantries]
        self.goal += [f"(riveted {f})" for f in self.frames]
        self.rail = dict.fromkeys(gantries, "outside") | dict.fromkeys(buckers, "inside")
        self.position = {c: 6 * n for n, c in enumerate(gantries)} | {c: 6 * n + 1 for n, c in enumerate(buckers)}
        self.held |= {f"{self.rail[c]} {self.frames[n]}" for c, n in self.position.items()}
        self.init += [f"(rides {c} {self.rail[c]}) (at {c} {self.frames[n]})" for c, n in self.position.items()]
        spots = [f"{rail} {f}" for rail in ("outside", "inside") for f in self.frames]
        self.init += [f"(clear {spot})" for spot in spots if spot not in self.held]
        self.drilled: set[int] = set()
        self.manned: set[int] = set()
        self.riveted: set[int] = set()
        lines = math.ceil(len(gantries) / 5)
        for first, last in pairwise(len(gantries) * n // lines for n in range(lines + 1)):
            line = range(6 * first, 6 * last)
            self.init += [f"(next-to {a} {b}) (next-to {b} {a})" for a, b in pairwise(self.frames[n] for n in line)]
            work = [0, *accumulate(self.holes[n] * (self.plies[n] + 2) + 40 for n in line)]
            shares = [work[-1] * n / (last - first) for n in range(last - first + 1)]
            cuts = [line[0] + min((abs(sofar - share), n) for n, sofar in enumerate(work))[1] for share in shares]
            for pair, (begin, end) in enumerate(pairwise(cuts), first):
                zone = range(begin, end)
                self.spawn(self.outside(gantries[pair], buckers[pair], zone), self.inside(buckers[pair], zone))

    def index(self, carriage: str, to: int) -> Job:
        rail = self.rail[carriage]
        while (here := self.position[carriage]) != to:
            there = here + (1 if to > here else -1)
            a, b = self.frames[here], self.frames[there]
            yield from self.take([f"{rail} {b}"])
            yield from self.use(f"index {carriage} {rail} {a} {b}", 1, f"{rail} {a}")
            self.position[carriage] = there

    def until(self, frames: set[int], n: int) -> Wait:
        return lambda: n in frames

    def outside(self, gantry: str, bucker: str, zone: range) -> Job:
        for n in zone:
            yield from self.index(gantry, n)
            (behind,) = yield from self.take([f"inside {self.frames[n]}"])
            yield from self.use(f"drill {gantry} {self.frames[n]}", self.holes[n] * self.plies[n] / 20, behind)
            self.drilled.add(n)
        yield self.step(f"change-head {gantry} spindle gun {self.frames[zone[-1]]}", 4)
        for n in reversed(zone):
            yield from self.index(gantry, n)
            yield self.until(self.manned, n)
            yield self.step(f"rivet {gantry} {bucker} {self.frames[n]}", self.holes[n] / 10)
            self.riveted.add(n)

    def inside(self, bucker: str, zone: range) -> Job:
        # It waits beside the first frame, out of the drill's way.
        yield from self.index(bucker, zone[1])
        for n in zone:
            yield self.until(self.drilled, n)
            yield from self.index(bucker, n)
            yield self.step(f"deburr {bucker} {self.frames[n]}", self.holes[n] / 10)
        for n in reversed(zone):
            yield from self.index(bucker, n)
            self.manned.add(n)
            yield self.until(self.riveted, n)
