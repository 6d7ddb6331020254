"""`lamma.run`, `solve`, `study` and `write_world`."""

import contextlib
import copy
import math
import os
import signal
import traceback
import warnings
from pathlib import Path

import lamma
import pytest
import tomllib
from support import PACKAGE, eventually

ROOT = PACKAGE.parents[1]
SOLAR = ROOT / "domains/solar/site.toml"
QUICK = ["--effort=quick"]
YARD = {
    "places": {"gate": [0, 0], "left": [-10, 0], "right": [10, 0]},
    "kinds": {"rover": {"skills": ["dig"]}},
    "robots": {"ann": {"kind": "rover", "at": "gate"}, "bob": {"kind": "rover", "at": "gate"}},
    "jobs": {"dig hole1": {"at": "left", "takes": 5}, "dig hole2": {"at": "right", "takes": 5}},
}


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def all_to_bob(robots, jobs):
    return {"bob": jobs}


def processes_under(folder):
    found = []
    for entry in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if os.fsencode(folder) in (entry / "cmdline").read_bytes():
                found.append(entry.name)
    return found


def test_the_version_is_that_of_the_workspace():
    assert lamma.__version__ == tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["package"]["version"]


def test_a_world_is_a_file_a_dict_a_folder_or_a_scene():
    worlds = [SOLAR, tomllib.loads(SOLAR.read_text()), lamma.write_world(SOLAR, "-my farm")]
    results = [lamma.solve(world, "Wash panel3", options=QUICK).check() for world in worlds]
    assert results[0].steps == results[1].steps == results[2].steps
    assert results[0].steps[-1] == lamma.PlanStep(("husky",), "wash", ("panel3", "east"), pytest.approx(70, abs=0.1), results[0].makespan)
    assert results[0].read_back == "Wash panel3."
    assert lamma.run("FloorPlan6", "Open the fridge", options=["--team=robot1"]).steps[-1].action == "OpenObject"


def test_a_crews_step_lists_all_its_robots():
    site = YARD | {"work": {"dig": {"crew": ["dig", "dig"]}}}
    step = lamma.run(site, "Dig hole1", options=QUICK).check().steps[-1]
    assert (sorted(step.robots), step.args) == (["ann", "bob"], ("hole1", "left"))


@pytest.mark.needs("python:pandas")
def test_tables_and_steps_are_data_frames():
    import pandas

    jobs = pandas.DataFrame({"at": ["left", "right"], "takes": [5, 5], "earliest": [None, 40]}, index=list(YARD["jobs"]))
    places = pandas.DataFrame({"name": list(YARD["places"]), "x": [0, -10, 10], "y": 0})
    steps = pandas.DataFrame(lamma.run(YARD | {"jobs": jobs, "places": places}, options=QUICK).steps)
    assert list(steps.columns) == ["robots", "action", "args", "start", "end"]
    assert steps["end"].max() == pytest.approx(45, abs=0.1)


def test_an_infeasible_task_is_a_result_and_bad_input_an_exception():
    result = lamma.run(SOLAR, faults="kill crazyflie at time 1", options=QUICK)
    assert (result.ok, result.outcome, result.makespan) == (False, "infeasible", None)
    with pytest.raises(lamma.LammaError, match="its predecessor inspect panel4 was left out of the plan: crazyflie was lost"):
        result.check()
    with pytest.raises(lamma.LammaError, match=r"^job `dig hole1`: there is no place `lefft`; did you mean `left`\?$"):
        lamma.run(YARD | {"jobs": {"dig hole1": {"at": "lefft", "takes": 5}}})
    with pytest.raises(lamma.LammaError) as raised:
        lamma.solve(YARD, goal="(digged hole9)")
    assert (raised.value.code, raised.value.diagnostics[0]["code"]) == ("bad_input", "pddl::unknown-object")
    with pytest.raises(lamma.LammaError, match="--nonsense"):
        lamma.run(YARD, options=["--nonsense"])


def test_a_deviation_and_a_fault_without_effect_are_warnings():
    with pytest.warns(UserWarning, match="kill ann at time 9000"):
        lamma.run(YARD, faults=["kill ann at time 9000"], options=QUICK)
    with pytest.warns(UserWarning) as caught:
        result = lamma.run(YARD, allocator=lambda robots, jobs: {"nobody": jobs}, options=QUICK)
    assert [str(warning.message) for warning in caught] == [deviation.text for deviation in result.deviations] != []
    assert result.reason.startswith("the allocator `<lambda>` named the robot `nobody`")


def test_an_allocator_is_a_closure_that_may_ask_for_travel_times():
    times, events = [], []

    def allocate(robots, jobs, situation):
        times.append(situation.travel_times("bob", ["left", "right"])[0][1])
        return {"bob": jobs}

    result = lamma.run(YARD, allocator=allocate, progress=events.append, options=QUICK).check()
    assert {step.robots for step in result.steps} == {("bob",)}
    assert times == [pytest.approx(20, abs=0.1)]
    assert [event["kind"] for event in events].count("applied") == len(result.steps)


def test_an_allocators_exception_ends_the_run_and_keeps_its_traceback(tmp_path):
    def broken(robots, jobs):
        return 1 / 0

    with pytest.raises(ZeroDivisionError) as raised:
        lamma.run(YARD, allocator=broken)
    assert traceback.extract_tb(raised.tb)[-1].name == "broken"
    assert not processes_under(tmp_path)


def test_ctrl_c_ends_all_processes(tmp_path):
    def interrupt(event):
        if event["kind"] == "requested":
            assert len(processes_under(tmp_path)) >= 5
            signal.raise_signal(signal.SIGINT)

    with pytest.raises(KeyboardInterrupt):
        lamma.run(YARD, progress=interrupt, options=["--step-ms=20000"])
    assert not processes_under(tmp_path)


def test_a_long_call_shows_one_line_on_a_terminal(capsys, monkeypatch):
    monkeypatch.setattr("sys.stderr.isatty", lambda: True)
    monkeypatch.setattr("lamma._progress._DELAY", 0)
    lamma.run(YARD, options=QUICK)
    shown = capsys.readouterr().err
    # The coordinator and the simulator write their last events in either order.
    assert ("\rlamma: finished" in shown or "\rlamma: step 4 of 4" in shown) and "\n" not in shown


@pytest.mark.filterwarnings("ignore:.*too few cases", "ignore:.*different planning stages")
def test_a_study_calls_functions_resumes_and_notices_another_function():
    made = []

    def make_site(seed, takes):
        made.append((seed, takes))
        site = copy.deepcopy(YARD)
        site["jobs"]["dig hole1"]["takes"] = takes + seed
        return site

    def interrupt(event):
        if event.get("result", {}).get("key", "").startswith("run 1:"):
            raise KeyboardInterrupt

    design = {"seeds": [3], "factors": {"takes": [5.0, 7.5], "effort": "quick"}, "out": "my study"}
    methods = {"lamma": {}, "bob's": {"allocator": all_to_bob}}
    with pytest.raises(KeyboardInterrupt):
        lamma.study(make_site, methods=methods, progress=interrupt, **design)
    study = lamma.study(make_site, methods=methods, **design)
    assert set(made) == {(3, 5.0), (3, 7.5)}
    assert (study.out / "progress.jsonl").read_text().count('"run 1:') == 1
    makespans = {(run["takes"], run["method"]): math.floor(run["makespan"] * 2) / 2 for run in study.runs}
    assert makespans == {(5, "lamma"): 18, (7.5, "lamma"): 20.5, (5, "bob's"): 43, (7.5, "bob's"): 45.5}
    assert all(pair["ratio"] > 2 for pair in study.pairs if pair["measure"] == "makespan") and study.pairs
    with pytest.raises(lamma.LammaError):
        lamma.study(make_site, methods=methods | {"bob's": {"allocator": lambda robots, jobs: {"ann": jobs}}}, **design)


@pytest.mark.filterwarnings("ignore:.*duplicate a case")
def test_a_study_copies_a_site_file_with_its_tables_and_notices_an_edit():
    Path("farm").mkdir()
    Path("farm/site.toml").write_text("jobs = 'jobs.csv'\n" + SOLAR.read_text().split("[jobs]")[0])
    Path("farm/jobs.csv").write_text("name,at\nwash panel1,well\n")
    design = {"seeds": 1, "factors": {"effort": "quick"}, "out": "study"}
    assert [run["completed"] for run in lamma.study("farm/site.toml", **design).runs] == [1]
    assert [run["completed"] for run in lamma.study("farm/site.toml", **design | {"seeds": 2}).runs] == [1, 1]
    Path("farm/jobs.csv").write_text("name,at\nwash panel1,east\n")
    with pytest.raises(lamma.LammaError):
        lamma.study("farm/site.toml", **design)


def test_a_second_team_warns_of_the_first():
    world = lamma.write_world(YARD, "yard")
    with lamma.Team.up(world) as first, pytest.warns(UserWarning, match=first.run_dir.name):
        lamma.Team.up(world).down()
    eventually(lambda: not first.is_up())
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        lamma.Team.up(world).down()
