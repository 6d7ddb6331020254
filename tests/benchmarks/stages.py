"""Measures what each stage of planning gains: it runs the quick benchmark's tasks again with that stage switched off.

A task is run again only without the stages that have changed its plan or its lower bound. The other stages may make up
for the missing one. A stage's time is on the wall clock, summed over the tasks in which it has run. The exit code is 1
if nothing gets worse without some stage.

The dispatcher is measured on a standing team instead, by the time between deliveries in `run.py service -- plain`.
"""

import os
import subprocess
import sys

import program
import quick
import tables
from catalogue import VARYING
from comparison import verdict
from markdown import number, tables_in

STAGES = [
    *("scheduler", "insertion", "sequential", "joint"),
    *("grounding", "joint-search", "sat-windows", "sat-shortest", "relocation", "reinsertion", "local-search"),
]
# These leave no entry in the event log. Each is a part of another stage.
PARTS = {
    "router": "scheduler",
    "reassignment": "scheduler",
    "survey": "sequential",
    "assignment": "sequential",
    "goal-auction": "sat-windows",
}
TOLERANCE = 0.01


def has_mattered(stage: str, run: quick.Run) -> bool:
    if stage in PARTS:
        return PARTS[stage] in run.planners()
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


def throughput(lamma: program.Lamma, without: str) -> float:
    """Of ten robots in continuous service; 0 if they deliver nothing."""
    script = [sys.executable, str(quick.HERE / "teams/service.py"), f"--lamma={lamma.path}"]
    command = [*script, "table", "plain", "--robots=10", "--orders=3"]
    environment = os.environ | {"LAMMA_WITHOUT": without}
    done = subprocess.run(command, env=environment, stdout=subprocess.PIPE, text=True, check=False)
    found = tables_in(done.stdout)
    if not found or not found[0].rows:
        raise SystemExit("teams/service.py has printed no result")
    table = found[0]
    return number(table.rows[0][table.head.index("Replayed")]) or 0.0


def dispatcher_change(lamma: program.Lamma) -> tuple[str, str]:
    whole, without = throughput(lamma, ""), throughput(lamma, "dispatcher")
    if not whole:
        raise SystemExit("the standing team fails with all stages")
    if not without:
        return "worse", "service: fails"
    return verdict(whole / without, VARYING), f"service {whole / without:.2f}"


def main() -> int:
    lamma, names = quick.arguments(__doc__)
    whole = {name: quick.run(lamma, quick.TASKS[name]) for name in names}
    if failed := [name for name, run in whole.items() if run.value is None]:
        raise SystemExit(f"{failed[0]} fails with all stages: {whole[failed[0]].failure}")
    tables.head("stage", "runs in", "its time, s", "value without it ÷ with it, where that differs")
    unnoticed = []
    for stage in [*STAGES, *PARTS]:
        os.environ["LAMMA_WITHOUT"] = stage
        mattered = [name for name in names if has_mattered(stage, whole[name])]
        changes = [change(name, whole[name], quick.run(lamma, quick.TASKS[name])) for name in mattered]
        times = [entry["us"] / 1e6 for run in whole.values() for entry in run.stages if entry["stage"] == stage]
        evidence = "; ".join(text for word, text in changes if word != "the same")
        use = (f"`{PARTS[stage]}`", "-") if stage in PARTS else (f"{len(times)} of {len(names)}", f"{sum(times):.1f}")
        tables.line(stage, *use, evidence or "nothing differs")
        if not any(word == "worse" for word, _ in changes):
            unnoticed.append(stage)
    word, evidence = dispatcher_change(lamma)
    tables.line("dispatcher", "a standing team", "-", evidence)
    if word != "worse":
        unnoticed.append("dispatcher")
    if unnoticed:
        print(f"nothing gets worse without {', '.join(unnoticed)}", file=sys.stderr)
    return int(bool(unnoticed))


if __name__ == "__main__":
    sys.exit(main())
