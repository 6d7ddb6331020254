"""What a large chat model is told, how far it is trusted, and servers as they really answer.

A script on loopback plays the model. Sentences and answers are model-written.
"""

import json
import math
import os
import re
import subprocess
import sys
from collections import Counter
from itertools import pairwise
from pathlib import Path

from support import lamma
from test_chat_commands import goals, steps
from test_method import WithService, completion, prompt_of
from test_small_models import ROOT, enum_values, nodes, schema_of, solve

ZOO = ROOT / "tests/language/chat/zoo"
DOMAIN = """(define (domain site) (:requirements :typing) (:types robot item place)
  (:predicates (robot-at ?r - robot ?p - place) (item-at ?i - item ?p - place) (carries ?r - robot ?i - item)
               (next ?a ?b - place) (swept ?p - place))
  (:action drive :parameters (?r - robot ?a ?b - place) :precondition (and (robot-at ?r ?a) (next ?a ?b))
    :effect (and (not (robot-at ?r ?a)) (robot-at ?r ?b)))
  (:action pick :parameters (?r - robot ?i - item ?p - place) :precondition (and (robot-at ?r ?p) (item-at ?i ?p))
    :effect (and (not (item-at ?i ?p)) (carries ?r ?i)))
  (:action drop :parameters (?r - robot ?i - item ?p - place) :precondition (and (robot-at ?r ?p) (carries ?r ?i))
    :effect (and (not (carries ?r ?i)) (item-at ?i ?p)))
  (:action sweep :parameters (?r - robot ?p - place) :precondition (robot-at ?r ?p) :effect (swept ?p)))"""
HOUSE = {"vacuum-cleaner": "depot", "ladder": "depot", "mop": "depot"}, ["depot", "hall", "kitchen"]
HOOVER = "Take the hoover to the hall", ["move vacuum-cleaner to hall"]
AISLES = [f"aisle{number}" for number in range(1, 21)]
REFUSAL = 400, [{"error": {"code": 400, "message": "Request contains an invalid argument."}}]


def site(items, places):
    """Writes a world with one cart on a row of places."""
    world = Path("site").resolve()
    world.mkdir(exist_ok=True)
    lanes = " ".join(f"(next {a} {b}) (next {b} {a})" for a, b in pairwise(places))
    facts = " ".join(f"(item-at {item} {place})" for item, place in items.items())
    (world / "domain.pddl").write_text(DOMAIN)
    (world / "problem.pddl").write_text(f"""(define (problem day) (:domain site)
      (:objects cart1 - robot {" ".join(items)} - item {" ".join(places)} - place)
      (:init (robot-at cart1 {places[0]}) {lanes} {facts}) (:goal (and)))""")
    return world


def with_tokens(answer, server, unlikely):
    """A response in which the model has found one word unlikely, as a kind of server reports it."""
    tokens = []
    for text in re.findall(r"\w+|\W+", json.dumps(answer)):
        own = math.log({unlikely: 0.016, "yes": 0.55}.get(text, 0.99))
        logprob, others = {"exact": (own, [-5]), "masked": (0, [-9999]), "drafted": (0, None)}[server]
        alternatives = [{"token": "x", "logprob": it} for it in [logprob, *others]] if others else []
        tokens.append({"token": text, "logprob": logprob, "top_logprobs": alternatives})
    status, response = completion(answer)
    response["choices"][0]["logprobs"] = {"content": tokens}
    return status, response


def notes(result):
    return " ".join(result["understood"].get("assumptions", []))


class Case(WithService):
    def read(self, said, entries, *options, world=ZOO, unused=()):
        self.model = self.service(lambda *_: completion({"steps": entries, "unused": unused}))
        return solve(said, "--world", world, *self.model.flags, *options)

    def done(self, *args, **options):
        result = self.read(*args, **options)
        found = result["outcome"], result["deviations"], len(self.model.requests)
        self.assertEqual(found, ("success", [], 1), result.get("reason"))
        return result

    def household(self, scene, parts, unused=()):
        """The result for an answer that has a list of entries for each part, each part after the one before."""
        answers = {
            "parts": {"parts": [{"text": text, "then": at > 0} for at, text in enumerate(parts)]},
            "facts": {**{str(at): entries for at, entries in enumerate(parts.values(), 1)}, "unused": unused},
        }
        self.model = self.service(lambda body, _: completion(answers[prompt_of(body)]))
        return solve(". ".join(parts), "--scene", scene, "--team=robot1", *self.model.flags)

    def prompt(self):
        return "\n".join(it["content"] for it in self.model.requests[-1]["messages"] if it["role"] != "assistant")


class Prompts(Case):
    def test_the_prompt_has_the_whole_format_and_the_map_and_the_schema_is_small(self):
        self.done(*HOOVER, world=site(*HOUSE))
        schema = schema_of(self.model.requests[0])
        keys = {key for node in nodes(schema) for key in node.get("required", [])}
        self.assertEqual([key for key in keys if f'"{key}"' not in self.prompt()], [])
        self.assertIn("next hall: depot, kitchen", self.prompt())
        self.assertEqual((enum_values(schema), "maxItems" in json.dumps(schema)), ([], False))

    def test_a_small_model_is_told_the_format_where_the_schema_is_refused(self):
        os.environ["LAMMA_LM_PROFILE"] = "small"
        is_refused = lambda body: body["response_format"]["type"] == "json_schema"
        self.model = self.service(lambda body, _: REFUSAL if is_refused(body) else completion({"steps": ["sweep barn"]}))
        self.assertEqual(solve("Sweep the barn", "--world", ZOO, *self.model.flags)["outcome"], "success")
        self.assertEqual([word for word in ('"unclear"', '"never"') if word not in self.prompt()], [])

    def test_the_prompt_tells_which_desk_has_the_book(self):
        result = self.household(320, {"Set the pencil down next to the book": ["Pencil at Desk_1"]}, ["Book"])
        self.assertIn("Book_1 (at Desk_1", self.prompt())
        self.assertEqual(steps(result)[-1], "PutObject robot1 Pencil_1 Desk_1")
        self.assertLess(len(enum_values(schema_of(self.model.requests[-1]))), 30)

    def test_a_prompt_file_of_version_7_gets_the_keys_that_it_describes(self):
        goal = {"many": "1", "goal": "Fork at Drawer", "using": None, "which": ["Drawer_2"]}
        answers = {"parts": {"parts": [{"text": "Put the fork in drawer 2"}]}, "facts": {"1": [goal]}}
        service = self.service(lambda body, _: completion(answers[prompt_of(body)]))
        prompts = ROOT / "deploy/lamma/tests/released/1bc984ad/prompts"
        result = solve("Put the fork in drawer 2", "--scene=6", "--team=robot1", "--lm-prompts", prompts, *service.flags)
        self.assertEqual(result["outcome"], "success")
        self.assertIn(set(goal), [set(node.get("required", [])) for node in nodes(schema_of(service.requests[-1]))])

    def test_facts_that_exceed_the_budget_are_not_cut_alphabetically(self):
        counts = {"anchor-bolt-assortment": 700, "motor": 40, "washer": 40}
        items = {f"{kind}{number}": AISLES[number % 20] for kind, count in counts.items() for number in range(count)}
        for profile in "large", "small":
            os.environ["LAMMA_LM_PROFILE"] = profile
            self.read("Where are all the motors?", ["impossible"], world=site(items, AISLES))
            self.assertEqual([self.prompt().count(f"(item-at {kind}") for kind in ("motor", "washer")], [40, 40])

    def test_a_list_is_not_cut_in_silence(self):
        wanted = [f"sweep {aisle}" for aisle in AISLES[2:14]]
        world = site({f"sack{at}": aisle for at, aisle in enumerate(AISLES[2:14])} | {"barrel1": "aisle20"}, AISLES)
        self.assertEqual(len(goals(self.done("Sweep wherever we store a sack", wanted, world=world))), 12)
        os.environ["LAMMA_LM_PROFILE"] = "small"
        service = self.service(lambda body, _: completion({"steps": wanted[: schema_of(body)["properties"]["steps"]["maxItems"]]}))
        self.assertIn("its limit of 10", solve("Sweep wherever we store a sack", "--world", world, *service.flags)["reason"])

    def test_a_cassette_keeps_its_profile_and_an_unknown_profile_is_refused(self):
        for recorded, other in ("small", "large"), ("large", "small"):
            os.environ["LAMMA_LM_PROFILE"] = recorded
            self.done("Muck out the barn", ["sweep barn"], f"--lm=record:{recorded}.jsonl")
            os.environ["LAMMA_LM_PROFILE"] = other
            self.assertEqual(solve("Muck out the barn", "--world", ZOO, f"--lm=replay:{recorded}.jsonl")["outcome"], "success")
        os.environ["LAMMA_LM_PROFILE"] = "tiny"
        self.assertIn("large or small", lamma("solve", "Sweep the barn", "--world", ZOO, *self.model.flags).stderr)


class Checks(Case):
    def test_a_synonym_or_a_translation_is_an_assumption(self):
        self.assertIn('interprets "Take the hoover to the hall" as', notes(self.done(*HOOVER, world=site(*HOUSE))))
        self.assertIn("translated", notes(self.done("Bitte die Ziege füttern und die Eule wiegen", ["feed goat", "weigh owl"])))
        self.assertIn("the chat model interprets", notes(self.household(6, {"Slice the pumpernickel": ["Bread sliced"]})))

    def test_a_modifier_needs_no_words_of_its_own(self):
        entries = ["move bucket to aviary", "by kito", "avoid plaza"]
        plan = steps(self.done("Der Eimer soll in die Voliere, aber bitte nicht über den Platz", entries))
        self.assertEqual([step for step in plan if "kito" not in step or step.endswith("plaza")], [])
        self.done("Fegt die Voliere, in höchstens neun Zügen", ["sweep aviary", "within 9 steps"])

    def test_a_robot_after_an_avoided_place_does_the_command(self):
        for robot in "kito", "juno":
            entries = ["move bucket to aviary", "avoid plaza", f"by {robot}"]
            plan = steps(self.done("Der Eimer soll in die Voliere, aber bitte nicht über den Platz", entries))
            self.assertEqual([step for step in plan if robot not in step or step.endswith("plaza")], [])

    def test_a_deadline_in_two_units_is_sent_back_instead_of_being_cut(self):
        world = site(*HOUSE)
        (world / "world.toml").write_text('version = 1\ntime_unit = "60s"')
        said = "Fegt den Flur, in höchstens anderthalb Stunden"
        self.done(said, ["sweep hall", "within 90 minutes"], world=world)
        self.read(said, ["sweep hall", "within 1 hour 30 minutes"], world=world)
        self.assertGreater(len(self.model.requests), 1)

    def test_a_name_that_is_passed_over_still_leads_to_a_question(self):
        self.assertIn("names goat", self.read("Nourish the owl and the goat", ["feed owl"])["reason"])

    def test_the_second_reader_objects_only_to_what_an_answer_lacks_or_contradicts(self):
        stops = {"First bring the mug over to the dining table": ["Mug at DiningTable"], "Then leave it on the counter": ["Mug at CounterTop"]}
        self.assertEqual(self.household(21, stops)["outcome"], "success")
        self.assertEqual(self.household(6, {"Wash the tomato": ["Tomato clean", "Tomato at SinkBasin"]})["outcome"], "success")
        self.assertIn("the chat model", notes(self.done("Feed the owl", ["feed owl", "sweep aviary"])))
        self.assertIn("differently", self.household(6, {"Open the fridge": ["Fridge open", "Fridge closed"]})["reason"])
        for said, entries in [
            ("Feed the owl and weigh the goat", ["weigh owl", "feed goat"]),
            ("Bring the bucket to the pool", ["move bucket to pool", "then", "move bucket to barn"]),
        ]:
            self.assertIn("differently", self.read(said, entries)["reason"])

    def test_a_prohibition_that_the_model_states_is_not_called_missed(self):
        for verb in "touch", "use":
            ban = {"never": verb, "object": "KeyChain"}
            result = self.household(207, {"Carry the laptop to the sofa": ["Laptop at Sofa"], f"Do not {verb} the key chain": [ban]})
            self.assertEqual((result["outcome"], result["deviations"], "missed" in notes(result)), ("success", [], False))
        for entry in {"always": "move ladder to entrance"}, "avoid ladder":
            self.done("Feed the owl and keep the ladder at the entrance", ["feed owl", entry], unused=["entrance"])


class Servers(Case):
    def test_probabilities_that_only_look_certain_are_not_trusted(self):
        def read(server, said, command, unlikely):
            def respond(body, _):
                return with_tokens({"same": "yes"} if prompt_of(body) == "verification" else {"steps": [command]}, server, unlikely)

            return solve(said, "--world", ZOO, *self.service(respond).flags, f"--lm=record:{profile}-{server}.jsonl")

        for profile in "large", "small":
            os.environ["LAMMA_LM_PROFILE"] = profile
            for server in "drafted", "masked":
                self.assertIn("how the chat model", notes(read(server, "Vaccinate the goat", "feed goat", "feed")))
            for server in "drafted", "exact":
                self.assertEqual(read(server, "Feed the lion", "feed zebra", "zebra")["outcome"], "needs_clarification")
            replayed = solve("Feed the lion", "--world", ZOO, f"--lm=replay:{profile}-drafted.jsonl")
            self.assertEqual(replayed["outcome"], "needs_clarification")

    def test_commands_count_in_any_letter_case(self):
        for profile in "large", "small":
            os.environ["LAMMA_LM_PROFILE"] = profile
            self.done("Feed the owl, then have Kito sweep the barn", ["feed Owl", "Then", "SWEEP barn.", "By Kito"])
            result = self.household(6, {"Put the tomato in the fridge": ["tomato At FRIDGE"]})
            self.assertEqual((result["outcome"], len(self.model.requests)), ("success", 2))

    def test_a_repair_names_the_closest_command(self):
        self.read("Bring the bucket to the pool", ["move the bucket to the pool"])
        self.assertIn('The closest match is "move bucket to pool"', self.prompt())
        self.household(6, {"Put the tomato in the fridge": ["Tomatoes at Fridge"]})
        self.assertIn('did you mean "Tomato"', self.prompt())

    def test_a_schema_loses_its_bounds_first_and_a_dropped_one_is_reported(self):
        for profile, refused, is_dropped in ("small", "maxItems", False), ("small", "enum", True), ("large", "json_schema", True):
            os.environ["LAMMA_LM_PROFILE"] = profile
            answer = completion({"steps": ["sweep barn"]})
            service = self.service(lambda body, _, r=refused, a=answer: REFUSAL if r in json.dumps(body["response_format"]) else a)
            result = solve("Sweep the barn", "--world", ZOO, *service.flags)
            found = "json_schema" not in service.requests[-1]["response_format"], "refused the JSON schema" in notes(result)
            self.assertEqual(found, (is_dropped, is_dropped))


class Recorded(Case):
    def test_a_large_models_answers_to_sixty_sentences_are_handled_as_when_they_were_recorded(self):
        """Sentences, labels and answers are model-written. The answering model saw only lamma's requests."""
        folder = ROOT / "tests/language/chat-large"
        options = ["--cassette", folder / "cassette.jsonl.gz", "--details", "verdicts.jsonl"]
        subprocess.run([sys.executable, folder.parent / "score.py", os.environ["LAMMA"], folder, *options], check=True)
        verdicts = Counter(json.loads(line)["verdict"] for line in Path("verdicts.jsonl").read_text().splitlines())
        self.assertGreaterEqual(verdicts["right"], 57, verdicts)
        self.assertEqual(verdicts["right"] + verdicts["asked"], 60, verdicts)
