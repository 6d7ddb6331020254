"""A standing team over a long life: stored state, a world that changes, failures, batteries and time."""

import itertools
import json
import os
import pty
import shutil
import subprocess
import sys
import threading
import time
from pathlib import Path

from floor import Floor, Layout
from lamma import Failed, LammaError, Mission, Robot, Step
from lamma._team import command
from support import (
    HANG,
    PACKAGE,
    InFolder,
    crash_and_resume,
    eventually,
    kill,
    lamma,
    processes,
)
from yard import Yard, box_facts, cart_facts, edit


class InYard(InFolder):
    def build(self, carts: dict[str, str], boxes: dict[str, str], settings: str = "") -> None:
        self.yard = Yard(carts, boxes)
        self.yard.write(settings=settings)
        self.addCleanup(lambda: self.assertEqual(self.yard.illegal, []))

    def start(self) -> None:
        self.team = self.up("world", "--run-dir=run", self.serve(self.yard.executor))

    def hold(self, robot: str, action: str) -> threading.Event:
        """Such steps last until the event is set."""
        release = threading.Event()
        self.addCleanup(release.set)
        self.yard.before = lambda step: (step.robot, step.action) != (robot, action) or release.wait(HANG)
        return release

    def done(self, *missions: Mission) -> None:
        for mission in missions:
            ended = mission.wait(HANG)
            self.assertEqual(ended.state, "done", ended)

    def deliver(self, box: str, place: str) -> None:
        self.done(self.team.submit(goal=f"(stored {place} {box})"))
        self.assertEqual(self.yard.boxes[box], place)

    def reason(self, mission: Mission) -> str:
        return self.team.mission(mission.id).reason or ""

    def robot(self, name: str) -> Robot:
        return next(robot for robot in self.team.status().robots if robot.name == name)


class StoredState(InYard):
    def setUp(self) -> None:
        super().setUp()
        self.build({"r1": "p0"}, {"b1": "p0", "b2": "p3"})

    def stopped(self) -> None:
        self.start()
        self.deliver("b1", "p1")
        self.team.down()

    def test_a_journal_that_has_lost_records_is_refused_until_it_is_repaired(self) -> None:
        self.stopped()
        for role in "coordinator", "simulator":
            journal = Path(f"run/journal/{role}.jsonl")
            whole = journal.read_bytes()
            records = whole.splitlines(keepends=True)
            # The simulator loses its last step whole. Of half a step, the robot would be in doubt.
            granted = [n for n, record in enumerate(records) if b'"granted"' in record]
            shorter = b"".join(records[: granted[-1] if role == "simulator" else -2])
            for left in None, b"", whole[:-1], whole[:90] + b"?" + whole[91:], shorter:
                journal.unlink() if left is None else journal.write_bytes(left)
                up = lamma("up", "--run-dir=run")
                self.assertEqual(up.returncode, 20, (role, left))
                self.assertRegex(up.stderr, f"{role}.jsonl: .*--repair")
            journal.write_bytes(whole if role == "coordinator" else shorter)
        self.assertIn("off duty", lamma("up", "--run-dir=run", "--repair").stderr)
        self.assertEqual(self.robot("r1").state, "off_duty")
        self.assertEqual(self.team.submit(goal="(stored p1 b1)").wait(HANG).state, "blocked")

    def test_a_damaged_last_append_is_cut(self) -> None:
        self.stopped()
        with Path("run/journal/simulator.jsonl").open("ab") as journal:
            journal.write(bytes(40) + b"\n")
        self.assertIn("damaged last line was removed", lamma("up", "--run-dir=run").stderr)
        self.deliver("b1", "p0")

    def test_files_that_hold_no_state_are_made_again_and_a_lost_archive_is_said(self) -> None:
        self.stopped()
        for name in "logs", "robots", "missions":
            shutil.rmtree(Path("run", name))
        Path("run/record.jsonl").write_text("")
        self.assertIn("missions is missing", lamma("up", "--run-dir=run").stderr)
        self.deliver("b1", "p0")
        self.assertIn("lower", command("logs", "run"))

    def test_the_same_command_names_the_stopped_team_and_asks_on_a_terminal(self) -> None:
        first = self.up("world")
        first.leave("r1")
        first.submit(goal="(stored p1 b1)", id="left-open")
        first.down()
        keyboard, terminal = pty.openpty()
        os.write(keyboard, b"\n")
        line = [os.environ["LAMMA"], "up", "--world=world", "--format=json"]
        answer = subprocess.check_output(line, stdin=terminal, stderr=terminal, timeout=HANG)
        self.assertTrue(json.loads(answer)["resumed"])
        first.down()
        again = lamma("up", "--world=world")
        self.addCleanup(lamma, "down")
        self.assertIn(f"left-open); to resume it, run `lamma up --run-dir {first.run_dir}`", again.stderr)
        self.assertFalse(first.is_up())

    def test_a_copy_of_the_site_uses_its_own_files(self) -> None:
        self.yard.write("site/world")
        os.chdir("site")
        original = self.up("world", "--run-dir=run")
        self.done(original.submit(goal="(stored p1 b1)", id="first"))
        original.down()
        files = {path: path.read_bytes() for path in Path.cwd().rglob("*") if path.is_file()}
        shutil.copytree(".", "../copy", symlinks=True)
        os.chdir("../copy")
        edit("world/problem.pddl", "b2 - box", "b2 b3 - box")
        copy = self.up(None)
        self.assertEqual(copy.run_dir, Path("run").resolve())
        copy.observe(*box_facts("b3", "p2"))
        self.done(copy.mission("first"), copy.submit(goal="(stored p0 b3)"))
        self.assertEqual({path: path.read_bytes() for path in files}, files)

    def test_a_team_that_15a6256_stored_in_mid_step_resumes_in_another_place(self) -> None:
        shutil.copytree(PACKAGE / "tests/stored", "site")
        os.chdir("site")
        os.mkdir("run/logs")
        self.yard = Yard({"r1": "p1", "r2": "p4"}, {"b1": "r1", "b2": "p4"})
        self.yard.executor.recover(lambda _: False)
        self.serve(self.yard.executor)
        self.team = self.up(None, "--run-dir=run")
        self.done(*(self.team.mission(name) for name in ("finished", "running", "queued")))
        self.assertEqual(self.yard.boxes, {"b1": "p0", "b2": "p4"})


class ChangingWorld(InYard):
    def setUp(self) -> None:
        super().setUp()
        self.build({"r1": "p0"}, {"b1": "p0"})
        self.start()

    def test_objects_come_and_go_and_leave_nothing_behind(self) -> None:
        for number in range(3):
            box = f"item{number}"
            self.yard.boxes[box] = "p1"
            command("add", box, "box", *box_facts(box, "p1"))
            if number == 1:
                crash_and_resume(self.team)
            self.done(self.team.submit(f"Bring {box} to p0"))
            self.assertEqual(self.yard.boxes[box], "p0")
            command("remove", box)
        self.team.remove("b1")
        for number in range(250):
            self.team.add(f"brief{number}", "box", f"(released brief{number})")
            self.team.remove(f"brief{number}")
        snapshot = Path("run/journal/simulator.jsonl").read_text().splitlines()[1]
        self.assertIn('{"whole":', snapshot)
        self.assertNotIn("item", snapshot)
        crash_and_resume(self.team)
        self.assertRaisesRegex(LammaError, "b1", self.team.submit, goal="(stored p1 b1)")
        self.team.add("b1", "box", *box_facts("b1", "p0"))
        self.deliver("b1", "p1")

    def test_what_is_wrong_or_needed_is_refused(self) -> None:
        self.team.add("b1", "box", "(stored p0 b1)")
        for word, *args in [
            ("exists", "b1", "box", "(stored p1 b1)"),
            ("did you mean `box`", "b2", "boxx"),
            ("not a valid name", "../b2", "cart"),
            ("process", "simulator", "cart"),
            ("not of type", "b2", "box", "(at b2 p1)"),
        ]:
            self.assertRaisesRegex(LammaError, word, self.team.add, *args)
        self.assertRaisesRegex(LammaError, "no object", self.team.remove, "b2")
        release = self.hold("r1", "lift")
        mission = self.team.submit(goal="(stored p2 b1)")
        eventually(lambda: self.yard.started("lift"))
        for needed in "b1", "p1", "r1":
            self.assertRaisesRegex(LammaError, "cannot be removed", self.team.remove, needed)
        release.set()
        self.done(mission)

    def test_a_robot_is_added_and_removed_while_another_is_in_mid_step(self) -> None:
        release = self.hold("r1", "lift")
        slow = self.team.submit(goal="(stored p1 b1)")
        eventually(lambda: self.yard.started("lift"))
        self.yard.boxes["b2"] = "p3"
        self.team.add("b2", "box", *box_facts("b2", "p3"))
        for place in "p4", "p3":
            self.yard.carts["r2"] = "p3"
            self.team.add("r2", "cart", *cart_facts("r2", "p3"))
            self.deliver("b2", place)
            pid = self.robot("r2").pid
            self.team.remove("r2")
            eventually(lambda gone=pid: gone not in processes(self.team))  # type: ignore[misc]
        self.assertEqual([robot.name for robot in self.team.status().robots], ["r1"])
        self.team.add("r2", "cart", *cart_facts("r2", "p3"))
        release.set()
        self.done(slow)
        self.team.leave("r1")
        crash_and_resume(self.team)
        self.deliver("b2", "p2")

    def test_edits_between_down_and_up_are_applied_or_refused_with_their_line(self) -> None:
        self.deliver("b1", "p1")
        problem = "world/problem.pddl"
        edit(problem, "(stored p0 b1)", "(stored p4 b1)")
        kill(*(pid for pid, role in processes(self.team).items() if role == "simulator"))
        self.team.down()
        line = Path(problem).read_text().splitlines().index("(stored p4 b1)") + 1
        refused = lamma("up", "--run-dir=run")
        self.assertEqual(refused.returncode, 20)
        self.assertIn(f"problem.pddl:{line}: ", refused.stderr)
        edit(problem, "(stored p4 b1)", " ".join(["(stored p0 b1)", *box_facts("b2", "p1"), *cart_facts("a1", "p1")]))
        edit(problem, "r1 - cart", "a1 r1 - cart b2 - box")
        edit(problem, "(road p0 p1) (road p1 p0)", "")
        edit("world/domain.pddl", "(= ?duration 1)", "(= ?duration 1.5)")
        self.yard.boxes["b2"] = self.yard.carts["a1"] = "p1"
        self.assertIn("edits", lamma("up", "--run-dir=run").stderr)
        self.team.leave("r1")
        self.deliver("b2", "p0")
        self.assertEqual(self.yard.started("p1 p0"), [])
        self.deliver("b1", "p2")


class NobodyWaits(InYard):
    def test_a_hanging_step_and_a_leaving_robot_hold_up_no_other_mission(self) -> None:
        self.build({"r1": "p0", "r2": "p3"}, {"b1": "p0", "b2": "p0", "b3": "p0"})
        self.start()
        release = self.hold("r1", "move")
        slow = self.team.submit(goal="(stored p1 b1)")
        eventually(lambda: self.yard.started("r1 move"))
        # The same place is no conflict, although it is the first argument.
        self.deliver("b2", "p1")
        self.team.leave("r1")
        self.deliver("b3", "p5")
        rival = self.team.submit(goal="(stored p2 b1)")
        eventually(lambda: f"waits for {slow.id}" in self.reason(rival))
        release.set()
        self.done(slow, rival)
        self.assertEqual(self.robot("r1").state, "off_duty")

    def test_a_mission_goes_to_the_robot_that_ends_nearby_until_that_hangs(self) -> None:
        self.build({"r1": "p0", "r2": "p4"}, {"b1": "p0", "b2": "p1"})
        self.start()
        release = threading.Event()
        self.addCleanup(release.set)
        self.yard.before = lambda step: release.wait(HANG if (step.robot, step.action) == ("r1", "lower") else 0.15)
        first = self.team.submit(goal="(stored p1 b1)")
        eventually(lambda: self.yard.started("r1 lower"))
        self.deliver("b2", "p2")
        self.assertTrue(self.yard.started("r2 lift b2"))
        eventually(lambda: "lower r1 b1 p1 is overdue" in self.reason(first))
        release.set()
        self.done(first)

    def test_an_ordered_mission_waits_for_its_own_step_and_nobody_else_does(self) -> None:
        self.build({"r1": "p0", "r2": "p3"}, {"b1": "p0", "b2": "p3", "b3": "p3"})
        self.start()
        release = self.hold("r1", "lower")
        ordered = self.team.submit("Bring b1 to p1, then bring b2 to p4")
        eventually(lambda: self.yard.started("r1 lower"))
        self.deliver("b3", "p2")
        self.assertEqual(self.yard.started("lower b2 p4"), [])
        release.set()
        self.done(ordered)
        self.assertEqual(self.yard.boxes, {"b1": "p1", "b2": "p4", "b3": "p2"})

    def test_a_mission_that_is_hard_to_plan_holds_up_no_other(self) -> None:
        self.build({"r1": "p0", "r2": "p3", "r3": "p4"}, {f"b{number}": "p2" for number in range(12)})
        self.start()
        typo = self.team.submit(goal="(and (stored p0 b1) (stored p1 b1))")
        eventually(lambda: self.team.mission(typo.id).state != "queued")
        self.deliver("b2", "p3")
        self.assertIn(self.team.mission(typo.id).state, ("queued", "blocked"))
        self.assertNotEqual(self.reason(typo), "")


class Failures(InYard):
    def setUp(self) -> None:
        super().setUp()
        self.build({"r1": "p0", "r2": "p3"}, {"b1": "p0"})
        self.start()

    def test_retries_back_off_and_a_failing_robot_loses_its_work(self) -> None:
        rest_is_seen = threading.Event()

        def jam(step: Step) -> None:
            if step.action == "lower" and (len(self.yard.started("lower")) <= 4 or not rest_is_seen.is_set()):
                raise Failed("jammed")

        self.yard.before = jam
        mission = self.team.submit(goal="(stored p1 b1)")
        eventually(lambda: self.robot("r1").state == "resting")
        rest_is_seen.set()
        self.done(mission)
        pauses = [later - earlier for earlier, later in itertools.pairwise(self.yard.started("lower"))]
        self.assertGreaterEqual(pauses[3], 1)

        def fail_but_for_r2(step: Step) -> None:
            if step.robot != "r2":
                raise Failed("the gripper is broken")

        self.yard.before = fail_but_for_r2
        self.deliver("b1", "p2")
        self.assertLessEqual(len(self.yard.started("r1 lift b1 p1")), 3)

    def test_a_cancelled_load_is_shown_and_goes_back(self) -> None:
        release = self.hold("r1", "move")
        mission = self.team.submit(goal="(stored p2 b1)", id="order")
        eventually(lambda: self.yard.started("move"))
        self.team.cancel(mission.id)
        self.assertEqual(self.robot("r1").load, ["b1"])
        release.set()
        self.assertEqual(mission.wait(HANG).state, "cancelled")
        self.done(self.team.mission("order/return"))
        self.assertEqual((self.yard.boxes["b1"], self.robot("r1").load), ("p0", []))


class LateExecutor(InYard):
    def test_a_robot_returns_when_its_executor_starts_at_last(self) -> None:
        self.build({"r1": "p0"}, {"b1": "p0"})
        self.team = self.up("world", f"--executor={sys.executable} robot.py")
        eventually(lambda: "cannot work" in (self.robot("r1").reason or ""))
        mission = self.team.submit(goal="(stored p1 b1)")
        Path("robot.py").write_text(
            "import lamma\n"
            "robot = lamma.Executor()\n"
            "for action in 'move', 'lift', 'lower': robot.action(action)(print)\n"
            "robot.run()\n"
        )
        self.team.join("r1")
        self.done(mission)


class BatteriesAndTime(InYard):
    def test_an_idle_robot_recharges_and_a_stranded_one_is_shown(self) -> None:
        rule = '[idle]\nwhen = "(< (charge ?r) 10)"\ngoal = "(>= (charge ?r) 30)"'
        self.build({"r1": "p1", "r2": "p3"}, {"b1": "p1"}, rule)
        self.start()
        release = self.hold("r1", "move")
        self.team.observe("(= (charge r1) 9)", "(= (charge r2) 5)")
        eventually(lambda: self.robot("r2").state == "stranded")
        self.assertEqual(self.team.status().missions, [])
        release.set()
        eventually(lambda: self.yard.started("r1 refill"))
        self.deliver("b1", "p0")
        self.team.observe("(= (charge r2) 20)")
        eventually(lambda: self.robot("r2").state == "idle")
        self.assertEqual(self.yard.started("r2"), [])

    def test_a_deadline_is_planned_for_and_one_that_will_be_missed_is_said_at_once(self) -> None:
        self.build({"r1": "p0"}, {"b1": "p3", "b2": "p3", "b3": "p0"}, 'time_unit = "100s"')
        self.start()
        release = self.hold("r1", "move")
        others = [self.team.submit(goal=f"(stored p0 {box})") for box in ("b1", "b2")]
        eventually(lambda: self.yard.started("move"))
        due = self.team.submit(goal="(stored p1 b3)", deadline=1000)
        self.assertLess(eventually(lambda: self.team.mission(due.id).expected_ms), 1_000_000)
        release.set()
        self.done(due, *others)
        self.assertLess(self.yard.started("lower b3")[0], self.yard.started("lower b1")[0])
        release = self.hold("r1", "move")
        late = self.team.submit(goal="(stored p4 b3)", deadline=100)
        eventually(lambda: "deadline will be missed" in self.reason(late))
        release.set()
        self.done(late)

    def test_a_spoken_deadline_has_the_only_robot_put_its_load_down(self) -> None:
        self.build({"r1": "p0"}, {"b1": "p0", "b2": "p0"}, 'time_unit = "100s"')
        self.start()
        release = self.hold("r1", "lift")
        first = self.team.submit(goal="(stored p3 b1)")
        eventually(lambda: self.yard.started("lift"))
        due = self.team.submit("Bring b2 to p5 within 12 minutes")
        eventually(lambda: f"waits for {due.id}" in self.reason(first))
        self.assertLess(eventually(lambda: self.team.mission(due.id).expected_ms), 720_000)
        release.set()
        self.done(due, first)
        self.assertLess(self.yard.started("lower b2")[0], self.yard.started("lower b1 p3")[0])

    def test_timed_literals_follow_the_wall_clock_by_the_time_unit(self) -> None:
        self.build({"r1": "p0"}, {"b1": "p0"})
        edit("world/problem.pddl", "(released b1)", "(at 300 (released b1))")
        refused = lamma("up", "--world=world", "--run-dir=other", "--executor=cat")
        self.assertEqual((refused.returncode, "time_unit" in refused.stderr), (20, True))
        edit("world/world.toml", "[phrases]", 'time_unit = "10ms"\n[phrases]')
        began = time.monotonic()
        self.start()
        self.deliver("b1", "p1")
        self.assertGreaterEqual(self.yard.started("lift")[0] - began, 3)


class AmongExclusiveCells(InFolder):
    """The charger is at c0-0."""

    def start(self, robots: dict[str, tuple[str, int]], items: dict[str, str], settings: str = "") -> None:
        self.floor = Floor(Layout(width=5, height=3, full=10))
        for robot, (cell, energy) in robots.items():
            self.floor.put_robot(robot, cell, energy)
        self.floor.items.update(items)
        self.floor.write(settings=settings)
        self.addCleanup(lambda: self.assertEqual((self.floor.illegal, self.floor.stranded), ([], set())))
        self.team = self.up("world", self.serve(self.floor.executor))

    def test_idle_robots_take_turns_at_the_charger_and_a_stranded_one_is_shown(self) -> None:
        rule = '[idle]\nwhen = "(< (energy ?r) 5)"\ngoal = "(>= (energy ?r) 10)"'
        self.start({"a": ("c0-0", 10), "b": ("c1-0", 3), "c": ("c0-2", 4), "d": ("c4-2", 5)}, {}, rule)
        eventually(lambda: min(self.floor.energy.values()) >= 5)
        eventually(lambda: [robot.state for robot in self.team.status().robots] == ["idle"] * 3 + ["stranded"])

    def test_a_mission_that_would_strand_a_robot_is_blocked_and_says_so(self) -> None:
        self.start({"a": ("c0-0", 10), "b": ("c1-0", 10)}, {"far": "c4-2", "near": "c1-1"})
        far, near = (self.team.submit(goal=f"(lies {item} c2-0)") for item in ("far", "near"))
        self.assertEqual(near.wait(HANG).state, "done")
        self.assertIn("too little charge", far.wait(HANG).reason or "")
        self.assertEqual(self.team.mission(far.id).state, "blocked")

    def test_a_mission_beyond_the_battery_does_not_blame_a_robot_that_is_off_duty(self) -> None:
        self.start({"a": ("c0-0", 10), "b": ("c0-2", 10)}, {"far": "c4-2"})
        self.team.leave("b")
        far = self.team.submit(goal="(lies far c2-0)")
        self.assertIn("too little charge", far.wait(HANG).reason or "")

    def test_a_blocked_mission_names_the_stranded_robot_in_its_way(self) -> None:
        self.start({"a": ("c0-0", 10), "b": ("c2-0", 0)}, {"item": "c0-0"})
        eventually(lambda: self.team.status().robots[1].state == "stranded")
        self.assertIn("b at c2-0", self.team.submit(goal="(lies item c2-0)").wait(HANG).reason or "")

    def test_a_mission_waits_for_a_robot_that_is_off_duty_in_its_way(self) -> None:
        self.start({"a": ("c1-1", 10), "b": ("c0-1", 10)}, {"item": "c0-1"})
        self.team.leave("a")
        mission = self.team.submit(goal="(lies item c1-1)")
        reason = mission.wait(HANG).reason or ""
        self.assertIn("a is off duty", reason)
        self.assertNotIn("(lies", reason)
        self.team.join("a")
        eventually(lambda: self.team.mission(mission.id).state == "done")
        self.assertEqual((self.team.mission(mission.id).robots, self.floor.items), (["b"], {"item": "c1-1"}))
