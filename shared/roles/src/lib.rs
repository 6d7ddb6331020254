//! The roles of a domain's predicates: which of them say where a robot is, where a load lies, and who carries it.
//! Internal to lamma, and no interface.
//!
//! [`Roles::of`] reads them from what the actions test and change, never from names. It needs no objects and no state,
//! so all commands get the same table, also for a standing team whose first load arrives later. `robots` finds the
//! positions and moves, and `loads` then finds what is picked up and put down. `facts` applies the table to a state.
//!
//! To support a new encoding, change `robots` or `loads`, and add it to `deploy/python/tests/yard_encodings.py`. The
//! interpreter, the validator and the judges' proofs must not use the table, so that a wrong role cannot make them accept
//! an invalid plan. The inference of agent types cannot use it, because the table needs to know the robots.

mod facts;
mod loads;
mod negations;
mod robots;
mod schema;
mod table;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use lamma_pddl::ast::Domain;

pub use facts::{Load, Placed};
pub use table::{Entry, Handling, Holder, Role, Roles};

use schema::Schema;

impl Roles {
    /// The roles in a domain whose actions have their actor first.
    pub fn of(domain: &Domain) -> Roles {
        let mut schemas = Schema::all(domain);
        negations::remove_negations(&mut schemas);
        let mut roles = Roles::default();
        robots::add_positions(&mut roles, &schemas);
        robots::add_moves(&mut roles, &schemas);
        robots::add_switches(&mut roles, &schemas);
        loads::add_loads(&mut roles, &schemas);
        add_states(&mut roles, &schemas);
        let added = BTreeSet::from_iter(schemas.iter().flat_map(|it| &it.added).map(|atom| &atom.predicate));
        let relations = schemas.iter().flat_map(|it| &it.deleted).filter(|atom| atom.args.len() > 1);
        let reversible = relations.map(|atom| &atom.predicate).filter(|name| added.contains(name));
        roles.unknown = reversible.filter(|name| roles.entries_of(name).next().is_none()).cloned().collect();
        roles
    }
}

/// Any other fact that an action replaces is a state of the object that stays, such as the floor of a lift.
fn add_states(roles: &mut Roles, schemas: &[Schema<'_>]) {
    for (from, to) in schemas.iter().flat_map(Schema::replacements) {
        if roles.entries_of(&to.predicate).next().is_none()
            && let Some(subject) = (0..to.args.len()).find(|&at| from.args[at] == to.args[at])
        {
            roles.add(&to.predicate, subject, Role::ObjectState);
        }
    }
}
