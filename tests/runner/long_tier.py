"""The pytest plugin behind `tests/long`. A test whose prerequisite is missing is listed as skipped, and fails in CI."""

import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from prerequisites import DATA, IN_NAMESPACES, ROOT, is_present
from rust_tests import Workspace
from subprocess_item import SubprocessItem

# What a module needs even to be imported.
IMPORTS = {
    "test_cases": ["vehicles"],
    "test_executor": ["python:numpy"],
    "test_mcp": ["python:mcp"],
    "test_pyrobosim": ["python:pyrobosim"],
    "test_ros2": ["python:rclpy"],
    "test_study_files": ["python:matplotlib", "python:pandas", "python:scipy"],
}


class UnimportableModule(pytest.File):
    """Stands for a module whose imports are missing, so that each of its tests is still listed."""

    def collect(self) -> Iterator[pytest.Item]:
        self.add_marker(pytest.mark.needs(*IMPORTS[self.path.stem]))
        for name in re.findall(r"def (test_\w+)", self.path.read_text()):
            yield pytest.Function.from_parent(self, name=name, callobj=lambda: pytest.fail("it was not imported"))


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "needs(*names): prerequisites, as in tests/runner/prerequisites.py")
    target = ROOT / os.environ.get("CARGO_TARGET_DIR", "target")
    os.environ.update(
        LAMMA=os.path.abspath(os.environ.get("LAMMA", target / "long/lamma")),
        # The `python3` that tests start must be the one whose packages are checked.
        PATH=f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
        PYTHONPATH=str(ROOT / "deploy/python"),
        ROS_AUTOMATIC_DISCOVERY_RANGE="LOCALHOST",
    )


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> pytest.Collector | None:
    is_workspace = file_path == parent.config.rootpath / "Cargo.toml"
    return Workspace.from_parent(parent, path=file_path) if is_workspace else None


def pytest_pycollect_makemodule(module_path: Path, parent: pytest.Collector) -> pytest.Collector | None:
    if all(map(is_present, IMPORTS.get(module_path.stem, []))):
        return None
    return UnimportableModule.from_parent(parent, path=module_path)


def in_namespaces_if_marked(item: pytest.Item) -> pytest.Item:
    if not isinstance(item, pytest.Function) or not any(hasattr(it, "is_isolated") for it in (item.cls, item.obj)):
        return item
    assert item.parent
    name = f"{item.path.stem}.{item.parent.name}.{item.name}"
    command = [*IN_NAMESPACES, "env", "LAMMA_ISOLATED=1", sys.executable, "-m", "unittest", name]
    isolated = SubprocessItem.from_parent(
        item.parent, name=item.name, command=command, folder=item.path.parent, confirmation="^OK$"
    )
    isolated.add_marker(pytest.mark.needs("namespaces"))
    return isolated


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items[:] = map(in_namespaces_if_marked, items)


def pytest_runtest_setup(item: pytest.Item) -> None:
    missing = [name for mark in item.iter_markers("needs") for name in mark.args if not is_present(name)]
    if not missing:
        return
    reason = f"needs {', '.join(missing)}"
    if "CI" in os.environ and missing != [DATA]:
        pytest.fail(f"{reason}, which .ci/install should have installed", pytrace=False)
    pytest.skip(reason)
