//! Infers a world's *positions*, for the rules that warn of mistakes: the predicates that say where a robot or a load
//! is. They are found from the actions (`Schema`s) that move robots, and that pick loads up and put them down.
//!
//! One missing condition or effect must not hide a position. So a fact that an action only requires counts as evidence
//! too, where no action deletes it.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Term};

use crate::kinds::KindSet;
use crate::schema::{Schema, variable};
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
    pub fn is_on_robot(self) -> bool {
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
    pub fn is_at(&self, terms: &[Term]) -> bool {
        terms.iter().all(|term| term != self.object && self.atom.args.contains(term))
    }
}

#[derive(Debug, Default)]
pub(crate) struct Positions<'w> {
    pub all: Vec<Position<'w>>,
    pub places: KindSet,
}

/// An action's turning one fact about a load into another, as a pickup does.
struct Transfer<'w> {
    from: End<'w>,
    to: End<'w>,
    objects: KindSet,
    /// Whether the action deletes the first fact, and does not merely require it.
    is_complete: bool,
}

/// The fact before or after a transfer. Its argument `key` is the load.
#[derive(Clone, Copy, PartialEq)]
struct End<'w> {
    predicate: &'w Name,
    key: usize,
    arity: usize,
    is_at_place: bool,
}

impl<'w> Positions<'w> {
    pub fn of(site: &Site<'w>) -> Self {
        let mut positions = Positions::default();
        positions.add_moving_robots(site);
        positions.add_other_robots(site);
        positions.add_loads(site);
        positions.add_attached_loads(site);
        positions
    }

    /// The atom as a position, if it is one for the objects that it names in this action.
    pub fn placed<'a>(&'a self, schema: &Schema<'_>, atom: &'a Atom) -> Option<Placed<'a>> {
        self.all.iter().filter(|position| *position.predicate == atom.predicate).find_map(|position| {
            let object = atom.args.get(position.key)?;
            schema.kinds(object).overlaps(&position.objects).then_some(Placed { position, atom, object })
        })
    }

    /// The positions that the action always adds, or always deletes.
    pub fn changed<'a>(&'a self, schema: &'a Schema<'_>, holds: bool) -> impl Iterator<Item = Placed<'a>> {
        schema.certain(holds).filter_map(move |change| self.placed(schema, change.atom))
    }

    /// Whether the action may change where its own robot is.
    pub fn is_move(&self, schema: &Schema<'_>) -> bool {
        let mut changed = schema.changes.iter().filter_map(|change| self.placed(schema, change.atom));
        changed.any(|placed| Some(placed.object) == schema.actor.as_ref())
    }

    pub fn is_position(&self, predicate: &Name) -> bool {
        self.all.iter().any(|position| position.predicate == predicate)
    }

    fn add(&mut self, predicate: &'w Name, key: usize, objects: &KindSet, role: Role) {
        let is_same = |it: &&mut Position<'_>| (it.predicate, it.key, it.role) == (predicate, key, role);
        match self.all.iter_mut().find(is_same) {
            Some(known) => known.objects.add(objects),
            None => self.all.push(Position { predicate, key, objects: objects.clone(), role }),
        }
    }

    fn add_moving_robots(&mut self, site: &Site<'w>) {
        for schema in &site.schemas {
            for from in schema.written(false) {
                self.add_move(site, schema, from, true);
            }
        }
        // A move that lacks its delete. Where robots move properly, such an action adds knowledge, as in `(visited ?r ?to)`.
        let (moving, mut placed) = (self.places.clone(), KindSet::default());
        self.all.iter().for_each(|position| placed.add(&position.objects));
        for schema in &site.schemas {
            let names = |atom: &Atom, kinds| atom.args.iter().any(|arg| schema.kinds(arg).overlaps(kinds));
            let is_elsewhere = |atom: &&Atom| !names(atom, &moving) || !names(atom, &placed);
            for from in schema.required(true).filter(is_elsewhere) {
                self.add_move(site, schema, from, false);
            }
        }
    }

    /// Takes the fact's predicate for a position if the action replaces the fact, or deletes it to follow a lane.
    fn add_move(&mut self, site: &Site<'w>, schema: &Schema<'w>, from: &'w Atom, is_deleted: bool) {
        let is_robot = |term: &Term| schema.kinds(term).is_within(&site.kinds.robots);
        let Some(key) = from.args.iter().position(is_robot) else { return };
        let robot = &from.args[key];
        let origin = Vec::from_iter(from.args.iter().filter(|arg| *arg != robot));
        if origin.is_empty() || origin.iter().any(|term| is_robot(term)) {
            return;
        }
        let replaces = |to: &&Atom| to.predicate == from.predicate && to.args[key] == *robot && *to != from;
        let target = schema.written(true).find(replaces);
        let has_lane = origin.iter().any(|place| lane_from(site, schema, place).is_some());
        // A robot that swaps one tool for another has neither a lane nor, as a rule, a tool at the start.
        let is_stated = !site.facts_of(&from.predicate).is_empty();
        // Without a lane, a fact that changes along with others is an attribute, such as a part's colour and treatment.
        let is_stated_place = is_stated && replaced_facts(schema, robot) == 1;
        // A fact that only this action asks for is a job that it ticks off.
        let asks = |other: &&Schema<'_>| other.tested(true).any(|atom| atom.predicate == from.predicate);
        let is_asked = site.schemas.iter().filter(asks).count() > 1 || site.schemas.len() == 1;
        let is_position = match target {
            Some(_) => has_lane || is_stated_place,
            None => {
                has_lane
                    && is_asked
                    && is_stated
                    && is_deleted
                    && !schema.required(false).any(|atom| atom == from)
            }
        };
        if is_position
            && !is_added_for_many(site, &from.predicate, key)
            && starts_with_one_value(site, from, key, has_lane)
        {
            self.add(&from.predicate, key, schema.kinds(robot), Role::Robot);
            let places = origin.into_iter().chain(target.into_iter().flat_map(|to| &to.args));
            places.filter(|term| *term != robot).for_each(|place| self.places.add(schema.kinds(place)));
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

    fn add_loads(&mut self, site: &Site<'w>) {
        let transfers = Vec::from_iter(site.schemas.iter().flat_map(|schema| self.transfers(site, schema)));
        for pushed in transfers.iter().filter(|it| it.from == it.to && it.from.is_at_place && it.is_complete)
        {
            self.add(pushed.from.predicate, pushed.from.key, &pushed.objects, Role::Lying);
        }
        let pickups = transfers.iter().filter(|it| it.from.is_at_place && !it.to.is_at_place);
        let mut cycles = Vec::from_iter(pickups.filter_map(|pickup| Cycle::of(site, pickup, &transfers)));
        // The best evidence comes first. A flag that is set along with the real fact, such as `(secured ?t)`, then loses.
        cycles.sort_by_key(Cycle::doubt);
        for (index, cycle) in cycles.iter().enumerate() {
            let Transfer { from, to, objects, .. } = cycle.pickup;
            let is_better = |other: &Cycle<'_, '_>| {
                other.doubt() < cycle.doubt() && other.pickup.objects.overlaps(objects)
            };
            if cycles[..index].iter().any(is_better) {
                continue;
            }
            self.add(to.predicate, to.key, objects, Role::Carried);
            for end in cycle.drops.iter().map(|drop| &drop.to).chain([from]) {
                self.add(end.predicate, end.key, objects, Role::Lying);
            }
        }
        self.add_hand_overs(&transfers);
    }

    /// A load that passes from one carrier to another and back, as from a crane to a truck, is carried by both.
    fn add_hand_overs(&mut self, transfers: &[Transfer<'w>]) {
        for over in transfers.iter().filter(|it| !it.to.is_at_place && it.to.arity > 1) {
            // One predicate may say both who has a crate and what a crate has in it, so the objects must agree too.
            let is_carried = self.all.iter().any(|known| {
                (known.predicate, known.key, known.role)
                    == (over.from.predicate, over.from.key, Role::Carried)
                    && known.objects.overlaps(&over.objects)
            });
            let is_way_back = |back: &Transfer<'_>| {
                (back.from, back.to) == (over.to, over.from)
                    && back.objects.overlaps(&over.objects)
                    && (back.is_complete || over.is_complete)
            };
            if is_carried && transfers.iter().any(is_way_back) {
                self.add(over.to.predicate, over.to.key, &over.objects, Role::Carried);
            }
        }
    }

    /// Finds the loads in moves with an effect such as `(forall (?b) (when (on ?b ?r) (at ?b ?to)))`.
    fn add_attached_loads(&mut self, site: &Site<'w>) {
        for schema in &site.schemas {
            let Some(actor) = schema.actor.as_ref().filter(|_| self.is_move(schema)) else { continue };
            for load in schema.quantified.iter().copied().map(variable) {
                let objects = schema.kinds(&load);
                if objects.overlaps(&self.places) || objects.overlaps(&site.kinds.robots) {
                    continue;
                }
                let key_in = |atom: &Atom| atom.args.iter().position(|arg| *arg == load);
                let is_place = |term: &Term| schema.kinds(term).overlaps(&self.places);
                // Without an initial fact it is knowledge, as in `(seen ?b ?to)`.
                let is_lying = |atom: &&Atom| {
                    atom.args.contains(&load)
                        && atom.args.iter().any(is_place)
                        && !site.facts_of(&atom.predicate).is_empty()
                };
                let is_attachment = |atom: &&Atom| {
                    atom.args.contains(&load) && atom.args.contains(actor) && !site.is_static(atom)
                };
                let lying = schema.changes.iter().map(|change| change.atom).find(is_lying);
                let (Some(lying), Some(attached)) = (lying, schema.tested(true).find(is_attachment)) else {
                    continue;
                };
                for (atom, role) in [(lying, Role::Lying), (attached, Role::Attached)] {
                    // An action that picks the load up and keeps its place has made the attachment look like a position.
                    self.all
                        .retain(|known| *known.predicate != atom.predicate || known.role != Role::Carried);
                    if let Some(key) = key_in(atom) {
                        self.add(&atom.predicate, key, objects, role);
                    }
                }
            }
        }
    }

    fn transfers(&self, site: &Site<'w>, schema: &Schema<'w>) -> Vec<Transfer<'w>> {
        let is_place = |term: &Term| schema.kinds(term).overlaps(&self.places);
        let end = |atom: &'w Atom, key: usize| {
            let mut others = atom.args.iter().enumerate().filter(|(index, _)| *index != key);
            let is_at_place = atom.args.len() > 1 && others.all(|(_, arg)| is_place(arg));
            End { predicate: &atom.predicate, key, arity: atom.args.len(), is_at_place }
        };
        let deleted = schema.certain(false).map(|change| (change.atom, true));
        let kept = schema.required(true).filter(|atom| !schema.written(false).any(|other| other == *atom));
        let kept = kept
            .filter(|atom| !site.is_static(atom) || has_single_loads(site, atom))
            .map(|atom| (atom, false));
        let mut transfers = Vec::new();
        for (from, is_complete) in deleted.chain(kept) {
            for (key, load) in from.args.iter().enumerate() {
                if is_place(load) || schema.kinds(load).is_within(&site.kinds.robots) {
                    continue;
                }
                for to in schema.certain(true).map(|change| change.atom).filter(|to| *to != from) {
                    let Some(to_key) = to.args.iter().position(|arg| arg == load) else { continue };
                    let objects = schema.kinds(load).clone();
                    transfers.push(Transfer {
                        from: end(from, key),
                        to: end(to, to_key),
                        objects,
                        is_complete,
                    });
                }
            }
        }
        transfers
    }
}

/// Whether the goal wants each object of a static fact once, and with another second argument. The fact then says where
/// a load starts, and not where a stock is.
fn has_single_loads(site: &Site<'_>, atom: &Atom) -> bool {
    let facts = site.facts_of(&atom.predicate);
    let mut wanted: BTreeMap<&Name, Vec<&Name>> = BTreeMap::new();
    for goal in site.world.task.goal.conjuncts().into_iter().take_while(|_| atom.args.len() == 2) {
        if let Condition::Atom(goal) = goal
            && let [Term::Constant(load), Term::Constant(place)] = &goal.args[..]
        {
            wanted.entry(load).or_default().push(place);
        }
    }
    let is_moved =
        |args: &[Name]| wanted.get(&args[0]).is_some_and(|places| places.len() == 1 && *places[0] != args[1]);
    !wanted.is_empty() && !facts.is_empty() && facts.iter().all(|fact| is_moved(&fact.args))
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
fn replaced_facts(schema: &Schema<'_>, object: &Term) -> usize {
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

/// How a load is picked up, and how it is put down again.
struct Cycle<'a, 'w> {
    pickup: &'a Transfer<'w>,
    drops: Vec<&'a Transfer<'w>>,
    /// Whether some action deletes the fact that the pickup adds.
    is_released: bool,
}

impl<'a, 'w> Cycle<'a, 'w> {
    fn of(site: &Site<'_>, pickup: &'a Transfer<'w>, transfers: &'a [Transfer<'w>]) -> Option<Self> {
        let is_drop = |it: &&Transfer<'_>| {
            it.from == pickup.to && it.to.is_at_place && it.objects.overlaps(&pickup.objects)
        };
        let mut drops = Vec::from_iter(transfers.iter().filter(is_drop));
        if drops.iter().any(|drop| drop.is_complete) {
            drops.retain(|drop| drop.is_complete);
        }
        let is_released = site.is_written(pickup.to.predicate, false);
        let is_cycle = match drops.first() {
            Some(drop) => {
                pickup.is_complete || drop.is_complete || drop.to == pickup.from && pickup.to.arity > 1
            }
            None => pickup.is_complete && is_released && pickup.to.arity > 1,
        };
        is_cycle.then_some(Cycle { pickup, drops, is_released })
    }

    /// Lower is better evidence: a fact that names the carrier, and a pickup and a release that both delete their fact.
    fn doubt(&self) -> (bool, bool) {
        (self.pickup.to.arity == 1, !(self.pickup.is_complete && self.is_released))
    }
}

/// A static fact that the action requires between this place and another.
pub(crate) fn lane_from<'w>(site: &Site<'_>, schema: &Schema<'w>, place: &Term) -> Option<&'w Atom> {
    let is_other_place = |arg: &Term| arg != place && schema.kinds(arg).overlaps(schema.kinds(place));
    schema.required(true).find(|atom| {
        site.is_static(atom) && atom.args.contains(place) && atom.args.iter().any(is_other_place)
    })
}
