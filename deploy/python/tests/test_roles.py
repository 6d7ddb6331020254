"""Equivalent encodings of one yard get the same answers from every command."""

import json
import re
import threading
from pathlib import Path

from lamma import Executor
from studies import Experimenting, write
from support import HANG, eventually, lamma
from yard_encodings import Encoding


class Answers:
    """The tests of one encoding."""

    encoding: Encoding

    def setUp(self):
        super().setUp()
        self.encoding.write(Path("w"))

    def json(self, *args):
        return json.loads(self.ok(*args, "--world=w", "--format=json"))

    def run_goal(self, *options):
        return self.json("run", "--bus=inproc", "--no-improve", f"--goal={self.encoding.lying('crate1', 'bay5')}", *options)

    def test_show_names_the_team_and_the_roles(self):
        shown = self.json("show")
        self.assertEqual([group["names"] for group in shown["robots"]], [["r1"]])
        # A gripper's being open says nothing about where anything is.
        unknown = ["open"] if self.encoding.form == "named gripper" else []
        count = 4 if self.encoding.form == "state variables" else 3
        self.assertEqual((len(shown["roles"]), shown["unknown_roles"], shown["warnings"]), (count, unknown, []), shown["roles"])

    def test_an_instruction_is_read_back(self):
        solved = self.json("solve", "Bring crate1 to bay5", "--bus=inproc", "--no-improve")
        self.assertEqual(solved["understood"]["read_back"], "Bring crate1 to bay5.")

    def test_a_disturbance_moves_a_crate_to_another_bay(self):
        for fault in ("disturb r1 at time 0", "disturb r1 at time 0 move crate1 to bay3"):
            record = Path(self.run_goal(f"--fault={fault}")["run_dir"], "record.jsonl").read_text()
            changes = [json.loads(line) for line in record.splitlines() if "injected-fault" in line and '"added"' in line]
            moves = [[sorted(re.findall("crate|bay", "".join(it[key]).split(" ", 1)[1])) for key in ("deleted", "added")] for it in changes]
            self.assertEqual(moves, [[["bay", "crate"]] * 2], changes)

    def test_the_report_shows_the_crate_on_its_cart_and_then_in_the_bay(self):
        page = Path("report.html")
        self.ok("report", self.run_goal()["run_dir"], f"--out={page}")
        things = json.JSONDecoder().raw_decode(page.read_text().partition('"things":')[2])[0]
        (holders,) = ([holder for _, holder in thing["history"] if holder != -1] for thing in things if thing["name"] == "crate1")
        # A place has its index, and the first robot -2.
        self.assertEqual([min(holder, 0) for holder in holders], [0, -2, 0])

    def test_a_standing_team_shows_the_load_and_takes_it_back_to_where_it_was_observed(self):
        done, may_drive = [], threading.Event()
        self.addCleanup(may_drive.set)

        def act(step, *args):
            if step.action == "drive" and any(action == "load" for action, _ in done):
                may_drive.wait(HANG)
            done.append((step.action, args))

        cart = Executor()
        for action in ("drive", "load", "unload"):
            cart.action(action)(act)
        team = self.up("w", self.serve(cart))
        team.observe(f"(not {self.encoding.lying('crate1', 'bay2')})", self.encoding.lying("crate1", "bay3"))
        team.submit(goal=self.encoding.lying("crate1", "bay5"), id="job")
        eventually(lambda: done and done[-1][0] == "load")
        self.assertEqual(eventually(lambda: team.status().robots[0].load), ["crate1"])
        team.cancel("job")
        may_drive.set()
        eventually(lambda: any(mission.id == "job/return" for mission in team.status().missions))
        self.assertEqual(team.wait("job/return", HANG).state, "done")
        self.assertEqual((done[-1][0], "bay3" in done[-1][1]), ("unload", True), done)
        eventually(lambda: not team.status().robots[0].load)


class Plain(Answers, Experimenting):
    encoding = Encoding("plain")


class ReversedAndUntyped(Answers, Experimenting):
    encoding = Encoding("plain", is_reversed=True, is_untyped=True)


class SharedPredicate(Answers, Experimenting):
    encoding = Encoding("shared predicate", is_reversed=True, is_durative=True)


class NamedGripper(Answers, Experimenting):
    encoding = Encoding("named gripper", is_untyped=True)


class OwnGripper(Answers, Experimenting):
    encoding = Encoding("own gripper", is_reversed=True, is_durative=True)


class RidingLoads(Answers, Experimenting):
    encoding = Encoding("rides along", is_reversed=True)


class ConstantForNoLoad(Answers, Experimenting):
    encoding = Encoding("a constant for no load")


class StateVariables(Answers, Experimenting):
    encoding = Encoding("state variables", is_untyped=True)


class SecondPredicates(Experimenting):
    def test_a_disturbance_changes_each_predicate_that_says_where_a_crate_lies(self):
        Encoding("mirrored").write(Path("w"))
        fault = "--fault=disturb r1 at time 0 move crate1 to bay3"
        self.ok("run", "--world=w", "--bus=inproc", "--no-improve", "--goal=(crate-at crate1 bay5)", fault)

    def test_a_second_predicate_of_place_is_not_read_back_with_thing_and_place_swapped(self):
        Path("w").mkdir()
        write(
            "w/domain.pddl",
            """(define (domain post) (:requirements :typing) (:types robot letter - thing thing office)
              (:predicates (located-at ?t - thing ?o - office) (carrying ?r - robot ?l - letter) (delivered ?l - letter ?o - office))
              (:action walk :parameters (?r - robot ?a ?b - office) :precondition (located-at ?r ?a)
                :effect (and (not (located-at ?r ?a)) (located-at ?r ?b)))
              (:action collect :parameters (?r - robot ?l - letter ?o - office)
                :precondition (and (located-at ?r ?o) (located-at ?l ?o)) :effect (and (not (located-at ?l ?o)) (carrying ?r ?l)))
              (:action lay-down :parameters (?r - robot ?l - letter ?o - office)
                :precondition (and (located-at ?r ?o) (carrying ?r ?l)) :effect (and (not (carrying ?r ?l)) (located-at ?l ?o)))
              (:action sign-for :parameters (?l - letter ?o - office) :precondition (located-at ?l ?o)
                :effect (and (not (located-at ?l ?o)) (delivered ?l ?o))))""",
        )
        write(
            "w/problem.pddl",
            """(define (problem round) (:domain post) (:objects r1 - robot letter1 - letter office1 office2 - office)
              (:init (located-at r1 office1) (located-at letter1 office1)))""",
        )
        solved = lamma("solve", "Deliver letter1 to office2", "--world=w", "--bus=inproc", "--no-improve", "--format=json")
        self.assertRegex(json.loads(solved.stdout)["understood"]["read_back"], "letter1.*office2")
