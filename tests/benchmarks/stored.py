"""Loads and stores the results of benchmarks for `run.py`."""

import os
import re
from dataclasses import dataclass
from pathlib import Path

from markdown import Table, tables_in

ROOT = Path(__file__).resolve().parents[2]
DATA = Path(os.environ.get("LAMMA_SHARED", ROOT / "../shared/data")).resolve()
RESULTS = Path(__file__).resolve().with_name("results")


@dataclass(frozen=True)
class Result:
    # The build and the processor. Times are comparable only where these agree.
    setting: str
    tables: list[Table]

    def __str__(self) -> str:
        return "\n\n".join([*map(str, self.tables), self.setting]) + "\n"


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


def store(name: str, result: Result) -> None:
    (RESULTS / f"{name}.md").write_text(str(result))
