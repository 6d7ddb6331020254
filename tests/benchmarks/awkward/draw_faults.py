"""Draws the options that inject faults."""

import re
from random import Random

from combined.rules import Table


def draw_faults(rng: Random, data: Table, count: int) -> list[str]:
    horizon = 30 + 30 * len(data["jobs"]) / len(data["robots"])
    action = next(iter(data["jobs"])).split()[0].replace("carry", "pick-up")

    def kind() -> str:
        return str(rng.choice(list(data["kinds"])))

    def robot() -> str:
        return str(rng.choice(list(data["robots"])))

    def at() -> str:
        return f"at time {round(rng.uniform(0, horizon), rng.choice([0, 2])):g}"

    menu = [
        f"vary each by {rng.choice([10, 30, 60, 200])}%",
        f"vary each by {rng.choice([10, 30])}%",
        f"vary {rng.choice([kind() + 's', robot(), action])} by 50%",
        f"kill any {kind()} {at()}",
        f"kill {kind()}s {at()} back {rng.randint(2, 60)}",
        f"kill each at rate {0.3 / horizon:.4f}",
        f"kill {kind()}s at rate {1 / horizon:.4f} back {rng.randint(2, 30)}",
        f"pause {kind()}s {at()} for {rng.randint(2, 40)}",
        f"cut any {kind()} {at()} for {rng.randint(2, 40)}",
        f"cut each at rate {0.5 / horizon:.4f} for {rng.randint(2, 15)}",
        f"{rng.choice(['pause', 'cut', 'kill'])} coordinator {at()} for {rng.randint(2, 40)}",
        f"slow {kind()}s {at()} by {rng.choice([1.5, 3])}" + rng.choice(["", " for 25"]),
        f"fail any {kind()} {at()}",
        f"fail each at rate {0.5 / horizon:.4f}",
        f"kill {robot()} {rng.choice(['before', 'during', 'after'])} {rng.randint(1, 4)}",
    ]
    faults = [re.sub(r"(kill coordinator.*) for", r"\1 back", it) for it in rng.sample(menu, count)]
    options = [word for it in faults for word in ("--fault", it)]
    if any(it.split()[0] in ("kill", "pause", "cut") for it in faults):
        options += ["--detection-delay", str(rng.choice([0, 0, 3, 25]))]
    return options
