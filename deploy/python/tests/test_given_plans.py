"""`lamma run --execute-plan`. LAMMA_SEEDS=0..100 tries more seeds."""

import json
import re
import subprocess
import sys
from importlib.util import find_spec
from pathlib import Path

import pytest
from lamma import Executor
from sabotage import PATIENT, write_rooms
from studies import Experimenting, rows, write
from support import HANG, lamma
from visits import QUICK, SEEDS, Run, write_visits

# The robot is not the first parameter, `unlock` has none, and `honk` changes nothing.
YARD = """(define (domain Yard) (:requirements :strips :typing :constraints :preferences) (:types Cart Spot)
  (:predicates (At ?c - Cart ?s - Spot) (Open ?s - Spot) (Swept ?s - Spot))
  (:action Roll :parameters (?from ?to - Spot ?c - Cart) :precondition (and (At ?c ?from) (Open ?to))
    :effect (and (not (At ?c ?from)) (At ?c ?to)))
  (:action Unlock :parameters (?s - Spot) :effect (Open ?s))
  (:action Honk :parameters (?c - Cart) :effect (and))
  (:action Sweep :parameters (?s - Spot ?c - Cart) :precondition (At ?c ?s) :effect (Swept ?s)))"""
# As Fast Downward writes plans.
SAS_PLAN = """(unlock north)
(roll shed north ann)
(honk ann)
(sweep north ann)
(unlock south)
(roll shed south bob)
(sweep south bob)
; cost = 7 (unit cost)
"""
TIMED = """0.000: (drive r1 h a) [10.000]
10.010: (visit r1 a) [1.000]
5.000: (drive r2 h b)
20.000: (visit r2 b) [1.000]
"""
GIVEN = "--execute-plan=plan"


def write_yard(more="", goal=""):
    write("yard/domain.pddl", YARD)
    write("yard/world.toml", "agent_types = ['Cart']")
    write("yard/problem.pddl", f"""(define (problem p) (:domain Yard) (:objects Ann Bob - Cart Shed North South - Spot)
  (:init (At Ann Shed) (At Bob Shed)) (:goal (and (Swept North) (Swept South) {goal})) {more})""")
    write("plan", SAS_PLAN)


def done_by(run, robot):
    return [" ".join([step["action"], *step["args"]]) for step in run.result["plan"]["actions"] if step["robot"] == robot]


def lines(file):
    return sorted(Path(file).read_text().splitlines())


class Sequences(Experimenting):
    def test_an_outside_plan_runs_step_for_step_and_in_parallel(self):
        write_yard()
        run = Run("yard", GIVEN, "--plan-file=done", "--report")
        self.assertEqual([line.lower() for line in lines("done")], [line for line in lines("plan") if line[0] != ";"])
        self.assertEqual(done_by(run, "Ann"), ["Roll Shed North", "Honk", "Sweep North"])
        self.assertEqual((run.makespan, run.result["plan"]["allocator"], run.result["plan"].get("origin")), (4, "given", None))
        self.assertEqual([step["subtasks"] for step in run.of("plan")[0]["steps"] if step["robot"] == "Bob"], [["s2"]] * 2)
        self.assertTrue((run.folder / "report.html").exists())
        self.assertIn("planned  the steps were supplied", self.ok("run", "--world=yard", GIVEN, *QUICK))

    def test_it_survives_a_kill_of_each_kind_of_process(self):
        write_yard()
        for fault in ("Bob in allocating", "Bob before 2", "Bob at time 0", "Bob at time 2", "coordinator before 2", "simulator before 2"):
            with self.subTest(fault):
                run = Run("yard", GIVEN, f"--fault=kill {fault}")
                self.assertEqual([it["landed"] for it in run.result["injected"]], [True])
                self.assertEqual((run.result["plan"]["allocator"], len(run.of("plan")[0]["steps"])), ("given", 7))
                # A kill in a phase follows the clock, so Bob may be done by then.
                if fault != "Bob in allocating":
                    self.assertEqual("Sweep South" in done_by(run, "Ann"), fault.startswith("Bob"))
        self.assertEqual(Run("yard", GIVEN, "--fault=kill Bob at time 0", "--recovery=none", code=1).result["goal"]["reached"], 1)

    @pytest.mark.needs("python:up_fast_downward")
    def test_fast_downwards_plan_runs_and_survives_a_kill(self):
        write_rooms(robots=3, places=6)
        spec = find_spec("up_fast_downward")
        assert spec and spec.origin
        driver = Path(spec.origin).with_name("downward") / "fast-downward.py"
        line = [sys.executable, driver, "--alias", "lama-first", "--plan-file", "plan", "site/domain.pddl", "site/problem.pddl"]
        subprocess.run(line, check=True, capture_output=True, timeout=HANG)
        run = Run("site", GIVEN, "--plan-file=done")
        self.assertEqual(lines("done"), [line for line in lines("plan") if line[0] != ";"])
        killed = Run("site", GIVEN, f"--fault=kill {run.steps()[-1][1]} at time 1")
        self.assertEqual((killed.result["goal"]["reached"], len(killed.of("plan"))), (6, 2))

    def test_executors_get_the_steps(self):
        write_yard()
        executor, seen = Executor(), []
        for action in ("Roll", "Unlock", "Honk", "Sweep"):
            executor.action(action)(lambda step, *_: seen.append((step.robot, step.action)))
        Run("yard", GIVEN, self.serve(executor))
        self.assertEqual([action for robot, action in seen if robot == "Bob"], ["Unlock", "Roll", "Sweep"])
        self.assertEqual(len(seen), 7)

    def test_constraints_keep_its_order_and_it_chooses_the_preferences(self):
        write_yard("(:constraints (sometime-before (At Bob South) (Swept North)))")
        self.assertEqual(Run("yard", GIVEN).result["recoveries"], [])
        write_yard("(:constraints (sometime-before (Swept North) (Swept South)))")
        self.assertIn("plan:4: step 4 (sweep north ann)", lamma("run", "--world=yard", GIVEN).stderr)
        write_yard("(:metric minimize (+ (is-violated near) (is-violated far)))", "(preference near (Swept Shed)) (preference far (At Ann North))")
        done = lamma("run", "--world=yard", GIVEN, "--format=json", *QUICK)
        self.assertEqual((done.returncode, json.loads(done.stdout)["plan"]["cost"]), (0, 1), done.stderr)
        self.assertRegex(done.stderr, "(?s)near, left out.*far, kept")

    def test_a_household_takes_a_plan_with_its_goal(self):
        task = ["--scene=6", "--team=robot1,robot24", "--goal=(and (in Apple_1 Fridge_1) (in Tomato_1 Fridge_1))", *QUICK]
        self.ok("solve", *task, "--plan-file=own")
        write("plan", Path("own").read_text().lower())
        self.ok("run", *task, GIVEN, "--plan-file=done")
        self.assertEqual(lines("done"), lines("own"))

    def test_a_study_compares_it_like_any_method(self):
        write_rooms(places=2)
        write("plan", "(go r1 home p1) (sweep r1 p1) (go r1 p1 p2) (sweep r1 p2)")
        factors = f"faults = ['none', 'kill r1 at time 1']\nbus = 'inproc'\n{PATIENT}"
        self.study(f"seeds = 1\nfiles = ['plan']\ntask.world = 'site'\n[factors]\n{factors}\n[methods]\nlamma = []\nmine = ['{GIVEN}']")
        self.assertEqual([float(run["makespan"]) for run in rows("out/runs.csv") if run["method"] == "mine"], [4, 5])

    def test_mistakes_are_named_before_anything_starts(self):
        write_yard()
        for plan, options, says in [
            (SAS_PLAN.replace("(unlock south)", "; none"), [], r"plan:6: step 5 \(roll shed south bob\).*Open south"),
            (SAS_PLAN.replace("(honk ann)", "(hoot ann)"), [], r"plan:3: step 3 \(hoot ann\)"),
            (SAS_PLAN.replace("(honk ann)", "(honk ann"), [], r"expected `\)`"),
            ("", [], "goal.*Swept North"),
            ("1e12: (honk ann)", [], "must be between 0 and"),
            (SAS_PLAN, ["--arrivals=at 0 1"], "cannot be combined with --arrivals"),
            (SAS_PLAN, ["Sweep the north"], "pass the plan's goal with --goal"),
            (SAS_PLAN, ["--tidy"], "cannot be used with"),
        ]:
            write("plan", plan)
            done = lamma("run", "--world=yard", GIVEN, *options)
            self.assertEqual(done.returncode, 20, done.stderr)
            self.assertRegex(done.stderr, re.compile(says, re.DOTALL))
        self.assertIn("only applies to `lamma run`", lamma("up", "--world=yard", GIVEN).stderr)
        write("yard/robots/Bob.pddl", YARD)
        write("yard/domain.pddl", re.sub(r"\(:action Honk.*", "", YARD))
        self.assertIn("step 3 (honk ann): Ann cannot perform the action `Honk`", lamma("run", "--world=yard", GIVEN).stderr)
        self.assertFalse(Path(".lamma").exists())


class Times(Experimenting):
    def setUp(self):
        super().setUp()
        write_visits({"ha": 10, "hb": 11}, b=(15, 90))
        write("plan", TIMED)

    def test_steps_keep_their_times(self):
        run = Run("w", GIVEN)
        self.assertEqual([(start, robot) for start, robot, *_ in run.steps()], [(0, "r1"), (5, "r2"), (10.01, "r1"), (20, "r2")])
        self.assertEqual(run.makespan, 21)

    def test_steps_without_times_start_as_early_as_they_can(self):
        write("plan", "(drive r1 h a)\n(visit r1 a)\n(drive r2 h b)\n(visit r2 b)")
        self.assertEqual([round(start) for start, *_ in Run("w", GIVEN).steps()], [0, 0, 10, 15])

    def test_a_step_outside_its_window_is_named(self):
        write("plan", TIMED.replace("20.000", "95"))
        self.assertRegex(lamma("run", "--world=w", GIVEN).stderr, r"plan:4: .*step 4 \(visit r2 b\)")

    def test_an_executor_gets_no_two_steps_at_once(self):
        write("plan", TIMED + "10.5: (visit r1 a)")
        write("w/world.toml", 'overlapping_steps = true\ntime_unit = "1s"')
        self.assertEqual(len(Run("w", GIVEN).steps()), 5)
        done = lamma("run", "--world=w", GIVEN, "--executor=r1=true")
        self.assertEqual(done.returncode, 20)
        self.assertIn("plan:5: step 5 (visit r1 a): it starts during step 2", done.stderr)
        write("plan", TIMED)
        executor, seen = Executor(), []
        for action in ("drive", "visit"):
            executor.action(action)(lambda step, *args: seen.append((step.robot, step.action, *args)))
        Run("w", GIVEN, self.serve(executor))
        self.assertEqual(sorted(seen), [("r1", "drive", "h", "a"), ("r1", "visit", "a"), ("r2", "drive", "h", "b"), ("r2", "visit", "b")])

    def test_it_is_repaired_after_a_kill_and_a_failed_step(self):
        self.assertEqual(done_by(Run("w", GIVEN, "--fault=kill r2 at time 7"), "r1")[-1], "visit b")
        self.assertEqual(done_by(Run("w", GIVEN, "--fault=fail r2 at 2"), "r2"), ["drive h b", "visit b"])

    def test_lammas_own_plans_come_out_the_same_and_survive_a_kill(self):
        Path("plan").unlink()
        for seed in SEEDS:
            example = ["warehouse", "traffic", "hospital", "warehouse"][seed % 4]
            with self.subTest(seed=seed):
                self.ok("new", f"--world=w{seed}", f"--example={example}", "--robots=4", "--goals=5", f"--seed={seed}")
                own = Run(f"w{seed}", "--plan-file=plan")
                given = Run(f"w{seed}", GIVEN, "--plan-file=done")
                self.assertEqual((lines("done"), given.makespan), (lines("plan"), own.makespan))
                kill = f"--fault=kill {own.steps()[-1][1]} at time 2"
                self.assertEqual([it["landed"] for it in Run(f"w{seed}", GIVEN, kill).result["injected"]], [True])
