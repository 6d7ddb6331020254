//! The part of a world's structure that its actions alone show, and that no state or new object changes.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::Domain;

use crate::actions::{changes, destinations, has_actor};
use crate::consumption::Consumables;
use crate::variables::Variables;

/// The structure of a domain whose actions have their actor first. It exists also where robots have no map.
#[derive(Debug)]
pub struct DomainStructure {
    /// The groups of facts of which at most one holds.
    pub variables: Variables,
    /// The actions that move their actor, whatever else they do.
    pub moves: BTreeSet<Name>,
    /// The predicates that say that a robot carries an object.
    pub carrying: BTreeSet<Name>,
    /// What moving uses up.
    pub consumables: Consumables,
}

impl DomainStructure {
    /// Analyses a domain.
    pub fn of(domain: &Domain) -> Self {
        let moves = domain.actions.iter().filter(|action| !destinations(action).is_empty());
        DomainStructure {
            variables: Variables::of(domain),
            moves: moves.map(|action| action.name.clone()).collect(),
            carrying: carrying(domain),
            consumables: Consumables::of(domain),
        }
    }
}

/// An action adds such a fact about its actor and an object, and deletes one that ties the object to something else.
fn carrying(domain: &Domain) -> BTreeSet<Name> {
    let places: BTreeSet<&Name> =
        domain.actions.iter().flat_map(destinations).map(|to| &to.predicate).collect();
    let mut predicates = BTreeSet::new();
    for action in &domain.actions {
        let (mut added, mut deleted) = changes(action);
        added.retain(|atom| has_actor(action, &atom.args) && !places.contains(&atom.predicate));
        deleted.retain(|atom| atom.args.len() > 1 && !has_actor(action, &atom.args));
        for atom in added {
            if deleted.iter().any(|before| before.args.iter().any(|arg| atom.args.contains(arg))) {
                predicates.insert(atom.predicate.clone());
            }
        }
    }
    predicates
}
