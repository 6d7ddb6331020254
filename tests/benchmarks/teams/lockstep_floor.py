"""The executor of the benchmark `lockstep`, and its world with turns.

The `Floor` carries out the steps of all robots of a standing team on a grid, and checks each against the true state.
All running steps end together, when the benchmark advances its clock.
"""

import json
import re
import selectors
import socket
from pathlib import Path
from typing import Any

Step = dict[str, Any]
WAYS = {"east": (1, 0), "south": (0, 1), "west": (-1, 0), "north": (0, -1)}
HEADINGS = list(WAYS)
SOCKET = "floor.sock"
TURN = """(:action turn
    :parameters (?r - robot ?from ?to - heading)
    :precondition (and (faces ?r ?from) (beside ?from ?to))
    :effect (and (not (faces ?r ?from)) (faces ?r ?to)))

  (:action load"""
PREDICATES = "(faces ?r - robot ?h - heading) (beside ?g ?h - heading) (lane ?from ?to - place ?h - heading)"


def heading(origin: str, target: str) -> str:
    (x, y), (u, v) = (map(int, cell[1:].split("-")) for cell in (origin, target))
    return next(name for name, way in WAYS.items() if way == (u - x, v - y))


def add_turns(world: Path) -> None:
    """Rewrites an imported grid, so that a robot drives only the way that it faces. All begin facing east."""
    domain, problem = (world / "domain.pddl").read_text(), (world / "problem.pddl").read_text()
    for old, new in (
        ("robot tote place)", "robot tote place heading)"),
        ("(lane ?from ?to - place)", PREDICATES),
        ("(?r - robot ?from ?to - place)", "(?r - robot ?from ?to - place ?h - heading)"),
        ("(lane ?from ?to) ", "(lane ?from ?to ?h) (faces ?r ?h) "),
        ("(:action load", TURN),
    ):
        if old not in domain:
            raise SystemExit(f"cannot add turns, since the imported domain lacks `{old}`")
        domain = domain.replace(old, new)
    beside = [f"(beside {name} {HEADINGS[(at + by) % 4]})" for at, name in enumerate(HEADINGS) for by in (1, 3)]
    problem = re.sub(r"\(lane (\S+) ([^\s)]+)\)", lambda it: f"{it[0][:-1]} {heading(it[1], it[2])})", problem)
    problem = re.sub(r"\(empty (\w+)\)", r"\g<0> (faces \1 east)", problem)
    problem = problem.replace("(:objects", f"(:objects {' '.join(HEADINGS)} - heading")
    problem = problem.replace("(:init", f"(:init {' '.join(beside)}")
    (world / "domain.pddl").write_text(domain)
    (world / "problem.pddl").write_text(problem)


class Floor:
    """The executor of all robots, with the true state. It listens in the current folder."""

    def __init__(self, problem: str) -> None:
        self.lanes = set(re.findall(r"\(lane (\S+) ([^\s)]+)", problem))
        self.at: dict[str, str] = dict(re.findall(r"\(robot-at (\S+) ([^\s)]+)\)", problem))
        self.faces = dict.fromkeys(self.at, "east")
        self.taken = set(self.at.values())
        # For each tote, the place where it lies or the robot that carries it.
        self.totes: dict[str, str] = {}
        self.running: list[tuple[Step, socket.socket]] = []
        self.faults: list[str] = []
        self.server = socket.socket(socket.AF_UNIX)
        self.server.bind(SOCKET)
        self.server.listen(len(self.at))
        self.links = selectors.DefaultSelector()
        self.links.register(self.server, selectors.EVENT_READ)

    def close(self) -> None:
        for key in list(self.links.get_map().values()):
            assert isinstance(key.fileobj, socket.socket)
            key.fileobj.close()
        self.links.close()

    def is_legal(self, robot: str, action: str, args: list[str]) -> bool:
        if action == "turn":
            is_quarter = (HEADINGS.index(args[0]) - HEADINGS.index(args[1])) % 2 == 1
            return self.faces[robot] == args[0] and is_quarter
        if action == "drive":
            faces_it = len(args) == 2 or self.faces[robot] == heading(args[0], args[1])
            is_open = (args[0], args[1]) in self.lanes and args[1] not in self.taken
            return self.at[robot] == args[0] and is_open and faces_it
        if action == "load":
            return self.at[robot] == args[1] == self.totes.get(args[0]) and robot not in self.totes.values()
        return action == "unload" and self.at[robot] == args[1] and self.totes.get(args[0]) == robot

    def start(self, step: Step, link: socket.socket) -> None:
        if not self.is_legal(step["robot"], step["action"], step["args"]):
            self.faults.append(f"illegal step: {step}")
        if step["action"] == "drive":
            self.taken.add(step["args"][1])
        self.running.append((step, link))

    def receive(self, seconds: float) -> bool:
        """Says whether anything has arrived in that time."""
        ready = self.links.select(seconds)
        for key, _ in ready:
            link = key.fileobj
            assert isinstance(link, socket.socket)
            if link is self.server:
                self.links.register(link.accept()[0], selectors.EVENT_READ, bytearray())
            elif data := link.recv(1 << 16):
                *lines, key.data[:] = (key.data + data).split(b"\n")
                for message in map(json.loads, lines):
                    if message["type"] == "start":
                        self.start(message, link)
            else:
                self.links.unregister(link)
        return bool(ready)

    def end_steps(self) -> list[Step]:
        due, self.running = self.running, []
        for step, link in due:
            robot, action, (first, second, *_) = step["robot"], step["action"], step["args"]
            if action == "drive":
                self.at[robot] = second
                self.taken.discard(first)
            elif action == "turn":
                self.faces[robot] = second
            else:
                self.totes[first] = robot if action == "load" else second
            link.sendall(json.dumps({"type": "end", "id": step["id"], "ok": True}).encode() + b"\n")
        return [step for step, _ in due]
