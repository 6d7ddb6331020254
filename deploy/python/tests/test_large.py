"""A team and a map of the sizes that large warehouses have."""

import os
import re
import time
from pathlib import Path

from support import HANG, InFolder, lamma, processes


class LargeMap(InFolder):
    def test_a_grid_of_39298_free_cells_is_imported_whole(self):
        rows = ["".join("@" if y % 2 and x % 5 else "." for x in range(490)) for y in range(133)]
        Path("hall.map").write_text("type octile\nheight 133\nwidth 490\nmap\n" + "\n".join(rows) + "\n")
        done = lamma("new", "--world=world", "--map=hall.map", "--robots=4", "--goals=4")
        self.assertEqual(done.returncode, 0, done.stderr)
        origins = set(re.findall(r"\(lane (\S+) ", Path("world/problem.pddl").read_text()))
        free = {f"c{x}-{y}" for y, row in enumerate(rows) for x, cell in enumerate(row) if cell == "."}
        self.assertEqual((len(origins), len(origins ^ free)), (39_298, 0))


class LargeTeam(InFolder):
    def test_the_coordinator_of_1000_robots_answers_while_the_first_orders_are_assigned(self):
        """Work for each robot's message that goes through the whole world would take many CPU seconds between two answers."""
        done = lamma("new", "--world=world", "--example=traffic", "--robots=1000", "--goals=64")
        self.assertEqual(done.returncode, 0, done.stderr)
        goals = re.findall(r"\(tote-at [^)]+\)", Path("world/problem.pddl").read_text().partition(":goal")[2])
        team = self.up("world", "--run-dir=run", "--workers=2", "--join-limit=300", "--step-ms=100")
        (pid,) = [pid for pid, role in processes(team).items() if role == "coordinator"]

        def work():
            """The CPU seconds of the thread that answers. Unlike a wait, they do not grow on a busy host."""
            fields = Path(f"/proc/{pid}/task/{pid}/stat").read_text().rpartition(")")[2].split()
            return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

        team.pause()
        for goal in goals:
            team.submit(goal=goal)
        team.resume()
        deadline, has_begun = time.monotonic() + HANG, False
        while not has_begun:
            self.assertLess(time.monotonic(), deadline, "no mission has got a robot")
            time.sleep(0.1)
            before = work()
            status = team.status()
            self.assertLess(work() - before, 2)
            has_begun = any(mission.robots for mission in status.missions)
        team.down()
        self.assertNotIn('"kind":"lost"', Path("run/record.jsonl").read_text())
