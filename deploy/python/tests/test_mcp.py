"""`lamma mcp`, through the protocol's official Python client."""

import asyncio
import json
import os
import subprocess
import threading
from pathlib import Path
from typing import Any

from lamma import Executor, Team, Tidy
from lamma._team import command
from mcp import Client, MCPError, StdioServerParameters
from mcp.types import TextContent
from support import HANG, PACKAGE, InFolder, eventually
from web import Web
from yard import Yard, box_facts, edit

LAMMA = os.environ.get("LAMMA", "lamma")
READING = {"describe_world", "search_world", "plan", "status", "jobs"}
HALF_READ = "Bring tote1 to bay3 and mop the floor"


class Agent:
    def __init__(self, *options: str, mode: str = "auto") -> None:
        self.client = Client(StdioServerParameters(command=LAMMA, args=["mcp", *options]), mode=mode)
        self.longest = 0

    async def _text(self, tool: str, arguments: dict[str, Any], is_error: bool) -> str:
        result = await self.client.call_tool(tool, arguments, read_timeout_seconds=HANG)
        [content] = result.content
        assert isinstance(content, TextContent) and result.is_error == is_error, result
        assert is_error or json.loads(content.text) == result.structured_content
        self.longest = max(self.longest, len(content.text))
        return str(content.text)

    async def call(self, tool: str, **arguments: Any) -> Any:
        return json.loads(await self._text(tool, arguments, False))

    async def refusal(self, tool: str, **arguments: Any) -> str:
        return await self._text(tool, arguments, True)

    async def outcome(self, mission: Any) -> Any:
        while "outcome" not in mission:
            mission = await self.call("status", id=mission["id"], wait_ms=50_000)
        return mission

    async def tools(self) -> dict[str, bool | None]:
        """Whether each is marked as read-only."""
        return {
            it.name: it.annotations and it.annotations.read_only_hint for it in (await self.client.list_tools()).tools
        }


class Tools(InFolder):
    def test_an_agent_plans_and_completes_a_mission(self) -> None:
        command("new", "--world=w", "--robots=2")
        team = self.up("w")

        async def act(agent: Agent, reader: Agent) -> None:
            async with agent.client:
                self.assertEqual(
                    await agent.tools(),
                    dict.fromkeys(READING, True) | dict.fromkeys(["submit", "submit_jobs", "answer", "cancel", "pause", "resume"], False),
                )
                world = await agent.call("describe_world")
                self.assertIn("(tote-at ?t - tote ?b - bay)", world["predicates"])
                plan = await agent.call("plan", instruction="Bring tote1 to bay3")
                self.assertEqual((plan["outcome"], plan["goal"]), ("success", ["(tote-at tote1 bay3)"]))
                self.assertRegex(plan["steps"][-1], r"r\d unload tote1 bay3")
                self.assertEqual(list(team.events()), [], "planning acts on nothing")
                self.assertNotIn("(tote-at tote1 bay3)", (await agent.call("search_world", query="tote1"))["matches"])

                mission = await agent.outcome(await agent.call("submit", goal=plan["goal"][0], id="m", wait_ms=0))
                self.assertEqual((mission["state"], team.mission("m").state), ("done", "done"))
                self.assertIn("(tote-at tote1 bay3)", (await agent.call("search_world", query="tote1"))["matches"])
                self.assertEqual((await agent.call("plan", goal=plan["goal"][0]))["length"], 0)
                self.assertIn("earlier mission", await agent.refusal("submit", goal="(empty r1)", id="m"))

                asked = await agent.outcome(
                    await agent.call("submit", instruction="Bring tote2 to bay1 and mop the floor")
                )
                self.assertEqual((asked["state"], asked["readings"][0]["number"]), ("needs_clarification", 1))
                answered = await agent.outcome(await agent.call("answer", id=asked["id"], answer=1))
                self.assertEqual(answered["state"], "done")
                asked = await agent.outcome(await agent.call("submit", instruction="Bring tote99 to bay1"))
                self.assertEqual((await agent.call("cancel", id=asked["id"]))["state"], "cancelled")
                await agent.call("submit", goal="(tote-at tote1 bay1)", id="later", after_ms=86_400_000, wait_ms=0)
                self.assertEqual((await agent.call("cancel", id="later"))["state"], "cancelled")
                self.assertIn("did you mean `bay3`", await agent.refusal("submit", goal="(tote-at tote1 bey3)"))
                self.assertIn("the tool `status`", await agent.refusal("cancel", id="none"))
                name = (await agent.call("status"))["robots"][0]["name"]
                paused = (await agent.call("pause", robots=[name], now=True))["robots"][0]
                self.assertEqual((paused["name"], paused["state"], paused["hold"]), (name, "paused", "held"))
                self.assertNotIn("paused", (await agent.call("resume"))["robots_by_state"])

                team.add_rule("No robot may enter bay2")
                broken = await agent.call("plan", goal="(tote-at tote1 bay2)")
                self.assertEqual(broken["outcome"], "breaks_rule")
                self.assertRegex(broken["reason"], r"drive bay\d+ bay2` breaks .*: No robot may enter bay2")
                around = await agent.call("plan", instruction="Bring tote1 to bay1. No robot may enter bay2.")
                self.assertEqual(around["outcome"], "success")
            async with reader.client:
                self.assertEqual((await reader.tools()).keys(), READING)
                with self.assertRaisesRegex(MCPError, "no such tool"):
                    await reader.call("submit", goal="(tote-at tote1 bay1)")
                self.assertEqual((await reader.call("status"))["missions_by_state"], {"done": 2, "cancelled": 2})
                team.down()
                self.assertIn("the team is down", await reader.refusal("status"))
                self.assertIn("The team is down", (await reader.call("search_world", query="tote1"))["notes"][0])

        asyncio.run(act(Agent(f"--run={team.run_dir}"), Agent("--read-only", mode="legacy")))

    def test_plans_and_missions_put_things_back_unless_they_are_to_be_literal(self) -> None:
        team = self.up(PACKAGE.parent / "lamma/tests/cases/conduct/workshop")
        bolt, closed = "(delivered bolt bench)", {"restored": ["(not (open red))"]}

        async def act(agent: Agent) -> None:
            async with agent.client:
                self.assertEqual((await agent.call("plan", goal=bolt))["tidy"], closed)
                self.assertNotIn("tidy", await agent.call("plan", goal=bolt, tidy=False))
                self.assertEqual((await agent.call("plan", goal="(delivered key bench)"))["outcome"], "infeasible")
                self.assertNotIn("tidy", await agent.outcome(await agent.call("submit", goal="(open blue)", tidy=False)))

        asyncio.run(act(Agent("--run", str(team.run_dir))))
        self.assertEqual(team.submit(goal=bolt).wait(HANG).tidy, Tidy(["(not (open red))"], []))
        self.assertIsNone(team.submit(goal="(delivered nut bench)", tidy=False).wait(HANG).tidy)

    def test_a_world_is_planned_in_and_refusals_say_what_to_do(self) -> None:
        command("new", "--world=w", "--robots=2")

        async def act(agent: Agent) -> None:
            async with agent.client:
                self.assertEqual((await agent.tools()).keys(), READING - {"status", "jobs"})
                cases: list[tuple[dict[str, Any], str]] = [
                    ({}, "either `goal` or `instruction`"),
                    ({"gaol": "(empty r1)"}, "did you mean `goal`"),
                    ({"goal": "(tote-at tote1 bey3)"}, "did you mean `bay3`"),
                    ({"goal": "(empty r1)", "time_limit_ms": 0}, "`time_limit_ms` must be an integer from 100"),
                ]
                for arguments, why in cases:
                    self.assertIn(why, await agent.refusal("plan", **arguments))
                self.assertIn("did you mean `tote-at`", await agent.refusal("search_world", query="tote_at"))
                self.assertIn("r1 - robot", (await agent.call("search_world", query="object"))["matches"])
                impossible = await agent.call("plan", goal="(next bay1 bay1)")
                self.assertEqual(impossible["outcome"], "infeasible")
                self.assertIn("(next bay1 bay1)", impossible["reason"])
                instruction = "Bring tote2 to bay1 and mop the floor"
                asked = await agent.call("plan", instruction=instruction)
                chosen = await agent.call("plan", instruction=instruction, reading=asked["readings"][0]["number"])
                self.assertEqual((chosen["outcome"], chosen["goal"]), ("success", asked["readings"][0]["goal"]))

        asyncio.run(act(Agent("--world=w")))
        self.assertEqual([path.name for path in Path().iterdir()], ["w"])

    def test_a_search_takes_names_as_the_user_wrote_them(self) -> None:
        Path("site.toml").write_text("""
            places = { "Łódź (north)" = [0, 0], "Łódź" = [9, 0] }
            kinds.sweeper.skills = ["sweep"]
            robots."Jürgen II" = { kind = "sweeper", at = "Łódź (north)" }
            jobs."sweep yard" = { at = "Łódź", takes = 1 }
        """)
        command("new", "--world=w", "--site=site.toml")

        async def act(agent: Agent) -> None:
            async with agent.client:
                for written, own in ("łódź (North), Jürgen II", "lodz-north jurgen-ii"), ("Łódź", "lodz"):
                    found = await agent.call("search_world", query=written)
                    self.assertTrue(found["matches"])
                    self.assertEqual(found, await agent.call("search_world", query=own))

        asyncio.run(act(Agent("--world=w")))

    def test_a_plan_starts_from_a_team_that_has_changed_and_is_moving(self) -> None:
        yard, may_end = Yard({"c1": "p0"}, {"b1": "p1", "b2": "p2"}), threading.Event()
        yard.before = lambda _: may_end.wait(HANG)
        yard.write(settings='[names]\nb2 = ["crate"]\n[positions]\nb2 = [0.0, 0.0]')
        team = self.up("world", self.serve(yard.executor))
        self.addCleanup(may_end.set)
        team.remove("b2")
        team.add("b3", "box", *box_facts("b3", "p1"))
        team.add_rule(constraint="(always (not (at c1 p2)))")
        team.submit(goal="(at c1 p1)")
        eventually(lambda: yard.started("c1 move p0 p1"))

        async def act(agent: Agent) -> None:
            async with agent.client:
                boxes = await agent.call("search_world", query="box")
                self.assertEqual(boxes["matches"], ["b1 - box", "b3 - box"])
                self.assertIn("(= (charge c1) 38)", (await agent.call("search_world", query="c1"))["matches"])
                plan = await agent.call("plan", instruction="Bring b3 to p3")
                self.assertEqual(
                    (plan["planned_from"], plan["steps"][0]), ("the team's present state", "0: c1 lift b3 p1")
                )
                self.assertEqual([step.split()[-1] for step in plan["steps"][1:-1]], ["p0", "p5", "p4", "p3"])
                self.assertIn("open missions (1)", plan["notes"][0])

        asyncio.run(act(Agent(f"--run={team.run_dir}")))
        self.assertEqual(len(yard.steps), 1)

    def test_a_plan_goes_on_from_what_the_constraints_have_seen(self) -> None:
        command("new", "--world=w", "--robots=1")
        before = "(forall (?r - robot ?t - tote) (sometime-before (carries ?r ?t) (empty ?r)))"
        edit("w/domain.pddl", "(:action drive", f"(:constraints {before}) (:action drive")
        team = self.up("w")
        self.assertEqual(team.submit(goal="(tote-at tote1 bay1)").wait(HANG).state, "done")
        team.add_rule(constraint="(at-most-once (tote-at tote1 bay1))")
        team.add_rule(constraint="(sometime-before (tote-at tote1 bay3) (tote-at tote1 bay2))")
        team.add_rule(constraint="(always (next bay1 bay2))")
        for bay in "bay2", "bay3":
            self.assertEqual(team.submit(goal=f"(tote-at tote1 {bay})").wait(HANG).state, "done")
        self.assertEqual(team.submit(goal="(carries r1 tote1)").wait(HANG).state, "done")

        async def act(agent: Agent) -> None:
            async with agent.client:
                plan = await agent.call("plan", goal="(tote-at tote1 bay3)")
                self.assertEqual(plan.get("steps"), ["0: r1 unload tote1 bay3"], plan)
                self.assertEqual((await agent.call("plan", goal="(tote-at tote1 bay1)"))["outcome"], "infeasible")
                team.observe("(not (next bay1 bay2))")
                plan = await agent.call("plan", goal="(tote-at tote1 bay3)")
                self.assertEqual(plan["outcome"], "success")
                self.assertIn("(always (next bay1 bay2))", plan["notes"][0])

        asyncio.run(act(Agent(f"--run={team.run_dir}")))

    def test_other_teams_are_planned_from_their_initial_state_and_say_so(self) -> None:
        command("new", "--world=w", "--robots=1")
        team = self.up(None, "--pddl", "w/domain.pddl", "w/problem.pddl")

        async def act(agent: Agent) -> None:
            async with agent.client:
                plan = await agent.call("plan", goal="(tote-at tote1 bay3)")
                self.assertEqual((plan["outcome"], plan["planned_from"]), ("success", "the world's initial state"))
                self.assertIn("only a `goal`", await agent.refusal("plan", instruction="Bring tote1 to bay3"))

        asyncio.run(act(Agent(f"--run={team.run_dir}")))

    def test_answers_stay_small_with_1000_objects(self) -> None:
        Yard({"c1": "p0", "c2": "p3"}, {f"b{number}": f"p{number % 6}" for number in range(1000)}).write()
        team = self.up("world")
        self.assertEqual(team.submit("Bring it to p1", id="asked").wait(HANG).state, "needs_clarification")
        for number in range(30):
            team.submit(goal=f"(stored p0 b{number})" + " " * 2_000, after=86400)
        everything = f"(and {' '.join(f'(stored p0 b{number})' for number in range(700))})"

        async def act(agent: Agent) -> None:
            async with agent.client:
                world = await agent.call("describe_world")
                self.assertIn(("box", 1000), [(kind["type"], kind["count"]) for kind in world["objects"]])
                first = await agent.call("search_world", query="stored p1")
                rest = await agent.call("search_world", query="stored p1", offset=first["next_offset"])
                self.assertEqual((len({*first["matches"], *rest["matches"]}), "next_offset" in rest), (167, False))
                self.assertEqual((await agent.call("plan", goal="(stored p2 b997)"))["outcome"], "success")
                self.assertEqual((await agent.call("plan", goal=everything, time_limit_ms=100))["outcome"], "gave_up")
                overview = await agent.call("status")
                self.assertEqual(overview["missions_by_state"], {"needs_clarification": 1, "queued": 30})
                self.assertEqual(overview["missions"][0]["id"], "asked")

        agent = Agent(f"--run={team.run_dir}")
        asyncio.run(act(agent))
        print(f"the longest answer has {agent.longest} characters")
        self.assertLess(agent.longest, 8_000)

    def test_standard_output_has_only_the_protocol_and_the_server_ends_with_its_input(self) -> None:
        command("new", "--world=w", "--robots=2")
        hello = {"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": {"name": "test", "version": "1"}}
        messages: list[dict[str, object]] = [
            {"id": 1, "method": "initialize", "params": hello},
            {"method": "notifications/initialized"},
            {
                "id": 2,
                "method": "tools/call",
                "params": {"name": "plan", "arguments": {"goal": "(tote-at tote1 bay3)"}},
            },
        ]
        pipe = subprocess.PIPE
        with subprocess.Popen([LAMMA, "mcp", "--world=w", "-vv"], stdin=pipe, stdout=pipe, text=True) as server:
            assert server.stdin and server.stdout
            server.stdin.writelines(json.dumps({"jsonrpc": "2.0"} | message) + "\n" for message in messages)
            server.stdin.flush()
            answers = [json.loads(server.stdout.readline()) for _ in range(2)]
            self.assertEqual((server.communicate(timeout=HANG)[0], server.returncode), ("", 0))
        self.assertEqual(answers[1]["result"]["structuredContent"]["outcome"], "success")

    def test_a_reading_waits_for_its_confirmation(self) -> None:
        command("new", "--world=w", "--robots=2")

        async def act(agent: Agent) -> None:
            async with agent.client:
                asked = await agent.outcome(await agent.call("submit", instruction="Bring tote1 to bay3", confirm=True))
                self.assertEqual((asked["state"], len(asked["readings"])), ("needs_clarification", 1))
                answered = await agent.outcome(await agent.call("answer", id=asked["id"], answer="yes"))
                self.assertEqual(answered["state"], "done")

        asyncio.run(act(Agent(f"--run={self.up('w').run_dir}")))

    def test_broken_lines_and_batches_are_answered_and_cancel_passes_waiting_calls(self) -> None:
        command("new", "--world=w", "--robots=1")
        team = self.up("w")
        team.submit(goal="(tote-at tote1 bay3)", id="m", after=86400)
        # This waits for the first epoch. Before that, a cancelled mission is only "cancelling".
        team.pause()

        def request(id: int, method: str, **params: object) -> dict[str, object]:
            return {"jsonrpc": "2.0", "id": id, "method": method, "params": params}

        def tool(id: int, name: str, /, **arguments: object) -> dict[str, object]:
            return request(id, "tools/call", name=name, arguments=arguments)

        pipe = subprocess.PIPE
        with subprocess.Popen([LAMMA, "mcp", f"--run={team.run_dir}"], stdin=pipe, stdout=pipe, text=True) as server:

            def exchange(*lines: object) -> Any:
                assert server.stdin and server.stdout
                server.stdin.writelines(f"{it if isinstance(it, str) else json.dumps(it)}\n" for it in lines)
                server.stdin.flush()
                return json.loads(server.stdout.readline())

            client = {"name": "test", "version": "1"}
            exchange(request(1, "initialize", protocolVersion="2025-03-26", capabilities={}, clientInfo=client))
            started = {"jsonrpc": "2.0", "method": "notifications/initialized"}
            for id, line in (2, tool(2, "search_world", query="tote \ud83d")), (3, '{"id": 3, "method": "ping"'):
                answer = exchange(started, line)
                self.assertEqual((answer["id"], answer["error"]["code"]), (id, -32700))
            self.assertEqual(exchange("x" * (17 << 20))["error"]["code"], -32600)
            answers = exchange([request(4, "ping"), started, tool(5, "status")])
            self.assertEqual(sorted(it["id"] for it in answers if "result" in it), [4, 5])

            busy = exchange(*(tool(id, "status", id="m", wait_ms=50_000) for id in range(10, 27)))
            self.assertIn("16 calls are already in progress", busy["result"]["content"][0]["text"])
            self.assertTrue(exchange(tool(29, "pause", now=True))["result"]["structuredContent"]["paused"])
            answers = [exchange(tool(30, "cancel", id="m")), *(exchange() for _ in range(16))]
            self.assertEqual({it["result"]["structuredContent"]["state"] for it in answers}, {"cancelled"})


class Clients(InFolder):
    """An MCP connection beside the other clients of a team."""

    def setUp(self) -> None:
        super().setUp()
        command("new", "--world=w", "--robots=2")

    def remote(self, team: Team) -> Team:
        web = Web(team)
        return Team(web.url, token=web.token)

    def test_cancel_that_refers_to_the_last_mission_of_the_same_client(self) -> None:
        team = self.up("w", "--http=0")
        remote, goal = self.remote(team), "(tote-at tote1 bay3)"
        names = ["shell", "http", "socket", "first", "second"]

        def cancelled() -> list[str]:
            return [name for name in names if team.mission(name).state == "cancelled"]

        async def act(first: Agent, second: Agent, silent: Agent) -> None:
            async with first.client, second.client, silent.client:
                command("submit", f"--goal={goal}", "--id=shell", "--after=86400")
                remote.submit(goal=goal, id="http", after=86400)
                team.submit(goal=goal, id="socket", after=86400)
                for name, agent in (("first", first), ("second", second)):
                    await agent.call("submit", goal=goal, id=name, after_ms=86_400_000, wait_ms=0)
                asked = await silent.outcome(await silent.call("submit", instruction="cancel that"))
                self.assertEqual((asked["state"], cancelled()), ("needs_clarification", []))
                command("submit", "cancel that", "--wait")
                self.assertEqual(cancelled(), ["shell"])
                await first.outcome(await first.call("submit", instruction="cancel that"))
                self.assertEqual(cancelled(), ["shell", "first"])

        asyncio.run(act(*(Agent(f"--run={team.run_dir}") for _ in range(3))))
        team.down()
        team = Team.up(run_dir=team.run_dir)
        self.remote(team).submit("cancel that").wait(HANG)
        self.assertEqual(cancelled(), ["shell", "http", "first"])
        team.submit("cancel that").wait(HANG)
        self.assertEqual(cancelled(), ["shell", "http", "socket", "first"])

    def test_every_client_can_waive_the_confirmation_of_a_guess(self) -> None:
        executor = Executor()
        for action in ("drive", "load", "unload"):
            executor.action(action)(lambda *_: None)
        team = self.up("w", "--http=0", self.serve(executor, "robots.sock"))
        for client in (team, self.remote(team)):
            self.assertEqual(client.submit(HALF_READ, assume=True).wait(HANG).state, "needs_clarification")
            self.assertEqual(client.submit(HALF_READ, assume=True, confirm=False).wait(HANG).state, "done")

        async def act(agent: Agent) -> None:
            async with agent.client:
                for wish, state in (({}, "needs_clarification"), ({"confirm": False}, "done")):
                    mission = await agent.call("submit", instruction=HALF_READ, assume=True, **wish)
                    self.assertEqual((await agent.outcome(mission))["state"], state)

        asyncio.run(act(Agent(f"--run={team.run_dir}")))

    def test_an_mcp_error_has_no_null_id(self) -> None:
        lines = 'hello\n[]\n{"jsonrpc": "2.0", "id": null, "method": "ping"}\n'
        server = [LAMMA, "mcp", "--world=w"]
        done = subprocess.run(server, input=lines, capture_output=True, text=True, timeout=HANG, check=False)
        self.assertEqual([sorted(json.loads(line)) for line in done.stdout.splitlines()], [["error", "jsonrpc"]] * 3)
