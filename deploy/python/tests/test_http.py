"""`lamma up --http`."""

import contextlib
import itertools
import json
import re
import socket
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from lamma import LammaError, Step, Team, Unknown
from lamma._team import command
from support import HANG, InFolder, crash_and_resume, eventually, kill, processes
from web import Web
from yard import Yard, box_facts

GOAL = {"goal": "(tote-at tote1 bay3)"}


class Served(InFolder):
    def setUp(self) -> None:
        super().setUp()
        command("new", "--world=w", "--robots=2", "--goals=10")

    def served(self, *options: str) -> tuple[Team, Web]:
        team = self.up("w", "--http=0", *options)
        return team, Web(team)


class Tokens(Served):
    def test_without_the_right_token_no_route_changes_or_reveals_anything(self) -> None:
        team, web = self.served()
        team.submit(goal="(tote-at tote1 bay3)", id="secret", after=86400)
        team.add_rule("No robot may enter bay7", id="secret")
        team.add("secret", "tote")
        bodies = {
            "submit": GOAL,
            "answer": {"answer": 1},
            "observe": {"observations": ["(heavy tote1)"]},
            "resolve": {"done": True},
            "add": {"name": "other", "object_type": "tote"},
            "add_rule": {"instruction": "No robot may enter bay2"},
        }
        status, document = web.call("GET /openapi.json", headers={})
        self.assertEqual(status, 200)
        self.assertNotRegex(json.dumps(document), f"secret|tote1|{team.run_dir.name}")
        requests = [
            (
                f"{method.upper()} {re.sub('{.*}', 'secret', path.replace('{robot}', 'r1'))}",
                bodies.get(it["operationId"]),
            )
            for path, operations in document["paths"].items()
            for method, it in operations.items()
        ]
        wrong = [web.bearer(token) for token in ("", web.token[:-1], web.token + "A", web.token.swapcase())]
        wrong += [{}, {"Authorization": web.token}, {"Authorization": f"Basic {web.token}"}]

        def everything() -> object:
            status = team.status()
            journals = [file.read_bytes() for file in sorted(team.run_dir.glob("journal/*"))]
            return status.missions, status.robots, status.rules, status.paused, list(team.events()), journals

        before, answers = everything(), set()
        for line, body in [
            *requests,
            ("GET /v1/missions/unknown", None),
            ("GET /run.json", None),
            ("PUT /v1/pause", None),
        ]:
            answers |= {json.dumps(web.call(line, body, headers)) for headers in wrong}
            answers.add(json.dumps(web.call(f"{line}?token={web.token}", body, {})))
        self.assertEqual([json.loads(answer)[0] for answer in answers], [401], "all get one and the same answer")
        for line, body in requests:
            if line != "GET /v1/events":
                expected = 200 if line.startswith("GET") else 403
                self.assertEqual(web.call(line, body, web.bearer(web.read_token))[0], expected, line)
        self.assertEqual(everything(), before)

    def test_port_and_tokens_are_private_and_last_until_they_are_changed(self) -> None:
        team, web = self.served("-vv")
        self.assertEqual(web.file.stat().st_mode & 0o777, 0o600)
        self.assertEqual(web.call("POST /v1/missions", GOAL)[0], 200)
        crash_and_resume(team)
        self.assertEqual(vars(Web(team)), vars(web))
        printed = command("up", f"--run-dir={team.run_dir}", "--http=0").encode()
        self.assertIn(web.url.encode(), printed)
        files = [file.read_bytes() for file in team.run_dir.rglob("*") if file.is_file() and file != web.file]
        for token in web.token, web.read_token:
            self.assertFalse(any(token.encode() in text for text in [printed, *files]))
        with self.assertRaisesRegex(LammaError, "running with different HTTP settings"):
            command("up", f"--run-dir={team.run_dir}", "--no-http")

        web.file.write_text(json.dumps({"url": web.url, "token": web.token, "read_token": ""}))
        self.assertEqual([web.call("GET /v1/rules", None, web.bearer(it))[0] for it in ("", web.read_token)], [401] * 2)
        team.down()
        with socket.create_server(("127.0.0.1", web.port)):
            with self.assertRaisesRegex(LammaError, "cannot listen on 127.0.0.1"):
                command("up", f"--run-dir={team.run_dir}", f"--http={web.port}")
            moved = Web(Team.up(run_dir=team.run_dir))
        self.assertEqual((moved.token, moved.port == web.port), (web.token, False))
        self.assertEqual(moved.call("GET /v1/rules", None, moved.bearer(moved.read_token))[0], 200)
        team.down()
        Team.up(run_dir=team.run_dir, options=["--no-http"])
        self.assertFalse(web.file.exists())

    def test_tls_is_required_off_loopback_and_works(self) -> None:
        command("new", "--secure=tls", "--agents=1")
        certificate = "--http-cert=tls/router.pem"
        # Without a world no team could start, whatever became of the address.
        for options, why in [
            (["--http=0.0.0.0:0"], "needs TLS"),
            (["--http=0", certificate, "--http-key=tls/ca-key.pem"], "cannot be used with"),
            (["--http=0", certificate, "--http-key=w/world.toml"], "contains no unencrypted private key"),
            (["--http=0", "--http-cert=none.pem", "--http-key=tls/ca-key.pem"], "cannot read"),
            (["--http=65536"], "expected a port"),
        ]:
            with self.assertRaisesRegex(LammaError, why):
                command("up", *options)
        team, web = self.served(certificate, "--http-key=tls/router-key.pem")
        self.assertTrue(web.url.startswith("https://127.0.0.1:"))
        remote = Team(web.url, token=web.token, cafile="tls/ca.pem")
        self.assertEqual(remote.submit("Bring tote1 to bay3").wait(HANG).state, "done")
        for client in Team(web.url, token=web.token), Team(web.url.replace("https", "http"), token=web.token):
            with self.assertRaisesRegex(LammaError, "no answer from"):
                client.pause()
        self.assertFalse(team.status().paused)
        with self.assertRaisesRegex(LammaError, "unencrypted"):
            Team("http://team.invalid", token=web.token)


class Requests(Served):
    def test_the_python_client_does_everything_at_a_url(self) -> None:
        yard, doubts = Yard({"c1": "p0", "c2": "p3"}, {"b1": "p1"}), [Unknown()]

        def doubt_once(_: Step) -> None:
            if doubts:
                raise doubts.pop()

        yard.write()
        yard.before = doubt_once
        local = self.up("world", "--http=localhost:0", self.serve(yard.executor))
        web = Web(local)
        team = Team(web.url + "/", token=web.token)
        team.leave("c2")
        mission = team.submit(goal="(stored p2 b1)", id="order 7/ä?", priority=-2)
        doubted = eventually(lambda: [robot for robot in team.status().robots if robot.state == "in_doubt"])
        team.resolve(doubted[0].attempt or "", False)
        self.assertEqual((mission.wait(HANG).state, yard.boxes), ("done", {"b1": "p2"}))
        team.join("c2")
        team.pause()
        team.add("b2", "box", *box_facts("b2", "p4"))
        team.observe("(stored p5 b2)")
        rule = team.add_rule(constraint="(always (not (stored p0 b2)))")
        self.assertEqual((team.rules(), team.status().paused), ([rule], True))
        with self.assertRaises(LammaError) as refused:
            team.remove("b2")
        self.assertEqual(refused.exception.code, "bad_request")
        team.remove_rule(rule.id)
        team.remove("b2")
        self.assertEqual(team.cancel(team.submit(goal="(stored p3 b1)").id).state, "cancelled")
        team.resume()
        asked = team.submit("Bring b9 to p3", confirm=False).wait(HANG)
        self.assertEqual((asked.state, asked.answer("b1").wait(HANG).state), ("needs_clarification", "done"))
        self.assertEqual(team.mission(mission.id), local.mission(mission.id))
        self.assertEqual(list(team.events(2)), list(local.events(2)))
        with self.assertRaises(LammaError) as refused:
            Team(web.url, token=web.read_token).down()
        self.assertEqual((refused.exception.code, team.is_up()), ("forbidden", True))
        team.down()
        self.assertFalse(team.is_up())
        eventually(lambda: not processes(local))

    def test_a_reading_waits_for_its_confirmation_and_an_id_stands_for_one_text(self) -> None:
        local, web = self.served()
        for id, team in ("socket", local), ("http", Team(web.url, token=web.token)):
            asked = team.submit("Bring tote1 to bay3", id=id, confirm=True).wait(HANG)
            self.assertEqual((asked.state, len(asked.readings), asked.robots), ("needs_clarification", 1, []))
            self.assertEqual(asked.answer(1).wait(HANG).state, "done")
            with self.assertRaisesRegex(LammaError, "use another id"):
                team.submit("Bring tote1 to bay1", id=id)
        status, refusal = web.call("POST /v1/missions", GOAL | {"id": "http"})
        self.assertEqual((status, refusal["code"]), (409, "bad_request"))
        status, mission = web.call("POST /v1/missions", {"instruction": "Bring tote1 to bay3", "id": "http"})
        self.assertEqual((status, mission["state"]), (200, "done"))

    def test_headers_that_are_too_long_get_status_431_without_a_body(self) -> None:
        _, web = self.served()
        self.assertEqual(web.call("GET /v1/status", headers=web.bearer() | {"X-Long": "x" * 20_000}), (431, None))

    def test_bad_input_is_told_where_and_what(self) -> None:
        team, web = self.served()
        for url in "https://", "http://[::1", f"{web.url}x", f"{web.url}/a b", f"{web.url}?token={web.token}":
            with self.assertRaisesRegex(LammaError, "^a team's URL must have the form"):
                Team(url, token=web.token)
        with self.assertRaisesRegex(LammaError, "certificates from none.pem"):
            Team(web.url.replace("http", "https"), token=web.token, cafile="none.pem")
        with self.assertRaisesRegex(LammaError, "too long"):
            Team(web.url, token=web.token).mission("x" * 20_000)
        for line, body, status, why in [
            ("POST /v1/missions", b'{"goal": ', 400, "not valid JSON.*column"),
            ("POST /v1/missions", [GOAL], 400, "a JSON object"),
            ("POST /v1/missions", {}, 400, "either `instruction` or `goal`"),
            ("POST /v1/missions", GOAL | {"priorty": 1}, 400, "did you mean `priority`"),
            ("POST /v1/missions", GOAL | {"priority": "high"}, 400, "`priority` must be an integer"),
            ("POST /v1/missions", GOAL | {"type": "down"}, 400, "unknown key"),
            ("POST /v1/missions", {"goal": "(tote-at tote1 bey3)"}, 409, "did you mean `bay3`"),
            ("POST /v1/missions", {"goal": " " * 1_000_000}, 413, "at most 65536 bytes"),
            ("POST /v1/missions/a/cancel", {"id": "b"}, 400, "unknown key"),
            ("GET /v1/missions/none", None, 404, "no mission"),
            ("GET /v1/missions/%FF", None, 400, "UTF-8"),
            ("GET /v1/missions/a/1", None, 404, "%2F"),
            ("GET /v1/events?cursor=1", None, 400, "the keys are `after`"),
            ("GET /v1/events?after=99", None, 409, "does not belong to this team"),
            ("GET /v1/pause", None, 405, "Allow"),
        ]:
            answer = web.call(line, body)
            self.assertEqual(answer[0], status, (line, answer))
            self.assertRegex(answer[1]["message"], why)
        self.assertEqual(team.status().missions, [])
        of_socket = {"version": 1, "type": "submit", "id": "m", "instruction": None, "after_ms": 9e6} | GOAL
        status, mission = web.call("POST /v1/missions", f"\ufeff{json.dumps(of_socket)}\r\n".encode())
        self.assertEqual((status, mission["id"], mission["state"]), (200, "m", "queued"))
        self.assertEqual(web.call("GET /v1/missions"), (200, {"missions": [mission]}))


class Events(Served):
    def test_200_missions_through_killed_coordinators_arrive_once_each_and_in_order(self) -> None:
        team, web = self.served()
        ids = [f"m{number}" for number in range(200)]

        def follow(reconnect_after: int | None) -> list[dict[str, Any]]:
            seen: list[dict[str, Any]] = []
            left = set(ids)
            while True:
                # As a browser does, it repeats its first URL.
                for event in itertools.islice(
                    web.events(seen[-1]["cursor"] if seen else None, "?after=0"), reconnect_after
                ):
                    seen.append(event)
                    left -= {event["id"]} if event["state"] in ("done", "failed") else set()
                    if not left:
                        return seen
                assert reconnect_after, "the stream has ended"

        with ThreadPoolExecutor() as pool, contextlib.ExitStack() as stack:
            stack.callback(team.down)
            followers = [pool.submit(follow, reconnect_after) for reconnect_after in (None, 37)]
            for number, id in enumerate(ids):
                if number in (60, 140):
                    kill(*eventually(lambda: [pid for pid, role in processes(team).items() if role == "coordinator"]))
                goal = f"(tote-at tote{number % 10 + 1} bay{number // 10 % 2 + 1})"
                self.assertEqual(web.call("POST /v1/missions", {"id": id, "goal": goal})[0], 200)
            unbroken, resumed = (follower.result(HANG) for follower in followers)
            self.assertEqual(unbroken, [json.loads(line) for line in command("events").splitlines()])
        self.assertEqual(resumed, unbroken)
        self.assertEqual([event["cursor"] for event in unbroken], list(range(1, len(unbroken) + 1)))
        self.assertEqual(list(dict.fromkeys(event["id"] for event in unbroken)), ids)
        self.assertCountEqual([event["id"] for event in unbroken if event["state"] == "done"], ids)

    def test_a_cursor_that_is_too_old_is_an_error_and_a_stream_ends_with_the_team(self) -> None:
        team, web = self.served()

        def make_three_events(_: int) -> None:
            team.cancel(team.submit(goal="(empty r1)", after=86400).id)

        with ThreadPoolExecutor(32) as pool:
            list(pool.map(make_three_events, range(1_668)))
        status, refusal = web.call("GET /v1/events", None, web.bearer() | {"Last-Event-ID": "0"})
        self.assertEqual((status, "too old" in refusal["message"]), (404, True))
        stream = web.events()
        self.assertEqual(list(itertools.islice(stream, 5000))[-1]["cursor"], 5_004)
        team.down()
        self.assertEqual(list(stream), [])


class Limits(Served):
    def test_stalled_and_numerous_clients_do_not_hold_up_the_team(self) -> None:
        team, web = self.served()
        team.submit(goal="(tote-at tote1 bay1)" + " " * 16_000, id="later", after=86400)

        def stall(stack: contextlib.ExitStack, path: str, times: int = 1) -> socket.socket:
            client = stack.enter_context(web.connect())
            head = f"GET {path} HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {web.read_token}\r\n\r\n"
            client.sendall(head.encode() * times)
            return client

        def is_answered_with(status: int) -> bool:
            # A client too many has only a second to send its request.
            with contextlib.suppress(ConnectionError):
                return web.call("GET /v1/rules")[0] == status
            return False

        with contextlib.ExitStack() as stack:
            for _ in range(64):
                self.assertIn(b"200 OK", stall(stack, "/v1/events").recv(100))
            self.assertEqual(web.call("GET /v1/events", None, web.bearer(web.read_token))[0], 429)
            for path in ["/v1/status"] * 4 + ["/v1/missions/later/wait"] * 150:
                stall(stack, path, 200)
            self.assertEqual(web.call("POST /v1/missions", GOAL | {"id": "m"})[0], 200)
            for _ in range(37):
                stall(stack, "/v1/missions/later/wait", 200)

            def is_full_with_one_more() -> bool:
                stall(stack, "/v1/missions/later/wait", 200)
                return is_answered_with(503)

            # The server may still count a client that has left. It refuses a stalled one then, whose slot stays free.
            eventually(is_full_with_one_more)
            self.assertEqual(team.wait("m", HANG).state, "done")
        eventually(lambda: is_answered_with(200))
