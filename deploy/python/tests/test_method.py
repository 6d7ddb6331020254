"""The paper's method as a reader sees it, and chat services as they behave. A script on loopback plays the model."""

import contextlib
import json
import os
import pty
import re
import select
import socket
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from unittest import mock

from lamma import Team
from support import HANG, InFolder, eventually, lamma
from web import Web

SAID = "Put the tomato in the fridge and switch off the light"
KITCHEN = ["--scene", "FloorPlan6", "--team", "robot1,robot2", "--no-improve"]
STEPS = [
    ("robot1", "GoToObject", "Tomato_1"),
    ("robot1", "PickupObject", "Tomato_1", "Sink_1"),
    ("robot1", "GoToObject", "Fridge_1"),
    ("robot1", "OpenObject", "Fridge_1"),
    ("robot1", "PutObject", "Tomato_1", "Fridge_1"),
    ("robot1", "GoToObject", "LightSwitch_1"),
    ("robot1", "SwitchOff", "LightSwitch_1"),
]
ANSWERS = {
    "parts": {"parts": [{"text": "Put the tomato in the fridge"}, {"text": "switch off the light"}]},
    "facts": {"1": [{"put": "Tomato", "in": "Fridge"}], "2": [{"make": "LightSwitch", "be": "off"}], "unused": []},
    "robots": {"1": ["robot1"], "2": ["robot1"]},
    "functions": {"lines": []},
    "coalitions": {"lines": []},
    "order": {"1": [], "2": ["1"]},
    "plan": {"steps": [{"at": at, "robot": r, "action": a, "args": args} for at, (r, a, *args) in enumerate(STEPS)]},
}
MODULES = [
    "Precondition Identifier",
    "Task Allocator",
    "Problem Generator",
    "PDDL Validator",
    "Planner",
    "Sub-Plan Combiner",
]


def prompt_of(body):
    return body["response_format"]["json_schema"]["name"]


def right_answer(body):
    if prompt_of(body) != "goals":
        return ANSWERS[prompt_of(body)]
    text = re.findall(r"^Instruction: (.*)", "\n".join(it["content"] for it in body["messages"]), re.MULTILINE)[-1]
    step = {"text": text, "goal": [{"pddl": "(tote-at {} {})".format(*re.findall(r"\w+\d", text))}]}
    return {"steps": [step]}


def completion(answer, finish="stop", **more):
    content = answer if isinstance(answer, str) else json.dumps(answer)
    return 200, {"choices": [{"message": {"content": content}, "finish_reason": finish}], **more}


class Service(ThreadingHTTPServer):
    """`respond` gets a request's body and its number from 1. It gives a status and a body, or None to answer rightly."""

    request_queue_size = 64

    def __init__(self, respond=lambda body, number: None, host="127.0.0.1"):
        requests = self.requests = []
        keys = self.keys = []

        class Handler(BaseHTTPRequestHandler):
            def log_message(self, *_):
                pass

            def do_GET(self):
                self.reply(200, {"data": [{"id": "mock"}]})

            def do_POST(self):
                body = json.loads(self.rfile.read(int(self.headers["content-length"])))
                requests.append(body)
                keys.append(self.headers["authorization"])
                self.reply(*respond(body, len(requests)) or completion(right_answer(body)))

            def reply(self, status, value):
                data = json.dumps(value).encode()
                with contextlib.suppress(ConnectionError):
                    self.send_response(status)
                    self.send_header("content-length", str(len(data)))
                    self.end_headers()
                    self.wfile.write(data)

        super().__init__((host, 0), Handler)
        self.flags = ["--lm-url", f"http://{host}:{self.server_port}/v1", "--lm-model", "mock"]
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()


def calls(run="run"):
    """The text of each file in modules/, by its name."""
    return {file.name: file.read_text() for file in sorted(Path(run, "modules").iterdir())}


def shown(run="run"):
    """The modules in the data of a run's page."""
    lamma("report", run, "--out", "page.html").check_returncode()
    page = Path("page.html").read_text()
    return json.loads(re.search(r'id="record">(.*?)</script>', page, re.DOTALL)[1])["modules"]


class WithService(InFolder):
    def setUp(self):
        super().setUp()
        own = {name: value for name, value in os.environ.items() if not re.search("(?i)proxy|openai|lamma_lm", name)}
        environment = mock.patch.dict(os.environ, own, clear=True)
        environment.start()
        self.addCleanup(environment.stop)

    def service(self, *respond):
        service = Service(*respond)
        self.addCleanup(service.server_close)
        self.addCleanup(service.shutdown)
        return service

    def succeed(self, *words):
        done = lamma(*words)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout


class Modules(WithService):
    def test_the_built_in_model_shows_all_six_and_a_robots_problem_can_be_planned_again(self):
        self.succeed("run", SAID, *KITCHEN, "--run-dir", "run")
        modules = shown()
        self.assertEqual([module["name"] for module in modules if module["calls"]], MODULES)
        self.assertEqual(modules[0]["calls"][0]["by"], "the built-in model")
        bid = next(text for text in calls().values() if "module: Planner" in text and "(SwitchOff " in text)
        files = [f"run/modules/{name}" for name in re.findall(r"^(?:domain|problem): (.*)", bid, re.MULTILINE)]
        self.assertIn("switchoff", self.succeed("plan", *files).lower())

    def test_answers_that_were_sent_back_are_kept_and_the_model_is_named_as_the_allocator(self):
        wrong = {**ANSWERS["facts"], "1": [{"put": "Zeppelin", "in": "Fridge"}]}
        service = self.service(lambda body, number: completion(wrong) if number == 2 else None)
        options = ["--allocator", "lm", "--combiner", "lm", "--bus", "inproc", "--run-dir", "run"]
        self.succeed("run", SAID, *KITCHEN, *service.flags, *options)
        files = calls()
        self.assertIn("result: sent back", files["002-problem-generator.txt"])
        self.assertIn('"Zeppelin" is not an object type in this room', files["003-pddl-validator.txt"])
        for request in service.requests:
            self.assertTrue(any(request["messages"][-1]["content"] in text for text in files.values()))
        modules = {module["name"]: [call["by"] for call in module["calls"]] for module in shown()}
        self.assertEqual(modules["Task Allocator"][0], "the chat model mock")
        self.assertEqual(modules["Sub-Plan Combiner"][-1], "the coordinator, in the order chosen by the chat model")
        events = map(json.loads, Path("run/record.jsonl").read_text().splitlines())
        reasons = {event["why"] for event in events if event["kind"] == "awarded"}
        self.assertEqual(reasons, {"the chat model chose this robot, acting as the Task Allocator"})

    def test_an_answer_that_was_cut_off_is_kept_also_in_a_cassette(self):
        service = self.service(lambda body, number: completion('{"parts": [{"text": "Put the tom', "length"))
        for run, model in [("live", ["--lm", "record:c.jsonl", *service.flags]), ("again", ["--lm", "replay:c.jsonl"])]:
            self.succeed("solve", SAID, *KITCHEN, *model, "--bus", "inproc", "--run-dir", run)
            first, second, *_ = calls(run).values()
            self.assertRegex(first, r'(?s)result: cut off.*--- answer\n{"parts": \[{"text": "Put the tom\n')
            self.assertIn("by: the built-in model", second)
        self.assertEqual(len(service.requests), 1)

    def test_no_file_has_the_key_that_a_service_repeats(self):
        key = os.environ["OPENAI_API_KEY"] = "made-up-key-0123456789"
        service = self.service(lambda body, number: (401, {"error": {"message": f"Incorrect API key: {key}"}}))
        options = ["--lm", "record:c.jsonl", "--bus", "inproc", "--run-dir", "run", "--report"]
        printed = self.succeed("run", SAID, *KITCHEN, *service.flags, *options)
        self.assertIn("Incorrect API key: [key]", calls()["001-precondition-identifier.txt"])
        stored = [file for file in Path().rglob("*") if file.is_file() and key.encode() in file.read_bytes()]
        self.assertEqual((stored, key in printed), ([], False))

    def test_a_large_run_keeps_little_and_one_without_a_record_nothing(self):
        self.succeed("new", "--world", "site", "--robots", 40, "--goals", 80)
        solve = ["solve", "--world", "site", "--bus", "inproc", "--no-improve", "--run-dir"]
        self.succeed(*solve, "run")
        files = calls()
        self.assertTrue(2 <= len(files) <= 14 and sum(map(len, files.values())) < 200_000, list(files))
        self.succeed(*solve, "quiet", "--no-record")
        self.assertFalse(Path("quiet/modules").exists())


class PapersTables(WithService):
    def setUp(self):
        super().setUp()
        team = ["robot1", {"name": "lamp", "skills": ["GoToObject", "SwitchOff"], "capacity_kg": 1}]
        goal = [{"object": "Fridge", "contains": ["Tomato"]}, {"object": "LightSwitch", "is": {"isToggled": False}}]
        task = {"id": "t", "scene": "FloorPlan6", "instruction": SAID, "team": team, "goal": goal}
        Path("t.jsonl").write_text(json.dumps(task))
        self.model = self.service()
        self.bench = ["bench", "--tasks", "t.jsonl", "--bus", "inproc", "--no-improve", *self.model.flags]

    def test_without_d_the_model_divides_the_task_but_is_not_told_the_robots_domains(self):
        printed = self.succeed(*self.bench, "--without", "PVG,PVGD", "--out", "out")
        asked = [prompt_of(body) for body in self.model.requests]
        written = ["parts", "facts", "robots", "plan"]
        self.assertEqual(asked, ["parts", "facts", "robots", "order", *written, *written])
        told = ["lamp: GoToObject, SwitchOff" in json.dumps(body) for body in self.model.requests]
        self.assertEqual((told[6:8], any(told[8:])), ([True, True], False))
        for table in (printed, self.succeed("compare", "out")):
            self.assertRegex(table, r"(?s)P V G D .*x x x x .*- - - x .*- - - - ")

    def test_results_of_an_earlier_release_show_their_d_as_the_sub_tasks(self):
        self.succeed(*self.bench, "--without", "S", "--out", "out")
        file = Path("out/lamma-p-without-S/results.json")
        results = json.loads(file.read_text())
        del results["model"]["module_letters"]
        file.write_text(json.dumps({**results, "method": "lamma-p-without-D"}))
        self.assertRegex(self.succeed("compare", "out"), r"(?s)P V G D S .*x x x x - ")

    def test_one_command_gives_the_main_table(self):
        printed = self.succeed(*self.bench, "--method", "cot,smart-llm,lamma-p", "--run-dir", "runs")
        self.assertRegex(printed, r"(?s)Methods with mock --allocator lm --combiner lm.*cot .*smart-llm .*lamma-p ")
        self.assertEqual(len(self.model.requests), 1 + 3 + 4)
        self.assertEqual(list(calls("runs/cot/t")), ["001-planner.txt"])


class Services(WithService):
    def solve(self, service, *options):
        """The exit code and all that is printed, for an instruction that only the model can read."""
        if not Path("site").exists():
            self.succeed("new", "--world", "site")
        words = ["solve", "Bringe tote1 nach bay3", "--world", "site", "--bus", "inproc", "--no-improve"]
        done = lamma(*words, *service.flags, *options)
        return done.returncode, done.stdout + done.stderr

    def test_the_examples_of_another_world_have_the_keys_of_its_schema(self):
        for profile in "large", "small":
            os.environ["LAMMA_LM_PROFILE"] = profile
            service = self.service()
            self.solve(service)
            schema = service.requests[0]["response_format"]["json_schema"]["schema"]
            examples = [json.loads(it["content"]) for it in service.requests[0]["messages"] if it["role"] == "assistant"]
            self.assertTrue(examples)
            for example in examples:
                self.assertEqual(set(example), set(schema["required"]))
                # Only a small model's schema lists the commands.
                for step in example["steps"] if profile == "small" else []:
                    # Robots, times, amounts and exceptions are offered only for an instruction that says them.
                    is_optional = step.startswith(("by ", "avoid r", "within ", "set ", "except "))
                    self.assertTrue(is_optional or json.dumps(step) in json.dumps(schema), step)

    def test_a_wait_that_the_error_names_is_kept_and_is_no_try(self):
        def limited(delay):
            info = {"@type": "type.googleapis.com/google.rpc.RetryInfo", "retryDelay": delay}
            return lambda body, number: (429, [{"error": {"code": 429, "details": [info]}}]) if number <= 3 else None

        self.assertEqual(self.solve(self.service(limited("0s")))[0], 0)
        service = self.service(limited("3600s"))
        self.assertIn("retry delay of 3601 s", self.solve(service)[1])
        self.assertEqual(len(service.requests), 1)

    def test_a_content_filter_with_a_cause_is_a_refusal(self):
        stopped = {"choices": [{"finish_reason": "content_filter: PROHIBITED_CONTENT"}]}
        service = self.service(lambda body, number: (200, stopped))
        code, printed = self.solve(service)
        self.assertEqual((code, "refuses" in printed, len(service.requests)), (12, True, 1))

    def test_a_prompt_that_fills_the_context_is_suspected_of_being_cut(self):
        for tokens in (4096, 4000):
            usage = {"prompt_tokens": tokens, "completion_tokens": 60}
            service = self.service(lambda body, number, usage=usage: completion(right_answer(body), usage=usage))
            self.assertEqual("may have truncated" in self.solve(service)[1], tokens == 4096)

    def test_a_model_on_this_host_is_asked_without_the_proxy(self):
        with socket.create_server(("127.0.0.1", 0)) as proxy:
            for name in ("http_proxy", "https_proxy", "ALL_PROXY"):
                os.environ[name] = f"http://127.0.0.1:{proxy.getsockname()[1]}"
            self.assertEqual(self.solve(self.service())[0], 0)
            self.assertEqual(select.select([proxy], [], [], 0)[0], [])

    def test_a_doubt_among_the_thoughts_is_no_refusal(self):
        doubt = completion("<think>I can't tell.</think>Hm")
        service = self.service(lambda body, number: doubt if number == 1 else None)
        self.assertEqual((self.solve(service)[0], len(service.requests)), (0, 2))

    def test_a_key_may_end_in_a_line_break(self):
        os.environ["OPENAI_API_KEY"] = "made-up\r\n"
        service = self.service()
        self.assertEqual((self.solve(service)[0], service.keys), (0, ["Bearer made-up"]))
        os.environ["OPENAI_API_KEY"] = "made\nup"
        code, printed = self.solve(service)
        self.assertEqual((code, "OPENAI_API_KEY contains a line break" in printed), (20, True))

    def test_thoughts_that_use_up_the_default_limit_get_more_tokens(self):
        os.environ["LAMMA_LM_REASONING_EFFORT"] = "low"
        unfinished = completion("<think>So", "length")
        service = self.service(lambda body, number: unfinished if body["max_tokens"] < 5000 else None)
        self.assertEqual(self.solve(service, "--lm", "record:c.jsonl")[0], 0)
        self.assertEqual(self.solve(service, "--lm-max-tokens", 4096)[0], 12)
        del os.environ["LAMMA_LM_REASONING_EFFORT"]
        self.assertEqual(self.solve(service, "--lm", "replay:c.jsonl")[0], 0)
        sent = [(body["max_tokens"], body["reasoning_effort"]) for body in service.requests]
        self.assertEqual(sent, [(4096, "low"), (16384, "low"), (4096, "low")])


def first_waits_for(event):
    def respond(body, number):
        if number == 1:
            event.wait(HANG)

    return respond


class WithTeam(WithService):
    def up_with(self, service, *options):
        self.succeed("new", "--world", "site", "--robots", 2, "--goals", 4)
        return self.up("site", *service.flags, *options)

    def gate(self):
        """An event for the model to wait for, which is set at the latest when the test ends."""
        event = threading.Event()
        self.addCleanup(event.set)
        return event


class Readings(WithTeam):
    def test_sixteen_are_read_at_once_and_a_goal_does_not_wait_for_them(self):
        may_answer = self.gate()
        service = self.service(lambda body, number: may_answer.wait(HANG) and None)
        team = self.up_with(service)
        missions = [team.submit(f"Bringe tote{1 + number % 2} nach bay3") for number in range(20)]
        eventually(lambda: len(service.requests) >= 16)
        self.assertEqual(team.submit(goal="(tote-at tote3 bay3)").wait(HANG).state, "done")
        self.assertEqual(len(service.requests), 16)
        may_answer.set()
        self.assertEqual({mission.wait(HANG).state for mission in missions}, {"done"})
        self.assertEqual(json.loads((team.run_dir / "model.json").read_text())["requests"], 20)

    def test_a_late_answer_keeps_its_place_before_what_concerns_its_tote(self):
        may_answer = self.gate()
        service = self.service(first_waits_for(may_answer))
        team = self.up_with(service)
        team.submit("Bringe tote1 nach bay3", id="first")
        eventually(lambda: service.requests)
        team.submit(goal="(tote-at tote1 bay4)", id="goal")
        team.submit("Bringe tote1 nach bay5", id="last")
        eventually(lambda: team.mission("last").read_back)
        eventually(lambda: team.mission("goal").reason == "waits for an earlier instruction to be interpreted")
        may_answer.set()
        team.wait("last", HANG)
        done = [event.id for event in team.events() if event.type == "mission" and event.state == "done"]
        self.assertEqual(done, ["first", "goal", "last"])

    def test_what_refers_to_an_unread_instruction_is_read_with_its_meaning(self):
        may_answer = self.gate()
        service = self.service(first_waits_for(may_answer))
        team = self.up_with(service)
        team.pause()
        team.submit("Bringe tote1 nach bay3")
        eventually(lambda: service.requests)
        team.submit("Same for tote2", id="same")
        team.submit("Same for tote3", id="again")
        team.submit("Bringe tote4 nach bay5", id="other")
        eventually(lambda: team.mission("other").read_back)
        may_answer.set()
        self.assertEqual(eventually(lambda: team.mission("again").read_back), "Bring tote3 to bay3.")

    def test_a_cancelled_instruction_is_not_waited_for_and_its_answer_has_no_effect(self):
        may_answer = self.gate()
        service = self.service(lambda body, number: may_answer.wait(HANG) and None)
        team = self.up_with(service)
        team.submit("Bringe tote1 nach bay3", id="slow")
        eventually(lambda: service.requests)
        self.assertEqual(team.submit("Cancel that").wait(HANG).state, "done")
        may_answer.set()
        self.assertEqual(team.submit("Bringe tote2 nach bay3").wait(HANG).state, "done")
        self.assertEqual((team.mission("slow").state, team.mission("slow").robots), ("cancelled", []))

    def test_a_reading_that_times_out_while_others_are_answered_is_repeated_alone(self):
        never, arrivals = self.gate(), []

        def respond(body, number):
            arrivals.append(time.monotonic())
            if number == 1:
                never.wait(HANG)
            elif number == 2:
                # In the second half of the first one's time.
                time.sleep(max(0, arrivals[0] + 5.2 - time.monotonic()))

        service = self.service(respond)
        team = self.up_with(service, "--lm-timeout=10")
        missions = [team.submit(f"Bringe tote{number} nach bay3") for number in (1, 2)]
        self.assertEqual([mission.wait(HANG).state for mission in missions], ["done", "done"])
        self.assertEqual(len(service.requests), 3)


class StandingTeam(WithTeam):
    def test_the_operator_sees_why_the_model_has_failed(self):
        team = self.up_with(self.service(lambda body, number: (401, {"error": {"message": "The key has expired"}})))
        for words in (["submit", "Bringe tote2 nach bay4", "--wait"], ["rule", "add", "Niemand darf nach bay4"]):
            done = lamma(*words, "--run", team.run_dir)
            self.assertIn("The key has expired", done.stdout + done.stderr)
        self.assertIn("result: failed", calls(team.run_dir)["001-precondition-identifier.txt"])

    def test_confirm_waits_for_a_slow_model(self):
        may_answer = self.gate()
        team = self.up_with(self.service(lambda body, number: may_answer.wait(HANG) and None))
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        words = ["submit", "Bringe tote1 nach bay3", "--confirm", "--id", "m1", "--run", team.run_dir]
        program = os.environ.get("LAMMA", "lamma")
        command = subprocess.Popen([program, *words], stdin=terminal, stdout=terminal, stderr=terminal)
        self.addCleanup(command.wait)
        self.addCleanup(command.kill)
        screen = bytearray()

        def shows(text):
            if select.select([keyboard], [], [], 0)[0]:
                screen.extend(os.read(keyboard, 4096))
            return text in screen

        eventually(lambda: shows(b"is interpreting"))
        may_answer.set()
        eventually(lambda: shows(b"Bring tote1 to bay3"))
        os.write(keyboard, b"yes\n")
        self.assertEqual((command.wait(HANG), team.wait("m1", HANG).state), (0, "done"))

    def test_adding_a_rule_waits_for_a_model_that_takes_longer_than_other_requests_may(self):
        def slowly(body, number):
            # Clients give other requests 30 s.
            time.sleep(33 if number == 1 else 0)
            said = body["messages"][-1]["content"]
            fact = {"predicate": "robot-at", "args": {"1": "any robot", "2": said[-4:]}, "value": True}
            return completion({"steps": [], "never": [{"text": said.split(": ")[-1], "facts": [fact]}]})

        service = self.service(slowly)
        team = self.up_with(service, "--http=0")
        web = Web(team)
        with ThreadPoolExecutor() as pool:
            requests = [pool.submit(self.succeed, "rule", "add", "No robot may enter bay7", "--run", team.run_dir)]
            eventually(lambda: service.requests)
            requests.append(pool.submit(team.add_rule, constraint="(always (not (tote-at tote1 bay6)))"))
            requests.append(pool.submit(Team(web.url, token=web.token).add_rule, "No robot may enter bay6"))
            for request in requests:
                request.result()
        self.assertEqual(len(team.rules()), 3)

    def test_only_the_newest_readings_are_kept(self):
        team = self.up_with(self.service())
        (team.run_dir / "modules").mkdir(exist_ok=True)
        for number in range(1, 129):
            (team.run_dir / f"modules/{number:03}-problem-generator.txt").touch()
        team.submit("Bringe tote1 nach bay3", confirm=True).wait(HANG)
        names = list(calls(team.run_dir))
        self.assertEqual((len(names), names[-1]), (128, "130-problem-generator.txt"))
