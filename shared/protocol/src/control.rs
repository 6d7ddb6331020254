//! What the coordinator publishes on [`Topic::Grant`](crate::Topic::Grant): the epoch, and the operator's input.

use serde::{Deserialize, Serialize};

use crate::message::Grant;

/// How many interventions may be unacknowledged at once. The frame keeps as many refusals.
pub const MAX_INTERVENTIONS: usize = 64;

/// The coordinator's whole view, for the arbiter.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Control {
    /// The epoch to open.
    pub grant: Grant,
    /// Open it at once, and let running attempts go on with their reservations. Otherwise the arbiter first waits
    /// for them.
    pub carry_over: bool,
    /// Numbered in increasing order. Each is repeated until [`Status::handled`](crate::Status::handled) reaches it.
    pub interventions: Vec<(u64, Intervention)>,
}

/// Input to the world state from outside the plan.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Intervention {
    /// PDDL literals and assignments that are so; all are applied, or none.
    Observe(Vec<String>),
    /// Settles an attempt that is in doubt.
    Resolve {
        /// Its id.
        attempt: String,
        /// Whether the action had its effects.
        done: bool,
        /// Corrections, applied afterwards.
        observed: Vec<String>,
    },
    /// Asks an executor to stop.
    Stop {
        /// The attempt's id.
        attempt: String,
    },
}
