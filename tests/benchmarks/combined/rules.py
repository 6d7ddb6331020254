"""What a drawn site file says: its ways and its jobs."""

import math
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from itertools import combinations, permutations
from typing import Any

Table = dict[str, Any]
# A broken rule: its code, and what broke it.
Finding = tuple[str, str]
# The time to load or unload, which the drawn sites leave at its default.
HANDLING = 5
# Dependent steps are 0.001 apart.
EPSILON = 2e-3
# The mean radius, in metres.
EARTH_RADIUS = 6_371_008.8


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


def straight(a: Any, b: Any) -> float:
    """Between two points in metres, or along the great circle between two in degrees."""
    if "lat" not in a:
        return math.dist(a, b)
    vectors = []
    for point in a, b:
        lat, lon = math.radians(point["lat"]), math.radians(point["lon"])
        vectors.append((math.cos(lat) * math.cos(lon), math.cos(lat) * math.sin(lon), math.sin(lat)))
    return 2 * EARTH_RADIUS * math.asin(math.dist(*vectors) / 2)


def length(site: Table, kind: Table, a: str, b: str) -> float:
    """Of a single move. It is infinite if there is no lane."""
    if a == b:
        return 0
    table, lanes = site.get("distances", {}), site.get("lanes", [])
    if (table or lanes) and not (kind.get("flies") and site["places"][a]):
        for origin, to in (a, b), (b, a):
            if to in table.get(origin, {}):
                return float(table[origin][to])
        if [a, b] not in lanes and [b, a] not in lanes:
            return math.inf
    return round(straight(site["places"][a], site["places"][b]), 2)


def is_lane(site: Table, kind: Table, a: str, b: str) -> bool:
    return a != b and length(site, kind, a, b) < math.inf


def distances(site: Table, kind: Table) -> dict[str, dict[str, float]]:
    places = list(site["places"])
    far = {a: {b: length(site, kind, a, b) for b in places} for a in places}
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
        after = row.get("after", [])
        jobs[name] = Job(verb, thing, row, [after] if isinstance(after, str) else list(after))
        if first := site["work"].get(verb, {}).get("after"):
            jobs.setdefault(f"{first} {thing}", Job(first, thing, {"at": row["at"]}, [], is_implied=True))
            jobs[name].after.append(f"{first} {thing}")
    required = [name for name, row in site["jobs"].items() if "reward" not in row]
    while required:
        job = jobs[required.pop()]
        if not job.is_required:
            job.is_required = True
            required += job.after
    return jobs


def setting(site: Table, job: Job, key: str) -> Any:
    """The job's own value, or else its verb's."""
    return job.row.get(key, site["work"].get(job.verb, {}).get(key))


def kind_of(site: Table, robot: str) -> Table:
    return dict(site["kinds"][site["robots"][robot]["kind"]])


def shift(site: Table, robot: str) -> tuple[float, float]:
    start, end = site["robots"][robot].get("shift", (0, math.inf))
    return start, end


def duration(site: Table, job: Job, crew: Iterable[str]) -> float:
    """Of the work, or of loading or unloading. A crew takes as long as its slowest member."""
    times: dict[str, float] = dict.fromkeys(site["kinds"], HANDLING if job.verb == "carry" else math.inf)
    for row in site["work"].get(job.verb, {}), job.row:
        if takes := row.get("takes"):
            times |= takes if isinstance(takes, dict) else dict.fromkeys(times, takes)
    return max(times[site["robots"][robot]["kind"]] for robot in crew)


def is_allowed(site: Table, job: Job, robot: str) -> bool:
    by = setting(site, job, "by")
    return by is None or robot in by or site["robots"][robot]["kind"] in by


def has_skills(site: Table, job: Job, crew: Collection[str]) -> bool:
    kinds = [kind_of(site, robot) for robot in crew]
    if job.verb == "carry":
        return bool(kinds[0].get("payload", 0) >= job.row["weight"])
    if needs := setting(site, job, "needs"):
        return all(any(skill in kind["skills"] for kind in kinds) for skill in needs)
    return all(skill in kind["skills"] for kind, skill in zip(kinds, setting(site, job, "crew") or [job.verb], strict=False))


def crews(site: Table, job: Job, robots: Iterable[str]) -> list[tuple[str, ...]]:
    """Those that these robots can form for the job."""
    allowed = [robot for robot in robots if is_allowed(site, job, robot)]
    if needs := setting(site, job, "needs"):
        groups = [group for size in range(1, len(needs) + 1) for group in combinations(allowed, size)]
    else:
        groups = list(permutations(allowed, len(setting(site, job, "crew") or [job.verb])))
    return [group for group in groups if has_skills(site, job, group)]
