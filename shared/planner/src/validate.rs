//! Whether a plan is one: every action possible where it stands, the goal reached at the end.
//!
//! Only the plain interpreter is asked, never what the search used to find the plan.

pub(crate) mod plan_text;

use std::fmt;

use lamma_pddl::ast::{Domain, NumericExpr, Problem};

pub use plan_text::{CostKind, read_plan, read_timed_plan, write_plan, write_timed_plan};

use crate::interpreter::{
    ActError, Change, InterpretError, Interpreter, Unmet, Violation, WorldState, operate,
};
use crate::plan::GroundAct;
use crate::rounding::tidy;

/// What there is to say about a plan.
#[derive(Clone, Debug, PartialEq)]
pub enum Verdict {
    /// Every action is possible and the goal holds at the end.
    Valid {
        /// The metric's value at the end, or without a metric the number of actions.
        cost: f64,
        /// Which of the two it is.
        kind: CostKind,
    },
    /// An action is not possible, or is none.
    Impossible {
        /// Which one, from 0.
        step: usize,
        /// The action.
        act: GroundAct,
        /// Why.
        reason: Refusal,
    },
    /// Every action is possible, and the goal does not hold at the end.
    GoalNotReached {
        /// The parts of the goal that do not hold.
        missing: Vec<Unmet>,
    },
}

/// Why an action cannot be done.
#[derive(Clone, Debug, PartialEq)]
pub enum Refusal {
    /// The domain and the objects have no such action.
    NoSuchAction(ActError),
    /// What it needs does not hold.
    Violation(Violation),
}

impl Verdict {
    /// Whether the plan is valid.
    pub fn is_valid(&self) -> bool {
        matches!(self, Verdict::Valid { .. })
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Verdict::Valid { cost, kind } => write!(f, "the plan is valid; cost {cost} ({kind})"),
            Verdict::Impossible { step, act, reason } => {
                write!(f, "step {} {act}: ", step + 1)?;
                match reason {
                    Refusal::NoSuchAction(error) => write!(f, "{error}"),
                    Refusal::Violation(violation) => write_unmet(f, &violation.unmet),
                }
            }
            Verdict::GoalNotReached { missing } => {
                f.write_str("the goal is not reached: ")?;
                write_unmet(f, missing)
            }
        }
    }
}

/// The parts of a condition that do not hold, as one sentence.
pub(crate) fn write_unmet(f: &mut fmt::Formatter<'_>, unmet: &[Unmet]) -> fmt::Result {
    let unmet: Vec<String> = unmet.iter().map(Unmet::to_string).collect();
    f.write_str(&unmet.join(", "))
}

/// Executes the acts from the problem's initial state on.
pub fn validate(domain: &Domain, problem: &Problem, acts: &[GroundAct]) -> Result<Verdict, InterpretError> {
    let interpreter = Interpreter::new(domain, &problem.objects)?;
    let goal = interpreter.ground_condition(&problem.goal)?;
    let start = interpreter.initial(&problem.init)?;
    let (state, total_time) = match execute_all(&interpreter, start, acts, &mut |_, _, _| {})? {
        Ok(end) => end,
        Err(verdict) => return Ok(verdict),
    };
    let missing = interpreter.missing(&state, &goal);
    if !missing.is_empty() {
        return Ok(Verdict::GoalNotReached { missing });
    }
    let Some(metric) = &problem.metric else {
        return Ok(Verdict::Valid { cost: acts.len() as f64, kind: CostKind::Unit });
    };
    let cost = interpreter.metric_value(&state, &metric.expression, total_time)?;
    Ok(Verdict::Valid { cost: tidy(cost), kind: CostKind::Metric })
}

/// The last state and the total time, or the verdict on the first act that is not possible. `observe` gets the index of
/// each act with the state after it.
pub(crate) fn execute_all(
    interpreter: &Interpreter,
    mut state: WorldState,
    acts: &[GroundAct],
    observe: &mut dyn FnMut(usize, &WorldState, &Change),
) -> Result<Result<(WorldState, f64), Verdict>, InterpretError> {
    let mut total_time = 0.0;
    for (step, act) in acts.iter().enumerate() {
        match execute(interpreter, &mut state, act) {
            // A limit of the interpreter says nothing about the plan.
            Err(Refusal::NoSuchAction(ActError::TooLarge { .. })) => return Err(InterpretError::TooLarge),
            Err(reason) => return Ok(Err(Verdict::Impossible { step, act: act.clone(), reason })),
            Ok((duration, change)) => {
                total_time += duration;
                observe(step, &state, &change);
            }
        }
    }
    Ok(Ok((state, total_time)))
}

/// The duration of the act, which is done, and what it has changed.
fn execute(
    interpreter: &Interpreter,
    state: &mut WorldState,
    act: &GroundAct,
) -> Result<(f64, Change), Refusal> {
    let action = match interpreter.instantiate(act) {
        Err(ActError::TooLarge { .. }) => interpreter.instantiate_in(state, act),
        action => action,
    };
    let action = action.map_err(Refusal::NoSuchAction)?;
    let duration = interpreter.duration(state, &action).map_err(Refusal::Violation)?;
    Ok((duration, interpreter.apply(state, &action).map_err(Refusal::Violation)?))
}

impl Interpreter {
    /// The value of a metric in a state that was reached in `total_time`.
    pub(crate) fn metric_value(
        &self,
        state: &WorldState,
        metric: &NumericExpr,
        total_time: f64,
    ) -> Result<f64, InterpretError> {
        let value = match metric {
            NumericExpr::Function(function) if function.function == "total-time" => total_time,
            NumericExpr::Function(function) if self.is_cost_of_nothing(&function.function) => 0.0,
            NumericExpr::Operation(op, operands) => {
                let values = operands.iter().map(|operand| self.metric_value(state, operand, total_time));
                operate(*op, &values.collect::<Result<Vec<_>, _>>()?)
            }
            _ => self
                .ground_expression(metric)?
                .value(&state.values)
                .map_err(|unmet| InterpretError::Metric { reason: unmet.to_string() })?,
        };
        if value.is_finite() {
            Ok(value)
        } else {
            Err(InterpretError::Metric { reason: format!("{metric} is not a finite number") })
        }
    }
}

#[cfg(test)]
mod properties;
#[cfg(test)]
mod tests;
