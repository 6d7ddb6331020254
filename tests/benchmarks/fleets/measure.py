#!/usr/bin/env python3
"""Measures `lamma solve` on public fleet benchmarks, and prints Markdown tables.

`lamma validate` checks and prices every plan. CPU time is that of all of lamma's processes together. Ratios are
geometric means over the solved rows. The exit code is 1 if a plan is invalid. Options of `lamma solve` go behind `--`.
"""

import argparse
import importlib
import shutil
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path

import families
import program
import tables
from families import Row

INVALID = "INVALID"
# For each family that a peer has a model of: from the file, the robots and the CPU seconds to the value.
Peer = dict[str, Callable[[Path, int, float], float | None]]


@dataclass(frozen=True)
class Benchmark:
    data: Path
    lamma: program.Lamma
    options: list[str]
    peers: dict[str, Peer]

    def measure(self, row: Row, world: Path) -> tables.Measured:
        best = families.reference(row, self.data, self.lamma, world)
        solved, value = self.lamma.solve(world, self.options), None
        if solved.result["outcome"] != "success":
            note = f"{solved.result['outcome']}: {solved.result.get('reason')}"
        else:
            try:
                price = self.lamma.price(world, solved)
                value = price.cost if row.minimises_cost() else price.makespan
                note = solved.result["plan"].get("origin", "-")
            except program.Invalid as why:
                note = f"{INVALID}: {why}"
        peers = {
            name: peer[row.family](row.file(self.data), row.robots, solved.cpu_s)
            for name, peer in self.peers.items()
            if row.family in peer
        }
        note = " ".join(note.split())[:200]
        return tables.Measured(row, best, value, note, solved.cpu_s, solved.peak_mib, peers)


def load_peers() -> dict[str, Peer]:
    modules = {"PyVRP": "peer_pyvrp", "CP-SAT": "peer_cpsat"}
    try:
        return {name: importlib.import_module(module).FAMILIES for name, module in modules.items()}
    except ImportError as error:
        raise SystemExit(f"{error}; run: pip install -r {Path(__file__).with_name('requirements.txt')}") from error


def select(rows: list[Row], selectors: list[str]) -> list[Row]:
    for selector in selectors:
        if not any(row.matches(selector) for row in rows):
            near = [str(row) for row in rows if row.matches(selector.split(":")[0])]
            known = near or dict.fromkeys(row.family for row in rows)
            raise SystemExit(f"there is no {selector}; choose from {', '.join(known)}")
    return [row for row in rows if not selectors or any(map(row.matches, selectors))]


def arguments() -> tuple[argparse.Namespace, list[str]]:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="the instances, with best-known.csv")
    parser.add_argument("rows", nargs="*", metavar="FAMILY[:NAME[:ROBOTS]]", help="[default: all]")
    parser.add_argument(
        "--larger", type=Path, metavar="DIR", help="add cvrp-x and taillard, with PyVRP/Instances and JSPLIB below DIR"
    )
    parser.add_argument("--encoding", choices=["first", "second"], default="first")
    parser.add_argument("--peers", action="store_true", help="give PyVRP and CP-SAT the CPU time that lamma took")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="keep each row's world, run and plan in DIR")
    parser.add_argument("--write-only", action="store_true", help="only write the worlds; needs --keep")
    program.add_option(parser)
    split = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    args = parser.parse_intermixed_args(sys.argv[1:split])
    if args.write_only and not args.keep:
        parser.error("--write-only needs --keep DIR")
    if not (args.folder / "best-known.csv").is_file():
        parser.error(f"{args.folder} has no best-known.csv")
    return args, sys.argv[split + 1 :]


def main() -> int:
    args, options = arguments()
    larger = [replace(row, folder=args.larger) for row in families.LARGER if args.larger]
    rows = select(families.all_rows(args.folder) + larger, args.rows)
    if not (args.folder / families.ROUTE_GRAPH).is_file() and any(row.family == "nav2" for row in rows):
        print(f"skipped nav2: there is no {args.folder / families.ROUTE_GRAPH}", file=sys.stderr)
        rows = [row for row in rows if row.family != "nav2"]
    needs_lamma = not args.write_only or any(row.family == "hospital" for row in rows)
    lamma = program.find(args.lamma) if needs_lamma else program.Lamma(args.lamma)
    benchmark = Benchmark(args.folder, lamma, options, load_peers() if args.peers else {})
    peers, measured = list(benchmark.peers), []
    if not args.write_only:
        tables.rows_head(peers)
    for row in rows:
        with tempfile.TemporaryDirectory(prefix="lamma-fleets-") as scratch:
            world = Path(args.keep or scratch) / f"{row.family}-{row.name}-{row.robots}-{args.encoding}"
            shutil.rmtree(world, ignore_errors=True)
            families.write(row, args.folder, args.encoding, lamma, world)
            if args.write_only:
                print(world)
            else:
                measured.append(benchmark.measure(row, world))
                tables.one_row(measured[-1], peers)
    tables.summary(measured, peers)
    tables.growth(measured)
    return int(any(one.note.startswith(INVALID) for one in measured))


if __name__ == "__main__":
    sys.exit(main())
