//! The deadlines, earliest times and invariants of a mission.

use std::fmt;

use lamma_pddl::ast::Condition;
use lamma_pddl::{Constraint, Formula, not};
use serde::{Deserialize, Serialize};

/// What a mission asks for beside its goals and prohibitions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum MissionConstraint {
    /// A goal is reached by this logical time.
    Within { time: f64, goal: Condition },
    /// The work on a goal, with the picking up of its load, begins at this logical time or later.
    NotBefore { time: f64, goal: Condition },
    /// No step makes this false.
    Always { condition: Condition },
}

impl MissionConstraint {
    pub fn formula(&self) -> Formula {
        match self.clone() {
            Self::Within { time, goal } => Formula::Is(Constraint::Within(time, goal)),
            Self::NotBefore { time, goal } => Formula::Is(Constraint::HoldDuring(0.0, time, not(goal))),
            Self::Always { condition } => Formula::Is(Constraint::Always(condition)),
        }
    }
}

impl fmt::Display for MissionConstraint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotBefore { time, goal } => {
                write!(f, "the work on {goal} does not begin before time {time}")
            }
            _ => f.write_str(&self.formula().in_words()),
        }
    }
}

/// Whether only a step can break it. What asks for something to be done needs a mission to do it.
pub fn only_forbids(formula: &Formula) -> bool {
    match formula {
        Formula::Is(one) => {
            matches!(one, Constraint::Always(_) | Constraint::AtMostOnce(_) | Constraint::SometimeBefore(..))
        }
        Formula::And(parts) => parts.iter().all(only_forbids),
        Formula::Forall(_, inner) => only_forbids(inner),
        Formula::Preference(..) => false,
    }
}
