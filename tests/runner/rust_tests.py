"""Collects the Rust tests that `cargo test` ignores. The reason in a test's `#[ignore]` says whether it runs here."""

import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from subprocess_item import SubprocessItem

BUILD = ["cargo", "test", "--workspace", "--profile=long", "--no-run", "--message-format=json-render-diagnostics"]


def json_lines(command: list[str], **options: Any) -> list[dict[str, Any]]:
    return [json.loads(line) for line in subprocess.check_output(command, **options).splitlines()]


def ignored_tests(program: str) -> dict[str, str]:
    """The reason for each. Only the JSON listing has them, which is unstable."""
    listing = [program, "--list", "--format=json", "-Zunstable-options"]
    tests = json_lines(listing, env={**os.environ, "RUSTC_BOOTSTRAP": "1"})
    return {test["name"]: test["ignore_message"] for test in tests if test.get("ignore")}


def marker(test: str, reason: str) -> pytest.MarkDecorator:
    if reason == "long":
        return pytest.mark.needs()
    if reason.startswith("needs "):
        return pytest.mark.needs(*reason.removeprefix("needs ").split(", "))
    if reason.startswith("on demand: "):
        return pytest.mark.skip(reason=reason)
    raise ValueError(f'{test} is ignored as {reason!r}: write "long", "needs …" or "on demand: …"')


class Workspace(pytest.File):
    """A Cargo.toml."""

    def collect(self) -> Iterator[pytest.Item]:
        built = json_lines(BUILD, cwd=self.path.parent)
        programs = [it for it in built if it.get("executable") and it["profile"]["test"]]
        # Cargo's order varies, and all workers must collect the same.
        for program in sorted(programs, key=lambda it: it["executable"]):
            folder = Path(program["manifest_path"]).parent
            for test, reason in ignored_tests(program["executable"]).items():
                item = SubprocessItem.from_parent(
                    self,
                    name=f"{folder.name}::{test}",
                    command=[program["executable"], "--exact", test, "--ignored", "--nocapture"],
                    folder=folder,
                    confirmation=r"^test result: ok\. 1 passed",
                )
                item.add_marker(marker(test, reason))
                yield item
