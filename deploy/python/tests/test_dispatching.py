"""A fleet under a stream of orders: choice, urgency and local trouble. The tests count steps, not seconds."""

import json
import os
import random
import socket
import threading
import time
from pathlib import Path

from floor import Floor, Layout
from lamma import Mission, Step
from support import HANG, InFolder, eventually


class InHall(InFolder):
    """`rows` draw the hall: c3-0 is column 3 of the top row."""

    def build(self, rows: list[str], robots: dict[str, str], items: dict[str, str], full: int = 10_000) -> None:
        self.floor = Floor(Layout(len(rows[0]), len(rows), full=full))
        walls = {f"c{x}-{y}" for y, row in enumerate(rows) for x, cell in enumerate(row) if cell == "#"}
        self.floor.lanes = {lane: length for lane, length in self.floor.lanes.items() if walls.isdisjoint(lane)}
        for robot, cell in robots.items():
            self.floor.put_robot(robot, cell)
        self.floor.items.update(items)
        self.floor.write(settings='time_unit = "1s"')
        self.log: list[tuple[str, ...]] = []
        self.gates: dict[tuple[str, str], threading.Event] = {}
        self.step_seconds = 0.0
        self.floor.before = self.before
        self.addCleanup(lambda: self.assertEqual(self.floor.illegal, []))

    def before(self, step: Step) -> None:
        self.log.append((step.robot, step.action, *step.args))
        if step.action == "drive" and (gate := self.gates.get((step.robot, step.args[0]))):
            gate.wait(HANG)
        time.sleep(self.step_seconds)

    def start(self, in_rounds: bool = False) -> None:
        method = ["--allocator=lm"] * in_rounds
        self.team = self.up("world", "--run-dir=run", self.serve(self.floor.executor), *method)

    def hold(self, cell: str, *robots: str) -> threading.Event:
        """Their moves out of the cell last until the event is set. `{}` in it stands for a robot's row."""
        release = threading.Event()
        self.addCleanup(release.set)
        self.gates.update({(robot, cell.format(robot[1:])): release for robot in robots})
        return release

    def await_held(self) -> None:
        eventually(lambda: all(any(step[:3] == (r, "drive", cell) for step in self.log) for r, cell in self.gates))

    def order(self, item: str, cell: str, priority: int = 0, deadline: float | None = None) -> Mission:
        return self.team.submit(goal=f"(lies {item} {cell})", id=item, priority=priority, deadline=deadline)

    def orders(self, targets: dict[str, str]) -> list[Mission]:
        """Hands them in at once."""
        self.team.pause()
        missions = [self.order(item, cell) for item, cell in targets.items()]
        self.team.resume()
        return missions

    def done(self, *missions: Mission) -> None:
        for mission in missions:
            ended = mission.wait(HANG)
            self.assertEqual(ended.state, "done", ended)

    def count(self, action: str) -> int:
        return sum(step[1] == action for step in self.log)

    def record(self, kind: str) -> list[dict]:  # type: ignore[type-arg]
        lines = Path("run/record.jsonl").read_text().split("\n")[:-1]
        return [entry for entry in map(json.loads, lines) if entry["kind"] == kind]


class Choice(InHall):
    def test_a_new_order_changes_no_other_robots_steps(self) -> None:
        starts = {f"r{y}": f"c0-{y}" for y in (0, 2, 4)}
        self.build(["." * 16, "#" * 16] * 2 + ["." * 16], starts, {f"i{y}": f"c0-{y}" for y in (0, 2, 4)})
        self.start()
        # They move only as the test lets them, so they are under way during all the short orders.
        pace = threading.Semaphore(0)
        self.floor.before = lambda step: step.robot == "r0" or pace.acquire(timeout=0.5)
        long = self.orders({"i2": "c15-2", "i4": "c15-4"})
        for x in range(1, 4):
            self.done(self.team.submit(goal=f"(lies i0 c{x}-0)"))
        pace.release(100)
        self.done(*long)
        planned = sum(len(plan["steps"]) for plan in self.record("plan"))
        self.assertEqual(self.floor.steps, 2 * 17 + 3 * 3)
        self.assertLess(planned, 2 * self.floor.steps)

    def test_near_orders_go_before_older_ones(self) -> None:
        origins = {f"i{n}": n // 2 + 14 * (n % 2) for n in range(6)}
        self.build(["." * 18] * 2, {"r0": "c0-0"}, {item: f"c{x}-0" for item, x in origins.items()})
        self.start()
        self.done(*self.orders({item: f"c{x + 1}-0" for item, x in origins.items()}))
        self.assertEqual(self.count("drive"), 17)

    def test_a_far_order_is_not_passed_over_for_ever(self) -> None:
        self.build(["." * 20] * 2, {"r0": "c0-0"}, {"far": "c19-0", "a": "c0-0", "b": "c0-0"})
        self.start()
        self.floor.before = lambda _: time.sleep(0.02)
        self.team.pause()
        far = self.order("far", "c18-0")
        near = [self.team.submit(goal=f"(lies {'ab'[n % 2]} c{1 - n // 2 % 2}-0)") for n in range(4)]
        self.team.resume()
        while self.team.mission("far").state != "done":
            self.done(near[-4])
            near.append(self.team.submit(goal=f"(lies {'ab'[len(near) % 2]} c{1 - len(near) // 2 % 2}-0)"))
            self.assertLess(len(near), 30)
        self.done(far, *near)

    def test_a_robot_with_room_takes_several_loads(self) -> None:
        self.build(["." * 16] * 2, {"r0": "c0-0"}, {f"i{n}": "c8-0" for n in range(4)})
        domain = Path("world/domain.pddl").read_text().replace("(:functions", "(:functions (loads ?r - bot)")
        domain = domain.replace("(at start (not (laden ?r)))", "(at start (< (loads ?r) 4))")
        domain = domain.replace("(at start (laden ?r))", "(at start (increase (loads ?r) 1))")
        domain = domain.replace("(at end (not (laden ?r)))", "(at end (decrease (loads ?r) 1))")
        Path("world/domain.pddl").write_text(domain)
        problem = Path("world/problem.pddl")
        problem.write_text(problem.read_text().replace("(:init", "(:init (= (loads r0) 0)"))
        is_possible = self.floor.is_possible
        self.floor.is_possible = lambda robot, action, args: action == "pick" or is_possible(robot, action, args)  # type: ignore[method-assign]
        self.start()
        self.done(*self.orders({f"i{n}": "c15-0" for n in range(4)}))
        self.assertEqual(self.count("drive"), 15)

    def test_robots_recharge_between_orders_and_none_is_stranded(self) -> None:
        rng = random.Random(0)
        cells = [f"c{x}-{y}" for x in range(6) for y in range(4)]
        self.build(["." * 6] * 4, {f"r{y}": f"c3-{y}" for y in range(3)}, {f"i{n}": rng.choice(cells) for n in range(30)}, 40)
        self.start()
        self.done(*self.orders({f"i{n}": rng.choice(cells) for n in range(30)}))
        self.assertGreater(self.count("charge"), 0)
        self.assertEqual(self.floor.stranded, set())

    def test_an_ordered_mission_runs_beside_the_stream(self) -> None:
        self.build(["." * 10] * 3, {"r0": "c0-0", "r2": "c0-2"}, {"i1": "c8-0", "i2": "c1-2", "other": "c2-1"})
        self.start()
        self.team.pause()
        ordered = self.team.submit("Bring i1 to c9-0, then bring i2 to c2-2")
        other = self.order("other", "c9-1")
        self.team.resume()
        self.done(ordered, other)
        work = [step[1:3] for step in self.log if step[1] != "drive"]
        self.assertLess(work.index(("place", "i1")), work.index(("place", "i2")))


class Rounds(InHall):
    def test_status_says_why_the_team_plans_in_rounds(self) -> None:
        self.build(["." * 13], {"r0": "c0-0"}, {"i": "c0-0"})
        self.start(in_rounds=True)
        go = self.hold("c0-0", "r0")
        mission = self.order("i", "c2-0")
        self.await_held()
        self.assertEqual(self.team.status().rounds, "the team's method or recovery policy requires whole plans")
        go.set()
        self.done(mission)

    def test_the_deadline_of_an_ordered_mission_counts_all_its_parts(self) -> None:
        self.build(["." * 20] * 2, {"r0": "c0-0"}, {"i1": "c0-0", "i2": "c19-0"})
        self.start()
        go = self.hold("c0-0", "r0")
        mission = self.team.submit("Bring i1 to c1-0, then bring i2 to c2-1", deadline=15)
        self.await_held()
        eventually(lambda: (self.team.mission(mission.id).expected_ms or 0) > 15_000)
        go.set()
        self.done(mission)


class Urgency(InHall):
    def among_laden_robots(self, priority: int = 0, deadline: float | None = None) -> int:
        """The steps of its robot from the submission of an order that lies six cells ahead, to its delivery."""
        items = {f"i{n}": f"c1-{n % 2}" for n in range(4)}
        self.build(["." * 36] * 2, {"r0": "c0-0", "r1": "c0-1"}, items | {"u": "c10-0"})
        self.start()
        go = self.hold("c4-{}", "r0", "r1")
        ordinary = self.orders({f"i{n}": f"c35-{n % 2}" for n in range(4)})
        self.await_held()
        before = len(self.log)
        urgent = self.order("u", "c12-0", priority, deadline)
        # Once its bids are in, it runs or says what it waits for.
        eventually(lambda: (now := self.team.mission(urgent.id)).state == "running" or now.reason)
        self.step_seconds = 0.02
        go.set()
        self.done(urgent)
        self.step_seconds = 0
        self.done(*ordinary)
        end = next(at for at, step in enumerate(self.log) if step[1:3] == ("place", "u"))
        return sum(step[0] == self.log[end][0] for step in self.log[before : end + 1])

    def test_a_higher_priority_has_one_load_set_down(self) -> None:
        self.assertLess(self.among_laden_robots(priority=9), 22)
        self.assertEqual(self.count("place"), 5 + 1)

    def test_a_deadline_that_would_be_missed_has_one_load_set_down(self) -> None:
        self.assertLess(self.among_laden_robots(deadline=30), 22)
        self.assertEqual(self.count("place"), 5 + 1)

    def test_no_load_is_set_down_for_a_deadline_that_leaves_time(self) -> None:
        self.among_laden_robots(deadline=500)
        self.assertEqual(self.count("place"), 5)


class LocalTrouble(InHall):
    def test_a_robot_that_hangs_in_an_aisle_parks_only_the_orders_from_there(self) -> None:
        items = {"own": "c3-4", "in1": "c3-4", "in2": "c3-4", "out1": "c1-0", "out2": "c5-0", "out3": "c2-1"}
        self.build(["." * 7] * 2 + ["###.###"] * 3, {"r0": "c3-4", "r1": "c0-0", "r2": "c6-0"}, items)
        self.start()
        go = self.hold("c3-3", "r0")
        own = self.order("own", "c0-1")
        self.await_held()
        inside = [self.order("in1", "c1-1"), self.order("in2", "c5-1")]
        self.done(self.order("out1", "c2-0"), self.order("out2", "c4-0"), self.order("out3", "c0-0"))
        eventually(lambda: "drive r0 c3-3 c3-2" in (self.team.mission("in1").reason or ""))
        go.set()
        self.done(own, *inside)

    def cut_off_r0(self) -> None:
        """r0 loses its executor for good between two steps. It stands nearest to the item c."""
        robots = {"r0": "c0-0", "r1": "c11-1", "r2": "c11-2"}
        self.build(["." * 12] * 3, robots, {"a": "c0-0", "b": "c11-1", "c": "c2-0", "d": "c11-2"})
        self.start()
        links = {}
        self.floor.before = lambda step: links.update({step.robot: step._link})
        self.done(*self.orders({"a": "c1-0", "b": "c10-1"}))
        self.floor.before = self.before
        # r2 has had no step, so it may not have connected yet.
        eventually(lambda: len(self.floor.executor._links) == len(robots))
        Path("executor.sock").unlink()
        with socket.socket(fileno=os.dup(links["r0"]._output.fileno())) as connection:
            connection.shutdown(socket.SHUT_RDWR)
        eventually(lambda: any(fault["by"] == "r0" for fault in self.record("fault")))

    def test_another_robot_takes_over_from_one_whose_executor_has_gone_between_steps(self) -> None:
        self.cut_off_r0()
        self.done(self.order("c", "c3-0"))
        self.assertEqual(self.team.mission("c").robots, ["r1"])

    def test_a_robot_without_its_executor_is_replaced_also_while_another_step_runs(self) -> None:
        self.cut_off_r0()
        go = self.hold("c11-2", "r2")
        running = self.order("d", "c10-2")
        self.await_held()
        self.done(self.order("c", "c3-0"))
        go.set()
        self.done(running)

    def test_a_closed_aisle_blocks_only_its_own_mission_until_it_reopens(self) -> None:
        rows = (0, 2, 4)
        self.build(["." * 14, "#" * 14] * 2 + ["." * 14], {f"r{y}": f"c0-{y}" for y in rows}, {f"i{y}": f"c0-{y}" for y in rows})
        self.start()
        go = self.hold("c1-{}", "r0", "r2", "r4")
        missions = self.orders({f"i{y}": f"c13-{y}" for y in rows})
        self.await_held()
        cursor = list(self.team.events())[-1].cursor
        self.team.observe("(not (lane c11-2 c12-2))")
        go.set()
        self.done(missions[0], missions[2])
        eventually(lambda: self.team.mission("i2").state == "blocked")
        self.assertEqual({event.state for event in self.team.events(cursor) if event.id != "i2"}, {"done"})
        self.team.observe("(lane c11-2 c12-2)")
        eventually(lambda: self.team.mission("i2").state == "done")

    def on_a_ring(self, before: str | None, meanwhile: str, in_rounds: bool) -> int:
        """The moves of a delivery over 12 cells, or 16 the other way round, if something is observed after the first."""
        self.build(["." * 13, "." + "#" * 11 + ".", "." * 13], {"r0": "c0-0"}, {"i": "c0-0"})
        self.start(in_rounds)

        def once_seen(step: Step) -> None:
            eventually(lambda: self.team.status().robots[0].attempt == step.id)
            self.before(step)

        # At this pace a robot has four committed steps. Faster ones have up to eight. The coordinator times a step from
        # when it sees it.
        self.step_seconds, self.floor.before = 0.07, once_seen
        if before:
            self.team.observe(before)
        go = self.hold("c0-0", "r0")
        mission = self.order("i", "c12-0" if before is None else "c2-0")
        self.await_held()
        self.team.observe(meanwhile)
        if not in_rounds:
            # The map is surveyed again beside the robots' work. This goal holds, but its bids wait for that survey.
            self.done(self.team.submit(goal="(charger c0-0)"))
        go.set()
        self.done(mission)
        return self.count("drive")

    def test_a_robot_turns_when_a_lane_far_ahead_closes(self) -> None:
        self.assertLess(self.on_a_ring(None, "(not (lane c11-0 c12-0))", in_rounds=False), 30)

    def test_it_does_so_in_a_round_too(self) -> None:
        self.assertLess(self.on_a_ring(None, "(not (lane c11-0 c12-0))", in_rounds=True), 30)

    def test_a_robot_turns_back_when_the_short_way_reopens(self) -> None:
        self.assertLess(self.on_a_ring("(not (lane c1-0 c2-0))", "(lane c1-0 c2-0)", in_rounds=False), 18)

    def test_it_turns_back_in_a_round_too(self) -> None:
        self.assertLess(self.on_a_ring("(not (lane c1-0 c2-0))", "(lane c1-0 c2-0)", in_rounds=True), 18)
