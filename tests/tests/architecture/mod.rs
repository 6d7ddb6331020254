//! Holds the code to the walls that ARCHITECTURE.md draws: who may depend on whom, and what may be named
//! where. An invariant that says what is absent needs a test, or it is a wish.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

mod imports;
mod listings;
mod releases;
mod signatures;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// What each crate may depend on, within the workspace.
const ALLOWED: &[(&str, &[&str])] = &[
    ("lamma-pddl", &[]),
    ("lamma-planner", &["lamma-pddl"]),
    ("lamma-protocol", &[]),
    ("lamma-bus", &["lamma-protocol"]),
    ("lamma-domains", &["lamma-pddl"]),
    ("lamma-network", &[]),
    ("lamma-roles", &["lamma-pddl"]),
    ("lamma-chat", &[]),
    (
        "lamma-lm",
        &["lamma-chat", "lamma-pddl", "lamma-domains", "lamma-network", "lamma-roles", "lamma-schedule"],
    ),
    ("lamma-world", &["lamma-pddl"]),
    ("lamma-layout", &["lamma-world"]),
    ("lamma-site", &["lamma-pddl", "lamma-protocol", "lamma-world"]),
    ("lamma-checks", &["lamma-pddl", "lamma-planner", "lamma-roles", "lamma-structure", "lamma-world"]),
    ("lamma-vda5050", &[]),
    (
        "lamma-bidding",
        &["lamma-pddl", "lamma-planner", "lamma-protocol", "lamma-structure", "lamma-timeline"],
    ),
    ("lamma-roadmap", &[]),
    ("lamma-structure", &["lamma-pddl", "lamma-planner", "lamma-roadmap", "lamma-roles", "lamma-schedule"]),
    ("lamma-schedule", &["lamma-roadmap"]),
    ("lamma-timeline", &["lamma-pddl", "lamma-roadmap"]),
    ("lamma-traffic", &["lamma-roadmap"]),
    ("lamma-dispatch", &["lamma-roadmap"]),
    ("lamma-robot", &["lamma-pddl", "lamma-bidding", "lamma-protocol"]),
    (
        "lamma-simulator",
        &["lamma-pddl", "lamma-planner", "lamma-protocol", "lamma-roles", "lamma-structure", "lamma-world"],
    ),
    (
        "lamma-planning",
        &[
            "lamma-pddl",
            "lamma-planner",
            "lamma-protocol",
            "lamma-roadmap",
            "lamma-roles",
            "lamma-bidding",
            "lamma-structure",
            "lamma-schedule",
            "lamma-timeline",
            "lamma-traffic",
            "lamma-lm",
            "lamma-world",
        ],
    ),
    (
        "lamma-rolling",
        &[
            "lamma-planning",
            "lamma-pddl",
            "lamma-planner",
            "lamma-protocol",
            "lamma-bidding",
            "lamma-structure",
            "lamma-dispatch",
        ],
    ),
    (
        "lamma-machine",
        &[
            "lamma-planning",
            "lamma-rolling",
            "lamma-pddl",
            "lamma-planner",
            "lamma-protocol",
            "lamma-bidding",
            "lamma-structure",
            "lamma-lm",
            "lamma-domains",
        ],
    ),
    (
        "lamma-standing",
        &[
            "lamma-planning",
            "lamma-rolling",
            "lamma-machine",
            "lamma-pddl",
            "lamma-planner",
            "lamma-protocol",
            "lamma-bidding",
            "lamma-roles",
            "lamma-structure",
            "lamma-lm",
        ],
    ),
];

/// Crates whose code must behave the same in every process: no clock, thread, hash order or I/O.
const MACHINES: &[&str] = &[
    "agents/robot/src",
    "agents/simulator/src",
    "coordinator/planning/src",
    "coordinator/rolling/src",
    "coordinator/machine/src",
    "coordinator/standing/src",
    "shared/protocol/src",
    "shared/bidding/src",
    "shared/roadmap/src",
    "shared/roles/src",
    "shared/structure/src",
    "shared/schedule/src",
    "shared/dispatch/src",
    "shared/timeline/src",
    "shared/traffic/src",
    "deploy/vda5050/src/machine",
];

/// The only names at the top.
const TOP: &[&str] = &["agents", "coordinator", "shared", "domains", "tests", "deploy"];

/// Parts of a machine's crate that run as jobs, beside the machine. Only they may watch a search's time limit.
const JOBS: &[&str] = &[
    "coordinator/planning/src/allocators/",
    "coordinator/planning/src/auction/",
    "coordinator/planning/src/bidding/",
    "coordinator/planning/src/central/",
    "coordinator/planning/src/improvers/",
    "coordinator/planning/src/operations/",
    "coordinator/planning/src/optimise/",
    "coordinator/planning/src/pipeline/",
    "coordinator/planning/src/plan/time_limit.rs",
    "shared/bidding/src/rebid.rs",
];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the crate lies in the workspace").to_path_buf()
}

fn sources(below: &str) -> Vec<(String, String)> {
    let mut found = Vec::new();
    let mut open = vec![root().join(below)];
    while let Some(folder) = open.pop() {
        for entry in fs::read_dir(&folder).unwrap_or_else(|e| panic!("{}: {e}", folder.display())) {
            let path = entry.unwrap().path();
            if path.is_dir() {
                if !path.ends_with("target") {
                    open.push(path);
                }
            } else if path.extension().is_some_and(|e| e == "rs") {
                let name = path.strip_prefix(root()).unwrap().display().to_string();
                found.push((name, fs::read_to_string(&path).unwrap()));
            }
        }
    }
    found.sort();
    found
}

/// The code without its comments and without each item that is only for tests.
fn code(text: &str) -> String {
    let indentation = |line: &str| line.len() - line.trim_start().len();
    let mut lines = text.lines().map(|line| line.split("//").next().unwrap_or_default().trim_end());
    let mut product = Vec::new();
    while let Some(line) = lines.next() {
        if line.trim_start() == "#[cfg(test)]" {
            // rustfmt ends an item at the indentation at which it began.
            lines.find(|next| indentation(next) == indentation(line) && next.ends_with([';', '}', ',']));
        } else {
            product.push(line);
        }
    }
    product.join("\n")
}

#[test]
fn code_after_an_item_for_tests_is_checked() {
    let text = [
        "#[cfg(test)]",
        "mod tests;",
        "impl A {",
        "    #[cfg(test)]",
        "    fn probe() {",
        "        hidden();",
        "    }",
        "    fn solve() {} // hidden",
        "}",
    ];
    assert_eq!(code(&text.join("\n")), "impl A {\n    fn solve() {}\n}");
}

fn metadata() -> serde_json::Value {
    let output = Command::new(env!("CARGO"))
        .args(["metadata", "--format-version", "1", "--no-deps", "--offline"])
        .current_dir(root())
        .output()
        .expect("cargo runs");
    serde_json::from_slice(&output.stdout).expect("cargo prints JSON")
}

#[test]
fn crates_depend_only_in_the_direction_of_the_house() {
    let metadata = metadata();
    let allowed: BTreeMap<&str, &[&str]> = ALLOWED.iter().copied().collect();
    let mut seen = BTreeSet::new();
    for package in metadata["packages"].as_array().unwrap() {
        let name = package["name"].as_str().unwrap();
        let Some(allowed) = allowed.get(name) else { continue };
        seen.insert(name);
        for dependency in package["dependencies"].as_array().unwrap() {
            let on = dependency["name"].as_str().unwrap();
            let for_tests = dependency["kind"].as_str() == Some("dev");
            if on.starts_with("lamma-") && !for_tests {
                assert!(
                    allowed.contains(&on),
                    "{name} must not depend on {on}: see ARCHITECTURE.md, \"Direction\""
                );
            }
        }
    }
    assert_eq!(seen.len(), ALLOWED.len(), "a crate of the house is missing");
}

#[test]
fn only_the_codec_names_the_encoding_library() {
    for (file, text) in TOP.iter().flat_map(|top| sources(top)) {
        let own = file == "shared/protocol/src/codec.rs" || file == "tests/tests/architecture/mod.rs";
        assert!(own || !code(&text).contains("bincode"), "{file} names bincode: only codec.rs may");
    }
}

#[test]
fn machines_name_no_clock_thread_hash_order_or_transport() {
    let banned = [
        "std::time::Instant",
        "Instant::now",
        "SystemTime",
        "std::thread",
        "HashMap",
        "HashSet",
        "std::net",
        "std::fs",
        "tokio",
        "iceoryx2",
        "zenoh",
        "fastrand",
        "println!",
    ];
    for (file, text) in MACHINES.iter().flat_map(|below| sources(below)) {
        let code = code(&text);
        let imported = imports::imported_paths(&code).join("\n");
        for name in banned {
            let is_named = code.contains(name) || imported.contains(name);
            assert!(!is_named, "{file} names {name}: a machine has no side effects");
        }
        let is_job = JOBS.iter().any(|folder| file.starts_with(folder));
        assert!(is_job || !code.contains("Countdown"), "{file} names Countdown, which reads the clock");
    }
}

#[test]
fn transports_and_threads_are_named_only_where_they_belong() {
    for (file, text) in TOP.iter().flat_map(|top| sources(top)) {
        let code = code(&text);
        let may = file.starts_with("shared/bus") || file.starts_with("deploy") || file.starts_with("tests/");
        assert!(may || !code.contains("iceoryx2::"), "{file} names iceoryx2: only the bus does");
        let may =
            may || file.contains("/tests/") || file.contains("/examples/") || file.contains("/benches/");
        assert!(
            may || !code.contains("std::thread::spawn"),
            "{file} starts a thread: only the bus and the mains do"
        );
        let may = may || file.starts_with("coordinator/chat/src/http");
        assert!(may || !code.contains("std::net::"), "{file} opens sockets: only the bus and chat/http do");
    }
}

#[test]
fn unsafe_code_is_only_in_the_bus_the_allocator_and_the_readers_arithmetic() {
    for (file, text) in TOP.iter().flat_map(|top| sources(top)) {
        let own = file.starts_with("shared/bus/src")
            || file == "coordinator/network/src/algebra.rs"
            || file == "deploy/lamma/src/heap.rs"
            || file == "tests/tests/work.rs"
            || file == "tests/tests/architecture/mod.rs";
        // A name such as `is_unsafe` is not the keyword.
        let code = code(&text).replace("_unsafe", "");
        let marks = ["unsafe {", "unsafe fn", "unsafe impl", "unsafe extern", "allow(unsafe_code)"];
        let has = marks.iter().any(|mark| code.contains(mark));
        assert!(own || !has, "{file} has unsafe code: it belongs into the bus, behind a safe function");
    }
}

#[test]
fn no_files_or_folders_import_each_other_in_a_circle() {
    let mut crates: BTreeMap<String, imports::Crate> = BTreeMap::new();
    for (file, text) in TOP.iter().flat_map(|top| sources(top)) {
        if let Some((package, name)) = file.split_once("/src/") {
            let code = without_strings(&code(&text));
            crates.entry(package.to_owned()).or_default().add(name, &file, &code);
        }
    }
    let circles: Vec<String> = crates.values().flat_map(imports::Crate::circles).collect();
    assert!(circles.is_empty(), "files import each other in a circle:\n  {}", circles.join("\n  "));
    let circles: Vec<String> = crates.values().flat_map(imports::Crate::folder_circles).collect();
    assert!(circles.is_empty(), "folders import each other in a circle:\n  {}", circles.join("\n  "));
}

#[test]
fn the_state_machines_do_not_import_the_household() {
    for (file, text) in ["coordinator/machine/src", "coordinator/standing/src"].into_iter().flat_map(sources)
    {
        let (place, code) = (file.trim_start_matches("coordinator/machine/src/"), code(&text));
        let words: BTreeSet<&str> = code.split(|c: char| !c.is_alphanumeric() && !"_:".contains(c)).collect();
        let names =
            |path: &str| words.iter().any(|word| *word == path || word.contains(&format!("{path}::")));
        if place == "lib.rs" {
            continue;
        }
        assert!(!code.contains("crate::{"), "{file}: import from one module at a time");
        let knows_household = names("crate::household")
            || names("super::household")
            || names("lamma_machine::household")
            || names("lamma_domains");
        assert!(place.starts_with("household/") || !knows_household, "{file} imports the household");
    }
}

#[test]
fn no_type_of_a_standing_team_has_over_sixty_methods() {
    let mut methods = BTreeMap::<String, usize>::new();
    for (_, text) in sources("coordinator/standing/src") {
        let mut owner = None;
        for line in code(&text).lines() {
            if !line.is_empty() && !line.starts_with(' ') {
                owner = line.starts_with("impl").then(|| implemented_type(line));
            }
            let is_method = !line.starts_with("     ") && line.split(' ').any(|word| word == "fn");
            if let Some(owner) = owner.clone().filter(|_| is_method) {
                *methods.entry(owner).or_default() += 1;
            }
        }
    }
    assert!(methods.contains_key("Standing") && methods.contains_key("Missions"), "{methods:?}");
    methods.retain(|_, count| *count > 60);
    assert!(methods.is_empty(), "give some of their state to a type of its own: {methods:?}");
}

/// `Table` for the line `impl<T> Trait for Table<T> {`.
fn implemented_type(line: &str) -> String {
    let last = line.trim_end_matches([' ', '{', '}']).rsplit(' ').next().unwrap_or_default();
    last.split('<').next().unwrap_or_default().to_owned()
}

#[test]
fn a_standing_team_opens_epochs_in_one_file() {
    let opens = |text: &str| ["begin_epoch", "retry_avoided"].iter().any(|name| code(text).contains(name));
    let files = sources("coordinator/standing/src").into_iter().filter(|(_, text)| opens(text));
    assert_eq!(Vec::from_iter(files.map(|(file, _)| file)), ["coordinator/standing/src/epochs.rs"]);
}

#[test]
fn only_the_command_parses_arguments() {
    for package in metadata()["packages"].as_array().unwrap() {
        let uses_clap = package["dependencies"].as_array().unwrap().iter().any(|on| on["name"] == "clap");
        assert_eq!(uses_clap, package["name"] == "lamma", "{}", package["name"]);
    }
}

/// Text between quotes names nothing.
fn without_strings(code: &str) -> String {
    code.split('"').step_by(2).collect::<Vec<_>>().join("\"\"")
}

#[test]
fn the_top_level_is_the_house_and_nothing_else() {
    let metadata = metadata();
    for package in metadata["packages"].as_array().unwrap() {
        let manifest = package["manifest_path"].as_str().unwrap();
        let place = Path::new(manifest).strip_prefix(root()).unwrap();
        let first = place.components().next().unwrap().as_os_str().to_str().unwrap();
        assert!(TOP.contains(&first), "{manifest} lies outside of the seven rooms");
    }
}

#[test]
fn every_file_that_architecture_md_names_is_there() {
    let text = fs::read_to_string(root().join("ARCHITECTURE.md")).unwrap();
    for path in text.split('`').filter(|w| w.contains('/') && (w.ends_with(".rs") || w.ends_with(".md"))) {
        assert!(root().join(path).exists(), "ARCHITECTURE.md names {path}, which is not there");
    }
}
