"""What the three benchmarks share: their options, lamma's plan for a site, and their tables."""

import argparse
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from statistics import mean

import program
import tables
from combined.history import History, Step, step_of
from combined.replay import Replay
from combined.rules import Table
from program import Invalid
from records import solving
from site_files import cpu_of_children

# The rounding of a step's times.
ROUNDING = 1e-4


@dataclass(frozen=True)
class Plan:
    # By their start.
    steps: list[Step]
    # Of `lamma new` and `lamma solve`.
    cpu_s: float


@dataclass(frozen=True)
class Score:
    best: float
    value: float
    cpu_s: float
    peers: dict[str, float] = field(default_factory=dict)


def parser_for(description: str | None) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    program.add_option(parser)
    parser.add_argument("--effort", default="normal", metavar="LEVEL")
    parser.add_argument("--out", metavar="DIR", help="keep the site files, the worlds and lamma's plans")
    return parser


def best_values(rows: list[str], known: dict[str, int]) -> dict[str, int]:
    """A row is a known name, or NAME=BEST."""
    chosen = {}
    for row in rows or known:
        name, _, best = row.partition("=")
        if not (best.isdecimal() and int(best) if best else name in known):
            raise SystemExit(f"{row} has no best known value; write NAME=BEST, or one of {', '.join(known)}")
        chosen[name] = int(best or known[name])
    return chosen


def is_skipped(folder: Path) -> bool:
    if not folder.is_dir():
        print(f"skipped: there is no folder {folder}; CONTRIBUTING.md says how to lay out $LAMMA_SHARED")
    return not folder.is_dir()


def plan(name: str, site: Table, args: argparse.Namespace) -> Plan:
    """Raises `Invalid` unless the search ends by itself, with a plan that keeps the rules of the site."""
    lamma = program.find(args.lamma)
    with tempfile.TemporaryDirectory() as temporary:
        before = cpu_of_children()
        world = solving.generate(lamma, site, Path(args.out or temporary, name))
        generating = cpu_of_children() - before
        solved = solving.plan(lamma, world, args.effort)
    found = solved.result["plan"]
    if found["cut_short"]:
        raise Invalid("the time limit was reached")
    steps = [step_of(site, step, step["start"] + step.get("duration", 1)) for step in found["actions"]]
    if findings := Replay(site, History(steps)).findings:
        raise Invalid(": ".join(findings[0]))
    return Plan(sorted(steps, key=lambda step: step.start), generating + solved.cpu_s)


def number_in(name: str) -> int:
    """The number at the end of a name, such as 3 for `robot3`."""
    return int(name[len(name.rstrip("0123456789")) :])


def report(figure: str, names: list[str], score: Callable[[str], Score], peers: Sequence[str] = ()) -> int:
    """Prints a row for each instance and a summary, and returns the exit code."""
    tables.head("instance", "best known", figure, "ratio", "CPU, s", *peers)
    scores = []
    for name in names:
        try:
            row = score(name)
        except Invalid as why:
            tables.line(name, *["-"] * (3 + len(peers)), f"failed: {solving.in_one_line(why)}")
            continue
        scores.append(row)
        ratio = f"{row.value / row.best:.3f}"
        tables.line(name, f"{row.best:g}", f"{row.value:g}", ratio, f"{row.cpu_s:.1f}", *(f"{row.peers[peer]:g}" for peer in peers))
    if len(scores) < len(names):
        return 1
    print()
    tables.head("instances", "mean ratio", "most CPU, s", *(f"mean ratio of {peer}" for peer in peers))
    theirs = [f"{mean(row.peers[peer] / row.best for row in scores):.4f}" for peer in peers]
    tables.line(len(scores), f"{mean(row.value / row.best for row in scores):.4f}", f"{max(row.cpu_s for row in scores):.1f}", *theirs)
    return 0
