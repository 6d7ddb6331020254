//! Whether an object fits the description in a rule, such as "heavy totes", in a state.

use lamma_pddl::{Name, parse_condition, substitute};
use lamma_planner::interpreter::{Interpreter, WorldState};
use lamma_protocol::Argument;

/// A description that cannot be evaluated fits, so that its rule errs towards forbidding.
pub fn fits_description(
    interpreter: &Interpreter,
    state: &WorldState,
    object: &str,
    condition: &str,
) -> bool {
    let Ok(condition) = parse_condition(condition) else { return true };
    let condition = substitute(&condition, &Name::new(Argument::SUBJECT), &Name::new(object));
    interpreter.ground_condition(&condition).ok().is_none_or(|ground| interpreter.holds(state, &ground))
}
