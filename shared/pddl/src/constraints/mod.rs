//! Trajectory constraints and preferences (PDDL 3; Gerevini et al., AIJ 173, 2009), and their compilation into plain PDDL.

mod compile;
mod preferences;
mod regress;

use std::fmt;

pub use compile::{Compiled, Task, compile};
pub(crate) use preferences::with_violations;
pub use preferences::{Preference, Preferences};
pub use regress::preserves;

use crate::ast::{Condition, Domain, Problem, TypedName};
use crate::durative::TimedDomain;
use crate::name::Name;
use crate::timing::{TimedProblem, Timing};

/// The function that counts the violated preferences of a name. That name is its argument.
pub(crate) const IS_VIOLATED: &str = "is-violated";

/// A requirement on the sequence of states of a plan.
#[derive(Clone, Debug, PartialEq)]
pub enum Constraint {
    /// It holds in the last state.
    AtEnd(Condition),
    /// It holds in every state.
    Always(Condition),
    /// It holds in some state.
    Sometime(Condition),
    /// It holds in some state up to this time.
    Within(f64, Condition),
    /// It does not become true a second time.
    AtMostOnce(Condition),
    /// Whenever the first holds, the second has held in an earlier state.
    SometimeBefore(Condition, Condition),
    /// Whenever the first holds, the second holds then or later.
    SometimeAfter(Condition, Condition),
}

/// The content of `(:constraints …)`. The preferences of the goal are among it, as `at end`.
#[derive(Clone, Debug, PartialEq)]
pub enum Formula {
    /// One constraint.
    Is(Constraint),
    /// All of them.
    And(Vec<Formula>),
    /// For all values of the variables.
    Forall(Vec<TypedName>, Box<Formula>),
    /// It may be violated, at the price that the metric gives its name.
    Preference(Name, Box<Formula>),
}

/// A problem with its constraints.
#[derive(Clone, Debug, PartialEq)]
pub struct ConstrainedProblem {
    /// The rest of it. Its metric may count violations.
    pub timed: TimedProblem,
    /// Empty for a problem without PDDL 3.
    pub constraints: Vec<Formula>,
}

impl ConstrainedProblem {
    /// The checked problem and its domain as a plain task: see [`compile`].
    pub fn compiled(self, domain: TimedDomain) -> Result<(Domain, Problem, Timing, Compiled), String> {
        let mut timing = Timing::new(domain.durative, self.timed.literals);
        let (mut domain, mut problem) = (domain.domain, self.timed.problem);
        let Problem { objects, init, goal, metric, .. } = &mut problem;
        let task =
            Task { domain: &mut domain, timing: &mut timing, objects, init, goal, metric, exempt: None };
        let compiled = compile(&self.constraints, task)?;
        Ok((domain, problem, timing, compiled))
    }
}

impl Formula {
    /// Its conditions as one, each within the scope of its variables.
    pub(crate) fn conditions(&self) -> Condition {
        match self {
            Formula::Is(constraint) => Condition::And(constraint.conditions().into_iter().cloned().collect()),
            Formula::And(parts) => Condition::And(parts.iter().map(Formula::conditions).collect()),
            Formula::Forall(variables, inner) => {
                Condition::Forall(variables.clone(), Box::new(inner.conditions()))
            }
            Formula::Preference(_, inner) => inner.conditions(),
        }
    }
}

impl Constraint {
    fn conditions(&self) -> Vec<&Condition> {
        match self {
            Self::AtEnd(one) | Self::Always(one) | Self::Sometime(one) => vec![one],
            Self::Within(_, one) | Self::AtMostOnce(one) => vec![one],
            Self::SometimeBefore(first, second) | Self::SometimeAfter(first, second) => vec![first, second],
        }
    }

    fn map(&self, map: &dyn Fn(&Condition) -> Condition) -> Constraint {
        match self {
            Self::AtEnd(one) => Self::AtEnd(map(one)),
            Self::Always(one) => Self::Always(map(one)),
            Self::Sometime(one) => Self::Sometime(map(one)),
            Self::Within(time, one) => Self::Within(*time, map(one)),
            Self::AtMostOnce(one) => Self::AtMostOnce(map(one)),
            Self::SometimeBefore(first, second) => Self::SometimeBefore(map(first), map(second)),
            Self::SometimeAfter(first, second) => Self::SometimeAfter(map(first), map(second)),
        }
    }

    /// The constraint for a person.
    pub fn in_words(&self) -> String {
        match self {
            Self::AtEnd(one) => format!("{one} holds at the end"),
            Self::Always(one) => format!("{one} holds at all times"),
            Self::Sometime(one) => format!("{one} holds at some time"),
            Self::Within(time, one) => format!("{one} holds by time {time}"),
            Self::AtMostOnce(one) => format!("{one} becomes true at most once"),
            Self::SometimeBefore(first, second) => format!("{first} holds only after {second}"),
            Self::SometimeAfter(first, second) => format!("{first} is followed by {second}"),
        }
    }
}

impl fmt::Display for Constraint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::AtEnd(one) => write!(f, "(at end {one})"),
            Self::Always(one) => write!(f, "(always {one})"),
            Self::Sometime(one) => write!(f, "(sometime {one})"),
            Self::Within(time, one) => write!(f, "(within {time} {one})"),
            Self::AtMostOnce(one) => write!(f, "(at-most-once {one})"),
            Self::SometimeBefore(first, second) => write!(f, "(sometime-before {first} {second})"),
            Self::SometimeAfter(first, second) => write!(f, "(sometime-after {first} {second})"),
        }
    }
}
