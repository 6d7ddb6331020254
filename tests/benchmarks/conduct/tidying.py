#!/usr/bin/env python3
"""What tidying costs on the 70 household tasks, with their goals given, and how soon doors and switches are restored.

The last use of a door or switch is the last step before the restoring one that names it, slices what was put into it,
or names a basin (for a tap) or a burner, pot or pan (for a knob). Further options go to `lamma bench`.
"""

import argparse
import re
from pathlib import Path
from statistics import mean
from typing import Any

import program
from markdown import Table

Step = dict[str, Any]
Task = dict[str, Any]

TASKS = Path(__file__).resolve().parents[3] / "domains/tasks/mat-thor.jsonl"
RESTORING = {"open": "CloseObject", "toggled": "SwitchOff"}
DOOR_OR_SWITCH = re.compile(r"\(not \((open|toggled) (\S+)\)\)")
SERVED = {"Faucet": ("Sink", "Bathtub"), "StoveKnob": ("StoveBurner", "Pot_", "Pan_")}
SOON = 2


def uses(steps: list[Step], name: str) -> list[Step]:
    served = SERVED.get(name.split("_")[0], ())
    contents = {step["args"][0] for step in steps if step["action"] == "PutObject" and step["args"][1] == name}
    found = []
    for step in steps:
        is_named = any(arg == name or arg.startswith(served) for arg in step["args"])
        slices_content = step["action"] == "SliceObject" and step["args"][0] in contents
        if step["action"] != "GoToObject" and (is_named or slices_content):
            found.append(step)
    return found


def waits(task: Task) -> list[float]:
    """For each restored door and switch, the time steps from its last use to the step that restores it."""
    found = []
    for predicate, name in DOOR_OR_SWITCH.findall(" ".join(task["tidy"]["restored"])):
        steps = uses(task["plan"]["actions"], name)
        restoring = max(it["start"] for it in steps if it["action"] == RESTORING[predicate] and it["args"] == [name])
        found.append(restoring - max(step["start"] for step in steps if step["start"] < restoring))
    return found


def figures(measured: program.Measured) -> dict[str, float]:
    tasks = measured.result["tasks"]
    planning_ms = sum(task["time_ms"][phase] for task in tasks for phase in ("allocate", "plan", "combine"))
    return {
        "goals reached": sum(task["outcome"] == "success" for task in tasks),
        "mean makespan": mean(task["plan"]["makespan"] for task in tasks),
        "proved shortest": sum(task["plan"]["makespan"] <= task["plan"]["makespan_lower_bound"] for task in tasks),
        "CPU of the whole runs, s": measured.cpu_s,
        "planning on the wall clock, s": planning_ms / 1000,
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    program.add_option(parser)
    args, options = parser.parse_known_args()
    lamma = program.find(args.lamma)
    bench = ["bench", f"--tasks={TASKS}", "--goals-given", "--bus=inproc", "--jobs=1", *options]
    literal, tidy = (lamma.measure(*bench, flag) for flag in ("--no-tidy", "--tidy"))
    for measured in literal, tidy:
        if "tasks" not in measured.result:
            raise SystemExit(measured.result.get("reason"))
    before, after = figures(literal), figures(tidy)
    rows = [[name, f"{after[name] / before[name]:.2f}", f"{before[name]:.4g}", f"{after[name]:.4g}"] for name in before]
    print(Table(["measure", "ratio", "literal", "tidy"], rows))

    tasks = tidy.result["tasks"]
    all_waits = [wait for task in tasks for wait in waits(task)]
    left = [(task["id"], item) for task in tasks for item in task["tidy"]["left"]]
    soon = sum(wait <= SOON for wait in all_waits)
    unrestored = sum(bool(DOOR_OR_SWITCH.fullmatch(item["fact"])) for _, item in left)
    head = ["doors and switches", f"restored within {SOON} time steps", "restored later", "left"]
    counts = [len(all_waits) + unrestored, soon, len(all_waits) - soon, unrestored]
    print(f"\n{Table(head, [list(map(str, counts))])}\n")
    for name, item in left:
        print(f"{name}: {item['fact']} is left: {item['reason']}")


if __name__ == "__main__":
    main()
