"""The command that measures the manual's figures."""

import re
import time

import manual
import tomllib
from stored import ROOT


def test_it_has_each_benchmark_and_suite_of_the_page():
    page = (ROOT / "docs/benchmarks.md").read_text()
    commands = " ".join(str(word) for part in manual.parts("lamma").values() for command in part for word in command)
    named = re.findall(r"`(run\.py [\w-]+|lamma fault suite \d+)", page)
    assert named and [name for name in named if f"{name} " not in commands] == []


def test_the_study_differs_from_the_shipped_one_only_in_its_faults(tmp_path):
    manual.write_inputs(tmp_path / "inputs")
    shipped = tomllib.loads((ROOT / "deploy/studies/transports.toml").read_text())
    shipped["factors"]["faults"] = ["none"]
    assert tomllib.loads((tmp_path / "inputs/transports.toml").read_text()) == shipped


def test_a_part_that_fails_or_runs_out_of_time_is_not_measured(tmp_path):
    def measure(*commands, seconds=600):
        return manual.measure(commands, tmp_path / "log", time.monotonic() + seconds)

    assert measure(["echo", "a figure"]) == manual.MEASURED
    assert (tmp_path / "log").read_text() == "$ echo 'a figure'\na figure\n"
    assert measure(["false"], ["true"]) == "exit code 1"
    assert measure(["./missing"]).startswith("cannot start")
    assert measure(["sleep", "600"], seconds=0.2) == "out of time"
