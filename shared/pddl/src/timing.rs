//! The temporal part of a task, kept as a table beside the flat [`Domain`] and [`Problem`].

use std::collections::BTreeMap;

use crate::ast::{Domain, GroundAtom, Problem};
use crate::durative::DurativeAction;

/// A timed initial literal (PDDL 2.2): `(at 15 (not (van-here)))`.
#[derive(Clone, Debug, PartialEq)]
pub struct TimedLiteral {
    /// When it takes effect.
    pub time: f64,
    /// The fact.
    pub atom: GroundAtom,
    /// Whether the fact holds from then on.
    pub holds: bool,
}

/// A problem with its timed initial literals.
#[derive(Clone, Debug, PartialEq)]
pub struct TimedProblem {
    /// Everything but the timed literals.
    pub problem: Problem,
    /// The timed literals, in the order of the text.
    pub literals: Vec<TimedLiteral>,
}

/// How soon a job is wanted. Neither value makes a plan invalid.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Urgency {
    /// Jobs of a higher priority go first.
    pub priority: i32,
    /// When it should end.
    pub due: Option<f64>,
}

impl Urgency {
    /// A job is on time until so long after it is due, which allows for the gaps between steps.
    pub const GRACE: f64 = 0.05;

    /// Of a job for which both are given. A priority of 0 is none.
    #[must_use]
    pub fn and(self, other: Urgency) -> Urgency {
        let priority = [self.priority, other.priority].into_iter().filter(|it| *it != 0).max().unwrap_or(0);
        Urgency { priority, due: self.due.into_iter().chain(other.due).reduce(f64::min) }
    }
}

/// What a flat domain and problem leave out.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Timing {
    /// The durative actions. Each stands for the flat action of the same name.
    pub durative: Vec<DurativeAction>,
    /// The timed initial literals.
    pub literals: Vec<TimedLiteral>,
    /// Whether the world lets a robot's steps overlap wherever the actions permit it.
    pub overlapping_steps: bool,
    /// Whether the world says that a unit of time is a second.
    pub is_in_seconds: bool,
    /// What has been added to each deadline for the gaps between steps. People are shown the deadlines without it.
    pub gap_allowance: f64,
    /// Whether some ways are longer than in the user's own description, so that no argument about time proves anything.
    pub has_detours: bool,
    /// By the fact of a job.
    pub urgencies: BTreeMap<GroundAtom, Urgency>,
    /// Whether a standing team's rows may add and replace timed literals.
    pub is_amendable: bool,
}

impl Timing {
    /// The table of these actions and literals.
    pub fn new(durative: Vec<DurativeAction>, literals: Vec<TimedLiteral>) -> Self {
        Timing { durative, literals, ..Timing::default() }
    }

    /// Whether the task is not temporal.
    pub fn is_empty(&self) -> bool {
        self.durative.is_empty() && self.literals.is_empty()
    }

    /// The durative actions that `domain` has: a robot's domain may have only some.
    pub fn actions_of<'a>(&'a self, domain: &'a Domain) -> impl Iterator<Item = &'a DurativeAction> {
        self.durative.iter().filter(|action| domain.actions.iter().any(|flat| flat.name == action.name))
    }
}
