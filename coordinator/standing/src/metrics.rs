//! The figures that `status` gives about the service of the last hour.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How a standing team has served in the last hour.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Metrics {
    /// The time that the figures about missions cover: less than an hour for a young or very busy team.
    pub window_ms: u64,
    /// Missions that were done in that time, and took steps. Each turn of a series is one.
    pub done: usize,
    /// Missions that were done in it without a step, since their goals held already. No other figure has them.
    #[serde(default)]
    pub done_without_steps: usize,
    /// Those of the missions that were done after their deadlines.
    #[serde(default)]
    pub late: usize,
    /// Missions that failed in it.
    pub failed: usize,
    /// The rate of those that were done.
    pub throughput_per_hour: f64,
    /// From a mission's submission until its first step began.
    pub waiting_ms: Option<Times>,
    /// From its submission until it was done.
    pub service_ms: Option<Times>,
    /// Of all robots together.
    pub shares: Shares,
    /// By robot.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub robots: BTreeMap<String, Shares>,
}

/// The times of the missions that were done, or of the last 500.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Times {
    /// Their mean.
    pub mean: f64,
    /// Half of them are at most so long.
    pub median: f64,
    /// 95 % of them are at most so long.
    pub p95: f64,
    /// The longest.
    pub max: f64,
}

/// Parts of the robots' time. They add up to 1 once any has passed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Shares {
    /// In a step that is no move.
    pub working: f64,
    /// In a move.
    pub driving: f64,
    /// With steps to do, of which none runs.
    pub waiting: f64,
    /// Without work.
    pub idle: f64,
    /// Off duty, lost, resting or in doubt.
    pub unavailable: f64,
}
