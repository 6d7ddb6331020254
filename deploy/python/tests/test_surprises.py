"""A world that surprises: durations that vary, jobs that are discovered, and faults that never occur."""

import json
import math
import os
import random
import sys
from collections import Counter
from pathlib import Path

import pytest
from lamma import Team
from support import PACKAGE, eventually, kill, lamma

FIRST, END = map(int, os.environ.get("LAMMA_SEEDS", "0..1").split(".."))
SEEDS = range(FIRST, END)
NOISE = "--fault=vary each by 30%"
DEADLINES = f"--allocator=command:{sys.executable} {PACKAGE / 'examples/deadline_allocator.py'}"
SEEN = '\n[hidden.{}]\none_of = "?p"\nseen_when = "(robot-at ?r ?p)"\n'


@pytest.fixture(autouse=True)
def in_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def write_site(site, name="w"):
    Path("site.json").write_text(json.dumps(site))
    made = lamma("new", "--world", name, "--site", "site.json")
    assert made.returncode == 0, made.stderr
    return [f"--world={name}"]


def append(text, world="w"):
    with open(f"{world}/world.toml", "a") as file:
        file.write(text)


def run(*options, code=0, bus="inproc"):
    ran = lamma("run", f"--bus={bus}", "--format=json", "--effort=quick", *options)
    assert ran.returncode == code, ran.stdout[:600] + ran.stderr[-600:]
    return json.loads(ran.stdout)


def refusal(*words):
    ran = lamma(*words)
    assert ran.returncode == 20, ran.stdout + ran.stderr
    return ran.stderr


def steps(result):
    return [(it["robot"], it["action"], *it["args"], it["start"], it.get("duration", 1)) for it in result["plan"]["actions"]]


def jobs(result):
    return {job["name"]: job for job in result["jobs"]}


def town(seed, victims=5, *, hides=False, is_timed=False):
    """Whatever the victims are, one seed gives the same places and surveys."""
    rng = random.Random(seed)
    places = {f"p{n}": [40 * n, rng.randrange(0, 200, 10)] for n in range(5)}
    work = {f"survey plot{n}": {"at": f"p{n}", "takes": 10} for n in range(1, 5)}
    rng = random.Random(f"{seed} {victims}")
    for n in range(victims):
        plot = rng.randint(1, 4)
        job = {"at": f"p{plot}", "takes": rng.randint(20, 60)}
        job |= {"deadline": rng.randint(150, 300), "reward": rng.randint(1, 9)} if is_timed else {}
        work[f"{'free' if n == 3 else 'treat'} victim{n}"] = job | ({"found_by": f"survey plot{plot}"} if hides else {})
    kinds = {"drone": {"speed": 10, "skills": ["survey"]}, "medic": {"speed": 2, "skills": ["treat"]}}
    robots = {"d1": {"kind": "drone", "at": "p0"}} | {name: {"kind": "medic", "at": "p0"} for name in ("r1", "r2")}
    return {"places": places, "kinds": kinds, "robots": robots, "work": {"free": {"crew": ["treat", "treat"]}}, "jobs": work}


def traffic(seed, name="w", goals=4):
    assert lamma("new", "--world", name, "--example=traffic", "--robots=3", f"--goals={goals}", f"--seed={seed}").returncode == 0
    return [f"--world={name}"]


def tote_goals(world="w"):
    goal = Path(world, "problem.pddl").read_text().split("(:goal")[1]
    return [f"(tote-at{part.split(')')[0]})" for part in goal.split("(tote-at")[1:]]


def task(kind, seed):
    """The options of a run, and the name of one of its robots."""
    if kind.startswith("household"):
        options = ["--goal=(in Apple_1 Fridge_1)", "--scene=FloorPlan6", "--team=robot1,robot2"]
        return [*options, *["--hide"] * kind.endswith("hidden"), f"--seed={seed}"], "robot1"
    if kind.startswith("traffic"):
        options = traffic(seed, goals=2 if kind == "traffic-hidden" else 4)
        first, *_, last = tote_goals()
        append({"traffic-hidden": SEEN.format("tote-at"), "traffic-found": f'\n[found_by]\n"{last}" = "{first}"\n'}.get(kind, ""))
    else:
        site = town(seed, 3 if kind == "site-hidden" else 5, hides=kind == "site-found", is_timed=kind == "site-found")
        options = write_site(site)
        append(SEEN.format("target-at") * (kind == "site-hidden"))
    return [*options, f"--seed={seed}"], "r1"


KINDS = ["site", "site-hidden", "site-found", "traffic", "traffic-hidden", "traffic-found", "household", "household-hidden"]


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("kind", KINDS)
def test_a_fault_that_never_occurs_changes_no_step(kind, seed):
    options, robot = task(kind, seed)
    clean = steps(run(*options))
    late = [f"kill {robot} at time 100000", f"slow {robot} at time 100000 by 2", f"fail {robot} at 9999"]
    for faults in ["vary each by 0%"], late, [f"pause {robot} at time 100000 for 5"]:
        assert steps(run(*options, *(f"--fault={fault}" for fault in faults))) == clean, faults


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("kind", KINDS)
def test_a_noisy_run_repeats_on_every_bus(kind, seed):
    options, robot = task(kind, seed)
    noisy = steps(run(*options, NOISE))
    assert noisy != steps(run(*options))
    assert steps(run(*options, NOISE, bus="iceoryx2")) == noisy
    assert steps(run(*options, NOISE, f"--fault=cut {robot} at time 100000 for 5", bus="zenoh")) == noisy


def test_an_unused_fault_does_not_speed_up_the_search():
    grid = [[f"x{x}y{y}" for x in range(5)] for y in range(4)]
    site = {
        "lanes": grid + [list(column) for column in zip(*grid, strict=True)],
        "places": {f"x{x}y{y}": [100 * x, 100 * y] for x in range(5) for y in range(4)},
        "kinds": {"drone": {"speed": 10, "flies": True}, "medic": {"speed": 2, "skills": ["treat"]}},
        "robots": {f"{kind}{n}": {"kind": kind, "at": "x0y0"} for kind in ("drone", "medic") for n in (1, 2)},
        "jobs": {f"treat victim{n}": {"at": at, "takes": 120} for n, at in enumerate(["x3y1", "x4y1", "x2y2", "x1y3", "x1y0"])},
    }
    world = write_site(site)
    append(SEEN.format("target-at"))
    clean = run(*world)
    assert clean["deviations"] == [] and steps(clean) == steps(run(*world, "--fault=kill drone1 at time 100000"))


def factor(seed, work, repetition, spread=0.3):
    """FNV-1a, SplitMix64 and the Box-Muller transform."""
    mask, state, uniforms = 2**64 - 1, 0xCBF29CE484222325 ^ seed, []
    for byte in b"".join(word.encode() + b"\xff" for word in ("vary", work, str(repetition))):
        state = (state ^ byte) * 0x100000001B3 & mask
    for _ in range(2):
        z = state = state + 0x9E3779B97F4A7C15 & mask
        z = (z ^ z >> 30) * 0xBF58476D1CE4E5B9 & mask
        z = (z ^ z >> 27) * 0x94D049BB133111EB & mask
        uniforms.append((((z ^ z >> 31) >> 12) + 0.5) / 2**52)
    normal, variance = math.sqrt(-2 * math.log(uniforms[0])) * math.cos(math.tau * uniforms[1]), math.log1p(spread**2)
    return round(math.exp(math.sqrt(variance) * normal - variance / 2), 3)


def simulate(site, routes, seed):
    """When each job ends, if each robot goes straight to its next job, and begins it as soon as it may."""
    ends, todo = {}, {robot: list(own) for robot, own in routes.items()}
    places = {robot: row["at"] for robot, row in site["robots"].items()}
    free = dict.fromkeys(places, 0.0)
    while any(todo.values()):
        for robot, own in todo.items():
            job = site["jobs"][own[0]] if own else None
            if job is None or "after" in job and job["after"] not in ends:
                continue
            way = round(math.dist(site["places"][places[robot]], site["places"][job["at"]]), 2)
            there = free[robot] + way * factor(seed, f"move {places[robot]} {job['at']}", 0)
            start = max(there, job.get("earliest", 0), ends.get(job.get("after"), 0))
            free[robot] = ends[own[0]] = start + job["takes"] * factor(seed, own[0], 0)
            places[robot] = job["at"]
            own.pop(0)
    return ends


FIXED = """
import json, sys
routes = json.load(open("routes.json"))
for line in sys.stdin:
    ids = {job["goal"][0][1:-1].replace("washed", "wash"): job["id"] for job in json.loads(line)["jobs"]}
    robots = {robot: [ids[job] for job in own] for robot, own in routes.items()}
    print(json.dumps({"type": "assignment", "robots": robots, "ordered": True}), flush=True)
"""


@pytest.mark.parametrize("seed", range(FIRST, END + 2))
def test_completion_times_are_those_of_an_independent_simulation(seed):
    rng = random.Random(seed)
    # On a circle, no way by another place is as short as the straight one.
    points = [[round(100 * f(math.tau * n / 13)) for f in (math.cos, math.sin)] for n in rng.sample(range(13), 13)]
    names = [f"wash car{n}" for n in range(1, 13)]
    work = {name: {"at": f"p{n}", "takes": rng.randint(10, 90)} for n, name in enumerate(names, 1)}
    work[names[4]]["after"], work[names[9]]["after"], work[names[5]]["earliest"] = names[0], names[7], 400
    robots = {f"r{n}": {"kind": "washer", "at": "p0"} for n in range(3)}
    places = {f"p{n}": point for n, point in enumerate(points)}
    site = {"places": places, "kinds": {"washer": {"skills": ["wash"]}}, "robots": robots, "jobs": work}
    routes = {robot: names[n::3] for n, robot in enumerate(robots)}
    Path("routes.json").write_text(json.dumps(routes))
    Path("fixed.py").write_text(FIXED)
    result = run(*write_site(site), NOISE, f"--seed={seed}", f"--allocator=command:{sys.executable} -S fixed.py")
    # Dependent steps are 0.001 apart.
    assert {name: job["end"] for name, job in jobs(result).items()} == pytest.approx(simulate(site, routes, seed), abs=0.012)


@pytest.mark.parametrize("seed", SEEDS)
def test_all_methods_meet_the_same_draws(seed):
    site, orders = town(seed, hides=True), set()
    world = write_site(site)
    for method in [], [DEADLINES], ["--reveal"]:
        result = run(*world, NOISE, f"--seed={seed}", *method)
        orders.add(tuple(steps(result)))
        for name, job in jobs(result).items():
            assert job["end"] - job["start"] == pytest.approx(site["jobs"][name]["takes"] * factor(seed, name, 0)), method
    assert len(orders) == 3


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("kind", ["traffic", "traffic-hidden", "household", "household-hidden"])
def test_steps_without_durations_meet_the_same_draws_whatever_the_policy(kind, seed):
    options, _ = task(kind, seed)
    drawn = []
    for policy in [], ["--recovery=replan", "--no-improve"]:
        counts, own = Counter(), {}
        for _, *act, _, duration in steps(run(*options, NOISE, *policy)):
            counts[tuple(act)] += 1
            own[(*act, counts[tuple(act)])] = duration
        drawn.append({act: duration for act, duration in own.items() if act[0] in ("drive", "OpenObject", "PickupObject")})
    common = drawn[0].keys() & drawn[1].keys()
    assert common and all(drawn[0][act] == pytest.approx(drawn[1][act]) for act in common)


@pytest.mark.parametrize(
    ("target", "varied"), [("drones", {"survey"}), ("each medic", {"treat", "free"}), ("treat", {"treat"}), ("d1", {"survey"})]
)
def test_noise_can_name_a_kind_an_action_or_a_robot(target, varied):
    site = town(0)
    done = jobs(run(*write_site(site), f"--fault=vary {target} by 30%")).items()
    assert {name.split()[0] for name, job in done if abs(job["end"] - job["start"] - site["jobs"][name]["takes"]) > 1e-6} == varied


def test_the_team_replans_for_large_delays_and_not_for_ripples():
    world = write_site(town(1, victims=24) | {"work": {"free": {"crew": ["treat"]}}})
    assert run(*world, "--fault=vary each by 3%")["measures"]["replans"] == 0
    gains = []
    # A step that takes many times as long may fall to either team, and would decide a sum.
    for seed in range(12):
        options = [*world, "--fault=vary each by 100%", f"--seed={seed}"]
        gains.append(run(*options, "--recovery=retry")["plan"]["makespan"] - run(*options)["plan"]["makespan"])
    assert sum(gain > 0 for gain in gains) > sum(gain < 0 for gain in gains)


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("options", [[], [NOISE], [DEADLINES]])
def test_until_the_first_discovery_the_steps_do_not_depend_on_what_is_hidden(seed, options):
    sites = [town(seed, victims, hides=True, is_timed=True) for victims in (1, 2, 7)]
    results = [run(*write_site(site, f"w{n}"), f"--seed={seed}", *options) for n, site in enumerate(sites)]
    first = min(job["arrived"] for result in results for job in result["jobs"] if job["reward"] and job["arrived"])
    early = [[step for step in steps(result) if step[-2] < first] for result in results]
    assert early[0] and early[0] == early[1] == early[2]
    for site, result in zip(sites, results, strict=True):
        for name, job in jobs(result).items():
            if finder := site["jobs"][name].get("found_by"):
                assert job["arrived"] == pytest.approx(jobs(result)[finder]["end"])
                assert job["start"] is None or job["start"] >= job["arrived"]


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("options", [[], [NOISE]])
def test_in_traffic_the_steps_do_not_depend_on_the_hidden_destinations(seed, options):
    early = []
    for name in "ab":
        world = traffic(seed, name)
        first, _, third, last = tote_goals(name)
        if name == "b":
            problem, moved = Path("b/problem.pddl"), f"{last.rsplit(' ', 1)[0]} {third.rsplit(' ', 1)[1]}"
            head, goal = problem.read_text().split("(:goal")
            problem.write_text(f"{head}(:goal{goal.replace(last, moved)}")
            last = moved
        append(f'\n[found_by]\n"{last}" = "{first}"\n', name)
        result = run(*world, f"--seed={seed}", *options)
        finder, *_, hidden = result["jobs"]
        assert hidden["start"] >= hidden["arrived"] == pytest.approx(finder["end"])
        early.append([step for step in steps(result) if step[-2] < hidden["arrived"] - 1e-6])
    assert early[0] and early[0] == early[1]


@pytest.mark.parametrize("seed", SEEDS)
def test_until_something_is_seen_the_steps_do_not_depend_on_hidden_state(seed):
    results = []
    for place in "p3", "p4":
        site = town(seed, victims=0) | {"jobs": {"treat victim1": {"at": place, "takes": 5}}}
        site["lanes"] = [list(site["places"])]
        world = write_site(site, place)
        append(SEEN.format("target-at"), place)
        results.append(steps(run(*world, NOISE)))
    first = min(step[-2] + step[-1] for step in results[0] if step[-3] == "p3")
    early = [[step for step in own if step[-2] < first] for own in results]
    assert len(early[0]) > 2 and early[0] == early[1]


def test_a_discovery_releases_one_job_and_waits_for_its_arrival():
    site = town(0, victims=0)
    site["jobs"] = {
        "survey plot1": {"at": "p1", "takes": 10},
        "treat plot1": {"takes": 10, "found_by": "survey plot1"},
        "treat victim1": {"at": "p1", "takes": 10, "found_by": "treat plot1"},
    }
    world = write_site(site)
    found = jobs(run(*world, "--arrivals=at 20 500"))
    assert [job["arrived"] for job in found.values()] == pytest.approx([20, found["survey plot1"]["end"], 500])
    assert {job["arrived"] for job in run(*world, "--reveal")["jobs"]} == {0}


def test_a_job_that_nobody_finds_is_undiscovered_and_never_offered():
    world = write_site(town(0, hides=True))
    Path("spy.sh").write_text(f"tee -a asked | {DEADLINES.split(':', 1)[1]}")
    result = run(*world, "--fault=kill d1 at time 1", "--allocator=command:sh spy.sh", code=11)
    assert Counter(job["state"] for job in result["jobs"]) == {"missed": 4, "undiscovered": 5}
    assert "surveyed" in Path("asked").read_text() and "victim" not in Path("asked").read_text()


def test_restarts_keep_the_draws_and_the_discoveries():
    options = [*write_site(town(0, hides=True, is_timed=True)), NOISE]
    restarts = ["--fault=kill simulator after 5", "--fault=kill coordinator after 9"]
    result = run(*options, *restarts, bus="iceoryx2")
    assert all(fault["landed"] for fault in result["injected"])
    assert [job["arrived"] > 0 for job in result["jobs"]] == [False] * 4 + [True] * 5
    done = {name: job["end"] - job["start"] for name, job in jobs(result).items() if job["state"] == "done"}
    planned = town(0, hides=True, is_timed=True)["jobs"]
    assert done == pytest.approx({name: planned[name]["takes"] * factor(0, name, 0) for name in done})


def test_the_rescue_example_has_too_little_time_and_needs_a_crew():
    assert lamma("new", "--world=w", "--example=rescue").returncode == 0
    clean, noisy = run("--world=w"), run("--world=w", NOISE)
    for result in (clean, noisy):
        assert {job["state"] for job in result["jobs"]} == {"done", "skipped"}
    assert any(len(job["robots"]) == 2 for job in clean["jobs"])


@pytest.mark.parametrize(
    ("words", "says"),
    [
        (["run", "--fault=vary each by -5%"], "from 0% to 200%"),
        (["run", "--fault=vary each by 30"], "from 0% to 200%"),
        (["run", "--fault=vary each by NaN"], "from 0% to 200%"),
        (["run", "--fault=vary by 30%"], "the target is missing"),
        (["run", "--fault=vary trat by 30%"], "did you mean `treat`"),
        (["run", "--reveal", NOISE, "--executor=true"], "only applies to simulated teams"),
        (["run", "--executor=true"], "cannot be combined with executors"),
        (["run", "--goal=(treated victim0)"], "which the goal does not require"),
        (["run", "--fault=pause r1 before 2 for 1s"], "give the outage in logical time"),
        (["solve"], "With --reveal"),
        (["up", "--run-dir=team"], "cannot be combined with a standing team"),
    ],
)
def test_what_cannot_be_simulated_is_refused(words, says):
    assert says in refusal(*words, *write_site(town(0, hides=True)))


def test_a_cycle_of_finders_is_refused():
    world = write_site(town(0))
    append('\n[found_by]\n"(treated victim0)" = "(treated victim1)"\n"(treated victim1)" = "(treated victim0)"\n')
    assert "forms a cycle" in refusal("run", *world)


def test_a_robot_that_returns_works_again():
    assert lamma("new", "--world=w", "--example=traffic", "--robots=4", "--goals=12").returncode == 0
    paused = run("--world=w", "--fault=pause r1 at time 2 for 1")
    assert any(step[:2] == ("r1", "unload") and step[-2] >= 3 for step in steps(paused))


def corridor():
    traffic(0)
    Path("w/world.toml").write_text('agent_types = ["robot"]\non_lost = "clear-away"\n')
    lanes = " ".join(f"(lane {a} {b}) (lane {b} {a})" for a, b in ("ab", "bc", "cd"))
    Path("w/problem.pddl").write_text(f"""(define (problem corridor) (:domain traffic)
      (:objects r1 r2 - robot a b c d - place)
      (:init {lanes} (robot-at r1 b) (robot-at r2 a) (free c) (free d))
      (:goal (and (robot-at r2 b) (robot-at r1 d))))""")


def test_a_robot_whose_place_is_taken_returns_to_the_nearest_free_one():
    corridor()
    problem = Path("w/problem.pddl")
    problem.write_text(problem.read_text().replace("(lane b a)", ""))
    result = run("--world=w", "--fault=pause r1 at time 0 for 10")
    assert steps(result) == [("r2", "drive", "a", "b", 0, 1), ("r1", "drive", "c", "d", 10, 1)]


def test_a_restarted_robot_of_a_standing_team_is_back_on_the_map():
    corridor()
    with Team.up(world="w", run_dir="team") as team:
        record = Path("team/record.jsonl")
        kill(next(robot["pid"] for robot in json.loads(lamma("status", "--run-dir=team", "--format=json").stdout)["robots"]))
        eventually(lambda: '"kind":"observed"' in record.read_text())
        assert team.submit(goal="(robot-at r1 d)").wait().state == "done"
