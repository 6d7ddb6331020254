"""A team on this host, through its control socket."""

from __future__ import annotations

import fcntl
import json
import os
import selectors
import socket
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

# Seconds for a request, restarts of the coordinator included.
TIMEOUT = 30.0
# The requests that may need a chat model, or queue behind a rule that does. One that is given up would still be carried out.
SLOW_REQUESTS = ("add_rule", "remove_rule", "add", "remove")


class LammaError(Exception):
    """A request, a run or a study failed.

    For a request, `code` is bad_request, not_found, limit, storage, down, unreachable, command, unauthorized or forbidden.
    For a run or a study, it is bad_input, error, command or, from `Result.check`, the outcome. `diagnostics` has the
    code, file, line and help of each mistake in PDDL.
    """

    def __init__(self, code: str, message: str, diagnostics: Sequence[Mapping[str, Any]] = ()) -> None:
        super().__init__(message)
        self.code = code
        self.diagnostics = list(diagnostics)


class Socket:
    """The way to the team in a run folder."""

    def __init__(self, run_dir: Path) -> None:
        self.run_dir = run_dir

    def is_up(self) -> bool:
        try:
            with (self.run_dir / "standing.json").open() as manifest:
                fcntl.flock(manifest, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except OSError as error:
            return isinstance(error, BlockingIOError)
        return False

    def ask(self, kind: str, fields: dict[str, object]) -> Any:
        request = json.dumps({"version": 1, "type": kind, **fields}).encode() + b"\n"
        deadline = time.monotonic() + TIMEOUT
        while True:
            try:
                with socket.socket(socket.AF_UNIX) as connection:
                    self._send(connection, request)
                    while kind in SLOW_REQUESTS and not _has_answer(connection):
                        # It raises an error unless the team still answers other requests.
                        self.ask("rules", {})
                        deadline = time.monotonic() + TIMEOUT
                    with connection.makefile("rb") as lines:
                        answer = json.loads(lines.readline())
                break
            except (OSError, ValueError) as error:
                if not self.is_up():
                    raise LammaError("down", f"no team is up in {self.run_dir}") from error
                if isinstance(error, PermissionError) or time.monotonic() > deadline:
                    raise LammaError("unreachable", f"no answer from {self.run_dir}: {error}") from error
                time.sleep(0.02)
        if answer["type"] == "error":
            raise LammaError(answer["code"], answer["message"])
        return answer

    def _send(self, connection: socket.socket, request: bytes) -> None:
        connection.settimeout(TIMEOUT)
        # A socket's address has at most 107 bytes, and the folder's path may be longer.
        folder = os.open(self.run_dir, os.O_RDONLY)
        try:
            connection.connect(f"/proc/self/fd/{folder}/control.sock")
        finally:
            os.close(folder)
        connection.sendall(request)


def _has_answer(connection: socket.socket) -> bool:
    """Wait for one as long as any request may take."""
    with selectors.DefaultSelector() as selector:
        selector.register(connection, selectors.EVENT_READ)
        return bool(selector.select(TIMEOUT))
