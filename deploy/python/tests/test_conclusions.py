"""Studies whose design could lead to a false conclusion."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from unittest import mock

from sabotage import LAMMA, PATIENT, write_rooms
from studies import Experimenting, rows, write
from support import HANG, lamma

# Gives the first jobs to r1, and the others to r2. The argument says how many, or else the user's own module.
SPLIT = """import json, sys
cut = int(sys.argv[1]) if sys.argv[1:] else __import__("mylab").CUT
for line in sys.stdin:
    ids = [job["id"] for job in json.loads(line)["jobs"]]
    print(json.dumps({"type": "assignment", "robots": {"r1": ids[:cut], "r2": ids[cut:]}}), flush=True)
"""


def in_rooms(seeds, factors="", head="", **methods):
    write("split.py", SPLIT)
    lines = [f"{name} = ['--allocator', 'command:python3 -S split.py {cut}']" for name, cut in methods.items()]
    return f"seeds = {seeds}\nfiles = ['split.py']\n{head}\ntask.world = 'site'\n[factors]\nbus = 'inproc'\n{PATIENT}\n{factors}\n[methods]\n" + "\n".join(lines or ["lamma = []"])


def kill_times():
    return [(int(run["faults_injected"].split()[-1]), run) for run in rows("out/runs.csv")]


class Cases(Experimenting):
    def test_lost_messages_make_new_cases_only_for_the_clock(self):
        write_rooms()
        for factor in ("faults = 'loss 5%'", "fault_bus = 'loss=0.05'"):
            write("s.toml", in_rooms(3, factor, "measures = ['makespan', 'wall_ms']", even=2, uneven=4))
            self.assertIn("4 of 6 runs duplicate a case", self.ok("study", "s.toml", f"--out={factor[:6]}"))
            cases = {pair["measure"]: pair["n"] for pair in rows(f"{factor[:6]}/pairs.csv")}
            self.assertEqual(cases, {"completed": "1", "wall_ms": "3"})

    def test_a_fault_experiment_counts_them_once_too(self):
        write_rooms()
        write("c.toml", "world = 'site'\nseeds = 2\nfaults = ['loss 5%']\noptions = ['--bus=inproc', '--stall-limit=60']")
        self.assertIn("1 of 2 cases are distinct", lamma("fault", "run", "c.toml", "--out=out").stderr)

    def test_a_random_fault_comes_among_the_arrivals_and_stays_when_the_study_grows(self):
        write_rooms(robots=3)
        faults = "faults = 'kill any at time random'"
        self.study(in_rooms(4, f"{faults}\narrivals = ['1 every 100']"))
        before = [time for time, _ in kill_times()]
        self.assertTrue(50 < max(before) <= 150, before)
        self.study(in_rooms(4, f"{faults}\narrivals = ['all at 500', false, '1 every 100']"))
        times = {level: [time for time, run in kill_times() if run["arrivals"] == level] for level in ("all at 500", "false", "1 every 100")}
        self.assertEqual(times["1 every 100"], before)
        self.assertEqual([time - 500 for time in times["all at 500"]], times["false"])
        self.assertEqual({run["faults_landed"] for _, run in kill_times()}, {"1"})

    def test_a_random_fault_is_drawn_for_the_task_with_its_travel_times(self):
        task = "[task]\nscene = 6\nteam = ['robot1', 'robot2']\ngoal = '(in Apple_1 Fridge_1)'"
        self.study(f"seeds = 3\n{task}\n[factors]\ntravel = [false, true]\nfaults = 'fail any at time random'\nbus = 'inproc'\n{PATIENT}")
        latest = {level: max(time for time, run in kill_times() if run["travel"] == level) for level in ("false", "true")}
        self.assertGreater(latest["true"], latest["false"])

    def test_a_folder_with_the_draws_of_0_1_7_keeps_them_and_says_so(self):
        write_rooms(robots=3)
        text = in_rooms(1, "faults = 'kill any at time random'\narrivals = ['1 every 100']")
        self.study(text)
        lines = [json.loads(line) for line in Path("out/progress.jsonl").read_text().splitlines()]
        [case] = [line["result"]["value"] for line in lines if line.get("result", {}).get("key", "").startswith("case ")]
        del case["variants"]
        write("out/progress.jsonl", "".join(json.dumps(line) + "\n" for line in lines))
        summary = self.study(text.replace("'1 every 100'", "'1 every 100', 'all at 500'"))
        self.assertIn("an earlier release sampled `random` without allowing for", " ".join(summary["warnings"]))
        self.assertEqual([[run["faults_injected"]] for run in rows("out/runs.csv")], case["faults"] * 2)


class Programs(Experimenting):
    def setUp(self):
        super().setUp()
        write_rooms()
        write("lab/mylab.py", "CUT = 2")
        self.enterContext(mock.patch.dict(os.environ, PYTHONPATH=str(Path("lab").absolute())))

    def test_an_edited_module_shows_at_once_and_is_not_forgotten_if_the_study_has_grown(self):
        for seeds in (1, 2):
            self.assertNotIn("different programs", self.study(in_rooms(seeds, mine=""))["answer"])
        write("lab/mylab.py", "CUT = 4")
        says = "The runs of “mine” may come from different programs: when the run with seed 0, method = mine was repeated, its makespan was 8"
        self.assertIn(says, self.study(in_rooms(2, mine=""))["answer"])
        write("lab/mylab.py", "CUT = 2")
        self.assertNotIn("different programs", self.study(in_rooms(2, mine=""))["answer"], "no run was added")
        write("lab/mylab.py", "CUT = 4")
        self.assertIn(says, self.study(in_rooms(3, mine=""))["answer"])
        write("lab/mylab.py", "CUT = 2")
        self.assertIn(says, self.study(in_rooms(4, mine=""))["answer"])
        self.assertEqual(sorted(os.listdir("out/runs")), [f"run-{number}" for number in (1, 2, 3, 4)])

    def test_it_shows_between_shards(self):
        for shard, cut in [("1/2", 2), ("2/2", 4)]:
            write("lab/mylab.py", f"CUT = {cut}")
            self.study(in_rooms(2, mine=""), f"--shard={shard}")
        self.assertIn("different programs", self.study(in_rooms(2, mine=""))["answer"])

    def test_runs_that_follow_the_clock_are_said_to_be_unchecked(self):
        warnings = [" ".join(self.study(in_rooms(seeds, "faults = 'loss 5%'", mine=""))["warnings"]) for seeds in (1, 2)]
        self.assertEqual(["cannot tell whether" in it for it in warnings], [False, True])

    def test_a_factor_leaves_the_planners_words_alone(self):
        method = f"[methods]\noutside = ['--planner', '{LAMMA} plan {{domain}} {{problem}} --plan-file {{plan}}']"
        text = f"seeds = 1\n[task]\nGIVEN\n[factors]\ndomain = ['site']\nbus = 'inproc'\n{PATIENT}\n{method}"
        self.study("files = ['site']\n" + text.replace("GIVEN", "generator = 'cp -r {domain}/. {folder}'"))
        self.assertEqual([run["completed"] for run in rows("out/runs.csv")], ["1"])
        write("s.toml", text.replace("GIVEN", "world = 'site'"))
        self.assertIn("`domain` is not a factor", lamma("study", "s.toml", "--dry-run").stderr)


class Figures(Experimenting):
    def test_rates_stand_on_a_numeric_axis(self):
        write_rooms()
        self.study(in_rooms(1, "arrivals = ['poisson 4', 'poisson 1', 'poisson 0.5']", "measures = ['makespan']"))
        svg = Path("out/figures/makespan-by-arrivals.svg").read_text()
        self.assertIn(">arrivals: poisson x<", svg)
        places = {label: float(x) for x, label in re.findall(r'<text x="([\d.]+)" y="207.0" text-anchor="middle">([\d.]+)<', svg)}
        self.assertAlmostEqual(places["4"] - places["1"], 2 * (places["1"] - places["0.5"]), delta=0.3)
        script = Path("out/plot.py").read_text() + "\n    print([round(it, 2) for it in axes.get_xticks().tolist()])"
        write("out/plot.py", script)
        drawn = subprocess.run([sys.executable, "out/plot.py"], check=True, capture_output=True, text=True, timeout=HANG)
        self.assertIn("makespan-by-arrivals.pdf\n[2.0, 0.67, 0.0]", drawn.stdout)
