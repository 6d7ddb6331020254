//! A world's *positions*, for the rules that warn of mistakes: the predicates that say where a robot or a load is, with
//! the kinds of objects that they are about. They come from the table of roles, and `intended` adds those that a
//! mistake hides from it.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Term};
use lamma_roles::Roles;

use crate::kinds::KindSet;
use crate::schema::Schema;
use crate::site::Site;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// A robot is at a place.
    Robot,
    /// A load lies at a place.
    Lying,
    /// A load is in a gripper or on a vehicle.
    Carried,
    /// A load is on a vehicle, and keeps a place too: the vehicle's moves change that by a conditional effect.
    Attached,
}

impl Role {
    pub(crate) fn is_on_robot(self) -> bool {
        matches!(self, Role::Carried | Role::Attached)
    }
}

/// A predicate whose argument `key` is an object, and whose other arguments say where that object is.
#[derive(Clone, Debug)]
pub(crate) struct Position<'w> {
    pub predicate: &'w Name,
    pub key: usize,
    pub objects: KindSet,
    pub role: Role,
}

/// A position in an action.
#[derive(Clone, Copy)]
pub(crate) struct Placed<'a> {
    pub position: &'a Position<'a>,
    pub atom: &'a Atom,
    pub object: &'a Term,
}

impl Placed<'_> {
    /// Whether the terms are all among those that say where the object is.
    pub(crate) fn is_at(&self, terms: &[Term]) -> bool {
        terms.iter().all(|term| term != self.object && self.atom.args.contains(term))
    }
}

#[derive(Debug, Default)]
pub(crate) struct Positions<'w> {
    pub all: Vec<Position<'w>>,
    pub places: KindSet,
}

impl<'w> Positions<'w> {
    pub fn of(site: &Site<'w>) -> Self {
        let mut positions = Positions::default();
        let roles = Roles::of(&site.world.task.domain);
        positions.add_known_robots(site, &roles);
        positions.add_intended_robots(site);
        positions.add_other_robots(site);
        positions.add_known_loads(site, &roles);
        positions.add_intended_loads(site);
        positions.add_attached_loads(site);
        positions
    }

    /// The atom as a position, if it is one for the objects that it names in this action.
    pub(crate) fn placed<'a>(&'a self, schema: &Schema<'_>, atom: &'a Atom) -> Option<Placed<'a>> {
        self.all.iter().filter(|position| *position.predicate == atom.predicate).find_map(|position| {
            let object = atom.args.get(position.key)?;
            schema.kinds(object).overlaps(&position.objects).then_some(Placed { position, atom, object })
        })
    }

    /// The positions that the action always adds, or always deletes.
    pub(crate) fn changed<'a>(
        &'a self,
        schema: &'a Schema<'_>,
        holds: bool,
    ) -> impl Iterator<Item = Placed<'a>> {
        schema.certain(holds).filter_map(move |change| self.placed(schema, change.atom))
    }

    /// Whether the action may change where its own robot is.
    pub(crate) fn is_move(&self, schema: &Schema<'_>) -> bool {
        let mut changed = schema.changes.iter().filter_map(|change| self.placed(schema, change.atom));
        changed.any(|placed| Some(placed.object) == schema.actor.as_ref())
    }

    pub(crate) fn is_position(&self, predicate: &Name) -> bool {
        self.all.iter().any(|position| position.predicate == predicate)
    }

    pub fn add(&mut self, predicate: &'w Name, key: usize, objects: &KindSet, role: Role) {
        let is_same = |it: &&mut Position<'_>| (it.predicate, it.key, it.role) == (predicate, key, role);
        match self.all.iter_mut().find(is_same) {
            Some(known) => known.objects.add(objects),
            None => self.all.push(Position { predicate, key, objects: objects.clone(), role }),
        }
    }

    /// Robots that never move, such as arms, may have a position of the same predicate.
    fn add_other_robots(&mut self, site: &Site<'w>) {
        for position in &mut self.all {
            for fact in site.facts_of(position.predicate) {
                position
                    .objects
                    .add(&site.kinds.of_object(&fact.args[position.key]).common(&site.kinds.robots));
            }
        }
    }

    /// Adds the table's positions of robots, unless the initial state shows that they are something else.
    fn add_known_robots(&mut self, site: &Site<'w>, roles: &Roles) {
        for schema in site.schemas.iter().filter(|schema| roles.moves().contains(&schema.action.name)) {
            for from in schema.written(false) {
                let Some(key) = roles.subject(&from.predicate, &lamma_roles::Role::Position) else {
                    continue;
                };
                let robot = &from.args[key];
                let has_lane = has_lane(site, schema, from, key);
                // A robot that swaps one tool for another has neither a lane nor, as a rule, a tool at the start. A fact
                // that changes along with others is an attribute, such as a part's colour and treatment.
                let is_stated =
                    !site.facts_of(&from.predicate).is_empty() && replaced_facts(schema, robot) == 1;
                if has_lane || is_stated {
                    self.add_robot(site, schema, from, key);
                }
            }
        }
    }

    /// Takes a fact that a move leaves for a robot's position, if a robot has one such fact at a time.
    pub(crate) fn add_robot(&mut self, site: &Site<'w>, schema: &Schema<'w>, from: &'w Atom, key: usize) {
        let robot = &from.args[key];
        let is_robot = |term: &&Term| schema.kinds(term).is_within(&site.kinds.robots);
        if from.args.iter().filter(is_robot).eq([robot])
            && !is_added_for_many(site, &from.predicate, key)
            && starts_with_one_value(site, from, key, has_lane(site, schema, from, key))
        {
            self.add(&from.predicate, key, schema.kinds(robot), Role::Robot);
            let targets =
                schema.written(true).filter(|to| to.predicate == from.predicate && to.args[key] == *robot);
            let places = targets.chain([from]).flat_map(|atom| &atom.args);
            places.filter(|term| *term != robot).for_each(|place| self.places.add(schema.kinds(place)));
        }
    }

    /// Adds the table's facts about loads wherever an action replaces one by another. A warning needs that much
    /// evidence: what is only used up or recorded has no place to keep.
    fn add_known_loads(&mut self, site: &Site<'w>, roles: &Roles) {
        // A container is recognised once its load has a place, which a later action may show.
        for schema in site.schemas.iter().chain(&site.schemas) {
            let [old, new] = [false, true].map(|holds| self.known_loads(site, schema, roles, holds));
            for (these, those) in [(&old, &new), (&new, &old)] {
                for (position, load) in these {
                    if those.iter().any(|(_, other)| other == load) {
                        self.add(position.predicate, position.key, &position.objects, position.role);
                    }
                }
            }
        }
    }

    /// The facts about loads that an action adds or deletes, each with its load.
    fn known_loads(
        &self,
        site: &Site<'w>,
        schema: &Schema<'w>,
        roles: &Roles,
        holds: bool,
    ) -> Vec<(Position<'w>, &'w Term)> {
        let is_place = |term: &Term| schema.kinds(term).overlaps(&self.places);
        let is_placed = |load: &Term| {
            self.all.iter().any(|it| it.role == Role::Lying && it.objects.overlaps(schema.kinds(load)))
        };
        let mut found = Vec::new();
        for atom in schema.certain(holds).map(|change| change.atom) {
            for entry in roles.entries_of(&atom.predicate) {
                let load = &atom.args[entry.subject];
                // The kinds of objects tell the entries of a shared predicate apart.
                let is_at_place = atom.args.iter().filter(|term| *term != load).all(is_place);
                let role = match entry.role {
                    lamma_roles::Role::Lying if is_at_place => Role::Lying,
                    lamma_roles::Role::Carried(_)
                        if !is_at_place && site.is_written(&atom.predicate, false) =>
                    {
                        Role::Carried
                    }
                    // It lies in a container, which is no place for robots.
                    lamma_roles::Role::Lying
                        if roles.entries_of(&atom.predicate).count() == 1 && is_placed(load) =>
                    {
                        Role::Carried
                    }
                    _ => continue,
                };
                let objects = schema.kinds(load).clone();
                if matches!(load, Term::Variable(_))
                    && !is_place(load)
                    && !objects.is_within(&site.kinds.robots)
                {
                    found.push((
                        Position { predicate: &atom.predicate, key: entry.subject, objects, role },
                        load,
                    ));
                }
            }
        }
        found
    }
}

/// Whether the action requires a lane from the place that a position names.
pub(crate) fn has_lane(site: &Site<'_>, schema: &Schema<'_>, position: &Atom, key: usize) -> bool {
    let mut places = position.args.iter().filter(|term| **term != position.args[key]);
    places.any(|place| lane_from(site, schema, place).is_some())
}

/// Whether some action adds the predicate for many places at once. It then says what a robot reserves, or what is in its reach.
fn is_added_for_many(site: &Site<'_>, predicate: &Name, key: usize) -> bool {
    site.schemas.iter().any(|schema| {
        let mut added = schema.written(true).filter(|atom| atom.predicate == *predicate);
        added.any(|atom| {
            !schema.is_quantified(&atom.args[key]) && atom.args.iter().any(|arg| schema.is_quantified(arg))
        })
    })
}

/// How many predicates of several arguments the action both deletes and adds about the object.
pub(crate) fn replaced_facts(schema: &Schema<'_>, object: &Term) -> usize {
    let predicates = |holds: bool| {
        let about = schema.written(holds).filter(|atom| atom.args.len() > 1 && atom.args.contains(object));
        BTreeSet::from_iter(about.map(|atom| &atom.predicate))
    };
    predicates(true).intersection(&predicates(false)).count()
}

/// Whether the initial facts of the atom's predicate give most robots one value. A robot holds several places with
/// `(reserves ?r ?p)`, which is no position.
fn starts_with_one_value(site: &Site<'_>, atom: &Atom, key: usize, has_lane: bool) -> bool {
    let mut counts: BTreeMap<&Name, usize> = BTreeMap::new();
    for fact in site.facts_of(&atom.predicate) {
        *counts.entry(&fact.args[key]).or_default() += 1;
    }
    counts.retain(|object, _| site.kinds.contains(&site.kinds.robots, object));
    let single = counts.values().filter(|count| **count == 1).count();
    // The only robot of a world may be the one that starts in two places.
    let is_one_mistake = has_lane && atom.args.len() == 2 && counts.values().eq([&2]);
    2 * single >= counts.len() || is_one_mistake
}

/// A static fact that the action requires between this place and another.
pub(crate) fn lane_from<'w>(site: &Site<'_>, schema: &Schema<'w>, place: &Term) -> Option<&'w Atom> {
    let is_other_place = |arg: &Term| arg != place && schema.kinds(arg).overlaps(schema.kinds(place));
    schema.required(true).find(|atom| {
        site.is_static(atom) && atom.args.contains(place) && atom.args.iter().any(is_other_place)
    })
}
