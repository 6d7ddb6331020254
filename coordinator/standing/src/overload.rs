//! How `status` says that the coordinator cannot keep up with its team. The serde form is that of the control socket.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const ADVICE: &str = "submit fewer missions at a time, take robots off duty, or give the team more CPU time: a faster \
                      host, fewer other programs, or `--workers auto`";

/// The coordinator cannot keep up with its team.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Overload {
    /// How far it is behind.
    pub delay_ms: u64,
    /// What is late, and what to do about it, as a sentence.
    pub reason: String,
    /// Set if the answer has not waited for the coordinator. The missions' states and reasons are then the last that it
    /// has published, and everything else is this old.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub age_ms: Option<u64>,
}

impl Overload {
    /// `what` has lasted for `delay`.
    pub fn new(what: &str, delay: Duration) -> Overload {
        let reason = format!("{what} for {:.1} s; {ADVICE}", delay.as_secs_f64());
        Overload { delay_ms: delay.as_millis() as u64, reason, age_ms: None }
    }
}
