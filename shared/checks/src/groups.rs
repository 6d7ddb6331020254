//! The invariants of a site, each as a *group* of facts of which one should hold: the positions of a robot or load,
//! or the occupants of a place or gripper. The rules `surplus`, `loss` and `overlap` seek steps that break them.

use lamma_pddl::ast::{Atom, Condition, Term, TypedName};
use lamma_pddl::{Name, all, any, not};

use crate::capacities::Capacity;
use crate::harm::OCCUPANT;
use crate::kinds::KindSet;
use crate::positions::{Placed, Positions, Role};
use crate::schema::{Change, Schema, variable};
use crate::site::Site;
use crate::unplaced::{equipment, handlings};

/// A group whose facts an action changes, in the terms of that action.
pub(crate) struct Group<'a> {
    pub schema: &'a Schema<'a>,
    pub owner: Owner<'a>,
    patterns: Vec<Pattern<'a>>,
}

/// Whose facts they are.
pub(crate) enum Owner<'a> {
    /// A robot or load on the map.
    Object { term: &'a Term, is_robot: bool },
    /// A load that lies at no place of the map, as with arms at a table.
    Workpiece(&'a Term),
    /// Equipment that is no object, such as the lift in `(lift-at ?floor)`.
    Equipment(&'a Name),
    /// A place or gripper. `fact` says whether it has room.
    Room { capacity: &'a Capacity<'a>, fact: Atom },
}

/// The facts of a predicate that have some arguments, given by their indices.
#[derive(PartialEq)]
struct Pattern<'a> {
    predicate: &'a Name,
    fixed: Vec<(usize, &'a Term)>,
}

/// What a step must require and use up to add a fact of the group: the old position, or the room.
#[derive(Clone, Copy)]
pub(crate) struct Source<'a> {
    pub atom: &'a Atom,
    /// The truth value with which it is available.
    pub holds: bool,
    pub is_tested: bool,
    pub is_required: bool,
    /// The effect that uses it up.
    pub taking: Option<&'a Change<'a>>,
}

/// Every group of every action.
pub(crate) fn groups<'a>(
    site: &'a Site<'a>,
    positions: &'a Positions<'a>,
    capacities: &'a [Capacity<'a>],
) -> Vec<Group<'a>> {
    let (equipment, handlings) = (equipment(site, positions), handlings(site, positions));
    let kept = Vec::from_iter(capacities.iter().filter(|it| it.is_invariant(site, positions, capacities)));
    let mut all: Vec<Group<'a>> = Vec::new();
    for schema in &site.schemas {
        let changed = || schema.changes.iter().map(|change| change.atom);
        let placed = changed().filter_map(|atom| positions.placed(schema, atom));
        let placed = placed.filter(|it| it.position.role != Role::Attached);
        let mut own = Vec::from_iter(placed.map(|placed| Group::of_object(positions, schema, placed)));
        for predicate in changed().map(|atom| &atom.predicate).filter(|it| equipment.contains(it)) {
            let patterns = vec![Pattern { predicate, fixed: Vec::new() }];
            own.push(Group { schema, owner: Owner::Equipment(predicate), patterns });
        }
        if let Some(handling) = handlings.iter().find(|it| std::ptr::eq(it.schema, schema)) {
            let patterns =
                [handling.from, handling.to].map(|atom| Pattern::about(atom, handling.load)).into();
            own.push(Group { schema, owner: Owner::Workpiece(handling.load), patterns });
        }
        for (&capacity, is_filled) in kept.iter().flat_map(|it| [(it, true), (it, false)]) {
            for (Placed { atom, .. }, fact) in capacity.changed(positions, schema, is_filled) {
                let fixed = capacity.arguments.iter().map(|&index| (index, &atom.args[index])).collect();
                let patterns = vec![Pattern { predicate: &atom.predicate, fixed }];
                own.push(Group { schema, owner: Owner::Room { capacity, fact }, patterns });
            }
        }
        let first = all.len();
        for group in own {
            if !all[first..]
                .iter()
                .any(|known| known.patterns == group.patterns && known.room() == group.room())
            {
                all.push(group);
            }
        }
    }
    all
}

impl<'a> Pattern<'a> {
    fn about(atom: &'a Atom, object: &Term) -> Self {
        let fixed = atom.args.iter().enumerate().filter(|(_, arg)| *arg == object).collect();
        Pattern { predicate: &atom.predicate, fixed }
    }
}

impl<'a> Group<'a> {
    fn of_object(positions: &'a Positions<'a>, schema: &'a Schema<'a>, placed: Placed<'a>) -> Self {
        let Placed { position, object, .. } = placed;
        let own = positions.all.iter().filter(|other| match (position.role, other.role) {
            (_, Role::Attached) => false,
            // A robot's place and its level of fuel both look like positions, and neither replaces the other.
            (Role::Robot, _) | (_, Role::Robot) => {
                other.predicate == position.predicate && other.key == position.key
            }
            _ => other.objects.overlaps(schema.kinds(object)),
        });
        let patterns =
            own.map(|it| Pattern { predicate: it.predicate, fixed: vec![(it.key, object)] }).collect();
        Group {
            schema,
            owner: Owner::Object { term: object, is_robot: position.role == Role::Robot },
            patterns,
        }
    }

    /// For a place or gripper: the fact about its room, and the truth value with which it has some.
    pub fn room(&self) -> Option<(&Atom, bool)> {
        match &self.owner {
            Owner::Room { capacity, fact } => Some((fact, capacity.available)),
            _ => None,
        }
    }

    /// For a place or gripper: who counts as its occupant. One predicate may also place others.
    pub(crate) fn occupants(&self) -> Option<&'a KindSet> {
        match self.owner {
            Owner::Room { capacity, .. } => Some(&capacity.occupants),
            _ => None,
        }
    }

    fn contains(&self, atom: &Atom) -> bool {
        let is_counted = match self.owner {
            Owner::Room { capacity, .. } => atom
                .args
                .get(capacity.key)
                .is_some_and(|occupant| self.schema.kinds(occupant).overlaps(&capacity.occupants)),
            _ => true,
        };
        let fits = |pattern: &Pattern<'_>| {
            *pattern.predicate == atom.predicate
                && pattern.fixed.iter().all(|&(index, term)| atom.args[index] == *term)
        };
        is_counted && self.patterns.iter().any(fits)
    }

    /// The action's adds, or deletes, of the group's facts.
    pub(crate) fn changes(&self, holds: bool) -> impl Iterator<Item = &'a Change<'a>> {
        self.schema.changes.iter().filter(move |change| change.holds == holds && self.contains(change.atom))
    }

    /// The action's adds of any fact about a robot or load. `(shipped ?t)` may be the last state of a load.
    pub fn results(&self) -> impl Iterator<Item = &'a Atom> {
        let is_about_object =
            |added: &&Atom| matches!(self.owner, Owner::Object { term, .. } if added.args.contains(term));
        self.schema.written(true).filter(is_about_object)
    }

    pub(crate) fn sources(&self) -> Vec<Source<'_>> {
        let schema = self.schema;
        let old = schema.written(false).chain(schema.required(true)).filter(|atom| self.contains(atom));
        let literals = match self.room() {
            Some(room) => vec![room],
            None => old.map(|atom| (atom, true)).collect(),
        };
        let sources = literals.into_iter().map(|(atom, holds)| Source {
            atom,
            holds,
            is_tested: schema.tested(holds).any(|it| it == atom),
            is_required: schema.required(holds).any(|it| it == atom),
            taking: schema.changes.iter().find(|it| it.atom == atom && it.holds != holds),
        });
        sources.collect()
    }

    /// That some fact of the group holds, other than the `excepted` ones.
    pub(crate) fn other_than(&self, site: &Site<'_>, excepted: &[&Atom]) -> Condition {
        any(self.patterns.iter().map(|pattern| {
            let declared = site.world.task.domain.predicates.iter().find(|it| it.name == *pattern.predicate);
            let (mut variables, mut args) = (Vec::new(), Vec::new());
            for (index, param) in declared.iter().flat_map(|it| &it.params).enumerate() {
                if let Some(&(_, term)) = pattern.fixed.iter().find(|(key, _)| *key == index) {
                    args.push(term.clone());
                } else {
                    let fresh = TypedName { name: Name::new(format!("other {index}")), ..param.clone() };
                    args.push(variable(&fresh));
                    variables.push(fresh);
                }
            }
            let differs = |atom: &&Atom| {
                let pairs = args.iter().zip(&atom.args).filter(|(a, b)| a != b);
                not(all(pairs.map(|(a, b)| Condition::Equal(a.clone(), b.clone()))))
            };
            let mut parts =
                vec![Condition::Atom(Atom { predicate: pattern.predicate.clone(), args: args.clone() })];
            parts.extend(excepted.iter().filter(|atom| atom.predicate == *pattern.predicate).map(differs));
            if let Owner::Room { capacity, .. } = self.owner {
                let occupant = vec![args[capacity.key].clone()];
                parts.push(Condition::Atom(Atom { predicate: Name::new(OCCUPANT), args: occupant }));
            }
            Condition::Exists(variables, Box::new(all(parts)))
        }))
    }

    /// What it means that two of its facts hold.
    pub(crate) fn consequence(&self) -> String {
        match &self.owner {
            Owner::Object { term, .. } | Owner::Workpiece(term) => format!("{term} can be in two places"),
            Owner::Equipment(predicate) => format!("`{predicate}` can be true for two places at once"),
            Owner::Room { .. } => "the limit can be exceeded".to_owned(),
        }
    }
}
