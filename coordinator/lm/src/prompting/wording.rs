//! The variants of the prompts that ablations compare.

use serde::{Deserialize, Serialize};

/// What a model is told and asked for; different ones to compare with.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wording {
    /// Only the names of things and robots: neither where things are and what they afford, nor what actions need.
    pub bare: bool,
    /// The model says which robots do a sub-task.
    pub allocate: bool,
    /// The instruction is not divided.
    #[serde(default)]
    pub whole: bool,
}
