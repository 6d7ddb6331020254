//! Infers what moves without having a *position* on the map: equipment that is no object, such as the lift in
//! `(lift-at ?floor)`, and loads that lie at no place that robots move between, as with arms at a table.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Term};

use crate::positions::Positions;
use crate::schema::Schema;
use crate::site::Site;

/// The predicates with one initial fact, which an action passes from one place to another.
pub(crate) fn equipment<'w>(site: &Site<'w>, positions: &Positions<'_>) -> BTreeSet<&'w Name> {
    let mut predicates = BTreeSet::new();
    for schema in &site.schemas {
        // A robot's move passes `(free ?to)` on too, which is no equipment even where only one place is free.
        let is_entered = |atom: &Atom| positions.changed(schema, true).any(|placed| placed.is_at(&atom.args));
        let is_passed_on = |from: &&Atom| {
            matches!(&from.args[..], [place] if schema.kinds(place).is_within(&positions.places))
                && site.facts_of(&from.predicate).len() == 1
                && schema.written(false).any(|deleted| deleted == *from)
                && schema.written(true).any(|to| to.predicate == from.predicate && to != *from)
                && !is_entered(from)
        };
        predicates.extend(schema.required(true).find(is_passed_on).map(|atom| &atom.predicate));
    }
    predicates
}

/// An action needs one fact about a load and adds another. Exactly one of them names the action's robot.
#[derive(Clone, Copy)]
pub(crate) struct Handling<'a> {
    pub schema: &'a Schema<'a>,
    pub load: &'a Term,
    pub from: &'a Atom,
    pub to: &'a Atom,
}

/// The handlings whose two facts should exclude each other. Which of several facts about such a load says where it is
/// cannot be told, so an action that deletes any of them is left out.
pub(crate) fn handlings<'a>(site: &'a Site<'a>, positions: &Positions<'_>) -> Vec<Handling<'a>> {
    let all = Vec::from_iter(site.schemas.iter().flat_map(|schema| handlings_by(site, positions, schema)));
    let is_exclusive = |&Handling { schema, load, from, to }: &Handling<'_>| {
        let is_way_back = |back: &Handling<'_>| {
            (&back.from.predicate, &back.to.predicate) == (&to.predicate, &from.predicate)
                && back.schema.written(false).any(|deleted| deleted == back.from)
        };
        schema.written(false).all(|deleted| !deleted.args.contains(load)) && all.iter().any(is_way_back)
    };
    all.iter().copied().filter(is_exclusive).collect()
}

fn handlings_by<'a>(site: &Site<'_>, positions: &Positions<'_>, schema: &'a Schema<'a>) -> Vec<Handling<'a>> {
    let Some(actor) = &schema.actor else { return Vec::new() };
    let is_load = |term: &&Term| {
        let mut known =
            positions.all.iter().map(|it| &it.objects).chain([&positions.places, &site.kinds.robots]);
        !known.any(|kinds| schema.kinds(term).overlaps(kinds))
    };
    let mut all = Vec::new();
    for from in schema.required(true) {
        for to in schema.certain(true).map(|change| change.atom) {
            if from.args.contains(actor) != to.args.contains(actor) {
                let loads = from.args.iter().filter(|arg| to.args.contains(arg)).filter(is_load);
                all.extend(loads.map(|load| Handling { schema, load, from, to }));
            }
        }
    }
    all
}
