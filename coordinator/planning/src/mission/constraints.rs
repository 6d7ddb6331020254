//! The deadlines, invariants and preferences of a mission.

use std::fmt;

use lamma_pddl::ast::Condition;
use lamma_pddl::{Constraint, Formula};
use serde::{Deserialize, Serialize};

/// What a mission asks for beside its goals and prohibitions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum MissionConstraint {
    /// A goal is reached by this logical time.
    Within { time: f64, goal: Condition },
    /// No step makes this false.
    Always { condition: Condition },
    /// A preference of the problem that is planned for, and may be given up.
    Preference { name: String, constraint: Formula },
}

impl MissionConstraint {
    pub fn formula(&self) -> Formula {
        match self.clone() {
            Self::Within { time, goal } => Formula::Is(Constraint::Within(time, goal)),
            Self::Always { condition } => Formula::Is(Constraint::Always(condition)),
            Self::Preference { name, constraint } => {
                Formula::Preference(name.as_str().into(), Box::new(constraint))
            }
        }
    }
}

impl fmt::Display for MissionConstraint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.formula().in_words())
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
