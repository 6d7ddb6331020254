//! Continuous effects. Only change that is linear in time is accepted.

use std::collections::BTreeSet;

use super::Parser;
use super::numeric::assign_op;
use crate::ast::{ArithmeticOp, AssignOp, Condition, Domain, Effect, NumericExpr};
use crate::durative::{Around, ELAPSED, Moment, TimedEffect};
use crate::name::Name;
use crate::sexpr::List;

const HELP: &str = "write `(decrease (charge ?r) (* #t 2))` for a rate, or `(at end (decrease ...))`";

impl Parser {
    /// `(increase f (* #t rate))`
    pub(super) fn continuous_effect(&mut self, list: &List<'_>, around: &[Around]) -> Option<TimedEffect> {
        let op = list.head().and_then(assign_op)?;
        let [function, value] = self.operands(list, "a function and a rate", HELP)?;
        self.in_continuous_effect = true;
        let value = self.numeric(value);
        self.in_continuous_effect = false;
        let (function, value) = (self.function_term(function)?, value?);
        if degree(&value, &|name| name == ELAPSED) > 1 {
            self.unsupported(list.place(), "a non-linear continuous effect", HELP);
        } else if !matches!(op, AssignOp::Increase | AssignOp::Decrease) || !has_time_factor(&value) {
            self.expected(list.place(), "a timed effect, or a rate multiplied by `#t`", HELP);
        } else if around.iter().any(|around| matches!(around, Around::When(..))) {
            self.unsupported(
                list.place(),
                "a conditional continuous effect",
                "write one action for each case",
            );
        } else {
            let effect = Effect::Assign(op, function, value);
            return Some(TimedEffect { at: Moment::End, around: around.to_vec(), effect });
        }
        None
    }

    /// Refuses rates and invariants that are not linear in time between two happenings.
    pub(super) fn linear_change(&mut self, domain: &Domain) {
        let effects = self.durative.iter().flat_map(|action| &action.effects);
        let rates: Vec<_> = effects.filter_map(TimedEffect::continuous).collect();
        let changing: BTreeSet<&Name> = rates.iter().map(|(target, _)| &target.function).collect();
        let rates = rates.iter().map(|(_, rate)| (*rate, 0, "a non-linear continuous effect"));
        let invariants = self.durative.iter().flat_map(|action| compared(&action.over_all));
        let invariants = invariants.map(|side| (side, 1, "a non-linear `over all` condition"));
        let rules = domain.axioms.iter().flat_map(|axiom| compared(&axiom.body));
        let rules = rules.map(|side| (side, 0, "a derived predicate using a continuously changing number"));
        let mut refused = Vec::new();
        for (value, most, what) in rates.chain(invariants).chain(rules) {
            if degree(value, &|name| changing.contains(name)) > most {
                let term = value.functions().into_iter().find(|term| changing.contains(&term.function));
                refused.extend(term.map(|term| (term.function.clone(), what)));
            }
        }
        for (name, what) in refused {
            let help = format!(
                "`{name}` changes continuously; use a number that changes only `at start` or `at end`"
            );
            self.unsupported(name.span(), what, &help);
        }
    }
}

fn compared(condition: &Condition) -> impl Iterator<Item = &NumericExpr> {
    condition.leaves().into_iter().flat_map(|leaf| match leaf {
        Condition::Compare(_, left, right) => vec![left, right],
        _ => Vec::new(),
    })
}

/// The degree of a polynomial in the functions that vary; above 1 also for what is no polynomial.
fn degree(value: &NumericExpr, varies: &dyn Fn(&Name) -> bool) -> usize {
    match value {
        NumericExpr::Number(_) => 0,
        NumericExpr::Function(term) => usize::from(varies(&term.function)),
        NumericExpr::Operation(op, parts) => {
            let degrees = parts.iter().map(|part| degree(part, varies).min(2));
            match op {
                ArithmeticOp::Add | ArithmeticOp::Subtract => degrees.max().unwrap_or(0),
                ArithmeticOp::Multiply => degrees.sum(),
                ArithmeticOp::Divide => degrees.reduce(|above, below| above + 2 * below).unwrap_or(0),
            }
        }
    }
}

fn has_time_factor(value: &NumericExpr) -> bool {
    match value {
        NumericExpr::Number(_) => false,
        NumericExpr::Function(term) => term.function == ELAPSED,
        NumericExpr::Operation(ArithmeticOp::Add | ArithmeticOp::Subtract, parts) => {
            parts.iter().all(has_time_factor)
        }
        NumericExpr::Operation(_, parts) => parts.iter().any(has_time_factor),
    }
}
