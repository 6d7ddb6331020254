"""Lets the `lamma` command call functions of this process, in the thread that waits for the command."""

from __future__ import annotations

import contextlib
import hashlib
import json
import math
import selectors
import socket
import sys
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any, TextIO

from . import _relay
from ._allocator import Assignment, Job, Situation, _answer, _job, _needs_situation

Allocator = Callable[..., Mapping[str, Sequence[Job | str]] | Assignment]
# The paths come from the environment, so that a study stores the same command each time and can be resumed.
_RELAY = '"$LAMMA_RELAY_PYTHON" -I -S "$LAMMA_RELAY"'


class _RelayedSituation(Situation):
    """Asks its questions through the relay instead of the standard streams."""

    def __init__(self, request: Mapping[str, Any], stream: TextIO) -> None:
        super().__init__(request, stream)
        self._stream = stream

    def travel_times(self, robot: str, places: Sequence[str]) -> list[list[float]]:
        _send(self._stream, {"type": "travel", "robot": robot, "places": list(places)})
        line = self._stream.readline()
        if not line:
            raise TimeoutError("lamma no longer waits for the allocator: raise `time_limit`")
        return [[math.inf if time is None else time for time in row] for row in json.loads(line)["times"]]


def _send(stream: TextIO, message: object) -> None:
    # If lamma has stopped waiting, its result says so.
    with contextlib.suppress(ConnectionError):
        print(json.dumps(message), file=stream, flush=True)


class Callbacks:
    """The functions that one command may call. The socket lies in a folder that only this user can enter."""

    def __init__(self) -> None:
        self._allocators: dict[str, Allocator] = {}
        self._write_site: Callable[[list[str]], None] | None = None
        self._selector = selectors.DefaultSelector()
        self._resources = contextlib.ExitStack()
        self._resources.callback(self._selector.close)

    def allocator(self, function: Allocator, name: str = "", version: str = "") -> str:
        """The value of `--allocator` that calls the function. A study tells its functions apart by `version`."""
        key = hashlib.sha256(name.encode()).hexdigest()[:8] + version
        self._allocators[key] = function
        return f"command:{_RELAY} allocator {key}"

    def generator(self, write: Callable[[list[str]], None], version: str) -> str:
        """The start of a command that calls `write` with the command's further words."""
        self._write_site = write
        return f"{_RELAY} site {version}"

    def readable(self, message: str) -> str:
        """lamma's message, with each allocator's name in place of the command that calls it."""
        for key, function in self._allocators.items():
            message = message.replace(f"{_RELAY} allocator {key}", getattr(function, "__name__", type(function).__name__))
        return message

    def listen(self) -> dict[str, str]:
        """Open the socket if there are functions, and return the environment variables that lead to it."""
        if not self._allocators and not self._write_site:
            return {}
        folder = self._resources.enter_context(tempfile.TemporaryDirectory(prefix="lamma-"))
        listener = self._resources.enter_context(socket.socket(socket.AF_UNIX))
        address = str(Path(folder, "relay"))
        listener.bind(address)
        listener.listen()
        self._selector.register(listener, selectors.EVENT_READ, lambda: self._accept(listener))
        return {_relay.ADDRESS: address, "LAMMA_RELAY": _relay.__file__, "LAMMA_RELAY_PYTHON": sys.executable}

    def serve(self, timeout: float) -> None:
        """Answer the requests that arrive within `timeout` seconds. A function's exception passes through."""
        for key, _ in self._selector.select(timeout):
            key.data()

    def close(self) -> None:
        for key in list(self._selector.get_map().values()):
            if isinstance(key.fileobj, socket.socket):
                key.fileobj.close()
        self._resources.close()

    def _accept(self, listener: socket.socket) -> None:
        connection = listener.accept()[0]
        self._selector.register(connection, selectors.EVENT_READ, lambda: self._greet(connection))

    def _greet(self, connection: socket.socket) -> None:
        # Without a buffer, the first request stays in the socket, where the selector sees it.
        with connection.makefile("rb", buffering=0) as unbuffered:
            words = json.loads(unbuffered.readline() or "[]")
        if words[:1] == ["allocator"]:
            function = self._allocators[words[1]]
            self._selector.modify(connection, selectors.EVENT_READ, lambda: self._allocate(connection, function))
            return
        if words and self._write_site:
            self._write_site(words[2:])
            with contextlib.suppress(ConnectionError):
                connection.sendall(b"\n")
        self._drop(connection)

    def _allocate(self, connection: socket.socket, function: Allocator) -> None:
        # lamma sends nothing until it has an answer, so no input is lost with the stream's buffer.
        stream = connection.makefile("rw", encoding="utf-8")
        try:
            line = ""
            with contextlib.suppress(ConnectionError):
                line = stream.readline()
            if not line.endswith("\n"):
                return self._drop(connection)
            request = json.loads(line)
            robots = [robot["name"] for robot in request["robots"]]
            situation = [_RelayedSituation(request, stream)] if _needs_situation(function) else []
            assigned = function(robots, [_job(job) for job in request["jobs"]], *situation)
            if not isinstance(assigned, Mapping | Assignment):
                raise TypeError(f"an allocator must return the jobs by robot, or an Assignment, not {assigned!r}")
            _send(stream, _answer(assigned))
        finally:
            with contextlib.suppress(ConnectionError):
                stream.close()

    def _drop(self, connection: socket.socket) -> None:
        self._selector.unregister(connection)
        connection.close()
