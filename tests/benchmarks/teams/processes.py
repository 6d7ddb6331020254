#!/usr/bin/env python3
"""Measures thousands of robot processes in the shipped warehouse, with one job for each, and prints a Markdown table."""

import argparse
import json
import os
import resource
import tempfile
from collections.abc import Iterator

import program

Row = list[object]
TIME_LIMIT_S = 900
LIMITS = [f"--time-limit={TIME_LIMIT_S}", "--join-limit=300"]
OPEN_FILES = 20_000


def warehouse(lamma: program.Lamma, robots: int) -> str:
    lamma.output("new", f"--world=w{robots}", f"--robots={robots}")
    return f"--world=w{robots}"


def cpu_of_starts(lamma: program.Lamma, count: int) -> float:
    """The CPU seconds of so many `lamma --version`."""
    silent = [(os.POSIX_SPAWN_OPEN, 1, os.devnull, os.O_WRONLY, 0)]
    cpu_s = 0.0
    for _ in range(count):
        pid = os.posix_spawn(lamma.path, [lamma.path, "--version"], os.environ, file_actions=silent)
        _, _, usage = os.wait4(pid, 0)
        cpu_s += usage.ru_utime + usage.ru_stime
    return cpu_s


def kib_per_robot(lamma: program.Lamma, robots: int) -> int:
    """The memory that `lamma scale` measures in one run."""
    task = ["--example=warehouse", "--goals-per-robot=1", f"--agents={robots}", "--repeats=1"]
    result = json.loads(lamma.output("scale", *task, "--format=json", LIMITS[0], "--", LIMITS[1]))
    return round(float(result["levels"][0]["kib_per_robot"]["mean"]))


def processes(lamma: program.Lamma, sizes: list[int]) -> Iterator[Row]:
    yield ["robot processes", "CPU, s", "as many `lamma --version`, s", "ratio", "memory per robot, KiB"]
    resource.setrlimit(resource.RLIMIT_NOFILE, (OPEN_FILES, OPEN_FILES))
    for robots in sizes or [1000, 3000]:
        run = lamma.measure("run", warehouse(lamma, robots), *LIMITS)
        if run.result["outcome"] != "success":
            raise SystemExit(f"{run.result['outcome']}: {run.result.get('reason')}")
        floor = cpu_of_starts(lamma, robots)
        yield [robots, f"{run.cpu_s:.1f}", f"{floor:.1f}", f"{run.cpu_s / floor:.1f}", kib_per_robot(lamma, robots)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("robots", nargs="*", type=int, help="team sizes [default: 1000 3000]")
    program.add_option(parser)
    args = parser.parse_args()
    lamma = program.find(args.lamma)
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for number, row in enumerate(processes(lamma, args.robots)):
            print("|", " | ".join(map(str, row)), "|", flush=True)
            if number == 0:
                print("|" + " --- |" * len(row))


if __name__ == "__main__":
    main()
