"""How the dispatcher's robots get about: on roads, through doors, in the lift and on trucks."""

import heapq
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import pairwise

from sites.standard.site import Site

SEATS = 4
ESTIMATES = {"door": 5, "shaft": 20}  # the time that a link is expected to take, with waiting


@dataclass(frozen=True)
class Step:
    text: str
    duration: float


Process = Iterator[Step | None]  # None waits a moment


def until(condition: Callable[[], object]) -> Process:
    while not condition():
        yield None


class Travel:
    def __init__(self, site: Site) -> None:
        self.site = site
        self.now = 0.0
        self.ways = {goal: self.ways_to(goal) for goal in site.xy}
        self.at = dict(site.at)
        self.level = dict(site.level)
        self.facing = dict.fromkeys(site.at, 0)
        self.cabin: str | None = site.cabin  # None while it moves
        self.riders: dict[str, str] = {}  # each with its destination
        self.waiting: dict[str, str] = {}  # the robots at a door or the lift, each with its place
        self.closing: dict[str, float] = {}  # for each side of a held door
        self.taken: list[str] = []

    def ways_to(self, goal: str) -> dict[str, tuple[int, str]]:
        """For each place: the time to the goal, and the next place."""
        found: dict[str, tuple[int, str]] = {}
        queue = [(0, goal, goal)]
        while queue:
            time, a, onward = heapq.heappop(queue)
            if a not in found and a not in self.site.banned:
                found[a] = time, onward
                for b, link in self.site.links[a].items():
                    heapq.heappush(queue, (time + ESTIMATES.get(link.kind, self.site.drag[a]), b, a))
        return found

    def time(self, *stops: str) -> int:
        return sum(self.ways[b][a][0] for a, b in pairwise(stops))

    def do(self, name: str, duration: float = 0, **values: str) -> Step:
        """`values` may name parameters that the action has only with other twists."""
        action = self.site.actions[name]
        arguments = " ".join(values[letter] for letter in action.letters)
        return Step(f"({name} {arguments})", duration or int(action.duration))

    def using(self, thing: str, room: int, *steps: Step) -> Process:
        yield from until(lambda: self.taken.count(thing) < room)
        self.taken.append(thing)
        yield from steps
        self.taken.remove(thing)

    def go(self, r: str, goal: str) -> Process:
        if self.site.has("carrier") and int(r[1:]) % 2 == 0 and self.at[r] != goal:
            yield from self.ride_truck(r, goal)
        while (a := self.at[r]) != goal:
            b = self.ways[goal][a][1]
            cross = {"road": self.drive, "door": self.pass_door, "shaft": self.ride_lift}[self.site.links[a][b].kind]
            yield from cross(r, a, b)
            self.at[r] = b

    def drive(self, r: str, a: str, b: str) -> Process:
        heading = self.site.links[a][b].heading
        while self.site.has("heading") and (old := self.facing[r]) != heading:
            self.facing[r] = heading if (heading - old) % 2 else (old + 1) % 4
            yield self.do("turn", r=r, d=f"w{old}", e=f"w{self.facing[r]}")
        yield self.do("move", self.site.drag[b], r=r, a=a, b=b, d=f"w{heading}")
        self.level[r] -= 1

    def ride_truck(self, r: str, goal: str) -> Process:
        truck = f"r{int(r[1:]) + 1}"
        yield self.do("mount", r=r, s=truck, a=self.at[r])
        yield from self.go(truck, goal)
        yield self.do("dismount", r=r, s=truck, a=goal)
        self.at[r] = goal

    def pass_door(self, r: str, a: str, b: str) -> Process:
        if self.site.has("held"):
            self.waiting[r] = a
            yield from until(lambda: self.closing.get(a, 0) > self.now + 2.5)
            del self.waiting[r]
            yield self.do("pass", r=r, a=a, b=b)
        else:
            yield from self.using(a, 1, self.do("push", r=r, a=a, b=b), self.do("pass", r=r, a=a, b=b))

    def ride_lift(self, r: str, a: str, b: str) -> Process:
        self.waiting[r] = a
        yield from until(lambda: self.cabin == a and len(self.riders) < SEATS)
        self.riders[r] = b
        yield self.do("board", r=r, a=a)
        del self.waiting[r]
        yield from until(lambda: self.cabin == b)
        yield self.do("leave", r=r, a=b)
        del self.riders[r]

    def hoist(self, a: str, b: str) -> Process:
        """The lift goes when it is wanted at the other end, and nobody gets in or out."""

        def boards(r: str) -> bool:
            return self.waiting[r] == a and (r in self.riders or len(self.riders) < SEATS)

        yield from until(
            lambda: (
                (self.riders or b in self.waiting.values())
                and a not in self.riders.values()
                and not any(map(boards, self.waiting))
            )
        )
        self.cabin = None
        yield self.do("hoist", a=a, b=b)
        self.cabin = b

    def lift(self, a: str, b: str) -> Process:
        while True:
            yield from self.hoist(a, b)
            yield from self.hoist(b, a)

    def doorman(self, r: str, *door: str) -> Process:
        a, b = sorted(door, key=lambda p: self.time(self.at[r], p))
        yield from self.go(r, a)
        while True:
            yield from until(lambda: {a, b} & set(self.waiting.values()))
            step = self.do("hold", r=r, a=a, b=b)
            self.closing[a] = self.closing[b] = self.now + step.duration
            yield step
