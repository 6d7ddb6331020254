//! The arbiter's rules for steps of the equipment: which members and actions belong to it, and what happens
//! when a step fails, or the epoch changes, during an enclosing step (envelope).

use lamma_pddl::Name;
use lamma_protocol::message::Request;
use lamma_protocol::{AgentId, encloses_steps, is_channel};
use lamma_structure::actions::needs_no_robot;

use crate::arbiter::Arbiter;
use crate::open_step::Begun;
use crate::open_steps::StepKey;

/// How often a failed step is repeated inside an envelope before its failure is reported and opens a new
/// epoch.
const MOST_REPETITIONS: usize = 2;

impl Arbiter {
    pub(in crate::arbiter) fn is_channel(&self, agent: AgentId) -> bool {
        self.agents.get(agent.index()).is_some_and(|spec| is_channel(spec.name.as_str()))
    }

    pub(super) fn needs_no_robot(&self, action: &Name) -> bool {
        self.domain.actions.iter().any(|own| own.name == *action && needs_no_robot(own))
    }

    /// Whether simulated steps go on into the next epoch at their planned times, since the equipment encloses further ones.
    /// A standing team, a slowdown and hidden state each have their own way through a change of epoch.
    pub(in crate::arbiter) fn has_open_envelope(&self) -> bool {
        let is_envelope = |begun: &Begun| {
            begun.request.epoch == self.epoch
                && self.is_channel(begun.agent)
                && !begun.request.waits.end.is_empty()
        };
        self.executors.is_empty()
            && self.declared.is_none()
            && self.paces.changes.is_empty()
            && !self.hides()
            && self.open.iter().any(|open| is_envelope(&open.begun))
    }

    /// Whether the step has failed within an envelope, and is now asked for again.
    pub(crate) fn is_repetition(&self, agent: AgentId, request: &Request) -> bool {
        let is_current = |begun: &&Begun| begun.request.epoch == request.epoch;
        let mut open = self.open.iter().map(|open| &open.begun).filter(is_current);
        open.any(|begun| begun.repetitions.contains(&(agent, request.step)))
    }

    /// Whether a step that has failed may be asked for again in this epoch, which is then counted. That is so while the
    /// equipment encloses steps, as a cooling surface does: a change of epoch would let its time run out.
    pub(in crate::arbiter) fn grants_repetition(&mut self, agent: AgentId, request: &Request) -> bool {
        let is_envelope = |begun: &Begun| {
            begun.request.epoch == request.epoch
                && begun.agent != agent
                && self.is_channel(begun.agent)
                && encloses_steps(begun.request.slot, &begun.request.waits)
        };
        let mut envelopes = self.open.keys();
        envelopes.retain(|&key| is_envelope(&self.open[key].begun));
        let step = (agent, request.step);
        let repetitions =
            |&key: &StepKey| self.open[key].begun.repetitions.iter().filter(|it| **it == step).count();
        let most = envelopes.iter().map(repetitions).max();
        let is_granted = request.epoch == self.epoch && most.is_some_and(|most| most < MOST_REPETITIONS);
        if is_granted {
            envelopes.into_iter().for_each(|key| self.open[key].begun.repetitions.push(step));
        }
        is_granted
    }
}
