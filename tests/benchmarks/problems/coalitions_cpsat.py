"""Missions in which robots must cover several skills, beside the optimum that CP-SAT proves.

A row is named by its seed. The exit code is 1 if a row has no valid plan, or no proved optimum.
"""

import sys
import time
from itertools import permutations
from typing import Any

from ortools.sat.python import cp_model
from records.checker import need

from problems import coalitions, measuring
from problems.coalitions import Mission, centimetres
from problems.measuring import Score

# In hundredths of a second, as all times of the model are. The tasks fit into it one after another.
HORIZON = 1_000_000
# Counted as CP-SAT's deterministic time, so a proof does not depend on the host.
WORK_LIMIT = 120
# A way through another place may be shorter by the rounding of its distances.
SHORTCUTS = 0.1


def add_route(model: Any, mission: Mission, starts: list[Any], makespan: Any) -> list[Any]:
    """Returns whether one robot takes part in each task."""
    tasks, depot = mission.tasks, len(mission.tasks)
    joins = [model.new_bool_var("") for _ in tasks]
    arcs = [(depot, depot, model.new_bool_var(""))]
    for n in range(depot):
        arcs += [(n, n, ~joins[n]), (depot, n, model.new_bool_var("")), (n, depot, model.new_bool_var(""))]
        model.add_implication(joins[n], ~arcs[0][2])
    ways = {(a, b): centimetres(tasks[a].point, tasks[b].point) for a, b in permutations(range(depot), 2)}
    for (a, b), way in ways.items():
        arcs.append((a, b, model.new_bool_var("")))
        model.add(starts[b] >= starts[a] + 100 * tasks[a].takes + way).only_enforce_if(arcs[-1][2])
    model.add_circuit(arcs)
    # The rest is implied, and shortens the proof.
    spans = [model.new_optional_fixed_size_interval_var(starts[n], 100 * tasks[n].takes, joins[n], "") for n in range(depot)]
    model.add_no_overlap(spans)
    origins, goals = ([*(task.point for task in tasks), point] for point in (mission.start, mission.end))
    travel = sum(centimetres(origins[a], goals[b]) * arc for a, b, arc in arcs)
    model.add(makespan >= travel + sum(100 * task.takes * joins[n] for n, task in enumerate(tasks)))
    return joins


def optimum(mission: Mission) -> float:
    model = cp_model.CpModel()
    makespan = model.new_int_var(0, HORIZON, "")
    starts = [model.new_int_var(centimetres(mission.start, task.point), HORIZON, "") for task in mission.tasks]
    routes = [add_route(model, mission, starts, makespan) for _ in mission.robots]
    for n, task in enumerate(mission.tasks):
        model.add(makespan >= starts[n] + 100 * task.takes + centimetres(task.point, mission.end))
        for first in task.after:
            model.add(starts[n] >= starts[first] + 100 * mission.tasks[first].takes)
        for skill in task.needs:
            model.add_bool_or([joins[n] for joins, own in zip(routes, mission.robots, strict=True) if skill in own])
    model.minimize(makespan)
    solver = cp_model.CpSolver()
    solver.parameters.num_workers = 1
    solver.parameters.max_deterministic_time = WORK_LIMIT
    need(solver.solve(model) == cp_model.OPTIMAL, "CP-SAT has proved no optimum")
    return float(solver.value(makespan)) / 100


def main() -> int:
    parser = measuring.parser_for(__doc__)
    parser.add_argument("seeds", nargs="*", type=int, default=range(10), metavar="SEED", help="[default: 0 to 9]")
    args = parser.parse_intermixed_args()

    def score(name: str) -> Score:
        mission = coalitions.draw(int(name))
        plan = measuring.plan(name, coalitions.site_of(mission), args)
        makespan = coalitions.makespan(mission, plan.steps)
        began = time.process_time()
        best = optimum(mission)
        print(f"seed {name}: proved in {time.process_time() - began:.1f} CPU s", file=sys.stderr)
        need(makespan > best - SHORTCUTS, f"the makespan {makespan:g} is below the optimum {best:g}")
        return Score(best, makespan, plan.cpu_s)

    return measuring.report("makespan", list(map(str, args.seeds)), score)


if __name__ == "__main__":
    sys.exit(main())
