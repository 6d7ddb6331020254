//! How the arbiter handles a robot's request for a step: it holds the request back, refuses it, or begins the
//! step.
//!
//! A request of an old epoch is refused. So is one with a closed gate (precedence constraint), unless it is
//! made ahead of the robot's open step. A request is *held* while it waits, for example for a delay, for its
//! *slot* (its time and rank in a temporal plan), or for an open step whose *reservation* (the facts and
//! numbers that it reads and writes) clashes with its own.

mod equipment;

use lamma_protocol::attempt::ExecutorReport;
use lamma_protocol::message::{Ack, Act, Cause, Gate, Refusal, Request, Verdict};
use lamma_protocol::record::Entry;
use lamma_protocol::status::Session;
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{AgentId, Message, Readiness, Revision, Stage};

use super::Arbiter;
use super::held::Held;
use super::journal::Recording;
use super::steps::{BY_CHANCE, BeginError, Prepared};
use crate::open_step::{Begun, OpenStep, ground_act};
use crate::record;
use crate::reservation::Reservation;

/// With executors and at least this many held requests, they are reconsidered only after a pause of
/// `RELEASE_PAUSE_US` microseconds for each. That delays steps a little, and lets several changes share one
/// pass.
const MANY_HELD: usize = 32;
const RELEASE_PAUSE_US: u64 = 40;

/// What a robot with an executor says beside its request.
pub(super) struct FromLink {
    pub report: ExecutorReport,
    pub after: Option<String>,
    pub readiness: Option<Readiness>,
}

impl Arbiter {
    pub(super) fn request(
        &mut self,
        agent: AgentId,
        revision: Revision,
        link: Option<FromLink>,
        request: Option<Request>,
    ) {
        let Some(heard) = self.heard.get_mut(agent.index()) else { return };
        if heard.is_some_and(|seen| revision < seen) {
            return;
        }
        *heard = Some(revision);
        let session = link.as_ref().map(|link| link.report.session);
        let after = link.as_ref().and_then(|link| link.after.clone());
        let known = self.held.remove(agent);
        if let Some(link) = link {
            self.executor_report(agent, link.report, link.readiness);
        }
        let Some(request) = request else { return };
        // An action that a new epoch asks for again keeps the time that it has taken so far.
        let due = match known.filter(|known| known.request.act == request.act) {
            Some(known) => known.due,
            None => Some(self.now.after_ms(if session.is_some() { 0 } else { self.step_ms })),
        };
        self.consider(agent, Held { request, session, after, due });
    }

    /// Looks at the held requests after a change. In a large team with executors, the changes of a moment share one look.
    pub(super) fn release_soon(&mut self) {
        if self.held.count() < MANY_HELD || self.executors.is_empty() {
            return self.release();
        }
        self.release_at.get_or_insert(self.now.after_us(RELEASE_PAUSE_US * self.held.count() as u64));
    }

    /// Judges every held request that no longer has to wait.
    pub(super) fn release(&mut self) {
        self.release_at = None;
        loop {
            let version = self.version;
            for agent in self.held.due_at(self.now, self.steps.next_rank) {
                if self.held.get(agent).is_some_and(|held| self.waits_at_gate(agent, held)) {
                    continue;
                }
                if let Some(held) = self.held.remove(agent).filter(|held| held.request.epoch >= self.epoch) {
                    self.consider(agent, held);
                }
            }
            if self.version == version {
                return;
            }
        }
    }

    /// Whether a request that was made ahead still waits for another robot, as most of a large team's do.
    fn waits_at_gate(&self, agent: AgentId, held: &Held) -> bool {
        let is_closed = |gate: &Gate| gate.agent != agent && !self.is_open(*gate);
        held.after.is_some()
            && held.due.is_none()
            && held.request.epoch == self.epoch
            && held.request.gates.iter().any(is_closed)
    }

    fn consider(&mut self, agent: AgentId, held: Held) {
        if let (Some(after), Some(session)) = (&held.after, held.session)
            && !self.is_turn(agent, &held.request)
        {
            if !(self.follows(agent, &held.request, after) && self.grant_ahead(agent, &held.request, session))
            {
                self.held.insert(agent, Held { due: None, ..held });
            }
            return;
        }
        let still = self.events.is_due(agent).then(|| self.events.still_at());
        let due = held.due.max(still).filter(|at| *at > self.now);
        let waits_for_constraint = |arbiter: &Arbiter| {
            held.session.is_some()
                && arbiter.is_turn(agent, &held.request)
                && !arbiter.is_answered(agent, &held.request)
                && arbiter.waits_for_constraint(agent, &held.request)
        };
        if due.is_some() || self.must_wait(agent, &held.request) || waits_for_constraint(self) {
            let is_later = |slot: &Slot| slot.rank > self.steps.next_rank && held.request.epoch == self.epoch;
            match self.clocked_slot(&held.request).filter(is_later) {
                Some(slot) if due.is_none() => {
                    self.held.insert_ranked(agent, Held { due, ..held }, slot.rank)
                }
                _ => self.held.insert(agent, Held { due, ..held }),
            }
        } else {
            self.judge(agent, held.request, held.session);
        }
    }

    /// Whether this is the robot's next step with open gates, and it has no open one.
    fn is_turn(&self, agent: AgentId, request: &Request) -> bool {
        (request.epoch, request.step) == (self.epoch, self.progress[agent.index()])
            && request.gates.iter().all(|gate| self.is_open(*gate))
            && self.steps_of(agent).next().is_none()
    }

    /// Whether the agent's next step waits for the schedule or for an open step. This comes before the preconditions,
    /// which an open step may be about to achieve.
    fn must_wait(&mut self, agent: AgentId, request: &Request) -> bool {
        let is_next = (request.epoch, request.step) == (self.epoch, self.progress[agent.index()]);
        if !is_next || self.is_answered(agent, request) {
            return false;
        }
        // A request is repeated while its step runs.
        let is_same =
            |begun: &Begun| (begun.request.epoch, begun.request.step) == (request.epoch, request.step);
        if self.steps_of(agent).any(|open| is_same(&open.begun)) {
            return true;
        }
        let (slot, clocked) = (request.slot, self.clocked_slot(request));
        let is_due =
            |slot| if clocked.is_some() { self.is_turn_of(slot) } else { self.may_begin(request, slot) };
        if self.steps.draining.is_some() || !slot.is_none_or(is_due) {
            return true;
        }
        // Steps that are meant to overlap are protected by their order and their invariants.
        let is_meant = |begun: &Begun| match clocked {
            _ if begun.stage != Stage::Running => false,
            Some(_) => begun.on_clock,
            None => begun.request.epoch == self.epoch && slot.is_some_and(|slot| slot.start < begun.end),
        };
        if self.open.is_empty() {
            return false;
        }
        if self.steps_sharing_members(agent, &request.act).any(|open| !is_meant(&open.begun)) {
            return true;
        }
        let Ok(action) = self.timed.action(&ground_act(&request.act)) else { return false };
        let reserved = Reservation::of(&self.timed, &self.state, &action);
        let clashes = self.open.clashing(&reserved).any(|key| !is_meant(&self.open[key].begun));
        self.prepared = Some(Prepared { version: self.version, action, reserved });
        clashes
    }

    /// The members that a step occupies: the one that takes it, and the robots among its further arguments.
    pub(crate) fn members_in(&self, agent: AgentId, act: &Act) -> Vec<AgentId> {
        let partners = ground_act(act).args.into_iter().skip(1).filter_map(|arg| self.ids.get(&arg).copied());
        std::iter::once(agent).chain(partners).collect()
    }

    /// The open steps that occupy a member which this step needs.
    pub(super) fn steps_sharing_members(&self, agent: AgentId, act: &Act) -> impl Iterator<Item = &OpenStep> {
        let keys = self.members_in(agent, act).into_iter().flat_map(move |member| {
            self.open.of_agent(member).chain(self.open.naming(self.agents[member.index()].name.clone()))
        });
        keys.map(move |key| &self.open[key])
    }

    /// Judges a request: the step begins, or is refused.
    pub(super) fn settle(
        &mut self,
        recording: &Recording,
        agent: AgentId,
        request: &Request,
        executors: (Option<Session>, &[AgentId]),
        lateness: Option<&str>,
    ) {
        if request.epoch != self.epoch {
            let reason = format!("epoch {} is over; the current epoch is {}", request.epoch.0, self.epoch.0);
            return self.refuse(agent, request, Cause::StaleEpoch, &reason);
        }
        let next = self.progress[agent.index()];
        if request.step < next || self.is_answered(agent, request) {
            return self
                .publisher
                .acks
                .last(agent)
                .cloned()
                .into_iter()
                .for_each(|ack| self.answer(agent, ack));
        }
        if request.step > next || !request.gates.iter().all(|gate| self.is_open(*gate)) {
            let reason = format!("step {} was requested too early", request.step.0);
            return self.refuse(agent, request, Cause::TooEarly, &reason);
        }
        self.requested += 1;
        let failures = self.happen(recording, agent);
        self.events.judged(agent);
        // The equipment cannot wait for a failure to take its time.
        let is_doomed = failures > 0 && self.steps_continue() && !self.has_open_envelope();
        let refusal = if failures > 0 && !is_doomed {
            (0..failures).for_each(|_| self.write_failure(agent));
            self.fail_at_once(agent, request)
        } else if let Some(details) = lateness {
            Some((Cause::TooLate, details.to_owned()))
        } else {
            self.try_to_begin(agent, request, executors, is_doomed).err()
        };
        if let Some((cause, details)) = refusal {
            if is_doomed {
                self.write_failure(agent);
            }
            self.note_setback(agent, request, cause, &details);
            self.refuse(agent, request, cause, &details);
        }
        self.changed(recording);
    }

    /// The refusal of a step that fails without taking time. `None` if its robot may ask for it again.
    fn fail_at_once(&mut self, agent: AgentId, request: &Request) -> Option<(Cause, String)> {
        self.steps.continuing.iter_mut().for_each(|continuing| continuing.instant_failures += 1);
        if !self.grants_repetition(agent, request) {
            return Some((Cause::Failed, BY_CHANCE.into()));
        }
        // Without an answer the robot asks again.
        let refusal = Refusal::new(request, Cause::Failed, &format!("{BY_CHANCE}; the step will be retried"));
        self.write(self.refusal_entry(agent, request, &refusal));
        None
    }

    fn try_to_begin(
        &mut self,
        agent: AgentId,
        request: &Request,
        (session, crew): (Option<Session>, &[AgentId]),
        is_doomed: bool,
    ) -> Result<(), (Cause, String)> {
        if let Some(reason) = self.objection(agent, request, session) {
            return Err((Cause::NotAllowed, reason));
        }
        self.begin(agent, request, (session, crew), is_doomed).map_err(|error| {
            if let BeginError::Condition(broken) | BeginError::Invariant(broken) = &error
                && let Some(missed) = self.missed_window(broken)
            {
                return missed;
            }
            let cause = match error {
                BeginError::Unseen(_) => Cause::Unseen,
                _ if self.reveal_conditions(&ground_act(&request.act)) => Cause::Assumption,
                _ => Cause::Precondition,
            };
            (cause, error.to_string())
        })
    }

    /// Why the agent may not do this, whatever the action's conditions say.
    pub(super) fn objection(
        &self,
        agent: AgentId,
        request: &Request,
        session: Option<Session>,
    ) -> Option<String> {
        let (spec, act, slot) = (&self.agents[agent.index()], ground_act(&request.act), request.slot);
        let is_equipment = self.is_channel(agent) && self.needs_no_robot(&act.action);
        if let Some(lost) =
            self.members_in(agent, &request.act).into_iter().find(|robot| self.lost.contains(robot))
        {
            Some(format!("{} is considered lost", self.agents[lost.index()].name))
        } else if !is_equipment && !spec.skills.contains(&act.action) {
            Some(format!("{} has no skill {}", spec.name, act.action))
        } else if !is_equipment && act.args.first() != Some(&spec.name) {
            Some(format!("{} cannot act on behalf of another robot", spec.name))
        } else if let Some(rule) = self.rule_against(&self.state, &request.act) {
            Some(format!("the rule {rule} forbids it"))
        } else if slot.is_none() && self.needs_start_time(agent, request) {
            Some("a step needs a start time in a world with timed literals".into())
        } else if session.is_some() && slot.is_some_and(|slot| slot.overlapped) {
            Some(format!(
                "two steps of {} overlap in the plan, but its executor runs only one step at a time",
                spec.name
            ))
        } else {
            None
        }
    }

    /// Whether a step needs a planned start time because of timed literals. In a standing team it needs none
    /// if it ends before the next timed literal about anything that it uses.
    fn needs_start_time(&self, agent: AgentId, request: &Request) -> bool {
        let literals = self.timed.literals();
        if literals.is_empty() || self.declared.is_none() {
            return !literals.is_empty();
        }
        let Ok(action) = self.timed.action(&ground_act(&request.act)) else { return false };
        let start = self.wall_time().map_or_else(|| self.time_of(agent, request), Time::units);
        let end = start + self.planned_duration(&self.state, request).unwrap_or(0.0);
        let used = Reservation::of(&self.timed, &self.state, &action);
        let mut due = literals.iter().skip(self.steps.literals).take_while(|literal| literal.time < end);
        due.any(|literal| used.uses.iter().any(|(target, _)| *target.atom() == literal.atom))
    }

    /// Whether the requested step of the open epoch has begun, or was refused for good.
    pub(crate) fn has_judged(&self, agent: AgentId, request: &Request) -> bool {
        let is_same =
            |begun: &Begun| (begun.request.epoch, begun.request.step) == (request.epoch, request.step);
        self.progress.get(agent.index()).is_none_or(|next| request.step < *next)
            || self.is_answered(agent, request)
            || self.steps_of(agent).any(|open| is_same(&open.begun))
    }

    /// Whether this very request got its final answer before.
    pub(super) fn is_answered(&self, agent: AgentId, request: &Request) -> bool {
        let is_this = |ack: &&Ack| (ack.epoch, ack.step) == (request.epoch, request.step);
        self.publisher.acks.last(agent).filter(is_this).is_some_and(is_final)
    }

    /// The steps that were refused for good in the open epoch.
    pub(super) fn final_refusals(&self) -> Vec<(AgentId, Refusal)> {
        let refusal = |agent| match self
            .publisher
            .acks
            .last(agent)
            .filter(|ack| is_final(ack))
            .map(|ack| &ack.verdict)?
        {
            Verdict::Refused(refusal) => Some((agent, refusal.clone())),
            Verdict::Applied { .. } => None,
        };
        (0..self.agents.len() as u16).map(AgentId).filter_map(refusal).collect()
    }

    pub(crate) fn is_open(&self, gate: Gate) -> bool {
        self.progress.get(gate.agent.index()).is_some_and(|done| *done >= gate.done)
    }

    /// Without a common clock, a step is refused at the time at which it would have begun.
    pub(super) fn refusal_entry(&self, agent: AgentId, request: &Request, refusal: &Refusal) -> Entry {
        let is_now = self.steps_continue() || self.steps.halted;
        let time = if is_now { self.time().units() } else { self.time_of(agent, request) };
        record::refused(&self.agents[agent.index()].name, request.epoch.0, refusal, time)
    }

    pub(super) fn refuse(&mut self, agent: AgentId, request: &Request, cause: Cause, details: &str) {
        let refusal = Refusal::new(request, cause, details);
        let entry = self.refusal_entry(agent, request, &refusal);
        let ack = Ack { epoch: request.epoch, step: request.step, verdict: Verdict::Refused(refusal) };
        if self.publisher.acks.last(agent) != Some(&ack) {
            self.write(entry);
        }
        self.answer(agent, ack);
    }

    pub(super) fn answer(&mut self, agent: AgentId, ack: Ack) {
        // A final refusal stays for the epoch. If a delayed request displaced it, a failed step could start again.
        let stays = |last: &Ack| is_final(last) && matches!(last.verdict, Verdict::Refused(_));
        if is_final(&ack) || !self.publisher.acks.last(agent).is_some_and(stays) {
            self.publisher.acks.news(agent, ack.clone(), self.now);
            self.outputs.push_back(Message::Ack(agent, ack).publish());
        }
    }
}

fn is_final(ack: &Ack) -> bool {
    match &ack.verdict {
        Verdict::Applied { .. } => true,
        Verdict::Refused(refusal) => !refusal.cause.is_transient(),
    }
}
