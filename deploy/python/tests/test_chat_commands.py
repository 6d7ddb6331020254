"""A chat model's short answers in worlds of one's own. A script on loopback plays the model.

Sentences are model-written. Most wrong answers are SmolLM3-3B's.
"""

import json
import math

from test_method import WithService, completion
from test_small_models import ROOT, enum_values, schema_of, solve

WORLDS = ROOT / "tests/language/chat"


def steps(result):
    return [" ".join([step["action"], step["robot"], *step["args"]]) for step in result["plan"]["actions"]]


def goals(result):
    return [goal for subtask in result["understood"]["subtasks"] for goal in subtask["goal"]]


class Commands(WithService):
    def read(self, said, answer, *options, world="zoo", probability=1.0):
        """The result for an answer, whose texts the schema must offer."""
        entries = answer.split("; ") if isinstance(answer, str) else answer
        status, response = completion({"steps": entries})
        tokens = [('{"steps": [', 0), (json.dumps(entries)[1:-1], math.log(probability)), ("]}", 0)]
        response["choices"][0]["logprobs"] = {"content": [{"token": text, "logprob": value} for text, value in tokens]}
        self.model = self.service(lambda body, number: (status, response))
        result = solve(said, "--world", WORLDS / world, *self.model.flags, *options)
        offered = enum_values(schema_of(self.model.requests[0]))
        self.assertEqual([it for it in entries if isinstance(it, str) and it not in offered], [])
        return result

    def done(self, *args, **options):
        result = self.read(*args, **options)
        self.assertEqual((result["outcome"], len(self.model.requests)), ("success", 1), result.get("reason"))
        return result

    def test_commands_groups_and_amounts_become_goals(self):
        for world, said, answer, expected in [
            ("zoo", "Muck out the barn", "sweep barn", ["(not (dirty barn))"]),
            ("zoo", "The owl still hasn't had anything to eat", "feed owl", ["(fed owl)"]),
            ("zoo", "Alimenta a todas las aves, por favor", "feed every bird", ["(fed owl)", "(fed parrot)", "(fed penguin)"]),
            ("printshop", "Imprima os cartazes, por favor", "print posters", ["(printed j103)"]),
            ("printshop", "Top the Ricoh up to five reams", "set printer A reams to 5", ["(>= (reams prn_a) 5)"]),
            (
                "printshop",
                "All the college's jobs go to the dock, bar the thesis",
                "move every college job to dock; except thesis",
                ["(loc j105 dock)", "(loc j106 dock)"],
            ),
        ]:
            self.assertEqual(goals(self.done(said, answer, world=world)), expected)

    def test_each_goal_has_its_clause(self):
        result = self.done("Sweep the barn and feed the owl", "feed owl; sweep barn")
        self.assertEqual([it["text"] for it in result["understood"]["subtasks"]], ["feed the owl", "Sweep the barn"])

    def test_modifiers_bind_the_plan(self):
        # Moss stands in the barn.
        self.assertEqual(steps(self.done("Muck out the barn", "sweep barn")), ["sweep moss barn"])
        for said, answer in [
            ("Kito, muck out the barn", "sweep barn; by kito"),
            ("Kito, muck out the barn", "by kito; sweep barn"),
            ("Muck out the barn, but not with Moss", "sweep barn; not by moss"),
            ("Muck out the barn without Moss", "sweep barn; avoid moss"),
        ]:
            self.assertIn("sweep kito barn", steps(self.done(said, answer)))
        allocated = self.done("Muck out the barn", [{"goal": "sweep barn", "allocated": ["kito"]}], "--allocator=lm")
        self.assertIn("sweep kito barn", steps(allocated))
        self.assertIn("sweep", steps(self.done("Weigh the owl, then muck out the barn", "weigh owl; then; sweep barn"))[-1])
        plan = steps(self.done("Schlep the bucket to the aviary, shunning the plaza", "move bucket to aviary; avoid plaza"))
        self.assertEqual([step for step in plan if step.endswith("plaza")], [])
        self.done("Muck out the aviary within 9 steps", "sweep aviary; within 9 steps")
        self.assertEqual(self.read("Muck out the aviary within 2 steps", "sweep aviary; within 2 steps")["outcome"], "gave_up")

    def test_what_an_answer_does_not_keep_leads_to_a_question(self):
        for said, answer, reason in [
            ("Muck out the barn after you feed the owl", "sweep barn; feed owl", '"after"'),
            ("Sweep the barn after you feed the owl", "sweep barn; then; feed owl", '"after"'),
            ("Muck out the barn and the plaza, plaza first", "sweep barn; then; sweep plaza", '"first"'),
            ("Muck out the barn and the plaza. The barn has 3 steps", "sweep barn; sweep plaza; within 3 steps", '"3 steps"'),
            ("Kito, muck out the barn and the plaza", "sweep barn; sweep plaza; by kito", "kito may be meant"),
            ("Nourish two of the birds", "feed every bird", '"two of"'),
            ("Nourish all the birds", "feed owl; feed parrot", '"all"'),
            ("Nourish all the birds", "feed every animal", '"all"'),
            ("Nourish and weigh the owl", "feed owl", '"weigh"'),
            ("Bitte die Ziege füttern und wiegen", "feed goat", '"und wiegen"'),
            ("The penguin needs feeding. She's scared of Kito", "send kito to pool; feed penguin", "does not ask for"),
            ("The bucket is still in the kitchen", "move bucket to kitchen", "holds already"),
            ("The barn doesn't need sweeping", "sweep barn", "need sweeping"),
            ("Have Moss weigh the giraffe", "weigh giraffe; by moss", "moss cannot do that"),
        ]:
            result = self.read(said, answer)
            self.assertEqual(result["outcome"], "needs_clarification", said)
            self.assertIn(reason, result["reason"])

    def test_a_forced_token_leads_to_a_question_unless_the_grammar_agrees(self):
        said = "Vaccinate the goat"
        self.assertIn("no command", self.read(said, "feed goat", "--lm=record:c.jsonl", probability=0.05)["reason"])
        self.assertIn("no command", solve(said, "--world", WORLDS / "zoo", "--lm=replay:c.jsonl")["reason"])
        self.done("Feed the goat", "feed goat", probability=0.05)

    def test_a_service_that_refuses_probabilities_is_asked_without(self):
        refusal = 403, {"error": {"message": "You are not allowed to request logprobs from this model"}}
        service = self.service(lambda body, _: refusal if "logprobs" in body else completion({"steps": ["sweep barn"]}))
        self.assertEqual(solve("Muck out the barn", "--world", WORLDS / "zoo", *service.flags)["outcome"], "success")
        self.assertEqual([body["response_format"]["type"] for body in service.requests], ["json_schema"] * 2)
