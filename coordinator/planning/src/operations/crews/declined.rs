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
    #[error("requires {0}, which a crew cannot achieve while working in one place")]
    Unmet(String),
    #[error("requires more eligible robots than are available")]
    TooFewRobots,
    #[error("requires preparatory steps for some robots but not for others")]
    UnequalRobots,
    #[error("behaves differently depending on which robots perform it")]
    DependsOnCrew,
    #[error("allows the same robot to be used for two of its parameters")]
    OneForTwo,
    #[error("is one of several ways to do its task")]
    Alternatives,
    #[error("requires its crew members to be in different places")]
    SeveralPlaces,
    #[error("allows a robot to leave before the work starts and still count as part of the crew")]
    LeavesEarly,
    #[error("changes {0}, and no later step changes it back")]
    RobotLeftChanged(GroundAtom),
    #[error("shares {0} with another task")]
    Shared(GroundAtom),
    #[error("has a duration that is incompatible with the other steps in its task")]
    Duration,
    #[error("belongs to too many tasks, or to a task with too many steps or requirements")]
    TooLarge,
    #[error("requires travel that involves traffic or batteries, or for which there is no map")]
    Travel,
    #[error("is part of a schedule that is not valid: {0}")]
    Invalid(String),
}

impl Cause {
    pub fn of(self, action: &Name) -> Declined {
        Declined { action: action.clone(), cause: self }
    }
}
