"""A delivery task of any size on a square grid of bays, for `tests/tls.sh`."""

import random
from pathlib import Path

Cell = tuple[int, int]

DOMAIN = """(define (domain depot) (:requirements :typing :disjunctive-preconditions)
 (:types robot tote bay)
 (:predicates (robot-at ?r - robot ?b - bay) (tote-at ?t - tote ?b - bay) (carries ?r - robot ?t - tote)
  (empty ?r - robot) (next ?a ?b - bay) (strong ?r - robot) (light ?t - tote))
 (:action drive :parameters (?r - robot ?a ?b - bay) :precondition (and (robot-at ?r ?a) (next ?a ?b))
  :effect (and (not (robot-at ?r ?a)) (robot-at ?r ?b)))
 (:action load :parameters (?r - robot ?t - tote ?b - bay)
  :precondition (and (robot-at ?r ?b) (tote-at ?t ?b) (empty ?r) (or (strong ?r) (light ?t)))
  :effect (and (not (tote-at ?t ?b)) (not (empty ?r)) (carries ?r ?t)))
 (:action unload :parameters (?r - robot ?t - tote ?b - bay) :precondition (and (robot-at ?r ?b) (carries ?r ?t))
  :effect (and (tote-at ?t ?b) (empty ?r) (not (carries ?r ?t)))))
"""


def bay(cell: Cell) -> str:
    return f"bay{cell[0]}-{cell[1]}"


def distance(a: Cell, b: Cell) -> int:
    return abs(a[0] - b[0]) + abs(a[1] - b[1])


def write(folder: Path, robots: int, jobs: int, side: int) -> None:
    """Writes domain.pddl and problem.pddl. Every fourth tote is heavy, and every second robot strong."""
    draw = random.Random(1)
    cells = [(x, y) for x in range(side) for y in range(side)]
    at = [draw.choice(cells) for _ in range(robots)]
    ways = [draw.sample(cells, 2) for _ in range(jobs)]
    init = [f"(next {bay(a)} {bay(b)})" for a in cells for b in cells if distance(a, b) == 1]
    init += [f"(robot-at r{r} {bay(cell)}) (empty r{r})" + ("" if r % 2 else f" (strong r{r})") for r, cell in enumerate(at)]
    init += [f"(tote-at t{t} {bay(way[0])})" + (f" (light t{t})" if t % 4 else "") for t, way in enumerate(ways)]
    goal = [f"(tote-at t{t} {bay(way[1])})" for t, way in enumerate(ways)]
    objects = [*(f"r{r}" for r in range(robots)), "- robot", *(f"t{t}" for t in range(jobs)), "- tote", *map(bay, cells), "- bay"]
    folder.mkdir(parents=True)
    (folder / "domain.pddl").write_text(DOMAIN)
    (folder / "problem.pddl").write_text(
        f"(define (problem day) (:domain depot)\n(:objects {' '.join(objects)})\n(:init {' '.join(init)})\n(:goal (and {' '.join(goal)})))\n"
    )
