"""Rescue sites on which scouts discover the jobs and durations vary by 30 %.

- reward: lamma beside an earliest-deadline dispatcher that decides online, and beside a team that knows all jobs.
- cost: the CPU time of a noisy run with 100 jobs beside that of the clean run.
"""

import argparse
import shlex
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from statistics import mean
from typing import Any

import program
import rescue_sites
import site_files
from markdown import Table

DISPATCHER = Path(__file__).resolve().parents[3] / "deploy/python/examples/deadline_allocator.py"
NOISE = "--fault=vary each by 30%"
EARLIEST_DEADLINE = f"--allocator=command:{shlex.join([sys.executable, str(DISPATCHER)])}"
METHODS = {
    "lamma": [NOISE],
    "earliest deadline first": [NOISE, EARLIEST_DEADLINE],
    "clairvoyant": [NOISE, "--reveal"],
    "clairvoyant, without noise": ["--reveal"],
}
VICTIMS = 40
# Neither the study nor the tuning of the planners uses the seeds from here on.
FIRST_SEED = 1000


@dataclass(frozen=True)
class Outcome:
    reward: float
    jobs: int
    replans: int
    cpu_s: float


def run(lamma: program.Lamma, site: dict[str, Any], seed: int, options: list[str]) -> Outcome:
    with tempfile.TemporaryDirectory() as name:
        world = site_files.write_world(lamma, site, Path(name))
        ran = lamma.measure("run", "--world=.", "--bus=inproc", "--time-limit=600", f"--seed={seed}", *options, folder=world)
    result = ran.result
    if result["outcome"] != "success" or result["plan"]["cut_short"]:
        raise SystemExit(f"seed {seed}, {shlex.join(options)}: {result['outcome']}: {result.get('reason')}")
    done = [job for job in result["jobs"] if job["state"] == "done"]
    return Outcome(sum(job["reward"] or 0 for job in done), len(done), result["measures"]["replans"], ran.cpu_s)


def reward(lamma: program.Lamma, seeds: range) -> Table:
    outcomes: dict[str, list[Outcome]] = {method: [] for method in METHODS}
    for seed in seeds:
        for method, options in METHODS.items():
            outcomes[method].append(run(lamma, rescue_sites.site(seed, VICTIMS), seed, options))
        print(f"seed {seed}:", *(f"{own[-1].reward:g}" for own in outcomes.values()), file=sys.stderr)
    table = Table(["method", "reward", "lamma ÷ method", "least", "most", "replans", "CPU, s"], [])
    ours = [outcome.reward for outcome in outcomes["lamma"]]
    for method, own in outcomes.items():
        theirs = [outcome.reward for outcome in own]
        ratios = [a / b for a, b in zip(ours, theirs, strict=True)]
        row = [method, f"{mean(theirs):.1f}", *(f"{ratio:.3f}" for ratio in (sum(ours) / sum(theirs), min(ratios), max(ratios)))]
        table.rows.append([*row, f"{mean(it.replans for it in own):.1f}", f"{mean(it.cpu_s for it in own):.2f}"])
    return table


def without_deadlines(site: dict[str, Any]) -> dict[str, Any]:
    return site | {"jobs": {name: {"at": job["at"], "takes": job["takes"]} for name, job in site["jobs"].items()}}


def cost(lamma: program.Lamma, seeds: range) -> Table:
    table = Table(["100 jobs", "clean CPU, s", "CPU, s", "ratio", "worst ratio", "replans"], [])
    for name in "discovered", "known from the start", "required, without deadlines":
        pairs = []
        for seed in seeds:
            site = rescue_sites.site(seed, 100 - rescue_sites.DISTRICTS, teams=2)
            site = without_deadlines(site) if name.startswith("required") else site
            options = [] if name == "discovered" else ["--reveal"]
            pairs.append((run(lamma, site, seed, options), run(lamma, site, seed, [*options, NOISE])))
        clean, noisy = (mean(outcome.cpu_s for outcome in own) for own in zip(*pairs, strict=True))
        figures = clean, noisy, noisy / clean, max(b.cpu_s / a.cpu_s for a, b in pairs)
        table.rows.append([name, *(f"{figure:.2f}" for figure in figures), f"{mean(b.replans for _, b in pairs):.1f}"])
    return table


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    program.add_option(parser)
    parser.add_argument("table", nargs="?", choices=["reward", "cost"], help="[default: both]")
    args = parser.parse_args()
    lamma = program.find(args.lamma)
    if args.table != "cost":
        print(reward(lamma, range(FIRST_SEED, FIRST_SEED + 20)), end="\n\n")
    if args.table != "reward":
        print(cost(lamma, range(FIRST_SEED, FIRST_SEED + 3)))


if __name__ == "__main__":
    main()
