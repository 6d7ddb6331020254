//! The lines of a record that a report needs.

use std::collections::BTreeSet;
use std::path::Path;

use lamma_team::error::Failure;
use serde_json::Value;

use crate::look::reader::read_raw;

/// Kinds that a report does not show.
const UNSHOWN: [&str; 6] = ["progress", "heard", "ordered", "planned", "requested", "note"];

/// The data that fits into a report, in bytes; with the page it stays below 300 kB.
const MOST: usize = 220_000;

/// Facts at the start that say where things are.
const WHERE: [&str; 2] = ["(in ", "(holding "];

/// The lines, without what is not shown.
pub fn of(folder: &Path) -> Result<Vec<Value>, Failure> {
    let mut lines = read_raw(folder)?;
    lines.retain(|line| !UNSHOWN.iter().any(|kind| line["kind"] == *kind));
    for line in lines.iter_mut().filter(|line| line["kind"] == "world") {
        if let Some(facts) = line["facts"].as_array_mut() {
            facts.retain(|fact| fact.as_str().is_some_and(|fact| WHERE.iter().any(|w| fact.starts_with(w))));
        }
    }
    // Only a mission's last state is shown.
    let mut seen = BTreeSet::new();
    lines.reverse();
    lines.retain(|line| line["kind"] != "mission" || seen.insert(line["id"].to_string()));
    lines.reverse();
    Ok(fit(lines))
}

/// Leaves out what a very large run has done late, and says so.
fn fit(lines: Vec<Value>) -> Vec<Value> {
    let size = |line: &Value| line.to_string().len() + 1;
    let many = [
        "applied",
        "plan",
        "awarded",
        "refused",
        "started",
        "begun",
        "numbers",
        "mission",
        "understood",
        "phase",
        "epoch",
        "replanned",
        "observed",
    ];
    let is_one_of_many = |line: &Value| many.iter().any(|kind| line["kind"] == *kind);
    let mut left = MOST.saturating_sub(lines.iter().filter(|l| !is_one_of_many(l)).map(size).sum());
    let mut left_out = 0;
    let mut kept: Vec<Value> = Vec::new();
    for line in lines {
        let size = if is_one_of_many(&line) { size(&line) } else { 0 };
        if size <= left {
            left -= size;
            kept.push(line);
        } else {
            left_out += 1;
        }
    }
    if left_out > 0 {
        kept.push(serde_json::json!({"t": 0, "by": "report", "kind": "left_out", "count": left_out}));
    }
    kept
}
