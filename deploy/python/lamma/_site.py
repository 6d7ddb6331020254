"""Turns what the user passes as a world into something that the `lamma` command reads. Only lamma checks sites."""

from __future__ import annotations

import json
import os
import re
import tempfile
import warnings
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ._command import execute, failure
from ._frames import as_csv, is_frame, plain, plain_table
from ._socket import LammaError

PathLike = str | os.PathLike[str]
World = PathLike | Mapping[str, Any]
_TABLES = ("places", "kinds", "robots", "tools", "work", "jobs", "distances")


def is_scene(world: World) -> bool:
    return isinstance(world, str) and bool(re.fullmatch(r"(?i)FloorPlan\d+", world)) and not Path(world).exists()


def is_site(world: World) -> bool:
    return isinstance(world, Mapping) or Path(world).is_file() or Path(world).suffix.lower() in (".toml", ".json")


def write_world(site: World, folder: PathLike) -> Path:
    """Write the PDDL world of a site into a folder, and return the folder.

    `site` is the path of a site file, or a dict with the same content. A dict's tables may be DataFrames, and its lists may be
    Series. Files in the folder are replaced only if lamma generated them and nobody has edited them.
    """
    with tempfile.TemporaryDirectory(prefix="lamma-") as scratch:
        file = Path(scratch, "site.json") if isinstance(site, Mapping) else Path(site)
        if isinstance(site, Mapping):
            _write_site(site, file)
        ended = execute(["new", f"--world={os.fspath(folder)}", f"--site={file}"])
    if ended.returncode != 0:
        error = failure(ended)
        if isinstance(site, Mapping):
            raise LammaError(error.code, _without_files(str(error), scratch))
        raise error
    if isinstance(site, Mapping):
        # The world would remember a temporary file.
        Path(folder, "generated-from.toml").unlink(missing_ok=True)
    for line in ended.stdout.splitlines():
        if line.startswith("note: "):
            warnings.warn(line.removeprefix("note: "), stacklevel=2)
    return Path(folder)


def _write_site(site: Mapping[str, Any], file: Path) -> None:
    """Write a dict as a site file, with its DataFrames as CSV files beside it."""
    content = dict(site)
    for key, table in site.items():
        if key in _TABLES and is_frame(table):
            # The byte-order mark overrules the site's `encoding`.
            file.with_name(f"{key}.csv").write_bytes(as_csv(table, has_names=key != "distances").encode("utf-8-sig"))
            content[key] = f"{key}.csv"
        elif key in _TABLES and isinstance(table, str | os.PathLike):
            # A dict names its CSV files from the working directory.
            content[key] = os.path.abspath(table)
        elif key in _TABLES:
            content[key] = plain_table(table, is_distances=key == "distances")
    file.write_text(json.dumps(plain(content), indent=1), encoding="utf-8")


def _without_files(message: str, folder: str) -> str:
    """The lines of the temporary files mean nothing to the caller, and a message names its row if that has a name."""
    file = re.escape(folder + os.sep) + r"(\w+)\.(?:json|csv)"
    message = re.sub(rf" on line \d+(?: of {file}|(?! of|\d))", "", message)
    located = re.match(rf"{file}: line (\d+): (\w+ `)?", message)
    if not located:
        return re.sub(rf"^{file}: ", "", message)
    table, line, named = located.groups()
    row = "" if named or table == "site" else f"{table}, row {int(line) - 1}: " if line != "1" else f"{table}: "
    return row + (named or "") + message[located.end() :]
