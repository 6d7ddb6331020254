"""The CPU time that each kind of process spends on one step of an executor. Prints a JSON line.

The robots drive along a corridor that has room for all, and planning is over before the measurement begins.
"""

import argparse
import asyncio
import json
import os
import random
import tempfile
import threading
import time
from collections import Counter
from pathlib import Path

from benchmark import report
from lamma import Team
from support import eventually, processes

DOMAIN = """(define (domain corridors) (:requirements :typing) (:types robot place)
  (:predicates (at ?r - robot ?p - place) (lane ?a ?b - place))
  (:action drive :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (lane ?a ?b))
    :effect (and (not (at ?r ?a)) (at ?r ?b))))"""


class Vehicles:
    """An executor without a ledger, whose steps take about `seconds`."""

    def __init__(self, seconds: float, ahead: int) -> None:
        self.seconds, self.ahead, self.steps = seconds, ahead, 0

    async def converse(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        writer.write(json.dumps({"type": "hello", "ahead": self.ahead}).encode() + b"\n")
        async for line in reader:
            await asyncio.sleep(self.seconds * random.uniform(0.5, 1.5))
            writer.write(json.dumps({"type": "end", "id": json.loads(line)["id"], "ok": True}).encode() + b"\n")
            self.steps += 1

    async def serve(self, path: Path) -> None:
        await (await asyncio.start_unix_server(self.converse, path, backlog=1024)).serve_forever()


def usage(team: Team) -> tuple[Counter[str], Counter[str]]:
    """By role, the nanoseconds on a CPU, and how often a thread was given one."""
    spent, turns = Counter[str](), Counter[str]()
    for pid, role in processes(team).items():
        for thread in Path(f"/proc/{pid}/task").iterdir():
            nanoseconds, _, timeslices = map(int, (thread / "schedstat").read_text().split())
            spent[role] += nanoseconds
            turns[role] += timeslices
    return spent, turns


def write_world(robots: list[str], length: int) -> None:
    objects = f"{' '.join(robots)} - robot {' '.join(f'p{n}' for n in range(length + 1))} - place"
    init = [f"(at {robot} p0)" for robot in robots] + [f"(lane p{n} p{n + 1})" for n in range(length)]
    Path("world").mkdir()
    Path("world/domain.pddl").write_text(DOMAIN)
    problem = f"(define (problem p) (:domain corridors) (:objects {objects}) (:init {' '.join(init)}))"
    Path("world/problem.pddl").write_text(problem)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name, default in {"robots": 60, "steps": 30, "ahead": 1}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--seconds", type=float, default=0.3, help="of a step")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        robots, path = [f"r{number}" for number in range(args.robots)], Path("vehicles.sock").absolute()
        write_world(robots, args.steps)
        vehicles = Vehicles(args.seconds, args.ahead)
        threading.Thread(target=asyncio.run, args=(vehicles.serve(path),), daemon=True).start()
        eventually(path.exists)
        with Team.up("world", executor=f"unix:{path}") as team:
            team.submit(goal=f"(and {' '.join(f'(at {robot} p{args.steps})' for robot in robots)})")
            eventually(lambda: vehicles.steps >= args.robots * args.steps // 10)
            (spent, turns), first, start = usage(team), vehicles.steps, time.monotonic()
            eventually(lambda: vehicles.steps >= args.robots * args.steps * 8 // 10)
            (spent_now, turns_now), steps = usage(team), vehicles.steps - first
            report(
                steps=steps,
                cpu_ms_per_step={role: round(ns / 1e6 / steps, 2) for role, ns in (spent_now - spent).items()},
                wakes_per_step={role: round(count / steps, 1) for role, count in (turns_now - turns).items()},
                pace=round(steps * args.seconds / args.robots / (time.monotonic() - start), 3),
            )


if __name__ == "__main__":
    main()
