//! Temporal tasks: durative actions (PDDL 2.1; Fox & Long 2003), linear continuous effects and timed initial literals.
//!
//! [`TimedInterpreter`] is their semantics: it validates, schedules and orders plans on the lifted domain.
//! [`TemporalPlanner`] searches on approximations, and returns only plans that the interpreter accepts.

mod action;
mod clock;
mod continuous;
mod execution;
pub(crate) mod footprint;
pub(crate) mod halves;
mod happenings;
mod planner;
mod pool;
pub(crate) mod running;
mod schedule;
pub(crate) mod spacing;
mod validate;
mod verdict;

pub use action::{TimedAction, TimedInterpreter};
pub use clock::SEPARATION;
pub use execution::Event;
pub(crate) use execution::Progress;
pub use footprint::{Footprint, Target, Use};
pub use happenings::Happening;
pub use planner::Improving;
pub use planner::{TemporalOutcome, TemporalPlanner, TimedPlan};
pub use schedule::{Constraints, schedule};
pub use verdict::{Fault, Phase, StepFault, TimedVerdict, Validation};

#[cfg(test)]
mod tests;
