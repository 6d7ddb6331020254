//! Outages: spans of logical time in which a simulated robot or the coordinator is silent.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::id::{AgentId, Epoch, StepIndex};
use crate::timing::Time;

/// Why a member is silent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OutageCause {
    /// It stands still.
    Pause,
    /// Its link is down, and its running step goes on.
    Cut,
    /// Its process is dead.
    Kill,
}

impl OutageCause {
    /// The word with which its fault is written.
    pub fn name(self) -> &'static str {
        match self {
            OutageCause::Pause => "pause",
            OutageCause::Cut => "cut",
            OutageCause::Kill => "kill",
        }
    }
}

/// Why an outage has held up robots that it did not concern.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Holdup {
    /// A step failed while the coordinator was silent.
    Coordinator,
    /// The plan is valid only in the order of its times.
    FixedOrder,
}

/// The real times of a step that has had its last effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndedStep {
    /// See [`RunningStep::id`](crate::message::RunningStep::id).
    pub id: (AgentId, Epoch, StepIndex),
    /// When it began.
    pub start: Time,
    /// When it ended.
    pub end: Time,
}

/// The part of the status that only a run with outages has. It does not show a robot that is silent and not yet lost.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Outages {
    /// The robots that have been silent for the detection delay, and are not back.
    pub absent: BTreeSet<AgentId>,
    /// Whether one of them will return. Otherwise a team that needs them would wait for ever.
    pub is_return_due: bool,
    /// The steps that have ended in this epoch and, until its plan starts, in the last closed one. A long list has the
    /// epoch's own steps only while the team stands still.
    pub ended: Vec<EndedStep>,
    /// What has held the team up so far.
    pub holdups: BTreeSet<Holdup>,
}
