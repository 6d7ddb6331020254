//! A check of a world: the initial state must give each robot and load exactly one *position*, a fact that says where
//! it is, and the goal must not ask for two.
//!
//! An `Invariant` is a set of predicates of which at most one fact holds for each object, such as lying and being
//! carried.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Atom, Condition, GroundAtom, Term};
use lamma_pddl::{Name, terms};
use lamma_structure::{Invariant, invariants};
use lamma_world::Check;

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
        // An invariant may include a flag that is stated beside the place, such as `(available ?x)`.
        let mut places = smallest.unwrap_or(&alone).clone();
        places.retain(|predicate, _| positions.is_position(predicate));
        check_at_most_one(site, position, &places, found);
        check_at_least_one(site, position, &own, found);
        if let Some(invariant) = smallest {
            check_goal(site, position, invariant, found);
        }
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

/// Warns if the goal has two facts of the invariant about one object.
fn check_goal(site: &Site<'_>, position: &Position<'_>, invariant: &Invariant, found: &mut Warnings<'_>) {
    let mut first = BTreeMap::new();
    for goal in site.world.task.goal.conjuncts() {
        let Condition::Atom(atom) = goal else { continue };
        let key = invariant.get(&atom.predicate).and_then(|key| key.first());
        let Some(Term::Constant(object)) = key.and_then(|&index| atom.args.get(index)) else { continue };
        let earlier = *first.entry(object).or_insert(atom);
        if earlier != atom && site.kinds.contains(&position.objects, object) {
            let problem =
                format!("the goal requires {object} to be in two places at once, {earlier} and {atom}");
            let remedy = "keep only the place where it must end up".to_owned();
            // A goal that replaces the problem's own, as `--goal` does, has no line in the file.
            let at = site.at(&atom.predicate);
            let written = at.source.text.get(at.span.start as usize..at.span.end as usize);
            let is_in_file = written == Some(atom.predicate.as_str());
            let at = if is_in_file { at } else { site.declaration(object).unwrap_or(at) };
            found.add(Check::TwoPlaces, at, problem, remedy);
        }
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
    let in_goal = BTreeSet::from_iter(terms(&site.goal));
    let matters =
        |object: &Name| position.role == Role::Robot || in_goal.contains(&Term::Constant(object.clone()));
    let may_appear = invariants.is_empty() && (position.role != Role::Robot || is_deployed(site, position));
    unplaced.retain(|object| !placed.contains(object) && matters(object) && !may_appear);
    if let Some((object, at)) = unplaced.iter().find_map(|object| Some((object, site.declaration(object)?))) {
        let args = if position.key == 0 { format!("{object} PLACE") } else { format!("PLACE {object}") };
        let problem = format!("{object} has no initial location{}", and_more(unplaced.len()));
        found.add(Check::NoPlace, at, problem, format!("add ({} {args}) to `:init`", position.predicate));
    }
}

/// Whether an action gives a robot a place without a former one.
fn is_deployed(site: &Site<'_>, position: &Position<'_>) -> bool {
    site.schemas.iter().any(|schema| {
        let is_own = |atom: &Atom| {
            atom.predicate == *position.predicate && Some(&atom.args[position.key]) == schema.actor.as_ref()
        };
        schema.written(true).any(is_own) && !schema.tested(true).chain(schema.written(false)).any(is_own)
    })
}
