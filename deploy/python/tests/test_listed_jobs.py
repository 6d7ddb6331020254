"""Instructions in the world of a site file, judged by the steps that the robots take, and site files from descriptions.

A script on loopback plays the chat model. Sentences, labels and answers are model-written.
"""

import importlib
import json
import os
import shutil
import sys
from pathlib import Path
from typing import ClassVar

from support import lamma
from test_method import WithService, completion
from test_small_models import ROOT, enum_values, schema_of

LAMMA = Path(shutil.which(os.environ.get("LAMMA", "lamma")))
SITES = ROOT / "tests/language/sites"
sys.path.append(str(SITES))
CHECK = importlib.import_module("site_sentences")
ROWS = {row["sentence"]: row for row in map(json.loads, (SITES / "park.jsonl").read_text().splitlines())}
SHOP = """[places]
dock = [0, 0]
hall = [20, 0]
[kinds]
scout = { skills = ["inspect"] }
fitter = { skills = ["wash", "polish"] }
[robots]
eye = { kind = "scout", at = "dock" }
ada = { kind = "fitter", at = "dock" }
bo = { kind = "fitter", at = "dock" }
[tools]
buffer = { at = "dock" }
[work]
inspect = { takes = 10 }
wash = { takes = 10 }
polish = { takes = 10, tool = "buffer" }
[jobs]
"inspect tank" = { at = "hall" }
"wash rail" = { at = "hall", after = "inspect tank" }
"polish bell" = { at = "hall", after = "inspect tank" }
"polish rail" = { at = "hall", after = "wash rail" }
"""


class InPark(WithService):
    def setUp(self):
        super().setUp()
        self.world = CHECK.generate(LAMMA, SITES / "park.toml", Path.cwd())

    def verdict(self, sentence, *options):
        return CHECK.verdict(LAMMA, self.world, ROWS[sentence], options)

    def answering(self, *steps):
        answer = {"steps": steps} if os.environ.get("LAMMA_LM_PROFILE") else {"steps": steps, "unused": []}
        return self.service(lambda body, number: completion(answer))


class Grammar(InPark):
    def test_sentences_are_carried_out_or_stopped_as_labelled(self):
        # The first eight are about wrong successes. `site_sentences.py` runs all rows.
        verdicts = {sentence: self.verdict(sentence) for sentence in [*list(ROWS)[:8], *list(ROWS)[8::3]]}
        self.assertEqual({sentence: why for sentence, (name, why) in verdicts.items() if name != "right"}, {})

    def test_together_is_not_dropped_and_getting_a_thing_is_not_its_job(self):
        world = CHECK.generate(LAMMA, SITES / "shipyard.toml", Path.cwd())
        for sentence in "Sparks and Rosie should weld the handrail together", "Sparks gets the handrail":
            done = lamma("solve", sentence, "--world", world, "--bus=inproc", "--format=json")
            self.assertEqual(json.loads(done.stdout)["outcome"], "needs_clarification", sentence)

    def test_a_named_robot_that_can_do_none_of_the_shared_work_leads_to_a_question(self):
        def solved(sentence):
            return json.loads(lamma("solve", sentence, "--world", self.world, "--bus=inproc", "--format=json").stdout)

        for sentence in "Have fern and mule paint the bench", "Have fern and bo erect the mast":
            self.assertIn("fern cannot do that", solved(sentence).get("reason") or "", sentence)
        self.assertEqual(solved("Have fern and mule paint the bench and water the lawn1")["outcome"], "success")

    def test_others_prepare_for_a_named_robot_while_it_fetches_its_tool(self):
        done = lamma("solve", "Have ada polish the mast", "--world", self.world, "--bus=inproc")
        self.assertRegex(done.stdout, r"\n  ada .*polish\(mast1, plot\) \[84.7, 109.7\]")
        self.assertNotIn("scheduler", done.stdout + done.stderr)

    def test_named_robots_are_scheduled_if_two_of_their_jobs_wait_for_the_same_one(self):
        Path("shop.toml").write_text(SHOP)
        self.succeed("new", "--world=shop", "--site=shop.toml")
        done = lamma("solve", "Have the fitters do the polishing", "--world=shop", "--bus=inproc")
        self.assertEqual((done.returncode, "scheduler" in done.stdout + done.stderr), (0, False), done.stdout)

    def test_a_barred_robot_is_one_entry_in_the_reason(self):
        done = lamma("solve", "Erect the mast without mule", "--world", self.world, "--bus=inproc", "--format=json")
        self.assertRegex(json.loads(done.stdout)["reason"], r" \(forbidden: every step with mule\)$")

    def test_show_says_which_jobs_each_kind_cannot_do_alone(self):
        goals = "(and (painted bench1) (watered lawn1) (polished mast1) (can-paint fern) (mopped cafe-floor))"
        shown = json.loads(lamma("show", "--world", self.world, "--goal", goals, "--format=json").stdout)
        self.assertEqual(shown["unreachable"], ["(can-paint fern)"])
        self.assertEqual(
            {group["names"][0]: [goal[1:4] for goal in group["needs_others_for"]] for group in shown["robots"]},
            {"fern": ["pai", "pol"], "mule": ["wat", "pol", "mop"], "ada": ["pai", "wat", "pol", "mop"]},
        )

    def test_a_question_offers_only_possible_work(self):
        done = lamma("solve", "Frobnicate the signpost", "--world", self.world, "--bus=inproc", "--format=json")
        result = json.loads(done.stdout)
        self.assertEqual([reading["goal"] for reading in result["understood"]["readings"]], [["(painted signpost)"]])
        self.assertIn('"water lawn1", "rake lawn2", "paint bench1"', result["reason"])


class ChatModel(InPark):
    LATER = "Water lawn 1, but not before 200 s"

    def test_an_earliest_time_is_carried_out_in_both_profiles(self):
        for profile in "", "small":
            os.environ["LAMMA_LM_PROFILE"] = profile
            model = self.answering("water lawn1", "not before 200 seconds")
            name, why = self.verdict(self.LATER, *model.flags)
            self.assertEqual((name, len(model.requests)), ("right", 1), why)
        offered = enum_values(schema_of(model.requests[0]))
        self.assertEqual([text for text in offered if "200 seconds" in text], ["not before 200 seconds"])

    def test_an_earliest_time_that_is_dropped_or_inverted_leads_to_a_question(self):
        for steps in ["water lawn1"], ["water lawn1", "within 200 seconds"]:
            name, why = self.verdict(self.LATER, "--assume", *self.answering(*steps).flags)
            self.assertEqual((name, why.split(":")[0]), ("stopped", "needs_clarification"), why)

    def test_the_prompt_lists_the_jobs_and_its_examples_are_among_them(self):
        model = self.answering("move tray1 to gate", "move tray2 to lab")
        self.assertEqual(self.verdict("Deliver the trays", *model.flags)[0], "right")
        system, *examples, _ = model.requests[0]["messages"]
        jobs = next(line for line in system["content"].splitlines() if line.startswith("Jobs.")).split(": ")[-1].split("; ")
        self.assertEqual((len(jobs), "erect mast1" in jobs), (13, True))
        entries = [entry for example in examples[1::2] for entry in json.loads(example["content"])["steps"]]
        others = {entry.split()[0] for entry in entries if entry not in jobs and "every" not in entry}
        self.assertLessEqual(others, {"impossible", "then", "by", "avoid", "within", "except"}, entries)

    def test_work_for_other_objects_and_crews_are_checked_as_for_the_grammar(self):
        for sentence, steps, expected in [
            ("Paint lawn1", ["paint lawn1"], "right"),
            ("Have bo erect mast1", ["erect mast1", "by bo"], "right"),
            ("Erect mast1, but don't use ada", ["erect mast1", "avoid ada"], "right"),
            ("Once lawn2 is raked, take sack1 to the depot", ["rake lawn2", "then", "move sack1 to depot"], "right"),
        ]:
            name, why = self.verdict(sentence, *self.answering(*steps).flags)
            self.assertEqual(name, expected, why)


class Doctor(WithService):
    ANSWERS: ClassVar = {
        "Paint": ["impossible"],
        "Seal": ["seal every crate", "except crate2"],
        "Crate": ["move crate2 to yard"],
        "Have": ["sweep store", "by bo"],
        "Sweep": ["sweep dock", "then", "move crate3 to yard"],
    }

    def advice(self, is_large):
        def respond(body, number):
            if number == 1:
                return completion({"fruit": "quince"})
            steps = self.ANSWERS[body["messages"][-1]["content"].split("Instruction: ")[-1].split()[0]]
            is_free = "unused" in schema_of(body)["properties"]
            return completion({"steps": ["seal crate1"] if is_free and not is_large else steps})

        done = lamma("doctor", "--format=json", *self.service(respond).flags[:2])
        return json.loads(done.stdout)["checks"][-1]["found"]

    def test_it_advises_the_profile_in_which_the_model_is_right(self):
        self.assertRegex(self.advice(True), r"^5 of 5 right in the profile large, .*=large and --time-limit \d+$")
        self.assertRegex(self.advice(False), r"^0 of 1 right in the profile large, and 5 of 5 .*=small and")


class Describe(WithService):
    SAID = "Rex sweeps the hall, which is 40 m from his dock. It takes two minutes. He must keep quiet."
    SITE = """[places]
dock = [0, 0]
hall = [40, 0]
shed = [11.1, 0]
[kinds]
sweeper = { skills = ["sweep"], speed = 0.7 }
[robots]
rex = { kind = "sweeper", at = "dock" }
[jobs]
"sweep floor" = { at = "hall", takes = 120 }
"""

    def describe(self, *sites):
        Path("site.txt").write_text(self.SAID)
        left_out = ['He must keep quiet.\n[tools]\x1b[2J']
        self.model = self.service(lambda body, number: completion({"site": sites[min(number, len(sites)) - 1], "left_out": left_out}))
        return lamma("new", "--world=w", "--describe=site.txt", *self.model.flags[:2])

    def test_errors_go_back_and_guesses_are_marked(self):
        done = self.describe(self.SITE.replace('at = "hall"', 'at = "hal"'), self.SITE)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual({request["model"] for request in self.model.requests}, {"mock"})
        self.assertRegex(self.model.requests[1]["messages"][-1]["content"], "line 10.*hal")
        lines = Path("w/site.toml").read_text().splitlines()
        # 40 km/h would be 11.1 m/s, but the description says 40 m.
        self.assertEqual([line.split()[0] for line in lines if line.endswith("# invented")], ["shed", "sweeper"])
        self.assertEqual(lines[-1], "# - He must keep quiet. [tools] [2J")
        self.assertIn("not expressed: He must keep quiet.", done.stdout)
        self.assertEqual(sorted(os.listdir()), ["site.txt", "w"])
        self.succeed("new", "--world=w", "--site=w/site.toml")
        self.assertIn("already exists", self.describe(self.SITE).stderr)
        self.assertEqual(self.model.requests, [])

    def test_an_answer_cannot_name_a_file(self):
        Path("jobs.csv").write_text("name,at,takes\nsweep floor,hall,5\n")
        tables = self.SITE.split("[jobs]")[0]
        done = self.describe('jobs = "../jobs.csv"\n' + tables, f'distances = "{Path("jobs.csv").resolve()}"\n' + self.SITE)
        self.assertEqual((done.returncode, len(self.model.requests), Path("w").exists()), (11, 3, False), done.stderr)
        self.assertIn("must be a table", done.stderr)

    def test_without_a_chat_model_it_says_what_is_needed(self):
        Path("site.txt").write_text(self.SAID)
        for options in [], ["--lm=offline"]:
            done = lamma("new", "--world=w", "--describe=site.txt", *options)
            self.assertEqual((done.returncode, "needs a chat model" in done.stderr, Path("w").exists()), (20, True, False))
