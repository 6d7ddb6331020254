//! A check of a world's resources: the initial state must say rightly which *capacities*, such as `(free ?p)`, are in
//! use, and a durative action must require, take and give back its *locks*, such as `(idle ?machine)`.
//!
//! A capacity is filled by a *position*, a fact that says where a robot or a load is. A `Schema` is an action's
//! conditions and effects.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, GroundAtom};
use lamma_world::Check;

use crate::capacities::Capacity;
use crate::harm::{Harm, Moment, is};
use crate::positions::Positions;
use crate::schema::{Schema, literal};
use crate::site::Site;
use crate::warning::{Warnings, and_more};

pub(super) fn check(
    site: &Site<'_>,
    positions: &Positions<'_>,
    all: &[Capacity<'_>],
    found: &mut Warnings<'_>,
) {
    for capacity in all.iter().filter(|capacity| capacity.is_room(site, positions)) {
        let rule = Rule { site, positions, capacity };
        rule.check_filled_at_start(found);
        rule.check_unavailable_at_start(&capacity.unavailable(site, all), found);
    }
    let is_capacity = |predicate: &Name| all.iter().any(|capacity| capacity.predicate == predicate);
    for schema in site.schemas.iter().filter(|schema| schema.duration.is_some()) {
        let is_other = |atom: &Atom| !is_capacity(&atom.predicate) && !positions.is_position(&atom.predicate);
        check_locks(site, positions, schema, &is_other, found);
    }
}

struct Rule<'a> {
    site: &'a Site<'a>,
    positions: &'a Positions<'a>,
    capacity: &'a Capacity<'a>,
}

impl Rule<'_> {
    fn check_filled_at_start(&self, found: &mut Warnings<'_>) {
        let Capacity { predicate, available, .. } = *self.capacity;
        let mut filled = BTreeMap::from_iter(self.capacity.filled(self.site));
        // A place without a limit, such as a depot, is entered by an action that ignores the fact.
        for (schema, fact) in self.capacity.entering(self.site, self.positions) {
            if !schema.tested(available).chain(schema.written(!available)).any(|it| *it == fact) {
                filled.retain(|holder, _| !self.site.kinds.contains(schema.kinds(&fact.args[0]), holder));
            }
        }
        // Where a move takes the fact only at narrow places, the wide ones keep it with robots in them.
        let mut changes = self.site.schemas.iter().flat_map(|schema| &schema.changes);
        let is_taken_at_times =
            changes.any(|it| it.atom.predicate == *predicate && it.holds != available && !it.is_certain);
        if filled.is_empty() || is_taken_at_times {
            return;
        }
        let stated = self.site.facts_of(predicate).iter().filter(|fact| filled.contains_key(&fact.args[0]));
        let stated = BTreeMap::from_iter(stated.map(|fact| (&fact.args[0], *fact)));
        let wrong =
            Vec::from_iter(filled.iter().filter(|(holder, _)| stated.contains_key(*holder) == available));
        let Some((holder, position)) = wrong.first() else { return };
        let more = and_more(wrong.len());
        let (at, problem, remedy) = match stated.get(*holder) {
            Some(fact) => (
                &fact.predicate,
                format!("`:init` contains both {fact} and {position}"),
                format!("remove {fact}"),
            ),
            None => (
                &position.predicate,
                format!("`:init` contains {position}"),
                format!("add ({predicate} {holder})"),
            ),
        };
        let problem = format!("{problem}, so {holder} appears free although it is in use{more}");
        found.add(Check::ResourceNotTaken, self.site.at(at), problem, remedy);
    }

    fn check_unavailable_at_start(&self, unavailable: &[&Name], found: &mut Warnings<'_>) {
        let (site, predicate) = (self.site, self.capacity.predicate);
        let gives = |schema: &&Schema<'_>| schema.written(true).any(|given| given.predicate == *predicate);
        let is_given_otherwise = site.is_timed(predicate)
            || site.world.hidden.0.contains_key(predicate)
            || site
                .schemas
                .iter()
                .filter(gives)
                .any(|schema| self.positions.changed(schema, false).next().is_none());
        let entering = self.capacity.entering(site, self.positions);
        let is_always_required =
            entering.iter().all(|(schema, fact)| schema.required(true).any(|it| it == fact));
        if unavailable.is_empty() || is_given_otherwise || !is_always_required {
            return;
        }
        // A wall of a grid is a place that no lane leads to.
        let statics = site.facts.iter().filter(|(predicate, _)| !site.changing.contains(**predicate));
        let links = statics.flat_map(|(_, facts)| facts).filter(|fact| fact.args.len() > 1);
        let linked = BTreeSet::from_iter(links.flat_map(|fact| &fact.args));
        // So are several places beside free ones, and a place that has an obstacle or a label that no action asks for.
        let is_place = |object: &Name| site.kinds.contains(&self.positions.places, object);
        let are_walls = unavailable.len() > 1 && !site.facts_of(predicate).is_empty();
        let is_obstacle = |fact: &&&GroundAtom| {
            let mut asked = site.schemas.iter().flat_map(|schema| schema.tested(true));
            !asked.any(|atom| atom.predicate == fact.predicate)
        };
        let labels = site.facts.values().filter(|facts| facts.first().filter(is_obstacle).is_some());
        let blocked = BTreeSet::from_iter(labels.flatten().flat_map(|fact| &fact.args));
        let matters = |holder: &&&Name| {
            !is_place(holder) || linked.contains(**holder) && !are_walls && !blocked.contains(**holder)
        };
        // Where loads and containers share a type, the fact tells them apart.
        let is_load = |holder: &Name| site.kinds.contains(&self.capacity.occupants, holder);
        let unusable = Vec::from_iter(unavailable.iter().filter(matters).filter(|holder| !is_load(holder)));
        let Some((holder, at)) = unusable.iter().find_map(|holder| Some((holder, site.declaration(holder)?)))
        else {
            return;
        };
        let problem = format!(
            "({predicate} {holder}) is never true: it is missing from `:init`, although {holder} is not in use{}",
            and_more(unusable.len())
        );
        found.add(Check::NeverAvailable, at, problem, format!("add ({predicate} {holder}) to `:init`"));
    }
}

/// A lock is a fact that a durative action requires and deletes at its start, and adds at its end, such as `(idle ?machine)`.
fn check_locks(
    site: &Site<'_>,
    positions: &Positions<'_>,
    schema: &Schema<'_>,
    may_be_lock: &dyn Fn(&Atom) -> bool,
    found: &mut Warnings<'_>,
) {
    let name = schema.name;
    let is_returned = |atom: &Atom| schema.certain(true).any(|added| added.is_at_end && added.atom == atom);
    let is_tested = |atom: &Atom| schema.tested(true).any(|tested| tested == atom);
    for atom in schema.certain(false).filter(|it| !it.is_at_end && may_be_lock(it.atom)).map(|it| it.atom) {
        let at = schema.at(&atom.predicate);
        let is_tested_anywhere = |holds: bool| {
            site.schemas.iter().flat_map(|other| other.tested(holds)).any(|it| it.predicate == atom.predicate)
        };
        if is_returned(atom) && !is_tested_anywhere(true) && !site.wanted.contains(&atom.predicate) {
            let problem =
                format!("`{name}` acquires {atom} without requiring it first, so steps can overlap");
            let harm = Harm::of(schema).at(Moment::Twice(atom.args.clone()));
            found.suspect(
                &harm,
                Check::ResourceNotRequired,
                at,
                problem,
                schema.add_to_condition("at start", &atom.to_string()),
            );
        }
        // Work turns a fact such as `(dirty ?p)` into another about the same object, or has no other effect.
        let results = || schema.written(true).filter(|added| !positions.is_position(&added.predicate));
        let is_worked_off = results().any(|added| atom.args.iter().any(|arg| added.args.contains(arg)))
            || schema.written(true).next().is_none() && schema.updates.is_empty()
            || is_tested_anywhere(false)
            || site.wanted.contains(&atom.predicate);
        let is_renewed = site.is_written(&atom.predicate, true) || site.is_timed(&atom.predicate);
        let is_moved = positions.changed(schema, true).any(|placed| atom.args.contains(placed.object));
        // A match is used up to give light for a while.
        let is_temporary = |added: &Atom| schema.certain(false).any(|it| it.is_at_end && it.atom == added);
        let is_burnt = schema.written(true).any(is_temporary);
        // A fact without arguments is the site's one hose if a robot takes it at some place, and else a flag for a first step.
        let is_at_place = schema.required(true).any(|it| positions.is_position(&it.predicate));
        let is_flag = atom.args.len() == 1 || atom.args.is_empty() && is_at_place;
        if is_flag && is_tested(atom) && !is_renewed && !is_worked_off && !is_moved && !is_burnt {
            let problem = format!("`{name}` acquires {atom}, but no action releases it");
            let harm = Harm::of(schema).then([is(atom, false)]);
            found.suspect(
                &harm,
                Check::NeverGivenBack,
                at,
                problem,
                schema.add_to_effect("at end", &atom.to_string()),
            );
        }
    }
    for atom in schema.required(true).filter(|atom| may_be_lock(atom) && is_returned(atom)) {
        if !schema.written(false).any(|deleted| deleted.predicate == atom.predicate) {
            let problem = format!(
                "`{name}` requires {atom} and releases it, but never acquires it, so steps can overlap"
            );
            let remedy = schema.add_to_effect("at start", &literal(atom, false));
            let harm = Harm::of(schema).at(Moment::Twice(atom.args.clone()));
            found.suspect(&harm, Check::ResourceNotTaken, schema.at(&atom.predicate), problem, remedy);
        }
    }
}
