//! Robots' requests for steps that the arbiter has not judged yet, since they wait for a delay or for other
//! steps. They are not journalled: the robots repeat them. This has nothing to do with an operator's hold.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::message::Request;
use lamma_protocol::status::Session;
use lamma_protocol::{AgentId, Tick};

use crate::work;

pub(super) struct Held {
    pub request: Request,
    pub session: Option<Session>,
    /// The attempt that it is to follow, if it is asked for ahead.
    pub after: Option<String>,
    /// When its delay is over; `None` once it waits only for other steps.
    pub due: Option<Tick>,
}

/// The waiting requests, at most one for each robot.
#[derive(Default)]
pub(super) struct HeldRequests {
    requests: BTreeMap<AgentId, Held>,
    delays: BTreeSet<(Tick, AgentId)>,
    /// The robots whose request has no delay.
    undelayed: BTreeSet<AgentId>,
    /// Instead of those: the robots whose step waits for its rank in the open epoch's temporal plan.
    ranked: BTreeSet<(u32, AgentId)>,
}

impl HeldRequests {
    pub fn insert(&mut self, agent: AgentId, held: Held) {
        self.remove(agent);
        match held.due {
            Some(due) => self.delays.insert((due, agent)),
            None => self.undelayed.insert(agent),
        };
        self.requests.insert(agent, held);
    }

    /// As `insert`, for a request without a delay that need not be looked at before the turn of its rank.
    pub(crate) fn insert_ranked(&mut self, agent: AgentId, held: Held, rank: u32) {
        self.remove(agent);
        self.ranked.insert((rank, agent));
        self.requests.insert(agent, held);
    }

    /// The plan of the ranks is over.
    pub(crate) fn forget_ranks(&mut self) {
        self.undelayed.extend(std::mem::take(&mut self.ranked).into_iter().map(|(_, agent)| agent));
    }

    pub fn remove(&mut self, agent: AgentId) -> Option<Held> {
        let held = self.requests.remove(&agent)?;
        match held.due {
            Some(due) => self.delays.remove(&(due, agent)),
            None => {
                self.undelayed.remove(&agent)
                    || held.request.slot.is_some_and(|slot| self.ranked.remove(&(slot.rank, agent)))
            }
        };
        Some(held)
    }

    pub fn get(&self, agent: AgentId) -> Option<&Held> {
        self.requests.get(&agent)
    }

    pub fn count(&self) -> usize {
        self.requests.len()
    }

    /// When the first delay is over.
    pub(crate) fn next_due(&self) -> Option<Tick> {
        self.delays.first().map(|(due, _)| *due)
    }

    /// The robots whose request has no delay left, and waits for no rank after `next_rank`.
    pub(crate) fn due_at(&self, now: Tick, next_rank: u32) -> Vec<AgentId> {
        let over = self.delays.iter().take_while(|(due, _)| *due <= now).map(|(_, agent)| *agent);
        let in_turn = self.ranked.iter().take_while(|(rank, _)| *rank <= next_rank).map(|(_, agent)| *agent);
        let mut agents = Vec::from_iter(self.undelayed.iter().copied().chain(over).chain(in_turn));
        work::count(agents.len());
        agents.sort_unstable();
        agents
    }
}
