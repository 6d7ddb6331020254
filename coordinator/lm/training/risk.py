"""Fits the constants of `../src/reading/risk.rs`: `python risk.py PATH/TO/score_household`."""

import argparse
import math
import subprocess
from dataclasses import dataclass
from pathlib import Path

DATA = Path(__file__).resolve().parent.parent / "tests/data"
# `tenants`, `newcomers` and `researchers` are left out, to be scored afterwards.
SETS = ("lodgers", "talkers", "strangers+guests+visitors")
# The share of each set's right readings that must need no question.
KEPT = 0.85
# There are only about fifty wrong readings to learn from, so the weights are held small.
PENALTY = 1.0
NEWTON_STEPS = 20


@dataclass
class Reading:
    is_wrong: bool
    # A constant 1 for the bias, and the features. Empty if the reading is not the network's.
    inputs: list[float]


def readings(scorer: str, name: str) -> list[Reading]:
    found = []
    for file in name.split("+"):
        for line in subprocess.check_output([scorer, DATA / f"{file}.txt", "features"], text=True).splitlines():
            verdict, *features = line.split()
            found.append(Reading(verdict == "wrong", [1.0, *map(float, features)] if features else []))
    return found


def risk(weights: list[float], reading: Reading) -> float:
    if not reading.inputs:
        return 0.0
    return 1 / (1 + math.exp(-sum(weight * value for weight, value in zip(weights, reading.inputs, strict=True))))


def solve(rows: list[list[float]]) -> list[float]:
    """Solves a positive definite system, whose right side is the last column."""
    for at, pivot in enumerate(rows):
        for row in rows[:at] + rows[at + 1 :]:
            factor = row[at] / pivot[at]
            for column, value in enumerate(pivot):
                row[column] -= factor * value
    return [row[-1] / row[at] for at, row in enumerate(rows)]


def fit(examples: list[Reading]) -> list[float]:
    size = len(examples[0].inputs)
    weights = [0.0] * size
    for _ in range(NEWTON_STEPS):
        # The Hessian, with the gradient as its last column.
        rows = [[0.0] * (size + 1) for _ in range(size)]
        for at in range(1, size):
            rows[at][at], rows[at][size] = PENALTY, PENALTY * weights[at]
        for example in examples:
            share = risk(weights, example)
            for row, value in zip(rows, example.inputs, strict=True):
                row[size] += (share - example.is_wrong) * value
                for column, other in enumerate(example.inputs):
                    row[column] += share * (1 - share) * value * other
        weights = [weight - step for weight, step in zip(weights, solve(rows), strict=True)]
    return [round(weight, 2) for weight in weights]


def kept(weights: list[float], threshold: float, examples: list[Reading]) -> float:
    right = [example for example in examples if not example.is_wrong]
    return sum(risk(weights, example) < threshold for example in right) / len(right)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("scorer")
    scorer = parser.parse_args().scorer
    sets = [readings(scorer, name) for name in SETS]
    weights = fit([example for examples in sets for example in examples if example.inputs])
    print(f"BIAS {weights[0]}, WEIGHTS {weights[1:]}")
    for percent in range(2, 101, 2):
        if all(kept(weights, percent / 100, examples) >= KEPT for examples in sets):
            print(f"DOUBTFUL {percent / 100}")
            break


if __name__ == "__main__":
    main()
