"""For each key of a site file: a small site whose makespan is calculated by hand."""

import json
import math
import re
from pathlib import Path

import lamma
import pytest
from support import lamma as command

QUICK = ["--effort=quick", "--bus=inproc"]
YARD = {
    "places": {"shed": [0, 0], "well": [30, 0]},
    "kinds": {"drone": {"skills": ["wash"], "speed": 3}, "rover": {"skills": ["wash"], "payload": 1}},
    "robots": {"gull": {"kind": "drone", "at": "shed"}, "ox": {"kind": "rover", "at": "shed"}},
    "jobs": {"wash panel1": {"at": "well", "takes": 20}},
}
ALONE = YARD | {"robots": {"ox": {"kind": "rover", "at": "shed"}}}
FITTERS = {
    "places": YARD["places"],
    "kinds": {"lifter": {"skills": ["lift"]}, "welder": {"skills": ["weld"]}, "fitter": {"skills": ["lift", "weld"]}},
    "robots": {
        "lee": {"kind": "lifter", "at": "shed"},
        "wes": {"kind": "welder", "at": "shed"},
        "fay": {"kind": "fitter", "at": "well"},
    },
    "jobs": {"install beam1": {"at": "shed"}, "install beam2": {"at": "well"}},
}
CARTS = YARD | {
    "kinds": {"drone": {"speed": 3, "payload": 1}, "rover": {"payload": 1}},
    "jobs": {"carry box1": {"from": "shed", "to": "well"}},
}
BOTH_WAYS = {"shed": {"well": 100, "gate": 10}, "gate": {"well": 15}, "well": {"gate": 40}}

SITES = {
    # By way of the gate: 10 + 15 there, 20 of work, and 40 + 10 back.
    "distances": (
        95,
        {key: ALONE[key] for key in ("kinds", "jobs")}
        | {"distances": BOTH_WAYS, "robots": {"ox": {"kind": "rover", "at": "shed", "end": "shed"}}},
    ),
    # The rover would need 100 + 20. The drone flies the straight 30 m at 3 m/s.
    "distances beside flights": (
        30,
        YARD | {"distances": {"shed": {"well": 100}}, "kinds": YARD["kinds"] | {"drone": {"skills": ["wash"], "speed": 3, "flies": True}}},
    ),
    # A hundredth of a degree along a meridian, at 1 m/s.
    "lat": (
        6_371_008.8 * math.radians(0.01) + 20,
        ALONE | {"places": {"shed": {"lat": 52.09, "lon": 5.12}, "well": {"lat": 52.10, "lon": 5.12}}},
    ),
    # At 60 degrees north, a degree of longitude is half as long. This one crosses the date line.
    "lon": (
        6_371_008.8 * math.radians(0.01) + 20,
        ALONE | {"places": {"shed": {"lat": 60, "lon": 179.99}, "well": {"lat": 60, "lon": -179.99}}},
    ),
    # It may not even set out before 100.
    "shift start": (150, YARD | {"robots": {"ox": {"kind": "rover", "at": "shed", "shift": [100, "1 h"]}}}),
    # The drone would end at 30, but could not be back by 35.
    "shift end": (
        50,
        YARD | {"robots": YARD["robots"] | {"gull": {"kind": "drone", "at": "shed", "end": "shed", "shift": [0, 35]}}},
    ),
    # The drone needs 10 + 60, and the rover 30 + 15.
    "takes": (45, YARD | {"work": {"wash": {"takes": {"drone": 60, "rover": 15}}}, "jobs": {"wash panel1": {"at": "well"}}}),
    # The drone does panel1 in 10 + 5, while the rover does panel2 in 12.
    "takes of a job": (
        15,
        YARD
        | {
            "work": {"wash": {"takes": {"drone": 60, "rover": 12}}},
            "jobs": {"wash panel1": {"at": "well", "takes": {"drone": 5}}, "wash panel2": {"at": "shed"}},
        },
    ),
    # The lifter and the welder work at the welder's pace. With the fitter, it would be 30 + 10.
    "takes of a crew": (
        25,
        FITTERS
        | {
            "work": {"install": {"crew": ["lift", "weld"], "takes": {"lifter": 10, "welder": 25, "fitter": 8}}},
            "jobs": {"install beam1": {"at": "shed"}},
        },
    ),
    # The drone needs 20 + 10 + 20, and the rover 2 + 30 + 2.
    "takes of carry": (34, CARTS | {"work": {"carry": {"takes": {"drone": 20, "rover": 2}}}}),
    # The drone would end at 30.
    "by a robot": (50, YARD | {"jobs": {"wash panel1": {"at": "well", "takes": 20, "by": "ox"}}}),
    # The rover does panel1 in 30 + 20, since only panel2 is open to the drone.
    "by a kind": (
        50,
        YARD | {"work": {"wash": {"takes": 20, "by": ["rover"]}}, "jobs": {"wash panel1": {"at": "well"}, "wash panel2": {"at": "well", "by": "drone"}}},
    ),
    # 5 + 30 + 5. The drone would end at 20.
    "by for carry": (40, CARTS | {"work": {"carry": {"by": ["rover"]}}}),
    # The fitter covers both skills at the well, while the others work at the shed. A crew would have to travel.
    "needs": (40, FITTERS | {"work": {"install": {"needs": ["lift", "weld"], "takes": 40}}}),
    # The fitter alone takes 35, and the pair 25.
    "needs and takes": (
        35,
        FITTERS | {"work": {"install": {"needs": ["lift", "weld"], "takes": {"lifter": 10, "welder": 25, "fitter": 35}}}},
    ),
    # 30 of travel, 300 and 90 of work.
    "units": (420, ALONE | {"jobs": {"wash panel1": {"at": "well", "takes": "0:05:00"}, "wash panel2": {"at": "well", "takes": "1.5 min"}}}),
    # It arrives at 30, waits, and works from 600 to 660.
    "fixed appointment": (660, ALONE | {"jobs": {"wash panel1": {"at": "well", "takes": 60, "earliest": 600, "deadline": 660}}}),
    "two fixed appointments": (
        720,
        ALONE
        | {
            "jobs": {
                "wash panel1": {"at": "well", "takes": 60, "earliest": 600, "deadline": 660},
                "wash panel2": {"at": "well", "takes": 60, "earliest": 660, "deadline": 720},
            }
        },
    ),
    # The truck loads, drives 300 m at 5 m/s and unloads. The drone loads, flies 80 m at 10 m/s and unloads.
    "hand-over": (
        70 + 18,
        {
            "lanes": [["farm", "quay"]],
            "chargers": ["quay"],
            "places": {"farm": [0, 0], "quay": [300, 0], "island": [300, 80]},
            "kinds": {"truck": {"payload": 5, "speed": 5}, "drone": {"payload": 1, "speed": 10, "flies": True, "range": 170, "recharge": 20}},
            "robots": {"ox": {"kind": "truck", "at": "farm"}, "gull": {"kind": "drone", "at": "quay"}},
            "jobs": {"carry parcel1": {"from": "farm", "to": "island"}},
        },
    ),
}
POLISH = {
    "places": {"ground": [0, 0], "Łódź": [30, 0], "start": [0, 500]},
    "kinds": {"Myjka Duża": {"skills": ["мыть"]}},
    "robots": {"Żuk 1": {"kind": "Myjka Duża", "at": "ground"}, "7": {"kind": "Myjka Duża", "at": "start"}},
    # The two objects sound alike.
    "jobs": {"мыть 台车": {"at": "Łódź", "takes": 5}, "мыть 太车": {"at": "Łódź", "takes": 5}},
}


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize("name", SITES)
def test_the_makespan_is_that_calculated_by_hand(name):
    makespan, site = SITES[name]
    world = lamma.write_world(site, "w")
    assert json.loads(command("show", "--world=w", "--format=json").stdout)["warnings"] == []
    assert lamma.run(world, options=QUICK).check().makespan == pytest.approx(makespan, abs=0.02)


def test_an_instruction_may_use_another_word_for_a_verb():
    site = ALONE | {"work": {"wash": {"also": ["hose down"]}}, "jobs": ALONE["jobs"] | {"wash panel2": {"at": "well", "takes": 7}}}
    assert lamma.run(site, "Hose down panel2", options=QUICK).check().makespan == pytest.approx(37, abs=0.02)


def test_jobs_and_pages_have_the_written_names_and_steps_those_of_pddl():
    lamma.write_world(POLISH, "w")
    ran = command("run", "--world=w", "--run-dir=run", "--format=json", *QUICK)
    result = json.loads(ran.stdout)
    assert [(job["name"], job["robots"]) for job in result["jobs"]] == [("мыть 台车", ["Żuk 1"]), ("мыть 太车", ["Żuk 1"])]
    steps = [(step["robot"], step["action"], *step["args"]) for step in result["plan"]["actions"]]
    assert steps[0] == ("zuk-1", "drive", "ground", "lodz")
    assert sorted(steps[1:]) == [("zuk-1", "myt", "tai-che", "lodz"), ("zuk-1", "myt", "tai-che-object", "lodz")]
    assert command("report", "run").returncode == 0
    assert '"lodz":"Łódź"' in Path("run/report.html").read_text(encoding="utf-8")


def test_a_missed_job_is_explained_with_its_written_name():
    lamma.write_world(POLISH | {"jobs": {"мыть 台车": {"at": "Łódź", "takes": 5, "deadline": 10}}}, "w")
    text = command("run", "--world=w", *QUICK).stdout
    assert "мыть 台车" in text and "myt tai-che" not in text


def test_a_fault_may_use_a_written_name():
    result = lamma.run(POLISH, faults="kill Żuk 1 at time 7", options=QUICK).check()
    assert {tuple(job.robots) for job in result.jobs} == {("7",)}
    (fault,) = result.faults
    assert fault.strikes == (lamma.Strike("Żuk 1", 7, 7, None),)
    assert lamma.Handover("мыть 台车", ("Żuk 1",), ("7",)) in fault.handovers
    assert lamma.Interval("Żuk 1", "lost", 7, result.makespan) in result.intervals


def test_a_standing_team_shows_and_accepts_written_names():
    lamma.write_world(POLISH, "w")
    assert "goes to Żuk 1" in command("run", "--world=w", *QUICK).stdout
    command("up", "--world=w", "--run-dir=team")
    try:
        assert "[Żuk 1]" in command("submit", "--goal=(robot-at zuk-1 lodz)", "--wait", "--run=team").stdout
        for words in (["pause", "żuk 1"], ["resume", "Żuk 1"], ["leave", "Żuk 1"], ["join", "Żuk 1"]):
            assert command(*words, "--run=team").returncode == 0, words
        assert re.search("Żuk 1 .* at Łódź", command("status", "--run=team").stdout)
    finally:
        command("down", "--run=team")


def test_a_thousand_unlike_names_make_a_world_that_can_be_read():
    lamma.write_world(ALONE | {"jobs": {f"wash aisle{n}-shelf1": {"at": "well", "takes": 5} for n in range(1100)}}, "w")
    assert lamma.solve("w", goal="(washed aisle1099-shelf1)", options=["--effort=quick"]).check().makespan == pytest.approx(35, abs=0.02)
