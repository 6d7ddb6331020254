"""Worlds of a bridge, a factory floor, a lunar base and a reactor that is taken apart."""

import math
from collections import Counter, deque
from collections.abc import Generator
from itertools import pairwise, permutations

from .plants import Job, Shift, Wait

LIMIT = 30  # of the difference between a pier's arms
TOLERANCE = 150  # of a cutter's electronics


class Cantilever(Shift):
    """Both arms of each pier grow in balance, with water as a counterweight, until neighbours meet."""

    AGENTS = "crane fitter"

    def build(self, robots: int) -> None:
        self.cranes = self.declare("crane", robots // 4)
        self.fitters = self.declare("fitter", robots - len(self.cranes))
        piers = self.declare("pier", 3 * robots // 8)
        for (m, a), (n, b) in permutations(enumerate(piers), 2):
            self.roads[a][b] = self.let(f"ferry-time {a} {b}", 1 + abs(m - n))
        self.distribute(piers, self.cranes, self.fitters)
        self.let("limit", LIMIT)
        self.joints: dict[str, list[str]] = {}
        for pier in piers:
            west, east = self.declare("arm", 2, f"{pier}-arm")
            self.init += [f"(arms {pier} {west} {east}) (arms {pier} {east} {west}) (steady {pier})"]
            length = self.rng.randint(3, 5)
            for arm in (west, east):
                root, *joints = self.joints[arm] = self.declare("joint", length + 1, f"{arm}-j")
                self.init += [f"(tip {arm} {root}) (stressed {root}) (ends {arm} {joints[-1]})"]
                self.init += [f"(extends {j} {before})" for before, j in pairwise(self.joints[arm])]
                self.goal += [f"(stressed {joints[-1]})", f"(<= (ballast {arm}) 0)"]
                self.done.add(root)
                self.let(f"moment {arm}", self.let(f"ballast {arm}", 0))
                for lever, joint in enumerate(joints, 1):
                    self.let(f"adds {joint}", lever * self.rng.randint(9, 11))
        self.spawn(*(self.pier(p) for p in sorted(piers, key=lambda p: -len(self.joints[f"{p}-arm1"]))))
        self.spawn(*(self.stitch(p, q) for p, q in pairwise(piers)))

    def gang(self, action: str, pier: str, rest: str, duration: float, *pools: list[str]) -> Job:
        crew = yield from self.take_nearest(pier, *pools)
        away = [(r, self.at[r]) for r in crew if self.at[r] != pier]
        yield max([self.now, *(self.step(f"ferry {r} {here} {pier}", self.roads[here][pier]) for r, here in away)])
        self.at.update(dict.fromkeys(crew, pier))
        yield from self.use(f"{action} {' '.join(crew)} {pier} {rest}", duration, *crew)

    def pump(self, pier: str, arm: str, other: str, amount: int) -> Job:
        if amount:
            self.stock.update({f"ballast {arm}": amount, f"moment {arm}": amount})
            yield self.step(f"{'flood' if amount > 0 else 'drain'} {pier} {arm} {other}", abs(amount) / 4)

    def pier(self, pier: str) -> Job:
        arms = [f"{pier}-arm1", f"{pier}-arm2"]
        for n in range(1, len(self.joints[arms[0]])):
            for arm, other in permutations(arms):
                yield from self.hang(pier, arm, other, *self.joints[arm][n - 1 : n + 1])
        for arm, other in permutations(arms):
            yield from self.pump(pier, arm, other, -self.stock[f"ballast {arm}"])
        self.done.add(pier)

    def hang(self, pier: str, arm: str, other: str, before: str, joint: str) -> Job:
        adds = self.stock[f"adds {joint}"]
        excess = max(0, self.stock[f"moment {arm}"] + adds - self.stock[f"moment {other}"] - LIMIT)
        own = min(excess, self.stock[f"ballast {arm}"])
        yield from self.pump(pier, arm, other, -own)
        yield from self.pump(pier, other, arm, excess - own)
        yield self.after(before)
        yield from self.gang("hang", pier, f"{arm} {other} {before} {joint}", 4, self.cranes, *[self.fitters] * 2)
        self.stock[f"moment {arm}"] += adds
        self.spawn(self.stress(pier, arm, other, joint))

    def stress(self, pier: str, arm: str, other: str, joint: str) -> Job:
        yield self.step(f"cure {joint}", 3)
        yield from self.gang("stress", pier, f"{arm} {other} {joint}", 5, self.fitters)
        self.done.add(joint)

    def stitch(self, pier: str, neighbour: str) -> Job:
        a, b = f"{pier}-arm2", f"{neighbour}-arm1"
        j, k = self.joints[a][-1], self.joints[b][-1]
        self.init.append(f"(gap {pier} {j} {k})")
        self.goal.append(f"(closed {j} {k})")
        yield self.after(pier, neighbour, j, k)
        yield from self.gang("stitch", pier, f"{a} {b} {j} {k}", 6, self.fitters, self.fitters)


class Flooring(Shift):
    """A hall is ground and coated from the back towards its doors, so that nobody is shut in."""

    AGENTS = "grinder coater"

    def build(self, robots: int) -> None:
        grinders, coaters = self.declare("grinder", robots // 2), self.declare("coater", robots - robots // 2)
        width = robots // 2
        self.yards = self.declare("yard", width)
        pillars = {(x, y) for x in range(1, width, 2) for y in (2, 4) if self.rng.random() < 0.5}
        grid = {(x, y): f"bay{x}-{y}" for x in range(width) for y in range(1, 7) if (x, y) not in pillars}
        bays = self.objects["bay"] = list(grid.values())
        grid |= {(x, 0): yard for x, yard in enumerate(self.yards)}
        for (x, y), area in grid.items():
            for there in [(x + 1, y)] + [(x, y + 1)] * (y > 0 or x % 4 == 1):
                if there in grid:
                    self.connect(area, grid[there], 1, "adjoins")
        for n, robot in enumerate(grinders + coaters):
            self.place([robot], self.yards[n % width], "on")
        self.crowd = Counter(self.at.values())
        self.init += [f"(= (occupants {a}) {self.crowd[a]})" for a in grid.values()] + [f"(rough {b})" for b in bays]
        self.goal += [f"(coated {b})" for b in bays] + [f"(signed-out {r})" for r in grinders + coaters]
        self.takes = {b: self.let(f"grind-time {b}", self.rng.randint(2, 9)) for b in bays}
        self.wet: set[str] = set()
        self.depth = self.distances(self.yards)
        self.exit = {b: min(self.roads[b], key=self.depth.__getitem__) for b in bays}
        self.unground, self.uncoated, self.rough = list(bays), list(bays), set(bays)
        self.ready: list[str] = []
        self.spawn(*map(self.grinder, grinders), *map(self.coater, coaters))

    def distances(self, origins: list[str]) -> dict[str, int]:
        far, queue = dict.fromkeys(origins, 0), deque(origins)
        while queue:
            for there in self.roads[here := queue.popleft()]:
                if there not in far and there not in self.wet:
                    far[there] = far[here] + 1
                    queue.append(there)
        return far

    def roll(self, robot: str, goals: list[str]) -> Job:
        while (here := self.at[robot]) not in goals:
            far = self.distances(goals)
            there = self.at[robot] = min(self.roads[here], key=lambda a: far.get(a, math.inf))
            self.crowd[there] += 1
            yield self.step(f"roll {robot} {here} {there}", 1)
            self.crowd[here] -= 1

    def choose(self, robot: str, bays: list[str]) -> str:
        far = self.distances([self.at[robot]])
        bays.remove(bay := min(bays, key=lambda b: far[b] - 2 * self.depth[b]))
        return bay

    def release(self) -> None:
        """A bay may be coated once it is nobody's way out."""
        for bay in list(self.uncoated):
            around = self.roads[bay]
            if self.rough.isdisjoint([bay, *around]) and all(n in self.wet for n in around if self.exit.get(n) == bay):
                self.uncoated.remove(bay)
                self.ready.append(bay)

    def leave(self, robot: str) -> Job:
        yield from self.roll(robot, self.yards)
        yield self.step(f"sign-out {robot} {self.at[robot]}", 1)

    def grinder(self, robot: str) -> Job:
        while self.unground:
            yield from self.roll(robot, [bay := self.choose(robot, self.unground)])
            yield self.step(f"grind {robot} {bay}", self.takes[bay])
            self.rough.remove(bay)
            self.release()
        yield from self.leave(robot)

    def coat(self, robot: str, bay: str) -> Job:
        self.held.add(bay)
        yield from self.roll(robot, [self.exit[bay]])
        yield lambda: not self.crowd[bay]
        self.wet.add(bay)
        yield self.step(f"coat {robot} {self.exit[bay]} {bay}", 5)
        self.release()

    def coater(self, robot: str) -> Job:
        while self.ready or self.uncoated:
            if self.ready:
                yield from self.coat(robot, self.choose(robot, self.ready))
            elif self.at[robot] in self.held:
                yield from self.roll(robot, [self.exit[self.at[robot]]])
            else:
                yield lambda: self.ready or not self.uncoated or self.at[robot] in self.held
        yield from self.leave(robot)


class Outpost(Shift):
    """Two rovers are awake. Waking others and unfurling arrays is no goal, but gives hands and power for building."""

    AGENTS = "excavator builder"

    def build(self, robots: int) -> None:
        self.diggers = self.declare("excavator", robots // 2)
        self.builders = self.declare("builder", robots - robots // 2)
        self.kilns, shelters = self.declare("kiln", robots // 4), self.declare("shelter", robots // 2)
        self.rovers = self.builders + self.diggers
        stowed = self.diggers[1:] + self.builders[1:]
        self.held.update(stowed)
        self.init += [f"({'stowed' if r in stowed else 'ready'} {r})" for r in self.rovers]
        self.init += [f"(cold {k})" for k in self.kilns] + [f"(accessible {s})" for s in shelters]
        self.goal += [f"(habitable {s})" for s in shelters]
        output = {a: self.let(f"output {a}", self.rng.randint(6, 14)) for a in self.declare("array", 3 * robots // 4)}
        self.init += [f"(folded {a})" for a in output]
        self.let("regolith", self.let("bricks", 0))
        height = {s: self.let(f"height {s}", self.rng.randint(2, 4)) for s in shelters}
        # Enough for everything to run at once.
        lacking = len(stowed) + 2 * len(self.diggers) + 5 * len(self.kilns) + len(self.builders)
        lacking -= self.let("spare-power", 4)
        self.spawn(*map(self.wake, stowed))
        for array in sorted(output, key=lambda a: -output[a]):
            if lacking > 0:
                self.spawn(self.unfurl(array, output[array]))
                lacking -= output[array]
        self.stock["set-up"] = len(self.jobs)
        firings = math.ceil(sum(height.values()) / 2)
        self.spawn(*(self.shelter(s, height[s]) for s in sorted(shelters, key=lambda s: -height[s])))
        self.spawn(*(self.make("sinter", "", 6, self.kilns, 5, {"regolith": 5}, {"bricks": 4}) for _ in range(firings)))
        digs = math.ceil(5 * firings / 3)
        self.spawn(*(self.make("dig", "", 7, self.diggers, 2, {}, {"regolith": 3}) for _ in range(digs)))

    def wake(self, sleeper: str) -> Job:
        (rover,) = yield from self.take(self.rovers, when=lambda: self.stock["spare-power"])
        self.stock.subtract(["spare-power", "set-up"])
        yield from self.use(f"wake {rover} {sleeper}", 3, rover, sleeper)

    def unfurl(self, array: str, output: int) -> Job:
        pair = yield from self.take(self.rovers, self.rovers)
        self.stock["set-up"] -= 1
        yield from self.use(f"unfurl {' '.join(pair)} {array}", 6, *pair)
        self.stock["spare-power"] += output

    def make(
        self,
        action: str,
        rest: str,
        time: int,
        pool: list[str],
        power: int,
        uses: dict[str, int],
        gives: dict[str, int],
    ) -> Job:
        needs = uses | {"spare-power": power}
        (name,) = yield from self.take(
            pool, when=lambda: not self.stock["set-up"] and all(self.stock[term] >= n for term, n in needs.items())
        )
        self.stock.subtract(needs)
        yield from self.use(f"{action} {name} {rest}".strip(), time, name)
        self.stock.update(gives | {"spare-power": power})

    def shelter(self, shelter: str, height: int) -> Job:
        self.let(f"courses {shelter}", 0)
        for _ in range(height):
            yield from self.make("lay-course", shelter, 6, self.builders, 1, {"bricks": 2}, {})
        yield from self.draw("spare-power", 2)
        yield self.step(f"pressurise {shelter}", 5)


class Reactor(Shift):
    """The hottest source of a vault goes first, since each lowers the dose that the others cost."""

    AGENTS = "cutter technician"

    def build(self, robots: int) -> None:
        self.technicians = self.declare("technician", robots // 6)
        self.cutters = self.declare("cutter", robots - len(self.technicians))
        vaults = self.declare("vault", robots)
        self.open_ground(["workshop", *vaults], 1.5 * math.sqrt(robots), "travel-time")
        self.place(self.cutters, "workshop")
        self.dose = {r: self.let(f"dose {r}", 0) for r in self.cutters}
        self.init += [f"(on-call {t})" for t in self.technicians] + [f"(quiet {v})" for v in vaults]
        self.let("tolerance", TOLERANCE)
        self.let("blankets", robots // 2)
        housed = {v: self.declare("source", self.rng.randint(2, 4), f"{v}-s") for v in vaults}
        self.spawn(*(self.vault(v, housed[v]) for v in sorted(vaults, key=lambda v: -len(housed[v]))))

    def travel(self, robot: str, to: str) -> Job:
        if (here := self.at[robot]) != to:
            yield self.step(f"travel {robot} {here} {to}", self.roads[here][to])
            self.at[robot] = to

    def rebuild(self, robot: str) -> Job:
        yield from self.travel(robot, "workshop")
        yield from self.task("rebuild", robot, 2 + self.dose[robot] / 50, self.technicians)
        self.dose[robot] = 0
        self.held.remove(robot)

    def hire(self, vault: str, dose: int) -> Generator[Wait, None, str]:
        """The nearest that can bear the dose. If no idle one can, the most worn is sent to be rebuilt meanwhile."""
        mending = ""
        while True:
            idle = [r for r in self.cutters if r not in self.held]
            if fit := [r for r in idle if self.dose[r] + dose <= TOLERANCE]:
                self.held.add(robot := min(fit, key=lambda r: self.direct_time(r, vault)))
                return robot
            if idle and not self.dose.get(mending):
                self.held.add(mending := max(idle, key=self.dose.__getitem__))
                self.spawn(self.rebuild(mending))
            yield self.change(dose, mending)

    def change(self, dose: int, mending: str) -> Wait:
        return lambda: any(
            self.dose[r] + dose <= TOLERANCE or not self.dose.get(mending) for r in self.cutters if r not in self.held
        )

    def expose(self, action: str, source: str, vault: str, duration: int, change: int) -> Job:
        dose = duration * self.stock[f"field {vault}"]
        robot = yield from self.hire(vault, dose)
        yield from self.travel(robot, vault)
        self.dose[robot] += dose
        yield from self.use(f"{action} {robot} {source} {vault}", duration, robot)
        self.stock[f"field {vault}"] += change

    def vault(self, vault: str, sources: list[str]) -> Job:
        activity = {s: self.let(f"activity {s}", self.rng.randint(1, 12)) for s in sources}
        takes = {s: self.let(f"cut-time {s}", self.rng.randint(5, 9)) for s in sources}
        self.init += [f"(housed {s} {vault}) (bare {s})" for s in sources]
        self.goal += [f"(entombed {s})" for s in sources]
        field = self.let(f"field {vault}", sum(activity.values()))
        sources = sorted(sources, key=lambda s: -activity[s])
        screened = []
        for source in sources[1:]:
            if field * max(takes.values()) > TOLERANCE:
                screened.append(source)
                field -= activity[source]
        yield from self.draw("blankets", len(screened))
        for source in screened:
            yield from self.expose("screen", source, vault, 1, -activity[source])
        for source in sources:
            if source in screened:
                yield from self.expose("unscreen", source, vault, 1, activity[source])
                self.stock["blankets"] += 1
            yield from self.expose("cut", source, vault, takes[source], -activity[source])
