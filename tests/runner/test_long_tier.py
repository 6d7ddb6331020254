"""The plugin, on a crate and modules whose tests pass, fail and lack things."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from rust_tests import marker

FILES = {
    "Cargo.toml": '[package]\nname = "a"\nedition = "2021"\n[lib]\npath = "lib.rs"\n[profile.long]\ninherits = "dev"',
    "lib.rs": """
        #[test] fn quick() { panic!() }
        #[test] #[ignore = "long"] fn right() {}
        #[test] #[ignore = "needs Python"] fn wrong() { panic!() }
        #[test] #[ignore = "long"] fn leaves_early() { std::process::exit(0) }
        #[test] #[ignore = "needs Python, python:absent"] fn lacks_a_module() {}
        #[test] #[ignore = "needs third-party data"] fn lacks_data() {}
        #[test] #[ignore = "on demand: a measurement"] fn measures() { panic!() }
    """,
    "conftest.py": "import long_tier\nlong_tier.IMPORTS['test_module'] = ['python:absent']",
    "test_module.py": "import absent\ndef test_one(): pass\ndef test_two(): pass",
}


@pytest.mark.parametrize(("settings", "if_missing"), [({}, "SKIPPED"), ({"CI": "true"}, "ERROR")])
def test_only_a_test_that_has_run_passes(tmp_path, settings, if_missing):
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)
    env = {key: value for key, value in os.environ.items() if key not in ("CI", "CARGO_TARGET_DIR")}
    env |= {"PYTHONPATH": str(Path(__file__).parent), "LAMMA_SHARED": str(tmp_path / "absent"), **settings}
    command = [sys.executable, "-m", "pytest", "-p", "long_tier", "-v", "--tb=no", "-rN"]
    done = subprocess.run(command, cwd=tmp_path, env=env, capture_output=True, text=True, check=False)
    outcomes = dict(line.rsplit("::")[-1].split()[:2] for line in done.stdout.splitlines() if "::" in line)
    assert outcomes == {
        "right": "PASSED",
        "wrong": "FAILED",
        "leaves_early": "FAILED",
        "lacks_data": "SKIPPED",
        "measures": "SKIPPED",
        "lacks_a_module": if_missing,
        "test_one": if_missing,
        "test_two": if_missing,
    }, done


def test_a_test_cannot_be_ignored_without_saying_when_it_runs():
    with pytest.raises(ValueError, match="slow"):
        marker("a_test", "slow")
