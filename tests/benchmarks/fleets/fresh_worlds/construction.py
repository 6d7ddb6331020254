"""Worlds in which several trades work on each place in turn."""

from collections.abc import Iterator
from itertools import pairwise

from .world import GAP, World


class Paving(World):
    """Pavers lay asphalt and rollers compact it. A batch is hot for 30, so a section cannot wait for its roller for long."""

    AGENTS = "paver roller"

    def build(self, robots: int) -> None:
        pavers = self.declare("paver", robots // 2)
        rollers = self.declare("roller", robots - len(pavers))
        sections = self.site("section", 2 * robots, "s")
        for machine in pavers + rollers:
            self.place([machine], self.rng.choice(sections))
        area = {s: self.rng.randint(6, 12) for s in sections}
        self.init += [f"(ordered {s}) (= (area {s}) {n})" for s, n in area.items()]
        self.goal += [f"(compacted {s})" for s in sections]
        while area:
            paver = self.first_free(pavers)
            section = self.nearest(paver, area)
            self.go("move", paver, section)
            roller, takes = self.send("move", rollers, section), area.pop(section)
            start = max(self.free[paver], self.free[roller] - 20)
            self.do(f"cool-down {section}", 30, after=start)
            laid = self.do(f"lay {paver} {section}", takes, paver, after=start + GAP)
            self.do(f"compact {roller} {section}", 9, roller, after=laid)


class Concrete(World):
    """Each slab is formed, poured from several mixers through a pump, floated, cured and stripped."""

    AGENTS = "carpenter pump mixer"

    def build(self, robots: int) -> None:
        self.carpenters, self.pumps = (self.declare("carpenter", robots // 4), self.declare("pump", robots // 4))
        mixers = self.declare("mixer", robots - 2 * (robots // 4))
        self.plant, *slabs = self.site("site", robots + 1)
        self.size = {mixer: self.rng.choice([6, 8]) for mixer in mixers}
        volume = {slab: self.rng.randint(10, 22) for slab in slabs}
        self.place(self.carpenters + self.pumps + mixers, self.plant)
        self.init += [f"(plant {self.plant}) (chute-free)", *(f"(mobile {machine})" for machine in self.at)]
        self.init += [f"(= (drum {m}) 0) (= (drum-size {m}) {n})" for m, n in self.size.items()]
        self.init += [f"(= (poured {s}) 0) (= (volume {s}) {n})" for s, n in volume.items()]
        self.goal += [f"(cured {s}) (not (formed {s}))" for s in slabs]
        self.interleave([self.slab(slab, amount) for slab, amount in volume.items()], 2 * len(self.pumps))

    def slab(self, slab: str, missing: int) -> Iterator[float]:
        time = self.work("form", self.carpenters, slab, 8, 0)
        while not self.pumps:
            yield (time := time + 1)
        pump = self.send("move", self.pumps, slab)
        self.pumps.remove(pump)
        self.do(f"unfold {pump} {slab}", 4, pump)
        while missing > 0:
            mixer = self.send("move", self.size, self.plant)
            self.do(f"batch {mixer} {self.plant}", 1, mixer, "chute")
            self.go("move", mixer, slab)
            time = self.do(f"pour {mixer} {pump} {slab}", 4, mixer, pump, after=time)
            missing -= self.size[mixer]
        self.do(f"fold {pump} {slab}", 3, pump)
        yield time
        self.pumps.append(pump)
        time = self.work("float", self.carpenters, slab, 5, time)
        yield (time := self.do(f"cure {slab}", 15, after=time))
        self.work("strip", self.carpenters, slab, 3, time)


class Hull(World):
    """Each bay of a hull is blasted, painted twice and inspected from a scaffold. There are few scaffolds."""

    AGENTS = "rigger blaster painter"

    def build(self, robots: int) -> None:
        self.riggers, self.blasters = (self.declare("rigger", robots // 4), self.declare("blaster", robots // 4))
        self.paint = dict.fromkeys(self.declare("painter", robots - 2 * (robots // 4)), 6)
        self.store, *bays = self.site("bay", 3 * robots // 2 + 1)
        self.place([*self.riggers, *self.blasters, *self.paint], self.store)
        self.init += [f"(store {self.store}) (= (kits) {robots})", *(f"(= (paint {p}) 6)" for p in self.paint)]
        self.goal += [f"(passed {bay}) (not (staged {bay}))" for bay in bays]
        self.kits = [0.0] * robots
        self.interleave([self.bay(bay) for bay in bays], robots)

    def spray(self, action: str, bay: str, duration: int, amount: int, after: float) -> float:
        painter = self.first_to_arrive(self.paint, bay)
        if self.paint[painter] < amount:
            self.work("refill", [painter], self.store, 3, 0)
            self.paint[painter] = 6
        self.paint[painter] -= amount
        return self.work(action, [painter], bay, duration, after)

    def rig(self, action: str, bay: str, duration: int, after: float) -> float:
        rigger = self.send("move", self.riggers, bay)
        # The default for `apart` would give another reference than that of the stored results.
        return self.count(f"{action} {rigger} {bay}", duration, rigger, after=after, apart=GAP)

    def bay(self, bay: str) -> Iterator[float]:
        yield (time := self.rig("erect", bay, 6, self.kits.pop(0)))
        yield (time := self.work("blast", self.blasters, bay, 9, time))
        yield (time := self.do(f"air {bay}", 12, after=self.spray("prime", bay, 5, 1, time)))
        yield (time := self.spray("coat", bay, 7, 2, time))
        yield (time := self.work("inspect", self.blasters, bay, 2, time))
        self.kits.append(self.rig("strike", bay, 4, time))


class Turbines(World):
    """A crane and two fitters stack the segments of each turbine. The crane is rigged for that, and cannot move so."""

    AGENTS = "crane fitter"

    def build(self, robots: int) -> None:
        cranes = self.declare("crane", robots // 4)
        fitters = self.declare("fitter", robots - len(cranes))
        yard, *pads = self.site("pad", 3 * len(cranes) + 1)
        levels = self.declare("level", 4)
        self.place(cranes + fitters, yard)
        self.init += [f"(top {levels[-1]})", *(f"(mobile {unit})" for unit in self.at)]
        self.init += [f"(above {upper} {lower})" for lower, upper in pairwise(levels)]
        self.init += [f"(height {pad} {levels[0]}) (bolted {pad})" for pad in pads]
        self.goal += [f"(live {pad})" for pad in pads]
        while pads:
            crane = self.first_free(cranes)
            pad = self.nearest(crane, pads)
            pads.remove(pad)
            self.go("move", crane, pad)
            first, second = self.send_pair(fitters, pad)
            self.do(f"rig {crane} {first} {pad}", 8, crane, first)
            for lower, upper in pairwise(levels):
                self.do(f"lift {crane} {first} {second} {pad} {lower} {upper}", 6, crane, first, second)
                self.do(f"bolt {first} {pad}", 4, first)
            self.do(f"commission {first} {pad} {levels[-1]}", 10, first)
            if len(pads) >= len(cranes):
                self.do(f"derig {crane} {pad}", 5, crane)
            else:
                cranes.remove(crane)


class Pipeline(World):
    """Two booms lower each pipe into its trench, a digger bails it out while it is welded, and it is filled in."""

    AGENTS = "digger boom welder"

    def build(self, robots: int) -> None:
        self.booms, self.welders = (self.declare("boom", robots // 4), self.declare("welder", robots // 4))
        self.diggers = self.declare("digger", robots - 2 * (robots // 4))
        joints = self.declare("joint", 3 * robots // 2 + 1)
        for before, joint in pairwise(joints):
            self.connect(before, joint, 1, "road", "road-time")
            self.init.append(f"(follows {joint} {before})")
            self.goal.append(f"(welded {joint}) (not (dug {joint}))")
        self.init.append(f"(laid {joints[0]})")
        self.place(self.booms + self.welders + self.diggers, joints[0])
        self.laid = {joints[0]: 0.0}
        self.interleave([self.joint(*pair) for pair in pairwise(joints)], robots)

    def joint(self, before: str, joint: str) -> Iterator[float]:
        yield (time := self.work("dig", self.diggers, joint, 6, 0))
        first, second = self.send_pair(self.booms, joint)
        self.laid[joint] = time = self.do(f"lower {first} {second} {joint}", 5, first, second, after=time)
        yield time
        while before not in self.laid:
            yield (time := time + 1)
        welder, digger = (self.send("move", self.welders, joint), self.send("move", self.diggers, joint))
        start = max(time, self.laid[before], self.free[welder], self.free[digger])
        self.do(f"bail {digger} {joint}", 9, digger, after=start)
        self.do(f"weld {welder} {joint} {before}", 8, welder, after=start + GAP)
        self.do(f"backfill {digger} {joint}", 4, digger)
