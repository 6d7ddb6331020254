"""What a drawn site file says: its ways and its jobs."""

import math
from dataclasses import dataclass
from typing import Any

Table = dict[str, Any]
# A broken rule: its code, and what broke it.
Finding = tuple[str, str]
# The time to load or unload, which the drawn sites leave at its default.
HANDLING = 5
# Dependent steps are 0.001 apart.
EPSILON = 2e-3


@dataclass
class Job:
    verb: str
    thing: str
    # Its row of the site file.
    row: Table
    after: list[str]
    is_implied: bool = False
    is_required: bool = False

    @property
    def earliest(self) -> float:
        return float(self.row.get("earliest", 0))

    @property
    def deadline(self) -> float:
        return float(self.row.get("deadline", math.inf))


def length(site: Table, a: str, b: str) -> float:
    return round(math.dist(site["places"][a], site["places"][b]), 2)


def is_lane(site: Table, kind: Table, a: str, b: str) -> bool:
    if kind.get("flies") or not site.get("lanes"):
        return a != b
    return [a, b] in site["lanes"] or [b, a] in site["lanes"]


def distances(site: Table, kind: Table) -> dict[str, dict[str, float]]:
    places = list(site["places"])
    far = {a: dict.fromkeys(places, math.inf) for a in places}
    for a in places:
        for b in places:
            if a == b or is_lane(site, kind, a, b):
                far[a][b] = length(site, a, b)
    for via in places:
        for a in places:
            for b in places:
                far[a][b] = min(far[a][b], far[a][via] + far[via][b])
    return far


def jobs_of(site: Table) -> dict[str, Job]:
    """Every job, including the implied ones."""
    jobs = {}
    for name, row in site["jobs"].items():
        verb, thing = name.split()
        jobs[name] = Job(verb, thing, row, [row["after"]] if "after" in row else [])
        if first := site["work"].get(verb, {}).get("after"):
            jobs.setdefault(f"{first} {thing}", Job(first, thing, {"at": row["at"]}, [], is_implied=True))
            jobs[name].after.append(f"{first} {thing}")
    required = [name for name, row in site["jobs"].items() if "reward" not in row]
    while required:
        job = jobs[required.pop()]
        job.is_required = True
        required += job.after
    return jobs


def duration(site: Table, job: Job) -> float:
    """Of the work, or of loading or unloading."""
    return float(HANDLING if job.verb == "carry" else job.row.get("takes") or site["work"][job.verb]["takes"])
