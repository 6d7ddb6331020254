"""The families that compare several runs of one seed."""

import copy
import json
import re
from collections import Counter
from collections.abc import Callable, Iterator
from random import Random

from combined.cases import Case
from combined.rules import Finding, Table

from awkward.cases import day, storm
from awkward.draw_sites import FEATURES, draw_site
from awkward.shapes import scaled
from awkward.trial import Run

# Runs a case and checks it. None if it is refused.
Runner = Callable[[Case], Run | None]
IDLE_FAULTS = [
    "kill bot1 at time 900000",
    "vary each by 0%",
    "slow rovers at time 0 by 1",
    "kill each at rate 0.000000001",
    "kill bot1 before 400",
]


def renamed(data: Table, rng: Random) -> Table:
    """The same site with its rows in another order, and with other names for places, robots and objects."""
    stems, numbers = {"spot": "Склад ", "bot": "Žofie-", "thing": "Größe"}, rng.sample(range(100, 200), 100)
    data = json.loads(re.sub(r"\b(spot|bot|thing)(\d+)", lambda it: stems[it[1]] + str(numbers[int(it[2])]), json.dumps(data)))
    return {key: dict(rng.sample(list(it.items()), len(it))) if isinstance(it, dict) else it for key, it in data.items()}


def is_worse(one: Run, other: Run, factor: float, share: float = 0.1) -> bool:
    a, b = one.score(), other.score()
    if a[0] != b[0] or abs(a[1] - b[1]) > share * max(a[1], b[1]):
        return b[:2] < a[:2]
    return b[1] <= a[1] and -b[2] / factor > -a[2] * (1 + share) + 0.1


def are_comparable(one: Run, other: Run, tally: Counter[str]) -> bool:
    are_repeatable = not (one.is_disturbed() or other.is_disturbed())
    tally["pairs"] += are_repeatable
    return are_repeatable


def have_same_steps(one: Run, other: Run) -> bool:
    return sorted(map(str, one.steps)) == sorted(map(str, other.steps))


def meta(seed: int, run: Runner, tally: Counter[str]) -> Iterator[Finding]:
    rng = Random(f"meta{seed}")
    features = [it for it in FEATURES if rng.random() < (0.25 if it == "battery" else 0.6)]
    data = draw_site(rng, features, rng.randint(2, 4), rng.randint(7, 11), rng.randint(4, 7))
    options = ["--best-effort", "--seed", str(seed)]
    if not (first := run(Case(data, options, ["base"]))):
        return
    more, looser = copy.deepcopy(data), copy.deepcopy(data)
    more["robots"]["bot9"] = {key: value for key, value in rng.choice(list(data["robots"].values())).items() if key != "end"}
    for row in looser["jobs"].values():
        if "deadline" in row:
            row["deadline"] += 30
    scale = rng.choice([0.25, 60])
    variants = {"renamed": renamed(data, rng), "scaled": scaled(data, scale), "one more robot": more, "looser": looser}
    for label, variant in variants.items():
        if (other := run(Case(variant, options, [label]))) and are_comparable(first, other, tally):
            factor = scale if label == "scaled" else 1
            if is_worse(first, other, factor) or label in ("renamed", "scaled") and is_worse(other, first, 1 / factor):
                yield "worse", f"{label}: (required, reward, -makespan) goes from {first.score()} to {other.score()}"
    never = rng.choice(IDLE_FAULTS)
    other = run(Case(data, [*options, "--fault", never], [never]))
    if other and are_comparable(first, other, tally) and not have_same_steps(first, other):
        yield "idle-fault-changes-run", f"{never}: {first.score()} becomes {other.score()}"


def slots(seed: int, run: Runner, tally: Counter[str]) -> Iterator[Finding]:
    rng, without = Random(f"slots{seed}"), ("battery", "shift", "window", "takes", "carry", "order", "shared")
    features = [it for it in FEATURES if rng.random() < 0.4 and it not in without]
    data = draw_site(rng, features, rng.randint(2, 3), rng.randint(4, 14), rng.randint(3, 6))
    name, start = rng.choice(list(data["jobs"])), rng.choice([600, 900, 3600])

    def run_with(margin: float) -> Run | None:
        data["jobs"][name] |= {"takes": 60, "earliest": start, "deadline": start + 60 + margin}
        return run(Case(copy.deepcopy(data), [], [f"margin {margin}"]))

    loose, exact = run_with(0.01), run_with(0)
    if loose and exact:
        tally["pairs"] += 1
        if exact.score()[:2] < loose.score()[:2]:
            yield "appointment", f"{name}: without a margin of 0.01 s, {loose.score()} becomes {exact.score()}"


def spare(seed: int, run: Runner, tally: Counter[str]) -> Iterator[Finding]:
    case = day(seed)
    if not (whole := run(case)) or whole.result["outcome"] == "success":
        return
    data = copy.deepcopy(case.site)
    data["jobs"] = {name: row for name, row in data["jobs"].items() if whole.site.jobs[name].is_required}
    if data["jobs"] and (bare := run(Case(data, case.options, ["without optional jobs"]))):
        tally["pairs"] += 1
        if bare.result["outcome"] == "success":
            yield "optional-jobs-cost-required-ones", whole.result["reason"]


def pause(seed: int, run: Runner, tally: Counter[str]) -> Iterator[Finding]:
    rng, without = Random(f"pause{seed}"), ("battery", "shift", "window")
    features = [it for it in FEATURES if rng.random() < 0.4 and it not in without]
    data = draw_site(rng, features, rng.randint(3, 5), rng.randint(14, 20), rng.randint(5, 8))
    for row in data["jobs"].values():
        row["reward"] = rng.randint(1, 9)
    for row in data["robots"].values():
        row |= {"end": row["at"], "shift": [0, rng.choice([200, 300, 400])]}
    robot = rng.choice(list(data["robots"]))
    closes = data["robots"][robot]["shift"][1]
    time = round(closes * rng.uniform(0.1, 0.6))
    faults = f"pause {robot} at time {time} for {round((closes - time) * rng.uniform(0.3, 1.1))}", f"kill {robot} at time {time}"
    paused, killed = (run(Case(data, ["--best-effort", "--fault", it], [it])) for it in faults)
    if paused and killed and are_comparable(paused, killed, tally) and paused.score()[1] < 0.95 * killed.score()[1]:
        yield "pause-is-worse-than-kill", f"{faults[0]}: the reward is {paused.score()[1]}, and {killed.score()[1]} after a kill"


def procs(seed: int, run: Runner, tally: Counter[str]) -> Iterator[Finding]:
    case = storm(seed)
    if not (first := run(Case(case.site, case.options, ["inproc"]))):
        return
    rng, count = Random(f"procs{seed}"), max(2, len(first.steps))
    kills = [f"kill {who} before {rng.randint(2, count)}" for who in ("coordinator", "simulator")]
    bus = rng.choice(["iceoryx2", "zenoh"])
    for label, faults in (bus, []), (f"{bus} {', '.join(kills)}", kills):
        options = [*case.options, "--bus", bus, *(word for it in faults for word in ("--fault", it))]
        other = run(Case(case.site, options, [label]))
        if other and are_comparable(first, other, tally) and not have_same_steps(first, other):
            yield "differs", f"{label}: {first.score()} becomes {other.score()}"


RELATIONS = {"meta": meta, "slots": slots, "spare": spare, "pause": pause, "procs": procs}
