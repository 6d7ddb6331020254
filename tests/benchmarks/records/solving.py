"""lamma's plan for a site or a world."""

import json
from dataclasses import dataclass
from pathlib import Path

from greedy import Table
from program import Invalid, Lamma, Measured

from records.checker import Figures, check, step_of
from records.rules import Site

# Effort is counted, so plans repeat as long as this is not reached.
TIME_LIMIT = 600


@dataclass(frozen=True)
class Solved:
    figures: Figures
    engine: str
    cpu_s: float
    peak_mib: float | None = None


def generate(lamma: Lamma, given: Table, folder: Path) -> Path:
    """Writes `site.json` and its world into the folder, and returns the world."""
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "site.json").write_text(json.dumps(given, indent=1))
    made = lamma.call("new", "--world=world", "--site=site.json", folder=folder)
    if made.returncode != 0:
        raise Invalid(f"refused: {made.stderr}")
    return folder / "world"


def plan(lamma: Lamma, world: Path, effort: str, time_limit: float = TIME_LIMIT) -> Measured:
    """The team runs in one process, so the peak memory is that of the whole team."""
    measured = lamma.solve(world, ["--bus=inproc", f"--effort={effort}", f"--time-limit={time_limit:g}"])
    result = measured.result
    if result["outcome"] != "success":
        raise Invalid(f"{result['outcome']} after {measured.cpu_s:.0f} CPU s: {result.get('reason')}")
    return measured


def checked(given: Table, measured: Measured) -> Solved:
    site, found = Site(given), measured.result["plan"]
    figures = check(site, [step_of(site, action) for action in found["actions"]])
    engine = f"{found['allocator']}, {found['origin']}"
    if found["cut_short"]:
        engine += ", cut short"
    return Solved(figures, engine, measured.cpu_s, measured.peak_mib)


def in_one_line(message: object) -> str:
    return " ".join(str(message).split())[:300]
