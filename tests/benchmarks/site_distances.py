#!/usr/bin/env python3
"""Reads a table of distances between many places, plans jobs on it, and checks each move against the table."""

import argparse
import json
import math
import random
import sys
import tempfile
from itertools import pairwise
from pathlib import Path
from typing import Any

import program
from site_files import cpu_of_children

Table = dict[tuple[str, str], float]
SITE = """distances = "distances.csv"
jobs = "jobs.csv"
robots = "robots.csv"
[kinds]
rover = { skills = ["inspect"], payload = 5 }
"""


def draw_table(rng: random.Random, count: int, shape: str) -> Table:
    """Places in a square of 1 km. On roads, a way is up to 30 % longer than the straight line, and differs by direction."""
    points = {f"spot{n}": (rng.uniform(0, 1000), rng.uniform(0, 1000)) for n in range(count)}
    table: Table = {}
    for a, here in points.items():
        lines = sorted((math.dist(here, there), b) for b, there in points.items() if b != a)
        for line, b in lines[:8] if shape == "sparse" else lines:
            table[a, b] = max(0.01, round(line * (rng.uniform(1, 1.3) if shape == "roads" else 1), 2))
    return table


def write_site(folder: Path, rng: random.Random, table: Table, args: argparse.Namespace) -> None:
    places = [f"spot{n}" for n in rng.sample(range(args.places), args.places)]
    if args.carry:
        jobs = ["name,from,to", *(f"carry box{n},{places[n]},{places[-1 - n]}" for n in range(args.jobs))]
    else:
        jobs = ["name,at,takes", *(f"inspect valve{n},{places[n]},{rng.randint(10, 60)}" for n in range(args.jobs))]
    files = {
        "distances.csv": ["from,to,distance", *(f"{a},{b},{length}" for (a, b), length in table.items())],
        "robots.csv": ["name,kind,at", *(f"unit{n},rover,spot0" for n in range(args.robots))],
        "jobs.csv": jobs,
        "site.toml": [SITE],
    }
    for name, lines in files.items():
        (folder / name).write_text("\n".join(lines) + "\n", encoding="utf-8")


def travel_ratio(steps: list[dict[str, Any]], table: Table) -> float | None:
    """The length of all moves over the table's distances between the places of work. It fails if a move has the wrong length."""
    stops: dict[str, list[str]] = {}
    driven = 0.0
    for step in steps:
        if step["action"] != "drive":
            stops.setdefault(step["robot"], ["spot0"]).append(step["args"][-1])
            continue
        a, b = step["args"]
        if abs(step["duration"] - table.get((a, b), table.get((b, a), math.inf))) > 0.001:
            raise SystemExit(f"{step} does not take the time that the table gives")
        driven += step["duration"]
    direct = sum(table.get(leg, math.inf) for route in stops.values() for leg in pairwise(route) if leg[0] != leg[1])
    return round(driven / direct, 4) if 0 < direct < math.inf else None


def measure(lamma: program.Lamma, shape: str, args: argparse.Namespace) -> bool:
    rng = random.Random(0)
    table = draw_table(rng, args.places, shape)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        write_site(folder, rng, table, args)
        before = cpu_of_children()
        lamma.output("new", "--world", folder / "world", "--site", folder / "site.toml")
        reading = cpu_of_children() - before
        lanes = (folder / "world/problem.pddl").read_text(encoding="utf-8").count("(= (distance ")
        solved = lamma.solve(folder / "world", args.option)
    plan = solved.result.get("plan", {})
    row = {"table": shape, "rows": len(table), "lanes": lanes, "outcome": solved.result["outcome"]}
    row |= {"allocator": plan.get("allocator"), "makespan": plan.get("makespan")}
    row |= {"travel / table": travel_ratio(plan.get("actions", []), table), "reading, s": round(reading, 1)}
    print(json.dumps(row | {"CPU, s": round(reading + solved.cpu_s, 1), "MiB": round(solved.peak_mib)}), flush=True)
    return bool(solved.result["outcome"] == "success")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    program.add_option(parser)
    parser.add_argument("--tables", nargs="+", choices=["sparse", "straight", "roads"], default=["sparse", "straight", "roads"])
    parser.add_argument("--places", type=int, default=1000)
    parser.add_argument("--jobs", type=int, default=500)
    parser.add_argument("--robots", type=int, default=10)
    parser.add_argument("--carry", action="store_true", help="deliveries, in place of work at one place")
    parser.add_argument("--option", action="append", default=[], help="an option of `lamma solve`")
    args = parser.parse_args()
    lamma = program.find(args.lamma)
    failures = [shape for shape in args.tables if not measure(lamma, shape, args)]
    return int(bool(failures))


if __name__ == "__main__":
    sys.exit(main())
