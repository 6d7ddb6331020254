"""Tells versions of a function apart, so that a study does not mix their results."""

from __future__ import annotations

import contextlib
import dis
import hashlib
import inspect
import itertools
import os
import sys
import sysconfig
import warnings
from collections.abc import Callable, Iterator
from pathlib import Path
from types import BuiltinFunctionType, CodeType, FunctionType, MethodType, ModuleType
from typing import Any

_LIBRARIES = (sysconfig.get_path("stdlib") + os.sep, os.path.dirname(__file__) + os.sep)
_PLAIN = (type(None), bool, int, float, complex, str, bytes)
# The members of a set are sorted by so many of their parts.
_SORTING_PARTS = 200
# What a function's fingerprint has become by the calls of a study, such as those that fill a cache, and what it was before.
_BEFORE_CALLS: dict[str, str] = {}


class Versions:
    """The versions of the functions that one call of `study` uses."""

    def __init__(self, folder: Path) -> None:
        file = folder / "study.toml"
        self._stored = file.read_text(encoding="utf-8", errors="replace") if file.is_file() else ""
        self._used: list[tuple[Callable[..., object], str]] = []
        self.unknown: list[str] = []
        """The names of the functions whose versions the folder's study lacks."""

    def of(self, function: Callable[..., object]) -> str:
        now = fingerprint(function)
        candidates = [now, _BEFORE_CALLS.get(now, now), _stored_by_0_1_9(function)]
        # A function that ran in another study must still be found when a new process resumes this one.
        version = next((it for it in candidates if it in self._stored), candidates[1])
        name = getattr(function, "__name__", type(function).__name__)
        if version not in self._stored:
            self.unknown.append(name)
        elif version == candidates[2]:
            text = f"this study has no record of the variables of `{name}`: choose a new `out` if they have changed"
            warnings.warn(text, stacklevel=2)
        self._used.append((function, now))
        return version

    def close(self) -> None:
        for function, before in self._used:
            if (after := fingerprint(function)) != before:
                _BEFORE_CALLS[after] = _BEFORE_CALLS.get(before, before)


def fingerprint(function: Callable[..., object]) -> str:
    """A hash of the code, and of all that the function reaches through its variables. It is the same in every process."""
    digest = hashlib.sha256()
    for part in _parts(function, is_sorting=False):
        digest.update(b"%d:" % len(part) + part)
    return digest.hexdigest()[:12]


def _stored_by_0_1_9(function: Callable[..., object]) -> str:
    try:
        code = inspect.getsource(function)
    except (OSError, TypeError):
        compiled = getattr(function, "__code__", None)
        code = compiled.co_code.hex() if compiled else type(function).__qualname__
    return hashlib.sha256(code.encode()).hexdigest()[:8]


def _parts(root: object, is_sorting: bool) -> Iterator[bytes]:
    """Describes a value. It uses no recursion, since a graph of objects may be deep."""
    waiting = [root]
    # The objects are kept, so that no id is used twice.
    seen: dict[int, tuple[int, object]] = {}
    while waiting:
        value = waiting.pop()
        if type(value) in _PLAIN:
            yield b"b" + value if isinstance(value, bytes) else ascii(value).encode()
        elif id(value) in seen:
            yield b"@%d" % seen[id(value)][0]
        else:
            # Whether equal constants are one object depends on how they were compiled.
            if not isinstance(value, tuple | frozenset | CodeType):
                seen[id(value)] = len(seen), value
            if isinstance(value, set | frozenset):
                members = [] if is_sorting else sorted(value, key=_sorting_key)
            else:
                members = _members(value)
            yield f"{type(value).__qualname__}[{len(members)}]".encode()
            waiting += reversed(members)


def _sorting_key(value: object) -> list[bytes]:
    return list(itertools.islice(_parts(value, is_sorting=True), _SORTING_PARTS))


def _members(value: Any) -> list[object]:
    if type(value) in (list, tuple):
        return list(value)
    if type(value) is dict:
        return list(value.items())
    if isinstance(value, CodeType):
        return [value.co_code, value.co_consts, value.co_names, value.co_varnames]
    if isinstance(value, ModuleType):
        return [value.__name__]
    if isinstance(value, FunctionType):
        return _of_function(value)
    if isinstance(value, type):
        return _of_class(value)
    if isinstance(value, MethodType | BuiltinFunctionType):
        return _of_method(value)
    if isinstance(value, staticmethod | classmethod):
        return [value.__func__]
    if isinstance(value, property):
        return [value.fget]
    return _of_object(value)


def _of_function(function: FunctionType) -> list[object]:
    variables, attributes = _names(function.__code__)
    used: list[object] = []
    for cell in function.__closure__ or ():
        # A cell is empty until its variable is assigned.
        with contextlib.suppress(ValueError):
            used.append(cell.cell_contents)
    if not _is_library(function.__code__.co_filename):
        used += [function.__globals__[name] for name in sorted(variables) if name in function.__globals__]
    # Of the user's own modules, the attributes count that the code names. The list grows during the loop.
    modules = set()
    for value in used:
        if isinstance(value, ModuleType) and value not in modules and not _is_library_module(value):
            modules.add(value)
            used += [vars(value)[name] for name in sorted(attributes) if name in vars(value)]
    return [function.__code__, function.__defaults__, function.__kwdefaults__, dict(vars(function)), *used]


def _names(code: CodeType) -> tuple[set[str], set[str]]:
    """The global variables that the code reads, and all its names. Both include those of its lambdas and comprehensions."""
    variables = {it.argval for it in dis.get_instructions(code) if it.opname in ("LOAD_GLOBAL", "LOAD_NAME")}
    names = set(code.co_names)
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            inner = _names(constant)
            variables |= inner[0]
            names |= inner[1]
    return variables, names


def _of_class(kind: type) -> list[object]:
    if _is_library_module(sys.modules.get(kind.__module__)):
        return [kind.__module__, kind.__qualname__]
    # Python adds special attributes of its own, some of them only when the class is first used.
    own = [(name, value) for name, value in vars(kind).items() if not name.startswith("__") or isinstance(value, FunctionType)]
    return [kind.__qualname__, kind.__bases__, *own]


def _of_method(method: Any) -> list[object]:
    owner, name = method.__self__, getattr(method, "__qualname__", "")
    # Such as `random.choice`, which belongs to a generator that each process seeds anew.
    home = sys.modules.get(type(owner).__module__)
    if getattr(home, name.rpartition(".")[2], None) is method:
        return [name]
    return [getattr(method, "__func__", name), owner]


def _of_object(value: Any) -> list[object]:
    """What pickle would store, which covers partials, arrays and tables too."""
    try:
        reduced = value.__reduce_ex__(4)
        if isinstance(reduced, str):
            return [reduced, getattr(value, "__wrapped__", None)]
        return [type(value), *(list(part) if isinstance(part, Iterator) else part for part in reduced)]
    except Exception:  # noqa: BLE001
        # A lock, an open file or a connection holds nothing of a method.
        return [type(value)]


def _is_library(file: str) -> bool:
    return file.startswith((*_LIBRARIES, "<frozen")) or not {"site-packages", "dist-packages"}.isdisjoint(Path(file).parts)


def _is_library_module(module: ModuleType | None) -> bool:
    if module is None:
        return False
    file = getattr(module, "__file__", None)
    return _is_library(file) if file else module.__name__.partition(".")[0] in sys.stdlib_module_names
