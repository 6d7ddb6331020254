"""What keeps a team true to its real robots: `lamma up` for a team that exists, exceptions, batteries and the clock."""

import json
import shutil
from pathlib import Path

from lamma import Executor, Failed, Step, Team
from support import HANG, PACKAGE, InFolder, eventually, lamma, processes, serve
from yard import Yard, edit

SITE = """chargers = ["dock"]
[places]
dock = [0, 0]
yard = [16, 0]
[kinds]
washer = { skills = ["wash"], range = 100, recharge = 10 }
scout = { skills = ["scan"] }
[robots]
r1 = { kind = "washer", at = "dock" }
r2 = { kind = "scout", at = "dock" }
[jobs]
"wash car1" = { at = "yard", takes = 5, deadline = 100000 }
"""


class Case(InFolder):
    def refused(self, words: str, *args: object) -> None:
        done = lamma(*args)
        if done.returncode == 0:
            self.addCleanup(lamma, "down")
        self.assertEqual(done.returncode, 20, done.stderr)
        self.assertIn(words, done.stderr)

    def achieve(self, team: Team, goal: str) -> None:
        mission = team.submit(goal=goal).wait(HANG)
        self.assertEqual(mission.state, "done", mission.reason)


class Resuming(Case):
    def setUp(self) -> None:
        super().setUp()
        self.yard = Yard({"r1": "p0"}, {"b1": "p0"})
        self.yard.write()
        self.executor = self.serve(self.yard.executor)

    def test_the_same_command_resumes_a_team_with_executors(self) -> None:
        team = self.up("world", self.executor)
        self.achieve(team, "(stored p3 b1)")
        self.assertIn("already up", lamma("up", "--world=world", self.executor).stdout)
        team.down()
        self.assertEqual(self.up("world", self.executor, "--time-limit=60").run_dir, team.run_dir)
        self.achieve(team, "(stored p1 b1)")
        self.assertEqual((self.yard.illegal, self.yard.boxes), ([], {"b1": "p1"}))

    def test_only_a_new_folder_starts_another_team_in_its_world(self) -> None:
        team = self.up("world", self.executor)
        team.down()
        advice = f"lamma up --run-dir {team.run_dir}"
        for options in [], ["--executor=cat"], [self.executor, "--agent-type=cart"]:
            self.refused(advice, "up", "--world=world", *options)
        shutil.move("world", "moved")
        self.refused(advice, "up", "--world=moved", self.executor)
        self.assertNotEqual(self.up("moved", self.executor, "--run-dir=new").run_dir, team.run_dir)

    def test_each_option_is_applied_or_refused(self) -> None:
        team = self.up("world", "--run-dir=run", "--time-limit=60", "--stall-limit=9")
        self.up(None, "--run-dir=run", "--time-limit=60")
        for option in "--time-limit=70", "--repair":
            self.refused("lamma down", "up", "--run-dir=run", option)
        team.down()
        saved = Path("run/run.json").read_text()
        for option in self.executor, "--seed=3", "--bus=inproc", "--time-limit=120", "--reveal", "--assume", "--makespan-limit=1":
            for world in [], ["--world=world"]:
                named = "world" if world and option == "--reveal" else option.split("=")[0]
                self.refused(named, "up", "--run-dir=run", *world, option)
        self.assertEqual(Path("run/run.json").read_text(), saved)

        self.up(None, "--run-dir=run", "--time-limit=70", "--back=2", "--no-tidy")
        expected = json.loads(saved) | {"time_limit_ms": 70_000, "back_ms": 2_000}
        settings = json.loads(Path("run/run.json").read_text())
        self.assertEqual(settings | {"options": None}, expected | {"options": None})
        self.assertEqual(expected["options"].keys() - settings["options"].keys(), {"tidy"})
        self.achieve(team, "(stored p1 b1)")

    def test_options_are_merged_with_the_saved_settings(self) -> None:
        team = self.up("world", "--run-dir=run", "--effort=quick", "--time-limit=600", "--lm-timeout=100")
        team.down()
        self.refused("--lm-timeout 100", "up", "--run-dir=run", "--time-limit=50")
        Path("words.toml").write_text("")
        self.up(None, "--run-dir=run", "--effort=normal", "--lm-timeout=200", "--lexicon=words.toml")
        settings = json.loads(Path("run/run.json").read_text())
        self.assertEqual(settings["options"].get("effort", "normal"), "normal")
        self.assertEqual(settings["lm"]["lexicon"], str(Path("words.toml").resolve()))

    def test_a_team_with_executors_is_not_resumed_with_timed_literals_and_no_time_unit(self) -> None:
        self.up("world", "--run-dir=run", self.executor).down()
        edit("world/problem.pddl", "(released b1)", "(at 3 (released b1))")
        self.refused("time_unit", "up", "--run-dir=run")
        edit("world/world.toml", "[phrases]", 'time_unit = "10ms"\n[phrases]')
        self.achieve(self.up(None, "--run-dir=run"), "(stored p1 b1)")


class Clock(Case):
    def test_executors_are_refused_timed_literals_without_a_time_unit(self) -> None:
        world = f"--world={PACKAGE.parents[1] / 'domains/patterns/deadline'}"
        for command in "run", "up", "prepare":
            self.refused("time_unit", command, world, "--executor=cat", f"--run-dir={command}")
        self.assertEqual(lamma("solve", world, "--executor=cat", "--no-improve").returncode, 0)


class OnSite(Case):
    """Its world has a timed literal, and a time unit that the site file does not state."""

    def setUp(self) -> None:
        super().setUp()
        Path("site.toml").write_text(SITE)
        lamma("new", "--world=world", "--site=site.toml").check_returncode()
        self.steps: list[str] = []
        self.errors: dict[str, Exception] = {}
        executor = Executor()
        for action in "drive", "wash", "recharge":
            executor.action(action)(self.perform)
        self.executor = f"--executor={serve(executor)}"

    def perform(self, step: Step, *_: str) -> None:
        self.steps.append(step.action)
        if error := self.errors.get(step.action):
            raise error

    def test_an_unexpected_exception_leaves_the_step_in_doubt(self) -> None:
        self.errors["wash"] = TimeoutError("the valve has not replied")
        team = self.up("world", self.executor)
        mission = team.submit(goal="(washed car1)")
        (robot,) = eventually(lambda: [it for it in team.status().robots if it.state == "in_doubt"])
        self.assertIn("the valve has not replied", robot.reason or "")
        team.resolve(robot.attempt or "", True)
        self.assertEqual((mission.wait(HANG).state, self.steps), ("done", ["drive", "wash"]))

    def wait_for_the_charger(self, *options: str) -> None:
        self.errors["recharge"] = Failed("no current")
        team = self.up("world", self.executor, *options)
        team.observe("(= (charge r1) 25)")
        team.submit(goal="(washed car1)", id="wash")
        eventually(lambda: len(self.steps) >= 5)
        self.assertEqual(set(self.steps), {"recharge"})
        self.errors.clear()
        team.join("r1")
        eventually(lambda: team.mission("wash").state == "done")
        self.assertEqual((team.status().robots[0].charge, team.status().alarms), (84, []))

    def test_a_robot_of_a_mixed_team_stays_on_a_dead_charger(self) -> None:
        self.wait_for_the_charger()

    def test_a_robot_stays_on_a_dead_charger_in_rounds(self) -> None:
        self.wait_for_the_charger("--allocator=lm")

    def test_the_coordinator_declines_huge_pages_and_leaves_them_to_other_programs(self) -> None:
        if not Path("/sys/kernel/mm/transparent_hugepage").exists():
            self.skipTest("needs transparent huge pages")
        (pid,) = [pid for pid, role in processes(self.up("world")).items() if role == "coordinator"]
        declined_kib = size_kib = 0
        for name, *values in map(str.split, Path(f"/proc/{pid}/smaps").read_text().splitlines()):
            size_kib = int(values[0]) if name == "Size:" else size_kib
            # Threads' stacks decline them too.
            declined_kib += size_kib if name == "VmFlags:" and "nh" in values and size_kib > 64 << 10 else 0
        self.assertGreater(declined_kib, 0)
        own, its = ([line for line in Path(f"/proc/{of}/status").read_text().splitlines() if "THP" in line] for of in ("self", pid))
        self.assertEqual(its, own)
