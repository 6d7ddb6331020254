"""Worlds of a data centre, a flood plain, a minefield, a seismic survey and a beach."""

import math
from collections.abc import Callable, Generator
from itertools import pairwise, permutations

from .plants import Job, Shift, Wait

TIDE = 50  # from one low water to the next
TIDES = 16  # in the table
DRY = {"upper": 40, "middle": 28, "lower": 18}  # for so long around low water


class Round(Shift):
    """The nearest idle robots are called to each piece of work."""

    def lay_out(self, far: dict[tuple[str, str], int], *pools: list[str], predicate: str = "at") -> None:
        for (a, b), time in far.items():
            self.roads[a][b] = self.let(f"travel-time {a} {b}", time)
        self.done: set[str] = set()
        places = list(self.roads)
        for pool in pools:
            for n, robot in enumerate(pool):
                self.place([robot], places[n * len(places) // len(pool)], predicate)

    def row(self, places: list[str], stride: int) -> dict[tuple[str, str], int]:
        return {(a, b): math.ceil(abs(m - n) / stride) for (m, a), (n, b) in permutations(enumerate(places), 2)}

    def call(
        self, place: str, *pools: list[str], when: Callable[[], object] = lambda: True
    ) -> Generator[Wait, None, list[str]]:
        if not (when() and self.vacant(*pools)):
            yield lambda: when() and self.vacant(*pools)
        crew = yield from self.take(*(sorted(p, key=lambda r: self.roads[self.at[r]].get(place, 0)) for p in pools))
        if away := [(r, self.at[r]) for r in crew if self.at[r] != place]:
            yield max(self.step(f"travel {r} {here} {place}", self.roads[here][place]) for r, here in away)
        self.at.update(dict.fromkeys(crew, place))
        return crew

    def visit(self, action: str, rest: str, place: str, duration: float, *pools: list[str]) -> Job:
        crew = yield from self.call(place, *pools)
        yield from self.use(f"{action} {' '.join(crew)} {rest}", duration, *crew)

    def until(self, *marks: str) -> Wait:
        return lambda: self.done.issuperset(marks)


class Datacentre(Round):
    """Every rack gets a new switch, with its bad disks swapped beforehand so that it is dark only briefly."""

    AGENTS = "tech"

    def build(self, robots: int) -> None:
        self.techs, aisles = self.declare("tech", robots), self.declare("aisle", robots // 3)
        self.lay_out(self.row(aisles, 2), self.techs)
        racks, clusters = self.declare("rack", 2 * robots), self.declare("cluster", robots // 2)
        hosted = {k: self.rng.sample(clusters, self.rng.randint(1, 2)) for k in racks}
        for cluster in clusters:
            replicas = self.let(f"replicas {cluster}", sum(cluster in own for own in hosted.values()))
            self.let(f"quorum {cluster}", max(0, replicas - max(1, (replicas - 1) // 2)))
        for aisle in aisles:
            self.let(f"headroom {aisle}", self.rng.randint(12, 20))
        self.spawn(*(self.rack(k, aisles[n % len(aisles)], hosted[k]) for n, k in enumerate(racks)))

    def rack(self, rack: str, aisle: str, clusters: list[str]) -> Job:
        self.init += [f"(stands-in {rack} {aisle}) (online {rack}) (door-shut {rack})"]
        self.init += [f"(hosts {rack} {c})" for c in clusters]
        self.goal += [f"(tested {rack}) (online {rack})"]
        peak = self.let(f"peak {rack}", self.rng.randint(6, 12))
        data = self.let(f"terabytes {rack}", 20 * self.rng.randint(1, 5))
        for _ in range(self.let(f"bad-disks {rack}", self.rng.randint(0, 3))):
            yield from self.visit("swap-disk", f"{rack} {aisle}", aisle, 3, self.techs)
        yield lambda: all(self.stock[f"replicas {c}"] > self.stock[f"quorum {c}"] for c in clusters)
        self.stock.subtract(f"replicas {c}" for c in clusters)
        yield self.step(f"drain {rack}", 2)
        yield from self.visit("swap-switch", f"{rack} {aisle}", aisle, 7, self.techs, self.techs)
        yield lambda: self.stock[f"headroom {aisle}"] >= peak
        self.stock[f"headroom {aisle}"] -= peak
        yield self.step(f"burn-in {rack} {aisle}", 4)
        self.stock[f"headroom {aisle}"] += peak
        yield self.step(f"resync {rack}", data / 20)
        self.stock.update(f"replicas {c}" for c in clusters)


class Jacking(Round):
    """Houses rise stroke by stroke on all their points. One is begun only when there are jacks for all of it."""

    AGENTS = "rigger mason"

    def build(self, robots: int) -> None:
        self.masons = self.declare("mason", robots // 4)
        self.riggers = self.declare("rigger", robots - len(self.masons))
        houses = self.declare("house", 1 + robots // 4)
        self.lay_out(self.scatter(houses, math.sqrt(robots)), self.riggers, self.masons)
        self.init += [f"(idle {r})" for r in self.riggers + self.masons]
        self.let("jacks", 4 + robots)
        self.spawn(*(self.house(h, self.declare("point", self.rng.choice([4, 6, 8]), f"{h}-p")) for h in houses))

    def house(self, house: str, points: list[str]) -> Job:
        self.let(f"target {house}", self.rng.randint(2, 4))
        self.let(f"ports {house}", 3)
        yield lambda: self.stock["jacks"] >= len(points)
        self.stock["jacks"] -= len(points)
        self.spawn(
            *(
                self.point(p, house, [points[n - 1], points[(n + 1) % len(points)]], points)
                for n, p in enumerate(points)
            )
        )

    def point(self, point: str, house: str, beams: list[str], points: list[str]) -> Job:
        rest, ports, target = f"{point} {house}", f"ports {house}", self.stock[f"target {house}"]
        self.init += [f"(under {rest}) (on-sill {point})", *(f"(beam {point} {q})" for q in beams)]
        self.goal.append(f"(seated {point})")
        self.let(f"level {point}", 0)
        takes = self.let(f"stroke-time {point}", self.rng.randint(2, 4))
        yield from self.visit("set-jack", rest, house, 4, self.riggers)
        for level in range(target):
            self.done.add(f"{point} {level}")
            yield self.until(*(f"{q} {level}" for q in beams))
            yield lambda: self.stock[ports]
            self.stock[ports] -= 1
            yield from self.visit("stroke", rest, house, takes, self.riggers)
            self.stock[ports] += 1
            self.done.add(f"{point} {level + 1}")
            yield from self.visit("crib", rest, house, 3, self.riggers + self.masons)
        yield from self.visit("build-pier", rest, house, 2 * target, self.masons)
        self.done.add(point)
        yield self.until(*points)
        yield from self.visit("strike", rest, house, 2, self.riggers)
        self.stock["jacks"] += 1


class Demining(Round):
    """Lanes advance box by box up to their next mine. A field is fired when all its open lanes wait for that."""

    AGENTS = "flail sapper"

    def build(self, robots: int) -> None:
        self.flails = self.declare("flail", robots // 3)
        self.sappers = self.declare("sapper", robots - len(self.flails))
        fields = {f: self.declare("lane", 5, f"{f}-l") for f in self.declare("field", robots // 4)}
        self.lay_out(self.row(self.objects["lane"], 4), self.flails, self.sappers)
        self.let("exploders", 1 + robots // 16)
        self.waiting: dict[str, set[str]] = {f: set() for f in fields}
        for field, lanes in fields.items():
            self.let(f"exposed {field}", 0)
            self.init += [f"(beside {a} {b}) (beside {b} {a})" for a, b in pairwise(lanes)]
            self.spawn(self.fire(field, set(lanes)))
            self.spawn(*(self.lane(a, field, lanes[max(0, n - 1) : n + 2]) for n, a in enumerate(lanes)))

    def fire(self, field: str, lanes: set[str]) -> Job:
        while True:
            yield lambda: lanes <= self.done | self.waiting[field] and self.stock["exploders"]
            if not self.waiting[field]:
                return
            self.stock["exploders"] -= 1
            yield self.step(f"demolish {field}", 4)
            self.stock["exploders"] += 1
            self.waiting[field].clear()

    def lane(self, lane: str, field: str, around: list[str]) -> Job:
        boxes = self.declare("box", self.rng.randint(3, 5), f"{lane}-b")
        self.init += [f"(lane-of {lane} {field})", *(f"(follows {b} {a})" for a, b in pairwise(boxes))]
        for box in boxes:
            self.init.append(f"(box-of {box} {lane}) (overgrown {box})")
            self.goal.append(f"(swept {box})")
            takes = self.let(f"brush {box}", self.rng.randint(1, 4))
            yield from self.visit("mow", f"{box} {lane} {field}", lane, takes, self.flails)
        for box in boxes:
            yield from self.visit("sweep", f"{box} {lane} {field}", lane, 6, self.sappers)
            if self.rng.random() < 0.3:
                self.init.append(f"(mined {box})")
                self.goal.append(f"(not (mined {box}))")
                yield from self.take([lane], when=lambda: self.held.isdisjoint(around))
                yield from self.visit("lay-charge", f"{box} {lane} {field}", lane, 5, self.sappers)
                self.held.remove(lane)
                self.waiting[field].add(lane)
                yield lambda: lane not in self.waiting[field]
        self.done.add(lane)


class Seismic(Round):
    """The spread of nodes rolls along each line with its pair of vibrators. The lines share the nodes evenly."""

    AGENTS = "planter vibrator"

    def build(self, robots: int) -> None:
        lines = self.declare("line", robots // 4 - robots // 16)
        vibrators = self.declare("vibrator", 2 * len(lines))
        self.planters = self.declare("planter", robots - len(vibrators))
        pegs = {line: self.declare("peg", self.rng.randint(9, 13), f"{line}-p") for line in lines}
        xy = {p: (x, 3 * y) for y, line in enumerate(lines) for x, p in enumerate(pegs[line])}
        self.lay_out({(a, b): math.ceil(math.dist(xy[a], xy[b]) / 2) for a, b in permutations(xy, 2)}, self.planters)
        self.init += [f"(crosstalk {a} {b}) (crosstalk {b} {a})" for a, b in pairwise(lines)]
        self.goal.append(f"(>= (nodes) {self.let('nodes', 8 * len(lines))})")
        self.let("full-nodes", 0)
        self.let("docks", len(lines))
        for n, line in enumerate(lines):
            own, pair = pegs[line], vibrators[2 * n : 2 * n + 2]
            spreads = {p: own[max(0, x - 2) : x + 3] for x, p in enumerate(own)}
            self.place(pair, own[0])
            self.stock[line] = 8
            self.spawn(self.shoot(line, spreads, pair, lines[max(0, n - 1) : n + 2]))
            self.spawn(*(self.node(p, line, spreads[p]) for p in own))

    def shoot(self, line: str, spreads: dict[str, list[str]], pair: list[str], around: list[str]) -> Job:
        for peg, spread in spreads.items():
            crew = yield from self.call(peg, pair, pair)
            yield self.until(*(f"live {q}" for q in spread))
            yield from self.take([line], when=lambda: self.held.isdisjoint(around))
            yield from self.use(f"sweep {' '.join(crew)} {peg} {line}", 2, line, *crew)
            self.done.add(peg)

    def node(self, peg: str, line: str, spread: list[str]) -> Job:
        self.init += [f"(on-line {peg} {line}) (bare {peg})", *(f"(spread {peg} {q})" for q in spread)]
        self.goal.append(f"(recorded {peg})")
        takes = self.let(f"ground {peg}", self.rng.randint(2, 6))
        yield lambda: self.stock[line]
        self.stock[line] -= 1
        yield from self.visit("plant", peg, peg, takes, self.planters)
        self.done.add(f"live {peg}")
        yield self.until(*spread)
        yield from self.visit("lift", peg, peg, 2, self.planters)
        yield lambda: self.stock["docks"]
        self.stock["docks"] -= 1
        yield self.step("download", 3)
        self.stock.update(["docks", line])


class Groynes(Round):
    """Whatever fits into the ebb is done, the lowest piles first. Divers plank the bays that are under water."""

    AGENTS = "rig carpenter diver"

    def build(self, robots: int) -> None:
        self.rigs, self.divers = self.declare("rig", robots // 2), self.declare("diver", robots // 6)
        self.carpenters = self.declare("carpenter", robots - len(self.rigs) - len(self.divers))
        groynes = self.declare("groyne", robots // 2)
        self.lay_out(self.row(groynes, 3), self.rigs, self.carpenters, self.divers, predicate="by")
        self.init += [f"(ready {m})" for m in self.rigs + self.carpenters + self.divers]
        self.objects["band"] = list(DRY)
        self.ebbs = {
            b: [(TIDE * n + (TIDE - d) // 2, TIDE * n + (TIDE + d) // 2) for n in range(TIDES)] for b, d in DRY.items()
        }
        for band, ebbs in self.ebbs.items():
            self.init += [f"(at {begin} (dry {band})) (at {end} (not (dry {band})))" for begin, end in ebbs]
            # These only wake the jobs that wait for the tide.
            self.spawn(iter([begin + 0.02 for begin, _ in ebbs]))
        piles = {g: self.declare("pile", 7, f"{g}-p") for g in groynes}
        for root, *_ in piles.values():
            self.init.append(f"(planked {root})")
            self.done.add(f"planked {root}")
        for n in range(6, 0, -1):
            band = list(DRY)[(n - 1) // 2]
            self.spawn(*(self.pile(own[n], own[n - 1], g, band) for g, own in piles.items()))

    def slot(self, band: str, duration: int) -> float:
        """The first start that ends with a margin before the flood."""
        return next(t for begin, end in self.ebbs[band] if (t := max(self.now, begin + 0.01)) + duration + 0.2 < end)

    def fits(self, band: str, duration: int) -> bool:
        return self.slot(band, duration + 1) <= self.now

    def ashore(self, action: str, rest: str, groyne: str, band: str, duration: int, pool: list[str]) -> Job:
        (machine,) = yield from self.call(groyne, pool, when=lambda: self.fits(band, duration))
        yield self.slot(band, duration)
        yield from self.use(f"{action} {machine} {rest} {groyne} {band}", duration, machine)

    def pile(self, pile: str, before: str, groyne: str, band: str) -> Job:
        self.init.append(f"(stands {pile} {groyne} {band}) (seaward {pile} {before})")
        self.goal.append(f"(planked {pile})")
        takes, rotten = self.let(f"drive-time {pile}", self.rng.randint(4, 8)), self.rng.random() < 0.75
        self.init.append(f"({'rotten' if rotten else 'sound'} {pile})")
        if rotten:
            yield from self.ashore("draw", pile, groyne, band, 3, self.rigs)
            yield from self.ashore("drive", pile, groyne, band, takes, self.rigs)
        yield self.until(f"planked {before}")
        yield lambda: self.vacant(self.carpenters if self.fits(band, 6) else self.divers)
        if self.fits(band, 6):
            yield from self.ashore("plank", f"{pile} {before}", groyne, band, 6, self.carpenters)
        else:
            yield from self.visit("plank-wet", f"{pile} {before} {groyne} {band}", groyne, 15, self.divers)
        self.done.add(f"planked {pile}")
