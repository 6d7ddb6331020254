#!/usr/bin/env python3
"""Measures `lamma run` on shipped worlds with 50 robot processes, beside other planners, and prints a Markdown table.

Peers are taken from $FAST_DOWNWARD (fast-downward.py) and $KAIROS, and left out where these are not set.
"""

import argparse
import json
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import program

LAMMA = os.path.abspath(os.environ["LAMMA"]) if "LAMMA" in os.environ else "lamma"
PEER_SECONDS = 30
Row = list[object]


@dataclass(frozen=True)
class Run:
    result: dict[str, Any]
    record: list[dict[str, Any]]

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
    return Run(result, record)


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


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, epilog="$LAMMA names the program; by default it is on the PATH.")
    parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for number, row in enumerate(worlds()):
            print("|", " | ".join(map(str, row)), "|", flush=True)
            if number == 0:
                print("|" + " --- |" * len(row))


if __name__ == "__main__":
    main()
