//! Why the arbiter refuses a step: the typed cause in a `Refusal`, by which robots and the coordinator decide to wait
//! or replan.

use serde::{Deserialize, Serialize};

/// How the reason of a refusal begins when the step was tried and failed.
pub const FAILED: &str = "the action has failed";

/// Why a step was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cause {
    /// Another epoch is open.
    StaleEpoch,
    /// A gate (a precedence constraint) is closed, or an earlier step is not done.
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
    /// A timed literal ends what it needs before the step can end.
    TooLate,
}

impl Cause {
    /// Whether it passes by itself: a gate opens, or the robot hears of the new epoch.
    pub fn is_transient(self) -> bool {
        matches!(self, Cause::StaleEpoch | Cause::TooEarly)
    }

    /// The reason in words, given the details.
    pub fn reason(self, details: &str) -> String {
        self.prefix().map_or_else(|| details.to_owned(), |prefix| format!("{prefix}: {details}"))
    }

    /// What its reason begins with. Stored refusals are told apart by these words.
    pub(crate) fn prefix(self) -> Option<&'static str> {
        match self {
            Cause::Failed => Some(FAILED),
            Cause::Assumption => Some("an assumption was wrong"),
            Cause::Unseen => Some("nobody has seen this yet"),
            Cause::TooLate => Some("too late"),
            Cause::StaleEpoch | Cause::TooEarly | Cause::NotAllowed | Cause::Precondition => None,
        }
    }
}
