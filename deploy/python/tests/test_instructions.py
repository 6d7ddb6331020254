"""What operators say to a team: any robot, the nearest place, patrols, corrections, repetitions and waits."""

import json
from itertools import pairwise
from pathlib import Path

from lamma._team import command
from support import HANG, InFolder, eventually, lamma

PLACES = {
    **{f"slot{i}": (4 * i, -4, {"is_parking_spot": True}) for i in range(3)},
    **{f"road{i}": (4 * i, 0, {}) for i in range(3)},
    "office": (0, 4, {"dropoff_ingestor": "desk"}),
    "workshop": (12, 0, {"dropoff_ingestor": "bench"}),
    "store": (8, 4, {"pickup_dispenser": "rack"}),
}
WAYS = ["office road0 road1 road2 store", "road2 workshop", "slot0 road0", "slot1 road1", "slot2 road2"]

POST = """(define (domain post) (:requirements :typing)
  (:types robot thing place - object drone porter - robot surface container - place)
  (:predicates (on ?t - thing ?s - surface) (inside ?t - thing ?c - container) (holds ?r - porter ?t - thing)
    (near ?r - porter ?p - place) (landed ?d - drone ?s - surface) (flying ?d - drone))
  (:action walk :parameters (?r - porter ?a ?b - place) :precondition (near ?r ?a) :effect (and (not (near ?r ?a)) (near ?r ?b)))
  (:action grab :parameters (?r - porter ?t - thing ?s - surface)
    :precondition (and (near ?r ?s) (on ?t ?s)) :effect (and (not (on ?t ?s)) (holds ?r ?t)))
  (:action put-on :parameters (?r - porter ?t - thing ?s - surface)
    :precondition (and (near ?r ?s) (holds ?r ?t)) :effect (and (not (holds ?r ?t)) (on ?t ?s)))
  (:action put-into :parameters (?r - porter ?t - thing ?c - container)
    :precondition (and (near ?r ?c) (holds ?r ?t)) :effect (and (not (holds ?r ?t)) (inside ?t ?c)))
  (:action take-off :parameters (?d - drone ?s - surface)
    :precondition (landed ?d ?s) :effect (and (not (landed ?d ?s)) (flying ?d)))
  (:action land :parameters (?d - drone ?s - surface) :precondition (flying ?d) :effect (and (not (flying ?d)) (landed ?d ?s))))"""
POST_PROBLEM = """(define (problem day) (:domain post)
  (:objects drone1 - drone porter1 - porter map1 radio1 - thing yard1 desk1 roof1 - surface basket1 - container)
  (:init (landed drone1 yard1) (near porter1 yard1) (on map1 desk1) (on radio1 desk1)))"""

# Logs each step as [robot, action, arguments...].
EXECUTOR = """
import json, sys
for line in sys.stdin:
    step = json.loads(line)
    with open(sys.argv[1], "a") as log:
        log.write(json.dumps([step["robot"], step["action"], *step["args"]]) + chr(10))
    print(json.dumps({"type": "end", "id": step["id"], "ok": True}), flush=True)
"""


def import_map(places, ways, *flags):
    """Imports a nav graph. `ways` are chains of names, open in both directions."""
    names = list(places)
    vertices = [[x, y, {"name": name, **more}] for name, (x, y, more) in places.items()]
    pairs = [(a, b) for way in map(str.split, ways) for a, b in pairwise(way)]
    lanes = [[names.index(a), names.index(b), {"is_bidirectional": True}] for a, b in pairs]
    level = {"vertices": vertices, "lanes": lanes}
    Path("site.yaml").write_text(f"levels: {json.dumps({'ground': level}, ensure_ascii=False)}", "utf-8")
    command("new", "--world=site", "--map=site.yaml", *flags)


def solve(*words):
    done = lamma("solve", *words, "--world=site", "--format=json", "--bus=inproc")
    return done.returncode, json.loads(done.stdout)["understood"]


class Site(InFolder):
    def setUp(self):
        super().setUp()
        import_map(PLACES, WAYS, "--robots=3", "--goals=0")
        Path("steps").touch()
        Path("robot.py").write_text(EXECUTOR)
        self.team = self.up("site", f"--executor=python3 {Path('robot.py').absolute()} {Path('steps').absolute()}")
        self.team.add("tote1", "tote", "(tote-at tote1 store)")

    def steps(self, action):
        """The robot and the place of each step with this action."""
        steps = map(json.loads, Path("steps").read_text().splitlines())
        return [(step[0], step[-1]) for step in steps if step[1] == action]

    def achieve(self, instruction):
        mission = self.team.submit(instruction, confirm=False).wait(HANG)
        self.assertEqual(mission.state, "done", mission.reason)
        return mission

    def assumptions(self, mission):
        return " ".join(json.loads(command("status", mission.id, "--format=json"))["missions"][0].get("assumptions", []))


class Choices(Site):
    def test_the_robot_and_the_place_are_those_that_are_reached_first(self):
        nearest_to_office = self.achieve("Send the nearest robot to the office").robots
        self.assertEqual([self.steps("drive")[0]], [(nearest_to_office[0], "road0")])
        self.achieve("Bring tote1 to the office or the workshop")
        self.assertEqual([place for _, place in self.steps("unload")], ["workshop"])

    def test_a_robot_is_one_that_is_on_duty(self):
        self.team.leave("r1")
        self.team.leave("r3")
        self.assertEqual(self.achieve("Send a robot to the office").robots, ["r2"])

    def test_robots_that_are_counted_are_on_duty_and_a_named_one_is_not_replaced_in_silence(self):
        self.team.leave("r1")
        self.assertNotIn("r1", self.achieve("Send a robot to the office, then send it to the workshop").robots)
        mission = self.achieve("r1, bring tote1 to the office")
        self.assertIn("r1 was named, but is not available for work", self.assumptions(mission))

    def test_a_patrol_visits_its_places_in_order(self):
        stops = ["store", "office", "workshop"]
        self.achieve("r1, patrol the store, the office and the workshop twice, then go to road0")
        self.achieve("Patrol the store, the office and the workshop once")
        # A robot that makes way may pass a stop too.
        visited = iter(place for _, place in self.steps("drive"))
        self.assertTrue(all(stop in visited for stop in 3 * stops), self.steps("drive"))


class Words(Site):
    def test_a_correction_offers_to_cancel_the_open_mission(self):
        self.team.pause()
        last = self.team.submit("Bring tote1 to the office")
        for correction, place in [
            ("Bring tote1 to the workshop instead", "workshop"),
            ("Take it to the office instead", "office"),
            ("Bring tote1 to the workshop instead of the office", "workshop"),
        ]:
            asked = self.team.submit(correction).wait(HANG)
            self.assertEqual(asked.readings[0].text, f"Cancel the mission {last.id}. Bring tote1 to {place}.")
            asked.answer(1)
            self.assertEqual(last.wait(HANG).state, "cancelled")
            last = asked
        self.team.resume()
        self.assertEqual(last.wait(HANG).state, "done")
        self.assertEqual([place for _, place in self.steps("unload")], ["workshop"])

    def test_repetitions_and_waits_are_read_back(self):
        self.team.pause()
        for instruction, read_back in [
            ("r1, go to the store and wait there", "Send r1 to store. Then stay there until cancelled."),
            ("r1, go to the store and wait five minutes", "Send r1 to store. Then stay there for 5 minutes."),
            ("r2, patrol the store and the office", "Send r2 to store. Then send r2 to office. Do all of it over and over until cancelled."),
            ("Bring tote1 to the office three times", "Bring tote1 to office. Do all of it 3 times."),
            ("Bring tote1 to the office", "Bring tote1 to office."),
            ("Again", "Bring tote1 to office. Do all of it anew."),
        ]:
            id = self.team.submit(instruction).id
            self.assertEqual(eventually(lambda id=id: self.team.mission(id).read_back or self.team.mission(id).readings), read_back)

    def test_words_that_cannot_be_kept_are_asked_about_and_then_listed(self):
        for instruction, words in [
            ("r1, go to the store and wait there, then go to the office", "and wait there"),
            ("Bring tote1 to the office every hour", "every hour"),
        ]:
            asked = self.team.submit(instruction).wait(HANG)
            self.assertEqual(asked.state, "needs_clarification", instruction)
            self.assertIn(words, asked.reason)
            self.assertEqual(asked.answer(1).wait(HANG).state, "done")
            self.assertIn(words, self.assumptions(asked))


class Readings(InFolder):
    def test_a_list_behind_with_is_not_taken_for_two_commands(self):
        Path("site").mkdir()
        Path("site/domain.pddl").write_text(POST)
        Path("site/problem.pddl").write_text(POST_PROBLEM)
        for things in ["the map and the radio in the basket", "the map"]:
            self.assertEqual(solve(f"The drone lands on the roof with {things}")[0], 12, things)

    def test_places_are_read_back_in_their_own_script(self):
        names = ["货架1", "出口1", "Выход", "Küche"]
        import_map({name: (4 * at, 0, {}) for at, name in enumerate(names)}, [" ".join(names)], "--robots=1", "--goals=1")
        _, understood = solve("Bring tote1 to 出口1, then to Выход, without entering the Küche", "--confirm")
        self.assertEqual(understood["readings"][0]["text"], "Bring tote1 to 出口1. Then bring tote1 to Выход. Do not enter Küche.")
