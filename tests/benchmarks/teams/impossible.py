#!/usr/bin/env python3
"""Gives a sample of the tasks that fault experiments call impossible to Fast Downward; fails if it finds a plan."""

import argparse
import os
import random
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

# Fast Downward's exit codes.
VERDICTS = {0: "PLAN FOUND", 10: "proved unsolvable", 11: "proved unsolvable", 12: "search space exhausted", 124: "timed out"}


def check(task: Path) -> str:
    files = [str(task.absolute() / name) for name in ("domain.pddl", "problem.pddl")]
    command = ["timeout", "30", sys.executable, os.environ["FAST_DOWNWARD"], "--alias", "lama-first", *files]
    with tempfile.TemporaryDirectory() as folder:
        code = subprocess.run(command, cwd=folder, capture_output=True, check=False).returncode
    verdict = VERDICTS.get(code, f"exit code {code}")
    if code not in (10, 11, 12):
        print(f"{task}: {verdict}", flush=True)
    return verdict


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, epilog="$FAST_DOWNWARD names fast-downward.py.")
    parser.add_argument("folders", nargs="+", type=Path, help="output folders of `lamma fault`")
    parser.add_argument("--sample", type=int, default=200)
    parser.add_argument("--jobs", type=int, default=1)
    args = parser.parse_args()
    tasks = sorted(task for folder in args.folders for task in folder.glob("impossible/run-*"))
    classical = [task for task in tasks if ":durative-action" not in (task / "domain.pddl").read_text()]
    sample = random.Random(0).sample(classical, min(args.sample, len(classical)))
    with ThreadPoolExecutor(args.jobs) as pool:
        verdicts = Counter(pool.map(check, sample))
    print(f"{len(sample)} of {len(tasks)} tasks:", ", ".join(f"{count} {verdict}" for verdict, count in verdicts.most_common()))
    return int(not sample or any(verdict == VERDICTS[0] or verdict.startswith("exit") for verdict in verdicts))


if __name__ == "__main__":
    sys.exit(main())
