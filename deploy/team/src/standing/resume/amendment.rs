//! How the options of a command change the settings of a stored team.
//!
//! It compares three specs: the team's, the one that the options ask for, and the *plain* one that no option would give.
//! So it needs no list of the options, and the settings that no option touches stay as they are.

use std::collections::BTreeSet;

use lamma_protocol::shell_word;
use serde_json::{Value, json};

use super::{settings, spec_here};
use crate::error::Failure;
use crate::run::spec::RunSpec;
use crate::standing::TeamDir;

/// The settings on which a team's state or its other settings rest, each with its options. A simulated robot's place, for
/// one, says nothing about a real robot's.
const FIXED: [(&str, &str); 9] = [
    ("executors", "--executor or --equipment"),
    ("seed", "--seed"),
    ("workers", "--workers"),
    ("events", "--events"),
    ("random_events", "--random-events"),
    ("assume", "--assume"),
    ("allocator", "--allocator"),
    ("options.own_methods", "--allocator or --planner"),
    ("options.hide", "--hide"),
];

/// The settings to which no option's default value refers.
const WITHOUT_DEFAULT: [&str; 3] = ["executors", "back_ms", "assume"];

/// A team's settings with the options of a command.
#[derive(Debug)]
pub struct Amendment {
    /// The new settings.
    pub spec: RunSpec,
    /// The keys in `run.json` whose values the options change.
    pub changed: Vec<String>,
    /// The keys under which the team keeps another value than the default.
    pub kept: Vec<String>,
}

/// A setting in which the team and the options differ.
struct Difference {
    path: Vec<String>,
    wanted: Value,
    is_asked_for: bool,
}

/// Puts what `asked` has beyond `plain` into the team's settings, or refuses what cannot change. It writes nothing.
pub fn amend(team: &TeamDir, asked: &RunSpec, plain: &RunSpec) -> Result<Amendment, Failure> {
    let own = spec_here(team)?;
    let mut defaults = comparable(plain);
    defaults["assume"] = json!(false);
    let mut differences = Vec::new();
    compare(&[], [&comparable(&own), &comparable(asked), &defaults], &mut differences);
    let (mut stored, mut changed, mut kept) = (json!(own), Vec::new(), Vec::new());
    for Difference { path, wanted, is_asked_for } in differences {
        let key = path.join(".");
        if !is_asked_for {
            kept.extend((!WITHOUT_DEFAULT.contains(&key.as_str())).then_some(key));
        } else if let Some((_, options)) = FIXED.iter().find(|(fixed, _)| *fixed == key) {
            return Err(unchangeable(team, options));
        } else {
            replace(&mut stored, &path, wanted);
            changed.push(key);
        }
    }
    let mut spec: RunSpec = serde_json::from_value(stored).map_err(Failure::fault)?;
    if spec.lm.url != own.lm.url {
        spec.lm.listed_model = None;
    }
    spec.faults()?;
    Ok(Amendment { spec, changed, kept })
}

/// The refusal of options that differ from those with which a team was started.
pub fn unchangeable(team: &TeamDir, options: &str) -> Failure {
    let folder = team.path().display();
    Failure::bad_input(format!(
        "{options} differs from what the team in {folder} was started with, and resuming cannot change that: resume \
         it with `lamma up --run-dir {}` alone, or start a new team with another --run-dir",
        shell_word(&folder)
    ))
}

/// A spec without its world, and without its hosts, which `keep_hosts` changes.
fn comparable(spec: &RunSpec) -> Value {
    let mut all = settings(spec);
    all["source"] = Value::Null;
    all["away"] = Value::Null;
    all["back_ms"] = json!(spec.back_ms);
    all["assume"] = json!(spec.instruction().is_some_and(|it| it.assume));
    all
}

/// Whatever is no object by default, such as a list of commands, is one setting.
fn compare(path: &[String], [own, wanted, plain]: [&Value; 3], found: &mut Vec<Difference>) {
    match (own, wanted, plain) {
        (Value::Object(ours), Value::Object(theirs), Value::Object(_)) => {
            for key in BTreeSet::from_iter(ours.keys().chain(theirs.keys())) {
                let path = [path, std::slice::from_ref(key)].concat();
                compare(&path, [&own[key], &wanted[key], &plain[key]], found);
            }
        }
        _ if own == wanted => {}
        _ => found.push(Difference {
            path: path.into(),
            wanted: wanted.clone(),
            is_asked_for: wanted != plain,
        }),
    }
}

/// `run.json` leaves some values out, and `null` stands for those.
fn replace(stored: &mut Value, path: &[String], value: Value) {
    match (path, stored) {
        ([], stored) => *stored = value,
        ([key], Value::Object(fields)) if value.is_null() => drop(fields.remove(key)),
        ([key, rest @ ..], stored) => replace(&mut stored[key], rest, value),
    }
}
