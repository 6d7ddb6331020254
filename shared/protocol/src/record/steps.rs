//! Entries about steps that take time, numeric values and observations.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::deeds::{Applied, Change};

/// Written through [`Entry::extension`](super::Entry::extension).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
#[non_exhaustive]
pub enum StepEntry {
    /// A durative action or an executor's step began. An `applied` or `aborted` entry follows.
    Begun {
        /// The step, with its planned end and its start effects.
        #[serde(flatten)]
        step: Applied,
        /// The attempt's id, if an executor carries it out.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        attempt: Option<String>,
    },
    /// A step that had begun ended without its end effects.
    Aborted {
        /// The step, with the changes that undid its start effects.
        #[serde(flatten)]
        step: Applied,
        /// Why.
        reason: String,
    },
    /// The outcome of an executor's step is unknown.
    InDoubt {
        /// Whose step.
        robot: String,
        /// The attempt's id.
        attempt: String,
        /// Why.
        reason: String,
    },
    /// An executor reported progress.
    Progress {
        /// The attempt's id.
        attempt: String,
        /// What it reported.
        text: String,
    },
    /// An observation changed the world state.
    Observed {
        /// A robot's name, or `operator`.
        source: String,
        /// What changed.
        #[serde(flatten)]
        change: Change,
    },
    /// Samples of numeric functions. A value is linear between two samples; a jump is two samples at one time.
    Numbers {
        /// Logical time.
        time: f64,
        /// By function term, such as `(charge r1)`.
        values: BTreeMap<String, f64>,
    },
    /// The problem's timed initial literals.
    TimedLiterals {
        /// In order of time.
        literals: Vec<TimedFact>,
    },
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

impl StepEntry {
    /// How the entry changes the world state, if it does.
    pub fn change(&self) -> Option<&Change> {
        match self {
            StepEntry::Begun { step, .. } | StepEntry::Aborted { step, .. } => Some(&step.change),
            StepEntry::Observed { change, .. } => Some(change),
            _ => None,
        }
    }
}
