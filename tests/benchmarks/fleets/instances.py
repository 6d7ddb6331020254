"""Reads the public benchmarks' own file formats."""

import json
import math
import random
from dataclasses import dataclass
from pathlib import Path

Point = tuple[float, float]
Operation = list[tuple[int, int]]  # machines that can do it, each with its time


@dataclass(frozen=True)
class Stop:
    """A line of a Li & Lim file. A pickup names its delivery; the depot is stop 0."""

    point: Point
    demand: int
    opens: int
    closes: int
    service: int
    delivery: int


@dataclass(frozen=True)
class Site:
    """A directed graph with robots on it. A trip is a robot's start and goal, or a delivery."""

    places: list[str]
    edges: list[tuple[str, str]]
    starts: list[str]
    trips: list[tuple[str, str]]


def rows(file: Path) -> list[list[str]]:
    lines = file.read_text().splitlines()
    return [line.replace(":", " ").split() for line in lines if line.strip() and not line.startswith("#")]


def section(file: Path, title: str) -> list[list[float]]:
    """The numbers of one section of a TSPLIB file, without the first column."""
    lines = rows(file)
    found = []
    for line in lines[lines.index([title]) + 1 :]:
        if not line[0].isdigit():
            break
        found.append([float(word) for word in line[1:]])
    return found


def read_points(file: Path) -> list[Point]:
    return [(x, y) for x, y in section(file, "NODE_COORD_SECTION")]


def distances(points: list[Point], digits: int) -> list[list[float]]:
    return [[round(math.dist(here, there), digits) for there in points] for here in points]


def read_demands(file: Path) -> tuple[int, list[int]]:
    """The capacity, and each node's demand."""
    capacity = next(int(line[1]) for line in rows(file) if line[0] == "CAPACITY")
    return capacity, [int(line[0]) for line in section(file, "DEMAND_SECTION")]


def read_stops(file: Path) -> tuple[int, list[Stop]]:
    """The capacity, and the stops."""
    head, *lines = [[int(word) for word in line] for line in rows(file)]
    return head[1], [Stop((n[1], n[2]), n[3], n[4], n[5], n[6], n[8]) for n in lines]


def read_shop(file: Path) -> list[list[Operation]]:
    """Each job's operations in order, from a job shop or a flexible one (.fjs)."""
    jobs = []
    for line in rows(file)[1:]:
        numbers = map(int, line)
        if file.suffix != ".fjs":
            jobs.append([[(machine, next(numbers))] for machine in numbers])
        else:
            count = next(numbers)
            jobs.append([[(next(numbers), next(numbers)) for _ in range(next(numbers))] for _ in range(count)])
    return jobs


def cell(x: int, y: int) -> str:
    return f"c{x}-{y}"


def grid(lines: list[str]) -> tuple[list[str], list[tuple[str, str]]]:
    """The passable cells, and the steps between them in four directions."""
    cells = [(x, y) for y, line in enumerate(lines) for x, sign in enumerate(line) if sign == "."]
    passable = set(cells)
    near = [((x, y), to) for x, y in cells for to in ((x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1))]
    return [cell(*at) for at in cells], [(cell(*at), cell(*to)) for at, to in near if to in passable]


def read_scenario(file: Path, robots: int, deliveries: bool) -> Site:
    """A Moving AI map. Its first trips place the robots, and twice as many further ones are the deliveries."""
    lines = rows(file.with_name(f"{file.stem}-random-1.scen"))[1:]
    trips = [(cell(int(line[4]), int(line[5])), cell(int(line[6]), int(line[7]))) for line in lines]
    starts = [start for start, _ in trips[:robots]]
    places, edges = grid(file.read_text().splitlines()[4:])
    return Site(places, edges, starts, trips[robots : 3 * robots] if deliveries else trips[:robots])


def draw_deliveries(places: list[str], robots: int, seed: int) -> tuple[list[str], list[tuple[str, str]]]:
    """The robots' starts, and two deliveries for each."""
    rng = random.Random(seed)
    starts = rng.sample(places, robots)
    pairs = [rng.sample(places, 2) for _ in range(2 * robots)]
    return starts, [(origin, to) for origin, to in pairs]


def read_route_graph(file: Path, robots: int, seed: int) -> Site:
    """A Nav2 route graph with random deliveries."""
    features = [feature["properties"] for feature in json.loads(file.read_text())["features"]]
    places = [f"n{node['id']}" for node in features if "startid" not in node]
    edges = {(f"n{edge['startid']}", f"n{edge['endid']}") for edge in features if "startid" in edge}
    return Site(places, sorted(edges), *draw_deliveries(places, robots, seed))


def hall(places: int, robots: int) -> Site:
    """An open grid. Its robots and deliveries lie among the same 1,000 cells, whatever its size."""
    width, height = {1000: (40, 25), 10000: (100, 100)}[places]
    corner, _ = grid(["." * 40] * 25)
    return Site(*grid(["." * width] * height), *draw_deliveries(corner, robots, seed=0))
