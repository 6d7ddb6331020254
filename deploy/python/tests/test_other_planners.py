"""What other planners write, and what they make of generated worlds. The logs here only have the planners' layouts."""

import json
import subprocess
import sys
from importlib.util import find_spec
from pathlib import Path

import pytest
from studies import Experimenting, write
from support import HANG, lamma
from visits import QUICK, Run

DOMAIN = """(define (domain yard) (:requirements :typing :durative-actions :numeric-fluents) (:types robot crate place)
  (:predicates (at ?r - robot ?p - place) (lies ?c - crate ?p - place) (has ?r - robot ?c - crate))
  (:functions (speed ?r - robot))
  (:durative-action go :parameters (?r - robot ?a ?b - place) :duration (= ?duration (/ 10 (speed ?r)))
    :condition (at start (at ?r ?a)) :effect (and (at start (not (at ?r ?a))) (at end (at ?r ?b))))
  (:durative-action take :parameters (?r - robot ?c - crate ?p - place) :duration (= ?duration 2)
    :condition (and (at start (at ?r ?p)) (over all (at ?r ?p)) (at start (lies ?c ?p)))
    :effect (and (at start (not (lies ?c ?p))) (at end (has ?r ?c))))
  (:durative-action leave :parameters (?r - robot ?c - crate ?p - place) :duration (= ?duration 2)
    :condition (and (at start (at ?r ?p)) (over all (at ?r ?p)) (at start (has ?r ?c)))
    :effect (and (at start (not (has ?r ?c))) (at end (lies ?c ?p)))))"""
PROBLEM = """(define (problem p) (:domain yard) (:objects r1 r2 - robot c1 c2 - crate a b - place)
  (:init (at r1 a) (at r2 b) (lies c1 a) (lies c2 b) (= (speed r1) 2) (= (speed r2) 1.5))
  (:goal (and (lies c1 b) (lies c2 a))))"""
STEPS = ["take r1 c1 a", "go r1 a b", "leave r1 c1 b", "take r2 c2 b", "go r2 b a", "leave r2 c2 a"]
ALONE = """0.000: (take r1 c1 a) [2.000]
2.010: (go r1 a b) [5.000]
7.020: (leave r1 c1 b) [2.000]
9.030: (take r1 c2 b) [2.000]
11.040: (go r1 b a) [5.000]
16.050: (leave r1 c2 a) [2.000]
"""
GIVEN = "--execute-plan=plan"


def timed(*starts, form="{start}: ({step}) [{duration:.4f}]\n"):
    rows = zip(starts, STEPS, [2, 5, 2, 2, 20 / 3, 2], strict=True)
    return "".join(form.format(start=start, step=step, duration=duration) for start, step, duration in rows)


def installed(package, file):
    spec = find_spec(package)
    assert spec and spec.origin
    return Path(spec.origin).parent / file


def save_output(*command):
    write("plan", subprocess.run(command, check=True, capture_output=True, text=True, timeout=HANG).stdout)


class Yard(Experimenting):
    def setUp(self):
        super().setUp()
        write("w/domain.pddl", DOMAIN)
        write("w/problem.pddl", PROBLEM)

    def execute(self, plan):
        """The makespan and the notes of a run that does the six steps."""
        write("plan", plan)
        done = lamma("run", "--world=w", GIVEN, "--format=json", "--bus=inproc", *QUICK)
        self.assertEqual(done.returncode, 0, done.stderr)
        result = json.loads(done.stdout)["plan"]
        steps = [" ".join([step["action"], step["robot"], *step["args"]]) for step in result["actions"]]
        self.assertEqual(sorted(steps), sorted(STEPS))
        return result["makespan"], done.stderr

    def test_the_last_complete_plan_of_a_log_is_used_and_named(self):
        best = timed(0, 2.01, 7.02, 0, 2.01, 8.69)
        for text, note in [
            ("Tables: [50%] [100%]\nb (5.000 | 2.000);;;; solved\n; Time 0.01\n" + best, "the plan in lines 4 to 9"),
            (f"First plan:\n{ALONE}Better plan:\n{best}Makespan   : 10.69\n", "has 2 plans: using the last, in lines 9 to 14"),
            (f"; cost = 18.05\n{ALONE}; plan 2\n; cost = 10.69\n{best}", "has 2 plans: using the last"),
            (f"First plan:\n{best}Better plan:\n{ALONE[:50]}", "the last is cut off"),
            (best.replace("]\n", "])\n"), ""),
        ]:
            with self.subTest(text):
                self.assertIn(note, self.execute(text)[1])
                checked = lamma("validate", "w/domain.pddl", "w/problem.pddl", "plan")
                self.assertIn("makespan 10.69", checked.stdout)
                self.assertIn(note, checked.stderr)

    def test_a_broken_step_in_a_log_is_an_error_at_its_line(self):
        write("plan", "progress\n" * 500 + ALONE.replace("(go r1 a b)", "go r1 a b") + "done\n" * 500)
        done = lamma("run", "--world=w", GIVEN)
        self.assertEqual(done.returncode, 20)
        self.assertIn("plan:502:", done.stderr)
        self.assertLess(len(done.stderr.splitlines()), 20, done.stderr)

    def test_steps_that_are_too_close_are_moved_apart(self):
        for plan in [
            timed(0.0003, 2.0005, 7.0008, 0.0003, 2.0005, 8.6675),
            timed(0, 2.001, 7.002, 0, 2.001667, 8.669333, form="{start}: ({step}) [{duration:.6f}]\n"),
            timed(0, 2, 7, 0, 2, 8.6666, form="{start}: ({step}) [D:{duration:.2f}; C:1.00]\n"),
        ]:
            with self.subTest(plan):
                makespan, notes = self.execute(plan)
                self.assertAlmostEqual(makespan, 10.67, delta=0.005)
                self.assertEqual(notes.count("moved apart"), 1, notes)
        self.assertNotIn("note", self.execute(timed(0, 2.01, 7.02, 0, 2.01, 8.69))[1])
        write("plan", timed(0, 2.0005, 6.9, 0, 2.0005, 8.6675))
        self.assertRegex(lamma("run", "--world=w", GIVEN).stderr, r"plan:3: step 3 \(leave r1 c1 b\)")

    def test_a_valid_step_that_is_rounded_to_before_an_arrival_is_not_refused(self):
        write("w/domain.pddl", DOMAIN.replace("(at start (at ?r ?p)) ", ""))
        write("plan", timed(0, 2.01, 7.02, 0, 2.01, 8.676699))
        self.ok("validate", "w/domain.pddl", "w/problem.pddl", "plan")
        self.assertEqual(Run("w", GIVEN, "--bus=inproc").result["recoveries"], [])

    def test_a_robots_planner_may_write_its_whole_log(self):
        self.ok("new", "--world=store", "--robots=2", "--goals=2")
        write("log.sh", 'echo "Searching (1 of 1)" >"$3"; "${LAMMA:-lamma}" plan "$1" "$2" >>"$3"; echo "Time: 0.1" >>"$3"')
        self.assertEqual(Run("store", "--planner=sh log.sh {domain} {problem} {plan}").result["goal"]["reached"], 2)


class GeneratedWorlds(Experimenting):
    def test_no_plan_for_their_domain_can_use_the_action_for_a_lost_robot(self):
        for example in ("hospital", "warehouse", "traffic", "solar"):
            with self.subTest(example):
                self.ok("new", f"--world={example}", *([] if example == "solar" else ["--robots=2", "--goals=2"]))
                self.assertNotRegex(Path(example, "domain.pddl").read_text(), "clear-away|drop-load|conditional")
                self.ok("plan", f"{example}/domain.pddl", f"{example}/problem.pddl", "--plan-file=plan")
                Run(example, GIVEN, "--bus=inproc")

    def test_a_plan_with_that_action_is_refused_with_advice(self):
        self.ok("new", "--world=w", "--robots=1", "--goals=1")
        self.ok("plan", "w/domain.pddl", "w/problem.pddl", "--plan-file=plan")
        write("plan", "(drop-load r1)\n" + Path("plan").read_text())
        self.assertIn("`on_lost` action, which no plan may use", lamma("run", "--world=w", GIVEN).stderr)

    def test_a_site_loses_that_action_with_its_last_load(self):
        self.ok("new", "--world=solar")
        self.assertTrue(Path("solar/robots/robot.pddl").exists())
        write("site.toml", "[places]\na = [0, 0]\n[kinds]\nrover = { speed = 1, skills = ['wash'] }\n"
              "[robots]\nr = { kind = 'rover', at = 'a' }\n[jobs]\n'wash x' = { at = 'a', takes = 1 }")
        self.ok("new", "--world=solar", "--site=site.toml")
        self.assertFalse(Path("solar/robots/robot.pddl").exists())

    @pytest.mark.needs("python:up_fast_downward")
    def test_fast_downwards_log_for_the_warehouse_runs(self):
        self.ok("new", "--world=w")
        driver = installed("up_fast_downward", "downward/fast-downward.py")
        save_output(sys.executable, driver, "--alias", "lama-first", "w/domain.pddl", "w/problem.pddl")
        self.assertEqual(len(Run("w", GIVEN).steps()), Path("sas_plan").read_text().count("\n") - 1)

    @pytest.mark.needs("python:up_lpg")
    def test_lpgs_log_and_file_for_a_site_run_and_survive_a_kill(self):
        self.ok("new", "--world=solar")
        task = ["-o", "solar/domain.pddl", "-f", "solar/problem.pddl"]
        save_output(installed("up_lpg", "lpg"), *task, "-n", "1", "-seed", "1", "-out", "lpg")
        count = Path("lpg_1.SOL").read_text().count("])")
        for file in ("plan", "lpg_1.SOL"):
            self.assertEqual(len(Run("solar", f"--execute-plan={file}").steps()), count)
        self.assertEqual(Run("solar", GIVEN, "--fault=kill coordinator before 3").result["outcome"], "success")
