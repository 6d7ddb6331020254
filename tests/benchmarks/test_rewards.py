"""lamma's reward on overloaded sites, and the exact optimum that it is compared with."""

import os
import random
from dataclasses import replace
from itertools import permutations, product
from statistics import mean

import program
import pytest
from rewards import overloaded, references
from rewards.rescue import BASE, DRONE_SPEED, MEDIC_SPEED, SCOUTING, draw


@pytest.mark.parametrize("as_pddl", [False, True])
@pytest.mark.parametrize("drones", [0, 1])
def test_the_reward_is_close_to_the_optimum(drones, as_pddl):
    lamma, ratios = program.find(os.environ["LAMMA"]), []
    for seed in range(3):
        rescue, best = overloaded.small_site(seed, drones)
        ratios.append(overloaded.reward_of(rescue, overloaded.solve(lamma, rescue, as_pddl=as_pddl).treated) / best)
    assert max(ratios) <= 1 and mean(ratios) >= 0.98


def by_enumeration(rescue):
    """Tries each order of scouting, each order of treatment, and each choice of medics. Late victims are skipped."""
    best = 0
    orders = list(permutations(rescue.victims))
    for flight in orders if rescue.drones else [()]:
        scouted, time, place = {}, 0, BASE
        for victim in flight:
            time += rescue.distance(place, victim.place) / DRONE_SPEED + SCOUTING
            scouted[victim], place = time, victim.place
        for order, choice in product(orders, product(range(rescue.medics), repeat=len(rescue.victims))):
            medics, reward = [(0, BASE)] * rescue.medics, 0
            for victim, medic in zip(order, choice, strict=True):
                time, place = medics[medic]
                end = max(time + rescue.distance(place, victim.place) / MEDIC_SPEED, scouted.get(victim, 0)) + victim.takes
                if end <= victim.deadline:
                    medics[medic], reward = (end, victim.place), reward + victim.reward
            best = max(best, reward)
    return best


def test_the_optimum_is_that_of_plain_enumeration():
    delayed = 0
    for seed in range(30):
        plain = draw(random.Random(seed), victims=4, places=4, medics=2, horizon=260)
        # With short ways and early deadlines, waiting for the drone costs victims.
        victims = [replace(victim, deadline=victim.deadline - 50) for victim in plain.victims]
        plain = replace(plain, places=[(x // 3, y // 3) for x, y in plain.places], victims=victims)
        scouted = replace(plain, drones=1)
        optima = [references.optimum(plain), references.optimum(scouted)]
        assert optima == [by_enumeration(plain), by_enumeration(scouted)]
        delayed += optima[1] < optima[0]
    assert delayed
