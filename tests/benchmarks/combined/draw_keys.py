"""Adds tables of distances, degrees, shifts, durations for each kind, `by` and `needs` to a drawn site."""

import math
import random
from collections.abc import Collection
from itertools import combinations

from combined.rules import (
    EARTH_RADIUS,
    Table,
    crews,
    distances,
    is_lane,
    jobs_of,
    length,
)

KEYS = ["distances", "directed", "degrees", "shift", "takes", "by", "needs"]


def add_keys(rng: random.Random, site: Table, keys: Collection[str], is_hard: bool) -> None:
    if {"takes", "by", "needs"} & set(keys):
        add_all_rounder(rng, site)
    if "needs" in keys:
        add_needs(rng, site)
    if "takes" in keys:
        add_takes(rng, site)
    if "by" in keys:
        add_by(rng, site)
    if "degrees" in keys:
        use_degrees(rng, site)
    if "distances" in keys or "directed" in keys:
        add_distances(rng, site, "directed" in keys)
    extend_ranges(site)
    if "shift" in keys:
        add_shifts(rng, site, is_hard)


def add_all_rounder(rng: random.Random, site: Table) -> None:
    """Robots of several kinds can then do the same job."""
    kinds = site["kinds"]
    kinds["mule"] = kinds["rover"] | {"speed": rng.choice([1, 2, 3]), "skills": kinds["rover"]["skills"] + kinds["scout"]["skills"]}
    site["robots"][f"r{len(site['robots']) + 1}"] = {"kind": "mule", "at": rng.choice(list(site["places"]))}


def add_needs(rng: random.Random, site: Table) -> None:
    for skill in "grip", "weld":
        for kind in rng.sample(list(site["kinds"].values()), rng.randint(1, 2)):
            kind["skills"].append(skill)
    for verb in "fix", "fit":
        site["work"][verb] = {"takes": rng.randint(8, 25), "needs": rng.sample(["wash", "scan", "grip", "weld"], rng.randint(2, 4))}
    for verb in "fix", "fit", rng.choice(["fix", "fit"]):
        job = {"at": rng.choice(list(site["places"]))}
        if rng.random() < 0.2:
            job["after"] = rng.choice(list(site["jobs"]))
        site["jobs"][f"{verb} part{len(site['jobs'])}"] = job


def add_takes(rng: random.Random, site: Table) -> None:
    kinds = list(site["kinds"])
    for verb in site["work"].values():
        if rng.random() < 0.6:
            verb["takes"] = {kind: rng.randint(3, 30) for kind in kinds}
    for name, job in site["jobs"].items():
        if rng.random() < 0.3:
            # The other kinds keep the verb's duration.
            own = rng.sample(kinds, rng.randint(1, len(kinds))) if name.split()[0] in site["work"] else kinds
            job["takes"] = {kind: rng.randint(3, 30) for kind in own}


def add_by(rng: random.Random, site: Table) -> None:
    """Each job keeps at least one crew."""
    if any(name.startswith("carry") for name in site["jobs"]):
        site["work"]["carry"] = {}
    for rows, share in (site["work"], 0.4), (site["jobs"], 0.4):
        for row in rows.values():
            if rng.random() < share:
                row["by"] = rng.sample([*site["robots"], *site["kinds"]], rng.randint(1, 3))
                if not all(crews(site, job, site["robots"]) for job in jobs_of(site).values()):
                    del row["by"]


def use_degrees(rng: random.Random, site: Table) -> None:
    lat, lon = rng.uniform(-70, 70), rng.uniform(-179, 179)
    for name, (x, y) in site["places"].items():
        east = x / math.cos(math.radians(lat))
        site["places"][name] = {"lat": round(lat + math.degrees(y / EARTH_RADIUS), 7), "lon": round(lon + math.degrees(east / EARTH_RADIUS), 7)}


def add_distances(rng: random.Random, site: Table, is_directed: bool) -> None:
    """A way through other places may be shorter than the direct one."""
    table: Table = {}
    for pair in combinations(site["places"], 2):
        if is_lane(site, {}, *pair):
            a, b = rng.sample(pair, 2)
            for origin, to in [(a, b), (b, a)] if is_directed and rng.random() < 0.7 else [(a, b)]:
                table.setdefault(origin, {})[to] = round(length(site, {}, a, b) * rng.uniform(0.7, 1.8), 1)
    site["distances"] = table
    if rng.random() < 0.5:
        site.pop("lanes", None)
        site["places"] = {name: {} for name in site["places"]}
    elif "lanes" in site and len(table) > 1:
        # These lanes keep their straight lengths.
        del table[rng.choice(list(table))]


def extend_ranges(site: Table) -> None:
    """A full battery again covers a round trip to each place, and the way between any two chargers."""
    for kind in site["kinds"].values():
        if "range" in kind:
            far, chargers = distances(site, kind), site["chargers"]
            trips = [min(far[charger][place] + far[place][charger] for charger in chargers) for place in site["places"]]
            kind["range"] = max(kind["range"], math.ceil(1.1 * max(*trips, *(far[a][b] for a in chargers for b in chargers))))


def add_shifts(rng: random.Random, site: Table, is_hard: bool) -> None:
    """On an easy site, the first two robots have time for all of their work."""
    for n, robot in enumerate(site["robots"].values()):
        if rng.random() < 0.7:
            kind, start = site["kinds"][robot["kind"]], rng.choice([0, rng.randint(5, 60)])
            way_home = distances(site, kind)[robot["at"]][robot.get("end", robot["at"])] / kind["speed"]
            span = rng.randint(80, 300) + math.ceil(2 * way_home) if is_hard or n >= 2 else 5000
            robot["shift"] = [start, start + span]
