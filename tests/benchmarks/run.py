#!/usr/bin/env python3
"""Runs benchmarks, and prints what has become better or worse than in the stored results or with another binary.

Without a name it lists the benchmarks. Arguments behind `--` go to the benchmark's script; `-- --help` lists them.
The exit code is 1 if a script fails or if plan quality has become worse. Times are printed, and decide nothing.
"""

import argparse
import os
import shlex
import subprocess
import sys
from dataclasses import dataclass

import program
import stored
from catalogue import BENCHMARKS, Benchmark
from comparison import compare
from markdown import tables_in
from stored import DATA, ROOT, Result

HERE = ROOT / "tests/benchmarks"
MODULES = [HERE, HERE / "fleets", HERE / "changing", ROOT / "deploy/python", ROOT / "deploy/studies"]


@dataclass(frozen=True)
class Measurement:
    result: Result
    has_failed: bool


def measure(benchmark: Benchmark, lamma: program.Lamma, arguments: list[str], without: str = "") -> Measurement:
    """Runs the script, and shows its output as it comes."""
    script, *words = (word.format(lamma=lamma.path, data=DATA) for word in shlex.split(benchmark.command))
    interpreter = sys.executable if script.endswith(".py") else "bash"
    environment = os.environ | {
        "LAMMA": lamma.path,
        "LAMMA_WITHOUT": without,
        "PYTHONPATH": os.pathsep.join(map(str, MODULES)),
        "PYTHONUNBUFFERED": "1",
    }
    command = [interpreter, str(ROOT / script), *words, *arguments]
    output = ""
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout or ():
            print(line, end="", flush=True)
            output += line
    return Measurement(Result(stored.setting(lamma.path), tables_in(output)), process.returncode != 0)


def joined(first: Measurement | None, second: Measurement) -> Measurement:
    if first is None:
        return second
    result = Result(second.result.setting, first.result.tables + second.result.tables)
    return Measurement(result, first.has_failed or second.has_failed)


def has_figures(result: Result) -> bool:
    return any(table.rows for table in result.tables)


def report(benchmark: Benchmark, old: Result | None, new: Result, against: str | None) -> bool:
    """Prints the comparison, and says whether plan quality has become worse."""
    if not old or not (benchmark.lower or benchmark.higher or benchmark.times):
        return False
    print(f"\nCompared with {against or 'the stored result'}:")
    with_times = bool(against) or old.setting == new.setting
    comparison = compare(benchmark, old.tables, new.tables, with_times)
    print("\n".join(comparison.lines))
    if not with_times:
        print("Times are not compared, since the stored ones are from another build or host; use --against.")
    return comparison.is_worse


def run(name: str, args: argparse.Namespace, arguments: list[str]) -> bool:
    """Runs one benchmark and compares or stores its result. False if it has failed or become worse."""
    benchmark = BENCHMARKS[name]
    print(f"## {name}: {benchmark.about}\n", flush=True)
    if "{data}" in benchmark.command and not DATA.is_dir():
        print("skipped: there is no third-party data; CONTRIBUTING.md says how to lay out $LAMMA_SHARED\n")
        return True
    new: Measurement | None = None
    earlier: Measurement | None = None
    is_worse = False
    for part in [[word, *arguments] for word in args.each.split(",")] if args.each else [arguments]:
        new = joined(new, measure(benchmark, program.find(args.lamma), part, args.without))
        if args.against:
            print(f"\nThe same with {args.against}:\n", flush=True)
            earlier = joined(earlier, measure(benchmark, program.find(args.against), part))
            if has_figures(new.result) and not has_figures(earlier.result):
                print(f"{name} has no figures with {args.against}, so nothing is compared", file=sys.stderr)
                return False
        is_worse = report(benchmark, earlier.result if earlier else stored.load(name), new.result, args.against)
        print(flush=True)
    assert new is not None
    if new.has_failed:
        print(f"{name} has failed{', so nothing is stored' if args.store else ''}", file=sys.stderr)
        return False
    if args.store and not new.result.tables:
        print(f"{name} prints no table, so nothing is stored", file=sys.stderr)
        return False
    if args.store:
        stored.store(name, new.result)
    elif is_worse:
        print(f"{name} has become worse; if that is intended, store the result with --store", file=sys.stderr)
    return args.store or not is_worse


def parse_arguments() -> tuple[argparse.Namespace, list[str]]:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="BENCHMARK")
    program.add_option(parser)
    parser.add_argument("--against", metavar="PATH", help="compare with this binary, measured in the same run")
    parser.add_argument(
        "--each", metavar="ROW,...", help="give the script one of these at a time, and compare all so far after each"
    )
    parser.add_argument("--without", metavar="STAGE,...", default="", help="switch off these stages of planning")
    parser.add_argument("--store", action="store_true", help="store the results in results/")
    split = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    args, arguments = parser.parse_intermixed_args(sys.argv[1:split]), sys.argv[split + 1 :]
    if args.store and args.without:
        parser.error("a result with a stage switched off is not stored")
    if args.store and args.each:
        parser.error("a result is stored only from one run of its script; leave out --each")
    for name in args.names:
        if name not in BENCHMARKS:
            parser.error(f"there is no benchmark {name}; without a name they are listed")
        needs = BENCHMARKS[name].needs
        if needs and not arguments:
            parser.error(f"{name} needs arguments: {name} -- {needs}")
        if args.store and arguments and not needs and not BENCHMARKS[name].states_arguments:
            parser.error(f"only the whole of {name} is stored; leave out the arguments behind --")
    return args, arguments


def main() -> int:
    args, arguments = parse_arguments()
    if not args.names:
        for name, benchmark in BENCHMARKS.items():
            print(f"{name:18} {benchmark.about}{f' (-- {benchmark.needs})' if benchmark.needs else ''}")
    failed = [name for name in args.names if not run(name, args, arguments)]
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
