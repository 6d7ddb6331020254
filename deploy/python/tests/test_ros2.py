"""The ROS 2 adapter against real action servers. Runs only in a network namespace with nothing but loopback."""

import queue
import sys
import threading
import unittest
from types import SimpleNamespace
from typing import Any
from unittest import mock

import rclpy
from action_msgs.msg import GoalStatus
from lamma import Unknown
from lamma._team import command
from rclpy.action import ActionServer, CancelResponse
from rclpy.callback_groups import ReentrantCallbackGroup
from rclpy.executors import MultiThreadedExecutor
from support import HANG, PACKAGE, InFolder, crash_and_resume, eventually, isolated
from test_msgs.action import Fibonacci

sys.path.append(f"{PACKAGE}/examples/ros2")
import ros2_adapter


class Adapter(unittest.TestCase):
    """The adapter alone, with a mock in place of the node's clients."""

    def setUp(self) -> None:
        with mock.patch.object(ros2_adapter, "ActionClient"):
            self.server: Any = ros2_adapter.Server(mock.Mock(), Fibonacci, "drive", Fibonacci.Goal)
        self.step = SimpleNamespace(id="r1-1", stop=threading.Event())
        self.unanswered = mock.Mock(done=lambda: False)

    def test_an_error_after_sending_leaves_the_step_in_doubt(self) -> None:
        self.server.results.call_async.return_value = self.unanswered
        self.server.results.service_is_ready.side_effect = RuntimeError("the context is not valid")
        with self.assertRaisesRegex(Unknown, "the goal was sent"):
            self.server.perform(self.step)

    def test_a_goal_that_ends_early_without_a_request_leaves_the_step_in_doubt(self) -> None:
        for status in (GoalStatus.STATUS_ABORTED, GoalStatus.STATUS_CANCELED):
            self.server.results.call_async.return_value.result.return_value.status = status
            with self.assertRaisesRegex(Unknown, "halfway"):
                self.server.perform(self.step)

    def test_a_respawned_server_is_asked_again(self) -> None:
        forgotten = mock.Mock(result=Fibonacci.Impl.GetResultService.Response)
        self.server.results.call_async.side_effect = [self.unanswered, forgotten]
        with mock.patch.object(ros2_adapter, "REPEAT_SECONDS", 0.02), self.assertRaisesRegex(Unknown, "not remember"):
            self.server.perform(self.step)


@isolated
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
            # A result must outlast the restart of the adapter, which may take more than the default of 10 s.
            ActionServer(node, Fibonacci, action.__name__, execute_callback=action, result_timeout=int(HANG), **options)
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
        (robot,) = eventually(lambda: [it for it in team.status().robots if it.state == "in_doubt"])
        self.assertTrue(self.loads.empty())
        team.resolve(robot.attempt or "", False)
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
