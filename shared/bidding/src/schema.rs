//! Queries and small edits on action schemas whose first parameter is the actor.

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Condition, Decimal, Domain, FunctionTerm, Metric, NumericExpr};
#[doc(inline)]
pub use lamma_structure::actions::{
    atoms, conjuncts, effects, fluents, functions, has_actor, named_objects, objects_in, own_changes, tests,
};

/// Adds a precondition.
pub fn require(action: &mut Action, condition: Condition) {
    // The conjunction stays flat. Nesting each new condition would exceed the planner's limit on depth where rules
    // forbid hundreds of steps.
    let mut parts = match std::mem::replace(&mut action.precondition, Condition::TRUE) {
        Condition::And(parts) => parts,
        single => vec![single],
    };
    parts.insert(0, condition);
    action.precondition = Condition::And(parts);
}

/// The metric under which search minimises the sum of durations, if the domain has any. Search needs costs that do
/// not depend on the state, so durations that do are set to one.
pub fn minimise_time(domain: &mut Domain) -> Option<Metric> {
    let changing = fluents(&domain.actions);
    for duration in domain.actions.iter_mut().filter_map(|action| action.duration.as_mut()) {
        if functions(duration).iter().any(|term| changing.contains(&term.function)) {
            *duration = NumericExpr::Number(Decimal("1".into()));
        }
    }
    let time = FunctionTerm { function: Name::new("total-time"), args: Vec::new() };
    let timed = domain.actions.iter().any(|action| action.duration.is_some());
    timed.then_some(Metric { minimize: true, expression: NumericExpr::Function(time) })
}
