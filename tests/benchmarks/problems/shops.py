"""Brandimarte's flexible job shops as site files, beside the best known makespans.

A ROW is one of mk01 to mk10, or NAME=BEST for another file in the folder. The exit code is 1 if a row has no valid plan.
"""

import sys
from collections import defaultdict
from itertools import pairwise
from pathlib import Path

from combined.history import Step
from combined.rules import Table
from records.checker import need

from problems import measuring
from problems.measuring import ROUNDING, Score, number_in

# From `flexible-jobshop/README.md` in ScheduleOpt/benchmarks. All but the last are proved optima.
BEST = {"mk01": 40, "mk02": 26, "mk03": 204, "mk04": 60, "mk05": 172, "mk06": 57, "mk07": 139, "mk08": 523, "mk09": 307, "mk10": 192}

# For each part, its operations in order. An operation gives its time on each machine that can do it.
Shop = list[list[dict[int, int]]]


def read(file: Path) -> Shop:
    shop = []
    for line in file.read_text().strip().splitlines()[1:]:
        numbers = map(int, line.split())
        shop.append([{next(numbers): next(numbers) for _ in range(next(numbers))} for _ in range(next(numbers))])
    return shop


def face(part: int, position: int) -> str:
    return f"part{part}-face{position}"


def site_of(shop: Shop) -> Table:
    """Each machine is a robot of its own kind."""
    machines = sorted({machine for operations in shop for times in operations for machine in times})
    jobs: Table = {}
    for part, operations in enumerate(shop):
        for position, times in enumerate(operations):
            job = jobs[f"mill {face(part, position)}"] = {
                "at": "hall",
                "takes": {f"model{machine}": time for machine, time in times.items()},
                "by": [f"machine{machine}" for machine in times],
            }
            if position:
                job["after"] = f"mill {face(part, position - 1)}"
    return {
        "places": {"hall": [0, 0]},
        "kinds": {f"model{machine}": {"skills": ["mill"]} for machine in machines},
        "robots": {f"machine{machine}": {"kind": f"model{machine}", "at": "hall"} for machine in machines},
        "work": {},
        "jobs": jobs,
    }


def makespan(shop: Shop, steps: list[Step]) -> float:
    """Raises `Invalid` unless the steps are a schedule for the shop."""
    by_face = {step.args[0]: step for step in steps}
    need(len(steps) == sum(map(len, shop)), "the number of steps is not that of the operations")
    by_machine = defaultdict(list)
    for part, operations in enumerate(shop):
        ready = 0.0
        for position, times in enumerate(operations):
            need(face(part, position) in by_face, f"not done: {face(part, position)}")
            step = by_face[face(part, position)]
            machine = number_in(step.crew[0])
            need(machine in times, f"wrong machine: {step}")
            need(abs(step.end - step.start - times[machine]) < ROUNDING, f"wrong duration: {step}")
            need(step.start > ready - ROUNDING, f"out of order: {step}")
            by_machine[machine].append((step.start, step.end))
            ready = step.end
    for machine, spans in by_machine.items():
        for (_, end), (start, _) in pairwise(sorted(spans)):
            need(start > end - ROUNDING, f"two steps on machine {machine} at {start:g}")
    return max(step.end for step in steps)


def main() -> int:
    parser = measuring.parser_for(__doc__)
    parser.add_argument("data", type=Path, metavar="DIR", help="the instances, as NAME.txt")
    parser.add_argument("rows", nargs="*", metavar="ROW")
    args = parser.parse_intermixed_args()
    best = measuring.best_values(args.rows, BEST)
    if measuring.is_skipped(args.data):
        return 0

    def score(name: str) -> Score:
        shop = read(args.data / f"{name}.txt")
        plan = measuring.plan(name, site_of(shop), args)
        return Score(best[name], makespan(shop, plan.steps), plan.cpu_s)

    return measuring.report("makespan", list(best), score)


if __name__ == "__main__":
    sys.exit(main())
