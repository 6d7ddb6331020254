"""Runs an exported plan against a model of LaMMA-P's connector, and prints the objects that it acts on.

Like the connector, the model matches names against AI2-THOR's object ids as regular expressions. Where the
connector would pick one of several matches, or remember a receptacle for later, the model fails.
"""

import json
import re
import sys
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any

SCENE = Path(__file__).parents[4] / "domains/household/scenes/FloorPlan6.json"
ACTIONS = ["GoToObject", "PickupObject", "PutObject", "SwitchOn", "SwitchOff", "OpenObject", "CloseObject"]


def metadata(thing: dict[str, Any]) -> dict[str, Any]:
    kind, at = thing["type"], thing["at"]
    parts = [kind.removesuffix("Basin"), *(f"{n:+06.2f}" for n in at), *([kind] if kind.endswith("Basin") else [])]
    return {"name": thing["name"], "objectId": "|".join(parts), "objectType": kind, "position": dict(zip("xyz", at))}


def main(path: str) -> None:
    objects = [metadata(thing) for thing in json.loads(SCENE.read_text())["objects"] if "at" in thing]
    event = SimpleNamespace(metadata={"objects": objects, "errorMessage": ""})
    done: list[list[str]] = []

    def act(action: str, _robot: object, *patterns: str) -> None:
        assert "|" not in patterns[-1] and patterns[-1] not in ("Cabinet", "Fridge", "CounterTop")
        (name,) = [found["name"] for found in objects if re.match(patterns[-1], found["objectId"])]
        done.append([action, name])

    def step(action: str, **parameters: Any) -> SimpleNamespace:
        done.extend([action, found["name"]] for found in objects if found["objectId"] == parameters["objectId"])
        return event

    scope: dict[str, Any] = {action: partial(act, action) for action in ACTIONS}
    scope.update(c=SimpleNamespace(last_event=event, step=step), action_queue=[])
    exec(compile(Path(path).read_text(encoding="utf-8"), path, "exec"), scope)  # noqa: S102
    print(json.dumps(done))


main(sys.argv[1])
