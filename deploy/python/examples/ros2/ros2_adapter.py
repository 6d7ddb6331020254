"""Maps PDDL actions to ROS 2 action servers, on the rclpy that you have sourced. See `fibonacci.py` for its use."""

import contextlib
import os
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from typing import Any

import rclpy
from action_msgs.msg import GoalStatus
from lamma import Executor, Failed, Step, Unknown
from rclpy.action import ActionClient
from rclpy.signals import SignalHandlerOptions
from unique_identifier_msgs.msg import UUID

# How long a server may take to appear, and to accept a goal.
TIMEOUT_SECONDS = 10.0
# How often a result is asked for again. A server that was respawned has not heard the last request, and Kilted keeps a
# result for only 10 s.
REPEAT_SECONDS = 3.0


def goal_id(step: Step) -> UUID:
    """Derived from the attempt, so that a restarted adapter can ask for the result."""
    return UUID(uuid=list(uuid.uuid5(uuid.NAMESPACE_OID, step.id).bytes))


def answered(future: Any, seconds: float, meanwhile: Callable[[], None] = lambda: None) -> bool:
    """ROS does not complete a future whose server has died."""
    deadline = time.monotonic() + seconds
    while not future.done() and time.monotonic() < deadline:
        meanwhile()
        time.sleep(0.01)
    return bool(future.done())


@contextlib.contextmanager
def goal_may_be_running() -> Iterator[None]:
    """Once a goal is sent, an error of ours says nothing about it."""
    try:
        yield
    except (Failed, Unknown):
        raise
    except Exception as error:
        raise Unknown(f"the goal was sent, and then the adapter raised {error!r}") from error


class Server:
    """The client side of one action server."""

    def __init__(self, node: Any, kind: Any, name: str, goal: Callable[..., object]) -> None:
        self.kind, self.name, self.goal = kind, node.resolve_topic_name(name), goal
        self.goals = ActionClient(node, kind, name)
        # An `ActionClient` can only ask about goals that it has sent itself.
        self.results = node.create_client(kind.Impl.GetResultService, f"{name}/_action/get_result")
        self.cancels = node.create_client(kind.Impl.CancelGoalService, f"{name}/_action/cancel_goal")

    def perform(self, step: Step, *args: str) -> bool:
        if not self.goals.wait_for_server(TIMEOUT_SECONDS):
            raise Failed(f"there is no action server {self.name}")
        goal = self.goal(*args)
        with goal_may_be_running():
            sent = self.goals.send_goal_async(goal, lambda m: step.progress(str(m.feedback)), goal_id(step))
            if not answered(sent, TIMEOUT_SECONDS):
                raise Unknown(f"{self.name} does not answer")
            if not sent.result().accepted:
                raise Failed(f"{self.name} rejected the goal")
            return self.outcome(step)

    def outcome(self, step: Step) -> bool:
        is_stopped = False

        def watch() -> None:
            nonlocal is_stopped
            if step.stop.is_set() and not is_stopped:
                is_stopped = True
                cancel = self.kind.Impl.CancelGoalService.Request()
                cancel.goal_info.goal_id = goal_id(step)
                self.cancels.call_async(cancel)
            if not self.results.service_is_ready():
                raise Unknown(f"{self.name} does not answer")

        self.results.wait_for_service(TIMEOUT_SECONDS)
        request = self.kind.Impl.GetResultService.Request(goal_id=goal_id(step))
        while not answered(asked := self.results.call_async(request), REPEAT_SECONDS, watch):
            self.results.remove_pending_request(asked)
        status = asked.result().status
        if status == GoalStatus.STATUS_UNKNOWN:
            # Sending it again is no remedy: a restarted server runs the same id a second time.
            raise Unknown(f"{self.name} does not remember the goal")
        if status == GoalStatus.STATUS_CANCELED and is_stopped:
            raise Failed(f"{self.name} cancelled the goal")
        if status != GoalStatus.STATUS_SUCCEEDED:
            how = "aborted" if status == GoalStatus.STATUS_ABORTED else "cancelled"
            raise Unknown(f"{self.name} {how} the goal, which may have stopped halfway")
        return True


def run(actions: dict[str, tuple[Any, str, Callable[..., object]]]) -> None:
    """Serve one robot. Each PDDL action has a ROS action type, a server in the robot's namespace, and a function from
    the action's arguments to the goal."""
    # rclpy's handler of SIGTERM would invalidate the node under a running step. Dying leaves the step to the ledger.
    rclpy.init(signal_handler_options=SignalHandlerOptions.NO)
    node = rclpy.create_node("lamma_executor", namespace=os.environ.get("LAMMA_ROBOT", "").replace("-", "_"))
    servers = {action.lower(): Server(node, *mapping) for action, mapping in actions.items()}
    executor = Executor()
    for action, server in servers.items():
        executor.action(action)(server.perform)
    executor.recover(lambda step: servers[step.action.lower()].outcome(step))
    threading.Thread(target=rclpy.spin, args=(node,), daemon=True).start()
    executor.run()
