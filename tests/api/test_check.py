"""The API check, on a workspace of one small crate and one Python package."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

RUST = "pub struct Robot;\npub enum State { Idle }\npub fn plan() {}\n"
PYTHON = "__all__ = ['Team']\nclass Team:\n    def submit(self, goal): ...\n"


class Check(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        for name in ("src", "released", "deploy/python/lamma"):
            (self.root / name).mkdir(parents=True)
        (self.root / "Cargo.toml").write_text('[package]\nname = "demo"\nedition = "2024"\n[workspace]\n')
        self.assertEqual(self.check(RUST, PYTHON, "--release=first"), (0, []))

    def check(self, rust: str, python: str, *options: str) -> tuple[int, list[str]]:
        (self.root / "src/lib.rs").write_text(rust)
        (self.root / "deploy/python/lamma/__init__.py").write_text(python)
        script = Path(__file__).with_name("check.py")
        command = [sys.executable, str(script), f"--root={self.root}", f"--lists={self.root}", *options]
        env = {**os.environ, "CARGO_TARGET_DIR": str(self.root / "target")}
        done = subprocess.run(command, check=False, stdout=subprocess.PIPE, text=True, env=env)
        return done.returncode, [line for line in done.stdout.splitlines() if line.startswith("no")]

    def test_a_removed_or_changed_item_fails_even_if_accepted(self) -> None:
        rust = RUST.replace("pub fn plan() {}", "").replace("Idle", "Idle, Busy")
        broken = [
            "no longer holds: demo::State has exactly the variants ['Idle']",
            "no longer holds: demo::plan fn<>() -> ",
            "no longer holds: python lamma.Team.submit requires exactly ['self', 'goal']",
        ]
        self.assertEqual(self.check(rust, PYTHON.replace("goal", "goal, id"), "--accept"), (1, broken))

    def test_an_addition_fails_until_it_is_listed(self) -> None:
        rust, python = RUST + "pub fn bid() {}", PYTHON.replace("goal", "goal, *, id=None")
        unlisted = ["not listed: demo::bid fn<>() -> ", "not listed: python lamma.Team.submit takes id by name"]
        self.assertEqual(self.check(rust, python), (1, unlisted))
        self.assertEqual(self.check(rust, python, "--accept"), (0, []))
        self.assertEqual(self.check(RUST, PYTHON)[0], 1, "the list is out of date")

    def test_a_new_type_must_be_able_to_grow_even_if_accepted(self) -> None:
        fixed = "pub enum Mode { Fast }\npub struct Bid { pub cost: u32 }\npub struct Cost(pub u32);\n"
        refused = [f"not #[non_exhaustive]: demo::{name}" for name in ("Bid", "Cost", "Mode")]
        self.assertEqual(self.check(RUST + fixed, PYTHON, "--accept"), (1, refused))
        open_ended = "".join(f"#[non_exhaustive] {line}\n" for line in fixed.splitlines())
        exempt = "pub struct Marker;\npub struct Job { pub id: u32, _cost: u32 }\npub mod again { pub use crate::State; }\n"
        self.assertEqual(self.check(RUST + open_ended + exempt, PYTHON, "--accept"), (0, []))

    def test_internal_items_are_no_interface_and_released_ones_may_be_hidden(self) -> None:
        rust = RUST.replace("pub fn", "#[doc(hidden)] pub fn")
        rust += "#[doc(hidden)] pub mod internal { pub struct Bid; }\n"
        rust += "impl Robot { #[doc(hidden)] pub fn bid() {} }\n"
        rust += "#[doc(hidden)] impl From<internal::Bid> for Robot { fn from(_: internal::Bid) -> Self { Robot } }"
        self.assertEqual(self.check(rust, PYTHON), (0, []))


if __name__ == "__main__":
    unittest.main()
