"""The part of CP-SAT's model that is one robot's circuit. A way may lead past a rack, to change the tool."""

from dataclasses import dataclass
from itertools import permutations
from typing import Any

from greedy import Table

from records.checker import Step
from records.cpsat_jobs import Jobs, ticks
from records.rules import FAR, Operation

# How often a robot may use each charger.
RECHARGES = 2


@dataclass
class Node:
    """The robot's start, an operation at one of its places, or a recharge."""

    place: str
    start: Any = 0
    takes: int = 0
    is_visited: Any = True
    operation: Operation | None = None
    # The robot's state after the visit. Tools are numbered from 1.
    tool: Any = 0
    load: Any = 0
    range_left: Any = 0


class Route:
    def __init__(self, jobs: Jobs, robot: str) -> None:
        self.jobs, self.site, self.model = jobs, jobs.site, jobs.model
        self.robot, self.kind = robot, jobs.site.robots[robot]
        self.home = Node(self.kind["at"], range_left=ticks(self.kind["range"]))
        self.visits: list[Node] = []
        self.drains = self.kind["range"] < FAR
        self.add_operations()
        if self.drains:
            self.add_recharges()
        operations = [node.operation for node in self.visits if node.operation]
        self.tools = sorted({operation.tool for operation in operations if operation.tool})
        self.carries = any(operation.load for operation in operations)
        for node in self.visits:
            self.add_state(node)
        # The terms of the time in which the robot is not waiting.
        self.busy: list[Any] = [node.takes * node.is_visited for node in self.visits]
        # Each way past a rack: the tool, the node that it leaves, and whether it is taken.
        self.changes: list[tuple[str, Node, Any]] = []
        self.add_circuit()
        self.add_redundant_rules()

    def add_operations(self) -> None:
        model = self.model
        for number, operation in enumerate(self.site.operations):
            seats = [fills[self.robot] for fills in self.jobs.roles[number].values() if self.robot in fills]
            if not seats:
                continue
            start, takes = self.jobs.starts[number], ticks(operation.takes)
            nodes = [Node(place, start, takes, model.new_bool_var(""), operation) for place in operation.places]
            model.add(sum(node.is_visited for node in nodes) == sum(seats))
            for node in nodes:
                model.add_implication(node.is_visited, self.jobs.places[number][node.place])
            self.visits += nodes

    def add_recharges(self) -> None:
        model, takes = self.model, ticks(self.kind["recharge"])
        for place in self.site.chargers:
            for repeat in range(RECHARGES):
                node = Node(place, model.new_int_var(0, self.jobs.horizon, ""), takes, model.new_bool_var(""))
                self.jobs.resources[f"charger {place}"].append(self.interval(node))
                if repeat:
                    model.add_implication(node.is_visited, self.visits[-1].is_visited)
                    model.add(node.start >= self.visits[-1].start)
                self.visits.append(node)

    def interval(self, node: Node) -> Any:
        return self.model.new_optional_fixed_size_interval_var(node.start, node.takes, node.is_visited, "")

    def add_state(self, node: Node) -> None:
        if node.operation and node.operation.tool:
            node.tool = 1 + self.tools.index(node.operation.tool)
        elif self.tools:
            node.tool = self.model.new_int_var(0, len(self.tools), "")
        if self.carries:
            node.load = self.model.new_int_var(0, ticks(self.kind["payload"]), "")
        node.range_left = self.home.range_left
        if self.drains and node.operation:
            node.range_left = self.model.new_int_var(0, self.home.range_left, "")

    def add_circuit(self) -> None:
        is_idle, place = self.model.new_bool_var(""), self.home.place
        to_end = self.metres(place, self.kind.get("end", place))
        self.busy.append(ticks(to_end / self.kind["speed"]) * is_idle)
        arcs = [(0, 0, is_idle)]
        for number, node in enumerate(self.visits, 1):
            arcs.append((number, number, ~node.is_visited))
            # An idle robot's circuit leaves out only its start, and could still join the other nodes.
            self.model.add_implication(is_idle, ~node.is_visited)
        for (i, first), (j, second) in permutations(enumerate([self.home, *self.visits]), 2):
            if second is self.home:
                arcs.append((i, j, self.add_last_way(first)))
            elif self.may_follow(first.operation, second.operation):
                for tool in [None, *self.tools]:
                    if self.may_change(first, second, tool):
                        arcs.append((i, j, self.add_way(first, second, tool)))
        self.model.add_circuit(arcs)

    def may_follow(self, first: Operation | None, second: Operation | None) -> bool:
        if not first or not second:
            return True
        if first is second or any(self.site.operations[other] is second for other in first.before):
            return False
        return first.earliest + first.takes + second.takes <= second.deadline

    def tool_after(self, first: Node, tool: str | None) -> Any:
        return 1 + self.tools.index(tool) if tool else first.tool

    def may_change(self, first: Node, second: Node, tool: str | None) -> bool:
        """False if the tools that are known already make this way useless or impossible."""
        after = self.tool_after(first, tool)
        if tool and isinstance(first.tool, int) and first.tool == after:
            return False
        if isinstance(after, int) and isinstance(second.tool, int):
            return after == second.tool
        return True

    def add_way(self, first: Node, second: Node, tool: str | None) -> Any:
        rack: Table = self.site.tools[tool] if tool else {"at": first.place, "takes": 0}
        metres = self.metres(first.place, rack["at"]) + self.metres(rack["at"], second.place)
        takes = ticks(metres / self.kind["speed"] + rack["takes"])
        rules = [second.start >= first.start + first.takes + takes]
        if self.tools:
            rules.append(second.tool == self.tool_after(first, tool))
        if self.carries:
            rules.append(second.load == first.load + ticks(second.operation.load if second.operation else 0))
        if self.drains:
            on_arrival = second.range_left if second.operation else 0
            rules.append(on_arrival <= first.range_left - ticks(metres))
        is_taken = self.choice(rules, takes)
        if tool:
            self.changes.append((tool, first, is_taken))
        return is_taken

    def add_last_way(self, last: Node) -> Any:
        metres = self.metres(last.place, self.kind.get("end", last.place))
        takes = ticks(metres / self.kind["speed"])
        rules = [self.jobs.makespan >= last.start + last.takes + takes]
        if self.carries:
            rules.append(last.load == 0)
        if self.drains:
            rules.append(last.range_left >= ticks(metres))
        return self.choice(rules, takes)

    def choice(self, rules: list[Any], takes: int) -> Any:
        """A literal that enforces the rules of a way."""
        is_taken = self.model.new_bool_var("")
        for rule in rules:
            if rule is not True:
                self.model.add(rule).only_enforce_if(is_taken)
        self.busy.append(takes * is_taken)
        return is_taken

    def add_redundant_rules(self) -> None:
        """They follow from the circuit, and give the solver its lower bounds."""
        self.model.add(sum(self.busy) <= self.jobs.makespan)
        self.model.add_no_overlap([self.interval(node) for node in self.visits])

    def metres(self, a: str, b: str) -> float:
        return self.site.way(self.robot, a, b).metres

    def stops(self, solver: Any) -> list[Step]:
        """The recharges and the changes of tools."""
        stops, crew = [], (self.robot,)
        for node in self.visits:
            if not node.operation and solver.value(node.is_visited):
                stops.append(Step(solver.value(node.start), 0, "recharge", crew, (node.place,)))
        for tool, node, is_taken in self.changes:
            if solver.value(is_taken):
                start = solver.value(node.start + node.takes)
                stops.append(Step(start, 0, "change-tool", crew, (tool, self.site.tools[tool]["at"])))
        return stops
