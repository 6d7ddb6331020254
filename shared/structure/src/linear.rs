//! Linear expressions over changing numbers.

use std::collections::BTreeMap;

use lamma_pddl::ast::{ArithmeticOp, AssignOp, Comparison, GroundAtom};
use lamma_planner::interpreter::{GroundExpr, Outcome};
use lamma_planner::{GroundAction, GroundCondition};

/// What a strict comparison asks for beyond equality.
const STRICT: f64 = 1e-4;

/// A constant plus multiples of functions.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Linear {
    /// The constant.
    pub constant: f64,
    /// The factor of each function.
    pub factors: BTreeMap<GroundAtom, f64>,
}

impl Linear {
    /// The expression, if it is linear.
    pub fn of(expression: &GroundExpr) -> Option<Linear> {
        let (op, operands) = match expression {
            GroundExpr::Number(constant) => return Some(Linear { constant: *constant, ..Linear::default() }),
            GroundExpr::Value(function) => {
                return Some(Linear { constant: 0.0, factors: [(function.clone(), 1.0)].into() });
            }
            GroundExpr::Operation(op, operands) => (op, operands),
        };
        let first = Linear::of(operands.first()?)?;
        if operands.len() == 1 && *op == ArithmeticOp::Subtract {
            return Some(first.times(-1.0));
        }
        operands[1..].iter().try_fold(first, |left, right| {
            let right = Linear::of(right)?;
            match op {
                ArithmeticOp::Add => Some(left.plus(right)),
                ArithmeticOp::Subtract => Some(left.plus(right.times(-1.0))),
                ArithmeticOp::Multiply if left.factors.is_empty() => Some(right.times(left.constant)),
                ArithmeticOp::Multiply => right.factors.is_empty().then(|| left.times(right.constant)),
                ArithmeticOp::Divide => (right.factors.is_empty() && right.constant != 0.0)
                    .then(|| left.times(1.0 / right.constant)),
            }
        })
    }

    /// The multiple.
    #[must_use]
    pub fn times(mut self, factor: f64) -> Linear {
        self.constant *= factor;
        for own in self.factors.values_mut() {
            *own *= factor;
        }
        self
    }

    /// The sum.
    #[must_use]
    pub(crate) fn plus(mut self, other: Linear) -> Linear {
        self.constant += other.constant;
        for (function, factor) in other.factors {
            *self.factors.entry(function).or_default() += factor;
        }
        self
    }

    /// The factor of a function; 0 if it does not occur.
    pub fn factor(&self, function: &GroundAtom) -> f64 {
        self.factors.get(function).copied().unwrap_or(0.0)
    }

    /// Its value, if every function has one.
    pub fn value(&self, values: &BTreeMap<GroundAtom, f64>) -> Option<f64> {
        self.factors
            .iter()
            .try_fold(self.constant, |sum, (function, factor)| Some(sum + factor * values.get(function)?))
    }
}

/// The linear expressions that a condition requires to be at least 0.
pub fn margins(condition: &GroundCondition) -> Vec<Linear> {
    match condition {
        GroundCondition::And(parts) => parts.iter().flat_map(margins).collect(),
        GroundCondition::Or(parts) if parts.len() == 1 => margins(&parts[0]),
        GroundCondition::Compare(comparison, left, right) => {
            let (Some(left), Some(right)) = (Linear::of(left), Linear::of(right)) else { return Vec::new() };
            let excess = left.plus(right.times(-1.0));
            let strictly = |margin: Linear| Linear { constant: margin.constant - STRICT, ..margin };
            match comparison {
                Comparison::GreaterEqual => vec![excess],
                Comparison::Greater => vec![strictly(excess)],
                Comparison::LessEqual => vec![excess.times(-1.0)],
                Comparison::Less => vec![strictly(excess.times(-1.0))],
                Comparison::Equal => vec![excess.clone(), excess.times(-1.0)],
            }
        }
        GroundCondition::Or(_) | GroundCondition::Literal(_) => Vec::new(),
    }
}

/// The functions in a condition's [`margins`], in their order and with repetitions.
pub fn compared(condition: &GroundCondition) -> impl Iterator<Item = GroundAtom> + use<> {
    margins(condition).into_iter().flat_map(|margin| margin.factors.into_keys())
}

/// What an action adds to a function, in terms of the values before it. Conditional effects count.
pub fn shift(action: &GroundAction, function: &GroundAtom) -> Option<Linear> {
    action.effects.iter().try_fold(Linear::default(), |sum, effect| match &effect.outcome {
        Outcome::Assign(op, target, value) if target == function => {
            let value = Linear::of(value)?;
            let old = Linear { constant: 0.0, factors: [(function.clone(), -1.0)].into() };
            match op {
                AssignOp::Increase => Some(sum.plus(value)),
                AssignOp::Decrease => Some(sum.plus(value.times(-1.0))),
                AssignOp::Assign => Some(value.plus(old)),
                AssignOp::ScaleUp | AssignOp::ScaleDown => None,
            }
        }
        Outcome::Assign(..) | Outcome::Literal(_) => Some(sum),
    })
}

/// How many such steps can hold their share of a counter at once, by the action's first change of it.
pub fn units(
    action: &GroundAction,
    counter: &GroundAtom,
    values: &BTreeMap<GroundAtom, f64>,
) -> Option<usize> {
    let change = action.effects.iter().find_map(|effect| match &effect.outcome {
        Outcome::Assign(AssignOp::Increase, target, value) if target == counter => value.value(values).ok(),
        Outcome::Assign(AssignOp::Decrease, target, value) if target == counter => {
            Some(-value.value(values).ok()?)
        }
        _ => None,
    })?;
    repetitions(action, counter, change, values).map(|count| count.max(1) as usize)
}

/// How often the action's precondition lets it change a counter by this amount; `None` if it sets no limit.
pub(crate) fn repetitions(
    action: &GroundAction,
    counter: &GroundAtom,
    change: f64,
    values: &BTreeMap<GroundAtom, f64>,
) -> Option<u32> {
    let bounds =
        margins(&action.precondition).into_iter().filter(|margin| margin.factor(counter) * change < 0.0);
    let counts = bounds.filter_map(|margin| {
        let more = margin.value(values)? / (margin.factor(counter) * change).abs();
        Some((more + 1e-9).floor() + 1.0)
    });
    counts.min_by(f64::total_cmp).map(|count| count.clamp(0.0, 1e6) as u32)
}
