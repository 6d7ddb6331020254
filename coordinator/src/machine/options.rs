//! Optional settings of the coordinator.

use serde::{Deserialize, Serialize};

/// Settings beside [`CoordinatorConfig`](super::CoordinatorConfig). Start from `Options::default()` and pass them to
/// [`Coordinator::with_options`](super::Coordinator::with_options).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Options {
    /// How long to wait for a paused or unreachable robot that nobody can replace, in milliseconds.
    pub return_timeout_ms: u64,
}

impl Default for Options {
    fn default() -> Self {
        Options { return_timeout_ms: 10_000 }
    }
}
