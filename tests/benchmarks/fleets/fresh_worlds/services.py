"""Worlds of cleaning, and of machines that several robots share."""

import math
from collections.abc import Iterator
from itertools import pairwise

from .world import World


class Ward(World):
    """Each room is stripped, mopped, irradiated once the mopper has left, and has its bed made by two aides."""

    AGENTS = "aide mopper lamp"

    def build(self, robots: int) -> None:
        self.water = dict.fromkeys(self.declare("mopper", robots // 4), 12)
        self.lamps = self.declare("lamp", robots // 4)
        self.linen = dict.fromkeys(self.declare("aide", robots - 2 * (robots // 4)), 0)
        self.sluice, *halls = self.site("room", robots // 2)
        self.hall = {room: self.rng.choice(halls) for room in self.declare("room", 3 * robots // 2, "bedroom")}
        for room, hall in self.hall.items():
            self.connect(room, hall, 1, "road", "road-time")
        self.place([*self.linen, *self.water, *self.lamps], self.sluice)
        self.init += [f"(sluice {self.sluice})", *(f"(used {room})" for room in self.hall)]
        self.init += [f"(= (water {m}) 12)" for m in self.water] + [f"(= (linen {a}) 0)" for a in self.linen]
        self.goal += [f"(made {room})" for room in self.hall]
        self.interleave([self.room(room) for room in sorted(self.hall, key=lambda r: self.hall[r])], robots)

    def room(self, room: str) -> Iterator[float]:
        aide = self.first_to_arrive(self.linen, room)
        if self.linen[aide] == 3:
            self.work("unload", [aide], self.sluice, 2, 0)
        self.linen[aide] = self.linen[aide] % 3 + 1
        yield (time := self.work("strip", [aide], room, 4, 0))
        mopper = self.first_to_arrive(self.water, room)
        if self.water[mopper] == 0:
            self.work("refill", [mopper], self.sluice, 3, 0)
        self.water[mopper] = (self.water[mopper] or 12) - 4
        self.work("mop", [mopper], room, 7, time)
        self.go("move", mopper, self.hall[room])
        yield (time := self.free[mopper])
        yield (time := self.work("irradiate", self.lamps, room, 6, time))
        first, second = self.send_pair(self.linen, room)
        self.do(f"make-bed {first} {second} {room}", 3, first, second, after=time)


class Snow(World):
    """Ploughs clear every road, and gritters follow. Nobody else can use a road before it is clear."""

    AGENTS = "plough gritter"

    def build(self, robots: int) -> None:
        ploughs = self.declare("plough", robots // 2)
        salt = dict.fromkeys(self.declare("gritter", robots - len(ploughs)), 5)
        depot = self.site("crossing", 2 * robots)[0]
        self.place([*ploughs, *salt], depot)
        streets = [(a, b) for a in self.roads for b in self.roads[a] if a < b]
        self.init += [f"(depot {depot})", *(f"(= (salt {gritter}) 5)" for gritter in salt)]
        self.goal += [f"(gritted {a} {b})" for a, b in streets]
        takes = {(a, b): time for a in self.roads for b, time in self.roads[a].items()}
        self.roads.clear()
        self.clear: dict[tuple[str, str], float] = {}
        while snowy := [street for street in takes if street not in self.clear]:
            plough = self.first_free(ploughs)
            a, b = min(snowy, key=lambda street: self.route(plough, street[0])[0])
            self.drive(plough, a)
            self.clear[a, b] = self.clear[b, a] = self.do(f"push {plough} {a} {b}", 3 * takes[a, b], plough)
            self.roads[a][b] = self.roads[b][a] = takes[a, b]
            self.at[plough] = b
        while takes:
            gritter = self.first_free(salt)
            if salt[gritter] == 0:
                self.drive(gritter, depot)
                self.do(f"load {gritter} {depot}", 4, gritter)
                salt[gritter] = 5
            a, b = min(takes, key=lambda street: max(self.clear[street], self.route(gritter, street[0])[0]))
            self.drive(gritter, a)
            self.do(f"grit {gritter} {a} {b}", 2 * takes.pop((a, b)), gritter, after=self.clear[a, b])
            del takes[b, a]
            salt[gritter] -= 1
            self.at[gritter] = b

    def drive(self, truck: str, to: str) -> None:
        for a, b in pairwise(self.route(truck, to)[1]):
            self.do(f"move {truck} {a} {b}", self.roads[a][b], truck, after=self.clear[a, b])
        self.at[truck] = to


class Machining(World):
    """Each part is turned and then milled, on any machine with that tool. Setters change tools."""

    AGENTS = "tender setter"

    def build(self, robots: int) -> None:
        setters = self.declare("setter", robots // 8)
        self.tenders = self.declare("tender", robots - len(setters))
        self.store, *machines = self.site("cell", 3 * robots // 4 + 1)
        parts = self.declare("part", 3 * robots // 2)
        self.declare("tool", 2)
        self.declare("stage", 3)
        self.place(setters + self.tenders, self.store)
        self.init += ["(cuts tool1 stage1 stage2) (cuts tool2 stage2 stage3) (= (cycle tool1) 12) (= (cycle tool2) 15)"]
        self.init += [f"(vacant {m}) (tooled {m} tool1)" for m in machines] + [f"(empty {t})" for t in self.tenders]
        self.init += [f"(lies {part} {self.store}) (reached {part} stage1)" for part in parts]
        self.goal += [f"(reached {part} stage3) (lies {part} {self.store})" for part in parts]
        self.lathes, self.mills = machines[::2], machines[1::2]
        for mill in self.mills:
            setter = self.send("move", setters, mill)
            self.do(f"retool {setter} {mill} tool1 tool2", 10, setter, mill)
        self.interleave([self.part(part) for part in parts], len(machines))

    def part(self, part: str) -> Iterator[float]:
        time, place, grip = 0.0, self.store, ("take", 1)
        for machines, cut, cycle in ((self.lathes, "tool1 stage1 stage2", 12), (self.mills, "tool2 stage2 stage3", 15)):
            while self.free[machine := self.first_free(machines)] == math.inf:
                yield (time := time + 1)
            tender = self.fetch(part, place, grip, time)
            self.go("move", tender, machine)
            clamped = self.do(f"clamp {tender} {part} {machine}", 2, tender, machine)
            self.free[machine] = math.inf
            yield (time := self.do(f"cut {machine} {part} {cut}", cycle, after=clamped))
            place, grip = machine, ("unclamp", 2)
        tender = self.fetch(part, place, grip, time)
        self.go("move", tender, self.store)
        self.do(f"put {tender} {part} {self.store}", 1, tender)

    def fetch(self, part: str, place: str, grip: tuple[str, int], after: float) -> str:
        tender = self.send("move", self.tenders, place)
        self.free[place] = self.do(f"{grip[0]} {tender} {part} {place}", grip[1], tender, after=after)
        return tender


class Pottery(World):
    """Potters fill kilns, each of which fires all that is in it, and glazers empty them."""

    AGENTS = "potter glazer"

    def build(self, robots: int) -> None:
        potters = self.declare("potter", robots // 2)
        glazers = self.declare("glazer", robots - len(potters))
        spots, count = self.site("spot", 4 + robots), robots // 4
        wheels, kilns, benches = (spots[:count], spots[count : 2 * count], spots[2 * count : 3 * count])
        pieces = self.declare("piece", 8 * count)
        self.place(potters + glazers, spots[-1])
        self.init += [f"(empty {robot})" for robot in self.at] + [f"(clay {piece})" for piece in pieces]
        self.init += [f"(wheel {p})" for p in wheels] + [f"(bench {p})" for p in benches]
        self.init += [f"(open {kiln}) (= (room {kiln}) 4)" for kiln in kilns]
        self.goal += [f"(glazed {piece})" for piece in pieces]
        for first in range(0, len(pieces), 4):
            kiln = self.first_free(kilns)
            for piece in pieces[first : first + 4]:
                potter = self.first_free(potters)
                self.go("move", potter, self.nearest(potter, wheels))
                self.do(f"throw {potter} {piece} {self.at[potter]}", 5, potter)
                self.go("move", potter, kiln)
                self.do(f"stack {potter} {piece} {kiln}", 1, potter, kiln)
            self.do(f"fire {kiln}", 30, kiln)
            for piece in pieces[first : first + 4]:
                glazer = self.send("move", glazers, kiln)
                self.do(f"draw {glazer} {piece} {kiln}", 1, glazer, kiln)
                self.go("move", glazer, self.nearest(glazer, benches))
                self.do(f"glaze {glazer} {piece} {self.at[glazer]}", 4, glazer)
