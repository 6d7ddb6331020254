//! Effects by which a move takes its robot's loads along, such as
//! `(forall (?t) (when (carries ?r ?t) (and (not (lies ?t ?from)) (lies ?t ?to))))`.
//!
//! They say nothing about where a robot can go, so the map is read from the actions without them.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Effect, Term};

use crate::actions::{atoms, changes, has_actor, own_changes};
use crate::schema::Valued;

/// The action without the effects that take loads along.
pub(crate) fn without_loads(action: &Action, positions: &BTreeSet<Name>) -> Action {
    let moves_loads = |effect: &Effect| {
        load_changes(action, effect)
            .is_some_and(|writes| writes.iter().all(|(atom, _)| positions.contains(&atom.predicate)))
    };
    let rest = action.effect.conjuncts().into_iter().filter(|effect| !moves_loads(effect));
    Action { effect: Effect::And(rest.cloned().collect()), ..action.clone() }
}

/// Whether an action puts loads at its target.
pub(crate) fn takes_along(action: &Action, position: &Name) -> bool {
    changes(action).0.iter().any(|atom| atom.predicate == *position)
}

/// What an effect changes, if all of it is this: objects that a condition ties to the robot come to its target, or leave its
/// origin or every place.
fn load_changes<'a>(action: &Action, effect: &'a Effect) -> Option<Vec<Valued<'a>>> {
    if !effect.conditions().into_iter().flat_map(atoms).any(|atom| has_actor(action, &atom.args)) {
        return None;
    }
    let is_quantified = |term: &Term| match term {
        Term::Variable(name) => action.params.iter().all(|param| param.name != *name),
        Term::Constant(_) => false,
    };
    let is_at = |load: &Atom, own: &[&Atom]| {
        own.iter().any(|own| load.args.iter().all(|term| is_quantified(term) || own.args.contains(term)))
    };
    let (origins, targets) = own_changes(action);
    let change = |leaf: &'a Effect| match leaf {
        Effect::Add(atom) if is_at(atom, &targets) && !atom.args.iter().all(is_quantified) => {
            Some((atom, true))
        }
        Effect::Delete(atom) if is_at(atom, &origins) => Some((atom, false)),
        _ => None,
    };
    let is_of_load =
        |(atom, _): &Valued<'_>| atom.args.iter().any(is_quantified) && !has_actor(action, &atom.args);
    effect.leaves().into_iter().map(|leaf| change(leaf).filter(is_of_load)).collect()
}
