//! Evaluates lifted conditions in one state, and finds instances without grounding them all.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Condition, GroundAtom, Term, TypedName};
use lamma_pddl::{Name, reads, terms};

use super::Snapshot;
use super::clause::Partial;
use crate::interpreter::Interpreter;
use crate::interpreter::ground::Grounder;
use crate::interpreter::state::View;

pub(super) struct Evaluator<'a> {
    interpreter: &'a Interpreter,
    view: View<'a>,
    /// Objects for variables, the innermost last.
    values: Vec<(Name, Name)>,
    /// Objects that may still be tried for variables. Without any, results mean nothing.
    pub budget: u64,
}

impl<'a> Evaluator<'a> {
    /// Derived facts are worked out only if they are wanted.
    pub fn new(now: Snapshot<'a>, with_derived: bool) -> Self {
        let Snapshot { interpreter, state, .. } = now;
        let view =
            if with_derived { interpreter.view(state) } else { View { state, derived: BTreeSet::new() } };
        Evaluator { interpreter, view, values: Vec::new(), budget: u64::MAX }
    }

    /// Whether a condition in negation normal form holds with these objects for the variables.
    pub fn holds(&mut self, condition: &Condition, variables: &[TypedName], objects: &[Name]) -> bool {
        self.values =
            variables.iter().map(|variable| variable.name.clone()).zip(objects.iter().cloned()).collect();
        self.truth(condition, false) == Some(true)
    }

    /// The ways to complete `partial`. With an `invariant`, only those for which it is false.
    pub fn instances(
        &mut self,
        variables: &[TypedName],
        partial: &Partial,
        invariant: Option<&Condition>,
    ) -> Vec<Vec<Name>> {
        let fits = |(variable, object): (&TypedName, &Option<Name>)| {
            let types = object.as_ref().map(|object| self.interpreter.objects.get(object));
            let is_of = |own: &Vec<Name>| {
                variable.types.is_empty() || variable.types.iter().any(|it| own.contains(it))
            };
            types.is_none_or(|types| types.is_some_and(is_of))
        };
        let mut found = Vec::new();
        if variables.iter().zip(partial).all(fits) {
            let order = order(variables, partial, invariant);
            self.complete(variables, &order, &mut partial.clone(), invariant, &mut found);
        }
        found
    }

    fn complete(
        &mut self,
        variables: &[TypedName],
        order: &[usize],
        partial: &mut Partial,
        invariant: Option<&Condition>,
        found: &mut Vec<Vec<Name>>,
    ) {
        if let Some(invariant) = invariant {
            self.values.clear();
            for (variable, object) in variables.iter().zip(partial.iter()) {
                self.values.retain(|(hidden, _)| *hidden != variable.name);
                self.values.extend(object.clone().map(|object| (variable.name.clone(), object)));
            }
            if self.truth(invariant, !order.is_empty()) == Some(true) {
                return;
            }
        }
        let Some((&next, rest)) = order.split_first() else {
            return found.push(partial.iter().flatten().cloned().collect());
        };
        for object in self.interpreter.of_types(&variables[next].types).iter() {
            if !self.spend() {
                break;
            }
            partial[next] = Some(object.clone());
            self.complete(variables, rest, partial, invariant, found);
        }
        partial[next] = None;
    }

    fn spend(&mut self) -> bool {
        self.budget = self.budget.saturating_sub(1);
        self.budget > 0
    }

    /// `None` if it depends on a variable without an object. Quantifiers are left alone while the instance `is_partial`.
    fn truth(&mut self, condition: &Condition, is_partial: bool) -> Option<bool> {
        match condition {
            Condition::And(parts) | Condition::Or(parts) => {
                let neutral = matches!(condition, Condition::And(_));
                let mut truth = Some(neutral);
                for part in parts {
                    match self.truth(part, is_partial) {
                        Some(value) if value != neutral => return Some(value),
                        Some(_) => {}
                        None => truth = None,
                    }
                }
                truth
            }
            Condition::Exists(..) | Condition::Forall(..) if is_partial => None,
            Condition::Exists(own, inner) => Some(self.has_instance(own, inner, true)),
            Condition::Forall(own, inner) => Some(!self.has_instance(own, inner, false)),
            Condition::Not(leaf) => self.literal(leaf, false),
            leaf => self.literal(leaf, true),
        }
    }

    fn has_instance(&mut self, variables: &[TypedName], body: &Condition, wanted: bool) -> bool {
        let truth = self.truth(body, true).filter(|_| !self.shadows(variables));
        let Some((first, rest)) = variables.split_first() else {
            return truth.or_else(|| self.truth(body, false)) == Some(wanted);
        };
        truth != Some(!wanted)
            && self.interpreter.of_types(&first.types).iter().any(|object| {
                self.values.push((first.name.clone(), object.clone()));
                let is_found = self.spend() && self.has_instance(rest, body, wanted);
                self.values.pop();
                is_found
            })
    }

    fn shadows(&self, variables: &[TypedName]) -> bool {
        variables.iter().any(|variable| self.values.iter().any(|(name, _)| *name == variable.name))
    }

    fn literal(&self, leaf: &Condition, positive: bool) -> Option<bool> {
        match leaf {
            Condition::Atom(atom) => {
                let args = atom.args.iter().map(|arg| self.object(arg).cloned()).collect::<Option<_>>()?;
                Some(self.view.contains(&GroundAtom { predicate: atom.predicate.clone(), args }) == positive)
            }
            Condition::Equal(left, right) => Some((self.object(left)? == self.object(right)?) == positive),
            comparison => {
                terms(comparison).try_for_each(|term| self.object(term).map(drop))?;
                let ground =
                    Grounder::new(self.interpreter, self.values.clone()).condition(comparison, positive)?;
                Some(ground.holds_in(&self.view))
            }
        }
    }

    fn object<'t>(&'t self, term: &'t Term) -> Option<&'t Name> {
        match term {
            Term::Constant(object) => Some(object),
            Term::Variable(name) => {
                self.values.iter().rfind(|(variable, _)| variable == name).map(|it| &it.1)
            }
        }
    }
}

/// The positions of the open variables. Those of the fact with the fewest come first, so that it rules out most early.
fn order(variables: &[TypedName], partial: &Partial, invariant: Option<&Condition>) -> Vec<usize> {
    let mut open = Vec::from_iter((0..variables.len()).filter(|&at| partial[at].is_none()));
    let read = invariant.filter(|_| open.len() > 1).into_iter().flat_map(Condition::leaves).flat_map(reads);
    let facts = Vec::from_iter(read.map(|(_, args)| args));
    let mut order = Vec::new();
    while !open.is_empty() {
        let lacking = |args: &&[Term]| {
            let is_in = |at: &usize| args.contains(&Term::Variable(variables[*at].name.clone()));
            Vec::from_iter(open.iter().copied().filter(is_in))
        };
        let next = facts.iter().map(lacking).filter(|it| !it.is_empty()).min_by_key(Vec::len);
        let next = next.unwrap_or_else(|| open.clone());
        open.retain(|at| !next.contains(at));
        order.extend(next);
    }
    order
}
