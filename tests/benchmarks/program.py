"""Calls lamma, and measures it."""

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any


class Invalid(Exception):
    """A plan that `lamma validate` rejects, or whose makespan is not the one reported."""


@dataclass(frozen=True)
class Measured:
    """A command's result, the CPU time of all its processes, and the memory of the largest."""

    result: dict[str, Any]
    cpu_s: float
    peak_mib: float


@dataclass(frozen=True)
class Price:
    makespan: float
    cost: float


@dataclass(frozen=True)
class Lamma:
    path: str

    def call(self, *args: object, folder: Path | None = None) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.path, *map(str, args)], cwd=folder, capture_output=True, text=True, check=False)

    def output(self, *args: object) -> str:
        done = self.call(*args)
        if done.returncode != 0:
            raise SystemExit(f"lamma {' '.join(map(str, args))}: exit code {done.returncode}\n{done.stderr[-500:]}")
        return done.stdout

    def literal(self) -> list[str]:
        """The options with which a household's plan has no restoring steps. Releases before 0.1.8 need none."""
        return ["--no-tidy"] if "--no-tidy" in self.output("solve", "--help") else []

    def measure(self, *args: object, folder: Path | None = None) -> Measured:
        """Runs a command that takes `--format`."""
        with tempfile.NamedTemporaryFile("r") as usage:
            counter = [sys.executable, "-I", "-S", str(Path(__file__).resolve().with_name("usage.py")), usage.name]
            command = [*counter, self.path, *map(str, args), "--format=json"]
            done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
            figures = usage.read().split()
        if not figures:
            raise SystemExit(done.stderr)
        cpu_s, peak_kib = map(float, figures)
        return Measured(result_of(done), cpu_s, peak_kib / 1024)

    def solve(self, folder: Path, options: list[str], task: str | None = "--world=.") -> Measured:
        """Leaves the run's folder, `result.json` and `team.plan` in `folder`. With no `task`, the options name it."""
        (folder / "team.plan").unlink(missing_ok=True)
        solved = self.measure("solve", *filter(None, [task]), "--plan-file=team.plan", *options, folder=folder)
        (folder / "result.json").write_text(json.dumps(solved.result))
        return solved

    def validate(self, world: Path, plan: str) -> Price:
        domain = "union.pddl" if (world / "union.pddl").exists() else "domain.pddl"
        verdict = result_of(self.call("validate", domain, "problem.pddl", plan, "--format=json", folder=world))
        if not verdict.get("valid"):
            raise Invalid(verdict["reason"])
        return Price(verdict["makespan"], verdict["cost"])

    def validate_parallel(self, world: Path, plan: str, steps: list[tuple[float, str]]) -> Price:
        """Checks a classical plan with its start times, so that the makespan is the validator's too."""
        (world / plan).write_text("".join(f"{start}: {step}\n" for start, step in steps))
        price = self.validate(world, plan)
        # The validator's steps take no time, and a team's take 1.
        return Price(price.makespan + 1 - min(start for start, _ in steps), price.cost)

    def price(self, world: Path, solved: Measured) -> Price:
        """What the validator makes of the team's plan."""
        plan = solved.result["plan"]
        lines = [line for line in (world / "team.plan").read_text().splitlines() if line and line[0] != ";"]
        if lines[0].startswith("("):
            starts = [action["start"] for action in plan["actions"]]
            price = self.validate_parallel(world, "parallel.plan", list(zip(starts, lines, strict=True)))
        else:
            price = self.validate(world, "team.plan")
        if abs(price.makespan - plan["makespan"]) > 0.01:
            raise Invalid(f"the makespan is {price.makespan:g}, but {plan['makespan']:g} is reported")
        return price


def result_of(done: subprocess.CompletedProcess[str]) -> dict[str, Any]:
    try:
        return dict(json.loads(done.stdout))
    except json.JSONDecodeError:
        return {"outcome": "error", "reason": f"exit code {done.returncode}: {done.stderr[-300:]}"}


def add_option(parser: argparse.ArgumentParser) -> None:
    default = os.environ.get("LAMMA", "lamma")
    parser.add_argument(
        "--lamma", default=default, metavar="PATH", help="the program [default: $LAMMA, or on the PATH]"
    )


def find(name: str) -> Lamma:
    path = shutil.which(name)
    if path is None:
        raise SystemExit(f"there is no program {name}; name it with --lamma")
    return Lamma(os.path.abspath(path))
