"""Latency, throughput, growth and crash safety of a standing team in the generated warehouse. Prints JSON lines."""

import argparse
import contextlib
import json
import os
import random
import re
import shlex
import statistics
import sys
import tempfile
import time
from collections import Counter, deque
from pathlib import Path

from lamma import Mission, Team
from lamma._team import command
from support import HANG, PACKAGE, kill_at_random, processes

# Arms that reach every bay, so there is no map.
ARMS = """(define (domain arms) (:requirements :typing) (:types robot tote bay)
  (:predicates (tote-at ?t - tote ?b - bay) (holds ?r - robot ?t - tote) (empty ?r - robot))
  (:action take :parameters (?r - robot ?t - tote ?b - bay) :precondition (and (tote-at ?t ?b) (empty ?r))
    :effect (and (not (tote-at ?t ?b)) (not (empty ?r)) (holds ?r ?t)))
  (:action put :parameters (?r - robot ?t - tote ?b - bay) :precondition (holds ?r ?t)
    :effect (and (not (holds ?r ?t)) (empty ?r) (tote-at ?t ?b))))"""


class Load:
    """Missions that each bring a tote to a random other bay."""

    def __init__(self, team: Team, problem: str) -> None:
        self.team, self.rng = team, random.Random(0)
        self.totes = deque(re.findall(r"\(tote-at (\w+) (\w+)\)", problem.split("(:goal")[0]))
        self.bays = sorted(set(re.findall(r"bay\d+", problem)))

    def submit(self) -> Mission:
        tote, old = self.totes.popleft()
        new = self.rng.choice([bay for bay in self.bays if bay != old])
        self.totes.append((tote, new))
        return self.team.submit(goal=f"(tote-at {tote} {new})")


def write_arms(folder: Path, robots: int) -> None:
    objects = " ".join(f"r{n} - robot tote{n} - tote bay{n} - bay" for n in range(robots))
    facts = " ".join(f"(empty r{n}) (tote-at tote{n} bay{n})" for n in range(robots))
    folder.mkdir()
    (folder / "domain.pddl").write_text(ARMS)
    (folder / "problem.pddl").write_text(f"(define (problem day) (:domain arms) (:objects {objects}) (:init {facts}))")
    (folder / "world.toml").write_text('agent_types = ["robot"]')


def memory_kib(team: Team) -> int:
    """The proportional set sizes of all processes, so that shared memory counts once."""
    total = 0
    for pid in processes(team):
        # A process that was killed may end just now.
        with contextlib.suppress(OSError):
            total += sum(map(int, re.findall(r"^Pss: +(\d+)", Path(f"/proc/{pid}/smaps_rollup").read_text(), re.MULTILINE)))
    return total


def report(**figures: object) -> None:
    print(json.dumps(figures), flush=True)


def latency(load: Load, count: int) -> None:
    """One mission at a time. The whole `submit` call is added to the team's own figure, so this is an upper bound."""
    times = []
    for _ in range(count):
        start = time.monotonic()
        mission = load.submit()
        call_ms = (time.monotonic() - start) * 1000
        first_step_ms = mission.wait(HANG).first_step_ms
        assert first_step_ms is not None, mission
        times.append(call_ms + first_step_ms)
    percentiles = statistics.quantiles(times, n=100, method="inclusive")
    report(probes=count, median_ms=round(percentiles[49], 1), p99_ms=round(percentiles[98], 1))


def stream(load: Load, count: int, kills: int) -> None:
    """Keeps one mission open for each tote. Journals grow and are compacted in turn, so their peak is reported."""
    team, rng, start, peak = load.team, random.Random(1), time.monotonic(), 0
    doomed = set(rng.sample(range(count), kills))
    killed: Counter[str] = Counter()
    missions: list[Mission] = []
    for index in range(count):
        while len(missions) < min(count, index + len(load.totes)):
            missions.append(load.submit())
        if index in doomed:
            killed[kill_at_random(team, rng)] += 1
        missions[index].wait(HANG)
        peak = max(peak, sum(file.stat().st_size for file in team.run_dir.glob("journal/*.jsonl")))
        if (ended := index + 1) % 1000 == 0 or ended == count:
            rate = round(ended / (time.monotonic() - start), 1)
            report(missions=ended, per_second=rate, memory_kib=memory_kib(team), journal_peak_kib=peak >> 10)
            peak = 0
    final = [team.mission(mission.id) for mission in missions]
    report(states=Counter(mission.state for mission in final), killed=killed)
    undone = [mission for mission in final if mission.state != "done"]
    assert not undone, undone[:5]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name, default in {"robots": 20, "missions": 10_000, "probes": 300, "kills": 0}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--run-dir", type=os.path.abspath, help="keep the team's folder here")
    parser.add_argument("--without-map", action="store_true", help="fixed arms in the place of the warehouse")
    parser.add_argument("--own-allocator", action="store_true", help="examples/greedy_allocator.py assigns the jobs")
    args = parser.parse_args()
    allocator = shlex.join(["env", f"PYTHONPATH={PACKAGE}", sys.executable, f"{PACKAGE}/examples/greedy_allocator.py"])
    options = [f"--allocator=command:{allocator}"] if args.own_allocator else []
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        if args.without_map:
            write_arms(Path("w"), args.robots)
        else:
            command("new", "--world=w", f"--robots={args.robots}")
        with Team.up("w", run_dir=args.run_dir, options=options) as team:
            load = Load(team, Path("w/problem.pddl").read_text())
            stream(load, args.missions, args.kills)
            if args.probes > 1:
                latency(load, args.probes)


if __name__ == "__main__":
    main()
