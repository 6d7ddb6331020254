//! A constraint together with what the states so far have left of it.

use super::{Constraint, Formula};
use crate::name::Name;

/// The state of a constraint's automaton.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Phase {
    /// Nothing is to be remembered.
    #[default]
    Idle,
    /// What it waits for has held. It asks for nothing more.
    Met,
    /// The condition of an `at-most-once` holds.
    Holding,
    /// That condition has held, and holds no more.
    Ended,
    /// A condition has yet to hold, by this time if there is one.
    Pending(Option<f64>),
    /// The condition of a `hold-during` or `hold-after` is false before its time.
    Unready,
    /// The last state breaks it. It is enforced again once it is restored.
    Broken,
}

impl Phase {
    /// Its name and time, for storing it.
    pub fn parts(self) -> (&'static str, Option<f64>) {
        match self {
            Phase::Idle => ("idle", None),
            Phase::Met => ("met", None),
            Phase::Holding => ("holding", None),
            Phase::Ended => ("ended", None),
            Phase::Pending(due) => ("pending", due),
            Phase::Unready => ("unready", None),
            Phase::Broken => ("broken", None),
        }
    }

    /// Reverses [`Phase::parts`].
    pub fn from_parts(name: &str, due: Option<f64>) -> Option<Phase> {
        let all = [
            Phase::Idle,
            Phase::Met,
            Phase::Holding,
            Phase::Ended,
            Phase::Pending(due),
            Phase::Unready,
            Phase::Broken,
        ];
        all.into_iter().find(|phase| phase.parts().0 == name)
    }
}

/// A constraint without free variables, in its present phase.
#[derive(Clone, Debug, PartialEq)]
pub struct Tracked {
    /// Its times are those of the task's clock.
    pub constraint: Constraint,
    /// Of an `always` with several instances, [`Phase::Broken`] if one is.
    pub phase: Phase,
}

impl Tracked {
    /// The same on a clock that is so much ahead.
    pub fn delayed(&self, by: f64) -> Tracked {
        let phase = match self.phase {
            Phase::Pending(due) => Phase::Pending(due.map(|due| due + by)),
            other => other,
        };
        Tracked { constraint: self.constraint.delayed(by), phase }
    }
}

/// One preference, without free variables.
#[derive(Clone, Debug, PartialEq)]
pub struct Preference {
    /// What the metric calls it. The instances of a `forall` share it.
    pub name: Name,
    /// What it asks for.
    pub formula: Formula,
    /// What is left of that.
    pub parts: Vec<Tracked>,
    /// It is violated whatever follows.
    pub is_lost: bool,
    /// It is violated if the plan ends here.
    pub is_violated: bool,
}
