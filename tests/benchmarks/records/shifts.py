"""A soak test: one team works many shifts on a random site, while rows change, robots leave and processes are killed.

The executor keeps its own ledger. Each job must be done once, or have a true reason, and no step may break a rule of the site.
Memory, journals and the CPU time of a job are shown for each fifth of the shifts. The exit code is 1 if the ledger has a complaint.
"""

import argparse
import contextlib
import os
import random
import signal
import statistics
import sys
import tempfile
import time
from pathlib import Path

import program
import tables
from drawn_sites import draw_jobs
from greedy import Table
from lamma import LammaError, Team

from records import random_sites, served, solving
from records.ledger import Ledger
from records.rules import predecessors, with_implied_jobs

# Real seconds of one second on the site.
UNIT_S = 0.002
JOBS_OF_A_SHIFT = 100
PATIENCE_S = 120
VICTIMS = ("robot", "coordinator", "simulator", "every process")


class Soak:
    def __init__(self, lamma: program.Lamma, team: Team, given: Table, ledger: Ledger, seed: int) -> None:
        self.lamma, self.team, self.given, self.ledger = lamma, team, given, ledger
        self.rng, self.usage = random.Random(f"shifts {seed}"), served.Usage(team)
        self.undone = 0

    def draw(self, shift: int) -> Table:
        verbs = random_sites.verbs_in_turn(self.given["work"], JOBS_OF_A_SHIFT)
        rows = {}
        for name, row in draw_jobs(self.rng, verbs, list(self.given["places"]), True).items():
            row |= {"after": [f"{it}s{shift}" for it in predecessors(row)]} if "after" in row else {}
            # The near deadline leaves no time for the way.
            deadline = 30_000 if "after" in row or name.startswith("wash") else self.rng.choice([row["takes"] + 1, 30_000])
            keys = {"earliest": 200, "deadline": deadline, "due": 1_000, "priority": 1}
            rows[f"{name}s{shift}"] = row | dict([self.rng.choice(list(keys.items()))] * (self.rng.random() < 0.15))
        return rows

    def hand_in(self, rows: Table, robots: Table | None = None) -> None:
        things = {name.split()[1] for name in rows}
        for name, row in with_implied_jobs({"jobs": rows, "work": self.given["work"]}).items():
            # The jobs on other objects that come before a changed one keep their own rows.
            if name.split()[1] not in things:
                continue
            times = {key: time.time() + row[key] * UNIT_S for key in ("earliest", "deadline") if key in row}
            # A deadline counts from the moment at which the team takes the request.
            times |= {"deadline": times["deadline"] + 1} if "deadline" in times else {}
            self.ledger.rows[name].append(row | times)
        self.team.submit_jobs(rows, robots=robots)

    def kill(self, victim: str) -> None:
        self.usage.cpu_s()
        roles = served.processes(self.team)
        pids = list(roles) if victim == "every process" else [self.rng.choice([it for it in roles if roles[it] == victim])]
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        if victim == "every process":
            while served.processes(self.team) or self.team.is_up():
                time.sleep(0.02)
            self.lamma.output("up", f"--run-dir={self.team.run_dir}")

    def wait_for(self, rows: Table, count: int) -> None:
        end = time.monotonic() + PATIENCE_S
        while sum(self.ledger.done[name] > 0 for name in rows) < count and time.monotonic() < end:
            time.sleep(0.02)

    def work(self, shift: int) -> None:
        rows, absent = self.draw(shift), self.rng.choice(list(self.given["robots"]))
        self.hand_in(rows, {name: {"shift": [0, 200_000 + shift]} for name in self.given["robots"]})
        self.wait_for(rows, 10)
        self.team.leave(absent)
        for name in self.rng.sample(list(rows), 5):
            rows[name] |= {"due": 500} if "at" not in rows[name] else {"at": self.rng.choice(list(self.given["places"]))}
            # The place of a job cannot change while a robot works on it.
            with contextlib.suppress(LammaError):
                self.hand_in({name: rows[name]})
        self.wait_for(rows, 25)
        self.kill(VICTIMS[shift % len(VICTIMS)])
        self.wait_for(rows, 40)
        self.team.join(absent)
        served.settle(self.team, PATIENCE_S)
        for name in rows:
            self.check(name)

    def check(self, name: str) -> None:
        mission, done = self.team.mission(name), self.ledger.done[name]
        self.undone += mission.state != "done"
        if done != (mission.state == "done") or not (done or self.has_excuse(name)):
            self.ledger.broken.append(f"{name} was done {done} times, and is {mission.state}: {mission.reason}")

    def has_excuse(self, name: str) -> bool:
        row = self.ledger.rows[name][-1]
        is_held_up = any(not self.ledger.done[it] and self.has_excuse(it) for it in predecessors(row))
        return is_held_up or row.get("deadline", time.time() + 1) < time.time()

    def journals_kib(self) -> float:
        return sum(file.stat().st_size for file in self.team.run_dir.glob("journal/*")) / 1024


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--shifts", type=int, default=50, metavar="N", help=f"of {JOBS_OF_A_SHIFT} jobs each [default: 50]")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--keep", type=Path, metavar="DIR", help="work in this new folder, and keep it")
    program.add_option(parser)
    args = parser.parse_args()
    lamma, given = program.find(args.lamma), random_sites.draw("full", JOBS_OF_A_SHIFT, args.seed)
    given["jobs"] = {}
    with tempfile.TemporaryDirectory() as scratch:
        folder, ledger = (args.keep or Path(scratch)).absolute(), Ledger(given, UNIT_S)
        world = solving.generate(lamma, given, folder)
        served.set_time_unit(world, UNIT_S)
        ledger.serve(folder / "x.sock")
        tables.head("jobs", "not done", "memory, MiB", "journals, KiB", "CPU, ms a job", "complaints")
        with served.team_on(lamma, world, f"--executor=unix:{folder}/x.sock") as team:
            soak, fifth, before, sizes = Soak(lamma, team, given, ledger, args.seed), max(1, args.shifts // 5), 0.0, []
            for shift in range(1, args.shifts + 1):
                soak.work(shift)
                cpu_s = soak.usage.cpu_s()
                sizes.append((soak.usage.mib, soak.journals_kib()))
                if shift % fifth == 0:
                    means = [f"{statistics.mean(column):.0f}" for column in zip(*sizes[-fifth:], strict=True)]
                    cost, before = (cpu_s - before) * 1000 / fifth / JOBS_OF_A_SHIFT, cpu_s
                    tables.line(shift * JOBS_OF_A_SHIFT, soak.undone, *means, f"{cost:.1f}", len(ledger.broken))
    print("", *ledger.broken[:20], sep="\n")
    return int(bool(ledger.broken))


if __name__ == "__main__":
    sys.exit(main())
