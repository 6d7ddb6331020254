//! What the coordinator tells the supervisor.

use serde::{Deserialize, Serialize};

/// Where the run is, and how it ended.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outcome {
    /// The coordinator's phase, for people.
    pub phase: String,
    /// The number of the first entry of `events`.
    pub first_event: u64,
    /// What happened, oldest first; a window of the most recent.
    pub events: Vec<Event>,
    /// Set once the run is over: the result as JSON (the coordinator's `RunResult`).
    pub result: Option<String>,
}

/// A line for the person who watches.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// Microseconds since the run began.
    pub tick_us: u64,
    /// What kind of line.
    pub kind: EventKind,
    /// The line.
    pub text: String,
}

/// Kinds of [`Event`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum EventKind {
    /// A phase began.
    Phase,
    /// Something about the plan or the understanding.
    Note,
    /// A robot's step was applied; `done` of `total` steps of this epoch are.
    Step {
        /// Steps applied.
        done: u32,
        /// Steps planned.
        total: u32,
    },
    /// A fault was noticed or mended.
    Fault,
    /// How a long phase gets on: "combining: 6 steps shorter so far, 2 s left". Each takes the place of the one before.
    Progress,
}
