//! The bounds that `always` constraints put on single numbers, such as "every charge stays above 20".

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_pddl::internal::{Constraint, Formula};
use lamma_planner::internal::{Monitor, Monitors};
use lamma_planner::{Interpreter, WorldState};

use crate::linear::margins;

/// What a formula demands of every state, unconditionally.
fn invariant(formula: &Formula) -> Condition {
    match formula {
        Formula::Is(Constraint::Always(condition)) => condition.clone(),
        Formula::And(parts) => Condition::And(parts.iter().map(invariant).collect()),
        Formula::Forall(variables, inner) => Condition::Forall(variables.clone(), Box::new(invariant(inner))),
        Formula::Is(_) | Formula::Preference(..) => Condition::TRUE,
    }
}

fn compares(condition: &Condition) -> bool {
    match condition {
        Condition::Compare(..) => true,
        Condition::And(parts) => parts.iter().any(compares),
        Condition::Forall(_, inner) | Condition::Not(inner) => compares(inner),
        _ => false,
    }
}

/// The least level that the constraints allow for each battery that they bound. `sign` is that of a battery's function,
/// and `None` for any other. Other numbers count as they are in the state.
pub fn least_levels(
    monitors: &Monitors,
    interpreter: &Interpreter,
    state: &WorldState,
    sign: impl Fn(&Name) -> Option<f64>,
) -> BTreeMap<GroundAtom, f64> {
    let invariants = monitors.iter().flat_map(Monitor::formulas).map(invariant).filter(compares);
    let ground = invariants.filter_map(|condition| interpreter.ground_condition(&condition).ok());
    let mut levels = BTreeMap::new();
    for mut margin in ground.flat_map(|condition| margins(&condition)) {
        let mut batteries = margin.factors.keys().filter_map(|it| Some((it.clone(), sign(&it.predicate)?)));
        // A bound on a sum of batteries is no floor of any.
        let (Some((function, sign)), None) = (batteries.next(), batteries.next()) else { continue };
        let factor = sign * margin.factors.remove(&function).unwrap_or(0.0);
        if let Some(rest) = margin.value(&state.values).filter(|_| factor > 0.0) {
            let level = levels.entry(function).or_insert(f64::NEG_INFINITY);
            *level = level.max(-rest / factor);
        }
    }
    levels
}
