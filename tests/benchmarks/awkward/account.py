"""Compares the result's account with the steps and outages."""

import re
from collections.abc import Iterator

from combined.rules import Finding, Table

from awkward.model import EPS, GAP
from awkward.trial import MOVES, Run


def check(run: Run) -> Iterator[Finding]:
    if not (account := run.result.get("account")):
        yield "account", "there is none"
        return
    for robot in account["robots"]:
        yield from check_intervals(run, robot["name"], robot["intervals"], account["end"])
    for card in account["faults"]:
        yield from check_fault(run, card)


def check_intervals(run: Run, name: str, spans: list[Table], end: float) -> Iterator[Finding]:
    edges = [0, *(time for it in spans for time in (it["start"], it["end"])), end]
    if any(abs(a - b) > 1e-6 for a, b in zip(edges[::2], edges[1::2], strict=True)) or any(it["end"] < it["start"] for it in spans):
        yield "account", f"{name} has a gap or an overlap"
    steps = [it for it in run.steps if name in it.crew]
    was_lost = any(run.name(it["robot"]) == name for it in run.events("lost"))
    for span in (it for it in spans if it["end"] - it["start"] > 0.01):
        time = span["start"] + 0.4142 * (span["end"] - span["start"])
        step = next((it for it in steps if it.start - 2 * GAP <= time <= it.end + 2 * GAP), None)
        silent = {it.member for it in run.outages if it.start <= time < it.end}
        if name in silent:
            expected = ["silent", "lost"]
        elif step is None:
            expected = ["waiting", "idle"] + ["lost"] * was_lost
        else:
            expected = ["driving" if step.action in MOVES else "working"] + ["waiting"] * bool(silent)
        if span["state"] not in expected:
            yield "account", f"{name} is {span['state']} at {time:.3f}, not {expected}"


def check_fault(run: Run, card: Table) -> Iterator[Finding]:
    site, named = run.site, re.match(r"\w+ (any |each )?(\w+?)s? ", card["fault"] or "")
    for strike in card["strikes"]:
        robot = site.robots.get(strike["member"])
        if named and named[2] in site.data["kinds"] and robot and robot["kind"] != named[2]:
            yield "wrong-victim", f"{card['fault']}: {strike}"
        if None not in (strike["struck"], strike["noticed"]) and strike["noticed"] < strike["struck"] - EPS:
            yield "account", f"{card['fault']}: {strike}"
    for it in card["handovers"]:
        if it["job"] not in site.jobs or not site.robots.keys() >= {*it["from"], *it["to"]}:
            yield "account", f"{card['fault']}: {it}"
