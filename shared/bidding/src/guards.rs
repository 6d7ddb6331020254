//! Conditions for single objects, of the form `(imply (= ?x object) …)`. An action may have one for each of a site's jobs,
//! which must not slow down the bids for the other jobs.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Domain, Init, Problem, Term};

use crate::schema::{conjuncts, named_objects, objects_in};

/// The variable and the object of such a condition.
pub fn guard_of(condition: &Condition) -> Option<(&Name, &Name)> {
    let Condition::Imply(guard, _) = condition else { return None };
    match &**guard {
        Condition::Equal(Term::Variable(variable), Term::Constant(object))
        | Condition::Equal(Term::Constant(object), Term::Variable(variable)) => Some((variable, object)),
        _ => None,
    }
}

/// Removes the conditions for objects that are not `kept`, and the constants that only those conditions name.
pub fn keep_guards_of(domain: &mut Domain, kept: &BTreeSet<Name>) {
    let is_kept =
        |condition: &&Condition| guard_of(condition).is_none_or(|(_, object)| kept.contains(object));
    let mut freed = BTreeSet::new();
    for action in &mut domain.actions {
        let (own, others): (Vec<_>, Vec<_>) = conjuncts(&action.precondition).into_iter().partition(is_kept);
        if !others.is_empty() {
            freed.extend(others.into_iter().flat_map(named_objects));
            action.precondition = Condition::And(own.into_iter().cloned().collect());
        }
    }
    if !freed.is_empty() {
        let named = objects_in(domain);
        domain
            .constants
            .retain(|it| !freed.contains(&it.name) || kept.contains(&it.name) || named.contains(&it.name));
    }
}

/// The objects that a problem's facts, values and goal name.
pub(crate) fn mentioned_in(problem: &Problem) -> BTreeSet<Name> {
    let mut all = BTreeSet::from_iter(named_objects(&problem.goal));
    for Init::Fact(atom) | Init::Value(atom, _) in &problem.init {
        all.extend(atom.args.iter().cloned());
    }
    all
}
