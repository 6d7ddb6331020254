"""Markdown tables: what the measuring scripts print, what is stored, and what the manual shows."""

import json
import re
from dataclasses import dataclass

NUMBER = re.compile(r"-?\d[\d,]*(\.\d+)?")


@dataclass(frozen=True)
class Table:
    head: list[str]
    rows: list[list[str]]

    def __str__(self) -> str:
        columns = range(len(self.head))
        rule = ["--:" if all(is_figure(row[column]) for row in self.rows) else "---" for column in columns]
        return "\n".join([line(self.head), f"|{'|'.join(rule)}|", *map(line, self.rows)])


def line(cells: list[str]) -> str:
    return f"| {' | '.join(cells)} |"


def number(cell: str) -> float | None:
    """The number that a cell begins with."""
    found = NUMBER.match(cell)
    return float(found[0].replace(",", "")) if found else None


def is_figure(cell: str) -> bool:
    return cell in ("", "-") or number(cell) is not None


def cells_of(text: str, most: int = 0) -> list[str]:
    # A remark in the last column may contain a bar.
    cells = text.strip().removeprefix("|").removesuffix("|").split("|", most - 1)
    return [cell.strip().replace("|", "/") for cell in cells]


def tables_in(output: str) -> list[Table]:
    """The tables that a script has printed. The numbers of its JSON lines make one more; a later value counts."""
    tables: list[Table] = []
    figures: dict[str, str] = {}
    lines = output.splitlines()
    is_in_table = False
    for before, text in zip(["", *lines], lines, strict=False):
        if re.fullmatch(r"\|[-:| ]*--[-:| ]*", text) and before.startswith("|"):
            tables.append(Table(cells_of(before), []))
            is_in_table = True
        elif is_in_table and text.startswith("|"):
            width = len(tables[-1].head)
            cells = cells_of(text, width)
            tables[-1].rows.append(cells + [""] * (width - len(cells)))
        else:
            is_in_table = False
            figures |= numbers_of(text)
    if figures:
        tables.append(Table(list(figures), [list(figures.values())]))
    return tables


def numbers_of(text: str) -> dict[str, str]:
    try:
        values = json.loads(text) if text.startswith("{") else {}
    except json.JSONDecodeError:
        return {}
    return {name: str(value) for name, value in values.items() if type(value) in (int, float)}
