"""Measures what each stage of planning gains: it runs the quick benchmark's tasks again with that stage switched off.

A task is run again only without the stages that have changed its plan or its lower bound. The other stages may make up
for the missing one. A stage's time is on the wall clock, summed over the tasks in which it has run. The exit code is 1
if nothing gets worse without some stage.
"""

import os
import sys

import quick
import tables
from comparison import verdict

STAGES = [
    *("scheduler", "insertion", "sequential", "joint"),
    *("grounding", "joint-search", "sat-windows", "sat-shortest", "relocation", "reinsertion", "local-search"),
]
TOLERANCE = 0.01


def has_mattered(stage: str, run: quick.Run) -> bool:
    bound = 0.0
    for entry in run.stages:
        # The allocator `joint` calls on improvers itself, and all of these need the grounded task.
        is_inside_joint = entry["stage"] == "joint" and "who" in entry and stage.startswith(("sat-", "relocation"))
        has_changed = "who" in entry or entry.get("bound", 0) > bound or stage == "grounding"
        if is_inside_joint or (entry["stage"] == stage and has_changed):
            return True
        bound = entry.get("bound", 0)
    return False


def change(name: str, whole: quick.Run, without: quick.Run) -> tuple[str, str]:
    """The verdict on a task without the stage, and its evidence."""
    if without.value is None or whole.value is None:
        return "worse", f"{name}: no plan"
    growth = without.value / whole.value
    if verdict(growth, TOLERANCE) == "the same" and without.bound < whole.bound:
        return "worse", f"{name}: lower bound {without.bound:g} for {whole.bound:g}"
    return verdict(growth, TOLERANCE), f"{name} {growth:.2f}"


def main() -> int:
    lamma, names = quick.arguments(__doc__)
    whole = {name: quick.run(lamma, quick.TASKS[name]) for name in names}
    if failed := [name for name, run in whole.items() if run.value is None]:
        raise SystemExit(f"{failed[0]} fails with all stages: {whole[failed[0]].failure}")
    tables.head("stage", "runs in", "its time, s", "value without it ÷ with it, where that differs")
    unnoticed = []
    for stage in STAGES:
        os.environ["LAMMA_WITHOUT"] = stage
        mattered = [name for name in names if has_mattered(stage, whole[name])]
        changes = [change(name, whole[name], quick.run(lamma, quick.TASKS[name])) for name in mattered]
        times = [entry["us"] / 1e6 for run in whole.values() for entry in run.stages if entry["stage"] == stage]
        evidence = "; ".join(text for word, text in changes if word != "the same")
        tables.line(stage, f"{len(times)} of {len(names)}", f"{sum(times):.1f}", evidence or "nothing differs")
        if not any(word == "worse" for word, _ in changes):
            unnoticed.append(stage)
    if unnoticed:
        print(f"nothing gets worse without {', '.join(unnoticed)}", file=sys.stderr)
    return int(bool(unnoticed))


if __name__ == "__main__":
    sys.exit(main())
