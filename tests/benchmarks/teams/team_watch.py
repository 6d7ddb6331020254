"""Samples the CPU time and the memory of a team's processes, whose ids it reads from the event log. Needs Linux."""

import contextlib
import json
import os
import re
import signal
import statistics
import threading
import time
from collections import defaultdict
from pathlib import Path

# A team that needs more is stopped.
MOST_MIB = 9000
# The memory of more robot processes than this is extrapolated.
SAMPLED_ROBOTS = 32


def read(path: str) -> str:
    """The text of a file in /proc, or nothing if its process has ended."""
    try:
        return Path(path).read_text()
    except OSError:
        return ""


def pss_mib(pid: int) -> float:
    found = re.search(r"^Pss: +(\d+)", read(f"/proc/{pid}/smaps_rollup"), re.MULTILINE)
    return int(found[1]) / 1024 if found else 0.0


def main_thread_cpu_s(pid: int) -> float:
    fields = read(f"/proc/{pid}/task/{pid}/stat").rpartition(")")[2].split()
    return sum(map(int, fields[11:13])) / os.sysconf("SC_CLK_TCK")


class Watch(threading.Thread):
    def __init__(self, folder: Path, launcher: int) -> None:
        super().__init__(daemon=True)
        self.log, self.launcher = folder / "record.jsonl", launcher
        # By process id, oldest first.
        self.roles = {launcher: "launcher"}
        self.used_s: dict[int, float] = {}
        self.peak_mib = 0.0
        self.is_over = threading.Event()
        self.start()

    def newest(self, role: str) -> int:
        return [pid for pid, its in list(self.roles.items()) if its == role][-1]

    def cpu_s(self) -> dict[str, float]:
        """The CPU seconds so far, by role."""
        total: dict[str, float] = defaultdict(float)
        for pid, role in list(self.roles.items()):
            with contextlib.suppress(OSError):
                self.used_s[pid] = time.clock_gettime(~pid << 3 | 2)  # what clock_getcpuclockid returns
            total[role] += self.used_s.get(pid, 0.0)
        return total

    def is_busy(self) -> bool:
        """Whether the main thread of a process is running or waiting for the disk."""
        return any(read(f"/proc/{pid}/stat").rpartition(")")[2][1:2] in ("R", "D") for pid in list(self.roles))

    def sample_memory(self) -> None:
        roles, size_mib = dict(self.roles), 0.0
        for role in set(roles.values()):
            pids = [pid for pid, its in roles.items() if its == role]
            size_mib += statistics.mean(map(pss_mib, pids[:: max(1, len(pids) // SAMPLED_ROBOTS)])) * len(pids)
        self.peak_mib = max(self.peak_mib, size_mib)
        if size_mib > MOST_MIB:
            os.kill(self.launcher, signal.SIGTERM)

    def run(self) -> None:
        inode, position, memory_at = 0, 0, 0.0
        while not self.is_over.wait(0.05):
            with contextlib.suppress(OSError), self.log.open("rb") as file:
                # A standing team rotates its log.
                if (present := os.fstat(file.fileno()).st_ino) != inode:
                    inode, position = present, 0
                file.seek(position)
                text = file.read().rpartition(b"\n")[0]
                position += len(text)
                for found in re.finditer(rb'"kind":"started".*', text):
                    entry = json.loads(b"{" + found[0])
                    self.roles[entry["pid"]] = entry["role"]
            if time.monotonic() >= memory_at:
                self.sample_memory()
                memory_at = time.monotonic() + min(1.5, 0.2 + self.peak_mib / 1000)

    def finish(self) -> None:
        self.is_over.set()
        self.join()
