//! What a team has put back, as results and mission statuses report it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What became of the facts in the world's `[restore]` table that a mission's steps have changed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct TidyResult {
    /// The PDDL literals that hold again.
    pub restored: Vec<String>,
    /// Those that do not. They have no effect on the outcome.
    pub left: Vec<LeftFact>,
}

/// A literal that the team has not restored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LeftFact {
    /// The PDDL literal that held before.
    pub fact: String,
    /// Why it was not restored.
    pub reason: String,
}
