//! The least and the greatest value that a number can ever have, by interval arithmetic.
//!
//! The explanation of a failed search uses these bounds to show that a numeric condition never holds. An *achiever* is
//! one effect of an action, and a *scope* says which objects the variables may stand for.

use lamma_pddl::ast::{ArithmeticOp, AssignOp, Comparison, FunctionTerm, NumericExpr};

use super::achievers::Achiever;
use super::initial::Initial;
use super::pattern::Scope;

/// How many effects deep a number is followed. An effect may read the number that it changes.
const DEPTH: usize = 3;

#[derive(Clone, Copy)]
struct Interval {
    low: f64,
    high: f64,
}

impl Interval {
    const ALL: Interval = Interval { low: f64::NEG_INFINITY, high: f64::INFINITY };

    fn point(value: f64) -> Interval {
        Interval { low: value, high: value }
    }

    fn hull(self, other: Interval) -> Interval {
        Interval { low: self.low.min(other.low), high: self.high.max(other.high) }
    }

    fn negated(self) -> Interval {
        Interval { low: -self.high, high: -self.low }
    }

    fn combined(self, op: ArithmeticOp, other: Interval) -> Interval {
        let is_small = |it: Interval| it.low >= 0.0 && it.high.is_finite();
        match op {
            ArithmeticOp::Add => Interval { low: self.low + other.low, high: self.high + other.high },
            ArithmeticOp::Subtract => self.combined(ArithmeticOp::Add, other.negated()),
            ArithmeticOp::Multiply if is_small(self) && is_small(other) => {
                Interval { low: self.low * other.low, high: self.high * other.high }
            }
            ArithmeticOp::Multiply | ArithmeticOp::Divide => Interval::ALL,
        }
    }

    /// The interval after any number of additions of a value from `step`.
    fn stepping(self, step: Interval) -> Interval {
        Interval {
            low: if step.low < 0.0 { f64::NEG_INFINITY } else { self.low },
            high: if step.high > 0.0 { f64::INFINITY } else { self.high },
        }
    }
}

pub(super) struct Bounds<'a> {
    pub initial: &'a Initial<'a>,
    pub achievers: &'a [Achiever],
}

impl Bounds<'_> {
    /// Whether the number has a value at some time.
    pub(crate) fn has_value(&self, term: &FunctionTerm, scope: &Scope) -> bool {
        let name = &term.function;
        // `?duration` and `#t` are read as functions.
        let is_built_in = *name == "total-cost" || name.as_str().starts_with(['?', '#']);
        let assigns = |achiever: &Achiever| matches!(achiever.changing(name), Some((AssignOp::Assign, _)));
        is_built_in
            || self.achievers.iter().any(assigns)
            || self.initial.numbers(&scope.pattern(name, &term.args)).next().is_some()
    }

    /// The bounds of the numbers in a comparison, if they never let it hold.
    pub(crate) fn why_false(
        &self,
        op: Comparison,
        left: &NumericExpr,
        right: &NumericExpr,
        scope: &Scope,
    ) -> Option<String> {
        let (first, second) = (self.expression(left, scope, DEPTH), self.expression(right, scope, DEPTH));
        let may_hold = |op: Comparison, a: f64, b: f64| !a.is_finite() || !b.is_finite() || op.holds(a, b);
        let is_possible = match op {
            Comparison::Less | Comparison::LessEqual => may_hold(op, first.low, second.high),
            Comparison::Greater | Comparison::GreaterEqual => may_hold(op, first.high, second.low),
            Comparison::Equal => {
                may_hold(Comparison::LessEqual, first.low, second.high)
                    && may_hold(Comparison::GreaterEqual, first.high, second.low)
            }
        };
        if is_possible {
            return None;
        }
        let describe = |term: &FunctionTerm| {
            let Interval { low, high } = self.function(term, scope, DEPTH);
            let range = match (low.is_finite(), high.is_finite()) {
                _ if low == high => format!("always {low}"),
                (true, true) => format!("from {low} to {high}"),
                (true, false) => format!("at least {low}"),
                (false, _) => format!("at most {high}"),
            };
            format!("{} is {range}", scope.term_text(&term.function, &term.args))
        };
        let terms = left.functions().into_iter().chain(right.functions());
        Some(Vec::from_iter(terms.map(describe)).join(", and "))
    }

    fn expression(&self, expression: &NumericExpr, scope: &Scope, depth: usize) -> Interval {
        match expression {
            NumericExpr::Number(number) => Interval::point(number.value()),
            NumericExpr::Function(term) => self.function(term, scope, depth),
            NumericExpr::Operation(op, operands) => {
                let values = operands.iter().map(|operand| self.expression(operand, scope, depth));
                let value = values.reduce(|left, right| left.combined(*op, right)).unwrap_or(Interval::ALL);
                if *op == ArithmeticOp::Subtract && operands.len() == 1 { value.negated() } else { value }
            }
        }
    }

    fn function(&self, term: &FunctionTerm, scope: &Scope, depth: usize) -> Interval {
        let pattern = scope.pattern(&term.function, &term.args);
        let mut values = self.initial.numbers(&pattern).map(Interval::point).reduce(Interval::hull);
        let mut steps = Interval::point(0.0);
        for achiever in self.achievers {
            let Some((op, value)) = achiever.changing(&term.function) else { continue };
            let Some(depth) = depth.checked_sub(1) else { return Interval::ALL };
            self.initial.add_work(self.achievers.len());
            let value = self.expression(value, &Scope::default().with(&achiever.variables), depth);
            match op {
                AssignOp::Assign => values = Some(values.map_or(value, |known| known.hull(value))),
                AssignOp::Increase => steps = steps.hull(value),
                AssignOp::Decrease => steps = steps.hull(value.negated()),
                AssignOp::ScaleUp | AssignOp::ScaleDown => return Interval::ALL,
            }
        }
        values.map_or(Interval::ALL, |values| values.stepping(steps))
    }
}
