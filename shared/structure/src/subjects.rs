//! Which argument of a fact it is about, whatever their order: the crate, in a fact about a crate and its shelf.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::Domain;
use lamma_roles::{Role, Roles};

use crate::invariants::{Invariant, complete};

/// For each predicate, the position of its subject.
#[derive(Debug, Default)]
pub struct Subjects(BTreeMap<Name, usize>);

impl Subjects {
    /// Those of a domain.
    pub fn of(domain: &Domain) -> Self {
        let arity = |name: &Name| {
            domain.predicates.iter().find(|it| it.name == *name).map_or(0, |it| it.params.len())
        };
        let relations = |invariant: &Invariant| invariant.keys().filter(|name| arity(name) > 1).count();
        let mut positions = BTreeMap::new();
        let mut unkeyed = Vec::new();
        let mut handled_types = Vec::new();
        for predicate in domain.predicates.iter().filter(|predicate| predicate.params.len() > 1) {
            // The subject names a state variable. If a shelf holds one crate, both do, but only the crate has further
            // relations among its values, such as being carried.
            let variable = |position: usize| {
                let invariant = complete(&domain.actions, [(predicate.name.clone(), vec![position])].into())?;
                Some((relations(&invariant), Reverse(position)))
            };
            match (0..predicate.params.len()).filter_map(variable).max() {
                Some((relations, Reverse(position))) => {
                    positions.insert(predicate.name.clone(), position);
                    if relations > 1 {
                        handled_types.push(&predicate.params[position].types);
                    }
                }
                None => unkeyed.push(predicate),
            }
        }
        // Any other fact is about the thing that robots handle, if it names one.
        for predicate in unkeyed {
            let position = predicate.params.iter().position(|param| handled_types.contains(&&param.types));
            positions.insert(predicate.name.clone(), position.unwrap_or(0));
        }
        let roles = Roles::of(domain);
        let of_loads = roles.entries().filter(|entry| matches!(entry.role, Role::Carried(_)));
        positions.extend(of_loads.map(|entry| (entry.predicate.clone(), entry.subject)));
        Subjects(positions)
    }

    /// The subject among the arguments of a fact. Where the domain shows none, it is the first.
    pub fn among<'a, T>(&self, predicate: &Name, args: &'a [T]) -> Option<&'a T> {
        args.get(self.0.get(predicate).copied().unwrap_or(0))
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_domain};

    use super::*;

    #[test]
    fn the_crate_is_the_subject_wherever_it_stands() {
        let text = "(define (domain d) (:requirements :typing) (:types robot crate shelf pen)
          (:predicates (lies ?s - shelf ?c - crate) (holds ?r - robot ?c - crate) (free ?s - shelf) (marked ?p - pen ?c - crate))
          (:action mark :parameters (?r - robot ?p - pen ?c - crate) :effect (marked ?p ?c))
          (:action pick :parameters (?r - robot ?c - crate ?s - shelf)
            :effect (and (not (lies ?s ?c)) (holds ?r ?c) (free ?s)))
          (:action drop :parameters (?r - robot ?c - crate ?s - shelf)
            :effect (and (not (holds ?r ?c)) (lies ?s ?c) (not (free ?s)))))";
        let subjects = Subjects::of(&parse_domain(&Source::new("d", text)).unwrap().value);
        for predicate in ["lies", "holds", "marked"] {
            assert_eq!(
                subjects.among(&Name::new(predicate), &["other", "crate"]),
                Some(&"crate"),
                "{predicate}"
            );
        }
    }
}
