"""Writes a random rescue site and its world. Drones survey districts, and find victims who have deadlines and rewards.

python3 rescue_sites.py FOLDER SEED VICTIMS

It calls `lamma new`, as `$LAMMA` or from the PATH. With one seed, more victims are the same ones and some others.
"""

import json
import os
import random
import subprocess
import sys
from pathlib import Path
from typing import Any

DISTRICTS, RADIUS, HORIZON = 12, 200, 1200
KINDS = {
    "drone": {"speed": 10, "flies": True, "skills": ["survey"], "range": 1200, "recharge": 40},
    "medic": {"speed": 2, "skills": ["treat"]},
    "digger": {"speed": 2, "skills": ["dig"]},
}
TEAM = {"drone": 2, "medic": 3, "digger": 1}
# The share of the victims who are trapped, and need a medic and a digger together.
TRAPPED = 0.2


def site(seed: int, victims: int, teams: int = 1) -> dict[str, Any]:
    chance = random.Random(seed)
    places: dict[str, list[int]] = {"base": [0, 0]}
    jobs: dict[str, dict[str, Any]] = {}
    for n in range(1, DISTRICTS + 1):
        places[f"square{n}"] = [chance.randint(-RADIUS, RADIUS), chance.randint(-RADIUS, RADIUS)]
        jobs[f"survey district{n}"] = {"at": f"square{n}", "takes": 30}
    for n in range(1, victims + 1):
        district, verb = chance.randint(1, DISTRICTS), "rescue" if chance.random() < TRAPPED else "treat"
        job = {"takes": chance.randint(30, 90), "deadline": chance.randint(300, HORIZON), "reward": chance.randint(1, 20)}
        jobs[f"{verb} victim{n}"] = job | {"at": f"square{district}", "found_by": f"survey district{district}"}
    robots = {f"{kind}{n + 1}": {"kind": kind, "at": "base"} for kind, count in TEAM.items() for n in range(count * teams)}
    work = {"rescue": {"crew": ["treat", "dig"]}}
    return {"chargers": ["base"], "places": places, "kinds": KINDS, "robots": robots, "work": work, "jobs": jobs}


if __name__ == "__main__":
    file = Path(sys.argv[1], "site.json")
    file.parent.mkdir(exist_ok=True)
    file.write_text(json.dumps(site(int(sys.argv[2]), int(sys.argv[3])), indent=1))
    subprocess.run([os.environ.get("LAMMA", "lamma"), "new", "--world", sys.argv[1], "--site", str(file)], check=True)
