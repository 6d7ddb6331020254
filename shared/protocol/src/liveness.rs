//! The supervisor's view of the robots' processes, as carried by [`Command::lost`].

use std::collections::BTreeSet;

use crate::id::AgentId;
use crate::message::Command;

/// Which robots' processes do not run. A paused robot is listed twice in [`Command::lost`], a dead one once.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Liveness {
    /// The process has ended.
    pub dead: BTreeSet<AgentId>,
    /// The process was stopped by a signal and may continue.
    pub paused: BTreeSet<AgentId>,
}

impl Liveness {
    /// Decodes a command.
    pub fn of(command: &Command) -> Self {
        let mut liveness = Liveness::default();
        for agent in &command.lost {
            if liveness.dead.remove(agent) {
                liveness.paused.insert(*agent);
            } else {
                liveness.dead.insert(*agent);
            }
        }
        liveness
    }

    /// Encodes the view for [`Command::lost`].
    pub fn lost(&self) -> Vec<AgentId> {
        let paused = self.paused.difference(&self.dead).flat_map(|agent| [agent, agent]);
        self.dead.iter().chain(paused).copied().collect()
    }
}
