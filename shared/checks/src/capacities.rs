//! Infers a world's *capacities*, for the rules that warn of mistakes: the facts that say that a place or a gripper has
//! room, such as `(free ?p)` and `(empty ?r)`. A *position* is a fact that says where a robot or a load is, and so
//! fills a capacity. A `Schema` is an action's conditions and effects.
//!
//! An action that fills the place requires the fact and takes it, and one that leaves the place gives it back. Any two
//! of these three signs are evidence enough, so that a capacity is still found when the third is missing by mistake.
//! But a mistake is the exception, so the other actions may refute a candidate.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, GroundAtom};

use crate::kinds::KindSet;
use crate::positions::{Placed, Positions, Role};
use crate::schema::Schema;
use crate::site::Site;

#[derive(Debug)]
pub(crate) struct Capacity<'w> {
    pub predicate: &'w Name,
    /// The truth value that means room: true for `(free ?p)`, false for `(occupied ?p)`.
    pub available: bool,
    /// The predicate of the position that fills it. `arguments` has, for each argument of the capacity, its index in
    /// that position.
    pub filled_by: &'w Name,
    pub arguments: Vec<usize>,
    /// The index of the robot or load among the position's arguments.
    pub key: usize,
    pub occupants: KindSet,
    /// The kinds of places or grippers that have this capacity.
    pub holders: KindSet,
    pub is_required: bool,
    pub is_taken: bool,
    pub is_given_back: bool,
}

pub(crate) fn capacities<'w>(site: &'w Site<'w>, positions: &'w Positions<'w>) -> Vec<Capacity<'w>> {
    let mut all: Vec<Capacity<'w>> = Vec::new();
    for schema in &site.schemas {
        for holds in [true, false] {
            for entered in positions.changed(schema, true) {
                let is_own = |atom: &&Atom| !is_companions(site, positions, schema, entered, true, atom);
                for atom in schema.tested(holds).filter(is_own) {
                    note(&mut all, schema, entered, atom, holds, |it| it.is_required = true);
                }
                for atom in schema.written(!holds).filter(is_own) {
                    note(&mut all, schema, entered, atom, holds, |it| it.is_taken = true);
                }
            }
            for left in positions.changed(schema, false) {
                let is_own = |atom: &&Atom| !is_companions(site, positions, schema, left, false, atom);
                for atom in schema.written(holds).filter(is_own) {
                    note(&mut all, schema, left, atom, holds, |it| it.is_given_back = true);
                }
            }
        }
    }
    all.retain(|capacity| {
        let evidence = [capacity.is_required, capacity.is_taken, capacity.is_given_back];
        evidence.into_iter().filter(|it| *it).count() >= 2 && !positions.is_position(capacity.predicate)
    });
    // A fact that nothing requires on entering may have another purpose: it is tested as a sign of use, as `(lift-at ?p)`
    // is, or it mirrors the fact that is required.
    let required = BTreeSet::from_iter(
        all.iter().filter(|it| it.is_required).map(|it| (it.filled_by, it.arguments.clone())),
    );
    all.retain(|capacity| {
        let mut signs = site.schemas.iter().flat_map(|schema| schema.tested(!capacity.available));
        let is_sign = signs.any(|atom| atom.predicate == *capacity.predicate);
        capacity.is_required
            || !is_sign && !required.contains(&(capacity.filled_by, capacity.arguments.clone()))
    });
    all
}

/// Where a robot and a load enter or leave a place together: whether a fact about that place belongs to the other of
/// the two. It is the robot's if a move without a load changes it too.
fn is_companions(
    site: &Site<'_>,
    positions: &Positions<'_>,
    schema: &Schema<'_>,
    placed: Placed<'_>,
    is_entered: bool,
    atom: &Atom,
) -> bool {
    let is_robot = |it: Placed<'_>| it.position.role == Role::Robot;
    let changes_it_alone = |other: &Schema<'_>| {
        other.changes.iter().any(|change| change.atom.predicate == atom.predicate)
            && positions.is_move(other)
            && positions.changed(other, true).all(is_robot)
    };
    let is_changed_by_move = |other: &Schema<'_>| {
        positions.is_move(other) && other.changes.iter().any(|change| change.atom.predicate == atom.predicate)
    };
    // A robot that tests the room for its load does not fill that room.
    if is_robot(placed) && !site.schemas.iter().any(is_changed_by_move) {
        return true;
    }
    !atom.args.is_empty()
        && positions
            .changed(schema, is_entered)
            .any(|it| is_robot(it) != is_robot(placed) && it.is_at(&atom.args))
        && site.schemas.iter().any(changes_it_alone) != is_robot(placed)
}

/// Records evidence that the atom, with the truth value `available`, says whether the position has room.
fn note<'w>(
    all: &mut Vec<Capacity<'w>>,
    schema: &Schema<'_>,
    placed: Placed<'w>,
    atom: &'w Atom,
    available: bool,
    evidence: impl Fn(&mut Capacity<'_>),
) {
    // A fact without arguments can only be about the one gripper of a world.
    if !placed.is_at(&atom.args) || atom.args.is_empty() && !placed.position.role.is_on_robot() {
        return;
    }
    // A fact that the action deletes and adds again is a lock for the time of the step.
    if [true, false].into_iter().all(|holds| schema.certain(holds).any(|change| change.atom == atom)) {
        return;
    }
    let index_of = |term| placed.atom.args.iter().position(|arg| arg == term);
    let arguments = Vec::from_iter(atom.args.iter().filter_map(index_of));
    let is_same = |it: &Capacity<'_>| {
        (it.predicate, it.available, it.filled_by) == (&atom.predicate, available, &placed.atom.predicate)
            && it.arguments == arguments
    };
    let index = all.iter().position(is_same).unwrap_or(all.len());
    if index == all.len() {
        all.push(Capacity {
            predicate: &atom.predicate,
            available,
            filled_by: &placed.atom.predicate,
            arguments,
            key: placed.position.key,
            occupants: KindSet::default(),
            holders: KindSet::default(),
            is_required: false,
            is_taken: false,
            is_given_back: false,
        });
    }
    let capacity = &mut all[index];
    capacity.occupants.add(schema.kinds(placed.object));
    atom.args.iter().for_each(|holder| capacity.holders.add(schema.kinds(holder)));
    evidence(capacity);
}

impl Capacity<'_> {
    /// Whether it is room for one. False for a fact such as `(dirty ?p)`, which an action other than leaving resets.
    pub(crate) fn is_room(&self, site: &Site<'_>, positions: &Positions<'_>) -> bool {
        (self.is_given_back || self.is_never_renewed(site, positions))
            && self.is_mostly_kept(site, positions)
            && !self.is_threshold(site)
    }

    /// Whether the actions that fill or leave it show at least half of the signs that they should.
    fn is_mostly_kept(&self, site: &Site<'_>, positions: &Positions<'_>) -> bool {
        let mut signs = Vec::new();
        for schema in &site.schemas {
            for (_, fact) in self.changed(positions, schema, true) {
                signs.push(schema.tested(self.available).any(|it| *it == fact));
                signs.push(schema.written(!self.available).any(|it| *it == fact));
            }
            for (_, fact) in self.changed(positions, schema, false) {
                signs.push(schema.written(self.available).any(|it| *it == fact));
            }
        }
        2 * signs.iter().filter(|is_shown| **is_shown).count() >= signs.len()
    }

    /// Whether it changes with only some of a holder's occupants, as `(full ?bus)` does with the last. A condition such
    /// as `(narrow ?p)` only tells which holders have the limit.
    fn is_threshold(&self, site: &Site<'_>) -> bool {
        let changes = site.schemas.iter().flat_map(|schema| &schema.changes);
        changes.filter(|change| change.atom.predicate == *self.predicate).any(|change| {
            change.guard.into_iter().flat_map(Condition::leaves).any(|leaf| match leaf {
                Condition::Atom(atom) => {
                    !site.is_static(atom) || atom.args.iter().any(|arg| !change.atom.args.contains(arg))
                }
                other => matches!(other, Condition::Compare(..)),
            })
        })
    }

    /// Whether every action should keep it. Where only some places have the fact, those that ignore it are for the others.
    pub(crate) fn is_invariant(
        &self,
        site: &Site<'_>,
        positions: &Positions<'_>,
        all: &[Capacity<'_>],
    ) -> bool {
        self.is_room(site, positions) && (!self.is_given_back || self.unavailable(site, all).is_empty())
    }

    /// Whether every way into the place takes the fact for good, and that is not the purpose of going there.
    fn is_never_renewed(&self, site: &Site<'_>, positions: &Positions<'_>) -> bool {
        let Capacity { predicate, available, .. } = *self;
        let takes_for_nothing = |(schema, fact): &(&Schema<'_>, Atom)| {
            let is_converted = |added: &Atom| added.args == fact.args && added != fact;
            schema.written(!available).any(|taken| taken == fact) && !schema.written(true).any(is_converted)
        };
        !site.is_written(predicate, available)
            && !site.is_timed(predicate)
            && !site.wanted.contains(predicate)
            && self.entering(site, positions).iter().all(takes_for_nothing)
    }

    /// The actions that fill it, each with its fact.
    pub(crate) fn entering<'a>(
        &self,
        site: &'a Site<'a>,
        positions: &'a Positions<'a>,
    ) -> Vec<(&'a Schema<'a>, Atom)> {
        let filled =
            |schema| self.changed(positions, schema, true).into_iter().map(move |(_, fact)| (schema, fact));
        site.schemas.iter().flat_map(filled).collect()
    }

    /// The positions that an action fills, or leaves, each with the capacity's fact. Where one occupant replaces
    /// another, the place counts as neither filled nor left.
    pub(crate) fn changed<'a>(
        &self,
        positions: &'a Positions<'a>,
        schema: &'a Schema<'a>,
        is_filled: bool,
    ) -> Vec<(Placed<'a>, Atom)> {
        let with_fact = |holds: bool| {
            let placed = positions.changed(schema, holds);
            Vec::from_iter(placed.filter_map(|placed| Some((placed, self.atom_for(schema, placed)?))))
        };
        let opposite = with_fact(!is_filled);
        let mut changed = with_fact(is_filled);
        changed.retain(|(_, fact)| opposite.iter().all(|(_, other)| other != fact));
        changed
    }

    /// The fact that belongs to a position in an action, if every object that the action may name there has this capacity.
    fn atom_for(&self, schema: &Schema<'_>, placed: Placed<'_>) -> Option<Atom> {
        if placed.atom.predicate != *self.filled_by || !schema.kinds(placed.object).overlaps(&self.occupants)
        {
            return None;
        }
        let args = Vec::from_iter(self.arguments.iter().map(|&index| placed.atom.args[index].clone()));
        let is_limited = args.iter().all(|holder| schema.kinds(holder).is_within(&self.holders));
        is_limited.then(|| Atom { predicate: self.predicate.clone(), args })
    }

    /// The initial positions that fill it, each with its place or gripper. There are none unless it has one argument.
    pub(crate) fn filled<'s>(&self, site: &'s Site<'_>) -> Vec<(&'s Name, &'s GroundAtom)> {
        let [argument] = self.arguments[..] else { return Vec::new() };
        let facts = site.facts_of(self.filled_by).iter();
        let filling = facts.filter(|fact| site.kinds.contains(&self.occupants, &fact.args[self.key]));
        let held = filling.map(|fact| (&fact.args[argument], *fact));
        held.filter(|(holder, _)| site.kinds.contains(&self.holders, holder)).collect()
    }

    /// The places or grippers that have no room at the start, although nothing fills them.
    pub fn unavailable<'s>(&self, site: &'s Site<'_>, all: &[Capacity<'_>]) -> Vec<&'s Name> {
        if !self.available || self.arguments.len() != 1 {
            return Vec::new();
        }
        let free = site.facts_of(self.predicate).iter().map(|fact| &fact.args[0]);
        let sharing = all.iter().filter(|other| other.predicate == self.predicate);
        let filled = sharing.flat_map(|other| other.filled(site)).map(|(holder, _)| holder);
        let known = BTreeSet::from_iter(free.chain(filled));
        site.kinds.objects(&self.holders).filter(|holder| !known.contains(holder)).collect()
    }
}
