#!/usr/bin/env python3
"""Run lamma on each sentence of sentences.json, and check what the robots did against the sentence's label.

A condition is a fact without its parentheses, such as `in Mug_1 Cabinet_*`, where `*` matches any text. Also:

    not FACT                    no such fact holds
    new FACT                    the latest step has just made the fact true
    step ROBOT ACTION ARGS      the latest step is this one
    CONDITION | CONDITION       either holds

A label has these keys, all optional:

    some        variables, such as `?r`, and their possible values; the label must be met for one choice of values
    stages      lists of conditions; each list must hold at some moment, strictly later than the list before it
    steps       steps, written `ROBOT ACTION ARGS`, that must occur in any order
    end         conditions that must hold at the end
    never       conditions that must not hold at any moment
    may_change  exceptions to the file's `unchanged` facts, which must otherwise end as they began

Steps are replayed in simulated time, so the verdict does not depend on how the host schedules the robots' threads.
"""

import argparse
import itertools
import json
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

Json = dict[str, Any]
Time = tuple[int, float]  # The plan's epoch, and the simulated time.

HERE = Path(__file__).resolve().parent
TIMEOUT_SECONDS = 180
MOVES = {"GoToObject", "drive"}
CORRECT, WRONG, OTHER = "correct", "WRONG", "other"
HEADINGS = {CORRECT: "carried out correctly", WRONG: "wrong success", OTHER: "asked or refused"}


@dataclass(frozen=True)
class Moment:
    """The world at the start, or just after a step."""

    time: Time
    facts: frozenset[str]
    new: frozenset[str] = frozenset()
    step: str = ""


@dataclass(frozen=True)
class Result:
    """The verdict on one sentence."""

    verdict: str
    remark: str = ""
    read_back: str = ""
    steps: list[str] = field(default_factory=list)


def bare(facts: Iterable[str]) -> frozenset[str]:
    return frozenset(fact.strip("()") for fact in facts)


def time_of(event: Json) -> Time:
    return event["epoch"], event["start" if event["kind"] == "begun" else "end"]


def replay(record: Path) -> list[Moment]:
    events = [json.loads(line) for line in record.read_text(encoding="utf-8").splitlines()]
    world = next(event for event in events if event["kind"] == "world")
    moments = [Moment((-1, 0.0), bare(world["facts"]))]
    for event in sorted((event for event in events if event["kind"] in ("begun", "applied")), key=time_of):
        before = moments[-1].facts
        after = (before - bare(event.get("deleted", []))) | bare(event.get("added", []))
        words = [event["robot"], event["action"], *event.get("args", [])] if event["kind"] == "applied" else []
        moments.append(Moment(time_of(event), after, after - before, " ".join(words)))
    return moments


def holds(condition: str, moment: Moment) -> bool:
    if " | " in condition:
        return any(holds(part, moment) for part in condition.split(" | "))
    word, _, rest = condition.partition(" ")
    if word == "not":
        return not holds(rest, moment)
    if word == "step":
        return fnmatchcase(moment.step, rest)
    if word == "new":
        return any(fnmatchcase(fact, rest) for fact in moment.new)
    return any(fnmatchcase(fact, condition) for fact in moment.facts)


def matches(fact: str, patterns: list[str]) -> bool:
    return any(fnmatchcase(fact, pattern) for pattern in patterns)


def stage_faults(stages: list[list[str]], moments: list[Moment]) -> list[str]:
    for number, stage in enumerate(stages, 1):
        reached = next((moment for moment in moments if all(holds(part, moment) for part in stage)), None)
        if reached is None:
            return [f"stage {number} missed or out of order: {', '.join(stage)}"]
        moments = [moment for moment in moments if moment.time > reached.time]
    return []


def faults(label: Json, unchanged: list[str], moments: list[Moment]) -> list[str]:
    """List the ways in which a run falls short of a label without variables."""
    found = stage_faults(label.get("stages", []), moments)
    for step in label.get("steps", []):
        if not any(fnmatchcase(moment.step, step) for moment in moments):
            found.append(f"no step: {step}")
    for condition in label.get("end", []):
        if not holds(condition, moments[-1]):
            found.append(f"false at the end: {condition}")
    for condition in label.get("never", []):
        if any(holds(condition, moment) for moment in moments):
            found.append(f"must never hold: {condition}")
    for fact in sorted(moments[0].facts ^ moments[-1].facts):
        if matches(fact, unchanged) and not matches(fact, label.get("may_change", [])):
            found.append(f"must not change: {fact}")
    return found


def choices(label: Json) -> list[Json]:
    """Copy the label once for each choice of values for its variables."""
    variables: dict[str, list[str]] = label.get("some", {})
    copies = []
    for values in itertools.product(*variables.values()):
        text = json.dumps(label)
        for variable, value in zip(variables, values, strict=True):
            text = text.replace(variable, value)
        copies.append(json.loads(text))
    return copies


def command(lamma: str, case: Json, run_dir: Path) -> list[str]:
    if "scene" in case:
        world = ["--scene", case["scene"], "--team", ",".join(case["team"])]
    else:
        world = ["--world", str(HERE / case["world"])]
    return [lamma, "run", case["sentence"], *world, "--bus", "inproc", "--format", "json", "--run-dir", str(run_dir)]


def score(lamma: str, case: Json, unchanged: list[str]) -> Result:
    with tempfile.TemporaryDirectory() as folder:
        run_dir = Path(folder) / "run"
        try:
            process = subprocess.run(
                command(lamma, case, run_dir),
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                timeout=TIMEOUT_SECONDS,
                check=False,
            )
        except subprocess.TimeoutExpired:
            return Result(OTHER, "timed out")
        try:
            report = json.loads(process.stdout)
        except json.JSONDecodeError:
            return Result(OTHER, f"no JSON, exit code {process.returncode}: {process.stderr}")
        outcome = report.get("outcome", "error")
        read_back = (report.get("understood") or {}).get("read_back", "")
        if outcome != "success":
            return Result(OTHER, f"{outcome}: {report.get('reason') or process.stderr}", read_back)
        moments = replay(run_dir / "record.jsonl")
    found = min((faults(label, unchanged, moments) for label in choices(case["label"])), key=len)
    steps = [moment.step for moment in moments if moment.step and moment.step.split()[1] not in MOVES]
    return Result(WRONG if found else CORRECT, "; ".join(found), read_back, steps)


def show(case: Json, result: Result, verbose: bool) -> None:
    remark = f"  [{' '.join(result.remark.split())}]" if result.remark else ""
    print(f"{case['id']}  {result.verdict:7}  {case['kind']:8}  {case['sentence']}{remark}", flush=True)
    if verbose:
        print(f"       read-back: {result.read_back or '(none)'}")
        for step in result.steps:
            print(f"       {step}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("lamma", metavar="LAMMA", help="the program to test")
    parser.add_argument("--jobs", type=int, default=1, metavar="N", help="number of runs at a time (default: 1)")
    parser.add_argument("--only", nargs="+", default=[], metavar="ID", help="run only these sentences")
    parser.add_argument("--verbose", action="store_true", help="print the read-back and the steps other than moves")
    args = parser.parse_args()

    data = json.loads((HERE / "sentences.json").read_text(encoding="utf-8"))
    if unknown := set(args.only) - {case["id"] for case in data["sentences"]}:
        parser.error(f"unknown ids: {', '.join(sorted(unknown))}")
    cases = [case for case in data["sentences"] if not args.only or case["id"] in args.only]

    counts: dict[str, Counter[str]] = {}
    with ThreadPoolExecutor(args.jobs) as pool:
        results = pool.map(lambda case: score(args.lamma, case, data["unchanged"][case["half"]]), cases)
        for case, result in zip(cases, results, strict=True):
            show(case, result, args.verbose)
            counts.setdefault(case["half"], Counter())[result.verdict] += 1
    print()
    for half, count in counts.items():
        totals = "; ".join(f"{count[verdict]} {heading}" for verdict, heading in HEADINGS.items())
        print(f"{half} ({count.total()}): {totals}")


if __name__ == "__main__":
    main()
