"""Draws the options of a run: arrivals, faults and policies."""

import random
from collections.abc import Collection

FAULTS = ["arrivals", "kill", "back", "pause", "cut", "rate", "coordinator", "slow", "fail", "failrate"]


def draw_faults(rng: random.Random, robots: list[str], kinds: Collection[str]) -> list[str]:
    faults, options = [], []

    def at_time() -> str:
        return f"at time {round(rng.uniform(1, 120), rng.choice([0, 1])):g}"

    if "arrivals" in kinds:
        options += ["--arrivals", rng.choice(["poisson 0.05", "poisson 0.2", "2 every 30"])]
    if "kill" in kinds:
        faults.append(f"kill {rng.choice(robots)} {at_time()}")
    if "back" in kinds:
        faults.append(f"kill {rng.choice(robots)} {at_time()} back {rng.randint(3, 60)}")
    for kind in ("pause", "cut"):
        if kind in kinds:
            faults.append(f"{kind} {rng.choice(robots)} {at_time()} for {rng.randint(3, 60)}")
    if "rate" in kinds:
        faults.append(f"{rng.choice(['cut', 'pause'])} each at rate 0.003 for {rng.randint(3, 15)}")
    if "coordinator" in kinds:
        faults.append(f"{rng.choice(['cut', 'pause'])} coordinator {at_time()} for {rng.randint(5, 40)}")
    if "slow" in kinds:
        faults.append(f"slow {rng.choice(robots)} at time {rng.randint(0, 60)} by {rng.choice([1.5, 2, 4])}")
    if "fail" in kinds:
        faults.append(f"fail {rng.choice(robots)} {at_time()}")
    if "failrate" in kinds:
        faults.append("fail each at rate 0.003")
    if {"kill", "back", "pause", "cut", "rate"} & set(kinds):
        options += ["--detection-delay", str(rng.choice([0, 0, 5, 20]))]
    for fault in faults:
        options += ["--fault", fault]
    return options


def draw_extras(rng: random.Random, robots: list[str], share: float) -> dict[str, list[str]]:
    """Faults at steps and other policies, by name."""
    robot, step = rng.choice(robots), f"{rng.choice(['before', 'during', 'after'])} {rng.randint(1, 5)}"
    extras = {
        "stepkill": ["--fault", f"kill {robot} {step}"],
        "steppause": ["--fault", f"pause {robot} {step} for 25"],
        "cutall": ["--fault", f"cut all at time {rng.randint(5, 90)} for 15"],
        "replan": ["--recovery", "replan"],
        "quick": ["--no-improve"],
        "makespan": ["--objective", "makespan"],
    }
    return {name: words for name, words in extras.items() if rng.random() < share}
