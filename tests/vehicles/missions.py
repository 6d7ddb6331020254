#!/usr/bin/env python3
"""Virtual vehicles carry out missions on a layout, optionally through kills. Prints the figures, and fails if a check does."""

import argparse
import json
import os
import random
import re
import time
from collections import Counter
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

import audit
import tomllib
from rig import ROOT, SCHEMAS, LammaError, Rig, Team, eventually, fleet

DEMO = Path(os.environ.get("LAMMA_SHARED", ROOT / "../shared/data")) / "layouts/Demo-01.xml"
VICTIMS = ("lamma", "the broker", "a vehicle")
HANDLINGS = {"load": "pick", "unload": "drop"}
# The run is given up after so long without a finished mission.
STALL_S = 180


def cause(reason: str) -> str:
    """Why a step has failed, without the particulars."""
    return re.split(r":| `| at ", reason.removeprefix("the action has failed: "))[0]


class Shift:
    """One run, with the operator's part: restarting what was killed, and looking at a vehicle's load when asked to."""

    def __init__(self, rig: Rig, args: argparse.Namespace) -> None:
        self.rig = rig
        self.args = args
        self.random = random.Random(args.seed)
        sizes = ["--robots", args.vehicles, "--goals", args.missions, "--robot-size", args.size, "--seed", args.seed]
        rig.lamma("new", "--world", rig.world, "--map", args.map.resolve(), *sizes)
        settings = tomllib.loads((rig.world / "world.toml").read_text())
        listed = settings.get("layout", {}).get("places", {})
        self.nodes = {place: listed.get(place, {"id": place})["id"] for place in settings["positions"]}
        self.positions = {self.nodes[place]: position for place, position in settings["positions"].items()}
        facts = re.findall(r"\(tote-at (\S+) ([^)]+)\)", (rig.world / "problem.pddl").read_text())
        self.stock = Counter(self.nodes[place] for _, place in facts[: args.missions])
        self.goals = dict(facts[args.missions :])
        self.vehicles = fleet.vehicles_of(rig.world)
        self.victim, *others = self.vehicles
        if args.sdk:
            rig.start_sdk_vehicles(others[::2], args.time_lapse)
            others = others[1::2]
        rig.start_vehicles(others, time_lapse=args.time_lapse)
        self.victim_process = rig.start_vehicles([self.victim], time_lapse=args.time_lapse)
        self.team: Team = rig.up()
        self.done: dict[str, float] = {}
        self.kills: Counter[str] = Counter()
        self.resolved = 0

    def wait_for_moment(self, in_action: bool) -> None:
        """A random one, or one in which the vehicle that is killed picks or drops, if that comes soon."""
        if not in_action:
            time.sleep(self.random.random() / 2)
            return
        with suppress(TimeoutError):
            eventually("an action", lambda: self.rig.log(self.victim.serial)[-1].get("status") == "RUNNING", 10)

    def kill(self, victim: str) -> None:
        self.kills[victim] += 1
        if victim == "lamma":
            self.rig.kill_team()
            self.rig.lamma("up", "--run-dir", self.rig.run)
        elif victim == "the broker":
            self.rig.broker.kill()
            self.rig.broker.wait()
            time.sleep(0.5)
            self.rig.start_broker()
        else:
            self.restart_vehicle()

    def restart_vehicle(self) -> None:
        """The operator drives it back to its last node. It has forgotten its order, and keeps its load."""
        self.victim_process.kill()
        self.victim_process.wait()
        log = self.rig.log(self.victim.serial)
        node = [entry["node"] for entry in log if "node" in entry][-1]
        handled = [handling.type for handling in audit.handlings(self.victim.serial, log)]
        vehicle = replace(self.victim, node=node, x=self.positions[node][0], y=self.positions[node][1])
        self.victim_process = self.rig.start_vehicles([vehicle], time_lapse=self.args.time_lapse, loaded=handled[-1:] == ["pick"])

    def resolve(self) -> None:
        """Only the restarted vehicle's picks and drops are settled by hand, and only if lamma has not within 3 s."""
        robot = self.team.status().robots[0]
        if robot.state != "in_doubt" or robot.attempt is None or not re.match(r"\(?(un)?load", robot.step or ""):
            return
        time.sleep(3)
        if self.team.status().robots[0] == robot:
            finished = [it.action for it in audit.handlings(robot.name, self.rig.log(robot.name))]
            try:
                self.team.resolve(robot.attempt, robot.attempt in finished)
                self.resolved += 1
            except LammaError:
                # lamma may have settled it just now.
                if self.team.status().robots[0] == robot:
                    raise

    def work(self) -> None:
        waiting = list(self.goals)
        kills_at = [self.args.missions * (kill + 1) // (self.args.kills + 1) for kill in range(self.args.kills)]
        while len(self.done) < len(self.goals):
            while waiting and len(self.goals) - len(waiting) - len(self.done) < 2 * len(self.vehicles):
                tote = waiting.pop(0)
                self.team.submit(goal=f"(tote-at {tote} {self.goals[tote]})", id=tote)
            time.sleep(0.1)
            status = self.team.status()
            for mission in status.missions:
                if mission.state == "done" and mission.id in self.goals:
                    self.done.setdefault(mission.id, time.time())
                elif mission.state == "failed":
                    raise SystemExit(f"{mission.id} has failed: {mission.reason}")
            if time.time() > max(self.done.values(), default=self.start) + STALL_S:
                raise SystemExit(self.rig.lamma("status", "--run", self.rig.run))
            if kills_at and len(self.done) >= kills_at[0]:
                kills_at.pop(0)
                turn, victim = divmod(self.kills.total(), len(VICTIMS))
                self.wait_for_moment(in_action=turn % 2 == 1)
                self.kill(VICTIMS[victim])
            if self.kills["a vehicle"]:
                self.resolve()

    def run(self) -> list[str]:
        """Prints the figures, and gives what is wrong."""
        self.start = time.time()
        self.work()
        seconds = time.time() - self.start
        self.team.down()
        logs = {vehicle.serial: self.rig.log(vehicle.serial) for vehicle in self.vehicles}
        record = self.rig.record()
        moves: dict[str, list[str]] = {serial: [] for serial in logs}
        for entry in record:
            if entry["kind"] == "applied" and entry["action"].startswith("drive"):
                moves[entry["robot"]].append([self.nodes[arg] for arg in entry["args"] if arg in self.nodes][1])
        handled = [it for it in record if it["kind"] == "applied" and it["action"] in HANDLINGS]
        loaded = Counter(it["args"][0] for it in handled if it["action"] == "load")
        repeated = audit.repeated_picks(logs, self.stock) + audit.denied_actions(logs, record)
        false = audit.false_missions(logs, [(at, self.nodes[self.goals[tote]]) for tote, at in self.done.items()])
        false += audit.false_moves(logs, moves)
        false += audit.false_handlings(logs, Counter((it["robot"], HANDLINGS[it["action"]]) for it in handled))
        distance, pair = audit.least_distance(logs)
        evidence = {
            "moves": any(moves.values()),
            "picks or drops": handled,
            "positions": pair or len(logs) == 1,
            "orders": any(topic == "order" for topic, _ in self.rig.sent),
        }
        unchecked = [f"there were no {name} to check" for name, found in evidence.items() if not found]
        figures = {
            "vehicles": len(self.vehicles),
            "missions done": len(self.done),
            "seconds": round(seconds, 1),
            "kills": self.kills,
            "moves": sum(map(len, moves.values())),
            "picks": sum(it.type == "pick" for item in logs.items() for it in audit.handlings(*item)),
            "of them after lamma had a load put down on the way": loaded.total() - len(loaded),
            "failed steps": Counter(cause(it["reason"]) for it in record if it["kind"] == "aborted"),
            "steps settled by hand": self.resolved,
            "repeated picks": len(repeated),
            'false "done"': len(false),
            "least distance in metres": round(distance, 2),
            "valid messages" if SCHEMAS.is_dir() else "unchecked messages": self.rig.check_messages(),
        }
        for name, figure in figures.items():
            print(f"{name}: {json.dumps(figure, ensure_ascii=False)}")
        return unchecked + repeated + false + [f"{pair} were too close"] * (distance < self.args.size)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--map", type=Path, default=DEMO, help="a layout (default: openTCS's Demo-01.xml)")
    parser.add_argument("--vehicles", type=int, default=4)
    parser.add_argument("--missions", type=int, default=20)
    parser.add_argument("--kills", type=int, default=0, help="of lamma, the broker and a vehicle in turn")
    parser.add_argument("--sdk", action="store_true", help="half of the vehicles are vda5050-sdk's")
    parser.add_argument("--size", type=float, default=1.0, help="of a vehicle, in metres")
    parser.add_argument("--time-lapse", type=float, default=40)
    parser.add_argument("--seed", type=int, default=0)
    args = parser.parse_args()
    with Rig() as rig:
        wrong = Shift(rig, args).run()
    if wrong:
        raise SystemExit("\n".join(wrong))


if __name__ == "__main__":
    main()
