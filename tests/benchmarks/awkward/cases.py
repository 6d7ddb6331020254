"""The site and the options of each seed, in the families that have one run for a seed."""

from random import Random

from combined.cases import Case

from awkward.draw_faults import draw_faults
from awkward.draw_sites import FEATURES, draw_site
from awkward.shapes import edge


def tiny(seed: int) -> Case:
    rng = Random(f"tiny{seed}")
    features = [it for it in FEATURES if rng.random() < (0.15 if it == "battery" else 0.5)]
    most_jobs = 4 if {"chain", "carry"} & set(features) else 5
    return Case(draw_site(rng, features, rng.randint(1, 3), rng.randint(2, most_jobs), rng.randint(2, 5)), [], [])


def storm(seed: int) -> Case:
    rng = Random(f"storm{seed}")
    features = [it for it in [*FEATURES, "found"] if rng.random() < (0.3 if it == "battery" else 0.65)]
    data = draw_site(rng, features, rng.randint(2, 5), rng.randint(5, 10), rng.randint(4, 7))
    options = ["--seed", str(seed), "--best-effort", *draw_faults(rng, data, rng.randint(1, 4))]
    if rng.random() < 0.4:
        options += ["--arrivals", rng.choice(["poisson 0.1", "3 every 25"])]
    if rng.randrange(5) == 4:
        options += ["--recovery", "replan"]
    return Case(data, options, [])


def day(seed: int) -> Case:
    rng = Random(f"day{seed}")
    features = [it for it in FEATURES if rng.random() < 0.5 and it not in ("battery", "shift", "window")] + ["reward"]
    data = draw_site(rng, features, 3, rng.randint(9, 12), rng.randint(4, 6))
    for row, closes in zip(data["robots"].values(), rng.sample([90, 200, 500], 3), strict=True):
        row |= {"end": row["at"], "shift": [0, closes]}
    return Case(data, ["--seed", str(seed), "--best-effort", "--fault", "vary each by 30%"], [])


CASES = {"tiny": tiny, "edge": edge, "storm": storm, "day": day}
