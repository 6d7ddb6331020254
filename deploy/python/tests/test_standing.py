"""A standing team end to end: its commands, its control socket and the Python package."""

import contextlib
import json
import os
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Any

from lamma import Executor, LammaError, Mission, Step, Team, Unknown
from lamma._team import command
from support import (
    HANG,
    InFolder,
    crash_and_resume,
    eventually,
    isolated,
    kill,
    processes,
)


def run(*args: str) -> tuple[int, Any]:
    line = [os.environ["LAMMA"], *args, "--format=json"]
    ended = subprocess.run(line, capture_output=True, timeout=HANG, check=False)
    return ended.returncode, json.loads(ended.stdout)


class Warehouse(InFolder):
    """Four robots, of which r1 and r3 can lift tote4."""

    def setUp(self) -> None:
        super().setUp()
        command("new", "--world", "w")

    def done(self, *missions: Mission) -> None:
        for mission in missions:
            ended = mission.wait(HANG)
            self.assertEqual(ended.state, "done", ended)

    def reaches(self, mission: Mission, state: str) -> None:
        eventually(lambda: mission.team.mission(mission.id).state == state)


class Commands(Warehouse):
    def test_submit_exits_as_run_would_and_an_id_names_one_mission(self) -> None:
        team = self.up("w")
        first = run("submit", "Bring tote1 to the loading dock", "--id=first-job", "--wait")
        self.assertEqual((first[0], first[1]["state"]), (0, "done"))
        self.assertEqual(run("submit", "Bring tote1 to the loading dock", "--id=first-job"), first)
        self.assertEqual(run("submit", "--goal=(tote-at tote1 bay2)", "--id=first-job")[0], 20)
        for task in ("--goal=(heavy tote1)", "--goal=(tote-at tote9 bay1)", "Polish the moon"):
            self.assertEqual(run("submit", task, "--wait")[0], run("run", "--world=w", task)[0], task)
        states = {mission["state"] for mission in run("status")[1]["missions"]}
        self.assertEqual(states, {"done", "blocked", "needs_clarification"})
        for wrong in (("cancel", "x"), ("observe", "(tote-at r1 r1)"), ("resolve", "x", "done"), ("leave", "r9")):
            self.assertIn("error", json.dumps(run(*wrong)[1]), wrong)
        self.assertIn("first-job", command("logs", str(team.run_dir)))
        self.assertEqual(run("down")[0], 0)
        eventually(lambda: not processes(team))

    def test_a_household_takes_instructions_one_after_another(self) -> None:
        team = self.up(None, "--scene=FloorPlan6", "--team=2")
        self.done(team.submit("Put the tomato in the fridge"), team.submit("Switch off the light"))
        self.done(team.submit("Put the tomato in the sink"))

    def test_an_impossible_mission_is_blocked_alone_until_an_observation(self) -> None:
        team = self.up("w")
        team.observe("(not (strong r1))", "(not (strong r3))")
        missions = [team.submit(goal=f"(tote-at tote{n} bay1)") for n in (1, 4, 2)]
        self.done(missions[0], missions[2])
        self.reaches(missions[1], "blocked")
        team.observe("(strong r2)")
        self.done(missions[1])
        self.assertIn("r2", team.mission(missions[1].id).robots)

    def test_robots_leave_die_and_return(self) -> None:
        team = self.up("w")
        team.leave("r1")
        team.leave("r3")
        heavy = team.submit(goal="(tote-at tote4 bay1)")
        self.reaches(heavy, "blocked")
        team.join("r3")
        self.done(heavy)
        kill(eventually(lambda: team.status().robots[2].pid))
        self.done(team.submit(goal="(tote-at tote4 bay2)"))

    def test_a_mission_that_only_a_lost_robot_can_do_goes_on_when_it_returns(self) -> None:
        team = self.up(None, "--scene=FloorPlan6", "--team=robot1,robot17", "--step-ms=300")
        mission = team.submit("Slice the lettuce")
        # Simulated steps cannot be held, so a test that is late finds the mission over.
        eventually(lambda: "Lettuce" in json.dumps(run("status")[1]["robots"]) or team.mission(mission.id).outcome)
        kill(eventually(lambda: team.status().robots[0].pid))
        self.done(mission)

    def test_accepted_missions_outlive_every_process(self) -> None:
        team = self.up("w", "--step-ms=20")
        missions = [team.submit(goal=f"(tote-at tote{n % 4 + 1} bay{n + 1})") for n in range(12)]
        crash_and_resume(team)
        team.down()
        Team.up(run_dir=team.run_dir)
        self.done(*missions)

    def test_the_socket_is_private_and_bad_clients_harm_nobody(self) -> None:
        team = self.up("w")
        path = os.path.relpath(team.run_dir / "control.sock")
        self.assertEqual(os.stat(path).st_mode & 0o777, 0o600)
        with contextlib.ExitStack() as stack:

            def connect() -> socket.socket:
                client = stack.enter_context(socket.socket(socket.AF_UNIX))
                client.connect(path)
                client.settimeout(HANG)
                return client

            # It never reads its answers.
            connect().sendall(b'{"type":"status"}\n' * 3000)
            client = connect()
            answers = stack.enter_context(client.makefile())
            for line, word in [
                (b"{", "malformed"),
                (b"\xff", "malformed"),
                (b"x" * 200_000, "at most"),
                (b'{"version":2,"type":"status"}', "version 1"),
                (b'{"type":"submit"}', "either"),
                (b'\xef\xbb\xbf{"type":"status"}\r', '"robots"'),
            ]:
                client.sendall(line + b"\n")
                self.assertIn(word, answers.readline())
            self.done(team.submit(goal="(tote-at tote1 bay1)"))
            self.assertIn(b'"limit"', [connect() for _ in range(257)][-1].recv(1000))

    def test_a_long_queue_is_listed_whole(self) -> None:
        team = self.up("w", "--step-ms=60000")
        missions = [team.submit(goal="(tote-at tote1 bay1)") for _ in range(1001)]
        self.assertEqual({it.id for it in team.status().missions}, {it.id for it in missions})

    def test_a_crashed_executor_recovers_from_its_ledger(self) -> None:
        Path("robot.py").write_text(
            "import os, lamma\n"
            "print('stray', end='', flush=True)\n"
            "robot = lamma.Executor()\n"
            "robot.action('drive')(robot.action('unload')(print))\n"
            "robot.action('load')(lambda step, *_: (os.system('echo once >> loads'), os._exit(1)))\n"
            "robot.recover(lambda step: True)\n"
            "robot.run()\n"
        )
        self.done(self.up("w", f"--executor={sys.executable} robot.py").submit(goal="(tote-at tote1 bay8)"))
        self.assertEqual(Path("loads").read_text(), "once\n")


@isolated
class FullDisk(Warehouse):
    def test_new_missions_are_refused_and_accepted_ones_finish(self) -> None:
        os.mkdir("disk")
        subprocess.check_call(["mount", "-t", "tmpfs", "-o", "size=40m", "tmpfs", "disk"])
        self.addCleanup(subprocess.check_call, ["umount", "--lazy", "disk"])
        Path("robot.py").write_text(
            "import os, time, lamma\n"
            "while not os.path.exists('filled'): time.sleep(0.01)\n"
            "robot = lamma.Executor()\n"
            "for action in 'drive', 'load', 'unload': robot.action(action)(lambda *_: None)\n"
            "robot.run()\n"
        )
        team = self.up("w", "--run-dir=disk/team", f"--executor={sys.executable} robot.py")
        missions = [team.submit(goal=f"(tote-at tote1 bay{n})") for n in (1, 16, 4)]
        team.submit(goal="(tote-at tote2 bay3)", id="round", every=0.1, after=0.5)
        with self.assertRaises(OSError):
            Path("disk/filler").write_bytes(bytes(40 << 20))
        with self.assertRaisesRegex(LammaError, "not accepted"):
            team.submit(goal="(tote-at tote2 bay1)")
        kill(*(pid for pid, role in processes(team).items() if role == "coordinator"))
        # Only now do the executors create their ledgers.
        Path("filled").touch()
        self.done(*missions)
        eventually(lambda: "the disk is full" in (team.mission("round").reason or ""))
        eventually(lambda: all(m.outcome or m.id == "round" for m in team.status().missions))
        count = len(team.status().missions)
        time.sleep(0.3)
        self.assertEqual(len(team.status().missions), count)
        os.remove("disk/filler")
        eventually(lambda: len(team.status().missions) > count)
        team.cancel("round")
        self.done(team.submit(goal="(tote-at tote2 bay1)"))


class MidStep(Warehouse):
    """Each test begins while a robot is loading tote1 for bay1, which lasts until it is released."""

    def setUp(self) -> None:
        super().setUp()
        self.steps: list[Step] = []
        self.release = threading.Event()
        self.unknown = False
        executor = Executor()
        for action in ("drive", "load", "unload"):
            executor.action(action)(self.perform)
        self.team = self.up("w", self.serve(executor))
        self.addCleanup(self.release.set)
        self.first = self.team.submit(goal="(tote-at tote1 bay1)")
        self.held = eventually(lambda: self.started("load"))[0]

    def perform(self, step: Step, *args: str) -> bool:
        self.steps.append(step)
        if (step.action, args[0]) == ("load", "tote1"):
            self.release.wait(2 * HANG)
            if self.unknown:
                raise Unknown("the gripper does not answer")
        return not step.stop.is_set() and args != ("bay2", "bay3")

    def started(self, action: str) -> list[Step]:
        return [step for step in self.steps if step.action == action]

    def finish(self, *others: Mission) -> list[str]:
        """Release the step, and return the bays in which tote1 was put down."""
        self.release.set()
        self.done(self.first, *others)
        return [step.args[1] for step in self.started("unload") if step.args[0] == "tote1"]

    def test_another_mission_is_done_meanwhile_and_a_contradicting_one_queues(self) -> None:
        rival = self.team.submit(goal="(tote-at tote1 bay5)")
        self.done(self.team.submit(goal="(tote-at tote2 bay6)"))
        self.assertEqual(self.team.mission(rival.id).state, "queued")
        self.assertEqual(self.finish(rival), ["bay1", "bay5"])

    def test_an_urgent_mission_preempts_between_steps(self) -> None:
        urgent = self.team.submit(goal="(tote-at tote1 bay16)", priority=1)
        self.reaches(urgent, "running")
        self.assertEqual(self.finish(urgent), ["bay16", "bay1"])
        self.assertFalse(self.held.stop.is_set())

    def test_cancelling_asks_the_step_to_stop_and_waits_for_it(self) -> None:
        self.team.cancel(self.first.id)
        self.assertTrue(self.held.stop.wait(HANG))
        self.assertEqual(self.team.mission(self.first.id).state, "cancelling")
        self.release.set()
        self.assertEqual(self.first.wait(HANG).state, "cancelled")
        self.assertIs(self.steps[-1], self.held)

    def test_a_step_is_not_repeated_after_every_process_was_killed(self) -> None:
        crash_and_resume(self.team)
        self.assertEqual(self.finish(), ["bay1"])
        self.assertEqual(self.started("load"), [self.held])

    def test_a_step_in_doubt_blocks_its_mission_alone_until_it_is_resolved(self) -> None:
        self.unknown = True
        self.release.set()
        self.reaches(self.first, "blocked")
        self.done(self.team.submit(goal="(tote-at tote2 bay6)"))
        self.assertIn(self.held.id, command("status"))
        command("resolve", self.held.id, "done")
        self.assertEqual(self.finish(), ["bay1"])

    def test_an_action_that_keeps_failing_is_planned_around(self) -> None:
        self.done(self.team.submit(goal="(tote-at tote2 bay3)"))
        self.assertIn(["bay2", "bay3"], [step.args for step in self.steps])

    def test_only_an_observation_that_breaks_the_plan_causes_replanning(self) -> None:
        def epochs() -> int:
            return (self.team.run_dir / "record.jsonl").read_text().count('"kind":"epoch"')

        # A step that is overdue opens an epoch of its own.
        eventually(lambda: "overdue" in (self.team.mission(self.first.id).reason or ""))
        # The simulator records an epoch after it has opened it, and before it takes the next request.
        self.assertRaisesRegex(LammaError, "no attempt", self.team.resolve, "none", True)
        before = epochs()
        self.team.observe("(heavy tote3)")
        self.team.observe("(not (heavy tote3))")
        self.assertEqual(epochs(), before)
        self.team.observe(*(f"(not (next {bay} bay1))" for bay in ("bay2", "bay5")), "(next bay16 bay1)")
        self.assertEqual(self.finish(), ["bay1"])
        self.assertEqual(self.started("drive")[-1].args, ["bay16", "bay1"])
