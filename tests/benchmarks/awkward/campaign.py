"""Runs lamma on awkward but legitimate sites, and checks each run against the manual's promises, and each reason's claims.

tiny    Up to 3 robots and 5 jobs, no fault. An exhaustive search gives a witness against false proofs and bounds.
edge    One degenerate shape for each seed.
storm   Most features at once, with several faults, noise, discovery and arrivals.
day     Three robots with shifts of different lengths and final places, optional jobs, and noise as the only fault.
meta    Variants of one site that must give the same result, or one that is not much worse.
slots   One job is a fixed appointment, with and without 0.01 s to spare.
spare   A day that fails under noise, again without its optional jobs.
pause   A robot with a shift and a final place is paused, or else killed at the same time.
procs   A storm on iceoryx2 and on Zenoh, and with kills of the coordinator and the simulator.

The exit code is 1 if there is a finding.
"""

import argparse
import json
import re
import shlex
import sys
import tempfile
from collections import Counter
from collections.abc import Iterable
from itertools import count
from pathlib import Path

import program
from combined.campaign import seeds_of
from combined.cases import Case
from combined.rules import Finding
from markdown import Table as Markdown

from awkward import optimum, trial, verdict
from awkward.cases import CASES
from awkward.codes import ABOUT_REASONS
from awkward.reasons import Verdicts
from awkward.relations import RELATIONS

SEEDS = ["tiny:0..60", "edge:0..72", "storm:0..100", "day:0..40", "meta:0..10"]
SEEDS += ["slots:0..20", "spare:0..20", "pause:0..10", "procs:0..10"]
# The generator does not avoid these, and lamma is right to refuse them.
FAIR_REFUSALS = "cannot end before its deadline|may reveal it sooner"

# A family, and a seed of it.
Seed = tuple[str, int]


class Campaign:
    def __init__(self, lamma: program.Lamma | None, limit: int, only_reasons: bool) -> None:
        """Without a program, it reads stored runs."""
        self.lamma, self.limit, self.only_reasons = lamma, limit, only_reasons
        self.tally: Counter[str] = Counter()
        self.verdicts: Verdicts = Counter()
        self.seeds_by_code: dict[str, list[str]] = {}

    def try_seed(self, family: str, seed: int, folder: Path) -> None:
        name, numbers = f"{family}:{seed}", count(1)
        if family in RELATIONS:
            self.report(name, [], RELATIONS[family](seed, lambda case: self.run(name, case, folder / str(next(numbers))), self.tally))
        elif (ran := self.run(name, CASES[family](seed), folder)) and not self.only_reasons:
            self.report(name, ran.case.traits, optimum.check(ran, self.tally))

    def run(self, name: str, case: Case, folder: Path) -> trial.Run | None:
        if self.lamma:
            trial.store(self.lamma, case, folder, self.limit)
        try:
            ran = trial.load(case, folder)
        except trial.Refused as refusal:
            self.tally["refused"] += 1
            self.report(name, case.traits, [] if re.search(FAIR_REFUSALS, str(refusal)) else [("refused", str(refusal))])
            return None
        self.tally.update({"runs": 1, ran.result["outcome"]: 1, "steps": len(ran.steps), "CPU ms": round(1000 * ran.cpu_s)})
        self.report(name, case.traits, verdict.check(ran, self.verdicts))
        return None if ran.result["outcome"] == "error" else ran

    def report(self, name: str, labels: list[str], findings: Iterable[Finding]) -> None:
        """Prints every finding about a reason, and the first of each other code."""
        told: set[str] = set()
        for code, text in dict.fromkeys(verdict.about_reasons(list(findings)) if self.only_reasons else findings):
            if code in ABOUT_REASONS or code not in told:
                print(name, *(f"({it})" for it in labels), f"{code}:", " ".join(text.split())[:800], flush=True)
                self.seeds_by_code.setdefault(code, []).append(name)
            told.add(code)

    def summarise(self) -> None:
        kinds = sorted({kind for kind, _ in self.verdicts})
        counts = {kind: [self.verdicts[kind, holds] for holds in (True, False, None)] for kind in kinds}
        counts["all claims"] = [sum(row[column] for row in counts.values()) for column in range(3)]
        print(f"\n{Markdown(['claim', 'true', 'false', 'undecided'], [[kind, *map(str, row)] for kind, row in counts.items()])}\n")
        findings = [f"{code}: {' '.join(dict.fromkeys(seeds))}" for code, seeds in self.seeds_by_code.items()]
        print("Findings:", *(findings or ["none"]), sep="\n    ")
        print("Summary:", ", ".join(f"{number} {what}" for what, number in self.tally.items()))


def parse_seeds(text: str) -> list[Seed]:
    family, _, span = text.partition(":")
    if family not in {*CASES, *RELATIONS} or not re.fullmatch(r"\d+(\.\.\d+)?", span):
        raise argparse.ArgumentTypeError(f"{text} is not like storm:7 or day:0..40; the families are {', '.join([*CASES, *RELATIONS])}")
    return [(family, seed) for seed in seeds_of(span)]


def stored_seeds(folder: Path) -> list[Seed]:
    found = (re.fullmatch(rf"({'|'.join([*CASES, *RELATIONS])})-(\d+)", it.name) for it in folder.glob("*"))
    return sorted((it[1], int(it[2])) for it in found if it)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    program.add_option(parser)
    parser.add_argument("seeds", nargs="*", type=parse_seeds, metavar="FAMILY:FIRST[..END]", help=f"[default: {' '.join(SEEDS)}]")
    parser.add_argument("--reasons", action="store_true", help="report only the findings about reasons")
    parser.add_argument("--limit", type=int, default=trial.TIME_LIMIT, help="each run's --time-limit [default: %(default)s]")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--show", action="store_true", help=f"only print each seed's site and options; for {', '.join(CASES)}")
    mode.add_argument("--keep", type=Path, metavar="DIR", help="store each seed's runs in DIR/FAMILY-SEED")
    mode.add_argument("--recheck", type=Path, metavar="DIR", help="check stored runs without running lamma; by default all of them")
    args = parser.parse_args()
    usual = [stored_seeds(args.recheck)] if args.recheck else map(parse_seeds, SEEDS)
    args.seeds = list(dict.fromkeys(seed for seeds in args.seeds or usual for seed in seeds))
    if not args.seeds:
        parser.error(f"{args.recheck} has no runs; store some with --keep" if args.recheck else "the range has no seed")
    if args.keep and (taken := sorted(set(args.seeds).intersection(stored_seeds(args.keep)))):
        parser.error(f"{args.keep} already has {taken[0][0]}:{taken[0][1]}; name another folder, or pass --recheck")
    return args


def main() -> int:
    args = parse_arguments()
    if args.show:
        for case in (CASES[family](seed) for family, seed in args.seeds if family in CASES):
            print(json.dumps(case.site), shlex.join(case.options), sep="\n")
        return 0
    campaign = Campaign(None if args.recheck else program.find(args.lamma), args.limit, args.reasons)
    for family, seed in args.seeds:
        with tempfile.TemporaryDirectory() as scratch:
            campaign.try_seed(family, seed, Path(args.keep or args.recheck or scratch, f"{family}-{seed}"))
    campaign.summarise()
    return int(bool(campaign.seeds_by_code))


if __name__ == "__main__":
    sys.exit(main())
