"""Compares a result's `account` with the steps of the event log, and with the faults that were asked for."""

import math
import re
from collections.abc import Iterator
from itertools import pairwise

from combined.cases import Case
from combined.history import History, Step, read
from combined.rules import Finding, Table

EXACT = 1e-6
MOVES = ("drive", "fly")


def check(case: Case, result: Table, log: list[Table]) -> Iterator[Finding]:
    if result["outcome"] == "error":
        return
    account, history = result["account"], read(case, log)
    if sorted(robot["name"] for robot in account["robots"]) != sorted(case.site["robots"]):
        yield "account", f"it lists {[robot['name'] for robot in account['robots']]}"
    if account["end"] < max((step.end for step in history.steps if step.state != "begun"), default=0) - EXACT:
        yield "account", f"it ends at {account['end']}, before the last step"
    for robot in account["robots"]:
        for problem in check_intervals(robot["name"], robot["intervals"], account["end"], history):
            yield "account", f"{robot['name']} {problem}"
    for problem in check_faults(case, account):
        yield "account", problem


def check_intervals(name: str, intervals: list[Table], end: float, history: History) -> Iterator[str]:
    edges = [0, *(time for it in intervals for time in (it["start"], it["end"])), end]
    if any(abs(one - other) > EXACT for one, other in zip(edges[::2], edges[1::2], strict=True)):
        yield f"has a gap or an overlap: {edges}"
    steps = [step for step in history.steps if name in step.crew]
    spans = [(step.start, step.end) for step in steps] + [(outage.start, outage.end) for outage in history.outages]
    changes = [time for span in spans for time in span if time < end]
    for earlier, later in pairwise(sorted({*edges, *changes})):
        time = (earlier + later) / 2
        state = next((it["state"] for it in intervals if it["start"] <= time < it["end"]), None)
        if later - earlier > EXACT and state not in expected_states(name, time, steps, history):
            yield f"is {state} at {time}, not {expected_states(name, time, steps, history)}"


def expected_states(name: str, time: float, steps: list[Step], history: History) -> tuple[str, ...]:
    outages = [outage for outage in history.outages if outage.start <= time < outage.end]
    if any(outage.member == name for outage in outages):
        return "silent", "lost"
    step = next((step for step in steps if step.start <= time < (math.inf if step.state == "begun" else step.end)), None)
    if step is None:
        # A kill at a step has no outage, and a silent coordinator hears of a return only later.
        return ("waiting", "idle", "lost") if name in history.ever_lost else ("waiting", "idle")
    if any(outage.member in step.crew and outage.cause != "cut" for outage in outages):
        return ("waiting",)
    return ("driving",) if step.action in MOVES else ("working",)


def check_faults(case: Case, account: Table) -> Iterator[str]:
    asked, cards = case.values("--fault"), [fault for fault in account["faults"] if fault["fault"]]
    if len(cards) != len(asked):
        yield f"{asked} have the cards {[card['fault'] for card in cards]}"
    for card in cards:
        named = re.search(r"at time ([\d.]+)(?:.* (?:for|back) ([\d.]+))?", card["fault"])
        if named and card["landed"] and not card["strikes"]:
            yield f"{card['fault']} has not struck"
        for strike in card["strikes"]:
            times = [strike[key] for key in ("struck", "noticed") if strike[key] is not None]
            if times != sorted(times) or strike["struck"] is None:
                yield f"{card['fault']} has {strike}"
            end = float(named[1]) + float(named[2]) if named and named[2] else math.inf
            if named and (strike["struck"] != float(named[1]) or abs(min(end, account["end"]) - (strike["ended"] or account["end"])) > EXACT):
                yield f"{card['fault']} has {strike}"
        for handover in card["handovers"]:
            if not handover["from"] or set(handover["from"]) & set(handover["to"]):
                yield f"{card['fault']} has {handover}"
    # Nothing but an injected fault loses a robot or makes a step fail by chance.
    for fault in account["faults"]:
        if not fault["fault"] and not re.search("could not|did not finish", fault["text"]):
            yield f"no fault explains that {fault['text']}"
