//! The readings that a question offers, and the user's choice among them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One way to read an instruction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Reading {
    /// The mission in English.
    pub text: String,
    /// Its sub-goals in PDDL, in their order.
    pub goal: Vec<String>,
}

/// The answer to a question that a run will ask.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choice {
    /// The reading, from 1.
    pub number: usize,
    /// Its text, if the user has seen it. A chat model may offer other readings when it is asked again.
    pub text: Option<String>,
}
