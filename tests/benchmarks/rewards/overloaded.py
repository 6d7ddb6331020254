"""The reward that `lamma solve` collects on sites with more work than time.

- small: sites with 12 jobs, without and with scouting. The ratio is lamma's reward divided by the exact optimum.
- large: a site with 500 jobs and 20 robots, beside a greedy scheduler. With `--best-effort`, each job is worth 1.

The exit code is 1 if a site has no valid plan, or if a time limit ends a search.
"""

import argparse
import random
import sys
import tempfile
from dataclasses import dataclass, replace
from pathlib import Path
from statistics import mean

import program
import site_files
from combined.history import History, step_of
from combined.replay import Replay
from markdown import Table

from rewards import preferences
from rewards.references import greedy, optimum
from rewards.rescue import Rescue, draw

# More than the gaps between a plan's steps and the rounding of its distances add up to.
TIE = 0.1
# Effort is counted, so runs repeat as long as this is not reached.
TIME_LIMIT = 300


@dataclass(frozen=True)
class Solved:
    treated: list[int]
    cpu_s: float


def reward_of(rescue: Rescue, treated: list[int]) -> int:
    return sum(rescue.victims[n].reward for n in treated)


def small_site(seed: int, drones: int) -> tuple[Rescue, int]:
    """A site and its optimum. It is drawn again if a near tie with a deadline decides the optimum."""
    rng = random.Random(seed)
    medics, horizon = ((2, 480), (3, 340))[seed % 2]
    while True:
        rescue = draw(rng, victims=12, places=12, medics=medics, horizon=horizon)
        variants = [rescue, replace(rescue, drones=1)]
        optima = [optimum(variant, -TIE) for variant in variants]
        if optima == [optimum(variant, TIE) for variant in variants]:
            return variants[drones], optima[drones]


def solve(lamma: program.Lamma, rescue: Rescue, *, as_pddl: bool = False, has_rewards: bool = True) -> Solved:
    """Raises `program.Invalid` unless there is a valid plan."""
    site = rescue.site(has_rewards)
    with tempfile.TemporaryDirectory() as name:
        world = preferences.write_world(rescue, Path(name)) if as_pddl else site_files.write_world(lamma, site, Path(name))
        solved = lamma.solve(world, ["--bus=inproc", f"--time-limit={TIME_LIMIT}", *([] if has_rewards else ["--best-effort"])])
        result = solved.result
        if not result.get("plan") or has_rewards and result["outcome"] != "success":
            raise program.Invalid(f"{result['outcome']}: {result.get('reason')}")
        if result["plan"]["cut_short"]:
            raise program.Invalid("the time limit was reached")
        steps = [step_of(site, step, step["start"] + step.get("duration", 1)) for step in result["plan"]["actions"]]
        if as_pddl:
            lamma.validate(world, "team.plan")
        elif findings := Replay(site, History(steps)).findings:
            raise program.Invalid(": ".join(findings[0]))
    return Solved(sorted({int(step.args[0].removeprefix("victim")) for step in steps if step.action == "treat"}), solved.cpu_s)


def small(lamma: program.Lamma, sites: int, as_pddl: bool) -> Table:
    table = Table(["sites", "jobs done", "optimal", "mean ratio", "worst ratio", "greedy", "CPU, s", "most CPU, s"], [])
    for drones, name in enumerate(["rewards", "rewards with scouting"]):
        ratios, greedy_ratios, plans = [], [], []
        for seed in range(sites):
            rescue, best = small_site(seed, drones)
            plans.append(solve(lamma, rescue, as_pddl=as_pddl))
            reward = reward_of(rescue, plans[-1].treated)
            print(f"{name}, seed {seed}: {reward} of {best}, {plans[-1].cpu_s:.1f} CPU s", file=sys.stderr)
            if reward > best:
                raise program.Invalid("the reward exceeds the optimum")
            ratios.append(reward / best)
            greedy_ratios.append(reward_of(rescue, greedy(rescue)) / best)
        times = [plan.cpu_s for plan in plans]
        row = [name, f"{mean(len(plan.treated) for plan in plans):.1f}", f"{ratios.count(1)} of {sites}"]
        row += [f"{ratio:.3f}" for ratio in (mean(ratios), min(ratios), mean(greedy_ratios))]
        table.rows.append([*row, f"{mean(times):.2f}", f"{max(times):.2f}"])
    return table


def large(lamma: program.Lamma, as_pddl: bool) -> Table:
    # With more than 100 places, `lamma new` would lengthen some ways.
    rescue = draw(random.Random(0), victims=500, places=99, medics=20, horizon=1300)
    variants = [("500 jobs, rewards", rescue, True), ("500 jobs, rewards with scouting", replace(rescue, medics=14, drones=6), True)]
    if not as_pddl:
        alike = replace(rescue, victims=[replace(victim, reward=1) for victim in rescue.victims])
        variants.append(("500 jobs, all required", alike, False))
    table = Table(["site", "jobs done", "reward", "greedy's reward", "CPU, s"], [])
    for name, variant, has_rewards in variants:
        plan = solve(lamma, variant, as_pddl=as_pddl, has_rewards=has_rewards)
        figures = len(plan.treated), reward_of(variant, plan.treated), reward_of(variant, greedy(variant))
        table.rows.append([name, *map(str, figures), f"{plan.cpu_s:.1f}"])
    return table


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    program.add_option(parser)
    parser.add_argument("size", nargs="?", choices=["small", "large"], help="[default: both]")
    parser.add_argument("--sites", type=int, default=50, help="the number of small sites [default: %(default)s]")
    parser.add_argument("--pddl", action="store_true", help="write PDDL with preferences in another encoding, not site files")
    args = parser.parse_args()
    if args.sites < 1:
        parser.error("--sites must be at least 1")
    lamma = program.find(args.lamma)
    try:
        if args.size != "large":
            print(small(lamma, args.sites, args.pddl), end="\n\n")
        if args.size != "small":
            print(large(lamma, args.pddl))
    except program.Invalid as error:
        print(f"no valid plan: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
