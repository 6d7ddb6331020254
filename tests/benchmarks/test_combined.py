"""Random sites under arrivals, faults and overload, and their checker. LAMMA_SEEDS=2000..2100 tries other seeds."""

import os
import sys
from pathlib import Path

import program
import pytest

sys.path.append(str(Path(__file__).with_name("changing")))
from combined import account, campaign, verdict
from combined.cases import Case, draw
from combined.draw_keys import KEYS

# A slow member of a crew, a stall, and twice work that was left undone.
REGRESSIONS = [61, 1106, 1107, 1163, 2070, 2074, 2109, 2130, 3062, 3104]
# Between them, these have each of `draw_keys.KEYS`, arrivals and faults.
KEYED = range(3000, 3009)
USUAL = [*REGRESSIONS, *range(4), *range(1000, 1004), *range(2000, 2013), *KEYED]
SEEDS = campaign.seeds_of(os.environ["LAMMA_SEEDS"]) if "LAMMA_SEEDS" in os.environ else USUAL


@pytest.mark.parametrize("seed", SEEDS)
def test_a_run_keeps_the_rules_and_reports_its_jobs(seed, tmp_path):
    case = draw(seed)
    ran = campaign.run(program.find(os.environ["LAMMA"]), case, tmp_path / "case", campaign.TIME_LIMIT)
    assert [*verdict.check(case, ran.result, ran.log), *account.check(case, ran.result, ran.log)] == []


# The replay does not model these faults, but the rows of the jobs and the account must be true under them too.
FURTHER_FAULTS = ["vary each by 30%", "unable {robot} {move} at time 15", "disturb {robot} at time 8 move {load} to p0", "loss 5%", "delay 2ms"]


@pytest.mark.parametrize("seed", SEEDS if "LAMMA_SEEDS" in os.environ else range(1000, 1015))
def test_the_account_is_true_under_every_kind_of_fault(seed, tmp_path):
    case = draw(seed)
    load = next((job.split()[1] for job in case.site["jobs"] if job.startswith("carry")), None)
    robot, row = next(iter(case.site["robots"].items()))
    move = "fly" if case.site["kinds"][row["kind"]].get("flies") else "drive"
    fault = FURTHER_FAULTS[seed % len(FURTHER_FAULTS)].format(robot=robot, move=move, load=load)
    case = Case(case.site, [*case.options, "--fault", fault if load or "disturb" not in fault else FURTHER_FAULTS[0]], case.traits)
    ran = campaign.run(program.find(os.environ["LAMMA"]), case, tmp_path / "case", campaign.TIME_LIMIT)
    assert [it for it in verdict.check(case, ran.result, ran.log) if it[0] in ("error", "row", "rows")] == []
    assert list(account.check(case, ran.result, ran.log)) == []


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
    states = ["driving", "working", "driving"]
    intervals = [{"state": state, "start": it["start"], "end": it["end"]} for state, it in zip(states, log, strict=True)]
    told = {"end": 30, "robots": [{"name": "r1", "intervals": intervals}], "faults": []}
    result = {"outcome": "success", "deviations": [], "plan": plan, "jobs": rows, "measures": measures, "account": told}
    return Case(site, [], []), result, log


def codes(case, result, log):
    return {code for code, _ in verdict.check(case, result, log)}


def planted(run, path, value):
    case, result, log = run
    part = {"site": case.site, "result": result, "log": log}
    for key in path[:-1]:
        part = part[key]
    part[path[-1]] = value
    return run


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
    assert code in codes(*planted(correct_run(), path, value))


@pytest.mark.parametrize(("key", "value"), [("start", 11), ("start", 9), ("state", "waiting")])
def test_the_checker_finds_a_planted_error_in_the_account(key, value):
    assert list(account.check(*correct_run())) == []
    assert list(account.check(*planted(correct_run(), ["result", "account", "robots", 0, "intervals", 1, key], value)))


def test_work_is_not_left_if_the_robot_lacks_the_charge_or_learns_of_it_too_late():
    case, result, log = correct_run()
    case.site["jobs"]["wash part2"]["deadline"] = 51
    assert "work-left" not in codes(case, result, [*log, {"kind": "arrived", "goal": "(washed part2)", "time": 25}])
    case.site["chargers"] = ["p0"]
    case.site["kinds"]["rover"] |= {"range": 59, "recharge": 5}
    assert "work-left" not in codes(case, result, log)


def test_a_refusal_before_any_fault_needs_required_jobs_that_do_not_fit():
    case, result, _ = correct_run()
    case.options.extend(["--fault", "slow r1 at time 5 by 4"])
    result["outcome"], result["reason"] = "gave_up", "there is no time"
    assert "required-jobs-fit" in codes(case, result, [])
    case.site["jobs"]["wash part1"]["deadline"] = 19
    case.site["jobs"]["wash part2"]["deadline"] = 999
    assert not {"required-jobs-fit", "work-left"} & codes(case, result, [])
    assert "work-left" in codes(case, result, [{"kind": "plan"}])


def test_a_job_never_arrives_only_if_no_robot_is_left():
    case, result, log = planted(correct_run(), ["result", "jobs", 1, "arrived"], 40)
    assert "row" in codes(case, result, log)
    assert "row" not in codes(case, result, [*log, {"kind": "outage", "member": "r1", "cause": "kill", "start": 30}])


def test_the_usual_seeds_have_every_key():
    assert {*KEYS, "arrivals", "kill", "slow"} <= {trait for seed in KEYED for trait in draw(seed).traits}


def keyed_run():
    """The rover goes up a slope, and mends a part with the mule. There is no time for the second part within its shift."""
    case, result, _ = correct_run()
    case.site.update(
        places={"p0": {}, "p1": {}},
        distances={"p0": {"p1": 10}, "p1": {"p0": 6}},
        kinds={"rover": {"speed": 1, "skills": ["grip", "lift"], "payload": 1}, "mule": {"speed": 1, "skills": ["weld"]}},
        robots={"r1": {"kind": "rover", "at": "p0", "end": "p0", "shift": [5, 42]}, "r2": {"kind": "mule", "at": "p1"}},
        work={"mend": {"takes": {"rover": 4, "mule": 10}, "needs": ["grip", "weld", "lift"], "by": ["r1", "mule"]}},
        jobs={"mend part1": {"at": "p1"}, "mend part2": {"at": "p1", "reward": 3, "takes": {"mule": 12}}},
    )
    log = [step("drive", "p0 p1", 5, 15), step("mend", "r2 r1 part1 p1", 15, 25), step("drive", "p1 p0", 25, 31)]
    done, skipped, _ = result["jobs"]
    result["jobs"] = [
        done | {"name": "mend part1", "deadline": None, "robots": ["r1", "r2"], "start": 15, "end": 25},
        skipped | {"name": "mend part2", "deadline": None},
    ]
    result["plan"]["makespan"], result["measures"]["job_share"] = 31, 0.5
    return case, result, log


def test_the_checker_accepts_a_correct_run_with_further_keys():
    assert verdict.check(*keyed_run()) == []


@pytest.mark.parametrize(
    ("code", "path", "value"),
    [
        ("too-quick", ["site", "distances", "p0", "p1"], 11),
        ("too-quick", ["site", "distances", "p1", "p0"], 7),
        ("too-slow", ["site", "distances", "p1", "p0"], 5),
        # The other direction's length then holds both ways.
        ("too-quick", ["site", "distances", "p1"], {}),
        ("no-lane", ["site", "distances"], {"p0": {"p2": 5}, "p1": {"p2": 5}}),
        ("before-shift", ["site", "robots", "r1", "shift", 0], 6),
        ("after-shift", ["site", "robots", "r1", "shift", 1], 30),
        ("before-shift", ["site", "robots", "r2", "shift"], [16, 99]),
        ("after-shift", ["site", "robots", "r2", "shift"], [0, 24]),
        ("work-left", ["site", "robots", "r1", "shift", 1], 44),
        ("too-quick", ["site", "work", "mend", "takes", "rover"], 11),
        ("too-quick", ["site", "work", "mend", "takes", "mule"], 11),
        ("too-slow", ["site", "work", "mend", "takes", "mule"], 9),
        ("too-quick", ["site", "jobs", "mend part1", "takes"], {"rover": 11}),
        ("work-left", ["site", "jobs", "mend part2", "takes", "mule"], 10),
        ("by", ["site", "work", "mend", "by"], ["r1"]),
        ("by", ["site", "jobs", "mend part1", "by"], ["mule"]),
        ("skill", ["site", "kinds", "rover", "skills"], ["grip"]),
        ("skill", ["log", 1, "args"], ["r1", "r1", "part1", "p1"]),
    ],
)
def test_the_checker_finds_a_planted_error_with_further_keys(code, path, value):
    assert code in codes(*planted(keyed_run(), path, value))


def test_only_the_named_robots_may_carry():
    case, result, log = correct_run()
    log += [step("pick-up", "box3 p0", 30, 35)]
    assert "by" not in codes(case, result, log)
    case.site["work"]["carry"] = {"by": ["drone"]}
    assert "by" in codes(case, result, log)


def test_work_is_not_left_if_it_is_for_other_robots():
    case, result, log = planted(keyed_run(), ["site", "robots", "r1", "shift", 1], 44)
    case.site["jobs"]["mend part2"]["by"] = ["rover"]
    assert codes(case, result, log) == set()


@pytest.mark.parametrize(("lon", "expected"), [(0.0001798, set()), (0.000181, {"too-quick"}), (0.000179, {"too-slow"})])
def test_degrees_are_measured_on_the_globe(lon, expected):
    """At this latitude, 0.0001798 degrees to the east are 10 m."""
    case, result, log = correct_run()
    case.site["places"] = {name: {"lat": 60, "lon": lon * steps} for name, steps in (("p0", 0), ("p1", 1), ("p2", 4))}
    assert codes(case, result, log) == expected
