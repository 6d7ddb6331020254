//! Sequencing in which running steps continue. The clock stops at the exact time of each arrival and fault.
//!
//! At one time, steps end first. Disturbances, outages, losses and returns, and arrivals follow in this order, and then
//! steps begin. While the coordinator is silent, all that needs its decision waits for the end of its outage.

use std::collections::BTreeMap;

use lamma_protocol::message::Request;
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{
    AgentId, Envelope, Epoch, Holdup, Input, Machine, Message, ScheduledSteps, StepIndex, Tick, Topic,
};

use super::faults::{OneOffFault, TimedFaults};
use super::schedule::Schedule;
use super::timetable::Timetable;
use super::triggers::StepTrigger;
use crate::arbiter::{Arbiter, Injection};
use crate::events::Happening;

/// Outages need no request, so any number of them may follow each other. After so many events, other input gets a turn.
const EVENTS_PER_TURN: usize = 2_000;

/// See the module.
pub struct Sequencer {
    pub(super) arbiter: Arbiter,
    pub(super) faults: TimedFaults,
    pub(super) schedule: Schedule,
    round: Round,
    now: Tick,
}

/// The state of one epoch.
#[derive(Default)]
struct Round {
    /// The requests that the arbiter has not been given yet, each with the time at which it first came.
    held: BTreeMap<AgentId, (Request, Tick)>,
    /// In a run with outages, the coordinator's request for the next epoch, until the coordinator is not silent.
    grant: Option<Envelope>,
    /// Without outages, the starts of a temporal plan's steps, by rank.
    begins: Vec<(Time, AgentId)>,
    /// The other robots in each robot's next step, once one of them has been silent at its start.
    partners: BTreeMap<AgentId, Vec<AgentId>>,
    /// The robot whose request the clock waits for.
    awaited: Option<AgentId>,
    /// When the wall-clock delay of the next step is over.
    wakes_at: Option<Tick>,
}

/// A failure waits for the robot's next step, and so does not stop the clock.
fn stops_clock(fault: &OneOffFault) -> bool {
    fault.happening != Some(Happening::Fail)
}

impl Sequencer {
    /// Wraps a new or a restored arbiter.
    pub(super) fn new(mut arbiter: Arbiter, mut faults: TimedFaults) -> Self {
        if !faults.is_empty() {
            arbiter.keep_clock();
        }
        if !arbiter.steps_continue() {
            arbiter.submit_injection(Injection::Continue);
        }
        faults.turn_kills_into_outages();
        // With noise, as with outages, no start is known in advance.
        if (!faults.outages.is_empty() || faults.noise.is_some()) && !arbiter.has_outages() {
            arbiter.submit_injection(Injection::ExpectOutages);
        }
        faults.resume(&mut arbiter);
        Sequencer { arbiter, faults, schedule: Schedule::default(), round: Round::default(), now: Tick(0) }
    }

    pub(super) fn holds_requests(&self) -> bool {
        !self.round.held.is_empty()
    }

    pub(super) fn wakes_at(&self) -> Option<Tick> {
        self.round.wakes_at
    }

    pub(super) fn set_schedule(&mut self, steps: ScheduledSteps) {
        let ids = steps
            .iter()
            .flat_map(|(agent, own)| (0..own.len() as u32).map(|it| (AgentId(*agent), StepIndex(it))));
        let ids = if self.arbiter.has_outages() { Vec::new() } else { ids.collect() };
        self.schedule.set_steps(steps, &self.arbiter, &self.faults);
        let begin =
            |(agent, index)| self.schedule.slot(agent, index).map(|slot| (slot.rank, slot.start, agent));
        let mut begins = Vec::from_iter(ids.into_iter().filter_map(begin));
        begins.sort_unstable();
        self.round.begins = begins.into_iter().map(|(_, start, agent)| (start, agent)).collect();
        self.advance();
    }

    pub(super) fn handle(&mut self, now: Tick, input: Input<'_, ()>) {
        self.now = now;
        self.arbiter.set_now(now);
        self.follow_epoch();
        match input {
            // A repeated request goes on to the arbiter, which answers it again.
            Input::Message(_, Envelope { message: Message::Request(agent, request), .. })
                if request.epoch == self.arbiter.epoch() && !self.arbiter.has_judged(agent, &request) =>
            {
                let known = self.round.held.get(&agent).filter(|(held, _)| held.step == request.step);
                let since = known.map_or(now, |(_, since)| *since);
                self.round.held.insert(agent, (request, since));
            }
            Input::Message(_, envelope) if self.arbiter.has_outages() && self.asks_for_epoch(&envelope) => {
                if self.round.grant.as_ref().is_none_or(|held| held.revision < envelope.revision) {
                    self.round.grant = Some(envelope);
                }
            }
            other => self.arbiter.handle(now, other),
        }
        self.follow_epoch();
        self.advance();
    }

    fn asks_for_epoch(&self, envelope: &Envelope) -> bool {
        matches!(&envelope.message, Message::Control { grant, .. } if grant.epoch > self.arbiter.epoch())
    }

    /// Begins a new round if the arbiter has opened an epoch, or this process is new.
    fn follow_epoch(&mut self) {
        if Some(self.arbiter.epoch()) != self.schedule.epoch {
            self.schedule = Schedule::new(&self.arbiter, &self.faults, Some(self.arbiter.opened_at()));
            self.round = Round::default();
            self.faults.kills.extend(self.faults.outages.take_victims(&self.arbiter));
        }
    }

    fn advance(&mut self) {
        self.round.wakes_at = None;
        // Most requests of a large team come before their turn, and must cost no pass over the team.
        if self.round.grant.is_none() && self.round.awaited.is_some_and(|it| self.request_of(it).is_none()) {
            return;
        }
        for _ in 0..EVENTS_PER_TURN {
            self.pass_grant_on();
            // The first epoch has no plan, and lasts as long as an outage of the coordinator at time 0.
            let is_planned = self.schedule.steps.is_some() || self.arbiter.epoch() == Epoch(0);
            if !is_planned || self.arbiter.is_stopped() || !self.next_event() {
                return;
            }
        }
        self.round.wakes_at = Some(self.now);
    }

    /// The next epoch opens after all else that is due at its time, which may silence the coordinator.
    fn pass_grant_on(&mut self) {
        if self.round.grant.is_none() || self.is_coordinator_silent() {
            return;
        }
        self.stop_at(self.arbiter.time());
        let is_silent = self.is_coordinator_silent();
        if let Some(envelope) = self.round.grant.take_if(|_| !is_silent) {
            self.arbiter.handle(self.now, Input::Message(Topic::Grant, envelope));
            self.follow_epoch();
        }
    }

    fn is_coordinator_silent(&self) -> bool {
        self.arbiter.coordinator_back_at().is_some()
    }

    /// Lets one thing happen. False if there is none, or a robot's request is needed for it.
    fn next_event(&mut self) -> bool {
        self.round.awaited = None;
        let (now, begin) = (self.arbiter.time(), self.next_begin());
        let busy_until = begin.is_none().then(|| self.arbiter.busy_until()).flatten();
        // Nothing that is due after the last step's end may hold up the run, unless the team waits for something.
        let (horizon, includes_horizon) = match (begin, busy_until) {
            (Some((start, _)), _) => (start, true),
            (None, Some(end)) => (end, false),
            (None, None) if self.is_waiting() => (Time::NEVER, false),
            (None, None) => return false,
        };
        let stop = self.next_stop().filter(|stop| *stop < horizon || includes_horizon && *stop == horizon);
        let time = stop.unwrap_or(horizon);
        if time == Time::NEVER {
            return false;
        } else if time > now {
            self.arbiter.submit_injection(Injection::Advance(time));
        } else if stop.is_some() {
            self.stop_at(now);
        } else {
            return begin.is_some_and(|(_, agent)| self.begin_step(agent, now));
        }
        true
    }

    /// Whether a team without steps waits for its coordinator, a goal or a robot.
    fn is_waiting(&self) -> bool {
        let needs_decision = self.round.grant.is_some() || self.arbiter.is_halted();
        needs_decision && self.is_coordinator_silent()
            || (self.schedule.arrival.is_some() || self.arbiter.is_return_due()) && self.is_idle()
    }

    /// Whether the epoch has had nothing to do from its start.
    fn is_idle(&self) -> bool {
        self.schedule.is_empty()
            && self.arbiter.earlier_ends().iter().all(|end| end.actual <= self.arbiter.opened_at())
    }

    /// No step begins after a setback, or once a process is lost that the plan may need.
    fn may_begin(&self) -> bool {
        let lost = match self.round.grant.as_ref().map(|envelope| &envelope.message) {
            Some(Message::Control { grant, .. }) => &grant.lost[..],
            _ => &[],
        };
        !self.arbiter.is_halted() && lost.iter().all(|agent| self.arbiter.is_lost(*agent))
    }

    /// The start and the robot of the step that begins next.
    fn next_begin(&self) -> Option<(Time, AgentId)> {
        if !self.round.begins.is_empty() {
            return self.round.begins.get(self.arbiter.next_rank()).copied();
        }
        let agents = self.schedule.steps.as_ref().filter(|_| self.may_begin())?.keys().copied().map(AgentId);
        let (start, _, agent) =
            agents.filter_map(|it| self.next_start(it).map(|(start, rank)| (start, rank, it))).min()?;
        Some((start, agent))
    }

    /// When the robot's next step begins, and its rank in a temporal plan. `None` while that depends on a step to come.
    fn next_start(&self, agent: AgentId) -> Option<(Time, u32)> {
        let index = self.arbiter.next_to_begin(agent)?;
        let (start, rank) = match self.schedule.slot(agent, index) {
            Some(slot) if self.arbiter.has_outages() => {
                let (arbiter, schedule, starts_early) =
                    (&self.arbiter, &self.schedule, self.faults.starts_early);
                (Timetable { arbiter, schedule, starts_early }.start(agent, index)?, slot.rank)
            }
            Some(slot) => (slot.start, slot.rank),
            None => {
                let step = self.schedule.step(agent, index)?;
                if self.arbiter.awaits_end(agent) || !step.gates.iter().all(|it| self.arbiter.is_open(*it)) {
                    return None;
                }
                (Time::from_units(self.arbiter.start_after(agent, &step.gates, &step.waits)), 0)
            }
        };
        if !self.arbiter.has_outages() {
            return Some((start, rank));
        }
        let members = self.round.partners.get(&agent).into_iter().flatten().chain([&agent]);
        Some((members.map(|member| self.arbiter.free_at(*member)).fold(start, Time::max), rank))
    }

    fn next_stop(&self) -> Option<Time> {
        let fault = self.faults.once.iter().find(|fault| stops_clock(fault));
        let fault = fault.map(|fault| Time::from_units(fault.time));
        let trigger = self.faults.triggers().filter_map(|trigger| self.time_of(trigger)).min();
        [fault, trigger, self.faults.outages.next_stop(&self.arbiter), self.next_news()]
            .into_iter()
            .flatten()
            .min()
    }

    fn time_of(&self, trigger: &StepTrigger) -> Option<Time> {
        trigger.time(&self.arbiter, || Some(self.next_start(trigger.agent).filter(|_| self.may_begin())?.0))
    }

    /// When the coordinator next has something to decide, apart from losses, returns and setbacks.
    fn next_news(&self) -> Option<Time> {
        let postponed = self.arbiter.has_postponed_news().then(|| self.arbiter.time());
        let waiting =
            self.schedule.arrival.into_iter().chain(postponed).filter(|_| !self.is_coordinator_silent());
        waiting.chain(self.arbiter.next_news()).chain(self.next_idle()).min()
    }

    /// When the next robot finishes its last step, if the coordinator is to hear of that.
    fn next_idle(&self) -> Option<Time> {
        let schedule = self.schedule.steps.as_ref().filter(|_| self.faults.pauses_for_idle_robots)?;
        let ends = self.arbiter.unconsidered_ends().into_iter();
        let is_last = |agent: &AgentId, begun: StepIndex| {
            schedule.get(&agent.0).is_some_and(|steps| begun.index() >= steps.len())
        };
        ends.filter(|(agent, (begun, _))| is_last(agent, *begun)).map(|(_, (_, end))| end).min()
    }

    fn stop_at(&mut self, now: Time) {
        while let Some(position) = self.due_trigger(now) {
            self.faults.set_off(position, now);
        }
        self.faults
            .inject(&mut self.arbiter, |fault| stops_clock(fault) && Time::from_units(fault.time) <= now);
        let restarts = self.faults.outages.inject(&mut self.arbiter);
        self.faults.kills.extend(restarts.into_iter().chain(self.faults.outages.take_victims(&self.arbiter)));
        if !self.arbiter.is_stopped() && self.next_news().is_some_and(|time| time <= now) {
            let is_silent = self.is_coordinator_silent();
            self.arbiter.submit_injection(if is_silent {
                Injection::Postpone
            } else {
                Injection::Pause(now)
            });
            // The coordinator may let the plan go on until the next arrival.
            if !is_silent && self.schedule.arrival.is_some_and(|time| time <= now) {
                self.schedule.arrival = self.faults.arrivals.iter().copied().find(|time| *time > now);
            }
        }
    }

    fn due_trigger(&self, now: Time) -> Option<usize> {
        self.faults.triggers().position(|trigger| self.time_of(trigger).is_some_and(|time| time <= now))
    }

    /// The held request for the robot's next step.
    fn request_of(&self, agent: AgentId) -> Option<&(Request, Tick)> {
        let next = self.arbiter.progress().get(agent.index());
        self.round.held.get(&agent).filter(|(request, _)| Some(&request.step) == next)
    }

    /// Has the arbiter judge the robot's next step. False if that has to wait.
    fn begin_step(&mut self, agent: AgentId, now: Time) -> bool {
        let Some((mut request, since)) = self.request_of(agent).cloned() else {
            self.round.awaited = Some(agent);
            return false;
        };
        let due = since.after_ms(self.arbiter.step_ms());
        if due > self.now {
            self.round.wakes_at = Some(due);
            return false;
        }
        self.schedule.retime(agent, &mut request);
        if self.arbiter.has_outages() && !self.fit_to_outages(agent, &mut request, now) {
            return true;
        }
        if self.arbiter.doomed_in_the_way(&request).is_some() {
            self.arbiter.submit_injection(Injection::Reveal(request));
            return true;
        }
        self.round.held.remove(&agent);
        let start = now.units();
        self.faults.slow_down(&mut self.arbiter, agent, &request.act, start);
        self.faults.vary(&mut self.arbiter, agent, &request.act);
        // After a restart, the failure of this step may be in the journal already.
        if !self.arbiter.is_to_fail(agent) && !self.faults.inject_failure(&mut self.arbiter, agent, start) {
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

    /// Moves the request's slot to now. False if the step needs a silent robot, which only its request shows.
    fn fit_to_outages(&mut self, agent: AgentId, request: &mut Request, now: Time) -> bool {
        let members = self.arbiter.members_in(agent, &request.act);
        if members.iter().any(|member| self.arbiter.free_at(*member) > now) {
            self.round.partners.insert(agent, members);
            return false;
        }
        self.round.partners.remove(&agent);
        if let Some(slot) = &mut request.slot {
            let is_team = self.arbiter.progress().len() > 1;
            if !slot.flexible && slot.start < now && is_team && !self.arbiter.is_held_up(Holdup::FixedOrder) {
                self.arbiter.submit_injection(Injection::HeldUp(Holdup::FixedOrder));
            }
            *slot = Slot { start: now, rank: self.arbiter.next_rank() as u32, next: None, ..*slot };
        }
        true
    }
}
