//! The temporal planner.
//!
//! The task is compiled to classical ones of growing generality (`compile`): every durative action as one step; then
//! with the start and end apart for the actions that others must run within; then for all. The compilations take turns
//! until one yields a plan (`stage`), which local search then shortens (`local`). Only `proof` may call a task
//! unsolvable.

mod compile;
mod compress;
mod durations;
mod edits;
mod extend;
mod incumbent;
mod input;
mod local;
mod model;
mod prefix;
mod proof;
mod relaxed;
mod routes;
mod stage;
mod syntax;
mod timetable;
mod windows;

use std::borrow::Cow;
use std::collections::VecDeque;
use std::sync::atomic::AtomicBool;

use lamma_pddl::Timing;
use lamma_pddl::ast::{Decimal, Domain, Init, Problem};

pub use incumbent::TimedPlan;

use super::schedule::Constraints;
use crate::gave_up::GaveUp;
use crate::ground::GroundError;
use crate::interpreter::WorldState;
use crate::plan::TimedStep;
use crate::search::{Engine, Limits, Meter, Unsolvable};
use compile::Splitting;
use incumbent::Incumbent;
use input::{Input, interpreter_error};
pub use stage::Improving;
use stage::{Options, Stage};

/// The rounds that a compilation gets before the next, larger one joins it.
const HEAD_START: u32 = 4;

/// The states that an attempt at a proof may expand.
const PROOF_EXPANSIONS: u64 = 30_000;

/// How temporal planning ended.
#[derive(Clone, Debug, PartialEq)]
pub enum TemporalOutcome {
    /// The best plan found.
    Found(TimedPlan),
    /// The task as written has no plan.
    Unsolvable(Unsolvable),
    /// The search ran out of orders and durations to try. That is no proof.
    NotFound,
    /// A limit was reached before any plan was found.
    GaveUp(GaveUp),
}

/// Plans for a task with durations, timed literals or robots that work side by side. It minimises the problem's metric,
/// or else the makespan. Unless a time limit cuts it short, the same task always gets the same plan.
pub struct TemporalPlanner<'a> {
    domain: &'a Domain,
    problem: Cow<'a, Problem>,
    timing: &'a Timing,
    constraints: Constraints<'a>,
    now: f64,
    options: Options<'a>,
    grounded: &'a dyn Fn(&[String]),
    accepts: &'a dyn Fn(&[TimedStep]) -> bool,
}

impl<'a> TemporalPlanner<'a> {
    /// Plans from the problem's initial state at time 0.
    pub fn new(domain: &'a Domain, problem: &'a Problem, timing: &'a Timing) -> Self {
        let (constraints, options) = Default::default();
        TemporalPlanner {
            domain,
            problem: Cow::Borrowed(problem),
            timing,
            constraints,
            now: 0.0,
            options,
            grounded: &|_| {},
            accepts: &|_| true,
        }
    }

    /// Plans from a state in which nothing runs and the timed literals before `now` have happened.
    pub fn from_state(mut self, state: &WorldState, now: f64) -> Self {
        let values =
            state.values.iter().map(|(of, value)| Init::Value(of.clone(), Decimal(value.to_string())));
        self.problem.to_mut().init = state.facts.iter().cloned().map(Init::Fact).chain(values).collect();
        TemporalPlanner { now, ..self }
    }

    /// Respects a team's actors and step time. Orderings do not apply, as they refer to an existing plan.
    pub fn constraints(self, constraints: Constraints<'a>) -> Self {
        TemporalPlanner { constraints, ..self }
    }

    /// The classical search that proposes the first sequence of actions.
    pub fn engine(mut self, engine: Engine) -> Self {
        self.options.engine = engine;
        self
    }

    /// Keeps improving until a limit is reached or no better plan has been found for long.
    pub fn anytime(mut self) -> Self {
        self.options.anytime = true;
        self
    }

    /// Calls `grounded` with the grounder's warnings when the task has first been grounded.
    pub fn on_grounded(self, grounded: &'a dyn Fn(&[String])) -> Self {
        TemporalPlanner { grounded, ..self }
    }

    /// Takes only plans that pass this test too, such as that of the task's constraints.
    pub fn accepting(self, accepts: &'a dyn Fn(&[TimedStep]) -> bool) -> Self {
        TemporalPlanner { accepts, ..self }
    }

    /// Starts from a plan, if there is one, and improves on it with counted work.
    pub fn improving(mut self, improving: Option<Improving<'a>>) -> Self {
        self.options.improving = improving;
        self
    }

    /// Searches for a plan.
    pub fn plan(&self, limits: &Limits, cancel: &AtomicBool) -> Result<TemporalOutcome, GroundError> {
        self.plan_reporting(limits, cancel, &mut |_| {})
    }

    /// Searches for a plan, and calls `better` with each that is better than all before.
    pub fn plan_reporting(
        &self,
        limits: &Limits,
        cancel: &AtomicBool,
        better: &mut dyn FnMut(&TimedPlan),
    ) -> Result<TemporalOutcome, GroundError> {
        let mut meter = Meter::new(limits, cancel);
        let input = Input::new(self.domain, &self.problem, self.timing, self.constraints, self.now)
            .map_err(interpreter_error)?;
        let mut incumbent = Incumbent::new(&input, self.accepts, better);
        let ended = self.search(&input, &mut incumbent, &mut meter);
        match (incumbent.best, ended) {
            (Some(plan), _) => Ok(TemporalOutcome::Found(plan)),
            (None, Ok(proof)) => Ok(proof.map_or(TemporalOutcome::NotFound, TemporalOutcome::Unsolvable)),
            (None, Err(GroundError::GaveUp(reason))) => Ok(TemporalOutcome::GaveUp(reason)),
            (None, Err(error)) => Err(error),
        }
    }

    /// Returns when the incumbent has a plan, with a proof that there is none, or when nothing is left to try.
    fn search(
        &self,
        input: &Input<'_>,
        incumbent: &mut Incumbent<'_>,
        meter: &mut Meter<'_>,
    ) -> Result<Option<Unsolvable>, GroundError> {
        if self.options.improving.is_some() {
            if let Some(mut stage) = Stage::new(input, Splitting::None, meter, self.grounded)? {
                stage.round(input, self.options, incumbent, meter)?;
            }
            return Ok(None);
        }
        let mut splittings = vec![Splitting::None, Splitting::Envelopes, Splitting::All];
        splittings.dedup_by_key(|how| {
            self.timing.actions_of(self.domain).filter(|a| how.splits(a, self.domain)).count()
        });
        let (mut splittings, mut stages) = (splittings.into_iter(), VecDeque::new());
        let (mut rounds, mut tried_proof) = (0, false);
        while incumbent.best.is_none() {
            incumbent.error.take().map_or(Ok(()), |error| Err(interpreter_error(error)))?;
            if stages.is_empty() || rounds == HEAD_START {
                let next = splittings.next();
                if matches!(next, None | Some(Splitting::All)) && !std::mem::replace(&mut tried_proof, true) {
                    let proof = proof::refute(input, &meter.part(PROOF_EXPANSIONS), meter.cancel);
                    if proof.is_some() {
                        return Ok(proof);
                    }
                }
                match next {
                    Some(splitting) => Stage::new(input, splitting, meter, self.grounded)?
                        .into_iter()
                        .for_each(|stage| stages.push_front(stage)),
                    None if stages.is_empty() => break,
                    None => {}
                }
                rounds = 0;
            }
            let Some(mut stage) = stages.pop_front() else { continue };
            rounds += 1;
            if stage.round(input, self.options, incumbent, meter)? {
                stages.push_back(stage);
            }
        }
        Ok(None)
    }
}
