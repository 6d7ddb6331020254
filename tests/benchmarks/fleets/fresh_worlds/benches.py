"""Worlds of a battery factory, a low-temperature laboratory and a plant breeder's glasshouse."""

from collections import Counter

from .plants import Job, Shift
from .world import GAP

POLLEN = 8  # how long it lives


class Formation(Shift):
    """Trays of cells are cycled on channels. Each bus imports energy while its buffer is low and trays are left."""

    AGENTS = "filler handler"

    def build(self, robots: int) -> None:
        self.handlers = self.declare("handler", robots // 3)
        self.fillers = self.declare("filler", robots - len(self.handlers))
        buses, channels = self.declare("bus", robots // 4), self.declare("channel", 5 * robots // 4)
        self.bus = {c: buses[n % len(buses)] for n, c in enumerate(channels)}
        self.current = {c: self.let(f"current {c}", self.rng.choice([4, 8])) for c in channels}
        self.channels = sorted(channels, key=lambda c: -self.current[c])
        self.init += [f"(available {r})" for r in self.handlers + self.fillers]
        self.init += [f"(vacant {c}) (wired {c} {b})" for c, b in self.bus.items()]
        trays = self.declare("tray", 2 * robots)
        cycles = {t: self.let(f"cycles-left {t}", self.rng.randint(1, 3)) for t in trays}
        self.charges = sum(cycles.values())
        self.spawn(*(self.tray(t, cycles[t]) for t in sorted(trays, key=lambda t: -cycles[t])))
        self.spawn(*map(self.rectifier, buses))

    def rectifier(self, bus: str) -> Job:
        self.init.append(f"(rectifier-off {bus})")
        self.let(stored := f"stored {bus}", 32)
        while self.charges:
            yield lambda: not self.charges or self.stock[stored] <= 40
            # A discharge that is just ending may fill the buffer, so it is waited for.
            if self.charges and self.stock[stored] <= 40:
                while any(self.now - 2 * GAP < end < self.now + 0.1 for end in self.counted):
                    yield self.now + 0.02
                if self.stock[stored] <= 40:
                    yield self.step(f"import {bus}", 4)
                    self.stock[stored] += 16

    def tray(self, tray: str, cycles: int) -> Job:
        self.init.append(f"(dry {tray})")
        self.goal.append(f"(sealed {tray})")
        capacity = self.let(f"capacity {tray}", self.rng.choice([16, 24, 32]))
        soak = self.let(f"soak-time {tray}", self.rng.randint(3, 8))
        yield from self.task("fill", tray, 4, self.fillers)
        yield self.step(f"soak {tray}", soak)
        robot, channel = yield from self.take(self.handlers, self.channels)
        yield from self.use(f"clamp {robot} {tray} {channel}", 3, robot)
        bus, takes = self.bus[channel], capacity / self.current[channel]
        for _ in range(cycles):
            yield lambda: self.stock[f"stored {bus}"] >= capacity
            self.stock[f"stored {bus}"] -= capacity
            self.charges -= 1
            yield self.step(f"charge {tray} {channel} {bus}", takes)
            self.counted.append(end := self.step(f"discharge {tray} {channel} {bus}", takes))
            yield end
            self.stock[f"stored {bus}"] += 3 * capacity // 4
        yield from self.task("unclamp", f"{tray} {channel}", 2, self.handlers)
        self.held.remove(channel)
        yield from self.task("degas", tray, 5, self.fillers)


class Cryostat(Shift):
    """Each fridge takes the next chips that its wiring allows. Qubits go together, to save condensing."""

    AGENTS = "bonder operator"

    def build(self, robots: int) -> None:
        self.bonders = self.declare("bonder", robots // 4)
        self.operators = self.declare("operator", robots - len(self.bonders))
        fridges, chips = self.declare("fridge", robots // 3), self.declare("chip", 3 * robots)
        self.qubits = {c for c in chips if self.rng.random() < 0.4}
        self.queue = sorted(chips, key=lambda c: c not in self.qubits)
        self.lines = {c: self.let(f"lines {c}", self.rng.randint(1, 4)) for c in chips}
        self.init += [f"(diced {c})" + f" (qubit {c})" * (c in self.qubits) for c in chips]
        self.goal += [f"(archived {c})" for c in chips]
        self.done: set[str] = set()
        self.goal.append(f"(>= (liquid) {self.let('liquid', 20 * len(fridges) + 20)})")
        self.let("gas", 0)
        self.liquefiers = self.declare("liquefier", robots // 8)
        self.spawn(*map(self.fridge, fridges), *map(self.bond, self.queue))

    def bond(self, chip: str) -> Job:
        yield from self.task("bond", chip, 1 + self.lines[chip], self.bonders)
        self.done.add(f"bonded {chip}")

    def liquefy(self) -> Job:
        yield from self.task("liquefy", "", 5, self.liquefiers)
        self.stock["liquid"] += 20

    def fridge(self, fridge: str) -> Job:
        self.init.append(f"(open {fridge})")
        coax = self.let(f"coax {fridge}", self.rng.choice([8, 12, 16]))
        self.let(f"boil-off {fridge}", 20 if coax == 8 else 40)
        self.let(f"analysers {fridge}", 2)
        while self.queue:
            load: list[str] = []
            for chip in list(self.queue):
                if sum(self.lines[c] for c in [*load, chip]) <= coax:
                    load.append(chip)
                    self.queue.remove(chip)
            yield from self.cycle(fridge, load)

    def cycle(self, fridge: str, load: list[str]) -> Job:
        helium = self.stock[f"boil-off {fridge}"]
        self.spawn(*(self.chip(c, fridge, load[0]) for c in load))
        yield lambda: all(f"inside {c}" in self.done for c in load)
        pair = yield from self.take(self.operators, self.operators)
        yield from self.use(f"close-cans {' '.join(pair)} {fridge}", 4, *pair)
        yield lambda: self.stock["liquid"] >= helium
        self.stock["liquid"] -= helium
        yield self.step(f"cool {fridge}", 10)
        self.done.add(f"cold {load[0]}")
        self.spawn(*(self.liquefy() for _ in range(helium // 20)))
        if self.qubits.intersection(load):
            yield self.step(f"condense {fridge}", 8)
            self.done.add(f"base {load[0]}")
        yield lambda: all(f"measured {c}" in self.done for c in load)
        yield self.step(f"warm {fridge}", 6)
        yield from self.task("open-cans", fridge, 2, self.operators)
        self.done.add(f"open {load[0]}")
        yield lambda: self.done.issuperset(load)

    def chip(self, chip: str, fridge: str, run: str) -> Job:
        takes, analysers = self.let(f"scan-time {chip}", self.rng.randint(4, 10)), f"analysers {fridge}"
        yield lambda: f"bonded {chip}" in self.done
        yield from self.task("mount", f"{chip} {fridge}", 3, self.operators)
        self.done.add(f"inside {chip}")
        stage = f"{'base' if chip in self.qubits else 'cold'} {run}"
        (robot,) = yield from self.take(self.operators, when=lambda: stage in self.done and self.stock[analysers])
        self.stock[analysers] -= 1
        yield from self.use(f"measure {robot} {chip} {fridge}", takes, robot)
        self.stock[analysers] += 1
        self.done.add(f"measured {chip}")
        yield lambda: f"open {run}" in self.done
        yield from self.task("unmount", f"{chip} {fridge}", 1, self.operators + self.bonders)
        self.done.add(chip)


class Breeding(Shift):
    """Three generations of crosses. Each waits for its parents to flower, and shares pollen that is still alive."""

    AGENTS = "pollinator grower"

    def build(self, robots: int) -> None:
        self.growers = self.declare("grower", robots // 3)
        self.pollinators = self.declare("pollinator", robots - len(self.growers))
        self.init += [f"(free {b})" for b in self.growers + self.pollinators]
        self.init += [f"(clean_brush {b})" for b in self.pollinators]
        self.let("growth_chambers", robots // 2)
        parents = self.declare("line", robots // 2, "founder")
        self.flowering = set(parents)
        self.init += [f"(flowering {p})" for p in parents]
        self.brush: dict[str, str] = {}
        pedigree: dict[str, list[str]] = {}
        for generation in (1, 2, 3):
            children = self.declare("line", 5 * robots // 6, f"g{generation}-")
            pedigree |= {c: self.rng.sample(parents, 2) for c in children}
            parents = children
        uses = Counter(p for pair in pedigree.values() for p in pair)
        for line in self.objects["line"]:
            self.let(f"trusses {line}", uses[line] + 1)
        self.goal += [f"(seed {c})" for c in pedigree if not uses[c]]
        self.spawn(*(self.cross(c, mother, father, uses[c] > 0) for c, (mother, father) in pedigree.items()))

    def pollinate(self, child: str, mother: str, father: str) -> Job:
        yield lambda: father in self.flowering and father not in self.held and self.vacant(self.pollinators)
        robot, _ = yield from self.take(sorted(self.pollinators, key=lambda b: self.brush.get(b) != father), [father])
        if self.brush.get(robot, father) != father:
            yield self.step(f"sterilise {robot} {self.brush.pop(robot)}", 2)
        if self.free[father] < self.now + 3.5:
            yield self.step(f"pick {robot} {father}", 2)
            yield self.free[father]
            self.free[father] = self.step(f"dehisce {father}", POLLEN)
            yield self.now + GAP
        self.held.remove(father)
        if robot not in self.brush:
            self.brush[robot] = father
            yield self.step(f"dip {robot} {father}", 1)
        yield from self.use(f"pollinate {robot} {child} {mother} {father}", 2, robot)

    def cross(self, child: str, mother: str, father: str, parent: bool) -> Job:
        self.init.append(f"(pedigree {child} {mother} {father})")
        takes = self.let(f"days_to_ripen {child}", self.rng.randint(4, 9))
        yield lambda: mother in self.flowering
        yield from self.task("emasculate", f"{child} {mother} {father}", 3, self.pollinators)
        yield from self.pollinate(child, mother, father)
        yield self.step(f"ripen {child}", takes)
        yield from self.task("extract", child, 3, self.growers)
        if parent:
            yield lambda: self.stock["growth_chambers"]
            self.stock["growth_chambers"] -= 1
            yield from self.task("sow", child, 2, self.growers)
            yield self.step(f"grow {child}", 7)
            self.stock["growth_chambers"] += 1
            self.flowering.add(child)
