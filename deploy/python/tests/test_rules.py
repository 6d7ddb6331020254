"""Standing rules, and the problem's constraints in a team whose world changes."""

import json
import threading
from pathlib import Path

from lamma import Executor, LammaError, Mission, Step, Team
from lamma._team import command
from support import HANG, InFolder, crash_and_resume, eventually

DOMAIN = """(define (domain ward) (:requirements :typing :constraints :numeric-fluents)
  (:types robot room - object porter cleaner - robot)
  (:predicates (in ?r - robot ?p - room) (door ?a ?b - room) (cleared ?p - room))
  (:functions (charge ?r - robot))
  (:action drive :parameters (?r - robot ?a ?b - room) :precondition (and (in ?r ?a) (door ?a ?b))
    :effect (and (not (in ?r ?a)) (in ?r ?b) (decrease (charge ?r) 10))))"""
# The short way from the hall to the store leads through the theatre.
DOORS = ["hall lobby", "lobby theatre", "theatre store", "lobby lab", "lab office", "office store"]


class Ward(InFolder):
    def ward(self, constraint: str = "(and)", *options: str) -> Team:
        doors = " ".join(f"(door {a} {b}) (door {b} {a})" for a, b in map(str.split, DOORS))
        robots = " ".join(f"(in {name} hall) (= (charge {name}) 100)" for name in ("p1", "p2", "c1"))
        Path("domain.pddl").write_text(DOMAIN)
        Path("world.toml").write_text('agent_types = ["robot"]')
        Path("problem.pddl").write_text(
            f"""(define (problem day) (:domain ward)
              (:objects p1 p2 - porter c1 - cleaner hall lobby theatre store lab office - room)
              (:init {robots} {doors}) (:constraints {constraint}))"""
        )
        return self.up(".", *options)

    def add(self, team: Team, name: str, kind: str) -> None:
        team.add(name, kind, f"(in {name} lobby)", f"(= (charge {name}) 35)")

    def outcome(self, team: Team, goal: str, state: str) -> Mission:
        mission = team.submit(goal=goal).wait(HANG)
        self.assertEqual(mission.state, state, mission)
        team.cancel(mission.id)
        return mission


class Rules(Ward):
    def test_a_rule_binds_running_and_later_missions_and_added_robots_until_it_is_removed(self) -> None:
        entered: list[str] = []
        may_end = threading.Event()
        robot = Executor()

        @robot.action
        def drive(_: Step, origin: str, target: str) -> None:
            entered.append(target)
            may_end.wait(HANG)

        team = self.ward("(and)", self.serve(robot))
        forms = [
            ["No robot may enter the theatre"],
            ["--constraint=(forall (?r - robot) (always (not (in ?r theatre))))"],
        ]
        for number, form in enumerate(forms, 1):
            entered.clear()
            may_end.clear()
            running = team.submit(goal=f"(in p{number} store)")
            eventually(lambda: entered)
            with self.assertRaisesRegex(LammaError, "running step.*lobby"):
                command("rule", "add", form[0].replace("theatre", "lobby"))
            for _ in range(2):
                self.assertIn("theatre", command("rule", "add", *form, "--id=surgery"))
            may_end.set()
            self.assertEqual(running.wait(HANG).state, "done")
            self.assertEqual(entered, ["lobby", "lab", "office", "store"])

            self.add(team, f"new{number}", "porter")
            crash_and_resume(team)
            blocked = team.submit(goal=f"(in new{number} theatre)").wait(HANG)
            self.assertEqual(blocked.state, "blocked")
            self.assertIn("rule surgery", blocked.reason or "")
            self.assertEqual([rule["id"] for rule in json.loads(command("rule", "list", "--format=json"))["rules"]], ["surgery"])
            command("rule", "remove", "surgery")
            eventually(lambda: team.mission(blocked.id).state == "done")  # noqa: B023
            self.outcome(team, f"(in new{number} store)", "done")
        self.assertEqual(team.rules(), [])

    def test_a_type_in_a_rule_stands_for_its_later_objects_too(self) -> None:
        team = self.ward()
        self.assertEqual(team.add_rule("No porter may enter the lab").forbids, ["(drive [any porter] * lab)"])
        self.assertEqual(team.add_rule("c1 must not enter the office").forbids, ["(drive c1 * office)"])
        self.assertIn("forall", team.add_rule("Every robot's charge must stay above 10").constraint or "")
        self.assertIn("forall", team.add_rule("Nobody's charge may fall below 5").constraint or "")
        self.add(team, "p3", "porter")
        self.add(team, "c2", "cleaner")
        team.down()
        Path("problem.pddl").write_text(Path("problem.pddl").read_text().replace("office - room", "office attic - room"))
        Team.up(run_dir=team.run_dir)
        self.outcome(team, "(in p3 lab)", "blocked")
        self.outcome(team, "(in c2 office)", "done")
        self.outcome(team, "(in c2 store)", "blocked")

    def test_what_is_no_rule_is_refused_with_the_reason(self) -> None:
        team = self.ward()
        team.add_rule(constraint="(always (not (cleared lab)))", id="taken")
        for constraint, reason in [
            ("(always (not (in p1 hall)))", "already breaks the rule.*p1"),
            ("(sometime (in p1 lab))", "lamma submit"),
            ("(always (not (in p1 lap)))", "in the rule.*lab"),
            ("(always (in p1", "expected|unclosed|closed"),
            (" ", "empty"),
        ]:
            with self.assertRaisesRegex(LammaError, f"(?s){reason}"):
                team.add_rule(constraint=constraint)
        for instruction, reason in [
            ("p1 must not be in the hall", "can only forbid"),
            ("If the lab is cleared, no robot may enter the lab", "condition"),
            ("No robot may sing", "not understood"),
        ]:
            with self.assertRaisesRegex(LammaError, reason):
                team.add_rule(instruction)
        with self.assertRaisesRegex(LammaError, "already exists"):
            team.add_rule("No robot may enter the lab", id="taken")
        with self.assertRaisesRegex(LammaError, "either"):
            team.add_rule()
        with self.assertRaisesRegex(LammaError, "rule taken"):
            team.remove("lab")
        with self.assertRaises(LammaError) as unknown:
            team.remove_rule("other")
        self.assertEqual((unknown.exception.code, [rule.id for rule in team.status().rules]), ("not_found", ["taken"]))


class Constraints(Ward):
    def test_a_constraint_binds_a_robot_that_is_added(self) -> None:
        team = self.ward("(forall (?r - robot) (always (not (in ?r theatre))))")
        self.add(team, "p3", "porter")
        self.outcome(team, "(in p3 theatre)", "blocked")
        crash_and_resume(team)
        self.outcome(team, "(in p3 theatre)", "blocked")

    def test_a_constraint_remembers_what_was_observed(self) -> None:
        team = self.ward("(and (sometime-before (in p1 theatre) (cleared theatre)) (at-most-once (in p2 lab)))")
        self.outcome(team, "(in p1 theatre)", "blocked")
        team.observe("(cleared theatre)", "(not (in p2 hall))", "(in p2 lab)")
        team.observe("(not (cleared theatre))", "(in p2 lobby)", "(not (in p2 lab))")
        crash_and_resume(team)
        self.outcome(team, "(in p1 theatre)", "done")
        self.outcome(team, "(in p2 lab)", "blocked")
