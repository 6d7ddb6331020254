"""OR-Tools CP-SAT with one worker on the raw data. Its CPU time counts from when the model is built."""

import threading
import time
from collections import defaultdict
from itertools import permutations
from pathlib import Path

from instances import distances, read_demands, read_points, read_shop
from ortools.sat.python import cp_model

# CP-SAT computes with integers.
SCALE = 1000


def search(model: cp_model.CpModel, seconds: float) -> float | None:
    solver, done = cp_model.CpSolver(), threading.Event()
    solver.parameters.num_workers = 1
    end = time.process_time() + seconds

    def stop_in_time() -> None:
        # The solver's own limit is wall time, of which a busy host gives it only a share.
        while not done.wait(0.01):
            if time.process_time() >= end:
                solver.stop_search()

    threading.Thread(target=stop_in_time, daemon=True).start()
    status = solver.solve(model)
    done.set()
    return float(solver.objective_value) if status in (cp_model.OPTIMAL, cp_model.FEASIBLE) else None


def shop(file: Path, robots: int, seconds: float) -> float | None:
    jobs, model = read_shop(file), cp_model.CpModel()
    horizon = sum(max(length for _, length in operation) for job in jobs for operation in job)
    makespan = model.new_int_var(0, horizon, "")
    machines = defaultdict(list)
    for job in jobs:
        ready = model.new_constant(0)
        for operation in job:
            start, end = model.new_int_var(0, horizon, ""), model.new_int_var(0, horizon, "")
            model.add(start >= ready)
            chosen = [model.new_bool_var("") for _ in operation]
            model.add_exactly_one(chosen)
            model.add(end == start + sum(length * used for (_, length), used in zip(operation, chosen)))
            for (machine, length), used in zip(operation, chosen):
                machines[machine].append(model.new_optional_fixed_size_interval_var(start, length, used, ""))
            ready = end
        model.add(makespan >= ready)
    for intervals in machines.values():
        model.add_no_overlap(intervals)
    model.minimize(makespan)
    return search(model, seconds)


def routes(model: cp_model.CpModel, places: int) -> dict[tuple[int, int], cp_model.IntVar]:
    """The arcs of routes from place 0 that visit every other place once."""
    arcs = {(a, b): model.new_bool_var("") for a, b in permutations(range(places), 2)}
    model.add_multiple_circuit([(a, b, used) for (a, b), used in arcs.items()])
    return arcs


def mtsp(file: Path, robots: int, seconds: float) -> float | None:
    table = [[round(length * SCALE) for length in row] for row in distances(read_points(file), 3)]
    model, horizon = cp_model.CpModel(), 2 * sum(table[0])
    arcs = routes(model, len(table))
    model.add(sum(used for (a, _), used in arcs.items() if a == 0) <= robots)
    # The arrival at place 0 is the return of the last robot.
    arrival = [model.new_int_var(length, horizon, "") for length in table[0]]
    for (a, b), used in arcs.items():
        if a:
            model.add(arrival[b] >= arrival[a] + table[a][b]).only_enforce_if(used)
    model.add(robots * arrival[0] >= sum(table[a][b] * used for (a, b), used in arcs.items()))
    model.minimize(arrival[0])
    longest = search(model, seconds)
    return longest and longest / SCALE


def cvrp(file: Path, robots: int, seconds: float) -> float | None:
    table, (capacity, demands) = distances(read_points(file), 0), read_demands(file)
    model = cp_model.CpModel()
    arcs = routes(model, len(table))
    load = [model.new_int_var(demand, capacity, "") for demand in demands]
    for (a, b), used in arcs.items():
        if a and b:
            model.add(load[b] >= load[a] + demands[b]).only_enforce_if(used)
    model.minimize(sum(round(table[a][b]) * used for (a, b), used in arcs.items()))
    return search(model, seconds)


FAMILIES = {"mtsp": mtsp, "mtsp-arrive": mtsp, "cvrp": cvrp, "jobshop": shop, "taillard": shop, "fjsp": shop}
