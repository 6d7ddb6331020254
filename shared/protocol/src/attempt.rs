//! What a robot with an executor adds to its requests. The arbiter answers in the frame's [`Status`](crate::Status).

use serde::{Deserialize, Serialize};

use crate::status::Session;

/// How the vehicles' driver begins the reason of a failure that it has waited out already. Plans avoid that step at once.
pub const OBSTRUCTED: &str = "it cannot go on";

/// Whether the reason of a refusal is such a failure.
pub fn is_obstructed(reason: &str) -> bool {
    begins_with(reason, OBSTRUCTED)
}

/// How it begins the reason of a step that it has withheld, since the vehicle has to recharge first.
pub const LOW_BATTERY: &str = "it has to recharge first";

/// How it begins the reason of a recharge that it has withheld, since the vehicle is to take no more charge.
pub const FULL_BATTERY: &str = "it takes no more charge";

/// Whether the reason of a refusal is a failure that the driver has begun with these words.
pub fn begins_with(reason: &str, words: &str) -> bool {
    reason.split(": ").nth(1) == Some(words)
}

/// Why a step has failed that its executor has reported as done.
pub const FUTILE: &str = "it was reported as done, but the accompanying observations show no effect";

/// The robot's whole view of its executor; like every message, an idempotent snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExecutorReport {
    /// This start of the robot's process.
    pub session: Session,
    /// The id of the robot's open attempt, and what is known of it.
    pub attempt: Option<(String, AttemptState)>,
    /// Observations that no frame has acknowledged yet, numbered from 1 within the session.
    pub observations: Vec<(u64, Vec<String>)>,
}

/// What is known of an attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AttemptState {
    /// The executor is carrying it out.
    Running,
    /// Its outcome is unknown, for this reason.
    InDoubt(String),
    /// It is over.
    Ended(Ending),
}

/// How an attempt ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ending {
    /// Why it failed; `None` for a success.
    pub failure: Option<String>,
    /// PDDL literals and assignments, applied after the action's effects.
    pub observed: Vec<String>,
}
