"""Draws a site. Issues and tests name seeds, so the order of the draws must not change."""

import math
from collections.abc import Collection
from random import Random

from combined.rules import Table

from awkward.model import Job, Site

FEATURES = [
    *("lanes", "table", "degrees", "flies", "battery", "carry", "crew", "needs", "tool", "station"),
    *("chain", "order", "window", "shift", "end", "by", "takes", "reward", "shared"),
]


def draw_site(rng: Random, features: Collection[str], robots: int, jobs: int, places: int) -> Table:
    names = [f"spot{n}" for n in range(places)]
    points = {it: [rng.randint(0, 12) * 5, rng.randint(0, 8) * 5] for it in names}
    data: Table = {"places": points, "kinds": {}, "robots": {}, "work": {}, "jobs": {}}
    horizon = 40 + 45 * jobs / robots
    add_ways(rng, features, data)
    skills = add_work(rng, features, data, robots)
    add_team(rng, features, data, robots, skills)
    verbs = [it for it in data["work"] if has_crew(data, it, {})] + ["carry"] * 2 * ("carry" in features)
    for _ in range(jobs):
        add_job(rng, features, data, rng.choice(verbs), horizon)
    add_limits(rng, features, data, horizon)
    return data


def has_crew(data: Table, verb: str, row: Table) -> bool:
    return bool(Site(data | {"jobs": {}}).crews(Job(verb, "", row, []), data["robots"]))


def add_ways(rng: Random, features: Collection[str], data: Table) -> None:
    names = list(data["places"])
    if "degrees" in features:
        lat, lon = rng.choice([(52, 5), (-33.9, 151.2), (0, 179.9996), (78.2, -0.0003)])
        for name, (x, y) in data["places"].items():
            data["places"][name] = {"lat": lat + y * 1e-5, "lon": (lon + x * 1.5e-5 + 180) % 360 - 180}
    tree = [[names[n], rng.choice(names[:n])] for n in range(1, len(names))]
    tree += [rng.sample(names, 2) for _ in range(rng.randint(0, 3))]
    if "table" in features:
        data["distances"] = {it: {} for it in names}
        for a, b in tree:
            data["distances"][a][b] = rng.choice([0, 4, 9, 15, 22, 31])
            if rng.random() < 0.4:
                data["distances"][b][a] = rng.choice([3, 12, 60, 150])
        if rng.random() < 0.5 and "degrees" not in features:
            data["places"] = {it: {} for it in names}
    elif "lanes" in features:
        data["lanes"] = tree


def add_work(rng: Random, features: Collection[str], data: Table, robots: int) -> list[str]:
    """Returns the skills."""
    names, work = list(data["places"]), data["work"]
    work["scan"], work["clean"] = {"takes": rng.randint(2, 12)}, {"takes": rng.randint(5, 30)}
    if "tool" in features:
        data["tools"] = {it: {"at": rng.choice(names), "takes": rng.randint(1, 9)} for it in ("brush", "torch")}
        work["paint"] = {"takes": rng.randint(4, 20), "tool": "brush"}
        work["weld"] = {"takes": rng.randint(4, 20), "tool": "torch"}
    if "station" in features:
        work["test"] = {"takes": rng.randint(5, 25), "stations": rng.sample(names, rng.randint(1, 2))}
    skills = list(work)
    if "crew" in features and robots > 1:
        work["mount"] = {"takes": rng.randint(5, 25), "crew": rng.choices(["scan", "clean"], k=rng.randint(2, min(3, robots)))}
    if "needs" in features:
        work["repair"] = {"takes": rng.randint(5, 25), "needs": rng.sample(skills, rng.randint(2, min(4, len(skills))))}
    if "chain" in features:
        work[rng.choice([it for it in work if it not in ("scan", "test")])]["after"] = "scan"
    return skills


def add_team(rng: Random, features: Collection[str], data: Table, robots: int, skills: list[str]) -> None:
    names, kinds = list(data["places"]), ["rover", "medic", "drone"][: min(robots, rng.randint(2, 3))]
    for kind in kinds:
        data["kinds"][kind] = {
            "speed": rng.choice([0.7, 1, 2, 3, 6]),
            "skills": [it for it in skills if rng.random() < 0.65],
            "flies": "flies" in features and kind != "rover",
            "payload": rng.choice([2, 3] if kind == "rover" else [0, 1, 2]),
        }
    for skill in skills:
        if not any(skill in it["skills"] for it in data["kinds"].values()):
            data["kinds"][rng.choice(kinds)]["skills"].append(skill)
    for n in range(robots):
        row = data["robots"][f"bot{n + 1}"] = {"kind": kinds[n % len(kinds)], "at": rng.choice(names)}
        if "end" in features and rng.random() < 0.5:
            row["end"] = rng.choice(names)


def add_job(rng: Random, features: Collection[str], data: Table, verb: str, horizon: float) -> None:
    names, kinds, earlier = list(data["places"]), list(data["kinds"]), list(data["jobs"])
    row: Table = {} if verb == "test" else {"at": rng.choice(names)}
    if verb == "carry":
        origin, to = rng.sample(names, 2)
        row = {"from": origin, "to": to, "weight": rng.choice([1, 1, 2])}
    if "takes" in features and rng.random() < 0.5:
        own = kinds if verb == "carry" else rng.sample(kinds, rng.randint(1, len(kinds)))
        row["takes"] = {it: rng.randint(2, 35) for it in own}
    if "by" in features and rng.random() < 0.35:
        by = rng.sample([*kinds, *data["robots"]], rng.randint(1, 2))
        if has_crew(data, verb, row | {"by": by}):
            row["by"] = by
    if "order" in features and earlier and rng.random() < 0.35:
        row["after"] = rng.sample(earlier, min(len(earlier), rng.choice([1, 1, 2])))
    if "window" in features and rng.random() < 0.3:
        row["earliest"] = rng.randint(1, int(horizon / 2))
    if "reward" in features and rng.random() < 0.8:
        row["reward"] = rng.choice([0.5, 1, 3, 7, 20])
    if "window" in features and rng.random() < (0.85 if "reward" in row else 0.35):
        spare = rng.randint(0, int(horizon * (0.4 if "reward" in row else 1.5)))
        row["deadline"] = row.get("earliest", 0) + 70 * (1 + len(row.get("after", []))) + spare
    if "found" in features and len(earlier) > 1 and "after" not in row and rng.random() < 0.45:
        row["found_by"] = rng.choice(earlier[:3])
    name = f"{verb} thing{len(earlier) + 1}"
    others = [it for it in earlier if "at" in data["jobs"][it] and f"{verb} {it.split()[1]}" not in earlier]
    may_cycle = verb == "scan" and {"after", "found_by"} & set(row)
    if "shared" in features and "at" in row and others and rng.random() < 0.4 and not may_cycle:
        other = rng.choice(others)
        name, row["at"] = f"{verb} {other.split()[1]}", data["jobs"][other]["at"]
    data["jobs"][name] = row


def add_limits(rng: Random, features: Collection[str], data: Table, horizon: float) -> None:
    """Batteries and shifts."""
    site = Site(data)
    if "battery" in features:
        chargers = data["chargers"] = rng.sample(site.places, rng.randint(1, 2))
        for robot in list(site.robots)[: rng.randint(1, len(data["kinds"]))]:
            longest = max(site.far(robot, a, b) + site.far(robot, b, a) for a in chargers for b in site.places)
            site.kind(robot).update(range=math.ceil(longest * rng.choice([1.05, 1.5, 3])) + 1, recharge=rng.randint(3, 30))
    for robot, row in site.robots.items():
        if "shift" in features and rng.random() < 0.5:
            opens = rng.choice([0, 0, rng.randint(1, int(horizon / 2))])
            way = site.trip(robot, row["at"], str(row.get("end", row["at"])))
            row["shift"] = [opens, math.ceil(opens + 1.2 * way + horizon * rng.choice([0.5, 1, 3]))]
