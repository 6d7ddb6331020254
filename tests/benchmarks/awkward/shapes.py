"""The degenerate sites of the family `edge`."""

import copy
from itertools import pairwise
from random import Random
from typing import Any

from combined.cases import Case
from combined.rules import Table

from awkward.draw_faults import draw_faults
from awkward.draw_sites import FEATURES, draw_site
from awkward.model import Site
from awkward.schedules import Schedule, extensions, first_poses

SHAPES = ["alone", "one-point", "huge", "minute", "tight", "eight", "chain", "uphill", "islands", "hopeless", "crane", "rewards"]
WITHOUT = {
    "one-point": {"table", "degrees"},
    "tight": {"window", "shift", "reward"},
    "chain": {"window", "shift", "order"},
    "islands": {"table", "end", "carry", "shared"},
    "crane": {"end"},
}
WITH = {"uphill": {"table"}, "hopeless": {"reward"}, "rewards": {"reward", "window"}, "islands": {"lanes"}}


def edge(seed: int) -> Case:
    rng, turn, shape = Random(f"edge{seed}"), seed // len(SHAPES), SHAPES[seed % len(SHAPES)]
    features = {it for it in FEATURES if rng.random() < 0.45} - {"battery"} - WITHOUT.get(shape, set()) | WITH.get(shape, set())
    robots, jobs, places = 1 if shape == "alone" else rng.randint(2, 3), rng.randint(3, 5), rng.randint(3, 5)
    data = draw_site(rng, features, 9 if shape == "eight" else robots, 25 if shape == "chain" else jobs, places)
    names = list(data["places"])
    match shape:
        case "one-point":
            data["places"] = {it: [7, 7] for it in names}
        case "huge":
            data = scaled(data, 500)
            for row in data["jobs"].values():
                row |= {key: row.get(key, 0) + 9e7 for key in ("earliest", "deadline") if key in row or key == "earliest"}
            remove_shifts(data)
        case "minute":
            data = scaled(data, 0.01)
        case "tight":
            tighten(Site(data))
        case "eight":
            for kind in data["kinds"].values():
                kind["skills"].append("heave")
            data["work"]["raise"] = {"takes": 20, "crew": ["heave"] * 8}
            optional = {"reward": 5, "deadline": 400} if "reward" in features else {}
            data["jobs"] |= {f"raise mast{n}": {"at": rng.choice(names), **optional} for n in (1, 2)}
        case "chain":
            for first, second in pairwise(data["jobs"]):
                data["jobs"][second][rng.choice(["after", "after", "found_by"]) if turn % 2 else "after"] = first
        case "uphill":
            data["distances"] = {
                a: {b: rng.choice([2, 5, 9]) if b == below else 5000 for b in names if a != b}
                for a, below in pairwise([*names, names[0]])
            }
        case "islands":
            add_island(rng, data)
        case "hopeless":
            for kind in data["kinds"].values():
                kind["speed"] = 0.01
            remove_shifts(data)
            for row in data["jobs"].values():
                row |= {"reward": 2, "deadline": 400}
        case "crane":
            data["kinds"][rng.choice(list(data["kinds"]))]["speed"] = 0.001
        case "rewards":
            for row in data["jobs"].values():
                row["reward"] = rng.choice([0.001, 0.002, 1, 1e8, 99999999.5])
    options = ["--seed", str(seed)]
    if turn % 3 == 2 and shape in ("huge", "crane", "hopeless", "uphill"):
        options += ["--fault", "vary each by 20%"]
    elif turn % 3 == 2:
        options += ["--best-effort", *draw_faults(rng, data, 2)]
    return Case(data, options, [shape])


def remove_shifts(data: Table) -> None:
    for row in data["robots"].values():
        row.pop("shift", None)


def scaled(data: Table, factor: float) -> Table:
    """The same site with all times multiplied."""

    def times(value: Any) -> Any:
        if isinstance(value, dict):
            return {key: times(it) for key, it in value.items()}
        return [*map(times, value)] if isinstance(value, list) else round(value * factor, 6)

    data = copy.deepcopy(data)
    if any(name.startswith("carry ") for name in data["jobs"]):
        data["work"].setdefault("carry", {"takes": 5})
    for table in "kinds", "robots", "work", "jobs", "tools":
        for row in data.get(table, {}).values():
            row |= {key: times(row[key]) for key in ("takes", "earliest", "deadline", "shift", "recharge") if key in row}
            if table == "kinds":
                row["speed"] /= factor
    return data


def tighten(site: Site) -> None:
    """The ends of a greedy schedule become the deadlines."""
    schedule = Schedule(first_poses(site))
    while len(done := schedule.done) < len(site.jobs):
        job = next(it for it in site.jobs.values() if it.name not in done and all(first in done for first in it.after))
        step = min(extensions(site, job, schedule), key=lambda it: it.end)
        schedule = schedule.add(job, step)
        if step.ends_job:
            job.row["deadline"] = round(step.end + 0.0035, 3)


def add_island(rng: Random, data: Table) -> None:
    data["places"] |= {it + "b": place for it, place in data["places"].items()}
    data["lanes"] += [[it + "b" for it in lane] for lane in data["lanes"]]
    data["robots"] |= {it + "b": row | {"at": row["at"] + "b"} for it, row in data["robots"].items()}
    for name, row in data["jobs"].items():
        if "at" in row and "by" not in row and "tool" not in data["work"][name.split()[0]] and rng.random() < 0.6:
            row["at"] += "b"
