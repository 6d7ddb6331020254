"""A sequential single-item auction (Tovey, Lagoudakis, Jain and Koenig, 2005).

Each round sells one job, for the lowest bid of any robot on any job. A robot inserts the job into its route where that
costs least. Under MiniSum it bids what the route gets longer by, and under MiniMax the length of the whole route.
Each robot keeps to its route, which ignores time windows.

lamma run --world site --allocator "command:python3 ssi_allocator.py minimax"
"""

import math
import sys
from functools import partial

from lamma import Job, Situation, serve_allocator


def insertion(situation: Situation, robot: str, route: list[Job], job: Job, first: int) -> tuple[float, int]:
    """The least time that the job adds to the route from the position `first` on, and its position then."""
    time, best = partial(situation.duration, robot), (math.inf, len(route))
    for position in range(first, len(route) + 1):
        before = route[position - 1] if position else None
        added = time(job, before)
        if position < len(route):
            added += time(route[position], job) - time(route[position], before)
        best = min(best, (added, position))
    return best


def allocate(rule: str, robots: list[str], jobs: list[Job], situation: Situation) -> dict[str, list[Job]]:
    # Loads that are on board are delivered first.
    routes = {robot: [job for job in jobs if job.carried and robot in job.bids] for robot in robots}
    fixed = {robot: len(route) for robot, route in routes.items()}
    lengths = {robot: sum(map(partial(situation.duration, robot), route, [None, *route])) for robot, route in routes.items()}

    def offer(job: Job, robot: str) -> tuple[float, int]:
        return insertion(situation, robot, routes[robot], job, fixed[robot])

    offers = {(job, robot): offer(job, robot) for job in jobs for robot in job.bids if job not in routes[robot]}

    def rank(pair: tuple[Job, str]) -> tuple[bool, float]:
        # A job with one bidder is that robot's before the auction begins.
        job, robot = pair
        return len(job.bids) > 1, offers[pair][0] + (lengths[robot] if rule == "minimax" else 0)

    while offers:
        sold, winner = min(offers, key=rank)
        added, position = offers[sold, winner]
        routes[winner].insert(position, sold)
        lengths[winner] += added
        for job, robot in list(offers):
            if job is sold:
                del offers[job, robot]
            elif robot == winner:
                offers[job, robot] = offer(job, robot)
    return routes


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1].lower() not in ("minisum", "minimax"):
        sys.exit("name the bidding rule: minisum or minimax")
    serve_allocator(partial(allocate, sys.argv[1].lower()), ordered=True)
