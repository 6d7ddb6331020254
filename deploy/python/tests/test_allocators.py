"""What a user's allocator sees, and the example allocators."""

import json
from pathlib import Path

from sabotage import PATIENT
from studies import LAZY, Experimenting, rows, write
from visits import SEEDS, STUDIES, Run, allocator, write_visits

STAR = {"ha": 10, "hb": 11, "hc": 10, "hd": 11}
EXAMPLES = ("ssi_allocator minisum", "cbba_allocator")
LOOKING = """import json, sys
from lamma import serve_allocator

def allocate(robots, jobs, situation):
    seen = [situation.seed, situation.time, situation.at, situation.travel_times("r2", sys.argv[1:])]
    json.dump([*seen, [[job.origin, job.destination, job.work, job.window] for job in jobs]], open("seen", "w"))
    return {"r1": jobs}

serve_allocator(allocate)
"""


class Allocators(Experimenting):
    def test_it_sees_places_windows_ways_the_time_and_the_seed(self):
        write_visits({"ha": 10, "ab": 4}, b=(30, 60))
        write("mine.py", LOOKING)
        Run("w", allocator("mine.py h B"), "--seed=7", "--arrivals=all at 5")
        seen = json.loads(Path("seen").read_text(), parse_float=lambda text: round(float(text)))
        self.assertEqual(seen, [7, 5, {"r1": "h", "r2": "h"}, [[0, 14], [14, 0]], [["a", "a", 1, None], ["b", "b", 1, [30, 60]]]])
        wrong = Run("w", allocator("mine.py h nowhere"), code=11).result
        self.assertIn("`nowhere`, which is not on the map", wrong["reason"])

    def test_a_third_parameter_with_a_default_is_left_alone(self):
        write_visits(STAR)
        write("mine.py", "import lamma\nlamma.serve_allocator(lambda robots, jobs, who='r2': {who: jobs})")
        self.assertEqual({step[1] for step in Run("w", allocator("mine.py")).steps()}, {"r2"})

    def test_the_examples_find_the_close_pairs_in_worlds_with_equal_bids(self):
        for near in ({"ab": 1, "cd": 1}, {"ad": 1, "cb": 1}):
            write_visits(STAR | near)
            for example in EXAMPLES:
                self.assertEqual(round(Run("w", allocator(f"-m {example}")).makespan), 13, example)

    def test_each_bidding_rule_serves_its_objective(self):
        write_visits({"ha": 10, "hb": 10, "ab": 7})
        self.assertEqual([round(Run("w", allocator(f"-m ssi_allocator {rule}")).makespan) for rule in ("minisum", "minimax")], [19, 11])

    def test_cbba_refuses_to_settle_conflicts_for_robots_that_have_not_agreed(self):
        write_visits(STAR | {"ab": 1, "cd": 1})
        for arguments, says in [("0.1", "settled centrally"), ("0 1", "do not agree after 1 rounds")]:
            self.assertIn(says, Run("w", allocator(f"-m cbba_allocator {arguments}"), code=11).result["reason"])

    def test_the_examples_keep_their_own_order(self):
        # Both ignore that `b` closes, and go to the nearer `a` first.
        write_visits({"ha": 1, "ab": 5}, b=(0, 7))
        problem = Path("w/problem.pddl")
        problem.write_text(problem.read_text().replace("r1 r2 -", "r1 -").replace("(robot-at r2 h)", ""))
        write("mine.py", "import lamma\nlamma.serve_allocator(lambda robots, jobs: {'r1': jobs})")
        self.assertEqual([step[3] for step in Run("w", allocator("mine.py")).steps() if step[2] == "visit"], [["b"], ["a"]])
        for example in EXAMPLES:
            self.assertEqual(Run("w", allocator(f"-m {example}"), code=11).steps(), [])

    def test_the_examples_deliver_a_load_on_board_first(self):
        for seed in SEEDS:
            self.ok("new", f"--world=w{seed}", "--example=warehouse", f"--robots={1 + seed % 2}", "--goals=8", f"--seed={seed}")
            for example in EXAMPLES:
                with self.subTest(seed=seed, example=example):
                    Run(f"w{seed}", allocator(f"-m {example}"), "--arrivals=poisson 0.3", f"--seed={seed}")

    def test_a_study_fills_in_the_seed_and_the_factors(self):
        write_visits(STAR)
        write("mine.py", LAZY.replace("    given = {}", "    given = {}\n    with open('seen', 'a') as f: print(json.loads(line)['seed'], *json.loads(line)['questions'], sys.argv[1:], file=f)"))
        method = "mine = ['--allocator', 'command:python3 -S mine.py {seed} {rule}']"
        self.study(f"seeds = [7340219]\nfiles = ['mine.py']\ntask.world = 'w'\n[factors]\nrule = ['a b', 2]\n{PATIENT}\n[methods]\n{method}")
        self.assertEqual(Path("out/seen").read_text(), "7340219 travel ['7340219', 'a b']\n7340219 travel ['7340219', '2']\n")
        self.assertEqual([run["rule"] for run in rows("out/runs.csv")], ["a b", "2"])

    def test_the_shipped_studies_are_valid(self):
        for name in ("arrivals", "auctions", "bidding-rules", "coordinator-outage", "failures", "rescue", "timeouts"):
            self.ok("study", STUDIES / f"{name}.toml", "--dry-run")
