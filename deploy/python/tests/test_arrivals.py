"""Goals that arrive over logical time, and rates of faults. LAMMA_SEEDS=0..100 tries more seeds."""

import random
import re
from pathlib import Path

from sabotage import write_rooms
from studies import Experimenting, rows
from support import lamma
from visits import QUICK, SEEDS, Run, allocator, write_visits

EXAMPLES = ["warehouse", "traffic", "hospital"]
TROUBLES = ["--fault=fail each at rate 0.03", "--fault=kill r2 at time 6", allocator("-m ssi_allocator minimax"), "--fault=slow r1 at time 2 by 3"]


class InWorlds(Experimenting):
    def world(self, seed, robots=3, goals=6):
        name = f"w{seed}-{goals}"
        self.ok("new", "--world", name, "--example", EXAMPLES[seed % 3], "--robots", robots, "--goals", goals, "--seed", seed)
        # A goal may arrive after the hospital's deadline.
        problem = Path(name, "problem.pddl")
        problem.write_text(problem.read_text().replace("(at 150 ", "(at 15000 "))
        return name


class Arrivals(InWorlds):
    def test_the_steps_before_an_arrival_do_not_depend_on_its_goal(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                draw, world = random.Random(seed), self.world(seed)
                options = [f"--seed={seed}", f"--arrivals={draw.choice(['poisson 0.2', '2 every 7'])}", TROUBLES[seed % 4]]
                first = Run(world, *options)
                arrival = draw.choice(first.of("arrived")[4:])
                before, goal = Path(world, "problem.pddl").read_text().split("(:goal")
                *fact, place = arrival["goal"][:-1].split()
                other = draw.choice(sorted(set(re.findall(r" ([\w-]+)\)", goal)) - {place}))
                Path(world, "problem.pddl").write_text(f"{before}(:goal" + goal.replace(arrival["goal"], f"{' '.join(fact)} {other})"))
                second = Run(world, *options)
                self.assertTrue(first.steps(arrival["time"]))
                self.assertEqual(first.steps(arrival["time"]), second.steps(arrival["time"]))
                self.assertNotEqual(first.steps(), second.steps())
                self.assertEqual((len(first.of("arrived")), first.result["deviations"]), (6, []))
                for each in first.of("arrived"):
                    self.assertFalse([step for step in first.steps(each["time"]) if each["goal"].split()[1] in step[3]])

    def test_all_at_0_is_a_run_without_arrivals(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                world, options = self.world(seed), TROUBLES[seed % 5 :][:1]
                self.assertEqual(Run(world, *options).steps(), Run(world, "--arrivals=all at 0", *options).steps())

    def test_listed_times_go_to_the_goals_in_the_problems_order(self):
        write_visits({"ha": 1, "hb": 1, "hc": 1})
        for seed in (0, 1):
            run = Run("w", "--arrivals=at 30 0 17.5", f"--seed={seed}")
            self.assertEqual([(it["time"], it["goal"]) for it in run.of("arrived")], [(0, "(visited b)"), (17.5, "(visited c)"), (30, "(visited a)")])
            self.assertEqual([step[3] for step in run.steps() if step[2] == "visit"], [["b"], ["c"], ["a"]])
        for times in ("0 4", "0 4 4 17"):
            done = lamma("run", "--world=w", f"--arrivals=at {times}")
            self.assertEqual((done.returncode, "times for 3 goals" in done.stderr), (20, True), done.stderr)

    def test_a_team_that_waits_begins_at_the_arrival(self):
        write_rooms(places=3)
        self.assertEqual([step[0] for step in Run("site", "--arrivals=1 every 50").steps()], [0, 1, 50, 51, 100, 101])
        # The first goal's robot waits for its window, and the second goal does not wait with it.
        write_visits({"ha": 5, "hb": 5}, a=(100, 200), b=(100, 200))
        starts = [round(step[0]) for step in Run("w", "--arrivals=1 every 20").steps()]
        self.assertEqual(starts, [0, 20, 100, 100])

    def test_a_later_goal_does_not_undo_an_earlier_one(self):
        write_rooms(robots=1)
        for seed in range(2):
            run = Run("site", "--goal=(and (swept p1) (at r1 home) (swept p2))", "--arrivals=1 every 9", f"--seed={seed}")
            self.assertEqual((run.of("replanned"), run.steps()[-1][3][-1]), ([], "home"))

    def test_a_goal_that_comes_too_late_stops_no_other_and_proves_nothing(self):
        write_visits({"ha": 5, "hb": 5, "hc": 5}, a=(1, 2))
        for seed in range(2):
            run = Run("w", "--arrivals=1 every 20", f"--seed={seed}", f"--fault=fail each at rate {seed / 10}", code=11)
            self.assertEqual(run.result["goal"]["missing"], ["(visited a)"])

    def test_a_restarted_coordinator_knows_all_arrivals_and_steps(self):
        run = Run(self.world(0), "--arrivals=1 every 4", "--fault=kill coordinator before 12")
        self.assertTrue(run.of("died"))
        self.assertEqual(len(run.result["plan"]["actions"]), len(run.steps()))

    def test_the_journal_grows_with_the_goals(self):
        runs = [Run(self.world(0, goals=goals), "--arrivals=1 every 5") for goals in (8, 40)]
        few, many = ((run.folder / "journal/coordinator.jsonl").stat().st_size for run in runs)
        self.assertLess(many, 8 * few)

    def test_what_does_not_go_with_arrivals_is_refused_before_the_start(self):
        write_rooms()
        for words, says in [
            (["solve"], "does not simulate time"),
            (["up"], "submit --after"),
            (["run", "Sweep p1"], "an instruction"),
            (["run", "--executor=cat"], "wall clock"),
            (["run", "--fault=pause r1 before 1"], "logical clock"),
            (["run", "--goal=(forall (?p - place) (swept ?p))"], "list its facts"),
        ]:
            done = lamma(*words, "--world=site", "--arrivals=poisson 1", "--run-dir=never")
            self.assertEqual((done.returncode, says in done.stderr, Path("never").exists()), (20, True, False), done.stderr)
        for text in ["poisson 0", "poisson 1e-300", "soon"]:
            self.assertEqual(lamma("run", "--world=site", f"--arrivals={text}").returncode, 20)


class Rates(InWorlds):
    def test_steps_fail_at_the_rate_for_the_whole_run_and_repeatably(self):
        world = self.world(0, robots=2, goals=24)
        first, second = (Run(world, "--fault=fail each at rate 0.3") for _ in range(2))
        self.assertEqual(first.steps(), second.steps())
        failures = len(first.of("happened"))
        # More plans than a run without a rate may make.
        self.assertGreater(len(first.of("replanned")), 24)
        self.assertAlmostEqual(failures / 2 / first.makespan, 0.26, delta=0.1)
        self.assertEqual(first.of("injected")[0]["evidence"], f"{failures} steps failed")

    def test_a_larger_killed_share_includes_a_smaller_one(self):
        write_rooms(robots=4, places=8)
        runs = [Run("site", f"--fault=kill {share}% at time 1") for share in (0, 25, 75)]
        none, one, three = ({line["robot"] for line in run.of("lost")} for run in runs)
        self.assertEqual((none, len(one), len(three), one < three), (set(), 1, 3, True))
        self.assertEqual(len(Run("site", "--fault=kill 25% at time 1", "--fault=kill 25% at time 2").of("lost")), 2)

    def test_a_fault_experiment_makes_one_run_of_each(self):
        write_rooms(robots=4, places=8)
        self.ok("fault", "--world=site", "--fault=fail each at rate 0.5", "--fault=kill 50% at time 1", "--out=out", *QUICK)
        self.assertEqual([run["verdict"] for run in rows("out/runs.csv")], ["recovered"] * 2)
        for fault in ["pause each at rate 1", "fail each at rate -1", "fail r9 at rate 1", "kill 120% at time 1"]:
            self.assertEqual(lamma("run", "--world=site", f"--fault={fault}").returncode, 20)
