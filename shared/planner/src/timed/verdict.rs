//! What the validator says about a timed plan.

use std::fmt;
use std::sync::Arc;

use lamma_pddl::ast::{Comparison, GroundAtom};
use lamma_pddl::durative::Moment;

use super::clock::SEPARATION;
use crate::interpreter::{ActError, Unmet, Violation};
use crate::plan::{GroundAct, TimedStep};
use crate::validate::{CostKind, write_unmet};

/// What there is to say about a plan with times.
#[derive(Clone, Debug, PartialEq)]
pub enum TimedVerdict {
    /// Everything is possible and the goal holds at the end.
    Valid {
        /// The metric's value at the end, or without a metric the number of actions.
        cost: f64,
        /// Which of the two it is.
        kind: CostKind,
        /// When the last action ends: `total-time`.
        makespan: f64,
    },
    /// A step is not possible, or is none.
    Impossible {
        /// Which one, from 0, in the order of the text.
        step: usize,
        /// It.
        wrong: TimedStep,
        /// Why.
        fault: Fault,
    },
    /// Every step is possible, and the goal does not hold at the end.
    GoalNotReached {
        /// The parts of the goal that do not hold.
        missing: Vec<Unmet>,
    },
}

/// When during an action something is wrong.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Phase {
    /// When it starts.
    Start,
    /// Between its start and its end, at that time.
    During(f64),
    /// When it ends.
    End,
}

/// Why a step of a plan with times is wrong.
#[derive(Clone, Debug, PartialEq)]
pub enum Fault {
    /// The domain and the objects have no such action.
    NoSuchAction(ActError),
    /// What it needs does not hold.
    Unmet(Phase, Vec<Unmet>),
    /// It takes too long, or not long enough.
    Duration {
        /// How long it takes.
        given: f64,
        /// How its duration must compare to the value.
        is: Comparison,
        /// The value.
        value: f64,
    },
    /// At the same moment another step changes what this one needs or changes.
    Together {
        /// Which one, from 0, in the order of the text.
        other: usize,
        /// It.
        act: GroundAct,
        /// What both are about.
        about: GroundAtom,
    },
}

impl TimedVerdict {
    /// Whether the plan is valid.
    pub fn is_valid(&self) -> bool {
        matches!(self, TimedVerdict::Valid { .. })
    }
}

impl fmt::Display for TimedVerdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            TimedVerdict::Valid { cost, kind, makespan } => {
                write!(f, "the plan is valid; cost {cost} ({kind}), makespan {makespan}")
            }
            TimedVerdict::Impossible { step, wrong, fault } => {
                write!(f, "step {} {} at {:.3}: {fault}", step + 1, wrong.act, wrong.start)
            }
            TimedVerdict::GoalNotReached { missing } => {
                f.write_str("the goal is not reached: ")?;
                write_unmet(f, missing)
            }
        }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Fault::NoSuchAction(error) => write!(f, "{error}"),
            Fault::Unmet(phase, unmet) => {
                write_unmet(f, unmet)?;
                match phase {
                    Phase::Start => f.write_str(" when it starts"),
                    Phase::During(time) => write!(f, " throughout the step (violated after {time:.3})"),
                    Phase::End => f.write_str(" when it ends"),
                }
            }
            Fault::Duration { given, is, value } => {
                write!(f, "its duration is {given}, but the domain requires ({is} ?duration {value})")
            }
            Fault::Together { other, act, about } => {
                write!(f, "step {} {act} happens at the same time, and both use {about}; ", other + 1)?;
                write!(f, "leave {SEPARATION} between them")
            }
        }
    }
}

/// A step that cannot be executed.
#[derive(Clone, Debug, PartialEq)]
pub struct StepFault {
    /// Its index in the plan.
    pub step: usize,
    /// Why.
    pub fault: Fault,
    /// A more precise message than that of `fault`.
    pub(super) cause: Option<Arc<String>>,
}

impl StepFault {
    pub(super) fn new(step: usize, fault: Fault) -> Self {
        StepFault { step, fault, cause: None }
    }

    pub(super) fn unmet(step: usize, phase: Phase, violation: Violation) -> Self {
        StepFault::new(step, Fault::Unmet(phase, violation.unmet))
    }
}

impl fmt::Display for StepFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.cause {
            Some(cause) => write!(f, "step {}: {cause}", self.step + 1),
            None => write!(f, "step {}: {}", self.step + 1, self.fault),
        }
    }
}

impl std::error::Error for StepFault {}

/// A verdict that prints with its cause.
#[derive(Clone, Debug, PartialEq)]
pub struct Validation {
    /// The verdict.
    pub verdict: TimedVerdict,
    pub(super) cause: Option<Arc<String>>,
}

impl fmt::Display for Validation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.verdict, &self.cause) {
            (TimedVerdict::Impossible { step, wrong, .. }, Some(cause)) => {
                write!(f, "step {} {} at {}: {cause}", step + 1, wrong.act, wrong.start)
            }
            (verdict, _) => verdict.fmt(f),
        }
    }
}

impl From<Moment> for Phase {
    fn from(at: Moment) -> Phase {
        if at == Moment::Start { Phase::Start } else { Phase::End }
    }
}

impl From<TimedVerdict> for Validation {
    fn from(verdict: TimedVerdict) -> Validation {
        Validation { verdict, cause: None }
    }
}
