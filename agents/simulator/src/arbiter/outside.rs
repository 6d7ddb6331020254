//! Input from outside the plan: executors' outcomes, observations and the operator's interventions.

use lamma_pddl::durative::Moment;
use lamma_planner::interpreter::Change;
use lamma_planner::timed::{Target, Use};
use lamma_protocol::AgentId;
use lamma_protocol::attempt::{AttemptState, Ending, ExecutorReport};
use lamma_protocol::control::MAX_INTERVENTIONS;
use lamma_protocol::internal::{Cause, OperatorInput};
use lamma_protocol::record::{Entry, StepEntry};
use lamma_protocol::status::{Attempt, Session};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::Arbiter;
use super::monitors::RuleError;
use super::objects::ObjectError;
use crate::observation::{Observation, ObservationError};
use crate::open_step::{OpenStep, ends_by_itself};
use crate::record;

/// A robot repeats its report at least every two seconds. After this long without one, its attempt is in doubt.
const SILENCE_MS: u64 = 10_000;

/// One input, as it is journalled.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Outside {
    Attempt {
        id: String,
        state: AttemptState,
    },
    Observed {
        agent: AgentId,
        session: Session,
        number: u64,
        texts: Vec<String>,
    },
    Intervention {
        number: u64,
        what: OperatorInput,
    },
    /// The wall clock has reached the next timed literal.
    TimedLiteral,
}

#[derive(Debug, Error)]
enum Rejection {
    #[error(transparent)]
    Observation(#[from] ObservationError),
    #[error(transparent)]
    Object(#[from] ObjectError),
    #[error(transparent)]
    Rule(#[from] RuleError),
    #[error("no attempt `{0}` is open; `lamma status` lists those that are")]
    NoAttempt(String),
    #[error("the attempt `{0}` is running; only one that is in doubt can be resolved")]
    Running(String),
    #[error("this simulator does not take such input")]
    Unsupported,
}

impl Arbiter {
    /// Takes what is new in a robot's report.
    pub(super) fn executor_report(&mut self, agent: AgentId, report: ExecutorReport) {
        self.reported_at.insert(agent, self.now);
        let session = report.session;
        for (number, texts) in report.observations {
            if !self.steps.observed.iter().any(|&(a, s, last)| (a, s) == (agent, session) && number <= last) {
                self.accept(Outside::Observed { agent, session, number, texts });
            }
        }
        let Some((id, state)) = report.attempt else { return };
        let Some(attempt) = self.attempts().find(|a| a.id == id && a.agent == agent) else { return };
        let is_new = match state {
            AttemptState::Running => attempt.doubt.is_some() && !self.lost.contains(&agent),
            AttemptState::InDoubt(_) => attempt.doubt.is_none(),
            AttemptState::Ended(_) => true,
        };
        if is_new {
            self.accept(Outside::Attempt { id, state });
        }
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
        let running = self.attempts().filter(|attempt| attempt.doubt.is_none());
        for (agent, id) in running.map(|a| (a.agent, a.id.clone())).collect::<Vec<_>>() {
            if self.reported_at.entry(agent).or_insert(self.now).after_ms(SILENCE_MS) <= self.now {
                let reason = format!("the robot has been silent for {} s", SILENCE_MS / 1000);
                self.accept(Outside::Attempt { id, state: AttemptState::InDoubt(reason) });
            }
        }
    }

    /// The executors' steps whose outcome is not known yet.
    pub fn attempts(&self) -> impl Iterator<Item = &Attempt> {
        self.open.iter().filter_map(|open| open.begun.attempt.as_ref())
    }

    fn find_attempt(&self, id: &str) -> Result<usize, Rejection> {
        let has_id =
            |open: &OpenStep| open.begun.attempt.as_ref().is_some_and(|a| a.id.eq_ignore_ascii_case(id));
        self.open.iter().position(has_id).ok_or_else(|| Rejection::NoAttempt(id.into()))
    }

    /// Applies and journals an input.
    pub(super) fn accept(&mut self, input: Outside) {
        match input.clone() {
            Outside::Attempt { id, state } => match (self.find_attempt(&id), state) {
                (Ok(index), AttemptState::Running) => {
                    self.open[index].begun.attempt.iter_mut().for_each(|attempt| attempt.doubt = None);
                }
                (Ok(index), AttemptState::InDoubt(reason)) => self.doubt(index, reason),
                (Ok(index), AttemptState::Ended(ending)) => self.conclude(index, ending),
                (Err(_), _) => {}
            },
            Outside::Observed { agent, session, number, texts } => {
                self.steps.observed.retain(|(known, ..)| *known != agent);
                self.steps.observed.push((agent, session, number));
                self.observed_by(agent, &texts);
            }
            Outside::TimedLiteral => {
                self.timed_literal();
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
        self.proceed();
        self.changed();
        self.keep_outside(input);
    }

    fn intervention(&mut self, what: OperatorInput) -> Result<(), Rejection> {
        match what {
            OperatorInput::Observe(texts) => self.observe(None, &texts)?,
            OperatorInput::Resolve { attempt, done, observed } => {
                let index = self.find_attempt(&attempt)?;
                if !self.open[index].is_in_doubt() {
                    return Err(Rejection::Running(attempt));
                }
                self.observable.parse(&self.interpreter, &observed)?;
                let failure = (!done).then(|| "the operator says so".into());
                self.conclude(index, Ending { failure, observed });
            }
            OperatorInput::Stop { attempt } => {
                let index = self.find_attempt(&attempt)?;
                self.open[index].ask_to_stop();
            }
            OperatorInput::Add { object, facts } => self.add_object(object, &facts)?,
            OperatorInput::Remove { name } => self.remove_object(&name)?,
            OperatorInput::AddRule { id, constraint, source, prohibitions } => {
                self.add_rule(&id, &constraint, source, prohibitions)?;
                self.disturbed(None);
            }
            OperatorInput::RemoveRule { id } => {
                self.remove_rule(&id)?;
                self.disturbed(None);
            }
            OperatorInput::GoOn(from) => self.paces.go_on(from),
            _ => return Err(Rejection::Unsupported),
        }
        Ok(())
    }

    /// The step keeps its reservations until something settles it.
    pub(super) fn doubt(&mut self, index: usize, reason: String) {
        let Some(attempt) = self.open[index].begun.attempt.as_mut().filter(|a| a.doubt.is_none()) else {
            return;
        };
        attempt.doubt = Some(reason.clone());
        let (robot, attempt) = (self.agents[attempt.agent.index()].name.to_string(), attempt.id.clone());
        self.write_step(&StepEntry::InDoubt { robot, attempt, reason });
    }

    /// The outcome of an attempt is known.
    fn conclude(&mut self, index: usize, ending: Ending) {
        let begun = &mut self.open[index].begun;
        let Some(attempt) = begun.attempt.take() else { return };
        begun.observed = ending.observed;
        self.steps.disturbances += u64::from(attempt.doubt.is_some());
        match ending.failure {
            Some(why) => {
                self.steps.failed.push((attempt, Cause::Failed.reason(&why)));
                self.abort(index, Cause::Failed, &why);
            }
            None => self.end_finished(),
        }
    }

    /// An executor's observation. One that does not fit the domain is recorded as a fault and changes nothing.
    pub(super) fn observed_by(&mut self, agent: AgentId, texts: &[String]) {
        if !texts.is_empty()
            && let Err(error) = self.observe(Some(agent), texts)
        {
            self.write(Entry::Fault {
                text: format!("{}'s executor: {error}", self.agents[agent.index()].name),
            });
        }
    }

    fn observe(&mut self, source: Option<AgentId>, texts: &[String]) -> Result<(), ObservationError> {
        let observation = self.observable.parse(&self.interpreter, texts)?;
        let number_bytes = self.numbers.changed().iter().map(|(term, _)| term.len() + size_of::<f64>()).sum();
        observation.check_room(&self.state, self.facts.live_bytes(), number_bytes)?;
        // Another robot's executor may be reporting its own work.
        let may_settle = |open: &OpenStep| open.is_in_doubt() && source.is_none_or(|s| s == open.begun.agent);
        while let Some(index) =
            self.open.iter().position(|o| may_settle(o) && self.shows_done(o, &observation))
        {
            self.conclude(index, Ending::default());
        }
        let change = self.impose(&observation);
        if change == Change::default() {
            return Ok(());
        }
        self.disturbed(source);
        let source = source.map_or("operator".into(), |agent| self.agents[agent.index()].name.to_string());
        self.write_step(&StepEntry::Observed { source, change: record::change(&change) });
        Ok(())
    }

    /// The state has changed outside the plan. Others' steps that it invalidates are asked to stop.
    fn disturbed(&mut self, source: Option<AgentId>) {
        self.steps.disturbances += 1;
        for index in 0..self.open.len() {
            if source != Some(self.open[index].begun.agent) && !self.may_go_on(&self.open[index]) {
                self.open[index].ask_to_stop();
            }
        }
    }

    /// Whether the observation states every fact that the step achieves and that did not hold before it.
    fn shows_done(&self, open: &OpenStep, observation: &Observation) -> bool {
        let restored = open.begun.undo.in_state(&self.state).facts;
        let added = open.reserved.iter().filter_map(|used| match used {
            (Target::Fact(fact), Use::Adds) => Some(fact),
            _ => None,
        });
        let mut new = added.filter(|f| !self.state.facts.contains(f) && !restored.contains_key(f)).peekable();
        new.peek().is_some() && new.all(|fact| observation.facts.get(fact) == Some(&true))
    }

    fn may_go_on(&self, open: &OpenStep) -> bool {
        let times = (open.begun.start, open.begun.end);
        if ends_by_itself(&open.begun.request) && self.may_end(&open.action, times, Some(open)).is_err() {
            return false;
        }
        match open.action.is_durative() {
            true => self.timed.invariant(&self.state, &open.action).is_ok(),
            false => self.timed.apply(&mut self.state.clone(), &open.action, Moment::Start, 0.0).is_ok(),
        }
    }

    /// Sets facts and numbers. Aborting a step does not take that back.
    pub(super) fn impose(&mut self, observation: &Observation) -> Change {
        for atom in observation.facts.keys().chain(observation.values.keys()) {
            self.open.iter_mut().for_each(|open| open.begun.undo.forget(atom));
        }
        let change = observation.apply(&mut self.state);
        self.follow(self.time(), self.time(), &change);
        change
    }
}
