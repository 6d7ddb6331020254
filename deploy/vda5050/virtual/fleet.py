#!/usr/bin/env python3
"""Starts an MQTT broker on loopback, and a virtual VDA 5050 vehicle where each robot of a world stands.

Needs Python 3.11, Mosquitto, Node.js, and `npm install vda-5050-lib@1.4.0` in the current folder. Ctrl-C ends all.
"""

import argparse
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

import tomllib

HERE = Path(__file__).resolve().parent
LAMMA = os.environ.get("LAMMA", "lamma")


@dataclass(frozen=True)
class Vehicle:
    manufacturer: str
    serial: str
    node: str
    map: str
    x: float
    y: float


def lower_keys(table: dict[str, Any]) -> dict[str, Any]:
    return {key.lower(): value for key, value in table.items()}


def vehicles_of(world: Path) -> list[Vehicle]:
    """A vehicle for each robot, at the place with a position that an initial fact ties it to."""
    if shutil.which(LAMMA) is None:
        raise SystemExit(f"the command `{LAMMA}` is missing: put it on the PATH, or name it in LAMMA")
    shown = subprocess.run([LAMMA, "show", "--world", world, "--format", "json"], stdout=subprocess.PIPE, check=False)
    if shown.returncode != 0:
        raise SystemExit(shown.returncode)
    file = world / "world.toml"
    settings = tomllib.loads(file.read_text("utf-8-sig")) if file.exists() else {}
    layout = settings.get("layout", {})
    nodes = lower_keys(layout.get("places", {}))
    positions = lower_keys(settings.get("positions", {}))
    positions |= {place: node["position"] for place, node in nodes.items() if "position" in node}
    problem = re.sub(r";.*", "", (world / "problem.pddl").read_text("utf-8-sig"))
    init = re.split(r"\(\s*:goal", problem, flags=re.IGNORECASE)[0]
    pairs = re.findall(r"\(\s*[^\s()]+\s+([^\s()]+)\s+([^\s()]+)\s*\)", init)
    places = {a.lower(): b for pair in pairs for a, b in (pair, pair[::-1]) if b.lower() in positions}
    vehicles = []
    for robot in (name for kind in json.loads(shown.stdout)["robots"] for name in kind["names"]):
        if robot.lower() not in places:
            raise SystemExit(f"{robot} stands at no place that has a position in {file}")
        place = places[robot.lower()]
        node = nodes.get(place.lower(), {})
        manufacturer, _, serial = lower_keys(settings.get("vehicles", {})).get(robot.lower(), robot).rpartition("/")
        level = node.get("map", layout.get("map", "map"))
        vehicles.append(Vehicle(manufacturer or "virtual", serial, node.get("id", place), level, *positions[place.lower()]))
    return vehicles


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def start_broker(folder: Path, port: int, more: str = "allow_anonymous true") -> subprocess.Popen[bytes]:
    """Mosquitto, with its configuration and its log in the folder."""
    program = shutil.which("mosquitto") or shutil.which("mosquitto", path="/usr/sbin")
    if program is None:
        raise SystemExit("Mosquitto is missing: apt-get install mosquitto")
    if is_listening(port):
        raise SystemExit(f"the port {port} is in use; choose another with --port")
    config = folder / "mosquitto.conf"
    config.write_text(f"set_tcp_nodelay true\nlistener {port} 127.0.0.1\n{more}\n")
    with (folder / "mosquitto.log").open("w") as log:
        broker = subprocess.Popen([program, "-c", config], stderr=log)
    while not is_listening(port):
        if broker.poll() is not None:
            raise SystemExit((folder / "mosquitto.log").read_text())
        time.sleep(0.01)
    return broker


def start_vehicles(
    vehicles: Sequence[Vehicle], port: int, script: Path = HERE / "vehicles.js", **settings: object
) -> subprocess.Popen[bytes]:
    """One Node.js process, which ends with this one. Returns when the vehicles are connected."""
    if shutil.which("node") is None:
        raise SystemExit("Node.js is missing: apt-get install nodejs npm")
    settings |= {"broker": f"mqtt://127.0.0.1:{port}", "vehicles": [asdict(vehicle) for vehicle in vehicles]}
    modules = os.pathsep.join(filter(None, [os.environ.get("NODE_PATH"), os.path.abspath("node_modules")]))
    process = subprocess.Popen(
        ["node", script, json.dumps(settings)],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        env=os.environ | {"NODE_PATH": modules},
    )
    if process.stdout is None or not process.stdout.readline():
        raise SystemExit("the vehicles did not start; run `npm install vda-5050-lib@1.4.0` in this folder")
    return process


@contextmanager
def running(process: subprocess.Popen[bytes]) -> Iterator[subprocess.Popen[bytes]]:
    with process:
        try:
            yield process
        finally:
            process.kill()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("world", type=Path, help="the world's folder")
    parser.add_argument("--port", type=int, default=1883, help="the broker's port (default: 1883)")
    parser.add_argument("--time-lapse", type=float, default=1, metavar="N", help="run N times as fast as real vehicles")
    args = parser.parse_args()
    if not 0 < args.port < 65536 or not args.time_lapse > 0:
        parser.error("the port is from 1 to 65535, and the time lapse is positive")
    vehicles = vehicles_of(args.world)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    with (
        tempfile.TemporaryDirectory() as folder,
        running(start_broker(Path(folder), args.port)),
        running(start_vehicles(vehicles, args.port, time_lapse=args.time_lapse)) as process,
    ):
        print(f"{len(vehicles)} vehicles wait for --executor vda5050:mqtt://127.0.0.1:{args.port}", flush=True)
        try:
            sys.exit(process.wait())
        except KeyboardInterrupt:
            pass


if __name__ == "__main__":
    main()
