"""A standing team whose world is edited, or whose host stalls or changes its clock. The tests count steps, not seconds."""

import json
import os
import re
import shutil
import signal
import subprocess
import threading
import time
import unittest
from itertools import pairwise
from pathlib import Path
from unittest import mock

from lamma import Executor, Team
from support import HANG, InFolder, eventually, kill, lamma, processes, serve


def action(name, parameters, duration, needs=(), keeps=(), takes=(), gives=()):
    conditions = [f"(at start {it})" for it in (*needs, *takes)] + [f"(over all {it})" for it in keeps]
    effects = [f"(at start (not {it}))" for it in takes] + [f"(at end {it})" for it in gives]
    return f"""(:durative-action {name} :parameters ({parameters}) :duration (= ?duration {duration})
      :condition (and {" ".join(conditions)}) :effect (and {" ".join(effects)}))"""


TYPES = "robot tote place"
PREDICATES = """(robot-at ?r - robot ?p - place) (lane ?a ?b - place) (free ?p - place) (tote-at ?t - tote ?p - place)
  (empty ?r - robot) (carries ?r - robot ?t - tote) (station ?p - place)"""
LEAVES, ARRIVES = ["(robot-at ?r ?a)", "(free ?b)"], ["(robot-at ?r ?b)", "(free ?a)"]
HANDLING, HERE = "?r - robot ?t - tote ?p - place", ["(robot-at ?r ?p)"]
DELIVERY = [
    action("drive", "?r - robot ?a ?b - place", 1, ["(lane ?a ?b)"], (), LEAVES, ARRIVES),
    action("load", HANDLING, 2, ["(station ?p)"], HERE, ["(tote-at ?t ?p)", "(empty ?r)"], ["(carries ?r ?t)"]),
    action("unload", HANDLING, 2, ["(station ?p)"], HERE, ["(carries ?r ?t)"], ["(tote-at ?t ?p)", "(empty ?r)"]),
]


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
    """One executor serves the robots. `hangs` chooses steps."""

    def setUp(self):
        super().setUp()
        self.steps, self.hung, self.repaired = [], [], threading.Event()
        self.hangs = lambda step: False

    def perform(self, step, *args):
        self.steps.append(words := (step.action, step.robot, *args))
        if not self.repaired.is_set() and self.hangs(words):
            self.hung.append(words)
            self.repaired.wait(HANG)
        time.sleep(0.005)

    def learn_actions(self):
        for name in re.findall(r"\(:(?:durative-)?action (\S+)", Path("world/domain.pddl").read_text()):
            self.executor.action(name)(self.perform)

    def start(self):
        self.executor = Executor()
        self.learn_actions()
        link = serve(self.executor)
        self.team = self.up("world", f"--executor={link}")
        self.addCleanup(self.repaired.set)

    def order(self, tote, source, target):
        self.team.add(tote, "tote", f"(tote-at {tote} {source})")
        return self.team.submit(goal=f"(tote-at {tote} {target})", id=tote)

    def within(self, steps, condition):
        limit = len(self.steps) + steps
        eventually(lambda: condition() or len(self.steps) > limit)
        self.assertLessEqual(len(self.steps), limit, self.team.status())

    def done_within(self, steps, *missions):
        self.within(steps, lambda: all(self.team.mission(it.id).state == "done" for it in missions))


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

    def test_an_added_place_takes_its_lanes_along_whenever_it_is_removed(self):
        self.corridor(["west", "east"], "west")
        self.start()
        facts = {"depot": ["(station depot)"], "yard": ["(free yard)", "(lane east yard)"]}
        for place, own in facts.items():
            self.team.add(place, "place", *own)
            self.team.remove(place)
        self.team.down()
        entries = map(json.loads, (self.team.run_dir / "record.jsonl").read_text().splitlines())
        deleted = [it["deleted"] for it in entries if it["kind"] == "observed" and it.get("deleted")]
        self.assertEqual(deleted, list(facts.values()))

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
