//! A check of a world: the initial state must give each robot and load exactly one *position*, a fact that says where
//! it is.
//!
//! An `Invariant` is a set of predicates of which at most one fact holds for each object, such as lying and being
//! carried.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{GroundAtom, Term};
use lamma_pddl::internal::terms;
use lamma_structure::{Invariant, invariants};
use lamma_world::internal::Check;

use crate::positions::{Position, Positions, Role};
use crate::site::Site;
use crate::warning::{Warnings, and_more};

pub(super) fn check(site: &Site<'_>, positions: &Positions<'_>, found: &mut Warnings<'_>) {
    if positions.all.is_empty() {
        return;
    }
    let invariants = invariants(&site.world.task.domain);
    for position in positions.all.iter().filter(|position| !position.role.is_on_robot()) {
        let has_position =
            |it: &&Invariant| it.get(position.predicate).is_some_and(|key| *key == [position.key]);
        let own = Vec::from_iter(invariants.iter().filter(has_position));
        let alone = Invariant::from([(position.predicate.clone(), vec![position.key])]);
        let smallest = own.iter().copied().min_by_key(|invariant| invariant.len());
        check_at_most_one(site, position, smallest.unwrap_or(&alone), found);
        check_at_least_one(site, position, &own, found);
    }
}

/// The initial facts of an invariant's predicates, each with the object that it is about.
fn facts<'a>(
    site: &'a Site<'_>,
    invariant: &'a Invariant,
) -> impl Iterator<Item = (&'a Name, &'a GroundAtom)> {
    invariant.iter().flat_map(|(predicate, key)| {
        site.facts_of(predicate).iter().filter_map(|fact| Some((fact.args.get(*key.first()?)?, *fact)))
    })
}

fn check_at_most_one(
    site: &Site<'_>,
    position: &Position<'_>,
    invariant: &Invariant,
    found: &mut Warnings<'_>,
) {
    let mut first = BTreeMap::new();
    let mut doubles = Vec::new();
    for (object, fact) in facts(site, invariant) {
        let earlier = *first.entry(object).or_insert(fact);
        if earlier != fact && site.kinds.contains(&position.objects, object) {
            doubles.push((object, earlier, fact));
        }
    }
    if let Some((object, earlier, fact)) = doubles.first() {
        let problem =
            format!("{object} starts in two places, {earlier} and {fact}{}", and_more(doubles.len()));
        found.add(Check::TwoPlaces, site.at(&fact.predicate), problem, "remove one of them".to_owned());
    }
}

fn check_at_least_one(
    site: &Site<'_>,
    position: &Position<'_>,
    invariants: &[&Invariant],
    found: &mut Warnings<'_>,
) {
    let mut placed = BTreeSet::new();
    placed.extend(site.facts_of(position.predicate).iter().map(|fact| &fact.args[position.key]));
    let mut unplaced =
        Vec::from_iter(site.kinds.objects(&position.objects).filter(|it| !placed.contains(it)));
    if unplaced.is_empty() {
        return;
    }
    placed.extend(invariants.iter().flat_map(|invariant| facts(site, invariant)).map(|(object, _)| object));
    placed.extend(site.world.timing.literals.iter().flat_map(|literal| &literal.atom.args));
    if invariants.is_empty() {
        // Without an invariant it is unknown which facts are positions, so any fact that can change counts as one.
        let changing = site.facts.iter().filter(|(predicate, _)| site.changing.contains(**predicate));
        placed.extend(changing.flat_map(|(_, facts)| facts).flat_map(|fact| &fact.args));
    }
    // A load that no goal names may be meant to arrive later.
    let in_goal = BTreeSet::from_iter(terms(&site.world.task.goal));
    let matters =
        |object: &Name| position.role == Role::Robot || in_goal.contains(&Term::Constant(object.clone()));
    let may_appear = invariants.is_empty() && position.role != Role::Robot;
    unplaced.retain(|object| !placed.contains(object) && matters(object) && !may_appear);
    if let Some((object, at)) = unplaced.iter().find_map(|object| Some((object, site.declaration(object)?))) {
        let args = if position.key == 0 { format!("{object} PLACE") } else { format!("PLACE {object}") };
        let problem = format!("{object} starts in no place{}", and_more(unplaced.len()));
        found.add(Check::NoPlace, at, problem, format!("add ({} {args}) to `:init`", position.predicate));
    }
}
