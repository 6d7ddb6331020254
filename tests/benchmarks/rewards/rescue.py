"""Medics treat victims by their deadlines. If there are drones, one of them must scout each victim first."""

import math
import random
from dataclasses import dataclass
from typing import Any

MEDIC_SPEED, DRONE_SPEED, SCOUTING = 1, 5, 25
# Every robot starts at this place.
BASE = 0


@dataclass(frozen=True)
class Victim:
    place: int
    takes: int
    deadline: int
    reward: int


@dataclass(frozen=True)
class Rescue:
    places: list[tuple[int, int]]
    victims: list[Victim]
    medics: int
    drones: int = 0

    def distance(self, a: int, b: int) -> float:
        return round(math.dist(self.places[a], self.places[b]), 2)

    def site(self, has_rewards: bool = True) -> dict[str, Any]:
        kinds: dict[str, Any] = {"medic": {"speed": MEDIC_SPEED, "skills": ["treat"]}}
        work: dict[str, Any] = {"treat": {}}
        if self.drones:
            kinds["drone"] = {"speed": DRONE_SPEED, "flies": True, "skills": ["scout"]}
            work = {"scout": {"takes": SCOUTING}, "treat": {"after": "scout"}}
        robots: dict[str, Any] = {}
        jobs = {}
        for kind, count in ("medic", self.medics), ("drone", self.drones):
            robots |= {f"{kind}{n + 1}": {"kind": kind, "at": f"p{BASE}"} for n in range(count)}
        for n, victim in enumerate(self.victims):
            job = {"at": f"p{victim.place}", "takes": victim.takes, "deadline": victim.deadline}
            jobs[f"treat victim{n}"] = job | {"reward": victim.reward} if has_rewards else job
        places = {f"p{n}": point for n, point in enumerate(self.places)}
        return {"places": places, "kinds": kinds, "robots": robots, "work": work, "jobs": jobs}


def draw(rng: random.Random, victims: int, places: int, medics: int, horizon: int) -> Rescue:
    """The victims are spread evenly over the places around the base."""
    points = [(x, y) for x in range(-100, 101, 2) for y in range(-100, 101, 2) if x or y]
    drawn = []
    for n in range(victims):
        takes = rng.randint(30, 90)
        drawn.append(Victim(1 + n % places, takes, rng.randint(takes + 80, horizon), rng.randint(1, 20)))
    return Rescue([(0, 0), *rng.sample(points, places)], drawn, medics)
