//! Sequencing in which a fault takes effect before the first step that begins at or after its time, and the next plan
//! starts when all running steps have ended.
//!
//! Time advances only when every robot with an enabled step has asked for it. Executors' steps take real time, so a team
//! that has executors is held back only at a fault's time.

use std::collections::BTreeMap;

use lamma_protocol::attempt::ExecutorReport;
use lamma_protocol::message::Request;
use lamma_protocol::timing::Time;
use lamma_protocol::{
    AgentId, Envelope, Input, Machine, Message, Readiness, Revision, ScheduledSteps, StepIndex, Tick, Topic,
};

use super::faults::TimedFaults;
use super::schedule::Schedule;
use crate::arbiter::{Arbiter, Injection};
use crate::events::Happening;

/// See the module.
pub struct HaltingSequencer {
    pub(super) arbiter: Arbiter,
    pub(super) faults: TimedFaults,
    pub(super) schedule: Schedule,
    round: Round,
    now: Tick,
    has_executors: bool,
}

/// The state of one epoch.
#[derive(Default)]
struct Round {
    held: BTreeMap<AgentId, Held>,
    /// The last step of each robot that the arbiter was given.
    released: BTreeMap<AgentId, StepIndex>,
    /// The last step that was made to fail.
    failed: Option<(AgentId, StepIndex)>,
    /// The last step of a temporal plan that begins before the arrival has been released.
    stops_at_arrival: bool,
}

/// A request that the arbiter has not been given yet.
struct Held {
    revision: Revision,
    request: Request,
    /// The rest of the message, if it came from a robot with an executor.
    link: Option<Link>,
}

/// What a robot with an executor sends beside its request.
#[derive(Clone)]
struct Link {
    report: ExecutorReport,
    after: Option<String>,
    readiness: Option<Readiness>,
}

impl Link {
    fn payload(self, agent: AgentId, step: Option<Request>) -> Message {
        let Link { report, after, readiness } = self;
        let after = after.filter(|_| step.is_some());
        Message::ExecutorReport { agent, report, step, after, readiness }
    }
}

impl HaltingSequencer {
    /// Wraps a new or a restored arbiter.
    pub(super) fn new(mut arbiter: Arbiter, mut faults: TimedFaults) -> Self {
        if !faults.is_empty() {
            arbiter.keep_clock();
        }
        faults.resume(&mut arbiter);
        let (schedule, round) = (Schedule::default(), Round::default());
        HaltingSequencer { arbiter, faults, schedule, round, now: Tick(0), has_executors: false }
    }

    pub(super) fn holds_requests(&self) -> bool {
        !self.round.held.is_empty()
    }

    pub(super) fn set_schedule(&mut self, steps: ScheduledSteps) {
        self.schedule.set_steps(steps, &self.arbiter, &self.faults);
        for (agent, held) in &mut self.round.held {
            self.schedule.retime(*agent, &mut held.request);
        }
        self.advance();
    }

    pub(super) fn handle(&mut self, now: Tick, input: Input<'_, ()>) {
        self.now = now;
        self.arbiter.set_now(now);
        self.follow_epoch();
        match input {
            Input::Message(_, Envelope { revision, message: Message::Request(agent, request) })
                if Some(request.epoch) == self.schedule.epoch =>
            {
                self.receive(agent, Held { revision, request, link: None });
            }
            Input::Message(
                _,
                Envelope {
                    revision,
                    message: Message::ExecutorReport { agent, report, step: Some(request), after, readiness },
                },
            ) if Some(request.epoch) == self.schedule.epoch => {
                self.receive(
                    agent,
                    Held { revision, request, link: Some(Link { report, after, readiness }) },
                );
            }
            other => self.arbiter.handle(now, other),
        }
        self.follow_epoch();
        self.advance();
    }

    /// Begins a new round if the arbiter has opened an epoch, or this process is new.
    fn follow_epoch(&mut self) {
        if Some(self.arbiter.epoch()) != self.schedule.epoch {
            self.schedule = Schedule::new(&self.arbiter, &self.faults, self.arbiter.reached_time());
            self.round = Round::default();
        }
    }

    /// Holds a new request back. A repeated one goes on to the arbiter, which answers it again.
    fn receive(&mut self, agent: AgentId, mut held: Held) {
        self.schedule.retime(agent, &mut held.request);
        // The arbiter may still be holding a released step back itself.
        let was_released = Some(&held.request.step) <= self.round.released.get(&agent);
        if self.arbiter.has_judged(agent, &held.request) || was_released {
            return self.forward(agent, held);
        }
        // The report may end the step before, which others wait for.
        if let Some(link) = held.link.clone() {
            self.has_executors = true;
            self.tell_arbiter(
                agent,
                Envelope { revision: held.revision, message: link.payload(agent, None) },
            );
        }
        self.round.held.insert(agent, held);
    }

    fn tell_arbiter(&mut self, agent: AgentId, envelope: Envelope) {
        self.arbiter.handle(self.now, Input::Message(Topic::Request(agent), envelope));
    }

    fn next_of(&self, agent: AgentId) -> Option<StepIndex> {
        self.arbiter.progress().get(agent.index()).copied()
    }

    fn advance(&mut self) {
        if self.schedule.steps.is_none() && !self.faults.slow_spells.is_empty() {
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
                if self.faults.inject_failure(&mut self.arbiter, agent, time)
                    || self.fail_at_rate(agent, time)
                {
                    self.round.failed = Some((agent, held.request.step));
                }
                self.faults.slow_down(&mut self.arbiter, agent, &held.request.act, time);
                self.release(agent, held);
            }
        }
    }

    fn inject_until(&mut self, time: f64) {
        self.faults.inject(&mut self.arbiter, |fault| {
            fault.time <= time && fault.happening != Some(Happening::Fail)
        });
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
        for (agent, steps) in self.schedule.steps.as_ref()? {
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
        let arrival = self.schedule.arrival?;
        let is_due = next_begin.is_some_and(|time| Time::from_units(time) >= arrival)
            || self.round.stops_at_arrival && self.arbiter.reached_time() >= Some(arrival)
            || self.schedule.is_empty();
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
        let is_halted = !self.arbiter.dying().is_empty() || self.round.failed.is_some_and(is_undone);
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
        self.round.released.insert(agent, held.request.step);
        self.forward(agent, held);
    }

    fn forward(&mut self, agent: AgentId, Held { revision, mut request, link }: Held) {
        // The arbiter runs its clock on to the plan's next begin, which may be long after the arrival.
        if let Some((slot, arrival)) = request.slot.as_mut().zip(self.schedule.arrival)
            && slot.next >= Some(arrival)
        {
            slot.next = Some(arrival);
            self.round.stops_at_arrival = true;
        }
        let message = match link {
            Some(link) => link.payload(agent, Some(request)),
            None => Message::Request(agent, request),
        };
        self.tell_arbiter(agent, Envelope { revision, message });
    }
}
