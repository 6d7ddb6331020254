//! What the coordinator notes for the result while a run goes on, and journals with its state.

use serde::{Deserialize, Serialize};

use super::deviation::Deviation;
use super::tidy::TidyResult;
use crate::mission::reading::Reading;

/// The parts of a [`RunResult`](super::RunResult) that cannot be computed at the end.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Details {
    pub plan: PlanDetails,
    pub understood: UnderstoodDetails,
    pub deviations: Vec<Deviation>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tidy: Option<TidyResult>,
}

/// How the plan was made, and what it costs.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct PlanDetails {
    /// Who made the plan, if a planner did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub origin: Option<Origin>,
    /// The value of the problem's metric, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cost: Option<f64>,
    /// The name of what made the first plan, if a planner did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allocator: Option<String>,
    /// Set with `allocator`: the allocators that were tried before it, and the scheduler if it left some jobs out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub declined: Option<Vec<Declined>>,
    /// The values of `--planner` that robots have bid with.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub planners: Vec<String>,
    /// Whether a time limit has ended a search, for the first plan or a later one. The result then depends on the host.
    pub cut_short: bool,
}

/// Why an allocator did not make the plan.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Declined {
    /// Its name.
    pub allocator: String,
    /// In words.
    pub reason: String,
}

impl Declined {
    pub(crate) fn new(allocator: &str, reason: String) -> Self {
        Declined { allocator: allocator.to_owned(), reason }
    }
}

/// Who made a plan, from the least central to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Origin {
    /// The robots, each in its own process.
    Robots,
    /// The robots; the coordinator then found a shorter plan.
    Improved,
    /// The coordinator, for several robots at once.
    Joint,
}

/// What the user is told or asked about the instruction.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct UnderstoodDetails {
    /// Parts of the instruction that led to nothing.
    pub ignored: Vec<String>,
    /// The mission in English, generated from the mission itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub read_back: Option<String>,
    /// The readings that a question offers, or that a chat model proposes for a mission that has become impossible.
    pub readings: Vec<Reading>,
    /// The number of the reading that the user has chosen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reading: Option<usize>,
    /// The goals of the reading that the task's own goal lacks. `None` without such a goal, or without a reading.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unrequested: Option<Vec<String>>,
}
