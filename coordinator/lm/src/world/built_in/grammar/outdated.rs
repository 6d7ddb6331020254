//! Descriptions, conditions, places and relative amounts are decided on the present state.
//! This finds those that earlier work changes.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Condition, Term};
use lamma_pddl::{Name, reads, terms};

use super::acts::Act;
use super::frames::Source;
use super::links::Linker;
use super::scope::Scope;
use super::world::World;
use crate::world::effects::{literals, mentions, undoes};

pub const OUTDATED: &str = "it is taken as things are now, but earlier work changes that";

/// Whether two conditions are about one fact or one number.
pub fn overlap(one: &Condition, other: &Condition) -> bool {
    let own = Vec::from_iter(one.leaves().into_iter().flat_map(reads));
    let agrees = |(a, b): (&Term, &Term)| a == b || [a, b].iter().any(|it| matches!(it, Term::Variable(_)));
    other.leaves().into_iter().flat_map(reads).any(|(name, args)| {
        own.iter().any(|(own, own_args)| *own == name && own_args.iter().zip(args).all(agrees))
    })
}

impl World<'_> {
    /// The goals of earlier clauses that do not hold yet.
    fn pending<'s>(&self, scope: &'s Scope) -> impl Iterator<Item = &'s Condition> {
        let goals = scope.earlier.iter().flat_map(|effects| &effects.goals);
        goals.map(|goal| &goal.condition).filter(|goal| !self.holds(goal))
    }

    /// Whether earlier work changes a fact or a number of a condition.
    pub(crate) fn is_changed(&self, condition: &Condition, scope: &Scope) -> bool {
        self.pending(scope).any(|goal| overlap(goal, condition))
    }

    /// Whether earlier work changes a number of one of the objects.
    pub(crate) fn changes_number(&self, objects: &[Name], scope: &Scope) -> bool {
        let numbers = self.pending(scope).filter(|goal| literals(goal).is_empty());
        numbers.flat_map(terms).any(|term| matches!(term, Term::Constant(it) if objects.contains(it)))
    }

    /// The pending goals that take an object from its place.
    pub(crate) fn moves_of<'s>(&self, object: &Name, scope: &'s Scope) -> Vec<&'s Condition> {
        self.pending(scope).filter(|goal| self.displaces(goal, object)).collect()
    }

    fn displaces(&self, goal: &Condition, object: &Name) -> bool {
        let domain = &self.vocabulary.domain;
        let ends_position = || {
            let positions = self.frames.iter().filter(|it| it.source == Source::Location);
            positions.map(|frame| frame.literals[0].0.clone()).any(|mut position| {
                position.args[0] = Term::Constant(object.clone());
                literals(goal).into_iter().any(|new| undoes(domain, new, (&position, true), 1))
            })
        };
        mentions(goal, object) && (self.moved(goal) == Some(object) || ends_position())
    }

    /// Whether earlier work brings one of the objects to one of the places.
    pub(crate) fn arrives(&self, objects: &[Name], places: &[Name], scope: &Scope) -> bool {
        self.pending(scope).any(|goal| {
            self.moved(goal).is_some_and(|it| objects.contains(it))
                && places.iter().any(|place| mentions(goal, place))
        })
    }

    /// Whether earlier work takes one of the objects from one of the places.
    fn departs(&self, objects: &[Name], places: &[Name], scope: &Scope) -> bool {
        let is_there = |object: &&Name| self.containers(object).iter().any(|it| places.contains(it));
        objects.iter().filter(is_there).any(|object| !self.moves_of(object, scope).is_empty())
    }

    /// Whether earlier work changes what an act says of one of its subjects.
    pub(crate) fn is_outdated(&self, act: &Act, subjects: &[Name], scope: &Scope) -> bool {
        if scope.earlier.is_empty() {
            return false;
        }
        if let Some(relation) = act.relation() {
            let others = &relation.group.objects;
            // "The totes from bay 2" are the same after they have left it.
            return self.arrives(subjects, others, scope)
                || self.arrives(others, subjects, scope)
                || relation.role != "from" && self.departs(subjects, others, scope)
                || self.departs(others, subjects, scope);
        }
        let whole = act.with_subject();
        let linker = Linker::new(self, &whole, true);
        let partner = act.arguments.first().and_then(|it| it.group.objects.first());
        let subjects = BTreeSet::from_iter(subjects);
        self.pending(scope).any(|goal| {
            let is_changed = |subject: &Name| {
                let objects = Vec::from_iter([subject].into_iter().chain(partner));
                linker.condition(&objects).is_ok_and(|(_, said)| overlap(goal, &said))
            };
            terms(goal)
                .any(|term| matches!(term, Term::Constant(it) if subjects.contains(it) && is_changed(it)))
        })
    }
}
