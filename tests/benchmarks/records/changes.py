"""Sites with 100 jobs and all features, whose world changes during the run.

- kill: a robot dies after a third of the greedy's makespan. The ratio is the makespan divided by the greedy's, which
  never has that robot.
- arrivals: the jobs about 50 objects arrive during the first half of the greedy's makespan. The others are known.
- overload: all jobs arrive, at 1.5 times the throughput that the greedy reaches with all jobs known. The ratio is the
  mean service time divided by the greedy's. There are no time windows or final places.

In the first two modes, each deadline is later by the greedy's makespan, so that the site stays feasible. Every run's steps
are checked against the site file, without lamma. The exit code is 1 if a run fails or breaks a rule.
"""

import argparse
import copy
import random
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from itertools import product
from pathlib import Path
from statistics import geometric_mean

import greedy
import program
import tables
from greedy import Table
from mixed_teams import TIME_LIMIT, arrivals_option, with_arrivals, without_fixed_times
from runs import Run, run

from records import names, solving
from records.checker import check, executed_steps
from records.rules import Site

MODES = ("kill", "arrivals", "overload")
ARRIVALS = 50
LOAD = 1.5


@dataclass(frozen=True)
class Trial:
    """A run, the site whose rules it must keep, and its result divided by the greedy's."""

    site: Table
    run: Run
    ratio: float | None = None


def with_time_to_spare(given: Table, time: float) -> Table:
    site = copy.deepcopy(given)
    for job in site["jobs"].values():
        if "deadline" in job:
            job["deadline"] += int(time)
    return site


def killed(lamma: program.Lamma, given: Table, rng: random.Random, folder: Path) -> Trial:
    length = greedy.baseline(greedy.Site(given)).makespan()
    site, victim = with_time_to_spare(given, length), rng.choice(list(given["robots"]))
    del site["robots"][victim]["end"]
    fault = f"--fault=kill {victim} at time {int(length / 3)}"
    done = run(lamma, solving.generate(lamma, site, folder), fault, f"--time-limit={TIME_LIMIT}")
    smaller = greedy.Site(site)
    del smaller.robots[victim]
    return Trial(site, done, done.makespan() / greedy.baseline(smaller).makespan())


def arriving(lamma: program.Lamma, given: Table, rng: random.Random, folder: Path) -> Trial:
    length = greedy.baseline(greedy.Site(given)).makespan()
    site = with_time_to_spare(given, length)
    times = {name.split()[1]: 0.0 for name in site["jobs"]}
    for thing in rng.sample(list(times), ARRIVALS):
        times[thing] = rng.randrange(1, int(length / 2))
    world = solving.generate(lamma, site, folder)
    return Trial(site, run(lamma, world, arrivals_option(world, times), f"--time-limit={TIME_LIMIT}"))


def overloaded(lamma: program.Lamma, given: Table, rng: random.Random, folder: Path) -> Trial:
    site = without_fixed_times(given)
    done, ours, theirs = with_arrivals(lamma, solving.generate(lamma, site, folder), greedy.Site(site), rng, LOAD)
    return Trial(site, done, ours / theirs)


def measure(lamma: program.Lamma, mode: str, seed: int) -> Trial | str:
    """The trial, or why it has failed."""
    attempt = {"kill": killed, "arrivals": arriving, "overload": overloaded}[mode]
    with tempfile.TemporaryDirectory() as folder:
        trial = attempt(lamma, names.drawn(f"all-100-{seed}"), random.Random(f"{mode} {seed}"), Path(folder))
    if trial.run.outcome != "success":
        return trial.run.outcome
    rules = Site(trial.site)
    try:
        check(rules, executed_steps(rules, trial.run.log))
    except program.Invalid as why:
        return solving.in_one_line(why)
    return trial


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", type=int, default=5, metavar="N", help="the number of sites [default: 5]")
    parser.add_argument("--modes", nargs="+", choices=MODES, default=list(MODES))
    parser.add_argument("--jobs", type=int, default=1, metavar="N", help="runs at once")
    program.add_option(parser)
    args = parser.parse_args()
    lamma, cases = program.find(args.lamma), list(product(args.modes, range(1, args.seeds + 1)))
    trials: dict[str, list[Trial]] = {mode: [] for mode in args.modes}
    tables.head("mode", "seed", "ratio", "CPU, s", "outcome")
    with ThreadPoolExecutor(args.jobs) as pool:
        for (mode, seed), trial in zip(cases, pool.map(lambda case: measure(lamma, *case), cases), strict=True):
            if isinstance(trial, str):
                tables.line(mode, seed, "-", "-", f"failed: {trial}")
            else:
                tables.line(mode, seed, tables.number(trial.ratio, 3), f"{trial.run.cpu_s:.1f}", "success")
                trials[mode].append(trial)
    print()
    tables.head("mode", "failed", "mean")
    for mode, own in trials.items():
        ratios = [trial.ratio for trial in own if trial.ratio]
        tables.line(mode, args.seeds - len(own), tables.number(geometric_mean(ratios) if ratios else None, 3))
    return int(any(len(own) < args.seeds for own in trials.values()))


if __name__ == "__main__":
    sys.exit(main())
