#!/usr/bin/env python3
"""Measures how the cost of a step grows with the team, and prints Markdown tables. Each argument is one row:

  standing:N[:TICKS]   a standing team of N robots in the `traffic` example, beside plain PIBT on the same map
  hall:N[:TICKS]       the same on a map of 100,000 places, with a `status` request in each tick
  kill:N[:TICKS]       the same as `standing`; the coordinator is killed after a third of the ticks, a worker after half
  EXAMPLE:N[:WORKERS]  `lamma run` in a shipped example

A standing team has two workers and two open orders for each robot, and this script is its executor. The figures for a
step and for a tick come from the second half of the ticks. CPU time is that of all the team's processes, and memory is
the peak of the sum of their proportional set sizes. The time to the first step is given twice: as CPU time from the
launch, with all orders, and as wall-clock time from the moment at which the paused team has them and is resumed. The
wait for `status` is the CPU time of the coordinator's main thread meanwhile.

The exit code is 1 after a collision, a failed run, a lost robot or a step in doubt without a kill, or if a team does
not get back to work after the kills. Needs Linux and a C compiler.
"""

import argparse
import contextlib
import json
import os
import random
import resource
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from statistics import mean

import program
from markdown import line
from team_watch import Watch, main_thread_cpu_s
from tick_executor import SOCKET, Json, TickExecutor

Row = dict[str, str]
ROWS = ["standing:1000", "standing:3000:40", "standing:10000:40", "hall:900:20", "kill:3000:60"]
ROWS += ["warehouse:10000:2", "traffic:3000:2"]
TICKS = 80
LIMITS = ["--join-limit=600", "--time-limit=1500"]
CONNECTIONS = 32
PIBT_SOURCE = Path(__file__).resolve().with_name("pibt_floor.c")
HALL_WIDTH, HALL_HEIGHT = 392, 386
# After the kills, at least this share of the robots that moved before must move again.
RECOVERED = 0.8
OK = "ok"


@dataclass(frozen=True)
class Tick:
    steps: int
    deliveries: int
    # By role, so far.
    cpu_s: dict[str, float]


@dataclass
class Site:
    """A standing team that is up, with its executor and its stream of orders."""

    executor: TickExecutor
    watch: Watch
    places: list[str]
    destinations: dict[str, str] = field(default_factory=dict)
    rng: random.Random = field(default_factory=lambda: random.Random(0))
    ticks: list[Tick] = field(default_factory=list)

    def ask(self, requests: list[Json]) -> None:
        with contextlib.ExitStack() as stack:
            links = [stack.enter_context(socket.socket(socket.AF_UNIX)) for _ in requests[:CONNECTIONS]]
            for link in links:
                link.settimeout(300)
                link.connect("run/control.sock")
            files = [stack.enter_context(link.makefile("rb")) for link in links]
            for first in range(0, len(requests), CONNECTIONS):
                batch = requests[first : first + CONNECTIONS]
                for link, request in zip(links, batch, strict=False):
                    link.sendall(json.dumps(request).encode() + b"\n")
                for response in (json.loads(file.readline()) for file in files[: len(batch)]):
                    if response["type"] != "ok":
                        raise ValueError(f"the team has rejected a request: {response}")
                self.executor.receive(0)

    def order(self, count: int) -> None:
        """Adds so many totes, and a mission for each."""
        ways = {f"t{len(self.destinations) + number}": self.rng.sample(self.places, 2) for number in range(count)}
        self.destinations.update((tote, way[1]) for tote, way in ways.items())
        facts = {tote: [f"(tote-at {tote} {place})" for place in way] for tote, way in ways.items()}
        self.ask([{"type": "add", "name": it, "object_type": "tote", "facts": facts[it][:1]} for it in facts])
        self.ask([{"type": "submit", "goal": goal} for _, goal in facts.values()])

    def begin(self) -> Row:
        self.ask([{"type": "pause"}])
        self.order(2 * len(self.executor.at))
        self.ask([{"type": "resume"}])
        resumed = time.monotonic()
        self.executor.await_step(self.watch)
        wall_s, cpu_s = time.monotonic() - resumed, sum(self.watch.cpu_s().values())
        return {"first step, CPU s": f"{cpu_s:.1f}", "after resume, s": f"{wall_s:.1f}"}

    def tick(self) -> None:
        steps = self.executor.tick(self.watch)
        unloaded = [step["args"] for step in steps if step["action"] == "unload"]
        deliveries = sum(self.destinations.get(args[0]) == args[1] for args in unloaded)
        self.order(deliveries)
        self.ticks.append(Tick(len(steps), deliveries, self.watch.cpu_s()))
        print(f"tick {len(self.ticks)}: {len(steps)} steps, {deliveries} deliveries", file=sys.stderr)

    def moving(self, ticks: list[Tick]) -> float:
        """The percentage of the robots that take a step in a tick."""
        return 100 * mean(tick.steps for tick in ticks) / len(self.executor.at)

    def status_wait_s(self) -> float:
        pid = self.watch.newest("coordinator")
        before = main_thread_cpu_s(pid)
        self.ask([{"type": "status"}])
        return main_thread_cpu_s(pid) - before

    def kill(self, role: str) -> None:
        """Waits until the process has been started again, and the team answers."""
        pid = self.watch.newest(role)
        os.kill(pid, signal.SIGKILL)
        end = time.monotonic() + 300
        while time.monotonic() < end:
            self.executor.receive(0.1)
            if self.watch.newest(role) != pid:
                with contextlib.suppress(OSError, json.JSONDecodeError):
                    return self.ask([{"type": "rules"}])
        raise OSError(f"the {role} has not come back")


@contextlib.contextmanager
def team_up(lamma: program.Lamma) -> Iterator[Site]:
    """Of the world in the folder `w`."""
    executor = TickExecutor(Path("w/problem.pddl").read_text())
    options = ["--world=w", "--run-dir=run", "--foreground", "--workers=2", f"--executor=unix:{SOCKET}", *LIMITS]
    with open("errors.txt", "w") as errors:
        launcher = subprocess.Popen([lamma.path, "up", *options], stdin=subprocess.DEVNULL, stdout=errors, stderr=errors)
    watch = Watch(Path("run"), launcher.pid)
    try:
        while not (executor.has_all_robots() and Path("run/control.sock").exists()):
            executor.receive(0.1)
            if launcher.poll() is not None:
                raise OSError(Path("errors.txt").read_text()[-400:])
        yield Site(executor, watch, sorted({origin for origin, _ in executor.lanes}))
    finally:
        watch.finish()
        launcher.terminate()
        while launcher.poll() is None:
            executor.receive(0.1)
            executor.end_steps()
        executor.close()


def pibt(site: Site) -> Row:
    numbers = {place: number for number, place in enumerate(site.places)}
    lanes: list[list[int]] = [[] for _ in numbers]
    for origin, end in sorted(site.executor.lanes):
        lanes[numbers[origin]].append(numbers[end])
    starts = [numbers[place] for place in site.executor.starts.values()]
    task = [len(lanes), len(starts), len(site.ticks), *(it for ends in lanes for it in (len(ends), *ends)), *starts]
    subprocess.run(["cc", "-O2", "-o", "pibt", PIBT_SOURCE], check=True)
    step_us, deliveries = subprocess.check_output(["./pibt"], input=" ".join(map(str, task)), text=True).split()
    return {"PIBT's step, µs": f"{float(step_us):.1f}", "PIBT's deliveries": f"{float(deliveries):.1f}"}


def costs(site: Site) -> Row:
    half = len(site.ticks) // 2
    before, late = site.ticks[half - 1].cpu_s, site.ticks[half:]
    steps = sum(tick.steps for tick in late)
    step_us = {role: 1e6 * (cpu_s - before[role]) / steps for role, cpu_s in late[-1].cpu_s.items()}
    return {
        "step, µs": f"{sum(step_us.values()):.0f}",
        "coordinator/simulator/workers": "/".join(f"{step_us[it]:.0f}" for it in ("coordinator", "simulator", "robot")),
        "moving, %": f"{site.moving(late):.0f}",
        "deliveries a tick": f"{mean(tick.deliveries for tick in late):.2f}",
        "memory, MiB": f"{site.watch.peak_mib:.0f}",
    }


def verdict(site: Site, fault: str | None) -> Row:
    collisions = site.executor.collisions
    return {"collisions": str(collisions), "result": "collision" if collisions else fault or OK}


def logged_fault() -> str | None:
    log = b"".join(path.read_bytes() for path in Path("run").glob("record*.jsonl"))
    return next((f"the log has `{it}`" for it in ("lost", "in_doubt") if f'"kind":"{it}"'.encode() in log), None)


def write_traffic(lamma: program.Lamma, robots: int) -> None:
    lamma.output("new", "--world=w", "--example=traffic", f"--robots={robots}", "--goals=1")


def standing(lamma: program.Lamma, robots: int, ticks: int = TICKS) -> Row:
    write_traffic(lamma, robots)
    with team_up(lamma) as site:
        start = site.begin()
        for _ in range(ticks):
            site.tick()
    return costs(site) | start | pibt(site) | verdict(site, logged_fault())


def hall(lamma: program.Lamma, robots: int, ticks: int = TICKS) -> Row:
    rows = ["".join("." if x % 6 < 2 or y % 4 < 2 else "@" for x in range(HALL_WIDTH)) for y in range(HALL_HEIGHT)]
    Path("hall.map").write_text("\n".join(["type octile", f"height {HALL_HEIGHT}", f"width {HALL_WIDTH}", "map", *rows]))
    lamma.output("new", "--world=w", "--map=hall.map", f"--robots={robots}", "--goals=1")
    waits = []
    with team_up(lamma) as site:
        start = site.begin()
        for _ in range(ticks):
            site.tick()
            waits.append(site.status_wait_s())
    return costs(site) | start | {"longest status, s": f"{max(waits):.2f}"} | verdict(site, logged_fault())


def kill(lamma: program.Lamma, robots: int, ticks: int = TICKS) -> Row:
    write_traffic(lamma, robots)
    victims = {ticks // 3: "coordinator", ticks // 2: "robot"}
    with team_up(lamma) as site:
        site.begin()
        for number in range(ticks):
            if number in victims:
                site.kill(victims[number])
            site.tick()
    before, after = site.ticks[ticks // 6 : ticks // 3], site.ticks[-(ticks // 6) :]
    deliveries = sum(tick.deliveries for tick in after)
    has_recovered = deliveries > 0 and site.moving(after) >= RECOVERED * site.moving(before)
    figures = {"moving before, %": f"{site.moving(before):.0f}", "moving at the end, %": f"{site.moving(after):.0f}"}
    figures["deliveries at the end"] = str(deliveries)
    return figures | verdict(site, None if has_recovered else "not back at work")


def children_cpu_s() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def single_run(lamma: program.Lamma, example: str, robots: int, workers: int | None = None) -> Row:
    lamma.output("new", "--world=w", f"--example={example}", f"--robots={robots}")
    options = ["--world=w", "--run-dir=run", "--format=json", *LIMITS, *([f"--workers={workers}"] if workers else [])]
    before = children_cpu_s()
    with subprocess.Popen([lamma.path, "run", *options], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as launcher:
        watch = Watch(Path("run"), launcher.pid)
        output, _ = launcher.communicate()
    watch.finish()
    result = json.loads(output)
    if result["outcome"] != "success":
        raise ValueError(f"{result['outcome']}: {result.get('reason')}")
    return {
        "CPU, s": f"{children_cpu_s() - before:.1f}",
        "memory, MiB": f"{watch.peak_mib:.0f}",
        "steps": str(len(result["plan"]["actions"])),
        "makespan": f"{result['plan']['makespan']:g}",
        "result": OK,
    }


STANDING_ROWS = {"standing": standing, "hall": hall, "kill": kill}


def measure(lamma: program.Lamma, name: str) -> Row:
    kind, *words = name.split(":")
    numbers = map(int, words)
    try:
        return STANDING_ROWS[kind](lamma, *numbers) if kind in STANDING_ROWS else single_run(lamma, kind, *numbers)
    except (OSError, ValueError, subprocess.CalledProcessError) as error:
        return {"result": " ".join(str(error).split())}


def row_name(text: str) -> str:
    kind, *words = text.split(":")
    if len(words) not in (1, 2) or not all(word.isdigit() for word in words):
        raise argparse.ArgumentTypeError(f"`{text}` is no row: write one such as standing:1000 or warehouse:1000:2")
    if kind in STANDING_ROWS and words[1:] and int(words[1]) < 6:
        raise argparse.ArgumentTypeError(f"`{text}` needs at least 6 ticks")
    return text


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("rows", nargs="*", type=row_name, default=ROWS, help=f"[default: {' '.join(ROWS)}]")
    program.add_option(parser)
    args = parser.parse_args()
    lamma = program.find(args.lamma)
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    head: list[str] = []
    has_failed = False
    for name in args.rows:
        with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
            row = {"row": name} | measure(lamma, name)
        if list(row) != head:
            head = list(row)
            print(f"\n{line(head)}\n|---|{'--:|' * (len(head) - 2)}---|")
        print(line(list(row.values())), flush=True)
        has_failed |= row["result"] != OK
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
