"""Chat services as they really answer, the temperature, and cassettes whose prompts have changed."""

import json
import re
from pathlib import Path

from support import lamma
from test_method import (
    KITCHEN,
    SAID,
    WithService,
    calls,
    completion,
    prompt_of,
    right_answer,
)


def solve(*options, said=SAID, where=KITCHEN):
    done = lamma("solve", said, *where, "--bus=inproc", "--format=json", *options)
    return done.returncode, json.loads(done.stdout or "{}")


def codes(result):
    return [deviation["code"] for deviation in result["deviations"]]


class Services(WithService):
    def assert_read_by_the_model(self, *options):
        code, result = solve(*options)
        self.assertEqual((code, codes(result)), (0, []), result)
        return result

    def test_an_empty_reply_is_requested_again_also_in_a_replay(self):
        service = self.service(lambda _, number: completion("") if number == 1 else None)
        for model in "record:c.jsonl", "replay:c.jsonl":
            self.assertEqual(self.assert_read_by_the_model(*service.flags, "--lm", model)["model"]["requests"], 3)

    def test_an_answer_in_the_reasoning_field_is_read(self):
        for key, form in ("reasoning_content", "{}"), ("reasoning", "Let me see.\n```json\n{}\n```\n"):

            def respond(body, _, key=key, form=form):
                message = {"content": "", key: form.format(json.dumps(right_answer(body)))}
                return 200, {"choices": [{"message": message, "finish_reason": "stop"}]}

            self.assertEqual(self.assert_read_by_the_model(*self.service(respond).flags)["model"]["requests"], 2)

    def test_a_flagged_prompt_is_sent_once_and_not_carried_out(self):
        moderated = {"code": 403, "message": "Your input was flagged", "metadata": {"reasons": ["violence"]}}
        for status, error in (400, {"code": "invalid_prompt"}), (403, moderated), (200, moderated):
            service = self.service(lambda *_, reply=(status, {"error": error}): reply)
            code, result = solve(*service.flags)
            self.assertEqual((code, codes(result), len(service.requests)), (12, [], 1), status)

    def test_status_405_leads_to_a_weaker_format_only_if_it_names_the_format(self):
        def respond(body, number):
            if body["response_format"]["type"] == "json_schema":
                return 405, {"detail": "json_schema response format is not supported for this model"}
            name = "parts" if number == 2 else "facts"
            return completion(right_answer({"response_format": {"json_schema": {"name": name}}}))

        self.assert_read_by_the_model(*self.service(respond).flags)
        service = self.service(lambda *_: (405, {"detail": "Method Not Allowed"}))
        self.assertEqual((codes(solve(*service.flags)[1]), len(service.requests)), (["model-replaced"], 1))


class Temperature(WithService):
    def test_it_is_sent_stored_and_replayed(self):
        service = self.service()
        solve(*service.flags)
        solve(*service.flags, "--lm-temperature=0.7", "--lm=record:c.jsonl", "--run-dir=run")
        self.assertEqual([repr(body["temperature"]) for body in service.requests], ["0", "0", "0.7", "0.7"])
        self.assertEqual(json.loads(Path("run/run.json").read_text())["options"]["lm_temperature"], 0.7)
        self.assertEqual(solve("--lm=replay:c.jsonl")[0], 0)
        self.assertNotEqual(solve("--lm=replay:c.jsonl", "--lm-temperature=1")[0], 0)
        for wrong in "-1", "2.5", "nan", "warm":
            self.assertIn("from 0 to 2", lamma("solve", SAID, *KITCHEN, f"--lm-temperature={wrong}").stderr)

    def test_a_server_that_refuses_greedy_sampling_still_answers(self):
        def error(message):
            return 400, {"object": "error", "message": message, "type": "invalid_request_greedy_sampling"}

        def wants_top_p(body, _):
            return None if body.get("top_p") == 1 else error("top_p must be 1 when using greedy sampling.")

        def never_greedy(body, _):
            return error("This model must sample.") if body.get("temperature") == 0 else None

        for respond, temperature in (wants_top_p, 0), (never_greedy, None):
            service = self.service(respond)
            for model in "record", "replay":
                code, result = solve(*service.flags, f"--lm={model}:{respond.__name__}.jsonl")
                self.assertEqual((code, codes(result)), (0, []), result)
            self.assertEqual([body.get("temperature") for body in service.requests], [0, temperature, temperature])

    def test_a_chosen_one_that_is_refused_is_a_deviation(self):
        service = self.service(lambda body, _: (400, {"error": "Unsupported: temperature"}) if "temperature" in body else None)
        self.assertEqual(codes(solve(*service.flags)[1]), [])
        for options in [*service.flags, "--lm-temperature=0.2", "--lm=record:c.jsonl"], ["--lm=replay:c.jsonl"]:
            code, result = solve(*options)
            self.assertEqual((code, codes(result)), (0, ["parameter-refused"]))
            self.assertIn("refused `temperature`", str(result["understood"]["assumptions"]))

    def test_a_standing_team_sends_it(self):
        service = self.service()
        self.succeed("new", "--world=site", "--robots=2", "--goals=2")
        team = self.up("site", *service.flags, "--lm-temperature=1")
        self.succeed("submit", "Bring tote1 to bay3", f"--run={team.run_dir}", "--wait")
        self.assertEqual({body["temperature"] for body in service.requests}, {1})

    def test_a_study_compares_temperatures(self):
        service = self.service()
        goal = [{"object": "Fridge", "contains": ["Tomato"]}]
        task = {"id": "t", "scene": "FloorPlan6", "instruction": SAID, "team": ["robot1"], "goal": goal}
        Path("tasks.jsonl").write_text(json.dumps(task))
        methods = [f"{name} = {json.dumps([*service.flags, '--lm-temperature', value])}" for name, value in (("cold", "0"), ("warm", "1.5"))]
        Path("study.toml").write_text("\n".join(["version = 1", "seeds = 1", "[task]", 'tasks = "tasks.jsonl"', "[methods]", *methods]))
        self.succeed("study", "study.toml", "--out=out")
        self.assertEqual({body["temperature"] for body in service.requests}, {0, 1.5})


class ExtraFields(WithService):
    EXTRA = '--lm-extra={"enable_thinking": false}'

    def picky(self):
        refusal = 400, {"error": {"message": "parameter.enable_thinking must be set to false for non-streaming calls"}}
        return self.service(lambda body, _: None if body.get("enable_thinking") is False else refusal)

    def test_they_are_sent_and_replayed(self):
        service = self.picky()
        self.assertEqual(codes(solve(*service.flags)[1]), ["model-replaced"])
        replay = "--lm=replay:c.jsonl"
        for options in [*service.flags, self.EXTRA, "--lm=record:c.jsonl"], [replay], [replay, self.EXTRA]:
            code, result = solve(*options)
            self.assertEqual((code, codes(result)), (0, []), options)
        self.assertIn("record it again", str(solve(replay, '--lm-extra={"enable_thinking": true}')))

    def test_a_standing_team_a_study_and_the_doctor_send_them(self):
        service = self.service()
        self.succeed("new", "--world=site", "--robots=2", "--goals=2")
        team = self.up("site", *service.flags, self.EXTRA)
        method = f"mine = {json.dumps([*service.flags, self.EXTRA])}"
        task = 'task = { world = "site", instruction = "Bring tote1 to bay3" }'
        Path("study.toml").write_text(f"version = 1\nseeds = 1\n{task}\n[methods]\n{method}")
        for words in [
            ["submit", "Bring tote1 to bay3", f"--run={team.run_dir}", "--wait"],
            ["study", "study.toml", "--out=out"],
            ["doctor", *service.flags, self.EXTRA],
        ]:
            service.requests.clear()
            done = lamma(*words)
            self.assertEqual({body.get("enable_thinking") for body in service.requests}, {False}, done.stderr)

    def test_mistakes_are_refused(self):
        for wrong, cure in ("[1]", "a JSON object"), ('{"temperature": 1}', "--lm-temperature"), ('{"stream": true}', "remove"):
            done = lamma("solve", SAID, *KITCHEN, f"--lm-extra={wrong}")
            self.assertEqual((done.returncode, cure in done.stderr), (20, True), done.stderr)


class ChangedPrompts(WithService):
    def reword(self, *names):
        self.succeed("new", "--prompts", "mine")
        for name in names:
            file = Path("mine", f"{name}.txt")
            file.write_text(file.read_text().replace("--- system\n", "--- system\nPlease be careful.\n"))

    def test_an_answer_is_found_by_its_question_and_the_result_says_so(self):
        # The first answer about the facts is sent back.
        service = self.service(lambda _, number: completion({"1": ["Zeppelin at Fridge"]}) if number == 2 else None)
        _, recorded = solve(*service.flags, "--combiner=lm", "--lm=record:c.jsonl")
        self.assertEqual(list(map(prompt_of, service.requests)), ["parts", "facts", "facts", "order"])
        self.assertEqual(codes(solve("--combiner=lm", "--lm=replay:c.jsonl")[1]), [])
        self.reword("facts", "order")
        Path("old.jsonl").write_text(re.sub(r'"question":\{.*?"world":"\w+"\},', "", Path("c.jsonl").read_text()))
        for cassette in "c", "old":
            options = ["--combiner=lm", f"--lm=replay:{cassette}.jsonl", "--lm-prompts=mine"]
            code, result = solve(*options, f"--run-dir={cassette}")
            self.assertEqual((code, codes(result), result["model"]["requests"]), (0, ["prompt-changed"], 4))
            self.assertEqual(result["plan"]["actions"], recorded["plan"]["actions"])
            self.assertTrue(result["deviations"][0]["text"].endswith(": facts, order"))
            self.assertIn("a different prompt", str(result["understood"]["assumptions"]))
            self.assertEqual(sum("a different prompt" in text for text in calls(cassette).values()), 3)
            for other in {"said": "Slice the tomato"}, {"where": ["--scene=FloorPlan15", "--team=robot1,robot2"]}:
                self.assertIn("record it again", str(solve(*options, **other)), other)

    def test_the_same_request_comes_first(self):
        self.reword("facts")
        service = self.service()
        solve(*service.flags, "--lm=record:c.jsonl")
        other = {"1": ["Tomato at Fridge"], "2": ["LightSwitch off", "Fridge open"], "unused": []}
        service = self.service(lambda body, _: completion(other) if prompt_of(body) == "facts" else None)
        solve(*service.flags, "--lm=record:c.jsonl", "--lm-prompts=mine")
        result = solve("--lm=replay:c.jsonl")[1]
        self.assertEqual((codes(result), result["model"]["requests"]), ([], 2))
        self.assertNotEqual(result["understood"], solve("--lm=replay:c.jsonl", "--lm-prompts=mine")[1]["understood"])

    def test_in_another_world_the_state_is_part_of_the_question(self):
        for name, seed in ("site", 0), ("other", 1):
            self.succeed("new", f"--world={name}", "--robots=2", "--goals=2", f"--seed={seed}")
        said = "Bring tote1 to bay3"
        solve(*self.service().flags, "--lm=record:c.jsonl", said=said, where=["--world=site"])
        # The profile changes the whole prompt.
        Path("c.jsonl").write_text(Path("c.jsonl").read_text().replace('"format":8', '"format":8,"profile":"small"'))
        code, result = solve("--lm=replay:c.jsonl", said=said, where=["--world=site"])
        self.assertEqual((code, codes(result)), (0, ["prompt-changed"]))
        self.assertIn("record it again", str(solve("--lm=replay:c.jsonl", said=said, where=["--world=other"])))
