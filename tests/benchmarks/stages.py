"""Measures what each stage of planning gains on drawn tasks with default options.

Each task runs once with all stages, and again without each stage that has had a part in its plan or its lower bound. The
other stages may make up for the missing one. The stages of a standing team are measured on drawn sites instead.
Standard error gets a line for each run.
"""

import argparse
import itertools
import os
import random
import subprocess
import sys
from dataclasses import dataclass, field
from statistics import geometric_mean

import drawn
import program
import quick
import tables
from comparison import verdict
from markdown import number, tables_in

ALLOCATORS = ["scheduler", "insertion", "sequential", "joint"]
# These work on the grounded task, and the allocator `joint` calls on them itself.
GROUNDED = ["joint-search", "sat-windows", "sat-shortest", "relocation"]
IMPROVERS = ["grounding", *GROUNDED, "reinsertion", "local-search"]
# Stages that leave no entry in the event log, each with the stages that it is a part of. A stage is listed after
# those.
PARTS = {
    "router": ["scheduler"],
    "reassignment": ["router"],
    "forward-search": ["insertion", "reinsertion"],
    "survey": ["sequential"],
    "assignment": ["survey"],
    "goal-auction": ["sat-windows"],
}
ON_SITES = ["whole-plans", "pebble-motion"]
SERVICE_ROWS = ["plain", "lift", "battery", "kinds", "loads", "station", "hidden", "urgent", "door", "handover"]
TOLERANCE = 0.01
# Of the seeds of `lamma fault sim --standing`, the middle one of every so many draws a site.
SITE_SHARE = 16


@dataclass
class Effect:
    """What the absence of one stage has done."""

    ran_in: int = 0
    seconds: float = 0.0
    # The plan's value without the stage, divided by its value with it, for each task that still has a result.
    ratios: list[tuple[float, str]] = field(default_factory=list)
    lost: list[str] = field(default_factory=list)
    weaker_bounds: int = 0
    cut_short: int = 0

    def add(self, name: str, whole: float, without: float | None) -> None:
        if without is None:
            self.lost.append(name)
        else:
            self.ratios.append((without / whole, name))

    def cells(self) -> list[object]:
        verdicts = [verdict(ratio, TOLERANCE) for ratio, _ in self.ratios]
        mean = geometric_mean(ratio for ratio, _ in self.ratios) if self.ratios else None
        worst = "{:.2f} ({})".format(*max(self.ratios)) if "worse" in verdicts else "-"
        counts = len(self.lost), verdicts.count("worse"), verdicts.count("better")
        use = self.ran_in or "-", f"{self.seconds:.1f}" if self.seconds else "-", len(self.ratios) + len(self.lost)
        return [*use, *counts, tables.number(mean, 3), worst, self.weaker_bounds, self.cut_short]


def contributors(run: quick.Run) -> set[str]:
    """The stages that changed the plan or the lower bound. Leaving out any other stage would only save its time."""
    found, bound = set(run.planners()), 0.0
    for entry in run.stages:
        if entry["stage"] in IMPROVERS and entry.get("bound", 0) > bound:
            found.add(entry["stage"])
        bound = entry.get("bound", 0)
    if found & set(GROUNDED):
        found.add("grounding")
    if "joint" in found:
        found |= {"sat-windows", "sat-shortest", "relocation"}
    return found


def cpu_seconds() -> float:
    """The CPU time of this script and all that it has started."""
    return sum(os.times()[:4])


def note(name: str, stage: str, result: str) -> None:
    print(f"{name}, {f'without {stage}' if stage else 'all stages'}: {result}", file=sys.stderr, flush=True)


class Measurement:
    def __init__(self, lamma: program.Lamma, time_limit: int) -> None:
        self.lamma, self.time_limit = lamma, time_limit
        self.effects = {stage: Effect() for stage in [*ALLOCATORS, *IMPROVERS, *PARTS, "dispatcher", *ON_SITES]}
        self.tasks = self.compared = self.sites = self.served = 0

    def run(self, one: drawn.Drawn, without: str) -> quick.Run:
        os.environ["LAMMA_WITHOUT"] = without
        run = quick.run(self.lamma, one.task, self.time_limit)
        result = run.failure or f"{run.value:g} by {', '.join(run.planners())}{', cut short' * run.is_cut_short}"
        note(one.name, without, f"{result}; {run.cpu_s:.1f} CPU s")
        return run

    def runs_without(self, one: drawn.Drawn, whole: quick.Run) -> dict[str, quick.Run]:
        involved = contributors(whole)
        runs = {stage: self.run(one, stage) for stage in [*ALLOCATORS, *IMPROVERS] if stage in involved}
        for part, owners in PARTS.items():
            if involved.intersection(owners):
                runs[part] = self.run(one, part)
                # Where the router changes nothing, for example, the robots do not meet, and its parts do not run.
                if (runs[part].value, runs[part].planners()) != (whole.value, whole.planners()):
                    involved.add(part)
        return runs

    def add_task(self, one: drawn.Drawn) -> None:
        whole = self.run(one, "")
        self.tasks += 1
        # A search that the clock has ended would give another plan each time, with any stages.
        if not whole.value or whole.is_cut_short:
            return
        self.compared += 1
        for stage, effect in self.effects.items():
            times = [entry["us"] / 1e6 for entry in whole.stages if entry["stage"] == stage]
            effect.ran_in += bool(times)
            effect.seconds += sum(times)
        for stage, run in self.runs_without(one, whole).items():
            effect = self.effects[stage]
            effect.add(one.name, whole.value, run.value)
            effect.weaker_bounds += run.value is not None and run.bound < whole.bound
            effect.cut_short += run.is_cut_short

    def steps_on_site(self, seed: int, without: str) -> tuple[float | None, bool]:
        """The steps of a run that the testbed accepts, and whether the time limit has ended it."""
        command = [self.lamma.path, "fault", "sim", "--standing", f"--seeds={seed}", "--jobs=1", "--format=json"]
        environment = os.environ | {"LAMMA_WITHOUT": without}
        try:
            done = subprocess.run(
                command, env=environment, capture_output=True, text=True, timeout=self.time_limit, check=False
            )
        except subprocess.TimeoutExpired:
            note(f"site {seed}", without, "cut short")
            return None, True
        result = program.result_of(done)
        if result.get("sites") != 1:
            raise SystemExit(f"{' '.join(command)} has drawn no site: {result.get('reason', result)}")
        faults = "".join(f"; {violation['what'][:120]}" for violation in result["violations"])
        note(f"site {seed}", without, f"{result['steps']} steps{faults}")
        return None if faults else result["steps"], False

    def add_site(self, seed: int) -> None:
        whole, _ = self.steps_on_site(seed, "")
        if whole:
            for stage, (steps, is_cut_short) in [(stage, self.steps_on_site(seed, stage)) for stage in ON_SITES]:
                self.effects[stage].add(f"site {seed}", whole, steps)
                self.effects[stage].cut_short += is_cut_short
        self.sites += 1
        self.served += bool(whole)

    def time_between_deliveries(self, row: str, seed: int, without: str) -> float | None:
        script = [sys.executable, str(quick.HERE / "teams/service.py"), f"--lamma={self.lamma.path}", "table", row]
        command = [*script, "--robots=10", "--orders=3", f"--seeds={seed}", f"--cpu={self.time_limit}"]
        environment = os.environ | {"LAMMA_WITHOUT": without}
        done = subprocess.run(command, env=environment, stdout=subprocess.PIPE, text=True, check=False)
        found = tables_in(done.stdout)
        cells = dict(zip(found[0].head, found[0].rows[0], strict=True)) if found and found[0].rows else {}
        rate = number(cells.get("Replayed", "")) if done.returncode == 0 else None
        note(f"service {row}", without, f"{rate} orders in 100 s, {cells.get('Delivered')} delivered")
        return 1 / rate if rate else None

    def add_service(self, row: str, seed: int) -> None:
        """The sites' steps would not show the dispatcher's gain, which is that robots do not wait."""
        if whole := self.time_between_deliveries(row, seed, ""):
            self.effects["dispatcher"].add(row, whole, self.time_between_deliveries(row, seed, "dispatcher"))

    def report(self, seed: int, families: list[str]) -> None:
        tables.head("seed", "families", "tasks", "solved in time", "sites", "served in time", "time limit, s")
        tables.line(seed, ", ".join(families), self.tasks, self.compared, self.sites, self.served, self.time_limit)
        print()
        counts = "run without it", "no result", "worse", "better"
        tables.head("stage", "runs in", "its time, s", *counts, "mean", "worst", "weaker bound", "cut short")
        for stage, effect in self.effects.items():
            tables.line(stage, *effect.cells())


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    known = list(drawn.families())
    parser.add_argument("families", nargs="*", metavar="FAMILY", help=f"of {', '.join(known)}; all by default")
    parser.add_argument("--seed", type=int, default=1, help="draws the tasks and the sites [default: 1]")
    parser.add_argument("--tasks", type=int, default=35, metavar="N", help="from each family in turn [default: 35]")
    parser.add_argument("--sites", type=int, default=12, metavar="N", help="0 for no standing team [default: 12]")
    parser.add_argument("--time-limit", type=int, default=30, metavar="S", help="of each run [default: 30]")
    parser.add_argument(
        "--cpu", type=float, default=float("inf"), metavar="S", help="begin no further task after so many CPU seconds"
    )
    program.add_option(parser)
    args = parser.parse_args()
    if min(args.tasks, args.sites, args.time_limit - 1) < 0:
        parser.error("--tasks and --sites must be at least 0, and --time-limit at least 1")
    if unknown := [family for family in args.families if family not in known]:
        parser.error(f"there is no family {unknown[0]}; choose from {', '.join(known)}")
    args.families = list(dict.fromkeys(args.families or known))
    return args


def main() -> None:
    args = arguments()
    measurement = Measurement(program.find(args.lamma), args.time_limit)
    rng = random.Random(args.seed)
    if args.sites:
        measurement.add_service(rng.choice(SERVICE_ROWS), args.seed)
    for _ in range(args.sites):
        measurement.add_site(SITE_SHARE * rng.randrange(3000) + SITE_SHARE // 2)
    for one in itertools.islice(drawn.tasks(args.seed, args.families), args.tasks):
        if cpu_seconds() >= args.cpu:
            break
        measurement.add_task(one)
    measurement.report(args.seed, args.families)


if __name__ == "__main__":
    main()
