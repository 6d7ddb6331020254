import math
import re
import threading
import time
from collections.abc import Callable
from typing import Any

# LaMMA-P runs on Python 3.9, so unions of types are quoted.
Position = tuple[float, float, float]


class Scene:
    """Maps the plan's objects to AI2-THOR's ids, and performs the actions that LaMMA-P's connector lacks."""

    def __init__(self, controller: Any, queue: list[Any], objects: "dict[str, Position | None]") -> None:
        self.controller, self.queue = controller, queue
        self.ids: dict[str, str] = {}
        if controller is None:
            return
        self.lock = threading.RLock()
        self.unlocked_step, controller.step = controller.step, self.step
        pairs = [
            (math.dist(at, [found["position"][axis] for axis in "xyz"]) if at else math.inf, name, found["objectId"])
            for name, at in objects.items()
            for found in controller.last_event.metadata["objects"]
            if found["objectType"] == self.type_of(name)
        ]
        for _, name, object_id in sorted(pairs):
            if name not in self.ids and object_id not in self.ids.values():
                self.ids[name] = object_id
        if missing := sorted(objects.keys() - self.ids.keys()):
            raise LookupError(f"the loaded scene has no {', '.join(missing)}")

    @staticmethod
    def type_of(name: str) -> str:
        return re.sub(r"_\d+$", "", name)

    def step(self, *args: Any, **parameters: Any) -> Any:
        """The connector steps the controller from a thread of its own."""
        with self.lock:
            return self.unlocked_step(*args, **parameters)

    def find(self, name: str) -> str:
        """A pattern for this object alone, or its first slice. Without a controller, its type."""
        if name not in self.ids:
            return self.type_of(name)
        self.settle()
        whole = self.ids[name]
        pieces = [i for i in self.present() if re.match(re.escape(whole) + r"\|\w+(Sliced|Cracked)", i)]
        # The connector reads coordinates out of any name with a literal bar.
        return re.escape(min(pieces, default=whole)).replace(r"\|", r"\x7c") + "$"

    def present(self) -> list[str]:
        return [found["objectId"] for found in self.controller.last_event.metadata["objects"]]

    def settle(self) -> None:
        """Waits for the actions queued so far: the connector's functions return before these are performed."""
        last, deadline = self.queue[-1:], time.monotonic() + 120
        while last and any(queued is last[0] for queued in self.queue[:]):
            if time.monotonic() > deadline:
                raise TimeoutError("the connector has stopped performing actions")
            time.sleep(0.01)

    def action(self, action: str, **fixed: Any) -> Callable[..., None]:
        """An AI2-THOR action with the calling convention of the connector's."""

        def perform(robot: dict[str, Any], pattern: str, liquid: "str | None" = None) -> None:
            parameters = {"agentId": int(robot["name"][-1]) - 1, "forceAction": True, **fixed}
            if action != "DropHandObject":
                parameters["objectId"] = next(i for i in self.present() if re.match(pattern, i))
            if liquid:
                parameters["fillLiquid"] = liquid.lower()
            if error := self.step(action=action, **parameters).metadata["errorMessage"]:
                print(error)

        return perform


class Robot(threading.Thread):
    """One robot's task. Its failure is kept, so that the others do not wait for it for ever."""

    error: "Exception | None" = None

    def run(self) -> None:
        try:
            threading.Thread.run(self)
        except Exception as error:  # noqa: BLE001
            Robot.error = Robot.error or error

    @staticmethod
    def wait_for(step: threading.Event) -> None:
        while not step.wait(0.1):
            if Robot.error:
                raise Robot.error
