//! Hands each epoch's schedule from the coordinator to the sequencer, as a real run does through a file.

use std::collections::BTreeMap;

use lamma_protocol::message::{Directive, Order};
use lamma_protocol::{AgentId, Epoch, ScheduledStep, ScheduledSteps};
use lamma_simulator::Simulator;

#[derive(Default)]
pub(crate) struct ScheduleTap {
    /// What the coordinator has published since it last waited for input.
    pending: BTreeMap<Epoch, ScheduledSteps>,
    written: BTreeMap<Epoch, ScheduledSteps>,
}

impl ScheduleTap {
    pub(crate) fn note(&mut self, agent: AgentId, directive: &Directive) {
        if let Order::Execute(steps) = &directive.order
            && !self.written.contains_key(&directive.epoch)
        {
            let schedule = self.pending.entry(directive.epoch).or_default();
            schedule.insert(agent.0, steps.iter().map(ScheduledStep::of).collect());
        }
    }

    /// The coordinator has published all its outputs, unless it has died on the way.
    pub(crate) fn flush(&mut self, is_alive: bool) {
        self.written.extend(std::mem::take(&mut self.pending).into_iter().filter(|_| is_alive));
    }

    pub(crate) fn supply(&self, sequencer: &mut Simulator) {
        if let Some(schedule) = sequencer.missing_schedule().and_then(|epoch| self.written.get(&epoch)) {
            sequencer.set_schedule(schedule.clone());
        }
    }
}
