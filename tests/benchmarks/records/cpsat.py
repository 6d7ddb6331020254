"""OR-Tools CP-SAT with two workers on a site. Its CPU time counts from when the model is built."""

import threading
import time
from typing import Any

from ortools.sat.python import cp_model
from program import Invalid

from records.checker import check_stops
from records.cpsat_jobs import Jobs
from records.cpsat_routes import Route
from records.rules import Site
from records.solving import Solved

# With more operations, the linear relaxation proves nothing in time and only slows the search.
PROVABLE = 25


def solver_for(site: Site) -> Any:
    solver = cp_model.CpSolver()
    solver.parameters.num_workers = 2
    solver.parameters.cp_model_probing_level = 0
    solver.parameters.max_presolve_iterations = 1
    if len(site.operations) > PROVABLE:
        solver.parameters.linearization_level = 0
        solver.parameters.symmetry_level = 0
        solver.parameters.subsolvers.append("quick_restart_no_lp")
    return solver


def search(solver: Any, model: Any, seconds: float) -> tuple[Any, float]:
    """The status and the CPU time."""
    done, began = threading.Event(), time.process_time()

    def stop_in_time() -> None:
        # The solver's own limit is wall time, of which a busy host gives it only a share.
        while not done.wait(0.05):
            if time.process_time() >= began + seconds:
                solver.stop_search()

    threading.Thread(target=stop_in_time, daemon=True).start()
    status = solver.solve(model)
    done.set()
    return status, time.process_time() - began


def solve(site: Site, seconds: float) -> Solved:
    jobs = Jobs(site)
    routes = [Route(jobs, robot) for robot in site.robots]
    for intervals in jobs.resources.values():
        jobs.model.add_no_overlap(intervals)
    jobs.model.minimize(jobs.makespan)
    solver = solver_for(site)
    status, cpu_s = search(solver, jobs.model, seconds)
    if status not in (cp_model.OPTIMAL, cp_model.FEASIBLE):
        raise Invalid(f"{solver.status_name(status)} after {cpu_s:.0f} CPU s")
    stops = jobs.stops(solver)
    for route in routes:
        stops += route.stops(solver)
    return Solved(check_stops(site, stops), "CP-SAT, optimal" if status == cp_model.OPTIMAL else "CP-SAT", cpu_s)
