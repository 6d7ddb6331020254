"""The executor's own record of its attempts, which settles a step after a crash."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import shutil
import sqlite3
from pathlib import Path
from typing import Any

Message = dict[str, Any]

# lamma asks only about a robot's last attempt.
_KEPT_PER_ROBOT = 100
# Disk space held in advance, in the database and in its rollback journal, so that steps go on when the disk fills up.
_RESERVED_BYTES = 1 << 20
_JOURNAL_BYTES = 256 << 10
# Where the disk is full already, the ledger has only the space that lamma has held for it.
_SCARCE_BYTES = 128 << 10


class Ledger:
    """Every change is on disk when its method returns. The caller serialises access."""

    def __init__(self, path: Path) -> None:
        path.parent.mkdir(parents=True, exist_ok=True)
        # Waits for a predecessor that is still finishing a step.
        fcntl.flock(os.open(f"{path}.lock", os.O_CREAT | os.O_RDWR, 0o600), fcntl.LOCK_EX)
        self.existed = path.exists()
        Path(f"{path}.reserve").unlink(missing_ok=True)
        self._db = sqlite3.connect(path, check_same_thread=False)
        self._db.execute("PRAGMA synchronous = EXTRA")
        self._db.execute("PRAGMA journal_mode = PERSIST")
        self._db.execute("CREATE TABLE IF NOT EXISTS attempt (id TEXT PRIMARY KEY, robot TEXT, outcome TEXT)")
        with contextlib.suppress(OSError, sqlite3.OperationalError):
            self._reserve(path)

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

    def covers(self, robot: str) -> bool:
        """Whether a missing attempt was never started: a new file may have replaced a lost one."""
        query = self._db.execute("SELECT 1 FROM attempt WHERE robot = ?", (robot,))
        return self.existed or query.fetchone() is not None

    def claim(self, attempt: str, robot: str) -> bool:
        """Note the attempt; false if it was there already."""
        with self._db:
            added = self._db.execute("INSERT OR IGNORE INTO attempt VALUES (?, ?, NULL)", (attempt, robot))
            old = "SELECT id FROM attempt WHERE robot = ? ORDER BY rowid DESC LIMIT -1 OFFSET ?"
            self._db.execute(f"DELETE FROM attempt WHERE id IN ({old})", (robot, _KEPT_PER_ROBOT))
        return added.rowcount == 1

    def close(self, end: Message) -> None:
        """Note how an attempt ended."""
        with self._db:
            self._db.execute("UPDATE attempt SET outcome = ? WHERE id = ?", (json.dumps(end), end["id"]))

    def outcome(self, attempt: str) -> Message | None:
        """How the attempt ended, if that is known."""
        row = self._db.execute("SELECT outcome FROM attempt WHERE id = ?", (attempt,)).fetchone()
        return json.loads(row[0]) if row and row[0] else None
