"""Tasks that need several robots at once are scheduled, whether a crew acts in one step or its robots join and leave."""

import json
import random
from pathlib import Path

from support import lamma
from test_plans import Planned, shuffle_problem, write_world

FRAME = """(define (domain site) (:requirements :adl :durative-actions :numeric-fluents)
  (:types robot task skill place post)
  (:predicates (idle ?r - robot) (has ?r - robot ?s - skill) (at ?r - robot ?p - place) (serves ?r - robot ?t - task)
    (needs ?t - task ?a ?b - skill) (task-at ?t - task ?p - place) (before ?u ?t - task) (done ?t - task) (lit)
    (post-of ?o - post ?t - task ?s - skill) (manned ?o - post) (mans ?r - robot ?o - post) (staffed ?t - task) (worked ?t - task))
  (:functions (work-time ?t - task) (missing ?t - task ?s - skill))
  (:durative-action drive :parameters (?r - robot ?from ?to - place) :duration (= ?duration 2)
    :condition (and (at start (at ?r ?from)) (over all (idle ?r)))
    :effect (and (at start (not (at ?r ?from))) (at end (at ?r ?to))))
  {})"""
IN_ORDER = "(at start (forall (?u - task) (imply (before ?u ?t) (done ?u))))"
JOINT = f"""(:durative-action work :parameters (?r ?q - robot ?t - task ?a ?b - skill ?p - place)
  :duration (= ?duration (work-time ?t))
  :condition (and (at start (needs ?t ?a ?b)) (at start (task-at ?t ?p)) (at start (not (= ?r ?q))) {IN_ORDER}
    (at start (has ?r ?a)) (at start (idle ?r)) (over all (at ?r ?p)) (at start (lit))
    (at start (has ?q ?b)) (at start (idle ?q)) (over all (at ?q ?p)))
  :effect (and (at start (not (idle ?r))) (at start (not (idle ?q))) (at end (idle ?r)) (at end (idle ?q))
    (at end (done ?t))))"""
ROSTER = f"""(:action join :parameters (?r - robot ?t - task ?s - skill ?p - place)
  :precondition (and (idle ?r) (has ?r ?s) (> (missing ?t ?s) 0) (at ?r ?p) (task-at ?t ?p))
  :effect (and (not (idle ?r)) (serves ?r ?t) (decrease (missing ?t ?s) 1)))
(:durative-action work :parameters (?t - task) :duration (= ?duration (work-time ?t))
  :condition (and (at start (forall (?s - skill) (<= (missing ?t ?s) 0))) {IN_ORDER}) :effect (at end (done ?t)))
(:action leave :parameters (?r - robot ?t - task) :precondition (and (serves ?r ?t) (done ?t))
  :effect (and (not (serves ?r ?t)) (idle ?r)))"""
MAN = """(:action man :parameters (?r - robot ?o - post ?t - task ?s - skill ?p - place)
  :precondition (and (idle ?r) (has ?r ?s) (post-of ?o ?t ?s) (not (manned ?o)) (at ?r ?p) (task-at ?t ?p))
  :effect (and (not (idle ?r)) (mans ?r ?o) (manned ?o)))
(:action quit :parameters (?r - robot ?o - post) :precondition (mans ?r ?o)
  :effect (and (not (mans ?r ?o)) (not (manned ?o)) (idle ?r)))"""
MANNED = "(forall (?o - post ?s - skill) (imply (post-of ?o ?t ?s) (manned ?o)))"
RUN = f"""(:durative-action work :parameters (?t - task) :duration (= ?duration (work-time ?t))
  :condition (and (over all {MANNED}) {IN_ORDER}) :effect (at end (done ?t)))"""
HOLD = """(:durative-action hold :parameters (?r - robot ?o - post ?t - task ?s - skill ?p - place) :duration (<= ?duration 99)
  :condition (and (at start (idle ?r)) (at start (has ?r ?s)) (at start (post-of ?o ?t ?s)) (over all (at ?r ?p)) (at start (task-at ?t ?p)))
  :effect (and (at start (not (idle ?r))) (at end (idle ?r)) (at start (manned ?o)) (at end (not (manned ?o)))))"""
SIGN = "(:action sign :parameters (?t - task) :precondition (worked ?t) :effect (and (done ?t) (not (worked ?t))))"
BOOK = """(:action book :parameters (?r - robot ?t - task ?s - skill)
  :precondition (and (has ?r ?s) (not (serves ?r ?t)) (> (missing ?t ?s) 0)) :effect (and (serves ?r ?t) (decrease (missing ?t ?s) 1)))"""
SEIZE = f"""(:durative-action work :parameters (?t - task ?p - place) :duration (= ?duration (work-time ?t))
  :condition (and (at start (task-at ?t ?p)) (at start (forall (?s - skill) (<= (missing ?t ?s) 0))) {IN_ORDER}
    (at start (forall (?r - robot) (imply (serves ?r ?t) (and (idle ?r) (at ?r ?p))))))
  :effect (and (at end (done ?t))
    (forall (?r - robot) (when (at start (serves ?r ?t)) (and (at start (not (idle ?r))) (at end (idle ?r)))))))"""
FURTHER = {
    "bookings from anywhere": BOOK + SEIZE,
    "posts that may be left at any time": MAN + RUN,
    "some robot at each post": MAN + RUN.replace("(manned ?o)", "(exists (?r - robot) (mans ?r ?o))"),
    "a derived fact": f"(:derived (staffed ?t - task) {MANNED})" + MAN + RUN.replace(MANNED, "(staffed ?t)"),
    "steps that enclose the work": HOLD + RUN,
    "the same with fixed durations": HOLD.replace("(<= ?duration 99)", "(= ?duration (+ (work-time ?t) 0.002))") + RUN,
    "work that is signed off": ROSTER.replace("(at end (done ?t))", "(at end (worked ?t))") + SIGN,
    "a leader": ROSTER.replace("(?t - task)", "(?r - robot ?t - task)").replace(IN_ORDER, f"{IN_ORDER} (over all (serves ?r ?t))"),
}
# Without `wake`, lifters would have no action of their own, and so be no robots.
TYPED = """(define (domain yard) (:requirements :adl :durative-actions)
  (:types robot beam - object welder lifter - robot)
  (:predicates (ready ?r - robot) (fitted ?b - beam))
  (:action wake :parameters (?r - robot) :effect (ready ?r))
  (:durative-action fit :parameters (?w - welder ?l - lifter ?b - beam) :duration (= ?duration 3)
    :condition (and (at start (ready ?w)) (at start (ready ?l)))
    :effect (and (at start (not (ready ?w))) (at start (not (ready ?l))) (at end (ready ?w)) (at end (ready ?l))
      (at end (fitted ?b)))))"""

SKILLS = {"r1": ["lift", "weld"], "r2": ["lift"], "r3": ["weld"], "r4": ["lift"]}
# Each with its time, its place, its two needs and its predecessors. t1 and t2 overlap only if r1 welds.
TASKS = {
    "t1": (5, "yard", ["lift", "weld"], []),
    "t2": (5, "hall", ["lift", "weld"], []),
    "t3": (3, "hall", ["lift", "lift"], ["t1", "t2"]),
    "t4": (3, "hall", ["lift", "weld"], ["t3"]),
}
# A drive, t2, t3, t4 and a drive home.
SHORTEST = 15


def write(actions: str) -> None:
    objects = [*SKILLS, "- robot", *TASKS, "- task lift weld - skill yard hall - place"]
    facts = ["(lit)", *(f"(idle {robot}) (at {robot} yard)" for robot in SKILLS)]
    facts += [f"(has {robot} {skill})" for robot, skills in SKILLS.items() for skill in skills]
    for task, (time, place, needs, earlier) in TASKS.items():
        facts += [f"(= (work-time {task}) {time}) (task-at {task} {place}) (needs {task} {' '.join(needs)})"]
        facts += [f"(= (missing {task} {skill}) {needs.count(skill)})" for skill in ("lift", "weld")]
        facts += [f"(before {other} {task})" for other in earlier]
        objects += [f"{task}-0 {task}-1 - post"]
        facts += [f"(post-of {task}-{number} {task} {skill})" for number, skill in enumerate(needs)]
    goal = ["(done t4)", *(f"(at {robot} yard)" for robot in SKILLS)]
    write_world(FRAME.format(actions), "robot", objects, facts, goal)


class Crews(Planned):
    def test_both_forms_get_the_shortest_plan_and_carry_it_out(self) -> None:
        for actions in (JOINT, ROSTER):
            write(actions)
            plan = self.plan("solve", "--plan-file=team.plan")
            self.assertEqual((plan["allocator"], plan["origin"]), ("scheduler", "joint"))
            self.assertAlmostEqual(plan["makespan"], SHORTEST, delta=0.1)
            self.assertEqual(lamma("validate", "domain.pddl", "problem.pddl", "team.plan").returncode, 0)
            self.assertAlmostEqual(self.plan("run")["makespan"], SHORTEST, delta=0.1)

    def test_further_ways_to_join_and_leave_get_the_shortest_plan(self) -> None:
        for name, actions in FURTHER.items():
            with self.subTest(name):
                write(actions)
                plan = self.plan("run", "--effort=quick", "--no-improve", "--plan-file=team.plan")
                self.assertEqual((plan["allocator"], plan["declined"]), ("scheduler", []))
                self.assertAlmostEqual(plan["makespan"], SHORTEST, delta=0.1)
                self.assertEqual(lamma("validate", "domain.pddl", "problem.pddl", "team.plan").returncode, 0)

    def assert_declined(self, reason: str) -> None:
        done = lamma("solve", "--world=.", "--bus=inproc", "--time-limit=600", "--effort=quick", "--no-improve", "--format=json", "-v")
        declined = {"allocator": "scheduler", "reason": f"no crew could be formed: {reason}"}
        self.assertIn(declined, json.loads(done.stdout)["plan"]["declined"])
        self.assertIn(reason, done.stderr)

    def test_the_types_of_its_parameters_say_who_can_be_in_a_crew(self) -> None:
        beams = ["b1", "b2", "b3", "b4"]
        objects = ["w1 w2 - welder l1 l2 - lifter", *beams, "- beam"]
        facts = [f"(ready {robot})" for robot in ("w1", "w2", "l1", "l2")]
        write_world(TYPED, "robot", objects, facts, [f"(fitted {beam})" for beam in beams])
        plan = self.plan("solve", "--no-improve")
        self.assertEqual(plan["allocator"], "scheduler")
        self.assertAlmostEqual(plan["makespan"], 6, delta=0.1)

    def test_a_shuffled_problem_gives_the_same_plan(self) -> None:
        for seed, actions in enumerate((JOINT, ROSTER)):
            write(actions)
            expected = self.plan("solve", "--effort=quick")
            shuffle_problem(random.Random(seed))
            self.assertEqual(self.plan("solve", "--effort=quick"), expected)

    def test_a_failed_step_is_repaired(self) -> None:
        for actions in (JOINT, ROSTER):
            write(actions)
            self.assertGreater(self.plan("run", "--effort=quick", "--fault=fail r1 at 1")["makespan"], 0)

    def test_a_missing_lane_is_named_as_the_cause(self) -> None:
        for actions in (JOINT, ROSTER):
            write(actions)
            domain, problem = Path("domain.pddl"), Path("problem.pddl")
            declared = domain.read_text().replace("(:predicates", "(:predicates (lane ?a ?b - place)")
            origin = "(at start (at ?r ?from))"
            domain.write_text(declared.replace(origin, f"{origin} (at start (lane ?from ?to))"))
            problem.write_text(problem.read_text().replace("(lit)", "(lit) (lane hall yard)"))
            result = json.loads(lamma("solve", "--world=.", "--bus=inproc", "--format=json").stdout)
            self.assertEqual(result["outcome"], "infeasible")
            self.assertIn("`drive` needs (lane ?from hall)", result["reason"])

    def test_show_names_the_crews(self) -> None:
        write(ROSTER)
        shown = json.loads(lamma("show", "--world=.", "--format=json").stdout)
        crews = {"kind": "crews", "text": "4 tasks for up to 2 robots each, with 3 precedence constraints"}
        self.assertIn(crews, shown["structure"])

    def test_tasks_that_share_more_than_robots_go_to_another_allocator(self) -> None:
        write(JOINT.replace("(at end (done ?t))", "(at end (done ?t)) (at start (not (lit))) (at end (lit))"))
        plan = self.plan("solve", "--effort=quick", "--no-improve")
        self.assertEqual((plan["allocator"], plan["declined"]), ("scheduler", []))

    def test_robots_that_may_leave_before_the_task_are_no_crew(self) -> None:
        write(ROSTER.replace("(and (serves ?r ?t) (done ?t))", "(serves ?r ?t)"))
        self.assert_declined("`leave` allows a robot to leave before the work starts and still count as part of the crew")
