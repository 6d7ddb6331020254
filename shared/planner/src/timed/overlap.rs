//! [`TemporalPlanner`] as one function, for tasks without timed literals.

use std::sync::atomic::AtomicBool;

use lamma_pddl::ast::Problem;
use lamma_pddl::{TimedDomain, Timing};

use super::planner::{TemporalOutcome, TemporalPlanner};
use crate::gave_up::GaveUp;
use crate::ground::GroundError;
use crate::plan::TimedStep;
use crate::search::{Limits, Unsolvable};

/// How the search for a plan with overlapping actions ended.
#[derive(Clone, Debug, PartialEq)]
pub enum Overlap {
    /// A valid plan.
    Found(Vec<TimedStep>),
    /// These parts of the goal are out of reach, whatever runs during what.
    Unreachable(Vec<String>),
    /// No plan was found. That proves nothing.
    NotFound(&'static str),
    /// A limit ended the search.
    GaveUp(GaveUp),
}

/// Searches for a plan in which actions may start before others end.
pub fn plan_overlapping(
    timed: &TimedDomain,
    problem: &Problem,
    limits: &Limits,
    cancel: &AtomicBool,
) -> Result<Overlap, GroundError> {
    let timing = Timing::new(timed.durative.clone(), Vec::new());
    Ok(match TemporalPlanner::new(&timed.domain, problem, &timing).plan(limits, cancel)? {
        TemporalOutcome::Found(plan) => Overlap::Found(plan.steps),
        TemporalOutcome::Unsolvable(Unsolvable::Unreachable(parts)) => Overlap::Unreachable(parts),
        TemporalOutcome::Unsolvable(_) => Overlap::Unreachable(vec![problem.goal.to_string()]),
        TemporalOutcome::NotFound => {
            Overlap::NotFound("found no ordering of start and end events that fits the durations")
        }
        TemporalOutcome::GaveUp(reason) => Overlap::GaveUp(reason),
    })
}
