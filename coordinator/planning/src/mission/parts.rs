//! A goal cut into parts that different robots can reach independently.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Decimal, FunctionTerm, NumericExpr, Term};
use lamma_planner::Literal;
use lamma_planner::interpreter::{GroundCondition, GroundExpr};
use lamma_structure::Subjects;

/// The conjuncts of a goal, those about the same thing together: what happens to one thing is one robot's
/// affair. The domain shows what a literal is about; a disjunction that leaves a choice stays whole.
pub(crate) fn parts_by(goal: &GroundCondition, subjects: &Subjects) -> Vec<GroundCondition> {
    let mut conjuncts = Vec::new();
    flatten(goal, &mut conjuncts);
    let mut parts: Vec<(BTreeSet<Name>, Vec<GroundCondition>)> = Vec::new();
    for conjunct in conjuncts {
        let subject =
            |literal: &Literal| subjects.among(&literal.atom.predicate, &literal.atom.args).cloned();
        let about = BTreeSet::from_iter(conjunct.literals().into_iter().filter_map(subject));
        let (mut same, rest): (Vec<_>, Vec<_>) =
            parts.into_iter().partition(|(names, _)| !names.is_disjoint(&about));
        parts = rest;
        let mut merged = (about, Vec::new());
        for (names, conditions) in same.drain(..) {
            merged.0.extend(names);
            merged.1.extend(conditions);
        }
        merged.1.push(conjunct);
        parts.push(merged);
    }
    parts.into_iter().map(|(_, conditions)| and(conditions)).collect()
}

fn and(mut conditions: Vec<GroundCondition>) -> GroundCondition {
    if conditions.len() == 1 { conditions.remove(0) } else { GroundCondition::And(conditions) }
}

fn flatten(goal: &GroundCondition, out: &mut Vec<GroundCondition>) {
    match goal {
        GroundCondition::And(parts) => parts.iter().for_each(|p| flatten(p, out)),
        // A choice of one is none: "some fridge" where there is one fridge.
        GroundCondition::Or(parts) if parts.len() == 1 => flatten(&parts[0], out),
        other => out.push(other.clone()),
    }
}

/// The condition as the syntax tree has it.
pub(crate) fn condition_from(ground: &GroundCondition) -> Condition {
    match ground {
        GroundCondition::And(parts) => Condition::And(parts.iter().map(condition_from).collect()),
        GroundCondition::Or(parts) => Condition::Or(parts.iter().map(condition_from).collect()),
        GroundCondition::Literal(literal) => condition_of(literal),
        GroundCondition::Compare(by, left, right) => {
            Condition::Compare(*by, number_from(left), number_from(right))
        }
    }
}

/// The literal as a condition.
pub fn condition_of(literal: &Literal) -> Condition {
    let args = literal.atom.args.iter().map(|a: &Name| Term::Constant(a.clone())).collect();
    let atom = Condition::Atom(Atom { predicate: literal.atom.predicate.clone(), args });
    if literal.holds { atom } else { Condition::Not(Box::new(atom)) }
}

fn number_from(ground: &GroundExpr) -> NumericExpr {
    match ground {
        GroundExpr::Number(number) => NumericExpr::Number(Decimal(number.to_string())),
        GroundExpr::Value(function) => NumericExpr::Function(FunctionTerm {
            function: function.predicate.clone(),
            args: function.args.iter().cloned().map(Term::Constant).collect(),
        }),
        GroundExpr::Operation(op, operands) => {
            NumericExpr::Operation(*op, operands.iter().map(number_from).collect())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lamma_pddl::ast::GroundAtom;

    fn fact(predicate: &str, args: &[&str]) -> GroundCondition {
        let atom = GroundAtom::new(predicate, args.iter().copied());
        GroundCondition::Literal(Literal { atom, holds: true })
    }

    #[test]
    fn things_are_parted_and_what_is_about_one_thing_stays_together() {
        let goal = GroundCondition::Or(vec![GroundCondition::And(vec![
            fact("in", &["tomato", "fridge"]),
            fact("in", &["lettuce", "fridge"]),
            fact("sliced", &["tomato"]),
        ])]);
        let parts = parts_by(&goal, &Subjects::default());
        assert_eq!(parts.len(), 2);
        assert_eq!(parts[1].literals().len(), 2, "{parts:?}");
    }

    #[test]
    fn a_choice_stays_whole() {
        let choice = GroundCondition::Or(vec![fact("in", &["cup", "shelf"]), fact("in", &["mug", "shelf"])]);
        let goal = GroundCondition::And(vec![choice.clone(), fact("dark", &["room"])]);
        assert_eq!(parts_by(&goal, &Subjects::default()), [choice, fact("dark", &["room"])]);
    }
}
