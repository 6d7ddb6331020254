"""Sites with more work than time: deadlines, rewards, and the robots' final places."""

import json
from pathlib import Path

import pytest
from support import HANG, lamma

SHORT_OF_TIME = ("gave_up", "infeasible")


@pytest.fixture(autouse=True)
def in_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def generate(site):
    Path("site.json").write_text(json.dumps(site))
    made = lamma("new", "--world=w", "--site=site.json")
    assert made.returncode == 0, made.stderr


def run(*options, command="run"):
    """The result, which must come before the time limit and show no generated predicate."""
    done = lamma(command, "--world=w", "--bus=inproc", "--format=json", f"--time-limit={HANG / 2}", *options)
    assert done.stdout, done.stderr
    result = json.loads(done.stdout)
    assert "cut-short" not in [deviation["code"] for deviation in result["deviations"]]
    assert "may-" not in json.dumps([result.get(key) for key in ("reason", "jobs", "faults")])
    return result


def jobs(result, state):
    return {row["name"] for row in result["jobs"] if row["state"] == state}


def steps(result, *actions):
    return [step for step in (result.get("plan") or {}).get("actions", []) if not actions or step["action"] in actions]


def last_place(result, robot):
    return [step for step in steps(result, "drive", "fly") if step["robot"] == robot][-1]["args"][-1]


def test_best_effort_does_as_many_jobs_as_fit():
    victims = [(140, 605), (160, 555), (80, 505), (20, 405), (60, 555)]
    generate({
        "places": {"base": [0, 0]} | {f"p{x}": [x, 0] for x, _ in victims},
        "kinds": {"medic": {"skills": ["treat"]}, "drone": {"speed": 20, "flies": True, "skills": ["scout"]}},
        "robots": {"m1": {"kind": "medic", "at": "base"}, "d1": {"kind": "drone", "at": "base"}},
        "work": {"scout": {"takes": 5}, "treat": {"takes": 100, "after": "scout"}},
        "jobs": {f"treat victim{n}": {"at": f"p{x}", "deadline": due} for n, (x, due) in enumerate(victims, 1)},
    })
    result = run("--best-effort")
    # Five treatments and the way to the farthest victim take 660 s.
    assert len(steps(result, "treat")) == 4
    assert result["outcome"] in SHORT_OF_TIME
    assert (len(jobs(result, "done")), len(jobs(result, "missed"))) == (4, 1)


def test_overload_is_reported_before_the_time_limit():
    drone = {"speed": 10, "flies": True, "skills": ["scout"], "range": 1500, "recharge": 120}
    generate({
        "chargers": ["base"],
        "places": {"base": [0, 0], "school": [200, 0], "clinic": [200, 200], "mill": [0, 300]},
        "kinds": {"drone": drone, "medic": {"speed": 2, "skills": ["treat"]}},
        "robots": {"d1": {"kind": "drone", "at": "base"}, "m1": {"kind": "medic", "at": "base"}},
        "work": {"scout": {"takes": 30}, "treat": {"takes": 120, "after": "scout"}},
        "jobs": {"treat victim1": {"at": "school", "deadline": 400}, "treat victim2": {"at": "clinic", "deadline": 400}},
    })
    result = run()
    assert result["outcome"] in SHORT_OF_TIME and not steps(result)
    for words in "treat victim", "6 min 40 s", "reward", "--best-effort":
        assert words in result["reason"]


def test_an_impossible_deadline_is_explained():
    wells = {f"well{n}": [10 * (n - 1), 0 if n == 7 else 10 + 7 * (n % 3)] for n in range(1, 13)}
    inspections = {f"inspect pump{n}": {"at": f"well{n}", "takes": 20} for n in range(1, 13)}
    inspections["inspect pump7"]["deadline"] = 40
    generate({
        "places": {"hut": [0, 0]} | wells,
        "kinds": {"rover": {"skills": ["inspect"]}},
        "robots": {f"r{n}": {"kind": "rover", "at": "hut"} for n in range(1, 4)},
        "jobs": inspections,
    })
    result = run(command="solve")
    assert result["outcome"] in SHORT_OF_TIME
    assert "inspect pump7" in result["reason"] and "40" in result["reason"] and "time limit" not in result["reason"]


def test_a_missed_job_costs_only_itself_and_its_dependants():
    generate({
        "places": {"depot": [0, 0], "yard": [30, 0], "store": [0, 20], "shop": [20, 20]},
        "kinds": {"washer": {"skills": ["wash"]}, "cart": {"payload": 2}},
        "robots": {
            "w1": {"kind": "washer", "at": "depot"},
            "c1": {"kind": "cart", "at": "depot"},
            "c2": {"kind": "cart", "at": "store"},
        },
        "jobs": {
            "wash car1": {"at": "yard", "takes": 10, "deadline": 45},
            "carry key1": {"from": "yard", "to": "depot", "after": "wash car1"},
            "carry box1": {"from": "depot", "to": "store"},
            "carry box2": {"from": "store", "to": "shop"},
        },
    })
    result = run("--fault", "pause w1 at time 5 for 7")
    assert jobs(result, "done") == {"carry box1", "carry box2"}
    assert jobs(result, "missed") == {"wash car1", "carry key1"}


def test_a_late_load_is_set_down():
    generate({
        "places": {"store": [0, 0], "ward": [40, 0]},
        "kinds": {"cart": {"payload": 1}},
        "robots": {"r1": {"kind": "cart", "at": "store"}},
        "jobs": {
            "carry meal1": {"from": "store", "to": "ward", "deadline": 70},
            "carry linen1": {"from": "store", "to": "ward"},
            "carry linen2": {"from": "ward", "to": "store"},
        },
    })
    result = run("--fault", "pause r1 at time 10 for 40", "--detection-delay=100")
    assert jobs(result, "done") == {"carry linen1", "carry linen2"} and jobs(result, "missed") == {"carry meal1"}
    assert ["meal1" in step["args"] for step in steps(result, "set-down")] == [True]
    assert "meal1" in result["reason"] and ":init" not in result["reason"]


def test_a_final_place_neither_arrives_nor_counts_in_the_service_time():
    generate({
        "places": {"kitchen": [0, 0]} | {f"spot{n}": [2 * n, 5] for n in range(1, 9)},
        "kinds": {"waiter": {"skills": ["serve"]}},
        "robots": {"ada": {"kind": "waiter", "at": "kitchen", "end": "kitchen"}},
        "jobs": {f"serve table{n}": {"at": f"spot{n}", "takes": 10} for n in range(1, 9)},
    })
    result = run("--arrivals=poisson 0.005", "--run-dir=run")
    assert result["outcome"] == "success" and last_place(result, "ada") == "kitchen"
    log = [json.loads(line) for line in Path("run/record.jsonl").read_text().splitlines()]
    arrived = {event["goal"]: event["time"] for event in log if event["kind"] == "arrived"}
    assert sorted(arrived) == [f"(served table{n})" for n in range(1, 9)]
    reached = {fact: event["end"] for event in log if event["kind"] == "applied" for fact in event.get("added", [])}
    waits = [reached[goal] - time for goal, time in arrived.items()]
    assert result["measures"]["service_time"] == pytest.approx(sum(waits) / 8, abs=0.01)
    assert result["measures"]["service_time_max"] == pytest.approx(max(waits), abs=0.01)


@pytest.mark.parametrize(
    ("asked", "place"),
    [
        ("Wash every panel", "shed"),
        ("--goal=(washed panel1)", "shed"),
        ("--goal=(and (washed panel1) (robot-at crazyflie hill))", "hill"),
    ],
)
def test_a_final_place_holds_unless_the_robot_is_sent_elsewhere(asked, place):
    assert lamma("new", "--world=w", "--example=solar").returncode == 0
    result = run(asked)
    assert result["outcome"] == "success" and steps(result, "wash")
    assert last_place(result, "crazyflie") == place


def test_the_final_place_of_a_lost_robot_lapses():
    generate({
        "places": {"shed": [0, 0], "field": [30, 0], "gate": [0, 40]},
        "kinds": {"rover": {"skills": ["mow"]}},
        "robots": {name: {"kind": "rover", "at": "shed", "end": "gate"} for name in ("r1", "r2")},
        "jobs": {f"mow lawn{n}": {"at": "field", "takes": 60} for n in (1, 2)},
    })
    result = run("--fault", "kill r1 at time 40")
    assert result["outcome"] == "success", result["reason"]
    assert [row["robots"] for row in result["jobs"]] == [["r2"], ["r2"]]
    assert last_place(result, "r2") == "gate"


def generate_dilemma(**rewards):
    """The medic has time for only one of two victims. victim1 is the nearer."""
    victims = {"victim1": "west", "victim2": "east"}
    generate({
        "places": {"base": [0, 0], "west": [-10, 0], "east": [30, 0]},
        "kinds": {"medic": {"skills": ["treat"]}},
        "robots": {"m1": {"kind": "medic", "at": "base"}},
        "work": {"treat": {"takes": 50}},
        "jobs": {f"treat {name}": {"at": at, "deadline": 100, "reward": rewards.get(name)} for name, at in victims.items()},
    })


@pytest.mark.parametrize("options", [[], ["--objective=makespan"]])
def test_the_greater_reward_comes_before_the_makespan(options):
    generate_dilemma(victim1=1, victim2=9)
    result = run(*options)
    assert result["outcome"] == "success"
    assert jobs(result, "done") == {"treat victim2"} and jobs(result, "skipped") == {"treat victim1"}
    measures = [result["measures"][name] for name in ("jobs_done", "job_share", "reward", "reward_share")]
    assert measures == pytest.approx([1, 0.5, 9, 0.9])


def test_a_required_job_comes_before_any_reward():
    generate_dilemma(victim1=1000)
    result = run()
    assert result["outcome"] == "success"
    assert jobs(result, "done") == {"treat victim2"} and jobs(result, "skipped") == {"treat victim1"}


def test_an_instruction_requires_only_the_jobs_with_a_reward_that_it_names():
    generate_dilemma(victim1=1, victim2=9)
    result = run("Treat victim1")
    assert result["outcome"] == "success" and jobs(result, "done") == {"treat victim1"}
    result = run("Treat every victim")
    assert result["outcome"] == "success" and jobs(result, "done") == {"treat victim2"}
    assert run("Treat victim1 and victim2")["outcome"] in SHORT_OF_TIME
