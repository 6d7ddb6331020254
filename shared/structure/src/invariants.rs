//! Groups of facts of which at most one holds: all places of one crate, and all robots that may hold it.
//!
//! They are found as monotonicity invariants (Helmert, "Concise finite-domain representations for PDDL planning
//! tasks", AIJ 173, 2009). The conditions of effects are not looked at, so they guide scheduling and prove nothing.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Domain};

use crate::actions::{changes, fluents};

/// Candidates that are tried for one predicate and key.
const MAX_CANDIDATES: usize = 200;

/// For each predicate of a group, the positions of the arguments that name the variable.
pub type Invariant = BTreeMap<Name, Vec<usize>>;

/// The groups of a domain, also those that no object names, such as the floors of its only lift.
pub fn invariants(domain: &Domain) -> Vec<Invariant> {
    let changing = fluents(&domain.actions);
    let predicates = domain.predicates.iter().filter(|predicate| changing.contains(&predicate.name));
    let found = predicates.flat_map(|predicate| {
        let arity = predicate.params.len();
        let keys = (0..=arity).map(move |value| key_without(value, arity)).chain([Vec::new()]);
        keys.filter_map(|key| complete(&domain.actions, [(predicate.name.clone(), key)].into()))
    });
    Vec::from_iter(found.collect::<BTreeSet<_>>())
}

/// The positions of a predicate's arguments but the one that is the variable's value.
pub(crate) fn key_without(value: usize, arity: usize) -> Vec<usize> {
    (0..arity).filter(|&position| position != value).collect()
}

/// Adds predicates to the candidate until no action adds more facts of a group than it deletes.
pub(crate) fn complete(actions: &[Action], candidate: Invariant) -> Option<Invariant> {
    let mut open = vec![candidate];
    for _ in 0..MAX_CANDIDATES {
        let candidate = open.pop()?;
        match actions.iter().find_map(|action| refinements(action, &candidate)) {
            Some(larger) => open.extend(larger),
            None => return Some(candidate),
        }
    }
    None
}

/// `None` if the action is balanced; otherwise the larger candidates for which it may be.
fn refinements(action: &Action, candidate: &Invariant) -> Option<Vec<Invariant>> {
    let (added, deleted) = changes(action);
    let key_of = |atom: &Atom| -> Option<Vec<_>> {
        candidate.get(&atom.predicate)?.iter().map(|&at| atom.args.get(at).cloned()).collect()
    };
    let count = |atoms: &[&Atom], key: &Vec<_>| {
        atoms.iter().filter(|atom| key_of(atom).as_ref() == Some(key)).count()
    };
    let key =
        added.iter().filter_map(|atom| key_of(atom)).find(|key| count(&added, key) > count(&deleted, key))?;
    let fitting = deleted
        .iter()
        .filter(|atom| !candidate.contains_key(&atom.predicate) && atom.args.len() <= key.len() + 1);
    let larger = fitting.filter_map(|atom| {
        let positions: Option<Vec<usize>> =
            key.iter().map(|term| atom.args.iter().position(|arg| arg == term)).collect();
        let mut larger = candidate.clone();
        larger.insert(atom.predicate.clone(), positions?);
        Some(larger)
    });
    Some(larger.collect())
}
