//! The supervisor's view of the robots' processes.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::id::AgentId;

/// Which robots' processes do not run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Liveness {
    /// The process has ended.
    pub dead: BTreeSet<AgentId>,
    /// The process was stopped by a signal and may continue.
    pub paused: BTreeSet<AgentId>,
}
