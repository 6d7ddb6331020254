"""Random sites under arrivals, faults and overload, and their checker. LAMMA_SEEDS=2000..2100 tries other seeds."""

import os
import sys
from pathlib import Path

import program
import pytest

sys.path.append(str(Path(__file__).with_name("changing")))
from combined import campaign, verdict
from combined.cases import Case, draw

# A slow member of a crew, a stall, and twice work that was left undone.
REGRESSIONS = [61, 1106, 1107, 1163]
USUAL = [*REGRESSIONS, *range(4), *range(1000, 1004), *range(2000, 2013)]
SEEDS = campaign.seeds_of(os.environ["LAMMA_SEEDS"]) if "LAMMA_SEEDS" in os.environ else USUAL


@pytest.mark.parametrize("seed", SEEDS)
def test_a_run_keeps_the_rules_and_reports_its_jobs(seed, tmp_path):
    case = draw(seed)
    ran = campaign.run(program.find(os.environ["LAMMA"]), case, tmp_path / "case", campaign.TIME_LIMIT)
    assert verdict.check(case, ran.result, ran.log) == []


def step(action, args, start, end):
    return {"kind": "applied", "robot": "r1", "action": action, "args": args.split(), "start": start, "end": end}


def correct_run():
    """The rover washes one part, and has no time for the other or for the box."""
    site = {
        "places": {"p0": [0, 0], "p1": [10, 0], "p2": [30, 0]},
        "kinds": {"rover": {"speed": 1, "skills": ["wash"], "payload": 1}},
        "robots": {"r1": {"kind": "rover", "at": "p0", "end": "p0"}},
        "work": {"wash": {"takes": 10}},
        "jobs": {
            "wash part1": {"at": "p1", "deadline": 25},
            "wash part2": {"at": "p2", "deadline": 49, "reward": 3},
            "carry box3": {"from": "p0", "to": "p2", "weight": 1, "deadline": 69, "reward": 1},
        },
    }
    log = [step("drive", "p0 p1", 0, 10), step("wash", "part1 p1", 10, 20), step("drive", "p1 p0", 20, 30)]
    rows = []
    for name, job in site["jobs"].items():
        row = {"name": name, "arrived": 0, "deadline": job["deadline"], "reward": job.get("reward")}
        rows.append(row | {"state": "skipped", "robots": [], "start": None, "end": None, "reason": "there is no time"})
    rows[0] |= {"state": "done", "robots": ["r1"], "start": 10, "end": 20, "reason": None}
    measures = {"jobs_done": 1, "job_share": 1 / 3, "reward": 0, "reward_share": 0}
    plan = {"makespan": 30, "actions": list(log)}
    return Case(site, [], []), {"outcome": "success", "deviations": [], "plan": plan, "jobs": rows, "measures": measures}, log


def codes(case, result, log):
    return {code for code, _ in verdict.check(case, result, log)}


def test_the_checker_accepts_a_correct_run():
    assert verdict.check(*correct_run()) == []


@pytest.mark.parametrize(
    ("code", "path", "value"),
    [
        ("too-late", ["site", "jobs", "wash part1", "deadline"], 19),
        ("too-early", ["site", "jobs", "wash part1", "earliest"], 11),
        ("order", ["site", "jobs", "wash part1", "after"], "wash part2"),
        ("too-quick", ["site", "work", "wash", "takes"], 11),
        ("skill", ["site", "kinds", "rover", "skills"], []),
        ("false-success", ["site", "robots", "r1", "end"], "p1"),
        # The rover would have had to go on from p1, instead of going home.
        ("work-left", ["site", "jobs", "wash part2", "deadline"], 51),
        ("work-left", ["site", "jobs", "carry box3", "deadline"], 71),
        ("two-steps", ["log", 2, "start"], 19),
        ("load-aboard", ["log", slice(3, None)], [step("pick-up", "box3 p0", 30, 35)]),
        ("row", ["result", "jobs", 0, "end"], 21),
        ("row", ["result", "jobs", 1, "state"], "missed"),
        ("measure", ["result", "measures", "reward"], 3),
        ("generated-predicate", ["result", "jobs", 1, "reason"], "(may-wash part2) does not hold"),
        ("cut-short", ["result", "deviations"], [{"code": "cut-short", "text": "the time limit was reached"}]),
    ],
)
def test_the_checker_finds_a_planted_error(code, path, value):
    case, result, log = correct_run()
    part = {"site": case.site, "result": result, "log": log}
    for key in path[:-1]:
        part = part[key]
    part[path[-1]] = value
    assert code in codes(case, result, log)


def test_work_is_not_left_if_the_robot_lacks_the_charge_or_learns_of_it_too_late():
    case, result, log = correct_run()
    case.site["jobs"]["wash part2"]["deadline"] = 51
    assert "work-left" not in codes(case, result, [*log, {"kind": "arrived", "goal": "(washed part2)", "time": 25}])
    case.site["chargers"] = ["p0"]
    case.site["kinds"]["rover"] |= {"range": 59, "recharge": 5}
    assert "work-left" not in codes(case, result, log)
