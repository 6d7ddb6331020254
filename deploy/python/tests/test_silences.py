"""Outages in logical time, and faults at steps, with real processes. LAMMA_SEEDS=0..20 tries more seeds."""

import json
import os
import random
import re
import tempfile
from pathlib import Path

import lamma as package
from studies import Experimenting, rows, write
from support import lamma
from test_continuity import EVENING, GATE, ends, write_field
from visits import QUICK, SEEDS, Run, allocator

FEW_SEEDS = SEEDS if "LAMMA_SEEDS" in os.environ else range(1)
# The inspectors have nothing to do with the others.
SITE = """
[places]
store = [0, 0]
bay1 = [20, 0]
bay2 = [20, 15]
bench = [0, 10]
[kinds]
lifter = { skills = ["lift"], payload = 50 }
fitter = { speed = 2, skills = ["weld", "polish", "test"] }
inspector = { speed = 3, flies = true, skills = ["inspect"] }
[robots]
ox = { kind = "lifter", at = "store" }
ada = { kind = "fitter", at = "store" }
bo = { kind = "fitter", at = "bay2" }
cow = { kind = "lifter", at = "bay1" }
far1 = { kind = "inspector", at = "bench" }
far2 = { kind = "inspector", at = "store" }
[tools]
buffer = { at = "store", takes = 4 }
[work]
install = { takes = 12, crew = ["lift", "weld"] }
polish = { takes = 9, tool = "buffer", after = "install" }
test = { takes = 7, stations = ["bench"] }
inspect = { takes = 11 }
[jobs]
"polish beam1" = { at = "bay1" }
"install beam2" = { at = "bay2" }
"test sample1" = { after = "install beam1" }
"inspect roof1" = { at = "bay1" }
"inspect roof2" = { at = "bay2" }
"inspect roof3" = { at = "bench" }
"inspect roof4" = { at = "store" }
"""


class AnyRun(Run):
    """A run whose task is given by any options."""

    def __init__(self, *options):
        self.folder = Path(tempfile.mkdtemp(dir="."))
        done = lamma("run", "--format=json", "--run-dir", self.folder, *QUICK, *options)
        assert done.returncode == 0, f"{options}: {done.stdout[:2000]}{done.stderr}"
        self.result = json.loads(done.stdout)
        self.log = [json.loads(line) for line in (self.folder / "record.jsonl").read_text().splitlines()]
        told = sorted((it["robot"], round(it["start"], 4), round(it["start"] + it.get("duration", 1), 4)) for it in self.result["plan"]["actions"])
        logged = sorted((it["robot"], round(it["start"], 4), round(it["end"], 4)) for it in self.of("applied"))
        assert told == logged, f"{options}: the result's steps are not those of the event log"
        self.makespan = self.result["plan"]["makespan"]

    def begun(self, before):
        steps = self.of("applied") + self.of("aborted")
        return sorted((it["start"], it["robot"], it["action"], it["args"]) for it in steps if it["start"] < before)


class Properties:
    """What holds in every world. Each has the robots `ROBOTS`, and others whose work is unconnected with theirs."""

    ROBOTS = ()

    def run_with(self, *faults, delay=0, bus="inproc"):
        return AnyRun(*self.task, f"--bus={bus}", f"--detection-delay={delay}", *(f"--fault={it}" for it in faults))

    def cases(self):
        clean = self.run_with("pause coordinator at time 0 for 0")
        return [(clean, random.Random(seed)) for seed in FEW_SEEDS]

    def outages(self, clean, draw):
        """One of each kind, and a detection delay between their lengths."""
        span = max(it["end"] for it in clean.of("applied") if it["robot"] in self.ROBOTS)
        lengths = draw.sample([0.1, 0.2, 0.4], 3)
        kinds = [("pause", "for"), ("cut", "for"), ("kill", "back")]
        outages = [
            (f"{kind} {draw.choice(self.ROBOTS)} at time {{}} {word} {{}}", round(draw.uniform(0.05, 0.6) * span, 1), round(length * span, 1))
            for (kind, word), length in zip(kinds, lengths, strict=True)
        ]
        return outages, round(0.15 * span, 1)

    def test_a_fault_at_a_step_equals_one_at_that_time(self):
        for clean, draw in self.cases():
            steps = [it for it in clean.of("applied") if it["robot"] in self.ROBOTS]
            step = draw.choice(steps[: len(steps) // 2 + 1])
            robot, delay = step["robot"], draw.choice([0, 1])
            for moment, time in [("before", step["start"]), ("after", step["end"])]:
                at_step, at_time = (
                    self.run_with(f"pause {robot} {when} for 7", delay=delay) for when in (f"{moment} {step['step']}", f"at time {time}")
                )
                self.assertEqual(at_step.steps(), at_time.steps(), (step, moment))
            victim = self.ROBOTS[0]
            start = next(it["start"] for it in clean.of("applied") if (it["robot"], it["step"]) == (victim, 1))
            self.assertEqual(self.run_with(f"kill {victim} before 1").steps(), self.run_with(f"kill {victim} at time {start}").steps())

    def test_lengthening_an_outage_changes_nothing_before_its_former_end(self):
        for clean, draw in self.cases():
            outages, delay = self.outages(clean, draw)
            outages.append(("pause coordinator at time {} for {}", round(outages[0][1] / 2, 1), 2 * delay))
            run = self.run_with(*(form.format(*times) for form, *times in outages), delay=delay)
            for which in draw.sample(range(4), 2):
                longer = [form.format(start, length + 9 * (at == which)) for at, (form, start, length) in enumerate(outages)]
                end = sum(outages[which][1:]) - 1e-6
                self.assertEqual(self.run_with(*longer, delay=delay).begun(end), run.begun(end), longer)

    def test_an_outage_changes_no_step_of_an_unconnected_robot(self):
        for clean, draw in self.cases():
            outages, delay = self.outages(clean, draw)
            run = self.run_with(*(form.format(*times) for form, *times in outages), delay=delay)
            self.assertTrue(run.of("detected"))
            # A repair drops the separations that a step does not need.
            others = [sorted((round(step[0], 1), *step[1:]) for step in it.steps() if step[1] not in self.ROBOTS) for it in (run, clean)]
            self.assertTrue(others[0])
            self.assertEqual(*others, outages)

    def test_neither_the_bus_nor_a_restart_changes_a_step(self):
        for clean, draw in self.cases():
            outages, delay = self.outages(clean, draw)
            faults = [form.format(*times) for form, *times in outages]
            faults += [f"kill coordinator at time {outages[0][1]} back {2 * delay}", f"cut each at rate {0.2 / delay:.3f} for {delay / 2}"]
            step = draw.randrange(1, len(clean.of("applied")))
            first = self.run_with(*faults, delay=delay)
            for bus, more in [("iceoryx2", []), ("zenoh", []), ("iceoryx2", [f"kill simulator after {step}"])]:
                run = self.run_with(*faults, *more, delay=delay, bus=bus)
                self.assertEqual(run.steps(), first.steps(), (faults, bus, more))
                self.assertNotIn("member-lost", [it["code"] for it in run.result["deviations"]])


class InTraffic(Properties, Experimenting):
    ROBOTS = ("r1", "r2", "r3")

    def setUp(self):
        super().setUp()
        self.ok("new", "--world=w", "--example=traffic", "--robots=3", "--goals=4")
        # A second floor, like the first.
        head, objects, init, goal = re.split(r"\(:objects|\)\s*\(:init|\)\s*(?:;.*\s*)?\(:goal \(and", Path("w/problem.pddl").read_text())
        objects, init, goal = (it + " " + re.sub(r"\b(r\d|tote\d|c\d+-\d+)\b", r"far-\1", it) for it in (objects, init, goal.strip()[:-3]))
        write("w/problem.pddl", f"{head}(:objects {objects}) (:init {init}) (:goal (and {goal})))")
        write("w/world.toml", 'on_lost = "clear-away"')
        self.task = ["--world=w"]


class InTheHousehold(Properties, Experimenting):
    ROBOTS = ("ada", "bo")

    def setUp(self):
        super().setUp()
        goal = "(and (in Tomato_1 Fridge_1) (in Lettuce_1 Fridge_1) (in Apple_1 Fridge_1) (not (toggled LightSwitch_1)))"
        robots = [f"--robot={name}:GoTo+Pickup+Put+Open+Close:5" for name in self.ROBOTS]
        self.task = ["--scene=FloorPlan6", "--travel", f"--goal={goal}", *robots, "--robot=lamp:GoTo+SwitchOff:0"]

    def test_a_holder_is_killed_on_the_clock(self):
        run = self.run_with("kill holder of Tomato_1")
        pickup = next(it for it in run.of("applied") if it["action"] == "PickupObject" and it["args"][0] == "Tomato_1")
        self.assertEqual([it["robot"] for it in run.of("lost")], [pickup["robot"]])
        self.assertEqual(run.steps(), self.run_with(f"kill {pickup['robot']} at time {pickup['end']}").steps())


class OnAMixedSite(Properties, Experimenting):
    ROBOTS = ("ox", "ada", "bo", "cow")

    def setUp(self):
        super().setUp()
        write("site.toml", SITE)
        self.ok("new", "--world=w", "--site=site.toml")
        self.task = ["--world=w"]

    def test_a_crew_stands_still_with_each_of_its_robots(self):
        crew = next(it for it in self.run_with().of("applied") if "install" in it["action"])
        partner = next(it for it in crew["args"] if it in self.ROBOTS)
        for time, start, end in [(crew["start"] + 1, crew["start"], crew["end"] + 5), (crew["start"], crew["start"] + 5, crew["end"] + 5)]:
            run = self.run_with(f"pause {partner} at time {time} for 5", delay=5)
            step = next(it for it in run.of("applied") if (it["action"], it["args"]) == (crew["action"], crew["args"]))
            self.assertEqual((round(step["start"], 3), round(step["end"], 3)), (round(start, 3), round(end, 3)))


class Costs(Experimenting):
    def finish(self, *options, **more):
        run = Run("w", "--bus=inproc", *options, **more)
        return {job: round(end, 1) for job, end in ends(run).items()}, run

    def test_what_an_outage_costs_a_lone_robot(self):
        """It drives for 10, and works for 5."""
        write_field({"a b": 10}, {"r1": "a"}, {"j": ("b", 5)})
        for fault, delay, end in [
            ("pause r1 at time 4 for 8", 8, 23),
            ("kill r1 at time 4 back 8", 8, 23),
            ("cut r1 at time 4 for 8", 8, 17),
            ("cut r1 at time 4 for 3.5", 8, 15),
            # The drive is aborted, and begins again at the return.
            ("pause r1 at time 4 for 8", 7.9, 27),
            ("cut r1 at time 4 for 8", 0, 27),
            # It has arrived by the time that it is lost.
            ("cut r1 at time 4 for 8", 7, 17),
            ("pause r1 during 1 for 2", 2, 17),
            ("pause coordinator at time 4 for 100", 0, 15),
            ("kill coordinator at time 0 back 100", 0, 115),
        ]:
            with self.subTest(fault=fault, delay=delay):
                found, run = self.finish(f"--fault={fault}", f"--detection-delay={delay}", "--return-limit=0.001")
                self.assertEqual((found, run.result["deviations"]), ({"j": end}, []))
                self.assertEqual((run.result["measures"]["travel"], run.result["measures"]["robots_lost"]), (10, 0))
        touching = ["--fault=pause r1 at time 4 for 4", "--fault=cut r1 at time 8 for 4", "--detection-delay=7"]
        self.assertEqual([it["time"] for it in self.finish(*touching)[1].of("detected")], [11])
        self.assertIn("no robot is left", self.finish("--fault=pause r1 at time 4", code=10)[1].result["reason"])

    def test_a_death_is_noticed_after_the_delay(self):
        write_field({"a b": 10, "b c": 20}, {"r1": "a", "r2": "c"}, {"j": ("b", 5)})
        for fault, delay, end in [("at time 4", 0, 29), ("at time 4.5", 0, 29.5), ("at time 4", 30, 59), ("during 1", 2, 32), ("after 1", 0, 35)]:
            self.assertEqual(self.finish(f"--fault=kill r1 {fault}", f"--detection-delay={delay}")[0], {"j": end}, fault)

    def test_a_robot_that_returns_gets_work_again(self):
        write_field({"a b": 1}, {"r1": "a", "r2": "a"}, {f"j{n}": ("a", 10) for n in range(10)})
        self.assertLess(max(self.finish("--fault=cut r1 at time 5 for 2")[0].values()), 61)

    def test_a_silent_coordinator_postpones_arrivals_and_repairs(self):
        write_field({"a b": 1}, {"r1": "a"}, {"j": ("a", 5), "k": ("a", 5)})
        silent = "--fault=pause coordinator at time 1 for 29"
        found, run = self.finish(silent, "--arrivals=at 0 10")
        self.assertEqual((found, run.result["measures"]["service_time"]), ({"j": 5, "k": 35}, 15))
        self.assertEqual(self.finish(silent, "--arrivals=at 0 10", "--fault=cut r1 at time 2 for 20")[1].of("lost"), [])
        found, run = self.finish(silent, "--fault=fail r1 at 1")
        self.assertEqual((max(found.values()), [it["code"] for it in run.result["deviations"]]), (40, ["team-waited"]))

    def test_a_step_that_must_end_later_is_held(self):
        write("w/domain.pddl", GATE.replace("START", ""))
        write("w/problem.pddl", EVENING.replace("OPEN", "(gate-open)"))
        run = Run("w", "--bus=inproc", "--fault=pause cart at time 1 for 10", "--detection-delay=10")
        self.assertEqual(([round(it["end"]) for it in run.of("applied")], len(run.of("plan"))), ([14, 14], 1))

    def test_a_kill_at_a_step_holds_up_nobody_else(self):
        write_field({"a b": 1, "x y": 1}, {"r1": "a", "r2": "a", "r3": "x"}, {f"j{n}": ("a", 5) for n in range(6)} | {"far": ("x", 200)})
        found, run = self.finish("--fault=kill r1 before 2")
        self.assertEqual((sorted(found.values())[-2:], run.result["deviations"]), ([25, 200], []))

    def test_steps_are_counted_across_arrivals(self):
        write_field({"a b": 1}, {"r1": "a", "r2": "a"}, {f"j{n}": ("a", 10) for n in range(8)})
        for fault, steps in [("after 1", 1), ("before 2", 1), ("during 3", 2)]:
            _, run = self.finish("--arrivals=at 0 0 5 8 15 18 25 28", f"--fault=kill r1 {fault}", allocator("-m greedy_allocator"))
            self.assertEqual((sum(it["robot"] == "r1" for it in run.of("applied")), run.result["injected"][0]["landed"]), (steps, True))
        # The robot counts for itself if the fault is on the wall clock.
        restarted = Run("w", "--arrivals=at 0 0 5 8 15 18 25 28", "--fault=kill r1 before 3 back 10ms")
        self.assertIn("r1 was killed after step 2", restarted.result["injected"][0]["proof"])


class Results(Experimenting):
    def setUp(self):
        super().setUp()
        write_field({"a b": 10}, {"r1": "a", "r2": "a"}, {"j": ("b", 5), "k": ("b", 5)})

    def test_bad_outages_are_refused(self):
        for options, says in [
            (["--fault=pause r1 at time 5 for -3"], "from 0 to 1000000"),
            (["--fault=cut r1 at time 5 for 1e12"], "from 0 to 1000000"),
            (["--detection-delay", "-1"], "from 0 to 1000000"),
            (["--fault=pause simulator at time 5 for 3"], "the simulator keeps the logical clock"),
            (["--fault=pause r1 at time 5 for 3", "--executor=cat"], "only applies to simulated teams"),
            (["--fault=pause r9 at time 5 for 3"], "no member named `r9`"),
            (["--fault=pause r1 at time 5 for 3", "--fault=cut r2 for 1s"], "would stop the logical clock"),
        ]:
            done = lamma("run", "--world=w", *options)
            self.assertIn(done.returncode, (2, 20), done.stderr)
            self.assertIn(says, done.stderr)

    def test_a_fault_on_the_wall_clock_has_no_makespan_and_is_not_unharmed(self):
        faults = ["loss 10%", "cut r1 at time 2 for 30", "pause r1 at time 2"]
        self.ok("fault", "--world=w", "--bus=inproc", *QUICK, *(f"--fault={it}" for it in faults), "--out=out")
        runs = json.loads(Path("out/results.json").read_text())["cases"]
        self.assertEqual([[it["code"] for it in run["deviations"]] for run in runs], [["wall-clock-fault"], [], []])
        self.assertEqual([(run["verdict"], run["clairvoyant_makespan"]) for run in runs[1:]], [("recovered", None)] * 2)
        costs = Path("out/tables.txt").read_text().split("Cost of recovery")[1]
        self.assertRegex(costs, r"loss 10% +- ")
        self.assertIn("extra ms", costs)
        for file in ("out/results.csv", "out/runs.csv"):
            self.assertEqual([(run["verdict"], run["makespan"] != "") for run in rows(file)], [("recovered", False), ("recovered", True), ("recovered", True)])
        self.assertEqual(rows("out/runs.csv")[0]["completed"], "1")
        self.assertRegex(costs, r"for 30 +1\.33 / 1\.33")

    def test_the_judge_counts_a_returning_robot_as_a_survivor(self):
        faults = '[["kill r1 at time 2", "pause r2 at time 2 for 5"], ["kill r1 at time 2", "pause r2 at time 2"]]'
        write("c.toml", f"world = 'w'\nfaults = {faults}\nrecovery = ['none']\noptions = ['--bus=inproc', '--stall-limit=60']")
        lamma("fault", "run", "c.toml", "--out=out")
        self.assertEqual([run["verdict"] for run in json.loads(Path("out/results.json").read_text())["cases"]], ["lost", "impossible"])

    def test_the_delay_is_a_factor_and_a_parameter(self):
        write_field({"a b": 10}, {"r1": "a"}, {"j": ("b", 5)})
        fault = "pause r1 at time 4 for 8"
        package.study("w", factors={"detection_delay": [0, 8], "faults": fault, "bus": "inproc"}, seeds=1, out="out", progress=False)
        self.assertEqual([round(float(run["makespan"])) for run in rows("out/runs.csv")], [27, 23])
        self.assertEqual(round(package.run("w", faults=fault, detection_delay=8, progress=False).makespan), 23)

    def test_a_study_says_that_it_mixes_old_and_new_faults_at_steps(self):
        study = "version = 1\nseeds = 2\ntask.world = 'w'\n[factors]\nfaults = 'kill r1 before 2'\nbus = 'inproc'\n[methods]\nlamma = []"
        self.assertNotIn("earlier release", self.study(study)["answer"])
        log = Path("out/progress.jsonl")
        log.write_text(log.read_text().replace(',"sequences_step_faults":true', "", 1))
        self.assertIn("1 of 2 runs were made by an earlier release", self.study(study)["answer"])
