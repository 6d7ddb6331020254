"""Why a plan is not what a labelled sentence asks for. README.md describes the labels."""

from __future__ import annotations

import fnmatch
from typing import Any

from states import COMPARISONS, Moment, Row, parse, text

# Dependent steps of a timed plan are a thousandth apart.
TOLERANCE = 0.05


def facts_of(item: Any) -> list[str]:
    if isinstance(item, str):
        return [item]
    return [str(fact) for fact in item.get("of", [])] + [fact for some in item.get("either", []) for fact in some]


def said(step: Row) -> str:
    return " ".join([step["action"], step["robot"], *step["args"]]).lower()


def in_world(row: Row, stated: list[Any], plan: list[Row], moments: list[Moment]) -> str | None:
    first, last = moments[0].state, moments[-1].state
    passing = row.get("passing", [])

    def reached(fact: str) -> Moment:
        """When a passing fact first holds, or from when on a goal does."""
        holds = [moment.state.holds(parse(fact)) for moment in moments]
        turns = [at for at in range(len(moments)) if holds[at] and not (at and holds[at - 1])]
        if not turns:
            return Moment(float("inf"), "", last)
        return moments[next((at for at in turns if at), 0) if fact in passing else turns[-1]]

    for item in row["goal"]:
        count = sum(last.holds(parse(fact)) for fact in facts_of(item))
        if isinstance(item, dict) and "either" in item:
            if not any(all(last.holds(parse(fact)) for fact in some) for some in item["either"]):
                return f"none of {item['either']}"
        elif count != (1 if isinstance(item, str) else item["count"]):
            return f"missing {item}"
    allowed = [text(parse(fact)) for item in row["goal"] + passing + row.get("also", []) for fact in facts_of(item)]
    for goal in stated:
        is_allowed = text(goal) in allowed or (goal[0] in COMPARISONS and any(text(goal[1]) in it for it in allowed))
        if goal[0] != "and" and not is_allowed and last.holds(goal) and not first.holds(goal):
            return f"not asked for: {text(goal)}"
    faults = [f"never {fact}" for fact in passing if reached(fact).time == float("inf")]
    faults += [f"{b} before {a}" for a, b in row.get("order", []) if reached(a).time > reached(b).time]
    for fact, robots in row.get("robots", {}).items():
        faults += [f"{fact} by {reached(fact).robot}"] if reached(fact).robot not in ["", *robots] else []
    for pattern in row.get("never", []):
        for step in plan:
            pairs = zip(pattern.lower().split(), said(step).split(), strict=False)
            faults += [f"forbidden: {said(step)}"] if all(a in ("*", b) for a, b in pairs) else []
    faults += [f"not always {f}" for f in row.get("always", []) if not all(m.state.holds(parse(f)) for m in moments)]
    faults += [f"late: {f}" for f, time in row.get("deadline", {}).items() if reached(f).time > time + TOLERANCE]
    return faults[0] if faults else None


def in_household(row: Row, plan: list[Row]) -> str | None:
    def starts(pattern: str) -> list[float]:
        options = [option.strip() for option in pattern.lower().split("|")]
        return [step["start"] for step in plan if any(fnmatch.fnmatchcase(said(step), it) for it in options)]

    faults = []
    for item in row["must"]:
        count = sum(bool(starts(pattern)) for pattern in facts_of(item))
        faults += [f"missing {item}"] if count != (1 if isinstance(item, str) else item["count"]) else []
    faults += [f"forbidden: {pattern}" for pattern in row.get("never", []) if starts(pattern)]
    for earlier, later in row.get("order", []):
        faults += [f"{later} first"] if min(starts(earlier), default=0) > min(starts(later), default=0) else []
    if max((step["start"] + 1 for step in plan), default=0) > row.get("deadline", float("inf")):
        faults.append("late")
    return faults[0] if faults else None
