//! The constraints that the arbiter watches, as its frames and its journal have them.

use serde::{Deserialize, Serialize};

use crate::prohibition::Prohibition;

/// The constraints of the problem, or one standing rule, and what the states so far have left of them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MonitorRecord {
    /// The rule's id, or `:constraints` for those of the problem.
    pub id: String,
    /// The rule in PDDL 3; `None` for the problem's, which every process reads from its files.
    pub constraint: Option<String>,
    /// The rule in the user's own words, if it was given so.
    pub source: Option<String>,
    /// The actions that the rule forbids beside its constraint.
    pub prohibitions: Vec<Prohibition>,
    /// When it was added. Its times count from then.
    pub origin: f64,
    /// The instances that are not as they begin.
    pub instances: Vec<InstanceRecord>,
}

/// One operator of a constraint, for one choice of objects.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct InstanceRecord {
    /// The position of the operator.
    pub clause: u32,
    /// The objects.
    pub objects: Vec<String>,
    /// The state of its automaton, such as `pending`.
    pub phase: String,
    /// The deadline of one that is pending.
    pub due: Option<f64>,
    /// It has been broken.
    pub is_violated: bool,
}
