//! What the stored results of earlier releases lack.

use std::path::Path;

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

/// The key of `results.json` and `ranking.json` that says whether each task has drawn its own faults. Releases up to 0.2.0
/// lack it.
pub(super) const DRAWS_BY_TASK: &str = "draws_by_task";

/// Whether a campaign's file belongs to stored results in which all tasks of a seed drew alike.
pub(super) fn shares_draws(campaign: &Path) -> bool {
    let results = match campaign.file_name().and_then(|name| name.to_str()) {
        Some("campaign.toml") => "results.json",
        Some("ranked-campaign.toml") => "ranking.json",
        _ => return false,
    };
    let text = std::fs::read(campaign.with_file_name(results)).unwrap_or_default();
    let results: Value = serde_json::from_slice(&text).unwrap_or_default();
    results.get("cases").is_some() && results[DRAWS_BY_TASK] != true
}

/// A notice for results whose `reassigned` counts sub-tasks, and whose `repeated` counts the moves outside a household.
pub(super) fn older_scores(results: &Value) -> Option<String> {
    let version = results["lamma"].as_str().filter(|it| it.starts_with("0.1.") || it.starts_with("0.2."))?;
    Some(format!(
        "lamma {version} counted `repeated` and `reassigned` differently, so do not compare them with new results"
    ))
}
