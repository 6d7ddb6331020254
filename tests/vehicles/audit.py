"""Checks for the tests with virtual VDA 5050 vehicles: compares what lamma has reported with the vehicles' own logs.

A check that returns a list of strings gives one for each thing that is wrong.
"""

import math
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby, pairwise
from typing import Any

Log = Sequence[dict[str, Any]]


@dataclass(frozen=True)
class Handling:
    """A pick or a drop that a vehicle has finished."""

    time: float
    vehicle: str
    type: str
    action: str
    node: str


def handlings(vehicle: str, log: Log) -> Iterator[Handling]:
    node = ""
    for entry in log:
        node = entry.get("node", node)
        if entry.get("status") == "FINISHED" and entry["type"] in ("pick", "drop"):
            yield Handling(entry["t"], vehicle, entry["type"], entry["action"], node)


def repeated_picks(logs: Mapping[str, Log], stock: Counter[str]) -> list[str]:
    """Picks that were begun twice, by a loaded vehicle, or at a node whose loads were all taken."""
    wrong = []
    for log in logs.values():
        begun = Counter(entry["action"] for entry in log if entry.get("status") == "RUNNING" and entry["type"] == "pick")
        wrong += [f"{action} was begun {count} times" for action, count in begun.items() if count > 1]
        wrong += [f"{entry['action']} has failed" for entry in log if entry.get("status") == "FAILED" and entry["type"] == "pick"]
    stock = stock.copy()
    loaded = set()
    for handling in sorted((it for item in logs.items() for it in handlings(*item)), key=lambda it: it.time):
        if handling.type == "drop":
            stock[handling.node] += 1
            loaded.discard(handling.vehicle)
            continue
        if handling.vehicle in loaded or stock[handling.node] <= 0:
            wrong.append(f"{handling} takes a load once too often")
        stock[handling.node] -= 1
        loaded.add(handling.vehicle)
    return wrong


def denied_actions(logs: Mapping[str, Log], record: Log) -> list[str]:
    """Picks and drops that a vehicle has finished, and that lamma's record has as failed."""
    finished = {handling.action for item in logs.items() for handling in handlings(*item)}
    # By step, since a kill may have cost the record the begin of a robot's next one.
    attempts: dict[tuple[str, int, int], str] = {}
    wrong = []
    for entry in record:
        if entry["kind"] == "begun":
            attempts[entry["robot"], entry["epoch"], entry["step"]] = entry["attempt"]
        elif entry["kind"] == "aborted" and attempts.get((entry["robot"], entry["epoch"], entry["step"])) in finished:
            wrong.append(f"{entry} was carried out")
    return wrong


def false_missions(logs: Mapping[str, Log], done: Sequence[tuple[float, str]]) -> list[str]:
    """`done` has the time at which each mission was seen to be done, and its destination. Each needs a drop before."""
    drops = [it for item in logs.items() for it in handlings(*item) if it.type == "drop"]
    wrong = []
    claimed: Counter[str] = Counter()
    for time, node in sorted(done):
        claimed[node] += 1
        if claimed[node] > sum(drop.node == node and drop.time <= time for drop in drops):
            wrong.append(f"delivery {claimed[node]} to {node} was not made when it was called done")
    return wrong


def false_handlings(logs: Mapping[str, Log], claimed: Counter[tuple[str, str]]) -> list[str]:
    """`claimed` counts the picks and drops that were called done, by vehicle and type. As many must have been finished."""
    finished = Counter((it.vehicle, it.type) for item in logs.items() for it in handlings(*item))
    return [f"{vehicle} has not made {count} of its {kind}s" for (vehicle, kind), count in (claimed - finished).items()]


def false_moves(logs: Mapping[str, Log], moves: Mapping[str, Sequence[str]]) -> list[str]:
    """`moves` has the targets of each vehicle's moves that were called done. It must have reached them in that order."""
    wrong = []
    for vehicle, targets in moves.items():
        reached = (entry["node"] for entry in logs[vehicle] if "node" in entry)
        missed = next((target for target in targets if target not in reached), None)
        if missed is not None:
            wrong.append(f"{vehicle} has not reached {missed}")
    return wrong


def wrong_rounds(vehicle: str, log: Log, stops: Sequence[str], rounds: int, returns: int = 0) -> list[str]:
    """The vehicle must have come to these nodes in their order, so many times. It may go back to the last one so many `returns`."""
    nodes = [node for node, _ in groupby(entry["node"] for entry in log if "node" in entry)]
    visits = [node for node in nodes if node in stops]
    is_right = [node for node, _ in groupby(visits)] == rounds * list(stops) and len(visits) <= rounds * len(stops) + returns
    return [] if is_right else [f"{vehicle} has visited {visits}, and not {rounds} times {stops}"]


def metres_driven(log: Log, start: float, end: float) -> float:
    """The distance that a vehicle has driven between two times."""
    samples = [entry for entry in log if "x" in entry and entry["t"] <= end]
    return sum(math.dist((a["x"], a["y"]), (b["x"], b["y"])) for a, b in pairwise(samples) if b["t"] > start)


def longest_stay(log: Log, node: str, end: float) -> float:
    """The seconds from an arrival at a node to the next departure, or to `end` if that comes first."""
    arrivals = [entry["t"] for entry in log if entry.get("node") == node and entry["t"] <= end]
    departures = [entry["t"] for entry in log if "leaves" in entry]
    return max((min([end, *(it for it in departures if it > arrival)]) - arrival for arrival in arrivals), default=0)


def least_distance(logs: Mapping[str, Log]) -> tuple[float, str]:
    """Between any two vehicles on one map at any time, each at the position that it has logged last; and who they were."""
    samples = [(entry, vehicle) for vehicle, log in logs.items() for entry in log if "x" in entry]
    maps: dict[str, str | None] = {}
    positions: dict[str, tuple[float, float]] = {}
    least = (math.inf, "")
    for entry, vehicle in sorted(samples, key=lambda sample: sample[0]["t"]):
        positions[vehicle] = position = (entry["x"], entry["y"])
        maps[vehicle] = entry.get("map")
        for other, there in positions.items():
            is_apart = None not in (maps[vehicle], maps[other]) and maps[vehicle] != maps[other]
            if other != vehicle and not is_apart and math.dist(position, there) < least[0]:
                least = (math.dist(position, there), f"{vehicle} and {other} near {position[0]:.1f} {position[1]:.1f}")
    return least
