"""Draws site files. A change to the order of the draws changes every seed, including those of the regression tests."""

import math
import random
from collections.abc import Collection
from functools import partial

from combined.rules import Table, distances, duration, jobs_of, length

FEATURES = ["lanes", "flies", "battery", "carry", "chain", "order", "earliest", "deadline", "crew", "tool", "station", "end"]


def draw_site(rng: random.Random, features: Collection[str], robots: int | None = None, objects: int | None = None) -> Table:
    """With four robots or more, at least two have each skill."""
    names = [f"p{n}" for n in range(rng.randint(4, 8))]
    grid = [[x, y] for x in range(0, 61 + len(names), 5) for y in range(0, 41 + len(names), 5)]
    places = dict(zip(names, rng.sample(grid, len(names)), strict=True))
    site: Table = {"places": places, "kinds": {}, "robots": {}, "work": {}, "jobs": {}}
    if "lanes" in features:
        site["lanes"] = [[name, min(names[:n], key=partial(length, {"places": places}, {}, name))] for n, name in enumerate(names) if n]
        site["lanes"] += [rng.sample(names, 2) for _ in range(rng.randint(0, 2))]
    add_work(rng, features, site)
    add_kinds(rng, features, site)
    for n in range(robots or rng.randint(4, 6)):
        robot = site["robots"][f"r{n + 1}"] = {"kind": ("rover", "scout")[n % 2], "at": rng.choice(names)}
        if "end" in features and rng.random() < 0.3:
            robot["end"] = rng.choice(names)
    if len(site["robots"]) == 2 and "crew" in features:
        site["work"]["mount"]["crew"] = ["wash", "scan"]
    for n in range(objects or rng.randint(5, 9)):
        add_job(rng, features, site, n)
    return site


def add_work(rng: random.Random, features: Collection[str], site: Table) -> None:
    work, names = site["work"], list(site["places"])
    work["wash"], work["scan"] = {"takes": rng.randint(5, 30)}, {"takes": rng.randint(3, 12)}
    if "chain" in features:
        work["wash"]["after"] = "scan"
    if "crew" in features:
        work["mount"] = {"takes": rng.randint(10, 30), "crew": rng.choice([["wash", "scan"], ["wash", "wash"]])}
    if "tool" in features:
        site["tools"] = {tool: {"at": rng.choice(names), "takes": rng.randint(2, 8)} for tool in ("bit", "pad")}
        work["drill"] = {"takes": rng.randint(5, 20), "tool": "bit"}
        work["buff"] = {"takes": rng.randint(5, 20), "tool": "pad"}
    if "station" in features:
        work["test"] = {"takes": rng.randint(8, 25), "stations": rng.sample(names, rng.randint(1, 2))}


def add_kinds(rng: random.Random, features: Collection[str], site: Table) -> None:
    kinds, names = site["kinds"], list(site["places"])
    extra = [verb for verb in ("drill", "buff", "test") if verb in site["work"]]
    kinds["rover"] = {"speed": rng.choice([1, 1.5, 2]), "skills": ["wash", *extra[0::2]]}
    kinds["scout"] = {"speed": rng.choice([2, 3, 5]), "skills": ["scan", *extra[1::2]], "flies": "flies" in features}
    if "carry" in features:
        kinds["rover"]["payload"], kinds["scout"]["payload"] = rng.choice([2, 3]), rng.choice([0, 1])
    if "battery" in features:
        chargers = site["chargers"] = rng.sample(names, rng.randint(1, 2))
        for kind in rng.sample(list(kinds.values()), rng.randint(1, 2)):
            far = distances(site, kind)
            reach = max(min(far[place][charger] for charger in chargers) for place in names)
            between = max(far[a][b] for a in chargers for b in chargers)
            kind.update(range=math.ceil(max(2 * reach, between) * rng.uniform(1.1, 2)), recharge=rng.randint(5, 30))


def add_job(rng: random.Random, features: Collection[str], site: Table, number: int) -> None:
    names = list(site["places"])
    verb = rng.choice(list(site["work"]) + ["carry"] * 2 * ("carry" in features))
    job: Table = {}
    if verb == "carry":
        job["from"], job["to"] = rng.sample(names, 2)
        job["weight"] = rng.randint(1, 2)
    elif verb != "test":
        job["at"] = rng.choice(names)
    if "order" in features and site["jobs"] and rng.random() < 0.3:
        job["after"] = rng.choice(list(site["jobs"]))
    if "earliest" in features and rng.random() < 0.3:
        job["earliest"] = rng.randint(10, 150)
    if "deadline" in features and rng.random() < 0.3:
        job["deadline"] = rng.choice([600, 900, 5000])
    noun = {"carry": "box", "test": "vial"}.get(verb, "part")
    site["jobs"][f"{verb} {noun}{number}"] = job


def tighten(rng: random.Random, site: Table) -> None:
    for job in site["jobs"].values():
        if "deadline" in job:
            job["deadline"] = job.get("earliest", 0) + rng.randint(120, 300)


def overload(rng: random.Random, site: Table, optional_share: float) -> None:
    """Gives most jobs a close deadline. `lamma new` refuses one that cannot be met even without travel."""
    jobs = jobs_of(site)

    def soonest_end(name: str) -> float:
        job = jobs[name]
        start = max([job.earliest, *map(soonest_end, job.after)])
        return start + duration(site, job, site["robots"]) * (2 if job.verb == "carry" else 1)

    for name, row in site["jobs"].items():
        if rng.random() < 0.8:
            row["deadline"] = round(soonest_end(name)) + rng.randint(15, 130)
        if rng.random() < optional_share:
            row["reward"] = rng.randint(1, 20)
