#!/usr/bin/env python3
"""Runs labelled instructions in the worlds of site files, and judges them by the steps that the robots take.

A line of NAME.jsonl, beside NAME.toml, has a `sentence` and the `jobs` that must be done, or `null` if lamma must not
succeed. A job is "VERB OBJECT" or "carry OBJECT PLACE". The other keys are optional: `may` lists further jobs that are not
wrong, `order` pairs of an earlier and a later job, and `barred` the robots that take no step. By job, `robots` lists those
that take part, and `earliest` and `deadline` give seconds.
"""

from __future__ import annotations

import argparse
import json
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

Row = dict[str, Any]
# The steps that lamma adds by itself.
ERRANDS = ("drive", "fly", "recharge", "change-tool")
TOLERANCE = 0.05


@dataclass
class Work:
    start: float
    end: float = 0.0
    robots: set[str] = field(default_factory=set)


def work_of(steps: list[Row], robots: set[str]) -> dict[str, Work]:
    """The jobs that some steps do. A load counts where it is put down last."""
    done: dict[str, Work] = {}
    places: dict[str, str] = {}
    for step in sorted(steps, key=lambda step: step["start"]):
        if step["action"] in ERRANDS:
            continue
        things = [name for name in step["args"] if name not in robots]
        name = f"{step['action']} {things[0]}"
        if step["action"] in ("pick-up", "put-down"):
            name = f"carry {things[0]}"
            places[name] = things[1] if step["action"] == "put-down" else "nowhere"
        work = done.setdefault(name, Work(step["start"]))
        work.end = step["start"] + step["duration"]
        work.robots |= robots & {step["robot"], *step["args"]}
    return {f"{name} {places[name]}" if name in places else name: work for name, work in done.items()}


def faults(row: Row, steps: list[Row], robots: set[str]) -> Iterator[str]:
    done = work_of(steps, robots)
    yield from (f"{job} is not done" for job in row["jobs"] if job not in done)
    yield from (f"{job} is done" for job in done if job not in row["jobs"] + row.get("may", []))
    for robot in row.get("barred", []):
        if any(robot in (step["robot"], *step["args"]) for step in steps):
            yield f"{robot} works"
    for earlier, later in row.get("order", []):
        if earlier in done and later in done and done[later].start < done[earlier].end - TOLERANCE:
            yield f"{later} begins before {earlier} has ended"
    for job, work in done.items():
        if not work.robots.issuperset(row.get("robots", {}).get(job, [])):
            yield f"{job} is done by {sorted(work.robots)}"
        if work.start < row.get("earliest", {}).get(job, 0) - TOLERANCE:
            yield f"{job} begins at {work.start}"
        if work.end > row.get("deadline", {}).get(job, work.end) + TOLERANCE:
            yield f"{job} ends at {work.end}"


def verdict(lamma: Path, world: Path, row: Row, options: tuple[str, ...] = ()) -> tuple[str, str]:
    """`right`, `stopped` or `wrong`, with the reason or the read-back."""
    command = [lamma, "run", "--world", world, "--format", "json", "--bus", "inproc", "--no-record", "--effort", "quick", *options]
    run = subprocess.run([*map(str, command), "--", row["sentence"]], capture_output=True, text=True, cwd=world.parent, check=False)
    result: Row = json.loads(run.stdout) if run.stdout else {"outcome": "error", "reason": run.stderr}
    if result["outcome"] != "success":
        is_right = row["jobs"] is None and result["outcome"] != "error"
        return "right" if is_right else "stopped", f"{result['outcome']}: {result['reason']}"
    robots = set(json.loads((world / "robots.json").read_text()))
    found = ["it is acted on"] if row["jobs"] is None else list(faults(row, result["plan"]["actions"], robots))
    return "wrong" if found else "right", "; ".join([*found, result["understood"]["read_back"]])


def generate(lamma: Path, site: Path, folder: Path) -> Path:
    """Writes the world of a site, with a list of its robots."""
    world = folder / site.stem
    subprocess.run([lamma, "new", "--world", world, "--site", site], capture_output=True, check=True)
    facts = (world / "problem.pddl").read_text().split("(robot-at ")[1:]
    (world / "robots.json").write_text(json.dumps([fact.split()[0] for fact in facts]))
    return world


def verdicts(lamma: Path, files: list[Path]) -> Iterator[tuple[Row, str, str]]:
    with tempfile.TemporaryDirectory() as folder:
        for file in files:
            world = generate(lamma, file.resolve().with_suffix(".toml"), Path(folder))
            for row in map(json.loads, filter(str.strip, file.read_text().splitlines())):
                yield row, *verdict(lamma, world, row)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("lamma", type=Path, help="the binary")
    parser.add_argument("files", type=Path, nargs="+", help="NAME.jsonl")
    parser.add_argument("--details", action="store_true", help="print each sentence that is not right")
    given = parser.parse_args()
    counts: dict[str, Counter[str]] = {"possible": Counter(), "impossible or ambiguous": Counter()}
    for row, name, why in verdicts(given.lamma.resolve(), given.files):
        counts["impossible or ambiguous" if row["jobs"] is None else "possible"][name] += 1
        if given.details and name != "right":
            print(f"{name}: {row['sentence']}\n    {why[:300]}")
    for label, count in counts.items():
        print(f"{label}: {count['right']} of {count.total()} right, {count['stopped']} stopped, {count['wrong']} wrong successes")


if __name__ == "__main__":
    main()
