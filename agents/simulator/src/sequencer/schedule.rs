//! What a sequencer knows of the open epoch's plan.

use std::collections::BTreeMap;

use lamma_planner::timed::SEPARATION;
use lamma_protocol::message::Request;
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{AgentId, Epoch, ScheduledStep, ScheduledSteps, StepId, StepIndex, Waits, retime};

use super::faults::TimedFaults;
use crate::arbiter::Arbiter;

#[derive(Default)]
pub(super) struct Schedule {
    pub epoch: Option<Epoch>,
    /// `None` until the sequencer's owner has told them.
    pub steps: Option<ScheduledSteps>,
    /// With slowdowns, the slots in which the steps of a temporal plan really start.
    slots: BTreeMap<StepId, Slot>,
    /// The next arrival at which the clock stops.
    pub arrival: Option<Time>,
}

impl Schedule {
    /// Of the open epoch, which has begun at `start`.
    pub fn new(arbiter: &Arbiter, faults: &TimedFaults, start: Option<Time>) -> Self {
        let arrival = faults.arrivals.iter().copied().find(|time| Some(*time) > start);
        Schedule { epoch: Some(arbiter.epoch()), arrival, ..Schedule::default() }
    }

    pub(crate) fn set_steps(&mut self, steps: ScheduledSteps, arbiter: &Arbiter, faults: &TimedFaults) {
        // With outages, no start is known in advance.
        if !faults.slow_spells.is_empty() && !arbiter.has_outages() {
            let factor = |(agent, index): StepId, start: Time| {
                let act = steps[&agent.0][index.index()].act.as_ref();
                let robots = act.map_or_else(|| vec![agent], |act| arbiter.members_in(agent, act));
                robots.into_iter().map(|robot| faults.factor(robot, start.units())).fold(1.0, f64::max)
            };
            self.slots = retime(&steps, &arbiter.earlier_ends(), Time::from_units(SEPARATION), factor);
        }
        self.steps = Some(steps);
    }

    pub fn step(&self, agent: AgentId, index: StepIndex) -> Option<&ScheduledStep> {
        self.steps.as_ref()?.get(&agent.0)?.get(index.index())
    }

    /// The slot in which a step starts, if there are no outages.
    pub(crate) fn slot(&self, agent: AgentId, index: StepIndex) -> Option<Slot> {
        self.slots.get(&(agent, index)).copied().or_else(|| self.step(agent, index)?.slot)
    }

    /// Moves a request to the slot in which its step really starts.
    pub(crate) fn retime(&self, agent: AgentId, request: &mut Request) {
        if let Some(slot) = self.slots.get(&(agent, request.step)) {
            request.slot = Some(*slot);
            // The new slot allows for what the step waits for.
            request.waits = Waits::default();
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.steps.as_ref().is_some_and(|steps| steps.values().all(Vec::is_empty))
    }
}
