"""Parcels that arrive over time: lamma's mean service time beside three simple rules on the same arrivals.

Couriers carry one parcel at a time between 15 places, on direct roads without traffic. The load is the share of the
time that they would work if each drove to a random parcel. The rules never reassign a parcel:

- first come: a free courier takes the oldest parcel;
- nearest: the closest pair of a free courier and a waiting parcel is matched;
- earliest: a parcel is queued at once with the courier that can deliver it first.
"""

import argparse
import statistics
import tempfile
from pathlib import Path

import program
from arrivals import serve
from markdown import Table
from parcels import HANDLING, Site, random_site, write_world

PARCELS_PER_ROBOT = 8
RULES = ("first come", "nearest", "earliest")


def service_time_under(rule: str, site: Site, arrivals: dict[str, float]) -> float:
    place, free = dict(site.starts), dict.fromkeys(site.starts, 0.0)
    waiting = sorted(site.parcels, key=arrivals.__getitem__)
    total = now = 0.0
    while waiting:
        parcel = waiting[0]
        if rule == "earliest":
            ends = {it: max(free[it], arrivals[parcel]) + site.duration(place[it], parcel) for it in free}
            robot = min(ends, key=ends.__getitem__)
            now = max(free[robot], arrivals[parcel])
        else:
            now = max(now, min(free.values()), arrivals[parcel])
            known = [parcel] if rule == "first come" else [it for it in waiting if arrivals[it] <= now]
            ways = {(r, x): site.far[place[r], site.parcels[x][0]] for r in free if free[r] <= now for x in known}
            robot, parcel = min(ways, key=ways.__getitem__)
        free[robot], place[robot] = now + site.duration(place[robot], parcel), site.parcels[parcel][1]
        total += free[robot] - arrivals[parcel]
        waiting.remove(parcel)
    return total / len(site.parcels)


def ratio_to_best_rule(lamma: program.Lamma, load: float, robots: int, seed: int) -> float:
    site = random_site(robots, robots * PARCELS_PER_ROBOT, seed)
    rate = load * robots / (2 * statistics.mean(site.far.values()) + HANDLING)
    with tempfile.TemporaryDirectory() as folder:
        write_world(site, Path(folder))
        served = serve(lamma, Path(folder), f"poisson {rate:.5f}", seed)
    return served.service_time / min(service_time_under(rule, site, served.arrivals) for rule in RULES)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    program.add_option(parser)
    parser.add_argument("--robots", type=int, nargs="+", default=[2, 6, 20])
    parser.add_argument("--loads", type=float, nargs="+", default=[0.4, 0.9, 1.5])
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2, 3, 4, 5])
    args = parser.parse_args()
    lamma, rows = program.find(args.lamma), []
    for load in args.loads:
        ratios = [[ratio_to_best_rule(lamma, load, size, seed) for seed in args.seeds] for size in args.robots]
        everything = [ratio for own in ratios for ratio in own]
        means = [statistics.geometric_mean(own) for own in (*ratios, everything)]
        rows.append([f"{load:g}", *(f"{it:.3f}" for it in (*means, max(everything)))])
    print("Service time ÷ that of the best rule in the same run, as geometric means.\n")
    print(Table(["load", *(f"{size} robots" for size in args.robots), "all", "worst run"], rows))


if __name__ == "__main__":
    main()
