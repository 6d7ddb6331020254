"""Sites on which a fleet could stop, stall or drive to and fro. The tests count steps, not seconds."""

import json
import os
import random
import re
import subprocess
import threading
from itertools import pairwise
from pathlib import Path

from lamma import Executor, Step, Unknown
from support import HANG, InFolder, eventually

LAYOUTS = Path(__file__).resolve().parent / "layouts"
PREDICATES = """(robot-at ?r - robot ?p - place) (tote-at ?t - tote ?p - place) (carries ?r - robot ?t - tote)
  (lane ?a ?b - place) (free ?p - place) (empty ?r - robot) (doorway ?d - door ?a ?b - place) (open ?d - door)
  (shaft ?l - lift ?a ?b - place) (lift-at ?l - lift ?p - place) (on-shelf ?t - tote ?p - place)
  (mounted ?r - robot ?p - place) (wrapper ?p - place) (wrapped ?t - tote) (hatch ?a ?b - place)
  (on-cart ?t - tote ?p - place) (posts ?a ?b ?c - place) (passable ?a ?b - place) (sound ?t - tote)"""


def action(name, parameters, duration, needs=(), keeps=(), takes=(), gives=()):
    conditions = [f"(at start {it})" for it in (*needs, *takes)] + [f"(over all {it})" for it in keeps]
    effects = [f"(at start (not {it}))" for it in takes] + [f"(at end {it})" for it in gives]
    return f"""(:durative-action {name} :parameters ({parameters}) :duration (= ?duration {duration})
      :condition (and {" ".join(conditions)}) :effect (and {" ".join(effects)}))"""


def move(name, equipment, duration, needs, takes=(), gives=()):
    takes, gives = ["(robot-at ?r ?a)", "(free ?b)", *takes], ["(robot-at ?r ?b)", "(free ?a)", *gives]
    return action(name, f"?r - carrier {equipment} ?a ?b - place", duration, needs, (), takes, gives)


HANDLING, HERE = "?r - carrier ?t - tote ?p - place", ["(robot-at ?r ?p)"]
DELIVERY = [
    move("drive", "", 1, ["(lane ?a ?b)"]),
    action("pick-up", HANDLING, 1, (), HERE, ["(tote-at ?t ?p)", "(empty ?r)"], ["(carries ?r ?t)"]),
    action("put-down", HANDLING, 1, (), HERE, ["(carries ?r ?t)"], ["(tote-at ?t ?p)", "(empty ?r)"]),
]
WRAP = action("wrap", HANDLING, 3, ["(wrapper ?p)"], [*HERE, "(carries ?r ?t)"], (), ["(wrapped ?t)"])
DOORWAY, SHAFT, CABIN = "(doorway ?d ?a ?b)", ["(shaft ?l ?a ?b)"], (["(lift-at ?l ?a)"], ["(lift-at ?l ?b)"])
CLOSING_DOOR = [
    move("pass", "?d - door", 1, [DOORWAY, "(open ?d)"], (), ["(not (open ?d))"]),
    action("open-door", "?r - carrier ?d - door ?a ?b - place", 2, [DOORWAY], ["(robot-at ?r ?a)"], (), ["(open ?d)"]),
]
LIFT = [
    move("ride", "?l - lift", 4, SHAFT, *CABIN),
    action("call", "?r - carrier ?l - lift ?a ?b - place", 3, SHAFT, ["(robot-at ?r ?b)"], *CABIN),
]
ARM, SHELF = "?s - arm ?t - tote ?p - place", (["(mounted ?s ?p)"], ["(on-shelf ?t ?p)"])
ONTO_FLOOR = action("take-off-shelf", ARM, 2, SHELF[0], (), SHELF[1], ["(tote-at ?t ?p)"])
ONTO_ROBOT = action("hand-over", f"{ARM} ?r - carrier", 2, SHELF[0], HERE, [*SHELF[1], "(empty ?r)"], ["(carries ?r ?t)"])

CELLS = [(x, y) for x in range(7) for y in range(5) if x % 3 == 0 or y % 2 == 0]
GRID = [(f"p{x}-{y}", f"p{u}-{v}") for x, y in CELLS for u, v in ((x + 1, y), (x, y + 1)) if (u, v) in CELLS]
# In each of three trees, place n + 1 is joined to the place at position n.
PARENTS = [0, 1, 2, 3, 4, 2, 6, 7, 8, 9, 7, 11, 12]
TREES = [(f"w{wing}-{n + 1}", f"w{wing}-{parent}") for wing in range(3) for n, parent in enumerate(PARENTS)]


def both_ways(prefix, pairs):
    return [f"({prefix} {a} {b})" for pair in pairs for a, b in (pair, pair[::-1])]


class OnSite(InFolder):
    def record(self, kind):
        lines = Path("run/record.jsonl").read_text().split("\n")[:-1]
        return [entry for entry in map(json.loads, lines) if entry["kind"] == kind]

    def steps(self):
        """All steps, once the team has written them down."""
        self.team.down()
        return self.record("applied")

    def done(self, *missions):
        for mission in missions:
            ended = mission.wait(HANG)
            self.assertEqual(ended.state, "done", ended)

    def at_once(self, goals):
        self.team.pause()
        missions = [self.team.submit(goal=goal, id=f"m{number}") for number, goal in enumerate(goals)]
        self.team.resume()
        return missions


class OnMap(OnSite):
    def build(self, lanes, robots, orders, actions=()):
        rng = random.Random(1)
        self.places = sorted({place for lane in lanes for place in lane})
        self.lanes, self.actions = list(lanes), [*DELIVERY, *actions]
        self.starts = dict(zip((f"r{n}" for n in range(robots)), rng.sample(self.places, robots)))
        self.trips = [rng.sample(self.places, 2) for _ in range(orders)]
        self.objects = [f"t{n} - tote" for n in range(orders)]
        self.facts = [f"(tote-at t{n} {origin})" for n, (origin, _) in enumerate(self.trips)]
        self.goals = [f"(tote-at t{n} {target})" for n, (_, target) in enumerate(self.trips)]

    def start(self, rewrite=lambda text: text, constraint="", settings="", options=()):
        objects = self.objects + [f"{it} - place" for it in self.places] + [f"{it} - carrier" for it in self.starts]
        facts = self.facts + both_ways("lane", self.lanes)
        facts += [f"(robot-at {robot} {place}) (empty {robot})" for robot, place in self.starts.items()]
        facts += [f"(free {place})" for place in self.places if place not in self.starts.values()]
        domain = f"""(define (domain site) (:requirements :typing :durative-actions)
          (:types robot tote place door lift - object carrier arm - robot) (:predicates {PREDICATES}) {" ".join(self.actions)})"""
        problem = f"(define (problem p) (:domain site) (:objects {' '.join(objects)}) (:init {' '.join(facts)})"
        problem += f"(:goal (and)) (:constraints {constraint}))" if constraint else ")"
        Path("world").mkdir()
        Path("world/domain.pddl").write_text(rewrite(domain))
        Path("world/problem.pddl").write_text(rewrite(problem))
        Path("world/world.toml").write_text(settings)
        self.goals = [rewrite(goal) for goal in self.goals]
        self.team = self.up("world", "--run-dir=run", "--agent-type=robot", *options)

    def assert_no_round(self):
        self.assertEqual([entry for entry in self.record("phase") if entry["phase"] == "allocating"], [])

    def serve_without_stopping(self):
        self.done(*self.at_once(self.goals))
        steps = self.steps()
        self.assert_no_round()
        # A robot may still be making way when the last mission ends, and with it the epoch.
        self.assertEqual([entry for entry in self.record("refused") if entry["cause"] != "stale_epoch"], [])
        return steps


class NobodyStopsTheFleet(OnMap):
    def test_a_door_that_closes_again(self):
        self.build(GRID, 5, 12, CLOSING_DOOR)
        doors = [lane for lane in GRID if lane[0].startswith("p3") and lane[1].startswith("p4")]
        for number, door in enumerate(doors):
            self.lanes.remove(door)
            self.objects.append(f"d{number} - door")
            self.facts += both_ways(f"doorway d{number}", [door])
        self.start()
        actions = [step["action"] for step in self.serve_without_stopping()]
        self.assertEqual(actions.count("open-door"), actions.count("pass"))
        self.assertGreater(actions.count("pass"), 0)

    def test_a_rule_that_no_order_comes_near(self):
        self.build(GRID, 5, 12)
        self.places.append("vault")
        self.lanes.append((self.places[0], "vault"))
        self.start()
        self.team.add_rule(constraint="(forall (?t - tote) (always (not (tote-at ?t vault))))")
        self.serve_without_stopping()

    def test_a_rule_that_every_order_has_to_wait_for(self):
        self.build(GRID, 5, 12)
        ward = [f"bay{number}" for number in range(3)]
        self.places += ward
        self.lanes += zip(ward, ["p0-0", "p3-2", "p6-4"])
        self.goals = [f"(tote-at t{number} {ward[number % 3]})" for number in range(12)]
        self.start()
        pairs = " ".join(f"(or (free {a}) (free {b}))" for a, b in pairwise([*ward, ward[0]]))
        self.team.add_rule(constraint=f"(always (and {pairs}))")
        self.serve_without_stopping()

    def hand_over(self, arm):
        self.build(GRID, 5, 12, [arm])
        for number in range(1, 12, 3):
            origin = self.trips[number][0]
            self.objects.append(f"a{number} - arm")
            self.facts[number] = f"(on-shelf t{number} {origin}) (mounted a{number} {origin})"
        self.start()
        self.assertEqual(sum(step["robot"].startswith("a") for step in self.serve_without_stopping()), 4)

    def test_an_arm_that_takes_a_tote_off_its_shelf(self):
        self.hand_over(ONTO_FLOOR)

    def test_an_arm_that_puts_a_tote_onto_the_robot(self):
        self.hand_over(ONTO_ROBOT)

    def test_a_hand_over_from_one_moving_robot_to_another(self):
        """No lane joins the two halves of the map."""
        both = "?r ?s - carrier ?t - tote ?a ?b - place"
        places, loads = ["(robot-at ?r ?a)", "(robot-at ?s ?b)"], ["(carries ?r ?t)", "(empty ?s)"]
        hand_over = action("hand-over", both, 2, ["(hatch ?a ?b)"], places, loads, ["(carries ?s ?t)", "(empty ?r)"])
        halves = [(a, b) for a, b in GRID if (a < "p4") == (b < "p4")] + [("p4-0", "p4-2"), ("p4-2", "p4-4")]
        self.build(halves, 0, 8, [hand_over])
        self.starts = {"r0": "p0-0", "r1": "p0-4", "r2": "p6-0", "r3": "p6-4"}
        self.facts = [f"(tote-at t{number} p{number % 3}-{2 * (number % 2)})" for number in range(8)] + ["(hatch p3-2 p4-2)"]
        self.goals = [f"(tote-at t{number} p6-{number % 5})" for number in range(8)]
        self.start()
        steps = [step for step in self.serve_without_stopping() if step["action"] == "hand-over"]
        self.assertEqual((len(steps), {step["robot"] for step in steps}), (8, {"r0", "r1"}))

    def test_a_fact_that_names_the_place_first(self):
        self.build(GRID, 5, 12, [WRAP])
        self.facts += [f"(wrapper {place})" for place in (self.places[3], self.places[-4])]
        self.goals[1::2] = [f"(and (wrapped t{number}) {self.goals[number]})" for number in range(1, 12, 2)]

        def reverse(text):
            text = text.replace("(tote-at ?t - tote ?p - place)", "(holds ?p - place ?t - tote)")
            head, *facts = text.split("(tote-at ")
            for fact in facts:
                arguments, rest = fact.split(")", 1)
                head += f"(holds {' '.join(reversed(arguments.split()))}){rest}"
            return head

        self.start(reverse)
        self.serve_without_stopping()

    def test_a_rule_holds_whatever_a_step_in_doubt_has_done(self):
        def drive(step, _origin, target):
            if (step.robot, target) == ("r0", "p0-0"):
                raise Unknown("no answer")

        self.build(GRID, 0, 0)
        self.starts = {"r0": "p1-0", "r1": "p6-2"}
        executor = Executor()
        executor.action("drive")(drive)
        self.start(options=[self.serve(executor)])
        self.team.add_rule(constraint="(always (not (and (robot-at r0 p0-0) (robot-at r1 p6-4))))")
        first = self.team.submit(goal="(robot-at r0 p0-0)")
        eventually(lambda: self.team.mission(first.id).state == "blocked")
        second = self.team.submit(goal="(robot-at r1 p6-4)")
        eventually(lambda: self.team.mission(second.id).state == "blocked")
        self.team.cancel(first.id)
        self.team.resolve(self.team.status().robots[0].attempt, False)
        self.done(second)
        self.steps()
        self.assertEqual([entry for entry in self.record("refused") if "rule" in entry["reason"]], [])

    def test_a_door_with_opening_hours(self):
        """It is the short way, and closes while the orders are under way."""
        self.build(GRID, 5, 24, [move("pass", "", 1, ["(passable ?a ?b)"])])
        self.lanes.remove(("p3-2", "p4-2"))
        ways = both_ways("passable", [("p3-2", "p4-2")])
        self.facts += ways + [f"(at 40 (not {way}))" for way in ways]
        self.start()
        steps = self.serve_without_stopping()
        passages = [step["end"] for step in steps if step["action"] == "pass"]
        self.assertTrue(passages and max(passages) <= 40 < max(step["end"] for step in steps), passages)


class MissionsThatNeedAPlanner(OnMap):
    def start_with_errands(self, **arguments):
        self.facts.append(f"(tote-at spare {self.places[0]})")
        self.objects.append("spare - tote")
        self.start(**arguments)

    def among_errands(self, **wanted):
        """All steps until a mission is done. Errands follow each other, so there is always one that a round would stop."""
        self.team.pause()
        mission = self.team.submit(**wanted)
        for number in range(200):
            self.team.submit(goal=f"(tote-at spare {self.places[-1 if number % 2 == 0 else 0]})")
        self.team.resume()
        self.done(mission)
        steps = self.steps()
        self.assert_no_round()
        return steps

    def with_the_tote(self, steps):
        own = [index for index, step in enumerate(steps) if "t0" in step["args"]]
        return [step for step in steps[own[0] : own[-1] + 1] if step["robot"] == steps[own[0]]["robot"]]

    def test_a_rule_that_asks_for_a_further_step_before(self):
        """Its bids do not know that the rule wants the tote wrapped first."""
        self.build(GRID, 5, 1, [WRAP])
        self.facts.append(f"(wrapper {self.places[3]})")
        self.start_with_errands()
        self.team.add_rule(constraint=f"(sometime-before {self.goals[0]} (wrapped t0))")
        self.assertIn("wrap", [step["action"] for step in self.among_errands(goal=self.goals[0])])

    def test_a_mission_with_a_prohibition_of_its_own(self):
        self.build(GRID, 5, 1)
        self.facts = ["(tote-at t0 p0-2)"]
        self.start_with_errands()
        steps = self.among_errands(instruction="Bring t0 to p6-2 without driving to p4-2")
        self.assertEqual([step for step in self.with_the_tote(steps) if "p4-2" in step["args"]], [])

    def test_a_mission_with_an_order_and_a_prohibition(self):
        self.build(GRID, 5, 2)
        self.facts = ["(tote-at t0 p0-2)", "(tote-at t1 p6-0)"]
        self.start_with_errands()
        steps = self.among_errands(instruction="Bring t0 to p6-2, then bring t1 to p6-1. Do not drive to p4-2")
        self.assertEqual([step for step in self.with_the_tote(steps) if "p4-2" in step["args"]], [])
        deliveries = [step["args"] for step in steps if step["action"] == "put-down" and "spare" not in step["args"]]
        self.assertEqual(deliveries, [["t0", "p6-2"], ["t1", "p6-1"]])

    def test_an_invariant_of_a_mission_binds_the_other_robots_too(self):
        self.build(GRID, 5, 1)
        self.facts = ["(tote-at t0 p0-2)"]
        self.start_with_errands()
        steps = self.among_errands(instruction="Bring t0 to p6-2 and keep `(free p3-3)` true at all times")
        own = [index for index, step in enumerate(steps) if "t0" in step["args"]]
        self.assertEqual([step for step in steps[own[0] : own[-1]] if "p3-3" in step["args"]], [])

    def test_a_constraint_that_asks_for_a_further_step_afterwards(self):
        self.build(GRID, 5, 2)
        self.start_with_errands(constraint=f"(sometime-after {self.goals[0]} {self.goals[1]})")
        steps = self.among_errands(goal=self.goals[0])
        self.assertIn(["t1", self.trips[1][1]], [step["args"] for step in steps if step["action"] == "put-down"])

    def test_work_that_moves_its_robot(self):
        push = move("push", "?t - tote", 2, ["(lane ?a ?b)"], ["(on-cart ?t ?a)"], ["(on-cart ?t ?b)"])
        self.build(GRID, 5, 1, [push])
        self.facts = ["(on-cart t0 p0-2)"]
        self.start_with_errands()
        self.among_errands(goal="(on-cart t0 p4-2)")

    def test_a_step_of_three_moving_robots(self):
        three = ["(robot-at ?r ?a)", "(robot-at ?s ?b)", "(robot-at ?u ?c)"]
        wrap = action("wrap", "?r ?s ?u - carrier ?t - tote ?a ?b ?c - place", 3, ["(posts ?a ?b ?c)"], three, (), ["(wrapped ?t)"])
        self.build(GRID, 5, 1, [wrap])
        self.facts.append("(posts p2-2 p3-2 p4-2)")
        self.start_with_errands()
        self.among_errands(goal="(wrapped t0)")

    def test_a_fact_that_has_to_be_looked_for(self):
        inspect = action("inspect", HANDLING, 1, ["(tote-at ?t ?p)"], HERE, (), ["(on-cart ?t ?p)"])
        wrap = action("wrap", HANDLING, 3, ["(tote-at ?t ?p)", "(sound ?t)"], HERE, (), ["(wrapped ?t)"])
        self.build(GRID, 5, 1, [inspect, wrap])
        self.facts.append("(sound t0)")
        self.start_with_errands(settings='[hidden.sound]\nassume = true\nseen_when = "(on-cart ?t ?p)"')
        actions = [step["action"] for step in self.among_errands(goal="(wrapped t0)") if "t0" in step["args"]]
        self.assertEqual(actions, ["inspect", "wrap"])

    def test_errands_go_on_while_a_mission_waits_for_a_timed_literal(self):
        self.build(GRID, 5, 1, [WRAP])
        self.facts = ["(tote-at t0 p0-2)", "(at 300 (wrapper p6-2))", "(at 9000 (not (wrapper p6-2)))"]
        self.start_with_errands()
        steps = self.among_errands(goal="(wrapped t0)")
        (wrap,) = [step for step in steps if step["action"] == "wrap"]
        errands = [step for step in steps if step["action"] == "put-down" and step["end"] < 300]
        self.assertTrue(wrap["start"] >= 300 and len(errands) > 10, (wrap, len(errands)))

    def test_a_mission_alone_waits_for_a_timed_literal(self):
        self.build(GRID, 3, 2, [WRAP])
        self.facts += ["(at 400 (wrapper p6-2))", "(at 405 (not (wrapper p6-2)))"]
        self.start()
        self.done(*self.at_once(["(wrapped t0)", f"(and (wrapped t0) {self.goals[0]})", self.goals[1]]))
        self.assertEqual([step["start"] for step in self.steps() if step["action"] == "wrap"], [400.001])
        self.assert_no_round()

    def test_of_two_missions_that_wait_the_one_that_is_due_first_goes_first(self):
        wrap = action("wrap", HANDLING, 3, ["(wrapper ?p)"], [*HERE, "(carries ?r ?t)", "(sound ?t)"], (), ["(wrapped ?t)"])
        self.build(GRID, 3, 2, [wrap])
        self.facts += ["(wrapper p6-2)", "(at 400 (sound t0))", "(at 420 (not (sound t0)))", "(at 900 (sound t1))"]
        self.start()
        self.done(*self.at_once(["(wrapped t0)", "(wrapped t1)"]))

    def test_steps_that_have_to_overlap(self):
        self.wrap_while_held(GRID, 3, "p1-2")

    def test_a_robots_own_steps_that_have_to_overlap(self):
        self.wrap_while_held([("p0-2", "p1-2")], 1, "p0-2")

    def wrap_while_held(self, lanes, robots, wrapper):
        hold = f"""(:durative-action hold :parameters ({HANDLING}) :duration (= ?duration 5)
          :condition (and (over all (robot-at ?r ?p)) (over all (on-cart ?t ?p)))
          :effect (and (at start (sound ?t)) (at end (not (sound ?t)))))"""
        wrap = action("wrap", HANDLING, 3, ["(wrapper ?p)"], [*HERE, "(sound ?t)"], (), ["(wrapped ?t)"])
        self.build(lanes, robots, 1, [hold, wrap])
        self.facts = ["(on-cart t0 p0-2)", f"(wrapper {wrapper})"]
        self.start_with_errands()
        self.among_errands(goal="(wrapped t0)")

    def test_a_move_that_keeps_failing(self):
        self.build(GRID, 5, 1)
        self.facts = ["(tote-at t0 p0-2)"]
        executor = Executor()
        for name in ("drive", "pick-up", "put-down"):
            executor.action(name)(lambda _step, *places: places != ("p3-2", "p4-2"))
        self.start_with_errands(options=[self.serve(executor)])
        self.among_errands(goal="(tote-at t0 p6-2)")

    def test_a_mission_of_many_parts_that_has_the_team_to_itself(self):
        self.build(GRID, 5, 10)
        self.start()
        self.done(self.team.submit(goal=f"(and {' '.join(self.goals)})"))
        self.assertEqual(len({step["robot"] for step in self.steps() if step["action"] == "put-down"}), 5)
        self.assert_no_round()

    def test_all_robots_are_at_their_places_at_once(self):
        self.build(GRID, 5, 0)
        self.start_with_errands()
        self.among_errands(goal=f"(and {' '.join(f'(robot-at r{row} p3-{row})' for row in range(5))})")


def without_durations(text):
    text = re.sub(r":duration \(= \?duration \d+\)| :durative-actions", "", text)
    text = text.replace(":durative-action", ":action").replace(":condition", ":precondition")
    return re.sub(r"\((at start|at end|over all) ", "(and ", text)


class TimeBounds(OnMap):
    def start_with_bound(self, time, totes, **arguments):
        """These totes may be carried for only so long."""
        is_carried, lies = "(exists (?r - carrier) (carries ?r t{}))", "(exists (?p - place) (tote-at t{} ?p))"
        bounds = " ".join(f"(always-within {time} {is_carried.format(n)} {lies.format(n)})" for n in totes)
        self.start(constraint=f"(and {bounds})", **arguments)

    def test_loads_with_a_time_bound_among_others(self):
        self.build(GRID, 5, 8)
        self.start_with_bound(16, range(0, 8, 2))
        self.serve_without_stopping()
        self.assertEqual(self.record("fault"), [])

    def test_a_bound_that_counts_the_steps_of_all_robots(self):
        self.build(GRID, 5, 8)
        self.start_with_bound(24, range(0, 8, 2), rewrite=without_durations)
        self.serve_without_stopping()
        self.assertEqual(self.record("fault"), [])

    def build_two_corridors(self):
        self.build([*pairwise(["a0", "a1", "a2"]), *pairwise(f"b{n}" for n in range(40))], 0, 0)
        self.starts, self.objects = {"r0": "a0", "r1": "b0"}, ["t0 t1 - tote"]
        self.facts = ["(tote-at t0 a0)", "(tote-at t1 b0)"]

    def test_one_mission_for_two_robots(self):
        self.build_two_corridors()
        self.start_with_bound(4, [0])
        self.done(self.team.submit(goal="(and (tote-at t0 a2) (tote-at t1 b39))"))
        self.steps()
        self.assertEqual(self.record("fault"), [])

    def test_a_window_of_time_in_which_a_place_is_kept_clear(self):
        self.build(GRID, 4, 8)
        self.start(constraint="(hold-during 10 30 (free p3-2))")
        self.serve_without_stopping()
        self.assertEqual(self.record("fault"), [])

    def hold(self, *held):
        """Gives the options for an executor whose step with these arguments lasts until `may_go` is set."""
        self.is_held, self.may_go, executor = threading.Event(), threading.Event(), Executor()
        self.addCleanup(self.may_go.set)

        def perform(step, *args):
            if (step.action, *args) == held:
                self.is_held.set()
                self.may_go.wait(HANG)

        for name in ("drive", "pick-up", "put-down", "wrap"):
            executor.action(name)(perform)
        return [self.serve(executor)]

    def test_the_others_drive_on_and_leave_time_for_a_new_epoch(self):
        self.build_two_corridors()
        # A step this long is never overdue.
        self.actions.append(WRAP.replace("?duration 3", "?duration 100000"))
        self.facts.append("(wrapper a1)")
        self.start_with_bound(100_024, [0], options=self.hold("wrap", "t0", "a1"))
        bounded = self.team.submit(goal="(and (wrapped t0) (tote-at t0 a2))")
        self.assertTrue(self.is_held.wait(HANG))
        self.done(self.team.submit(goal="(tote-at t1 b2)"))
        far = self.team.submit(goal="(tote-at t1 b39)")
        eventually(lambda: any(step["args"] == ["b5", "b6"] for step in self.record("applied")))
        self.team.pause()
        self.may_go.set()
        self.team.resume()
        self.done(bounded, far)
        self.steps()
        self.assertEqual(self.record("fault"), [])
        self.assert_no_round()

    def test_a_whole_plan_waits_for_its_overdue_step_while_the_others_drive_on(self):
        self.build_two_corridors()
        self.start_with_bound(100, [0], options=self.hold("drive", "a1", "a2"))
        bounded = self.team.submit(goal="(tote-at t0 a2)")
        eventually(lambda: "waits for" in (self.team.mission(bounded.id).reason or ""))
        self.done(self.team.submit(goal="(tote-at t1 b2)"))
        self.may_go.set()
        self.done(bounded)


class Corridors(OnMap):
    def distance(self, origin, target):
        reached, moves = {origin}, 0
        while target not in reached:
            reached, moves = reached | {it for lane in self.lanes if reached & set(lane) for it in lane}, moves + 1
        return moves

    def test_robots_do_not_shuffle_in_dead_ends(self):
        self.build(TREES + [(f"w{wing}-1", f"w{(wing + 1) % 3}-0") for wing in range(3)], 12, 30)
        self.start()
        steps, last, needed = self.serve_without_stopping(), dict(self.starts), 0
        for step in (step for step in steps if step["action"] != "drive"):
            needed += self.distance(last[step["robot"]], step["args"][-1])
            last[step["robot"]] = step["args"][-1]
        self.assertLessEqual(sum(step["action"] == "drive" for step in steps), 2.5 * needed)

    def test_robots_seldom_take_a_lift_to_make_way(self):
        self.build(TREES, 10, 30, LIFT)
        for lift in range(2):
            lobbies = [f"w{floor}-{lift}" for floor in range(3)]
            self.objects.append(f"l{lift} - lift")
            self.facts += [f"(lift-at l{lift} {lobbies[0]})", *both_ways(f"shaft l{lift}", pairwise([*lobbies, lobbies[0]]))]
        # The lift is the only way out of a lobby whose corridor is taken. How often that happens depends on the order in
        # which the processes answer, so the limit is for several runs together.
        rides, needed, folder = 0, 0, Path.cwd()
        for run in range(6):
            (folder / str(run)).mkdir()
            os.chdir(folder / str(run))
            self.start()
            steps, last = self.serve_without_stopping(), dict(self.starts)
            rides += sum(step["action"] == "ride" for step in steps)
            for step in (step for step in steps if step["action"] in ("pick-up", "put-down")):
                needed += last[step["robot"]][:2] != step["args"][-1][:2]
                last[step["robot"]] = step["args"][-1]
        self.assertLessEqual(rides, 1.3 * needed)

    def test_a_mission_that_no_planner_can_do_names_the_robot_in_its_way(self):
        self.build([("a", "b"), ("b", "c"), ("c", "d")], 0, 0)
        self.starts = {"r0": "a", "r1": "c"}
        self.start()
        mission = self.team.submit(goal="(robot-at r0 d)")
        eventually(lambda: self.team.mission(mission.id).state == "blocked")
        self.assertIn("r0 finds no way to d past r1 at c", self.team.mission(mission.id).reason)


class Layouts(OnSite):
    def start(self, layout, *options, edit=lambda text: text):
        Path("layout.yaml").write_text(edit((LAYOUTS / layout).read_text()))
        new = [os.environ["LAMMA"], "new", "--world=site", "--map=layout.yaml", "--goals=0"]
        subprocess.run(new, check=True, capture_output=True)
        self.team = self.up("site", "--run-dir=run", *options)

    def deliver(self, *trips):
        for number, trip in enumerate(trips):
            self.team.add(f"k{number}", "tote", f"(tote-at k{number} {trip.split()[0]})")
        self.done(*self.at_once([f"(tote-at k{number} {trip.split()[1]})" for number, trip in enumerate(trips)]))

    def held(self, is_held):
        """The option for an executor whose steps of this kind last until `self.release` is set."""
        self.release, self.holding = threading.Event(), threading.Event()
        executor = Executor()

        def perform(step: Step, *_arguments):
            if is_held(step):
                self.holding.set()
                self.release.wait(HANG)

        for name in ("drive", "load", "unload", "recharge"):
            executor.action(name)(perform)
        return self.serve(executor)

    def test_robots_do_not_shuffle_at_a_junction(self):
        self.start("cross.yaml")
        first = ["west east", "north east", "west east", "south east", "south west", "east south", "east west", "east north"]
        self.deliver(*first)
        # No two places are more than 8 moves apart, so one robot alone needs at most 18 steps for a delivery.
        self.assertLessEqual(len(self.steps()), 1.5 * 18 * len(first))

    def test_robots_pass_at_the_bay_and_not_by_the_slow_lane(self):
        self.start("slow-lane.yaml")
        self.deliver("west east", "east west", "west east", "east west")
        self.assertEqual([step for step in self.steps() if "bench" in step["args"]], [])

    def test_robots_park_and_recharge_without_a_round(self):
        self.start("ward.yaml")
        self.team.observe("(= (charge r1) 10)")
        self.deliver(*["pharmacy nurses"] * 4)

        def are_parked():
            steps = self.record("applied")
            places = {step["robot"]: step["args"][-1] for step in steps}
            # On its way to the charger, r1 may make way in a nook.
            return any(step["action"] == "recharge" for step in steps) and all(place.startswith("nook") for place in places.values())

        eventually(are_parked)
        self.assertIn("recharge", [step["action"] for step in self.steps() if step["robot"] == "r1"])
        self.assertEqual([entry for entry in self.record("phase") if entry["phase"] == "allocating"], [])

    def test_nobody_waits_for_a_robot_that_recharges(self):
        self.start("hall.yaml", self.held(lambda step: step.action == "recharge"))
        self.addCleanup(self.release.set)
        self.team.observe("(= (charge r1) 10)")
        self.assertTrue(self.holding.wait(HANG))
        self.deliver(*["inbound outbound"] * 3)
        self.assertNotIn("r1", [robot for mission in self.team.status().missions for robot in mission.robots])

    def cancel_on_the_way(self, edit=lambda text: text):
        """The pantry only hands totes out."""
        self.start("pantry.yaml", self.held(lambda step: "hall1" in step.args), edit=edit)
        self.addCleanup(self.release.set)
        self.team.add("box", "tote", "(tote-at box pantry)")
        self.team.submit(goal="(tote-at box office)", id="job")
        self.assertTrue(self.holding.wait(HANG))
        self.team.cancel("job")
        self.release.set()
        eventually(lambda: len(self.team.status().missions) == 2)

    def unloaded(self):
        return [step["args"] for step in self.steps() if step["action"] == "unload"]

    def test_a_cancelled_load_that_cannot_go_back_goes_to_a_place_that_takes_it(self):
        self.cancel_on_the_way(lambda text: text.replace("{name: home,", "{name: home, dropoff_ingestor: bin,"))
        eventually(lambda: self.team.mission("job/return").state == "done")
        self.assertEqual(self.unloaded(), [["box", "home"]])

    def test_it_goes_to_the_cancelled_destination_only_if_it_is_asked_to(self):
        self.cancel_on_the_way()
        eventually(lambda: "submit a mission for it" in (self.team.mission("job/return").reason or ""))
        self.team.add("crate", "tote", "(tote-at crate pantry)")
        other = self.team.submit(goal="(tote-at crate office)")
        eventually(lambda: self.team.mission(other.id).state == "blocked")
        self.assertEqual(self.team.status().robots[0].load, ["box"])
        self.done(self.team.submit(goal="(tote-at box office)"))
        eventually(lambda: {it.state for it in self.team.status().missions} == {"done", "cancelled"})
        self.assertEqual(self.unloaded(), [["box", "office"], ["crate", "office"]])
