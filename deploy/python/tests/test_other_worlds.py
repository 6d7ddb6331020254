"""Worlds as other people and their tools write them. The inputs are model-written."""

import json
from itertools import pairwise
from pathlib import Path

from support import InFolder, lamma
from test_checks import QUICK, codes, write

SHOP = """(define (domain shop) (:requirements :strips :typing :fluents) (:types robot sack area order - object cell chute - area)
  (:predicates (at ?r - robot ?c - cell) (lies ?s - sack ?c - cell) (next ?a ?b - area) (filled ?o - order) (sent ?s - sack))
  (:functions (dust ?r - robot))
  (:action go :parameters (?r - robot ?a ?b - cell) :precondition (and (at ?r ?a) (next ?a ?b)) :effect (and (at ?r ?b) (not (at ?r ?a))))
  (:action drag :parameters (?r - robot ?s - sack ?a ?b - cell) :precondition (and (at ?r ?a) (lies ?s ?a) (next ?a ?b))
    :effect (and (at ?r ?b) (lies ?s ?b) (not (at ?r ?a)) (not (lies ?s ?a))))
  {})"""
DAY = """(define (problem day) (:domain shop) (:objects r1 r2 - robot flour - sack c1 c2 - cell outlet - chute o1 - order)
  (:init (at r1 c1) (at r2 c2) (lies flour c1) (next c1 c2) (next c2 c1) {}) (:goal (lies flour c2)))"""
SOUND_IDIOMS = {
    """(:action bake :parameters (?r - robot ?s - sack ?c - cell ?o - order) :precondition (and (at ?r ?c) (lies ?s ?c))
         :effect (and (filled ?o) (not (lies ?s ?c))))""": "",
    """(:action grind :parameters (?r - robot ?o - order) :effect (and (filled ?o) (increase (dust ?r) 1)))
       (:action shake-off :parameters (?r - robot ?a ?b - cell) :precondition (and (at ?r ?a) (next ?a ?b))
         :effect (and (at ?r ?b) (not (at ?r ?a)) (decrease (dust ?r) (dust ?r))))""": "(= (dust r1) 0) (= (dust r2) 0)",
    """(:action tip :parameters (?r - robot ?s - sack ?c - cell ?h - chute) :precondition (and (at ?r ?c) (lies ?s ?c) (next ?c ?h))
         :effect (and (sent ?s) (not (lies ?s ?c))))""": "(next c2 outlet)",
}

SURVEY = """(define (domain survey) (:requirements :strips :typing) (:types robot uav - thing place)
  (:predicates (at ?t - thing ?p - place) (rides ?u - uav ?r - robot) (road ?a ?b - place) (airway ?a ?b - place) (filmed ?p - place))
  (:action drive :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (road ?a ?b)) :effect (and (at ?r ?b) (not (at ?r ?a))))
  (:action take-off :parameters (?u - uav ?r - robot ?p - place) :precondition (and (rides ?u ?r) (at ?r ?p))
    :effect (and (at ?u ?p) (not (rides ?u ?r))))
  (:action take-aboard :parameters (?r - robot ?u - uav ?p - place) :precondition (and (at ?u ?p) (at ?r ?p))
    :effect (and (rides ?u ?r) (not (at ?u ?p))))
  (:action fly :parameters (?u - uav ?a ?b - place) :precondition (and (at ?u ?a) (airway ?a ?b)) :effect (and (at ?u ?b) (not (at ?u ?a))))
  (:action film :parameters (?u - uav ?p - place) :precondition (at ?u ?p) :effect (filmed ?p)))"""
ROOF = """(define (problem roof) (:domain survey) (:objects rover - robot quad - uav gate yard roof - place)
  (:init (at rover gate) (rides quad rover) (road gate yard) (road yard gate) (airway yard roof) (airway roof yard))
  (:goal (and (filmed roof) (rides quad rover))))"""

ARMS = """(define (domain cell) (:types arm part tray) (:predicates (on ?p - part ?t - tray) (grips ?a - arm ?p - part))
  (:action take :parameters (?a - arm ?p - part ?t - tray) :precondition (on ?p ?t) :effect (and (grips ?a ?p) (not (on ?p ?t))))
  (:action place :parameters (?a - arm ?p - part ?t - tray) :precondition (grips ?a ?p) :effect (and (on ?p ?t) (not (grips ?a ?p)))))"""
KIT = "(define (problem kit) (:domain cell) (:objects a1 a2 - arm gear - part t1 t2 - tray) (:init (on gear t1)) (:goal (on gear t2)))"

# A beam has to be unbolted with the wrench and carried by two. No charge lasts for the way with the wrench.
MINE = """(define (domain mine) (:requirements :adl :fluents) (:types robot load place - object tool beam - load)
  (:predicates (at ?r - robot ?p - place) (lies ?l - load ?p - place) (holds ?r - robot ?l - load) (empty ?r - robot)
    (way ?a ?b - place) (socket ?p - place) (fits ?t - tool) (loose ?b - beam) (pair ?r ?q - robot))
  (:functions (charge ?r - robot))
  (:action plug :parameters (?r - robot ?p - place) :precondition (and (at ?r ?p) (socket ?p)) :effect (assign (charge ?r) 14))
  (:action walk :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (way ?a ?b) (empty ?r) (>= (charge ?r) 1))
    :effect (and (not (at ?r ?a)) (at ?r ?b) (decrease (charge ?r) 1)))
  (:action haul :parameters (?r - robot ?t - tool ?a ?b - place) :precondition (and (at ?r ?a) (way ?a ?b) (holds ?r ?t) (>= (charge ?r) 3))
    :effect (and (not (at ?r ?a)) (at ?r ?b) (decrease (charge ?r) 3)))
  (:action take :parameters (?r - robot ?t - tool ?p - place) :precondition (and (at ?r ?p) (lies ?t ?p) (empty ?r))
    :effect (and (holds ?r ?t) (not (lies ?t ?p)) (not (empty ?r))))
  (:action put :parameters (?r - robot ?t - tool ?p - place) :precondition (and (at ?r ?p) (holds ?r ?t))
    :effect (and (lies ?t ?p) (empty ?r) (not (holds ?r ?t))))
  (:action unbolt :parameters (?r - robot ?t - tool ?b - beam ?p - place)
    :precondition (and (at ?r ?p) (lies ?b ?p) (holds ?r ?t) (fits ?t)) :effect (loose ?b))
  (:action lift :parameters (?r ?q - robot ?b - beam ?p - place)
    :precondition (and (pair ?r ?q) (at ?r ?p) (at ?q ?p) (lies ?b ?p) (loose ?b) (empty ?r) (empty ?q))
    :effect (and (holds ?r ?b) (holds ?q ?b) (not (lies ?b ?p)) (not (empty ?r)) (not (empty ?q))))
  (:action carry :parameters (?r ?q - robot ?l - beam ?a ?b - place)
    :precondition (and (pair ?r ?q) (at ?r ?a) (at ?q ?a) (way ?a ?b) (holds ?r ?l) (>= (charge ?r) 3) (>= (charge ?q) 3))
    :effect (and (not (at ?r ?a)) (at ?r ?b) (not (at ?q ?a)) (at ?q ?b) (decrease (charge ?r) 3) (decrease (charge ?q) 3)))
  (:action lower :parameters (?r ?q - robot ?b - beam ?p - place)
    :precondition (and (pair ?r ?q) (at ?r ?p) (at ?q ?p) (holds ?r ?b) (holds ?q ?b))
    :effect (and (lies ?b ?p) (not (holds ?r ?b)) (not (holds ?q ?b)) (empty ?q) (empty ?r))))"""
GALLERIES = [["hub", *(f"{side}{depth}" for depth in range(1, 6))] for side in "nesw"]
SHIFT = f"""(define (problem shift) (:domain mine)
  (:objects r1 r2 - robot wrench lamp spade - tool girder - beam hub {" ".join(it for row in GALLERIES for it in row[1:])} - place)
  (:init {" ".join(f"(way {a} {b}) (way {b} {a})" for row in GALLERIES for a, b in pairwise(row))}
    (socket hub) (pair r1 r2) (fits wrench) (lies wrench w3) (lies lamp n1) (lies spade e2) (lies girder e5)
    (at r1 n2) (at r2 s2) (empty r1) (empty r2) (= (charge r1) 12) (= (charge r2) 12))
  (:goal (lies girder e2)))"""

# In the form that unified-planning 1.3 writes: a durative action lacks its agent, and each problem has the whole goal.
PART = """(define (domain yard-domain) (:requirements :multi-agent :factored-privacy :typing :durative-actions)
  (:types place ag - object robot1_type robot2_type - ag)
  (:predicates (swept ?a - place) (:private (a_pos ?agent - ag ?a - place)))
  (:durative-action drive :parameters ( ?a - place ?b - place) :duration (= ?duration 2)
    :condition (and (at start (a_pos  ?{0} ?a))) :effect (and (at start (not (a_pos  ?{0} ?a))) (at end (a_pos  ?{0} ?b))))
  (:action sweep :parameters ( ?{0} - {0}_type ?a - place) :precondition (and (a_pos  ?{0} ?a)) :effect (and (swept ?a))))"""
OWN = """(define (problem yard-problem) (:domain yard-domain) (:objects gate yard shed - place robot1 - robot1_type robot2 - robot2_type)
  (:init (a_pos {0} gate) (not (swept shed))) (:goal (and (a_pos robot1 yard) (a_pos robot2 yard) (swept shed))))"""


class Witnesses(InFolder):
    def warning(self):
        [warning] = json.loads(lamma("show", "--world=site", "--format=json").stdout)["warnings"]
        return warning["text"]

    def test_sound_idioms_get_no_warning(self):
        for action, facts in SOUND_IDIOMS.items():
            write(SHOP.format(action), DAY.format(facts))
            self.assertEqual(codes("site"), [], action)

    def test_the_steps_of_an_example_are_a_valid_plan_for_its_facts(self):
        for kept in ("(not (grips ?a ?p))", "(not (on ?p ?t))"):
            write(ARMS.replace(kept, ""), KIT)
            steps, facts = self.warning().split("; example: ")[1].split(", and then ")
            self.assertRegex(" ".join(sorted(facts.split(" and "))), r"^\(grips a. gear\) \(on gear t.\)$")
            Path("plan").write_text(steps.replace(") (", ")\n("))
            Path("harm.pddl").write_text(KIT.replace("(on gear t2)", f"(and {facts.replace(' and ', ' ')})"))
            self.assertEqual(lamma("validate", "site/domain.pddl", "harm.pddl", "plan").returncode, 0)

    def test_a_joint_drop_that_frees_one_robot_is_warned_of_only_if_it_can_happen(self):
        domain = MINE.replace("(empty ?q) (empty ?r))", "(empty ?r))")
        problem = SHIFT.replace("(lies girder e5)", "(lies girder hub) (loose girder)")
        write(domain, problem)
        # The mine has a separate move for hauling, which uses more charge.
        Path("site/world.toml").write_text('allow = ["world::no-reserve"]')
        self.assertRegex(self.warning(), r"`lower` .* not restore \(empty \?q\).*\(lower r1 r2 girder hub\).*\(not \(empty r2\)\)")
        write(domain, problem.replace("(pair r1 r2)", ""))
        self.assertEqual(codes("site"), [])

    def test_a_move_that_keeps_its_origin_is_found_beside_a_sound_one(self):
        domain = SURVEY[: SURVEY.index("(:action take-off")] + SURVEY[SURVEY.index("(:action fly") :]
        domain = domain.replace("(not (at ?u ?a))", "").replace("(at ?u", "(over ?u")
        write(domain.replace("(rides ?u - uav ?r - robot)", "(over ?u - uav ?p - place)"), ROOF.replace("rides quad rover", "over quad yard"))
        self.assertIn("example: (fly quad yard roof), and then (over quad roof) and (over quad yard)", self.warning())


class Teams(InFolder):
    def test_a_drone_that_rides_on_a_robot_is_a_robot_and_the_other_choice_is_named(self):
        reordered = SURVEY.replace("(?u - uav ?a ?b - place)", "(?a ?b - place ?u - uav)")
        for domain, carrier in ((SURVEY, "robot"), (reordered, "truck")):
            write(domain.replace("robot", carrier), ROOF.replace("robot", carrier))
            done = lamma("run", "--world=site", *QUICK, "--format=json")
            self.assertEqual(done.returncode, 0, done)
            steps = json.loads(done.stdout)["plan"]["actions"]
            self.assertEqual({step["robot"] for step in steps if step["action"] in ("fly", "film")}, {"quad"})
            self.assertRegex(done.stderr, f"may be wrong: .* uav .* --agent-type {carrier}\n")
        self.assertNotIn("may be wrong", lamma("show", "--world=site", "--agent-type=truck,uav").stderr)

    def test_what_is_started_for_good_is_no_robot(self):
        action = "(:action ship :parameters (?o - order ?s - sack) :effect (and (filled ?o) (sent ?s)))"
        write(SHOP.format(action), DAY.format(""))
        self.assertEqual(json.loads(lamma("show", "--world=site", "--format=json").stdout)["agent_types"], ["robot"])


class Batteries(InFolder):
    def test_two_robots_carry_one_load_on_short_batteries(self):
        write(MINE, SHIFT)
        done = lamma("plan", "site/domain.pddl", "site/problem.pddl", "--time-limit=600", "--plan-file=plan")
        self.assertEqual(done.returncode, 0, done)
        self.assertEqual(lamma("validate", "site/domain.pddl", "site/problem.pddl", "plan").returncode, 0)


class UnifiedPlanning(InFolder):
    def test_a_factored_task_runs(self):
        for robot in ("robot1", "robot2"):
            Path(f"{robot}_domain.pddl").write_text(PART.format(robot))
            Path(f"{robot}_problem.pddl").write_text(OWN.format(robot))
        done = lamma("run", "--codmap=.", *QUICK, "--format=json")
        self.assertEqual(done.returncode, 0, done)
        self.assertEqual({step["robot"] for step in json.loads(done.stdout)["plan"]["actions"]}, {"robot1", "robot2"})
        self.assert_refused("private to robot2", "--codmap=.", "--privacy=strict")
        self.assert_refused("use --codmap", "--world=.")
        Path("robot2_domain.pddl").write_text(PART.format("robot2").replace("(:action", "(:process"))
        self.assert_refused("`:process` is not supported", "--codmap=.")
        Path("robot2_problem.pddl").unlink()
        self.assert_refused("robot2_problem.pddl is missing", "--codmap=.")

    def assert_refused(self, words, *options):
        done = lamma("run", *options, *QUICK)
        self.assertEqual(done.returncode, 20, done)
        self.assertIn(words, done.stdout + done.stderr)
