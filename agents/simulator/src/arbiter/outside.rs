//! Input from outside the plan: executors' outcomes, observations and the operator's interventions.
//!
//! The arbiter picks what is new from robots' reports and the coordinator's messages, and passes it to the
//! journal. The journal calls `apply_outside`, both live and in a replay.

use lamma_protocol::attempt::{AttemptState, Ending, ExecutorReport};
use lamma_protocol::message::{Cause, MAX_INTERVENTIONS, OperatorInput};
use lamma_protocol::record::Entry;
use lamma_protocol::status::Attempt;
use lamma_protocol::{AgentId, Readiness, Stage, Tick};
use thiserror::Error;

use super::Arbiter;
use super::inputs::Outside;
use super::journal::Recording;
use super::monitors::RuleError;
use super::objects::ObjectError;
use crate::observation::ObservationError;
use crate::open_steps::StepKey;

/// A robot repeats its report at least every two seconds. After this long without one, its attempt is in doubt.
const SILENCE_MS: u64 = 10_000;
/// The pause between two looks for silent robots, in microseconds for each open step, and at most.
const LISTEN_PAUSE_US: u64 = 500;
const LONGEST_LISTEN_PAUSE_US: u64 = 1_000_000;
/// An arbiter that is woken this much later than it has asked to has stood still itself.
const OWN_STALL_US: u64 = 1_000_000;

#[derive(Debug, Error)]
enum Rejection {
    #[error(transparent)]
    Observation(#[from] ObservationError),
    #[error(transparent)]
    Object(#[from] ObjectError),
    #[error(transparent)]
    Rule(#[from] RuleError),
    #[error("no attempt `{0}` is open; `lamma status` lists the open attempts")]
    NoAttempt(String),
    #[error("the attempt `{0}` is running; only an attempt that is in doubt or overdue can be resolved")]
    Running(String),
    #[error("the attempt `{0}` follows `{1}`: resolve the earlier attempt first")]
    Behind(String, String),
}

impl Arbiter {
    /// Takes what is new in a robot's report.
    pub(super) fn executor_report(
        &mut self,
        agent: AgentId,
        report: ExecutorReport,
        readiness: Option<Readiness>,
    ) {
        self.reported_at.insert(agent, self.now);
        let known = self.steps.readiness.get(&agent).cloned().unwrap_or_default();
        if let Some(readiness) = readiness.filter(|readiness| *readiness != known) {
            self.accept(Outside::Readiness { agent, readiness });
        }
        let session = report.session;
        for (number, texts) in report.observations {
            let known = self.place_in_observed(agent).map(|at| self.steps.observed[at]);
            if !known.is_ok_and(|(_, known, last)| known == session && number <= last) {
                self.accept(Outside::Observed { agent, session, number, texts });
            }
        }
        let Some((id, state)) = report.attempt else { return };
        if let Some(key) = self.step_of_share(agent, &id) {
            return self.member_report(key, (agent, session), state);
        }
        let first = self.steps_of(agent).find_map(|open| Some((open, open.begun.attempt.as_ref()?)));
        let Some((open, attempt)) = first.filter(|(_, attempt)| attempt.id == id) else { return };
        let is_new = match &state {
            AttemptState::Running => attempt.doubt.is_some() && !self.lost.contains(&agent),
            AttemptState::InDoubt(reason) => attempt.doubt.as_ref() != Some(reason),
            AttemptState::Ended(_) => true,
        };
        // The journal gets the verdict, so a replay does not depend on how it is reached.
        let state = match state {
            AttemptState::Ended(ending) => AttemptState::Ended(self.judged(open, ending)),
            state => state,
        };
        if is_new {
            self.accept(Outside::Attempt { id, state });
        }
    }

    fn place_in_observed(&self, agent: AgentId) -> Result<usize, usize> {
        self.steps.observed.binary_search_by_key(&agent, |(known, ..)| *known)
    }

    pub(super) fn intervene(&mut self, interventions: Vec<(u64, OperatorInput)>) {
        for (number, what) in interventions {
            if number > self.steps.handled {
                self.accept(Outside::Intervention { number, what });
            }
        }
    }

    /// Silence never means failure: it puts an attempt in doubt.
    pub(super) fn notice_silence(&mut self) {
        if self.now < self.listen_at {
            return;
        }
        self.listen_at =
            self.now.after_us(LONGEST_LISTEN_PAUSE_US.min(LISTEN_PAUSE_US * self.open.len() as u64));
        let mut silent = Vec::new();
        let now = self.now;
        let mut is_silent = |agent| self.reported_at.entry(agent).or_insert(now).after_ms(SILENCE_MS) <= now;
        let state =
            || AttemptState::InDoubt(format!("the robot has been silent for {} s", SILENCE_MS / 1000));
        for begun in self.open.iter().map(|open| &open.begun) {
            let Some(Attempt { id, agent, doubt, .. }) = &begun.attempt else { continue };
            if begun.crew.is_empty() && doubt.is_none() && is_silent(*agent) {
                silent.push(Outside::Attempt { id: id.clone(), state: state() });
            }
            for member in
                begun.crew.iter().filter(|it| it.state == AttemptState::Running && is_silent(it.agent))
            {
                silent.push(Outside::Member {
                    id: id.clone(),
                    agent: member.agent,
                    session: None,
                    state: state(),
                });
            }
        }
        silent.into_iter().for_each(|input| self.accept(input));
    }

    /// Takes the time of an input. The time in which this process did not run, as on a suspended host, is nobody's silence.
    pub(crate) fn set_now(&mut self, now: Tick) {
        let stall_us = now.since_us(self.now.max(self.repeat_at));
        if stall_us > OWN_STALL_US {
            self.reported_at.values_mut().for_each(|at| *at = at.after_us(stall_us));
        }
        // The journal is ahead of the clock if the time of day was set back. Pauses from its replay would last for that long.
        if now < self.now {
            self.publisher.end_pauses();
            self.listen_at = Tick(0);
        }
        self.now = now;
    }

    /// The executors' steps whose outcome is not known yet.
    pub fn attempts(&self) -> impl Iterator<Item = &Attempt> {
        self.open.iter().filter_map(|open| open.begun.attempt.as_ref())
    }

    fn find_attempt(&self, id: &str) -> Result<StepKey, Rejection> {
        self.open.with_attempt(id).ok_or_else(|| Rejection::NoAttempt(id.into()))
    }

    pub(super) fn apply_outside(&mut self, recording: &Recording, input: Outside) {
        match input {
            Outside::Attempt { id, state } => {
                if let Ok(key) = self.find_attempt(&id) {
                    self.update_attempt(key, state);
                }
            }
            Outside::Member { id, agent, session, state } => {
                if let Ok(key) = self.find_attempt(&id) {
                    self.update_member(key, (agent, session), state);
                }
            }
            Outside::Observed { agent, session, number, texts } => {
                match self.place_in_observed(agent) {
                    Ok(at) => self.steps.observed[at] = (agent, session, number),
                    Err(at) => self.steps.observed.insert(at, (agent, session, number)),
                }
                self.observed_by(agent, &texts);
            }
            Outside::Readiness { agent, readiness } if readiness == Readiness::default() => {
                self.steps.readiness.remove(&agent);
            }
            Outside::Readiness { agent, readiness } => drop(self.steps.readiness.insert(agent, readiness)),
            Outside::TimedLiteral => {
                self.timed_literal();
                self.steps.literals_passed += 1;
                self.disturbed(None);
            }
            Outside::Intervention { number, what } => {
                self.steps.handled = number;
                if let Err(rejection) = self.intervention(what) {
                    let rejected = &mut self.steps.rejected;
                    rejected.push((number, rejection.to_string()));
                    rejected.drain(..rejected.len().saturating_sub(MAX_INTERVENTIONS));
                }
            }
        }
        self.proceed(recording);
        self.changed(recording);
    }

    pub(super) fn update_attempt(&mut self, key: StepKey, state: AttemptState) {
        let agent = self.open[key].begun.agent;
        match state {
            AttemptState::Running => self.change_attempts(agent, |attempt| attempt.doubt = None),
            AttemptState::InDoubt(reason) => {
                // The latest reason says what an operator has to do now.
                self.change_attempts(agent, |attempt| {
                    attempt.doubt.iter_mut().for_each(|known| known.clone_from(&reason))
                });
                self.doubt(key, reason);
            }
            AttemptState::Ended(ending) => self.conclude(key, ending),
        }
    }

    fn intervention(&mut self, what: OperatorInput) -> Result<(), Rejection> {
        match what {
            OperatorInput::Observe(texts) => self.observe(None, &texts)?,
            OperatorInput::Resolve { attempt, done, observed } => {
                if !self.open[self.find_attempt(&attempt)?].is_in_doubt() {
                    return Err(Rejection::Running(attempt));
                }
                self.resolve(attempt, done, observed)?;
            }
            OperatorInput::Overrule { attempt, done, observed } => self.resolve(attempt, done, observed)?,
            OperatorInput::Stop { attempt } => {
                let key = self.find_attempt(&attempt)?;
                self.open[key].ask_to_stop();
            }
            OperatorInput::Add { object, facts } => self.add_object(object, &facts)?,
            OperatorInput::Remove { name } => self.remove_object(&name)?,
            OperatorInput::Amend(amendment) => self.amend(*amendment)?,
            OperatorInput::AddRule { id, constraint, source, prohibitions } => {
                self.add_rule(&id, &constraint, source, prohibitions)?;
                self.disturbed(None);
            }
            OperatorInput::RemoveRule { id } => {
                self.remove_rule(&id)?;
                self.disturbed(None);
            }
            OperatorInput::GoOn(from) => self.paces.go_on(from),
            OperatorInput::Hold(robots) => self.steps.held = robots,
            OperatorInput::Withdraw(facts) => self.withdraw_facts(&facts)?,
            OperatorInput::Restore(facts) => self.restore_facts(facts)?,
            OperatorInput::Reveal => self.reveal(),
        }
        Ok(())
    }

    /// Ends an attempt as the operator says.
    fn resolve(&mut self, attempt: String, done: bool, observed: Vec<String>) -> Result<(), Rejection> {
        let key = self.find_attempt(&attempt)?;
        if let Some(first) = self.steps_before(key).find_map(|open| open.begun.attempt.as_ref()) {
            return Err(Rejection::Behind(attempt, first.id.clone()));
        }
        self.observable.parse(&self.interpreter, &observed)?;
        let failure = (!done).then(|| "reported by the operator".into());
        self.conclude(key, Ending { failure, observed });
        Ok(())
    }

    /// Puts a step in doubt. It keeps the facts that it has reserved until something settles it. So does the
    /// rest of its robot's queue, since a vehicle that is cut off finishes what it was granted.
    pub(super) fn doubt(&mut self, key: StepKey, reason: String) {
        let agent = self.open[key].begun.agent;
        let mut doubted = Vec::new();
        self.change_attempts(agent, |attempt| {
            if attempt.doubt.is_none() {
                attempt.doubt = Some(reason.clone());
                doubted.push(attempt.id.clone());
            }
        });
        for attempt in doubted {
            let robot = self.agents[agent.index()].name.to_string();
            self.write(Entry::InDoubt { robot, attempt, reason: reason.clone() });
        }
    }

    fn change_attempts(&mut self, agent: AgentId, mut change: impl FnMut(&mut Attempt)) {
        self.open.for_agent(agent, |open| open.begun.attempt.iter_mut().for_each(&mut change));
    }

    /// Ends or aborts a robot's first open attempt, whose outcome is now known.
    pub(super) fn conclude(&mut self, key: StepKey, ending: Ending) {
        match self.open[key].begun.stage {
            Stage::Running => {}
            Stage::Queued => self.begin_queued(key),
            Stage::Void if ending.failure.is_some() => return self.drop_void(key, &ending.observed),
            // The vehicle has driven on, and what an executor has done has happened.
            Stage::Void => {
                self.steps.disturbances += 1;
                self.begin_queued(key);
            }
        }
        let Some(attempt) = self.open.update(key, |begun| begun.attempt.take()) else { return };
        self.open[key].begun.crew.clear();
        self.open[key].begun.observed = ending.observed;
        self.steps.disturbances += u64::from(attempt.doubt.is_some());
        match ending.failure {
            Some(why) => {
                self.steps.failed.push((attempt, Cause::Failed.reason(&why)));
                self.abort(key, Cause::Failed, &why);
            }
            None => self.end_finished(),
        }
    }
}
