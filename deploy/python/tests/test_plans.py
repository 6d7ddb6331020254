"""What every plan keeps to: no needless side effects, no dependence on the order of the task's text, and a true bound."""

import json
import random
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lamma import Executor, Step
from support import HANG, InFolder, lamma

FARM = """(define (domain farm) (:requirements :typing :durative-actions)
  (:types tractor trailer place)
  (:predicates (tractor-at ?r - tractor ?p - place) (trailer-at ?t - trailer ?p - place) (ready ?r - tractor))
  (:durative-action drive :parameters (?r - tractor ?from ?to - place) :duration (= ?duration 4)
    :condition (and (at start (tractor-at ?r ?from)) (at start (ready ?r)))
    :effect (and (at start (not (tractor-at ?r ?from))) (at end (tractor-at ?r ?to))
                 (at start (not (ready ?r))) (at end (ready ?r))))
  (:durative-action tow :parameters (?r - tractor ?t - trailer ?from ?to - place) :duration (= ?duration 4)
    :condition (and (at start (tractor-at ?r ?from)) (at start (trailer-at ?t ?from)) (at start (ready ?r)))
    :effect (and (at start (not (tractor-at ?r ?from))) (at end (tractor-at ?r ?to))
                 (at start (not (trailer-at ?t ?from))) (at end (trailer-at ?t ?to))
                 (at start (not (ready ?r))) (at end (ready ?r)))))"""
TRAILERS = {"t1": "north", "t2": "east", "t3": "south", "t4": "north"}

WORKS = """(define (domain works) (:requirements :adl :durative-actions :numeric-fluents)
  (:types robot task skill)
  (:predicates (idle ?r - robot) (has ?r - robot ?s - skill) (needs ?t - task ?s - skill)
               (before ?u ?t - task) (to-do ?t - task) (done ?t - task))
  (:functions (work-time ?t - task))
  (:durative-action work :parameters (?r - robot ?t - task ?s - skill) :duration (= ?duration (work-time ?t))
    :condition (and (at start (to-do ?t)) (at start (idle ?r)) (at start (needs ?t ?s)) (at start (has ?r ?s))
                    (at start (forall (?u - task) (imply (before ?u ?t) (done ?u)))))
    :effect (and (at start (not (to-do ?t))) (at end (done ?t)) (at start (not (idle ?r))) (at end (idle ?r)))))"""


def write_world(domain: str, agent: str, objects: list[str], facts: list[str], goal: list[str]) -> None:
    name = domain.split("(domain ")[1].split(")")[0]
    Path("domain.pddl").write_text(domain)
    Path("world.toml").write_text(f'agent_types = ["{agent}"]')
    Path("problem.pddl").write_text(
        f"""(define (problem day) (:domain {name}) (:objects {" ".join(objects)})
          (:init {" ".join(facts)}) (:goal (and {" ".join(goal)})))"""
    )


def shuffle_problem(rng: random.Random) -> None:
    """Reorders the objects, the facts and the goal's literals of `problem.pddl`, whose objects all have a type."""
    stack: list[list[Any]] = [[]]
    for token in re.findall(r"[()]|[^\s()]+", re.sub(r";.*", "", Path("problem.pddl").read_text())):
        if token == "(":
            stack.append([])
        else:
            item = stack.pop() if token == ")" else token
            stack[-1].append(item)

    def text(item: Any) -> str:
        return item if isinstance(item, str) else f"({' '.join(map(text, item))})"

    problem = stack[0][0]
    objects, facts, goal = (next(it for it in problem[1:] if it[0] == key) for key in (":objects", ":init", ":goal"))
    groups = re.findall(r"(.+?) - (\S+)", " ".join(objects[1:]))
    objects[1:] = [f"{name} - {kind}" for names, kind in groups for name in names.split()]
    for part in (objects, facts, goal[1]):
        part[1:] = rng.sample(part[1:], len(part) - 1)
    Path("problem.pddl").write_text(text(problem))


class Planned(InFolder):
    def plan(self, command: str, *options: str) -> dict[str, Any]:
        done = lamma(command, "--world=.", "--bus=inproc", "--time-limit=600", "--format=json", *options)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return dict(json.loads(done.stdout)["plan"])


class SideEffects(Planned):
    def farm(self, goal: list[str]) -> None:
        objects = ["r1 r2 - tractor", *TRAILERS, "parked - trailer north east south dock - place"]
        facts = [f"(trailer-at {trailer} {place})" for trailer, place in (TRAILERS | {"parked": "dock"}).items()]
        facts += [f"(tractor-at {tractor} dock) (ready {tractor})" for tractor in ("r1", "r2")]
        write_world(FARM, "tractor", objects, facts, goal)

    def test_a_plan_tows_only_the_trailers_of_its_goal(self) -> None:
        for wanted in (["t2"], list(TRAILERS)):
            self.farm([f"(trailer-at {trailer} dock)" for trailer in wanted])
            towed = [step["args"][0] for step in self.plan("solve")["actions"] if step["action"] == "tow"]
            self.assertCountEqual(towed, wanted)

    def test_a_mission_leaves_what_the_last_one_has_delivered(self) -> None:
        towed: list[tuple[str, str]] = []
        robot = Executor()

        @robot.action
        def drive(_: Step, origin: str, target: str) -> None:
            pass

        @robot.action
        def tow(_: Step, trailer: str, origin: str, target: str) -> None:
            towed.append((trailer, target))

        self.farm([])
        team = self.up(".", self.serve(robot))
        for trailer in TRAILERS:
            self.assertEqual(team.submit(goal=f"(trailer-at {trailer} dock)").wait(HANG).state, "done")
        self.assertEqual(towed, [(trailer, "dock") for trailer in TRAILERS])


class RulesAboutManyObjects(InFolder):
    def test_such_a_rule_binds_its_objects_and_no_others(self) -> None:
        lamma("new", "--world=site", "--robots=2", "--goals=24")
        team = self.up("site")
        totes = ", ".join(f"tote{number}" for number in range(11, 22))
        self.assertEqual(len(team.add_rule(f"Never bring {totes} or tote22 to bay1").forbids), 12)
        outcomes = {"(tote-at tote20 bay3)": "done", "(tote-at tote2 bay1)": "done", "(tote-at tote20 bay1)": "blocked"}
        for goal, state in outcomes.items():
            self.assertEqual(team.submit(goal=goal).wait(HANG).state, state, goal)


@dataclass
class Project:
    """Tasks with durations, skills and precedences."""

    objects: list[str]
    facts: list[str]
    goal: list[str]
    critical_path: int

    @staticmethod
    def drawn(rng: random.Random, robots: int, tasks: int) -> "Project":
        objects = [*(f"r{n} - robot" for n in range(robots)), *(f"t{n} - task" for n in range(tasks))]
        objects += ["s0 - skill", "s1 - skill"]
        facts = [f"(idle r{n}) (has r{n} s{n % 2}) (has r{n} s{rng.randrange(2)})" for n in range(robots)]
        ends: list[int] = []
        for task in range(tasks):
            time, earlier = rng.randint(1, 9), rng.sample(range(task), min(task, rng.randrange(2)))
            facts += [f"(to-do t{task})", f"(= (work-time t{task}) {time})", f"(needs t{task} s{rng.randrange(2)})"]
            facts += [f"(before t{other} t{task})" for other in earlier]
            ends.append(time + max((ends[other] for other in earlier), default=0))
        return Project(objects, facts, [f"(done t{task})" for task in range(tasks)], max(ends))

    def write(self) -> None:
        write_world(WORKS, "robot", self.objects, self.facts, self.goal)


class Order(Planned):
    def test_shuffled_goals_objects_and_facts_give_the_same_plan(self) -> None:
        for seed in range(3):
            rng = random.Random(seed)
            project = Project.drawn(rng, robots=3, tasks=8)
            project.write()
            expected = self.plan("solve", "--effort=quick")
            for part in (project.goal, project.objects, project.facts):
                rng.shuffle(part)
                project.write()
                self.assertEqual(self.plan("solve", "--effort=quick"), expected, f"seed {seed}")

    def test_so_does_a_shuffled_map_with_traffic(self) -> None:
        lamma("new", "--world=.", "--example=traffic", "--robots=4", "--goals=6")
        expected = self.plan("solve", "--effort=quick")
        self.assertEqual(expected["allocator"], "scheduler")
        for seed in range(2):
            shuffle_problem(random.Random(seed))
            self.assertEqual(self.plan("solve", "--effort=quick"), expected, f"seed {seed}")

    def test_a_run_beside_two_busy_processes_gives_the_same_plan(self) -> None:
        Project.drawn(random.Random(0), robots=3, tasks=8).write()
        expected = self.plan("solve", "--effort=quick")
        # Each ends by itself if the test is killed.
        spin = "import time\nwhile time.process_time() < 30: pass"
        for _ in range(2):
            busy = subprocess.Popen([sys.executable, "-c", spin])
            self.addCleanup(busy.wait)
            self.addCleanup(busy.kill)
        self.assertEqual(self.plan("solve", "--effort=quick"), expected)

    def test_robots_in_any_order_carry_out_and_repair_the_plan(self) -> None:
        project = Project.drawn(random.Random(0), robots=4, tasks=8)
        project.write()
        expected = self.plan("solve", "--effort=quick")
        project.objects.reverse()
        project.goal.reverse()
        project.write()
        self.assertAlmostEqual(self.plan("run", "--effort=quick")["makespan"], expected["makespan"], places=1)
        self.plan("run", "--effort=quick", f"--fault=kill {expected['actions'][0]['robot']} before 1")


class LowerBound(Planned):
    def test_it_is_the_critical_path_and_a_large_team_reaches_it(self) -> None:
        for seed in range(3):
            project = Project.drawn(random.Random(seed), robots=12, tasks=10)
            project.write()
            plan = self.plan("solve")
            self.assertEqual(plan["makespan_lower_bound"], project.critical_path, f"seed {seed}")
            self.assertLess(plan["makespan"], 1.05 * project.critical_path, f"seed {seed}")

    def test_what_a_step_needs_at_its_end_may_come_about_while_it_runs(self) -> None:
        domain = """(define (domain kitchen) (:requirements :typing :durative-actions) (:types robot)
          (:predicates (laid) (served))
          (:durative-action lay :parameters (?r - robot) :duration (= ?duration 3) :effect (at end (laid)))
          (:durative-action cook :parameters (?r - robot) :duration (= ?duration 5)
            :condition (at end (laid)) :effect (at end (served))))"""
        write_world(domain, "robot", ["r1 r2 - robot"], [], ["(served)"])
        self.assertEqual(self.plan("solve")["makespan_lower_bound"], 5)
