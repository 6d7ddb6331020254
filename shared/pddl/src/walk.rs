//! Traversals of types, conditions, effects and expressions.

use std::collections::BTreeSet;

use crate::ast::{ArithmeticOp, AssignOp, Condition, Effect, FunctionTerm, NumericExpr, TypedName};
use crate::name::Name;

/// The types that every object has: `object`, and whatever a domain declares above it.
pub(crate) fn universal_types(types: &[TypedName]) -> BTreeSet<Name> {
    let mut found = BTreeSet::new();
    let mut open = vec![Name::new("object")];
    while let Some(name) = open.pop() {
        if found.insert(name.clone()) {
            let declared = types.iter().filter(|declared| declared.name == name);
            open.extend(declared.flat_map(|declared| declared.types.iter().cloned()));
        }
    }
    found
}

impl Condition {
    /// The parts of nested conjunctions.
    pub fn conjuncts(&self) -> Vec<&Condition> {
        match self {
            Condition::And(parts) => parts.iter().flat_map(Condition::conjuncts).collect(),
            other => vec![other],
        }
    }

    /// Whether its meaning depends on which objects exist.
    pub fn has_quantifier(&self) -> bool {
        match self {
            Condition::Exists(..) | Condition::Forall(..) => true,
            Condition::And(parts) | Condition::Or(parts) => parts.iter().any(Condition::has_quantifier),
            Condition::Not(inner) => inner.has_quantifier(),
            Condition::Imply(left, right) => left.has_quantifier() || right.has_quantifier(),
            _ => false,
        }
    }

    /// All atoms, equalities and comparisons.
    pub fn leaves(&self) -> Vec<&Condition> {
        match self {
            Condition::And(parts) | Condition::Or(parts) => {
                parts.iter().flat_map(Condition::leaves).collect()
            }
            Condition::Not(inner) | Condition::Exists(_, inner) | Condition::Forall(_, inner) => {
                inner.leaves()
            }
            Condition::Imply(left, right) => [left.leaves(), right.leaves()].concat(),
            leaf => vec![leaf],
        }
    }

    /// Replaces every leaf. `map` is also told whether the leaf has the polarity `positive` gives the whole.
    pub fn map_leaves(&self, positive: bool, map: &dyn Fn(&Condition, bool) -> Condition) -> Condition {
        let all = |parts: &[Condition]| parts.iter().map(|part| part.map_leaves(positive, map)).collect();
        let one = |inner: &Condition, positive| Box::new(inner.map_leaves(positive, map));
        match self {
            Condition::And(parts) => Condition::And(all(parts)),
            Condition::Or(parts) => Condition::Or(all(parts)),
            Condition::Not(inner) => Condition::Not(one(inner, !positive)),
            Condition::Imply(left, right) => Condition::Imply(one(left, !positive), one(right, positive)),
            Condition::Exists(names, inner) => Condition::Exists(names.clone(), one(inner, positive)),
            Condition::Forall(names, inner) => Condition::Forall(names.clone(), one(inner, positive)),
            leaf => map(leaf, positive),
        }
    }
}

impl Effect {
    /// The parts of nested conjunctions.
    pub fn conjuncts(&self) -> Vec<&Effect> {
        match self {
            Effect::And(parts) => parts.iter().flat_map(Effect::conjuncts).collect(),
            other => vec![other],
        }
    }

    /// All adds, deletes and assignments, conditional or not.
    pub fn leaves(&self) -> Vec<&Effect> {
        match self {
            Effect::And(parts) => parts.iter().flat_map(Effect::leaves).collect(),
            Effect::Forall(_, inner) | Effect::When(_, inner) => inner.leaves(),
            leaf => vec![leaf],
        }
    }

    /// The conditions of all conditional effects.
    pub fn conditions(&self) -> Vec<&Condition> {
        match self {
            Effect::And(parts) => parts.iter().flat_map(Effect::conditions).collect(),
            Effect::Forall(_, inner) => inner.conditions(),
            Effect::When(condition, inner) => [vec![condition], inner.conditions()].concat(),
            _ => Vec::new(),
        }
    }

    /// Replaces every condition and every leaf.
    pub fn map(&self, when: &dyn Fn(&Condition) -> Condition, leaf: &dyn Fn(&Effect) -> Effect) -> Effect {
        match self {
            Effect::And(parts) => Effect::And(parts.iter().map(|part| part.map(when, leaf)).collect()),
            Effect::Forall(names, inner) => Effect::Forall(names.clone(), Box::new(inner.map(when, leaf))),
            Effect::When(condition, inner) => Effect::When(when(condition), Box::new(inner.map(when, leaf))),
            other => leaf(other),
        }
    }
}

impl NumericExpr {
    /// All function terms.
    pub fn functions(&self) -> Vec<&FunctionTerm> {
        match self {
            NumericExpr::Number(_) => Vec::new(),
            NumericExpr::Function(term) => vec![term],
            NumericExpr::Operation(_, parts) => parts.iter().flat_map(NumericExpr::functions).collect(),
        }
    }

    /// Its value after these unconditional effects, in terms of the values before them. Terms are matched by their text.
    pub fn regress(&self, effects: &[&Effect]) -> NumericExpr {
        self.substitute(&|term| {
            let mut result = NumericExpr::Function(term.clone());
            for effect in effects.iter().flat_map(|effect| effect.conjuncts()) {
                let Effect::Assign(assign, target, value) = effect else { continue };
                if target != term {
                    continue;
                }
                let with = |op, before| NumericExpr::Operation(op, vec![before, value.clone()]);
                result = match assign {
                    AssignOp::Assign => value.clone(),
                    AssignOp::Increase => with(ArithmeticOp::Add, result),
                    AssignOp::Decrease => with(ArithmeticOp::Subtract, result),
                    AssignOp::ScaleUp => with(ArithmeticOp::Multiply, result),
                    AssignOp::ScaleDown => with(ArithmeticOp::Divide, result),
                };
            }
            Some(result)
        })
    }

    /// Replaces the function terms for which `value` has an expression.
    pub fn substitute(&self, value: &dyn Fn(&FunctionTerm) -> Option<NumericExpr>) -> NumericExpr {
        match self {
            NumericExpr::Number(_) => self.clone(),
            NumericExpr::Function(term) => value(term).unwrap_or_else(|| self.clone()),
            NumericExpr::Operation(op, parts) => {
                NumericExpr::Operation(*op, parts.iter().map(|part| part.substitute(value)).collect())
            }
        }
    }
}
