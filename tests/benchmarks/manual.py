#!/usr/bin/env python3
"""Measures the figures of the manual's page of benchmarks that need no chat model, and stops after an hour.

Each part's output goes to OUT/PART.txt. The exit code is 1 unless every part was measured. Use a release build on an
idle host. The part `instructions` builds its scorer from this source with cargo.
"""

import argparse
import contextlib
import os
import re
import shlex
import signal
import subprocess
import sys
import time
from collections.abc import Sequence
from pathlib import Path

import program
import stored
from markdown import Table
from stored import DATA, ROOT

Command = Sequence[str | Path]

HOUR_S = 3600
# How long an interrupted command may take to end its team.
GRACE_S = 30
MEASURED = "measured"
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")).resolve()
SENTENCES = ROOT / "coordinator/lm/tests/data"
SETS = ["tenants", "newcomers", "lodgers", "researchers", "talkers", "strangers+guests+visitors"]


def parts(lamma: str) -> dict[str, list[Command]]:
    """The commands of each part, which run in the output folder."""

    def benchmark(name: str, *arguments: str) -> Command:
        return [sys.executable, ROOT / "tests/benchmarks/run.py", name, f"--lamma={lamma}", "--", *arguments]

    # With the package `lamma` selected too, the libraries of its release build are used as they are.
    packages = ["--package=lamma", "--package=lamma-lm"]
    build = ["cargo", "build", "--quiet", "--release", f"--manifest-path={ROOT}/Cargo.toml", f"--target-dir={TARGET}"]
    scores: list[Command] = [[TARGET / "release/examples/score_household", f"inputs/{name}.txt"] for name in SETS]
    return {
        "fleets": [benchmark("fleets", "mtsp", "cvrp", "pdptw", "jobshop", "fjsp")],
        "records": [benchmark("records"), benchmark("records", "all-2000-1"), benchmark("records-changes", "--seeds=3")],
        "twists": [benchmark("twists", "--seeds=1")],
        "fresh-unseen": [benchmark("fresh-unseen", "--seeds=1", f"--robots={robots}") for robots in (8, 30)],
        "processes": [benchmark("processes", "1000")],
        "large": [benchmark("large")],
        "arrivals": [benchmark("couriers"), benchmark("dense-arrivals"), benchmark("repair-cost")],
        "mixed-teams": [benchmark("mixed-teams"), benchmark("mixed-teams-large")],
        "rewards": [benchmark("rewards"), benchmark("rewards", "small", "--pddl")],
        "problems": [benchmark(name) for name in ("shops", "needs", "orienteering", "site-distances")],
        "surprises": [benchmark("surprises")],
        "run-costs": [benchmark("run-costs")],
        "same-site": [
            benchmark("same-site", "--size=20", "--modes", "plan", "whole", "batch"),
            benchmark("same-site", "--jobs=3"),
            benchmark("same-site", "--size=500", "--seeds", "1", "--modes", "plan", "whole", "batch"),
        ],
        "shifts": [benchmark("shifts")],
        "chat-recovery": [benchmark("chat-recovery")],
        "combined": [benchmark("combined")],
        "modes": [benchmark("modes", "--jobs=2")],
        "service": [benchmark("service")],
        "suite-1": [[lamma, "fault", "suite", "1", "--out=suite-1"]],
        "suite-3": [[lamma, "fault", "suite", "3", "--out=suite-3"]],
        "tidying": [benchmark("tidying")],
        "floor": [benchmark("floor")],
        "transports": [[lamma, "study", "inputs/transports.toml", "--out=transports"]],
        "instructions": [[*build, *packages, "--example=score_household"], *scores],
    }


def write_inputs(folder: Path) -> None:
    folder.mkdir(parents=True)
    # Barriers are measured only in the runs without faults, which are a quarter of the study. It can grow by the rest.
    study = (ROOT / "deploy/studies/transports.toml").read_text()
    (folder / "transports.toml").write_text(re.sub(r"(?m)^faults = \[[^]]*]", 'faults = ["none"]', study))
    for name in SETS:
        texts = [(SENTENCES / f"{file}.txt").read_text() for file in name.split("+")]
        (folder / f"{name}.txt").write_text("".join(texts))


def interrupt(process: subprocess.Popen[bytes]) -> None:
    """As Ctrl-C does, so that a team frees its shared memory."""
    for number in (signal.SIGINT, signal.SIGKILL):
        with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
            os.killpg(process.pid, number)
            process.wait(GRACE_S)
            return


def measure(commands: list[Command], log: Path, deadline: float) -> str:
    """Runs the commands of a part in the log's folder, and says what has come of them."""
    outcome = MEASURED
    with log.open("a") as output:
        for command in commands:
            if time.monotonic() >= deadline:
                return "out of time"
            print("$", shlex.join(map(str, command)), file=output, flush=True)
            try:
                process = subprocess.Popen(command, cwd=log.parent, stdout=output, stderr=output, process_group=0)
            except OSError as error:
                return f"cannot start {command[0]}: {error.strerror}"
            try:
                if code := process.wait(deadline - time.monotonic()):
                    outcome = f"exit code {code}"
            except subprocess.TimeoutExpired:
                return "out of time"
            finally:
                if process.poll() is None:
                    interrupt(process)
    return outcome


def parse_arguments() -> argparse.Namespace:
    known = ", ".join(parts(""))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("out", type=Path, metavar="OUT", help="a new folder")
    parser.add_argument("parts", nargs="*", default=[], metavar="PART", help=f"{known} [default: all]")
    program.add_option(parser)
    args = parser.parse_intermixed_args()
    for name in args.parts:
        if name not in parts(""):
            parser.error(f"there is no part {name}; choose from {known}")
    # An experiment would resume there, with the runs of another build.
    if args.out.exists():
        parser.error(f"{args.out} exists; name a new folder")
    return args


def main() -> int:
    args = parse_arguments()
    lamma = program.find(args.lamma)
    setting = f"{lamma.output('--version').strip()}. {stored.setting(lamma.path)}"
    # A relative path would not hold in the output folder.
    os.environ["LAMMA_SHARED"] = str(DATA)
    write_inputs(args.out / "inputs")
    commands, deadline = parts(lamma.path), time.monotonic() + HOUR_S
    table = Table(["part", "outcome", "minutes"], [])
    for name in args.parts or commands:
        print(f"# {name}\n", flush=True)
        began, log = time.monotonic(), args.out / f"{name}.txt"
        if name in ("fleets", "records") and not (DATA / name).is_dir():
            outcome = "no third-party data; see CONTRIBUTING.md"
        else:
            outcome = measure(commands[name], log, deadline)
            print(log.read_text(), flush=True)
        table.rows.append([name, outcome, f"{(time.monotonic() - began) / 60:.1f}"])
    summary = str(stored.Result(setting, [table]))
    (args.out / "summary.md").write_text(summary)
    print(summary, end="")
    return int(any(outcome != MEASURED for _, outcome, _ in table.rows))


if __name__ == "__main__":
    sys.exit(main())
