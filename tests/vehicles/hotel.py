#!/usr/bin/env python3
"""All fleets of a building on virtual vehicles, with its doors and lifts driven by the Python example, through kills.

With --patrols, two vehicles patrol and one stays at a place meanwhile, and vehicles are held.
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
from collections.abc import Callable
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
# The building's greatest time lapse. With more, a door would be open before an order that was sent too early has
# reached its vehicle, which would hide that mistake.
BUILDING_LAPSE = 40
# A hold lasts so long after it is confirmed. At the usual time lapse, a vehicle would cross the building meanwhile.
HOLD_S = 2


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
        self.sources = dict(facts[: args.missions])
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
        """Kills lamma or the equipment's program. It first waits briefly for a lift to move."""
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
            # One mission is held back while kills remain, so that a mission follows the last kill.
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


class Patrols(Shift):
    """Two patrols, a stay, a hold of one and one of all, and deliveries meanwhile, through five kills of lamma."""

    def __init__(self, rig: Rig, args: argparse.Namespace) -> None:
        super().__init__(rig, args)
        if len(self.vehicles) < 3:
            raise SystemExit("--patrols needs three vehicles")
        starts = {vehicle.serial: self.site.places[vehicle.node] for vehicle in self.vehicles}
        # A stop is a dead end that nothing else leads to, so a vehicle comes there only for its mission, or to make way.
        taken = set(starts.values())
        self.stops: dict[str, list[str]] = {}
        for robot, count in zip(starts, (2, 2, 1), strict=False):
            self.stops[robot] = [place for place in self.site.dead_ends(robot, starts[robot]) if place not in taken][:count]
            if len(self.stops[robot]) < count:
                raise SystemExit(f"the lanes of {robot} have too few dead ends for --patrols")
            taken |= set(self.stops[robot])
        *self.patrollers, self.stayer = self.stops
        stops = taken - set(starts.values())
        self.goals = {tote: goal for tote, goal in self.goals.items() if stops.isdisjoint((goal, self.sources[tote]))}
        self.waiting = list(self.goals)
        self.ended: dict[str, float] = {}
        self.turns = dict.fromkeys(self.patrollers, 0)
        self.holds: list[tuple[list[str], float, float]] = []

    def lamma(self, *args: object) -> str:
        return self.rig.lamma(*args, "--run", self.rig.run)

    def status(self) -> Any:
        """Also notes what has ended, and keeps two deliveries open."""
        status = json.loads(self.lamma("status", "--format", "json"))
        self.rounds |= {status["rounds"]} if status.get("rounds") else set()
        for mission in status["missions"]:
            name = mission["id"]
            if mission["state"] in ("failed", "cancelled", "needs_clarification"):
                raise SystemExit(f"{name} is {mission['state']}: {mission.get('reason')}")
            if name in self.turns:
                self.turns[name] = mission.get("turns", 0)
            if mission["state"] == "done":
                (self.done if name in self.goals else self.ended).setdefault(name, time.time())
        while self.waiting and len(self.goals) - len(self.waiting) - len(self.done) < 2:
            tote = self.waiting.pop(0)
            self.team.submit(goal=f"(tote-at {tote} {self.goals[tote]})", id=tote)
        return status

    def until(self, what: str, condition: Callable[[Any], bool]) -> None:
        progress, since = None, time.time()
        while not condition(self.status()):
            if progress != (now := (len(self.done), len(self.ended), sum(self.turns.values()))):
                progress, since = now, time.time()
            if time.time() > since + STALL_S + self.args.stay:
                raise SystemExit(f"waited in vain for {what}:\n{self.lamma('status')}")
            time.sleep(0.2)

    def until_share(self, share: float) -> None:
        self.until("rounds", lambda _: sum(self.turns.values()) >= share * len(self.turns) * self.args.patrols)

    def hold(self, *named: str) -> None:
        """Holds the named vehicles, or else all. lamma is killed during the hold."""
        robots = list(named) or [vehicle.serial for vehicle in self.vehicles]

        def are_held(status: Any) -> bool:
            return {it["name"] for it in status["robots"] if it.get("hold") == "held"} == set(robots)

        self.lamma("pause", "--now", *named)
        self.until("a hold", are_held)
        start = time.time()
        time.sleep(HOLD_S)
        self.kill("lamma")
        self.until("a hold after a restart", are_held)
        time.sleep(HOLD_S)
        self.holds.append((robots, start, time.time()))
        self.lamma("resume", *named)

    def work(self, start: float) -> None:
        """Each mission beside the deliveries has the name of its robot as its id."""
        by_words, by_flag = self.patrollers
        self.lamma("submit", f"{by_words}, patrol {' and '.join(self.stops[by_words])}, {self.args.patrols} times", "--id", by_words)
        route = ", then ".join(f"go to {place}" for place in self.stops[by_flag])
        self.lamma("submit", f"{by_flag}, {route}", "--times", self.args.patrols, "--id", by_flag)
        (post,) = self.stops[self.stayer]
        self.lamma("submit", f"{self.stayer}, go to {post}", "--stay", self.args.stay, "--id", self.stayer)
        self.until("the stay", lambda _: any(it.get("node") == self.site.nodes[post] for it in self.rig.log(self.stayer)))
        self.kill("lamma")
        self.until_share(0.2)
        self.hold(by_words)
        self.until_share(0.4)
        self.kill("lamma")
        self.until_share(0.6)
        self.hold()
        self.until_share(0.8)
        self.kill("lamma")
        self.until("the end", lambda _: len(self.done) == len(self.goals) and self.stops.keys() <= self.ended.keys())

    def times_making_way(self, robot: str) -> int:
        """How often a patrolling vehicle has driven into one of its stops for another mission, by lamma's record."""
        is_patrolling: dict[tuple[int, int], bool] = {}
        count = 0
        for line in (self.rig.run / "record.jsonl").read_text().splitlines():
            # A kill may have cut a line short.
            with suppress(json.JSONDecodeError):
                entry = json.loads(line)
                for step in entry["steps"] if entry["kind"] == "plan" else []:
                    if step["robot"] == robot:
                        is_patrolling[entry["epoch"], step["step"]] = any(it.startswith(f"{robot}/") for it in step.get("subtasks", []))
                if entry["kind"] == "applied" and entry["robot"] == robot and not set(entry["args"][1:]).isdisjoint(self.stops[robot]):
                    count += not is_patrolling.get((entry["epoch"], entry["step"]), True)
        return count

    def run(self) -> list[str]:
        # Patrols that keep to one floor need neither doors nor lifts, and few deliveries may not either.
        wrong = [it for it in super().run() if not it.endswith("to check")]
        nodes = {robot: [self.site.nodes[place] for place in stops] for robot, stops in self.stops.items()}
        for robot in self.patrollers:
            wrong += audit.wrong_rounds(robot, self.rig.log(robot), nodes[robot], self.args.patrols, self.times_making_way(robot))
            wrong += [f"{robot}'s series has counted {self.turns[robot]} turns"] * (self.turns[robot] != self.args.patrols)
        stay = audit.longest_stay(self.rig.log(self.stayer), nodes[self.stayer][0], self.ended[self.stayer])
        wrong += [f"{self.stayer} has stayed only {stay:.1f} s"] * (stay < self.args.stay)
        moved = [(robot, audit.metres_driven(self.rig.log(robot), *times)) for robots, *times in self.holds for robot in robots]
        wrong += [f"{robot} has driven {metres:.2f} m while it was held" for robot, metres in moved if metres > 0]
        figures = {
            "patrols": {robot: self.stops[robot] for robot in self.patrollers},
            "turns": self.turns,
            "seconds stayed": round(stay, 1),
            "seconds held": [round(end - start, 1) for _, start, end in self.holds],
            "metres driven while held": round(sum(metres for _, metres in moved), 2),
        }
        for name, figure in figures.items():
            print(f"{name}: {json.dumps(figure)}")
        return wrong + ["there were no deliveries"] * (not self.goals)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--map", type=Path, default=HOTEL, help="an Open-RMF building with several fleets (default: its demos' hotel)")
    parser.add_argument("--vehicles", type=int, help="in place of the file's")
    parser.add_argument("--missions", type=int, default=100)
    parser.add_argument("--kills", type=int, default=10, help="of the equipment's program and of lamma in turn")
    parser.add_argument("--patrols", type=int, metavar="ROUNDS", help="two patrols of so many rounds, with five kills of lamma alone")
    parser.add_argument("--stay", type=int, default=60, metavar="SECONDS", help="of a third vehicle, with --patrols")
    parser.add_argument("--time-lapse", type=float, default=40)
    parser.add_argument("--seed", type=int, default=0)
    args = parser.parse_args()
    with Rig() as rig:
        wrong = (Patrols if args.patrols else Shift)(rig, args).run()
    if wrong:
        raise SystemExit("\n".join(wrong))


if __name__ == "__main__":
    main()
