"""Late and slow robots: steps that cannot meet their deadlines, slow crews, and windows and late loads in standing teams."""

import contextlib
import json
import threading
import time

import pytest
from lamma import Executor, Team
from support import HANG, eventually, lamma, serve

WARD = {
    "places": {"base": [0, 0], "mill": [100, 0], "barn": [110, 0]},
    "kinds": {"medic": {"skills": ["treat"]}},
    "robots": {"m1": {"kind": "medic", "at": "base"}},
    "work": {"treat": {"takes": 100}},
    "jobs": {"treat victim1": {"at": "mill", "deadline": 205}, "treat victim2": {"at": "barn", "deadline": 313}},
}
CREW = {
    "places": {"yard": [0, 0]},
    "kinds": {"lifter": {"skills": ["lift"]}, "welder": {"skills": ["weld"]}},
    "robots": {"lifter1": {"kind": "lifter", "at": "yard"}, "welder1": {"kind": "welder", "at": "yard"}},
    "work": {"fix": {"crew": ["lift", "weld"], "takes": 10}},
    "jobs": {"fix beam1": {"at": "yard"}, "fix beam2": {"at": "yard"}},
}
GARAGE = {
    "places": {"garage": [0, 0], "yard": [10, 0], "shed": [0, 10]},
    "kinds": {"washer": {"skills": ["wash"]}},
    "robots": {"r1": {"kind": "washer", "at": "garage"}},
    "jobs": {"wash car1": {"at": "yard", "takes": 5}},
}
# The cart has room for one meal, and washing takes it past the deadline of the first.
KITCHEN = {
    "places": {"kitchen": [0, 0], "ward": [10, 0], "hall": [0, 10]},
    "kinds": {"cart": {"skills": ["carry", "wash"], "payload": 1}},
    "robots": {"cart1": {"kind": "cart", "at": "kitchen"}},
    "jobs": {
        "carry meal1": {"from": "kitchen", "to": "ward", "weight": 1, "deadline": 100},
        "carry meal2": {"from": "kitchen", "to": "hall", "weight": 1, "deadline": 5000},
        "wash floor1": {"at": "hall", "takes": 200},
    },
}


def generate(site, folder):
    (folder / "site.json").write_text(json.dumps(site))
    made = lamma("new", "--world", folder / "world", "--site", folder / "site.json")
    assert made.returncode == 0, made.stderr
    return folder / "world"


def entries(folder, *kinds):
    # A standing team may be writing the last line.
    lines = (folder / "run/record.jsonl").read_text().split("\n")[:-1]
    return [entry for entry in map(json.loads, lines) if entry["kind"] in kinds]


def actions(folder):
    return [entry["action"] for entry in entries(folder, "applied")]


def run(site, folder, *faults, detection_delay=0):
    usual = "--run-dir", folder / "run", "--bus=inproc", "--format=json", f"--time-limit={HANG}"
    options = f"--detection-delay={detection_delay}", *(f"--fault={fault}" for fault in faults)
    done = lamma("run", "--world", generate(site, folder), *usual, *options)
    assert done.stdout, done.stderr
    return json.loads(done.stdout)


@contextlib.contextmanager
def standing(site, folder, settings="", executor=None):
    world = generate(site, folder)
    with (world / "world.toml").open("a") as file:
        file.write(settings)
    with Team.up(world, run_dir=folder / "run", executor=executor, options=["--no-http"]) as team:
        yield team


def reach(team, goal):
    mission = team.submit(goal=goal).wait(HANG)
    assert mission.state == "done", mission.reason


def is_idle_at(team, place):
    robot = team.status().robots[0]
    return (robot.state, robot.place) == ("idle", place)


def put_aboard(team):
    team.observe("(not (item-at meal1 kitchen))", "(carries cart1 meal1)", "(= (carried-weight cart1) 1)")


@pytest.mark.parametrize("fault", ["slow m1 at time 0 by 1.2 for 50", "pause m1 at time 10 for 20"])
def test_a_step_that_would_end_too_late_is_not_begun(tmp_path, fault):
    result = run(WARD, tmp_path, fault, detection_delay=50)
    [refused] = entries(tmp_path, "refused", "aborted")
    assert refused["kind"] == "refused"
    assert refused["reason"] == "too late: it would end at 220, after its deadline at 205"
    assert result["goal"]["missing"] == ["(treated victim1)"]


def test_an_executor_is_not_asked_for_a_step_that_would_end_too_late(tmp_path):
    executor, washed = Executor(), []
    executor.action("drive")(lambda *_: time.sleep(5))
    executor.action("wash")(lambda *args: washed.append(args))
    # Driving is planned to take 0.1 s. After its 5 s the deadline is still ahead, but nearer than the washing takes.
    site = {**GARAGE, "places": {"garage": [0, 0], "yard": [0.1, 0]}}
    site["jobs"] = {"wash car1": {"at": "yard", "takes": 596, "deadline": 600}}
    usual = "--run-dir", tmp_path / "run", "--format=json", f"--executor={serve(executor, tmp_path / 'robot.sock')}"
    [job] = json.loads(lamma("run", "--world", generate(site, tmp_path), *usual).stdout)["jobs"]
    assert (job["state"], washed) == ("missed", [])
    assert "deadline of 10 min" in job["reason"]


def test_an_exported_task_keeps_the_final_places(tmp_path):
    run({**GARAGE, "robots": {"r1": {"kind": "washer", "at": "garage", "end": "shed"}}}, tmp_path)
    assert lamma("export", tmp_path / "run", "--to=mapddl", "--out", tmp_path / "task").returncode == 0
    assert "(robot-at r1 shed)" in (tmp_path / "task/problem.pddl").read_text().split(":goal")[1]


def test_a_step_that_turns_out_too_slow_is_aborted_for_its_deadline(tmp_path):
    run(WARD, tmp_path, "slow m1 at time 90 by 2 for 20")
    assert entries(tmp_path, "aborted")[0]["reason"] == "too late: its deadline at 205 has passed"


def test_a_crew_does_not_begin_a_step_that_would_end_too_late(tmp_path):
    site = {**CREW, "jobs": {"fix beam1": {"at": "yard", "earliest": 5, "deadline": 16}}}
    run(site, tmp_path, "pause welder1 at time 1 for 7", detection_delay=50)
    assert entries(tmp_path, "refused")[0]["reason"] == "too late: it would end at 18, after its deadline at 16"
    assert not entries(tmp_path, "begun")


@pytest.mark.parametrize("slow", ["lifter1", "welder1"])
@pytest.mark.parametrize("others", [[], ["pause lifter1 at time 500 for 1"]])
def test_a_crew_works_at_the_pace_of_its_slowest_member(tmp_path, slow, others):
    result = run(CREW, tmp_path, f"slow {slow} at time 0 by 3", *others)
    times = [time for entry in entries(tmp_path, "applied") for time in (entry["start"], entry["end"])]
    assert times == pytest.approx([0, 30, 30, 60], abs=0.01)
    assert result["plan"]["makespan"] == pytest.approx(60, abs=0.01)
    log = (tmp_path / "run/record.jsonl").read_text()
    assert [robot for robot in CREW["robots"] if f"{robot} is taking 3 times" in log] == [slow]


@pytest.mark.parametrize("start", [5, 15])
def test_a_slow_robot_that_is_lost_does_not_stall_the_run(tmp_path, start):
    result = run(GARAGE, tmp_path, "slow r1 at time 0 by 4", f"cut r1 at time {start} for 60")
    assert result["outcome"] == "success"
    assert result["plan"]["makespan"] == pytest.approx(start + 60 + 40 + 20, abs=0.01)


def test_one_robots_wait_does_not_expire_the_windows_of_another(tmp_path):
    rooms = range(1, 7)
    jobs = {f"mop floor{n}": {"at": f"room{n}", "takes": 10, "deadline": 500} for n in rooms}
    site = {
        "places": {"hall": [0, 0], "porch": [-10, 0], **{f"room{n}": [10 * n, 0] for n in rooms}},
        "kinds": {"mopper": {"skills": ["mop"]}, "keeper": {"skills": ["lock"]}},
        "robots": {"cleaner": {"kind": "mopper", "at": "hall"}, "guard": {"kind": "keeper", "at": "hall"}},
        "jobs": {**jobs, "lock door1": {"at": "porch", "takes": 5, "earliest": 1000}},
    }
    with standing(site, tmp_path) as team:
        mission = team.submit("Lock door1 and mop every floor").wait(HANG)
        assert mission.state == "done", mission.reason


@pytest.mark.parametrize(
    ("rule", "place"),
    [
        ("", "shed"),
        ('\n[idle]\ngoal = "(robot-at ?r garage)"\n', "garage"),
        ('\n[idle]\nwhen = "(not (washed car1))"\ngoal = "(robot-at ?r garage)"\n', "shed"),
    ],
)
def test_a_robot_without_work_waits_at_its_final_place_unless_the_idle_rule_applies(tmp_path, rule, place):
    site = {**GARAGE, "robots": {"r1": {"kind": "washer", "at": "garage", "end": "shed"}}}
    with standing(site, tmp_path, rule) as team:
        reach(team, "(washed car1)")
        eventually(lambda: is_idle_at(team, place))


def test_a_late_load_is_set_down_for_good_and_holds_up_no_other_mission(tmp_path):
    with standing(KITCHEN, tmp_path) as team:
        put_aboard(team)
        reach(team, "(washed floor1)")
        late = team.submit(goal="(item-at meal1 ward)")
        other = team.submit(goal="(item-at meal2 hall)")
        eventually(lambda: team.mission(other.id).state == "done")
        eventually(lambda: team.mission(late.id).state == "blocked")
    assert actions(tmp_path).count("set-down") == 1


def test_a_load_that_is_in_time_is_never_set_down_for_good(tmp_path):
    with standing(KITCHEN, tmp_path) as team:
        put_aboard(team)
        reach(team, "(not (carries cart1 meal1))")
        reach(team, "(item-at meal1 ward)")
    assert "set-down" not in actions(tmp_path)


def test_the_load_of_a_cancelled_mission_goes_back_in_the_ordinary_way(tmp_path):
    executor, picks_up, may_go_on = Executor(), threading.Event(), threading.Event()
    for action in "drive", "put-down", "set-down":
        executor.action(action)(lambda *_: None)

    @executor.action("pick-up")
    def pick_up(*_):
        picks_up.set()
        may_go_on.wait(HANG)

    with standing(KITCHEN, tmp_path, executor=serve(executor, tmp_path / "robot.sock")) as team:
        mission = team.submit(goal="(item-at meal2 hall)")
        assert picks_up.wait(HANG)
        team.cancel(mission.id)
        may_go_on.set()
        eventually(lambda: any(it.id.endswith("/return") and it.state == "done" for it in team.status().missions))
    assert "set-down" not in actions(tmp_path)
