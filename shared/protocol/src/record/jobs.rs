//! What has become of each job of a run.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A row of a result's `jobs`. Times are logical.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct JobResult {
    /// Such as `treat victim3`.
    pub name: String,
    pub state: JobState,
    /// Where it is done, or where its load goes, if that is one place.
    #[serde(default)]
    pub place: Option<String>,
    /// Those that have done it: a whole crew, or all that have carried its load.
    pub robots: Vec<String>,
    /// Of its first and its last step, without the way there. `None` unless steps have done it.
    pub start: Option<f64>,
    pub end: Option<f64>,
    /// `None` for a job that was never discovered.
    pub arrived: Option<f64>,
    pub deadline: Option<f64>,
    pub reward: Option<f64>,
    /// Why it was not done, or how late it is.
    pub reason: Option<String>,
    /// Its soft deadline.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due: Option<f64>,
    /// In a standing team: the id of its mission.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mission: Option<String>,
    /// Of an open job: when the team's plan ends it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected_end: Option<f64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum JobState {
    Done,
    /// It is required, and was not done.
    Missed,
    /// It is optional, and was not done.
    Skipped,
    /// The job that would have found it was not done.
    Undiscovered,
    /// A standing team has yet to do it.
    Open,
}
