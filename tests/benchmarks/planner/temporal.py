#!/usr/bin/env python3
"""Runs lamma, Kairos and LPG-td on the IPC instances in temporal.txt, with 10 CPU seconds each.

lamma and LPG run in anytime mode, Kairos until its first plan. A plan counts if `kairos validate` accepts it.
Each result is kept in the output folder, so the same command resumes an interrupted run.
"""

import argparse
import json
import re
import shutil
import statistics
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

PLANNERS = ("lamma", "kairos", "lpg")
CPU_SECONDS = 10
WALL_SECONDS = 60
STEP = re.compile(r"^\s*([\d.]+):\s*(\([^)]*\))\s*(?:\[([\d.]+)\])?", re.MULTILINE)


@dataclass(frozen=True)
class Instance:
    name: str
    domain: Path
    problem: Path


def instances(root: Path) -> list[Instance]:
    found = []
    for line in Path(__file__).with_suffix(".txt").read_text().splitlines():
        if not line or line.startswith("#"):
            continue
        year, name, *numbers = line.split()
        folder = root / f"ipc-{year}" / "domains" / name
        for number in numbers:
            own = folder / "domains" / f"domain-{number}.pddl"
            problem = folder / "instances" / f"instance-{number}.pddl"
            if not problem.is_file():
                raise SystemExit(f"{problem} is missing: --instances takes a checkout of potassco/pddl-instances")
            found.append(Instance(f"{year}-{name}-{number}", own if own.exists() else folder / "domain.pddl", problem))
    return found


def run(planner: str, programs: dict[str, str], instance: Instance, folder: Path) -> dict[str, float | None]:
    """Runs one planner in `folder`; returns the makespan of its last valid plan and the number of rejected ones."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    # LPG has fixed-size buffers for paths.
    shutil.copy(instance.domain, folder / "d.pddl")
    shutil.copy(instance.problem, folder / "p.pddl")
    arguments = {
        "lamma": "plan d.pddl p.pddl --search anytime --memory-limit 4000 --plan-file found",
        "kairos": f"d.pddl p.pddl --no-anytime --threads 1 --timeout {WALL_SECONDS} --memory 4000 --output found",
        "lpg": "-o d.pddl -f p.pddl -seed 1 -n 100 -out found",
    }[planner].split()
    limits = ["timeout", "--signal=KILL", str(WALL_SECONDS), "prlimit", f"--cpu={CPU_SECONDS}", "--core=0"]
    with (folder / "log").open("w") as log:
        subprocess.run([*limits, programs[planner], *arguments], cwd=folder, stdout=log, stderr=log, check=False)
    plans = [path for path in folder.glob("found*") if path.suffix != ".part"]
    rejected = 0
    for plan in sorted(plans, key=lambda path: (path.stat().st_mtime_ns, len(path.name), path.name), reverse=True):
        steps = STEP.findall(plan.read_text())
        if not steps:
            continue
        lines = [f"{start}: {act}" + (f" [{length}]" if length else "") for start, act, length in steps]
        (folder / "checked").write_text("\n".join(lines) + "\n")
        epsilon = "0.0001" if planner == "lpg" else "0.001"
        check = [programs["kairos"], "validate", "d.pddl", "p.pddl", "checked", "--epsilon", epsilon]
        if subprocess.run(check, cwd=folder, capture_output=True, timeout=WALL_SECONDS, check=False).returncode == 0:
            makespan = max(float(start) + float(length or 0) for start, _, length in steps)
            return {"makespan": makespan, "rejected": rejected}
        rejected += 1
    return {"makespan": None, "rejected": rejected}


def report(names: list[str], out: Path) -> None:
    results = {p: [json.loads((out / p / f"{name}.json").read_text()) for name in names] for p in PLANNERS}
    spans = {p: [result["makespan"] for result in results[p]] for p in PLANNERS}
    rows = [["instance", *PLANNERS], ["---"] * 4]
    for name, *values in zip(names, *spans.values()):
        rows.append([name, *(f"{value:.1f}" if value else "-" for value in values)])
    rows.append(["solved", *(str(sum(map(bool, spans[p]))) for p in PLANNERS)])
    rows.append(["with a rejected plan", *(str(sum(r["rejected"] > 0 for r in results[p])) for p in PLANNERS)])
    print("\n".join(f"| {' | '.join(row)} |" for row in rows))
    for peer in PLANNERS[1:]:
        if ratios := [ours / theirs for ours, theirs in zip(spans["lamma"], spans[peer]) if ours and theirs]:
            mean = statistics.geometric_mean(ratios)
            print(f"lamma / {peer}: geometric mean {mean:.2f}, worst {max(ratios):.2f}, over {len(ratios)} instances")


def program(name: str) -> str:
    if path := shutil.which(name):
        return str(Path(path).absolute())
    raise argparse.ArgumentTypeError(f"{name} is not an executable program")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--instances", type=Path, required=True, help="a checkout of potassco/pddl-instances")
    parser.add_argument("--out", type=Path, required=True, help="the folder for plans, logs and results")
    for planner in PLANNERS:
        parser.add_argument(f"--{planner}", type=program, default=planner, help="the path of this program")
    parser.add_argument("--only", nargs="+", choices=PLANNERS, default=PLANNERS, help="run only these planners")
    parser.add_argument("--jobs", type=int, default=1, help="runs at a time")
    parser.add_argument("--slice", type=float, default=float("inf"), help="start no run after so many seconds")
    args = parser.parse_args()
    programs = {planner: getattr(args, planner) for planner in PLANNERS}
    chosen = instances(args.instances)
    deadline = time.monotonic() + args.slice

    def finish(job: tuple[str, Instance]) -> bool:
        planner, instance = job
        folder: Path = args.out / planner / instance.name
        result = folder.with_suffix(".json")
        if not result.exists() and planner in args.only and time.monotonic() < deadline:
            result.write_text(json.dumps(run(planner, programs, instance, folder)))
        return result.exists()

    with ThreadPoolExecutor(args.jobs) as pool:
        done = list(pool.map(finish, [(planner, instance) for instance in chosen for planner in PLANNERS]))
    if not all(done):
        raise SystemExit(f"{sum(done)} of {len(done)} runs are done; repeat the command to go on")
    report([instance.name for instance in chosen], args.out)


if __name__ == "__main__":
    main()
