"""Writes a world in which couriers carry parcels, one at a time, between 15 places. A direct road takes from 1 to 43.

python3 parcels.py FOLDER ROBOTS PARCELS SEED [--let-go]

With --let-go, a courier that is lost puts its parcel down, so that another can take it.
"""

import math
import random
import sys
from dataclasses import dataclass
from pathlib import Path

DOMAIN = """(define (domain courier) (:requirements :typing :durative-actions :numeric-fluents)
 (:types robot parcel place)
 (:predicates (at ?r - robot ?p - place) (lies ?x - parcel ?p - place) (holds ?r - robot ?x - parcel)
  (empty ?r - robot) (road ?a ?b - place))
 (:functions (far ?a ?b - place))
 (:durative-action drive :parameters (?r - robot ?a ?b - place) :duration (= ?duration (far ?a ?b))
  :condition (and (at start (at ?r ?a)) (at start (road ?a ?b)))
  :effect (and (at start (not (at ?r ?a))) (at end (at ?r ?b))))
 (:durative-action take :parameters (?r - robot ?x - parcel ?p - place) :duration (= ?duration 1)
  :condition (and (over all (at ?r ?p)) (at start (lies ?x ?p)) (at start (empty ?r)))
  :effect (and (at start (not (lies ?x ?p))) (at start (not (empty ?r))) (at end (holds ?r ?x))))
 (:durative-action give :parameters (?r - robot ?x - parcel ?p - place) :duration (= ?duration 1)
  :condition (and (over all (at ?r ?p)) (at start (holds ?r ?x)))
  :effect (and (at start (not (holds ?r ?x))) (at end (empty ?r)) (at end (lies ?x ?p)))))"""
LET_GO = """
 (:action let-go :parameters (?r - robot) :effect (and (empty ?r) (forall (?x - parcel ?p - place)
  (when (and (holds ?r ?x) (at ?r ?p)) (and (not (holds ?r ?x)) (lies ?x ?p)))))))"""
HANDLING = 2


@dataclass(frozen=True)
class Site:
    far: dict[tuple[str, str], int]
    starts: dict[str, str]
    parcels: dict[str, tuple[str, str]]

    def duration(self, place: str, parcel: str) -> int:
        origin, destination = self.parcels[parcel]
        return self.far[place, origin] + self.far[origin, destination] + HANDLING


def random_site(robots: int, parcels: int, seed: int) -> Site:
    chance = random.Random(seed)
    points = {f"p{n}": (chance.uniform(0, 30), chance.uniform(0, 30)) for n in range(15)}
    places = list(points)
    far = {(a, b): math.ceil(math.dist(points[a], points[b])) for a in places for b in places}
    trips = [chance.sample(places, 2) for _ in range(parcels)]
    starts = {f"r{n}": chance.choice(places) for n in range(robots)}
    return Site(far, starts, {f"x{n}": (a, b) for n, (a, b) in enumerate(trips)})


def write_world(site: Site, folder: Path, lets_go: bool = False) -> None:
    init = [f"(at {robot} {place}) (empty {robot})" for robot, place in site.starts.items()]
    init += [f"(lies {parcel} {origin})" for parcel, (origin, _) in site.parcels.items()]
    init += [f"(road {a} {b}) (= (far {a} {b}) {time})" for (a, b), time in site.far.items() if a != b]
    goals = " ".join(f"(lies {parcel} {destination})" for parcel, (_, destination) in site.parcels.items())
    places = " ".join(sorted({a for a, _ in site.far}))
    objects = f"{' '.join(site.starts)} - robot {' '.join(site.parcels)} - parcel {places} - place"
    (folder / "domain.pddl").write_text(DOMAIN.replace(":typing", ":adl").removesuffix(")") + LET_GO if lets_go else DOMAIN)
    if lets_go:
        (folder / "world.toml").write_text('on_lost = "let-go"\n')
    (folder / "problem.pddl").write_text(
        f"(define (problem day) (:domain courier) (:objects {objects}) (:init {' '.join(init)}) (:goal (and {goals})))"
    )


if __name__ == "__main__":
    Path(sys.argv[1]).mkdir(exist_ok=True)
    write_world(random_site(*map(int, sys.argv[2:5])), Path(sys.argv[1]), "--let-go" in sys.argv[5:])
