"""Turns what the user passes as a world into something that the `lamma` command reads. Only lamma checks sites."""

from __future__ import annotations

import json
import math
import os
import re
import tempfile
import warnings
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ._command import execute, failure
from ._socket import LammaError

PathLike = str | os.PathLike[str]
World = PathLike | Mapping[str, Any]
_TABLES = ("places", "kinds", "robots", "tools", "work", "jobs")


def is_scene(world: World) -> bool:
    return isinstance(world, str) and bool(re.fullmatch(r"(?i)FloorPlan\d+", world)) and not Path(world).exists()


def is_site(world: World) -> bool:
    return isinstance(world, Mapping) or Path(world).is_file() or Path(world).suffix.lower() in (".toml", ".json")


def write_world(site: World, folder: PathLike) -> Path:
    """Write the PDDL world of a site into a folder, and return the folder.

    `site` is the path of a site file, or a dict with the same content. A dict's tables may be DataFrames that are
    indexed by name. Files in the folder are replaced only if lamma generated them and nobody has edited them.
    """
    with tempfile.TemporaryDirectory(prefix="lamma-") as scratch:
        file = Path(scratch, "site.json") if isinstance(site, Mapping) else Path(site)
        if isinstance(site, Mapping):
            tables = {key: _absolute(value) if key in _TABLES else value for key, value in site.items()}
            file.write_text(json.dumps(_plain(tables), indent=1), encoding="utf-8")
        ended = execute(["new", f"--world={os.fspath(folder)}", f"--site={file}"])
    if ended.returncode != 0:
        error = failure(ended)
        if isinstance(site, Mapping):
            # The lines of the temporary file mean nothing to the caller, and the message names the row.
            message = re.sub(rf"^{re.escape(str(file))}: line \d+: | on line \d+(?! of|\d)", "", str(error))
            raise LammaError(error.code, message)
        raise error
    for line in ended.stdout.splitlines():
        if line.startswith("note: "):
            warnings.warn(line.removeprefix("note: "), stacklevel=2)
    return Path(folder)


def _absolute(table: object) -> object:
    """A dict names its CSV files from the working directory."""
    return os.path.abspath(table) if isinstance(table, str | os.PathLike) else table


def _plain(value: Any) -> Any:
    """The value in JSON's types. pandas and NumPy are recognised by their methods, so neither is imported."""
    if hasattr(value, "columns") and hasattr(value, "to_dict"):
        value = (value.set_index("name") if "name" in value.columns else value).to_dict("index")
    elif hasattr(value, "to_dict"):
        value = value.to_dict()
    elif hasattr(value, "tolist"):
        value = value.tolist()
    if isinstance(value, Mapping):
        return {str(key): _plain(item) for key, item in value.items()}
    if isinstance(value, set | frozenset):
        return sorted(map(_plain, value), key=str)
    if isinstance(value, list | tuple):
        return [_plain(item) for item in value]
    if isinstance(value, float) and not math.isfinite(value):
        # An empty cell is NaN. lamma refuses an infinite number by name.
        return None if math.isnan(value) else str(value)
    if value is None or type(value).__name__ == "NAType":
        return None
    return value if isinstance(value, str | int | float) else str(value)
