"""Random sites with mixed teams: lamma beside a greedy scheduler.

- known: all jobs are known at the start, and makespans are compared.
- arrivals: the jobs arrive at 60 % of the throughput that the greedy reaches with all jobs known, and mean service
  times are compared.
- kill: a robot dies after a third of the greedy's makespan. The greedy never has that robot. Makespans are compared.

Arrivals and kills leave out time windows and final places. The figures are geometric means of lamma's result divided by
the greedy's. A robot turns back if it is on its way to a job that a repair gives to another robot. The exit code is 1 if
a run does not reach every goal.
"""

import argparse
import copy
import itertools
import json
import random
import re
import statistics
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import greedy
import program
import tables
from drawn_sites import FEATURES, draw
from greedy import Site, Table
from runs import Run, run

MODES = ("known", "arrivals", "kill")
LOAD = 0.6
# Effort is counted, so runs repeat as long as this is not reached.
TIME_LIMIT = 900
MOVES = {"drive", "fly"}


@dataclass(frozen=True)
class Case:
    seed: int
    mode: str
    site: Table
    features: list[str]


@dataclass(frozen=True)
class Result:
    case: Case
    ratio: float | None
    jobs: int
    turn_backs: int


def without_fixed_times(given: Table) -> Table:
    site = copy.deepcopy(given)
    for row in [*site["jobs"].values(), *site["robots"].values()]:
        for key in ("earliest", "deadline", "end"):
            row.pop(key, None)
    return site


def arrivals_option(world: Path, arrivals: dict[str, float]) -> str:
    """The option with which the goal about each object arrives at its time."""
    goal = (world / "problem.pddl").read_text().partition("(:goal")[2]
    in_problem = dict.fromkeys(word for word in re.findall(r"[\w-]+", goal) if word in arrivals)
    return "--arrivals=at " + " ".join(f"{arrivals[thing]:g}" for thing in in_problem)


def with_arrivals(
    lamma: program.Lamma, world: Path, site: Site, rng: random.Random, load: float = LOAD
) -> tuple[Run, float, float]:
    """The run, its mean service time, and the greedy's. All jobs about one object are one goal."""
    things = list(dict.fromkeys(job["thing"] for job in site.jobs.values()))
    rate = load * len(things) / greedy.baseline(site).makespan()
    arrivals = dict(zip(things, itertools.accumulate(float(round(rng.expovariate(rate))) for _ in things), strict=True))
    done = run(lamma, world, arrivals_option(world, arrivals), f"--time-limit={TIME_LIMIT}")
    ends = greedy.schedule(site, "first", arrivals).ends
    theirs = [max(ends[name] for name, job in site.jobs.items() if job["thing"] == thing) for thing in things]
    ours = (done.mean_completion(done.goals()) if done.outcome == "success" else None) or 0.0
    arrived = statistics.mean(arrivals.values())
    return done, ours - arrived, statistics.mean(theirs) - arrived


def measure(lamma: program.Lamma, case: Case) -> Result:
    given = case.site if case.mode == "known" else without_fixed_times(case.site)
    site, rng = Site(given), random.Random(f"{case.mode} {case.seed}")
    with tempfile.TemporaryDirectory() as folder:
        world, file = Path(folder, "world"), Path(folder, "site.json")
        file.write_text(json.dumps(given))
        lamma.output("new", "--world", world, "--site", file)
        if case.mode == "arrivals":
            done, ours, theirs = with_arrivals(lamma, world, site, rng)
        else:
            theirs, options = greedy.baseline(site).makespan(), []
            if case.mode == "kill":
                victim = rng.choice(list(site.robots))
                options = [f"--fault=kill {victim} at time {int(theirs / 3)}"]
                del site.robots[victim]
                theirs = greedy.baseline(site).makespan()
            done = run(lamma, world, *options)
            ours = done.makespan() if done.outcome == "success" else 0.0
    ratio = ours / theirs if done.outcome == "success" else None
    return Result(case, ratio, len(site.jobs), done.turn_backs(MOVES))


def mean(results: list[Result], mode: str) -> str:
    ratios = [result.ratio for result in results if result.case.mode == mode and result.ratio]
    return f"{statistics.geometric_mean(ratios):.3f}" if ratios else "-"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", type=int, default=24, metavar="N", help="the number of sites [default: 24]")
    parser.add_argument("--size", type=int, default=1, metavar="N", help="6 robots and 14 objects for each unit")
    parser.add_argument("--features", nargs="*", choices=FEATURES, help="exactly these instead of random ones")
    parser.add_argument("--modes", nargs="+", choices=MODES, default=list(MODES))
    parser.add_argument("--jobs", type=int, default=1, metavar="N", help="runs at once")
    program.add_option(parser)
    args = parser.parse_args()
    lamma = program.find(args.lamma)
    seeds = range(1, args.seeds + 1)
    cases = [Case(seed, mode, *draw(seed, args.size, args.features)) for seed in seeds for mode in args.modes]
    with ThreadPoolExecutor(args.jobs) as pool:
        results = list(pool.map(measure, itertools.repeat(lamma), cases))
    tables.head("sites", "count", *args.modes)
    for feature in ("all", *FEATURES):
        own = [result for result in results if feature in ("all", *result.case.features)]
        if own:
            title = "all" if feature == "all" else f"with {feature}"
            tables.line(title, len(own) // len(args.modes), *(mean(own, mode) for mode in args.modes))
    print()
    tables.head("mode", "worst", "failed", "turn-backs for 100 jobs")
    for mode in args.modes:
        own = [result for result in results if result.case.mode == mode]
        worst = max(result.ratio or 0 for result in own)
        turn_backs = 100 * sum(result.turn_backs for result in own) / sum(result.jobs for result in own)
        tables.line(mode, f"{worst:.2f}", sum(result.ratio is None for result in own), f"{turn_backs:.1f}")
    return int(any(result.ratio is None for result in results))


if __name__ == "__main__":
    sys.exit(main())
