#!/usr/bin/env python3
"""Writes a small world that mixes loads, batteries, a shared crane, time windows and exclusive places, perhaps with doors,
a lift for two, or an order among the parcels.

`witness.plan`, in which one robot works at a time, shows that the world is solvable.
"""

import argparse
import random
from itertools import pairwise
from pathlib import Path

from mixed import (
    BOARD,
    DROP,
    FEATURES,
    FULL,
    HEIGHT,
    HOIST,
    LOADS,
    LONGEST_ROAD,
    PICK,
    POLAR,
    PUSH,
    RECHARGE,
    TWISTS,
    WIDTH,
    mixed_domain,
)
from rewriting import Rewriting
from world import World, names

# The lift goes from this cell to a place without roads.
LOBBY, ANNEX = "p0-0", "annex"
SCALES = (60, 1_000, 100_000)


class Generator:
    """A grid of roads. Each robot has a dock with a charger beside it, where it is in nobody's way."""

    def __init__(self, seed: int, scale: int) -> None:
        self.scale = scale
        self.rng = random.Random(seed)
        self.load = LOADS[seed % len(LOADS)]
        self.features = {feature for feature in FEATURES if self.rng.random() < 0.6}
        # Five consecutive seeds have each twist once, and it meets every kind of load in turn.
        self.features |= set(TWISTS[(seed + seed // 5) % 5 :][:1])
        self.cells = {f"p{x}-{y}": (x, y) for x in range(WIDTH) for y in range(HEIGHT)}
        self.robots = names("r", self.rng.randint(2, 4))
        self.entrances = dict(zip(self.robots, self.rng.sample(list(self.cells), len(self.robots))))
        objects = {"robot": self.robots, "place": [*self.cells, *(f"dock-{r}" for r in self.robots)]}
        self.world = World(mixed_domain(self.load, self.features, scale), objects)
        self.lengths: dict[tuple[str, str], int] = {}
        self.doors: dict[tuple[str, str], str] = {}
        self.witness, self.now = "", 0.0
        self.add_roads()
        self.add_robots()
        self.add_parcels()

    def add_roads(self) -> None:
        roads = [(f"dock-{robot}", cell) for robot, cell in self.entrances.items()]
        roads += [
            (a, b) for a, (x, y) in self.cells.items() for b in (f"p{x + 1}-{y}", f"p{x}-{y + 1}") if b in self.cells
        ]
        for a, b in roads:
            self.lengths[a, b] = self.lengths[b, a] = self.rng.randint(1, LONGEST_ROAD)
        if self.features & {"doors", "closing doors"}:
            self.world.objects["door"] = names("d", HEIGHT)
            for y, door in enumerate(self.world.objects["door"]):
                self.doors[f"p1-{y}", f"p2-{y}"] = self.doors[f"p2-{y}", f"p1-{y}"] = door
        for (a, b), n in self.lengths.items():
            way = f"doorway {self.doors[a, b]}" if (a, b) in self.doors else "road"
            self.world.init.append(f"({way} {a} {b}) (= (length {a} {b}) {n}) (= (travel-time {a} {b}) {n * self.scale})")
        places = list(self.cells)
        if "seats" in self.features:
            places.append(ANNEX)
            self.world.objects["place"].append(ANNEX)
            self.world.init.append(f"(cabin {LOBBY}) (shaft {LOBBY} {ANNEX}) (shaft {ANNEX} {LOBBY}) (= (riders) 0)")
        if "exclusive" in self.features:
            self.world.init += [f"(free {place})" for place in places]
        if "crane" in self.features:
            self.world.objects["crane"] = ["k0"]
            self.world.init += ["(idle k0)", *(f"(serves k0 {place})" for place in places)]

    def add_robots(self) -> None:
        world, must_return = self.world, self.rng.random() < 0.5
        if self.load == "slots":
            world.objects["slot"] = [f"{side}-{r}" for r in self.robots for side in ("left", "right")]
        if self.load == "counter":
            world.objects["level"] = names("n", 3)
            world.init.append("(next n0 n1) (next n1 n2)")
        for r in self.robots:
            unladen = {
                "single": f"(empty {r})",
                "weight": f"(= (load {r}) 0)",
                "room": f"(= (room {r}) {self.rng.randint(3, 7)})",
                "slots": f"(has {r} left-{r}) (vacant left-{r}) (has {r} right-{r}) (vacant right-{r})",
                "counter": f"(count {r} n0)",
            }
            world.init += [f"(robot-at {r} dock-{r})", unladen[self.load]]
            world.goal += [f"(robot-at {r} dock-{r})"] * must_return
            if "battery" in self.features:
                world.init.append(f"(charger dock-{r}) (= (charge {r}) {self.rng.randint(5, FULL // 2)})")

    def add_parcels(self) -> None:
        world = self.world
        parcels = names("x", self.rng.randint(5, 8))
        addresses = self.rng.sample(list(self.cells), len(parcels))
        if "seats" in self.features:
            addresses[:2] = [ANNEX, ANNEX]
        ordered = "precedence" in self.features
        world.objects["parcel"] = parcels + ["nothing"] * ordered
        world.init += ["(delivered nothing)"] * ordered
        windows: dict[str, tuple[int, int]] = {}
        for number, (parcel, to) in enumerate(zip(parcels, addresses)):
            origin = self.rng.choice([cell for cell in self.cells if cell != to])
            world.init.append(f"(parcel-at {parcel} {origin}) (address {parcel} {to})")
            world.init.append(f"(= (weight {parcel}) {self.rng.randint(1, 3)})")
            world.goal.append(f"(delivered {parcel})")
            earlier = [parcels[number - 1] if number % 2 else "nothing"] * ordered
            world.init += [f"(follows {parcel} {other})" for other in earlier]
            dropped = int(self.deliver(self.rng.choice(self.robots), parcel, origin, to, earlier))
            if "windows" in self.features:
                opens, closes = self.rng.randint(1, min(dropped - 1, 30)), dropped + self.rng.randint(2, 10)
                windows[to] = windows.get(to, (opens,))[0], closes
        for to, (opens, closes) in windows.items():
            world.init.append(f"(at {opens * self.scale} (open {to})) (at {closes * self.scale} (not (open {to})))")

    def step(self, words: str, duration: int) -> None:
        self.witness += f"{self.now * self.scale:.3f}: ({words}) [{duration * self.scale}]\n"
        self.now += duration + 0.01

    def drive(self, robot: str, places: list[str]) -> None:
        for a, b in pairwise(places):
            if ANNEX in (a, b):
                self.step(f"board {robot} {a}", BOARD)
                self.step(f"hoist {robot} {a} {b}", HOIST)
                self.step(f"alight {robot} {b}", BOARD)
            elif door := self.doors.get((a, b)):
                self.step(f"push {robot} {a} {b} {door}", PUSH)
                self.step(f"pass {robot} {a} {b} {door}", self.lengths[a, b])
            else:
                self.step(f"drive {robot} {a} {b}", self.lengths[a, b])

    def route(self, origin: str, to: str) -> list[str]:
        if ANNEX in (origin, to):
            return [ANNEX, *self.route(LOBBY, to)] if origin == ANNEX else [*self.route(origin, LOBBY), ANNEX]
        (x, y), (to_x, to_y) = self.cells[origin], self.cells[to]
        along = [f"p{n}-{y}" for n in range(x, to_x, 1 if x < to_x else -1)]
        return [*along, *(f"p{to_x}-{n}" for n in range(y, to_y, 1 if y < to_y else -1)), to]

    def deliver(self, robot: str, parcel: str, origin: str, to: str, earlier: list[str]) -> float:
        """Adds a round trip from the robot's dock to the witness, and gives the start of its drop."""
        dock, entrance = f"dock-{robot}", self.entrances[robot]
        more = {"slots": f" left-{robot}", "counter": " n0 n1"}.get(self.load, "")
        if "battery" in self.features:
            self.step(f"recharge {robot} {dock}", RECHARGE)
        self.drive(robot, [dock, *self.route(entrance, origin)])
        self.step(f"pick {robot} {parcel} {origin}{more}", PICK)
        self.drive(robot, self.route(origin, to))
        dropped = self.now
        crane = ["k0"] * ("crane" in self.features)
        self.step(" ".join([f"drop {robot} {parcel} {to}{more}", *crane, *earlier]), DROP)
        self.drive(robot, [*self.route(to, entrance), dock])
        return dropped


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seed", type=int, help="draws the task")
    parser.add_argument("renaming", type=int, help="draws names, orders and polarities; 0 keeps the readable ones")
    parser.add_argument("folder", type=Path)
    parser.add_argument("--scaled", action="store_true", help="multiply all times by a factor that the seed draws")
    args = parser.parse_args()
    scale = SCALES[args.seed % len(SCALES)] if args.scaled else 1
    made = Generator(args.seed, scale)
    world, witness = made.world, made.witness
    if args.renaming:
        rng = random.Random(f"{args.seed} {args.renaming}")
        negated = [predicate for predicate in POLAR if rng.random() < 0.5]
        rewriting = Rewriting(world.domain, world.problem(), negated, rng.getrandbits(32))
        rewriting.write(args.folder, "robot")
        witness = rewriting.plan(witness)
    else:
        world.write(args.folder)
    (args.folder / "witness.plan").write_text(witness)
    (args.folder / "scale.txt").write_text(str(scale))
    sizes = f"{len(made.robots)} robots, {len(world.goal)} goals"
    print(", ".join([sizes, f"load: {made.load}", *sorted(made.features)]))


if __name__ == "__main__":
    main()
