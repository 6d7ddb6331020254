//! Validates plans of temporal tasks, with or without time stamps.

use lamma_pddl::ast::Problem;
use lamma_pddl::{TimedDomain, Timing};

use super::action::TimedInterpreter;
use super::clock::SEPARATION;
use super::execution::Execution;
use super::schedule::Constraints;
use super::verdict::{Fault, StepFault, TimedVerdict, Validation};
use crate::interpreter::{ActError, InterpretError, WorldState};
use crate::plan::{GroundAct, TimedStep};
use crate::validate::{CostKind, tidy};

/// Validates a plan of a task without timed literals, at the default tolerance.
pub fn validate_timed(
    timed: &TimedDomain,
    problem: &Problem,
    steps: &[TimedStep],
) -> Result<TimedVerdict, InterpretError> {
    let timing = Timing::new(timed.durative.clone(), Vec::new());
    let timed = TimedInterpreter::new(&timed.domain, &problem.objects, &timing)?;
    Ok(timed.validate(problem, steps, SEPARATION)?.verdict)
}

impl TimedInterpreter {
    /// Validates a timed plan. Happenings less than `tolerance` apart are simultaneous, and a duration may be off by
    /// that much. The goal must hold when the last step has ended.
    pub fn validate(
        &self,
        problem: &Problem,
        steps: &[TimedStep],
        tolerance: f64,
    ) -> Result<Validation, InterpretError> {
        self.validate_from(problem, 0.0, steps, tolerance)
    }

    /// The same where the problem's initial state is that at the time `now`.
    pub(super) fn validate_from(
        &self,
        problem: &Problem,
        now: f64,
        steps: &[TimedStep],
        tolerance: f64,
    ) -> Result<Validation, InterpretError> {
        let mut run = Execution::new(self, self.interpreter().initial(&problem.init)?, now, steps, tolerance);
        loop {
            match run.next_moment() {
                Ok(Some(_)) => {}
                Ok(None) => return self.conclude(problem, &run.state, steps.len(), run.time),
                Err(fault) => return refuse(steps[fault.step].clone(), fault),
            }
        }
    }

    /// Validates a plan without time stamps: each action runs alone, for its default duration, and waits for timed
    /// literals where it must.
    pub fn validate_sequence(
        &self,
        problem: &Problem,
        acts: &[GroundAct],
    ) -> Result<Validation, InterpretError> {
        let mut state = self.interpreter().initial(&problem.init)?;
        let at = |step: usize, start| TimedStep { start, act: acts[step].clone(), duration: None };
        if !self.literals().is_empty() {
            let chain: Vec<_> = (1..acts.len()).map(|step| (step - 1, step)).collect();
            let plan: Vec<_> = acts.iter().map(|act| (act.clone(), None)).collect();
            return match self.schedule(&state, 0.0, &plan, &Constraints::default().orderings(&chain)) {
                Ok(steps) => self.validate(problem, &steps, SEPARATION),
                Err(fault) => refuse(at(fault.step, 0.0), fault),
            };
        }
        let mut time = 0.0;
        for step in 0..acts.len() {
            let alone = [at(step, time)];
            let mut run = Execution::new(self, state, time, &alone, SEPARATION);
            // As in a classical plan, an instantaneous action counts as one unit of time.
            time = match run.next_moment().and_then(|_| run.next_moment()) {
                Ok(end) => end.map_or(time + 1.0, |_| run.time),
                Err(fault) => return refuse(at(step, time), StepFault { step, ..fault }),
            };
            state = run.state;
        }
        self.conclude(problem, &state, acts.len(), time)
    }

    fn conclude(
        &self,
        problem: &Problem,
        state: &WorldState,
        length: usize,
        end: f64,
    ) -> Result<Validation, InterpretError> {
        let interpreter = self.interpreter();
        let missing = interpreter.missing(state, &interpreter.ground_condition(&problem.goal)?);
        let makespan = tidy(end);
        let verdict = match &problem.metric {
            _ if !missing.is_empty() => TimedVerdict::GoalNotReached { missing },
            None => TimedVerdict::Valid { cost: length as f64, kind: CostKind::Unit, makespan },
            Some(metric) => {
                let cost = tidy(interpreter.metric_value(state, &metric.expression, makespan)?);
                TimedVerdict::Valid { cost, kind: CostKind::Metric, makespan }
            }
        };
        Ok(Validation { verdict, cause: None })
    }
}

fn refuse(
    wrong: TimedStep,
    StepFault { step, fault, cause }: StepFault,
) -> Result<Validation, InterpretError> {
    match fault {
        // A limit of the interpreter says nothing about the plan.
        Fault::NoSuchAction(ActError::TooLarge { .. }) => Err(InterpretError::TooLarge),
        fault => Ok(Validation { verdict: TimedVerdict::Impossible { step, wrong, fault }, cause }),
    }
}
