"""The part of CP-SAT's model that says when, where and by whom each operation is done. No load is handed over."""

from collections import Counter, defaultdict
from typing import Any

from ortools.sat.python import cp_model

from records.checker import Step
from records.rules import Operation, Site

# The robots that can fill a role.
Role = tuple[str, ...]


def ticks(value: float) -> int:
    """CP-SAT computes with integers: hundredths of seconds, metres and weights."""
    return round(100 * value)


def horizon(site: Site) -> int:
    """A time by which one operation after the other would be done."""
    longest = 0.0
    for robot, row in site.robots.items():
        for a in site.places:
            for b in list(site.places)[:3]:
                longest = max(longest, site.way(robot, a, b).metres / row["speed"])
    change = max((rack["takes"] for rack in site.tools.values()), default=0)
    recharge = max(row["recharge"] for row in site.robots.values())
    work = sum(operation.takes + 4 * longest + change + recharge for operation in site.operations)
    return ticks(max(operation.earliest for operation in site.operations) + work)


class Jobs:
    def __init__(self, site: Site) -> None:
        self.site = site
        self.model: Any = cp_model.CpModel()
        self.horizon = horizon(site)
        self.makespan = self.model.new_int_var(0, self.horizon, "")
        # For each operation: its start, whether it is at a place, and whether a robot fills a role.
        self.starts: list[Any] = []
        self.places: list[dict[str, Any]] = []
        self.roles: list[dict[Role, dict[str, Any]]] = []
        # The intervals in which each station and charger is used.
        self.resources: dict[str, list[Any]] = defaultdict(list)
        for operation in site.operations:
            self.add_time_and_place(operation)
            self.add_crew(operation)

    def add_time_and_place(self, operation: Operation) -> None:
        model, takes = self.model, ticks(operation.takes)
        latest = min(self.horizon, ticks(operation.deadline - operation.takes))
        start = model.new_int_var(ticks(operation.earliest), latest, "")
        model.add(self.makespan >= start + takes)
        for other in operation.before:
            model.add(start >= self.starts[other] + ticks(self.site.operations[other].takes))
        places = {place: model.new_bool_var("") for place in operation.places}
        model.add_exactly_one(places.values())
        if operation.is_at_station:
            for place, is_there in places.items():
                interval = model.new_optional_fixed_size_interval_var(start, takes, is_there, "")
                self.resources[f"station {place}"].append(interval)
        self.starts.append(start)
        self.places.append(places)

    def add_crew(self, operation: Operation) -> None:
        if operation.load < 0:
            # The operation before it is the loading.
            self.roles.append(self.roles[-1])
            return
        roles = {}
        for role, count in Counter(map(tuple, operation.crew)).items():
            roles[role] = {robot: self.model.new_bool_var("") for robot in role}
            self.model.add(sum(roles[role].values()) == count)
        self.roles.append(roles)

    def stops(self, solver: Any) -> list[Step]:
        stops = []
        for number, operation in enumerate(self.site.operations):
            chosen = {role: true_keys(solver, fills) for role, fills in self.roles[number].items()}
            crew = tuple(chosen[tuple(able)].pop() for able in operation.crew)
            (place,) = true_keys(solver, self.places[number])
            stops.append(Step(solver.value(self.starts[number]), 0, operation.action, crew, (operation.thing, place)))
        return stops


def true_keys(solver: Any, literals: dict[str, Any]) -> list[str]:
    return [key for key, literal in literals.items() if solver.value(literal)]
