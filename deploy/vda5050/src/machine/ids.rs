//! The ids of orders. They are made of the steps' ids, so that a state shows which step it is about.

use crate::message::State;
use crate::step::{Step, StepKind};

const ORDER_PREFIX: &str = "lamma-";
const LEVEL_MARK: &str = ":from-";
const RETURN_MARK: &str = ":back";

/// The id of the order that begins with this step.
///
/// Where the step's target depends on the battery's level, the id has that level too. So the vehicle's state still shows
/// it after a restart of the master control.
pub(super) fn order_id(step: &Step, battery: Option<f64>) -> String {
    let is_relative = matches!(&step.kind, StepKind::Work(work) if work.refill.factor != 0.0);
    let level = battery.filter(|_| is_relative).map(|level| format!("{LEVEL_MARK}{level:.1}"));
    format!("{ORDER_PREFIX}{}{}", step.id, level.unwrap_or_default())
}

/// The id of the order that takes the vehicle back to where this move began.
pub(super) fn return_order_id(step: &Step) -> String {
    format!("{ORDER_PREFIX}{}{RETURN_MARK}", step.id)
}

/// The id of the step with which the vehicle's order begins.
pub(super) fn first_step_of_order(state: &State) -> Option<&str> {
    let id = state.order_id.rsplit_once(LEVEL_MARK).map_or(state.order_id.as_str(), |(id, _)| id);
    id.strip_prefix(ORDER_PREFIX)
}

pub(super) fn shows_order_of(state: &State, step: &Step) -> bool {
    first_step_of_order(state) == Some(&step.id)
}

/// The battery's level when the vehicle's order was sent, if its id has it.
pub(super) fn level_in_order(state: &State) -> Option<f64> {
    state.order_id.rsplit_once(LEVEL_MARK)?.1.parse().ok()
}

pub(super) fn is_own_order(id: &str) -> bool {
    id.starts_with(ORDER_PREFIX)
}
