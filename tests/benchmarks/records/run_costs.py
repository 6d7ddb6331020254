"""What repairs cost, each divided by the CPU time of one plan that is measured beside it.

crew, plain   100 jobs that arrive one by one.
noise         500 jobs with all features, whose durations vary.
kill          One of 300 robots in traffic dies. The times are those of the planning stages in the event log.
backlog       300 jobs that arrive long before five robots can do them, divided by 100 such jobs.

With --reference, that program makes the one plan, and its own repairs are measured too. The last column shows whether a saving
has cost quality.
"""

import argparse
import json
import shutil
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from statistics import mean
from typing import Any

import program
from markdown import Table
from runs import read_log

from records.names import site_file

LIMITS = ["--time-limit=3000", "--join-limit=600", "--stall-limit=600"]


@dataclass(frozen=True)
class Cost:
    cpu_s: float
    note: str


class Runner:
    """Runs one program, in worlds that it has generated itself."""

    def __init__(self, lamma: program.Lamma, folder: Path) -> None:
        self.lamma, self.folder = lamma, folder
        folder.mkdir()

    def site(self, name: str, data: dict[str, Any]) -> list[str]:
        (self.folder / f"{name}.json").write_text(json.dumps(data))
        return self.world(name, f"--site={self.folder / name}.json")

    def world(self, name: str, *source: str) -> list[str]:
        if not (self.folder / name).exists():
            self.lamma.output("new", f"--world={self.folder / name}", *source)
        return [f"--world={name}"]

    def run(self, *options: str) -> Cost:
        shutil.rmtree(self.folder / "run", ignore_errors=True)
        ran = self.lamma.measure("run", *options, *LIMITS, "--run-dir=run", folder=self.folder)
        measures = ran.result["measures"]
        note = f"{measures['replans']} repairs, {measures['goal_share']:.1%} done, makespan {ran.result['plan']['makespan']:.0f}"
        ends = [job["end"] - job["arrived"] for job in ran.result["jobs"] if job["end"] is not None]
        note += f", service time {mean(ends):.1f}"
        return Cost(ran.cpu_s, note)

    def planning_s(self) -> list[float]:
        """Of each pass of the last run."""
        stages = (it for it in read_log(self.folder / "run") if it["kind"] == "stage")
        return [it["us"] / 1e6 for it in stages if it["stage"] in ("scheduler", "replanning")]


def on_site(family: str, event: str, runner: Runner, seed: int, is_reference: bool) -> Cost:
    world = runner.site(name := f"{family}-{seed}", site_file(name))
    return runner.run(*world) if is_reference else runner.run(*world, event)


def kill(runner: Runner, seed: int, is_reference: bool) -> Cost:
    world = runner.world("traffic", "--example=traffic", "--robots=300", f"--seed={seed - 1}")
    note = runner.run(*world, "--workers=2", "--fault=kill r1 at time 3").note
    first, *later = runner.planning_s()
    return Cost(first if is_reference else sum(later), note)


def backlog(runner: Runner, seed: int, is_reference: bool) -> Cost:
    count, verbs = 100 if is_reference else 300, ("scan", "weld", "scan", "scan", "weld", "scan", "mount")
    site = {
        "places": {f"p{n}": [n * 67 % 200, n * n * 29 % 200] for n in range(20)},
        "kinds": {"rover": {"speed": 2, "skills": ["scan", "weld"]}},
        "robots": {f"r{n}": {"kind": "rover", "at": f"p{n}"} for n in range(5)},
        "tools": {"torch": {"at": "p7"}},
        "work": {"scan": {"takes": 30}, "weld": {"takes": 25, "tool": "torch"}, "mount": {"takes": 30, "crew": ["scan", "scan"]}},
        "jobs": {f"{verbs[n % 7]} part{n}": {"at": f"p{n * 11 % 20}"} for n in range(count)},
    }
    return runner.run(*runner.site(f"backlog-{count}", site), "--arrivals=poisson 1", f"--seed={seed - 1}")


# Each gives the cost of the repairs, or of what they are divided by.
PARTS: dict[str, Callable[[Runner, int, bool], Cost]] = {
    "crew": partial(on_site, "crew-100", "--arrivals=1 every 5"),
    "plain": partial(on_site, "plain-100", "--arrivals=1 every 3"),
    "noise": partial(on_site, "full-500", "--fault=vary each by 30%"),
    "kill": kill,
    "backlog": backlog,
}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    program.add_option(parser)
    parser.add_argument("parts", nargs="*", metavar="PART", help="[default: all]")
    parser.add_argument("--reference", metavar="PATH", help="another lamma, such as the last release")
    parser.add_argument("--seed", type=int, default=1, help="[default: %(default)s]")
    args = parser.parse_args()
    for part in set(args.parts) - set(PARTS):
        parser.error(f"there is no part {part}; choose from {', '.join(PARTS)}")
    rows = []
    with tempfile.TemporaryDirectory() as scratch:
        own = Runner(program.find(args.lamma), Path(scratch, "own"))
        other = Runner(program.find(args.reference), Path(scratch, "reference")) if args.reference else None
        for part in args.parts or PARTS:
            # A backlog is divided by a smaller one of the same program.
            reference = other if other and part != "backlog" else None
            divisor = PARTS[part](reference or own, args.seed, True).cpu_s
            for label, runner in [(part, own), *([(f"{part}, reference", reference)] if reference else [])]:
                cost = PARTS[part](runner, args.seed, False)
                rows.append([label, f"{cost.cpu_s:.2f}", f"{divisor:.2f}", f"{cost.cpu_s / divisor:.2f}", cost.note])
    print(Table(["run", "CPU, s", "divisor, s", "ratio", "result"], rows))


if __name__ == "__main__":
    main()
