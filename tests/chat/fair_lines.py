#!/usr/bin/env python3
"""Copies the fair lines of the released MAT-THOR files into a folder, for `lamma bench --mat-thor OUT`.

    python3 tests/chat/fair_lines.py DIR/tasks OUT [--draw N] [--seed S]

It prints their ids. In the copy, the lines of each file are numbered anew.
"""

import argparse
import random
from pathlib import Path

from ceiling import UNFAIR


def fair_lines(folder: Path) -> list[tuple[Path, str, str]]:
    """The task lines that `ceiling.UNFAIR` does not list, each with its file and its id."""
    found = []
    for file in sorted(folder.glob("*.json")):
        lines = [line for line in file.read_text().splitlines() if line.strip()]
        found += [(file, f"{file.stem}-{number}", line) for number, line in enumerate(lines, 1)]
    return [(file, name, line) for file, name, line in found if name not in UNFAIR]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("tasks", type=Path, help="the folder of the released task files")
    parser.add_argument("out", type=Path, help="a new folder")
    parser.add_argument("--draw", type=int, metavar="N", help="only so many lines, drawn with equal chance")
    parser.add_argument("--seed", type=int, default=0)
    args = parser.parse_args()
    lines = fair_lines(args.tasks)
    if not lines:
        parser.error(f"{args.tasks} has no task files, such as FloorPlan6.json")
    if args.out.exists():
        parser.error(f"{args.out} exists: name a new folder")
    if args.draw is not None:
        if not 1 <= args.draw <= len(lines):
            parser.error(f"--draw: give 1 to {len(lines)}")
        lines = sorted(random.Random(args.seed).sample(lines, args.draw), key=lines.index)
    args.out.mkdir(parents=True)
    for file, name, line in lines:
        with (args.out / file.name).open("a") as copy:
            copy.write(f"{line}\n")
        print(name)


if __name__ == "__main__":
    main()
