"""What look-ahead gains with vehicles that brake, and that it is safe under stalls, failures and kills.

Prints JSON lines. Times are those of the model, which runs `--speed` times as fast as the wall clock; so lamma's own
delays count that many times.
"""

import argparse
import math
import os
import random
import re
import tempfile
import threading
import time
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

from benchmark import report
from lamma import Executor, Failed, Step, Team
from lamma._team import command
from support import HANG, eventually, kill_at_random, serve

# Metres and seconds.
TOP_SPEED = 1.5
ACCELERATION = 0.5
CELL = 2.0
HANDLING = 5.0
STALL = 20.0
TICK = 0.05
AISLES = ["................", *["..@@@@@..@@@@@..", "................"] * 4]


@dataclass
class Vehicle:
    place: str
    speed: float = 0.0
    # How far it has come on its lane, and the model's time of that.
    distance: float = 0.0
    clock: float = 0.0
    # The places that it is on, or can no longer stop short of.
    claims: set[str] = field(default_factory=set)


class Site:
    """The true state of a world that `lamma new --map` has written."""

    def __init__(self, args: argparse.Namespace, ahead: int, trouble: float) -> None:
        self.args, self.trouble, self.rng = args, trouble, random.Random(args.seed)
        init, goal = Path("world/problem.pddl").read_text().split("(:goal")
        scale = 1.0 if args.map and args.map.endswith("json") else CELL
        positions = re.findall(r"(?m)^(\S+) = \[([-\d.e]+), ([-\d.e]+)\]", Path("world/world.toml").read_text())
        self.points = {name: (float(x) * scale, float(y) * scale) for name, x, y in positions}
        robots = re.findall(r"\(robot-at (\S+) ([^)]+)\)", init)
        self.vehicles = {robot: Vehicle(place, claims={place}) for robot, place in robots}
        self.totes: dict[str, str] = dict(re.findall(r"\(tote-at (\S+) ([^)]+)\)", init))
        self.goals: dict[str, str] = dict(re.findall(r"\(tote-at (\S+) ([^)]+)\)", goal))
        self.counts, self.violations = Counter[str](), list[str]()
        self.first, self.last = math.inf, 0.0
        self.lock = threading.Lock()
        self.executor = Executor(ahead=ahead)
        for action in ("drive", "load", "unload"):
            self.executor.action(action)(self.perform)

    def serve(self, name: str) -> str:
        return serve(self.executor, f"{name}.sock")

    def now(self) -> float:
        return time.monotonic() * float(self.args.speed)

    def sleep(self, seconds: float) -> None:
        time.sleep(seconds / self.args.speed)

    def happens(self, what: str) -> bool:
        with self.lock:
            happens = self.rng.random() < self.trouble
            self.counts[what] += happens
        return happens

    def perform(self, step: Step, first: str, second: str) -> None:
        vehicle = self.vehicles[step.robot]
        with self.lock:
            self.first = min(self.first, self.now())
            self.counts.update(steps=1, steps_ahead=step.after is not None)
        origin = first if step.action == "drive" else second
        source = {"load": second, "unload": step.robot}.get(step.action)
        if vehicle.place != origin or source and self.totes[first] != source:
            self.violations.append(f"{step.robot} cannot {step.action} {first} {second}")
            raise Failed("that is not possible here")
        if step.action == "drive":
            self.drive(step, vehicle)
        else:
            self.sleep(HANDLING)
            if self.happens("failures"):
                raise Failed("the gripper slipped")
            self.totes[first] = step.robot if step.action == "load" else second
        self.last = self.now()

    def drive(self, step: Step, vehicle: Vehicle) -> None:
        origin, target = step.args
        self.claim(step.robot, {origin, target})
        if self.happens("stalls"):
            vehicle.speed = 0.0
            self.sleep(STALL)
        if vehicle.speed == 0:
            vehicle.clock = self.now()
        length = self.length(step)
        fails = self.happens("failures")
        while vehicle.distance < (length / 2 if fails else length):
            time.sleep(max(0.002, 2 * TICK / self.args.speed))
            lanes = self.base(step)
            self.claim(step.robot, {origin, *(lane.args[1] for lane in lanes)})
            self.roll(vehicle, sum(map(self.length, lanes)))
        if fails:
            # It backs up to where the step began.
            self.sleep(HANDLING)
            vehicle.speed = vehicle.distance = 0.0
            self.claim(step.robot, {origin})
            raise Failed("an obstacle")
        vehicle.place = target
        vehicle.distance -= length
        self.claim(step.robot, vehicle.claims - {origin})

    def roll(self, vehicle: Vehicle, base: float) -> None:
        """Catch up with the clock, always able to stop at the end of the base."""
        now = self.now()
        while vehicle.clock + TICK <= now and vehicle.distance < base:
            braking = math.sqrt(2 * ACCELERATION * (base - vehicle.distance))
            vehicle.speed = min(TOP_SPEED, vehicle.speed + ACCELERATION * TICK, braking)
            vehicle.distance += vehicle.speed * TICK
            vehicle.clock += TICK
        if vehicle.distance >= base - 1e-9:
            vehicle.speed, vehicle.distance = 0.0, base + 1e-9

    def base(self, step: Step) -> list[Step]:
        """The granted lanes that it can drive through without a stop."""
        lanes = [step]
        while (following := lanes[-1].next) and following.action == "drive":
            turn = abs(math.remainder(self.heading(following) - self.heading(lanes[-1]), math.tau))
            if math.degrees(turn) > self.args.sharpest:
                break
            lanes.append(following)
        return lanes

    def length(self, step: Step) -> float:
        return math.dist(*(self.points[place] for place in step.args))

    def heading(self, step: Step) -> float:
        (x, y), (to_x, to_y) = (self.points[place] for place in step.args)
        return math.atan2(to_y - y, to_x - x)

    def claim(self, robot: str, places: set[str]) -> None:
        with self.lock:
            for other, vehicle in self.vehicles.items():
                if other != robot and (shared := places & vehicle.claims):
                    self.violations.append(f"{robot} and {other} are both at {min(shared)}")
            self.vehicles[robot].claims = places

    def check(self) -> None:
        assert not self.violations, self.violations[:5]
        assert self.totes == self.goals, "not all totes are delivered"


def makespan(args: argparse.Namespace, ahead: int) -> float:
    """From the first step's start to the last one's end."""
    site = Site(args, ahead, trouble=0)
    executor = site.serve(f"ahead-{ahead}")
    if args.standing:
        deliver(site, executor, kills=0)
    else:
        command("run", "--world=world", f"--executor={executor}", "--time-limit=3600")
    site.check()
    report(ahead=ahead, makespan=round(site.last - site.first, 1), **site.counts)
    return site.last - site.first


def deliver(site: Site, executor: str, kills: int) -> Counter[str]:
    """One mission for each tote. A process is killed after every few steps."""
    killed, rng = Counter[str](), random.Random(site.args.seed)
    with Team.up("world", executor=executor) as team:
        missions = [team.submit(goal=f"(tote-at {tote} {place})") for tote, place in site.goals.items()]
        for _ in range(kills):
            due = site.counts["steps"] + rng.randint(1, 2 * len(site.vehicles))
            eventually(lambda: site.counts["steps"] >= due or site.totes == site.goals)  # noqa: B023
            if site.totes != site.goals:
                killed[kill_at_random(team, rng)] += 1
        for mission in missions:
            ended = eventually(lambda: (now := mission.wait(HANG)).state != "blocked" and now)  # noqa: B023
            assert ended and ended.state == "done", ended
    return killed


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--map", type=os.path.abspath, help="a Moving AI grid, or a route graph that needs no zones; aisles without")
    for name, default in {"robots": 4, "seed": 0, "ahead": 2, "kills": 12, "speed": 10}.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--sharpest", type=float, default=45, help="it stops at turns of more degrees")
    parser.add_argument("--standing", action="store_true", help="measure a standing team instead of one run")
    parser.add_argument("--only", choices=["makespan", "safety"])
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        header = f"type octile\nheight {len(AISLES)}\nwidth {len(AISLES[0])}\nmap\n"
        Path("aisles.map").write_text(header + "\n".join(AISLES) + "\n")
        sizes = f"--robots={args.robots}", f"--goals={2 * args.robots}", f"--seed={args.seed}"
        command("new", "--world=world", f"--map={args.map or 'aisles.map'}", *sizes)
        if args.only != "safety":
            without = makespan(args, 1)
            report(makespan_ratio=round(makespan(args, args.ahead) / without, 3))
        if args.only != "makespan":
            site = Site(args, args.ahead, trouble=0.03)
            killed = deliver(site, site.serve("safety"), args.kills)
            report(killed=killed, violations=site.violations, **site.counts)
            site.check()
            assert site.counts["steps_ahead"] > 0 or args.ahead == 1


if __name__ == "__main__":
    main()
