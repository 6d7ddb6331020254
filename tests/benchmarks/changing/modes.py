"""One world, used in several ways. How much of the quality of its batch plan survives?

Each world is first run with all of its goals known, which gives the batch plan. The other modes are compared with it:

- burst: the goals arrive one by one within a fraction of a time unit, and lamma minimises the makespan. The reference
  is the batch plan, delayed until the last arrival and by its longest step, since robots may have begun a wrong step.
- service: the same arrivals, and lamma minimises the service time. The reference is the mean time at which the batch
  plan reaches the goals, although that plan was not made for this measure.
- failure: one step of the busiest robot fails. The reference is the batch plan, delayed by its longest step.
- standing: each goal is a mission of a standing team. The ratio compares the number of steps with the batch plan's.

The time limit is high, so that the results do not depend on the host. The exit code is 1 if a run does not reach every
goal.
"""

import argparse
import json
import statistics
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import drawn_sites
import program
import tables
from fresh_worlds import ROWS, UNSEEN
from runs import Run, read_log, run
from sites import standard
from sites.grid import Size

MODES = ("burst", "service", "failure", "standing")
TWISTS = (
    *("plain", "speed", "charge", "heading", "lift", "spring", "held", "tools", "pairs", "relay", "kiva", "stacks"),
    *("anyshelf", "anysku", "stock", "order", "carrier", "machine", "oven", "tools+pairs+machine"),
)
EXAMPLES = ("warehouse", "hospital", "assembly", "traffic")
DOMAINS = (*UNSEEN, "cantilever", "flooring", "harvest", "hull", "outage", "masonry", "machining", "banquet")
# A model wrote these without seeing lamma's code.
WRITTEN = Path(__file__).with_name("worlds")
SETS = {
    "deliveries": (*TWISTS, *EXAMPLES),
    "other domains": DOMAINS,
    "unseen": tuple(sorted(folder.name for folder in WRITTEN.iterdir())),
}
# Site files with six robots and 14 objects, by seed and features. The sets leave them out, since `mixed-teams` measures
# their other modes.
SITES = {
    "site-crew": (1, ["crew", "order", "lanes"]),
    "site-tool": (1, ["tool", "station", "lanes"]),
    "site-ordered": (1, ["chain", "order", "lanes"]),
    "site-haul": (1, ["carry", "battery", "lanes"]),
    "site-window": (11, ["window", "end"]),
    "site-full": (1, ["chain", "order", "crew", "station", "tool", "window", "end"]),
    "site-all": (1, list(drawn_sites.FEATURES)),
}
MAKESPAN, BURST = "--objective=makespan", "--arrivals=poisson 1000"
# A ratio, or None if the run has failed. A mode that does not apply to a world is absent.
Ratios = dict[str, float | None]


@dataclass(frozen=True)
class Trial:
    lamma: program.Lamma
    world: Path
    modes: list[str]
    time_limit: int

    def run(self, *options: str) -> Run | None:
        done = run(self.lamma, self.world, "--seed=1", f"--time-limit={self.time_limit}", *options)
        return done if done.outcome == "success" else None

    def serve(self, goals: list[str]) -> int | None:
        """The number of steps that a standing team takes for the goals, or None if it does not finish them."""
        with tempfile.TemporaryDirectory() as scratch:
            folder = Path(scratch, "team")
            team = f"--run={folder}"
            if self.lamma.call("up", "--world", self.world, "--run-dir", folder).returncode != 0:
                return None
            try:
                self.lamma.call("pause", team)
                for goal in goals:
                    self.lamma.call("submit", team, "--goal", goal)
                self.lamma.call("resume", team)
                states, end = ["queued"], time.monotonic() + self.time_limit
                while set(states) - {"done", "failed"} and time.monotonic() < end:
                    time.sleep(0.5)
                    status = json.loads(self.lamma.output("status", team, "--format=json"))
                    states = [mission["state"] for mission in status["missions"]]
            finally:
                self.lamma.call("down", team)
            steps = sum(entry["kind"] == "applied" for entry in read_log(folder))
        return steps if states == ["done"] * len(goals) else None

    def measure(self) -> Ratios:
        batch = self.run(MAKESPAN)
        if batch is None:
            return dict.fromkeys(self.modes)
        steps = batch.of_kind("applied")
        delayed = batch.makespan() + max(step["end"] - step["start"] for step in steps)
        ratios: Ratios = {}
        if "failure" in self.modes:
            busiest = Counter(step["robot"] for step in steps).most_common(1)[0][0]
            failed = self.run(MAKESPAN, f"--fault=fail {busiest} at time {int(batch.makespan() / 3)}")
            ratios["failure"] = failed.makespan() / delayed if failed else None
        burst = self.run(MAKESPAN, BURST)
        if burst is None:
            return ratios | {"burst": None}
        goals = [entry["goal"] for entry in burst.of_kind("arrived")]
        last = max((entry["time"] for entry in burst.of_kind("arrived")), default=0)
        ratios["burst"] = burst.makespan() / (delayed + last)
        reference = batch.mean_completion(goals)
        if "service" in self.modes and reference:
            served = self.run(BURST)
            ratios["service"] = (served.mean_completion(goals) or 0) / (reference + last) if served else None
        if "standing" in self.modes:
            count = self.serve(goals)
            ratios["standing"] = count / len(steps) if count else None
        return ratios


def write(lamma: program.Lamma, name: str, folder: Path) -> Path:
    world = folder / name
    if name in EXAMPLES:
        lamma.output("new", "--world", world, "--example", name, "--robots=6", "--goals=12")
    elif name in SITES:
        file, (seed, features) = folder / f"{name}.json", SITES[name]
        file.write_text(json.dumps(drawn_sites.draw(seed, 1, features)[0]))
        lamma.output("new", "--world", world, "--site", file)
    elif name in TWISTS:
        standard.write(name, Size(robots=6, jobs=12, side=7), 1, world)
    elif name in ROWS | UNSEEN:
        (ROWS | UNSEEN)[name](8, 1).write(world)
    else:
        return WRITTEN / name if name in SETS["unseen"] else Path(name).resolve()
    return world


def cell(ratios: Ratios, mode: str) -> str:
    if mode not in ratios:
        return "-"
    return "failed" if ratios[mode] is None else f"{ratios[mode]:.2f}"


def summary(rows: list[Ratios], mode: str) -> list[str]:
    ratios = [ratio for row in rows if (ratio := row.get(mode))]
    failed = sum(mode in row and row[mode] is None for row in rows)
    figures = [f"{statistics.geometric_mean(ratios):.3f}", f"{max(ratios):.2f}"] if ratios else ["-", "-"]
    return [*figures, str(failed)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("worlds", nargs="*", metavar="WORLD", help="a row's name or a folder [default: all sets]")
    parser.add_argument("--modes", nargs="+", choices=MODES, default=list(MODES[:3]), help="[default: not standing]")
    parser.add_argument("--time-limit", type=int, default=900, metavar="S", help="[default: 900]")
    parser.add_argument("--jobs", type=int, default=1, metavar="N", help="worlds at once")
    program.add_option(parser)
    args = parser.parse_args()
    lamma, sets = program.find(args.lamma), {"given": tuple(args.worlds)} if args.worlds else SETS
    names = [name for own in sets.values() for name in own]
    rows: dict[str, Ratios] = {}
    with tempfile.TemporaryDirectory() as scratch, ThreadPoolExecutor(args.jobs) as pool:
        trials = [Trial(lamma, write(lamma, name, Path(scratch)), args.modes, args.time_limit) for name in names]
        tables.head("world", *args.modes)
        for name, ratios in zip(names, pool.map(Trial.measure, trials), strict=True):
            rows[name] = ratios
            tables.line(Path(name).name, *(cell(ratios, mode) for mode in args.modes))
    print()
    tables.head("worlds and mode", "mean", "worst", "failed")
    for title, own in sets.items():
        for mode in args.modes:
            tables.line(f"{title}, {mode}", *summary([rows[name] for name in own], mode))
    return int(any(None in ratios.values() for ratios in rows.values()))


if __name__ == "__main__":
    sys.exit(main())
