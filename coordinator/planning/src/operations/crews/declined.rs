//! Why a goal with crews is left to the other allocators.

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_structure::written;
use thiserror::Error;

/// An action that does not fit the scheduler of crews. It does not say that the goal is impossible.
#[derive(Clone, Debug, Error)]
#[error("`{}` {cause}", written(.action))]
pub(crate) struct Declined {
    action: Name,
    cause: Cause,
}

#[derive(Clone, Debug, Error)]
pub(super) enum Cause {
    #[error("needs {0}, which no steps of a crew at one place bring about")]
    Unmet(String),
    #[error("finds too few robots that qualify")]
    TooFewRobots,
    #[error("needs a preparation of some robots and not of others")]
    UnequalRobots,
    #[error("goes differently with different robots")]
    DependsOnCrew,
    #[error("lets one robot fill two of its parameters")]
    OneForTwo,
    #[error("is one of several ways to do its task")]
    Alternatives,
    #[error("has its crew at several places")]
    SeveralPlaces,
    #[error("lets a robot leave before the work, and count all the same")]
    LeavesEarly,
    #[error("changes {0}, and no later step changes it back")]
    RobotLeftChanged(GroundAtom),
    #[error("shares {0} with another task")]
    Shared(GroundAtom),
    #[error("has a duration that does not fit the other steps of its task")]
    Duration,
    #[error("belongs to too many tasks, or to a task of too many steps or needs")]
    TooLarge,
    #[error("needs travel with traffic or batteries, or without a map")]
    Travel,
    #[error("is part of a schedule that is not valid: {0}")]
    Invalid(String),
}

impl Cause {
    pub fn of(self, action: &Name) -> Declined {
        Declined { action: action.clone(), cause: self }
    }
}
