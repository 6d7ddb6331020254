"""The first encoding of each family: the robot comes first, and facts say what is free or open."""

from itertools import permutations
from pathlib import Path

from instances import (
    Point,
    Site,
    distances,
    read_demands,
    read_points,
    read_shop,
    read_stops,
)
from world import World, domain, names

# Dependent happenings are 0.001 apart, so a window stays open a little longer than its file says.
SLACK = 0.1


def tours(family: str, points: list[Point], robots: int, digits: int) -> World:
    """Robots that start and end at the first point, and can drive between any two."""
    world = World(domain(f"{family}-first"), {"robot": names("r", robots), "place": names("p", len(points))})
    table = distances(points, digits)
    for a, b in permutations(range(len(points)), 2):
        world.init.append(f"(= (distance p{a} p{b}) {max(table[a][b], 0.001)})")
    at_base = [f"(robot-at {robot} p0)" for robot in world.objects["robot"]]
    world.init += at_base
    world.goal += at_base
    return world


def add_parcels(world: World, capacity: int, parcels: list[tuple[int, int, int]]) -> None:
    """Parcels, each with its origin, address and weight, and total distance as the metric."""
    world.objects["parcel"] = [f"x{to}" for _, to, _ in parcels]
    world.metric = "(total-distance)"
    world.init.append("(= (total-distance) 0)")
    world.init += [f"(= (load {r}) 0) (= (capacity {r}) {capacity})" for r in world.objects["robot"]]
    for origin, to, weight in parcels:
        world.init.append(f"(parcel-at x{to} p{origin}) (address x{to} p{to}) (= (weight x{to}) {weight})")
        world.goal.append(f"(parcel-at x{to} p{to})")


def mtsp(file: Path, robots: int, family: str) -> World:
    world = tours(family, read_points(file), robots, digits=3)
    world.goal += [f"(inspected {place})" for place in world.objects["place"][1:]]
    return world


def cvrp(file: Path, robots: int) -> World:
    world = tours("cvrp", read_points(file), robots, digits=0)
    capacity, demands = read_demands(file)
    add_parcels(world, capacity, [(0, to, weight) for to, weight in enumerate(demands) if to])
    return world


def pdptw(file: Path, robots: int) -> World:
    capacity, stops = read_stops(file)
    world = tours("pdptw", [stop.point for stop in stops], robots, digits=3)
    add_parcels(world, capacity, [(at, s.delivery, s.demand) for at, s in enumerate(stops) if s.delivery])
    world.init.append(f"(shift) (at {stops[0].closes + SLACK} (not (shift)))")
    for at, stop in enumerate(stops[1:], 1):
        opens = f"(at {stop.opens} (open p{at}))" if stop.opens else f"(open p{at})"
        closes = f"(at {stop.closes + SLACK} (not (open p{at})))"
        world.init.append(f"{opens} {closes} (= (service p{at}) {max(stop.service, 0.001)})")
    return world


def add_stages(world: World, count: int) -> None:
    world.objects["stage"] = names("s", count + 1)
    world.init += [f"(next s{stage} s{stage + 1})" for stage in range(count)]


def job_shop(file: Path, robots: int) -> World:
    jobs = read_shop(file)
    world = World(domain("jobshop-first"), {"robot": names("r", robots), "station": names("m", len(jobs[0]))})
    add_stages(world, len(jobs[0]))
    world.init += [f"(free {station})" for station in world.objects["station"]]
    for r, job in enumerate(jobs):
        world.init.append(f"(at-stage r{r} s0)")
        for s, [(m, time)] in enumerate(job):
            world.init.append(f"(needs r{r} s{s} m{m}) (= (work-time r{r} s{s}) {time})")
        world.goal.append(f"(at-stage r{r} s{len(job)})")
    return world


def flexible_shop(file: Path, robots: int) -> World:
    jobs = read_shop(file)
    world = World(domain("fjsp-first"), {"robot": names("r", robots), "part": names("x", len(jobs))})
    add_stages(world, max(map(len, jobs)))
    world.init += [f"(idle {robot})" for robot in world.objects["robot"]]
    for x, job in enumerate(jobs):
        world.init.append(f"(at-stage x{x} s0)")
        for s, operation in enumerate(job):
            world.init += [f"(can-do r{r} x{x} s{s}) (= (work-time r{r} x{x} s{s}) {t})" for r, t in operation]
        world.goal.append(f"(at-stage x{x} s{len(job)})")
    return world


def graph(family: str, site: Site, exclusive: bool) -> World:
    """Robots on a graph. If places are `exclusive`, each holds one robot."""
    objects = {"robot": names("r", len(site.starts)), "cell": site.places}
    world = World(domain(f"{family}-first"), objects, metric="")
    world.init += [f"(next {a} {b})" for a, b in site.edges]
    world.init += [f"(robot-at r{r} {at})" for r, at in enumerate(site.starts)]
    world.init += [f"(free {at})" for at in site.places if exclusive and at not in site.starts]
    return world


def paths(site: Site) -> World:
    world = graph("mapf", site, exclusive=True)
    world.goal += [f"(robot-at r{r} {goal})" for r, (_, goal) in enumerate(site.trips)]
    return world


def deliveries(site: Site, exclusive: bool) -> World:
    world = graph("mapd" if exclusive else "large", site, exclusive)
    world.objects["tote"] = names("t", len(site.trips))
    world.init += [f"(empty {robot})" for robot in world.objects["robot"]]
    world.init += [f"(tote-at t{t} {origin})" for t, (origin, _) in enumerate(site.trips)]
    world.goal += [f"(tote-at t{t} {to})" for t, (_, to) in enumerate(site.trips)]
    return world
