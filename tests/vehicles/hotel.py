#!/usr/bin/env python3
"""All fleets of a building on virtual vehicles, with its doors and lifts driven by the Python example, through kills.

Prints the figures, and fails if a check does.
"""

import argparse
import json
import os
import random
import re
import shlex
import signal
import sys
import time
from collections import Counter
from contextlib import suppress
from pathlib import Path
from typing import Any

import audit
import passages
from rig import ROOT, Rig, eventually, fleet

HOTEL = Path(os.environ.get("LAMMA_SHARED", ROOT / "../shared/data")) / "layouts/hotel.building.yaml"
EXAMPLE = ROOT / "deploy/python/examples/building.py"
VICTIMS = ("the equipment's program", "lamma")
# The run is given up after so long without a finished mission.
STALL_S = 90
# The building is no faster, or a door would be open before an order that was sent too early has reached its vehicle.
BUILDING_LAPSE = 40


class Shift:
    def __init__(self, rig: Rig, args: argparse.Namespace) -> None:
        self.rig = rig
        self.args = args
        self.random = random.Random(args.seed)
        sizes = ["--goals", args.missions, "--seed", args.seed, *(["--robots", args.vehicles] if args.vehicles else [])]
        rig.lamma("new", "--world", rig.world, "--map", args.map.resolve(), "--fleet", "all", "--controlled", *sizes)
        self.site = passages.Site(rig.world)
        facts = re.findall(r"\(tote-at (\S+) ([^)]+)\)", (rig.world / "problem.pddl").read_text())
        self.stock = Counter(self.site.nodes[place] for _, place in facts[: args.missions])
        self.goals = dict(facts[args.missions :])
        self.vehicles = fleet.vehicles_of(rig.world)
        rig.start_vehicles(self.vehicles, time_lapse=args.time_lapse, changes_maps=True)
        self.log = rig.folder / "building.jsonl"
        self.log.touch()
        program = [sys.executable, EXAMPLE, "--time-lapse", min(args.time_lapse, BUILDING_LAPSE), "--log", self.log]
        self.team = rig.up(equipment=shlex.join(map(str, ["env", f"PYTHONPATH={ROOT / 'deploy/python'}", *program])))
        self.done: dict[str, float] = {}
        self.kills: Counter[str] = Counter()
        self.rounds: set[str] = set()

    def building(self) -> list[dict[str, Any]]:
        return [json.loads(line) for line in self.log.read_text().split("\n")[:-1]]

    def kill(self, victim: str) -> None:
        """While a lift moves, if one soon does."""
        with suppress(TimeoutError):
            eventually("a trip", lambda: any(it["event"] == "moving" for it in self.building()[-1:]), 2 * self.random.random())
        if victim == "lamma":
            self.rig.kill_team()
            self.rig.lamma("up", "--run-dir", self.rig.run)
        else:
            eventually("a program to kill", self.kill_program)
        self.kills[victim] += 1

    def kill_program(self) -> bool:
        """Says whether one was running."""
        for pid in [it["pid"] for it in self.building() if it["event"] == "started"][-1:]:
            with suppress(OSError):
                if bytes(self.log) in Path(f"/proc/{pid}/cmdline").read_bytes():
                    os.kill(pid, signal.SIGKILL)
                    return True
        return False

    def work(self, start: float) -> None:
        waiting = list(self.goals)
        kills_at = [self.args.missions * (kill + 1) // (self.args.kills + 1) for kill in range(self.args.kills)]
        while len(self.done) < len(self.goals):
            # So a mission follows the last kill.
            held_back = 1 if kills_at else 0
            while len(waiting) > held_back and len(self.goals) - len(waiting) - len(self.done) < 2 * len(self.vehicles):
                tote = waiting.pop(0)
                self.team.submit(goal=f"(tote-at {tote} {self.goals[tote]})", id=tote)
            time.sleep(0.1)
            status = self.team.status()
            self.rounds |= {status.rounds} if status.rounds else set()
            for mission in status.missions:
                if mission.state == "done" and mission.id in self.goals:
                    self.done.setdefault(mission.id, time.time())
                elif mission.state == "failed":
                    raise SystemExit(f"{mission.id} has failed: {mission.reason}")
            if time.time() > max(self.done.values(), default=start) + STALL_S:
                raise SystemExit(self.rig.lamma("status", "--run", self.rig.run))
            if kills_at and len(self.done) >= kills_at[0]:
                kills_at.pop(0)
                self.kill(VICTIMS[self.kills.total() % len(VICTIMS)])

    def run(self) -> list[str]:
        """Prints the figures, and gives what is wrong."""
        start = time.time()
        self.work(start)
        seconds = time.time() - start
        self.team.down()
        logs = {vehicle.serial: self.rig.log(vehicle.serial) for vehicle in self.vehicles}
        driven = [passage for item in logs.items() for passage in self.site.passages(*item)]
        foreign = passages.foreign_lanes(self.site, driven)
        counts, closed = passages.closed_doors(self.site, driven, self.building())
        repeated = audit.repeated_picks(logs, self.stock)
        false = audit.false_missions(logs, [(at, self.site.nodes[self.goals[tote]]) for tote, at in self.done.items()])
        distance, pair = audit.least_distance(logs)
        figures = {
            "vehicles": Counter(self.site.types[serial] for serial in logs),
            "missions done": len(self.done),
            "seconds": round(seconds, 1),
            "kills": self.kills,
            "reasons for rounds": sorted(self.rounds),
            "moves": Counter(self.site.types[passage.vehicle] for passage in driven),
            **counts,
            "moves off the fleet's lanes": len(foreign),
            "passages for which the equipment was not ready": len(closed),
            "repeated picks": len(repeated),
            'false "done"': len(false),
            "least distance in metres": round(distance, 2),
            "messages": self.rig.check_messages(),
        }
        for name, figure in figures.items():
            print(f"{name}: {json.dumps(figure)}")
        unchecked = [f"there were no {name} to check" for name in ("doors passed", "rides") if not counts[name]]
        return unchecked + foreign + closed + repeated + false + [f"{pair} were too close"] * (distance < 1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--map", type=Path, default=HOTEL, help="an Open-RMF building with several fleets (default: its demos' hotel)")
    parser.add_argument("--vehicles", type=int, help="in place of the file's")
    parser.add_argument("--missions", type=int, default=100)
    parser.add_argument("--kills", type=int, default=10, help="of the equipment's program and of lamma in turn")
    parser.add_argument("--time-lapse", type=float, default=40)
    parser.add_argument("--seed", type=int, default=0)
    args = parser.parse_args()
    with Rig() as rig:
        wrong = Shift(rig, args).run()
    if wrong:
        raise SystemExit("\n".join(wrong))


if __name__ == "__main__":
    main()
