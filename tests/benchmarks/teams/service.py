"""A two-floor site in continuous service: a standing team beside nearest-order dispatching with PIBT.

    run.py service -- [ROW ...] [--robots 10 30] [--seeds 1] [--orders 4] [--cpu 40] [--keep DIR]
    run.py service-world -- DIR ROW [--robots 10] [--seeds 1]

A ROW is features joined by "+", a layout file or "hospital"; the last two have no reference. Two orders for each robot
are kept open. The executor has the true state and a simulated clock, which waits up to HOLD for a team that computes
and stops while no step runs. So planning is nearly free, and its cost shows as CPU time. Rates are orders in 100
simulated seconds. "Replayed" begins each step as early as the steps before it allow, as for the reference. That removes
latency, and also waiting that the team chose, which "Clocked" includes. Many late ticks mean that the host's load may
have changed both. Brackets hold the ratio to the reference, or its steps, at as many deliveries; it is the median of
three runs. Few deliveries make that ratio rough. The exit code is 1 after an illegal step, a false "done", a failure or
a stall.
"""

import argparse
import contextlib
import heapq
import itertools
import json
import math
import operator
import os
import random
import re
import selectors
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import Any

from lamma import LammaError, Team

Expr = Any  # a name, or a tuple of expressions
Step = tuple[str, ...]  # the action, its robot and its other arguments
MIXED = "lift+battery+kinds+loads+station+hidden+urgent"
ALIASES = {"plain": "", "mixed": MIXED, "all": MIXED + "+door+handover+rule"}
ROWS = [
    *("plain", "lift", "battery", "kinds", "loads", "station", "hidden", "urgent", "mixed"),
    *("door", "handover", "rule", "all"),
]
UNIT, HOLD, PATIENCE, FULL = 0.05, 0.25, 30.0, 150  # seconds on the wall clock; a full battery, in moves
# Bays: s for orders, z the same in the ward, a with an arm, w wraps, c charges. Corridors: L lobby, D a door to the
# east, n too narrow for tugs, ? and ! a doubtful lane to the south, which is clear or blocked.
FLOOR = ["......D......", ". s . c . s .", "?   n   !  sL", ". s . w . z .", "......D......",
         ". a . s . z .", "Lc  !   n  c?", ". s . w . z .", "......D......"]  # fmt: skip
PREDICATES = """(robot-at ?r - robot ?p - place) (tote-at ?t - tote ?p - place) (carries ?r - robot ?t - tote)
(empty ?r - robot) (lane ?from ?to - place) (free ?p - place) (narrow ?p - place) (doorway ?d - door ?from ?to - place)
(open ?d - door) (shaft ?l - lift ?from ?to - place) (lift-at ?l - lift ?p - place) (charger-free ?p - place)
(may-use ?r - robot ?p - place) (can-lift ?r - robot ?t - tote) (station-at ?s - station ?p - place) (idle ?s - station)
(wrapped ?t - tote) (on-shelf ?t - tote ?p - place) (mounted ?r - arm ?p - place) (clear ?from ?to - place)
(doubtful ?from ?to - place)"""
IDLE = '[idle]\nwhen = "(< (charge ?r) 40)"\ngoal = "(>= (charge ?r) 140)"\n'
HIDDEN = """[hidden.clear]\namong = "(doubtful ?from ?to)"\nassume = true
seen_when = "(or (robot-at ?r ?from) (robot-at ?r ?to))"\n"""
FILES = "domain.pddl", "problem.pddl", "world.toml"
OPERATORS = {">=": operator.ge, "<=": operator.le, "+": operator.add, "-": operator.sub, "*": operator.mul}


def parse(text: str) -> Expr:
    stack: list[list[Expr]] = [[]]
    for token in re.findall(r"[()]|[^\s()]+", re.sub(";.*", "", text)):
        if token == "(":
            stack.append([])
        else:
            done = tuple(stack.pop()) if token == ")" else token
            stack[-1].append(done)
    return tuple(stack[0])


def show(e: Expr) -> str:
    return e if isinstance(e, str) else f"({' '.join(map(show, e))})"


def domain(on: set[str]) -> str:
    def action(name: str, parameters: str, duration: object, needs: str, start: str, end: str, during: str = "") -> str:
        def timed(when: str, text: str) -> str:
            narrow = "(when (at start (narrow ?to)) (at start (not (free ?to))))"
            return " ".join(narrow if show(e) == "(not (free ?to))" else f"({when} {show(e)})" for e in parse(text))

        return f"""  (:durative-action {name} :parameters ({parameters}) :duration (= ?duration {duration})
    :condition (and {timed("at start", needs)} {timed("over all", during)})
    :effect (and {timed("at start", start)} {timed("at end", end)}))\n"""

    def move(name: str, more: str, duration: object, needs: str, start: str = "", end: str = "") -> str:
        needs += "(free ?to)" + "(may-use ?r ?to)" * ("kinds" in on) + "(>= (charge ?r) 1)" * ("battery" in on)
        end += "(robot-at ?r ?to) (free ?from)" + "(decrease (charge ?r) 1)" * ("battery" in on)
        start += "(not (robot-at ?r ?from)) (not (free ?to))"
        return action(name, f"{r} {more} ?from ?to - place", duration, "(robot-at ?r ?from)" + needs, start, end)

    r, here, pace = "?r - carrier", "(robot-at ?r ?p)", "(pace ?r)" if "kinds" in on else 1
    room, fills, empties = "(empty ?r)", "(not (empty ?r))", "(empty ?r)"
    if "loads" in on:
        room, fills, empties = "(<= (+ (load ?r) 1) 3)", "(increase (load ?r) 1)", "(decrease (load ?r) 1)"
    room += "(can-lift ?r ?t)" * ("kinds" in on)
    tote, door, lift = f"{r} ?t - tote ?p - place", "(doorway ?d ?from ?to)", "(shaft ?l ?from ?to) (lift-at ?l ?from)"
    trip, ends = ("(not (lift-at ?l ?from))", "(lift-at ?l ?to)"), "?from ?to - place"
    actions = {
        "": move("drive", "", pace, "(lane ?from ?to)" + "(clear ?from ?to)" * ("hidden" in on))
        + action("pick-up", tote, 2, "(tote-at ?t ?p)" + room, "(not (tote-at ?t ?p))" + fills, "(carries ?r ?t)", here)
        + action("put-down", tote, 2, "(carries ?r ?t)", "(not (carries ?r ?t))", "(tote-at ?t ?p)" + empties, here),
        "door": move("pass", "?d - door", pace, door + "(open ?d)", "", "(not (open ?d))")
        + action("open-door", f"{r} ?d - door {ends}", 2, door, "", "(open ?d)", "(robot-at ?r ?from)"),
        "lift": move("ride", "?l - lift", 4, lift, *trip)
        + action("call", f"{r} ?l - lift {ends}", 3, lift, *trip, "(robot-at ?r ?to)"),
        "battery": action("recharge", f"{r} ?p - place", 12, "(charger-free ?p)", "(not (charger-free ?p))",
                          f"(charger-free ?p) (assign (charge ?r) {FULL})", here),
        "station": action("wrap", f"{r} ?t - tote ?s - station ?p - place", 6, "(station-at ?s ?p) (idle ?s)",
                          "(not (idle ?s))", "(idle ?s) (wrapped ?t)", here + "(carries ?r ?t)"),
        "handover": action("take-off-shelf", "?r - arm ?t - tote ?p - place", 3, "(on-shelf ?t ?p) (mounted ?r ?p)",
                           "(not (on-shelf ?t ?p))", "(tote-at ?t ?p)"),
    }  # fmt: skip
    return f"""(define (domain site) (:requirements :typing :durative-actions :numeric-fluents :conditional-effects)
  (:types robot tote place door lift station - object carrier arm - robot) (:predicates {PREDICATES})
  (:functions (charge ?r - robot) (pace ?r - robot) (load ?r - robot))
{"".join(text for feature, text in actions.items() if feature in on | {""})})\n"""


@dataclass
class Order:
    tote: str
    source: str
    target: str
    facts: list[str]
    goal: str
    priority: int = 0


@dataclass
class Site:
    domain: str
    settings: str
    objects: dict[str, str] = field(default_factory=dict)
    facts: list[str] = field(default_factory=list)
    orders: list[Order] = field(default_factory=list)
    ward: list[str] = field(default_factory=list)  # at most two of these places are taken
    tick: float = 1.0
    name: str = "site"  # of the domain
    load: str = "tote"  # the type of what is delivered

    def named(self, *types: str) -> list[str]:
        return [name for name, kind in self.objects.items() if kind in types]


def generate(row: str, robots: int, seed: int, plan: list[str], floors: int) -> Site:
    on, rng = set("+".join(ALIASES.get(part, part) for part in row.split("+")).split("+")), random.Random(seed)
    if unknown := on - {"", *ROWS}:
        sys.exit(f"neither a feature nor a file: {unknown}")
    site = Site(domain(on), 'agent_types = ["robot"]\n' + IDLE * ("battery" in on) + HIDDEN * ("hidden" in on))
    grid = [(x, y, mark) for y, line in enumerate(plan) for x, mark in enumerate(line) if mark != " "]
    marks, facts = {f"f{f}-{x}-{y}": mark for f in range(floors) for x, y, mark in grid}, site.facts
    site.objects, team = dict.fromkeys(marks, "place"), [f"r{n + 1}" for n in range(robots)]
    starts = rng.sample([p for p in marks if marks[p] == "."], robots)
    for f, (x, y, mark) in itertools.product(range(floors), grid):
        p, east, south = f"f{f}-{x}-{y}", f"f{f}-{x + 1}-{y}", f"f{f}-{x}-{y + 1}"
        for q in filter(marks.__contains__, [east, south] + [f"f{f + 1}-{x}-{y}"] * (mark == "L")):
            ways, doubtful = ["lane"], mark in "?!" and q == south
            if mark == "D" and q == east and "door" in on:
                ways, site.objects[f"door-{p}"] = [f"doorway door-{p}"], "door"
            elif q not in (east, south) and "lift" in on:
                ways, site.objects[f"lift-{p}"] = [f"shaft lift-{p}"], "lift"
                facts.append(f"(lift-at lift-{p} {p})")
            elif "hidden" in on:
                ways += ["doubtful"] * doubtful + ["clear"] * (not doubtful or mark == "?")
            facts += [f"({way} {a} {b})" for way in ways for a, b in ((p, q), (q, p))]
        facts += [f"(free {p})"] * (p not in starts) + [f"(narrow {p})"] * (mark != "L")
        facts += [f"(charger-free {p})"] * (mark == "c" and "battery" in on)
        site.ward += [p] * (mark == "z" and "rule" in on)
        if mark == "w" and "station" in on:
            site.objects[f"wrapper-{p}"] = "station"
            facts += [f"(station-at wrapper-{p} {p})", f"(idle wrapper-{p})"]
        if mark == "a" and "handover" in on:
            site.objects[f"arm-{p}"] = "arm"
            facts.append(f"(mounted arm-{p} {p})")
    tugs = team[::3]
    for r, p in zip(team, starts):
        site.objects[r], charge = "carrier", rng.randint(FULL // 3, FULL)
        facts += [f"(robot-at {r} {p})", f"(= (load {r}) 0)" if "loads" in on else f"(empty {r})"]
        facts += [f"(= (charge {r}) {charge})"] * ("battery" in on)
        if "kinds" in on:
            facts.append(f"(= (pace {r}) {1 + (r in tugs)})")
            facts += [f"(may-use {r} {q})" for q in marks if r not in tugs or marks[q] != "n"]
    for tote in (f"t{n}" for n in range(40 * robots)):
        a, b = rng.sample([p for p in marks if marks[p] in "sza"], 2)
        heavy, wraps, urgent = rng.random() < 0.15, rng.random() < 0.3 and "station" in on, rng.random() < 0.1
        own = [f"({'on-shelf' if marks[a] == 'a' and 'handover' in on else 'tote-at'} {tote} {a})"]
        own += [f"(can-lift {r} {tote})" for r in (tugs if heavy else team) if "kinds" in on]
        goal = f"(and (wrapped {tote}) (tote-at {tote} {b}))" if wraps else f"(tote-at {tote} {b})"
        site.orders.append(Order(tote, a, b, own, goal, int(urgent and "urgent" in on)))
    return site


def new_world(robots: int, seed: int, *options: str) -> tuple[Site, list[Expr]]:
    """A world of `lamma new` with all its objects, and its initial facts."""
    with tempfile.TemporaryDirectory() as scratch:
        command = [os.environ["LAMMA"], "new", f"--world={scratch}/w", f"--robots={robots}", f"--seed={seed}", *options]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        text, problem, settings = (Path(scratch, "w", name).read_text() for name in FILES)
        lost = Path(scratch, "w/robots/robot.pddl")
        if lost.exists():
            # A site has one domain, so that a wording can rewrite it.
            own = lost.read_text()
            text = text.replace("(:requirements", "(:requirements :conditional-effects").rstrip().removesuffix(")")
            text += "\n  " + own[own.index("(:action") :]
    parts = {p[0]: p[1:] for p in parse(problem)[0][1:]}
    site = Site(text, settings, name=parts[":domain"][0])
    for names, kind in re.findall(r"(.+?) - (\S+)", " ".join(parts[":objects"])):
        site.objects |= dict.fromkeys(names.split(), kind)
    return site, list(parts[":init"])


def hospital(robots: int, seed: int) -> Site:
    """The shipped hospital, with supplies that go from one ward to another and do not expire."""
    (site, facts), rng = new_world(robots, seed, "--example=hospital"), random.Random(seed)
    site.load, site.objects = "supply", {name: kind for name, kind in site.objects.items() if kind != "supply"}
    site.facts = [show(fact) for fact in facts if fact[0] not in ("supply-at", "usable", "at")]
    wards = [room for room in site.named("room") if f"(charger {room})" not in site.facts]
    for supply in (f"t{n}" for n in range(40 * robots)):
        a, b = rng.sample(wards, 2)
        site.orders.append(Order(supply, a, b, [f"(supply-at {supply} {a})", f"(usable {supply})"], f"(supply-at {supply} {b})"))
    return site


def layout(file: str, robots: int, seed: int) -> Site:
    (site, facts), rng = new_world(robots, seed, f"--map={file}", "--largest-part"), random.Random(seed)
    site.objects = {name: kind for name, kind in site.objects.items() if kind != "tote"}
    site.facts = [show(fact) for fact in facts if fact[0] != "tote-at"]
    site.tick = statistics.median(float(f[2]) for f in facts if f[1][0] == "travel-time") / 2
    ends = [[f[1] for f in facts if f[0] == can] or site.named("place") for can in ("can-load", "can-unload")]
    for n, (a, b) in enumerate(rng.choices([(a, b) for a in ends[0] for b in ends[1] if a != b], k=40 * robots)):
        site.orders.append(Order(f"t{n}", a, b, [f"(tote-at t{n} {a})"], f"(tote-at t{n} {b})"))
    return site


class Wording:
    """How the team is told of a site. Another one may change names, the order of arguments and polarities."""

    def files(self, site: Site) -> dict[str, str]:
        objects, facts = " ".join(f"{name} - {kind}" for name, kind in site.objects.items()), "\n".join(site.facts)
        problem = f"(define (problem day) (:domain {site.name})\n(:objects {objects})\n(:init {facts})\n(:goal (and)))\n"
        return dict(zip(FILES, (site.domain, problem, site.settings)))

    def say(self, text: str) -> str:
        return text

    def hear(self, step: Step) -> Step:
        return step


@dataclass
class Act:
    """A step that has begun, with the facts that it needs and those that it changes at its start and at its end."""

    step: Step
    duration: float
    needs: list[Expr]
    early: dict[Expr, float]
    late: dict[Expr, float]
    delivers: bool = False


class World:
    """The true state, by the domain's own text."""

    def __init__(self, site: Site) -> None:
        self.ward, self.state = [("free", p) for p in site.ward], dict[Expr, float]()
        actions = [a for a in parse(site.domain)[0] if a[0] == ":durative-action"]
        self.actions = {a[1]: dict(zip(a[2::2], a[3::2])) for a in actions}
        self.add(site.facts)

    def add(self, facts: list[str]) -> None:
        self.state |= {f[1] if f[0] == "=" else f: float(f[2]) if f[0] == "=" else 1 for f in parse(" ".join(facts))}

    def value(self, e: Expr, needs: list[Expr]) -> float:
        if isinstance(e, str):
            return float(e)
        if e[0] in ("at", "over"):
            return self.value(e[2], needs)
        if e[0] not in ("and", "not", "imply", *OPERATORS):
            needs.append(e)
            return self.state.get(e, 0)
        v = [self.value(part, needs) for part in e[1:]]
        return float(OPERATORS[e[0]](*v)) if e[0] in OPERATORS else all(v) if e[0] == "and" else not v[0] or any(v[1:])

    def changes(self, e: Expr, when: str) -> Iterator[tuple[Expr, float]]:
        if e[0] in ("and", "when", "at"):
            applies = e[0] == "and" or (e[1] == when if e[0] == "at" else self.value(e[1], []))
            yield from (c for part in e[1 + (e[0] != "and") :] if applies for c in self.changes(part, when))
        elif e[0] in ("assign", "increase", "decrease"):
            old, by = self.state[e[1]], self.value(e[2], [])
            yield e[1], {"assign": by, "increase": old + by, "decrease": old - by}[e[0]]
        else:
            yield (e[1], 0) if e[0] == "not" else (e, 1)

    def begin(self, step: Step) -> Act | None:
        """None if the step is illegal. It is ended by applying its `late` changes."""

        def ground(e: Expr) -> Expr:
            return names.get(e, e) if isinstance(e, str) else tuple(map(ground, e))

        action, needs = self.actions[step[0]], list[Expr]()
        names = dict(zip((p for p in action[":parameters"] if p[0] == "?"), step[1:], strict=True))
        effect, duration = ground(action[":effect"]), self.value(ground(action[":duration"][2]), [])
        early = dict(self.changes(effect, "start"))
        taken = sum(not early.get(fact, self.state.get(fact)) for fact in self.ward)
        if not self.value(ground(action[":condition"]), needs) or taken > 2:
            return None
        self.state |= early
        late = {fact: value for fact, value in self.changes(effect, "end") if value != self.state.get(fact, 0)}
        return Act(step, duration, needs, early, late)


class Replay:
    """Times steps without latency: each waits for its robot, its order, the facts that it uses and room in the ward."""

    def __init__(self, site: Site, backlog: int) -> None:
        self.ready, self.written = defaultdict[str, float](float), defaultdict[Expr, float](float)
        self.ward, self.room, self.issued = {("free", p) for p in site.ward}, [0.0, 0.0], [0.0] * backlog
        self.backlog, self.steps = backlog, 0

    def add(self, act: Act) -> None:
        waits = [self.written[fact] for fact in (*act.needs, *act.early, *act.late)] + [self.ready[act.step[1]]]
        waits += [self.issued[int(arg[1:])] for arg in act.step if re.fullmatch(r"t\d+", arg)]
        start = max(waits + [heapq.heappop(self.room) for _ in self.ward & act.early.keys()])
        end = self.ready[act.step[1]] = start + act.duration
        self.written |= dict.fromkeys(act.early, start) | dict.fromkeys(act.late, end)
        self.room = sorted(self.room + [end] * len(self.ward & act.late.keys()))
        self.issued += [end] * act.delivers
        self.steps += 1

    def rate(self, count: int) -> float:
        ends = sorted(self.issued[self.backlog :])[:count]
        return 100 * count / ends[-1] if 0 < count == len(ends) else 0.0


def reference(site: Site, count: int, seed: int = 0) -> Replay:
    """A robot with room takes the nearest open order, urgent ones first. PIBT (Okumura et al.) moves the robots."""
    world, team, rng = World(site), site.named("carrier"), random.Random(seed)
    state, replay, issued, waiting = world.state, Replay(site, 2 * len(team)), 0, list[Order]()
    ways, blocked = defaultdict[str, dict[str, Step]](dict), set[tuple[str, str]]()
    for fact in (fact for fact in state if fact[0] in ("lane", "doorway", "shaft")):
        ways[fact[-2]][fact[-1]] = fact
    at, chargers = {f[1]: f[2] for f in state if f[0] == "robot-at"}, [f[1] for f in state if f[0] == "charger-free"]
    stations, arms = ({f[2]: f[1] for f in state if f[0] == name} for name in ("station-at", "mounted"))
    jobs, priority = {r: list[list[Step]]() for r in team}, {r: rng.random() for r in team}
    trapped: dict[str, str] = {}

    def cost(r: str, a: str, b: str) -> float:
        pace = state.get(("pace", r), 1)
        is_closed = (a, b) in blocked or ("pace", r) in state and ("may-use", r, b) not in state
        return 1e6 if is_closed else {"lane": pace, "doorway": pace + 2, "shaft": 7}[ways[a][b][0]]

    @cache
    def distances(r: str, goal: str) -> dict[str, float]:
        best, heap = dict[str, float](), [(0.0, goal)]
        while heap:
            far, place = heapq.heappop(heap)
            for before in () if place in best else ways[place]:
                heapq.heappush(heap, (far + cost(r, before, place), before))
            best.setdefault(place, far)
        return best

    def far(r: str, goal: str, origin: str = "") -> float:
        return distances(team[state.get(("pace", r)) == 1], goal)[origin or at[r]]

    def queue(place: str) -> int:
        return sum(s[-1] == place for own in jobs.values() for job in own for s in job)

    def do(*step: str) -> bool:
        if act := world.begin(step):
            state.update(act.late)
            act.delivers = step[0] == "put-down"
            replay.add(act)
        return bool(act)

    def choose(r: str) -> None:
        own, charge, pace = jobs[r], state.get(("charge", r), 0), state.get(("pace", r), 1)
        if own and own[0][0][0] == "recharge":
            return
        if chargers and charge < min(far(r, c) for c in chargers) / pace + (25 if own else 55):
            return own.insert(0, [("recharge", r, min(chargers, key=lambda c: far(r, c) / pace + 6 * queue(c)))])
        able = [o for o in waiting if ("pace", r) not in state or ("can-lift", r, o.tote) in state]
        if able and len(own) < (3 if ("load", r) in state else 1):
            o = min(able, key=lambda o: (-o.priority, far(r, o.source)))
            if not own or far(r, o.source) <= far(r, own[0][0][-1]) / 2:
                waiting.remove(o)
                own.append([("pick-up", r, o.tote, o.source), ("put-down", r, o.tote, o.target)])
                if "wrapped" in o.goal:
                    p = min(stations, key=lambda p: far(r, p, o.source) + far(r, o.target, p) + 3 * queue(p))
                    own[-1].insert(1, ("wrap", r, o.tote, stations[p], p))
        own.sort(key=lambda job: far(r, job[0][-1]))

    def move(r: str, is_pushed: bool) -> bool:
        decided.add(r)
        here, goal = at[r], jobs[r][0][0][-1] if jobs[r] else at[r]
        for b in ways[here]:
            if ("doubtful", here, b) in state and ("clear", here, b) not in state and (here, b) not in blocked:
                blocked.update([(here, b), (b, here)])
                distances.cache_clear()
        exits = [b for b in ways[here] if cost(r, here, b) < 1e6]
        exits.sort(key=lambda b: (far(r, goal, b) + cost(r, here, b), not state.get(("free", b)), rng.random()))
        for there in sorted(exits, key=lambda b: len(ways[b]) == 1 and b != goal):
            if not is_pushed and far(r, goal, there) >= far(r, goal) or is_pushed and ways[here][there][0] == "shaft":
                continue
            other = None if state.get(("free", there)) else next(o for o in team if at[o] == there)
            if other and (other in decided or not move(other, True)):
                continue
            kind, *args = ways[here][there]
            if kind == "doorway":
                do("open-door", r, *args)
            elif kind == "shaft":
                do("call", r, args[0], there, here)
            if do({"lane": "drive", "doorway": "pass", "shaft": "ride"}[kind], r, *args):
                at[r], trapped[r] = there, ""
                return True
        if is_pushed and len(exits) == 1:  # PIBT alone never gets a robot out of a dead end.
            priority[r], trapped[r] = max(priority.values()) + 1, here
        return False

    for now in range(15 * count + 300):
        for order in site.orders[issued : len(replay.issued)]:
            world.add(order.facts)
            waiting.append(order)
            if order.source in arms:
                do("take-off-shelf", arms[order.source], order.tote, order.source)
        issued, decided = len(replay.issued), set[str]()
        if sum(end <= now for end in replay.issued[replay.backlog :]) >= count or now > replay.issued[-1] + 150:
            break
        ranks = {r: (at[r] != trapped.get(r), min(state.get(("charge", r), 25), 25), -priority[r]) for r in team}
        for r in sorted(team, key=ranks.__getitem__):
            priority[r] += 1
            if r not in decided and replay.ready[r] <= now + 1:
                choose(r)
                if jobs[r] and at[r] != jobs[r][0][0][-1]:
                    move(r, False)
                elif jobs[r] and do(*jobs[r][0][0]):
                    jobs[r], priority[r] = [job for job in (jobs[r][0][1:], *jobs[r][1:]) if job], rng.random()
            decided.add(r)
    return replay


class Floor:
    """The executor of all robots, with the simulated clock. The team's processes are those that work in its folder."""

    def __init__(self, site: Site, wording: Wording) -> None:
        self.site, self.wording, self.world, self.clock = site, wording, World(site), 0.0
        self.running: dict[str, tuple[float, Act, str, socket.socket]] = {}
        self.acts, self.faults, self.processes = list[Act](), list[str](), list[Path]()
        self.server, self.sockets = socket.socket(socket.AF_UNIX), selectors.DefaultSelector()
        self.server.bind("floor.sock")
        self.server.listen(1024)
        self.sockets.register(self.server, selectors.EVENT_READ)

    def stats(self, pattern: str) -> Iterator[list[str]]:
        for file in (file for process in self.processes for file in process.glob(pattern)):
            with contextlib.suppress(OSError):
                yield file.read_text().rpartition(")")[2].split()

    def cpu(self) -> float:
        return sum(int(stat[11]) + int(stat[12]) for stat in self.stats("stat")) / os.sysconf("SC_CLK_TCK")

    def receive(self, timeout: float) -> bool:
        events = self.sockets.select(timeout)
        for link, unread in [(key.fileobj, key.data) for key, _ in events]:
            assert isinstance(link, socket.socket)
            if link is self.server:
                self.sockets.register(link.accept()[0], selectors.EVENT_READ, bytearray())
                continue
            unread += link.recv(1 << 16) or self.sockets.unregister(link) and b""
            *lines, unread[:] = unread.split(b"\n")
            for start in map(json.loads, lines):
                step = self.wording.hear((start["action"], start["robot"], *start["args"]))
                if act := None if step[1] in self.running else self.world.begin(step):
                    self.running[step[1]] = self.clock + act.duration, act, start["id"], link
                    self.acts.append(act)
                else:
                    self.faults.append(f"illegal step {show(step)}")
        return bool(events)

    def tick(self) -> tuple[list[Act], bool]:
        """Waits for the team, and ends the steps that are due. Also says whether the team was still computing."""
        began, calm = time.monotonic(), 0
        while calm < 2 and time.monotonic() < began + HOLD:
            is_early = self.receive(0.012) or time.monotonic() < began + UNIT - 0.012 or not self.running
            calm = 0 if is_early or any(stat[0] in "RD" for stat in self.stats("task/*/stat")) else calm + 1
        ahead = min((end for end, *_ in self.running.values()), default=self.clock) - self.clock
        self.clock += self.site.tick * min(math.ceil(ahead / self.site.tick - 1e-6), 1 if calm < 2 else math.inf)
        due = [self.running.pop(r) for r, (end, *_) in list(self.running.items()) if end <= self.clock + 1e-6]
        for _, act, attempt, link in due:
            self.world.state |= act.late
            link.sendall(json.dumps({"type": "end", "id": attempt, "ok": True}).encode() + b"\n")
        return [act for _, act, *_ in due], calm < 2


def serve(site: Site, wording: Wording, count: int, most_cpu: float) -> dict[str, Any]:
    """Runs a team in the current folder until it has delivered so many orders, or used so much CPU time."""
    write(site, wording, Path("world"))
    floor, backlog, say = Floor(site, wording), 2 * len(site.named("carrier", "robot")), wording.say
    pending, spent, modes, late, ends = dict[str, Order](), set[str](), Counter[str](), list[bool](), [0.0]
    with Team.up("world", run_dir="run", executor="unix:floor.sock") as team:
        for process in set(Path("/proc").glob("[0-9]*")) - {Path(f"/proc/{os.getpid()}")}:
            with contextlib.suppress(OSError):
                floor.processes += [process] * ((process / "cwd").readlink() == Path.cwd())
        if triples := [" ".join(f"(free {p})" for p in some) for some in itertools.combinations(site.ward, 3)]:
            team.add_rule(constraint=say(f"(always (and {' '.join(f'(or {some})' for some in triples)}))"))
        stream, before, cpu, moved = iter(site.orders), floor.cpu(), 0.0, time.monotonic()
        while len(ends) <= count and cpu < most_cpu and not floor.faults:
            for order in itertools.islice(stream, backlog - len(pending)):
                floor.world.add(order.facts)
                team.add(order.tote, say(site.load), *map(say, order.facts))
                pending[team.submit(goal=say(order.goal), id=order.tote, priority=order.priority).id] = order
            ended, is_late = floor.tick()
            for act, tote in ((one, arg) for one in ended for arg in one.step if arg in pending):
                if floor.world.value(parse(pending[tote].goal)[0], []):
                    act.delivers = True
                    spent.add(pending.pop(tote).tote)
                    ends.append(floor.clock)
            if ended or floor.running:
                late, moved = [*late, is_late], time.monotonic()
            if len(late) % 8 and floor.running:
                continue
            status, cpu = team.status(), floor.cpu() - before
            modes[re.sub(r"^t\d+", "a mission", status.rounds or "")] += len(late) % 8 == 0 and bool(ended)
            for m in status.missions:
                if m.state == "failed" or m.state == "done" and m.id in pending:
                    floor.faults.append(f"{m.id} is {m.state} and not delivered: {m.reason}")
                with contextlib.suppress(LammaError):
                    if m.state == "done" and m.id in spent:
                        team.remove(m.id)
                        spent.remove(m.id)
            if (stands := time.monotonic() > moved + PATIENCE) or floor.clock > ends[-1] + 400 * site.tick:
                why = Counter(f"{m.state}: {m.reason}" for m in status.missions if m.id in pending).most_common(2)
                floor.faults.append(f"{f'no step in {PATIENCE} s' if stands else 'no delivery in 400 ticks'}: {why}")
        cpu, done, replay = floor.cpu() - before, len(ends) - 1, Replay(site, backlog)
        for act in floor.acts:
            replay.add(act)
        figures = {"done": done, "replayed": replay.rate(done), "clocked": 100 * done / (floor.clock or 1),
                   "steps": replay.steps / max(done, 1), "cpu": cpu / max(done, 1), "why": [*filter(None, modes)],
                   "rounds": 1 - modes[""] / max(modes.total(), 1), "late": statistics.mean(late or [0])}  # fmt: skip
        team.pause()
        while floor.running:  # `down` would wait for them.
            floor.tick()
    return figures | {"faults": floor.faults}


def write(site: Site, wording: Wording, folder: Path) -> None:
    folder.mkdir(parents=True)
    for name, text in wording.files(site).items():
        (folder / name).write_text(text)


def main(plan: list[str] = FLOOR, floors: int = 2, wording: Wording | None = None) -> int:
    wording = wording or Wording()
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=["table", "write"])
    parser.add_argument("rows", nargs="*", default=ROWS)
    parser.add_argument("--lamma", type=os.path.abspath, help="the binary")
    parser.add_argument("--robots", type=int, nargs="+", default=[10, 30])
    parser.add_argument("--seeds", type=int, nargs="+", default=[1])
    parser.add_argument("--orders", type=int, default=4, help="for each robot")
    parser.add_argument("--cpu", type=float, default=40, help="the team's CPU seconds after which a row ends")
    parser.add_argument("--drain-factor", type=float, help="for world.toml; the robots use what the domain says anyway")
    parser.add_argument("--keep", type=os.path.abspath, help="a folder for the worlds and the teams' records")
    args, home, has_faults = parser.parse_args(), os.getcwd(), False
    if args.command == "write":
        write(generate(args.rows[1], args.robots[0], args.seeds[0], plan, floors), wording, Path(args.rows[0]))
        return 0
    os.environ["LAMMA"] = args.lamma or "lamma"
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # The team is taken down then too.
    print("| Row | Robots | Seed | Delivered | Reference | Replayed | Clocked | Steps an order | CPU s an order |"
          " In rounds | Late ticks | Remarks |\n|---" + "|--:" * 10 + "|---|", flush=True)  # fmt: skip
    for row, robots, seed in itertools.product(args.rows, args.robots, args.seeds):
        is_given, count = row == "hospital" or os.path.isfile(row), args.orders * robots
        if is_given:
            site = hospital(robots, seed) if row == "hospital" else layout(row, robots, seed)
        else:
            site = generate(row, robots, seed, plan, floors)
        if args.drain_factor:
            site.settings = f"drain_factor = {args.drain_factor}\n{site.settings}"
        with tempfile.TemporaryDirectory() as scratch:
            os.makedirs(folder := f"{args.keep or scratch}/{Path(row).name}-{robots}-{seed}")
            os.chdir(folder)
            ours = serve(site, Wording() if is_given else wording, count, args.cpu)
            os.chdir(home)
        done = ours["done"] or count
        runs = sorted((reference(site, done, n) for n in range(0 if is_given else 3)), key=lambda run: run.rate(done))
        rate = runs[1].rate(done) if runs else 0.0
        rates = [f"{ours[key]:.1f}" + (f" ({ours[key] / rate:.2f})" if rate else "") for key in ("replayed", "clocked")]
        cells = [Path(row).name, robots, seed, f"{min(ours['done'], count)}/{count}", round(rate, 1) or "none", *rates]
        cells += [f"{ours['steps']:.0f}" + (f" ({runs[1].steps / done:.0f})" if runs else ""), f"{ours['cpu']:.2f}"]
        cells += [f"{ours['rounds']:.0%}", f"{ours['late']:.0%}", "; ".join(ours["why"] + ours["faults"][:2])]
        print("|", " | ".join(map(str, cells)), "|", flush=True)
        has_faults |= bool(ours["faults"])
    return int(has_faults)


if __name__ == "__main__":
    sys.exit(main())
