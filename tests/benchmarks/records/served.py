"""A standing team on a site, and what its processes use."""

import contextlib
import json
import os
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

from greedy import Table
from lamma import Team
from program import Invalid, Lamma

ROLES = ("up", "coordinator", "simulator", "robot")


def set_time_unit(world: Path, seconds: float) -> None:
    """Lets a second of the site take so many real ones."""
    settings = world / "world.toml"
    settings.write_text(settings.read_text().replace('time_unit = "1s"', f'time_unit = "{1000 * seconds:g}ms"'))


@contextlib.contextmanager
def team_on(lamma: Lamma, world: Path, *options: str) -> Iterator[Team]:
    folder = world.with_name("team")
    try:
        started = lamma.call("up", f"--world={world}", f"--run-dir={folder}", *options)
        if started.returncode != 0:
            raise Invalid(started.stderr)
        yield Team(folder)
    finally:
        subprocess.run([lamma.path, "down", f"--run={folder}"], capture_output=True, check=False)


def read_log(folder: Path) -> list[Table]:
    """With the rotated files."""
    lines = (line for file in folder.glob("record*.jsonl*") for line in file.read_text().split("\n")[:-1])
    return sorted(map(json.loads, lines), key=lambda entry: entry["t"])


def processes(team: Team) -> dict[int, str]:
    """The role of each process that was started with this team's folder."""
    found = {}
    for entry in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            words = os.fsdecode((entry / "cmdline").read_bytes()).split("\0")
            if str(team.run_dir) in words and words[1] in ROLES:
                found[int(entry.name)] = words[1]
    return found


class Usage:
    """A process that ends counts as it was last seen."""

    def __init__(self, team: Team) -> None:
        self.team = team
        self.ticks: dict[int, int] = {}
        self.mib = 0.0

    def cpu_s(self) -> float:
        pages = 0
        for pid in processes(self.team):
            with contextlib.suppress(OSError):
                stat = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
                self.ticks[pid] = int(stat[11]) + int(stat[12])
                pages += int(stat[21])
        self.mib = pages * os.sysconf("SC_PAGE_SIZE") / 2**20
        return sum(self.ticks.values()) / os.sysconf("SC_CLK_TCK")


def settle(team: Team, patience: float) -> str:
    """Waits until no mission is under way, and counts those that are not done."""
    end = time.monotonic() + patience
    while True:
        states = [it.state for it in team.status().missions if it.state != "done"]
        if not {"queued", "running"} & set(states) or time.monotonic() > end:
            return ", ".join(f"{states.count(state)} {state}" for state in sorted(set(states)))
        time.sleep(0.5)
