"""Random sites with an exact number of jobs. The stored references depend on every draw, and on their order."""

import math
import random

import greedy
from drawn_sites import FEATURES, SKILLS, add_equipment, draw_jobs
from greedy import HANDLING, Table

from records.rules import Site

# The number of robots for each number of jobs.
ROBOTS = {10: 3, 30: 6, 100: 12, 500: 30, 2000: 100}
FAMILIES = {
    "plain": ["flies", "end"],
    "haul": ["flies", "battery", "carry", "end"],
    "ordered": ["chain", "order", "window"],
    "crew": ["crew", "order", "end"],
    "tool": ["tool", "station"],
    "full": ["chain", "order", "crew", "station", "tool", "window", "end"],
    "all": list(FEATURES),
}


def draw(family: str, count: int, seed: int) -> Table:
    """A site with `count` jobs, including the implied ones. A greedy schedule meets its windows."""
    rng, features = random.Random(f"{family} {count} {seed}"), FAMILIES[family]
    points = rng.sample(range(10_000), min(count, 100))
    places = {f"spot{n}": [point // 100, point % 100] for n, point in enumerate(points, 1)}
    names = list(places)
    kinds: Table = {kind: {"speed": rng.choice([1, 1.5, 2]), "skills": list(own)} for kind, own in SKILLS.items()}
    of_each_kind, more = divmod(ROBOTS[count], len(kinds))
    robots = {}
    for position, kind in enumerate(kinds):
        for n in range(of_each_kind + (position < more)):
            robots[f"{kind}{n + 1}"] = {"kind": kind, "at": rng.choice(names[:3])}
    work: Table = {"inspect": {"takes": 15}, "wash": {}, "repair": {}}
    site: Table = {"places": places, "kinds": kinds, "robots": robots, "work": work}
    add_equipment(site, features, size=1)
    if "station" in features:
        work["test"]["stations"] = names[3 : 3 + max(2, of_each_kind // 2)]
    site["jobs"] = draw_jobs(rng, verbs_in_turn(work, count), names, "order" in features)
    if "battery" in features:
        add_batteries(site, names[: max(2, of_each_kind)])
    if "window" in features:
        add_windows(rng, site)
    return site


def verbs_in_turn(work: Table, count: int) -> list[str]:
    """The verbs of the listed jobs. A verb with `after` implies a second job."""
    verbs: list[str] = []
    while count > 0:
        verb = list(work)[len(verbs) % len(work)] if count > 1 else "inspect"
        verbs.append(verb)
        count -= 2 if "after" in work[verb] else 1
    return verbs


def add_batteries(site: Table, chargers: list[str]) -> None:
    site["chargers"] = chargers
    ways = Site(site).ways
    for kind in site["kinds"]["scout"], site["kinds"]["washer"]:
        own = ways[kind.get("flies", False)]
        farthest = max(way.metres for charger in chargers for way in own[charger].values())
        kind |= {"range": math.ceil(2.1 * farthest), "recharge": 30}


def add_windows(rng: random.Random, site: Table) -> None:
    jobs = site["jobs"]
    ends = greedy.schedule(greedy.Site(site), "first").ends
    for name in rng.sample(list(jobs), len(jobs) * 2 // 7):
        share = 0 if name.startswith("carry") else rng.choice([0, 0.5])
        start = ends[name] - jobs[name].get("takes", HANDLING)
        jobs[name] |= {"earliest": int(start * share), "deadline": math.ceil(1.3 * ends[name] + 10)}
