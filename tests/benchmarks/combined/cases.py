"""The site and the options of each seed."""

import random
from collections.abc import Collection
from dataclasses import dataclass
from itertools import pairwise

from combined.draw_faults import FAULTS, draw_extras, draw_faults
from combined.draw_keys import KEYS, add_keys
from combined.draw_sites import FEATURES, draw_site, overload, tighten
from combined.rules import Table

# From this seed, teams are smaller, deadlines are close, and there are faults at steps and other policies.
HARD = 1000
# From this seed, there is also more work than time, and jobs have rewards.
OVERLOADED = 2000
# From this seed, sites also have the keys of `draw_keys`, and are plain, hard and overloaded in turn.
KEYED = 3000


@dataclass(frozen=True)
class Case:
    site: Table
    options: list[str]
    # The names of its features and faults.
    traits: list[str]

    def values(self, option: str) -> list[str]:
        return [value for name, value in pairwise(self.options) if name == option]


def draw(seed: int, without: Collection[str] = ()) -> Case:
    level = (0, HARD, OVERLOADED)[seed % 3] if seed >= KEYED else seed
    rng, is_hard, is_overloaded = random.Random(seed), level >= HARD, level >= OVERLOADED
    features = [name for name in FEATURES if rng.random() < 0.5 and name not in without]
    # Some overloaded runs are undisturbed, since the checker can demand the most of those.
    fault_share = rng.choice([0, 0.15, 0.3]) if is_overloaded else 0.4
    faults = [name for name in FAULTS if rng.random() < fault_share and name not in without]
    if is_overloaded and rng.random() < 0.25 and "arrivals" not in [*faults, *without]:
        faults.append("arrivals")
    site = draw_site(rng, features, rng.randint(2, 4) if is_hard else None, rng.randint(8, 12) if is_overloaded else None)
    if seed >= KEYED:
        keys = [name for name in KEYS if rng.random() < 0.45 and name not in without]
        add_keys(rng, site, keys, is_hard)
        features += keys
    robots, traits = list(site["robots"]), features + faults
    options = ["--seed", str(seed), *draw_faults(rng, robots, faults)]
    if is_hard:
        tighten(rng, site)
        for name, words in draw_extras(rng, robots, fault_share / 2).items():
            if name not in without:
                options += words
                traits.append(name)
    if is_overloaded:
        optional_share = rng.choice([0, 0.7, 1, 1])
        overload(rng, site, optional_share)
        if optional_share:
            traits.append("rewards")
        if rng.random() < (0.25 if optional_share == 1 else 0.6):
            options.append("--best-effort")
            traits.append("best-effort")
    return Case(site, options, traits)
