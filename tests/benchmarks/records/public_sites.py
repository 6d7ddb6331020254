"""Public instances as site files."""

import json
from pathlib import Path

from greedy import Table

# A team leaves a millisecond between steps, which would show in the short times of the originals.
SCALE = 100
SKILLS_SPEED = 0.2


def empty_site() -> Table:
    return {table: {} for table in ("places", "kinds", "robots", "work", "jobs")}


def point(coordinates: list[float], speed: float) -> list[float]:
    """Scaled for robots with a speed of 1."""
    return [round(SCALE / speed * value, 3) for value in coordinates]


def coalition(file: Path) -> Table:
    """DCMRTA: equal robots, and tasks for one to five of them."""
    given, site = json.loads(file.read_text()), empty_site()
    site["places"]["depot"] = point(given["depot"], given["speed"])
    site["kinds"]["worker"] = {"skills": ["help"]}
    for number in range(given["robots"]):
        site["robots"][f"worker{number}"] = {"kind": "worker", "at": "depot", "end": "depot"}
    for number, task in enumerate(given["tasks"]):
        verb, place = f"serve{task['robots']}", f"spot{number}"
        site["places"][place] = point(task["at"], given["speed"])
        site["work"][verb] = {"crew": ["help"] * task["robots"]}
        site["jobs"][f"{verb} task{number}"] = {"at": place, "takes": SCALE * task["takes"]}
    return site


def skills(file: Path) -> Table:
    """HeteroMRTA: robots with one skill each, and tasks that need several skills."""
    given, site = json.loads(file.read_text()), empty_site()
    for name, robot in given["robots"].items():
        (skill,) = (skill for skill, has in robot["skillset"].items() if has)
        kind, base = f"kind{skill}", f"base{skill}"
        site["places"][base] = point([robot["pose"]["x"], robot["pose"]["y"]], SKILLS_SPEED)
        site["kinds"][kind] = {"skills": [f"skill{skill}"]}
        site["robots"][f"worker{name}"] = {"kind": kind, "at": base, "end": base}
    for name, task in given["tasks"].items():
        crew: list[str] = []
        for skill, count in task["skillset"].items():
            crew += [skill] * count
        verb, place = "serve" + "".join(crew), f"spot{name}"
        site["places"][place] = point([task["pos"]["x"], task["pos"]["y"]], SKILLS_SPEED)
        site["work"][verb] = {"crew": [f"skill{skill}" for skill in crew]}
        site["jobs"][f"{verb} task{name}"] = {"at": place, "takes": round(SCALE * task["duration"], 2)}
    return site


def shop(file: Path) -> Table:
    """A flexible job shop whose operations take the same time on each machine.

    A machine is a robot, and a set of machines is a verb.
    """
    head, *lines = file.read_text().strip().splitlines()
    site = empty_site()
    site["places"]["hall"] = [0, 0]
    verbs: dict[int, set[str]] = {machine: set() for machine in range(int(head.split()[1]))}
    for line in lines:
        numbers = map(int, line.split())
        order: Table = {}
        for _ in range(next(numbers)):
            times = {next(numbers): next(numbers) for _ in range(next(numbers))}
            (takes,) = set(times.values())
            verb = "".join(chr(ord("a") + machine) for machine in sorted(times)) + "-mill"
            for machine in times:
                verbs[machine].add(verb)
            name = f"{verb} face{len(site['jobs'])}"
            site["jobs"][name] = {"at": "hall", "takes": takes} | order
            order = {"after": [name]}
    for machine, own in verbs.items():
        site["kinds"][f"model{machine}"] = {"skills": sorted(own)}
        site["robots"][f"machine{machine}"] = {"kind": f"model{machine}", "at": "hall"}
    return site
