//! Finds the predicates that only say that another does not hold, such as `(not-at ?crate ?bay)` or `(unbuilt ?hut ?site)`.
//!
//! Domains for planners without negative preconditions have them. They tie an object to a place and change with the
//! robots' work, so they would pass for the place of a load.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::Atom;

use crate::schema::Schema;

/// Takes the negations out of the actions, so that they get no role.
pub(crate) fn remove_negations(schemas: &mut [Schema<'_>]) {
    let relations = schemas.iter().flat_map(Schema::changes).filter(|atom| atom.args.len() > 1);
    let relations = BTreeSet::from_iter(relations.map(|atom| &atom.predicate));
    let is_negation =
        |name: &&Name| opposites(schemas, name).into_iter().any(|positive| negates(schemas, name, positive));
    let negations = BTreeSet::from_iter(relations.into_iter().filter(is_negation));
    for schema in schemas {
        for atoms in [&mut schema.tested, &mut schema.guards, &mut schema.added, &mut schema.deleted] {
            atoms.retain(|atom| !negations.contains(&atom.predicate));
        }
    }
}

/// The predicates that change the other way, for the same objects, whenever this one changes.
fn opposites<'d>(schemas: &[Schema<'d>], predicate: &Name) -> BTreeSet<&'d Name> {
    let mut common: Option<BTreeSet<&Name>> = None;
    for schema in schemas {
        for (own, others) in [(&schema.added, &schema.deleted), (&schema.deleted, &schema.added)] {
            for atom in of(own, predicate) {
                let is_opposite = |other: &&&Atom| {
                    other.predicate != *predicate
                        && other.args.len() == atom.args.len()
                        && BTreeSet::from_iter(&other.args) == BTreeSet::from_iter(&atom.args)
                };
                let here = BTreeSet::from_iter(others.iter().filter(is_opposite).map(|it| &it.predicate));
                common = Some(common.map_or(here.clone(), |common| &common & &here));
            }
        }
    }
    common.unwrap_or_default()
}

/// Whether a predicate is the negation of one of its opposites. It may instead be another way of being at a place, as
/// `(docked ?r ?bay)` is.
fn negates(schemas: &[Schema<'_>], negative: &Name, positive: &Name) -> bool {
    if schemas.iter().all(|it| of(&it.added, negative).next().is_none()) {
        return opposites(schemas, positive).contains(negative) && !is_origin(schemas, negative, positive);
    }
    let follows_move = schemas
        .iter()
        .any(|it| of(&it.added, negative).next().is_some() && of(&it.deleted, negative).next().is_some());
    let is_bookkeeping = follows_move || is_deleted_untested(schemas, negative);
    // Of two that change together, the actions rely on the positive one.
    let reliance = |name: &Name| (!is_deleted_untested(schemas, name), tests(schemas, name));
    is_bookkeeping && reliance(negative) < reliance(positive)
}

/// Whether a fact that never comes back is the origin of a load: a robot takes hold of one of its objects, and the fact
/// that replaces it is only a record.
fn is_origin(schemas: &[Schema<'_>], predicate: &Name, successor: &Name) -> bool {
    let takes_hold = |schema: &Schema<'_>| {
        let mut holds = schema.added.iter().filter(|atom| schema.robot_in(atom).is_some());
        holds.any(|hold| {
            let mut origins = of(&schema.deleted, predicate).filter(|atom| schema.robot_in(atom).is_none());
            origins.any(|origin| origin.args.iter().any(|term| hold.args.contains(term)))
        })
    };
    tests(schemas, successor) == 0 && schemas.iter().any(takes_hold)
}

fn is_deleted_untested(schemas: &[Schema<'_>], predicate: &Name) -> bool {
    schemas.iter().any(|schema| {
        of(&schema.deleted, predicate)
            .any(|atom| !schema.tested.contains(&atom) && !schema.guards.contains(&atom))
    })
}

/// How many actions ask for the predicate.
fn tests(schemas: &[Schema<'_>], predicate: &Name) -> usize {
    schemas.iter().filter(|schema| of(&schema.tested, predicate).next().is_some()).count()
}

fn of<'d>(atoms: &[&'d Atom], predicate: &Name) -> impl Iterator<Item = &'d Atom> {
    atoms.iter().copied().filter(move |atom| atom.predicate == *predicate)
}
