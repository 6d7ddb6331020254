//! Fault injection at a logical time, for experiments that wrap the arbiter.

use lamma_protocol::AgentId;
use lamma_protocol::message::Request;

use super::Arbiter;
use crate::events::Happening;

impl Arbiter {
    /// The logical time at which `request`, the agent's next one and with open gates, would begin.
    pub fn time_of(&self, agent: AgentId, request: &Request) -> f64 {
        request.act.slot().map_or_else(|| self.clock.start(agent, &request.gates), |slot| slot.start.units())
    }

    /// For a step of a temporal plan that keeps to the clock: whether everything before it has happened.
    pub fn is_due(&self, request: &Request) -> Option<bool> {
        self.clocked_slot(request).map(|slot| self.is_turn_of(slot))
    }

    /// Temporal plans keep to the clock also with executors, so that each step begins at a known logical time. This is
    /// not journalled.
    #[doc(hidden)]
    pub fn keep_clock(&mut self) {
        self.keeps_clock = true;
    }

    /// Applies an action now, or makes the agent's next step fail. This is not journalled.
    pub fn inject(&mut self, agent: AgentId, what: Happening) {
        match what {
            Happening::Act(act) => self.befall(&act, Some(agent)),
            Happening::Fail => self.events.fail_next(agent),
        }
    }
}
