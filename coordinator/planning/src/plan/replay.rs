//! Applies steps that have been done, or that a valid plan has, to a state.

use lamma_planner::interpreter::Change;
use lamma_planner::{GroundAct, GroundCondition, Interpreter, WorldState};

use super::team_plan::TimedStep;

/// Applies a step's effects without testing its precondition. A step of a timed plan may rely on another that runs
/// meanwhile, or on a timed literal.
pub fn apply_effects(interpreter: &Interpreter, state: &mut WorldState, act: &GroundAct) -> Change {
    let Ok(mut action) = interpreter.instantiate_in(state, act) else { return Change::default() };
    action.precondition = GroundCondition::TRUE;
    interpreter.apply(state, &action).unwrap_or_default()
}

/// Sorts steps by the time of their effects: the end of a durative action, and the start of any other.
pub fn sort_by_effect(steps: &mut [&TimedStep], is_temporal: bool) {
    let time = |step: &TimedStep| step.start + if is_temporal { step.duration } else { 0.0 };
    steps.sort_by(|a, b| time(a).total_cmp(&time(b)));
}
