//! The positions that a domain's author has intended, where a mistake hides them from the table of roles.
//!
//! One missing condition or effect must not hide a position. So a fact that an action only requires counts as evidence
//! too, where no action deletes it.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Term};

use crate::kinds::KindSet;
use crate::positions::{Positions, Role, has_lane, replaced_facts};
use crate::schema::{Schema, variable};
use crate::site::Site;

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
    /// Finds the moves that lack their add or their delete.
    pub(crate) fn add_intended_robots(&mut self, site: &Site<'w>) {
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

    /// Takes the fact's predicate for a position if the action adds another and keeps this one, or deletes it to follow
    /// a lane and adds none.
    fn add_move(&mut self, site: &Site<'w>, schema: &Schema<'w>, from: &'w Atom, is_deleted: bool) {
        let is_robot = |term: &Term| schema.kinds(term).is_within(&site.kinds.robots);
        let Some(key) = from.args.iter().position(is_robot) else { return };
        let robot = &from.args[key];
        let replaces = |to: &Atom| to.predicate == from.predicate && to.args[key] == *robot && to != from;
        let has_lane = has_lane(site, schema, from, key);
        let is_stated = !site.facts_of(&from.predicate).is_empty();
        // A fact that only this action asks for is a job that it ticks off.
        let asks = |other: &&Schema<'_>| other.tested(true).any(|atom| atom.predicate == from.predicate);
        let is_asked = site.schemas.iter().filter(asks).count() > 1 || site.schemas.len() == 1;
        let is_position = match (is_deleted, schema.written(true).any(replaces)) {
            (false, true) => has_lane || is_stated && replaced_facts(schema, robot) == 1,
            (true, false) => {
                has_lane && is_asked && is_stated && !schema.required(false).any(|atom| atom == from)
            }
            // A move that has origin and target swapped.
            (true, true) => has_lane && schema.required(true).any(replaces),
            (false, false) => false,
        };
        if is_position {
            self.add_robot(site, schema, from, key);
        }
    }

    /// Finds the pickups that lack an effect, and those whose fact names no carrier.
    pub(crate) fn add_intended_loads(&mut self, site: &Site<'w>) {
        let transfers = Vec::from_iter(site.schemas.iter().flat_map(|schema| self.transfers(site, schema)));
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
    }

    /// Finds the loads in moves with an effect such as `(forall (?b) (when (on ?b ?r) (at ?b ?to)))`.
    pub(crate) fn add_attached_loads(&mut self, site: &Site<'w>) {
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
    for goal in site.goal.conjuncts().into_iter().take_while(|_| atom.args.len() == 2) {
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
