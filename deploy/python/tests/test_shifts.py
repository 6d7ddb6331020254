"""Robots with working hours: overload, crews, faults near a shift's end, and standing teams."""

import pytest
from test_lateness import CREW, actions, reach, run, standing

YARD = {
    "places": {"shed": [0, 0], "well": [30, 0], "gate": [60, 0]},
    "kinds": {"rover": {"skills": ["wash"], "payload": 1}},
    "robots": {
        "day": {"kind": "rover", "at": "shed", "shift": [0, 100]},
        "night": {"kind": "rover", "at": "shed", "shift": [200, 400]},
    },
}


def washing(*durations):
    return YARD | {"jobs": {f"wash car{n}": {"at": "shed", "takes": takes} for n, takes in enumerate(durations)}}


def test_work_beyond_the_shifts_is_refused_with_its_name(tmp_path):
    result = run(washing(90, 190, 250), tmp_path)
    assert result["outcome"] == "gave_up"
    assert result["reason"].startswith("wash car2 was not planned") and "within the shifts of day and night" in result["reason"]


def test_a_crew_meets_where_its_members_shifts_overlap(tmp_path):
    welders = {"early": [0, 50], "late": [120, 300]}
    robots = {name: {"kind": "welder", "at": "yard", "shift": shift} for name, shift in welders.items()}
    robots["lifter1"] = {"kind": "lifter", "at": "yard", "shift": [100, 300]}
    result = run(CREW | {"robots": robots}, tmp_path)
    assert result["plan"]["allocator"] == "scheduler"
    assert result["plan"]["makespan"] == pytest.approx(140, abs=0.01)


def test_a_load_that_a_delayed_robot_cannot_deliver_within_its_shift_is_left_for_the_next(tmp_path):
    site = YARD | {"lanes": [["shed", "well", "gate"]], "jobs": {"carry box1": {"from": "shed", "to": "gate"}}}
    result = run(site, tmp_path, "slow day at time 5 by 2.5")
    [job] = result["jobs"]
    assert (result["outcome"], job["robots"]) == ("success", ["day", "night"])


def test_a_robot_that_misses_the_end_of_its_shift_costs_no_job(tmp_path):
    site = washing(60, 150)
    site["robots"] = YARD["robots"] | {"day": YARD["robots"]["day"] | {"end": "well"}}
    result = run(site, tmp_path, "pause day at time 61 for 100", detection_delay=500)
    assert [job["state"] for job in result["jobs"]] == ["done", "done"]


def test_a_standing_team_waits_for_the_shift_that_has_room(tmp_path):
    with standing(washing(150, 20, 20), tmp_path) as team:
        reach(team, "(washed car0)")
        reach(team, "(and (washed car1) (washed car2))")
    assert actions(tmp_path) == ["wash"] * 3
