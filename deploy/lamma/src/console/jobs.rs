//! The lines of a result that say which jobs were done.

use lamma_planning::mission::result::{JobState, RunResult};
use lamma_team::job_totals::JobTotals;
use lamma_team::text::plain;

use super::is_verbose;
use super::listing::first;

/// The totals, then the jobs that were not done. Empty if the line about the goal's facts says as much.
pub(super) fn lines(result: &RunResult, is_site: bool) -> Vec<String> {
    let totals = JobTotals::of(&result.jobs);
    if totals.total == 0 || !is_site && totals.reward.is_none() && totals.done == totals.total {
        return Vec::new();
    }
    let mut undone = Vec::new();
    for (state, word) in [
        (JobState::Missed, "missed"),
        (JobState::Skipped, "skipped"),
        (JobState::Undiscovered, "undiscovered"),
    ] {
        for job in result.jobs.iter().filter(|job| job.state == state) {
            undone.push(plain(&match &job.reason {
                Some(reason) if !result.reason.as_ref().is_some_and(|all| is_told(reason, all)) => {
                    // Most reasons begin with the job's name.
                    let is_named = reason.strip_prefix(&job.name).is_some_and(|rest| rest.starts_with(' '));
                    if is_named {
                        format!("{word}: {reason}")
                    } else {
                        format!("{word}: {}: {reason}", job.name)
                    }
                }
                _ => format!("{word}: {}", job.name),
            }));
        }
    }
    let mut lines = if is_verbose() { undone } else { first(undone) };
    lines.insert(0, totals.to_string());
    lines
}

/// Whether the outcome's reason is a job's own, which may say in addition when the job was given up.
fn is_told(reason: &str, outcome: &str) -> bool {
    !outcome.is_empty() && reason.ends_with(outcome)
}
