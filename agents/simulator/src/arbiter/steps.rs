//! The life of a step in the arbiter: it begins, and then ends or is aborted.
//!
//! A durative action and an executor's step are *open* in between, and reserve the facts and numbers that
//! they read and write. A simulated classical step is applied at once. A request's *slot* is its time and
//! rank in a temporal plan, and a *trial* applies effects tentatively.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_pddl::durative::Moment;
use lamma_planner::Breach;
use lamma_planner::interpreter::{ActError, Change, Violation, WorldState};
use lamma_planner::timed::{Fault, SEPARATION, TimedAction};
use lamma_protocol::message::{Ack, Cause, Refusal, Request, Verdict};
use lamma_protocol::record::Entry;
use lamma_protocol::status::{Attempt, Session};
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Stage, UNRANKED};
use thiserror::Error;

use super::Arbiter;
use super::journal::Version;
use crate::open_step::{Begun, OpenStep, Undo, ends_by_itself, ground_act};
use crate::open_steps::StepKey;
use crate::record;
use crate::reservation::Reservation;
use crate::trial::{self, Trial};

/// The details of an injected failure.
pub(super) const BY_CHANCE: &str = "by no fault of the plan";

/// Why a step cannot begin.
#[derive(Debug, Error)]
pub(super) enum BeginError {
    #[error(transparent)]
    Act(#[from] ActError),
    #[error(transparent)]
    Condition(#[from] Violation),
    #[error("{0}")]
    Duration(Fault),
    #[error("it would break an `over all` condition: {0}")]
    Invariant(Violation),
    #[error("with this step, {0}")]
    Constraint(#[from] Box<Breach>),
    #[error("{0}")]
    Unseen(GroundAtom),
}

/// The step that was last checked against the open ones. It usually begins next, and is then not worked out again.
pub(super) struct Prepared {
    pub version: Version,
    pub action: TimedAction,
    pub reserved: Reservation,
}

impl Arbiter {
    /// Checks the step and applies its start effects. On an error the step has had no effect.
    pub(super) fn begin(
        &mut self,
        agent: AgentId,
        request: &Request,
        (session, crew): (Option<Session>, &[AgentId]),
        is_doomed: bool,
    ) -> Result<(), BeginError> {
        let slot = request.slot;
        // A simulated robot's step waits for its real partners.
        let session = session.or((!crew.is_empty()).then_some(Session(0)));
        if !self.temporal && slot.is_none() && session.is_none() && !is_doomed {
            return self.apply_at_once(agent, request);
        }
        let clocked = self.clocked_slot(request);
        let start = Time::from_units(self.time_of(agent, request));
        match clocked {
            Some(_) => self.run_until(Some(start)),
            None => self.bring_about(&request.waits.begin),
        }
        // The clock and awaited literals may have changed the state within this version.
        let is_unchanged = clocked.is_none() && request.waits.begin.is_empty();
        let (action, reserved) = self.prepare(request, is_unchanged)?;
        if let Some(fact) = self.unseen_fact(&self.state, &action) {
            return Err(BeginError::Unseen(fact));
        }
        let planned = self.duration_in(&self.state, request, &action)?;
        let duration = planned * self.factor_of(agent, &request.act);
        let end = start + Time::from_units(duration);
        let change = self.try_start(&action, &reserved, start, (planned, duration))?;
        if session.is_some() && ends_by_itself(request) {
            self.may_end(&action, (start, end), agent, None)?;
        }
        let begun = Begun {
            agent,
            request: request.clone(),
            start,
            end,
            reached: start,
            on_clock: clocked.is_some() || is_doomed,
            awaited: !clocked.is_some_and(|slot| slot.overlapped),
            undo: Undo::of(&self.state, &change),
            attempt: session.map(|session| self.new_attempt(agent, request, session, duration)),
            observed: Vec::new(),
            stage: Stage::Running,
            is_disturbed: false,
            repetitions: Vec::new(),
            is_doomed,
            stretch: self.stretch_of(request, (start, end)).filter(|_| action.is_durative()),
            crew: self.call(crew),
        };
        trial::apply(&mut self.state, &change);
        self.note_pace(agent, request, start, end);
        if action.is_durative() || begun.attempt.is_some() || is_doomed {
            self.write_begun(&begun, &change);
        }
        self.follow(start, start, &change);
        self.learn_effects(action.half(Moment::Start).filter(|_| action.is_durative()));
        // A simulated robot may go on before the coordinator has seen a world state with its failure.
        if !self.executors.is_empty() {
            self.steps.failed.retain(|(failed, _)| failed.agent != agent);
        }
        // A robot says nothing while it waits for its turn, so its silence counts only from here.
        self.reported_at.remove(&agent);
        if !begun.awaited {
            self.complete(agent, start.units());
        }
        let follows_others = begun.stretch.as_ref().is_some_and(|stretch| !stretch.follows.is_empty());
        self.open.push(OpenStep { begun, action, reserved });
        if follows_others {
            self.settle_ends();
        }
        match clocked {
            Some(slot) => self.took_turn(slot),
            // Its duration may be 0.
            None if is_doomed => self.run_until(Some(start)),
            None => {
                self.note_last_slot(request);
                self.end_finished();
            }
        }
        Ok(())
    }

    /// The request's action, and its reservation in the present state.
    fn prepare(
        &mut self,
        request: &Request,
        is_unchanged: bool,
    ) -> Result<(TimedAction, Reservation), ActError> {
        let is_it = |Prepared { version, action, .. }: &Prepared| {
            let act = action.act();
            is_unchanged
                && *version == self.version
                && act.action.as_str() == request.act.action
                && act.args.iter().map(Name::as_str).eq(&request.act.args)
        };
        if let Some(Prepared { action, reserved, .. }) = self.prepared.take().filter(is_it) {
            return Ok((action, reserved));
        }
        let action = self.timed.action(&ground_act(&request.act))?;
        let reserved = Reservation::of(&self.timed, &self.state, &action);
        Ok((action, reserved))
    }

    /// Checks the start of a step with its planned and its real duration, and gives what the start changes.
    fn try_start(
        &mut self,
        action: &TimedAction,
        reserved: &Reservation,
        start: Time,
        (planned, duration): (f64, f64),
    ) -> Result<Change, BeginError> {
        // Without invariants, constraints and numbers, no effect can be a reason to refuse the step.
        let is_plain = !self.temporal && self.watched.monitors.is_empty();
        if let Some(half) = action.half(Moment::Start).filter(|half| is_plain && !trial::assigns(half)) {
            self.interpreter.check(&self.state, half)?;
            return Ok(Change::default());
        }
        let holding = self.invariants_at_stake(reserved);
        self.try_out(|arbiter, trial| {
            let change = arbiter.start_effects(trial, action, planned, duration)?;
            for &key in &holding {
                arbiter
                    .timed
                    .invariant(trial.state(), &arbiter.open[key].action)
                    .map_err(BeginError::Invariant)?;
            }
            arbiter.keeps_constraints(trial.state(), &change, start, !action.is_durative())?;
            // An instantaneous action takes effect at its end.
            Ok(if action.is_durative() { change } else { Change::default() })
        })
    }

    /// How long the agent's step would take if it began now.
    pub(crate) fn duration_of(&self, agent: AgentId, request: &Request) -> f64 {
        self.planned_duration(&self.state, request).unwrap_or(0.0) * self.factor_of(agent, &request.act)
    }

    pub(super) fn planned_duration(&self, state: &WorldState, request: &Request) -> Result<f64, BeginError> {
        match request.slot {
            Some(slot) => Ok(slot.duration.units()),
            None => self.duration_in(state, request, &self.timed.action(&ground_act(&request.act))?),
        }
    }

    /// As `planned_duration`, with the request's action at hand.
    pub(super) fn duration_in(
        &self,
        state: &WorldState,
        request: &Request,
        action: &TimedAction,
    ) -> Result<f64, BeginError> {
        Ok(match (request.slot, action.half(Moment::Start).filter(|_| !action.is_durative())) {
            (Some(slot), _) => slot.duration.units(),
            (None, Some(instant)) => self.interpreter.duration(state, instant)?,
            (None, None) => self.timed.duration(state, action)?,
        })
    }

    /// The running steps whose `over all` conditions hold, and might not once a step with this reservation has begun.
    fn invariants_at_stake(&self, reserved: &Reservation) -> BTreeSet<StepKey> {
        let holds = |open: &OpenStep| {
            open.begun.stage == Stage::Running && self.timed.invariant(&self.state, &open.action).is_ok()
        };
        self.open.clashing(reserved).filter(|&key| holds(&self.open[key])).collect()
    }

    pub(super) fn new_attempt(
        &self,
        agent: AgentId,
        request: &Request,
        session: Session,
        duration: f64,
    ) -> Attempt {
        Attempt {
            id: format!("{}-{}-{:08x}", self.agents[agent.index()].name, self.requested, session.0 as u32),
            agent,
            session,
            epoch: request.epoch,
            step: request.step,
            act: request.act.clone(),
            duration,
            doubt: None,
            stop: false,
        }
    }

    pub(super) fn write_begun(&mut self, begun: &Begun, change: &Change) {
        let name = &self.agents[begun.agent.index()].name;
        let step = record::step(name, &begun.request, (begun.start.units(), begun.end.units()), change);
        let attempt = begun.attempt.as_ref().map(|attempt| attempt.id.clone());
        self.write(Entry::Begun { step, attempt });
    }

    /// In a world with timed literals, takes the number of a plan's steps from the rank of its last one. Only
    /// a plan that does not keep to the clock needs it.
    pub(super) fn note_last_slot(&mut self, request: &Request) {
        let ranked = request.slot.filter(|slot| slot.rank != UNRANKED);
        let last = ranked.filter(|slot| slot.next.is_none() && !self.timed.literals().is_empty());
        self.steps.planned = self.steps.planned.or(last.map(|slot| slot.rank as usize + 1));
    }

    /// A simulated classical step has nothing between begin and end, so it needs no reservation and no copy of the state.
    fn apply_at_once(&mut self, agent: AgentId, request: &Request) -> Result<(), BeginError> {
        let action = self.interpreter.instantiate(&ground_act(&request.act))?;
        if let Some(fact) =
            self.partial(&self.state).and_then(|known| known.deciding(&action).into_iter().next())
        {
            return Err(BeginError::Unseen(fact));
        }
        let duration = self.interpreter.duration(&self.state, &action)? * self.factor_of(agent, &request.act);
        if !self.watched.monitors.is_empty() {
            let mut after = self.state.clone();
            let change = self.interpreter.apply(&mut after, &action)?;
            self.keeps_constraints(&after, &change, self.time(), true)?;
        }
        let change = self.interpreter.apply(&mut self.state, &action)?;
        let start = self.start_after(agent, &request.gates, &request.waits);
        self.note_pace(agent, request, Time::from_units(start), Time::from_units(start + duration));
        self.commit(agent, request, (start, start + duration), &change);
        self.learn_effects(Some(&action));
        self.complete(agent, start + duration);
        Ok(())
    }

    /// Tries the start of an action.
    pub(super) fn start_effects(
        &self,
        trial: &mut Trial,
        action: &TimedAction,
        planned: f64,
        duration: f64,
    ) -> Result<Change, BeginError> {
        let fits = self.timed.check_duration(trial.state(), action, Moment::Start, planned, SEPARATION);
        let change = trial.start(&self.timed, action, duration)?;
        self.timed.invariant(trial.state(), action).map_err(BeginError::Invariant)?;
        fits.map_err(BeginError::Duration)?;
        Ok(change)
    }

    /// Refuses the end of a simulated step that would break a constraint.
    fn may_end_now(&self, open: &OpenStep) -> Result<(), BeginError> {
        if !self.is_watched(&open.action) {
            return Ok(());
        }
        let mut after = self.state.clone();
        let change = self.timed.apply(&mut after, &open.action, open.last_moment(), open.duration())?;
        Ok(self.keeps_constraints(&after, &change, open.begun.end, true)?)
    }

    /// Applies the end effects of an open step. A simulated step whose conditions no longer hold is aborted; what an
    /// executor has done has happened, whatever the conditions say.
    pub(super) fn end(&mut self, key: StepKey) {
        let Begun { agent, reached, end, .. } = self.open[key].begun;
        let real = self.executors.contains(&agent);
        if let (Err((_, broken)), false) = (self.flow(&[key], reached, end), real) {
            return self.abort_for(key, &broken);
        }
        let open = &self.open[key];
        if open.begun.is_doomed {
            self.clock.reach(end.units());
            self.abort(key, Cause::Failed, BY_CHANCE);
            return self.write_failure(agent);
        }
        if !real && let Err(broken) = self.may_end_now(open) {
            return self.abort(key, Cause::Precondition, &broken.to_string());
        }
        let (action, moment, duration) = (&open.action, open.last_moment(), open.duration());
        let change = match self.timed.apply(&mut self.state, action, moment, duration) {
            Err(_) if real => self.timed.force(&mut self.state, action, moment, duration),
            change => change,
        };
        let change = match change {
            Ok(change) => change,
            Err(broken) => return self.abort_for(key, &broken),
        };
        let OpenStep { begun, action, .. } = self.open.remove(key);
        self.commit(agent, &begun.request, (begun.start.units(), end.units()), &change);
        self.learn_effects(action.half(moment));
        if begun.awaited {
            let is_overlapped = |open: &OpenStep| {
                open.is_running_for(Some(agent))
                    && (!self.steps_continue() || open.begun.request.epoch == begun.request.epoch)
            };
            let running = self.open.of_agent(agent).find(|&own| is_overlapped(&self.open[own]));
            match running {
                Some(earlier) => self.open[earlier].begun.awaited = true,
                None => self.complete(agent, end.units()),
            }
        }
        if begun.is_disturbed || self.steps.has_contradiction {
            self.prefer_effects(agent, &change);
        }
        let absences = self.absences(agent, &change, &begun.observed);
        self.observed_by(agent, &[absences, begun.observed].concat());
        self.look();
        self.begin_next(agent);
    }

    /// Aborts an open step whose conditions no longer hold.
    pub(super) fn abort_for(&mut self, key: StepKey, broken: &Violation) {
        let missed = self.missed_window(broken);
        let (cause, details) = missed.unwrap_or_else(|| (Cause::Precondition, broken.to_string()));
        self.abort(key, cause, &details);
    }

    /// Ends an open step without its end effects. Its start effects are undone; continuous effects so far stay.
    pub(super) fn abort(&mut self, key: StepKey, cause: Cause, details: &str) {
        let begun = self.open.remove(key).begun;
        // An executor's failure that has changed nothing leaves the plan as valid as it was.
        let is_repeated = cause == Cause::Failed
            && begun.observed.is_empty()
            && !begun.on_clock
            && self.steps_of(begun.agent).next().is_none()
            && self.grants_repetition(begun.agent, &begun.request);
        let (agent, times) = (begun.agent, (begun.start.units(), begun.reached.units()));
        let change = begun.undo.in_state(&self.state).apply(&mut self.state);
        let step = record::step(&self.agents[agent.index()].name, &begun.request, times, &change);
        self.write(Entry::Aborted { step, reason: cause.reason(details) });
        self.excuse(begun.reached, &change);
        self.follow(begun.reached, begun.reached, &change);
        if is_repeated {
            return;
        }
        self.note_closed(agent, &begun.request, (begun.start, begun.reached));
        self.paces.cut_short(&begun);
        self.note_setback(agent, &begun.request, cause, details);
        self.settle_ends();
        if begun.request.epoch == self.epoch {
            self.steps.halted = true;
            self.open.for_agent(agent, |open| open.begun.awaited = false);
            let current = Request { step: self.progress[agent.index()], ..begun.request };
            self.refuse(agent, &current, cause, details);
        } else if self.steps_continue() {
            let refusal = Refusal::new(&begun.request, cause, details);
            self.write(self.refusal_entry(agent, &begun.request, &refusal));
        } else {
            self.steps.disturbances += 1;
            if self.executors.is_empty() && self.declared.is_none() {
                // It was carried over with an open envelope, and the coordinator counts it as done until it hears of this.
                let attempt =
                    self.new_attempt(agent, &begun.request, Session(0), (begun.end - begun.start).units());
                self.steps.failed.retain(|(failed, _)| failed.agent != agent);
                self.steps.failed.push((attempt, cause.reason(details)));
            }
        }
        self.void_queue(agent);
        if begun.is_disturbed {
            self.prefer_observed(agent, &change);
        }
        self.observed_by(agent, &begun.observed);
    }

    fn commit(&mut self, agent: AgentId, request: &Request, times: (f64, f64), change: &Change) {
        self.applied += 1;
        self.clock.reach(times.1);
        self.write(Entry::Applied(record::step(&self.agents[agent.index()].name, request, times, change)));
        let end = Time::from_units(times.1);
        self.note_closed(agent, request, (Time::from_units(times.0), end));
        self.note_ended(agent, request, (Time::from_units(times.0), end));
        self.note_review(&request.act, end);
        self.follow(end, end, change);
    }

    /// Lets the robot go on to its next step. The next published world state shows its progress.
    fn complete(&mut self, agent: AgentId, time: f64) {
        let step = self.progress[agent.index()];
        self.progress[agent.index()] = step.next();
        self.clock.ended(agent, time);
        let verdict = Verdict::Applied { version: self.version.get() + 1 };
        self.answer(agent, Ack { epoch: self.epoch, step, verdict });
    }
}
