"""Loads and stores the results of benchmarks for `run.py`, and copies their tables into the manual and DECISIONS.md."""

import os
import re
from dataclasses import dataclass
from pathlib import Path

from markdown import Table, tables_in

ROOT = Path(__file__).resolve().parents[2]
DATA = Path(os.environ.get("LAMMA_SHARED", ROOT / "../shared/data")).resolve()
RESULTS = Path(__file__).resolve().with_name("results")
PAGES = [ROOT / "docs/benchmarks.md", ROOT / "DECISIONS.md"]
# On a page, the tables of a benchmark stand between these two comments.
PLACE = re.compile(r"(<!-- results: (\S+) -->\n).*?(<!-- end of results -->)", re.DOTALL)
# The pages state this setting once, for all their tables.
USUAL_SETTING = "Measured with a release build on 2 cores (AMD EPYC)."


@dataclass(frozen=True)
class Result:
    # The build and the processor. Times are comparable only where these agree.
    setting: str
    tables: list[Table]

    def __str__(self) -> str:
        return "\n\n".join([*map(str, self.tables), self.setting]) + "\n"

    def on_page(self) -> str:
        setting = [] if self.setting == USUAL_SETTING else [self.setting]
        return "\n\n".join([*(str(without_empty_columns(table)) for table in self.tables), *setting]) + "\n"


def without_empty_columns(table: Table) -> Table:
    """A column has only dashes if it is for another planner that was not installed."""
    kept = [index for index in range(len(table.head)) if any(row[index] != "-" for row in table.rows)]
    return Table([table.head[index] for index in kept], [[row[index] for index in kept] for row in table.rows])


def setting(lamma: str) -> str:
    folder = Path(lamma).parent.name
    build = f"a {folder} build" if folder in ("debug", "release") else "a build of an unknown profile"
    model = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    processor = " ".join(model[1].split()) if model else os.uname().machine
    return f"Measured with {build} on {len(os.sched_getaffinity(0))} cores ({processor})."


def load(name: str) -> Result | None:
    file = RESULTS / f"{name}.md"
    if not file.exists():
        return None
    text = file.read_text()
    return Result(text.splitlines()[-1], tables_in(text))


def with_results(page: str) -> str:
    """A table without a stored result stays as it is."""

    def filled(place: re.Match[str]) -> str:
        result = load(place[2])
        return f"{place[1]}\n{result.on_page()}\n{place[3]}" if result else place[0]

    return PLACE.sub(filled, page)


def store(name: str, result: Result) -> None:
    (RESULTS / f"{name}.md").write_text(str(result))
    for page in PAGES:
        page.write_text(with_results(page.read_text()))
