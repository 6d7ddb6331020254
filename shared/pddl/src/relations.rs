//! Static relations that select the instances of a quantifier, as `before` does in
//! `(forall (?y) (imply (before ?x ?y) (done ?y)))`. With their pairs at hand, a step costs as much as its own pairs, and not
//! as much as all objects.

use std::collections::BTreeMap;

use crate::Name;
use crate::ast::{Atom, Condition, Domain, Effect, Init, Term, TypedName};
use crate::relation_index::{Pairs, Relations};
use crate::timing::Timing;

/// The atom that selects the instances of a `forall`: its subject is bound outside, and its other arguments are the variables.
pub fn selector<'a>(params: &[TypedName], body: &'a Condition) -> Option<&'a Atom> {
    let Condition::Imply(guard, _) = body else { return None };
    let Condition::Atom(atom) = &**guard else { return None };
    let (subject, others) = atom.args.split_first()?;
    let is = |term: &Term, param: &TypedName| matches!(term, Term::Variable(name) if *name == param.name);
    let fits = others.len() == params.len() && others.iter().zip(params).all(|(term, param)| is(term, param));
    (fits && !params.iter().any(|param| is(subject, param))).then_some(atom)
}

fn selecting(condition: &Condition) -> Vec<&Name> {
    let mut predicates = Vec::new();
    for part in condition.conjuncts() {
        if let Condition::Forall(params, body) = part {
            predicates.extend(selector(params, body).map(|atom| &atom.predicate));
        }
    }
    predicates
}

/// Those that only `over all` conditions use. A start or an end may not coincide with a change of any fact that its
/// condition mentions, so all instances count there.
pub fn relations_of(domain: &Domain, timing: &Timing, objects: &[TypedName], init: &[Init]) -> Relations {
    let mut facts: BTreeMap<Name, Pairs> = BTreeMap::new();
    for predicate in timing.durative.iter().flat_map(|action| selecting(&action.over_all)) {
        facts.insert(predicate.clone(), BTreeMap::new());
    }
    if facts.is_empty() {
        return Relations::default();
    }
    for action in &timing.durative {
        for predicate in [&action.at_start, &action.at_end].into_iter().flat_map(selecting) {
            facts.remove(predicate);
        }
    }
    for effect in domain.actions.iter().flat_map(|action| action.effect.leaves()) {
        if let Effect::Add(atom) = effect {
            facts.remove(&atom.predicate);
        }
    }
    let timed = timing.literals.iter().map(|literal| &literal.atom.predicate);
    for predicate in timed.chain(domain.axioms.iter().map(|axiom| &axiom.head.name)) {
        facts.remove(predicate);
    }
    for item in init {
        if let Init::Fact(fact) = item
            && let Some(by_subject) = facts.get_mut(&fact.predicate)
            && let Some((subject, others)) = fact.args.split_first()
        {
            by_subject.entry(subject.clone()).or_default().insert(others.to_vec());
        }
    }
    let subjects = objects.iter().chain(&domain.constants).map(|it| it.name.clone()).collect();
    Relations::new(facts, subjects)
}
