"""Follows the log of a running command, and shows its progress."""

from __future__ import annotations

import json
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

Event = dict[str, Any]
Progress = bool | Callable[[Event], object]
# Seconds before the line appears, so that short calls print nothing.
_DELAY = 1.0


class Follower:
    """Passes each new line of a JSON Lines file to the user's function, or keeps one line of text up to date."""

    def __init__(self, log: Path, progress: Progress, describe: Callable[[Event], str | None]) -> None:
        self._log, self._describe = log, describe
        self._function = progress if callable(progress) else None
        self._is_shown = progress is True and ("ipykernel" in sys.modules or sys.stderr.isatty())
        self._offset, self._began = 0, time.monotonic()
        self._status, self._line = "starting", ""

    def update(self) -> None:
        if not self._function and not self._is_shown:
            return
        for event in self._new_events():
            if self._function:
                self._function(event)
            else:
                self._status = self._describe(event) or self._status
        elapsed = time.monotonic() - self._began
        if self._is_shown and elapsed > _DELAY:
            self._show(f"lamma: {self._status} ({elapsed:.0f} s)")

    def clear(self) -> None:
        if self._line:
            self._show("")
            print(end="\r", file=sys.stderr, flush=True)

    def _show(self, line: str) -> None:
        if line != self._line:
            print(f"\r{line:<{len(self._line)}}", end="", file=sys.stderr, flush=True)
            self._line = line

    def _new_events(self) -> list[Event]:
        try:
            with self._log.open("rb") as log:
                log.seek(self._offset)
                text = log.read()
        except FileNotFoundError:
            return []
        complete = text[: text.rfind(b"\n") + 1]
        self._offset += len(complete)
        events = []
        for line in complete.splitlines():
            try:
                events.append(json.loads(line))
            except ValueError:  # a process was killed while it wrote this line
                continue
        return events
