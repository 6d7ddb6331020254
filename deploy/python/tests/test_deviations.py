"""A result says what happened: stand-ins, crashes and the host's trouble, and comparisons that would be unfair."""

import json
import os
import resource
import signal
import threading
from pathlib import Path

import pytest
import sabotage
from sabotage import (
    KITCHEN,
    MINE,
    SENTENCE,
    chat_models,
    descendants,
    rooms_study,
    watched,
    write_rooms,
)
from studies import LAZY, LAZY_OPTIONS, Experimenting, rows, write
from support import eventually, kill, lamma

STUDY = ["study", "s.toml", "--out=out", "--format=json"]
IN_KITCHEN = [SENTENCE, "--scene=6", "--team=robot1", "--bus=inproc", "--no-improve", "--stall-limit=60"]
IN_ROOMS = ["--world=site", "--no-improve", "--effort=quick", "--format=json", *MINE]
TASK = {"id": "t", "scene": "6", "instruction": SENTENCE, "team": ["robot1"], "goal": [{"object": "Fridge", "contains": ["Apple"]}]}


def columns(*names):
    return [tuple(run[name] for name in names) for run in rows("out/runs.csv")]


def codes(result):
    return [deviation["code"] for deviation in result["deviations"]]


def killing(role, *requests):
    """Kills a process of that role at these requests to the allocator, or else at all."""
    return lambda request, pid: kill(*descendants(pid, role)[-1:]) if request in requests or not requests else None


class Models(Experimenting):
    def test_a_failed_model_is_a_failed_run(self):
        write("t.jsonl", json.dumps(TASK))
        with chat_models() as model:
            write("s.toml", f"seeds = 1\n[task]\ntasks = 't.jsonl'\n[methods]\na = {model('nonsense')}\nb = {model('401')}")
            summary = json.loads(lamma(*STUDY).stdout)
            fault = lamma("fault", *IN_KITCHEN, *model("nonsense"), "--fault=fail robot1 at time 1")
        self.assertEqual(columns("completed"), [("0",)] * 2)
        self.assertEqual(columns("deviations"), [("method-failed",)] * 2)
        self.assertRegex(summary["answer"], r"^In 2 of 2 runs, .* \(method-failed\)")
        self.assertEqual(fault.returncode, 11, fault.stderr)

    def test_the_built_in_model_stands_in_for_an_injected_failure(self):
        self.study(f"{KITCHEN}faults = 'lm nonsense'")
        self.assertEqual(columns("completed", "deviations"), [("1", "model-replaced")])

    def test_a_stand_in_shows_in_text_json_logs_and_report(self):
        with chat_models() as model:
            printed = self.ok("run", *IN_KITCHEN, *model("401"), "--run-dir=run", "--report")
        self.assertEqual(codes(json.loads(Path("run/result.json").read_text())), ["model-replaced"])
        for text in (printed, self.ok("logs", "run"), Path("run/report.html").read_text()):
            self.assertIn("model-replaced", text)

    def test_a_misreading_does_not_win(self):
        with chat_models() as model:
            summary = self.study(f"{KITCHEN}[methods]\nlamma = []\nright = {model('right')}\nhalf = {model('half')}")
        ratios = {pair["method"]: pair["ratio"] for pair in rows("out/pairs.csv") if pair["measure"] == "makespan"}
        self.assertEqual(ratios, {"right": "1", "half": ""})
        self.assertIn("(with “half”), the instruction was interpreted as a different goal", summary["answer"])


class PartialAnswers(Experimenting):
    """A chat model reads the instruction, but leaves a part of its work undone."""

    def check(self, instruction, answers, reason, *options):
        """The run fails, also in a replay. With `--fall-back`, or from a cassette of 0.1.6, it is only flagged."""

        def bench(*more):
            words = ["--tasks=t.jsonl", "--bus=inproc", "--no-improve", "--stall-limit=60", "--format=json", *options, *more]
            return json.loads(self.ok("bench", *words))["tasks"][0]

        write("t.jsonl", json.dumps(TASK | {"instruction": instruction, "team": ["robot1", "robot2"]}))
        write("m.json", json.dumps({"parts": {"parts": [{"text": instruction}]}} | answers))
        with chat_models() as model:
            recorded = bench(*model("m.json"), "--lm=record:new.jsonl", "--out=alone")
        for task in (recorded, bench("--lm=replay:new.jsonl")):
            self.assertEqual((task["outcome"], codes(task)), ("gave_up", ["method-failed"]))
            self.assertIn(reason, task["reason"])
        task = bench("--lm=replay:new.jsonl", "--fall-back", "--out=helped")
        self.assertEqual((task["outcome"], codes(task)), ("success", ["model-replaced"]))

    def test_an_unusable_order_of_the_plans(self):
        facts = {"1": [{"put": "Apple", "in": "Fridge"}, {"make": "LightSwitch", "be": "off"}]}
        answers = {"facts": facts, "order": {"1": ["2"], "2": ["1"]}}
        self.check(f"{SENTENCE} and switch off the light", answers, "did not combine", "--combiner=lm")

    def test_a_deadline_that_only_the_grammar_has_read(self):
        self.check(f"{SENTENCE} within 30 steps", {"facts": sabotage.FACTS["right"]}, "prohibition or deadline")

    def test_a_sub_task_without_robots_and_the_tables_that_show_it(self):
        subtask = {"id": "s1", "text": SENTENCE, "goal": TASK["goal"], "after": [], "robots": [], "lasting": True}
        self.check(SENTENCE, {"parts": {"subtasks": [subtask], "confidence": 0.9}}, "did not name a robot", "--allocator=lm")
        self.assertRegex(self.ok("compare", "alone", "helped", "--out=both"), r"--fall-back.* model-replaced +1 of 1")
        self.assertEqual(len(json.loads(self.ok("compare", "alone", "helped", "--format=json"))["deviations"]), 2)
        for file in ("both/table.md", "both/table.tex", "helped/table.tex"):
            self.assertRegex(Path(file).read_text(), r"(?m)^[^%\n].*Deviations in . of . runs: .*model-replaced")

    def test_a_model_that_was_not_asked_for_robots_is_only_flagged(self):
        write_rooms()
        self.study(rooms_study("bus = 'inproc'", "lm = ['--allocator=lm']"))
        self.assertEqual(columns("completed", "deviations"), [("1", "model-replaced")])
        self.assertIn("Deviations in 1 of 1 runs: model-replaced", Path("out/tables.tex").read_text())


class Trouble(Experimenting):
    def setUp(self):
        super().setUp()
        write_rooms()
        write("s.toml", rooms_study())

    def test_a_crash_is_named_and_not_repeated(self):
        write("s.toml", rooms_study("faults = ['none', 'fail r1 at time 1']"))
        summary = json.loads(watched(*STUDY, on_request=lambda request, _: "crash" if request == 2 else None).stdout)
        self.assertIn("IndexError", " ".join(summary["warnings"]))
        self.assertIn("crashed", summary["answer"])
        self.assertEqual(columns("completed", "deviations"), [("1", ""), ("0", "method-failed")])

    def test_a_run_that_loses_a_robot_from_outside_is_made_again(self):
        summary = json.loads(watched(*STUDY, on_request=killing("robot", 0)).stdout)
        self.assertEqual(columns("makespan"), [("4",)])
        self.assertEqual((columns("deviations"), summary["disturbed_attempts"]), ([("",)], 1))

    def test_a_run_that_is_always_disturbed_is_no_result_until_the_study_resumes(self):
        done = watched(*STUDY, on_request=killing("study-worker"))
        self.assertEqual((done.returncode, columns("completed", "deviations")), (1, [("", "member-lost")]))
        self.assertIn("left out", json.loads(done.stdout)["answer"])
        self.assertEqual(json.loads(watched(*STUDY).stdout)["disturbed_attempts"], 3)
        self.assertEqual(columns("makespan", "deviations"), [("4", "")])

    def test_fault_scale_and_bench_repeat_a_disturbed_run_too(self):
        write("t.jsonl", json.dumps(TASK))
        for request, words in [
            (1, ["fault", "--fault=fail r1 at time 1", "--stall-limit=60", *IN_ROOMS]),
            (0, ["scale", "--agents=2", "--repeats=1", "--world=site", *MINE]),
            (0, ["bench", "--tasks=t.jsonl", "--goals-given", "--stall-limit=60", *MINE]),
        ]:
            done = watched(*words, f"--out={words[0]}", on_request=killing("robot", request))
            self.assertIn("disturbed by external events", done.stderr)
            self.assertEqual({(run["completed"], run["deviations"]) for run in rows(f"{words[0]}/runs.csv")}, {("1", "")})

    def test_bench_fault_and_rank_leave_out_a_run_that_stays_disturbed(self):
        write("t.jsonl", json.dumps(TASK))
        write("c.toml", "world = 'site'\nfaults = ['fail r1 at time 1']\noptions = ['--stall-limit=60', '--no-improve']")
        for clean_runs, code, key, words in [
            (0, 30, "tasks", ["bench", "--tasks=t.jsonl", "--goals-given", "--stall-limit=60", "--format=json", *MINE]),
            (1, 11, "cases", ["fault", "--fault=fail r1 at time 1", "--stall-limit=60", *IN_ROOMS]),
            (0, 11, "runs", ["fault", "rank", "c.toml", "--format=json", *MINE]),
        ]:
            done = watched(*words, f"--out={key}", on_request=killing("robot", *range(clean_runs, 100)))
            self.assertIn("was excluded because all 3 attempts were disturbed", done.stderr)
            results = json.loads(done.stdout)
            self.assertEqual((done.returncode, results["partial"], results[key]), (code, True, []))
            resumed = watched(*words, f"--out={key}")
            self.assertEqual((resumed.returncode, bool(json.loads(resumed.stdout)[key])), (0, True), resumed.stderr)

    def test_the_tables_of_a_fault_experiment_show_a_crash(self):
        words = ["fault", "--fault=fail r1 at time 1", "--stall-limit=60", "--out=out", *IN_ROOMS]
        watched(*words, on_request=lambda request, _: "crash" if request == 2 else None)
        for text in (Path("out/tables.md").read_text(), self.ok("compare", "out")):
            self.assertIn("Deviations in 1 of 1 runs: method-failed", text)

    def test_a_tight_time_limit_does_not_end_the_draw_of_faults(self):
        write("s.toml", rooms_study("bus = 'inproc'\ntime_limit = 0.001\nfaults = 'fail any at time random'", "lamma = []"))
        lamma(*STUDY)
        self.assertIn("cut-short", columns("deviations")[0][0])

    def test_a_history_of_a_later_version_is_refused(self):
        self.study(rooms_study("bus = 'inproc'", "lamma = []"))
        self.assertEqual(json.loads(Path("out/study-history.json").read_text())["version"], 1)
        write("out/study-history.json", '{"version": 2}')
        self.assertIn("of version 2", lamma(*STUDY).stderr)

    def test_only_a_restart_that_no_fault_explains_is_a_deviation(self):
        run = ["run", *IN_ROOMS, "--stall-limit=60"]
        self.assertEqual(codes(json.loads(watched(*run, on_request=killing("coordinator", 0)).stdout)), ["member-lost"])
        for options in (["--fault=kill coordinator in executing"], ["--fault=kill r1 before 1", "--back=0.1"]):
            result = json.loads(watched(*run, *options).stdout)
            self.assertEqual((result["injected"][0]["landed"], codes(result)), (True, ["wall-clock-fault"]), options)

    def test_the_runs_of_a_shard_without_address_space_are_made_by_the_next_command(self):
        write_rooms(robots=8)
        shard = watched(*STUDY, "--shard=1/1", prefix=["sh", "-c", 'ulimit -v 2000000; exec "$@"', "sh"])
        self.assertEqual(shard.returncode, 1, shard.stderr)
        self.assertEqual(watched(*STUDY).returncode, 0)
        self.assertEqual(columns("completed", "deviations"), [("1", "")])

    @pytest.mark.needs("namespaces")
    def test_a_full_disk_gives_a_message_and_the_study_resumes(self):
        def fill(request, pid):
            if request == 0:
                sabotage.fill_disk(pid)

        done = watched("study", "s.toml", "--out=disk/out", on_request=fill, prefix=sabotage.ON_SMALL_DISK)
        self.assertRegex(done.stderr, "No space left on device.*\nexit code (1|30)\n")
        self.assertEqual(columns("makespan", "deviations"), [("4", "")])
        # Nor does a log on a full disk cause a panic.
        self.assertEqual(watched(*STUDY, "-v", prefix=["sh", "-c", 'exec "$@" 2>/dev/full', "sh"]).returncode, 0)

    def test_a_kill_that_the_launcher_reports_late_loses_only_its_victim(self):
        def wake(pid):
            try:
                eventually(lambda: '"kind":"lost"' in Path("run/record.jsonl").read_text())
            finally:
                os.kill(pid, signal.SIGCONT)

        def hold(request, pid):
            if request == 0:
                os.kill(pid, signal.SIGSTOP)
                threading.Thread(target=wake, args=(pid,)).start()

        write_rooms(robots=3, places=6)
        done = watched("run", *IN_ROOMS, "--fault=kill r2 at time 1", "--run-dir=run", on_request=hold)
        entries = map(json.loads, Path("run/record.jsonl").read_text().splitlines())
        self.assertEqual([entry["robot"] for entry in entries if entry["kind"] == "lost"], ["r2"])
        self.assertEqual(done.returncode, 0)
        self.assertNotIn("member-lost", codes(json.loads(done.stdout)))


class Fairness(Experimenting):
    def setUp(self):
        super().setUp()
        write_rooms()
        write("lazy.py", LAZY)

    def lazy_study(self, factors, methods=f"lamma = []\nlazy = {LAZY_OPTIONS}"):
        return rooms_study(factors, methods).replace("mine.py", "lazy.py")

    def test_the_allocators_cpu_time_counts(self):
        write("lazy.py", f"import time\nwhile time.process_time() < 1:\n    pass\n{LAZY}")
        # The second command keeps any shell from replacing itself by the program.
        self.study(self.lazy_study("bus = ['iceoryx2']", "slow = ['--allocator=command:python3 -S lazy.py; true']"))
        self.assertGreaterEqual(float(rows("out/runs.csv")[0]["cpu_ms"]), 1000)

    def test_the_transport_benchmark_counts_the_router(self):
        before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        done = lamma("scale", "--agents=4", "--rounds=500", "--bus=zenoh", "--out=out", "--format=json")
        if done.returncode and "--features zenoh" in done.stderr:
            self.skipTest("this build does not include Zenoh")
        by_kernel = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before
        self.assertGreater(json.loads(done.stdout)["levels"][0]["cpu_s"], 0.85 * by_kernel)

    def test_stages_that_only_the_baseline_had_are_named(self):
        text = self.lazy_study("")
        self.assertIn("“lazy” went through different planning stages", " ".join(self.study(text.replace("no_improve = true", ""))["warnings"]))
        write("s.toml", text)
        self.assertNotIn("stages", self.ok("study", "s.toml", "--out=equal"))

    def test_lost_messages_leave_the_makespan_to_the_other_settings_and_no_method_is_omitted(self):
        methods = "".join(f"{name} = []\n" for name in "abcde") + f"lazy = {LAZY_OPTIONS}"
        answer = self.study(self.lazy_study("faults = ['none', 'loss 5%']\nbus = 'inproc'", methods))["answer"]
        self.assertRegex(answer, r"makespan against “a”: .*“lazy” takes 2\.00 times as long\. .*wall time against “a”")
        self.assertIn("takes no logical time", answer)
        self.assertEqual({pair["faults"] for pair in rows("out/pairs.csv") if pair["measure"] == "makespan"}, {"none"})
        lossy = [run for run in rows("out/runs.csv") if run["faults"] != "none"]
        self.assertEqual({(run["completed"], run["verdict"], run["makespan"], run["service_time"]) for run in lossy}, {("1", "recovered", "", "")})

    def test_a_study_without_any_makespan_answers_with_the_wall_time(self):
        answer = self.study(self.lazy_study("faults = 'loss 5%'\nbus = 'inproc'"))["answer"]
        self.assertRegex(answer, "wall time against")
        self.assertNotIn("makespan against", answer)
        self.assertNotIn("makespan", Path("out/tables.md").read_text() + Path("out/figures/figures.json").read_text())
