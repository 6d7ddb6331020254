//! Trajectory constraints and preferences (PDDL 3; Gerevini et al., AIJ 173, 2009).
//!
//! Monitors in the planner's interpreter judge them. [`compile`] turns them into hints for search.

mod compile;
mod derived;
mod encoding;
mod exclusion;
mod metric;
mod regress;
pub mod stored;
mod task;
mod tracked;

use std::fmt;

pub use compile::{Compiled, Hints, Task, compile};
pub use encoding::Clock;
pub(crate) use metric::with_violations;
pub use regress::preserves;
pub use task::{ActionPreference, ConstrainedDomain, ConstrainedProblem, TaskConstraints};
pub use tracked::{Phase, Preference, Tracked};

use crate::ast::{Condition, Term, TypedName};
use crate::formula::{all, bind};
use crate::name::Name;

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
    /// Whenever the first holds, the second holds then or at most so much later.
    AlwaysWithin(f64, Condition, Condition),
    /// It holds from the first time until before the second.
    HoldDuring(f64, f64, Condition),
    /// It holds from this time on.
    HoldAfter(f64, Condition),
}

/// The content of `(:constraints …)`. The preferences of the goal are among it, as `at end`.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "most formulas are one constraint")]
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

impl Formula {
    /// Its conditions as one, each within the scope of its variables.
    pub fn conditions(&self) -> Condition {
        match self {
            Formula::Is(constraint) => Condition::And(constraint.conditions().into_iter().cloned().collect()),
            Formula::And(parts) => Condition::And(parts.iter().map(Formula::conditions).collect()),
            Formula::Forall(variables, inner) => {
                Condition::Forall(variables.clone(), Box::new(inner.conditions()))
            }
            Formula::Preference(_, inner) => inner.conditions(),
        }
    }

    /// The same with objects for free variables.
    pub fn bind(&self, values: &[(Name, Name)]) -> Formula {
        match self {
            Formula::Is(constraint) => Formula::Is(constraint.bind(values)),
            Formula::And(parts) => Formula::And(parts.iter().map(|part| part.bind(values)).collect()),
            Formula::Forall(variables, inner) => {
                let mut free = values.to_vec();
                free.retain(|(name, _)| variables.iter().all(|variable| variable.name != *name));
                Formula::Forall(variables.clone(), Box::new(inner.bind(&free)))
            }
            Formula::Preference(name, inner) => {
                Formula::Preference(name.clone(), Box::new(inner.bind(values)))
            }
        }
    }

    /// The goal that says the same, if it speaks of the last state alone.
    pub fn as_goal(&self) -> Option<Condition> {
        match self {
            Formula::Is(Constraint::AtEnd(goal)) => Some(goal.clone()),
            Formula::Is(_) | Formula::Preference(..) => None,
            Formula::And(parts) => parts.iter().map(Formula::as_goal).collect::<Option<Vec<_>>>().map(all),
            Formula::Forall(own, inner) => Some(Condition::Forall(own.clone(), Box::new(inner.as_goal()?))),
        }
    }

    /// Its hard constraints, each under its `forall`.
    pub fn hard(&self) -> Vec<Formula> {
        match self {
            Formula::Is(_) => vec![self.clone()],
            Formula::And(parts) => parts.iter().flat_map(Formula::hard).collect(),
            Formula::Forall(own, inner) => {
                inner.hard().into_iter().map(|one| Formula::Forall(own.clone(), Box::new(one))).collect()
            }
            Formula::Preference(..) => Vec::new(),
        }
    }

    /// Those hard constraints of a problem that bind a standing team: all that are no goal.
    pub fn lasting(formulas: &[Formula]) -> Vec<Formula> {
        formulas.iter().flat_map(Formula::hard).filter(|formula| !formula.has_goal()).collect()
    }

    /// Whether a hard constraint in it asks for something once, as a goal does, and not of all that follows.
    pub fn has_goal(&self) -> bool {
        match self {
            Formula::Is(one) => {
                matches!(one, Constraint::AtEnd(_) | Constraint::Sometime(_) | Constraint::Within(..))
            }
            Formula::And(parts) => parts.iter().any(Formula::has_goal),
            Formula::Forall(_, inner) => inner.has_goal(),
            Formula::Preference(..) => false,
        }
    }

    /// Its preferences: the variables around each, its name and its content.
    pub fn preferences(&self) -> Vec<(Vec<TypedName>, &Name, &Formula)> {
        match self {
            Formula::Is(_) => Vec::new(),
            Formula::And(parts) => parts.iter().flat_map(Formula::preferences).collect(),
            Formula::Forall(own, inner) => {
                let inner = inner.preferences().into_iter();
                inner.map(|(variables, name, body)| ([own.clone(), variables].concat(), name, body)).collect()
            }
            Formula::Preference(name, body) => vec![(Vec::new(), name, body)],
        }
    }

    /// The formula for a person.
    pub fn in_words(&self) -> String {
        match self {
            Formula::Is(constraint) => constraint.in_words(),
            Formula::And(parts) => Vec::from_iter(parts.iter().map(Formula::in_words)).join(" and "),
            Formula::Forall(own, inner) => format!("for all {}: {}", variables(own), inner.in_words()),
            Formula::Preference(name, inner) => format!("preference {name}: {}", inner.in_words()),
        }
    }
}

fn variables(all: &[TypedName]) -> String {
    let one = |variable: &TypedName| match variable.types.as_slice() {
        [] => format!("?{} - object", variable.name),
        [only] => format!("?{} - {only}", variable.name),
        several => {
            let types = Vec::from_iter(several.iter().map(Name::as_str));
            format!("?{} - (either {})", variable.name, types.join(" "))
        }
    };
    Vec::from_iter(all.iter().map(one)).join(" ")
}

impl fmt::Display for Formula {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Formula::Is(constraint) => constraint.fmt(f),
            Formula::And(parts) => {
                f.write_str("(and")?;
                parts.iter().try_for_each(|part| write!(f, " {part}"))?;
                f.write_str(")")
            }
            Formula::Forall(own, inner) => write!(f, "(forall ({}) {inner})", variables(own)),
            Formula::Preference(name, inner) => write!(f, "(preference {name} {inner})"),
        }
    }
}

impl Constraint {
    /// Its one or two conditions.
    pub fn conditions(&self) -> Vec<&Condition> {
        match self {
            Self::AtEnd(one)
            | Self::Always(one)
            | Self::Sometime(one)
            | Self::Within(_, one)
            | Self::AtMostOnce(one)
            | Self::HoldDuring(_, _, one)
            | Self::HoldAfter(_, one) => vec![one],
            Self::SometimeBefore(first, second)
            | Self::SometimeAfter(first, second)
            | Self::AlwaysWithin(_, first, second) => vec![first, second],
        }
    }

    /// The same with other conditions.
    pub fn map(&self, map: &mut dyn FnMut(&Condition) -> Condition) -> Constraint {
        match self {
            Self::AtEnd(one) => Self::AtEnd(map(one)),
            Self::Always(one) => Self::Always(map(one)),
            Self::Sometime(one) => Self::Sometime(map(one)),
            Self::Within(time, one) => Self::Within(*time, map(one)),
            Self::AtMostOnce(one) => Self::AtMostOnce(map(one)),
            Self::SometimeBefore(first, second) => Self::SometimeBefore(map(first), map(second)),
            Self::SometimeAfter(first, second) => Self::SometimeAfter(map(first), map(second)),
            Self::AlwaysWithin(time, first, second) => Self::AlwaysWithin(*time, map(first), map(second)),
            Self::HoldDuring(from, until, one) => Self::HoldDuring(*from, *until, map(one)),
            Self::HoldAfter(from, one) => Self::HoldAfter(*from, map(one)),
        }
    }

    /// The same with objects for free variables.
    pub fn bind(&self, values: &[(Name, Name)]) -> Constraint {
        let term = |(variable, object): &(Name, Name)| (variable.clone(), Term::Constant(object.clone()));
        let values = Vec::from_iter(values.iter().map(term));
        self.map(&mut |condition| bind(condition, &values))
    }

    /// The same with its times counted from `origin`.
    pub fn delayed(&self, origin: f64) -> Constraint {
        match self.clone() {
            Self::Within(time, one) => Self::Within(origin + time, one),
            Self::HoldDuring(from, until, one) => Self::HoldDuring(origin + from, origin + until, one),
            Self::HoldAfter(from, one) => Self::HoldAfter(origin + from, one),
            other => other,
        }
    }

    /// The constraint for a person.
    pub(crate) fn in_words(&self) -> String {
        match self {
            Self::AtEnd(one) => format!("{one} holds at the end"),
            Self::Always(one) => format!("{one} holds at all times"),
            Self::Sometime(one) => format!("{one} holds at some time"),
            Self::Within(time, one) => format!("{one} holds by time {time}"),
            Self::AtMostOnce(one) => format!("{one} becomes true at most once"),
            Self::SometimeBefore(first, second) => format!("{first} holds only after {second}"),
            Self::SometimeAfter(first, second) => format!("{first} is followed by {second}"),
            Self::AlwaysWithin(time, first, second) => {
                format!("{first} is followed by {second} within {time}")
            }
            Self::HoldDuring(from, until, one) => format!("{one} holds from time {from} until {until}"),
            Self::HoldAfter(from, one) => format!("{one} holds from time {from} on"),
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
            Self::AlwaysWithin(time, first, second) => write!(f, "(always-within {time} {first} {second})"),
            Self::HoldDuring(from, until, one) => write!(f, "(hold-during {from} {until} {one})"),
            Self::HoldAfter(from, one) => write!(f, "(hold-after {from} {one})"),
        }
    }
}
