"""Worlds of a laboratory, a press shop, a building site and a power grid."""

import math
from collections import Counter, defaultdict
from collections.abc import Callable, Generator, Iterable, Iterator
from dataclasses import dataclass

from .world import World


class Dispatched(World):
    """What the references here need besides: waiting for a state, and travel over open ground."""

    def until(self, ready: Callable[[], object], time: float) -> Generator[float, None, float]:
        while not ready():
            yield (time := time + 0.25)
        return time

    def fetch(self, action: str, robots: Iterable[str], to: str, time: float, many: int = 1) -> list[str]:
        """Sends those that can start first over open ground, and of equals the nearest."""
        takes = {robot: self.direct_time(robot, to) for robot in robots}
        ranked = sorted(takes, key=lambda r: (max(time, self.free[r] + takes[r]), takes[r]))
        for robot in ranked[:many]:
            if (here := self.at[robot]) != to:
                self.do(f"{action} {robot} {here} {to}", takes[robot], robot)
                self.at[robot] = to
        return ranked[:many]


class Assay(Dispatched):
    """Plates get their reagents in any order, are spun in balanced pairs, incubated and measured."""

    AGENTS = "pipettor handler"

    def build(self, robots: int) -> None:
        self.handlers = self.declare("handler", robots // 3)
        pipettors = self.declare("pipettor", robots - len(self.handlers))
        reagents = self.declare("reagent", 4 + robots // 8)
        self.primed = {r: self.rng.choice(reagents) for r in pipettors}
        self.tips = {r: self.let(f"tips {r}", 36) for r in pipettors}
        self.centrifuges = self.declare("centrifuge", robots // 8)
        self.heat = {h: self.let(f"temperature {h}", 21) for h in self.declare("heater", robots // 2)}
        self.reads = {d: self.let(f"reads-since-calibration {d}", 0) for d in self.declare("reader", robots // 4)}
        self.init += [f"(primed {r} {g})" for r, g in self.primed.items()]
        self.single: dict[int, str] = {}
        self.spun: dict[str, float] = {}
        plates = self.declare("plate", 2 * robots)
        sizes = 2 * self.rng.choices([4, 8, 12], k=robots)
        jobs = []
        for plate, columns in zip(plates, sizes, strict=True):
            lacks = self.rng.sample(reagents, self.rng.randint(2, 3))
            self.init += [f"(lacks {plate} {g})" for g in lacks]
            self.goal.append(f"(measured {plate})")
            setpoint = self.let(f"setpoint {plate}", self.rng.choice([37, 57, 65]))
            jobs.append(self.plate(plate, lacks, self.let(f"columns {plate}", columns), setpoint))
        # Enough plates under way to keep the pipettors busy while others incubate.
        self.interleave(jobs, 3 * robots // 2)

    def dispense(self, plate: str, lacks: list[str], columns: int) -> float:
        def start(choice: tuple[str, str]) -> tuple[float, bool]:
            flush = self.primed[choice[0]] != choice[1]
            return max(self.free[plate], self.free[choice[0]] + 5 * flush), flush

        robot, reagent = min(((r, g) for r in self.primed for g in lacks), key=start)
        if self.primed[robot] != reagent:
            self.do(f"flush {robot} {self.primed[robot]} {reagent}", 5, robot)
            self.primed[robot] = reagent
        if self.tips[robot] < columns:
            handler = self.first_free(self.handlers)
            self.do(f"restock {handler} {robot}", 2, handler, robot)
            self.tips[robot] = 36
        self.tips[robot] -= columns
        lacks.remove(reagent)
        return self.do(f"dispense {robot} {plate} {reagent}", 1 + columns / 2, robot, plate)

    def plate(self, plate: str, lacks: list[str], columns: int, setpoint: int) -> Iterator[float]:
        while lacks:
            yield self.dispense(plate, lacks, columns)
        handler = self.first_free(self.handlers)
        yield self.do(f"seal {handler} {plate}", 2, handler, plate)
        if mate := self.single.pop(columns, None):
            rotor = self.first_free(self.centrifuges)
            self.spun[plate] = self.spun[mate] = self.do(f"spin {rotor} {plate} {mate}", 5, rotor, plate, mate)
        else:
            self.single[columns] = plate
            yield from self.until(lambda: plate in self.spun, self.free[plate])
        yield self.spun[plate]
        ramp = {h: max((setpoint - now) / 8, (now - setpoint) / 4) for h, now in self.heat.items()}
        heater = min(ramp, key=lambda h: (max(self.free[plate], self.free[h] + ramp[h]), ramp[h]))
        if ramp[heater]:
            self.do(f"{'warm' if self.heat[heater] < setpoint else 'cool'} {heater} {plate}", ramp[heater], heater)
            self.heat[heater] = setpoint
        yield self.do(f"incubate {heater} {plate}", 10, heater, plate)
        handler, reader = self.first_free(self.handlers), self.first_free(self.reads)
        if self.reads[reader] == 4:
            self.do(f"calibrate {handler} {reader}", 4, handler, reader)
        self.reads[reader] = self.reads[reader] % 4 + 1
        self.do(f"measure {handler} {reader} {plate}", 3, handler, reader, plate)


class Stamping(Dispatched):
    """Presses stamp panels in lots, which are welded to assemblies and these to products. Only totals count."""

    AGENTS = "setter welder"

    def build(self, robots: int) -> None:
        self.setters = self.declare("setter", robots // 4)
        self.welders = self.declare("welder", robots - len(self.setters))
        presses, panels = self.declare("press", robots // 3), self.declare("panel", 2 * robots // 3)
        assemblies, products = self.declare("assembly", robots // 2), self.declare("product", robots // 3)
        self.stock = {item: self.let(f"stock {item}", 0) for item in [*panels, *assemblies, *products]}
        self.lot = {p: self.let(f"lot {p}", self.rng.randint(3, 5)) for p in panels}
        self.strip = {p: self.let(f"strip {p}", self.rng.randint(2, 5)) for p in panels}
        self.takes = {item: self.let(f"weld-time {item}", self.rng.randint(8, 14)) for item in [*assemblies, *products]}
        self.parts = {a: self.rng.sample(panels, 2) for a in assemblies}
        self.parts |= {o: self.rng.sample(assemblies, 2) for o in products}
        self.init += [f"(welded-from {a} {' '.join(self.parts[a])})" for a in assemblies]
        self.init += [f"(built-from {o} {' '.join(self.parts[o])})" for o in products]
        self.init += [f"(available {r})" for r in [*self.setters, *self.welders]]
        self.init += [f"(jig-free {o})" for o in products] + [f"(stopped {m})" for m in presses]
        self.init += [f"(die-in {m} {p})" for m, p in zip(presses, panels, strict=False)]
        self.init += [f"(die-racked {p})" for p in panels[len(presses) :]]
        orders = [o for o in products for _ in range(self.rng.randint(3, 5))]
        self.goal += [f"(>= (stock {o}) {amount})" for o, amount in Counter(orders).items()]
        welds = [a for o in orders for a in self.parts[o]]
        self.demand = Counter(p for a in welds for p in self.parts[a])
        self.queue = [p for p in self.demand if p not in panels[: len(presses)]]
        jobs = [self.press(m, p) for m, p in zip(presses, panels, strict=False)]
        jobs += [self.join("marry", o, 2) for o in orders] + [self.join("weld", a, 1) for a in welds]
        self.interleave(jobs, len(jobs))

    def press(self, press: str, die: str) -> Iterator[float]:
        coil = self.let(f"coil {press}", 40)
        while True:
            for _ in range(math.ceil(self.demand[die] / self.lot[die])):
                if coil < self.lot[die] * self.strip[die]:
                    setter, coil = self.first_free(self.setters), 40
                    self.do(f"thread-coil {setter} {press}", 4, setter, press)
                coil -= self.lot[die] * self.strip[die]
                yield self.count(f"stamp {press} {die}", self.lot[die], press)
                self.stock[die] += self.lot[die]
            if not self.queue:
                return
            old, die = die, self.queue.pop(0)
            pair = sorted(self.setters, key=lambda r: self.free[r])[:2]
            yield self.do(f"change-die {' '.join(pair)} {press} {old} {die}", 8, *pair, press)

    def join(self, action: str, item: str, many: int) -> Iterator[float]:
        jig = [item] * (action == "marry")
        time = 0.0
        while True:
            crew = [r for r in self.welders if self.free[r] <= time][:many]
            if len(crew) == many and self.free[item] <= time and all(self.stock[p] for p in self.parts[item]):
                break
            yield (time := time + 0.25)
        for part in self.parts[item]:
            self.stock[part] -= 1
        step = " ".join([action, *crew, item, *self.parts[item]])
        yield self.count(step, self.takes[item], *crew, *jig, after=time)
        self.stock[item] += 1


@dataclass
class Batch:
    mixer: str
    mortar: str
    start: float
    litres: int = 100


class Masonry(Dispatched):
    """Panels in bond rest on those below, with mortar from batches that expire. Three robots hoist a lintel."""

    AGENTS = "mason labourer"

    def build(self, robots: int) -> None:
        self.labourers = self.declare("labourer", robots // 4)
        masons = self.declare("mason", robots - len(self.labourers))
        self.pace = {r: self.let(f"pace {r}", self.rng.choice([5, 8])) for r in masons}
        walls, mortars = self.declare("wall", robots // 3), self.declare("mortar", 2)
        self.mixers = self.declare("mixer", robots // 2)
        self.open_ground(walls, 2 * math.sqrt(robots), "walk-time")
        self.place(masons, walls[0], "stands-at")
        self.init += [f"(idle {r})" for r in [*masons, *self.labourers]] + [f"(clean {m})" for m in self.mixers]
        self.goal += [f"(clean {m})" for m in self.mixers]
        self.batches: list[Batch] = []
        self.built: set[str] = set()
        jobs = []
        for wall in walls:
            mortar, width = self.rng.choice(mortars), self.rng.randint(3, 4)
            self.init.append(f"(specified {wall} {mortar})")
            below: list[str] = []
            for course in range(3):
                row = []
                for n in range(width - course % 2):
                    kind = "lintel" if (course, n) == (1, 0) else "panel"
                    row.append(element := f"{wall}-{kind}{course + 1}-{n + 1}")
                    self.objects.setdefault(kind, []).append(element)
                    supports = below[n : n + 2] if course % 2 else below[max(0, n - 1) : n + 1]
                    self.init += [f"(part-of {element} {wall})", *(f"(rests-on {element} {e})" for e in supports)]
                    self.goal.append(f"(built {element})")
                    bricks = self.let(f"bricks {element}", self.rng.choice([40, 60, 80])) if kind == "panel" else 0
                    jobs.append(self.element(element, wall, mortar, bricks, supports))
                below = row
        self.interleave(jobs, len(jobs))
        for mixer in sorted({batch.mixer for batch in self.batches}, key=lambda m: (self.free[m], m)):
            self.tend("rinse", mixer, 2)

    def tend(self, action: str, mixer: str, duration: int, *more: str) -> None:
        labourer = self.first_free(self.labourers)
        self.do(" ".join([action, labourer, mixer, *more]), duration, labourer, mixer)

    def mix(self, mortar: str, time: float) -> Batch:
        mixer = self.first_free(self.mixers)
        if any(batch.mixer == mixer for batch in self.batches):
            self.tend("rinse", mixer, 2)
        self.tend("charge", mixer, 3, mortar)
        self.batches.append(Batch(mixer, mortar, self.do(f"churn {mixer} {mortar}", 24, mixer, after=time) - 24))
        return self.batches[-1]

    def element(self, element: str, wall: str, mortar: str, bricks: int, supports: list[str]) -> Iterator[float]:
        time = yield from self.until(lambda: self.built.issuperset(supports), 0)
        crew = self.fetch("walk", self.pace, wall, time, 1 if bricks else 2)
        if bricks:
            time, takes = max(time, self.free[crew[0]]), bricks / self.pace[crew[0]]
            # The margin is for the shifts that `count` makes.
            fresh = (b for b in self.batches if b.mortar == mortar and time + takes < b.start + 23.8)
            batch = next((b for b in fresh if b.litres >= bricks // 2), None) or self.mix(mortar, time)
            batch.litres -= bricks // 2
            step = f"lay {crew[0]} {element} {wall} {batch.mixer} {mortar}"
            yield self.count(step, takes, *crew, after=max(time, batch.start))
        else:
            crew.append(self.first_free(self.labourers))
            yield self.count(f"hoist {' '.join(crew)} {element} {wall}", 5, *crew, after=time)
        self.built.add(element)


class Outage(Dispatched):
    """Feeders are isolated and earthed for repairs, as far as backups and reserves allow, or are serviced live."""

    AGENTS = "switcher liner"

    def build(self, robots: int) -> None:
        self.switchers = self.declare("switcher", robots // 4)
        self.liners = self.declare("liner", robots - len(self.switchers))
        self.insulated = self.liners[: robots // 4]
        stations, feeders = self.declare("substation", robots // 4), self.declare("feeder", robots)
        self.open_ground([*stations, *feeders], 3 * math.sqrt(robots), "drive-time")
        self.place([*self.switchers, *self.liners], stations[0], "located")
        self.init += [f"(insulated {r})" for r in self.insulated]
        supplier = {f: min(stations, key=self.roads[f].__getitem__) for f in feeders}
        self.reserve = {s: self.let(f"reserve {s}", max(6, 2 * list(supplier.values()).count(s))) for s in stations}
        self.backups: dict[str, set[str]] = defaultdict(set)
        self.out: set[str] = set()
        for feeder in feeders:
            other = min((f for f in feeders if f != feeder), key=self.roads[feeder].__getitem__)
            self.backups[feeder].add(other)
            self.backups[other].add(feeder)
        self.init += [f"(backs-up {g} {f})" for f in feeders for g in sorted(self.backups[f])]
        self.interleave([self.feeder(f, supplier[f]) for f in feeders], len(feeders))

    def attend(self, action: str, robots: list[str], site: str, rest: str, takes: int, time: float) -> float:
        crew = self.fetch("drive", robots, site, time, 2 if action == "replace" else 1)
        return self.count(" ".join([action, *crew, rest]), takes, *crew, after=time)

    def feeder(self, feeder: str, station: str) -> Iterator[float]:
        demand = self.let(f"demand {feeder}", self.rng.randint(2, 5))
        assets = self.declare("asset", self.rng.randint(2, 4), f"{feeder}-asset")
        effort = {a: self.let(f"effort {a}", self.rng.randint(6, 14)) for a in assets}
        broken = [a for a in assets if self.rng.random() < 0.3]
        self.init += [f"(supplies {station} {feeder})", f"(live {feeder})", *(f"(on {a} {feeder})" for a in assets)]
        self.init += [f"({'broken' if a in broken else 'worn'} {a})" for a in assets]
        self.goal += [f"(live {feeder})", *(f"(sound {a})" for a in assets)]
        time = 0.0
        while self.reserve[station] < demand or self.out & self.backups[feeder]:
            yield (time := time + 0.25)
            if not broken and (idle := [r for r in self.insulated if self.free[r] <= time]):
                asset = assets.pop()
                self.attend("service-live", idle, feeder, f"{asset} {feeder}", 2 * effort[asset], time)
                if not assets:
                    return
        self.out.add(feeder)
        self.reserve[station] -= demand
        yield (time := self.attend("isolate", self.switchers, station, f"{feeder} {station}", 2, time))
        yield (time := self.attend("earth", self.liners, feeder, feeder, 3, time))
        ends = [
            self.attend("replace" if a in broken else "service", self.liners, feeder, f"{a} {feeder}", effort[a], time)
            for a in sorted(assets, key=lambda a: (a not in broken, -effort[a]))
        ]
        # Booked at once: the crew would be sent elsewhere while the feeder keeps its backups waiting.
        yield (time := self.attend("unearth", self.liners, feeder, feeder, 2, max(ends)))
        yield self.attend("restore", self.switchers, station, f"{feeder} {station}", 2, time)
        self.out.remove(feeder)
        self.reserve[station] += demand
