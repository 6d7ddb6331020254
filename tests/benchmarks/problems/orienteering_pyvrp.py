"""Team orienteering with time windows as site files, beside the best known rewards and PyVRP.

PyVRP gets twice the CPU time that lamma has just taken for the instance. A ROW is INSTANCE-ROBOTS from the table, or
INSTANCE-ROBOTS=BEST for another. The exit code is 1 if a row has no valid plan.
"""

import sys
from itertools import product
from pathlib import Path

from peer_pyvrp import search
from program import Invalid
from pyvrp import Model

from problems import measuring, orienteering
from problems.measuring import Score
from problems.orienteering import Instance

# From tables A1 to A8 of Karabulut and Tasgetiren 2020, doi:10.1016/j.cie.2019.106109. Runs of this script have
# improved on their 1585 for pr04 (lamma) and 1134 for pr10 (PyVRP).
BEST = {
    "c106-1": 340,
    "c205-2": 1470,
    "r106-3": 729,
    "r206-2": 1450,
    "rc105-1": 244,
    "rc207-2": 1599,
    "pr01-3": 622,
    "pr04-4": 1592,
    "pr07-1": 298,
    "pr10-2": 1137,
}
# PyVRP minimises the distance plus the prizes that it leaves. This prize for a reward of 1 was the best of six, from 100
# to 1,000,000, on four other instances.
PRIZE = 300_000


def pyvrp_routes(instance: Instance, seconds: float) -> list[list[int]]:
    model, depot = Model(), instance.stops[0]
    # It takes the distances from the edges alone.
    locations = [model.add_location(0, 0) for _ in instance.stops]
    for a, b in product(range(len(locations)), repeat=2):
        model.add_edge(locations[a], locations[b], instance.distances[a][b], duration=instance.distances[a][b])
    model.add_depot(locations[0])
    for location, stop in zip(locations[1:], instance.stops[1:], strict=True):
        prize = PRIZE * stop.reward
        model.add_client(location, service_duration=stop.takes, tw_early=stop.opens, tw_late=stop.closes, prize=prize, required=False)
    model.add_vehicle_type(instance.robots, tw_early=depot.opens, tw_late=depot.closes)
    solution = search(model, seconds)
    if solution is None:
        raise Invalid("PyVRP has found no feasible routes")
    return [[visit.idx + 1 for visit in route if visit.is_client()] for route in solution.routes()]


def main() -> int:
    parser = measuring.parser_for(__doc__)
    parser.add_argument("data", type=Path, metavar="DIR", help="the instances, as INSTANCE.txt")
    parser.add_argument("rows", nargs="*", metavar="ROW")
    args = parser.parse_intermixed_args()
    best = measuring.best_values(args.rows, BEST)
    if measuring.is_skipped(args.data):
        return 0

    def score(name: str) -> Score:
        stem, _, robots = name.rpartition("-")
        instance = orienteering.read(args.data / f"{stem}.txt", int(robots))
        plan = measuring.plan(name, orienteering.site_of(instance), args)
        ours = orienteering.reward(instance, orienteering.routes_of(plan.steps))
        theirs = orienteering.reward(instance, pyvrp_routes(instance, 2 * plan.cpu_s))
        return Score(best[name], ours, plan.cpu_s, {"PyVRP": theirs})

    return measuring.report("reward", list(best), score, ["PyVRP"])


if __name__ == "__main__":
    sys.exit(main())
