"""Draws this study's figures from runs.csv into figures/NAME.pdf. It needs matplotlib.

Edit it to restyle them; lamma does not overwrite it. figures/figures.json says which runs each figure shows.
The bootstrap draws other random numbers than lamma's, so intervals differ a little.
"""

import csv
import json
import math
import random
import textwrap
from pathlib import Path
from statistics import fmean
from typing import Any

from matplotlib.axes import Axes
from matplotlib.figure import Figure

HERE = Path(__file__).resolve().parent
COLOURS = ["#0072B2", "#D55E00", "#009E73", "#000000", "#CC79A7", "#E69F00", "#56B4E9"]
MARKERS, DASHES = "os^Dv", ["-", "--", "-.", ":"]
Row = dict[str, str]
Recipe = dict[str, Any]

with (HERE / "runs.csv").open(newline="", encoding="utf-8") as file:
    # A run that the host has disturbed is no result.
    RUNS = [run for run in csv.DictReader(file) if run["completed"]]


def select(levels: dict[str, str]) -> list[Row]:
    # lamma puts an apostrophe before text that a spreadsheet would take for a formula.
    return [run for run in RUNS if all(run[key] in (level, "'" + level) for key, level in levels.items())]


def case_of(run: Row, recipe: Recipe) -> tuple[str, str]:
    return run[recipe["unit"]], run["seed"] if recipe.get("each_seed") else ""


def sample(runs: list[Row], recipe: Recipe) -> list[float]:
    """One value for each independent case."""
    cases: dict[tuple[str, str], list[float]] = {}
    for run in runs:
        is_comparable = run["completed"] == "1" and run["same_goal"] != "false"
        if run[recipe["measure"]] and (is_comparable or not recipe["only_completed"]):
            cases.setdefault(case_of(run, recipe), []).append(float(run[recipe["measure"]]))
    return [fmean(values) for values in cases.values()]


def errors(values: list[float], is_share: bool) -> list[list[float]]:
    """How far the 95 % interval reaches below and above the mean: Wilson's, or the widened bootstrap's."""
    n, mean = len(values), fmean(values)
    if is_share:
        middle, half = mean + 1.92 / n, 1.96 * (mean * (1 - mean) / n + 0.96 / n**2) ** 0.5
        return [[max(0, mean - (middle - half) / (1 + 3.84 / n))], [max(0, (middle + half) / (1 + 3.84 / n) - mean)]]
    if n < 2:
        return [[0], [0]]
    draw = random.Random(0)
    means = sorted(fmean(draw.choices(values, k=n)) for _ in range(1000))
    student = {2: 12.71, 3: 4.30, 4: 3.18}.get(n, 1.96 + 2.37 / (n - 1) + 3.2 / (n - 1) ** 2)
    widening = student / 1.96 * (n / (n - 1)) ** 0.5
    return [[widening * max(0, mean - means[25])], [widening * max(0, means[974] - mean)]]


def numeric_places(labels: list[str]) -> list[float] | None:
    """From 0 to the number of labels less 1: linear or logarithmic, whichever spaces them more evenly."""
    try:
        values = [float(label) for label in labels]
    except ValueError:
        return None
    if len(set(values)) < 2 or not all(map(math.isfinite, values)):
        return None
    scales = [values, [math.log(value) for value in values]] if min(values) > 0 else [values]
    spread = [[(len(scale) - 1) * (it - min(scale)) / (max(scale) - min(scale)) for it in scale] for scale in scales]
    return max(spread, key=lambda places: min(b - a for a, b in zip(sorted(places), sorted(places)[1:])))


def means(axes: Axes, recipe: Recipe, panel: Recipe, index: int, levels: dict[str, str], style: Recipe) -> None:
    points, labels = [], panel["labels"]
    numeric = numeric_places(labels)
    places = numeric or [float(place) for place in range(len(labels))]
    for place, tick in sorted(zip(places, panel["ticks"])):
        runs = select(levels | {recipe["x_column"]: tick})
        if values := sample(runs, recipe):
            point = (place + 0.08 * (index - (len(recipe["series"]) - 1) / 2), fmean(values))
            points.append(point)
            axes.errorbar(*point, errors(values, recipe["measure"] == "completed"), color=style["color"], capsize=3)
            completed = sum(run["completed"] == "1" for run in runs)
            if recipe["only_completed"] and completed < len(runs):
                axes.annotate(f" {completed}/{len(runs)}", point, color=style["color"], fontsize=7)
    style = style | {"marker": MARKERS[index % len(MARKERS)]} | ({} if numeric else {"linestyle": "none"})
    axes.plot([x for x, _ in points], [y for _, y in points], **style)
    axes.set_xticks(places, [textwrap.fill(plain(label), 14) for label in labels])
    axes.set_xlim(-0.5, len(panel["ticks"]) - 0.5)


def distribution(axes: Axes, recipe: Recipe, levels: dict[str, str], style: Recipe) -> None:
    runs = select(levels)
    values, cases = sorted(sample(runs, recipe)), len({case_of(run, recipe) for run in runs})
    if values:
        axes.step([values[0], *values], [100 * rank / cases for rank in range(len(values) + 1)], where="post", **style)


def progress(axes: Axes, line: Row | None, index: int, style: Recipe) -> None:
    for run in select(line) if line else []:
        if times := [float(time) for time in run["progress"].split()]:
            origin = float(run["fault_start"]) if run["progress_clock"] == "ms" else 0
            shares = [100 * share / len(times) for share in range(len(times) + 1)]
            axes.step([time - origin for time in [times[0], *times]], shares, where="post", **style)
            if index == 0:
                end = float(run["fault_end"] or times[-1])
                axes.axvspan(float(run["fault_start"]) - origin, end - origin, color="0.88")


def plain(text: str) -> str:
    return text.replace("$", r"\$")


for recipe in json.loads((HERE / "figures/figures.json").read_text(encoding="utf-8")):
    count = len(recipe["panels"])
    columns = 2 if count == 4 else min(count, 3)
    rows = -(-count // columns)
    figure = Figure(figsize=(3.4 * columns, 2.8 * rows + 0.4), layout="constrained")
    for number, panel in enumerate(recipe["panels"]):
        axes = figure.add_subplot(rows, columns, number + 1, sharey=figure.axes[0] if number else None)
        for index, series in enumerate(recipe["series"]):
            style = {"color": COLOURS[index % len(COLOURS)], "linestyle": DASHES[index % len(DASHES)]}
            # A label that begins with an underscore would be left out of the legend.
            style["label"] = " " + plain(series)
            own = {recipe["series_column"]: series} if recipe.get("series_column") else {}
            if recipe["kind"] == "means":
                means(axes, recipe, panel, index, panel["where"] | own, style)
            elif recipe["kind"] == "distribution":
                distribution(axes, recipe, panel["where"] | own, style)
            else:
                progress(axes, panel["lines"][index], index, style)
        axes.set_title(textwrap.fill(plain(panel["title"]), 40), fontsize=9)
        axes.set(xlabel=panel["x_label"], ylabel=recipe["y_label"])
    if any(recipe["series"]):
        figure.legend(*figure.axes[0].get_legend_handles_labels(), loc="outside upper center", ncols=4, frameon=False)
    figure.savefig(HERE / "figures" / f"{recipe['name']}.pdf")
    print(f"figures/{recipe['name']}.pdf")
