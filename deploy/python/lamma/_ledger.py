"""The executor's own record of its attempts, which settles a step after a crash."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import shutil
import sqlite3
import threading
from collections.abc import Callable
from concurrent.futures import Future
from pathlib import Path
from typing import Any, TypeVar

Message = dict[str, Any]
T = TypeVar("T")
_Change = tuple[Callable[[], Any], "Future[Any]"]

# lamma asks only about a robot's open attempts.
_KEPT_PER_ROBOT = 100
# Disk space held in advance, in the database and in its rollback journal, so that steps go on when the disk fills up.
_RESERVED_BYTES = 1 << 20
_JOURNAL_BYTES = 256 << 10
# Where the disk is full already, the ledger has only the space that lamma has held for it.
_SCARCE_BYTES = 128 << 10


class Ledger:
    """Every change is on disk when its method returns. Changes that arrive during a commit share the next one."""

    def __init__(self, path: Path) -> None:
        path.parent.mkdir(parents=True, exist_ok=True)
        # Waits for a predecessor that is still finishing a step.
        fcntl.flock(os.open(f"{path}.lock", os.O_CREAT | os.O_RDWR, 0o600), fcntl.LOCK_EX)
        self._waiting: list[_Change] = []
        self._is_committing = False
        self._turn = threading.Condition()
        self.existed = path.exists()
        # A robot starts no step while an earlier one is in doubt, so a new file lacks nothing about these.
        self._robots_started: set[str] = set()
        Path(f"{path}.reserve").unlink(missing_ok=True)
        self._db = sqlite3.connect(path, check_same_thread=False)
        self._db.execute("PRAGMA synchronous = EXTRA")
        self._db.execute("PRAGMA journal_mode = PERSIST")
        self._db.execute("CREATE TABLE IF NOT EXISTS attempt (id TEXT PRIMARY KEY, robot TEXT, outcome TEXT)")
        with contextlib.suppress(OSError, sqlite3.OperationalError):
            self._reserve(path)
        with contextlib.suppress(sqlite3.OperationalError):
            self._db.execute("CREATE INDEX IF NOT EXISTS by_robot ON attempt (robot)")

    def _reserve(self, path: Path) -> None:
        (size,), (free,) = (self._db.execute(f"PRAGMA {name}").fetchone() for name in ("page_size", "freelist_count"))
        wanted = _RESERVED_BYTES if shutil.disk_usage(path.parent).free > 16 * _RESERVED_BYTES else _SCARCE_BYTES
        if size * free < wanted // 2:
            # SQLite keeps the pages of a deleted row for later ones.
            with self._db:
                self._db.execute("INSERT INTO attempt VALUES ('', '', zeroblob(?))", (wanted,))
                self._db.execute("DELETE FROM attempt WHERE id = ''")
        with open(f"{path}-journal", "ab") as journal:
            os.posix_fallocate(journal.fileno(), 0, _JOURNAL_BYTES)

    def claim(self, attempt: str, robot: str, if_unknown: Message | None = None) -> tuple[bool, Message | None]:
        """Note the attempt. Gives whether it is new, and how it ended if that is known.

        `if_unknown` becomes the outcome of a new one, unless this file may have replaced a lost ledger.
        """

        def change() -> tuple[bool, Message | None]:
            if if_unknown is None:
                self._robots_started.add(robot)
            is_complete = self.existed or robot in self._robots_started
            outcome = json.dumps(if_unknown) if if_unknown and is_complete else None
            added = self._db.execute("INSERT OR IGNORE INTO attempt VALUES (?, ?, ?)", (attempt, robot, outcome))
            old = "SELECT id FROM attempt WHERE robot = ? ORDER BY rowid DESC LIMIT -1 OFFSET ?"
            self._db.execute(f"DELETE FROM attempt WHERE id IN ({old})", (robot, _KEPT_PER_ROBOT))
            return added.rowcount == 1, self._outcome(attempt)

        return self._commit(change)

    def close(self, end: Message) -> None:
        """Note how an attempt ended."""
        values = json.dumps(end), end["id"]
        self._commit(lambda: self._db.execute("UPDATE attempt SET outcome = ? WHERE id = ?", values).rowcount)

    def outcome(self, attempt: str) -> Message | None:
        """How the attempt ended, if that is known."""
        return self._commit(lambda: self._outcome(attempt))

    def _outcome(self, attempt: str) -> Message | None:
        row = self._db.execute("SELECT outcome FROM attempt WHERE id = ?", (attempt,)).fetchone()
        return json.loads(row[0]) if row and row[0] else None

    def _commit(self, change: Callable[[], T]) -> T:
        """Group commit: the first thread that finds the database free writes the changes of all that wait."""
        result: Future[T] = Future()
        with self._turn:
            self._waiting.append((change, result))
            self._turn.wait_for(lambda: result.done() or not self._is_committing)
            if result.done():
                return result.result()
            self._is_committing = True
            group = self._waiting
            self._waiting = []
        try:
            self._write(group)
        finally:
            with self._turn:
                self._is_committing = False
                self._turn.notify_all()
        return result.result()

    def _write(self, group: list[_Change]) -> None:
        try:
            with self._db:
                values = [change() for change, _ in group]
        except Exception as error:  # noqa: BLE001 - it is raised in the thread that made the change
            if len(group) == 1:
                group[0][1].set_exception(error)
                return
            # On a full disk the reserved journal may hold only single changes.
            for single in group:
                self._write([single])
            return
        for (_, result), value in zip(group, values, strict=True):
            result.set_result(value)
