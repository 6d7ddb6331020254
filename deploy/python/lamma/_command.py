"""Runs the `lamma` command."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import signal
import subprocess
import sys
import sysconfig
import tempfile
from collections.abc import Iterator, Sequence
from typing import Any

from . import _watchdog
from ._callbacks import Callbacks
from ._progress import Follower
from ._socket import LammaError

BAD_INPUT = 20
# In seconds.
_POLL, _OWN_INTERRUPT, _CLEAN_UP = 0.03, 0.2, 15.0


def program() -> str:
    """`$LAMMA`, the command that was installed with this package, or the one on the path."""
    return os.environ.get("LAMMA") or shutil.which("lamma", path=sysconfig.get_path("scripts")) or "lamma"


def not_installed() -> LammaError:
    return LammaError("command", f"cannot run {program()}: install it, or set LAMMA to its path")


def execute(
    args: Sequence[str], callbacks: Callbacks | None = None, follower: Follower | None = None
) -> subprocess.CompletedProcess[str]:
    """Wait for the command while serving its calls. Any exception, such as Ctrl-C, first ends its processes."""
    with contextlib.ExitStack() as stack:
        callbacks = stack.enter_context(contextlib.closing(callbacks or Callbacks()))
        # Files, unlike pipes, never make the command wait while a function runs.
        out, err = (stack.enter_context(tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace")) for _ in range(2))
        environment = os.environ | callbacks.listen()
        try:
            process = subprocess.Popen([program(), *args], stdin=subprocess.DEVNULL, stdout=out, stderr=err, env=environment)
        except OSError as error:
            raise not_installed() from error
        try:
            stack.enter_context(_tied_to_this_process(process))
            is_running = True
            while is_running:
                callbacks.serve(_POLL)
                is_running = process.poll() is None
                if follower:
                    follower.update()
        finally:
            _stop(process)
            if follower:
                follower.clear()
        out.seek(0)
        err.seek(0)
        return subprocess.CompletedProcess(process.args, process.returncode, out.read(), err.read())


@contextlib.contextmanager
def _tied_to_this_process(process: subprocess.Popen[bytes]) -> Iterator[None]:
    line = [sys.executable, "-I", "-S", _watchdog.__file__, str(os.getpid()), str(process.pid)]
    # In a session of its own, it is spared the terminal's Ctrl-C.
    with subprocess.Popen(line, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, start_new_session=True) as watchdog:
        try:
            yield
        finally:
            watchdog.kill()


def _stop(process: subprocess.Popen[bytes]) -> None:
    try:
        # Ctrl-C in a terminal has reached the command too, and it is already cleaning up.
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(_OWN_INTERRUPT)
        process.send_signal(signal.SIGINT)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(_CLEAN_UP)
    finally:
        process.kill()
        process.wait()


def output(ended: subprocess.CompletedProcess[str]) -> dict[str, Any]:
    """The JSON object that the command printed. It is empty if there is none."""
    try:
        printed = json.loads(ended.stdout)
    except ValueError:
        return {}
    return printed if isinstance(printed, dict) else {}


def failure(ended: subprocess.CompletedProcess[str]) -> LammaError:
    printed = output(ended)
    message = printed.get("reason") or ended.stderr.strip().removeprefix("error: ")
    code = "bad_input" if ended.returncode == BAD_INPUT else "error"
    return LammaError(code, message or f"lamma ended with status {ended.returncode}", printed.get("diagnostics", ()))
