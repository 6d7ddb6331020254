#!/usr/bin/env python3
"""Measures `lamma solve` on twenty temporal competition instances, against `lamma plan --search anytime`.

The planner has 4 CPU seconds. It runs twice: on the task as published, and with the team's rule written into the domain
that a robot does one step at a time. A ratio is the team's makespan divided by the planner's. `lamma validate` checks
and prices every plan. The exit code is 1 if the team has no valid plan for an instance, or if any plan is invalid.
Options of `lamma solve` go behind `--`.
"""

import argparse
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from statistics import geometric_mean

import one_step
import program
import tables

CPU_SECONDS = 4
WALL_SECONDS = 300
DOMAINS = [
    (2002, "driverlog-time-automatic", [6, 9, 12, 15], ["driver", "truck"]),
    (2002, "depots-time-simple-automatic", [4, 7, 13, 17], ["truck", "hoist"]),
    (2002, "rovers-time-automatic", [8, 10, 12, 15], ["rover"]),
    (2002, "satellite-time-automatic", [9, 12, 15, 18], ["satellite"]),
    (2008, "elevator-temporal-satisficing-strips", [6, 9, 12, 15], ["elevator"]),
]


@dataclass(frozen=True)
class Instance:
    name: str
    domain: Path
    problem: Path
    agent_types: list[str]


@dataclass(frozen=True)
class Measured:
    team: float | None
    planner: float | None
    one_step: float | None
    cpu_s: float
    note: str  # the allocator, or why the team has no valid plan


def instances(collection: Path) -> list[Instance]:
    found = []
    for year, name, numbers, agent_types in DOMAINS:
        folder = collection / f"ipc-{year}" / "domains" / name
        for number in numbers:
            problem = folder / "instances" / f"instance-{number}.pddl"
            found.append(Instance(f"{name.split('-')[0]}-{number}", folder / "domain.pddl", problem, agent_types))
    return found


def write(folder: Path, domain: str, problem: str) -> None:
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    (folder / "domain.pddl").write_text(domain)
    (folder / "problem.pddl").write_text(problem)


def plan(lamma: program.Lamma, folder: Path, domain: str, problem: str) -> float | None:
    """The makespan of the planner's last plan. A run that has ended in the folder is not repeated."""
    if not (folder / "finished").exists():
        write(folder, domain, problem)
        # CPU time is limited from outside, since the planner's own limit is wall time and so depends on the host's load.
        limits = ["prlimit", f"--cpu={CPU_SECONDS}", "--core=0"]
        command = [lamma.path, "plan", "domain.pddl", "problem.pddl", "--search=anytime", "--plan-file=found.plan"]
        with (folder / "log").open("w") as log:
            wall = f"--time-limit={WALL_SECONDS}"
            subprocess.run([*limits, *command, wall], cwd=folder, stdout=log, stderr=log, check=False)
        (folder / "finished").touch()
    if not (folder / "found.plan").exists():
        return None
    try:
        return lamma.validate(folder, "found.plan").makespan
    except program.Invalid as why:
        raise SystemExit(f"the planner's plan in {folder} is INVALID: {why}") from why


def measure(lamma: program.Lamma, options: list[str], instance: Instance, folder: Path) -> Measured:
    domain = instance.domain.read_text()
    problem = instance.problem.read_text()
    planner = plan(lamma, folder / "planner", domain, problem)
    restricted = plan(lamma, folder / "one-step", *one_step.rewrite(domain, problem, instance.agent_types))

    write(folder / "team", domain, problem)
    task = ["--pddl", "domain.pddl", "problem.pddl", "--agent-type", ",".join(instance.agent_types)]
    solved = lamma.solve(folder / "team", [*task, *options], task=None)
    team = None
    if solved.result["outcome"] != "success":
        note = f"{solved.result['outcome']}: {solved.result.get('reason')}"
    else:
        try:
            team = lamma.price(folder / "team", solved).makespan
            note = solved.result["plan"].get("allocator") or "-"
        except program.Invalid as why:
            note = f"INVALID: {why}"
    return Measured(team, planner, restricted, solved.cpu_s, " ".join(note.split())[:200])


def ratio(ours: float | None, theirs: float | None) -> float | None:
    return ours / theirs if ours and theirs else None


def report(name: str, row: Measured) -> None:
    cells = [tables.number(row.team, 1)]
    for theirs in (row.planner, row.one_step):
        cells += [tables.number(theirs, 1), tables.number(ratio(row.team, theirs), 2)]
    tables.line(name, *cells, tables.number(row.cpu_s, 1), row.note)


def summary(rows: list[Measured]) -> None:
    print(f"\nthe team solved {sum(row.team is not None for row in rows)} of {len(rows)}")
    columns = {
        "planner": [ratio(row.team, row.planner) for row in rows],
        "planner with one step at a time": [ratio(row.team, row.one_step) for row in rows],
    }
    for name, column in columns.items():
        if ratios := [value for value in column if value]:
            print(f"team / {name}: geometric mean {geometric_mean(ratios):.3f}, over {len(ratios)} instances")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("collection", type=Path, help="a checkout of potassco/pddl-instances")
    parser.add_argument("names", nargs="*", metavar="DOMAIN[-NUMBER]", help="such as rovers or depots-4 [default: all]")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="keep all runs in DIR, and reuse the planner's")
    program.add_option(parser)
    split = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    args = parser.parse_intermixed_args(sys.argv[1:split])
    known = instances(args.collection)
    for name in args.names:
        if not any(name in (one.name, one.name.split("-")[0]) for one in known):
            parser.error(f"there is no {name}; choose from {', '.join(one.name for one in known)}")
    chosen = [one for one in known if not args.names or {one.name, one.name.split("-")[0]} & set(args.names)]
    if missing := [path for one in chosen for path in (one.domain, one.problem) if not path.is_file()]:
        parser.error(f"{missing[0]} is missing; name a checkout of potassco/pddl-instances")
    if shutil.which("prlimit") is None:
        parser.error("there is no program prlimit; install util-linux")
    lamma = program.find(args.lamma)

    tables.head("instance", "team", "planner", "ratio", "one step at a time", "ratio", "team's CPU, s", "allocator")
    rows = []
    with tempfile.TemporaryDirectory(prefix="lamma-competition-") as scratch:
        for instance in chosen:
            rows.append(measure(lamma, sys.argv[split + 1 :], instance, Path(args.keep or scratch) / instance.name))
            report(instance.name, rows[-1])
    summary(rows)
    return int(any(row.team is None for row in rows))


if __name__ == "__main__":
    sys.exit(main())
