"""Short runs of the scripts that measure or fuzz a standing team. Each makes its own checks, and fails if one does."""

import subprocess
import sys

import pytest
from support import HANG, PACKAGE


def exit_code(*args):
    line = [sys.executable, "-m", *args]
    return subprocess.run(line, cwd=PACKAGE / "tests", timeout=5 * HANG, check=False).returncode


def test_the_benchmark_loses_no_mission_to_kills():
    assert exit_code("benchmark", "--robots=4", "--missions=60", "--kills=5", "--probes=3") == 0


def test_vehicles_that_brake_never_share_a_place():
    assert exit_code("braking", "--only=safety", "--speed=200", "--robots=3", "--kills=3") == 0


@pytest.mark.needs("python:schemathesis")
def test_schemathesis_finds_nothing_against_the_openapi_document():
    assert exit_code("http_fuzz", "--examples=3", "--phases=coverage,fuzzing") == 0
