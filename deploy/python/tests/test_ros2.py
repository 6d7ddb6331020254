"""The ROS 2 adapter against real action servers. Runs only in a network namespace with nothing but loopback."""

import os
import queue
import sys
import threading
import unittest
from typing import Any

import rclpy
from lamma._team import command
from rclpy.action import ActionServer, CancelResponse
from rclpy.callback_groups import ReentrantCallbackGroup
from rclpy.executors import MultiThreadedExecutor
from support import HANG, PACKAGE, InFolder, crash_and_resume, eventually
from test_msgs.action import Fibonacci


@unittest.skipUnless("LAMMA_ISOLATED" in os.environ, "needs a network namespace of its own")
class Ros2(InFolder):
    def setUp(self) -> None:
        super().setUp()
        # The test decides how each goal of `load` ends.
        self.loads: queue.Queue[Any] = queue.Queue()
        self.unloaded: list[int] = []
        rclpy.init()
        node, executor = rclpy.create_node("robot", namespace="r1"), MultiThreadedExecutor(4)
        options = {"callback_group": ReentrantCallbackGroup(), "cancel_callback": lambda _: CancelResponse.ACCEPT}
        for action in (self.drive, self.load, self.unload):
            ActionServer(node, Fibonacci, action.__name__, execute_callback=action, **options)
        executor.add_node(node)
        spinner = threading.Thread(target=executor.spin, daemon=True)
        spinner.start()
        self.addCleanup(spinner.join, HANG)
        self.addCleanup(executor.shutdown, HANG)

    def drive(self, goal: Any) -> object:
        goal.succeed()
        return Fibonacci.Result()

    def load(self, goal: Any) -> object:
        self.loads.put(goal)
        eventually(lambda: not goal.is_active)
        return Fibonacci.Result()

    def unload(self, goal: Any) -> object:
        self.unloaded.append(goal.request.order)
        return self.drive(goal)

    def test_abort_feedback_recovery_and_cancel(self) -> None:
        command("new", "--world=w", "--robots=1")
        team = self.up("w", f"--executor={sys.executable} {PACKAGE}/examples/ros2/fibonacci.py")
        mission = team.submit(goal="(tote-at tote1 bay3)")
        self.loads.get(timeout=HANG).abort()
        retry = self.loads.get(timeout=HANG)

        def feedback_is_recorded() -> bool:
            retry.publish_feedback(Fibonacci.Feedback(sequence=[4711]))
            return "[4711]" in (team.run_dir / "record.jsonl").read_text()

        eventually(feedback_is_recorded)
        crash_and_resume(team)
        retry.succeed()
        self.assertEqual((mission.wait(HANG).state, self.unloaded), ("done", [3]))
        self.assertTrue(self.loads.empty())

        mission = team.submit(goal="(tote-at tote1 bay2)")
        goal = self.loads.get(timeout=HANG)
        team.cancel(mission.id)
        eventually(lambda: goal.is_cancel_requested)
        goal.canceled()
        self.assertEqual((mission.wait(HANG).state, self.unloaded), ("cancelled", [3]))
