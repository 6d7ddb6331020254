//! Sequencing in which running steps continue. The clock stops at the exact time of each arrival and fault.
//!
//! At one time, steps end first. Disturbances, kills and arrivals follow in this order, and then steps begin.

use std::collections::BTreeMap;

use lamma_protocol::internal::{Request, ScheduledSteps, StepId};
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{AgentId, StepIndex, Tick};

use super::{OneOffFault, Sequencer};
use crate::arbiter::Injection;
use crate::events::Happening;

#[derive(Default)]
pub(super) struct Round {
    /// The starts of a temporal plan's steps, by rank.
    begins: Vec<(Time, AgentId)>,
    /// The robot whose request the clock waits for.
    awaited: Option<AgentId>,
    /// When the wall-clock delay of the next step is over.
    pub wakes_at: Option<Tick>,
}

impl Round {
    /// `retimed` has the slots that differ from the schedule's.
    pub fn new(schedule: &ScheduledSteps, retimed: &BTreeMap<StepId, Slot>) -> Round {
        let mut slots = Vec::new();
        for (&agent, steps) in schedule {
            for (index, step) in (0..).map(StepIndex).zip(steps) {
                let slot = retimed.get(&(AgentId(agent), index)).copied().or(step.slot);
                slots.extend(slot.map(|slot| (slot.rank, slot.start, AgentId(agent))));
            }
        }
        slots.sort_unstable();
        Round {
            begins: slots.into_iter().map(|(_, start, agent)| (start, agent)).collect(),
            ..Round::default()
        }
    }
}

/// A failure waits for the robot's next step, and so does not stop the clock.
fn stops_clock(fault: &OneOffFault) -> bool {
    fault.happening != Some(Happening::Fail)
}

impl Sequencer {
    pub(super) fn advance_continuously(&mut self) {
        self.round.continuing.wakes_at = None;
        // Most requests of a large team come before their turn, and must cost no pass over the team.
        if self.round.continuing.awaited.is_some_and(|agent| self.request_of(agent).is_none()) {
            return;
        }
        while self.round.schedule.is_some() && !self.arbiter.is_stopped() && self.next_event() {}
    }

    /// Lets one thing happen. False if there is none, or a robot's request is needed for it.
    fn next_event(&mut self) -> bool {
        self.round.continuing.awaited = None;
        let (now, begin) = (self.arbiter.time(), self.next_begin());
        let idle_until = || self.round.arrival.filter(|_| self.is_idle());
        // Nothing that is due after the last step's end may hold up the run, unless a goal is still to come.
        let (horizon, includes_horizon) = match (begin, self.arbiter.busy_until()) {
            (Some((start, _)), _) => (start, true),
            (None, Some(end)) => (end, false),
            (None, None) => match idle_until() {
                Some(arrival) => (arrival, true),
                None => return false,
            },
        };
        let stop = self.next_stop().filter(|stop| *stop < horizon || includes_horizon && *stop == horizon);
        let time = stop.unwrap_or(horizon);
        if time > now {
            self.arbiter.submit_injection(Injection::Advance(time));
        } else if stop.is_some() {
            self.stop_at(now);
        } else {
            return begin.is_some_and(|(_, agent)| self.begin_step(agent, now));
        }
        true
    }

    /// Whether the epoch has had nothing to do from its start.
    fn is_idle(&self) -> bool {
        let has_steps = self.round.schedule.iter().flatten().any(|(_, steps)| !steps.is_empty());
        !has_steps && self.arbiter.earlier_ends().iter().all(|end| end.actual <= self.arbiter.opened_at())
    }

    /// The start and the robot of the step that begins next.
    fn next_begin(&self) -> Option<(Time, AgentId)> {
        let begins = &self.round.continuing.begins;
        if !begins.is_empty() {
            return begins.get(self.arbiter.next_rank()).copied();
        }
        let enabled = self.round.schedule.as_ref()?.iter().filter_map(|(&agent, steps)| {
            let agent = AgentId(agent);
            let step = steps.get(self.next_of(agent)?.index())?;
            let is_enabled =
                step.gates.iter().all(|gate| self.arbiter.is_open(*gate)) && !self.arbiter.awaits_end(agent);
            is_enabled
                .then(|| (Time::from_units(self.arbiter.start_after(agent, &step.gates, &step.waits)), agent))
        });
        enabled.min()
    }

    fn next_stop(&self) -> Option<Time> {
        let fault = self.faults.once.iter().find(|fault| stops_clock(fault));
        let fault = fault.map(|fault| Time::from_units(fault.time));
        [fault, self.round.arrival, self.arbiter.next_news(), self.next_idle()].into_iter().flatten().min()
    }

    /// When the next robot finishes its last step, if the coordinator is to hear of that.
    fn next_idle(&self) -> Option<Time> {
        let schedule = self.round.schedule.as_ref().filter(|_| self.faults.pauses_for_idle_robots)?;
        let ends = self.arbiter.unconsidered_ends().into_iter();
        let is_last = |agent: &AgentId, begun: StepIndex| {
            schedule.get(&agent.0).is_some_and(|steps| begun.index() >= steps.len())
        };
        ends.filter(|(agent, (begun, _))| is_last(agent, *begun)).map(|(_, (_, end))| end).min()
    }

    fn stop_at(&mut self, now: Time) {
        self.inject(|fault| stops_clock(fault) && Time::from_units(fault.time) <= now);
        let news = [self.round.arrival, self.arbiter.next_news(), self.next_idle()];
        if !self.arbiter.is_stopped() && news.into_iter().flatten().any(|time| time <= now) {
            self.arbiter.submit_injection(Injection::Pause(now));
        }
    }

    /// The held request for the robot's next step.
    fn request_of(&self, agent: AgentId) -> Option<&Request> {
        let request = &self.round.held.get(&agent)?.request;
        (Some(request.step) == self.next_of(agent)).then_some(request)
    }

    /// Has the arbiter judge the robot's next step. False if that has to wait.
    fn begin_step(&mut self, agent: AgentId, now: Time) -> bool {
        let Some(request) = self.request_of(agent).cloned() else {
            self.round.continuing.awaited = Some(agent);
            return false;
        };
        let due = self.round.held[&agent].since.after_ms(self.arbiter.step_ms());
        if due > self.now {
            self.round.continuing.wakes_at = Some(due);
            return false;
        }
        if self.arbiter.doomed_in_the_way(&request).is_some() {
            self.arbiter.submit_injection(Injection::Reveal(request));
            return true;
        }
        self.round.held.remove(&agent);
        let start = now.units();
        self.arbiter.set_slowdown(agent, self.faults.factor(agent, start));
        // After a restart, the failure of this step may be in the journal already.
        if !self.arbiter.is_to_fail(agent) && !self.inject_failure(agent, start) {
            let draw = self.faults.next_failure(agent, |time| time < start);
            if draw.is_some_and(|time| time < start + self.arbiter.duration_of(agent, &request))
                && !self.arbiter.is_repetition(agent, &request)
            {
                self.arbiter.submit_injection(Injection::FailureAtRate(agent, start));
            }
        }
        self.arbiter.judge(agent, request, None);
        true
    }
}
