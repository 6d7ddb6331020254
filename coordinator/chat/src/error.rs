//! The error of a request that has had no usable answer.

use thiserror::Error;

/// Why a language model has given no usable answer.
#[derive(Debug, Error)]
pub enum LmError {
    /// The endpoint could not be reached or answered with an error, and the tries are used up.
    #[error("language model endpoint: {0}")]
    Endpoint(String),
    /// The answers did not pass the checks, and the tries are used up.
    #[error("the language model's answer was not usable after {tries} attempts: {last}")]
    Unusable {
        /// How many answers were read.
        tries: u32,
        /// What was wrong with the last.
        last: String,
    },
    /// Out of time.
    #[error("the language model gave no answer within {0} s")]
    Deadline(u64),
    /// What another answer could cost is more than is left.
    #[error("the language model's budget of {0} tokens is exhausted: raise --lm-budget")]
    Budget(u64),
    /// The run is over.
    #[error("cancelled")]
    Cancelled,
    /// A setting is missing or wrong.
    #[error("{0}")]
    Configuration(String),
}

impl LmError {
    /// The error without the details of a rejected answer, whose keys mean nothing to the user.
    pub fn briefly(&self) -> String {
        match self {
            LmError::Unusable { tries: 1, .. } => "its answer was not usable".to_owned(),
            LmError::Unusable { tries, .. } => format!("none of its {tries} answers was usable"),
            other => other.to_string(),
        }
    }
}
