"""Five sites in other PDDL encodings: each makespan is divided by that for the generated world.

`lamma validate` checks each plan. The exit code is 1 if a world has no valid plan.
"""

import argparse
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

import program
import tables

from records import names, solving
from records.random_sites import ROBOTS
from records.rewritten import ENCODINGS
from records.rules import Site


@dataclass(frozen=True)
class Compared:
    generated: float
    rewritten: float
    measured: program.Measured


def compare(lamma: program.Lamma, name: str, folder: Path, effort: str) -> Compared:
    """Leaves the generated world in `world`, and the other in `rewritten`."""
    given = names.site_file(name)
    world, rewritten = solving.generate(lamma, given, folder), folder / "rewritten"
    ENCODINGS[name.partition("-")[0]](Site(given)).write(rewritten)
    generated = lamma.price(world, solving.plan(lamma, world, effort))
    measured = solving.plan(lamma, rewritten, effort)
    return Compared(generated.makespan, lamma.price(rewritten, measured).makespan, measured)


def print_row(name: str, compared: Compared) -> None:
    plan = compared.measured.result["plan"]
    declined = [f"{entry['allocator']}: {entry['reason']}" for entry in plan.get("declined", [])]
    makespans = f"{compared.generated:.2f}", f"{compared.rewritten:.2f}"
    ratio, cpu = f"{compared.rewritten / compared.generated:.3f}", f"{compared.measured.cpu_s:.1f}"
    tables.line(name, *makespans, ratio, cpu, plan["allocator"], solving.in_one_line("; ".join(declined)) or "-")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("families", nargs="*", metavar="FAMILY", help=f"some of: {', '.join(ENCODINGS)}")
    parser.add_argument("--jobs", type=int, choices=ROBOTS, default=30, help="the size of the sites [default: 30]")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--effort", default="normal", metavar="LEVEL")
    parser.add_argument("--out", metavar="DIR", help="keep the worlds and the plans")
    program.add_option(parser)
    args = parser.parse_args()
    for family in args.families:
        if family not in ENCODINGS:
            parser.error(f"there is no encoding for {family}")
    lamma, has_failed = program.find(args.lamma), False
    tables.head("site", "generated", "rewritten", "ratio", "CPU, s", "allocator", "declined")
    for family in args.families or ENCODINGS:
        name = f"{family}-{args.jobs}-{args.seed}"
        with tempfile.TemporaryDirectory() as temporary:
            try:
                print_row(name, compare(lamma, name, Path(args.out or temporary, name), args.effort))
            except program.Invalid as why:
                tables.line(name, *["-"] * 5, f"failed: {solving.in_one_line(why)}")
                has_failed = True
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
