"""Random site files for a mixed team, each with a few features."""

import math
import random

from greedy import HANDLING, Site, Table, baseline

FEATURES = ("lanes", "flies", "battery", "carry", "chain", "order", "window", "crew", "tool", "station", "end")
SKILLS = {"scout": ["inspect"], "washer": ["wash", "inspect"], "mechanic": ["repair", "wash"]}
THINGS = {"carry": "crate", "test": "sample"}


def draw(seed: int, size: int, only: list[str] | None = None) -> tuple[Table, list[str]]:
    """A feasible site with 6 robots, 10 places and 14 objects for each unit of `size`. Any one robot can be spared."""
    rng = random.Random(seed)
    drawn = [feature for feature in FEATURES if rng.random() < 0.3]
    features = drawn if only is None else [feature for feature in FEATURES if feature in only]
    places = {f"spot{n}": [rng.randrange(100), rng.randrange(100)] for n in range(1, 10 * size + 1)}
    names = list(places)
    kinds: Table = {kind: {"speed": rng.choice([1, 1.5, 2]), "skills": list(skills)} for kind, skills in SKILLS.items()}
    numbers = range(1, 2 * size + 1)
    robots = {f"{kind}{n}": {"kind": kind, "at": rng.choice(names[:3])} for kind in kinds for n in numbers}
    work: Table = {"inspect": {"takes": 15}, "wash": {}, "repair": {}}
    site: Table = {"places": places, "kinds": kinds, "robots": robots, "work": work}
    add_equipment(site, features, size)
    verbs = (list(work) * 5 * size)[: 14 * size]
    site["jobs"] = draw_jobs(rng, verbs, names, "order" in features)
    if "battery" in features:
        add_batteries(site, names[: 2 * size])
    if "window" in features:
        ends = baseline(Site(site)).ends
        for name in rng.sample(list(site["jobs"]), 4 * size):
            job = site["jobs"][name]
            job["earliest"] = int((ends[name] - job.get("takes", HANDLING)) * rng.choice([0, 0.7]))
            job["deadline"] = math.ceil(1.3 * ends[name] + 10)
    return site, features


def add_equipment(site: Table, features: list[str], size: int) -> None:
    places, kinds, work = site["places"], site["kinds"], site["work"]
    names = list(places)
    if "lanes" in features:
        site["lanes"] = []
        for n, place in enumerate(names):
            nearest = sorted((math.dist(places[place], places[other]), at) for at, other in enumerate(names[:n]))
            site["lanes"] += [[place, names[at]] for _, at in nearest[: 1 + n % 2]]
    if "flies" in features:
        kinds["scout"] |= {"flies": True, "speed": 5}
    if "chain" in features:
        work["wash"]["after"] = "inspect"
    if "tool" in features:
        site["tools"] = {tool: {"at": names[0], "takes": 10} for tool in ("brush", "spanner")}
        work["wash"]["tool"], work["repair"]["tool"] = site["tools"]
    if "crew" in features:
        work["install"] = {"crew": ["repair", "inspect"]}
    if "station" in features:
        work["test"] = {"stations": names[3 : 3 + 2 * size]}
        kinds["washer"]["skills"].append("test")
        kinds["mechanic"]["skills"].append("test")
    if "carry" in features:
        work["carry"] = {}
        kinds["washer"]["payload"], kinds["mechanic"]["payload"] = 4, 8
    if "end" in features:
        for robot in site["robots"].values():
            robot["end"] = robot["at"]


def draw_jobs(rng: random.Random, verbs: list[str], places: list[str], has_order: bool) -> Table:
    """One job for each entry of `verbs`."""
    jobs: Table = {}
    for number, verb in enumerate(rng.sample(verbs, len(verbs)), 1):
        first, second = rng.sample(places, 2)
        if verb == "carry":
            job: Table = {"from": first, "to": second, "weight": rng.randint(2, 6)}
        else:
            job = {"takes": rng.randint(10, 60)} | ({} if verb == "test" else {"at": first})
        if has_order and jobs and rng.random() < 0.35:
            job["after"] = rng.choice(list(jobs))
        jobs[f"{verb} {THINGS.get(verb, 'panel')}{number}"] = job
    return jobs


def add_batteries(site: Table, chargers: list[str]) -> None:
    site["chargers"] = chargers
    ways = Site(site).ways
    for kind in site["kinds"]["scout"], site["kinds"]["washer"]:
        farthest = max(ways[kind.get("flies", False)][a, b] for a in chargers for b in site["places"])
        kind |= {"range": math.ceil(2.1 * farthest), "recharge": 30}
