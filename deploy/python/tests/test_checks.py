"""Warnings about a world, and the cause behind each "cannot"."""

import json
import shutil
from pathlib import Path

from support import PACKAGE, InFolder, lamma

ROOT = PACKAGE.parents[1]
DOMAIN = """(define (domain site) (:requirements :typing :durative-actions) (:types robot place crate)
  (:predicates (robot-at ?r - robot ?p - place) (lane ?from ?to - place) (crate-at ?c - crate ?p - place)
    (carries ?r - robot ?c - crate) (empty ?r - robot) (scale ?p - place) (weighed ?c - crate))
  (:action drive :parameters (?r - robot ?from ?to - place) :precondition (and (robot-at ?r ?from) (lane ?from ?to))
    :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to)))
  (:action load :parameters (?r - robot ?c - crate ?p - place)
    :precondition (and (robot-at ?r ?p) (crate-at ?c ?p) (empty ?r))
    :effect (and (not (crate-at ?c ?p)) (not (empty ?r)) (carries ?r ?c)))
  (:action unload :parameters (?r - robot ?c - crate ?p - place) :precondition (and (robot-at ?r ?p) (carries ?r ?c))
    :effect (and (not (carries ?r ?c)) (empty ?r) (crate-at ?c ?p)))
  (:durative-action weigh :parameters (?r - robot ?c - crate ?p - place) :duration (= ?duration 5)
    :condition (and (over all (robot-at ?r ?p)) (at start (scale ?p)) (over all (carries ?r ?c)))
    :effect (at end (weighed ?c))))"""
PROBLEM = """(define (problem day) (:domain site) (:objects r1 - robot a b c - place crate1 - crate)
  (:init (lane a b) (lane b a) (lane b c) (lane c b) (robot-at r1 a) (crate-at crate1 c) (empty r1) (scale b))
  (:goal (weighed crate1)))"""
JUMPING = DOMAIN.replace("(and (robot-at ?r ?from) (lane", "(and (lane")
QUICK = ["--bus=inproc", "--no-improve"]


def write(domain=DOMAIN, problem=PROBLEM):
    Path("site").mkdir(exist_ok=True)
    Path("site/domain.pddl").write_text(domain)
    Path("site/problem.pddl").write_text(problem)


def codes(world):
    shown = lamma("show", "--world", world, "--format=json")
    assert shown.returncode == 0, shown
    return [warning["code"] for warning in json.loads(shown.stdout)["warnings"]]


class Warnings(InFolder):
    def test_a_move_without_its_origin_is_warned_of_once_by_each_command(self):
        write(JUMPING)
        self.addCleanup(lamma, "down", "--run=team")
        for command in (["show"], ["solve", *QUICK], ["run", "--run-dir=run"], ["up", "--run-dir=team"]):
            done = lamma(*command, "--world=site", "--format=json")
            self.assertEqual(done.returncode, 0, done)
            self.assertIsInstance(json.loads(done.stdout), dict)
            [warning] = [line for line in done.stderr.splitlines() if "[world::" in line]
            self.assertRegex(warning, r"^warning: .*site/domain.pddl:5: `drive` .* add \(robot-at \?r \?from\) to its")
        for log in Path().glob("*/logs/*"):
            self.assertNotIn("world::", log.read_text(), log)

    def test_a_code_is_explained_and_silenced(self):
        write(JUMPING)
        [code] = codes("site")
        self.assertIn("without requiring it", lamma("explain", code).stdout)
        Path("site/world.toml").write_text(f'allow = ["{code}"]')
        self.assertEqual(codes("site"), [])
        self.assertNotIn("world::", lamma("solve", "--world=site", *QUICK).stderr)
        Path("site/world.toml").write_text(f'allow = ["{code[:-1]}"]')
        refused = lamma("show", "--world=site")
        self.assertEqual(refused.returncode, 20)
        self.assertIn(f"did you mean `{code}`?", refused.stderr)

    def test_the_manuals_worlds_get_none(self):
        worlds = [ROOT / "domains/tutorial", *(ROOT / "domains/patterns").iterdir()]
        worlds += [problem.parent for problem in (ROOT / "tests/benchmarks/mistakes").glob("*/problem.pddl")]
        for world in worlds:
            self.assertEqual(codes(world), [], world)

    def test_an_exported_household_gets_none(self):
        task = ["Open the fridge", "--scene=FloorPlan6", "--team=robot1,robot24", "--run-dir=first", *QUICK]
        self.assertEqual(lamma("run", *task).returncode, 0)
        self.assertEqual(lamma("export", "first", "--to=mapddl", "--out=kitchen").returncode, 0)
        self.assertNotIn("world::", lamma("solve", "--world=kitchen", *QUICK).stderr)

    def test_imported_worlds_get_none(self):
        for file in (ROOT / "shared/layout/tests/data").iterdir():
            is_building = file.name.endswith(".building.yaml")
            for options in [[], ["--controlled"], ["--fleet=all"]] if is_building else [[]]:
                made = lamma("new", "--world=imported", "--map", file, *options)
                self.assertEqual(made.returncode, 0, made)
                self.assertEqual(codes("imported"), [], (file, options))
                shutil.rmtree("imported")


class Causes(InFolder):
    def test_a_missing_fact_is_named_through_a_durative_action(self):
        write(problem=PROBLEM.replace("(scale b)", ""))
        cause = "`weigh` needs (scale ?p) (no action adds it and it is not in `:init`)"
        for command in (["solve", "--world=site", *QUICK], ["plan", "site/domain.pddl", "site/problem.pddl"]):
            done = lamma(*command, "--format=json")
            self.assertEqual(done.returncode, 10, done)
            self.assertIn(cause, json.loads(done.stdout)["reason"])
        self.assertIn(cause, " ".join(lamma("show", "--world=site").stdout.split()))

    def test_a_search_that_gives_up_names_the_battery_and_the_missing_charger(self):
        shutil.copytree(ROOT / "tests/benchmarks/mistakes/clinic", "site")
        problem = Path("site/problem.pddl")
        problem.write_text(problem.read_text().replace("(socket base)", ""))
        done = lamma("solve", "--world=site", *QUICK, "--format=json")
        self.assertIn(done.returncode, (10, 11), done)
        self.assertRegex(json.loads(done.stdout)["reason"], r"`battery` runs out.*`plug-in` needs \(socket \?r\)")

    def test_a_number_that_no_domain_declares_is_a_warning_unless_the_goal_reads_it(self):
        problem = PROBLEM.replace("(scale b)", "(scale b) (= (diesel-spent) 0)")
        files = ["site/domain.pddl", "site/problem.pddl"]
        for command in (["plan", *files], ["run", "--pddl", *files, *QUICK], ["run", "--world=site", *QUICK]):
            write(problem=problem)
            done = lamma(*command)
            self.assertEqual(done.returncode, 0, done)
            self.assertEqual(done.stderr.count("does not declare the function `diesel-spent`"), 1, done)
            write(problem=problem.replace("(weighed crate1)", "(<= (diesel-spent) 9)"))
            self.assertEqual(lamma(*command).returncode, 20)
