"""Runs small tasks, of which each stage of planning decides at least one, and prints the quality of their plans.

The simulator checks every step. Effort is counted, so the values are the same on every host. The value is the metric
where a task has one, and else the makespan. The exit code is 1 if a task does not reach its goal.
"""

import argparse
import json
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import program
import tables
from sites import standard
from sites.grid import Size

HERE = Path(__file__).resolve().parent
CASES = HERE.parents[1] / "deploy/lamma/tests/cases"
QUICK = "--effort=quick"
# Writes what a task needs into an empty folder, and gives the arguments of `lamma run` there.
Task = Callable[[program.Lamma, Path], list[str]]


def shipped(example: str, robots: int, goals: int, *options: str) -> Task:
    def write(lamma: program.Lamma, folder: Path) -> list[str]:
        lamma.output("new", "--world", folder / "w", "--example", example, f"--robots={robots}", f"--goals={goals}")
        return ["--world=w", *options]

    return write


def crowded(lamma: program.Lamma, folder: Path) -> list[str]:
    site = CASES / "fleets/crowded-map/map.geojson"
    lamma.output("new", "--world", folder / "w", "--map", site, "--robots=9", "--goals=8", "--seed=1")
    # Reinsertion would make up for a poor choice of robots.
    return ["--world=w", QUICK, "--no-improve"]


def twist(name: str, robots: int, jobs: int, *options: str) -> Task:
    def write(_: program.Lamma, folder: Path) -> list[str]:
        standard.write(name, Size(robots, jobs, side=8), 1, folder / "w")
        return ["--world=w", *options]

    return write


def pddl(source: Path, *options: str) -> Task:
    return lambda _lamma, _folder: ["--pddl", str(source / "domain.pddl"), str(source / "problem.pddl"), *options]


def household(instruction: str, team: str, *options: str) -> Task:
    return lambda lamma, _folder: [instruction, "--scene=FloorPlan6", f"--team={team}", *options, *lamma.literal()]


CHORES = "Wash the plate, slice the bread and put the egg in the microwave"
COOKING = "Cook the potato, fill the mug with coffee and toast the bread"
TIDY = (
    "Put the tomato, the apple, the lettuce, the bread and the potato in the fridge, "
    "switch off the light and wash the plate"
)
TASKS: dict[str, Task] = {
    "warehouse": shipped("warehouse", 12, 24),
    "small-warehouse": shipped("warehouse", 3, 4),
    "hospital": shipped("hospital", 8, 12),
    "assembly": shipped("assembly", 4, 4),
    "traffic": shipped("traffic", 16, 16),
    "crowded": crowded,
    "fridge": household("Put the tomato, the apple and the lettuce in the fridge", "robot1,robot2"),
    "fridge-travel": household("Put the tomato, the apple and the lettuce in the fridge", "robot1,robot2", "--travel"),
    # Without improvers, which would make up for a missing allocator.
    "chores": household(CHORES, "robot1,robot2,robot3", QUICK, "--no-improve"),
    "cooking": household(COOKING, "robot1,robot2,robot3", QUICK, "--no-improve"),
    "tidy": household(TIDY, "robot1,robot2,robot3", QUICK, "--no-improve"),
    "held": twist("held", 4, 8, QUICK, "--no-improve"),
    "heading": twist("heading", 4, 8, QUICK),
    "stock": twist("stock", 4, 8, QUICK),
    "total": pddl(CASES / "planning/repair-of-a-total", "--agent-type=tanker"),
    "deadline": pddl(CASES / "teams/timed-literals"),
    "towers": pddl(HERE / "tasks/towers", "--agent-type=arm", QUICK),
    "priced-towers": pddl(HERE / "tasks/priced-towers", "--agent-type=arm", QUICK),
    "tiles": pddl(HERE / "tasks/tiles", "--agent-type=arm", QUICK),
    "carts": pddl(HERE / "tasks/carts", "--agent-type=porter", QUICK),
}


@dataclass(frozen=True)
class Run:
    value: float | None
    bound: float
    cpu_s: float
    # The event log's entries of the kind `stage`.
    stages: list[dict[str, Any]]
    failure: str
    is_cut_short: bool

    def planners(self) -> list[str]:
        """The stages that have made the plan or a better one."""
        return [entry["stage"] for entry in self.stages if "who" in entry]


def run(lamma: program.Lamma, task: Task, time_limit: int = 600) -> Run:
    """The usual limits are far away, so that the host's load decides nothing."""
    with tempfile.TemporaryDirectory(prefix="lamma-quick-") as scratch:
        folder = Path(scratch)
        options = ["--bus=inproc", "--run-dir=run", f"--time-limit={time_limit}", "--stall-limit=120"]
        done = lamma.measure("run", *task(lamma, folder), *options, folder=folder)
        log = folder / "run/record.jsonl"
        entries = [json.loads(line) for line in log.read_text().splitlines()] if log.exists() else []
    stages, result = [entry for entry in entries if entry["kind"] == "stage"], done.result
    plan = result.get("plan") or {}
    is_cut_short = bool(plan.get("cut_short"))
    if result["outcome"] != "success":
        failure = " ".join(f"{result['outcome']}: {result['reason']}".split())[:120]
        return Run(None, 0, done.cpu_s, stages, failure, is_cut_short)
    return Run(plan.get("cost", plan["makespan"]), plan["makespan_lower_bound"], done.cpu_s, stages, "", is_cut_short)


def arguments() -> tuple[program.Lamma, list[str]]:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tasks", nargs="*", help=f"of {', '.join(TASKS)}; all by default")
    program.add_option(parser)
    args = parser.parse_args()
    if unknown := [name for name in args.tasks if name not in TASKS]:
        parser.error(f"there is no task {unknown[0]}")
    return program.find(args.lamma), args.tasks or list(TASKS)


def main() -> int:
    lamma, names = arguments()
    tables.head("task", "value", "lower bound", "CPU, s", "planned by")
    has_failed = False
    for name in names:
        done = run(lamma, TASKS[name])
        figures = tables.number(done.value, 2), f"{done.bound:g}", f"{done.cpu_s:.1f}"
        tables.line(name, *figures, done.failure or ", ".join(done.planners()) or "-")
        has_failed |= done.value is None
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
