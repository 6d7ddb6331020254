"""Fails if a released Rust or Python item is gone or has changed, or if a public item was added without being listed.
A new enum, or a new struct whose fields are all public, must be `#[non_exhaustive]`, so that it can grow after its release.

`released/` holds the API of each release, and `added.txt` the additions since the last one. A `#[doc(hidden)] pub mod
internal` is no interface. Any other new `#[doc(hidden)]` item is none either, since a method cannot move to a module.
`superseded.txt` has the promises of the first release that the second broke, by adding fields and variants:
both cannot hold.
"""

import argparse
import gzip
import sys
from pathlib import Path

import python_api
import rust_api

HERE = Path(__file__).resolve().parent


def write_lines(path: Path, lines: set[str]) -> None:
    text = "".join(f"{line}\n" for line in sorted(lines)).encode()
    path.write_bytes(gzip.compress(text, mtime=0) if path.suffix == ".gz" else text)


def read_lines(path: Path) -> set[str]:
    stored = path.read_bytes()
    return set((gzip.decompress(stored) if path.suffix == ".gz" else stored).decode().splitlines())


def unable_to_grow(additions: set[str], released: set[str]) -> list[str]:
    """The new types that promise to have exactly their present variants or fields."""

    def without_module(line: str) -> str:
        return line.rsplit("::", 1)[-1]

    # A released type may get a further path, and cannot become non-exhaustive.
    known = {without_module(line) for line in released if " has exactly the " in line}
    found = []
    for line in sorted(additions):
        path, is_exhaustive, members = line.partition(" has exactly the ")
        is_new_type = f"{path} enum" in additions or f"{path} struct" in additions
        if is_exhaustive and is_new_type and members != "fields []" and without_module(line) not in known:
            found.append(path)
    return found


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--accept", action="store_true", help="list the present additions in added.txt")
    parser.add_argument("--release", metavar="COMMIT", help="store the present API as that of this release")
    parser.add_argument("--root", type=Path, default=HERE.parents[1], help="the workspace to check")
    parser.add_argument("--lists", type=Path, default=HERE, help="the folder of released/ and added.txt")
    args = parser.parse_args()

    documented, reachable = rust_api.listing(args.root.resolve())
    python = python_api.listing(args.root / "deploy/python/lamma")
    documented, reachable = documented | python, reachable | python
    if args.release:
        write_lines(args.lists / f"released/{args.release}.txt.gz", documented)
    releases = {file.name.split(".")[0]: read_lines(file) for file in sorted(args.lists.glob("released/*.txt.gz"))}
    superseded = args.lists / "superseded.txt"
    lapsed = read_lines(superseded) if superseded.exists() else set()
    additions = documented.difference(*releases.values())
    if args.accept or args.release:
        write_lines(args.lists / "added.txt", additions)
    listed = read_lines(args.lists / "added.txt")

    released = set().union(*releases.values())
    problems = [f"no longer holds: {line}" for line in sorted(released - reachable - lapsed)]
    problems += [f"not listed: {line}" for line in sorted(additions - listed)]
    problems += [f"listed, but no addition: {line}" for line in sorted(listed - additions)]
    problems += [f"not #[non_exhaustive]: {path}" for path in unable_to_grow(additions, released)]
    for problem in problems:
        print(problem)
    if additions != listed:
        print("Make new items private or move them to an `internal` module. If they are for users, run with --accept.")
    for name, promises in releases.items():
        rest = f"; {len(promises & lapsed)} were superseded by the next release" if promises & lapsed else ""
        print(f"{name}: {len(promises & reachable)} of {len(promises)} promises hold{rest}")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
