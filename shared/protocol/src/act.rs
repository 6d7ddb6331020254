//! Ground actions, and the *gates* (precedence constraints) that order them.

use serde::{Deserialize, Serialize};

use crate::id::{AgentId, StepIndex};

/// A ground action, by name: PDDL names cross the wire, never indices.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Act {
    /// The action.
    pub action: String,
    /// Its arguments.
    pub args: Vec<String>,
}

impl Act {
    /// The act of these names.
    pub fn new<T: std::fmt::Display>(
        action: impl std::fmt::Display,
        args: impl IntoIterator<Item = T>,
    ) -> Self {
        Act { action: action.to_string(), args: args.into_iter().map(|a| a.to_string()).collect() }
    }
}

impl std::fmt::Display for Act {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}", self.action)?;
        self.args.iter().try_for_each(|a| write!(f, " {a}"))
    }
}

/// Open when `agent` has done at least `done` steps of the epoch (an event count: Reed & Kanodia,
/// "Synchronization with eventcounts and sequencers", CACM 22(2), 1979). A barrier is a set of gates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Gate {
    /// Whose progress.
    pub agent: AgentId,
    /// How many steps it must have done.
    pub done: StepIndex,
}
