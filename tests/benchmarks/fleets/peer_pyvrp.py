"""PyVRP on the raw data. Its CPU time counts from when the model is built."""

import time
from itertools import product
from pathlib import Path

from instances import Point, distances, read_demands, read_points, read_stops
from pyvrp import Model, Solution

# PyVRP computes with integers.
SCALE = 1000
BISECTIONS = 8
OVERTIME_COST = 20


def network(points: list[Point], digits: int) -> Model:
    model = Model()
    locations = [model.add_location(x, y) for x, y in points]
    table = distances(points, digits)
    for a, b in product(range(len(points)), repeat=2):
        length = round(table[a][b] * SCALE)
        model.add_edge(locations[a], locations[b], length, duration=length)
    model.add_depot(locations[0])
    return model


def search(model: Model, seconds: float) -> Solution | None:
    end = time.process_time() + seconds
    best: Solution = model.solve(lambda best_cost: time.process_time() >= end, collect_stats=False, display=False).best
    return best if best.is_feasible() else None


def mtsp(file: Path, robots: int, seconds: float) -> float | None:
    """PyVRP has no min-max objective, so this bisects the length beyond which a tour pays for overtime."""
    points = read_points(file)
    low = limit = round(2 * max(distances(points, 3)[0]) * SCALE)
    found: list[int] = []
    for _ in range(BISECTIONS):
        model = network(points, digits=3)
        for location in model.locations[1:]:
            model.add_client(location)
        model.add_vehicle_type(robots, shift_duration=limit, max_overtime=1 << 40, unit_overtime_cost=OVERTIME_COST)
        if solution := search(model, seconds / BISECTIONS):
            found.append(max(route.distance() for route in solution.routes()))
            if found[-1] > limit:
                low = limit
            limit = (low + min(found)) // 2
    return min(found) / SCALE if found else None


def cvrp(file: Path, robots: int, seconds: float) -> float | None:
    """A robot may reload, so the number of routes is free."""
    capacity, demands = read_demands(file)
    model = network(read_points(file), digits=0)
    for location, demand in zip(model.locations[1:], demands[1:]):
        model.add_client(location, delivery=demand * SCALE)
    model.add_vehicle_type(len(demands), capacity * SCALE)
    solution = search(model, seconds)
    return solution.distance() / SCALE if solution else None


def pdptw(file: Path, robots: int, seconds: float) -> float | None:
    capacity, stops = read_stops(file)
    model = network([stop.point for stop in stops], digits=3)
    for location, pickup in zip(model.locations, stops):
        if pickup.delivery:
            delivery = stops[pickup.delivery]
            model.add_shipment(
                location,
                model.locations[pickup.delivery],
                pickup_tw_early=pickup.opens * SCALE,
                pickup_tw_late=pickup.closes * SCALE,
                pickup_service_duration=pickup.service * SCALE,
                delivery_tw_early=delivery.opens * SCALE,
                delivery_tw_late=delivery.closes * SCALE,
                delivery_service_duration=delivery.service * SCALE,
                amount=pickup.demand * SCALE,
            )
    model.add_vehicle_type(robots, capacity * SCALE, tw_late=stops[0].closes * SCALE)
    solution = search(model, seconds)
    return solution.distance() / SCALE if solution else None


FAMILIES = {"mtsp": mtsp, "mtsp-arrive": mtsp, "cvrp": cvrp, "cvrp-x": cvrp, "pdptw": pdptw}
