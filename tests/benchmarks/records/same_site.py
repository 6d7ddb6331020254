"""One random site: planned, run with arrivals, and served by a standing team.

All jobs are known at the start, and the reference is `plan`:
  plan      `lamma solve`.
  whole     A simulated team gets all jobs as one mission.
  batch     A paused, simulated team gets one mission for each job.
  rows      A simulated team gets the site's jobs with `submit --jobs`.
The jobs arrive at random times, and the reference is `run`. A greedy rule meets every deadline:
  run       `lamma run --arrivals`.
  service   A team with executors gets each job's goal when it arrives. The site file has all jobs and deadlines.
  orders    As `service`, but the site file has no jobs. Each arrives as a row with its own deadline.

`end` is the end of the last job, and `service` the mean time from arrival to end. Both are computed from the steps, and are
followed by their ratios to the reference. A checker replays the simulated steps against the site's rules.

Executors work `--lapse` times as fast as real robots. Planning does not, so its delays count that many times. `held` is the share
of the robots' time in which they stood still for the planner: a robot had no step while a plan was sought, and began one as soon
as the plan was there. The exit code is 1 if a team does fewer jobs or meets fewer deadlines than its reference.
"""

import argparse
import contextlib
import copy
import json
import math
import random
import shutil
import socket
import statistics
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path

import greedy
import program
import tables
from greedy import Table
from lamma import LammaError

from records import random_sites, served, solving
from records.checker import Step, check, executed_steps, step_of
from records.rules import Site

REFERENCE = dict.fromkeys(["plan", "whole", "batch", "rows"], "plan") | dict.fromkeys(["run", "service", "orders"], "run")
DONE = {"inspect": "inspected", "wash": "washed", "repair": "repaired", "install": "installed", "test": "tested"}
PLANNING = ("allocat", "bid", "plan", "combin")
# Real seconds: for a team with executors to start before the day begins, and from a plan to the steps that have waited for it.
LEAD_S = 8
HAND_OUT_S = 0.25
SLACK = 0.01


@dataclass(frozen=True)
class Outcome:
    steps: list[Step]
    cpu_s: float
    note: str
    # Of all robots, in the site's seconds.
    held: float | None = None


@dataclass(frozen=True)
class Row:
    jobs: int
    done: int
    deadlines: int
    met: int
    end: float
    service: float
    outcome: Outcome
    held: float | None


def draw(family: str, count: int, seed: int, is_stream: bool) -> tuple[Table, dict[str, float]]:
    """A site, and the time at which each of its listed jobs arrives."""
    random_sites.ROBOTS.setdefault(count, 3 * max(2, round(0.4 * math.sqrt(count))))
    site = random_sites.draw(family, count, seed)
    jobs = site["jobs"]
    if not is_stream:
        return site, dict.fromkeys(jobs, 0.0)
    for job in jobs.values():
        job.pop("earliest", None)
        job.pop("deadline", None)
    rng, span = random.Random(f"arrivals {seed}"), max(greedy.schedule(greedy.Site(site), "first").ends.values())
    arrivals: dict[str, float] = dict(zip(jobs, sorted(round(rng.uniform(1, span)) for _ in jobs), strict=True))
    ends = greedy.schedule(greedy.Site(site), "first", {name.split()[1]: at for name, at in arrivals.items()}).ends
    for name in rng.sample(list(jobs), len(jobs) // 2):
        jobs[name]["deadline"] = math.ceil(arrivals[name] + 1.5 * (ends[name] - arrivals[name]) + 30)
    return site, arrivals


def goal(name: str, job: Table) -> str:
    verb, thing = name.split()
    return f"(item-at {thing} {job['to']})" if verb == "carry" else f"({DONE[verb]} {thing})"


class Executors:
    """Serves all robots on one socket. A step takes its planned time, and never fails."""

    def __init__(self, path: Path, unit_s: float) -> None:
        self.unit_s = unit_s
        # The start and the end of each robot's steps, in Unix time.
        self.busy: dict[str, list[tuple[float, float]]] = {}
        self.server = socket.create_server(str(path), family=socket.AF_UNIX, backlog=256)
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.serve, args=(self.server.accept()[0],), daemon=True).start()

    def serve(self, link: socket.socket) -> None:
        with contextlib.suppress(OSError), link:
            for step in map(json.loads, link.makefile()):
                if step["type"] == "start":
                    start = time.time()
                    time.sleep(step["duration"] * self.unit_s)
                    self.busy.setdefault(step["robot"], []).append((start, time.time()))
                    link.sendall(json.dumps({"type": "end", "id": step["id"], "ok": True}).encode() + b"\n")

    def held_s(self, searches: list[tuple[float, float]]) -> float:
        held = 0.0
        for steps in self.busy.values():
            for (_, free), (start, _) in pairwise([(0.0, 0.0), *steps]):
                held += sum(max(0, end - max(free, began)) for began, end in searches if 0 <= start - end < HAND_OUT_S)
        return held


def searches_in(log: list[Table]) -> list[tuple[float, float]]:
    """From when to when plans were sought, in Unix time."""
    origin, searches = log[0]["clock"]["unix_us"], list[tuple[float, float]]()
    for phase, following in pairwise(it for it in log if it["kind"] == "phase"):
        if phase["phase"].lower().startswith(PLANNING):
            began, end = ((origin + it["t"]) / 1e6 for it in (phase, following))
            searches.append((searches.pop()[0] if searches and searches[-1][1] == began else began, end))
    return searches


class Trial:
    def __init__(self, args: argparse.Namespace, seed: int, mode: str, folder: Path) -> None:
        self.args, self.mode, self.folder, self.lamma = args, mode, folder, program.find(args.lamma)
        self.given, self.arrivals = draw(args.family, args.size, seed, REFERENCE[mode] == "run")
        self.site = Site(self.given)
        self.jobs: Table = self.given["jobs"]

    def once(self) -> Outcome:
        world = solving.generate(self.lamma, self.given, self.folder)
        words = ["solve"] if self.mode == "plan" else ["run", "--arrivals=at " + " ".join(map(str, self.arrivals.values()))]
        ran = self.lamma.measure(*words, f"--world={world}", "--time-limit=3000", f"--run-dir={self.folder}/once")
        steps = [step_of(self.site, it) for it in (ran.result.get("plan") or {}).get("actions", [])]
        return Outcome(steps, ran.cpu_s, ran.result["outcome"].replace("success", ""))

    def simulated(self) -> Outcome:
        goals = [goal(*job) for job in self.jobs.items()]
        with served.team_on(self.lamma, solving.generate(self.lamma, self.given, self.folder)) as team:
            team.pause()
            for text in {"whole": [f"(and {' '.join(goals)})"], "batch": goals, "rows": []}[self.mode]:
                team.submit(goal=text)
            if self.mode == "rows":
                team.submit_jobs()
            team.resume()
            note, cpu_s = served.settle(team, self.args.patience), served.Usage(team).cpu_s()
        steps = executed_steps(self.site, served.read_log(team.run_dir))
        anywhere = {name: {key: row[key] for key in row.keys() - {"end"}} for name, row in self.given["robots"].items()}
        try:
            check(Site(self.given | {"robots": anywhere}), steps)
        except program.Invalid as rule:
            return Outcome([], cpu_s, solving.in_one_line(f"{note} {rule}"))
        return Outcome(steps, cpu_s, note)

    def executed(self) -> Outcome:
        given, unit_s = copy.deepcopy(self.given), 1 / self.args.lapse
        for job in given["jobs"].values():
            job |= {"deadline": job["deadline"] + LEAD_S / unit_s} if "deadline" in job else {}
        world = solving.generate(self.lamma, given | {"jobs": {}} if self.mode == "orders" else given, self.folder)
        served.set_time_unit(world, unit_s)
        executors, option = Executors(self.folder / "x.sock", unit_s), f"--executor=unix:{self.folder}/x.sock"
        with contextlib.closing(executors.server), served.team_on(self.lamma, world, option) as team:
            start = served.read_log(team.run_dir)[0]["clock"]["unix_us"] / 1e6 + LEAD_S
            for name, job in self.jobs.items():
                time.sleep(max(0, start + self.arrivals[name] * unit_s - time.time()))
                if self.mode == "service":
                    team.submit(goal=goal(name, job))
                else:
                    left = {"deadline": job["deadline"] - (time.time() - start) / unit_s} if "deadline" in job else {}
                    # A job is refused if one before it has failed. It then counts as not done.
                    with contextlib.suppress(LammaError):
                        team.submit_jobs({name: job | left})
            note, cpu_s = served.settle(team, self.args.patience), served.Usage(team).cpu_s()
        log = served.read_log(team.run_dir)
        ends = [(it, (it["t"] / 1e6 - LEAD_S) / unit_s) for it in log if it["kind"] == "applied"]
        steps = [step_of(self.site, it | {"start": end, "end": end}) for it, end in ends]
        return Outcome(steps, cpu_s, note, executors.held_s(searches_in(log)) / unit_s)

    def measure(self) -> Row:
        is_served = self.mode not in REFERENCE.values()
        outcome = (self.simulated() if REFERENCE[self.mode] == "plan" else self.executed()) if is_served else self.once()
        ends: dict[str, float] = {}
        for step in sorted(outcome.steps, key=lambda step: step.start):
            name = f"{'carry' if step.action == 'put-down' else step.action} {step.args[0]}"
            if name in self.jobs and step.args[-1] == self.jobs[name].get("to", step.args[-1]):
                ends.setdefault(name, step.start + step.takes)
        deadlines = {name: job["deadline"] for name, job in self.jobs.items() if "deadline" in job}
        met = sum(ends.get(name, math.inf) <= deadline + SLACK for name, deadline in deadlines.items())
        end, service = max(ends.values(), default=1), statistics.mean([at - self.arrivals[it] for it, at in ends.items()] or [0])
        held = None if outcome.held is None else outcome.held / end / len(self.site.robots)
        return Row(len(self.jobs), len(ends), len(deadlines), met, end, service, outcome, held)


def print_row(name: str, mode: str, row: Row, reference: Row) -> None:
    is_comparable = reference is not row and row.done == reference.done == row.jobs
    figures = []
    for own, other in (row.end, reference.end), (row.service, reference.service), (row.outcome.cpu_s, reference.outcome.cpu_s):
        figures.append(f"{own:.1f}" + (f" ({own / other:.2f})" if is_comparable else ""))
    counts = f"{row.done} of {row.jobs}", f"{row.met} of {row.deadlines}"
    tables.line(name, mode, *counts, *figures, "" if row.held is None else f"{row.held:.1%}", row.outcome.note)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", nargs="+", type=int, default=[1, 2, 3, 4, 5], metavar="N")
    parser.add_argument("--size", type=int, default=100, metavar="N", help="jobs, with the implied ones [default: 100]")
    parser.add_argument("--family", default="full", choices=random_sites.FAMILIES)
    parser.add_argument("--modes", nargs="+", choices=REFERENCE, default=list(REFERENCE))
    parser.add_argument("--lapse", type=float, default=2)
    parser.add_argument("--jobs", type=int, default=1, metavar="N", help="trials at once; those with executors mostly wait")
    parser.add_argument("--patience", type=float, default=900, metavar="S", help="how long to wait after the last job has arrived")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="keep the worlds and the logs")
    program.add_option(parser)
    return parser.parse_args()


def main() -> int:
    args = parse_arguments()

    def measure(task: tuple[int, str]) -> Row:
        with tempfile.TemporaryDirectory() as scratch:
            row = Trial(args, *task, Path(scratch)).measure()
            if args.keep:
                kept = args.keep / "{}-{}".format(*task)
                shutil.copytree(scratch, kept, ignore=shutil.ignore_patterns("*.sock"), dirs_exist_ok=True)
            return row

    tasks = [(seed, mode) for seed in args.seeds for mode in REFERENCE if mode in args.modes]
    tables.head("site", "mode", "jobs done", "deadlines met", "end", "service", "CPU, s", "held", "note")
    rows, is_worse = {}, False
    with ThreadPoolExecutor(args.jobs) as pool:
        for (seed, mode), row in zip(tasks, pool.map(measure, tasks), strict=True):
            rows[seed, mode] = row
            reference = rows.get((seed, REFERENCE[mode]), row)
            is_worse |= row.done < reference.done or row.met < reference.met
            print_row(f"{args.family}-{args.size}-{seed}", mode, row, reference)
    return int(is_worse)


if __name__ == "__main__":
    sys.exit(main())
