//! A check of a world: warns of facts, numbers and effects that nothing reads, since they point to a condition that an
//! action lacks. Examples are lanes that a move ignores, and doors on which no move depends.
//!
//! A *position* is a fact that says where a robot or a load is. A `Schema` is an action's conditions and effects.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Atom, Condition, GroundAtom, Term};
use lamma_pddl::{Diagnostic, Name, reads, terms};
use lamma_world::{Check, repairs};

use crate::harm::{Harm, is};
use crate::location::Location;
use crate::positions::{Positions, Role, lane_from};
use crate::schema::{Change, Schema, Test, variable};
use crate::site::Site;
use crate::warning::Warnings;

pub(super) fn check(site: &Site<'_>, positions: &Positions<'_>, found: &mut Warnings<'_>) {
    let report = repairs(site.world);
    for Diagnostic { span, message, help, .. } in report.diagnostics() {
        let at = Location { source: report.source(), span: *span };
        found.add(Check::UnusedFact, at, message.clone(), help.clone().unwrap_or_default());
    }
    let read = symbols_read(site);
    for (&predicate, facts) in &site.facts {
        if site.changing.contains(predicate) || read.contains(predicate) {
            continue;
        }
        if let Some(fact) = facts.first() {
            check_unread(site, positions, fact, found);
        }
    }
    check_shortcuts(site, positions, found);
    check_numbers(site, positions, &read, found);
    // A problem without a goal is for instructions, which may ask for any effect.
    if site.goal != Condition::TRUE {
        check_doors(site, positions, found);
        check_fetched(site, positions, &read, found);
    }
}

/// Warns of a move that leads to any place, although the same robots follow lanes to those places in another action.
fn check_shortcuts(site: &Site<'_>, positions: &Positions<'_>, found: &mut Warnings<'_>) {
    let targets = |schema| {
        let own = positions
            .changed(schema, true)
            .filter(|it| it.position.role == Role::Robot && it.atom.args.len() == 2);
        own.map(move |placed| (schema, placed, &placed.atom.args[1 - placed.position.key]))
    };
    let moves = Vec::from_iter(site.schemas.iter().flat_map(targets));
    let mut shortcuts = Vec::new();
    for &(schema, placed, target) in &moves {
        // A test such as `(free ?to)` does not limit the way; `(lift-stops ?to)` does.
        let limits_way = |test: &Test<'_>| match test.atom() {
            Some(atom) => atom.args.contains(target) && (atom.args.len() > 1 || site.is_static(atom)),
            None => {
                terms(test.leaf).into_iter().any(|term| term == target)
                    && !matches!(test.leaf, Condition::Equal(..))
            }
        };
        let is_from_map =
            positions.changed(schema, false).any(|left| left.atom.predicate == placed.atom.predicate);
        if matches!(target, Term::Constant(_)) || !is_from_map || schema.tests.iter().any(limits_way) {
            continue;
        }
        let by_lane = moves.iter().find_map(|&(other, entered, place)| {
            let is_alike = other.kinds(entered.object).overlaps(schema.kinds(placed.object))
                && other.kinds(place) == schema.kinds(target)
                && entered.atom.predicate == placed.atom.predicate;
            Some((other.name, lane_from(site, other, place).filter(|_| is_alike)?))
        });
        if let Some((other, lane)) = by_lane {
            let problem = format!(
                "`{}` can move {} to any place, whereas `{other}` requires `{}`",
                schema.name, placed.object, lane.predicate
            );
            let remedy = format!("add a precondition that restricts the destination {target}");
            let mut before = vec![is(placed.atom, false)];
            let left = positions.changed(schema, false).find(|it| it.atom.predicate == placed.atom.predicate);
            if let Some(left) = left.filter(|_| lane.args.len() == 2) {
                let args = vec![left.atom.args[1 - placed.position.key].clone(), target.clone()];
                before.push(is(&Atom { predicate: lane.predicate.clone(), args }, false));
            }
            shortcuts.push((
                Harm::of(schema).given(before),
                schema.at(&placed.atom.predicate),
                problem,
                remedy,
            ));
        }
    }
    // Several such actions are taken to be intended, as where cars drive anywhere and only walks follow a trail.
    shortcuts.dedup_by_key(|(harm, ..)| harm.schema.name);
    if let [(harm, at, problem, remedy)] = &shortcuts[..] {
        found.suspect(harm, Check::UnusedFact, *at, problem.clone(), remedy.clone());
    }
}

/// Warns of a robot's number that nothing reads, such as the greatest weight that it lifts.
fn check_numbers(
    site: &Site<'_>,
    positions: &Positions<'_>,
    read: &BTreeSet<&Name>,
    found: &mut Warnings<'_>,
) {
    for (&function, numbers) in &site.numbers {
        let Some(number) = numbers.first() else { continue };
        let is_of_robot =
            matches!(&number.args[..], [object] if site.kinds.contains(&site.kinds.robots, object));
        let is_used =
            site.changing.contains(function) || read.contains(function) || site.is_in_formula(function);
        if is_of_robot && !is_used && !positions.all.is_empty() {
            let problem = format!("no action reads `{function}`, so {number} has no effect");
            let remedy = "check this value in the precondition of the action it is meant to limit".to_owned();
            found.add(Check::UnusedFact, site.at(&number.predicate), problem, remedy);
        }
    }
}

/// Warns of an action that changes only the way ahead, as `unlock` does, if no move depends on that change.
fn check_doors(site: &Site<'_>, positions: &Positions<'_>, found: &mut Warnings<'_>) {
    let Some(mover) = site.schemas.iter().find(|schema| positions.is_move(schema)) else { return };
    for schema in site.schemas.iter().filter(|it| !positions.is_move(it) && it.updates.is_empty()) {
        let Some(first) = schema.changes.first() else { continue };
        let is_idle = |change: &Change<'_>| {
            is_about_way(site, positions, schema, change.atom)
                && !is_of_use(site, positions, &change.atom.predicate)
        };
        if schema.changes.iter().all(is_idle) {
            let problem =
                format!("`{}` changes {}, but no move action depends on it", schema.name, first.atom);
            let remedy = format!("test `{}` in `{}`", first.atom.predicate, mover.name);
            found.add(Check::UnusedFact, schema.at(&first.atom.predicate), problem, remedy);
        }
    }
}

/// Warns of an action whose only result is that its robot has something from a place, such as a key, if nothing reads that.
fn check_fetched(
    site: &Site<'_>,
    positions: &Positions<'_>,
    read: &BTreeSet<&Name>,
    found: &mut Warnings<'_>,
) {
    for schema in site.schemas.iter().filter(|it| it.updates.is_empty()) {
        let Some(actor) = &schema.actor else { continue };
        let is_place = |term: &Term| schema.kinds(term).is_within(&positions.places);
        let taken = schema.written(false).find(|it| !it.args.contains(actor) && it.args.iter().any(is_place));
        // A put-down that deletes the fact without requiring it has a warning of its own.
        let gained =
            schema.written(true).find(|it| it.args.contains(actor) && !site.is_written(&it.predicate, false));
        let (Some(taken), Some(gained)) = (taken, gained) else { continue };
        // Taking may itself be the purpose, as with litter that the goal wants gone.
        let has_purpose = schema.written(true).any(|added| read.contains(&added.predicate))
            || schema.written(false).any(|deleted| is_of_use(site, positions, &deleted.predicate));
        if !has_purpose {
            let problem = format!("`{}` consumes {taken} to add {gained}, which is never read", schema.name);
            let remedy = format!("require `{}` in the action that needs it", gained.predicate);
            found.add(Check::UnusedFact, schema.at(&gained.predicate), problem, remedy);
        }
    }
}

/// Whether a static fact of the action between two places has the atom's arguments: `(lane ?a ?b)` for `(open ?b)`, or
/// `(joins ?door ?a ?b)` for `(open ?door)`.
fn is_about_way(site: &Site<'_>, positions: &Positions<'_>, schema: &Schema<'_>, atom: &Atom) -> bool {
    let is_place = |term: &&Term| schema.kinds(term).is_within(&positions.places);
    let is_way = |link: &&Atom| site.is_static(link) && link.args.iter().filter(is_place).count() > 1;
    let names_it = |link: &Atom| atom.args.iter().all(|arg| link.args.contains(arg));
    !atom.args.is_empty() && schema.required(true).filter(is_way).any(names_it)
}

/// Whether the goal, a rule or an action tests the predicate. `open` and `close` test it only for each other's sake.
fn is_of_use(site: &Site<'_>, positions: &Positions<'_>, predicate: &Name) -> bool {
    let is_tested_by = |schema: &Schema<'_>| {
        let is_changed = schema.changes.iter().any(|change| change.atom.predicate == *predicate);
        let mut tested = schema.tested(true).chain(schema.tested(false));
        tested.any(|atom| atom.predicate == *predicate) && (positions.is_move(schema) || !is_changed)
    };
    let rules = outside_actions(site).flat_map(Condition::leaves);
    site.wanted.contains(predicate)
        || positions.is_position(predicate)
        || rules.flat_map(reads).any(|(name, _)| name == predicate)
        || site.schemas.iter().any(is_tested_by)
}

/// The conditions of derived predicates and of hidden state.
fn outside_actions<'w>(site: &Site<'w>) -> impl Iterator<Item = &'w Condition> {
    let of_rules = site.world.task.domain.axioms.iter().map(|axiom| &axiom.body);
    of_rules.chain(site.world.hidden.0.values().flat_map(|hidden| [&hidden.among, &hidden.seen_when]))
}

fn symbols_read<'a>(site: &'a Site<'_>) -> BTreeSet<&'a Name> {
    let world = site.world;
    let domain = &world.task.domain;
    let of_actions = domain
        .actions
        .iter()
        .flat_map(|action| action.effect.conditions().into_iter().chain([&action.precondition]));
    let leaves = of_actions.chain(outside_actions(site)).flat_map(|condition| condition.leaves());
    let names = leaves.flat_map(reads).map(|(name, _)| name);
    names.chain(&site.wanted).chain(&world.agent_types).collect()
}

/// Warns of an unread fact that some action should require. A mere label, such as a load's colour, is for instructions.
fn check_unread(site: &Site<'_>, positions: &Positions<'_>, fact: &GroundAtom, found: &mut Warnings<'_>) {
    let (at, problem) =
        (site.at(&fact.predicate), format!("no action reads `{}`, so {fact} has no effect", fact.predicate));
    let is_place = |object: &Name| site.kinds.contains(&positions.places, object);
    let suspect = match &fact.args[..] {
        objects if objects.iter().filter(|object| is_place(object)).count() > 1 => {
            site.schemas.iter().find(|it| is_free_move(site, positions, it))
        }
        [place] if is_place(place) => site.schemas.iter().find(|it| works_anywhere(positions, it)),
        [robot] if site.kinds.contains(&site.kinds.robots, robot) && !positions.all.is_empty() => {
            let is_of_all = site.facts_of(&fact.predicate).len() == site.world.task.agents.len();
            if !is_of_all {
                found.add(
                    Check::UnusedFact,
                    at,
                    problem,
                    "require this fact in the action that only these robots should perform".to_owned(),
                );
            }
            return;
        }
        _ => None,
    };
    let Some(schema) = suspect else { return };
    let places =
        schema.params.iter().map(variable).filter(|term| schema.kinds(term).is_within(&positions.places));
    let lacking = Atom { predicate: fact.predicate.clone(), args: places.collect() };
    let mut before = Vec::from_iter(positions.changed(schema, true).map(|entered| is(entered.atom, false)));
    if lacking.args.len() == fact.args.len() {
        before.push(is(&lacking, false));
    }
    let remedy = format!(
        "add a `{}` precondition to `{}`, which can currently run anywhere",
        fact.predicate, schema.name
    );
    found.suspect(&Harm::of(schema).given(before), Check::UnusedFact, at, problem, remedy);
}

/// Whether the action moves its robot without following a lane.
fn is_free_move(site: &Site<'_>, positions: &Positions<'_>, schema: &Schema<'_>) -> bool {
    let mut entered =
        positions.changed(schema, true).filter(|placed| Some(placed.object) == schema.actor.as_ref());
    entered.any(|placed| placed.atom.args.iter().all(|place| lane_from(site, schema, place).is_none()))
}

/// Whether the action names its robot's place, and then makes no use of it.
fn works_anywhere(positions: &Positions<'_>, schema: &Schema<'_>) -> bool {
    let own = schema.required(true).filter_map(|atom| positions.placed(schema, atom));
    let own = Vec::from_iter(own.filter(|placed| Some(placed.object) == schema.actor.as_ref()));
    let is_idle = |term| {
        schema.uses_of(&term) == 1 && own.iter().any(|placed| placed.is_at(std::slice::from_ref(&term)))
    };
    schema.params.iter().map(variable).any(is_idle)
}
