//! Injects faults and arrivals at logical times. The [`Sequencer`] wraps the arbiter, and holds robots' requests back so
//! that they reach it in the order of their logical times, however fast the robots' processes are.
//!
//! This is conservative discrete-event simulation. A kill, an arrival or a refused step stops time until the next epoch,
//! and a newly slow robot until the coordinator has decided. Detection and replanning therefore take no logical time.
//!
//! The sequencer has no journal of its own. What it has done is in the arbiter's journal, the robots repeat their
//! requests, and its owner tells it each epoch's schedule again.

mod continuing;
mod faults;
mod halting;

use std::collections::BTreeMap;

use lamma_planner::timed::SEPARATION;
use lamma_protocol::attempt::ExecutorReport;
use lamma_protocol::internal::{
    Input, Output, Packet, Payload, Readiness, Request, ScheduledSteps, StepId, Waits, released_methods,
    retime,
};
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{AgentId, Epoch, Machine, Revision, StepIndex, Tick, Topic};

use crate::arbiter::{Arbiter, Injection};
use crate::events::Happening;
pub use faults::{FailureTimes, OneOffFault, SlowSpell, TimedFaults};

/// How steps are ordered, and what an arrival or a fault does to the running ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sequencing {
    /// Requests reach the arbiter as they come.
    Off,
    /// Running steps continue, and a failed step uses up its duration.
    Continuing,
    /// The next plan starts when all running steps have ended. This is for executors, whose steps take real time, and for
    /// runs that are sequenced only for their discoveries.
    Halting,
    /// Like `Halting`, with one repair for each death. The frozen fault suites are defined by it.
    Frozen,
}

/// The arbiter, behind the run's logical-time faults.
pub struct Sequencer {
    arbiter: Arbiter,
    sequencing: Sequencing,
    faults: TimedFaults,
    /// The faults whose victims have yet to be told to die.
    kills: Vec<u32>,
    round: Round,
    now: Tick,
    has_executors: bool,
}

/// A request that the arbiter has not been given yet.
struct Held {
    revision: Revision,
    request: Request,
    /// The rest of the message, if it came from a robot with an executor.
    link: Option<Link>,
    /// When the robot first asked for this step.
    since: Tick,
}

/// What a robot with an executor sends beside its request.
#[derive(Clone)]
struct Link {
    report: ExecutorReport,
    after: Option<String>,
    readiness: Option<Readiness>,
}

impl Link {
    fn payload(self, agent: AgentId, step: Option<Request>) -> Payload {
        let Link { report, after, readiness } = self;
        let after = after.filter(|_| step.is_some());
        Payload::ExecutorReport { agent, report, step, after, readiness }
    }
}

/// The state of one epoch.
#[derive(Default)]
struct Round {
    epoch: Option<Epoch>,
    schedule: Option<ScheduledSteps>,
    /// With slowdowns, the slots in which the steps of a temporal plan really start.
    slots: BTreeMap<StepId, Slot>,
    held: BTreeMap<AgentId, Held>,
    /// The first arrival after the epoch's start, which ends it.
    arrival: Option<Time>,
    continuing: continuing::Round,
    halting: halting::Round,
}

impl Round {
    /// Moves a request to the slot in which its step really starts.
    fn retimed(&self, agent: AgentId, mut request: Request) -> Request {
        if let Some(slot) = self.slots.get(&(agent, request.step)) {
            request.slot = Some(*slot);
            // The new slot allows for what the step waits for.
            request.waits = Waits::default();
        }
        request
    }
}

impl Sequencer {
    /// Wraps a new or a restored arbiter. Changes of the world at time 0 happen now, before anybody plans.
    pub fn new(mut arbiter: Arbiter, mut faults: TimedFaults, sequencing: Sequencing) -> Self {
        if !faults.is_empty() {
            arbiter.keep_clock();
        }
        if sequencing == Sequencing::Continuing && !arbiter.steps_continue() {
            arbiter.submit_injection(Injection::Continue);
        }
        let kills = faults.resume(&arbiter);
        let (round, now) = (Round::default(), Tick(0));
        let mut sequencer =
            Sequencer { arbiter, sequencing, faults, kills, round, now, has_executors: false };
        sequencer.inject(|fault| fault.time == 0.0 && matches!(fault.happening, Some(Happening::Act(_))));
        sequencer
    }

    /// The arbiter, for checkers.
    pub fn arbiter(&self) -> &Arbiter {
        &self.arbiter
    }

    /// The epoch whose schedule is needed and missing. Only the schedule tells a slow robot from one without work.
    pub fn missing_schedule(&self) -> Option<Epoch> {
        let Round { epoch, schedule, held, arrival, .. } = &self.round;
        let is_needed = !held.is_empty() || arrival.is_some() || self.arbiter.busy_until().is_some();
        epoch.filter(|_| schedule.is_none() && is_needed)
    }

    /// Whether any request is held back.
    pub fn holds_requests(&self) -> bool {
        !self.round.held.is_empty()
    }

    /// Takes the [missing schedule](Self::missing_schedule), and lets the steps begin that have waited for it.
    pub fn set_schedule(&mut self, steps: ScheduledSteps) {
        if !self.faults.slow_spells.is_empty() {
            let factor = |(agent, _): StepId, start: Time| self.faults.factor(agent, start.units());
            self.round.slots =
                retime(&steps, &self.arbiter.earlier_ends(), Time::from_units(SEPARATION), factor);
            for (agent, held) in std::mem::take(&mut self.round.held) {
                let request = self.round.retimed(agent, held.request);
                self.round.held.insert(agent, Held { request, ..held });
            }
        }
        self.round.continuing = continuing::Round::new(&steps, &self.round.slots);
        self.round.schedule = Some(steps);
        self.advance();
    }

    /// The faults whose victims are to die now. They must be told only after the outputs so far are journalled.
    pub fn take_kills(&mut self) -> Vec<u32> {
        std::mem::take(&mut self.kills)
    }

    /// Injects the faults that are due, and then kills the victims of one time.
    fn inject(&mut self, is_due: impl Fn(&OneOffFault) -> bool) {
        let (mut victims, mut death) = (Vec::new(), None);
        // An epoch that is granted already does not count the victims as lost.
        let may_kill = !self.arbiter.is_draining();
        while self.arbiter.dying().is_empty()
            && let Some(at) = self
                .faults
                .once
                .iter()
                .position(|fault| is_due(fault) && death.is_none_or(|time| fault.time <= time))
        {
            if self.faults.once[at].happening.is_none() && !may_kill {
                break;
            }
            let OneOffFault { id, time, agent, happening } = self.faults.once.remove(at);
            if let Some(happening) = happening {
                self.arbiter.inject(agent, happening);
                continue;
            }
            self.faults.once.retain(|other| other.agent != agent || other.happening.is_some());
            self.kills.push(id);
            victims.push(agent);
            death = Some(time);
            if self.sequencing == Sequencing::Frozen {
                break;
            }
        }
        if !victims.is_empty() {
            self.arbiter.submit_injection(Injection::Kill(victims));
        }
    }

    /// Makes the robot's next step fail if a fault says so. Each fails one attempt, so that repeated ones hit the retries.
    fn inject_failure(&mut self, agent: AgentId, time: f64) -> bool {
        let is_due = |fault: &&OneOffFault| {
            fault.agent == agent && fault.time <= time && fault.happening == Some(Happening::Fail)
        };
        let failure = self.faults.once.iter().find(is_due).map(|fault| fault.id);
        self.inject(|fault| Some(fault.id) == failure);
        failure.is_some()
    }

    fn advance(&mut self) {
        if self.arbiter.steps_continue() {
            self.advance_continuously();
        } else {
            self.advance_between_halts();
        }
    }

    fn tell_arbiter(&mut self, agent: AgentId, packet: Packet) {
        self.arbiter.handle_typed(self.now, Input::Message(Topic::Request(agent), packet));
    }

    /// Holds a new request back. A repeated one goes on to the arbiter, which answers it again.
    fn receive(&mut self, agent: AgentId, revision: Revision, request: Request, link: Option<Link>) {
        let request = self.round.retimed(agent, request);
        let known = self.round.held.get(&agent).filter(|held| held.request.step == request.step);
        let since = known.map_or(self.now, |held| held.since);
        let held = Held { revision, request, link, since };
        if self.arbiter.has_judged(agent, &held.request) || self.was_released(agent, held.request.step) {
            return self.forward(agent, held);
        }
        // The report may end the step before, which others wait for.
        if let Some(link) = held.link.clone() {
            self.has_executors = true;
            self.tell_arbiter(agent, Packet { revision, payload: link.payload(agent, None) });
        }
        self.round.held.insert(agent, held);
    }

    fn next_of(&self, agent: AgentId) -> Option<StepIndex> {
        self.arbiter.progress().get(agent.index()).copied()
    }

    /// Begins a new round if the arbiter has opened an epoch, or this process is new.
    fn follow_epoch(&mut self) {
        let epoch = Some(self.arbiter.epoch());
        if epoch != self.round.epoch {
            let continues = self.arbiter.steps_continue();
            let start = if continues { Some(self.arbiter.opened_at()) } else { self.arbiter.reached_time() };
            let arrival = self.faults.arrivals.iter().copied().find(|time| Some(*time) > start);
            self.round = Round { epoch, arrival, ..Round::default() };
        }
    }
}

impl Machine for Sequencer {
    type Job = ();
    type Done = ();

    released_methods!();

    fn handle_typed(&mut self, now: Tick, input: Input<'_, ()>) {
        if self.sequencing == Sequencing::Off {
            return self.arbiter.handle_typed(now, input);
        }
        self.now = now;
        self.arbiter.set_now(now);
        self.follow_epoch();
        match input {
            Input::Message(_, Packet { revision, payload: Payload::Request(agent, request) })
                if Some(request.epoch) == self.round.epoch =>
            {
                self.receive(agent, revision, request, None);
            }
            Input::Message(
                _,
                Packet {
                    revision,
                    payload: Payload::ExecutorReport { agent, report, step: Some(request), after, readiness },
                },
            ) if Some(request.epoch) == self.round.epoch => {
                self.receive(agent, revision, request, Some(Link { report, after, readiness }));
            }
            other => self.arbiter.handle_typed(now, other),
        }
        self.follow_epoch();
        self.advance();
    }

    fn poll_typed(&mut self) -> Option<Output<()>> {
        self.arbiter.poll_typed()
    }

    fn poll_timeout(&self) -> Option<Tick> {
        self.arbiter.poll_timeout().into_iter().chain(self.round.continuing.wakes_at).min()
    }
}
