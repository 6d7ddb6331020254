"""What the executor answers, over its socket and without a team."""

import asyncio
import json
import os
import socket
import sqlite3
import subprocess
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any
from unittest import mock

import numpy
from lamma import Executor, Step
from lamma._ledger import Ledger
from support import HANG, InFolder, eventually, isolated, serve


class Answers(InFolder):
    def connect(self, executor: Executor, *, is_first_start: bool = True) -> Callable[..., Any]:
        """Gives a function that starts a step, or asks about it, and returns the answer."""
        path = serve(executor, is_first_start=is_first_start).removeprefix("unix:")
        robot = socket.socket(socket.AF_UNIX)
        self.addCleanup(robot.close)
        eventually(lambda: robot.connect_ex(path) == 0)
        robot.settimeout(HANG)
        answers = map(json.loads, robot.makefile("rb"))

        def start(attempt: str, action: str, kind: str = "start") -> Any:
            step = {"type": kind, "id": attempt, "robot": "r1", "action": action, "args": []}
            robot.sendall(json.dumps(step).encode() + b"\n")
            return next(answer for answer in answers if answer.get("id") == attempt)

        return start

    def test_only_none_and_true_are_a_success(self) -> None:
        def generator(_: Step) -> Iterator[None]:
            yield

        async def cancelled(_: Step) -> None:
            raise asyncio.CancelledError

        cases: list[tuple[Callable[..., object], bool | None]] = [
            (lambda _: None, True),
            (lambda _: numpy.float64(0) < 0.1, True),
            (lambda _: numpy.float64(1) < 0.1, False),
            (generator, False),
            (cancelled, None),
            (lambda _: 1 / 0, None),
            (lambda: None, False),
            (lambda _: 0, None),
            (lambda _: "stuck", None),
        ]
        executor = Executor()
        start = self.connect(executor)
        for number, (function, ok) in enumerate(cases):
            executor.action("act")(function)
            answer = start(str(number), "act")
            self.assertEqual((answer["type"], answer.get("ok")), ("unknown" if ok is None else "end", ok), number)

    def test_a_new_ledger_rules_out_no_step_until_the_robot_has_started_one(self) -> None:
        send = self.connect(Executor())
        # With look-ahead, a lost ledger had several open steps of one robot.
        self.assertEqual([send(attempt, "act", "recover")["type"] for attempt in "ab"], ["unknown"] * 2)
        send("c", "act")
        self.assertEqual(send("d", "act", "recover")["reason"], "it was never started")

    def test_an_older_ledger_rules_out_a_step_that_it_lacks(self) -> None:
        send = self.connect(Executor(), is_first_start=False)
        self.assertEqual([send("a", "act", kind)["reason"] for kind in ("recover", "start")], ["it was never started"] * 2)

    def test_robots_share_the_commits_of_their_ledger(self) -> None:
        """Thirty robots start a step while the disk is busy with one commit."""
        commits, disk = [], threading.Event()
        arrived, all_run = threading.Semaphore(0), threading.Barrier(30)
        claim, connect = Ledger.claim, sqlite3.connect

        def counted_claim(*args: Any) -> Any:
            arrived.release()
            return claim(*args)

        def trace(statement: str) -> None:
            if statement == "COMMIT":
                commits.append(statement)
                disk.wait(HANG)

        def traced(*args: Any, **options: Any) -> Any:
            database = connect(*args, **options)
            database.set_trace_callback(trace)
            return database

        executor, claims = Executor(), []

        @executor.action
        def act(_: Step) -> None:
            claims.append(len(commits))
            all_run.wait(HANG)

        disk.set()
        with mock.patch("sqlite3.connect", traced), mock.patch.object(Ledger, "claim", counted_claim):
            path = self.serve(executor).removeprefix("--executor=unix:")
            disk.clear()
            commits.clear()
            robots = [socket.socket(socket.AF_UNIX) for _ in range(30)]
            for number, robot in enumerate(robots):
                self.addCleanup(robot.close)
                eventually(lambda: robot.connect_ex(path) == 0)  # noqa: B023
                step = {"type": "start", "id": str(number), "robot": f"r{number}", "action": "act", "args": []}
                robot.sendall(json.dumps(step).encode() + b"\n")
                self.assertTrue(arrived.acquire(timeout=HANG))
            self.assertEqual(claims, [], "no step runs before it is on disk")
            disk.set()
            for robot in robots:
                self.assertTrue(next(answer for answer in map(json.loads, robot.makefile()) if "ok" in answer)["ok"])
        # The last robot may just miss the second commit.
        self.assertLessEqual(max(claims), 3)

    @isolated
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
