//! Finds the predicates that say where a robot is, and the actions that move it.
//!
//! An action replaces a robot's place by another, but so it does with a heading, a tool or a level of fuel. Of the
//! facts that one robot has at once, the position is the one that its work depends on most.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Term};

use crate::schema::{Kind, Schema, index_of, others};
use crate::table::{Role, Roles};

/// A predicate in which actions replace a fact about their actor.
#[derive(Default)]
struct Candidate<'d> {
    actors: Vec<Kind<'d>>,
    /// Whether an origin or a target is a parameter. A change between constants is one of mode.
    is_open: bool,
    /// Whether a static fact joins an origin and a target.
    has_lanes: bool,
}

pub(crate) fn add_positions(roles: &mut Roles, schemas: &[Schema<'_>]) {
    let mut candidates: BTreeMap<(&Name, usize), Candidate<'_>> = BTreeMap::new();
    for schema in schemas {
        for (from, to, at) in own_replacements(schema) {
            let candidate = candidates.entry((&to.predicate, at)).or_default();
            let (origin, target) = differences(from, to);
            let is_lane = |lane: &&Atom| {
                [&origin, &target].iter().all(|end| end.iter().any(|term| lane.args.contains(term)))
            };
            candidate.actors.push(schema.actor_kind.clone());
            candidate.has_lanes |= schema.statics.iter().any(is_lane);
            candidate.is_open |=
                target.iter().any(|term| schema.param(term).is_some() && !schema.is_robot(term));
        }
    }
    for (schema, atom, at) in left_in_two_steps(schemas) {
        let candidate = candidates.entry((&atom.predicate, at)).or_default();
        candidate.actors.push(schema.actor_kind.clone());
        candidate.is_open = true;
    }
    let ranked = Vec::from_iter(candidates.iter().map(|(&(predicate, at), candidate)| {
        let evidence = (
            candidate.is_open,
            schemas.iter().filter(|schema| is_work_at(schema, predicate)).count(),
            schemas.iter().filter(|schema| ties_to_other_facts(schema, predicate, at)).count(),
            candidate.has_lanes,
        );
        (predicate, at, candidate, evidence)
    }));
    for (predicate, at, candidate, evidence) in &ranked {
        let is_beaten =
            ranked.iter().any(|(_, _, other, better)| better > evidence && candidate.meets(other));
        roles.add(
            predicate,
            *at,
            if candidate.is_open && !is_beaten { Role::Position } else { Role::RobotState },
        );
    }
    while add_stopovers(roles, schemas) {}
}

impl Candidate<'_> {
    /// Whether one robot may have facts of both.
    fn meets(&self, other: &Candidate<'_>) -> bool {
        let overlaps =
            |kind: &Kind<'_>| other.actors.iter().any(|it| it.is_subset(kind) || kind.is_subset(it));
        self.actors.iter().any(overlaps)
    }
}

/// The replacements of facts about the actor, each with the actor's index.
fn own_replacements<'d>(schema: &Schema<'d>) -> Vec<(&'d Atom, &'d Atom, usize)> {
    let own = schema.replacements().into_iter().filter_map(|(from, to)| {
        let at = index_of(to, &schema.actor).filter(|&at| from.args[at] == schema.actor)?;
        blank_of(schema, from, to).is_none().then_some((from, to, at))
    });
    own.collect()
}

/// The facts that work depends on, and that one action gives up for another fact, from which a second action leads to a
/// new value: a robot enters a lift or a lane, and leaves it elsewhere. Each comes with the first action and the actor's index.
fn left_in_two_steps<'a, 'd>(schemas: &'a [Schema<'d>]) -> Vec<(&'a Schema<'d>, &'d Atom, usize)> {
    let all =
        Vec::from_iter(schemas.iter().flat_map(|it| exchanges(it).into_iter().map(move |pair| (it, pair))));
    let mut found = Vec::new();
    for &(schema, (origin, entered)) in &all {
        let Some(at) = index_of(origin, &schema.actor) else { continue };
        // A load that is stowed and taken out again keeps its index in the second fact.
        let indices =
            |end: &Atom, between: &Atom| Vec::from_iter(others(end, at).map(|it| index_of(between, it)));
        let before = indices(origin, entered);
        let leads_on = |&(_, (left, target)): &(&Schema<'_>, (&Atom, &Atom))| {
            (&left.predicate, &target.predicate) == (&entered.predicate, &origin.predicate)
                && (before.contains(&None) || before != indices(target, left))
        };
        let is_work = |it: &Schema<'_>| exchanges(it).is_empty() && is_work_at(it, &origin.predicate);
        if all.iter().any(leads_on) && schemas.iter().any(is_work) {
            found.push((schema, origin, at));
        }
    }
    found
}

/// The pairs of a deleted and an added relation of the actor, with different predicates. An action that also changes
/// where one of their objects lies handles a load, and has none.
fn exchanges<'d>(schema: &Schema<'d>) -> Vec<(&'d Atom, &'d Atom)> {
    let is_own = |atom: &&Atom| atom.args.len() > 1 && atom.args.contains(&schema.actor);
    let is_of_load = |own: &Atom| {
        let mut relations = schema.changes().filter(|it| it.args.len() > 1 && schema.robot_in(it).is_none());
        relations.any(|it| it.args.iter().any(|term| own.args.contains(term)))
    };
    let own = |atoms: &[&'d Atom]| {
        Vec::from_iter(atoms.iter().copied().filter(is_own).filter(|it| !is_of_load(it)))
    };
    let (old, new) = (own(&schema.deleted), own(&schema.added));
    let pairs = old.iter().flat_map(|&from| new.iter().map(move |&to| (from, to)));
    pairs.filter(|(from, to)| from.predicate != to.predicate).collect()
}

/// The arguments in which two facts of a predicate differ.
fn differences<'d>(from: &'d Atom, to: &'d Atom) -> (Vec<&'d Term>, Vec<&'d Term>) {
    from.args.iter().zip(&to.args).filter(|(old, new)| old != new).unzip()
}

/// The constant that stands for no load, if the replacement takes a load up or puts it down, as from
/// `(holds ?r nothing)` to `(holds ?r ?crate)`. The load then loses or gains a fact that says where it lies.
pub(crate) fn blank_of<'d>(schema: &Schema<'_>, from: &'d Atom, to: &'d Atom) -> Option<&'d Name> {
    let (old, new) = differences(from, to);
    let (blank, load, lying) = match (&old[..], &new[..]) {
        ([Term::Constant(blank)], [load @ Term::Variable(_)]) => (blank, *load, &schema.deleted),
        ([load @ Term::Variable(_)], [Term::Constant(blank)]) => (blank, *load, &schema.added),
        _ => return None,
    };
    let says_where = |atom: &&Atom| {
        atom.predicate != to.predicate
            && atom.args.len() > 1
            && atom.args.contains(load)
            && schema.robot_in(atom).is_none()
            && !atom.args.contains(&Term::Constant(blank.clone()))
    };
    lying.iter().any(says_where).then_some(blank)
}

/// Whether an action that replaces nothing of its actor asks for the predicate.
fn is_work_at(schema: &Schema<'_>, predicate: &Name) -> bool {
    own_replacements(schema).is_empty()
        && schema.tested.iter().any(|atom| atom.predicate == *predicate && atom.args.contains(&schema.actor))
}

/// Whether the actor's value of the predicate is also in another fact that can change, such as `(free ?to)`.
fn ties_to_other_facts(schema: &Schema<'_>, predicate: &Name, at: usize) -> bool {
    let atoms = || schema.tested.iter().copied().chain(schema.changes());
    let is_own = |atom: &Atom| atom.predicate == *predicate && atom.args[at] == schema.actor;
    let mut values = atoms().filter(|atom| is_own(atom)).flat_map(|atom| others(atom, at));
    values.any(|value| atoms().any(|atom| !is_own(atom) && atom.args.contains(value)))
}

/// Adds the facts that take the place of a position for a while, such as being in a lift. Says whether there are new ones.
fn add_stopovers(roles: &mut Roles, schemas: &[Schema<'_>]) -> bool {
    let instead = |schema: &Schema<'_>, gone: &[&Atom], new: &[&Atom]| -> Vec<(Name, usize)> {
        let is_position = |atom: &&Atom| position_of(roles, atom) == Some(&schema.actor);
        if !gone.iter().any(is_position) || new.iter().any(is_position) {
            return Vec::new();
        }
        let relations = new.iter().filter(|atom| atom.args.len() > 1);
        relations.filter_map(|atom| Some((atom.predicate.clone(), index_of(atom, &schema.actor)?))).collect()
    };
    let entered = Vec::from_iter(schemas.iter().flat_map(|it| instead(it, &it.deleted, &it.added)));
    let left = Vec::from_iter(schemas.iter().flat_map(|it| instead(it, &it.added, &it.deleted)));
    let mut has_new = false;
    for (predicate, at) in entered.iter().filter(|it| left.contains(it)) {
        roles.entries.retain(|entry| entry.predicate != *predicate || entry.role != Role::RobotState);
        has_new |= roles.add(predicate, *at, Role::Position);
    }
    has_new
}

pub(crate) fn add_moves(roles: &mut Roles, schemas: &[Schema<'_>]) {
    let is_travel = |schema: &&Schema<'_>| {
        let is_position = |atom: &&Atom| position_of(roles, atom) == Some(&schema.actor);
        schema.deleted.iter().any(is_position) && schema.added.iter().any(is_position)
    };
    let travels = Vec::from_iter(schemas.iter().filter(is_travel));
    let is_turn = |schema: &&Schema<'_>| {
        let is_needed_to_move =
            |state: &Name| travels.iter().flat_map(|it| &it.tested).any(|atom| atom.predicate == *state);
        own_replacements(schema).iter().any(|(_, to, _)| is_needed_to_move(&to.predicate))
    };
    let moves = travels.iter().copied().chain(schemas.iter().filter(is_turn));
    let moves = moves.map(|schema| schema.action.name.clone()).collect();
    let places =
        travels.iter().flat_map(|it| places(roles, it).into_iter().filter_map(|term| it.param(term)));
    let types =
        places.map(|place| place.types.first().cloned().unwrap_or_else(|| Name::new("object"))).collect();
    (roles.moves, roles.place_types) = (moves, types);
}

pub(crate) fn add_switches(roles: &mut Roles, schemas: &[Schema<'_>]) {
    for schema in schemas {
        let replaced = own_replacements(schema);
        let is_move = roles.moves.contains(&schema.action.name);
        let is_switch = |atom: &&Atom| {
            replaced.iter().any(|(_, to, _)| to == atom)
                || is_move && position_of(roles, atom) == Some(&schema.actor)
        };
        let switches = schema.added.iter().copied().filter(is_switch).cloned().collect();
        roles.switches.insert(schema.action.name.clone(), switches);
    }
}

/// Whose position an atom would be.
fn position_of<'d>(roles: &Roles, atom: &'d Atom) -> Option<&'d Term> {
    atom.args.get(roles.subject(&atom.predicate, &Role::Position)?)
}

/// Whether an atom says where a robot is, or what state it is in.
pub(crate) fn is_about_robot(roles: &Roles, schema: &Schema<'_>, atom: &Atom) -> bool {
    let mut own =
        roles.entries_of(&atom.predicate).filter(|it| matches!(it.role, Role::Position | Role::RobotState));
    own.any(|entry| schema.is_robot(&atom.args[entry.subject]))
}

/// The terms that name where an action's robots are, or where they go.
pub(crate) fn places<'d>(roles: &Roles, schema: &Schema<'d>) -> Vec<&'d Term> {
    let is_position = |atom: &&Atom| position_of(roles, atom).is_some_and(|who| schema.is_robot(who));
    let is_left = schema.deleted.iter().any(is_position);
    let atoms = schema.tested.iter().chain(&schema.deleted).chain(schema.added.iter().filter(|_| is_left));
    let positions = atoms.copied().filter(is_position);
    positions.flat_map(|atom| &atom.args).filter(|term| !schema.is_robot(term)).collect()
}
