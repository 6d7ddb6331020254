"""Copies the folders that a study's world function returns, and notices when they have changed since.

A function's fingerprint covers the path of such a folder, but not its files. So each copy notes the call that it came
from, and a study that is resumed repeats these calls.
"""

from __future__ import annotations

import json
import shutil
from collections.abc import Iterator
from pathlib import Path

_CALL = ".lamma-call"


def copy_world(source: Path, copy: Path, call: list[str], study: Path) -> None:
    def left_out(folder: str, names: list[str]) -> list[str]:
        return [name for name in names if name.startswith(".") or Path(folder, name).resolve() == study.resolve()]

    shutil.copytree(source, copy, ignore=left_out, copy_function=shutil.copyfile, dirs_exist_ok=True)
    # The source may be read-only.
    for folder in [copy, *filter(Path.is_dir, copy.rglob("*"))]:
        folder.chmod(folder.stat().st_mode | 0o700)
    (copy / _CALL).write_text(json.dumps(call), encoding="utf-8")


def stored_copies(study: Path) -> Iterator[tuple[Path, list[str]]]:
    """Each copy in a study's folder, with its call."""
    for note in sorted(study.glob(f"cases/*/{_CALL}")):
        yield note.parent, json.loads(note.read_text(encoding="utf-8"))


def is_same_world(first: Path, other: Path) -> bool:
    return _definition(first) == _definition(other)


def _definition(world: Path) -> dict[Path, bytes]:
    """The files that lamma reads. Plans and notes may lie beside them."""
    files = [file for file in world.glob("*") if file.name.lower() in ("domain.pddl", "problem.pddl", "world.toml")]
    files += world.glob("robots/[!.]*.pddl")
    return {file.relative_to(world): file.read_bytes() for file in files}
