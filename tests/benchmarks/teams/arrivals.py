"""Goals that arrive in traffic, and what repairs cost.

dense: 30 robots on 67 cells, beside the SSI example and beside planning everything once the last goal has arrived.
cost: the CPU time of 50 and 500 arrivals for 20 robots, and that of kills among 300.
"""

import argparse
import json
import statistics
import sys
import tempfile
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

import program
from markdown import Table
from stored import ROOT

SSI = f"command:{sys.executable} {ROOT}/deploy/python/examples/ssi_allocator.py minimax"


@dataclass(frozen=True)
class Served:
    """A run with arrivals. Each goal is known by its first argument, and is done with the last step that names that."""

    arrivals: dict[str, float]
    service_time: float
    makespan: float
    cpu_s: float


def run(lamma: program.Lamma, world: Path, *options: object) -> program.Measured:
    measured = lamma.measure("run", "--world=.", "--time-limit=600", *options, folder=world)
    if measured.result["outcome"] != "success":
        raise SystemExit(f"lamma run {' '.join(map(str, options))}: {measured.result['reason']}")
    return measured


def serve(lamma: program.Lamma, world: Path, arrivals: str, seed: int, *options: object) -> Served:
    measured = run(lamma, world, "--arrivals", arrivals, f"--seed={seed}", *options)
    log = Path(measured.result["run_dir"], "record.jsonl")
    entries = [json.loads(line) for line in log.read_text().splitlines()]
    times = {it["goal"].split()[1]: it["time"] for it in entries if it["kind"] == "arrived"}
    ends: dict[str, float] = {}
    for step in measured.result["plan"]["actions"]:
        ends |= dict.fromkeys(step["args"], step["start"] + step.get("duration", 1))
    # A goal that arrives at time 0 has no entry.
    early = measured.result["goal"]["total"] - len(times)
    if early:
        goals = (it["goal"].split()[1] for it in entries if it["kind"] == "awarded")
        times = dict.fromkeys(goals, 0.0) | times
    service_time = statistics.mean(ends.get(thing, time) - time for thing, time in times.items())
    return Served(defaultdict(float, times), service_time, measured.result["plan"]["makespan"], measured.cpu_s)


def new_world(lamma: program.Lamma, folder: str, *options: object) -> Path:
    world = Path(tempfile.mkdtemp(dir=folder), "world")
    lamma.output("new", "--world", world, *options)
    return world


def dense(lamma: program.Lamma, folder: str, seeds: list[int]) -> None:
    floor = ("--map", ROOT / "deploy/studies/shelves.map", "--robots=30", "--goals=30")
    worlds = {seed: new_world(lamma, folder, *floor, f"--seed={seed}") for seed in seeds}
    at_once = {seed: run(lamma, worlds[seed], "--bus=inproc").result["plan"]["makespan"] for seed in seeds}
    rows = []
    for rate in (0.2, 1, 5):
        own, ssi = (
            [serve(lamma, worlds[seed], f"poisson {rate}", seed, "--bus=inproc", *method) for seed in seeds]
            for method in ((), ("--allocator", SSI))
        )
        waiting = [max(served.arrivals.values()) + at_once[seed] for seed, served in zip(seeds, own, strict=True)]
        columns = [it.service_time for it in own], [it.service_time for it in ssi], [it.makespan for it in own], waiting
        rows.append([f"{rate:g}", *(f"{statistics.mean(column):.2f}" for column in columns)])
    print(Table(["rate", "service time", "SSI's", "makespan", "after waiting"], rows))


def cost(lamma: program.Lamma, folder: str, seeds: list[int]) -> None:
    rows, seed = [], seeds[0]
    for goals in (50, 500):
        world = new_world(lamma, folder, "--example=traffic", "--robots=20", f"--goals={goals}", f"--seed={seed}")
        served = serve(lamma, world, "poisson 0.3", seed)
        rows.append([f"{goals} arrivals for 20 robots", f"{served.cpu_s:.1f}", "-"])
    world = new_world(lamma, folder, "--example=traffic", "--robots=300", "--goals=300", f"--seed={seed}")
    for fault in ("", "kill r1 at time 3", "kill 25% at time 3"):
        measured = run(lamma, world, *(["--fault", fault] if fault else []))
        log = Path(measured.result["run_dir"], "record.jsonl").read_text().splitlines()
        stages = (json.loads(line) for line in log if '"kind":"stage"' in line)
        planning = ", ".join(f"{it['us'] / 1e6:.2f}" for it in stages if it["stage"] in ("scheduler", "replanning"))
        rows.append([f"300 robots, {fault or 'no fault'}", f"{measured.cpu_s:.1f}", planning])
    print(Table(["run", "CPU, s", "each plan, s"], rows))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    program.add_option(parser)
    parser.add_argument("part", choices=["dense", "cost"])
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2, 3, 4, 5])
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        (dense if args.part == "dense" else cost)(program.find(args.lamma), folder, args.seeds)


if __name__ == "__main__":
    main()
