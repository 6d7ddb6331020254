"""English missions in pyrobosim, with failing actions and random kills, judged by pyrobosim's own state."""

import json
import logging
import os
import random
import runpy
import time
from collections import Counter, deque

from lamma import Mission
from support import HANG, PACKAGE, InFolder, crash_and_resume, kill_at_random

EXAMPLE = PACKAGE / "examples/pyrobosim"
MISSIONS = int(os.environ.get("LAMMA_MISSIONS", "12"))


class Pyrobosim(InFolder):
    def test_what_is_reported_done_was_done(self) -> None:
        logging.disable(logging.WARNING)
        flat = runpy.run_path(str(EXAMPLE / "flat.py"))
        world = flat["build_world"]()
        self.addCleanup(world.shutdown)
        team = self.up(EXAMPLE / "world", self.serve(flat["executor_for"](world, speed=50)))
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
