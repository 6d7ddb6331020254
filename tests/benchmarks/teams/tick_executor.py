"""The executor of all robots in a world of deliveries on a map. It knows the true state, and ends all steps together."""

import contextlib
import json
import re
import selectors
import socket
import time
from typing import Any

from team_watch import Watch, read

Json = dict[str, Any]
SOCKET = "floor.sock"
LONGEST_TICK_S = 20
# How long a tick waits for a first step.
PATIENCE_S = 600


def send(link: socket.socket, **message: object) -> None:
    # A robot that has lost its connection asks again.
    with contextlib.suppress(OSError):
        link.sendall(json.dumps(message).encode() + b"\n")


class TickExecutor:
    def __init__(self, problem: str) -> None:
        self.lanes: set[tuple[str, str]] = set(re.findall(r"\(lane (\S+) ([^\s)]+)", problem))
        self.starts: dict[str, str] = dict(re.findall(r"\(robot-at (\S+) ([^\s)]+)\)", problem))
        self.at = dict(self.starts)
        self.taken = set(self.at.values())
        self.running: dict[str, tuple[Json, socket.socket]] = {}
        self.ended: set[str] = set()
        # Moves into a place that is taken, from a wrong place, or without a lane.
        self.collisions = 0
        self.tick_s = 1.0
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

    def has_all_robots(self) -> bool:
        return len(self.links.get_map()) > len(self.at)

    def receive(self, seconds: float) -> bool:
        """Says whether anything has come."""
        ready = self.links.select(seconds)
        for key, _ in ready:
            link = key.fileobj
            assert isinstance(link, socket.socket)
            if link is self.server:
                new = link.accept()[0]
                self.links.register(new, selectors.EVENT_READ, bytearray())
                send(new, type="hello", recover=True)
                continue
            try:
                data = link.recv(1 << 16)
            except ConnectionError:
                data = b""
            *lines, key.data[:] = (key.data + data).split(b"\n")
            for message in map(json.loads, lines):
                self.take(message, link)
            if not data:
                self.links.unregister(link)
                link.close()
        return bool(ready)

    def take(self, message: Json, link: socket.socket) -> None:
        if message["type"] == "start":
            self.running[message["id"]] = message, link
            if message["action"] == "drive":
                origin, target = message["args"]
                is_legal = self.at[message["robot"]] == origin and (origin, target) in self.lanes
                self.collisions += not is_legal or target in self.taken
                self.taken.add(target)
        elif message["type"] == "recover" and message["id"] in self.running:
            self.running[message["id"]] = self.running[message["id"]][0], link
            send(link, type="progress", id=message["id"])
        elif message["type"] == "recover":
            send(link, type="end", id=message["id"], ok=message["id"] in self.ended)

    def end_steps(self) -> list[Json]:
        due, self.running = self.running.values(), {}
        for step, link in due:
            if step["action"] == "drive":
                self.taken.discard(step["args"][0])
                self.at[step["robot"]] = step["args"][1]
            self.ended.add(step["id"])
            send(link, type="end", id=step["id"], ok=True)
        return [step for step, _ in due]

    def await_step(self, watch: Watch) -> None:
        end = time.monotonic() + PATIENCE_S
        while not self.running:
            if not read(f"/proc/{watch.launcher}/cmdline") or time.monotonic() > end:
                raise OSError("the team has stopped taking steps")
            self.receive(0.1)

    def tick(self, watch: Watch) -> list[Json]:
        """Lasts at least a second, and until the team has stopped computing, so that a busy host changes the work little.
        It is at most half as long again as the last one, so that the team does not take a step for overdue."""
        self.await_step(watch)
        begin, calm, longest = time.monotonic(), 0, min(LONGEST_TICK_S, 1.5 * self.tick_s)
        while (calm < 3 or time.monotonic() < begin + 1) and time.monotonic() < begin + longest:
            calm = 0 if self.receive(0.03) or watch.is_busy() else calm + 1
        self.tick_s = time.monotonic() - begin
        return self.end_steps()
