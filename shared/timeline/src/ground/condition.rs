//! Ground conditions and expressions, with all that is static folded away.

use lamma_pddl::ast::{ArithmeticOp, Comparison};

use super::Grounder;
use super::lifted::{Binding, Expression, Formula, Parameter};
use crate::ids::Fluent;
use crate::value::Range;

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Condition {
    All(Vec<Condition>),
    Any(Vec<Condition>),
    /// A literal, or a linear comparison with one fluent.
    Within(Fluent, Range),
    /// Any other comparison: how the number compares to zero.
    Compare(Comparison, Number),
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Number {
    Constant(f64),
    Fluent(Fluent),
    Duration,
    Operation(ArithmeticOp, Vec<Number>),
}

impl Condition {
    pub const TRUE: Condition = Condition::All(Vec::new());
    pub const FALSE: Condition = Condition::Any(Vec::new());

    fn constant(holds: bool) -> Self {
        if holds { Condition::TRUE } else { Condition::FALSE }
    }

    pub(crate) fn is_true(&self) -> bool {
        matches!(self, Condition::All(parts) if parts.is_empty())
    }

    pub(crate) fn is_false(&self) -> bool {
        matches!(self, Condition::Any(parts) if parts.is_empty())
    }

    /// The conjunction, or else the disjunction. Parts after one that decides it are not asked for.
    fn join(is_all: bool, parts: impl Iterator<Item = Condition>) -> Self {
        let mut kept = Vec::new();
        for part in parts {
            match part {
                Condition::All(inner) if is_all => kept.extend(inner),
                Condition::Any(inner) if !is_all => kept.extend(inner),
                part if part.is_true() || part.is_false() => return part,
                part => kept.push(part),
            }
        }
        match <[Condition; 1]>::try_from(kept) {
            Ok([only]) => only,
            Err(kept) if is_all => Condition::All(kept),
            Err(kept) => Condition::Any(kept),
        }
    }

    pub(crate) fn conjuncts(&self) -> &[Condition] {
        match self {
            Condition::All(parts) => parts,
            other => std::slice::from_ref(other),
        }
    }

    /// Whether it holds for these values. Adds to `reasons` the ranges within which the answer stays the same.
    pub(crate) fn evaluate(&self, value: &dyn Fn(Fluent) -> f64, reasons: &mut Vec<(Fluent, Range)>) -> bool {
        match self {
            Condition::All(parts) | Condition::Any(parts) => {
                let decisive = matches!(self, Condition::Any(_));
                let first = reasons.len();
                for part in parts {
                    let own = reasons.len();
                    if part.evaluate(value, reasons) == decisive {
                        reasons.drain(first..own);
                        return decisive;
                    }
                }
                !decisive
            }
            Condition::Within(fluent, range) => {
                let value = value(*fluent);
                let holds = range.contains(value);
                reasons.push((*fluent, if holds { *range } else { Range::exactly(value) }));
                holds
            }
            Condition::Compare(by, number) => by.holds(number.evaluate(value, 0.0, reasons), 0.0),
        }
    }

    /// How far these values are inside what it allows; negative outside.
    pub fn margin(&self, value: &dyn Fn(Fluent) -> f64) -> f64 {
        match self {
            Condition::All(parts) => {
                parts.iter().map(|part| part.margin(value)).fold(f64::INFINITY, f64::min)
            }
            Condition::Any(parts) => parts.iter().map(|part| part.margin(value)).fold(f64::MIN, f64::max),
            Condition::Within(fluent, range) => (value(*fluent) - range.low).min(range.high - value(*fluent)),
            Condition::Compare(by, number) => {
                let difference = number.value(&mut |fluent| value(fluent), 0.0);
                match by {
                    Comparison::Greater | Comparison::GreaterEqual => difference,
                    Comparison::Less | Comparison::LessEqual => -difference,
                    Comparison::Equal => -difference.abs(),
                }
            }
        }
    }

    pub(crate) fn visit_fluents(&self, visit: &mut dyn FnMut(Fluent)) {
        match self {
            Condition::All(parts) | Condition::Any(parts) => {
                parts.iter().for_each(|part| part.visit_fluents(visit))
            }
            Condition::Within(fluent, _) => visit(*fluent),
            Condition::Compare(_, number) => number.visit_fluents(visit),
        }
    }
}

impl Number {
    pub fn value(&self, value: &mut impl FnMut(Fluent) -> f64, duration: f64) -> f64 {
        match self {
            Number::Constant(constant) => *constant,
            Number::Duration => duration,
            Number::Fluent(fluent) => value(*fluent),
            Number::Operation(op, operands) => {
                calculate(*op, operands.iter().map(|operand| operand.value(value, duration)))
            }
        }
    }

    /// Its value. Adds the fluents that it reads to `reasons`.
    pub(crate) fn evaluate(
        &self,
        value: &dyn Fn(Fluent) -> f64,
        duration: f64,
        reasons: &mut Vec<(Fluent, Range)>,
    ) -> f64 {
        let mut read = |fluent| {
            let value = value(fluent);
            reasons.push((fluent, Range::exactly(value)));
            value
        };
        self.value(&mut read, duration)
    }

    pub(crate) fn visit_fluents(&self, visit: &mut dyn FnMut(Fluent)) {
        match self {
            Number::Fluent(fluent) => visit(*fluent),
            Number::Operation(_, operands) => {
                operands.iter().for_each(|operand| operand.visit_fluents(visit))
            }
            Number::Constant(_) | Number::Duration => {}
        }
    }

    /// The values of one fluent for which it compares so to zero while the others keep theirs. `None` if it does not
    /// depend linearly on that fluent.
    pub(crate) fn solve(
        &self,
        by: Comparison,
        unknown: Fluent,
        others: &dyn Fn(Fluent) -> f64,
    ) -> Option<Range> {
        let at = |x: f64| {
            let value = |fluent| if fluent == unknown { x } else { others(fluent) };
            self.evaluate(&value, 0.0, &mut Vec::new())
        };
        let offset = at(0.0);
        let slope = at(1.0) - offset;
        let is_linear = [2.0, 17.0].into_iter().all(|x| Comparison::Equal.holds(at(x), offset + slope * x));
        if !is_linear || slope == 0.0 || !slope.is_finite() {
            return None;
        }
        Some(Range::compared(if slope > 0.0 { by } else { mirrored(by) }, -offset / slope))
    }
}

fn calculate(op: ArithmeticOp, mut operands: impl ExactSizeIterator<Item = f64>) -> f64 {
    let is_negation = op == ArithmeticOp::Subtract && operands.len() == 1;
    let first = if is_negation { 0.0 } else { operands.next().unwrap_or(f64::NAN) };
    operands.fold(first, |left, right| match op {
        ArithmeticOp::Add => left + right,
        ArithmeticOp::Subtract => left - right,
        ArithmeticOp::Multiply => left * right,
        ArithmeticOp::Divide => left / right,
    })
}

fn mirrored(by: Comparison) -> Comparison {
    match by {
        Comparison::Less => Comparison::Greater,
        Comparison::LessEqual => Comparison::GreaterEqual,
        Comparison::Equal => Comparison::Equal,
        Comparison::GreaterEqual => Comparison::LessEqual,
        Comparison::Greater => Comparison::Less,
    }
}

impl Grounder {
    pub fn condition(&mut self, formula: &Formula, binding: &mut Binding) -> Condition {
        self.effort += 1;
        match formula {
            Formula::And(parts) | Formula::Or(parts) => {
                let is_all = matches!(formula, Formula::And(_));
                Condition::join(is_all, parts.iter().map(|part| self.condition(part, binding)))
            }
            Formula::Forall(variable, body) => self.quantified(true, variable, body, binding),
            Formula::Exists(variable, body) => self.quantified(false, variable, body, binding),
            Formula::Equal(left, right, holds) => {
                Condition::constant((left.object(binding) == right.object(binding)) == *holds)
            }
            Formula::Literal(atom, holds) => {
                let args = atom.arguments(binding);
                if self.symbols[atom.symbol].is_static() {
                    return Condition::constant(self.initial.value(atom.symbol, &args).is_some() == *holds);
                }
                Condition::Within(self.fluent(atom.symbol, args), Range::exactly(f64::from(*holds)))
            }
            Formula::Compare(by, expression) => comparison(*by, self.number(expression, binding)),
        }
    }

    fn quantified(
        &mut self,
        is_all: bool,
        variable: &Parameter,
        body: &Formula,
        binding: &mut Binding,
    ) -> Condition {
        let instances = variable.objects.iter().map(|&object| {
            binding[variable.slot] = object;
            self.condition(body, binding)
        });
        Condition::join(is_all, instances)
    }

    pub fn number(&mut self, expression: &Expression, binding: &Binding) -> Number {
        match expression {
            Expression::Number(number) => Number::Constant(*number),
            Expression::Duration => Number::Duration,
            Expression::Function(atom) => {
                let args = atom.arguments(binding);
                if self.symbols[atom.symbol].is_static() || self.is_undefined(atom.symbol, &args) {
                    return Number::Constant(self.initial.value(atom.symbol, &args).unwrap_or(f64::NAN));
                }
                Number::Fluent(self.fluent(atom.symbol, args))
            }
            Expression::Operation(op, operands) => {
                let operands = Vec::from_iter(operands.iter().map(|operand| self.number(operand, binding)));
                let is_constant = operands.iter().all(|operand| matches!(operand, Number::Constant(_)));
                let number = Number::Operation(*op, operands);
                if is_constant {
                    Number::Constant(number.evaluate(&|_| f64::NAN, 0.0, &mut Vec::new()))
                } else {
                    number
                }
            }
        }
    }
}

fn comparison(by: Comparison, number: Number) -> Condition {
    let mut fluents = Vec::new();
    number.visit_fluents(&mut |fluent| fluents.push(fluent));
    fluents.dedup();
    match (&number, &fluents[..]) {
        (Number::Constant(value), _) => Condition::constant(by.holds(*value, 0.0)),
        (_, &[only]) => match number.solve(by, only, &|_| f64::NAN) {
            Some(range) => Condition::Within(only, range),
            None => Condition::Compare(by, number),
        },
        _ => Condition::Compare(by, number),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::Id;

    #[test]
    fn a_linear_comparison_with_one_fluent_is_a_range() {
        let load = Fluent::new(0);
        let twice =
            Number::Operation(ArithmeticOp::Multiply, vec![Number::Constant(2.0), Number::Fluent(load)]);
        let spare = Number::Operation(ArithmeticOp::Subtract, vec![Number::Constant(10.0), twice]);
        let range = Range::compared(Comparison::LessEqual, 5.0);
        assert_eq!(comparison(Comparison::GreaterEqual, spare), Condition::Within(load, range));
        let square = Number::Operation(ArithmeticOp::Multiply, vec![Number::Fluent(load); 2]);
        assert!(matches!(comparison(Comparison::Less, square), Condition::Compare(..)));
    }

    #[test]
    fn the_reasons_of_a_disjunction_are_those_of_the_part_that_holds() {
        let parts = [0, 1, 2].map(|index| Condition::Within(Fluent::new(index), Range::TRUE));
        let mut reasons = Vec::new();
        assert!(
            Condition::Any(parts.to_vec()).evaluate(&|fluent| f64::from(fluent.index() == 1), &mut reasons)
        );
        assert_eq!(reasons, [(Fluent::new(1), Range::TRUE)]);
    }
}
