"""A small chat model's short answers in worlds of one's own. A script on loopback plays the model.

Sentences are model-written. Most wrong answers are SmolLM3-3B's.
"""

import json
import math
from pathlib import Path

from test_method import completion
from test_small_models import ROOT, WithSmallModel, enum_values, schema_of, solve

WORLDS = ROOT / "tests/language/chat"


def steps(result):
    return [" ".join([step["action"], step["robot"], *step["args"]]) for step in result["plan"]["actions"]]


def goals(result):
    return [goal for subtask in result["understood"]["subtasks"] for goal in subtask["goal"]]


def with_probability(key, value, probability):
    status, response = completion({key: value})
    tokens = [(f'{{"{key}": ', 0), (json.dumps(value), math.log(probability)), ("}", 0)]
    response["choices"][0]["logprobs"] = {"content": [{"token": text, "logprob": value} for text, value in tokens]}
    return status, response


YES, NO = with_probability("same", "yes", 0.9), with_probability("same", "no", 0.9)


class Commands(WithSmallModel):
    def read(self, said, answer, *options, world="zoo", probability=1.0, verdict=YES):
        """The result for an answer, whose texts the schema must offer. By default, the model would verify anything."""
        entries = answer.split("; ") if isinstance(answer, str) else answer
        response = with_probability("steps", entries, probability)
        self.model = self.service(lambda body, _: verdict if body["messages"][-1]["content"].startswith("Person:") else response)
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
            ("water-lab", "Disinfect reception", "disinfect reception", ["(decon rcv)"]),
            ("water-lab", "The engineer would like to see amr3 at reception", "move amr3 to reception", ["(pos amr3 rcv)"]),
            ("water-lab", "Scan alle Proben der Schule", "scan every sample from school", ["(logged s101)", "(logged s104)"]),
            ("winery", "Stash the chardonnay cask down in the cave", "move barrel2 to cave", ["(located barrel2 cave)"]),
            ("printshop", "Bung 2 reams into the Xerox", "set printer B reams to 3", ["(>= (reams prn_b) 3)"]),
            ("zoo", "Nourish two of the birds", "feed two birds", ["(fed owl)", "(fed parrot)"]),
            ("printshop", "How come nobody's printed the bistro's order? They keep ringing", "print menus", ["(printed j102)"]),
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
            ("Kito, muck out the barn, shunning the clinic", "sweep barn; avoid clinic; by kito"),
            ("Sweep the barn and feed the owl, but not with poor Moss", "sweep barn; feed owl; not by moss"),
            ("Muck out the barn. Moss is poorly, so send one of the others", "sweep barn; by juno"),
            ("Muck out the barn without Moss", "sweep barn; avoid moss"),
        ]:
            self.assertIn("sweep kito barn", steps(self.done(said, answer)))
        kept_out = self.done("Keep Kito out of the clinic, and muck out the barn", "sweep barn; avoid clinic; by kito")
        self.assertEqual(steps(kept_out), ["sweep moss barn"])
        self.assertIn("sweep", steps(self.done("Weigh the owl, then muck out the barn", "weigh owl; then; sweep barn"))[-1])
        plan = steps(self.done("Schlep the bucket to the aviary, shunning the plaza", "move bucket to aviary; avoid plaza"))
        self.assertEqual([step for step in plan if step.endswith("plaza")], [])
        self.done("Nourish the owl, but before that weigh the goat", "weigh goat; then; feed owl")
        self.done("Muck out the barn before that goat is fed", "sweep barn; then; feed goat")
        self.done("Nourish all the animals we have", "feed every animal")
        self.done("In this order: nourish the owl, weigh the goat", "feed owl; then; weigh goat")
        self.done("Muck out the aviary within 9 steps", "sweep aviary; within 9 steps")
        self.assertEqual(self.read("Muck out the aviary within 2 steps", "sweep aviary; within 2 steps")["outcome"], "gave_up")

    def test_what_an_answer_does_not_keep_leads_to_a_question(self):
        for said, answer, reason in [
            ("Muck out the barn after you feed the owl", "sweep barn; feed owl", '"after"'),
            ("Sweep the barn after you feed the owl", "sweep barn; then; feed owl", '"after"'),
            ("Muck out the barn and the plaza, plaza first", "sweep barn; then; sweep plaza", '"first"'),
            ("Muck out the barn after nourishing the owl", "sweep barn; then; feed owl", '"after"'),
            ("Muck out the barn when the owl has been fed", "sweep barn; feed owl", '"when"'),
            ("Muck out the barn after you feed the owl, if that's ok", "sweep barn; feed owl", '"after"'),
            ("Muck out the barn unless it is dirty", "sweep barn", '"unless"'),
            ("Muck out the barn within 9 steps if it is dirty", "sweep barn", '"9 steps"'),
            ("Muck out the barn after 10 steps", ["sweep barn", {"within": 10}], '"10 steps"'),
            ("Muck out the barn within a minute", "sweep barn", '"a minute"'),
            ("Schlep the bucket to the aviary via the clinic", "move bucket to aviary; avoid clinic", '"via"'),
            ("Schlep two items to the pool", "move any item to pool; move any item to pool", "twice"),
            ("Bitte zwei Sachen zum Becken bringen", "move any item to pool; move any item to pool", "twice"),
            ("In this order: nourish the owl, weigh the goat", "feed owl; weigh goat", '"order"'),
            ("Nourish the owl, the goat and the zebra, in that order", "feed owl; then; feed goat; feed zebra", '"order"'),
            ("Nourish the owl, but before that weigh the goat", "feed owl; then; weigh goat", '"before"'),
            ("Nourish the owl, but before that, weigh the goat", "feed owl; then; weigh goat", '"before"'),
            ("Nourish every animal that we have borrowed", "feed every animal", "borrowed"),
            ("Put the goat in a new harness", "weigh goat", "a new harness"),
            ("Vaccinate the goat", "weigh goat; feed goat", "nothing in the instruction asks for"),
            ("Bitte die Ziege nicht füttern", "feed goat", '"nicht"'),
            ("Before anything else, nourish all the birds and the goat", "feed goat", '"all"'),
            ("Nourish the goat without going through the food room", "feed goat", "without going"),
            ("Kito isn't safe in the pool", "send kito to pool", "isn't safe"),
            ("Nourish the hooter and wash the statue", "feed owl", "the statue"),
            ("Muck out the barn after you feed the owl", ["sweep barn", "feed owl", {"unused": "afternoon"}], '"after"'),
            ("Feed the owl and the goat. You have 9 steps for the hairy chap", "feed owl; within 9 steps; feed goat", "9 steps"),
            ("Kito, muck out the barn", "sweep barn; avoid kito", '"Kito"'),
            ("Nourish two birds and muck out the aviary", "feed owl; feed penguin", "names aviary"),
            ("Nourish all the birds and put the lights on at the pool", "feed every bird", "names pool"),
            ("Muck out the barn after you feed the owl, and weigh the goat", "sweep barn; feed owl; weigh goat", '"after"'),
            ("Muck out the barn, and nourish all the birds in 9 steps", "sweep barn; feed every bird; within 9 steps", "9 steps"),
            ("Nourish two birds", "feed every bird", '"two birds"'),
            ("Nourish all the birds and the goat", "feed goat", '"all"'),
            ("Nourish all the birds bar the owl", "feed every bird", '"bar"'),
            ("Nourish the owl and weigh it, and weigh the goat", "feed owl; weigh goat", '"weigh"'),
            ("The goat can't eat today", "feed goat", "can't eat"),
            ("The owl is not hungry", "feed owl", "not hungry"),
            ("do the same with the other one", "feed owl", "does not ask for"),
            ("Kito, muck out the barn and the plaza", "sweep barn; sweep plaza; by kito", "kito may be intended"),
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

    def test_a_deadline_binds_what_its_sentence_names(self):
        said = "Muck out the aviary and the barn. The {} has 2 steps"
        self.done(said.format("barn"), "sweep barn; sweep aviary; within 2 steps")
        self.assertEqual(self.read(said.format("aviary"), "sweep aviary; sweep barn; within 2 steps")["outcome"], "gave_up")

    def test_a_modifier_without_its_command_is_sent_back(self):
        self.read("Kito, muck out the barn", "sweep barn; then; by kito")
        self.assertIn("must follow the command", self.model.requests[1]["messages"][-1]["content"])

    def test_a_negation_that_is_passed_over_is_read_back(self):
        for remark, words in ("the gate isn't open yet", "isn't open yet"), ("don't rush", "don't rush"):
            self.assertIn(words, self.done(f"Muck out the barn, {remark}", "sweep barn")["understood"]["read_back"])

    def test_only_a_sure_yes_settles_a_doubt_about_words(self):
        for world, said, answer, probability in [
            ("theatre", "Give the witches' big pot a fresh coat", "paint cauldron", 1),
            ("zoo", "Nourish the goat", "feed goat", 0.05),
            ("zoo", "Size up the giraffe", "weigh giraffe", 0.4),
            ("zoo", "Bitte die Ziege füttern", "feed goat", 0.4),
            ("zoo", "The vet can't work out the parrot's dose without knowing how heavy he is", "weigh parrot", 1),
        ]:
            result = self.read(said, answer, world=world, probability=probability)
            self.assertEqual((result["outcome"], len(self.model.requests)), ("success", 2), said)
            self.assertIn(f'interpreted it as "{answer}"', " ".join(result["understood"]["assumptions"]))
            result = self.read(said, answer, world=world, probability=probability, verdict=NO)
            self.assertEqual(result["outcome"], "needs_clarification", said)
        for verdict in with_probability("same", "yes", 0.7), completion("maybe"), (401, {}):
            self.assertIn("no command", self.read("Nourish the goat", "feed goat", probability=0.05, verdict=verdict)["reason"])
        self.assertEqual(self.read("Give the prop a fresh coat", "paint cauldron", world="theatre")["outcome"], "needs_clarification")

    def test_a_verification_is_replayed(self):
        self.read("Nourish the goat", "feed goat", "--lm=record:c.jsonl", probability=0.05)
        self.assertEqual(solve("Nourish the goat", "--world", WORLDS / "zoo", "--lm=replay:c.jsonl")["outcome"], "success")

    def test_a_group_may_be_selected_by_a_number_or_by_a_part_of_a_property(self):
        said = "Hand in whatever passengers left on 245"
        self.done(said, "hand in phone; hand in wallet", world="bus-depot")
        self.assertIn('"whatever"', self.read(said, "hand in phone; hand in wallet; hand in violin", world="bus-depot")["reason"])
        self.done("Spruce up all the school buses", "vacuum int every school_service bus", world="bus-depot")

    def test_a_robot_that_is_kept_from_a_whole_sentence_is_noted(self):
        result = self.done("Sweep the barn and feed the owl, but not with poor Moss", "sweep barn; feed owl; not by moss")
        self.assertIn("more is forbidden than was said", str(result["understood"]["assumptions"]))

    def test_one_effect_that_holds_already_does_not_pass_for_the_work(self):
        world = Path("wet").resolve()
        world.mkdir()
        (world / "domain.pddl").write_text("""(define (domain wet) (:requirements :typing) (:types robot floor)
            (:predicates (damp ?f - floor) (grubby ?f - floor))
            (:action swab :parameters (?r - robot ?f - floor) :effect (and (damp ?f) (not (grubby ?f)))))""")
        (world / "problem.pddl").write_text("""(define (problem p) (:domain wet) (:objects r1 - robot hall - floor)
            (:init (damp hall) (grubby hall)) (:goal (damp hall)))""")
        self.assertIn("also has other effects", self.read("Zhuzh the hall", "swab hall", world=world)["reason"])
        self.assertEqual(steps(self.done("Zhuzh the hall", "swab hall; make not grubby hall", world=world)), ["swab r1 hall"])

    def test_a_forced_goal_leads_to_a_question_in_the_household(self):
        status, response = completion({"1": ["Bread at Fridge"]})
        response["choices"][0]["logprobs"] = {"content": [{"token": '{"1": ["Bread at Fridge"]}', "logprob": -5}]}
        said = "Leg die Banane in den Kühlschrank"
        service = self.service(lambda body, _: (status, response) if "logprobs" in body else completion({"parts": [{"text": said}]}))
        result = solve(said, "--scene", "FloorPlan1", "--team", "robot1", *service.flags)
        self.assertIn('has taken "Bread at Fridge"', result["reason"])
        del response["choices"][0]["logprobs"]
        self.assertIn("no probabilities", str(solve(said, "--scene", "FloorPlan1", "--team", "robot1", *service.flags)["understood"]))

    def test_places_that_are_copied_from_the_prompt_are_no_success(self):
        said, copied = "Send a robot to the sink", {"1": ["Spatula at SinkBasin", "Spoon at SinkBasin"]}
        service = self.service(lambda body, _: completion(copied if "logprobs" in body else {"parts": [{"text": said}]}))
        result = solve(said, "--scene", "FloorPlan1", "--team", "robot1", *service.flags)
        self.assertIn("does not ask for Spatula", result.get("reason") or "")

    def test_the_grammar_keeps_a_chain_of_orders_and_asks_about_second_meanings(self):
        chain = solve("Print the flyers before the menus, and the menus before the posters", "--world", WORLDS / "printshop")
        self.assertEqual([it["after"] for it in chain["understood"]["subtasks"]], [[], ["s1"], ["s2"]])
        said = "Print the flyers before the menus and the posters, and the menus before the certificates"
        part = solve(said, "--world", WORLDS / "printshop")
        self.assertEqual([it["after"] for it in part["understood"]["subtasks"] if it["goal"] == ["(printed j102)"]], [["s1"]])
        spill = solve("Tow 104 to lane A. Diesel spill in the yard, nothing is to go in there.", "--world", WORLDS / "bus-depot")
        self.assertFalse(spill["outcome"] == "success" and "yard" in str(steps(spill)))
        for world, said, reason in [
            ("printshop", "flyers need printing, give that one to amr3", "who does the work"),
            ("printshop", "Print the flyers before the menus and the posters, and the menus before the flyers", "order"),
            ("printshop", "Print the flyers before the menus, and the menus before the flyers", "circular"),
            ("printshop", "rush jobs to reception", "may describe"),
            ("theatre", "ghost light off", "may describe"),
            ("zoo", "The clinic needs a bale. Hay or straw, but just the one.", "may narrow"),
        ]:
            self.assertIn(reason, solve(said, "--world", WORLDS / world).get("reason") or "", said)

    def test_a_forced_token_leads_to_a_question_unless_the_grammar_agrees(self):
        said = "Vaccinate the goat"
        self.assertIn("no command", self.read(said, "feed goat", "--lm=record:c.jsonl", probability=0.05, verdict=NO)["reason"])
        self.assertIn("no command", solve(said, "--world", WORLDS / "zoo", "--lm=replay:c.jsonl")["reason"])
        self.done("Feed the goat", "feed goat", probability=0.05)

    def test_a_service_that_refuses_probabilities_is_asked_without(self):
        refusal = 403, {"error": {"message": "You are not allowed to request logprobs from this model"}}
        service = self.service(lambda body, _: refusal if "logprobs" in body else completion({"steps": ["sweep barn"]}))
        result = solve("Muck out the barn", "--world", WORLDS / "zoo", *service.flags)
        self.assertEqual(result["outcome"], "success")
        self.assertIn("no probabilities", str(result["understood"]["assumptions"]))
        self.assertEqual([body["response_format"]["type"] for body in service.requests], ["json_schema"] * 2)
