"""Job shops, coalitions and orienteering as site files, and the checks of their plans."""

import os
import sys
from argparse import Namespace
from dataclasses import replace
from pathlib import Path

import pytest
from program import Invalid

sys.path += [str(Path(__file__).with_name(folder)) for folder in ("changing", "fleets")]
from combined.history import Step
from problems import coalitions, measuring, orienteering, shops
from problems.coalitions import Mission, Task

# Machine 0 does both of its quick operations, 2 + 3, while machine 1 does the first part's second one.
SHOP = [[{0: 2, 1: 6}, {1: 3}], [{0: 3, 1: 4}]]
# The depot closes at 25. Stop 3 is worth the most, but then stop 1 has closed. Stops 1 and 2 fit without any slack.
STOPS = """4 1 3 1
0 200
0 0 0 0 0 0 0 0 25
1 3 4 2 5 1 1 1 0 5
2 6 8 3 4 1 1 1 12 12
3 -1 -1 11 8 1 1 1 0 20
"""


def steps_for(site):
    return measuring.plan("site", site, Namespace(lamma=os.environ["LAMMA"], out=None, effort="normal")).steps


def instance(folder, robots):
    (folder / "c1.txt").write_text(STOPS)
    return orienteering.read(folder / "c1.txt", robots)


def test_lamma_finds_the_optimum_of_a_small_shop():
    assert shops.makespan(SHOP, steps_for(shops.site_of(SHOP))) == pytest.approx(5, abs=0.01)


def test_lamma_is_close_to_the_proved_optimum_of_a_mission():
    mission = coalitions.draw(0)
    assert coalitions.makespan(mission, steps_for(coalitions.site_of(mission))) == pytest.approx(513.01, rel=0.02)


@pytest.mark.parametrize(("robots", "best"), [(1, 9), (2, 17)])
def test_lamma_collects_the_greatest_reward(robots, best, tmp_path):
    given = instance(tmp_path, robots)
    assert orienteering.reward(given, orienteering.routes_of(steps_for(orienteering.site_of(given)))) == best


@pytest.mark.parametrize(
    ("message", "number", "change"),
    [
        ("wrong machine", 1, {"crew": ["machine0"]}),
        ("wrong duration", 2, {"end": 6}),
        ("out of order", 1, {"start": 1, "end": 4}),
        ("two steps", 2, {"start": 1, "end": 4}),
        ("not done", 2, {"args": ["part2-face0"]}),
    ],
)
def test_a_wrong_schedule_of_a_shop_is_refused(message, number, change):
    rows = [(0, "part0-face0", 0, 2), (1, "part0-face1", 2, 5), (0, "part1-face0", 2, 5)]
    steps = [Step([f"machine{machine}"], "mill", [face], start, end) for machine, face, start, end in rows]
    assert shops.makespan(SHOP, steps) == 5
    wrong = [replace(step, **change) if n == number else step for n, step in enumerate(steps)]
    with pytest.raises(Invalid, match=message):
        shops.makespan(SHOP, wrong)


@pytest.mark.parametrize(
    ("message", "number", "change"),
    [
        ("a skill is missing", 1, {"crew": ["unit0"]}),
        ("out of order", 2, {"start": 14, "end": 24}),
        ("wrong duration", 0, {"end": 4}),
        ("busy or elsewhere", 1, {"start": 4, "end": 14}),
        ("not done", 2, {"args": ["task0"]}),
        ("not at the end", 3, {"crew": ["unit1"]}),
    ],
)
def test_a_wrong_schedule_of_a_mission_is_refused(message, number, change):
    tasks = [Task((3, 4), 10, ["lift", "weld"], []), Task((3, 4), 10, ["lift"], [0])]
    mission, both = Mission((0, 0), (6, 8), [["lift"], ["weld"]], tasks), ["unit0", "unit1"]
    steps = [
        Step(both, "drive", ["depot", "spot0"], 0, 5),
        Step(both, "do", ["task0"], 5, 15),
        Step(both, "do", ["task1"], 15, 25),
        Step(both, "drive", ["spot1", "home"], 25, 30),
    ]
    assert coalitions.makespan(mission, steps) == 30
    steps[number] = replace(steps[number], **change)
    with pytest.raises(Invalid, match=message):
        coalitions.makespan(mission, steps)


@pytest.mark.parametrize(
    ("message", "routes"),
    [("late at stop 1", [[3, 1]]), ("late at stop 0", [[1, 3]]), ("twice", [[1], [1]]), ("too many", [[1], [2], [3]])],
)
def test_wrong_routes_are_refused(message, routes, tmp_path):
    given = instance(tmp_path, 2)
    assert orienteering.reward(given, [[1, 2], [3]]) == 17
    with pytest.raises(Invalid, match=message):
        orienteering.reward(given, routes)
