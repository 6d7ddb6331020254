"""The reasons in runs of awkward sites, and their checker."""

import os
import sys
from collections import Counter
from pathlib import Path

import program
import pytest

sys.path.append(str(Path(__file__).with_name("changing")))
from awkward import codes, idle, phrases, reasons, trial, verdict
from awkward.cases import CASES
from awkward.replay import Replay
from awkward.timeline import Timeline
from combined.cases import Case

# Quick runs that leave jobs undone for different reasons.
SEEDS = [*(("storm", seed) for seed in (2, 5, 10, 14, 18, 61, 108)), *(("day", seed) for seed in (1, 5, 7))]


@pytest.mark.parametrize(("family", "seed"), SEEDS)
def test_no_reason_of_a_run_is_false(family, seed, tmp_path):
    case = CASES[family](seed)
    trial.store(program.find(os.environ["LAMMA"]), case, tmp_path / "case")
    findings = verdict.about_reasons(verdict.check(trial.load(case, tmp_path / "case")))
    assert findings == []


def step(kind, text, start=0, end=0, epoch=1):
    robot, action, *args = text.split()
    return {"kind": kind, "robot": robot, "action": action, "args": args, "start": start, "end": end, "epoch": epoch, "step": 1}


def plan(epoch, time, steps, lost=()):
    planned = [step("planned", it) for it in steps]
    return [{"kind": "epoch", "epoch": epoch, "time": time, "lost": lost}, {"kind": "plan", "epoch": epoch, "steps": planned}]


# r2 is killed at 5 s, while it washes car2. r1 drives until 10 s, and could then wash car2 by 2 min.
LOG = [
    *plan(1, 0, ["r1 drive p0 p1", "r1 wash car1 p1", "r2 wash car2 p2"]),
    step("applied", "r1 drive p0 p1", 0, 10),
    step("aborted", "r2 wash car2 p2", 0, 5),
    {"kind": "killed", "robot": "r2", "time": 5},
    {"kind": "lost", "robot": "r2"},
    *plan(2, 5, ["r1 wash car1 p1"], lost=["r2"]),
    step("applied", "r1 wash car1 p1", 10, 30, epoch=2),
]


def run_with(changes, result, log=LOG, options=()):
    site = {
        "places": {"p0": [0, 0], "p1": [10, 0], "p2": [100, 0]},
        "kinds": {"rover": {"skills": ["wash"], "payload": 1}, "drone": {"skills": ["scan"]}},
        "robots": {"r1": {"kind": "rover", "at": "p0"}, "r2": {"kind": "rover", "at": "p2"}, "d1": {"kind": "drone", "at": "p0"}},
        "work": {"wash": {"takes": 20}, "scan": {"takes": 1}},
        "jobs": {
            "wash car1": {"at": "p1"},
            "wash car2": {"at": "p2", "deadline": 60, "reward": 3},
            "scan car3": {"at": "p0", "reward": 1},
            "carry box": {"from": "p1", "to": "p2", "deadline": 100, "reward": 1},
        },
    }
    for name, keys in changes.items():
        next(table[name] for table in site.values() if name in table).update(keys)
    return trial.Run(Case(site, list(options), []), result, log, {})


def check(about, text, changes, log=LOG, options=()):
    """The findings, and how often each claim was true, false or undecided."""
    row = {"name": about, "state": "skipped", "reason": text}
    result = {"outcome": "gave_up", "reason": text} if about == OUTCOME else {"outcome": "success", "jobs": [row]}
    verdicts = Counter()
    return list(reasons.check(Timeline(Replay(run_with(changes, result, log, options))), verdicts)), verdicts


OUTCOME, CAR, SCAN, BOX = "outcome", "wash car2", "scan car3", "carry box"
AT_5 = "wash car2 was given up at 5 s: "
TOO_FAR = "wash car2 was given up at 5 s, after r2 was lost: the nearest rover needed until 2 min, but its deadline is 1 min"
PREFERRED = AT_5 + "other jobs were preferred, and no schedule with them was found that meets its deadline of 2 min 5 s"
ALONE = AT_5 + "no schedule was found that meets its deadline of 1 min, even without the other jobs"
SHIFT = AT_5 + "no schedule was found that meets its deadline of 1 min within the shift of r1, which ends at 40 s"
NOBODY = AT_5 + "r2 was lost, and no other robot had a plan for it"
TOO_LITTLE = AT_5 + "r2 was lost, too little was left of the shift of r1, which ends at 40 s, and no other robot had a plan for it"
OVERDUE = AT_5 + "it takes 20 s, and only 17 s remained until its deadline of 22 s"
PASSED = AT_5 + "its deadline of 4 s had passed"
FIRST = "scan car3 was not planned: its predecessor carry box was left out of the plan: no robot had a plan for it"
BOX_ALONE = "carry box was not planned: no schedule was found that has room for it, even without the other jobs"
ENDED = "the run ended at 30 s before it was done"
NO_WAY = "at 5 s, no way was found for r1 to its final place p2 before its shift ends at 40 s"
NOT_HOME = "r1 was not at its final place p2 when its shift ended at 40 s"
WITHOUT_REWARDS = AT_5 + "no plan was found with the optional jobs, so the team went on without them"
LOOSE, SHORT, LATE = {CAR: {"deadline": 125}}, {"r1": {"shift": [0, 40]}}, {"r1": {"shift": [0, 40], "end": "p2"}}


@pytest.mark.parametrize(
    ("about", "text", "changes"),
    [
        (CAR, TOO_FAR, {}),
        (CAR, PREFERRED, LOOSE),
        (CAR, ALONE, {}),
        (CAR, SHIFT, SHORT),
        (CAR, NOBODY, {}),
        (CAR, NOBODY + "; at 5 s, no robot had a plan for it", {}),
        (CAR, TOO_LITTLE, SHORT),
        (CAR, OVERDUE, {CAR: {"deadline": 22}}),
        (CAR, PASSED, {CAR: {"deadline": 4}}),
        (CAR, WITHOUT_REWARDS, {}),
        (SCAN, FIRST, {SCAN: {"after": BOX}}),
        (SCAN, "carry box was not done", {SCAN: {"found_by": BOX}}),
        (SCAN, ENDED, {SCAN: {"found_by": "wash car1"}}),
        (BOX, BOX_ALONE, {}),
        (OUTCOME, NOT_HOME, LATE),
        (OUTCOME, f"with the planned durations: {TOO_FAR}; {NO_WAY}; and 2 more (r2 went offline)", LATE),
    ],
)
def test_a_true_reason_is_proved(about, text, changes):
    findings, verdicts = check(about, text, changes)
    assert findings == []
    assert {holds for _, holds in verdicts} == {True}


@pytest.mark.parametrize(
    ("claim", "about", "text", "changes"),
    [
        ("a plan began then", CAR, TOO_FAR.replace("at 5 s", "at 7 s"), {}),
        ("it was in no plan from then on", "wash car1", "wash car1 was not planned: no plan was found for it", {}),
        ("it was not done", "wash car1", ENDED, {}),
        ("it had arrived", CAR, TOO_FAR, {CAR: {"found_by": "wash car1"}}),
        ("it was not given up earlier", BOX, "carry box was given up at 5 s: no plan was found for it", {}),
        ("it was not given up earlier", CAR, ENDED, {}),
        ("it names its own job", BOX, TOO_FAR, {}),
        ("the robots were lost", CAR, TOO_FAR.replace("r2", "r1"), {}),
        ("the robots were lost", CAR, NOBODY.replace("r2 was lost", "r1 and r2 were lost"), {}),
        ("the robots were lost", OUTCOME, TOO_FAR + " (d1 went offline)", {}),
        ("the lost robots had the job", BOX, "carry box was given up at 5 s, after r2 was lost: no plan was found for it", {}),
        ("the deadline", CAR, TOO_FAR, {CAR: {"deadline": 61}}),
        ("the end of the shift", CAR, SHIFT, {"r1": {"shift": [0, 41]}}),
        ("those were all the shifts", CAR, SHIFT, SHORT | {"drone": {"skills": ["wash"]}}),
        ("the deadline had passed", CAR, PASSED.replace("4 s", "1 min"), {}),
        ("the time that remained", CAR, OVERDUE.replace("17 s", "15 s"), {CAR: {"deadline": 22}}),
        ("the duration", CAR, OVERDUE, {CAR: {"deadline": 22, "takes": 19}}),
        ("the work took longer than that", CAR, OVERDUE, {CAR: {"deadline": 22, "takes": 16}}),
        ("nobody could end it sooner", CAR, TOO_FAR.replace("2 min", "2 min 1 s"), {}),
        ("that end was too late", CAR, TOO_FAR.replace("2 min", "50 s"), {}),
        ("a robot of that kind was able", CAR, TOO_FAR.replace("rover", "drone"), {}),
        ("it was possible alone", CAR, PREFERRED.replace("2 min 5 s", "1 min"), {}),
        ("it was possible alone", CAR, PREFERRED, LOOSE | {"r1": {"shift": [0, 200], "end": "p0"}}),
        ("it was impossible alone", CAR, ALONE.replace("1 min", "2 min 5 s"), LOOSE),
        ("it was impossible alone", BOX, BOX_ALONE, {BOX: {"deadline": 111}}),
        ("no other robot could do it", CAR, NOBODY, LOOSE),
        ("the robots were able", CAR, NOBODY, {CAR: {"by": ["r1"]}}),
        ("it needs a crew", CAR, AT_5 + "no crew was found for it", {}),
        ("the second cause came later", CAR, NOBODY + "; at 0 s, no plan was found for it", {}),
        ("it is a predecessor", SCAN, FIRST, {}),
        ("the predecessor was left out", SCAN, FIRST.replace(BOX, "wash car1"), {SCAN: {"after": "wash car1"}}),
        ("no other robot could do it", SCAN, FIRST, {SCAN: {"after": BOX}, BOX: {"deadline": 111}}),
        ("no planned job needed it", CAR, AT_5 + "no planned job needs it", {}),
        ("it is optional", CAR, WITHOUT_REWARDS, {"wash car1": {"after": CAR}}),
        ("the team went on without optional jobs", CAR, WITHOUT_REWARDS, {"wash car1": {"reward": 1}}),
        ("an allocator has decided", CAR, AT_5 + "the allocator has declined it", {}),
        ("the policy does not replan", CAR, AT_5 + "this recovery policy does not replan it", {}),
        ("it names the finder", SCAN, "carry box was not done", {}),
        ("the finder was not done", SCAN, "wash car1 was not done", {SCAN: {"found_by": "wash car1"}}),
        ("the run ended then", SCAN, ENDED.replace("30", "25"), {}),
        ("the run ended then", SCAN, ENDED.replace("30", "35"), {}),
        ("no plan was made", SCAN, "no plan was made", {}),
        ("the final place", OUTCOME, NOT_HOME, {"r1": {"shift": [0, 40], "end": "p0"}}),
        ("the robot was not at its final place", OUTCOME, NOT_HOME.replace("p2", "p1"), {"r1": {"shift": [0, 40], "end": "p1"}}),
        ("there was no way to the final place", OUTCOME, NO_WAY.replace("p2", "p0"), {"r1": {"shift": [0, 40], "end": "p0"}}),
        ("no robot was left", OUTCOME, "no robot is left (r2 went offline)", {}),
        ("no step was taken", OUTCOME, "before any step, " + TOO_FAR, {}),
    ],
)
def test_a_planted_false_reason_is_found(claim, about, text, changes):
    findings, verdicts = check(about, text, changes)
    assert verdicts[claim, False]
    assert codes.FALSE in dict(findings)


def test_no_other_job_is_preferred_in_an_empty_plan():
    assert check(CAR, PREFERRED, LOOSE, [*LOG[:6], *plan(2, 5, [], lost=["r2"])])[1]["there were other jobs", False]


def test_what_the_team_could_not_know_is_undecided():
    """The drive was to end at 10 s, and took until 20 s."""
    log = [it | {"end": 20} if it.get("action") == "drive" else it for it in LOG[:-1]]
    for claim, text in ("it was possible alone", PREFERRED), ("no other robot could do it", NOBODY):
        findings, verdicts = check(CAR, text, LOOSE, log)
        assert (findings, verdicts[claim, None], verdicts[claim, True]) == ([], 1, 0)


def test_a_rounded_time_finds_its_plan():
    log = [it | {key: 5.04 for key in ("time", "end") if it.get(key) == 5} for it in LOG]
    assert check(CAR, TOO_FAR, {}, log)[0] == []
    assert check(CAR, TOO_FAR, {}, log[:6])[0] == []


@pytest.mark.parametrize(("time", "is_false"), [(0, False), (6, True)])
def test_a_job_is_not_given_up_before_its_object_arrives(time, is_false):
    log = [*LOG, {"kind": "arrived", "goal": "(washed car2)", "time": time}]
    assert check(CAR, TOO_FAR, {}, log, ["--arrivals", "poisson 0.1"])[1]["it had arrived", False] == is_false


@pytest.mark.parametrize(
    ("code", "about", "text", "changes"),
    [
        (codes.MISSING, CAR, "", {}),
        (codes.UNREADABLE, CAR, "there is no time", {}),
        (codes.UNREADABLE, CAR, AT_5 + "there is no time", {}),
        (codes.UNREADABLE, OUTCOME, TOO_FAR + "; there is no time", {}),
        *((codes.IN_PDDL, CAR, AT_5 + it, {}) for it in ("(washed car2)", "not in :init", "`wash`", "may-wash", "no aerials", "s3")),
        (codes.FALSE, CAR, NOBODY, {CAR: {"earliest": 200, "deadline": 220}}),
        (codes.FALSE, CAR, WITHOUT_REWARDS, LOOSE | {"d1": {"shift": [0, 40], "end": "p2"}}),
        # r1 cannot reach p2 within its shift, and only r1 can fetch the box in time.
        (codes.FALSE, BOX, BOX_ALONE, {
            "r1": {"shift": [0, 40]}, "r2": {"shift": [0, 1]}, "drone": {"payload": 1},
            "d1": {"at": "p1", "shift": [40, 999]}, BOX: {"from": "p0", "deadline": 145},
        }),
    ],
)  # fmt: skip
def test_a_finding_has_its_own_code(code, about, text, changes):
    found = dict(check(about, text, changes)[0])
    assert code in found and (code == codes.FALSE or codes.FALSE not in found)


@pytest.mark.parametrize("options", [[], ["--fault", "vary each by 30%"]])
def test_an_idle_robot_beside_a_job_that_fits_is_a_finding(options):
    account = {"end": 30, "robots": [{"name": "r1", "intervals": []}]}
    rows = [{"name": CAR, "state": "skipped", "arrived": 0, "reason": PREFERRED}]
    run = run_with({CAR: {"deadline": 145}}, {"outcome": "success", "jobs": rows, "account": account}, options=options)
    assert [it for it, _ in idle.check(Timeline(Replay(run)))] == ["idle-robot"]


def test_times_and_lists_are_read():
    assert phrases.seconds("1 h 2 min 3.5 s") == 3723.5
    assert phrases.robots_in("r1, r2, r3 and 2 more") == phrases.Robots(["r1", "r2", "r3"], 2)
