"""A study's measures, and the paper's methods in a study. LAMMA_SEEDS=0..100 tries more seeds."""

import json
import shutil
from pathlib import Path

from sabotage import KITCHEN, PATIENT, SENTENCE, chat_models
from studies import LAZY, LAZY_OPTIONS, Experimenting, rows, write
from support import lamma
from visits import SEEDS, STUDIES, write_visits

COLUMNS = ["cost", "goal_share", "jobs_done", "travel", "travel_max", "service_time", "replans", "robots_lost", "tokens"]
RECOMPUTE = Path(__file__).with_name("recompute.py")
RECOMPUTED = "measure_with = 'python3 -S recompute.py {run}'\n"
TINY = f"task = {{ example = 'warehouse', robots = 2, goals = 3 }}\n[factors]\nbus = 'inproc'\n{PATIENT}\n"


class Measures(Experimenting):
    def test_each_column_follows_from_the_event_log(self):
        designs = [
            ("example = 'traffic'\ngoals = 5\nrobots = 3", "arrivals = 'poisson 0.2'"),
            ("generator = 'python3 -S targets.py {folder} {seed} 3 6'", "arrivals = '2 every 15'"),
            ("generator = 'python3 -S targets.py {folder} {seed} 3 6'", "recovery = 'none'\nobjective = 'makespan'"),
            ("example = 'warehouse'\ngoals = 6\nrobots = 3", "recovery = 'none'"),
        ]
        for seed in SEEDS:
            task, factor = designs[seed % 4]
            shutil.rmtree("out", ignore_errors=True)
            head = f"seeds = [{seed}]\nfiles = ['{RECOMPUTE}', '{STUDIES}/targets.py']\n{RECOMPUTED}"
            self.study(f"{head}[task]\n{task}\n[factors]\n{factor}\nfaults = ['none', ['kill 25% at time 1', 'fail each at rate 0.03']]\n{PATIENT}")
            runs = rows("out/runs.csv")
            self.assertEqual([run["robots_lost"] for run in runs], ["0", "1"])
            for run in runs:
                for column in COLUMNS:
                    self.assertAlmostEqual(float(run[column] or -1), float(run[f"log_{column}"] or -1), 4, (seed, column))

    def test_the_problems_metric_is_compared_unasked(self):
        write_visits({"ha": 10, "hb": 10, "ab": 7}, "(:metric minimize (distance))")
        write("lazy.py", LAZY.replace('min(job["bids"])', 'sorted(job["bids"])[len(given)]'))
        summary = self.study(f"seeds = 1\nfiles = ['lazy.py']\ntask.world = 'w'\n[factors]\n{PATIENT}\n[methods]\nlamma = []\neach = {LAZY_OPTIONS}")
        self.assertEqual([float(run["cost"]) for run in rows("out/runs.csv")], [17, 20])
        self.assertIn("metric against “lamma”: “each” is 1.18 times as high", summary["answer"])
        compared = [pair["measure"] for pair in rows("out/pairs.csv")]
        self.assertEqual(compared, ["completed", "makespan", "steps", "wall_ms", "cpu_ms", "messages", "cost"])

    def test_a_measure_of_zero_or_less_is_compared_by_differences(self):
        write("score.sh", """if grep -q '"replan"' $1/run.json; then echo '{"gain": -3}'; else echo '{"gain": 0}'; fi""")
        head = "seeds = 7\nfiles = ['score.sh']\nmeasures = ['gain', 'Travel']\nmeasure_with = 'sh score.sh {run}'\n"
        answer = self.study(f"{head}{TINY}[methods]\na = []\nb = ['--recovery=replan']")["answer"]
        self.assertIn("“b” differs by -3.00 (95 % interval -3.00 to -3.00, p = 0.031)", answer)
        pairs = [(pair["measure"], pair["n"], pair["ratio"]) for pair in rows("out/pairs.csv")]
        self.assertEqual(pairs, [("completed", "7", ""), ("gain", "7", ""), ("travel", "7", "1")])
        self.assertIn("-3.00 (-3.00, -3.00)", Path("out/tables.md").read_text())
        self.assertIn(">-3<", Path("out/figures/gain-by-method.svg").read_text())

    def test_a_misspelt_measure_of_the_script_shows_after_the_first_run_and_fails_the_study(self):
        write("score.sh", """echo '{"gini": 0.5, "rare": null}'""")
        text = f"seeds = 2\nfiles = ['score.sh']\nmeasures = ['gnii', 'rare']\nmeasure_with = 'sh score.sh {{run}}'\n{TINY}"
        write("s.toml", text)
        done = lamma("study", "s.toml", "--out=out")
        says = "`measures` lists `gnii`, which `measure_with` did not print; did you mean `gini`?"
        self.assertEqual((done.returncode, says in done.stdout), (1, True), done.stdout)
        self.assertLess(done.stderr.index(says), done.stderr.index("seed 1, method = lamma: makespan"))
        times = [run["wall_ms"] for run in rows("out/runs.csv")]
        self.assertIn("`rare` is not compared", self.study(text.replace("gnii", "gini"))["answer"])
        self.assertEqual([run["wall_ms"] for run in rows("out/runs.csv")], times)

    def test_a_script_that_fails_is_named_and_can_be_mended_without_new_runs(self):
        text, times = f"seeds = 1\nfiles = ['score.sh']\nmeasure_with = 'sh score.sh {{run}}'\n{TINY}", set()
        write("s.toml", text)
        for script, says in [("echo broken >&2; exit 3", "broken"), ("echo hello", "printed `hello`"), ("""echo '{"a": NaN}'""", "print null"), ("cat ../scores", "failed (")]:
            write("score.sh", script)
            done = lamma("study", "s.toml", "--out=out")
            self.assertEqual((done.returncode, "`sh score.sh {run}`" in done.stdout, says in done.stdout), (1, True, True), done.stderr)
            times.add(rows("out/runs.csv")[0]["wall_ms"])
        write("scores", '{"gini": 0.5}')
        self.study(text)
        [run] = rows("out/runs.csv")
        self.assertEqual((run["gini"], {run["wall_ms"]}), ("0.5", times))

    def test_mistakes_are_refused(self):
        for head, tail, says in [
            ("measures = ['travle']", "", "did you mean `travel`"),
            ("measure_with = 'true'", "", "must contain `{run}`"),
            ("", "measures = ['travel']", "move it up"),
            ("", "[methods]\na = ['--arrivals=all at 3']", "the same cases"),
            ("", "arrivals = 'often'", "poisson 0.5"),
            ("", "without = 'S'", "need `tasks`"),
        ]:
            write("s.toml", f"{head}\n{TINY}{tail}")
            done = lamma("study", "s.toml", "--dry-run")
            self.assertEqual((done.returncode, says in done.stderr), (20, True), done.stderr)


class PapersMethods(Experimenting):
    def test_methods_and_models_in_a_scene_are_compared_by_tokens(self):
        with chat_models() as model:
            chat = model("{reader}")
            text = f"files = ['{RECOMPUTE}']\nmeasures = ['tokens']\n{RECOMPUTED}{KITCHEN}reader = 'right'\n"
            text += f"[methods]\nwhole = {chat}\nbare = {[*chat, '--without', 'P']}\ncot = {[*model('nonsense'), '--method=cot']}"
            write("s.toml", text)
            self.assertIn("add a PDDL `goal`", lamma("study", "s.toml", "--dry-run").stderr)
            summary = self.study(text.replace("[task]", "[task]\ngoal = '(in Apple_1 Fridge_1)'"))
        whole, bare, cot = runs = rows("out/runs.csv")
        self.assertEqual((whole["completed"], cot["completed"], float(cot["goal_share"])), ("1", "0", 0))
        self.assertNotEqual(bare["tokens"], whole["tokens"])
        self.assertTrue(all(0 < int(run["tokens"]) == float(run["log_tokens"]) for run in runs), runs)
        self.assertIn("number of tokens against", summary["answer"])

    def test_they_are_factors_for_a_file_of_tasks(self):
        task = {"id": "a", "category": "compound", "scene": "FloorPlan6", "instruction": SENTENCE, "team": ["robot1"]}
        write("t.jsonl", json.dumps(task | {"goal": [{"object": "Fridge", "contains": ["Apple"]}]}))
        for factor, column in [("method = ['lamma-p', 'cot']", "planning_method"), ("without = ['none', 'V']", "without")]:
            shutil.rmtree("out", ignore_errors=True)
            with chat_models() as model:
                self.study(f"seeds = 1\ntask.tasks = 't.jsonl'\n[factors]\n{factor}\ntravel = false\n{PATIENT}\n[methods]\nchat = {model('nonsense')}")
            runs = rows("out/runs.csv")
            self.assertEqual([json.loads(Path("out", run["run"], "run.json").read_text())["method"]["checked"] for run in runs], [True, False])
            self.assertTrue(all(run[column] in factor and run["travel"] == "false" and run["travel_measured"] for run in runs))
