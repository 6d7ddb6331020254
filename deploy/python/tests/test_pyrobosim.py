"""English missions in pyrobosim, with failing actions and random kills, judged by pyrobosim's own state."""

import json
import logging
import os
import random
import runpy
import socket
import time
from collections import Counter, deque

from lamma import Mission
from support import HANG, PACKAGE, InFolder, crash_and_resume, kill_at_random, serve

EXAMPLE = PACKAGE / "examples/pyrobosim"
MISSIONS = int(os.environ.get("LAMMA_MISSIONS", "12"))


class Pyrobosim(InFolder):
    def test_a_step_that_the_ledger_lacks_is_settled_by_the_simulators_state(self) -> None:
        flat = runpy.run_path(str(EXAMPLE / "flat.py"))
        world = flat["build_world"]()
        self.addCleanup(world.shutdown)
        with socket.socket(socket.AF_UNIX) as robot:
            robot.settimeout(HANG)
            robot.connect(serve(flat["executor_for"](world), is_first_start=True).removeprefix("unix:"))
            answers = map(json.loads, robot.makefile())

            def was_done(attempt, action, *args):
                step = {"type": "recover", "id": attempt, "robot": "r3", "action": action, "args": args}
                robot.sendall(json.dumps(step).encode() + b"\n")
                return next(answer for answer in answers if answer.get("id") == attempt)["ok"]

            self.assertFalse(was_done("1", "pick", "water", "shelf"))
            self.assertTrue(was_done("2", "place", "water", "shelf"))
            self.assertFalse(was_done("3", "navigate", "shelf", "desk"))
            self.assertTrue(was_done("4", "navigate", "desk", "shelf"))
            self.assertTrue(any(world.get_robot_by_name("r3").pick_object("water").is_success() for _ in range(20)))
            self.assertTrue(was_done("5", "pick", "water", "shelf"))
            self.assertFalse(was_done("6", "place", "water", "shelf"))

    def test_what_is_reported_done_was_done(self) -> None:
        logging.disable(logging.WARNING)
        flat = runpy.run_path(str(EXAMPLE / "flat.py"))
        world = flat["build_world"]()
        self.addCleanup(world.shutdown)
        address = serve(flat["executor_for"](world, speed=50), is_first_start=True)
        team = self.up(EXAMPLE / "world", f"--executor={address}")
        rng = random.Random(int(os.environ.get("LAMMA_SEED", "0")))

        def place_of(item: str) -> str:
            return str(world.get_object_by_name(item).parent.name).removesuffix("_tabletop")

        def submit(item: str) -> tuple[Mission, str, str]:
            target = rng.choice([place.name for place in world.locations if place.name != place_of(item)])
            wording = rng.choice(["Put the {} on the {}", "Bring the {} to the {}", "Move the {} to the {}"])
            return team.submit(wording.format(item, target)), item, target

        # One mission for each item is open, so that an item stays where it is until it has been judged.
        pending = deque(submit(item.name) for item in world.objects)
        states: Counter[str] = Counter()
        killed: Counter[str] = Counter()
        while pending:
            if states.total() == MISSIONS // 2:
                crash_and_resume(team)
                killed["team"] += 1
            elif states.total() % 2 == 0:
                time.sleep(rng.random() / 5)
                killed[kill_at_random(team, rng)] += 1
            mission, item, target = pending.popleft()
            mission = mission.wait(HANG)
            states[mission.state] += 1
            if mission.state == "done":
                self.assertEqual(place_of(item), target, mission)
            else:
                print(mission)
                team.cancel(mission.id)
            if states.total() + len(pending) < MISSIONS:
                pending.append(submit(item))
        record = (team.run_dir / "record.jsonl").read_text()
        steps = {kind: record.count(f'"kind":"{kind}"') for kind in ("begun", "aborted", "in_doubt")}
        reasons = Counter(json.loads(line)["reason"] for line in record.splitlines() if '"kind":"aborted"' in line)
        print(f"missions {dict(states)}, killed {dict(killed)}, steps {steps}, failures {dict(reasons)}")
        self.assertGreater(steps["aborted"], 0)
        self.assertGreaterEqual(states["done"], 0.96 * MISSIONS)
