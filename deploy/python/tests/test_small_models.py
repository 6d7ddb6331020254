"""What lamma makes of a small model's mistakes, and of sentences that its own readers could cut short.

A script on loopback plays the model. Sentences and answers are model-written.
"""

import json
import os
import threading
from pathlib import Path

from studies import rows
from support import HANG, lamma
from test_method import WithService, WithTeam, completion, prompt_of, right_answer

QUICK = ["--bus=inproc", "--no-improve", "--stall-limit=60", "--format=json"]
KITCHEN = ["--scene=6", "--team=robot1,robot2"]
ROOT = Path(__file__).resolve().parents[3]
EARLIER_PROMPTS = ROOT / "deploy/lamma/tests/released/c88245d5/prompts"
APPLE_IN_BOWL = ("Put the apple in the bowl.", [{"object": "Bowl", "contains": ["Apple"]}])


def schema_of(body):
    return body["response_format"]["json_schema"]["schema"]


def nodes(value):
    """The JSON objects in a value."""
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    for inner in value if isinstance(value, list) else []:
        yield from nodes(inner)


def enum_values(schema):
    return [value for node in nodes(schema) for value in node.get("enum", [])]


def solve(said, *options):
    done = lamma("solve", said, *QUICK, *options)
    assert done.stdout, done.stderr
    return json.loads(done.stdout)


def readings(result):
    return [reading["goal"] for reading in result["understood"]["readings"]]


class WithSmallModel(WithService):
    def setUp(self):
        super().setUp()
        os.environ["LAMMA_LM_PROFILE"] = "small"


class Household(WithSmallModel):
    def answering(self, *goals, **others):
        """A model that takes an instruction as one part, and gives these lists of goals in turn."""
        turns = list(goals)

        def respond(body, number):
            if prompt_of(body) == "parts":
                return completion({"parts": [{"text": body["messages"][-1]["content"]}]})
            if prompt_of(body) == "facts":
                return completion({"1": turns.pop(0) if len(turns) > 1 else turns[0]})
            return completion(others.get(prompt_of(body), {"lines": []}))

        return self.service(respond)

    def bench(self, service, said, goal, *options, scene="6"):
        task = {"id": "t", "scene": scene, "team": ["robot1", "robot2"], "instruction": said, "goal": goal}
        Path("t.jsonl").write_text(json.dumps(task))
        return json.loads(self.succeed("bench", "--tasks=t.jsonl", *QUICK, *service.flags, *options))["table"]["all"]

    def test_every_list_and_text_has_a_bound_and_a_repeated_goal_counts_once(self):
        service = self.answering(["Apple at Bowl"] * 30, robots={"1": ["robot1"]})
        self.assertEqual(self.bench(service, *APPLE_IN_BOWL, "--allocator=lm")["sr"], 1)
        self.assertEqual(len(service.requests), 3)
        for node in nodes([schema_of(body) for body in service.requests]):
            self.assertTrue(node.get("type") not in ("array", "string") or {"maxItems", "maxLength", "enum"} & set(node))

    def test_a_word_that_only_looks_like_an_object_or_a_prohibition_is_not_objected_to(self):
        for scene, said, stated, goal in [
            ("201", "I want to see the news.", "Television on", {"object": "Television", "is": {"isToggled": True}}),
            ("6", "Make a cup of coffee in the mug.", "Mug full of coffee", {"object": "Mug", "is": {"fillLiquid": "coffee"}}),
            ("15", "Nobody needs that spatula any more.", "Spatula at GarbageCan", {"object": "GarbageCan", "contains": ["Spatula"]}),
        ]:
            service = self.answering([stated])
            row = self.bench(service, said, [goal], scene=scene)
            self.assertEqual((row["sr"], row["unrequested"], len(service.requests)), (1, 0, 2), said)

    def test_the_built_in_model_waives_objections_in_a_run_and_in_no_experiment(self):
        goal = [{"object": "Tomato", "is": {"isSliced": True}}]
        for said in ("Don't forget to slice the tomato", "Slice the tomato that lies in the sink"):
            service = self.answering(["Tomato sliced"])
            self.assertEqual((solve(said, *KITCHEN, *service.flags)["outcome"], len(service.requests)), ("success", 2), said)
            self.assertEqual(self.bench(service, said, goal)["sr"], 0, said)
        self.assertEqual(self.bench(service, said, goal, "--fall-back")["sr"], 0)

    def test_a_count_or_a_duration_that_an_answer_lacks_is_questioned(self):
        for said, stated, lost in [
            ("Toast three slices of bread", "Bread cooked", "three slices of bread"),
            ("Switch on the faucet for five seconds", "Faucet on", "for five seconds"),
        ]:
            self.assertIn(f'does not account for "{lost}"', solve(said, *KITCHEN, *self.answering([stated]).flags)["reason"])

    def test_the_allocator_hears_only_of_the_skills_that_are_needed(self):
        service = self.answering(["Apple at Bowl"], robots={"1": ["robot1"]})
        solve(APPLE_IN_BOWL[0], *KITCHEN, *service.flags, "--allocator=lm")
        self.assertIn("robot2: GoToObject, PickupObject, PutObject; lifts", service.requests[2]["messages"][0]["content"])

    def test_repairs_add_and_the_best_answer_is_kept(self):
        said, stated = "Slice the tomato and open the fridge.", ["Tomato sliced", "Fridge open"]
        goal = [{"object": "Tomato", "is": {"isSliced": True}}, {"object": "Fridge", "is": {"isOpen": True}}]
        self.assertEqual(self.bench(self.answering(stated[:1], stated[1:]), said, goal)["sr"], 1)
        worse = self.answering(stated, stated[:1])
        self.assertEqual(self.bench(worse, f"{said} Juggle the kettle.", goal, "--assume")["sr"], 1)

    def test_an_unrequested_goal_is_questioned_and_a_benchmark_counts_it(self):
        service = self.answering(["Apple at Bowl", "Bread sliced"])
        result = solve(APPLE_IN_BOWL[0], *KITCHEN, *service.flags)
        self.assertIn("does not ask for Bread sliced", result["reason"])
        self.assertEqual([len(goal) for goal in readings(result)], [2, 1])
        for options in ([], ["--fall-back"]):
            row = self.bench(service, *APPLE_IN_BOWL, *options)
            self.assertEqual((row["sr"], row["unrequested"]), (1, 1))

    def test_a_study_counts_the_unrequested_goals_of_each_method(self):
        said, goal = APPLE_IN_BOWL
        Path("t.jsonl").write_text(json.dumps({"id": "t", "scene": "6", "team": ["robot1"], "instruction": said, "goal": goal}))
        exact, eager = (json.dumps(self.answering(["Apple at Bowl", *more]).flags) for more in ([], ["Fridge open"]))
        Path("s.toml").write_text(f"seeds = 1\n[task]\ntasks = 't.jsonl'\n[methods]\nexact = {exact}\neager = {eager}")
        self.succeed("study", "s.toml", "--out=out")
        counts = {run["method"]: (run["completed"], run["unrequested"]) for run in rows("out/runs.csv")}
        self.assertEqual(counts, {"exact": ("1", "0"), "eager": ("1", "1")})

    def test_both_readings_are_offered_where_they_differ(self):
        for said, stated in [
            ("Slice the apple and wash the tomato", ["Apple clean", "Tomato sliced"]),
            ("Open all the drawers", ["Drawer open"]),
            ("Open drawer 2. robot2 must not open drawer 2", ["Drawer_1 open"]),
            ("Slice the apple", ["Apple sliced", {"within": 1}]),
            ("Slice the apple, then open the fridge", ["Apple sliced", "Fridge open"]),
        ]:
            result = solve(said, *KITCHEN, *self.answering(stated).flags)
            self.assertEqual((result["outcome"], len(readings(result))), ("needs_clarification", 2), said)

    def test_a_prohibition_of_the_wrong_action_does_not_lose_the_right_one(self):
        service = self.answering(["Tomato at Fridge", {"never": "break", "object": "Fridge"}])
        result = solve("Put the tomato in the fridge, and don't open the fridge", *KITCHEN, *service.flags, "--assume")
        self.assertEqual(result["outcome"], "infeasible")

    def test_an_impossible_request_is_refused_and_not_bent(self):
        for said, stated in [("Slice the mug", "impossible"), ("Slice the mug", "Mug broken"), ("Slice the banjo", "Bread sliced")]:
            self.assertEqual(solve(said, *KITCHEN, *self.answering([stated]).flags)["outcome"], "needs_clarification", said)

    def test_prompt_files_of_the_last_release_keep_their_schemas(self):
        service = self.answering([{"put": "Apple", "in": "Bowl"}], robots={"1": ["robot1", "robot2"]})
        self.assertEqual(self.bench(service, *APPLE_IN_BOWL, "--allocator=lm", "--lm-prompts", EARLIER_PROMPTS)["sr"], 1)
        parts, facts, robots = map(schema_of, service.requests)
        self.assertEqual((enum_values(parts), robots["properties"]["1"]["maxItems"]), ([], 2))
        self.assertTrue(any("put" in node for node in nodes(facts)))

    def test_a_part_that_begins_with_then_waits(self):
        parts = {"parts": [{"text": "Slice the apple"}, {"text": "then open the fridge", "then": False}]}
        facts = {"1": ["Apple sliced"], "2": ["Fridge open"]}
        service = self.service(lambda body, _: completion(parts if prompt_of(body) == "parts" else facts))
        result = solve("Slice the apple, then open the fridge", *KITCHEN, *service.flags)
        self.assertEqual(result["plan"]["actions"][-1]["action"], "OpenObject")

    def test_smart_llm_has_its_own_stages_and_its_program_is_not_run(self):
        program = ["def carry(team):", " PickupObject(team[0], 'Apple')", " PutObject(team[0], 'Apple', 'Bowl')", "carry([robots[1]])"]
        service = self.answering(plan={"lines": program})
        for model in ("record:c.jsonl", "replay:c.jsonl"):
            self.assertEqual(self.bench(service, *APPLE_IN_BOWL, "--method=smart-llm", "--lm", model)["sr"], 1)
        self.assertEqual([prompt_of(body) for body in service.requests], ["functions", "coalitions", "plan"])
        service = self.answering(plan={"lines": ["open('written', 'w')", *program]})
        self.assertEqual((self.bench(service, *APPLE_IN_BOWL, "--method=smart-llm")["sr"], Path("written").exists()), (0, False))


class Warehouse(WithSmallModel):
    def read(self, said, steps, *options):
        """The result if the model answers with these clauses and their goals."""
        if not Path("site").exists():
            self.succeed("new", "--world", "site")
        answer = {"steps": [{"text": text, "goal": [goal]} for text, goal in steps.items()]}
        self.model = self.service(lambda body, number: completion(answer))
        return solve(said, "--world=site", *self.model.flags, *options)

    def test_an_invented_clause_is_questioned(self):
        said = "We need the heavy one over at bay 6."
        result = self.read(said, {"move r3 to bay6": "robot-at r3 bay6"})
        self.assertIn("does not contain", result["reason"])
        self.assertEqual(readings(result), [["(robot-at r3 bay6)"], ["(tote-at tote4 bay6)"]])
        self.assertEqual(self.read(said, {said: "tote-at tote4 bay6"})["outcome"], "success")

    def test_a_prohibition_that_becomes_a_goal_is_kept_even_where_the_rest_is_unknown(self):
        for errand in ("Get tote 3 to bay 2", "Schlep ye olde tote 3 to bay 2"):
            steps = {errand: "tote-at tote3 bay2", "keep out of bay 3": "not robot-at any robot bay3"}
            result = self.read(f"{errand} and keep out of bay 3.", steps, "--assume")
            self.assertEqual(result["outcome"], "success")
            self.assertNotIn("bay3", [step["args"][-1] for step in result["plan"]["actions"]])

    def test_a_choice_of_objects_does_not_hide_swapped_places(self):
        steps = {"Bring tote 1 or tote 2 to bay 3": "tote-at tote2 bay7", "bring tote 3 to bay 7": "tote-at tote3 bay3"}
        self.assertIn("reads the instruction differently", self.read(". ".join(steps), steps)["reason"])

    def test_an_absent_object_is_not_replaced_by_another(self):
        for said in ("Bring Kiste 77 nach Bucht 9", "Bring the piano to bay 9"):
            for goal in ("tote-at tote1 bay9", "impossible"):
                self.assertEqual(self.read(said, {said: goal})["outcome"], "needs_clarification")

    def test_a_cassette_of_format_6_is_replayed_with_its_repair(self):
        cassette = f"--lm=replay:{ROOT}/deploy/lamma/tests/cassettes/v6-world.jsonl.gz"
        result = solve("Bringe tote1 nach bay3", "--world", ROOT / "tests/chat/cases/worlds/warehouse", cassette)
        self.assertEqual((result["outcome"], result["model"]["requests"]), ("success", 2))

    def test_a_large_world_is_narrowed_to_what_services_take(self):
        self.succeed("new", "--world", "site", "--robots", 4, "--goals", 300)
        for said in ("Bring tote 288 to bay 14", "Kiste 288 nach Bucht 14"):
            self.read(said, {said: "impossible"})
            values = enum_values(schema_of(self.model.requests[0]))
            self.assertTrue("move tote288 to bay14" in values and len(values) <= 1000, said)


class BuiltInReaders(WithService):
    DOMAIN = """(define (domain cell) (:requirements :strips :typing) (:types robot vegetable station)
      (:predicates (hosts ?s - station ?r - robot) (rail ?a ?b - station) (at ?v - vegetable ?s - station)
        (holds ?r - robot ?v - vegetable) (peeled ?v - vegetable) (ripe ?v - vegetable))
      (:action roll :parameters (?to ?from - station ?r - robot) :precondition (and (hosts ?from ?r) (rail ?from ?to))
        :effect (and (not (hosts ?from ?r)) (hosts ?to ?r)))
      (:action pick :parameters (?r - robot ?v - vegetable ?s - station) :precondition (and (hosts ?s ?r) (at ?v ?s))
        :effect (and (holds ?r ?v) (not (at ?v ?s))))
      (:action place :parameters (?r - robot ?v - vegetable ?s - station) :precondition (and (hosts ?s ?r) (holds ?r ?v))
        :effect (and (at ?v ?s) (not (holds ?r ?v))))
      (:action peel :parameters (?r - robot ?v - vegetable) :precondition (holds ?r ?v) :effect (peeled ?v)))"""
    PROBLEM = """(define (problem day) (:domain cell) (:objects s1 - robot onion turnip leek - vegetable shelf board pot - station)
      (:init (hosts shelf s1) (rail shelf board) (rail board pot) (rail pot board) (at onion shelf) (at turnip shelf)
        (at leek shelf) (peeled leek) (ripe onion) (ripe leek)))"""

    def setUp(self):
        super().setUp()
        Path("site").mkdir()
        Path("site/domain.pddl").write_text(self.DOMAIN)
        Path("site/problem.pddl").write_text(self.PROBLEM)

    def test_a_phrase_a_count_or_a_duration_that_would_be_lost_leads_to_a_question(self):
        for said, options in [
            ("Peel the onion and turnip and place the peeled onions and turnips in a pot.", ["--world=site"]),
            ("Peel the onion and place the peeled vegetables in the pot.", ["--world=site"]),
            ("Place the leek and the ripe turnips in the pot.", ["--world=site"]),
            ("Place the three ripe vegetables in the pot.", ["--world=site"]),
            ("Switch on the faucet for five seconds", KITCHEN),
            ("Break nine vases", ["--scene=209", "--team=robot1"]),
        ]:
            self.assertEqual(solve(said, *options)["outcome"], "needs_clarification", said)
        self.assertEqual(solve("Place the two ripe vegetables in the pot.", "--world=site")["outcome"], "success")

    def test_a_colour_is_not_dropped_in_silence(self):
        self.assertIn('"blue mug"', solve("Put the blue mug in the sink", *KITCHEN)["understood"]["assumptions"][0])

    def test_a_patrol_keeps_its_order_whatever_the_places_predicate_is_called(self):
        result = solve("s1, patrol the board and the pot", "--world=site")
        goals = [subtask["goal"][0] for subtask in result["understood"]["subtasks"]]
        self.assertEqual((result["outcome"], goals), ("success", ["(hosts board s1)", "(hosts pot s1)"]))


class Servers(WithTeam):
    def test_readings_that_overfill_a_shared_context_are_repeated_one_at_a_time(self):
        tries, together = {}, threading.Barrier(4)

        def respond(body, number):
            said = body["messages"][-1]["content"].splitlines()[-1]
            tries[said] = tries.get(said, 0) + 1
            if tries[said] == 1:
                together.wait(HANG)
            # A request is sent three times before it counts as failed.
            return (500, {"error": {"message": "Context size has been exceeded."}}) if tries[said] <= 3 else None

        service = self.service(respond)
        team = self.up_with(service)
        missions = [team.submit(f"Bringe tote{number} nach bay3") for number in range(1, 5)]
        self.assertEqual({mission.wait(HANG).state for mission in missions}, {"done"})
        self.assertEqual({body["max_tokens"] for body in service.requests}, {4096})

    def test_each_servers_words_for_thoughts_and_bounds_are_understood(self):
        def error(text):
            return 400, {"error": {"message": text}}

        os.environ.update(LAMMA_LM_REASONING_EFFORT="low", LAMMA_LM_PROFILE="small")
        self.succeed("new", "--world", "site")
        draft = json.dumps({"steps": [{"goal": ["not tote-at tote1 bay3"]}]})
        apart = {"choices": [{"message": {"content": '{"ste', "reasoning_content": "So"}, "finish_reason": "length"}]}
        limit = '"max_tokens": 4096'
        for cause, response in [
            ("reasoning_effort", error('"mock" does not support thinking')),
            ("maxItems", error("For 'array' type, property 'maxItems' is not supported")),
            (limit, error("Could not finish the message because max_tokens or model output limit was reached.")),
            (limit, completion("Okay, a tote is to be moved. Let me", "length")),
            (limit, completion(f"Perhaps {draft}? No, that is", "length")),
            (limit, completion('<think>So</think>{"ste', "length")),
            (limit, (200, apart)),
        ]:
            service = self.service(lambda body, _, c=cause, r=response: r if c in json.dumps(body) else completion(right_answer(body)))
            result = solve("Bringe tote1 nach bay3", "--world=site", *service.flags)
            self.assertEqual((result["outcome"], len(service.requests)), ("success", 2), response)
