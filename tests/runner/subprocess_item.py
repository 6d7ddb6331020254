"""A test that pytest runs as a process of its own."""

import contextlib
import os
import re
import signal
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import pytest


class SubprocessItem(pytest.Item):
    """It passes if the command succeeds and prints `confirmation`, since runners also succeed without running a test."""

    def __init__(self, *, command: list[str], folder: Path, confirmation: str, **node: Any) -> None:
        super().__init__(**node)
        self.command, self.folder, self.confirmation = command, folder, confirmation

    def runtest(self) -> None:
        # Unlike a pipe, a file does not make us wait for processes that the test leaves behind.
        with tempfile.TemporaryFile("w+", errors="replace") as log:
            process = subprocess.Popen(
                self.command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
            )
            try:
                code = process.wait()
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
                log.seek(0)
                output = log.read()
                print(output)
        if code != 0:
            pytest.fail(f"the test has ended with code {code}", pytrace=False)
        if not re.search(self.confirmation, output, re.MULTILINE):
            pytest.fail("the test has not run", pytrace=False)

    def reportinfo(self) -> tuple[Path, int, str]:
        return self.path, 0, self.name
