//! Derived predicates replaced by their definitions, since no effect names them.

use std::cell::Cell;

use crate::ast::{Atom, Axiom, Condition, Domain};
use crate::formula::{all, any, bind, is_value_of, rename_apart};

/// How often definitions are put into definitions, and the leaves that the result may have.
const DEPTH: usize = 8;
const MOST_LEAVES: usize = 2_000;

/// The condition over basic facts. `None` if a definition is recursive or too large.
pub(super) fn inlined(condition: &Condition, domain: &Domain, renamed: &mut usize) -> Option<Condition> {
    let is_derived = |leaf: &&Condition| match leaf {
        Condition::Atom(atom) => domain.axioms.iter().any(|axiom| axiom.head.name == atom.predicate),
        _ => false,
    };
    let renamed = Cell::from_mut(renamed);
    let mut condition = condition.clone();
    for _ in 0..DEPTH {
        let leaves = condition.leaves();
        if !leaves.iter().any(is_derived) {
            return Some(condition);
        } else if leaves.len() > MOST_LEAVES {
            return None;
        }
        condition = condition.map_leaves(true, &|leaf, _| match leaf {
            Condition::Atom(atom) if is_derived(&leaf) => {
                let axioms = domain.axioms.iter().filter(|axiom| axiom.head.name == atom.predicate);
                any(axioms.map(|axiom| definition(atom, axiom, domain, renamed)))
            }
            _ => leaf.clone(),
        });
    }
    None
}

fn definition(atom: &Atom, axiom: &Axiom, domain: &Domain, renamed: &Cell<usize>) -> Condition {
    let mut count = renamed.get();
    let closed = Condition::Exists(axiom.head.params.clone(), Box::new(axiom.body.clone()));
    let Condition::Exists(params, body) = rename_apart(&closed, &mut count) else { return closed };
    renamed.set(count);
    let declared = domain.predicates.iter().find(|declared| declared.name == atom.predicate);
    let mut parts = Vec::new();
    for (at, (param, arg)) in params.iter().zip(&atom.args).enumerate() {
        // An axiom may cover only some of the predicate's objects.
        if declared.and_then(|declared| declared.params.get(at)).is_none_or(|any| any.types != param.types) {
            parts.push(is_value_of(arg, param));
        }
    }
    let values = Vec::from_iter(params.iter().map(|param| param.name.clone()).zip(atom.args.iter().cloned()));
    parts.push(bind(&body, &values));
    all(parts)
}
