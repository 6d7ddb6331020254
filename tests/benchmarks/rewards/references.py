"""The greatest reward of a small rescue, and that of a greedy schedule. Neither uses lamma."""

import math
from collections.abc import Iterator

from rewards.rescue import BASE, DRONE_SPEED, MEDIC_SPEED, SCOUTING, Rescue

# For each victim on a medic's route, the latest start of the treatment with which the rest of the route is in time.
Route = dict[int, float]


def optimum(rescue: Rescue, grace: float = 0) -> int:
    """The greatest reward if every deadline is later by `grace`. There may be one drone at most.

    It tries the sets of victims in falling order of reward, and each way to split a set into routes. Routes can be kept
    if and only if the drone can scout each victim by the latest start, since nothing else connects the robots.
    """
    assert rescue.drones <= 1
    routes: dict[int, list[Route]] = {}
    for order in orders(rescue, grace, [], BASE, 0):
        routes.setdefault(sum(1 << n for n in order), []).append(latest_starts(rescue, grace, order))
    # The sets of victims, as bits, that 0, 1, 2, ... medics can treat.
    covered = [{0}]
    for _ in range(rescue.medics):
        covered.append({others | own for others in covered[-1] for own in routes if not others & own})

    def splits(victims: int, medics: int) -> Iterator[Route]:
        if not victims:
            yield {}
            return
        for own, choices in routes.items():
            # The medics are alike, so the next one takes the first victim.
            if own & victims & -victims and own & victims == own and victims ^ own in covered[medics - 1]:
                for others in splits(victims ^ own, medics - 1):
                    for route in choices:
                        yield others | route

    ranked = []
    for victims in covered[-1]:
        ranked.append((sum(victim.reward for n, victim in enumerate(rescue.victims) if victims >> n & 1), victims))
    for reward, victims in sorted(ranked, reverse=True):
        for due in splits(victims, rescue.medics):
            if not rescue.drones or can_scout(rescue, due):
                return reward
    return 0


def orders(rescue: Rescue, grace: float, order: list[int], place: int, time: float) -> Iterator[list[int]]:
    """Every order in which one medic can go on to treat victims, if no scouting delays it."""
    yield order
    for n, victim in enumerate(rescue.victims):
        end = time + rescue.distance(place, victim.place) / MEDIC_SPEED + victim.takes
        if n not in order and end <= victim.deadline + grace:
            yield from orders(rescue, grace, [*order, n], victim.place, end)


def latest_starts(rescue: Rescue, grace: float, order: list[int]) -> Route:
    route, start, place = {}, math.inf, BASE
    for n in reversed(order):
        victim = rescue.victims[n]
        start = min(victim.deadline + grace, start - rescue.distance(victim.place, place) / MEDIC_SPEED) - victim.takes
        route[n], place = start, victim.place
    return route


def can_scout(rescue: Rescue, due: Route) -> bool:
    """Dynamic programming over the victims that are left and the drone's place."""
    layer = {(frozenset(due), BASE): 0.0}
    for _ in due:
        following: dict[tuple[frozenset[int], int], float] = {}
        for (left, place), time in layer.items():
            ends = {n: time + rescue.distance(place, rescue.victims[n].place) / DRONE_SPEED + SCOUTING for n in left}
            if all(end <= due[n] for n, end in ends.items()):
                for n, end in ends.items():
                    state = left - {n}, rescue.victims[n].place
                    following[state] = min(end, following.get(state, math.inf))
        layer = following
    return bool(layer)


def greedy(rescue: Rescue) -> list[int]:
    """The victims treated if each, by earliest deadline, gets the drone and the medic that arrive first, or is skipped."""
    medics, drones = [(0.0, BASE)] * rescue.medics, [(0.0, BASE)] * rescue.drones

    def first(robots: list[tuple[float, int]], speed: float, goal: int) -> tuple[float, int]:
        return min((time + rescue.distance(place, goal) / speed, n) for n, (time, place) in enumerate(robots))

    treated = []
    for _, n in sorted((victim.deadline, n) for n, victim in enumerate(rescue.victims)):
        victim, scouted = rescue.victims[n], 0.0
        if drones:
            arrival, drone = first(drones, DRONE_SPEED, victim.place)
            scouted = arrival + SCOUTING
        arrival, medic = first(medics, MEDIC_SPEED, victim.place)
        end = max(arrival, scouted) + victim.takes
        if end < victim.deadline:
            treated.append(n)
            medics[medic] = end, victim.place
            if drones:
                drones[drone] = scouted, victim.place
    return treated
