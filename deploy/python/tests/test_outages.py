"""A standing team beside something that hangs, fails, is closed, edited or stopped. The tests count steps, not seconds."""

import json
import os
import re
import shutil
import signal
import subprocess
import threading
import time
import unittest
from collections import Counter
from itertools import pairwise
from pathlib import Path
from unittest import mock

from lamma import Executor, Team
from support import HANG, InFolder, eventually, kill, lamma, processes, serve
from test_stalls import action

TYPES = "robot tote place door machine"
PREDICATES = """(robot-at ?r - robot ?p - place) (lane ?a ?b - place) (free ?p - place) (tote-at ?t - tote ?p - place)
  (empty ?r - robot) (carries ?r - robot ?t - tote) (station ?p - place) (doorway ?d - door ?a ?b - place)
  (open ?d - door) (machine-at ?m - machine ?p - place) (vacant ?m - machine) (in ?t - tote ?m - machine)
  (ready ?t - tote ?m - machine) (machined ?t - tote) (new ?t - tote) (stored ?t - tote)
  (reach ?r - robot ?m - machine) (spare ?t - tote) (bench ?p - place) (built ?m - machine)"""
LEAVES, ARRIVES = ["(robot-at ?r ?a)", "(free ?b)"], ["(robot-at ?r ?b)", "(free ?a)"]
HANDLING, HERE = "?r - robot ?t - tote ?p - place", ["(robot-at ?r ?p)"]
DELIVERY = [
    action("drive", "?r - robot ?a ?b - place", 1, ["(lane ?a ?b)"], (), LEAVES, ARRIVES),
    action("load", HANDLING, 2, ["(station ?p)"], HERE, ["(tote-at ?t ?p)", "(empty ?r)"], ["(carries ?r ?t)"]),
    action("unload", HANDLING, 2, ["(station ?p)"], HERE, ["(carries ?r ?t)"], ["(tote-at ?t ?p)", "(empty ?r)"]),
]
PASSABLE = ["(doorway ?d ?a ?b)", "(open ?d)"]
DOOR = [
    action("pass", "?r - robot ?a ?b - place ?d - door", 1, PASSABLE, (), LEAVES, [*ARRIVES, "(not (open ?d))"]),
    action("open-door", "?d - door", 2, ["(not (open ?d))"], (), (), ["(open ?d)"]),
]
TENDING, BESIDE = "?r - robot ?t - tote ?m - machine ?p - place", ["(machine-at ?m ?p)"]
MACHINE = [
    action("feed", TENDING, 3, BESIDE, HERE, ["(carries ?r ?t)", "(vacant ?m)"], ["(in ?t ?m)", "(empty ?r)"]),
    action("cycle", "?m - machine ?t - tote", 7200, (), (), ["(in ?t ?m)"], ["(ready ?t ?m)", "(machined ?t)"]),
    action("take", TENDING, 3, BESIDE, HERE, ["(ready ?t ?m)", "(empty ?r)"], ["(carries ?r ?t)", "(vacant ?m)"]),
]
# In a plan, h is a robot's start, s a station, m a machine and . a corridor.
HALL = [" s s s s ", ".........", ". h h h .", ".       .", ".........", " s s s s "]
STORE = """(lane p8-1 porch) (lane porch p8-1) (free porch) (free store) (station store)
  (doorway gate porch store) (doorway gate store porch)"""
# Seconds without a step after which a team counts as at rest. A shorter time could only hide a fault.
REST = 2


def write_world(actions, objects, facts):
    Path("world").mkdir(exist_ok=True)
    Path("world/domain.pddl").write_text(
        f"""(define (domain site) (:requirements :typing :durative-actions :negative-preconditions)
          (:types {TYPES}) (:predicates {PREDICATES}) {" ".join(actions)})"""
    )
    names = " ".join(f"{name} - {kind}" for name, kind in objects.items())
    problem = f"(define (problem day) (:domain site) (:objects {names}) (:init {' '.join(facts)}) (:goal (and)))"
    Path("world/problem.pddl").write_text(problem)
    Path("world/world.toml").write_text('agent_types = ["robot"]')


def import_graph(places, lanes, robots):
    """Imports a nav graph. Robots start at the places whose names begin with "home"."""
    names = list(places)
    vertices = [[x, y, {"name": name, "is_parking_spot": name.startswith("home")}] for name, (x, y) in places.items()]
    pairs = [[names.index(name) for name in lane.split("-")] for lane in lanes.split()]
    ways = [[a, b, {}] for pair in pairs for a, b in (pair, pair[::-1])]
    vertices, ways = ("".join(f"    - {json.dumps(row)}\n" for row in rows) for rows in (vertices, ways))
    Path("site.yaml").write_text(f"levels:\n  ground:\n    vertices:\n{vertices}    lanes:\n{ways}")
    shutil.rmtree("world", ignore_errors=True)
    lamma("new", "--world", "world", "--map", "site.yaml", "--robots", robots, "--goals", 0).check_returncode()


class OnFloor(InFolder):
    """One executor serves the robots and the equipment. `hangs` and `fails` choose steps."""

    def setUp(self):
        super().setUp()
        self.steps, self.hung, self.repaired = [], [], threading.Event()
        self.hangs = self.fails = lambda step: False
        self.step_seconds = 0.005

    def perform(self, step, *args):
        self.steps.append(words := (step.action, step.robot, *args))
        if not self.repaired.is_set() and self.hangs(words):
            self.hung.append(words)
            self.repaired.wait(HANG)
        time.sleep(self.step_seconds)
        return not self.fails(words)

    def learn_actions(self):
        for name in re.findall(r"\(:(?:durative-)?action (\S+)", Path("world/domain.pddl").read_text()):
            self.executor.action(name)(self.perform)

    def start(self, *options, has_equipment=False):
        self.executor = Executor()
        self.learn_actions()
        link = serve(self.executor)
        self.team = self.up("world", f"--executor={link}", *[f"--equipment={link}"] * has_equipment, *options)
        self.addCleanup(self.repaired.set)

    def draw(self, plan, actions=(), objects=None, facts=()):
        marks = {f"p{x}-{y}": mark for y, line in enumerate(plan) for x, mark in enumerate(line) if mark != " "}
        marked = lambda wanted: [place for place in marks if marks[place] == wanted]
        objects, facts = dict.fromkeys(marks, "place") | (objects or {}), list(facts)
        for place in marks:
            x, y = map(int, place[1:].split("-"))
            near = [f"p{x + dx}-{y + dy}" for dx, dy in ((1, 0), (-1, 0), (0, 1), (0, -1))]
            facts += [f"(lane {place} {other})" for other in near if other in marks]
        self.stations = marked("s")
        facts += [f"(station {it})" for it in self.stations] + [f"(free {it})" for it in marks if marks[it] != "h"]
        for number, place in enumerate(marked("h"), 1):
            objects[f"r{number}"] = "robot"
            facts.append(f"(robot-at r{number} {place}) (empty r{number})")
        for number, place in enumerate(marked("m")):
            objects[f"m{number}"] = "machine"
            facts.append(f"(machine-at m{number} {place}) (vacant m{number})")
        write_world([*DELIVERY, *actions], objects, facts)

    def order(self, tote, source, target):
        self.team.add(tote, "tote", f"(tote-at {tote} {source})")
        return self.team.submit(goal=f"(tote-at {tote} {target})", id=tote)

    def within(self, steps, condition):
        limit = len(self.steps) + steps
        eventually(lambda: condition() or len(self.steps) > limit)
        self.assertLessEqual(len(self.steps), limit, self.team.status())

    def done_within(self, steps, *missions):
        self.within(steps, lambda: all(self.team.mission(it.id).state == "done" for it in missions))

    def rests_within(self, steps):
        def is_at_rest():
            before = len(self.steps)
            time.sleep(REST)
            return len(self.steps) == before

        self.within(steps, is_at_rest)

    def loads(self):
        return [load for robot in self.team.status().robots for load in robot.load]

    def reason(self, mission):
        return self.team.mission(mission.id).reason or ""


class BrokenDoor(OnFloor):
    def setUp(self):
        super().setUp()
        self.draw(HALL, DOOR, {"porch": "place", "store": "place", "gate": "door"}, [STORE])
        self.start(has_equipment=True)

    def hall_orders(self):
        return [self.order(f"hall{n}", self.stations[n], self.stations[7 - n]) for n in range(6)]

    def test_a_hung_door_stops_only_the_orders_that_pass_it(self):
        self.hangs = lambda step: step[0] == "open-door"
        waiting = [self.order(f"store{n}", self.stations[n], "store") for n in range(5)]
        self.within(150, lambda: self.hung)
        self.done_within(600, *self.hall_orders())
        eventually(lambda: all("gate" in self.reason(mission) for mission in waiting))
        self.repaired.set()
        self.done_within(600, *waiting)

    def test_a_robot_comes_to_rest_before_a_hung_door(self):
        self.hangs = lambda step: step[0] == "open-door"
        self.order("crate", self.stations[0], "store")
        self.within(100, lambda: self.hung)
        self.rests_within(60)

    def test_no_robot_keeps_the_load_for_a_door_that_fails(self):
        self.fails = lambda step: step[0] == "open-door"
        crate = self.order("crate", self.stations[0], "store")
        self.within(400, lambda: self.team.mission("crate").state == "failed")
        self.assertIn("gate", self.reason(crate))
        self.within(100, lambda: not self.loads())


class OtherOutages(OnFloor):
    def test_a_mission_goes_on_when_either_of_two_hung_doors_is_back(self):
        objects = {"store": "place", "east": "door", "west": "door"}
        doors = [f"(doorway {it} {at} store) (doorway {it} store {at})" for it, at in (("west", "p0-1"), ("east", "p8-1"))]
        self.draw(HALL, DOOR, objects, [*doors, "(free store) (station store)"])
        self.start(has_equipment=True)
        back = {door: threading.Event() for door in ("east", "west")}
        for event in back.values():
            self.addCleanup(event.set)
        self.hangs = lambda step: step[0] == "open-door" and not back[step[2]].wait(HANG)
        crate = self.order("crate", self.stations[0], "store")
        self.within(150, lambda: {step[2] for step in self.steps if step[0] == "open-door"} == set(back))
        # Its load is set down once it counts as cut off.
        self.within(50, lambda: "waits for what it needs" in self.reason(crate) and not self.loads())
        back["west" if "east" in self.reason(crate) else "east"].set()
        self.done_within(60, crate)

    def test_a_reason_names_the_closed_lane(self):
        lanes = "(lane p8-4 porch) (lane porch p8-4) (lane porch store) (lane store porch)"
        self.draw(HALL, (), {"porch": "place", "store": "place"}, [lanes, "(free porch) (free store) (station store)"])
        self.start()
        self.team.observe("(not (lane p8-4 porch))")
        crate = self.order("crate", self.stations[0], "store").wait(HANG)
        self.assertEqual(crate.state, "blocked")
        self.assertRegex(crate.reason, r"^[^(]*lane between (p8-4 and porch|porch and p8-4)[^(]*$")
        self.team.observe("(lane p8-4 porch)")
        self.done_within(60, crate)

    def test_a_return_without_a_plan_is_not_searched_for_again_and_again(self):
        # With the robots in the hall, there are too many states to prove that r1 cannot pass another in its corridor.
        self.draw(["s.h..s", "", ".........", ".h.h.h.h.", ".........", ".h.h.h.h."])
        self.hangs = lambda step: step[0] == "drive" and step[3] == "p4-0"
        self.start("--time-limit=0.1")
        self.order("crate", *self.stations)
        eventually(lambda: self.hung)
        self.team.cancel("crate")
        self.team.observe("(not (robot-at r2 p1-3))", "(free p1-3)", "(robot-at r2 p0-0)", "(not (free p0-0))")
        self.repaired.set()
        eventually(lambda: len(self.team.status().missions) == 2)

        def stays_blocked():
            for _ in range(10 * REST):
                if self.team.mission("crate/return").state != "blocked":
                    return False
                time.sleep(0.1)
            return True

        eventually(stays_blocked)
        self.assertIn("past r2", self.team.mission("crate/return").reason)

    def test_the_load_of_a_cancelled_round_trip_goes_back_after_a_pause(self):
        self.draw(["s.h..s.m"], MACHINE)
        self.hangs = lambda step: step[0] == "drive" and step[3] == "p3-0"
        self.start(has_equipment=True)
        self.team.add("part", "tote", "(tote-at part p0-0)")
        self.team.submit(goal="(and (machined part) (tote-at part p0-0))", id="trip")
        eventually(lambda: self.hung)
        self.team.pause("r1")
        self.team.cancel("trip")
        self.repaired.set()
        eventually(lambda: len(self.team.status().missions) == 2)
        back = self.team.mission("trip/return")
        eventually(lambda: "r1 is paused" in self.reason(back))
        self.team.resume("r1")
        self.done_within(20, back)
        self.assertEqual([step[2:] for step in self.steps if step[0] == "unload"], [("part", "p0-0")])

    def test_robots_do_other_work_during_a_cycle(self):
        self.draw([" s s s   m ", "...........", ". h h     .", ".         .", "...........", " s s s   m "], MACHINE)
        self.hangs = lambda step: step[0] == "cycle"
        self.start(has_equipment=True)
        for n in range(6):
            self.team.add(f"part{n}", "tote", f"(tote-at part{n} {self.stations[n]})")
            self.team.submit(goal=f"(and (machined part{n}) (tote-at part{n} {self.stations[-1 - n % 3]}))")
        self.within(200, lambda: self.hung)
        self.rests_within(200)
        self.done_within(300, *(self.order(f"box{n}", self.stations[n], self.stations[n + 1]) for n in range(3)))

    def test_an_order_is_done_when_another_robot_has_delivered_it(self):
        self.draw(["h         h", ".         .", "...........", ". s s s s .", ".         .", "..........."])
        self.start()
        self.done_within(40, self.order("first", self.stations[0], self.stations[1]))
        self.done_within(40, self.team.submit(goal="(and (robot-at r1 p0-0) (robot-at r2 p10-0))"))
        self.hangs = lambda step: not self.hung
        self.done_within(60, self.order("crate", self.stations[0], self.stations[3]))

    def test_work_that_moves_its_robot_is_spread_over_the_robots(self):
        way, moves = "?r - robot ?a ?b - place", (["(robot-at ?r ?a)"], ["(robot-at ?r ?b)"])
        hauls = [*moves[0], "(tote-at ?t ?a)"], [*moves[1], "(tote-at ?t ?b)"]
        at_bench = ["(bench ?p)", "(new ?t)", "(stored ?u)", "(tote-at ?t ?p)", "(tote-at ?u ?p)"]
        building = "?r - robot ?m - machine ?t ?u - tote ?p - place"
        actions = [
            action("drive", way, 4, (), (), *moves),
            action("haul", f"{way} ?t - tote", 6, (), (), *hauls),
            action("build", building, 5, at_bench, HERE, ["(spare ?t)", "(spare ?u)"], ["(built ?m)"]),
        ]
        objects, facts = dict.fromkeys(["shop", "frames", "rims"], "place"), ["(bench shop)"]
        for n in range(6):
            objects |= {f"r{n // 2}": "robot", f"frame{n}": "tote", f"wheels{n}": "tote", f"b{n}": "machine"}
            facts.append(f"(tote-at frame{n} frames) (new frame{n}) (spare frame{n})")
            facts.append(f"(tote-at wheels{n} rims) (stored wheels{n}) (spare wheels{n})")
        write_world(actions, objects, facts + [f"(robot-at r{n} shop)" for n in range(3)])
        # No step ends before three orders have robots.
        self.hangs = lambda step: True
        self.start()
        missions = [self.team.submit(goal=f"(built b{n})") for n in range(6)]
        eventually(lambda: sum(bool(mission.robots) for mission in self.team.status().missions) >= 3)
        self.step_seconds = 0.1
        self.repaired.set()
        self.done_within(60, *missions)
        builders = Counter(step[1] for step in self.steps if step[0] == "build")
        self.assertEqual(len(builders), 3, builders)

    def test_arms_without_a_map_work_on_beside_one_that_hangs(self):
        handling = "?r - robot ?t - tote"
        actions = [
            action("fetch", handling, 2, (), (), ["(new ?t)", "(empty ?r)"], ["(carries ?r ?t)"]),
            action("store", handling, 2, (), (), ["(carries ?r ?t)"], ["(stored ?t)", "(empty ?r)"]),
        ]
        objects = {f"r{n}": "robot" for n in range(3)} | {f"plate{n}": "tote" for n in range(9)}
        write_world(actions, objects, [f"(empty r{n})" for n in range(3)] + [f"(new plate{n})" for n in range(9)])
        self.hangs = lambda step: step[0] == "store" and step[2] == "plate0"
        self.start()
        first = self.team.submit(goal="(stored plate0)")
        self.within(2, lambda: self.hung)
        eventually(lambda: "overdue" in self.reason(first))
        self.done_within(16, *[self.team.submit(goal=f"(stored plate{n})") for n in range(1, 9)])
        self.assertIsNone(self.team.status().rounds)
        self.repaired.set()
        self.done_within(0, first)

    def test_an_arm_without_a_map_sets_down_a_load_that_it_cannot_deliver(self):
        actions = [
            action("load", HANDLING, 2, (), (), ["(tote-at ?t ?p)", "(empty ?r)"], ["(carries ?r ?t)"]),
            action("unload", HANDLING, 2, ["(station ?p)"], (), ["(carries ?r ?t)"], ["(tote-at ?t ?p)", "(empty ?r)"]),
        ]
        objects = {"r1": "robot", "crate": "tote"} | dict.fromkeys(["far", "near"], "place")
        write_world(actions, objects, ["(carries r1 crate) (station near)"])
        self.start()
        self.assertEqual(self.team.submit(goal="(tote-at crate far)").wait(HANG).state, "blocked")
        self.within(1, lambda: self.steps and not self.loads())
        self.assertEqual(self.steps, [("unload", "r1", "crate", "near")])

    def test_no_mission_fails_for_lack_of_equipment_channels(self):
        slot, reach = "?r - robot ?t - tote ?m - machine", ["(reach ?r ?m)"]
        actions = [
            action("fetch", slot, 2, reach, (), ["(new ?t)", "(vacant ?m)"], ["(in ?t ?m)"]),
            action("store", slot, 2, reach, (), ["(in ?t ?m)"], ["(stored ?t)", "(vacant ?m)"]),
            action("measure", "?m - machine ?t - tote", 30, (), ["(in ?t ?m)"], (), ["(machined ?t)"]),
        ]
        objects = {f"r{n}": "robot" for n in range(6)} | {f"reader{n}": "machine" for n in range(6)}
        write_world(actions, objects, [f"(reach r{n} reader{n}) (vacant reader{n})" for n in range(6)])
        self.step_seconds = 0.05
        self.start(has_equipment=True)
        self.team.pause()
        for n in range(6):
            self.team.add(f"plate{n}", "tote", f"(new plate{n})")
        missions = [self.team.submit(goal=f"(and (machined plate{n}) (stored plate{n}))") for n in range(6)]
        self.team.resume()
        self.assertEqual([mission.wait(HANG).state for mission in missions], ["done"] * 6)
        self.assertEqual(len(self.steps), 18)


class EditedWorld(OnFloor):
    def corridor(self, places, start):
        facts = [f"(lane {a} {b}) (lane {b} {a})" for a, b in pairwise(places)]
        facts += [f"(free {place})" for place in places if place != start] + [f"(robot-at r1 {start}) (empty r1)"]
        write_world(DELIVERY, dict.fromkeys(places, "place") | {"r1": "robot"}, facts)

    def test_a_robot_stays_where_it_is_when_its_start_moves_to_a_new_place(self):
        places = ["west", "a", "b", "c", "east"]
        self.corridor(places, "b")
        self.start()
        self.done_within(2, self.team.submit(goal="(robot-at r1 west)"))
        self.team.down()
        self.corridor([*places, "bay"], "bay")
        resumed = lamma("up", "--run-dir", self.team.run_dir)
        if resumed.returncode:
            self.assertIn("robot-at", resumed.stderr)
        else:
            self.done_within(5, self.team.submit(goal="(robot-at r1 bay)"))
            self.assertEqual([step[2] for step in self.steps[2:]], places)

    def test_a_new_zone_is_taken_by_the_robot_in_it(self):
        places = {"home1": (0, 4), "home2": (4, 4), "a": (0, 0), "b": (4, 0), "c": (8, 0), "dock": (12, 0)}
        lanes, settings = "home1-a home2-b a-b b-c c-dock", 'agent_types = ["robot"]\non_lost = "clear-away"'
        import_graph(places, lanes, 2)
        Path("world/world.toml").write_text(settings)
        self.start()
        self.done_within(10, self.team.submit(goal="(robot-at r2 dock)"))
        self.team.down()
        import_graph(places | {"d": (8, 4), "beside": (12, 0.5)}, lanes + " c-d d-beside", 2)
        Path("world/world.toml").write_text(settings)
        self.learn_actions()
        Team.up(run_dir=self.team.run_dir)
        self.done_within(20, self.team.submit(goal="(robot-at r1 beside)"))
        self.assertNotEqual({step[1]: step[3] for step in self.steps}["r2"], "dock")

    def test_a_place_is_not_removed_under_a_robot(self):
        self.corridor(["west", "east"], "west")
        self.start()
        refused = lamma("remove", "west", "--run", self.team.run_dir)
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("r1", refused.stderr)

    def test_no_plan_takes_a_robot_off_the_map(self):
        xs = {"a": 0, "b": 4, "c": 8, "d": 8.5, "e": 12, "f": 16}
        import_graph({it: (x, 0) for it, x in xs.items()} | {"g": (4, 4), "h": (12, 4)}, "a-b b-c c-d d-e e-f b-g e-h", 3)
        settings = Path("world/world.toml")
        settings.write_text(re.sub("(?m)^on_lost.*", "", settings.read_text()))
        self.start()
        trips = enumerate(["af", "fa", "gh", "hg", "ah", "fg"])
        self.done_within(600, *(self.order(f"box{n}", *trip) for n, trip in trips))
        self.assertNotIn("clear-away", [step[0] for step in self.steps])

    def test_a_stored_team_resumes_whose_plans_have_taken_robots_off_the_map(self):
        # With a condition, the action is the robots' own, as it was without one in release aeeae38f.
        condition = ":precondition (empty ?r)"
        Path("world").mkdir()
        Path("world/world.toml").write_text('agent_types = ["robot"]')
        Path("world/domain.pddl").write_text(
            f"""(define (domain site) (:requirements :adl) (:types {TYPES}) (:predicates {PREDICATES} (waved ?r - robot))
            (:action drive :parameters (?r - robot ?a ?b - place) :precondition (and (robot-at ?r ?a) (lane ?a ?b) (free ?b))
              :effect (and (not (robot-at ?r ?a)) (not (free ?b)) (robot-at ?r ?b) (free ?a)))
            (:action wave :parameters (?r - robot ?p - place) :precondition (robot-at ?r ?p) :effect (waved ?r))
            (:action clear-away :parameters (?r - robot) {condition}
              :effect (forall (?p - place) (when (robot-at ?r ?p) (and (not (robot-at ?r ?p)) (free ?p))))))"""
        )
        Path("world/problem.pddl").write_text(
            """(define (problem day) (:domain site) (:objects r1 r2 r3 - robot a b c - place)
            (:init (lane a b) (lane b a) (lane b c) (robot-at r1 a) (robot-at r2 b) (robot-at r3 c)
              (empty r1) (empty r2) (empty r3)) (:goal (and)))"""
        )
        self.start()
        self.done_within(2, self.team.submit(goal="(robot-at r1 b)"))
        self.hangs = lambda step: step[0] == "wave"
        self.team.submit(goal="(and (waved r3) (robot-at r1 c))", id="planned")
        eventually(lambda: self.hung)
        kill(*processes(self.team))
        for domain in [Path("world/domain.pddl"), Path(self.team.run_dir, "stored-world/domain.pddl")]:
            domain.write_text(domain.read_text().replace(condition, ""))
        self.repaired.set()
        self.team = Team.up(run_dir=self.team.run_dir)
        eventually(lambda: self.team.mission("planned").outcome == "infeasible")
        self.done_within(1, self.team.submit(goal="(robot-at r1 a)"))
        self.assertEqual([step for step in self.steps if step[0] == "clear-away"], [("clear-away", "r2")])


SHIFTED_CLOCK = """
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <time.h>
int clock_gettime(clockid_t id, struct timespec *time) {
    static int (*real)(clockid_t, struct timespec *);
    if (!real) real = dlsym(RTLD_NEXT, "clock_gettime");
    int result = real(id, time);
    if (id == CLOCK_REALTIME && getenv("SHIFT")) time->tv_sec += atol(getenv("SHIFT"));
    return result;
}
"""


class Host(InFolder):
    def test_a_stall_of_all_processes_loses_no_robot_whether_it_works_or_not(self):
        places = {f"home{n}": (4 * n, -4) for n in range(3)} | {f"road{n}": (4 * n, 0) for n in range(3)}
        import_graph(places | {"store": (8, 4)}, "road0-road1 road1-road2 road2-store home0-road0 home1-road1 home2-road2", 3)
        team = self.up("world", "--step-ms=300")
        mission = team.submit(goal="(robot-at r1 store)")
        eventually(lambda: any(robot.step for robot in team.status().robots))
        stopped = processes(team)
        try:
            for pid in stopped:
                os.kill(pid, signal.SIGSTOP)
            # Longer than the stall limit.
            time.sleep(12)
        finally:
            for pid in stopped:
                os.kill(pid, signal.SIGCONT)
        self.assertEqual(mission.wait(HANG).state, "done")
        for robot in "r2", "r3":
            self.assertEqual(team.submit(goal=f"(robot-at {robot} road1)").wait(HANG).state, "done")

    @unittest.skipUnless(shutil.which("cc"), "needs a C compiler")
    def test_a_series_goes_on_when_the_clock_is_set_back_or_forward(self):
        Path("shift.c").write_text(SHIFTED_CLOCK)
        subprocess.run(["cc", "-shared", "-fPIC", "-o", "shift.so", "shift.c", "-ldl"], check=True)
        shifted = lambda seconds: mock.patch.dict(os.environ, LD_PRELOAD=os.path.abspath("shift.so"), SHIFT=str(seconds))
        lamma("new", "--world", "world").check_returncode()
        with shifted(-86400):
            team = self.up("world")
        run = "--run", team.run_dir
        lamma("submit", "--goal", "(robot-at r1 bay2)", "--every", 0.2, *run).check_returncode()
        for seconds in 0, -3600:
            team.down()
            with shifted(seconds):
                Team.up(run_dir=team.run_dir)
            wanted = len(team.status().missions) + 3
            eventually(lambda wanted=wanted: len(team.status().missions) >= wanted)
        times = [json.loads(line)["time_ms"] for line in lamma("events", *run).stdout.splitlines()]
        self.assertEqual(times, sorted(times))
