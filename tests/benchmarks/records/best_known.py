"""lamma's plans for site files, beside the best known schedules.

A ROW is the name of a row, or a part of the names of several. Any other FAMILY-JOBS-SEED, such as `all-2000-1`, is
measured without a reference. Each schedule is checked against the site file, without lamma. Ratio, travel and completion
are relative to the reference schedule, and a star marks a proved optimum. The exit code is 1 if a row has no valid
schedule.
"""

import argparse
import csv
import sys
import tempfile
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path
from statistics import geometric_mean

import program
import tables

from records import names, solving
from records.rules import Site
from records.solving import Solved

FIGURES = ("makespan", "travel", "completion")


@dataclass(frozen=True)
class Row:
    name: str
    # Empty if there is none.
    reference: dict[str, str]
    solved: Solved | None

    def ratio(self, figure: str) -> float | None:
        best = float(self.reference.get(figure) or 0)
        return getattr(self.solved.figures, figure) / best if self.solved and best else None


def selected(parts: list[str], known: list[str]) -> list[str]:
    chosen = []
    for part in parts:
        matches = [name for name in known if part in name]
        chosen += matches if matches and part not in known else [part]
    return list(dict.fromkeys(chosen or known))


def solve(name: str, args: argparse.Namespace) -> Solved:
    given = names.site_file(name, args.data)
    if args.cpsat:
        # Only this option needs OR-Tools.
        from records import cpsat

        return cpsat.solve(Site(given), args.cpsat)
    lamma = program.find(args.lamma)
    with tempfile.TemporaryDirectory() as temporary:
        world = solving.generate(lamma, given, Path(args.out or temporary, name))
        return solving.checked(given, solving.plan(lamma, world, args.effort, args.time_limit))


def measure(name: str, reference: dict[str, str], args: argparse.Namespace) -> Row:
    """Prints the row too."""
    best = reference.get("makespan", "-") + ("*" if reference.get("proved") == "yes" else "")
    try:
        solved = solve(name, args)
    except program.Invalid as why:
        tables.line(name, best, *["-"] * 6, f"failed: {solving.in_one_line(why)}")
        return Row(name, reference, None)
    row = Row(name, reference, solved)
    ratios = [tables.number(row.ratio(figure), 3) for figure in FIGURES]
    cost = f"{solved.cpu_s:.1f}", tables.number(solved.peak_mib, 0)
    tables.line(name, best, f"{solved.figures.makespan:.2f}", *ratios, *cost, solved.engine)
    return row


def ratios_of(rows: list[Row], figure: str) -> list[float]:
    return [ratio for row in rows if (ratio := row.ratio(figure))]


def summarise(rows: list[Row]) -> None:
    groups: dict[str, list[Row]] = defaultdict(list)
    for row in rows:
        groups[names.group(row.name)].append(row)
    groups["all"] = rows
    tables.head("group", "sites", "failed", "mean ratio", "travel", "completion", "worst ratio", "most CPU, s")
    for title, own in groups.items():
        solved = [row.solved for row in own if row.solved]
        means = []
        for figure in FIGURES:
            ratios = ratios_of(own, figure)
            means.append(tables.number(geometric_mean(ratios) if ratios else None, 3))
        worst = tables.number(max(ratios_of(own, "makespan"), default=None), 3)
        most_cpu = tables.number(max((one.cpu_s for one in solved), default=None), 1)
        tables.line(title, len(own), len(own) - len(solved), *means, worst, most_cpu)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("data", type=Path, metavar="DIR", help="the public instances and references.csv")
    parser.add_argument("rows", nargs="*", metavar="ROW")
    parser.add_argument("--references", type=Path, metavar="CSV", help="other rows and reference values")
    parser.add_argument("--effort", default="normal", metavar="LEVEL")
    parser.add_argument("--time-limit", type=float, default=solving.TIME_LIMIT, metavar="SECONDS")
    parser.add_argument("--cpsat", type=float, metavar="SECONDS", help="measure CP-SAT, with this CPU time a row")
    parser.add_argument("--out", metavar="DIR", help="keep the site files, the worlds and lamma's plans")
    program.add_option(parser)
    return parser.parse_intermixed_args()


def main() -> int:
    args = parse_arguments()
    lines = (args.references or args.data / "references.csv").read_text().splitlines()
    references = {row["name"]: row for row in csv.DictReader(lines)}
    tables.head("site", "best known", "makespan", "ratio", "travel", "completion", "CPU, s", "peak, MiB", "engine")
    rows = [measure(name, references.get(name, {}), args) for name in selected(args.rows, list(references))]
    print()
    summarise(rows)
    return int(any(row.solved is None for row in rows))


if __name__ == "__main__":
    sys.exit(main())
