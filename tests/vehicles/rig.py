"""A broker on loopback, vehicles, a team, and a listener that checks lamma's messages against the standard's schemas.

`.ci/vehicles` installs what is needed. `$LAMMA` names the command.
"""

import atexit
import json
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import ExitStack, suppress
from dataclasses import asdict
from functools import cache
from pathlib import Path
from typing import Any, Self, TypeVar

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
TOOLS = ROOT / "target/vehicles"
sys.path += [str(ROOT / "deploy/vda5050/virtual"), str(ROOT / "deploy/python"), str(TOOLS / "python")]
os.environ["NODE_PATH"] = str(TOOLS / "node_modules")
if "LAMMA" in os.environ:
    os.environ["LAMMA"] = os.path.abspath(os.environ["LAMMA"])

import fleet
import jsonschema
import paho.mqtt.client as mqtt
from lamma import LammaError, Team

__all__ = ["HERE", "ROOT", "SCHEMAS", "LammaError", "Rig", "Team", "client", "eventually", "fleet", "free_port", "schema"]

T = TypeVar("T")
SCHEMAS = Path(os.environ.get("LAMMA_SHARED", ROOT / "../shared/data")) / "vda5050"


@cache
def schema(version: str, topic: str) -> Any:
    """Without the standard's schemas, it accepts every message."""
    if not SCHEMAS.is_dir():
        print(f"skipped: the check of {topic} {version}, since there is no {SCHEMAS}", file=sys.stderr)
        return jsonschema.Draft202012Validator(True)
    text = (SCHEMAS / version / f"{topic}.schema").read_text()
    # 3.0.0/order.schema has a trailing comma.
    return jsonschema.Draft202012Validator(json.loads(re.sub(r",(\s*[}\]])", r"\1", text)))


def eventually(what: str, condition: Callable[[], T | None], seconds: float = 120) -> T:
    end = time.monotonic() + seconds
    while not (value := condition()):
        if time.monotonic() > end:
            raise TimeoutError(what)
        time.sleep(0.02)
    return value


def free_port() -> int:
    """It stays bound, so the kernel gives it to nobody else. Mosquitto can listen there, since it reuses addresses too."""
    holder = socket.socket()
    atexit.register(holder.close)
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    return int(holder.getsockname()[1])


def client(port: int, topics: Sequence[str], receive: Callable[[str, Any], None], will: tuple[str, str] | None = None) -> Any:
    """An MQTT client that is subscribed, and is so again soon after the broker's restart."""
    made = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2)
    subscribed = []
    made.on_connect = lambda *_: made.subscribe([(topic, 0) for topic in topics])
    made.on_subscribe = lambda *_: subscribed.append(True)
    made.on_message = lambda _, __, message: receive(message.topic, json.loads(message.payload))
    made.reconnect_delay_set(0.02, 0.02)
    if will:
        made.will_set(*will, qos=1, retain=True)
    made.connect("127.0.0.1", port)
    made.loop_start()
    eventually("a subscription", lambda: subscribed)
    return made


class Rig(ExitStack):
    """Everything lives in one temporary folder, and ends with the `with` block."""

    def __init__(self, broker_settings: Callable[[Path], str] = lambda _: "allow_anonymous true") -> None:
        super().__init__()
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="lamma-vehicles-")))
        self.world = self.folder / "world"
        self.run = self.folder / "run"
        self.logs = self.folder / "vehicles"
        self.logs.mkdir()
        self.port = free_port()
        self.url = f"vda5050:mqtt://127.0.0.1:{self.port}"
        self.broker_settings = broker_settings(self.folder)
        self.sent: list[tuple[str, Any]] = []

    def __enter__(self) -> Self:
        self.start_broker()
        topics = ["+/+/+/+/order", "+/+/+/+/instantActions"]
        listener = client(self.port, topics, lambda topic, message: self.sent.append((topic.split("/")[-1], message)))
        self.callback(listener.disconnect)
        return self

    def start_broker(self) -> None:
        self.broker = self.enter_context(fleet.running(fleet.start_broker(self.folder, self.port, self.broker_settings)))

    def start_vehicles(self, vehicles: Sequence[fleet.Vehicle], **settings: object) -> subprocess.Popen[bytes]:
        process = fleet.start_vehicles(vehicles, self.port, HERE / "lib_vehicles.js", logs=str(self.logs), **settings)
        return self.enter_context(fleet.running(process))

    def start_sdk_vehicles(self, vehicles: Sequence[fleet.Vehicle], time_lapse: float) -> None:
        settings = {
            "broker": f"mqtt://127.0.0.1:{self.port}",
            "vehicles": [asdict(vehicle) for vehicle in vehicles],
            "logs": str(self.logs),
            "time_lapse": time_lapse,
        }
        command = [sys.executable, str(HERE / "sdk_vehicles.py"), json.dumps(settings)]
        process = subprocess.Popen(command, stdout=subprocess.PIPE, env=os.environ | {"PYTHONPATH": str(TOOLS / "python")})
        self.enter_context(fleet.running(process))
        if process.stdout is None or not process.stdout.readline():
            raise SystemExit("the vehicles of vda5050-sdk did not start; `.ci/vehicles --sdk` installs it")

    def lamma(self, *args: object, code: int = 0, env: dict[str, str] | None = None) -> str:
        """What the command prints."""
        done = subprocess.run(
            [fleet.LAMMA, *map(str, args)],
            cwd=self.folder,
            env=os.environ | (env or {}),
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )
        if done.returncode != code:
            raise AssertionError(f"lamma {args} has the exit code {done.returncode}:\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def up(self, *executors: str, equipment: str | None = None) -> Team:
        flags = [word for executor in executors or [self.url] for word in ("--executor", executor)]
        flags += ["--equipment", equipment] if equipment else []
        self.callback(self.end_team)
        self.lamma("up", "--world", self.world, "--run-dir", self.run, *flags)
        return Team(self.run)

    def team_processes(self) -> list[int]:
        found = []
        for process in Path("/proc").glob("[0-9]*"):
            with suppress(OSError):
                if bytes(self.run) in (process / "cmdline").read_bytes().split(b"\0"):
                    found.append(int(process.name))
        return found

    def kill_team(self) -> None:
        while processes := self.team_processes():
            for process in processes:
                with suppress(ProcessLookupError):
                    os.kill(process, signal.SIGKILL)
            time.sleep(0.05)

    def end_team(self) -> None:
        subprocess.run([fleet.LAMMA, "down", "--run", self.run], capture_output=True, timeout=60, check=False)
        self.kill_team()

    def log(self, serial: str) -> list[dict[str, Any]]:
        lines = (self.logs / f"{serial}.jsonl").read_text().split("\n")[:-1]
        return [json.loads(line) for line in lines]

    def record(self) -> list[dict[str, Any]]:
        """What is left of the team's event log, oldest first."""
        files = sorted(self.run.glob("record*.jsonl*"), key=lambda file: file.stat().st_mtime)
        entries = []
        for line in (line for file in files for line in file.read_text().splitlines()):
            # A kill may have cut a line short.
            with suppress(ValueError):
                entries.append(json.loads(line))
        return entries

    def check_messages(self) -> Counter[str]:
        """Raises an error unless all that lamma has sent is valid. Gives the number of messages of each kind."""
        for topic, message in self.sent:
            schema(message["version"], topic).validate(message)
        return Counter(f"{topic} {message['version']}" for topic, message in self.sent)
