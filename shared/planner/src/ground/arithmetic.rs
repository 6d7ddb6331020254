//! What expressions, comparisons and costs come to under a binding.

use lamma_pddl::ast::AssignOp;

use super::literal::{Lit, Stretch};
use super::numbers::{GroundNumericEffect, Numbers};
use super::propositional::Ground;
use super::world::{Value, World, object};
use crate::lifted::{Expr, LiftedAtom, LiftedComparison, Role, Schema, compared};
use crate::numeric::{Comparison, Expression};

impl World<'_> {
    /// The expression under a binding; not a number where a function in it never has a value.
    fn expression(&self, of: &Expr, binding: &[u32], numbers: &mut Numbers) -> Expression {
        match of {
            Expr::Number(value) => Expression::Constant(*value),
            Expr::Value(of) => {
                let key = key(of, binding);
                if self.lifted.symbols.functions[of.predicate as usize].role == Role::Static {
                    return Expression::Constant(self.initial.get(&key).unwrap_or(f64::NAN));
                }
                Expression::Variable(numbers.number(self, key))
            }
            Expr::Operation(op, parts) => {
                let parts = parts.iter().map(|part| self.expression(part, binding, numbers)).collect();
                Expression::operation(*op, parts)
            }
        }
    }

    /// What a comparison comes to.
    pub(crate) fn compare(&self, of: &LiftedComparison, binding: &[u32], ground: &mut Ground) -> Value {
        let left = self.expression(&of.left, binding, &mut ground.numbers);
        let right = self.expression(&of.right, binding, &mut ground.numbers);
        if let (Some(left), Some(right)) = (left.constant(), right.constant()) {
            return Value::Constant(of.relation.holds(left, right));
        }
        let text = compared(of.relation, &ground.numbers.text(&left), &ground.numbers.text(&right));
        if let Some(&atom) = ground.numbers.atoms.get(&text) {
            return Value::Open(Lit::new(atom, true));
        }
        let atom = ground.new_derived();
        ground.approximate = true;
        ground.numbers.atoms.insert(text.clone(), atom);
        ground.numbers.comparisons.push((atom, Comparison { relation: of.relation, left, right }, text));
        Value::Open(Lit::new(atom, true))
    }

    /// A change of a number under a condition.
    pub fn change(
        &self,
        (op, target, value): (AssignOp, &LiftedAtom, &Expr),
        condition: Stretch,
        binding: &[u32],
        numbers: &mut Numbers,
    ) -> GroundNumericEffect {
        let value = self.expression(value, binding, numbers);
        GroundNumericEffect { condition, op, target: numbers.number(self, key(target, binding)), value }
    }

    /// An operator's cost; `None` where it has no value, so that the operator cannot be applied.
    pub(crate) fn cost(&self, schema: &Schema, binding: &[u32], numbers: &mut Numbers) -> Option<f64> {
        if !self.lifted.has_costs {
            return Some(1.0);
        }
        let values = schema.cost.iter().map(|part| self.expression(part, binding, numbers).constant());
        let sum: f64 = values.map(|value| value.unwrap_or(f64::NAN)).sum();
        // No search here looks for gains on the way: an action that pays is taken as free.
        (!sum.is_nan()).then_some(sum.max(0.0))
    }
}

fn key(of: &LiftedAtom, binding: &[u32]) -> Vec<u32> {
    std::iter::once(of.predicate).chain(of.args.iter().map(|&term| object(term, binding))).collect()
}
