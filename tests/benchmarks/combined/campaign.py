"""Runs random mixed-team sites under arrivals, faults and overload, and replays each run against its site file.

From seed 1000, teams are small and deadlines are close. From seed 2000, there is more work than time, and jobs have
rewards. From seed 3000, sites of all three sorts have tables of distances, degrees, shifts, durations for each kind, `by`
and `needs`. The exit code is 1 if the checker objects to any run.
"""

import argparse
import json
import shlex
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

import program
import site_files
from markdown import Table as Markdown
from runs import read_log

from combined import account, verdict
from combined.cases import HARD, KEYED, OVERLOADED, Case, draw
from combined.draw_faults import FAULTS
from combined.draw_keys import KEYS
from combined.draw_sites import FEATURES
from combined.history import steps_of
from combined.rules import Finding, Table

SEEDS = ["0..125", "1050..1175", "2000..2250", "3000..3150"]
OTHER_BUSES = ["--bus=iceoryx2", "--bus=zenoh", "--workers=2"]
# Effort is counted, so runs repeat as long as this is not reached.
TIME_LIMIT = 60


@dataclass(frozen=True)
class Run:
    result: Table
    log: list[Table]
    cpu_s: float


def run(lamma: program.Lamma, case: Case, folder: Path, limit: float, bus: str = "--bus=inproc") -> Run:
    folder.mkdir(parents=True)
    world = site_files.write_world(lamma, case.site, folder)
    measured = lamma.measure("run", "--world", world, "--run-dir", folder / "run", f"--time-limit={limit}", bus, *case.options)
    return Run(measured.result, read_log(folder / "run"), measured.cpu_s)


def compare_buses(lamma: program.Lamma, case: Case, first: Run, folder: Path, limit: float) -> list[Finding]:
    findings, steps = [], sorted(map(str, steps_of(case.site, first.log)))
    for bus in OTHER_BUSES:
        again = run(lamma, case, folder / bus.lstrip("-"), limit, bus)
        findings += verdict.check(case, again.result, again.log)
        codes = {deviation["code"] for deviation in again.result.get("deviations", [])}
        if not codes & {"cut-short", "member-lost", "host"} and sorted(map(str, steps_of(case.site, again.log))) != steps:
            findings.append(("differs", bus))
    return findings


def seeds_of(text: str) -> range:
    first, _, end = text.partition("..")
    return range(int(first), int(end or int(first) + 1))


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    program.add_option(parser)
    parser.add_argument("seeds", nargs="*", type=seeds_of, metavar="SEED|FIRST..END", help=f"[default: {' '.join(SEEDS)}]")
    parser.add_argument("--buses", action="store_true", help="repeat each run on iceoryx2, on Zenoh and with workers, and compare the steps")
    parser.add_argument("--show", action="store_true", help="only print each seed's site and options")
    parser.add_argument("--without", nargs="+", default=[], choices=FEATURES + KEYS + FAULTS, help="leave out these features and faults")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="a new folder for the sites and runs")
    parser.add_argument("--limit", type=float, default=TIME_LIMIT, help="each run's --time-limit [default: %(default)s]")
    args = parser.parse_args()
    args.seeds = [seed for seeds in args.seeds or map(seeds_of, SEEDS) for seed in seeds]
    if args.keep and args.keep.exists():
        parser.error(f"{args.keep} exists; name a new folder")
    return args


def main() -> int:
    args = parse_arguments()
    if args.show:
        for seed in args.seeds:
            case = draw(seed, args.without)
            print(json.dumps(case.site), shlex.join(case.options), sep="\n")
        return 0
    lamma = program.find(args.lamma)
    totals: dict[str, Counter[str]] = {}
    seeds_by_code: dict[str, list[int]] = {}
    for seed in args.seeds:
        case = draw(seed, args.without)
        with tempfile.TemporaryDirectory() as scratch:
            folder = Path(args.keep or scratch, str(seed))
            ran = run(lamma, case, folder, args.limit)
            findings = [*verdict.check(case, ran.result, ran.log), *account.check(case, ran.result, ran.log)]
            if args.buses:
                findings += compare_buses(lamma, case, ran, folder, args.limit)
        print(seed, ran.result["outcome"], f"{ran.cpu_s:.1f} CPU s:", *case.traits, flush=True)
        for code, text in dict(reversed(findings)).items():
            print(f"    {code}: {text[:400]}", flush=True)
            seeds_by_code.setdefault(code, []).append(seed)
        family = "further keys" if seed >= KEYED else "overloaded" if seed >= OVERLOADED else "hard" if seed >= HARD else "plain"
        counts = {
            "runs": 1,
            "succeeded": int(ran.result["outcome"] == "success"),
            "jobs": len(case.site["jobs"]),
            "jobs done": sum(row["state"] == "done" for row in ran.result.get("jobs", [])),
            "steps": len(steps_of(case.site, ran.log)),
            "wrong runs": int(bool(findings)),
        }
        totals.setdefault(family, Counter()).update(counts)
    if totals:
        rows = [[family, *map(str, total.values())] for family, total in totals.items()]
        print(f"\n{Markdown(['seeds', *counts], rows)}\n")
    for code, seeds in seeds_by_code.items():
        print(f"{code}:", *seeds)
    return int(bool(seeds_by_code))


if __name__ == "__main__":
    sys.exit(main())
