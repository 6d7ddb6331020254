//! The bounds that `always` constraints put on single numbers, such as "every charge stays above 20".

use std::collections::BTreeMap;

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_pddl::{Constraint, Formula, Name};
use lamma_planner::{Interpreter, Monitor, Monitors, WorldState};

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

#[test]
fn only_an_unconditional_bound_on_one_battery_is_its_floor() {
    use lamma_pddl::ast::TypedName;
    use lamma_pddl::parse_constraint;
    use lamma_planner::{PROBLEM, Snapshot};

    let text = "(define (domain d) (:predicates (night)) (:functions (charge ?r)))";
    let domain = lamma_pddl::parse_domain(&lamma_pddl::Source::new("d", text)).unwrap().value;
    let interpreter = Interpreter::new(&domain, &["a", "b"].map(|it| TypedName::new(it, "object"))).unwrap();
    let values = ["a", "b"].map(|robot| (GroundAtom::new("charge", [robot]), 90.0)).into();
    let state = WorldState { values, ..WorldState::default() };
    let floors = |rule: &str| {
        let (mut monitors, now) =
            (Monitors::default(), Snapshot { interpreter: &interpreter, state: &state, time: 0.0 });
        monitors.add(PROBLEM, &[parse_constraint(rule).unwrap()], now).unwrap();
        Vec::from_iter(least_levels(&monitors, &interpreter, &state, |_| Some(1.0)).into_values())
    };
    assert_eq!(floors("(always (and (forall (?r) (>= (charge ?r) 20)) (>= (charge b) 30)))"), [20.0, 30.0]);
    assert!(floors("(always (imply (night) (>= (charge a) 20)))").is_empty());
    assert!(floors("(always (>= (+ (charge a) (charge b)) 20))").is_empty());
}
