"""Worlds of sewers, facades, a sawmill, a forge, a tissue laboratory, a railway, an oil spill and salmon farms."""

import math
from collections import Counter
from collections.abc import Generator
from itertools import pairwise

from .plants import Job, Shift, Wait
from .world import GAP

PERIOD, WINDOW = 30, 20  # of a railway block's possessions


class Trade(Shift):
    """Robots of several kinds, of which the nearest idle ones are called to a job."""

    def __init__(self, robots: int, seed: int) -> None:
        self.exposed: set[str] = set()  # those to be disinfected before they travel
        super().__init__(robots, seed)

    def fleet(self, robots: int, *shares: float) -> list[list[str]]:
        """The first kind gets what the shares of the others leave."""
        counts = [max(1, int(robots * share)) for share in shares]
        return [self.declare(k, n) for k, n in zip(self.AGENTS.split(), [robots - sum(counts), *counts], strict=True)]

    def spread(self, places: list[str], width: float, *pools: list[str]) -> None:
        self.open_ground(places, width, "drive-time")
        self.distribute(places, *pools)

    def call(self, place: str, *pools: list[str]) -> Generator[Wait, None, list[str]]:
        crew = yield from self.take_nearest(place, *pools)
        if away := [r for r in crew if self.at[r] != place]:
            yield max([self.now, *(self.step(f"disinfect {r}", 3) for r in away if r in self.exposed)])
            self.exposed.difference_update(away)
            yield max(self.step(f"move {r} {self.at[r]} {place}", self.direct_time(r, place)) for r in away)
            self.at.update(dict.fromkeys(away, place))
        return crew

    def visit(self, action: str, place: str, rest: str, duration: float, *pools: list[str]) -> Job:
        crew = yield from self.call(place, *pools)
        yield from self.use(f"{action} {' '.join(crew)} {place} {rest}".strip(), duration, *crew)


class Sewer(Trade):
    """Reaches are jetted from the top of the catchment, and lined behind the smallest pump that copes."""

    AGENTS = "liner jetter cutter"

    def build(self, robots: int) -> None:
        self.liners, self.jetters, self.cutters = pools = self.fleet(robots, 0.25, 0.25)
        reaches, self.pumps = self.declare("reach", 4 * robots // 3), self.declare("pump", robots // 2)
        self.spread(reaches, 5, *pools)
        self.down = {r: self.rng.choice(reaches[max(0, n - 8) : n]) for n, r in enumerate(reaches) if n}
        flow = Counter(reaches)
        for up, down in reversed(self.down.items()):
            flow[down] += flow[up]
        for n, pump in enumerate(self.pumps, 1):
            self.let(f"rating {pump}", len(reaches) if 2 * n > len(self.pumps) else 3)
        self.let("boilers", robots // 4)
        self.init += [f"(idle {r})" for pool in pools for r in pool] + [f"(spare {p})" for p in self.pumps]
        self.init += [f"(feeds {u} {d})" for u, d in self.down.items()]
        self.goal += [f"(cured {r}) (= (laterals {r}) 0)" for r in reaches] + [f"(spare {p})" for p in self.pumps]
        self.spawn(*(self.reach(r, self.let(f"flow {r}", flow[r])) for r in reversed(reaches)))

    def reach(self, reach: str, flow: int) -> Job:
        span = self.let(f"span {reach}", self.rng.choice([40, 60, 80]))
        laterals = self.let(f"laterals {reach}", self.rng.randint(0, 3))
        above = [u for u, d in self.down.items() if d == reach]
        yield self.after(*above)
        yield from self.visit("jet", reach, "", span / 20, self.jetters)
        self.done.add(reach)
        beside = [*above, self.down.get(reach, reach)]
        pumps = [p for p in self.pumps if self.stock[f"rating {p}"] >= flow]
        pump, _ = yield from self.take(pumps, [reach], when=lambda: self.held.isdisjoint(beside))
        yield from self.visit("rig", reach, pump, 2, self.cutters + self.jetters + self.liners)
        yield from self.visit("invert", reach, pump, span / 10, self.liners, self.liners)
        yield from self.draw("boilers", 1)
        yield self.step(f"steam {reach}", 9)
        self.stock["boilers"] += 1
        self.spawn(self.reinstate(reach, laterals))
        yield from self.visit("derig", reach, pump, 1, self.cutters + self.jetters + self.liners)
        self.held -= {pump, reach}

    def reinstate(self, reach: str, laterals: int) -> Job:
        for _ in range(laterals):
            yield from self.visit("reinstate", reach, "", 2, self.cutters)


class Scaffold(Trade):
    """A facade is begun once the yard has frames for all of its lifts."""

    AGENTS = "scaffolder plasterer painter"

    def build(self, robots: int) -> None:
        self.scaffolders, self.plasterers, self.painters = pools = self.fleet(robots, 0.3, 0.25)
        self.init += [f"(available {r})" for pool in pools for r in pool]
        self.goal.append(f"(>= (frames_in_yard) {self.let('frames_in_yard', 6 * robots)})")
        lifts = {f: self.declare("lift", self.rng.randint(3, 5), f"{f}_l") for f in self.declare("facade", robots)}
        self.spawn(*(self.facade(f, lifts[f]) for f in sorted(lifts, key=lambda f: -len(lifts[f]))))

    def facade(self, facade: str, lifts: list[str]) -> Job:
        frames = self.let(f"frames {facade}", self.rng.randint(2, 4))
        self.let(f"on_boards {facade}", 0)
        self.stock[facade] = 2
        self.init += [f"(lift_of {n} {facade})" for n in lifts] + [f"(rests_on {b} {a})" for a, b in pairwise(lifts)]
        self.goal += [f"(painted {lift})" for lift in lifts]
        yield from self.draw("frames_in_yard", frames * len(lifts))
        for lift in lifts:
            pair = yield from self.take(self.scaffolders, self.scaffolders)
            yield from self.use(f"erect {' '.join(pair)} {lift} {facade}", 3, *pair)
        yield from self.task("tag", facade, 1, self.scaffolders)
        self.spawn(*(self.lift(facade, lifts[n], lifts[n + 1 :]) for n in reversed(range(len(lifts)))))
        for lift in reversed(lifts):
            yield self.after(lift)
            yield from self.task("strike", f"{lift} {facade}", 3, self.scaffolders)
            self.stock["frames_in_yard"] += frames

    def climb(self, action: str, lift: str, facade: str, duration: int, pool: list[str]) -> Job:
        (robot,) = yield from self.take(pool, when=lambda: self.stock[facade])
        self.stock[facade] -= 1
        yield from self.use(f"{action} {robot} {lift} {facade}", duration, robot)
        self.stock[facade] += 1

    def lift(self, facade: str, lift: str, above: list[str]) -> Job:
        hours = self.let(f"patch_hours {lift}", self.rng.randint(2, 8))
        yield from self.climb("patch", lift, facade, hours, self.plasterers)
        yield self.step(f"dry_out {lift}", 6)
        yield self.after(*above)
        yield from self.climb("paint", lift, facade, 4, self.painters)
        self.done.add(lift)


class Sawmill(Trade):
    """A saw keeps its pattern while the centre boards are wanted, and then turns to the greatest shortfall."""

    AGENTS = "saw stacker planer"

    def build(self, robots: int) -> None:
        saws, self.stackers, self.planers = pools = self.fleet(robots, 0.3, 0.3)
        self.kilns, sizes = self.declare("kiln", 2 * robots // 3), self.declare("size", 5)
        patterns, sorts = self.declare("pattern", 10), self.declare("sort", 2)
        self.init += [f"(ready {r})" for pool in pools for r in pool] + [f"(vacant {k})" for k in self.kilns]
        charges = Counter(sizes + self.rng.choices(sizes, k=2 * robots - 5))
        self.short = {z: 20 * charges[z] for z in sizes}
        self.goal += [f"(>= (packed {z}) {self.short[z]})" for z in sizes]
        self.cuts: dict[str, tuple[str, str, str]] = {}
        for n, pattern in enumerate(patterns):
            centre = sizes[n % 5]
            self.cuts[pattern] = sorts[n // 5], centre, self.rng.choice([z for z in sizes if z != centre])
            self.init.append(f"(cuts {pattern} {' '.join(self.cuts[pattern])})")
            self.let(f"centre-yield {pattern}", self.rng.randint(5, 7) + 3 * (n // 5))
            self.let(f"side-yield {pattern}", self.rng.randint(2, 4))
        self.let(f"logs {sorts[0]}", 8 * robots)
        self.let(f"logs {sorts[1]}", 2 * robots)
        for size in sizes:
            self.init += [f"(= ({stage} {size}) 0)" for stage in ("green", "dried", "packed")]
            self.let(f"schedule {size}", self.rng.randint(8, 16))
            self.spawn(*(self.charge(size) for _ in range(charges[size])))
        self.spawn(*(self.saw(s, self.rng.choice(patterns)) for s in saws))

    def saw(self, saw: str, pattern: str) -> Job:
        self.init.append(f"(set-to {saw} {pattern})")
        edge = self.let(f"edge {saw}", self.rng.randint(1, 5))
        while useful := [p for p, (log, z, _) in self.cuts.items() if self.stock[f"logs {log}"] and self.short[z] > 0]:
            old = pattern
            if pattern not in useful:
                pattern = max(useful, key=lambda p: self.short[self.cuts[p][1]] * self.stock[f"centre-yield {p}"])
            log, centre, side = self.cuts[pattern]
            boards = {centre: self.stock[f"centre-yield {pattern}"], side: self.stock[f"side-yield {pattern}"]}
            self.stock[f"logs {log}"] -= 1
            for size, count in boards.items():
                self.short[size] -= count
            if old != pattern:
                yield self.step(f"set-works {saw} {old} {pattern}", 3)
            if not edge:
                yield self.step(f"change-band {saw}", 4)
                edge = 5
            yield self.step(f"break-down {saw} {pattern} {log} {centre} {side}", 4)
            edge -= 1
            self.stock.update(boards)

    def charge(self, size: str) -> Job:
        yield from self.draw(size, 20)
        robot, kiln = yield from self.take(self.stackers, self.kilns)
        yield from self.use(f"charge {robot} {kiln} {size}", 3, robot)
        yield self.step(f"dry {kiln} {size}", self.stock[f"schedule {size}"])
        yield from self.task("discharge", f"{kiln} {size}", 2, self.stackers)
        self.held.remove(kiln)
        self.spawn(*(self.task("plane", size, 3, self.planers) for _ in range(2)))


class Forge(Trade):
    """An ingot leaves the furnace when the strongest idle press and a manipulator can stay with it for the heat."""

    AGENTS = "manipulator press tester"

    def build(self, robots: int) -> None:
        self.manipulators, self.presses, self.testers = self.fleet(robots, 0.4, 0.15)
        self.furnaces = self.declare("furnace", robots // 3)
        for furnace in self.furnaces:
            self.let(f"Hearth {furnace}", 10)
        for n, robot in enumerate(self.manipulators, 1):
            self.let(f"Payload {robot}", 4 if 2 * n > len(self.manipulators) else 2)
        self.presses.sort(key=lambda p: -self.let(f"Bite {p}", self.rng.choice([20, 30, 40])))
        ingots = self.declare("ingot", 3 * robots // 2)
        ingots.sort(key=lambda i: -self.let(f"Oversize {i}", 10 * self.rng.randint(5, 16)))
        self.init += [f"(Cold {i})" for i in ingots]
        self.goal += [f"(Released {i})" for i in ingots]
        self.spawn(*map(self.ingot, ingots))

    def ingot(self, ingot: str) -> Job:
        tonnes, oversize = self.let(f"Tonnes {ingot}", self.rng.randint(1, 4)), self.stock[f"Oversize {ingot}"]
        able = [m for m in self.manipulators if self.stock[f"Payload {m}"] >= tonnes]
        while ingot not in self.done:
            furnace = yield from self.draw_any("Hearth", self.furnaces, tonnes)
            yield self.step(f"HEAT {ingot} {furnace}", 6 + 2 * tonnes)
            press, arm = yield from self.take(self.presses, able)
            cold = self.step(f"GLOW {ingot} {furnace}", 13)
            yield self.now + GAP
            self.stock[f"Hearth {furnace}"] += tonnes
            for _ in range(3):
                if oversize <= 0:
                    yield self.step(f"PLANISH {press} {arm} {ingot}", 3)
                    self.done.add(ingot)
                    break
                yield self.step(f"COG {press} {arm} {ingot}", 4)
                oversize -= self.stock[f"Bite {press}"]
            self.held -= {press, arm}
            yield cold
        furnace = yield from self.draw_any("Hearth", self.furnaces, tonnes)
        yield self.step(f"ANNEAL {ingot} {furnace}", 10)
        self.stock[f"Hearth {furnace}"] += tonnes
        yield from self.task("ULTRASOUND", ingot, 1 + tonnes, self.testers)


class Histology(Trade):
    """Fatty specimens are batched together, so that the others can take the short programme."""

    AGENTS = "stainer grosser microtome"

    def build(self, robots: int) -> None:
        self.stainers, self.grossers, self.microtomes = self.fleet(robots, 0.25, 0.25)
        self.retorts, self.stains = self.declare("retort", robots // 4), self.declare("stain", 4)
        self.offers = {t: self.stainers[n::3] for n, t in enumerate(self.stains[1:])} | {self.stains[0]: self.stainers}
        self.init += [f"(stocks {r} {t})" for t, pool in self.offers.items() for r in pool]
        self.init += [f"(= (baskets {r}) 0)" for r in self.retorts]
        for n, stain in enumerate(self.stains):
            self.let(f"protocol {stain}", self.rng.randint(4, 8) if n else 2)
        specimens = self.declare("specimen", 2 * robots)
        fatty = [s for s in specimens if self.rng.random() < 0.3]
        self.init += [f"(fixed {s})" for s in specimens] + [f"(fatty {s})" for s in fatty]
        queue = fatty + [s for s in specimens if s not in fatty]
        self.spawn(*(self.batch(queue[n : n + 4], n < len(fatty)) for n in range(0, len(queue), 4)))
        self.spawn(*map(self.specimen, queue))

    def batch(self, specimens: list[str], fatty: bool) -> Job:
        yield self.after(*specimens)
        (retort,) = yield from self.take(self.retorts)
        for specimen in specimens:
            yield from self.task("rack", f"{specimen} {retort}", 0.5, self.grossers)
        yield from self.use(f"{'long' if fatty else 'short'}-run {retort}", 18 if fatty else 8, retort)
        self.done.update(f"waxed {s}" for s in specimens)

    def specimen(self, specimen: str) -> Job:
        stains = [*self.rng.sample(self.stains[1:], self.rng.randint(0, 2)), self.stains[0]]
        self.init += [f"(requested {specimen} {t})" for t in stains]
        self.goal += [f"(stained {specimen} {t})" for t in stains]
        self.let(f"slides {specimen}", 0)
        yield from self.task(
            "gross", specimen, self.let(f"gross-time {specimen}", self.rng.randint(2, 5)), self.grossers
        )
        self.done.add(specimen)
        yield self.after(f"waxed {specimen}")
        yield from self.task("embed", specimen, 2, self.grossers + self.microtomes + self.stainers)
        for n in range(0, len(stains), 2):
            yield from self.task("section", specimen, 3, self.microtomes)
            for t in stains[n : n + 2]:
                self.spawn(self.task("run-stain", f"{specimen} {t}", self.stock[f"protocol {t}"], self.offers[t]))


class Railway(Trade):
    """Plant is called when a possession is about to begin, or has enough time left."""

    AGENTS = "relayer welder tamper"

    def build(self, robots: int) -> None:
        self.relayers, self.welders, self.tampers = pools = self.fleet(robots, 0.35, 0.2)
        blocks = self.declare("block", robots // 2)
        self.spread(blocks, 4, *pools)
        self.init += [f"(stabled {r})" for pool in pools for r in pool] + ["(= (restrictions) 0)"]
        self.let("restrictions-allowed", 3 * robots // 4)
        self.opens = {b: self.rng.choice([1, 11, 21]) for b in blocks}
        for block in sorted(blocks, key=self.opens.__getitem__):
            for start in range(self.opens[block], 14 * PERIOD, PERIOD):
                self.init.append(f"(at {start} (possession {block})) (at {start + WINDOW} (not (possession {block})))")
            self.spawn(*(self.panel(block, p) for p in self.declare("panel", self.rng.randint(3, 5), f"{block}-p")))

    def slot(self, block: str, duration: float) -> float:
        """The next start that leaves a margin to both ends of a possession."""
        phase = (self.now - self.opens[block]) % PERIOD
        if phase + duration > WINDOW - 0.2:
            return self.now - phase + PERIOD + 0.01
        return self.now + max(0.0, 0.01 - phase)

    def occupy(self, action: str, block: str, panel: str, duration: int, *pools: list[str]) -> Job:
        while True:
            yield lambda: self.vacant(*pools)
            if (start := self.slot(block, duration + 2)) <= self.now + 4:
                break
            yield start - 3
        crew = yield from self.call(block, *pools)
        yield self.slot(block, duration)
        yield from self.use(f"{action} {' '.join(crew)} {block} {panel}", duration, *crew)

    def panel(self, block: str, panel: str) -> Job:
        self.init.append(f"(within {panel} {block}) (worn {panel})")
        self.goal.append(f"(line-speed {panel})")
        time = self.let(f"relay-time {panel}", self.rng.randint(3, 7))
        yield from self.draw("restrictions-allowed", 1)
        yield from self.occupy("relay", block, panel, time, self.relayers, self.relayers)
        yield from self.occupy("weld", block, panel, 5, self.welders)
        yield from self.occupy("grind", block, panel, 2, self.welders)
        yield from self.occupy("tamp", block, panel, 3, self.tampers)
        self.stock["restrictions-allowed"] += 1


class Spill(Trade):
    """The largest slicks are boomed first. A beach is washed once no more oil can reach it."""

    AGENTS = "tug skimmer washer"

    def build(self, robots: int) -> None:
        self.tugs, self.skimmers, self.washers = pools = self.fleet(robots, 0.45, 0.2)
        slicks, beaches = self.declare("slick", robots), self.declare("beach", 2 * robots // 3)
        self.spread(slicks + beaches, 6, *pools)
        self.init += [f"(standing-by {r})" for pool in pools for r in pool] + [f"(drifting {s})" for s in slicks]
        self.goal += [f"(recovered {s})" for s in slicks] + [f"(washed {b})" for b in beaches]
        self.let("boom", 2 * robots)
        for skimmer in self.skimmers:
            self.let(f"ullage {skimmer}", self.let(f"tank {skimmer}", self.rng.choice([10, 14, 20])))
        slicks.sort(key=lambda s: -self.let(f"oil {s}", 2 * self.rng.randint(5, 22)))
        self.spawn(*map(self.slick, slicks))
        self.spawn(*(self.beach(b, sorted(slicks, key=self.roads[b].__getitem__)[:2]) for b in beaches))

    def slick(self, slick: str) -> Job:
        oil = self.stock[f"oil {slick}"]
        girth = self.let(f"girth {slick}", math.ceil(oil / 10))
        yield from self.draw("boom", girth)
        yield from self.visit("encircle", slick, "", 2 + girth, self.tugs, self.tugs)
        self.done.add(slick)
        while oil:
            (skimmer,) = yield from self.call(slick, self.skimmers)
            amount = min(oil, self.stock[f"ullage {skimmer}"])
            yield self.step(f"skim {skimmer} {slick}", amount / 2)
            oil -= amount
            self.stock[f"ullage {skimmer}"] -= amount
            self.spawn(self.release(skimmer))
        # A beach's condition is not met while the boom is being reeled in.
        self.done.remove(slick)
        yield from self.visit("reel-in", slick, "", 3, self.tugs)
        self.done.add(slick)
        self.stock["boom"] += girth

    def release(self, skimmer: str) -> Job:
        if self.stock[f"ullage {skimmer}"] < 4:
            yield self.step(f"separate {skimmer}", 5)
            self.stock[f"ullage {skimmer}"] = self.stock[f"tank {skimmer}"]
        self.held.remove(skimmer)

    def beach(self, beach: str, slicks: list[str]) -> Job:
        self.init += [f"(oils {s} {beach})" for s in slicks]
        time = self.let(f"wash-time {beach}", self.rng.randint(6, 14))
        yield self.after(*slicks)
        (washer,) = yield from self.call(beach, self.washers)
        yield self.after(*slicks)
        yield from self.use(f"wash {washer} {beach}", time, washer)


class Salmon(Trade):
    """A farm's baths go to pens that would need more than one flush."""

    AGENTS = "wellboat tender rov"

    def build(self, robots: int) -> None:
        self.wellboats, self.tenders, self.rovs = pools = self.fleet(robots, 0.375, 0.25)
        farms = self.declare("farm", robots // 3)
        self.spread(farms, 7, *pools)
        for farm in farms:
            self.let(f"consent {farm}", self.rng.randint(1, 3))
            pens = self.declare("pen", self.rng.randint(5, 7), f"{farm}_p")
            self.init += [f"(moored {p} {farm})" for p in pens]
            self.goal += [f"(<= (lice {p}) 5) (not (stressed {p}))" for p in pens]
            pens.sort(key=lambda p: -self.let(f"lice {p}", self.rng.choice([8, 8, 12, 16, 24, 32])))
            self.spawn(*(self.pen(farm, p) for p in pens))

    def pen(self, farm: str, pen: str) -> Job:
        time = self.let(f"mend_time {pen}", self.rng.randint(2, 6))
        lice = self.stock[f"lice {pen}"]
        (rov,) = yield from self.call(farm, self.rovs)
        self.exposed.add(rov)
        yield from self.use(f"mend {rov} {farm} {pen}", time, rov)
        while lice > 5:
            boat, tender = yield from self.call(farm, self.wellboats, self.tenders)
            self.exposed |= {boat, tender}
            bath = lice > 10 and self.stock[f"consent {farm}"] > 0
            self.stock[f"consent {farm}"] -= bath
            loose = self.step(f"crowd {tender} {farm} {pen}", 7)
            yield self.now + GAP
            yield from self.use(f"{'bathe' if bath else 'flush'} {boat} {farm} {pen}", 6 if bath else 5, boat)
            yield loose
            self.held.remove(tender)
            lice //= 4 if bath else 2
            if not bath:
                yield self.step(f"recover {pen}", 10)
