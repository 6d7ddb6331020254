"""Delivery worlds with hidden totes and blocked lanes, and reference makespans for them.

The problem file holds the truth. Every action takes one step, and robots may share a place. A robot sees the
totes and lanes at its place, and all robots know what one has seen. The destinations stay reachable.
"""

import random
from collections import deque
from dataclasses import dataclass
from pathlib import Path

Place = tuple[int, int]
Lanes = dict[Place, list[Place]]

DOMAIN = """(define (domain hidden)
  (:requirements :typing :numeric-fluents)
  (:types robot tote place)
  (:predicates (robot-at ?r - robot ?p - place) (tote-at ?t - tote ?p - place) (carries ?r - robot ?t - tote)
    (empty ?r - robot) (lane ?from ?to - place) (clear ?from ?to - place))
  (:functions (prior ?t - tote ?p - place))
  (:action drive :parameters (?r - robot ?from ?to - place)
    :precondition (and (robot-at ?r ?from) (lane ?from ?to) (clear ?from ?to))
    :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to)))
  (:action load :parameters (?r - robot ?t - tote ?p - place)
    :precondition (and (robot-at ?r ?p) (tote-at ?t ?p) (empty ?r))
    :effect (and (not (tote-at ?t ?p)) (not (empty ?r)) (carries ?r ?t)))
  (:action unload :parameters (?r - robot ?t - tote ?p - place)
    :precondition (and (robot-at ?r ?p) (carries ?r ?t))
    :effect (and (not (carries ?r ?t)) (empty ?r) (tote-at ?t ?p))))
"""
HIDDEN_TOTES = '\n[hidden.tote-at]\none_of = "?p"\nprior = "(prior ?t ?p)"\nseen_when = "(robot-at ?r ?p)"\n'
HIDDEN_LANES = ('\n[hidden.clear]\namong = "(lane ?from ?to)"\nassume = true\n'
                'seen_when = "(or (robot-at ?r ?from) (robot-at ?r ?to))"\n')


@dataclass(frozen=True)
class Tote:
    place: Place
    goal: Place
    prior: dict[Place, float]


@dataclass(frozen=True)
class World:
    lanes: Lanes
    clear: Lanes
    robots: list[Place]
    totes: list[Tote]


def distances(lanes: Lanes, source: Place) -> dict[Place, int]:
    found, queue = {source: 0}, deque([source])
    while queue:
        here = queue.popleft()
        for there in lanes[here]:
            if there not in found:
                found[there] = found[here] + 1
                queue.append(there)
    return found


def generate(size: int, robots: int, totes: int, candidates: int, skew: float, blocked: float, seed: int) -> World:
    """A square grid. A tote's k-th candidate has the weight k ** -skew; the truth is drawn from that prior."""
    rng = random.Random(seed)
    places = [(x, y) for x in range(size) for y in range(size)]
    lanes = {(x, y): [(a, b) for a, b in ((x - 1, y), (x, y - 1), (x, y + 1), (x + 1, y))
                      if 0 <= a < size and 0 <= b < size] for x, y in places}
    starts, weights, drawn = rng.choices(places, k=robots), [(k + 1) ** -skew for k in range(candidates)], []
    for _ in range(totes):
        goal, *spots = rng.sample(places, candidates + 1)
        prior = {spot: round(weight / sum(weights), 6) for spot, weight in zip(spots, weights)}
        drawn.append(Tote(rng.choices(spots, weights)[0], goal, prior))
    clear = {place: list(others) for place, others in lanes.items()}
    closed = [(a, b) for a in places for b in lanes[a] if a < b and rng.random() < blocked]
    for a, b in closed:
        clear[a].remove(b)
        clear[b].remove(a)
        if b not in distances(clear, a):
            clear[a].append(b)
            clear[b].append(a)
    return World(lanes, clear, starts, drawn)


def clairvoyant(world: World) -> tuple[int, int]:
    """A lower bound with full knowledge, and the best makespan that a local search finds with it."""
    far = [distances(world.clear, tote.place) for tote in world.totes]
    work = [far[t][tote.goal] + 2 for t, tote in enumerate(world.totes)]

    def length(robot: int, route: list[int]) -> int:
        origins = [world.robots[robot]] + [world.totes[t].goal for t in route]
        return sum(far[t][origin] + work[t] for t, origin in zip(route, origins))

    rng, count = random.Random(0), len(world.robots)
    best: list[list[int]] = [[] for _ in world.robots]
    score, removed = (float("inf"), 0), list(range(len(work)))
    for _ in range(2000):
        routes = [[t for t in route if t not in removed] for route in best]
        for t in removed:
            _, r, i = min((length(r, route[:i] + [t] + route[i:]) ** 3 - length(r, route) ** 3, r, i)
                          for r, route in enumerate(routes) for i in range(len(route) + 1))
            routes[r].insert(i, t)
        lengths = [length(r, route) for r, route in enumerate(routes)]
        if (max(lengths), sum(n * n for n in lengths)) <= score:
            best, score = routes, (max(lengths), sum(n * n for n in lengths))
        removed = rng.sample(range(len(work)), rng.randint(1, min(6, len(work))))
    ends = [tote.goal for tote in world.totes] + world.robots
    least = [work[t] + min(far[t][end] for end in ends[:t] + ends[t + 1:]) for t in range(len(work))]
    return max(max(least), -(-sum(least) // count)), int(score[0])


def search(world: World, informed: bool, passing: bool = True) -> int:
    """The makespan of a dispatcher that decides anew at every step and takes unseen lanes to be clear.

    Greedy: the nearest pairs of free robot and known tote first; the others go to the nearest unseen candidate
    that no other robot has taken. Informed: one ranking of both, by expected totes per step of travel.
    Without `passing`, a robot looks for totes only at the place that it was sent to.
    """
    lanes = {place: list(others) for place, others in world.lanes.items()}
    belief = {t: dict(tote.prior) for t, tote in enumerate(world.totes)}
    at, sent, time = list(world.robots), list(world.robots), 0
    carried: dict[int, int] = {}
    cache: dict[Place, dict[Place, int]] = {}

    def far(source: Place, target: Place) -> int:
        if target not in cache:
            cache[target] = distances(lanes, target)
        return cache[target][source]

    while belief or carried:
        for r, here in enumerate(at):
            for there in [there for there in lanes[here] if there not in world.clear[here]]:
                lanes[here].remove(there)
                lanes[there].remove(here)
                cache.clear()
            for t in belief if passing or here == sent[r] else ():
                if world.totes[t].place == here:
                    belief[t] = {here: 1.0}
                else:
                    belief[t].pop(here, None)
        jobs: list[tuple[Place, int | None, float]] = []
        mass: dict[Place, float] = {}
        for t, spots in belief.items():
            if len(spots) == 1:
                jobs.append((next(iter(spots)), t, 1.0))
            for spot, weight in spots.items() if len(spots) > 1 else ():
                mass[spot] = mass.get(spot, 0.0) + weight / sum(spots.values())
        jobs += [(spot, None, expected) for spot, expected in mass.items()]
        offers = [(-value / (far(here, spot) + 1) if informed else tote is None, far(here, spot), r, j)
                  for r, here in enumerate(at) if r not in carried for j, (spot, tote, value) in enumerate(jobs)]
        awards: dict[int, int] = {}
        for _, _, r, j in sorted(offers):
            if r not in awards and j not in awards.values():
                awards[r] = j
        for r in sorted([*awards, *carried]):
            sent[r], wanted, _ = (world.totes[carried[r]].goal, None, 0) if r in carried else jobs[awards[r]]
            if at[r] != sent[r]:
                at[r] = min(lanes[at[r]], key=lambda there: far(there, sent[r]))
            elif r in carried:
                del carried[r]
            elif wanted is not None:
                carried[r] = wanted
                del belief[wanted]
        time += 1
    return time


def name(place: Place) -> str:
    return f"c{place[0]}-{place[1]}"


def write(world: World, folder: Path, hide: bool) -> None:
    robots, totes = list(enumerate(world.robots, 1)), list(enumerate(world.totes, 1))
    objects = [f"r{r} - robot" for r, _ in robots] + [f"tote{t} - tote" for t, _ in totes]
    objects += [f"{name(place)} - place" for place in world.lanes]
    facts = [f"(robot-at r{r} {name(place)}) (empty r{r})" for r, place in robots]
    facts += [f"(tote-at tote{t} {name(tote.place)})" for t, tote in totes]
    facts += [f"(= (prior tote{t} {name(place)}) {p:f})" for t, tote in totes for place, p in tote.prior.items()]
    for predicate, lanes in (("lane", world.lanes), ("clear", world.clear)):
        facts += [f"({predicate} {name(a)} {name(b)})" for a in lanes for b in lanes[a]]
    goals = [f"(tote-at tote{t} {name(tote.goal)})" for t, tote in totes]
    parts = ["\n    ".join(lines) for lines in (objects, facts, goals)]
    problem = "(define (problem site) (:domain hidden)\n  (:objects {})\n  (:init {})\n  (:goal (and {})))\n"
    settings = 'version = 1\nagent_types = ["robot"]\n'
    settings += HIDDEN_TOTES if hide and len(world.totes[0].prior) > 1 else ""
    settings += HIDDEN_LANES if hide and any(len(world.clear[p]) < len(world.lanes[p]) for p in world.lanes) else ""
    settings += "\n[positions]\n" + "".join(f"{name(p)} = [{p[0]}.0, {p[1]}.0]\n" for p in world.lanes)
    folder.mkdir(parents=True, exist_ok=True)
    for file, text in (("domain.pddl", DOMAIN), ("problem.pddl", problem.format(*parts)), ("world.toml", settings)):
        (folder / file).write_text(text)
