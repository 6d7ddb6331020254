"""Worlds of a port, a farm, a collapsed mine and a refinery."""

import math
from collections.abc import Generator, Iterator

from .works import Dispatched
from .world import World


def distances(world: World) -> dict[str, dict[str, float]]:
    far = {a: {b: world.roads[a].get(b, math.inf) if a != b else 0 for b in world.roads} for a in world.roads}
    for via, onward in far.items():
        for row in far.values():
            for b, rest in onward.items():
                row[b] = min(row[b], row[via] + rest)
    return far


class Harbour(Dispatched):
    """Ships come in to bunker inside an oil boom, and leave. They move only while enough tugs are fast to them."""

    AGENTS = "tug launch"

    def build(self, robots: int) -> None:
        self.launches = self.declare("launch", robots // 4)
        tugs = self.declare("tug", robots - len(self.launches))
        self.pull = {t: self.let(f"bollard-pull {t}", self.rng.choice([40, 60])) for t in tugs}
        self.idle = dict.fromkeys(tugs)
        (self.anchorage,) = self.declare("anchorage", 1)
        self.vacant, channels = self.declare("berth", robots // 2), self.declare("channel", robots // 4)
        self.channel = {b: channels[n % len(channels)] for n, b in enumerate(self.vacant)}
        self.depth = {b: self.let(f"depth {b}", (15, 11, 13)[n % 3]) for n, b in enumerate(self.vacant)}
        self.rate = {b: self.let(f"pump-rate {b}", self.rng.choice([20, 25, 40])) for b in self.vacant}
        self.open_ground(self.vacant, 4, "steam-time")
        for berth in self.vacant:
            self.connect(self.anchorage, berth, 4, function="steam-time")
        self.place([*tugs, *self.launches], self.vacant[0], "afloat")
        self.init += [f"(leads-to {c} {b})" for b, c in self.channel.items()]
        self.init += [f"(vacant {b})" for b in self.vacant] + [f"(clear {c})" for c in channels]
        self.goal += [f"(afloat {t} {self.anchorage})" for t in tugs]
        ships = self.declare("ship", 2 * robots)
        self.interleave([self.call(ship) for ship in ships], len(ships))
        for tug in tugs:
            self.fetch("steam", [tug], self.anchorage, 0)

    def enough(self, needed: int) -> bool:
        return sum(self.pull[t] for t in self.idle) >= needed

    def make_fast(self, ship: str, where: str, needed: int, time: float) -> list[str]:
        tugs: list[str] = []
        while sum(self.pull[t] for t in tugs) < needed:
            (tug,) = self.fetch("steam", self.idle, where, time)
            del self.idle[tug]
            tugs.append(tug)
            self.free[ship] = max(self.free[ship], self.do(f"make-fast {tug} {ship} {where}", 1, tug, after=time))
        return tugs

    def cast_off(self, ship: str, where: str, tugs: list[str]) -> None:
        for tug in tugs:
            self.do(f"cast-off {tug} {ship} {where}", 1, tug, after=self.free[ship])
            self.at[tug] = where
            self.idle[tug] = None

    def assist(self, action: str, rest: str, takes: int, ship: str, berth: str) -> float:
        (launch,) = self.fetch("steam", self.launches, berth, self.free[ship])
        return self.do(f"{action} {launch} {rest}", takes, launch, ship)

    def call(self, ship: str) -> Iterator[float]:
        draught = self.let(f"draught {ship}", self.rng.randint(8, 14))
        needed = self.let(f"pull-needed {ship}", 10 * draught - 20)
        order = self.let(f"order {ship}", 100 * self.rng.randint(3, 8))
        self.init += [f"(lies {ship} {self.anchorage})", f"(= (pull {ship}) 0)"]
        self.goal += [f"(bunkered {ship})", f"(lies {ship} {self.anchorage})"]
        time = yield from self.until(
            lambda: self.enough(needed) and any(self.depth[b] >= draught for b in self.vacant), 0
        )
        berth = min((b for b in self.vacant if self.depth[b] >= draught), key=lambda b: (self.depth[b], -self.rate[b]))
        self.vacant.remove(berth)
        channel, both = self.channel[berth], f"{ship} {berth}"
        tugs = self.make_fast(ship, self.anchorage, needed, time)
        yield self.free[ship]
        yield self.do(f"enter {ship} {self.anchorage} {channel} {berth}", 5, ship, channel)
        yield self.assist("moor", both, 3, ship, berth)
        self.cast_off(ship, berth, tugs)
        self.assist("lay-boom", both, 3, ship, berth)
        yield self.do(f"bunker {both}", order / self.rate[berth], ship)
        yield (time := self.assist("recover-boom", berth, 3, ship, berth))
        time = yield from self.until(lambda: self.enough(needed), time)
        tugs = self.make_fast(ship, berth, needed, time)
        yield self.free[ship]
        yield self.assist("unmoor", both, 2, ship, berth)
        yield self.do(f"leave {ship} {berth} {channel} {self.anchorage}", 5, ship, channel)
        self.cast_off(ship, self.anchorage, tugs)
        self.vacant.append(berth)


class Tillage(Dispatched):
    """Fields are ploughed, harrowed and drilled with implements from a pool, which end up in the yard again."""

    AGENTS = "tractor bowser"
    SOILS = ("stubble", "ploughed", "harrowed", "sown")
    PASSES = (("plough", 9, 3), ("harrow", 5, 2), ("drill", 3, 2))  # with the draft and the time per hectare

    def build(self, robots: int) -> None:
        self.bowsers = self.declare("bowser", robots // 8)
        tractors = self.declare("tractor", robots - len(self.bowsers))
        power = {t: self.let(f"power {t}", (10, 6)[n % 2]) for n, t in enumerate(tractors)}
        self.diesel = {t: self.let(f"diesel {t}", 10 * self.rng.randint(6, 12)) for t in tractors}
        (self.yard,), fields = self.declare("yard", 1), self.declare("field", 5 * robots // 4)
        self.network([self.yard, *fields], "road", "road-time")
        self.far = distances(self)
        self.place([*tractors, *self.bowsers], self.yard)
        self.objects["soil"] = list(self.SOILS)
        self.parked = [self.declare("implement", 3 * robots // 8, name) for name, _, _ in self.PASSES]
        for n, (_, draft, pace) in enumerate(self.PASSES):
            for tool in self.parked[n]:
                self.init += [f"(parked {tool} {self.yard})", f"(turns {tool} {' '.join(self.SOILS[n : n + 2])})"]
                self.init += [f"(= (draft {tool}) {draft})", f"(= (time-per-hectare {tool}) {pace})"]
                self.goal.append(f"(parked {tool} {self.yard})")
        self.hectares = {f: self.let(f"hectares {f}", self.rng.randint(3, 9)) for f in fields}
        due = {f: self.rng.choice([0, 0, 0, 1]) for f in fields}
        self.init += [f"(bare {t})" for t in tractors] + [f"(state {f} {self.SOILS[n]})" for f, n in due.items()]
        self.goal += [f"(state {f} sown)" for f in fields]
        self.hitched: dict[str, tuple[int, str]] = {}
        while due:
            able = [(t, f, n) for f, n in due.items() for t in tractors if power[t] >= self.PASSES[n][1]]
            tractor, field, n = min(
                able, key=lambda choice: (self.start(*choice), choice[2], -self.hectares[choice[1]])
            )
            self.till(tractor, field, n)
            due[field] += 1
            if due[field] == len(self.PASSES):
                del due[field]
        for tractor in list(self.hitched):
            self.unhitch(tractor)

    def has(self, tractor: str, n: int) -> bool:
        return tractor in self.hitched and self.hitched[tractor][0] == n

    def start(self, tractor: str, field: str, n: int) -> float:
        if self.has(tractor, n):
            return max(self.free[field], self.free[tractor] + self.far[self.at[tractor]][field])
        bare = self.free[tractor] + self.far[self.at[tractor]][self.yard] + 2 * (tractor in self.hitched)
        tool = min((self.free[i] for i in self.parked[n]), default=math.inf)
        # The 1 makes a tractor that has the implement win a tie.
        return max(self.free[field], max(bare, tool) + 4 + self.far[self.yard][field]) + 1

    def unhitch(self, tractor: str) -> None:
        self.go("move", tractor, self.yard)
        if tractor in self.hitched:
            n, tool = self.hitched.pop(tractor)
            self.do(f"unhitch {tractor} {tool} {self.yard}", 2, tractor, tool)
            self.parked[n].append(tool)

    def till(self, tractor: str, field: str, n: int) -> None:
        _, draft, pace = self.PASSES[n]
        if not self.has(tractor, n):
            self.unhitch(tractor)
            self.parked[n].remove(tool := self.first_free(self.parked[n]))
            self.do(f"hitch {tractor} {tool} {self.yard}", 4, tractor, tool)
            self.hitched[tractor] = n, tool
        self.go("move", tractor, field)
        if self.diesel[tractor] < draft * self.hectares[field]:
            bowser = self.send("move", self.bowsers, field)
            self.do(f"refuel {bowser} {tractor} {field}", 1 + (120 - self.diesel[tractor]) / 40, bowser, tractor)
            self.diesel[tractor] = 120
        self.diesel[tractor] -= draft * self.hectares[field]
        step = f"till {tractor} {self.hitched[tractor][1]} {field} {' '.join(self.SOILS[n : n + 2])}"
        self.do(step, pace * self.hectares[field], tractor, field)


class Rescue(Dispatched):
    """Chambers are dug open and searched under radio cover, from chains of the same crawlers that search."""

    AGENTS = "crawler digger medic"

    def build(self, robots: int) -> None:
        self.diggers, self.medics = self.declare("digger", robots // 6), self.declare("medic", robots // 6)
        self.crawlers = self.declare("crawler", robots - 2 * (robots // 6))
        team = [*self.crawlers, *self.diggers, *self.medics]
        (self.portal,) = self.declare("gallery", 1, "portal")
        self.place(team, self.portal, "in")
        self.init += [f"(radio {self.portal})", *(f"(ready {r})" for r in team)]
        self.goal += [f"(in {r} {self.portal})" for r in team]
        # Half of the crawlers are kept for searching.
        self.spare = len(self.crawlers) // 2
        self.opens = {self.portal: 0.0}
        self.radio: dict[str, float] = {self.portal: 0}
        self.done: dict[str, float] = {}
        self.outer: dict[str, str] = {}
        self.rubble: dict[str, int] = {}
        jobs = []
        for drift in range(1, robots // 2 + 1):
            spine = self.declare("gallery", self.rng.randint(1, 3), f"drift{drift}-junction")
            chambers = {j: self.declare("gallery", self.rng.randint(2, 3), f"{j}-chamber") for j in spine}
            for outer, junction in zip([self.portal, *spine], spine, strict=False):
                self.tunnel(outer, junction, self.rng.randint(2, 4))
                for chamber in chambers[junction]:
                    self.tunnel(junction, chamber, self.rng.randint(1, 2))
                    jobs.append(self.chamber(chamber))
            jobs.append(self.drift(chambers))
        self.interleave(jobs, len(jobs))
        for robot in team:
            self.go("crawl", robot, self.portal, self.opens)

    def tunnel(self, outer: str, inner: str, time: int) -> None:
        self.outer[inner] = outer
        self.connect(outer, inner, time, "passage", "crawl-time")
        self.init.append(f"(inbye {outer} {inner})")
        if self.rng.random() < 0.25:
            self.rubble[inner] = self.let(f"rubble {inner}", self.rng.randint(4, 9))
            self.init.append(f"(blocked {inner})")
        else:
            self.opens[inner] = 0

    def reach(self, gallery: str) -> Generator[float, None, float]:
        outer = self.outer[gallery]
        time = self.radio[outer]
        if gallery in self.rubble:
            digger = self.send("crawl", self.diggers, outer, self.opens)
            time = self.opens[gallery] = self.do(
                f"dig {digger} {outer} {gallery}", self.rubble[gallery], digger, after=time
            )
            yield time
        return time

    def drift(self, chambers: dict[str, list[str]]) -> Iterator[float]:
        yield from self.until(lambda: self.spare >= len(chambers), 0)
        self.spare -= len(chambers)
        relays = {}
        for junction in chambers:
            time = yield from self.reach(junction)
            relay = relays[junction] = self.send("crawl", self.crawlers, junction, self.opens)
            self.crawlers.remove(relay)
            time = self.radio[junction] = self.do(
                f"anchor {relay} {junction} {self.outer[junction]}", 2, relay, after=time
            )
            yield time
        for junction, relay in reversed(relays.items()):
            served = chambers[junction]
            while not all(c in self.done for c in served):
                yield (time := time + 0.25)
            time = self.do(f"withdraw {relay} {junction}", 1, relay, after=max(time, *(self.done[c] for c in served)))
            yield time
            self.crawlers.append(relay)
            self.spare += 1

    def chamber(self, chamber: str) -> Iterator[float]:
        outer, casualty = self.outer[chamber], self.rng.random() < 0.25
        self.init += [f"(casualty {chamber})"] * casualty
        self.goal += [f"(searched {chamber})"] + [f"(not (casualty {chamber}))"] * casualty
        yield from self.until(lambda: outer in self.radio, 0)
        yield self.radio[outer]
        time = yield from self.reach(chamber)
        crawler = self.send("crawl", self.crawlers, chamber, self.opens)
        time = self.do(f"search {crawler} {chamber} {outer}", 6, crawler, after=time)
        if casualty:
            yield time
            medic = self.send("crawl", self.medics, chamber, self.opens)
            time = self.do(f"treat {medic} {chamber} {outer}", 10, medic, after=time)
        self.done[chamber] = time


class Survey(Dispatched):
    """Drones scan flanges for heat and for gas. A scan covers all in sight, and counts once it is uploaded."""

    AGENTS = "drone"

    def build(self, robots: int) -> None:
        drones, points = self.declare("drone", robots), self.declare("waypoint", 3 * robots)
        self.network(points, "corridor", "flight-time")
        self.far = far = distances(self)
        docks: list[str] = []
        for _ in range(robots // 4):
            docks.append(min(points, key=lambda new: sum(min(far[d][p] for d in [*docks, new]) ** 2 for p in points)))
        self.init += [f"({fact} {d})" for d in docks for fact in ("dock", "charger-free")]
        # Enough for the remotest waypoint, and little more.
        self.capacity = self.let("capacity", 2 * int(max(min(far[d][p] for d in docks) for p in points)) + 12)
        self.sees: dict[str, set[str]] = {p: set() for p in points}
        flanges = self.declare("flange", 4 * robots)
        for flange in flanges:
            point = self.rng.choice(points)
            for view in [point, *(p for p in self.roads[point] if self.rng.random() < 0.4)]:
                self.sees[view].add(flange)
                self.init.append(f"(sees {view} {flange})")
        sensors = self.objects["sensor"] = ["thermal", "gas"]
        wanted = {sensor: self.rng.sample(flanges, 3 * robots) for sensor in sensors}
        self.goal += [f"(reported {f} {s})" for s in sensors for f in wanted[s]]
        due = {sensor: set(wanted[sensor]) for sensor in sensors}
        crews = [(drone, sensors[n % 2], docks[n // 2 % len(docks)]) for n, drone in enumerate(drones)]
        self.interleave([self.drone(*crew, due[crew[1]]) for crew in crews], robots)

    def choose(self, here: str, dock: str, battery: float, due: set[str]) -> str | None:
        """The waypoint with the most new flanges for its time, from which the dock is still in reach."""
        far = self.far[here]
        useful = (p for p in self.sees if self.sees[p] & due and far[p] + 8 + self.far[p][dock] <= battery)
        return max(useful, key=lambda p: len(self.sees[p] & due) / (far[p] + 8), default=None)

    def drone(self, drone: str, sensor: str, dock: str, due: set[str]) -> Iterator[float]:
        self.place([drone], dock, "landed")
        self.init += [f"(fitted {drone} {sensor})", f"(= (scans {drone}) 0)"]
        self.goal.append(f"(landed {drone} {dock})")
        battery: float = self.let(f"battery {drone}", self.capacity)
        while point := self.choose(dock, dock, self.capacity, due):
            if self.far[dock][point] * 2 + 8 > battery:
                self.do(f"recharge {drone} {dock}", (self.capacity - battery) / 4, drone, dock)
                battery = self.capacity
            self.do(f"take-off {drone} {dock}", 1, drone)
            scans = 0
            while point:
                battery -= self.far[self.at[drone]][point] + 8
                due -= self.sees[point]
                scans += 1
                self.go("fly", drone, point)
                yield self.do(f"scan {drone} {point}", 8, drone)
                point = self.choose(point, dock, battery, due)
            battery -= self.far[self.at[drone]][dock]
            self.go("fly", drone, dock)
            self.do(f"land {drone} {dock}", 1, drone)
            yield self.do(f"upload {drone} {sensor} {dock}", 1 + scans, drone)
