//! *Docking*: the actions that only prepare a refill, or undo that preparation. A robot docks and undocks, and a station
//! switches its current on and off.
//!
//! This file finds them from the action schemas. `docks` plans with them.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Domain};
use lamma_roles::Role;

use crate::actions::atoms;
use crate::consumption::Consumables;
use crate::schema::Schema;

/// The names that make up docking.
#[derive(Clone, Debug, Default)]
pub struct Docking {
    /// The actions.
    pub actions: BTreeSet<Name>,
    /// The predicates that they change.
    pub predicates: BTreeSet<Name>,
}

struct Recogniser<'a> {
    table: &'a lamma_roles::Roles,
    moves: Vec<&'a Schema<'a>>,
    refills: Vec<&'a Schema<'a>>,
    others: Vec<&'a Schema<'a>>,
}

fn read<'a>(schema: &Schema<'a>) -> impl Iterator<Item = &'a Atom> + use<'a> {
    let action = schema.action;
    action.effect.conditions().into_iter().chain([&action.precondition]).flat_map(atoms)
}

impl Docking {
    pub(crate) fn of<'a>(
        domain: &Domain,
        table: &'a lamma_roles::Roles,
        schemas: &'a [Schema<'a>],
    ) -> Docking {
        if schemas.iter().all(|schema| schema.assigns.is_empty()) {
            return Docking::default();
        }
        let consumables = Consumables::of(domain);
        let (moves, rest): (Vec<_>, Vec<_>) = schemas
            .iter()
            .partition(|schema| schema.writes.iter().any(|(atom, _)| table.is_position(&atom.predicate)));
        let (refills, others) = rest.into_iter().partition(|schema| consumables.is_refill(schema.action));
        let recogniser = Recogniser { table, moves, refills, others };
        let mut groups = recogniser.groups();
        loop {
            let all = Docking {
                actions: groups.iter().flat_map(|group| &group.actions).cloned().collect(),
                predicates: groups.iter().flat_map(|group| &group.predicates).cloned().collect(),
            };
            let before = groups.len();
            groups.retain(|group| !recogniser.serves_work(group, &all));
            if groups.len() == before {
                return all;
            }
        }
    }

    /// Whether a fact is about docking.
    pub fn has(&self, predicate: &Name) -> bool {
        self.predicates.contains(predicate)
    }
}

impl Recogniser<'_> {
    /// The groups that refills depend on, directly or through another group.
    fn groups(&self) -> Vec<Docking> {
        let mut open = Vec::from_iter(self.refills.iter().flat_map(|it| read(it)).map(|it| &it.predicate));
        let (mut seen, mut groups) = (BTreeSet::new(), Vec::new());
        while let Some(predicate) = open.pop() {
            if seen.contains(predicate) {
                continue;
            }
            let group = self.group_of(predicate);
            seen.extend(group.predicates.iter().cloned());
            if self.may_be_docking(&group) {
                open.extend(self.members(&group).flat_map(read).map(|atom| &atom.predicate));
                groups.push(group);
            }
        }
        groups
    }

    fn members(&self, group: &Docking) -> impl Iterator<Item = &Schema<'_>> {
        self.others.iter().copied().filter(|schema| group.actions.contains(&schema.action.name))
    }

    /// A predicate with the actions that change it, all else that those change, and so on.
    fn group_of(&self, predicate: &Name) -> Docking {
        let mut group = Docking { actions: BTreeSet::new(), predicates: [predicate.clone()].into() };
        while let Some(next) = self.others.iter().find(|schema| {
            !group.actions.contains(&schema.action.name)
                && schema.writes.iter().any(|(atom, _)| group.has(&atom.predicate))
        }) {
            group.actions.insert(next.action.name.clone());
            group.predicates.extend(next.writes.iter().map(|(atom, _)| atom.predicate.clone()));
        }
        group
    }

    /// Docking can be undone, moves no load, and opens no way.
    fn may_be_docking(&self, group: &Docking) -> bool {
        let writes = || self.moves.iter().chain(&self.refills).chain(&self.others).flat_map(|it| &it.writes);
        let is_reversible = |predicate: &Name| {
            [true, false]
                .iter()
                .all(|value| writes().any(|it| it.0.predicate == *predicate && it.1 == *value))
        };
        let is_place = |predicate: &Name| {
            self.table.entries_of(predicate).any(|it| matches!(it.role, Role::Position | Role::Lying))
        };
        let is_only_own = |schema: &&Schema<'_>| {
            let mut used = read(schema).chain(schema.writes.iter().map(|write| write.0));
            used.all(|atom| !group.has(&atom.predicate) || schema.is_own(&atom.args))
        };
        !group.actions.is_empty()
            && self.members(group).all(|schema| schema.is_plain)
            && group.predicates.iter().all(|predicate| is_reversible(predicate) && !is_place(predicate))
            && self.moves.iter().all(is_only_own)
    }

    /// Whether work needs more of a group than moves do, as it does of a tool.
    fn serves_work(&self, group: &Docking, all: &Docking) -> bool {
        let moves_need = |predicate: &Name, value: bool| {
            self.moves
                .iter()
                .flat_map(|it| &it.requires)
                .any(|it| it.0.predicate == *predicate && it.1 == value)
        };
        let mut work = self.others.iter().filter(|schema| !all.actions.contains(&schema.action.name));
        work.any(|schema| {
            read(schema).filter(|atom| group.has(&atom.predicate)).any(|atom| {
                !schema.requires.iter().any(|&(own, value)| own == atom && moves_need(&atom.predicate, value))
            })
        })
    }
}
