//! Small constructors and queries for the lifted compilations.

use std::collections::BTreeSet;

use lamma_pddl::ast::{
    Action, ArithmeticOp, Atom, Condition, Decimal, Domain, Effect, NumericExpr, Signature, Term, TypedName,
};
use lamma_pddl::{Name, TimedLiteral, Timing};

pub(super) fn number(value: f64) -> NumericExpr {
    NumericExpr::Number(Decimal(value.to_string()))
}

pub(super) fn binary(op: ArithmeticOp, left: &NumericExpr, right: &NumericExpr) -> NumericExpr {
    NumericExpr::Operation(op, vec![left.clone(), right.clone()])
}

pub(super) fn not(condition: Condition) -> Condition {
    Condition::Not(Box::new(condition))
}

pub(super) fn constant(holds: bool) -> Condition {
    if holds { Condition::TRUE } else { Condition::Or(Vec::new()) }
}

/// A flat conjunction without repetitions.
pub(super) fn all(parts: Vec<Condition>) -> Condition {
    let mut flat = Vec::new();
    for part in parts.iter().flat_map(Condition::conjuncts) {
        if !flat.contains(part) {
            flat.push(part.clone());
        }
    }
    Condition::And(flat)
}

/// The atom of a literal and its polarity.
pub(super) fn as_literal(condition: &Condition) -> Option<(&Atom, bool)> {
    match condition {
        Condition::Atom(atom) => Some((atom, true)),
        Condition::Not(inner) => as_literal(inner).map(|(atom, holds)| (atom, !holds)),
        _ => None,
    }
}

/// Declares a predicate and applies it to its parameters.
pub(super) fn declare(domain: &mut Domain, name: String, params: &[TypedName]) -> Atom {
    let name = Name::new(name);
    domain.predicates.push(Signature { name: name.clone(), params: params.to_vec(), private_to: None });
    Atom { predicate: name, args: params.iter().map(|param| Term::Variable(param.name.clone())).collect() }
}

/// The action with more conditions and effects.
pub(super) fn extended(action: Action, mut conditions: Vec<Condition>, mut effects: Vec<Effect>) -> Action {
    conditions.insert(0, action.precondition);
    effects.insert(0, action.effect);
    Action { precondition: all(conditions), effect: Effect::And(effects), ..action }
}

/// An action that does what a timed literal does.
pub(super) fn literal_action(index: usize, literal: &TimedLiteral) -> Action {
    let args = literal.atom.args.iter().cloned().map(Term::Constant).collect();
    let atom = Atom { predicate: literal.atom.predicate.clone(), args };
    Action {
        name: Name::new(format!("literal {index}")),
        agent: None,
        params: Vec::new(),
        precondition: Condition::TRUE,
        effect: if literal.holds { Effect::Add(atom) } else { Effect::Delete(atom) },
        duration: Some(number(0.0)),
    }
}

/// The domain without its durative actions.
pub(super) fn instantaneous(domain: &Domain, timing: &Timing) -> Domain {
    let mut domain = domain.clone();
    domain.actions.retain(|flat| timing.durative.iter().all(|action| action.name != flat.name));
    domain
}

/// The predicates and functions that actions change.
pub(super) fn written(domain: &Domain) -> BTreeSet<Name> {
    let leaves = domain.actions.iter().flat_map(|action| action.effect.leaves());
    let names = leaves.filter_map(|leaf| match leaf {
        Effect::Add(atom) | Effect::Delete(atom) => Some(&atom.predicate),
        Effect::Assign(_, target, _) => Some(&target.function),
        _ => None,
    });
    names.cloned().collect()
}
