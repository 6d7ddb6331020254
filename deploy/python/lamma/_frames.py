"""Writes the values of a site that is given as a dict. pandas, polars and NumPy are recognised by their methods, so none is imported."""

from __future__ import annotations

import csv
import decimal
import io
import math
import re
from collections.abc import Mapping
from typing import Any

# The keys whose value is a list, whatever the index of a Series says.
_LISTS = ("lanes", "chargers", "skills", "after", "crew", "needs", "by", "also", "stations", "shift")


def is_frame(value: object) -> bool:
    return hasattr(value, "columns") and hasattr(value, "to_dict")


def as_csv(frame: Any, has_names: bool) -> str:
    """A DataFrame as CSV, so that lamma reads both by the same rules. Without a column for them, the names are its index."""
    header = ["" if re.fullmatch(r"Unnamed: \d+", str(column)) else str(column) for column in frame.columns]
    if hasattr(frame, "iter_rows"):
        rows = list(frame.iter_rows())
    else:
        keys = {heading.strip().lower() for heading in header}
        is_numbered = frame.index.name is None and frame.index.dtype.kind in "iuf"
        if has_names and "name" not in keys and not ("id" in keys and is_numbered):
            header, rows = ["name", *header], list(frame.itertuples(name=None))
        elif not has_names and all(frame.index.names):
            header, rows = [*map(str, frame.index.names), *header], list(frame.reset_index().itertuples(index=False, name=None))
        elif not has_names and set(header) <= set(map(str, frame.index)):
            # A square table of distances.
            header, rows = ["", *header], list(frame.itertuples(name=None))
        else:
            rows = list(frame.itertuples(index=False, name=None))
    output = io.StringIO()
    csv.writer(output).writerows([header, *([_cell(plain(value)) for value in row] for row in rows)])
    return output.getvalue()


def _cell(value: Any) -> str:
    if isinstance(value, dict):
        return ";".join(f"{key}={_cell(item)}" for key, item in value.items() if item is not None)
    if isinstance(value, list):
        return ";".join(map(_cell, value))
    if isinstance(value, float):
        # With three decimals, 1.125 could be read as 1125.
        return re.sub(r"(\.\d{3})$", r"\g<1>0", repr(float(value))).removesuffix(".0")
    return "" if value is None else str(value)


def plain_table(table: Any, is_distances: bool) -> Any:
    """A table that is no DataFrame. A Series is a table here, even if its index counts from 0."""
    rows = table.to_dict() if hasattr(table, "to_dict") else table
    if not is_distances or not isinstance(rows, Mapping):
        return plain(rows)
    return {str(key): _lanes(row) for key, row in rows.items()}


def _lanes(row: Any) -> Any:
    """`None` closes a direction, whereas NaN is an empty cell."""
    cells = row.to_dict() if hasattr(row, "to_dict") else row
    if not isinstance(cells, Mapping):
        return plain(cells)
    return {str(key): plain(length) for key, length in cells.items() if length is None or plain(length) is not None}


def plain(value: Any, is_list: bool = False) -> Any:
    """The value in JSON's types."""
    if hasattr(value, "to_list") and not is_frame(value):
        is_numbered = not hasattr(value, "to_dict") or list(value.index) == list(range(len(value)))
        if is_list or is_numbered:
            return [item for item in plain(value.to_list(), is_list) if item is not None]
    if hasattr(value, "to_dict"):
        value = value.to_dict("index") if is_frame(value) else value.to_dict()
    elif hasattr(value, "tolist"):
        # NumPy turns a duration in nanoseconds into a bare integer.
        is_duration = getattr(getattr(value, "dtype", None), "kind", "") == "m"
        value = (value.astype("timedelta64[us]") if is_duration else value).tolist()
    if isinstance(value, Mapping):
        return {str(key): plain(item, key in _LISTS) for key, item in value.items()}
    if isinstance(value, set | frozenset):
        return sorted(map(plain, value), key=str)
    if isinstance(value, list | tuple):
        return [plain(item, is_list) for item in value]
    if hasattr(value, "total_seconds"):
        # Without its unit, that of a heading would apply.
        seconds = value.total_seconds()
        return None if math.isnan(seconds) else f"{_cell(float(seconds))} s"
    if isinstance(value, decimal.Decimal):
        value = int(value) if value.is_finite() and value == value.to_integral_value() else float(value)
    if isinstance(value, float) and not math.isfinite(value):
        # An empty cell is NaN. lamma refuses an infinite number by name.
        return None if math.isnan(value) else str(value)
    if value is None or type(value).__name__ == "NAType":
        return None
    return value if isinstance(value, str | int | float) else str(value)
