//! Validates plans of temporal tasks, with or without time stamps.

use lamma_pddl::ast::Problem;

use super::action::TimedInterpreter;
use super::clock::SEPARATION;
use super::execution::{Execution, Progress};
use super::schedule::Constraints;
use super::verdict::{Fault, StepFault, TimedVerdict, Validation};
use crate::interpreter::{ActError, InterpretError, WorldState};
use crate::plan::{GroundAct, TimedStep};
use crate::rounding::tidy;
use crate::validate::CostKind;

/// The last state of a plan and its time, or the verdict on a step that is not possible.
type Ending = Result<(WorldState, f64), Validation>;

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
        let start = self.interpreter().initial(&problem.init)?;
        match self.run(start, now, steps, tolerance, &mut |_| {})? {
            Ok((state, time)) => self.conclude(problem, &state, steps.len(), time),
            Err(refused) => Ok(refused),
        }
    }

    /// Executes a timed plan, and shows each moment to `observe`.
    pub(crate) fn run(
        &self,
        start: WorldState,
        now: f64,
        steps: &[TimedStep],
        tolerance: f64,
        observe: &mut dyn FnMut(Progress<'_>),
    ) -> Result<Ending, InterpretError> {
        match Execution::new(self, start, now, steps, tolerance).finish(0, observe) {
            Ok(end) => Ok(Ok(end)),
            Err(fault) => refuse(steps[fault.step].clone(), fault),
        }
    }

    /// Executes a plan without time stamps, and shows each moment to `observe`.
    pub(crate) fn run_sequence(
        &self,
        mut state: WorldState,
        now: f64,
        acts: &[GroundAct],
        observe: &mut dyn FnMut(Progress<'_>),
    ) -> Result<Ending, InterpretError> {
        let at = |step: usize, start| TimedStep { start, act: acts[step].clone(), duration: None };
        if !self.literals().is_empty() {
            let chain: Vec<_> = (1..acts.len()).map(|step| (step - 1, step)).collect();
            let plan: Vec<_> = acts.iter().map(|act| (act.clone(), None)).collect();
            return match self.schedule(&state, now, &plan, &Constraints::default().orderings(&chain)) {
                Ok(steps) => self.run(state, now, &steps, SEPARATION, observe),
                Err(fault) => refuse(at(fault.step, 0.0), fault),
            };
        }
        let mut time = now;
        for step in 0..acts.len() {
            let alone = [at(step, time)];
            let mut moments = 0;
            let ended = Execution::new(self, state, time, &alone, SEPARATION).finish(step, &mut |progress| {
                moments += 1;
                observe(progress);
            });
            let (after, end) = match ended {
                Ok(end) => end,
                Err(fault) => return refuse(at(step, time), StepFault { step, ..fault }),
            };
            state = after;
            // As in a classical plan, an instantaneous action counts as one unit of time.
            time = if moments == 1 { time + 1.0 } else { end };
        }
        Ok(Ok((state, time)))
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

fn refuse(wrong: TimedStep, StepFault { step, fault, cause }: StepFault) -> Result<Ending, InterpretError> {
    match fault {
        // A limit of the interpreter says nothing about the plan.
        Fault::NoSuchAction(ActError::TooLarge { .. }) => Err(InterpretError::TooLarge),
        fault => Ok(Err(Validation { verdict: TimedVerdict::Impossible { step, wrong, fault }, cause })),
    }
}
