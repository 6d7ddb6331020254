//! What was done in the world, or to the team.

use serde::{Deserialize, Serialize};

/// See [`Entry::Injected`](super::Entry::Injected).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Injected {
    /// As it was asked for: `kill robot2 before 3`.
    pub fault: String,
    /// Its position among the run's faults, from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub number: Option<u32>,
    /// The logical time that it names.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time: Option<f64>,
    /// Whom it was aimed at, where that is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub target: Option<String>,
    /// Whether it took effect.
    pub landed: bool,
    /// What shows that it did, or why it did not.
    pub evidence: String,
}

/// An order of [`Entry::Ordered`](super::Entry::Ordered).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Ordered {
    /// Nothing, for now.
    Stand,
    /// Plan packages.
    Plan,
    /// Carry out steps.
    Execute,
    /// The run is over.
    Leave,
}

/// See [`Entry::Applied`](super::Entry::Applied).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Applied {
    /// Who acted.
    pub robot: String,
    /// In which epoch.
    pub epoch: u64,
    /// Which of its steps.
    pub step: u32,
    /// What was done.
    pub action: String,
    /// With what; the robot itself is left out.
    pub args: Vec<String>,
    /// When it began on the logical clock of the run, in steps.
    pub start: f64,
    /// When it ended there.
    pub end: f64,
    /// What it changed.
    #[serde(flatten)]
    pub change: Change,
}

/// What changed in the world, in PDDL.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Change {
    /// What holds now and did not before.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub added: Vec<String>,
    /// What held before and does not now.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deleted: Vec<String>,
}

/// See [`Entry::Refused`](super::Entry::Refused).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Refused {
    /// Who asked.
    pub robot: String,
    /// In which epoch.
    pub epoch: u64,
    /// Which of its steps.
    pub step: u32,
    /// What was asked for.
    pub action: String,
    /// With what.
    pub args: Vec<String>,
    /// `stale_epoch`, `too_early`, `not_allowed` or `precondition`. The first two pass by themselves.
    pub cause: String,
    /// In words, with the missing facts.
    pub reason: String,
    /// The logical time of a refusal that is final.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time: Option<f64>,
}

impl Refused {
    /// Whether the robot only has to ask again.
    pub fn is_transient(&self) -> bool {
        matches!(self.cause.as_str(), "stale_epoch" | "too_early")
    }
}

/// See [`Entry::Happened`](super::Entry::Happened).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Happened {
    /// `ObjectMoved Apple_1 DiningTable_1`, or `fail` for a step that fails by itself.
    pub what: String,
    /// Whose step it came before.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<String>,
    /// Why it was not possible.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub impossible: Option<String>,
    /// What it changed.
    #[serde(flatten)]
    pub change: Change,
}

/// A fact that changes at a fixed time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TimedFact {
    /// Logical time.
    pub time: f64,
    /// The atom, in PDDL.
    pub fact: String,
    /// Whether it holds from then on.
    pub holds: bool,
}
