#!/usr/bin/env python3
"""Measures whole teams with `lamma run`, one process per robot, and prints a Markdown table for each part.

Peers are taken from $FAST_DOWNWARD (fast-downward.py) and $KAIROS, and left out where these are not set.
"""

import argparse
import json
import os
import signal
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import depot
import program

LAMMA = os.path.abspath(os.environ["LAMMA"]) if "LAMMA" in os.environ else "lamma"
SENTENCE = "Put the tomato and the lettuce in the fridge, then switch off the light"
PEER_SECONDS = 30
Row = list[object]


@dataclass(frozen=True)
class Run:
    result: dict[str, Any]
    record: list[dict[str, Any]]
    cpu_s: float
    coordinator_mib: float

    def times(self, *kinds: str) -> list[float]:
        """Seconds since the launch at which the record has entries of these kinds."""
        return sorted(line["t"] / 1e6 for line in self.record if line["kind"] in kinds)

    def first_step(self) -> str:
        return f"{self.times('begun', 'applied')[0]:.2f}"

    def makespan(self) -> float:
        return float(self.result["plan"]["makespan"])


def lamma(*args: object) -> str:
    done = subprocess.run([LAMMA, *map(str, args)], capture_output=True, text=True, timeout=900, check=False)
    if done.returncode != 0:
        raise SystemExit(f"lamma {' '.join(map(str, args))}: exit code {done.returncode}\n{done.stdout[:500]}{done.stderr[-500:]}")
    return done.stdout


def run(*args: object) -> Run:
    done = program.Lamma(LAMMA).measure("run", *args, "--time-limit=600", "--join-limit=120")
    result = done.result
    if result["outcome"] != "success":
        raise SystemExit(f"lamma run {' '.join(map(str, args))}: {result['outcome']}: {result.get('reason')}")
    folder = Path(result["run_dir"])
    record = [json.loads(line) for line in (folder / "record.jsonl").read_text().splitlines()]
    peak_kib = json.loads((folder / "usage-coordinator.json").read_text())["peak_kib"]
    return Run(result, record, done.cpu_s, peak_kib / 1024)


def depots(sizes: list[tuple[int, int, int]]) -> Iterator[Row]:
    yield ["robots / jobs / side", "given as", "first step, s", "makespan", "dispatcher's", "coordinator, MiB"]
    for robots, jobs, side in sizes:
        for form in ("pddl", "world"):
            folder = Path(f"depot-{robots}-{form}")
            baseline = depot.write(folder, robots, jobs, side, multi_agent=form == "pddl")
            files = [folder / "domain.pddl", folder / "problem.pddl"]
            done = run(f"--{form}", *(files if form == "pddl" else [folder]), "--plan-file=plan")
            lamma("validate", *files, "plan")
            yield [f"{robots} / {jobs} / {side}", f"--{form}", done.first_step(), f"{done.makespan():g}", baseline, f"{done.coordinator_mib:.0f}"]


def peer(command: list[str], plan: Path) -> str:
    plan.unlink(missing_ok=True)
    limits = ["timeout", "--signal=KILL", str(PEER_SECONDS), "prlimit", f"--as={8 << 30}"]
    done = subprocess.run([*limits, *command], capture_output=True, check=False)
    if plan.exists() and plan.stat().st_size > 0:
        return f"{sum('(' in line and not line.startswith(';') for line in plan.read_text().splitlines())} steps"
    return f"no plan in {PEER_SECONDS} s" if done.returncode == -signal.SIGKILL else f"no plan (exit code {done.returncode})"


def worlds() -> Iterator[Row]:
    yield ["world", "first step, s", "steps", "makespan", "origin", "Fast Downward (lama-first)", "Kairos"]
    for name in ("hospital", "assembly"):
        lamma("new", "--world", name, "--example", name, "--robots=50", "--goals=100")
        done = run("--world", name, "--plan-file=plan")
        Path("union.pddl").write_text(lamma("show", "--world", name, "--domain"))
        files = ["union.pddl", f"{name}/problem.pddl"]
        lamma("validate", *files, "plan")
        downward, kairos, found = os.environ.get("FAST_DOWNWARD"), os.environ.get("KAIROS"), Path("found")
        peers = [
            downward and peer([sys.executable, downward, "--plan-file", "found", "--alias", "lama-first", *files], found),
            kairos and peer([kairos, *files, "--no-anytime", "--threads", "1", "--output", "found"], found),
        ]
        plan = done.result["plan"]
        yield [name, done.first_step(), plan["length"], f"{done.makespan():.0f}", plan["origin"], *(text or "-" for text in peers)]


def steps_by_robot(plan: dict[str, Any]) -> dict[str, list[object]]:
    steps: dict[str, list[object]] = {}
    for step in plan["steps"]:
        steps.setdefault(step["robot"], []).append([step["action"], step["args"]])
    return steps


def kill() -> Iterator[Row]:
    yield ["fault", "death to new plan, s", "survivors that keep their plans"]
    lamma("new", "--world", "fleet", "--robots=100", "--goals=200")
    for fault in ("kill r10 at time 1", "kill r41 at time 8", "kill r76 at time 15"):
        done = run("--world", "fleet", "--fault", fault)
        first, second = (steps_by_robot(line) for line in done.record if line["kind"] == "plan")
        changed = sum(first.get(robot, [])[-len(steps) :] != steps for robot, steps in second.items())
        yield [fault, f"{done.times('plan')[1] - done.times('injected', 'died')[0]:.2f}", f"{99 - changed} of 99"]


def household() -> Iterator[Row]:
    yield ["robots", "CPU, s", "of which start-up", "first step, s", "makespan"]
    literal = program.find(LAMMA).literal()
    for team in ("robot1,robot17,robot24", "10", "100"):
        runs = [run(SENTENCE, "--scene=6", "--team", team, *literal) for _ in range(5)]
        # A sentence that holds already costs the start of the processes, and reading it.
        idle = [run("Close the fridge", "--scene=6", "--team", team) for _ in range(5)]
        cpu, start_up = (statistics.median(one.cpu_s for one in each) for each in (runs, idle))
        yield [team, f"{cpu:.2f}", f"{start_up:.2f}", sorted(one.first_step() for one in runs)[2], f"{runs[0].makespan():g}"]


PARTS: dict[str, Callable[[], Iterator[Row]]] = {
    "depot": lambda: depots([(16, 32, 8), (100, 200, 12)]),
    "depot-1000": lambda: depots([(1000, 1000, 20)]),
    "worlds": worlds,
    "kill": kill,
    "household": household,
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, epilog="$LAMMA names the program; by default it is on the PATH.")
    parser.add_argument("parts", nargs="+", choices=PARTS)
    parts = parser.parse_args().parts
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for part in parts:
            for number, row in enumerate(PARTS[part]()):
                print("|", " | ".join(map(str, row)), "|", flush=True)
                if number == 0:
                    print("|" + " --- |" * len(row))
            print()


if __name__ == "__main__":
    main()
