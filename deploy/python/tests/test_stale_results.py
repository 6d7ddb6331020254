"""Stored results are reused only for the method that made them, and a dry run starts no program."""

import functools
import json
import os
import random
import signal
import subprocess
import sys
import threading
import types
from pathlib import Path

import lamma
import pytest
from lamma._fingerprint import _stored_by_0_1_9, fingerprint
from studies import Experimenting, rows, write
from support import HANG, eventually
from support import lamma as command

# `rule.py` and `spread.txt` both decide whether the jobs go to r1 or to different robots.
ALLOCATOR = """import json, sys
from rule import SPREADS
spreads = SPREADS or open("spread.txt").read() == "yes"
open("started", "w").close()
for line in sys.stdin:
    given = {}
    for number, job in enumerate(json.loads(line)["jobs"]):
        bidders = sorted(job["bids"])
        given.setdefault(bidders[number % len(bidders) if spreads else 0], []).append(job["id"])
    print(json.dumps({"type": "assignment", "robots": given}), flush=True)
"""
MINE = "--allocator=command:python3 -S mine.py"
QUICK = ["--bus=inproc", "--effort=quick"]
FAULT = ["fault", "--world=w", "--fault=kill r3 at time 1", *QUICK, MINE]
SITE = {
    "places": {"a": [0, 0], "b": [10, 0]},
    "kinds": {"washer": {"skills": ["wash"]}},
    "robots": {"r1": {"kind": "washer", "at": "a"}, "r2": {"kind": "washer", "at": "b"}},
    "jobs": {"wash car1": {"at": "a", "takes": 5}, "wash car2": {"at": "b", "takes": 5}},
}
# With the argument `die`, it is killed in the first call of its allocator.
STUDY = f"""import json, os, signal, sys, warnings
import lamma

def cheapest(robots, jobs):
    if "die" in sys.argv:
        os.kill(os.getpid(), signal.SIGKILL)
    return {{robot: [job for job in jobs if min(job.bids, key=job.bids.get) == robot] for robot in robots}}

warnings.simplefilter("ignore")
study = lamma.study({SITE!r}, seeds=2, out="out", factors={{"effort": "quick"}}, methods={{"mine": {{"allocator": cheapest}}}})
print(json.dumps([run["outcome"] for run in study.runs]))
"""


def leave_unfinished(folder):
    log = Path(folder, "progress.jsonl")
    log.write_text("".join(line for line in log.read_text().splitlines(keepends=True) if not line.startswith('{"complete"')))


class Programs(Experimenting):
    def setUp(self):
        super().setUp()
        self.ok("new", "--world=w", "--robots=3", "--goals=4")
        write("mine.py", ALLOCATOR)
        write("rule.py", "SPREADS = False")
        write("spread.txt", "no")

    def assert_refused(self, says, *args):
        done = command(*args)
        self.assertEqual((done.returncode, says in done.stderr), (20, True), done.stderr)

    def test_a_fault_experiment_notices_an_edit_of_the_script_of_its_module_and_of_its_data(self):
        self.ok(*FAULT, "--out=out")
        stored = rows("out/runs.csv")
        for file, edit, says in [
            ("mine.py", ALLOCATOR + "# edited", "a different experiment"),
            ("rule.py", "SPREADS = False  # edited", "a different experiment"),
            ("spread.txt", "yes", "a different method"),
        ]:
            before = Path(file).read_text()
            write(file, edit)
            self.assert_refused(says, *FAULT, "--out=out")
            write(file, before)
        self.ok(*FAULT, "--out=out")
        self.assertEqual(rows("out/runs.csv"), stored)

    def test_the_other_experiments_do_not_resume_with_another_method(self):
        write("c.toml", f"world = 'w'\noptions = {QUICK}\nfaults = ['kill r3 at time 1']\nrecovery = ['repair']")
        goal = [{"object": name, "is": {state: True}} for name, state in [("Fridge", "isOpen"), ("Microwave", "isOpen")]]
        task = {"id": "t", "category": "compound", "scene": "6", "instruction": "Open both", "team": ["robot1", "robot2"], "goal": goal}
        write("tasks.jsonl", json.dumps(task))
        for out, line in {
            "ranking": ["fault", "rank", "c.toml"],
            "scale": ["scale", "--world=w", "--agents=3", "--repeats=1"],
            "bench": ["bench", "--tasks=tasks.jsonl", "--goals-given", *QUICK],
        }.items():
            args = [*line, MINE, f"--out={out}"]
            write("rule.py", "SPREADS = False")
            write("spread.txt", "no")
            self.ok(*args)
            leave_unfinished(out)
            write("spread.txt", "yes")
            self.assert_refused("a different method", *args)
            write("rule.py", "SPREADS = True")
            self.assertIn("moving earlier results", command(*args).stderr)

    def test_a_dry_run_starts_neither_a_generator_nor_an_allocator(self):
        generator = f"touch {Path.cwd()}/started; cp -r {Path.cwd()}/w/. {{folder}}"
        write("s.toml", f"[task]\ngenerator = '{generator}'")
        write("c.toml", f"world = 'w'\noptions = {[*QUICK, MINE]}\nfaults = ['kill each at time 1']")
        printed = self.ok("study", "s.toml", "--dry-run"), self.ok("fault", "run", "c.toml", "--dry-run")
        self.assertFalse(Path("started").exists())
        self.assertIn(generator, printed[0])
        self.assertIn("1 fault-free run", printed[1])


def defined(source, **variables):
    """The function `f` of a source that has no file."""
    variables["__name__"] = "cell"
    exec(source, variables)  # noqa: S102
    return variables["f"]


def test_a_fingerprint_changes_with_all_that_the_function_uses():
    def module(weight):
        made = types.ModuleType("settings")
        made.weight = weight
        return made

    for make in [
        lambda n: defined(f"def f(x): return x * {n}"),
        lambda n: defined(f"def f(x): return {['min', 'max'][n - 1]}(x)"),
        lambda n: defined("def f(x): return [w * it for it in x]", w=n),
        lambda n: defined("def g(): return w['a']\ndef f(): return g() + f()", w={"a": {n, "b"}}),
        lambda n: defined("def f(x, w=w): return w", w=n),
        lambda n: defined("def f(): return settings.weight", settings=module(n)),
        lambda n: defined("import functools\n@functools.cache\ndef g(): return w\ndef f(): return g()", w=n),
        lambda n: defined("class C:\n  def __call__(self): return self.w\nf = C()\nf.w = w", w=n),
        lambda n: defined("class C:\n  w = w\n  @staticmethod\n  def m(): pass\ndef f(): return C.w", w=n),
        lambda n: defined("def f(): return draw()", draw=random.Random(n).random),
        lambda n: lambda: n,
        lambda n: functools.partial(sorted, reverse=n == 1),
        lambda n: [min, max][n - 1],
    ]:
        assert fingerprint(make(1)) == fingerprint(make(1)) != fingerprint(make(2))


def test_a_fingerprint_ignores_what_the_function_does_not_use_and_the_process():
    source = "def f(job):\n  with lock: return job.seed"
    assert len({fingerprint(defined(source, seed=seed, lock=threading.Lock())) for seed in (1, 2)}) == 1
    script = """import dataclasses, enum
from random import choice
from lamma._fingerprint import fingerprint
@dataclasses.dataclass(frozen=True)
class Kind:
    name: str
Mode = enum.Enum("Mode", "FAST SLOW")
kinds = {Kind("a"), Kind("b"), Kind("c"), "d", "e"}
print(fingerprint(lambda it: choice(kinds) or it in {"x", "y", "z"} or Mode.FAST))"""
    seeds = ({**os.environ, "PYTHONHASHSEED": str(seed)} for seed in range(3))
    assert len({subprocess.check_output([sys.executable, "-c", script], env=variables, timeout=HANG) for variables in seeds}) == 1


@pytest.mark.filterwarnings("ignore")
def test_a_study_notices_a_variable_but_not_what_its_own_calls_change(tmp_path):
    calls, chosen = [], "r1"

    def all_to_one(robots, jobs):
        calls.append(robots)
        return {chosen: jobs}

    def study(seeds):
        return lamma.study(SITE, seeds=seeds, out=tmp_path, factors={"effort": "quick"}, methods={"mine": {"allocator": all_to_one}})

    assert [len(study(seeds).runs) for seeds in (1, 2)] == [1, 2]
    chosen = "r2"
    with pytest.raises(lamma.LammaError, match="variables of all_to_one"):
        study(2)


@pytest.mark.filterwarnings("ignore")
def test_a_study_with_a_function_of_release_0_1_9_is_extended(tmp_path, monkeypatch):
    design = {"out": tmp_path, "factors": {"effort": "quick"}, "methods": {"mine": {"allocator": lambda _, jobs: {"r1": jobs}}}}
    with monkeypatch.context() as earlier:
        earlier.setattr("lamma._fingerprint.fingerprint", _stored_by_0_1_9)
        lamma.study(SITE, seeds=1, **design)
    with pytest.warns(UserWarning, match="no record of the variables"):
        assert len(lamma.study(SITE, seeds=2, **design).runs) == 2


class Caller(Experimenting):
    def test_a_study_stops_when_its_caller_is_killed_and_resumes_whole(self):
        def is_running():
            return subprocess.run(["flock", "--nonblock", "out/.lock", "true"], check=False).returncode != 0

        write("script.py", STUDY)
        variables = os.environ | {"TMPDIR": str(Path.cwd())}
        killed = subprocess.run([sys.executable, "script.py", "die"], env=variables, timeout=HANG, check=False)
        self.assertEqual(killed.returncode, -signal.SIGKILL)
        eventually(lambda: not is_running())
        self.assertNotIn('"key":"run ', Path("out/progress.jsonl").read_text())
        self.assertIn("lamma.study", command("study", "out/study.toml", "--out=out").stderr)
        self.assertEqual(json.loads(subprocess.check_output([sys.executable, "script.py"], timeout=HANG)), ["success"] * 2)
