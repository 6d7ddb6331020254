"""`lamma fault`, `fault rank` and `compare` draw no wrong conclusion from drawn faults, repeated cases or outages."""

import json
import shutil
from pathlib import Path

from studies import LAZY, LAZY_OPTIONS, Experimenting, rows, write
from support import lamma

QUICK = ["--no-improve", "--effort=quick", "--bus=inproc"]
EXECUTOR = """import json, sys, time
print(json.dumps({"type": "hello", "ahead": int(sys.argv[1])}), flush=True)
for line in sys.stdin:
    step = json.loads(line)
    if step["type"] == "start":
        time.sleep(0.05 * (step["robot"] == "r2"))
        print(json.dumps({"type": "end", "id": step["id"], "ok": True}), flush=True)
"""


def campaign(text, options=()):
    write("c.toml", f"world = 'w'\noptions = {json.dumps([*QUICK, *options])}\n{text}")
    return "c.toml"


class Experiments(Experimenting):
    def setUp(self):
        super().setUp()
        self.ok("new", "--world=w", "--robots=3", "--goals=4")
        write("lazy.py", LAZY)

    def test_compare_scores_only_the_cases_that_all_folders_have(self):
        self.ok("fault", "run", campaign("faults = ['kill r2 at time [1, 2]']"), "--out=a")
        self.ok("fault", "run", campaign("faults = ['kill r2 at time [2, 3]']", LAZY_OPTIONS), "--out=b")
        self.ok("fault", "run", campaign("faults = ['fail r1 at time 1']"), "--out=c")
        done = lamma("compare", "a", "b", "--format=json")
        self.assertIn("1 of the 2 in the largest folder", done.stderr)
        shown = [row["scores"]["makespan_by_clairvoyant"]["mean"] for row in json.loads(done.stdout)["rows"]]
        real = [float(rows(f"{folder}/results.csv")[at]["makespan"]) for folder, at in [("a", 1), ("b", 0)]]
        self.assertAlmostEqual(shown[1] / shown[0], real[1] / real[0])
        refused = lamma("compare", "a", "c")
        self.assertEqual(refused.returncode, 20)
        self.assertIn("lamma study", refused.stderr)

    def test_seeds_that_repeat_one_case_count_once(self):
        file = campaign("seeds = 2\nfaults = ['kill r2 at time 2']\nrecovery = ['none', 'repair']")
        ranking = json.loads(self.ok("fault", "rank", file, "--format=json"))
        self.assertEqual((ranking["cases"], ranking["distinct_cases"]), (2, 1))
        self.assertEqual({row["goals_in_time"]["n"] for row in ranking["rows"]}, {1})
        self.assertEqual({pair["goals_in_time"]["p"] for pair in ranking["pairs"]}, {1})
        done = lamma("fault", "run", file, "--out=out")
        self.assertIn("1 of 2 cases are distinct", done.stderr)
        self.assertNotIn("±", done.stdout)
        self.assertEqual(json.loads(self.ok("compare", "out", "--format=json"))["pairs"][0]["tasks"], 1)

    def test_every_kind_of_fault_has_its_outage_and_its_detector(self):
        detectors = {
            "cut simulator before 2 for 700ms": "none",
            "kill coordinator before 2": "process exit",
            "pause r2 before 1": "process state",
            "fail r1 at 1": "refused step",
            "slow r1 at time 0 by 2": "plan monitor",
        }
        faults = [f"--fault={fault}" for fault in detectors]
        printed = self.ok("fault", "--world=w", *faults, *QUICK[:2], "--step-ms=20", "--stall-limit=60", "--out=out")
        runs = rows("out/runs.csv")
        self.assertEqual({run["faults"]: run["detector"] for run in runs}, detectors)
        self.assertTrue(all(float(run["outage_ms"]) > 0 and run["recovery_ms"] for run in runs), runs)
        # The team cannot take a step while the partition lasts, however fast the host is.
        self.assertGreater(float(runs[0]["outage_ms"]), 500)
        self.assertIn(f"{float(runs[0]['outage_ms']):.1f}", printed)
        self.assertIn("outage ms", self.ok("compare", "out"))

    def test_faults_at_a_logical_time_strike_a_team_with_executors_as_a_simulated_one(self):
        write("robot.py", EXECUTOR)
        self.ok("new", "--world=ward", "--example=hospital", "--robots=2", "--goals=2")
        # With a deadline, executors would need the wall clock.
        write("ward/problem.pddl", Path("ward/problem.pddl").read_text().replace("(at 150 (not (usable supply1)))", ""))
        # A real robot that is lost keeps its load, so r2 dies before it has one.
        for world, fault in [("w", "kill r2 at time 1"), ("w", "fail r1 at time 3"), ("ward", "fail r1 at time 3")]:
            run = ["run", f"--world={world}", *QUICK[:2], f"--fault={fault}", "--format=json", "--join-limit=120"]
            simulated = json.loads(self.ok(*run))
            for ahead in (1, 2):
                real = json.loads(self.ok(*run, f"--executor=python3 -S robot.py {ahead}"))
                self.assertTrue(real["injected"][0]["landed"], real)
                self.assertEqual(real["plan"]["makespan"], simulated["plan"]["makespan"], (world, fault, ahead))

    def test_a_copy_of_the_folder_repeats_the_experiment(self):
        self.ok("fault", "run", campaign("faults = ['kill r2 at time 2']", LAZY_OPTIONS), "--out=out")
        self.assertNotIn(str(Path.cwd()), Path("out/campaign.toml").read_text())
        shutil.move("out", "a copy")
        shutil.rmtree("w")
        Path("lazy.py").unlink()
        again = json.loads(self.ok("fault", "replay", "a copy", "1", "--format=json"))
        self.assertEqual(again["cases"], json.loads(Path("a copy/results.json").read_text())["cases"])
