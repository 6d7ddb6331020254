"""Sites with crews, tools, order and time windows. A checker that is independent of lamma replays the steps."""

import math
import os
import random
import sys
from dataclasses import replace

import pytest
from support import HANG, PACKAGE, lamma

BENCHMARKS = PACKAGE.parents[1] / "tests/benchmarks"
sys.path += [str(BENCHMARKS), str(BENCHMARKS / "changing"), str(BENCHMARKS / "fleets")]
import drawn_sites
import modes
import program
from records import names, solving
from records.checker import check, executed_steps, step_of
from records.rewritten import ENCODINGS
from records.rules import Site
from runs import read_log

# Proved by CP-SAT: `tests/benchmarks/run.py records -- 10-1 --cpsat 60`.
OPTIMA = {
    "plain": 269.62,
    "haul": 217.41,
    "ordered": 227.25,
    "crew": 240.72,
    "tool": 276.46,
    "full": 321.25,
    "all": 296.27,
}
SEEDS = range(1, 5)


def binary():
    return program.find(os.environ.get("LAMMA", "lamma"))


def plan(world):
    measured = solving.plan(binary(), world, "normal")
    assert not measured.result["plan"]["cut_short"]
    return measured


def scheduled(site, folder):
    """The figures of the plan, which must be the scheduler's."""
    measured = plan(solving.generate(binary(), site, folder))
    found = measured.result["plan"]
    assert found["allocator"] == "scheduler", found.get("declined")
    return solving.checked(site, measured).figures


def run(site, folder, *options):
    """The event log of a run, which must succeed and keep the site's rules."""
    world = solving.generate(binary(), site, folder)
    usual = "--bus=inproc", f"--time-limit={HANG}"
    done = lamma("run", "--world", world, "--run-dir", folder / "run", *usual, *options)
    assert done.returncode == 0, done.stdout + done.stderr
    log, rules = read_log(folder / "run"), Site(site)
    check(rules, executed_steps(rules, log))
    return log


def building_site():
    """40 jobs, of which a third need a crew. Each window lies 40 s around the job's time in a drawn schedule."""
    rng = random.Random(4)
    masons, electricians = ["mason1", "mason2", "mason3"], ["sparky1", "sparky2", "sparky3"]
    places, jobs = {"yard": [50, 50]}, {}
    at, free = dict.fromkeys(masons + electricians, "yard"), dict.fromkeys(masons + electricians, 0)
    for n in range(1, 41):
        plot = f"plot{n}"
        places[plot] = [rng.randrange(100), rng.randrange(100)]
        mason, electrician = min(masons, key=free.get), min(electricians, key=free.get)
        if rng.random() < 0.3:
            verb, crew = "raise", [mason, electrician]
        elif free[mason] <= free[electrician]:
            verb, crew = "drill", [mason]
        else:
            verb, crew = "wire", [electrician]
        start = max(free[robot] + math.ceil(math.dist(places[at[robot]], places[plot])) + 1 for robot in crew)
        for robot in crew:
            at[robot], free[robot] = plot, start + 20
        jobs[f"{verb} wall{n}"] = {"at": plot, "takes": 20, "earliest": max(1, start - 40), "deadline": start + 60}
    return {
        "places": places,
        "kinds": {"m": {"skills": ["drill"]}, "s": {"skills": ["wire"]}},
        "robots": {robot: {"kind": robot[0], "at": "yard"} for robot in masons + electricians},
        "work": {"raise": {"crew": ["drill", "wire"]}},
        "jobs": jobs,
    }


def test_the_wait_for_a_partner_breaks_no_deadline(tmp_path):
    scheduled(building_site(), tmp_path)


def test_two_robots_take_turns_on_a_chain_of_sixteen_jobs(tmp_path):
    jobs = {f"open valve{n}": {"at": f"post{n}", "takes": 30} for n in range(1, 17)}
    for n in range(2, 17):
        jobs[f"open valve{n}"]["after"] = f"open valve{n - 1}"
    site = {
        "places": {f"post{n}": [10 * n, 0] for n in range(17)},
        "kinds": {"walker": {"skills": ["open"]}},
        "robots": {name: {"kind": "walker", "at": "post0"} for name in ("ada", "bo")},
        "jobs": jobs,
    }
    # Only the way to the first valve adds to the work.
    assert scheduled(site, tmp_path).makespan == pytest.approx(10 + 16 * 30, abs=0.1)


def test_an_arrival_that_needs_recharges_does_not_end_the_run(tmp_path):
    site = {
        "chargers": ["west", "east"],
        "places": {
            "hall": [10, 30],
            "west": [5, 30],
            "rack": [45, 15],
            "east": [55, 40],
            "middle": [45, 25],
            "corner": [5, 5],
        },
        "kinds": {
            "rover": {"speed": 2, "skills": ["drill"], "payload": 2, "range": 78, "recharge": 28},
            "scout": {"speed": 3, "skills": ["buff"]},
        },
        "robots": {"r1": {"kind": "rover", "at": "middle"}, "r2": {"kind": "scout", "at": "corner"}},
        "tools": {"bit": {"at": "rack", "takes": 4}, "pad": {"at": "corner", "takes": 4}},
        "work": {"drill": {"takes": 14, "tool": "bit"}, "buff": {"takes": 20, "tool": "pad"}},
        "jobs": {
            "buff part1": {"at": "hall"},
            "carry box3": {"from": "west", "to": "east"},
            "buff part5": {"at": "rack"},
            "carry box6": {"from": "west", "to": "rack", "weight": 2},
            "drill part8": {"at": "corner"},
        },
    }
    run(site, tmp_path, "--arrivals=at 41 24 46 15 50")


def test_robots_bid_for_a_job_that_arrives_after_the_one_before_it_is_done(tmp_path):
    site = {
        "places": {"shed": [0, 0], "gate": [10, 0], "barn": [0, 10]},
        "kinds": {"walker": {"skills": ["paint"]}},
        "robots": {"ada": {"kind": "walker", "at": "shed"}},
        "tools": {"brush": {"at": "shed", "takes": 5}},
        "work": {"paint": {"takes": 10, "tool": "brush"}},
        "jobs": {"paint door1": {"at": "gate"}, "paint door2": {"at": "barn", "after": "paint door1"}},
    }
    log = run(site, tmp_path, "--arrivals=at 0 100")
    assert [entry["why"] for entry in log if entry["kind"] == "planned" and entry["steps"] is None] == []


WORKSHOP = """(define (domain workshop) (:requirements :typing :durative-actions)
  (:types robot place tool job)
  (:predicates (at ?r - robot ?p - place) (free ?p - place) (lane ?a ?b - place) (rack ?p - place)
    (holds ?r - robot ?t - tool) (needs ?j - job ?t - tool) (site ?j - job ?p - place) (follows ?j ?k - job)
    (done ?j - job))
  (:durative-action drive :parameters (?r - robot ?a ?b - place) :duration (= ?duration 1)
    :condition (and (at start (at ?r ?a)) (at start (lane ?a ?b)) (at start (free ?b)))
    :effect (and (at start (not (at ?r ?a))) (at start (not (free ?b))) (at end (at ?r ?b)) (at end (free ?a))))
  (:durative-action swap :parameters (?r - robot ?old ?new - tool ?p - place) :duration (= ?duration 4)
    :condition (and (at start (holds ?r ?old)) (at start (rack ?p)) (over all (at ?r ?p)))
    :effect (and (at start (not (holds ?r ?old))) (at end (holds ?r ?new))))
  (:durative-action work :parameters (?r - robot ?j ?k - job ?t - tool ?p - place) :duration (= ?duration 5)
    :condition (and (at start (needs ?j ?t)) (at start (site ?j ?p)) (at start (follows ?j ?k)) (at start (done ?k))
      (over all (holds ?r ?t)) (over all (at ?r ?p)))
    :effect (at end (done ?j))))"""


def test_tools_and_order_are_scheduled_in_traffic(tmp_path):
    rng = random.Random(1)
    cells = {(x, y): f"p{x}-{y}" for x in range(6) for y in range(6)}
    starts, sites = rng.sample(list(cells.values()), 4), rng.sample(list(cells.values())[1:], 12)
    facts = [f"(lane {cells[a]} {cells[b]})" for a in cells for b in cells if math.dist(a, b) == 1]
    facts += [f"(free {cell})" for cell in cells.values() if cell not in starts]
    facts += [f"(at r{n} {cell}) (holds r{n} t0)" for n, cell in enumerate(starts)]
    for n, cell in enumerate(sites):
        facts.append(f"(site j{n} {cell}) (needs j{n} t{n % 3}) (follows j{n} {f'j{n - 1}' if n % 2 else 'none'})")
    jobs = [f"j{n}" for n in range(len(sites))]
    objects = f"r0 r1 r2 r3 - robot {' '.join(cells.values())} - place t0 t1 t2 - tool none {' '.join(jobs)} - job"
    goal = " ".join(f"(done {job})" for job in jobs)
    problem = f"(:objects {objects}) (:init (rack p0-0) (done none) {' '.join(facts)}) (:goal (and {goal}))"
    (tmp_path / "domain.pddl").write_text(WORKSHOP)
    (tmp_path / "problem.pddl").write_text(f"(define (problem p) (:domain workshop) {problem})")
    (tmp_path / "world.toml").write_text('version = 1\nagent_types = ["robot"]\n')
    measured = plan(tmp_path)
    binary().price(tmp_path, measured)
    assert (measured.result["plan"]["allocator"], measured.result["plan"]["declined"]) == ("scheduler", [])


@pytest.mark.parametrize("name", ["site-tool", "site-window", "carrier"])
def test_a_standing_team_plans_together_what_its_dispatcher_cannot_take(name, tmp_path):
    world = modes.write(binary(), name, tmp_path)
    ratio = modes.Trial(binary(), world, ["standing"], HANG).measure()["standing"]
    assert ratio is not None, "a mission was not done"
    assert ratio <= 1.3


@pytest.mark.parametrize("family", OPTIMA)
def test_ten_jobs_are_within_one_per_cent_of_the_optimum(family, tmp_path):
    makespan = scheduled(names.site_file(f"{family}-10-1"), tmp_path).makespan
    assert makespan == pytest.approx(OPTIMA[family], rel=0.01)


@pytest.mark.parametrize("family", ["crew", "ordered", "full", "all"])
def test_another_encoding_is_within_five_per_cent_of_the_generated_world(family, tmp_path):
    ENCODINGS[family](Site(names.site_file(f"{family}-10-1"))).write(tmp_path)
    # The generated world reaches the optimum. A shorter plan would show that the encoding has lost a rule.
    assert 0.999 < binary().price(tmp_path, plan(tmp_path)).makespan / OPTIMA[family] <= 1.05


def site_with_time_to_spare(seed):
    """It has all features, and stays feasible without any one robot, or if its jobs arrive late."""
    site, _ = drawn_sites.draw(seed, 1, list(drawn_sites.FEATURES))
    for job in site["jobs"].values():
        if "deadline" in job:
            job["deadline"] += 1000
    return site


@pytest.mark.parametrize("seed", SEEDS)
def test_a_kill_never_ends_a_feasible_run(seed, tmp_path):
    site, rng = site_with_time_to_spare(seed), random.Random(seed)
    victim = list(site["robots"])[-seed]
    del site["robots"][victim]["end"]
    log = run(site, tmp_path, "--effort=quick", f"--fault=kill {victim} at time {rng.randrange(10, 100)}")
    assert [entry["robot"] for entry in log if entry["kind"] == "lost"] == [victim]


@pytest.mark.parametrize("seed", SEEDS)
def test_arrivals_never_end_a_feasible_run(seed, tmp_path):
    log = run(site_with_time_to_spare(seed), tmp_path, "--effort=quick", "--arrivals=4 every 40", f"--seed={seed}")
    assert sum(entry["kind"] == "plan" for entry in log) > 1


def test_the_checker_finds_missing_steps_and_broken_rules(tmp_path):
    given = names.site_file("all-10-1")
    actions = plan(solving.generate(binary(), given, tmp_path)).result["plan"]["actions"]
    site = Site(given)
    steps = [step_of(site, action) for action in actions]
    check(site, steps)
    for number, step in enumerate(steps):
        others = steps[:number] + steps[number + 1 :]
        wrong = {"wrong duration": replace(step, takes=step.takes - 1)}
        if before := [it for it in steps if it.start < step.start and it.robots[0] in step.robots]:
            wrong["too early|out of order"] = replace(step, start=max(it.start + it.takes for it in before) - 0.5)
        for rule, changed in wrong.items():
            with pytest.raises(program.Invalid, match=rule):
                check(site, sorted([*others, changed], key=lambda it: it.start))
        # A plan may recharge for a reserve that the site does not ask for.
        if step.action != "recharge":
            with pytest.raises(program.Invalid):
                check(site, others)
    for table, row, change, rule in [
        ("jobs", "install panel8", {"deadline": 1}, "late"),
        ("jobs", "install panel8", {"earliest": 1000}, "too early"),
        ("kinds", "scout", {"range": 1}, "empty battery"),
        ("jobs", "carry crate2", {"weight": 9}, "wrong crew"),
        ("work", "repair", {"tool": "brush"}, "wrong tool"),
        ("work", "test", {"stations": ["spot7"]}, "wrong place"),
    ]:
        stricter = given | {table: given[table] | {row: given[table][row] | change}}
        with pytest.raises(program.Invalid, match=rule):
            check(Site(stricter), steps)
