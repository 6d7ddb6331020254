#!/usr/bin/env python3
"""A stream of deliveries for a large standing team on a Moving AI grid, on a clock that waits while the team computes.

Every step takes one tick, and two orders are open for each robot. With turns a robot drives only the way that it faces,
and a quarter turn is a step. The executor has the true state.

The rate is deliveries in 100 ticks up to the last one, so it includes the start. CPU time is that of all the team's
processes from the first order on; a step is one that a robot has executed. An order is two requests, `add` and
`submit`. Memory is the largest sum of the processes' proportional set sizes, sampled once a second. No robot fails, so
each loss and each doubt is false. The exit code is 1 after one of these, an illegal step or a missing delivery.
"""

import argparse
import contextlib
import json
import os
import random
import re
import resource
import signal
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import program
from lamma import LammaError, Team
from lockstep_floor import SOCKET, Floor, Step, add_turns
from markdown import line

MAPS = {"warehouse": "fleets/warehouse-10-20-10-2-2.map", "sortation": "maps/movingai/sortation_small.map"}
# The longest that the clock waits for the team in one tick, in seconds.
LONGEST_TICK = 12
HEAD = [
    *("map", "robots", "turns", "orders", "delivered", "ticks", "rate", "CPU s a tick", "CPU ms a step"),
    *("slowest order, s", "slowest request, s", "memory, MiB", "lost", "doubts", "faults"),
]


@dataclass(frozen=True)
class Row:
    map: str
    robots: int
    orders: int
    has_turns: bool = False


CURVE = [
    *(Row("warehouse", robots, 2 * robots) for robots in (100, 250, 500, 1000)),
    *(Row("sortation", robots, 4 * robots) for robots in (60, 100, 200, 400)),
    *(Row("sortation", robots, 4 * robots, has_turns=True) for robots in (60, 200)),
]


class Processes:
    """The team's processes, which work in the current folder."""

    def __init__(self) -> None:
        self.all: list[Path] = []
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                is_here = (process / "cwd").readlink() == Path.cwd()
                if is_here and int(process.name) != os.getpid():
                    self.all.append(process)
        self.peak_mib = 0.0

    def read(self, pattern: str) -> Iterator[str]:
        for process in self.all:
            # A process or a thread may end at any time.
            with contextlib.suppress(OSError):
                for file in process.glob(pattern):
                    with contextlib.suppress(OSError):
                        yield file.read_text()

    def stats(self, pattern: str) -> Iterator[list[str]]:
        return (text.rpartition(")")[2].split() for text in self.read(pattern))

    def cpu(self) -> float:
        return sum(int(it[11]) + int(it[12]) for it in self.stats("stat")) / os.sysconf("SC_CLK_TCK")

    def are_busy(self) -> bool:
        return any(it[0] in "RD" for it in self.stats("task/*/stat"))

    def sample_memory(self) -> None:
        sizes = re.findall(r"^Pss: +(\d+)", "".join(self.read("smaps_rollup")), re.MULTILINE)
        self.peak_mib = max(self.peak_mib, sum(map(int, sizes)) / 1024)

    @contextlib.contextmanager
    def watching_memory(self) -> Iterator[None]:
        """A thread takes the samples, since the peak is likely while the team computes."""
        is_over = threading.Event()

        def watch() -> None:
            while not is_over.wait(1):
                self.sample_memory()

        watcher = threading.Thread(target=watch)
        watcher.start()
        try:
            yield
        finally:
            is_over.set()
            watcher.join()
            self.sample_memory()

    def kill(self) -> None:
        for process in self.all:
            with contextlib.suppress(OSError):
                os.kill(int(process.name), signal.SIGKILL)


@dataclass
class Stopwatch:
    longest_s: float = 0.0

    @contextlib.contextmanager
    def timing(self) -> Iterator[None]:
        begin = time.monotonic()
        try:
            yield
        finally:
            self.longest_s = max(self.longest_s, time.monotonic() - begin)


class Stream:
    """Keeps two orders open for each robot, and counts."""

    def __init__(self, team: Team, floor: Floor, seed: int, cancel_every: int) -> None:
        self.team, self.floor, self.processes = team, floor, Processes()
        self.rng = random.Random(seed)
        self.places = sorted({origin for origin, _ in floor.lanes})
        self.cancel_every = cancel_every
        self.targets: dict[str, str] = {}
        # The mission of each tote that is neither delivered nor cancelled.
        self.open: dict[str, str] = {}
        # Each tote with the tick of its delivery.
        self.delivered: list[tuple[int, str]] = []
        self.ticks = self.steps = self.removed = 0
        self.cpu_s = 0.0
        self.orders, self.requests = Stopwatch(), Stopwatch()

    def order(self) -> None:
        tote = f"t{len(self.targets)}"
        self.floor.totes[tote], self.targets[tote] = self.rng.sample(self.places, 2)
        with self.orders.timing():
            with self.requests.timing():
                self.team.add(tote, "tote", f"(tote-at {tote} {self.floor.totes[tote]})")
            with self.requests.timing():
                self.open[tote] = self.team.submit(goal=f"(tote-at {tote} {self.targets[tote]})").id

    def cancel(self) -> None:
        """Replaces the oldest order whose tote is being carried, so that steps have to be taken back."""
        if tote := next((it for it in self.open if self.floor.totes[it] in self.floor.at), None):
            with self.requests.timing():
                self.team.cancel(self.open.pop(tote))
            self.order()

    def tick(self) -> list[Step]:
        """Waits until the team has stopped computing, and ends the running steps."""
        end, calm = time.monotonic() + LONGEST_TICK, 0
        while calm < 2 and time.monotonic() < end:
            is_unsettled = self.floor.receive(0.03) or not self.floor.running or self.processes.are_busy()
            calm = 0 if is_unsettled else calm + 1
        return self.floor.end_steps()

    def advance(self) -> None:
        steps = self.tick()
        self.ticks += bool(steps)
        self.steps += len(steps)
        for tote, place in (step["args"] for step in steps if step["action"] == "unload"):
            if self.targets[tote] == place and self.open.pop(tote, None):
                self.delivered.append((self.ticks, tote))
                self.order()
        if steps and self.cancel_every and self.ticks % self.cancel_every == 0:
            self.cancel()
        # Two ticks after a delivery the team has ended its mission, so the tote can go.
        while self.removed < len(self.delivered) and self.delivered[self.removed][0] < self.ticks - 2:
            with contextlib.suppress(LammaError), self.requests.timing():
                self.team.remove(self.delivered[self.removed][1])
            self.removed += 1

    def serve(self, row: Row, cpu_limit: float, wall_limit: float) -> None:
        start = self.processes.cpu()
        try:
            with self.requests.timing():
                self.team.pause()
            while len(self.targets) < 2 * row.robots:
                self.order()
            with self.requests.timing():
                self.team.resume()
            end = time.monotonic() + wall_limit
            while len(self.delivered) < row.orders and not self.floor.faults:
                if self.processes.cpu() - start >= cpu_limit or time.monotonic() >= end:
                    break
                self.advance()
        except (LammaError, OSError) as error:
            self.floor.faults.append(f"the client failed: {error}")
        self.cpu_s = self.processes.cpu() - start

    def stop(self) -> None:
        """A team that does not end must not disturb the next row."""
        try:
            with contextlib.suppress(LammaError, OSError):
                self.team.pause()
                while self.floor.running or self.floor.receive(0.5):
                    self.tick()
        finally:
            try:
                self.team.down()
            except (LammaError, OSError) as error:
                self.floor.faults.append(f"`down` failed: {error}")
                self.processes.kill()


def recorded(run_dir: Path, kind: str) -> Iterator[str]:
    """The robot of each entry of this kind."""
    for record in run_dir.glob("record*.jsonl"):
        with record.open() as lines:
            yield from (json.loads(text)["robot"] for text in lines if f'"kind":"{kind}"' in text)


def measure(lamma: program.Lamma, row: Row, grid: Path, args: argparse.Namespace) -> bool:
    """Prints the row, and says whether all went well."""
    with tempfile.TemporaryDirectory(prefix="lamma-lockstep-") as folder, contextlib.chdir(folder):
        size = f"--robots={row.robots}", "--goals=1", f"--seed={args.seed}"
        lamma.output("new", "--world=world", f"--map={grid}", *size, "--largest-part")
        if row.has_turns:
            add_turns(Path("world"))
        with contextlib.closing(Floor(Path("world/problem.pddl").read_text())) as floor:
            options = ["--workers=2", "--join-limit=300"]
            team = Team.up("world", run_dir="run", executor=f"unix:{SOCKET}", options=options)
            stream = Stream(team, floor, args.seed, args.cancel_every)
            try:
                with stream.processes.watching_memory():
                    stream.serve(row, args.cpu, args.limit)
            finally:
                stream.stop()
        lost, doubts = set(recorded(Path("run"), "lost")), list(recorded(Path("run"), "in_doubt"))
    delivered, ticks = len(stream.delivered), max(stream.ticks, 1)
    cells = [
        *(grid.stem, row.robots, "yes" if row.has_turns else "no", row.orders, delivered, stream.ticks),
        round(100 * delivered / ticks),
        f"{stream.cpu_s / ticks:.3f}",
        f"{1000 * stream.cpu_s / max(stream.steps, 1):.2f}",
        f"{stream.orders.longest_s:.2f}",
        f"{stream.requests.longest_s:.2f}",
        round(stream.processes.peak_mib),
        len(lost),
        len(doubts),
        " ".join("; ".join(floor.faults[:3]).split()) or "-",
    ]
    print(line([str(cell) for cell in cells]), flush=True)
    return delivered >= row.orders and not floor.faults and not lost and not doubts


def arguments() -> tuple[argparse.Namespace, list[Row]]:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("data", type=Path, help="the folder of third-party data")
    parser.add_argument("map", nargs="?", help=f"{', '.join(MAPS)} or a file; by default the rows of both maps")
    parser.add_argument("robots", nargs="?", type=int, help="for a single row")
    parser.add_argument("orders", nargs="?", type=int, help="deliveries after which it ends [default: 4 a robot]")
    parser.add_argument("--turns", action="store_true", help="in a single row, robots have to turn")
    parser.add_argument("--cancel-every", type=int, default=0, metavar="TICKS", help="cancel an order so often")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--cpu", type=float, default=900, help="the team's CPU seconds after which a row ends")
    parser.add_argument("--limit", type=float, default=1800, help="the same on the wall clock")
    program.add_option(parser)
    args = parser.parse_intermixed_args()
    if args.robots is not None:
        return args, [Row(args.map, args.robots, args.orders or 4 * args.robots, args.turns)]
    if args.turns or args.map not in (None, *MAPS):
        parser.error("a single row needs a map and the number of robots")
    return args, [row for row in CURVE if args.map in (None, row.map)]


def main() -> int:
    args, rows = arguments()
    lamma = program.find(args.lamma)
    os.environ["LAMMA"] = lamma.path
    # The executor has a connection for each robot.
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    grids = {row.map: (args.data / MAPS[row.map] if row.map in MAPS else Path(row.map)).resolve() for row in rows}
    for grid in grids.values():
        if not grid.is_file():
            raise SystemExit(f"there is no map {grid}; CONTRIBUTING.md says where the public ones are from")
    print(line(HEAD), line(["---"] * len(HEAD)), sep="\n", flush=True)
    verdicts = [measure(lamma, row, grids[row.map], args) for row in rows]
    return int(not all(verdicts))


if __name__ == "__main__":
    sys.exit(main())
