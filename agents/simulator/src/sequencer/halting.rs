//! Sequencing in which a fault takes effect before the first step that begins at or after its time, and the next plan
//! starts when all running steps have ended.
//!
//! Time advances only when every robot with an enabled step has asked for it. Executors' steps take real time, so a team
//! that has executors is held back only at a fault's time.

use std::collections::BTreeMap;

use lamma_protocol::internal::{Packet, Payload, Request};
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, StepIndex};

use super::{Held, Sequencer};
use crate::arbiter::Injection;
use crate::events::Happening;

#[derive(Default)]
pub(super) struct Round {
    /// The last step of each robot that the arbiter was given.
    released: BTreeMap<AgentId, StepIndex>,
    /// The last step that was made to fail.
    failed: Option<(AgentId, StepIndex)>,
    /// The last step of a temporal plan that begins before the arrival has been released.
    stops_at_arrival: bool,
}

impl Sequencer {
    pub(super) fn advance_between_halts(&mut self) {
        if self.round.schedule.is_none() && !self.faults.slow_spells.is_empty() {
            return;
        }
        loop {
            self.release_steps_before_faults();
            let earliest = self.earliest();
            if let Some(arrival) = self.due_arrival(earliest.as_ref().map(|(time, _)| *time)) {
                self.inject_until(arrival.units());
                if self.arbiter.dying().is_empty() {
                    self.arbiter.pause_for_arrival(arrival);
                }
                return;
            }
            let Some((time, agents)) = earliest else { return };
            self.inject_until(time);
            if !self.arbiter.dying().is_empty() || self.arbiter.pauses_at(time) {
                return;
            }
            for agent in agents {
                let Some(held) = self.round.held.remove(&agent) else { continue };
                if self.inject_failure(agent, time) || self.fail_at_rate(agent, time) {
                    self.round.halting.failed = Some((agent, held.request.step));
                }
                self.arbiter.set_slowdown(agent, self.faults.factor(agent, time));
                self.release(agent, held);
            }
        }
    }

    fn inject_until(&mut self, time: f64) {
        self.inject(|fault| fault.time <= time && fault.happening != Some(Happening::Fail));
    }

    /// The earliest logical time of an enabled step, and who acts then; None until all enabled steps are held.
    fn earliest(&self) -> Option<(f64, Vec<AgentId>)> {
        // A temporal plan fixes the order of all begins.
        let turn = |(agent, Held { request, .. }): (&AgentId, &Held)| {
            Some(self.arbiter.is_due(request)?.then(|| (self.arbiter.time_of(*agent, request), vec![*agent])))
        };
        let mut clocked = self.round.held.iter().filter_map(turn).peekable();
        if clocked.peek().is_some() {
            return clocked.flatten().next();
        }
        let mut enabled = Vec::new();
        for (agent, steps) in self.round.schedule.as_ref()? {
            let agent = AgentId(*agent);
            let next = self.next_of(agent)?;
            let step = steps.get(next.index());
            if step.is_some_and(|step| step.gates.iter().all(|gate| self.arbiter.is_open(*gate))) {
                let held = self.round.held.get(&agent).filter(|held| held.request.step == next)?;
                enabled.push((agent, self.arbiter.time_of(agent, &held.request)));
            }
        }
        let time = enabled.iter().map(|(_, time)| *time).min_by(f64::total_cmp)?;
        Some((time, enabled.into_iter().filter(|(_, own)| *own <= time).map(|(agent, _)| agent).collect()))
    }

    /// The epoch's arrival, once all steps before it have begun.
    fn due_arrival(&self, next_begin: Option<f64>) -> Option<Time> {
        let arrival = self.round.arrival?;
        let is_due = next_begin.is_some_and(|time| Time::from_units(time) >= arrival)
            || self.round.halting.stops_at_arrival && self.arbiter.reached_time() >= Some(arrival)
            || self.round.schedule.as_ref().is_some_and(|steps| steps.values().all(Vec::is_empty));
        is_due.then_some(arrival)
    }

    /// The first failure that a rate has drawn for the robot since its last one.
    fn next_draw(&mut self, agent: AgentId) -> Option<f64> {
        let last = self.arbiter.failed_at(agent);
        self.faults.next_failure(agent, |time| Some(time) <= last)
    }

    /// Makes the robot's next step fail if a rate has drawn a failure since its last. Several fail one attempt: after a
    /// long wait they would otherwise look like an action that keeps failing.
    fn fail_at_rate(&mut self, agent: AgentId, time: f64) -> bool {
        let fails = self.next_draw(agent).is_some_and(|draw| draw <= time);
        if fails {
            self.arbiter.submit_injection(Injection::FailureAtRate(agent, time));
        }
        fails
    }

    /// In a team with executors, lets the steps begin that start before every pending fault.
    fn release_steps_before_faults(&mut self) {
        // Time stands still from a failure until its step is done after all, or a new epoch begins.
        let is_undone = |(agent, step): (AgentId, StepIndex)| self.next_of(agent) <= Some(step);
        let is_halted = !self.arbiter.dying().is_empty() || self.round.halting.failed.is_some_and(is_undone);
        if !self.has_executors || is_halted {
            return;
        }
        let drawn =
            Vec::from_iter(self.faults.failing_robots().into_iter().filter_map(|it| self.next_draw(it)));
        let first_fault = self.faults.once.iter().map(|fault| fault.time).chain(drawn).min_by(f64::total_cmp);
        let is_early = |agent: AgentId, request: &Request| {
            // The time of a step that is asked for ahead, or behind a closed gate, is not known yet.
            let is_enabled = self.next_of(agent) == Some(request.step)
                && request.gates.iter().all(|gate| self.arbiter.is_open(*gate));
            first_fault.is_none_or(|time| is_enabled && self.arbiter.time_of(agent, request) < time)
        };
        let early = self.round.held.iter().filter(|(agent, held)| is_early(**agent, &held.request));
        for agent in Vec::from_iter(early.map(|(agent, _)| *agent)) {
            if let Some(held) = self.round.held.remove(&agent) {
                self.release(agent, held);
            }
        }
    }

    fn release(&mut self, agent: AgentId, held: Held) {
        self.round.halting.released.insert(agent, held.request.step);
        self.forward(agent, held);
    }

    /// Whether the arbiter was given this step, which it may still be holding back itself.
    pub(super) fn was_released(&self, agent: AgentId, step: StepIndex) -> bool {
        Some(&step) <= self.round.halting.released.get(&agent)
    }

    pub(super) fn forward(&mut self, agent: AgentId, Held { revision, mut request, link, .. }: Held) {
        // The arbiter runs its clock on to the plan's next begin, which may be long after the arrival.
        if let Some((slot, arrival)) = request.slot.as_mut().zip(self.round.arrival)
            && slot.next >= Some(arrival)
        {
            slot.next = Some(arrival);
            self.round.halting.stops_at_arrival = true;
        }
        let payload = match link {
            Some(link) => link.payload(agent, Some(request)),
            None => Payload::Request(agent, request),
        };
        self.tell_arbiter(agent, Packet { revision, payload });
    }
}
