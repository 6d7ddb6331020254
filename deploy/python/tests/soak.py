"""A standing team among exclusive cells that sees new items for ever, with robots that come and go, and kills.

Prints JSON lines. The executor keeps the true state, and its steps take no time.
"""

import argparse
import os
import random
import tempfile
import time
from collections import Counter, deque

from benchmark import memory_kib, report
from floor import Floor, Layout
from lamma import LammaError, Mission, Team
from support import HANG, eventually, kill_at_random, serve

LAYOUT = Layout(width=8, height=6, chargers=("c1-1", "c1-4", "c6-1", "c6-4"), full=60)
IDLE = '[idle]\nwhen = "(< (energy ?r) 20)"\ngoal = "(>= (energy ?r) 60)"'
# How far an item is taken at most.
REACH = 2


def remove(team: Team, name: str) -> bool:
    """False while a step still needs the object."""
    try:
        team.remove(name)
    except LammaError as error:
        # The second is the answer to a request that was repeated after a kill.
        return error.code == "not_found" or "is no object" in str(error)
    return True


class Soak:
    def __init__(self, team: Team, floor: Floor) -> None:
        self.team, self.floor, self.rng = team, floor, random.Random(0)
        self.pending: deque[tuple[Mission, str, str]] = deque()
        self.submitted = self.replaced = 0

    def submit(self) -> None:
        item, origin = f"item{self.submitted}", self.rng.choice(self.floor.cells)
        target = self.rng.choice([cell for cell in self.floor.cells if 0 < self.floor.distance[origin, cell] <= REACH])
        self.floor.items[item] = origin
        self.team.add(item, "item", f"(lies {item} {origin})")
        self.pending.append((self.team.submit(goal=f"(lies {item} {target})"), item, target))
        self.submitted += 1

    def finish_oldest(self) -> None:
        mission, item, target = self.pending.popleft()
        ended = eventually(lambda: (now := mission.wait(HANG)).state != "blocked" and now)
        assert isinstance(ended, Mission) and (ended.state, self.floor.items.pop(item)) == ("done", target), ended
        eventually(lambda: remove(self.team, item))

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
            while len(self.pending) < min(len(self.floor.robots), count - index):
                self.submit()
            if index in doomed:
                killed[kill_at_random(self.team, self.rng)] += 1
            if index in replacing:
                self.replace_robot()
            self.finish_oldest()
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
        report(memory_growth=memory, journal_growth=journals)
        assert not stranded and not illegal


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name, default in {"robots": 20, "missions": 20_000, "kills": 100, "replacements": 20}.items():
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
