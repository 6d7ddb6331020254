"""PDDL as nested lists, and the states along a plan. It shares no code with lamma."""

from __future__ import annotations

import operator
import re
from dataclasses import dataclass, field
from typing import Any

Row = dict[str, Any]
COMPARISONS = {">=": operator.ge, ">": operator.gt, "<=": operator.le, "<": operator.lt, "=": operator.eq}
ARITHMETIC = {"+": operator.add, "-": operator.sub, "*": operator.mul, "/": operator.truediv}
UPDATES: dict[str, Any] = {"increase": operator.add, "decrease": operator.sub, "assign": lambda _, new: new}


def parse(source: str) -> Any:
    stack: list[list[Any]] = [[]]
    for token in re.findall(r"[()]|[^\s()]+", re.sub(r";.*", "", source.lower())):
        if token == "(":
            stack.append([])
        elif token == ")":
            done = stack.pop()
            stack[-1].append(done)
        else:
            stack[-1].append(token)
    return stack[0][0]


def text(tree: Any) -> str:
    return tree if isinstance(tree, str) else f"({' '.join(map(text, tree))})"


def bound(tree: Any, values: dict[str, str]) -> Any:
    return values.get(tree, tree) if isinstance(tree, str) else [bound(part, values) for part in tree]


@dataclass
class State:
    facts: set[str] = field(default_factory=set)
    numbers: dict[str, float] = field(default_factory=dict)

    def value(self, term: Any) -> float:
        if isinstance(term, str):
            return float(term)
        if term[0] in ARITHMETIC:
            return float(ARITHMETIC[term[0]](self.value(term[1]), self.value(term[2])))
        return self.numbers.get(text(term), 0.0)

    def holds(self, literal: Any) -> bool:
        if literal[0] == "and":
            return all(map(self.holds, literal[1:]))
        if literal[0] == "not":
            return not self.holds(literal[1])
        if literal[0] in COMPARISONS:
            return bool(COMPARISONS[literal[0]](self.value(literal[1]), self.value(literal[2])))
        return text(literal) in self.facts

    def after(self, effects: list[Any]) -> State:
        facts = self.facts - {text(effect[1]) for effect in effects if effect[0] == "not"}
        facts |= {text(effect) for effect in effects if effect[0] != "not" and effect[0] not in UPDATES}
        numbers = dict(self.numbers)
        for name, function, amount in (effect for effect in effects if effect[0] in UPDATES):
            numbers[text(function)] = UPDATES[name](self.value(function), self.value(amount))
        return State(facts, numbers)


@dataclass
class Moment:
    time: float
    robot: str
    state: State


def effects_at(effect: Any, when: str) -> list[Any]:
    """The effects at "start" or "end"; those of an instantaneous action are at its end."""
    if effect[0] == "and":
        return [one for part in effect[1:] for one in effects_at(part, when)]
    if effect[0] == "at" and isinstance(effect[-1], list):
        return effects_at(effect[2], "end") if effect[1] == when else []
    if effect[0] in ("forall", "when"):
        raise ValueError(f"`{effect[0]}` effects are not supported")
    return [effect] if when == "end" else []


def replay(domain: Any, problem: Any, plan: list[Row]) -> list[Moment]:
    """The states along a plan whose actors are first parameters. Preconditions are not checked."""
    init = next(part[1:] for part in problem if part[0] == ":init")
    start = State({text(f) for f in init if f[0] != "="}, {text(f[1]): float(f[2]) for f in init if f[0] == "="})
    actions = [part for part in domain if part[0] in (":action", ":durative-action")]
    schemas = {action[1]: dict(zip(action[2::2], action[3::2], strict=True)) for action in actions}
    events = []
    for step in plan:
        schema, duration = schemas[step["action"].lower()], step.get("duration", 1)
        names = [name for name in schema[":parameters"] if isinstance(name, str) and name.startswith("?")]
        values = dict(zip(names, map(str.lower, [step["robot"], *step["args"]]), strict=True))
        effect = bound(schema[":effect"], {**values, "?duration": str(duration)})
        for when, time in ("start", step["start"]), ("end", step["start"] + duration):
            events.append((time, when == "start", step["robot"].lower(), effects_at(effect, when)))
    moments = [Moment(0, "", start)]
    for time, _, robot, effects in sorted(events, key=lambda event: event[:2]):
        moments.append(Moment(time, robot, moments[-1].state.after(effects)))
    return moments
