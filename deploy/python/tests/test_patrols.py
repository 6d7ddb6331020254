"""Work that recurs, robots that stay, and holds. Each is judged by the executor's own log."""

import json
import sys
import threading
import time
from itertools import pairwise
from pathlib import Path

from lamma import Executor, LammaError, Step, Team
from lamma._team import command
from support import HANG, InFolder, crash_and_resume, eventually, lamma
from web import Web

DOMAIN = """(define (domain watch) (:requirements :typing :negative-preconditions)
  (:types robot place meter)
  (:predicates (at ?r - robot ?p - place) (way ?a ?b - place) (taken ?p - place) (bay ?r - robot ?p - place)
    (hangs ?m - meter ?p - place) (inspected ?m - meter))
  (:action drive :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (way ?a ?b) (not (taken ?b)))
    :effect (and (not (at ?r ?a)) (at ?r ?b) (not (taken ?a)) (taken ?b)))
  (:action inspect :parameters (?r - robot ?m - meter ?p - place) :precondition (and (at ?r ?p) (hangs ?m ?p))
    :effect (inspected ?m)))"""
# A ring, with a bay for each robot and a cellar behind the gate.
WAYS = ["bay1 hall gate yard ward hall", "bay2 hall", "gate cellar"]
# The same work in a world that has no map.
DESK = """(define (domain desk) (:requirements :typing) (:types robot meter)
  (:predicates (inspected ?m - meter) (knows ?r - robot ?m - meter))
  (:action inspect :parameters (?r - robot ?m - meter) :precondition (knows ?r ?m) :effect (inspected ?m)))"""
IDLE = """[idle]
when = "(exists (?p - place) (and (bay ?r ?p) (not (at ?r ?p))))"
goal = "(exists (?p - place) (and (bay ?r ?p) (at ?r ?p)))"
"""


def write_world(name: str, domain: str, objects: str, facts: str, settings: str = "") -> str:
    Path(name).mkdir()
    Path(name, "domain.pddl").write_text(domain)
    Path(name, "problem.pddl").write_text(f"(define (problem p) (:domain {name}) (:objects {objects}) (:init {facts}))")
    Path(name, "world.toml").write_text(f'version = 1\nagent_types = ["robot"]\n{settings}')
    return name


def watch(settings: str = "") -> str:
    pairs = [pair for way in map(str.split, WAYS) for pair in pairwise(way)]
    facts = " ".join(f"(way {a} {b}) (way {b} {a})" for a, b in pairs)
    facts += " (at r1 bay1) (at r2 bay2) (taken bay1) (taken bay2) (bay r1 bay1) (bay r2 bay2)"
    facts += " (hangs gas yard) (hangs water cellar) (hangs power ward)"
    objects = "r1 r2 - robot bay1 bay2 hall gate yard ward cellar - place gas water power - meter"
    return write_world("watch", DOMAIN, objects, facts, settings)


def desk(name: str = "desk") -> str:
    return write_world(name, DESK.replace("desk", name), "r1 r2 - robot gas water - meter", "(knows r1 gas) (knows r1 water)")


def rounds() -> str:
    return desk("rounds")


def method(world: str) -> list[str]:
    """The options with which the world `rounds` is planned in rounds."""
    return ["--allocator=lm"] if world == "rounds" else []


class WithLog(InFolder):
    def start(self, world: str, *options: str, hold: bool = False, ahead: int = 1, seconds: float = 0) -> Team:
        """The robots' steps are logged when they end, which none does while `self.may_end` is clear."""
        self.log: list[tuple[str, ...]] = []
        self.begun: list[Step] = []
        self.may_end = threading.Event()
        self.may_end.set()
        self.addCleanup(self.may_end.set)

        def act(step: Step, *args: str) -> None:
            self.begun.append(step)
            time.sleep(seconds)
            while not self.may_end.wait(0.01):
                step.wait_while_held()
            step.wait_while_held()
            self.log.append((step.robot, step.action, *args))

        executor = Executor(hold=hold, ahead=ahead)
        for action in ("drive", "inspect"):
            executor.action(action)(act)
        return self.up(world, self.serve(executor, f"{world}.sock"), *method(world), *options)

    def inspections(self, meter: str) -> int:
        return sum(step[1:3] == ("inspect", meter) for step in self.log)

    def way(self, robot: str) -> list[str]:
        return [step[3] for step in self.log if step[:2] == (robot, "drive")]


class Recurring(WithLog):
    def test_a_repeated_order_says_that_it_needed_no_step_unless_it_is_to_be_done_again(self) -> None:
        team = self.start(watch())
        first = team.submit(goal="(inspected gas)").wait(HANG)
        self.assertEqual((first.steps, first.reason), (len(self.log), None))
        second = team.submit(goal="(inspected gas)").wait(HANG)
        self.assertEqual((second.state, second.steps), ("done", 0))
        self.assertIn("no steps were needed", second.reason or "")
        self.assertIn("done", command("submit", "Inspect the gas", "--again", "--wait"))
        metrics = team.status().metrics
        assert metrics
        self.assertEqual((self.inspections("gas"), metrics.done, metrics.done_without_steps), (2, 2, 1))

    def test_work_is_done_again_only_after_the_mission_before_it(self) -> None:
        for world in (watch, desk, rounds):
            with self.subTest(world.__name__):
                team = self.start(world())
                team.pause()
                missions = [team.submit(goal="(inspected gas)", again=True) for _ in range(3)]
                team.resume()
                self.assertEqual([mission.wait(HANG).state for mission in missions], ["done"] * 3)
                self.assertEqual(self.inspections("gas"), 3)
                team.down()

    def test_again_in_one_clause_counts_while_the_first_time_is_still_to_come(self) -> None:
        team = self.start(watch())
        self.may_end.clear()
        team.submit(goal="(inspected gas)")
        second = team.submit("Inspect the gas again and inspect the power")
        eventually(lambda: team.mission(second.id).read_back)
        self.may_end.set()
        self.assertEqual(second.wait(HANG).state, "done")
        self.assertEqual([self.inspections("gas"), self.inspections("power")], [2, 1])

    def test_each_turn_of_a_series_does_the_work_once_through_a_crash(self) -> None:
        team = self.start(watch())
        series = team.submit(goal="(and (inspected gas) (inspected power))", id="round", times=12)
        eventually(lambda: self.inspections("gas") >= 2)
        crash_and_resume(team)
        series = series.wait(HANG)
        self.assertEqual((series.state, series.turns, series.reason), ("done", 12, None))
        self.assertEqual([self.inspections("gas"), self.inspections("power")], [12, 12])
        metrics = team.status().metrics
        self.assertEqual(metrics and metrics.done, 12)

    def test_a_robot_is_not_sent_back_to_a_stop_that_it_reaches_after_a_pause(self) -> None:
        team = self.start(watch(), ahead=2, seconds=0.1)
        team.leave("r2")
        self.may_end.clear()
        visit = team.submit(goal="(at r1 hall)")
        eventually(lambda: self.begun)
        team.pause()
        work = team.submit(goal="(inspected water)")
        team.resume()
        # Its step is carried into the next epoch, in which the other mission could be given the steps behind it.
        time.sleep(0.3)
        self.may_end.set()
        self.assertEqual([visit.wait(HANG).state, work.wait(HANG).state], ["done", "done"])
        self.assertEqual(self.way("r1"), ["hall", "gate", "cellar"])

    def test_a_count_is_kept_although_the_work_was_done_before(self) -> None:
        team = self.start(watch())
        team.observe("(inspected gas)")
        series = team.submit(goal="(inspected gas)", times=2).wait(HANG)
        self.assertEqual((series.state, series.reason, self.inspections("gas")), ("done", None, 2))

    def test_the_idle_rule_takes_no_robot_away_between_two_turns(self) -> None:
        # Idle robots are looked at five times a second.
        team = self.start(watch(IDLE), seconds=0.3)
        team.leave("r2")
        self.assertEqual(team.submit(goal="(inspected water)", times=3).wait(HANG).turns, 3)
        self.assertEqual([step[1] for step in self.log[:6]], ["drive"] * 3 + ["inspect"] * 3)

    def test_a_series_with_a_period_renews_its_work_and_ends_after_its_turns(self) -> None:
        self.start(watch())
        done = json.loads(command("submit", "Inspect the gas", "--every=0.1", "--times=3", "--wait", "--format=json"))
        self.assertEqual((done["turns"], done["steps"], self.inspections("gas")), (3, len(self.log), 3))

    def test_a_series_tells_of_turns_without_a_step_and_of_one_that_is_blocked(self) -> None:
        team = self.start(watch())
        self.assertEqual(team.submit(goal="(at r1 hall)", times=3).wait(HANG).reason, "2 of its 3 turns needed no steps")
        team.observe("(not (hangs gas yard))")
        blocked = lamma("submit", "--goal=(inspected gas)", "--times=2", "--id=round", "--wait")
        self.assertEqual(blocked.returncode, 10, blocked)
        self.assertIn("turn 1 of 2; that turn is blocked", blocked.stdout)
        team.cancel("round/1")
        team.observe("(hangs gas yard)")
        eventually(lambda: team.mission("round").state == "failed")
        self.assertIn("only 1 of its 2 turns", team.mission("round").reason or "")

    def test_words_ask_for_repetitions_and_stays_and_two_patrols_get_two_robots(self) -> None:
        team = self.start(watch())
        self.assertEqual(team.submit("Inspect the gas three times").wait(HANG).turns, 3)
        self.assertEqual(team.submit("Inspect the gas again").wait(HANG).state, "done")
        self.assertEqual(self.inspections("gas"), 4)
        counted = team.submit("Patrol the gate and the ward", times=2, confirm=False).wait(HANG)
        self.assertEqual((counted.turns, (counted.read_back or "").endswith("Do all of it 2 times.")), (2, True))
        for name, text in [("east", "Patrol the gate and the cellar"), ("west", "Patrol the ward and the yard")]:
            team.submit(text, id=name, confirm=False)
            eventually(lambda: (team.mission(name).turns or 0) >= 2)  # noqa: B023
        self.assertEqual(sorted(team.mission(name).robots for name in ("east", "west")), [["r1"], ["r2"]])
        for name in ("east", "west"):
            self.assertEqual(team.cancel(name).wait(HANG).state, "cancelled")
        team.submit("Send r1 to bay1 and wait there")
        eventually(lambda: team.status().robots[0].state == "staying")

    def test_wrong_counts_and_stays_are_refused(self) -> None:
        team = self.up(watch())
        for words in (["--times=0"], ["--stay=long"], ["--times=2", "--stay=forever"], ["--every=1", "--wait"]):
            self.assertEqual(lamma("submit", "--goal=(at r1 hall)", *words).returncode, 20, words)
        with self.assertRaisesRegex(LammaError, 'milliseconds, or "forever"$'):
            team._call("submit", goal="(at r1 hall)", stay_ms="long")
        self.assertEqual(lamma("pause", "r1", "r9").returncode, 20)
        status = team.status()
        self.assertEqual((status.missions, {robot.state for robot in status.robots}), ([], {"idle"}))


class Staying(WithLog):
    def test_a_robot_stays_against_the_idle_rule_and_other_missions_through_a_crash(self) -> None:
        team = self.start(watch(IDLE))
        team.submit(goal="(at r1 gate)", id="call", stay="forever")
        eventually(lambda: team.status().robots[0].state == "staying")
        crash_and_resume(team)
        behind = team.submit(goal="(inspected water)")
        self.assertEqual(team.submit(goal="(inspected gas)").wait(HANG).robots, ["r2"])
        eventually(lambda: "r1 is holding its position for call" in (team.mission(behind.id).reason or ""))
        self.assertEqual((self.way("r1"), team.mission("call").state), (["hall", "gate"], "running"))
        with self.assertRaisesRegex(LammaError, "call"):
            team.remove("r1")
        team.cancel("call")
        self.assertEqual(behind.wait(HANG).state, "done")
        eventually(lambda: self.way("r1")[-1] == "bay1")

    def test_the_robot_that_has_done_the_work_stays_for_its_time(self) -> None:
        for world, goal, other in [(watch, "gas", "power"), (desk, "gas", "water"), (rounds, "gas", "water")]:
            with self.subTest(world.__name__):
                team = self.start(world())
                team.pause()
                team.leave("r2")
                first = team.submit(goal=f"(inspected {goal})", id="first", stay=1, priority=1)
                second = team.submit(goal=f"(inspected {other})", id="second")
                team.resume()
                self.assertEqual([first.wait(HANG).state, second.wait(HANG).state], ["done", "done"])
                ends = [event.id for event in team.events() if event.state == "done"]
                self.assertEqual(ends, ["first", "second"])
                team.down()

    def test_a_stay_needs_a_robot(self) -> None:
        team = self.up(watch())
        team.observe("(inspected gas)")
        ended = team.submit(goal="(inspected gas)", stay=0.01).wait(HANG)
        self.assertEqual(ended.state, "failed")
        self.assertIn("no robot can be told to stay", ended.reason or "")
        for goal, again in [("(not (at r1 cellar))", False), ("(inspected gas)", True)]:
            self.assertEqual(team.submit(goal=goal, again=again, stay=0.01).wait(HANG).state, "done")

    def test_a_robot_stays_away_from_a_place(self) -> None:
        team = self.up(watch(IDLE))
        team.submit(goal="(not (at r1 bay1))", stay="forever")
        eventually(lambda: team.status().robots[0].state == "staying")

    def test_a_stay_fails_if_its_robot_is_observed_elsewhere(self) -> None:
        team = self.up(watch())
        team.leave("r2")
        for goal, stay, elsewhere in [("(at r1 hall)", 86_400, "ward"), ("(inspected gas)", "forever", "cellar")]:
            mission = team.submit(goal=goal, stay=stay)
            eventually(lambda: team.status().robots[0].state == "staying")
            if stay == "forever":
                crash_and_resume(team)
            team.observe(f"(at r1 {elsewhere})")
            ended = mission.wait(HANG)
            self.assertEqual((ended.state, ended.reason), ("failed", "r1 did not stay: it was observed elsewhere"))

    def test_two_simulated_robots_stay_each_from_its_own_arrival(self) -> None:
        team = self.up(watch(IDLE), "--step-ms=20")
        team.submit(goal="(and (at r1 cellar) (at r2 hall))", id="both", stay="forever")
        eventually(lambda: {robot.state for robot in team.status().robots} == {"staying"})
        self.assertEqual(team.submit(goal="(and (at r1 cellar) (at r2 hall))").wait(HANG).steps, 0)


class Holding(WithLog):
    def test_one_robot_is_held_in_its_step_through_a_crash_while_the_other_works_on(self) -> None:
        team = self.start(watch(), hold=True)
        team.submit(goal="(at r1 gate)").wait(HANG)
        self.may_end.clear()
        held = team.submit(goal="(at r1 cellar)")
        eventually(lambda: len(self.begun) > len(self.log))
        self.assertIn("r1  paused", command("pause", "--now", "r1"))
        eventually(lambda: team.status().robots[0].hold == "held")
        self.may_end.set()
        self.assertEqual(team.submit(goal="(inspected gas)").wait(HANG).robots, ["r2"])
        crash_and_resume(team)
        eventually(lambda: team.status().robots[0].hold == "held")
        # A step that is not held is overdue after a second.
        time.sleep(1.5)
        self.assertEqual(team.submit(goal="(inspected power)").wait(HANG).state, "done")
        self.assertNotIn("overdue", team.mission(held.id).reason or "")
        self.assertEqual(self.way("r1"), ["hall", "gate"])
        team.resume("r1")
        self.assertEqual((held.wait(HANG).state, self.way("r1")), ("done", ["hall", "gate", "cellar"]))
        self.assertEqual([robot.hold for robot in team.status().robots], [None, None])

    def test_a_mission_whose_last_step_is_held_says_so_after_a_restart(self) -> None:
        team = self.start(watch(), hold=True)
        self.may_end.clear()
        mission = team.submit(goal="(at r1 hall)")
        eventually(lambda: self.begun)
        team.pause("r1", now=True)
        crash_and_resume(team)
        eventually(lambda: "drive r1 bay1 hall is held" in (team.mission(mission.id).reason or ""))
        self.may_end.set()
        team.resume()
        ended = mission.wait(HANG)
        self.assertEqual((ended.state, ended.reason, ended.robots), ("done", None, ["r1"]))

    def test_all_are_held_over_http_and_let_go_one_by_one(self) -> None:
        team = self.start(watch(), "--http=0", hold=True)
        web = Web(team)
        self.assertEqual(web.call("POST /v1/pause", {"now": True})[0], 204)
        eventually(lambda: [robot.hold for robot in team.status().robots] == ["held", "held"])
        order = {"goal": "(inspected gas)", "id": "round", "times": 2, "again": True, "stay_ms": 10}
        self.assertEqual(web.call("POST /v1/missions", order)[0], 200)
        for wrong in ({"robots": []}, {"robots": "r1"}, {"now": 1}):
            self.assertEqual(web.call("POST /v1/pause", wrong)[0], 400, wrong)
        Team(web.url, token=web.token).resume("r2")
        self.assertEqual(team.wait("round", HANG).robots, ["r2"])
        status = team.status()
        self.assertEqual((status.paused, status.robots[0].state, status.robots[0].hold), (False, "paused", "held"))
        self.assertEqual((self.inspections("gas"), self.way("r1")), (2, []))

    def test_a_robot_that_is_named_as_for_leave_lets_nobody_go(self) -> None:
        team = self.up(watch())
        team.pause(now=True)
        with self.assertRaisesRegex(LammaError, "`robots`"):
            team._call("resume", robot="r1")
        self.assertTrue(team.status().paused)

    def test_a_plain_executor_gets_the_two_messages_only_if_it_offers_them(self) -> None:
        Path("robot.py").write_text(
            "import json, sys\n"
            'print(json.dumps({"type": "hello", "hold": sys.argv[1] == "r1"}), flush=True)\n'
            "for line in sys.stdin:\n"
            '    print(line, end="", file=open(sys.argv[1], "a"), flush=True)\n'
        )
        team = self.up(watch(), *(f"--executor={name}={sys.executable} robot.py {name}" for name in ("r1", "r2")))
        self.assertEqual(command("pause", "--now").splitlines()[0], "r1, r2 have not confirmed the hold request and may still be moving")
        eventually(lambda: Path("r1").exists() and [robot.hold for robot in team.status().robots] == ["asked", "unable"])
        self.assertIn("cannot be held: its executor does not support `hold`", command("status"))
        team.resume()
        eventually(lambda: Path("r1").read_text().count("\n") == 2)
        self.assertEqual(list(map(json.loads, Path("r1").read_text().split())), [{"type": "hold"}, {"type": "proceed"}])
        self.assertFalse(Path("r2").exists())

    def test_a_mission_that_needs_a_paused_robot_says_so_and_goes_on_with_it(self) -> None:
        for world, goal in [(watch, "(at r1 ward)"), (desk, "(inspected gas)"), (rounds, "(inspected gas)")]:
            with self.subTest(world.__name__):
                team = self.up(world(), *method(world.__name__))
                team.pause("r1", now=True)
                self.assertEqual(team.status().robots[0].hold, "held")
                mission = team.submit(goal=goal)
                eventually(lambda: "r1 is paused" in (team.mission(mission.id).reason or ""))  # noqa: B023
                self.assertIsNone(team.mission(mission.id).outcome)
                team.resume()
                self.assertEqual(mission.wait(HANG).state, "done")
                team.down()
