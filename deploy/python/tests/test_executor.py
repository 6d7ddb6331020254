"""What the executor answers, over its socket and without a team."""

import asyncio
import json
import os
import socket
import subprocess
import unittest
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import numpy
from lamma import Executor, Step
from support import HANG, InFolder, eventually


class Answers(InFolder):
    def connect(self, executor: Executor) -> Callable[[str, str], Any]:
        """Gives a function that starts a step and returns the answer."""
        path = self.serve(executor).removeprefix("--executor=unix:")
        robot = socket.socket(socket.AF_UNIX)
        self.addCleanup(robot.close)
        eventually(lambda: robot.connect_ex(path) == 0)
        robot.settimeout(HANG)
        answers = map(json.loads, robot.makefile("rb"))

        def start(attempt: str, action: str) -> Any:
            step = {"type": "start", "id": attempt, "robot": "r1", "action": action, "args": []}
            robot.sendall(json.dumps(step).encode() + b"\n")
            return next(answer for answer in answers if answer.get("id") == attempt)

        return start

    def test_only_none_and_true_are_a_success(self) -> None:
        def generator(_: Step) -> Iterator[None]:
            yield

        async def cancelled(_: Step) -> None:
            raise asyncio.CancelledError

        cases: list[tuple[Callable[[Step], object], bool | None]] = [
            (lambda _: None, True),
            (lambda _: numpy.float64(0) < 0.1, True),
            (lambda _: numpy.float64(1) < 0.1, False),
            (generator, False),
            (cancelled, False),
            (lambda _: 0, None),
            (lambda _: "stuck", None),
        ]
        executor = Executor()
        start = self.connect(executor)
        for number, (function, ok) in enumerate(cases):
            executor.action("act")(function)
            answer = start(str(number), "act")
            self.assertEqual((answer["type"], answer.get("ok")), ("unknown" if ok is None else "end", ok), number)

    @unittest.skipUnless("LAMMA_ISOLATED" in os.environ, "needs a mount namespace of its own")
    def test_steps_go_on_when_the_disk_is_full(self) -> None:
        disk = Path("disk").absolute()
        disk.mkdir()
        subprocess.check_call(["mount", "-t", "tmpfs", "-o", "size=20m", "tmpfs", disk])
        self.addCleanup(subprocess.check_call, ["umount", "--lazy", disk])
        os.chdir(disk)
        executor = Executor()
        executor.action("act")(lambda step: step.observe(*["(seen something)"] * 50))
        start = self.connect(executor)
        with self.assertRaises(OSError):
            Path("filler").write_bytes(bytes(20 << 20))
        self.assertEqual({start(str(number), "act")["ok"] for number in range(500)}, {True})
