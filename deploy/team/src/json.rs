//! What `--format json` prints: the coordinator's result with what only the launcher knows.

use std::collections::BTreeSet;

use lamma_planning::mission::result::{OutcomeKind, RunResult};
use serde_json::{Value, json};

use crate::Transport;
use crate::error::Failure;
use crate::launch::Launched;
use crate::record::ProcessRecord;
use crate::run::model_usage::ModelUsage;

/// One run, as the contract lays it out.
pub fn run(launched: &Launched, bus: Transport, seed: u64, lm: &str) -> Value {
    let mut value = serde_json::to_value(&launched.result).unwrap_or_default();
    list_crews(&mut value, &launched.processes);
    if let Value::Object(object) = &mut value {
        object.insert("run_dir".into(), json!(launched.folder));
        object.insert("seed".into(), json!(seed));
        object.insert("bus".into(), json!(bus.name()));
        object.insert("lm".into(), json!(lm));
        object.insert("processes".into(), json!(launched.processes));
        if !launched.injected.is_empty() {
            object.insert("injected".into(), json!(launched.injected));
        }
        object.insert("elapsed_ms".into(), json!(launched.elapsed.as_secs_f64() * 1e3));
        if let Some(account) = ModelUsage::read(&launched.folder) {
            object.insert("model".into(), account.json());
            object.insert("model_ms".into(), json!(account.ms));
        }
    }
    value
}

/// Adds `robots` to each step that has other robots among its arguments, since it occupies them too.
fn list_crews(result: &mut Value, processes: &[ProcessRecord]) {
    let robots = processes.iter().filter(|process| process.role == "robot");
    let team = BTreeSet::from_iter(robots.map(|robot| robot.name.to_lowercase()));
    let steps = result.pointer_mut("/plan/actions").and_then(Value::as_array_mut);
    for step in steps.into_iter().flatten() {
        let mut crew = vec![step["robot"].clone()];
        for arg in step["args"].as_array().into_iter().flatten() {
            if arg.as_str().is_some_and(|name| team.contains(&name.to_lowercase())) && !crew.contains(arg) {
                crew.push(arg.clone());
            }
        }
        if crew.len() > 1 {
            step["robots"] = crew.into();
        }
    }
}

/// Writes [`run`] to `result.json` in the run's folder, and returns it.
pub fn save(launched: &Launched, bus: Transport, seed: u64, lm: &str) -> Result<Value, Failure> {
    let (value, file) = (run(launched, bus, seed, lm), launched.folder.join("result.json"));
    std::fs::write(&file, format!("{value:#}")).map_err(|e| Failure::io("write", &file, &e))?;
    Ok(value)
}

/// A failure, with what is known of its places.
pub fn failure(failure: &Failure) -> Value {
    let mut value = error(&failure.text);
    value["deviations"] = json!(failure.deviations.clone());
    let findings = &failure.diagnostics;
    if !findings.is_empty() {
        value["diagnostics"] = json!(findings);
    }
    value
}

/// A failure before or beside a run, with all keys of a result.
pub fn error(text: &str) -> Value {
    serde_json::to_value(RunResult::unfinished(OutcomeKind::Error, text)).unwrap_or_default()
}
