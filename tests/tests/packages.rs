//! Every crate can be packed and installed by itself: what it includes lies inside it, and what it needs of its
//! neighbours has a version.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use std::fs;
use std::path::{Component, Path, PathBuf};

const CRATES: &[&str] = &[
    "shared/pddl",
    "shared/planner",
    "shared/protocol",
    "shared/bus",
    "shared/plot",
    "shared/world",
    "shared/bidding",
    "agents/robot",
    "agents/simulator",
    "coordinator",
    "coordinator/lm",
    "coordinator/network",
    "shared/structure",
    "shared/schedule",
    "shared/traffic",
    "domains",
    "tests/testbed",
    "deploy/team",
    "deploy/experiments",
    "deploy/report",
    "deploy/lamma",
];

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the crate lies in the workspace")
}

/// The path without its `..`.
fn straight(path: &Path) -> PathBuf {
    path.components().fold(PathBuf::new(), |mut straight, part| {
        match part {
            Component::ParentDir => drop(straight.pop()),
            part => straight.push(part),
        }
        straight
    })
}

fn sources(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            sources(&path, found);
        } else if path.extension().is_some_and(|e| e == "rs") {
            found.push(path);
        }
    }
}

#[test]
fn a_crate_includes_only_what_lies_in_it() {
    for member in CRATES.iter().map(|member| root().join(member)) {
        let mut files = Vec::new();
        sources(&member.join("src"), &mut files);
        for file in files {
            let text = fs::read_to_string(&file).unwrap();
            // The path may be put together: what matters is how far up it begins.
            for include in text.split("include_").skip(1) {
                let Some(path) = include.split('"').nth(1).filter(|path| path.contains('/')) else {
                    continue;
                };
                let included = straight(&file.parent().unwrap().join(path));
                assert!(included.starts_with(&member), "{} includes {path}", file.display());
            }
        }
    }
}

#[test]
fn a_neighbour_is_needed_in_the_version_that_it_has() {
    let manifest = fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let version = manifest.lines().find_map(|line| line.strip_prefix("version = ")).unwrap();
    let neighbours: Vec<&str> = manifest.lines().filter(|line| line.contains("{ path = ")).collect();
    assert!(neighbours.len() >= CRATES.len() - 1, "{neighbours:?}");
    for line in neighbours {
        assert!(line.contains(&format!("version = {version}")), "{line}: `cargo package` needs {version}");
    }
}

/// Otherwise the README's test command compiles again what its first command has compiled.
#[test]
fn the_tests_turn_on_no_feature_that_the_command_lacks() {
    let features = |args: &[&str]| -> std::collections::BTreeSet<String> {
        let output = std::process::Command::new(env!("CARGO"))
            .args(["tree", "--offline", "--prefix", "none", "--format", "{p} {f}"])
            .args(args)
            .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
            .output()
            .expect("cargo runs");
        String::from_utf8_lossy(&output.stdout).lines().map(|line| line.replace(" (*)", "")).collect()
    };
    let (command, tests) = (features(&["--edges", "normal,build"]), features(&["--workspace"]));
    assert!(command.len() > 100, "{command:?}");
    assert_eq!(Vec::from_iter(command.difference(&tests)), [""; 0]);
}
