//! Why the arbiter refuses a step.

use serde::{Deserialize, Serialize};

/// Why a step was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Cause {
    /// Another epoch is open.
    StaleEpoch,
    /// A gate is closed, or an earlier step is not done.
    TooEarly,
    /// The robot has no such skill, or the action is somebody else's.
    NotAllowed,
    /// A condition does not hold.
    Precondition,
    /// The step was applicable, and failed when it was tried.
    Failed,
    /// A hidden fact is not as the plan has assumed.
    Assumption,
    /// It depends on a hidden fact that nobody has seen.
    Unseen,
}
