"""`lamma study`: cases, shards, resuming and refusals."""

import json
import os
import shutil
import signal
import subprocess
from pathlib import Path

from studies import LAZY, LAZY_OPTIONS, Experimenting, rows, write
from support import HANG, eventually, lamma

QUICK = "no_improve = true\neffort = 'quick'\nbus = 'inproc'\nstall_limit = 60"
STUDY = f"""seeds = 3
files = ["lazy.py"]
[task]
example = "warehouse"
robots = 3
[factors]
faults = ["none", "kill any at time random"]
{QUICK}
[methods]
ours = []
lazy = {json.dumps(LAZY_OPTIONS)}
"""
LOGICAL = "seed faults method outcome verdict faults_injected makespan steps cut_short run progress case"


def logical(folder):
    return [[run[column] for column in LOGICAL.split()] for run in rows(f"{folder}/runs.csv")]


def start(*args):
    line = [os.environ.get("LAMMA", "lamma"), "study", *args]
    return subprocess.Popen(line, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def stored_runs(log):
    return Path(log).read_text().count('"key":"run ') if Path(log).exists() else 0


class Studies(Experimenting):
    def test_the_logical_columns_do_not_depend_on_jobs_shards_kills_or_the_place(self):
        write("lazy.py", LAZY)
        self.study(STUDY)
        expected, runs = logical("out"), rows("out/runs.csv")
        self.assertEqual(len(runs), 12)
        for ours, lazy in zip(runs[::2], runs[1::2]):
            self.assertEqual((ours["faults_injected"], ours["case"]), (lazy["faults_injected"], lazy["case"]))
        self.assertEqual({run["verdict"] for run in runs if run["faults"] == "none"}, {"unharmed"})
        self.assertTrue(all(float(run[key]) > 0 for run in runs for key in ("wall_ms", "cpu_ms", "messages")))
        for file in filter(Path.is_file, Path("out").rglob("*")):
            self.assertNotIn(os.fsencode(Path.cwd().resolve()), file.read_bytes(), file)

        shards = [start("s.toml", "--out=shared", f"--shard={number}/3") for number in (1, 2, 3)]
        eventually(lambda: stored_runs("shared/shards/2-of-3/progress.jsonl"))
        shards[1].kill()
        self.assertEqual([shards[0].wait(HANG), shards[2].wait(HANG)], [0, 0])
        shards[1].wait(HANG)
        self.ok("study", "s.toml", "--out=shared")
        self.assertEqual(logical("shared"), expected)
        logs = Path("shared").rglob("progress.jsonl")
        self.assertEqual(sum(map(stored_runs, logs)), 12, "no run was made twice")

        Path("elsewhere").mkdir()
        shutil.move("out", "elsewhere/copy")
        Path("lazy.py").unlink()
        printed = self.ok("study", "elsewhere/copy/study.toml", "--out=again", "--jobs=4")
        self.assertEqual(logical("again"), expected)
        self.assertIn("shared the CPU cores", printed)
        self.assertNotIn("wall_ms", {pair["measure"] for pair in rows("again/pairs.csv")})

    def test_an_interrupted_study_says_so_and_resumes_and_another_is_refused(self):
        # From the second run on, the allocator hangs until it is let go.
        write("lazy.py", LAZY)
        hold = Path("hold").absolute()
        write("wait.sh", f"while [ -e '{hold}' ]; do sleep 0.05; done; exec python3 -S lazy.py")
        text = STUDY.replace("seeds = 3", "seeds = 1").replace('["lazy.py"]', '["lazy.py", "wait.sh"]')
        write("s.toml", text.replace("python3 -S lazy.py", "sh wait.sh"))
        hold.touch()
        study = start("s.toml", "--out=out")
        eventually(lambda: stored_runs("out/progress.jsonl"))
        study.send_signal(signal.SIGTERM)
        self.assertEqual(study.wait(HANG), 11)
        self.assertIn("PARTIAL: 1 of 4 runs", Path("out/report.html").read_text())
        hold.unlink()
        self.ok("study", "s.toml", "--out=out")
        self.assertEqual((len(rows("out/runs.csv")), stored_runs("out/progress.jsonl")), (4, 4))
        self.assertNotIn("PARTIAL", Path("out/report.html").read_text())
        write("lazy.py", LAZY + "# changed")
        self.assertEqual(lamma("study", "s.toml", "--out=out").returncode, 20)
        self.assertEqual(Path("out/lazy.py").read_text(), LAZY)

    def test_one_case_and_a_fault_that_never_lands_are_named(self):
        self.ok("new", "--world=w", "--robots=3", "--goals=2")
        factors = f"faults = ['fail r1 at time 999']\n{QUICK}"
        summary = self.study(f"seeds = 2\n[task]\nworld = 'w'\nrobots = 2\n[factors]\n{factors}\n[methods]\na = []\nb = []")
        self.assertIn("too few cases", summary["answer"])
        for words in ("2 of 4 runs duplicate a case", "No fault was triggered"):
            self.assertIn(words, " ".join(summary["warnings"]))
        self.assertEqual({(pair["n"], pair["p"]) for pair in rows("out/pairs.csv")}, {("1", "1")})
        self.assertEqual(len(list(Path("out/runs/run-1/robots").glob("*.pddl"))), 2)

    def test_generators_maps_scenes_and_task_files_give_the_worlds(self):
        program = os.environ.get("LAMMA", "lamma")
        write("make.sh", f'"{program}" new --world "$1" --seed "$2" --robots "$3" --goals "$4"')
        write("floor.map", "type octile\nheight 3\nwidth 4\nmap\n....\n....\n....\n")
        task = {"category": "compound", "scene": "6", "instruction": "Open the fridge", "team": ["robot23"]}
        goal = [{"object": "Fridge", "is": {"isOpen": True}}]
        write("t.jsonl", "\n".join(json.dumps({"id": name, "goal": goal, **task}) for name in ("t1", "t10")))
        for head, source, factor in [
            ("files = ['make.sh']", "generator = 'sh make.sh {folder} {seed} {robots} {totes}'\nrobots = 2", "totes = [1, 3]"),
            ("", "map = 'floor.map'", "robots = [1, 2]"),
            ("", "scene = 6\ngoal = '(open Fridge_1)'", "team = ['robot1', 'robot23']"),
            ("", "tasks = 't.jsonl'\ngoals_given = true", ""),
        ]:
            self.study(f"seeds = 1\n{head}\n[task]\n{source}\n[factors]\n{factor}\n{QUICK}")
            runs = rows("out/runs.csv")
            self.assertEqual([run["outcome"] for run in runs], ["success"] * 2, source)
            self.assertEqual(runs[0]["steps"] == runs[1]["steps"], "scene" in source or "tasks" in source, source)
            shutil.rmtree("out")

    def test_transports_get_their_barrier_latency_one_run_at_a_time(self):
        factors = "bus = ['iceoryx2', 'zenoh']\nno_improve = true\njoin_limit = 120"
        summary = self.study(f"seeds = 1\n[task]\nexample = 'warehouse'\nrobots = 2\n[factors]\n{factors}", "--jobs=4")
        self.assertIn("“zenoh”", summary["answer"])
        for run in rows("out/runs.csv"):
            self.assertEqual(run["alone"], "true")
            self.assertTrue(0 < float(run["barrier_p50_us"]) <= float(run["barrier_p99_us"]), run)

    def test_mistakes_are_named_before_anything_runs(self):
        for text, says in [
            ("[factors]\nrobbots = [2]", "did you mean `robots`"),
            ("[factors]\nbus = ['inproc', 'zeno']", "bus = zeno"),
            ("[factors]\nrobots = [4, 2]\nfaults = ['none', 'kill r3 at time 1']", "no member named `r3`"),
            ("[methods]\nours = []\nmine = ['--alocator=lm']", "method = mine: unexpected argument '--alocator"),
            ("[methods]\nmine = ['--allocator=command:python3 mine.py']", "cannot find mine.py"),
            ("[factors]\nrobots = [2]\n[method]", "unknown field `method`"),
        ]:
            write("s.toml", f"[task]\nexample = 'warehouse'\n{text}")
            done = lamma("study", "s.toml", "--out=out")
            self.assertEqual(done.returncode, 20, done.stderr)
            self.assertIn(says, done.stderr)
            self.assertFalse(Path("out").exists())
        write("s.toml", "\ufeffseeds = 5\r\n[task]\r\nExample\u00a0= 'Warehouse'\r\n")
        self.assertIn("5 runs", self.ok("study", "s.toml", "--dry-run"))
