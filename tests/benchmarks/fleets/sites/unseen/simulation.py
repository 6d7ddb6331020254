"""Runs processes that ask for steps. A step starts as soon as it is applicable and disturbs no running step."""

import operator
import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

from rewriting import Tree, parse

from sites.actions import Action, split

Atom = tuple[str, ...]
COMPARISONS = {"<": operator.lt, "<=": operator.le, ">=": operator.ge, ">": operator.gt}
ARITHMETIC = {"+": operator.add, "-": operator.sub, "*": operator.mul, "/": operator.truediv}
TICKS = 1000  # in a unit of time
GAP = 2  # the ticks between two happenings of a durative plan, so that their order is never in doubt


@dataclass(frozen=True)
class Step:
    text: str
    duration: Tree | str
    needs: list[Tree]
    during: list[Tree]
    start: list[Tree]
    end: list[Tree]


Process = Iterator[Step | None]  # None waits for the next happening


def pause(duration: float) -> Step:
    """A step that is not written into the plan."""
    return Step("", str(duration), [], [], [], [])


def until(condition: Callable[[], object]) -> Process:
    while not condition():
        yield None


def ground(name: str, action: Action, objects: tuple[str, ...]) -> Step:
    values = dict(zip(action.letters, objects, strict=True))

    def tree(formula: str) -> Tree:
        return parse(re.sub(r"\?(\w)", lambda variable: values[variable[1]], formula))

    lists = [list(map(tree, split(part))) for part in (action.needs, action.during, action.start, action.end)]
    return Step(f"({name} {' '.join(objects)})", tree(f"({action.duration})")[0], *lists)


def atoms(formulas: Iterable[Tree | str]) -> Iterator[Atom]:
    """The facts and numbers that the formulas mention."""
    for formula in formulas:
        if isinstance(formula, list):
            if any(isinstance(part, list) for part in formula):
                yield from atoms(formula)
            else:
                yield tuple(formula)


def changed(effect: Tree) -> Atom:
    match effect:
        case ["when", _, inner]:
            return changed(inner)
        case ["not" | "increase" | "decrease", atom, *_]:
            return tuple(atom)
    return tuple(effect)


def contradict(effects: list[Tree], conditions: list[Tree]) -> bool:
    return any(["not", effect] in conditions or effect[0] == "not" and effect[1] in conditions for effect in effects)


class State:
    def __init__(self, facts: list[str]) -> None:
        trees = [parse(fact) for fact in facts]
        self.facts = {tuple(tree) for tree in trees if tree[0] != "="}
        self.numbers = {tuple(tree[1]): float(tree[2]) for tree in trees if tree[0] == "="}

    def value(self, term: Tree | str) -> float:
        if isinstance(term, str):
            return float(term)
        if term[0] in ARITHMETIC:
            return float(ARITHMETIC[term[0]](self.value(term[1]), self.value(term[2])))
        return self.numbers[tuple(term)]

    def holds(self, condition: Tree) -> bool:
        if condition[0] == "not":
            return not self.holds(condition[1])
        if condition[0] == "or":
            return any(map(self.holds, condition[1:]))
        if condition[0] in COMPARISONS:
            return bool(COMPARISONS[condition[0]](self.value(condition[1]), self.value(condition[2])))
        return tuple(condition) in self.facts

    def apply(self, effects: list[Tree]) -> None:
        for effect in effects:
            match effect:
                case ["not", fact]:
                    self.facts.discard(tuple(fact))
                case ["when", condition, inner]:
                    self.apply([inner] if self.holds(condition) else [])
                case ["increase", number, term]:
                    self.numbers[tuple(number)] += self.value(term)
                case ["decrease", number, term]:
                    self.numbers[tuple(number)] -= self.value(term)
                case _:
                    self.facts.add(tuple(effect))


@dataclass(frozen=True)
class Started:
    step: Step
    begins: int
    ends: int


class Simulation:
    """Without durations, a step takes one unit, and runs beside those that it does not interfere with."""

    def __init__(self, facts: list[str], is_durative: bool) -> None:
        self.state = State(facts)
        self.is_durative = is_durative
        self.gap = GAP if is_durative else 0
        self.now = 0
        self.running: dict[int, Started] = {}  # by process
        self.plan: list[Started] = []  # the steps that have ended

    def disturbs(self, one: Step, other: Step) -> bool:
        effects = one.start + one.end
        if self.is_durative:
            return contradict(effects, other.during)
        return not set(map(changed, effects)).isdisjoint(atoms(other.needs + other.start + other.end))

    def can_start(self, step: Step) -> bool:
        others = [started.step for started in self.running.values()]
        if not all(map(self.state.holds, step.needs + step.during)):
            return False
        return not any(self.disturbs(step, other) or self.disturbs(other, step) for other in others)

    def start(self, process: int, step: Step) -> None:
        """A durative step that would end together with another is left for a later call."""
        ends = self.now + round(self.state.value(step.duration) * TICKS)
        if not self.is_durative or all(ends != other.ends for other in self.running.values()):
            self.running[process] = Started(step, self.now, ends)
            # A classical step's effects all come at its end, so that no step of the same round relies on them.
            self.state.apply(step.start if self.is_durative else [])
        self.now += self.gap

    def finish(self, process: int) -> None:
        started = self.running.pop(process)
        if started.step.text:
            self.plan.append(started)
        self.state.apply(started.step.end if self.is_durative else started.step.start + started.step.end)
        self.now = max(self.now, started.ends) + self.gap

    def run(self, processes: list[Process], is_done: Callable[[], bool]) -> None:
        wanted: list[Step | None] = [None] * len(processes)

        def ready() -> tuple[int, Step] | None:
            # Twice, since a process may wait for what a later one notes without a step.
            for number in [*range(len(processes))] * 2:
                if number not in self.running:
                    step = wanted[number] = wanted[number] or next(processes[number], None)
                    if step and self.can_start(step):
                        return number, step
            return None

        while not is_done():
            first = min(self.running, key=lambda number: self.running[number].ends, default=None)
            is_due = first is not None and self.running[first].ends <= self.now
            if not is_due and (found := ready()):
                self.start(*found)
            elif is_done():
                break
            elif first is not None:
                self.finish(first)
                wanted[first] = None
            else:
                raise RuntimeError(f"the dispatcher is stuck at {[step.text for step in wanted if step]}")

    def text(self) -> str:
        """The plan, with start times also if it is classical."""
        lines = []
        for started in sorted(self.plan, key=lambda started: started.begins):
            length = f" [{(started.ends - started.begins) / TICKS:.3f}]" if self.is_durative else ""
            lines.append(f"{started.begins / TICKS:.3f}: {started.step.text}{length}\n")
        return "".join(lines)
