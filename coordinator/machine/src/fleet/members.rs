//! The roster, with the robots told apart from the channels of the equipment.

use std::collections::BTreeSet;
use std::ops::{Deref, DerefMut};

use lamma_protocol::AgentId;

use super::roster::Roster;

/// Channels join, fall silent and return like robots, so the roster has both. Only robots can be given jobs.
#[derive(Debug)]
pub struct Members {
    roster: Roster,
    channels: BTreeSet<AgentId>,
}

impl Members {
    /// All are robots.
    pub fn new(members: usize) -> Self {
        Members { roster: Roster::new(members), channels: BTreeSet::new() }
    }

    pub(crate) fn set_channels(&mut self, channels: impl Iterator<Item = usize>) {
        self.channels = channels.map(|member| AgentId(member as u16)).collect();
    }

    /// Robots that can be given work, by index.
    pub fn available(&self) -> Vec<usize> {
        let mut available = self.roster.available();
        available.retain(|&member| !self.channels.contains(&AgentId(member as u16)));
        available
    }

    /// The channels that can be given steps, by index.
    pub fn available_channels(&self) -> Vec<usize> {
        let is_out = |agent: &AgentId| {
            self.lost_reason(*agent).is_some()
                || self.in_doubt.contains(agent)
                || self.unavailable.contains_key(agent)
        };
        self.channels.iter().filter(|agent| !is_out(agent)).map(|agent| agent.index()).collect()
    }

    /// Whether news of this member only repeats that of the first channel: all have one process and one executor.
    pub fn is_further_channel(&self, agent: AgentId) -> bool {
        self.channels.contains(&agent) && self.channels.first() != Some(&agent)
    }

    pub(crate) fn living_robots(&self) -> impl Iterator<Item = AgentId> + '_ {
        self.alive().filter(|agent| !self.channels.contains(agent))
    }
}

impl Deref for Members {
    type Target = Roster;

    fn deref(&self) -> &Roster {
        &self.roster
    }
}

impl DerefMut for Members {
    fn deref_mut(&mut self) -> &mut Roster {
        &mut self.roster
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_channel_gets_steps_but_no_jobs() {
        let mut members = Members::new(4);
        members.set_channels(2..4);
        members.in_doubt.insert(AgentId(2));
        assert_eq!((members.available(), members.available_channels()), (vec![0, 1], vec![3]));
    }
}
