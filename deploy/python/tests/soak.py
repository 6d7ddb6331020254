"""A standing team on a site that sees new boxes for ever, with robots that come and go, and kills. Prints JSON lines."""

import argparse
import contextlib
import os
import random
import tempfile
import threading
import time
from collections import Counter, deque
from pathlib import Path

from benchmark import memory_kib, report
from lamma import LammaError, Mission, Team
from support import HANG, eventually, kill_at_random
from yard import Yard, box_facts, cart_facts

IDLE = '[idle]\nwhen = "(< (charge ?r) 16)"\ngoal = "(>= (charge ?r) 30)"'


def remove(team: Team, name: str) -> bool:
    """False while a step still needs the object."""
    try:
        team.remove(name)
    except LammaError as error:
        return error.code == "not_found"
    return True


def replace_spare(team: Team, yard: Yard) -> None:
    """Take the spare robot out once it has done its steps, and add it again at the charger."""
    with contextlib.suppress(LammaError):
        team.leave("spare")
    eventually(lambda: remove(team, "spare"))
    yard.carts["spare"] = "p0"
    team.add("spare", "cart", *cart_facts("spare", "p0"))


def soak(team: Team, yard: Yard, count: int, kills: int) -> None:
    rng, start, peak = random.Random(0), time.monotonic(), 0
    doomed, killed = set(rng.sample(range(count), kills)), Counter[str]()
    pending: deque[tuple[Mission, str, str]] = deque()
    width = len(yard.carts)
    for index in range(count):
        while len(pending) < min(width, count - index):
            box, (origin, target) = f"box{index + len(pending)}", rng.sample(yard.places, 2)
            yard.boxes[box] = origin
            team.add(box, "box", *box_facts(box, origin))
            pending.append((team.submit(goal=f"(stored {target} {box})"), box, target))
        if index in doomed:
            killed[kill_at_random(team, rng)] += 1
        mission, box, target = pending.popleft()
        eventually(lambda waited=mission: waited.wait(HANG).state != "blocked")  # type: ignore[misc]
        assert (team.mission(mission.id).state, yard.boxes.pop(box)) == ("done", target), team.mission(mission.id)
        eventually(lambda gone=box: remove(team, gone))  # type: ignore[misc]
        peak = max(peak, sum(file.stat().st_size for file in team.run_dir.glob("journal/*.jsonl")))
        if (ended := index + 1) % max(1, count // 10) == 0:
            rate = round(ended / (time.monotonic() - start), 1)
            report(missions=ended, per_second=rate, memory_kib=memory_kib(team), journal_peak_kib=peak >> 10)
            peak = 0
            yard.steps.clear()
            replace_spare(team, yard)
    stranded = [robot.name for robot in team.status().robots if robot.state == "stranded"]
    report(killed=killed, stranded=stranded, illegal=yard.illegal)
    assert not stranded and not yard.illegal


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name, default in {"robots": 20, "missions": 20_000, "kills": 100}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        yard = Yard({f"r{number}": f"p{number % 8}" for number in range(args.robots)}, {}, places=8)
        yard.write(settings=IDLE)
        socket = Path("executor.sock").absolute()
        threading.Thread(target=yard.executor.serve, args=(socket,), daemon=True).start()
        eventually(socket.exists)
        with Team.up("world", executor=f"unix:{socket}") as team:
            soak(team, yard, args.missions, args.kills)


if __name__ == "__main__":
    main()
