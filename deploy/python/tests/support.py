"""What the tests and the benchmark share."""

import contextlib
import os
import random
import signal
import socket
import subprocess
import tempfile
import threading
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

from lamma import Executor, Team

T = TypeVar("T")
PACKAGE = Path(__file__).resolve().parents[1]
# Seconds after which a wait counts as a hang.
HANG = float(os.environ.get("LAMMA_HANG", "120"))


def isolated(test: Any) -> Any:
    """Mark a test or class that mounts or changes the network. pytest runs it in namespaces of its own."""
    test.is_isolated = True
    return unittest.skipUnless("LAMMA_ISOLATED" in os.environ, "needs namespaces of its own: run it with pytest")(test)


def lamma(*args: object) -> subprocess.CompletedProcess[str]:
    line = [os.environ.get("LAMMA", "lamma"), *map(str, args)]
    return subprocess.run(line, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=HANG, check=False)


def eventually(condition: Callable[[], T | None]) -> T:
    deadline = time.monotonic() + HANG
    while not (value := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError("the condition never held")
        time.sleep(0.01)
    return value


def serve(executor: Executor, name: str = "executor.sock", *, is_first_start: bool = False) -> str:
    """Serve from this process, and return the address.

    At its first start an executor has a new ledger. A kill just before a robot's first step then leaves that in doubt.
    """
    path = Path(name).absolute()
    if not is_first_start:
        Path(f"{path}.ledger").touch()
    threading.Thread(target=executor.serve, args=(path,), daemon=True).start()
    # The path exists before the executor listens, and a robot that is refused records a fault.
    with socket.socket(socket.AF_UNIX) as probe:
        eventually(lambda: probe.connect_ex(str(path)) == 0)
    return f"unix:{path}"


def processes(team: Team) -> dict[int, str]:
    """The role of each process that was started with this team's folder."""
    found = {}
    for entry in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            words = os.fsdecode((entry / "cmdline").read_bytes()).split("\0")
            if str(team.run_dir) in words and words[1] in ("up", "coordinator", "simulator", "robot"):
                found[int(entry.name)] = words[1]
    return found


def kill(*pids: int) -> None:
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)


def crash_and_resume(team: Team) -> None:
    kill(*processes(team))
    eventually(lambda: not processes(team) and not team.is_up())
    Team.up(run_dir=team.run_dir)


def kill_at_random(team: Team, rng: random.Random) -> str:
    """Kill a robot (4 in 10), the coordinator (3), the simulator (2) or every process (1), and say which."""
    role = rng.choices(["robot", "coordinator", "simulator", "team"], [4, 3, 2, 1])[0]
    if role == "team":
        crash_and_resume(team)
    else:
        pids = eventually(lambda: [pid for pid, its in processes(team).items() if its == role])
        kill(pids[int(rng.random() * len(pids))])
    return role


def show(team: Team) -> None:
    """Print the end of the record and of each log, since the folder is gone when a failure is read."""
    for file in [team.run_dir / "record.jsonl", *team.run_dir.glob("logs/*")]:
        # The empty log of a removed robot goes once its process has ended.
        with contextlib.suppress(FileNotFoundError):
            for line in file.read_text(errors="replace").splitlines()[-15:]:
                print(f"{file.name}: {line[:240]}")


class InFolder(unittest.TestCase):
    """Runs each test in an empty folder."""

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(prefix="lamma-python-")
        self.addCleanup(folder.cleanup)
        self.addCleanup(os.chdir, Path.cwd())
        os.chdir(folder.name)

    def up(self, world: str | Path | None, *options: str) -> Team:
        team = Team.up(world, options=options)
        self.addCleanup(lambda: kill(*processes(team)))
        self.addCleanup(team.down)
        self.addCleanup(show, team)
        return team

    def serve(self, executor: Executor, name: str = "executor.sock") -> str:
        """Serve from this process, and return the option that attaches it."""
        return f"--executor={serve(executor, name)}"
