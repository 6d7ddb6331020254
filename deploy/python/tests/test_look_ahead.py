"""Steps that are granted ahead, robots that are not available, and robots that are moved by hand."""

import contextlib
import json
import sys
import threading
from pathlib import Path

from floor import Floor, Layout
from lamma import Executor, Failed, LammaError, Robot, Step, Team, Unknown
from lamma._team import command
from support import HANG, InFolder, crash_and_resume, eventually, kill, processes

# It speaks the protocol itself, and ends a move only once it has the next step.
ROLLING = """
import json, sys
print(json.dumps({"type": "hello", "ahead": 2}), flush=True)
rolling = None
for step in map(json.loads, sys.stdin):
    assert step.get("after") == (rolling and rolling["id"]), step
    ended = [rolling] if rolling else []
    rolling = step if step["action"] == "drive" else None
    for step in ended + [step] * (not rolling):
        print(json.dumps({"type": "end", "id": step["id"], "ok": True}), flush=True)
"""


class Corridor(InFolder):
    """r1 fetches an item along a corridor with durations. Its first move lasts until it is released."""

    def start(self, ahead: int = 3) -> Team:
        self.floor = Floor(Layout(width=6, height=1), ahead=ahead)
        self.floor.put_robot("r1", "c0-0")
        self.floor.items["box"] = "c4-0"
        self.floor.write()
        self.steps: list[Step] = []
        self.release = threading.Event()
        self.addCleanup(self.release.set)
        self.outcome: Exception | None = None
        self.floor.before = self.before
        self.team = self.up("world", self.serve(self.floor.executor))
        self.mission = self.team.submit(goal="(lies box c3-0)")
        eventually(lambda: len(self.granted()) == ahead)
        return self.team

    def before(self, step: Step) -> None:
        self.steps.append(step)
        self.release.wait(2 * HANG)
        if step is self.steps[0] and self.outcome:
            raise self.outcome

    def granted(self) -> list[Step]:
        steps = self.steps[:1]
        while steps and steps[-1].next:
            steps.append(steps[-1].next)
        return steps

    def robot(self) -> Robot:
        return self.team.status().robots[0]

    def finish(self) -> None:
        self.release.set()
        eventually(lambda: self.team.mission(self.mission.id).state == "done")
        self.assertEqual((self.floor.items, self.floor.illegal), ({"box": "c3-0"}, []))


class LookAhead(Corridor):
    def test_a_queue_outlives_each_process_and_no_step_follows_a_pick(self) -> None:
        team = self.start()
        first, second, third = self.granted()
        self.assertEqual([first.after, second.after, third.after], [None, first.id, second.id])
        for role in ("simulator", "coordinator", "robot"):
            (pid,) = (pid for pid, its in processes(team).items() if its == role)
            kill(pid)
            eventually(lambda: any(its == role and new != pid for new, its in processes(team).items()))  # noqa: B023
        crash_and_resume(team)
        eventually(lambda: self.robot().state == "busy")
        self.assertEqual((len(self.granted()), self.robot().attempt), (3, first.id))
        self.finish()
        self.assertEqual([step.action for step in self.steps], [*["drive"] * 4, "pick", "drive", "place"])
        self.assertIsNone(self.steps[4].next)

    def test_a_failure_voids_the_queue(self) -> None:
        self.start()
        self.outcome = Failed("an obstacle")
        void = self.granted()[1:]
        self.finish()
        self.assertEqual(([step for step in void if step in self.steps], self.floor.steps), ([], 7))

    def test_a_closed_lane_stops_the_step_that_is_granted_on_it(self) -> None:
        team = self.start()
        first, second, third = self.granted()
        team.observe("(not (lane c2-0 c3-0))")
        eventually(third.stop.is_set)
        self.assertEqual((self.granted(), first.stop.is_set()), ([first, second], False))

    def test_a_queue_in_doubt_is_settled_in_order(self) -> None:
        team = self.start()
        self.outcome = Unknown("no signal")
        first, second, third = self.granted()
        self.release.set()
        eventually(lambda: self.robot().state == "in_doubt")
        with self.assertRaisesRegex(LammaError, f"follows `{first.id}`"):
            team.resolve(second.id, done=True)
        self.floor.robots["r1"] = "c2-0"
        team.observe("(stands c2-0 r1)")
        eventually(lambda: self.robot().attempt == third.id)

        def is_resolved() -> bool:
            # The robot reports it as running until it has read the executor's answer about it.
            with contextlib.suppress(LammaError):
                team.resolve(third.id, done=False)
                return True
            return False

        eventually(is_resolved)
        self.finish()

    def test_one_run_and_a_fault_experiment_grant_steps_ahead(self) -> None:
        Path("robot.py").write_text(ROLLING)
        Path("row.map").write_text("type octile\nheight 1\nwidth 9\nmap\n.........\n")
        command("new", "--world=steps", "--map=row.map", "--robots=1", "--goals=2")
        floor = Floor(Layout(width=6, height=1))
        floor.put_robot("r1", "c0-0")
        floor.items["box"] = "c4-0"
        floor.write("durations")
        for world in (["--world=steps"], ["--world=durations", "--goal=(lies box c1-0)"]):
            result = json.loads(command("run", *world, f"--executor={sys.executable} robot.py", "--format=json"))
            self.assertEqual((result["outcome"], result["faults"]), ("success", []))


class Availability(InFolder):
    def setUp(self) -> None:
        super().setUp()
        command("new", "--world=w", "--robots=2")
        self.workers: set[str] = set()
        self.executor = Executor()
        for action in ("drive", "load", "unload"):
            self.executor.action(action)(lambda step, *_: self.workers.add(step.robot))

    def test_an_executor_takes_its_robot_off_duty_and_puts_it_back(self) -> None:
        self.executor.available(False, "manual mode", robot="R1")
        team = self.up("w", self.serve(self.executor))
        eventually(lambda: [robot.state for robot in team.status().robots] == ["off_duty", "idle"])
        self.assertIn("manual mode", team.status().robots[0].reason or "")
        self.assertEqual((team.submit(goal="(tote-at tote1 bay1)").wait(HANG).state, self.workers), ("done", {"r2"}))
        self.executor.available(False)
        eventually(lambda: all(robot.state == "off_duty" for robot in team.status().robots))
        mission = team.submit(goal="(tote-at tote1 bay2)")
        eventually(lambda: team.mission(mission.id).state == "blocked")
        self.executor.available(True, robot="r1")
        eventually(lambda: team.mission(mission.id).state == "done")
        self.assertEqual(self.workers, {"r1", "r2"})
        team.remove("r2")
        self.assertEqual(team.submit(goal="(next bay1 bay1)").wait(HANG).outcome, "infeasible")

    def test_a_run_does_without_such_a_robot_and_proves_nothing_by_its_absence(self) -> None:
        self.executor.available(False, "manual mode", robot="r1")
        run = "run", "--world=w", "--goal=(tote-at tote1 bay1)", self.serve(self.executor), "--return-limit=0.2"
        command(*run)
        self.assertEqual(self.workers, {"r2"})
        self.executor.available(False, "manual mode")
        with self.assertRaises(LammaError):
            command(*run, "--run-dir=none")
        result = json.loads(Path("none/result.json").read_text())
        self.assertEqual(result["outcome"], "gave_up")
        self.assertIn("is not available: manual mode", result["reason"])


class MovedByHand(Corridor):
    def test_a_new_place_replaces_the_old_one_or_is_refused_with_what_is_missing(self) -> None:
        floor = Floor(Layout(width=4, height=2))
        floor.put_robot("r1", "c0-0")
        floor.put_robot("r2", "c3-1")
        floor.items["box"] = "c1-1"
        floor.write()
        team = self.up("world", self.serve(floor.executor))
        with self.assertRaisesRegex(LammaError, r"contradicts \(stands c3-1 r2\): also observe either \(stands \?c r2\)"):
            team.observe("(stands c3-1 r1)")
        floor.robots["r1"], floor.items["box"] = "c2-0", "r1"
        team.observe("(stands c2-0 r1)", "(grips r1 box)")
        crash_and_resume(team)
        self.assertEqual(team.submit(goal="(and (lies box c0-0) (stands c2-0 r2))").wait(HANG).state, "done")
        self.assertEqual((floor.items, floor.illegal), ({"box": "c0-0"}, []))

    def test_a_step_that_fails_afterwards_does_not_put_the_robot_back(self) -> None:
        team = self.start(ahead=1)
        self.floor.robots["r1"] = "c5-0"
        team.observe("(stands c5-0 r1)")
        eventually(self.steps[0].stop.is_set)
        self.outcome = Failed("stopped")
        self.finish()
        self.assertEqual(team.submit(goal="(stands c0-0 r1)").wait(HANG).state, "done")
