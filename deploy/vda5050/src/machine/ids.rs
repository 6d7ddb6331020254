//! The ids of orders. They are made of the steps' ids, so that a state shows which step it is about.
//!
//! The master control uses this to recognise its orders in a vehicle's state, also after a restart. A
//! *numeral* is a hash of an id in digits, for vehicles whose factsheet allows only short or numerical ids.

use crate::message::{IdLimits, State, is_numeral, stands_for};
use crate::step::{Step, StepKind};

const ORDER_PREFIX: &str = "lamma-";
const LEVEL_MARK: &str = ":from-";
const RETURN_MARK: &str = ":back";

/// The id of the order that begins with this step.
///
/// Where the step's target depends on the battery's level, the id has that level too. So the vehicle's state still shows
/// it after a restart of the master control. A numeral has no room for that.
pub(super) fn order_id(step: &Step, battery: Option<f64>, limits: IdLimits) -> String {
    if let Some(numeral) = limits.numeral_of_step(&step.id) {
        return numeral;
    }
    let is_relative = matches!(&step.kind, StepKind::Work(work) if work.refill.factor != 0.0);
    let level = battery.filter(|_| is_relative).map(|level| format!("{LEVEL_MARK}{level:.1}"));
    format!("{ORDER_PREFIX}{}{}", step.id, level.unwrap_or_default())
}

/// The id of the order that takes the vehicle back to where this move began.
pub(super) fn return_order_id(step: &Step, limits: IdLimits) -> String {
    let id = format!("{}{RETURN_MARK}", step.id);
    limits.numeral_of_step(&id).unwrap_or_else(|| format!("{ORDER_PREFIX}{id}"))
}

/// The id of the step with which the vehicle's order begins, or its numeral.
pub(super) fn first_step_of_order(state: &State) -> Option<&str> {
    let id = state.order_id.rsplit_once(LEVEL_MARK).map_or(state.order_id.as_str(), |(id, _)| id);
    id.strip_prefix(ORDER_PREFIX).or(is_numeral(id).then_some(id))
}

pub(super) fn shows_order_of(state: &State, step: &Step) -> bool {
    first_step_of_order(state).is_some_and(|id| stands_for(id, &step.id))
}

pub(super) fn shows_return_of(state: &State, step: &Step) -> bool {
    first_step_of_order(state).is_some_and(|id| stands_for(id, &format!("{}{RETURN_MARK}", step.id)))
}

/// The battery's level when the vehicle's order was sent, if its id has it.
pub(super) fn level_in_order(state: &State) -> Option<f64> {
    state.order_id.rsplit_once(LEVEL_MARK)?.1.parse().ok()
}

/// Whether the vehicle's order is one of lamma's. Another master control's id may look like a numeral, so
/// numerals count only for a vehicle with limits on its ids.
pub(super) fn shows_own_order(state: &State, limits: IdLimits) -> bool {
    state.order_id.starts_with(ORDER_PREFIX) || limits.is_limited() && is_numeral(&state.order_id)
}
