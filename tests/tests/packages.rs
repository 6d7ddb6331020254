//! Every crate can be packed and installed by itself: what it includes lies inside it, and what it needs of its
//! neighbours has a version.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use std::collections::BTreeSet;
use std::fs;
use std::path::{Component, Path, PathBuf};

use serde_json::Value;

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
    "coordinator/planning",
    "coordinator/rolling",
    "coordinator/machine",
    "coordinator/standing",
    "coordinator/lm",
    "coordinator/chat",
    "coordinator/network",
    "shared/structure",
    "shared/schedule",
    "shared/traffic",
    "domains",
    "tests/testbed",
    "deploy/team",
    "deploy/measures",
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

/// Whether a source file's documentation has a block of code that rustdoc would test.
fn has_example(text: &str) -> bool {
    let docs = text.lines().map(str::trim).filter_map(|it| it.strip_prefix("///").or(it.strip_prefix("//!")));
    let fences = docs.filter_map(|line| line.trim().strip_prefix("```"));
    fences.step_by(2).any(|language| !["text", "json", "toml", "sh", "pddl"].contains(&language))
}

/// Rustdoc takes over a second for each crate, so those without examples have `doctest = false`.
#[test]
fn no_example_is_left_untested() {
    assert!(has_example("/// ```\n/// run();\n/// ```") && !has_example("//! ```text\n//! a\n//! ```"));
    let workspace = fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let members = workspace.lines().filter_map(|line| line.split("{ path = \"").nth(1)?.split('"').next());
    for member in members.map(|member| root().join(member)) {
        if !fs::read_to_string(member.join("Cargo.toml")).unwrap().contains("doctest = false") {
            continue;
        }
        let mut files = Vec::new();
        sources(&member.join("src"), &mut files);
        files.retain(|file| has_example(&fs::read_to_string(file).unwrap()));
        assert!(files.is_empty(), "remove `doctest = false` from the crate of {files:?}");
    }
}

/// The outside libraries that a cargo command compiles, each with its features and those of its own dependencies.
fn compiled_libraries(command: &[&str]) -> BTreeSet<String> {
    let mut cargo = std::process::Command::new(env!("CARGO"));
    // `cargo tree` does not tell a library for macros from the same one for the program.
    cargo.args(command).args(["--offline", "--unit-graph", "-Zunstable-options"]).env("RUSTC_BOOTSTRAP", "1");
    let output = cargo.current_dir(root()).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    let graph: Value = serde_json::from_slice(&output.stdout).unwrap();
    let units = graph["units"].as_array().unwrap();
    let name = |unit: &Value| format!("{} {}", unit["pkg_id"], unit["features"]);
    let describe = |unit: &Value| {
        let indices = unit["dependencies"].as_array().unwrap().iter().map(|it| it["index"].as_u64().unwrap());
        format!(
            "{} with {:?}",
            name(unit),
            BTreeSet::from_iter(indices.map(|index| name(&units[index as usize])))
        )
    };
    units.iter().filter(|unit| !unit["pkg_id"].as_str().unwrap().starts_with("path+")).map(describe).collect()
}

/// Otherwise the README's test command compiles again what its first command has compiled.
#[test]
fn the_tests_turn_on_no_feature_that_the_command_lacks() {
    let command = compiled_libraries(&["build", "--no-default-features", "--bin", "lamma"]);
    let tests =
        compiled_libraries(&["test", "--workspace", "--no-default-features", "-F", "extras", "--test", "*"]);
    assert!(command.len() > 100, "{command:?}");
    let twice = Vec::from_iter(command.difference(&tests));
    assert!(twice.is_empty(), "add the tests' features to tests/workspace-hack/Cargo.toml: {twice:#?}");
}
