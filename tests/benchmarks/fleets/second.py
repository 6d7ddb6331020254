"""The second encoding of each family, with the same optimum up to the 0.001 between dependent happenings.

The robot never comes first, facts say what is occupied, busy or closed, and loads are remaining room, slots or counters.
"""

from itertools import permutations
from pathlib import Path

from first import SLACK
from instances import (
    Operation,
    Point,
    Site,
    distances,
    read_demands,
    read_points,
    read_shop,
    read_stops,
)
from world import World, domain, names


def tours(family: str, points: list[Point], robots: int, digits: int) -> World:
    objects = {"rover": names("rover-", robots), "site": names("site-", len(points))}
    world = World(domain(f"{family}-second"), objects)
    table = distances(points, digits)
    for b, a in permutations(range(len(points)), 2):
        world.init.append(f"(road site-{b} site-{a}) (= (minutes site-{b} site-{a}) {max(table[a][b], 0.001)})")
    at_base = [f"(hosts site-0 {rover})" for rover in objects["rover"]]
    world.init += at_base
    world.goal += at_base
    return world


def add_orders(world: World, capacity: int, orders: list[tuple[int, int, int]]) -> None:
    """Orders, each with its origin, destination and volume."""
    world.objects["order"] = names("order-", len(orders))
    world.metric = "(total-cost)"
    world.init.append("(= (total-cost) 0)")
    world.init += [f"(= (room {rover}) {capacity})" for rover in world.objects["rover"]]
    for order, (origin, to, volume) in zip(world.objects["order"], orders):
        world.init.append(f"(stocks site-{origin} {order}) (wants site-{to} {order})")
        world.init.append(f"(= (volume {order}) {volume})")
        world.goal.insert(0, f"(served {order})")


def mtsp(file: Path, robots: int, family: str) -> World:
    world = tours(family, read_points(file), robots, digits=3)
    for site in world.objects["site"][1:]:
        world.init.append(f"(pending {site})")
        world.goal.insert(0, f"(not (pending {site}))")
    return world


def cvrp(file: Path, robots: int) -> World:
    world = tours("cvrp", read_points(file), robots, digits=0)
    capacity, demands = read_demands(file)
    add_orders(world, capacity, [(0, to, volume) for to, volume in enumerate(demands) if to])
    return world


def pdptw(file: Path, robots: int) -> World:
    capacity, stops = read_stops(file)
    world = tours("pdptw", [stop.point for stop in stops], robots, digits=3)
    add_orders(world, capacity, [(at, s.delivery, s.demand) for at, s in enumerate(stops) if s.delivery])
    world.init.append(f"(at {stops[0].closes + SLACK} (curfew))")
    for site, stop in zip(world.objects["site"][1:], stops[1:]):
        if stop.opens:
            world.init.append(f"(closed {site}) (at {stop.opens} (not (closed {site})))")
        world.init.append(f"(at {stop.closes + SLACK} (closed {site}))")
        world.init.append(f"(= (handling {site}) {max(stop.service, 0.001)})")
    return world


def add_operations(world: World, jobs: list[list[Operation]]) -> list[tuple[str, int, Operation]]:
    """Chains of operations, which all follow `kick-off`. Gives each one's name, job and machines."""
    operations = []
    world.init.append("(begun kick-off) (finished kick-off)")
    for number, job in enumerate(jobs):
        before = "kick-off"
        for name, operation in zip(names(f"op-{number}-", len(job)), job):
            world.init.append(f"(follows {name} {before})")
            world.goal.append(f"(finished {name})")
            operations.append((name, number, operation))
            before = name
    world.objects["operation"] = ["kick-off", *(name for name, _, _ in operations)]
    return operations


def job_shop(file: Path, robots: int) -> World:
    jobs = read_shop(file)
    objects = {"cart": names("cart-", robots), "machine": names("machine-", len(jobs[0]))}
    world = World(domain("jobshop-second"), objects)
    for name, job, [(machine, time)] in add_operations(world, jobs):
        world.init.append(f"(belongs-to {name} cart-{job}) (runs-on {name} machine-{machine})")
        world.init.append(f"(= (minutes {name}) {time})")
    return world


def flexible_shop(file: Path, robots: int) -> World:
    world = World(domain("fjsp-second"), {"arm": names("arm-", robots)})
    for name, _, operation in add_operations(world, read_shop(file)):
        world.init += [f"(suits {name} arm-{a}) (= (minutes {name} arm-{a}) {time})" for a, time in operation]
    return world


def graph(family: str, site: Site, exclusive: bool) -> World:
    objects = {"shuttle": names("shuttle-", len(site.starts)), "node": site.places[::-1]}
    world = World(domain(f"{family}-second"), objects)
    world.init += [f"(hosts {at} shuttle-{v})" for v, at in enumerate(site.starts)]
    world.init += [f"(occupied {at})" for at in site.starts if exclusive]
    world.init += [f"(lane {b} {a})" for a, b in reversed(site.edges)]
    return world


def paths(site: Site) -> World:
    world = graph("mapf", site, exclusive=True)
    world.goal += [f"(hosts {goal} shuttle-{v})" for v, (_, goal) in enumerate(site.trips)]
    return world


def deliveries(site: Site, exclusive: bool) -> World:
    world = graph("mapd" if exclusive else "large", site, exclusive)
    shuttles = world.objects["shuttle"]
    if exclusive:
        world.objects["slot"] = [f"tray-of-{shuttle}" for shuttle in shuttles]
        world.init += [f"(mounted tray-of-{shuttle} {shuttle})" for shuttle in shuttles]
    else:
        world.objects["level"] = ["none", "one"]
        world.init += ["(above one none)", *(f"(fill none {shuttle})" for shuttle in shuttles)]
    world.objects["bin"] = names("bin-", len(site.trips))
    world.init += [f"(stores {origin} bin-{b})" for b, (origin, _) in enumerate(site.trips)]
    world.goal += [f"(stores {to} bin-{b})" for b, (_, to) in enumerate(site.trips)]
    return world
