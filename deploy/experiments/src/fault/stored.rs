//! What the stored results of earlier releases lack.

use serde_json::Value;

/// The key of `results.json` that says that faults at steps struck on the logical clock. Releases up to 0.1.8 lack it,
/// and so do the suites of 0.1.9.
pub(super) const LOGICAL_CLOCK: &str = "sequences_step_faults";

/// A notice for results that were measured under other rules than today's runs.
pub fn older_rules(results: &Value) -> Option<String> {
    let version = results["lamma"].as_str().unwrap_or("of an unknown version");
    (results[LOGICAL_CLOCK] != true).then(|| {
        format!(
            "these results of lamma {version} follow older rules, under which the team waited after a fault at a \
             step, so its makespans may differ from those of new runs"
        )
    })
}

/// A notice for results whose `reassigned` counts sub-tasks, and whose `repeated` counts the moves outside a household.
pub(super) fn older_scores(results: &Value) -> Option<String> {
    let version = results["lamma"].as_str().filter(|it| it.starts_with("0.1.") || it.starts_with("0.2."))?;
    Some(format!(
        "lamma {version} counted `repeated` and `reassigned` differently, so do not compare them with new results"
    ))
}
