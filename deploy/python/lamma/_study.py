"""Studies: writes the study file, runs `lamma study`, and reads its tables."""

from __future__ import annotations

import contextlib
import csv
import inspect
import json
import numbers
import os
import re
import tempfile
import warnings
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ._callbacks import Callbacks
from ._command import execute, failure, output
from ._display import inline
from ._fingerprint import Versions
from ._progress import Event, Follower, Progress
from ._run import new_folder
from ._site import PathLike, World, is_scene, is_site, write_world
from ._socket import LammaError
from ._world_copies import copy_world, is_same_world, stored_copies

Method = Mapping[str, Any] | Sequence[str]
# These columns hold text even where it looks like a number.
_TEXT_COLUMNS = ("method", "baseline", "lamma_version", "progress", "why", "task")


@dataclass(frozen=True, repr=False)
class Study:
    """The results of a study. A notebook shows it as the study's report."""

    answer: str
    """The comparison of the methods, in a few sentences."""
    runs: list[dict[str, Any]] = field(hash=False)
    """The rows of runs.csv. An empty cell is `None`."""
    pairs: list[dict[str, Any]] = field(hash=False)
    """The rows of pairs.csv."""
    out: Path
    """The study's folder."""

    def __repr__(self) -> str:
        return f"<Study of {len(self.runs)} runs: {self.answer}>"

    def _repr_html_(self) -> str:
        return inline(self.answer, self.out / "report.html")


def study(
    world: World | Callable[..., World],
    *,
    methods: Mapping[str, Method] | None = None,
    factors: Mapping[str, Any] | None = None,
    seeds: int | Iterable[int] = 10,
    measures: str | Sequence[str] = (),
    out: PathLike | None = None,
    progress: Progress = True,
    options: Sequence[str] = (),
) -> Study:
    """Run every method on every combination of the factors' levels and the seeds, as `lamma study` does.

    `world` is as for `run`, or a function that returns a site or a world's folder. The function receives the seed, and
    by name the factors that are among its parameters. Each method maps options of `lamma run` to their values, such as
    `{"allocator": function}` or `{"recovery": "replan"}`. The first method is the baseline. `measures` are the columns
    to compare, of which the first gives the answer. `options` are further arguments of `lamma study`, such as
    `--pass-env=NAME`.

    A study that was interrupted is resumed by the same call with the same `out`. That is refused if one of the
    functions has changed, or a variable or function that it uses, or a folder that it has returned.
    """
    folder = Path(new_folder("studies") if out is None else out).absolute()
    levels = {name: _levels(value) for name, value in (factors or {}).items()}
    callbacks = Callbacks()
    with tempfile.TemporaryDirectory(prefix="lamma-") as scratch, contextlib.closing(Versions(folder)) as versions:
        tables: dict[str, Mapping[str, Any]] = {
            "task": _task(world, levels, callbacks, versions, Path(scratch), folder),
            "factors": levels,
            "methods": {name: _options(name, method, callbacks, versions) for name, method in (methods or {"lamma": {}}).items()},
        }
        lines = ["version = 1", f"seeds = {_toml(seeds if isinstance(seeds, numbers.Integral) else _levels(seeds))}"]
        if named := _levels(measures):
            lines.append(f"measures = {_toml(named)}")
        for title, table in tables.items():
            lines += [f"[{title}]", *(f"{_toml(key)} = {_toml(value)}" for key, value in table.items())]
        file = Path(scratch, "study.toml")
        file.write_text("\n".join(lines) + "\n", encoding="utf-8")
        follower = Follower(folder / "progress.jsonl", progress, _RunCounter())
        ended = execute(["study", str(file), f"--out={folder}", "--format=json", *options], callbacks, follower)
    printed = output(ended)
    if "answer" not in printed or printed.get("partial"):
        error = failure(ended)
        error.args = (re.sub(rf"{re.escape(str(file))}(: line \d+)?: ", "", str(error)),)
        if "a different study" in str(error) and versions.unknown:
            error.args = (f"{error}. The code or the variables of {', '.join(versions.unknown)} differ from those of the stored runs",)
        raise error
    for text in printed.get("warnings", []):
        warnings.warn(text, stacklevel=2)
    if ended.returncode != 0:
        warnings.warn("some runs were unsafe, disturbed or ended with an error: see `verdict` and `why` in `runs`", stacklevel=2)
    return Study(printed["answer"], _rows(folder / "runs.csv"), _rows(folder / "pairs.csv"), folder)


def _levels(value: Any) -> list[Any]:
    """A single value is a factor's only level."""
    value = value.tolist() if hasattr(value, "tolist") else value
    return list(value) if isinstance(value, Iterable) and not isinstance(value, str) else [value]


def _task(
    world: World | Callable[..., World],
    levels: Mapping[str, list[Any]],
    callbacks: Callbacks,
    versions: Versions,
    scratch: Path,
    out: Path,
) -> dict[str, str]:
    if callable(world):
        return {"generator": _generator(world, levels, callbacks, versions, out)}
    if isinstance(world, Mapping):
        return {"world": str(write_world(world, scratch / "site"))}
    if is_scene(world):
        return {"scene": os.fspath(world)}
    return {"site" if is_site(world) else "world": os.path.abspath(world)}


def _generator(
    make_world: Callable[..., World], levels: Mapping[str, list[Any]], callbacks: Callbacks, versions: Versions, out: Path
) -> str:
    version = versions.of(make_world)
    names = [name for name in list(inspect.signature(make_world).parameters)[1:] if name in levels]

    def arguments(call: list[str]) -> dict[str, Any]:
        return {name: _level(levels[name], label) for name, label in zip(names, call[1:], strict=True)}

    def write(words: list[str]) -> None:
        folder, *call = words
        world = make_world(int(call[0]), **arguments(call))
        if not isinstance(world, Mapping | str | os.PathLike):
            raise TypeError(f"the function must return a site, as a dict or a file's path, or a world's folder, not {world!r}")
        if not isinstance(world, Mapping) and Path(world).is_dir():
            copy_world(Path(world), Path(folder), call, out)
        else:
            write_world(world, folder)

    # lamma itself refuses a study with another function, or without one of its levels.
    for copy, call in () if versions.unknown else stored_copies(out):
        try:
            chosen = arguments(call)
        except ValueError:
            break
        world = make_world(int(call[0]), **chosen)
        if isinstance(world, Mapping) or not is_same_world(Path(world), copy):
            raise LammaError("bad_input", f"the world {world} differs from {copy}, on which the stored runs were made: choose a new `out`")

    # The command runs in the study's folder, so its path is made absolute there.
    return " ".join([callbacks.generator(write, version), '"$PWD"/{folder}', "{seed}", *(f"{{{name}}}" for name in names)])


def _level(levels: list[Any], label: str) -> Any:
    """The level that lamma writes in this way."""
    for level in levels:
        if isinstance(level, list | tuple):
            is_same = " + ".join(map(str, level)) == label
        else:
            is_same = level == label if isinstance(level, str) else level == _cell(label)
        if is_same:
            return level
    raise ValueError(f"the factor has no level {label!r}: use numbers, booleans or strings as its levels")


def _options(name: str, method: Method, callbacks: Callbacks, versions: Versions) -> list[str]:
    if isinstance(method, str) or callable(method):
        raise TypeError(f'the method {name!r} must map options to values, such as {{"allocator": function}}')
    if not isinstance(method, Mapping):
        return list(method)
    words = []
    for key, value in method.items():
        flag = "--" + ("fault" if key == "faults" else key.lstrip("-").replace("_", "-"))
        if key == "allocator" and callable(value):
            words += [flag, callbacks.allocator(value, name, versions.of(value))]
        elif value is True:
            words.append(flag)
        elif value is not None and value is not False:
            words += [f"{flag}={each}" for each in _levels(value)]
    return words


def _toml(value: Any) -> str:
    value = value.tolist() if hasattr(value, "tolist") else value
    if isinstance(value, list | tuple):
        return f"[{', '.join(map(_toml, value))}]"
    if not isinstance(value, str | int | float):
        raise TypeError(f"a study's levels must be numbers, booleans, strings or lists of them, not {value!r}")
    # TOML writes these as JSON does, except that it has no surrogate pairs and forbids DEL.
    return json.dumps(value, ensure_ascii=False).replace("\x7f", "\\u007f")


def _rows(file: Path) -> list[dict[str, Any]]:
    if not file.exists():
        return []
    with file.open(newline="", encoding="utf-8") as lines:
        rows = list(csv.DictReader(lines))
    # lamma puts an apostrophe before text that a spreadsheet would take for a formula.
    return [
        {key: (text.removeprefix("'") or None) if key in _TEXT_COLUMNS else _cell(text) for key, text in row.items()}
        for row in rows
    ]


def _cell(text: str) -> Any:
    if re.fullmatch(r"-?\d+", text):
        return int(text)
    if re.fullmatch(r"-?\d+(\.\d+)?([eE][-+]?\d+)?", text):
        return float(text)
    return {"": None, "true": True, "false": False}.get(text, text.removeprefix("'"))


class _RunCounter:
    """Describes a study's progress from its log."""

    def __init__(self) -> None:
        self.done = 0

    def __call__(self, event: Event) -> str | None:
        key = event.get("result", {}).get("key", "")
        if not key.startswith("run "):
            return "generating the cases"
        self.done += 1
        return f"{self.done} runs done"
