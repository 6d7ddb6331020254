"""Results, measures and studies count jobs and rewards, and a user's allocator chooses crews and their order."""

import copy
import json
from pathlib import Path

import lamma
import pandas
import pytest
from studies import rows, write
from support import lamma as command

QUICK = ["--effort=quick", "--bus=inproc"]
STUDY = {"factors": {"effort": "quick", "bus": "inproc"}, "out": "out", "progress": False}
# The medic can treat only one of the first two victims in time.
WARD = {
    "places": {"gate": [0, 0], "left": [-10, 0], "right": [10, 0]},
    "kinds": {"medic": {"skills": ["treat"]}},
    "robots": {"ann": {"kind": "medic", "at": "gate"}},
    "jobs": {
        "treat victim1": {"at": "left", "takes": 5, "deadline": 20, "reward": 3},
        "treat victim2": {"at": "right", "takes": 5, "deadline": 20, "reward": 10},
        "treat victim3": {"at": "right", "takes": 5, "reward": 7},
    },
}
YARD = {
    "places": WARD["places"],
    "kinds": {"rover": {"skills": ["dig"]}},
    "robots": {"ann": {"kind": "rover", "at": "gate"}},
    "jobs": {"dig hole1": {"at": "left", "takes": 5}, "dig hole2": {"at": "right", "takes": 5}},
}

pytestmark = pytest.mark.filterwarnings("ignore:.*too few cases", "ignore:.*duplicate a case", "ignore:.*different planning stages")


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def printed(*args):
    done = command(*args)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_a_result_lists_its_jobs_and_measures_them():
    result = lamma.run(WARD, options=QUICK).check()
    table = pandas.DataFrame(result.jobs).set_index("name")
    assert dict(table.state) == {"treat victim1": "skipped", "treat victim2": "done", "treat victim3": "done"}
    assert list(table.columns) == [key for key in lamma.JobResult.__annotations__ if key != "name"]
    assert (result.jobs[1].robots, result.jobs[1].deadline, bool(result.jobs[0].reason)) == (("ann",), 20, True)
    expected = {"jobs_done": 2, "job_share": 2 / 3, "goal_share": 2 / 3, "reward": 17, "reward_share": 0.85, "service_time": 17.5}
    assert {key: result.measures[key] for key in expected} == pytest.approx(expected, abs=0.01)
    assert "2 of 3 jobs" in repr(result)


def test_a_sites_text_counts_jobs_and_no_facts():
    site = copy.deepcopy(WARD)
    site["jobs"] |= {f"treat victim{n}": {"at": "left", "takes": 5, "deadline": 20, "reward": 0.1} for n in range(4, 10)}
    text = printed("run", "--world", lamma.write_world(site, "ward"), *QUICK)
    assert "2 of 9 jobs, reward 17 of 20.6\n" in text and "skipped: treat victim1" in text and "and 3 more" in text
    complete = printed("run", "--world", lamma.write_world(YARD, "yard"), *QUICK)
    assert "2 of 2 jobs" in complete and "facts" not in text + complete and "metric" not in text


def test_a_skipped_job_is_no_unreached_goal():
    site = copy.deepcopy(WARD)
    del site["jobs"]["treat victim3"]["reward"]
    measures = lamma.run(site, options=QUICK).check().measures
    assert (measures["goal_share"], measures["jobs_done"], measures["reward"]) == (1, 2, 10)


def test_the_service_time_covers_the_done_jobs_of_a_failed_run():
    result = lamma.run(YARD, faults="kill ann at time 20", options=QUICK)
    expected = {"job_share": 0.5, "reward": None, "reward_share": None, "service_time": 15}
    assert not result.ok and {key: result.measures[key] for key in expected} == pytest.approx(expected, abs=0.01)


def test_a_final_place_has_no_service_time():
    site = YARD | {"robots": {"ann": {"kind": "rover", "at": "gate", "end": "gate"}}}
    result = lamma.run(site, arrivals="at 0 100", options=QUICK).check()
    waits = [job.end - job.arrived for job in result.jobs]
    assert len(waits) == 2 and result.measures["service_time"] == pytest.approx(sum(waits) / 2, abs=0.01)


def test_a_world_of_optional_jobs_is_shown_without_warnings():
    site = copy.deepcopy(WARD)
    site["kinds"]["medic"]["payload"] = 1
    site["jobs"]["carry meal1"] = {"from": "left", "to": "right", "deadline": 200, "reward": 2}
    for end in (None, "gate"):
        site["robots"]["ann"]["end"] = end
        shown = json.loads(printed("show", "--world", lamma.write_world(site, "ward"), "--format=json"))
        assert (len(shown["optional"]), shown["warnings"], shown["unreachable"]) == (4, [], [])
        assert set(shown["optional"]) <= set(shown["goals"])


def test_a_study_answers_with_the_reward_and_a_fault_that_costs_some_is_not_harmless():
    study = lamma.study(WARD, seeds=1, **STUDY | {"factors": STUDY["factors"] | {"faults": ["none", "kill ann at time 17"]}})
    assert "The mean share of the reward is 0.50 to 0.85" in study.answer and "makespan" not in study.answer
    found = [(run["completed"], run["verdict"], run["reward"]) for run in study.runs]
    assert found == [(1, "unharmed", 17), (1, "recovered", 10)]


def test_a_study_answers_with_the_share_of_jobs_unless_measures_are_chosen():
    design = STUDY | {"seeds": 1, "factors": STUDY["factors"] | {"faults": ["none", "kill ann at time 20"]}}
    assert "The mean share of jobs done is 0.50 to 1.00" in lamma.study(YARD, **design).answer
    answer = lamma.study(YARD, measures="jobs_done", **design).answer
    assert "The mean number of jobs done is 1.0 to 2.0" in answer and "share" not in answer
    with pytest.raises(lamma.LammaError, match="did you mean `reward`"):
        lamma.study(YARD, measures=["rewrad"], **design)


def test_a_script_keeps_its_own_reward():
    lamma.write_world(YARD, "w")
    write("score.sh", """echo '{"reward": -4}'""")
    head = "seeds = 1\nfiles = ['score.sh']\nmeasures = ['reward']\nmeasure_with = 'sh score.sh {run}'"
    write("s.toml", f"{head}\ntask.world = 'w'\nfactors.bus = 'inproc'")
    assert "The mean reward is -4" in printed("study", "s.toml", "--out=out")
    assert [(float(run["reward"]), run["reward_measured"]) for run in rows("out/runs.csv")] == [(-4, "")]


def test_a_world_function_may_return_a_folder_whose_changes_are_noticed():
    for seed in range(3):
        lamma.write_world(YARD | {"places": {"gate": [0, 0], "left": [-10, 0], "right": [10 + seed, 0]}}, f"w{seed}")

    def folder(seed):
        return Path(f"w{seed}")

    assert len({run["makespan"] for run in lamma.study(folder, seeds=2, **STUDY).runs}) == 2
    write("w0/notes.txt", "no part of the world")
    assert len(lamma.study(folder, seeds=3, **STUDY).runs) == 3
    write("w1/problem.pddl", Path("w2/problem.pddl").read_text())
    with pytest.raises(lamma.LammaError, match="the world w1 differs"):
        lamma.study(folder, seeds=3, **STUDY)


@pytest.mark.parametrize("order", [["hole1", "hole2"], ["hole2", "hole1"]])
def test_a_function_enforces_its_order(order):
    def allocate(robots, jobs):
        return lamma.Assignment({"ann": [job for hole in order for job in jobs if hole in job.goal[0]]}, ordered=True)

    steps = lamma.run(YARD, allocator=allocate, options=QUICK).check().steps
    assert [step.args[0] for step in steps if step.action == "dig"] == order


def test_a_function_sees_rewards_and_declines_by_omission():
    def allocate(robots, jobs):
        return {"ann": [job for job in jobs if job.reward == 3]}

    result = lamma.run(WARD, allocator=allocate, options=QUICK).check()
    assert [job.state for job in result.jobs] == ["done", "skipped", "skipped"]


@pytest.mark.parametrize("partner", ["bob", "cem"])
def test_a_function_chooses_a_whole_crew(partner):
    site = {
        "places": WARD["places"],
        "kinds": {"crane": {"skills": ["lift"]}, "welder": {"skills": ["weld"]}},
        "robots": {"ann": {"kind": "crane", "at": "gate"}, "bob": {"kind": "welder", "at": "gate"}, "cem": {"kind": "welder", "at": "right"}},
        "work": {"mount": {"crew": ["lift", "weld"], "takes": 5}},
        "jobs": {"mount beam1": {"at": "left"}},
    }

    def allocate(robots, jobs):
        assert [job.seats for job in jobs] == [(("ann",), ("bob", "cem"))]
        return {partner: jobs, "ann": jobs}

    [job] = lamma.run(site, allocator=allocate, options=QUICK).check().jobs
    assert set(job.robots) == {"ann", partner}
