"""A standing team among exclusive cells that sees new items for ever, with robots that come and go, and kills.

Each item goes from one random cell to any other. The executor keeps the true state, and its steps take no time. Prints JSON
lines, and fails if a mission is lost or starves, or if the memory grows.
"""

import argparse
import os
import random
import tempfile
import time
from collections import Counter, deque
from dataclasses import dataclass

from benchmark import memory_kib, report
from floor import Floor, Layout
from lamma import LammaError, Team
from support import eventually, kill_at_random, serve

LAYOUT = Layout(width=8, height=6, chargers=("c1-1", "c1-4", "c6-1", "c6-4"), full=60)
IDLE = '[idle]\nwhen = "(< (energy ?r) 20)"\ngoal = "(>= (energy ?r) 60)"'
OPEN_PER_ROBOT = 2
# A mission starves if so many times as many later ones as are open at once are done before it.
STARVED = 10
# Of the memory, from the first tenth of the missions to the last. Short runs are still warming up.
MOST_GROWTH = 1.2
LONG_RUN = 1_000


def remove(team: Team, name: str) -> bool:
    """False while a step still needs the object."""
    try:
        team.remove(name)
    except LammaError as error:
        # The second is the answer to a request that was repeated after a kill.
        return error.code == "not_found" or "is no object" in str(error)
    return True


@dataclass
class Delivery:
    item: str
    target: str
    # Later missions that were done before it.
    overtaken: int = 0


class Soak:
    def __init__(self, team: Team, floor: Floor) -> None:
        self.team, self.floor, self.rng = team, floor, random.Random(0)
        # By id, oldest first.
        self.pending: dict[str, Delivery] = {}
        self.ended: deque[str] = deque()
        self.backlog = OPEN_PER_ROBOT * len(floor.robots)
        self.cursor = self.most_overtaken = 0
        self.submitted = self.replaced = 0

    def submit(self) -> None:
        item, origin = f"item{self.submitted}", self.rng.choice(self.floor.cells)
        target = self.rng.choice([cell for cell in self.floor.cells if cell != origin])
        self.floor.items[item] = origin
        self.team.add(item, "item", f"(lies {item} {origin})")
        self.pending[self.team.submit(goal=f"(lies {item} {target})").id] = Delivery(item, target)
        self.submitted += 1

    def has_ended(self) -> bool:
        if not self.ended:
            for event in self.team.events(self.cursor):
                self.cursor = event.cursor
                assert event.state not in ("failed", "cancelled"), event
                if event.id and event.state == "done":
                    self.ended.append(event.id)
        return bool(self.ended)

    def finish_next(self) -> None:
        eventually(self.has_ended)
        done = self.ended.popleft()
        for older, delivery in self.pending.items():
            if older == done:
                break
            delivery.overtaken += 1
            self.most_overtaken = max(self.most_overtaken, delivery.overtaken)
            assert delivery.overtaken <= STARVED * self.backlog, self.team.mission(older)
        delivery = self.pending.pop(done)
        assert self.floor.items.pop(delivery.item) == delivery.target, delivery
        eventually(lambda: remove(self.team, delivery.item))

    def replace_robot(self) -> None:
        """Take a robot out once it has done its work, and add one with a new name at the depot."""
        robots = self.floor.robots
        old = next((robot for robot, cell in robots.items() if cell == "depot"), self.rng.choice(list(robots)))
        self.team.leave(old)
        eventually(lambda: remove(self.team, old))
        self.replaced += 1
        new = f"new{self.replaced}"
        with self.floor.lock:
            cell = robots.pop(old)
            facts = self.floor.put_robot(new, "depot")
        self.team.observe(f"(not (occupied {cell}))")
        self.team.add(new, "bot", *facts)

    def run(self, count: int, kills: int, replacements: int) -> None:
        doomed, killed = set(self.rng.sample(range(count), kills)), Counter[str]()
        replacing = {count * (2 * number + 1) // (2 * replacements) for number in range(replacements)}
        start, peak, sizes = time.monotonic(), 0, []
        for index in range(count):
            while len(self.pending) < min(self.backlog, count - index):
                self.submit()
            if index in doomed:
                killed[kill_at_random(self.team, self.rng)] += 1
            if index in replacing:
                self.replace_robot()
            self.finish_next()
            assert not self.floor.stranded and not self.floor.illegal, (self.floor.stranded, self.floor.illegal)
            peak = max(peak, sum(file.stat().st_size for file in self.team.run_dir.glob("journal/*.jsonl")))
            if (ended := index + 1) % max(1, count // 10) == 0:
                sizes.append((memory_kib(self.team), peak >> 10))
                seconds, peak = round(time.monotonic() - start), 0
                report(missions=ended, seconds=seconds, memory_kib=sizes[-1][0], journal_peak_kib=sizes[-1][1])
        memory, journals = (round(last / first, 2) for first, last in zip(sizes[0], sizes[-1], strict=True))
        shown = {robot.name for robot in self.team.status().robots if robot.state == "stranded"}
        stranded, illegal = sorted(shown | self.floor.stranded), self.floor.illegal
        report(steps=self.floor.steps, killed=killed, replaced=self.replaced, stranded=stranded, illegal=illegal)
        report(done=count, most_overtaken=self.most_overtaken, memory_growth=memory, journal_growth=journals)
        assert not stranded and not illegal and not self.pending
        assert memory <= MOST_GROWTH or count < LONG_RUN


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name, default in {"robots": 20, "missions": 5_000, "kills": 50, "replacements": 20}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--run-dir", type=os.path.abspath, help="keep the team's folder here")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        floor, rng = Floor(LAYOUT), random.Random(0)
        for number, cell in enumerate(rng.sample(floor.cells, args.robots)):
            floor.put_robot(f"r{number}", cell, rng.randint(20, LAYOUT.full))
        floor.write(settings=IDLE)
        with Team.up("world", run_dir=args.run_dir, executor=serve(floor.executor)) as team:
            Soak(team, floor).run(args.missions, args.kills, args.replacements)


if __name__ == "__main__":
    main()
