//! A check of a world: warns of work from afar. An action's conditions must connect its robot with each place and
//! object that the action works on.
//!
//! A *position* is a fact that says where a robot or a load is. A `Schema` is an action's conditions and effects.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Atom, Comparison, Condition, Term, TypedName};
use lamma_pddl::{Name, all, terms};
use lamma_world::Check;

use crate::harm::{Harm, is};
use crate::kinds::KindSet;
use crate::positions::{Position, Positions, Role};
use crate::schema::{Schema, variable};
use crate::site::Site;
use crate::warning::Warnings;

/// How many facts of a predicate are looked at to learn which kinds of object it ties to a place. More would find rare
/// kinds on large maps, and take longer.
const SAMPLE: usize = 200;

pub(super) fn check(site: &Site<'_>, positions: &Positions<'_>, found: &mut Warnings<'_>) {
    let located = located(site, positions);
    for schema in site
        .schemas
        .iter()
        .filter(|schema| !positions.is_move(schema) && !schema.changes_leader(&site.kinds.robots))
    {
        let Some(actor) = &schema.actor else { continue };
        let is_own = |it: &&Position<'_>| it.role == Role::Robot && schema.kinds(actor).overlaps(&it.objects);
        let position = positions.all.iter().find(is_own);
        // A robot that never moves, such as a crane, has its place by a static fact. One without any place works by radio.
        if position.is_none() && !schema.kinds(actor).is_within(&located) {
            continue;
        }
        if has_other_worker(site, positions, schema, actor) {
            continue;
        }
        let near = connected(site, schema, actor);
        let is_far = |term: &Term| !near.contains(term) && !is_bookkeeping(site, positions, schema, term);
        let far = Vec::from_iter(schema.params.iter().filter(|param| is_far(&variable(param))));
        let is_place =
            |term: &Term| schema.kinds(term).is_within(&positions.places) && schema.uses_of(term) > 0;
        let is_worked_on = |term: &Term| {
            // Taking an object from where it need not be has a warning of its own.
            let is_taken = positions
                .changed(schema, false)
                .any(|placed| placed.object == term && !schema.tested(true).any(|it| it == placed.atom));
            !is_taken
                && !site.is_sensing(schema)
                && !is_recipient(site, positions, schema, term)
                && schema.kinds(term).is_within(&located)
                && schema.changes.iter().any(|it| it.atom.args.contains(term))
        };
        let (param, problem, remedy) = if let Some(place) = far.iter().find(|it| is_place(&variable(it))) {
            let problem =
                format!("`{}` is applicable at ?{} regardless of where {actor} is", schema.name, place.name);
            let there = |place: &TypedName| presence(site, position?, actor, &variable(place));
            let is_required = |atom: Atom| schema.required(true).any(|required| *required == atom);
            let own_place = schema.params.iter().find(|it| there(it).is_some_and(is_required));
            let remedy = match (own_place, there(place)) {
                // The robot cannot be at both places.
                (Some(own), _) => format!(
                    "require a fact that links ?{} to ?{} (the location of {actor}), or use one parameter for both",
                    place.name, own.name
                ),
                (None, Some(atom)) => schema.add_to_condition("over all", &atom.to_string()),
                (None, None) => format!("add a precondition that {actor} is at that place"),
            };
            (place, problem, remedy)
        } else if let Some(object) = far.iter().find(|it| is_worked_on(&variable(it))) {
            let problem = format!(
                "`{}` can act on ?{} regardless of its distance from {actor}",
                schema.name, object.name
            );
            (object, problem, format!("require {actor} to be at the object's location or to hold it"))
        } else {
            continue;
        };
        let harm = Harm::of(schema)
            .given(position.and_then(|own| apart(site, positions, schema, own, &variable(param))));
        found.suspect(&harm, Check::WorkFromAfar, schema.at(&param.name), problem, remedy);
    }
}

/// Whether the action gives its robot no part, and requires the presence of someone whom it leaves unchanged, such as a
/// passenger who has got off.
fn has_other_worker(site: &Site<'_>, positions: &Positions<'_>, schema: &Schema<'_>, actor: &Term) -> bool {
    let is_changed = |term: &Term| {
        schema.changes.iter().any(|change| change.atom.args.contains(term))
            || schema.updates.iter().any(|update| update.target.args.contains(term))
    };
    let is_at =
        |worker: &Term, place: &Term| !is_changed(worker) && schema.kinds(place).is_within(&positions.places);
    let is_presence = |atom: &Atom| matches!(&atom.args[..], [a, b] if is_at(a, b) || is_at(b, a));
    !schema.tested(true).chain(schema.written(true)).any(|atom| atom.args.contains(actor))
        && schema.required(true).any(|atom| !site.is_static(atom) && is_presence(atom))
}

/// Whether the term only gets something that the robot has acquired and can put down nowhere, as data by radio.
fn is_recipient(site: &Site<'_>, positions: &Positions<'_>, schema: &Schema<'_>, term: &Term) -> bool {
    let Some(actor) = &schema.actor else { return false };
    let is_acquired = |thing: &Term| {
        let mut own = schema.required(true).filter(|it| it.args.contains(actor) && it.args.contains(thing));
        own.any(|it| site.facts_of(&it.predicate).is_empty())
    };
    let is_put_down = |thing: &Term| {
        let mut lying = positions.all.iter().filter(|it| it.role == Role::Lying);
        lying.any(|it| schema.kinds(thing).overlaps(&it.objects) && site.is_written(it.predicate, true))
    };
    let is_data = |thing: &Term| thing != actor && is_acquired(thing) && !is_put_down(thing);
    let mut changes = schema.changes.iter().filter(|change| change.atom.args.contains(term));
    changes.all(|change| change.holds && change.atom.args.iter().any(is_data))
}

/// Whether the action moves nothing, and only assigns the term to its robot for later work, or passes on the record of
/// work there, as by sending a picture.
fn is_bookkeeping(site: &Site<'_>, positions: &Positions<'_>, schema: &Schema<'_>, term: &Term) -> bool {
    let is_assignment = |added: &Atom| {
        let mut required = site.schemas.iter().flat_map(|other| other.required(true));
        added.args.contains(term)
            && schema.actor.as_ref().is_some_and(|actor| added.args.contains(actor))
            && required.any(|it| it.predicate == added.predicate)
    };
    // An action that names its robot's place and makes no use of it is meant for some place.
    let mut params = schema.params.iter().map(variable);
    if params.any(|it| schema.kinds(&it).is_within(&positions.places) && schema.uses_of(&it) == 1) {
        return false;
    }
    let about = Vec::from_iter(schema.required(true).filter(|atom| atom.args.contains(term)));
    let is_record =
        |atom: &&Atom| site.facts_of(&atom.predicate).is_empty() && !positions.is_position(&atom.predicate);
    schema.changes.iter().all(|change| positions.placed(schema, change.atom).is_none())
        && (schema.written(true).any(is_assignment) || !about.is_empty() && about.iter().all(is_record))
}

/// That the action's robot is not at a place, or not where an object is. `None` if no position says so.
fn apart(
    site: &Site<'_>,
    positions: &Positions<'_>,
    schema: &Schema<'_>,
    own: &Position<'_>,
    term: &Term,
) -> Option<Condition> {
    let actor = schema.actor.as_ref()?;
    if schema.kinds(term).is_within(&positions.places) {
        return Some(is(&presence(site, own, actor, term)?, false));
    }
    let other = positions
        .all
        .iter()
        .find(|it| !it.role.is_on_robot() && schema.kinds(term).is_within(&it.objects))?;
    let place = TypedName { name: Name::new("its place"), types: Vec::new(), private_to: None };
    let there = |position, object| presence(site, position, object, &variable(&place));
    let apart = all([is(&there(other, term)?, true), is(&there(own, actor)?, false)]);
    Some(Condition::Exists(vec![place], Box::new(apart)))
}

/// The objects that have a position, or that a static fact ties to a place, such as `(grows-in ?plant ?row)`.
fn located(site: &Site<'_>, positions: &Positions<'_>) -> KindSet {
    let mut located = KindSet::default();
    positions.all.iter().for_each(|position| located.add(&position.objects));
    for fact in site.facts.values().flat_map(|facts| facts.iter().take(SAMPLE)) {
        let [first, second] = &fact.args[..] else { continue };
        for (object, place) in [(first, second), (second, first)] {
            if site.kinds.contains(&positions.places, place)
                && !site.kinds.contains(&positions.places, object)
            {
                located.add(&site.kinds.of_object(object));
            }
        }
    }
    located
}

/// The terms that a chain of conditions leads to from the actor.
fn connected<'a>(site: &Site<'_>, schema: &Schema<'a>, actor: &'a Term) -> BTreeSet<&'a Term> {
    let mut near = BTreeSet::from([actor]);
    near.extend(schema.tested(true).filter(|atom| site.is_derived(atom)).flat_map(|atom| &atom.args));
    let mut links =
        Vec::from_iter(schema.tests.iter().filter(|test| test.holds).flat_map(|test| links(test.leaf)));
    while let Some(index) = links.iter().position(|link| link.iter().any(|term| near.contains(term))) {
        near.extend(links.swap_remove(index));
    }
    near
}

/// The groups of terms that a condition ties together. `(<= (weight ?b) (payload ?r))` does not say where `?b` is.
fn links(leaf: &Condition) -> Vec<Vec<&Term>> {
    match leaf {
        Condition::Compare(op, left, right) if *op != Comparison::Equal => {
            let numbers = left.functions().into_iter().chain(right.functions());
            numbers.map(|number| number.args.iter().collect()).collect()
        }
        _ => vec![Vec::from_iter(terms(leaf))],
    }
}

/// The fact that the robot is at the place. `None` unless the position's predicate has exactly these two arguments.
fn presence(site: &Site<'_>, position: &Position<'_>, robot: &Term, place: &Term) -> Option<Atom> {
    let declared = site.world.task.domain.predicates.iter().find(|it| it.name == *position.predicate)?;
    let args = if position.key == 0 { [robot, place] } else { [place, robot] };
    (declared.params.len() == 2)
        .then(|| Atom { predicate: position.predicate.clone(), args: args.map(Term::clone).into() })
}
