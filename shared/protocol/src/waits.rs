//! What a step of a temporal plan waits for beyond its gates: steps that it overlaps with, and timed literals.

use serde::{Deserialize, Serialize};

use crate::act::Gate;

/// The rank of a flexible slot among steps without slots. Such a step never keeps to the clock: its gates and waits are
/// all that orders it.
pub const UNRANKED: u32 = u32::MAX;

/// A happening that another must follow. A gate names the step that opens it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Awaited {
    /// The begin of a step.
    Begin(Gate),
    /// The end of a step.
    End(Gate),
    /// The timed literal with this index, in the order of time.
    Literal(usize),
    /// The end of the step of an earlier epoch that has this position in
    /// [`Continuity::running`](crate::message::Continuity::running).
    Earlier(usize),
    /// The timed literals up to this time, where others may be added while the plan runs.
    LiteralsUntil(crate::timing::Time),
}

/// What the two ends of a step wait for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Waits {
    /// Before it begins.
    pub begin: Vec<Awaited>,
    /// Before its end effects are applied.
    pub end: Vec<Awaited>,
}
