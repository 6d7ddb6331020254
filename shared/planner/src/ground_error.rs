//! Why a task could not be grounded.

use crate::gave_up::GaveUp;

/// Why a task could not be grounded.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum GroundError {
    /// The task contradicts itself: an undeclared object, a wrong number of arguments, an unknown variable.
    #[error("{0}")]
    Malformed(String),
    /// The task uses a part of PDDL that the planner does not search with.
    #[error("{0}")]
    Unsupported(String),
    /// A limit was reached.
    #[error("grounding needs more than {limit} {what}; use fewer objects or raise the limit")]
    TooLarge {
        /// What there is too much of.
        what: &'static str,
        /// The limit.
        limit: u64,
    },
    /// The caller's time or memory is used up, or the caller cancelled.
    #[error("grounding stopped: {0}")]
    GaveUp(GaveUp),
}
