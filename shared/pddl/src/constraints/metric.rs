//! The metric that counts the violations of preferences.

use std::collections::{BTreeMap, BTreeSet};

use super::IS_VIOLATED;
use crate::ast::{ArithmeticOp, Decimal, FunctionTerm, Metric, NumericExpr, Term};
use crate::name::Name;

/// Refuses a metric that names no preference, is not linear in the violations, or rewards one.
pub(super) fn check(metric: &Metric, declared: &BTreeSet<&Name>) -> Result<(), String> {
    let mut weights = BTreeMap::new();
    add_weights(&metric.expression, Some(1.0), &mut weights);
    for (name, weight) in weights {
        if !declared.contains(name) {
            return Err(format!("the metric refers to `{name}`, but no preference has that name"));
        }
        let weight = weight.ok_or_else(|| {
            format!("the metric is not linear in `({IS_VIOLATED} {name})`: multiply it only by constants")
        })?;
        if weight != 0.0 && (weight > 0.0) != metric.minimize {
            return Err(format!("the metric rewards violating `{name}`: negate the preference instead"));
        }
    }
    Ok(())
}

/// What one violation costs, by the name of the preference.
pub(super) fn prices(metric: &Metric) -> BTreeMap<&Name, f64> {
    let mut weights = BTreeMap::new();
    add_weights(&metric.expression, Some(1.0), &mut weights);
    weights.into_iter().filter_map(|(name, weight)| Some((name, weight?.abs()))).collect()
}

/// The preference whose violations a term counts.
fn counted(term: &FunctionTerm) -> Option<&Name> {
    match term.args.as_slice() {
        [Term::Constant(name)] if term.function == IS_VIOLATED => Some(name),
        _ => None,
    }
}

pub(crate) fn with_violations(metric: &Metric, violations: &dyn Fn(&Name) -> usize) -> Metric {
    let count =
        |term: &FunctionTerm| Some(NumericExpr::Number(Decimal(violations(counted(term)?).to_string())));
    Metric { minimize: metric.minimize, expression: metric.expression.substitute(&count) }
}

/// The metric with no violations but those of these preferences.
pub(super) fn counting_only(metric: &Metric, names: &BTreeSet<&Name>) -> Metric {
    let zero = |term: &FunctionTerm| {
        (!names.contains(counted(term)?)).then(|| NumericExpr::Number(Decimal("0".into())))
    };
    Metric { minimize: metric.minimize, expression: metric.expression.substitute(&zero) }
}

/// Adds up the factor of each preference's count in an expression that has this `factor`. `None` is one that is no number.
fn add_weights<'m>(
    expression: &'m NumericExpr,
    factor: Option<f64>,
    into: &mut BTreeMap<&'m Name, Option<f64>>,
) {
    let (op, parts) = match expression {
        NumericExpr::Number(_) => return,
        NumericExpr::Function(term) => {
            if let Some(name) = counted(term) {
                let sum = into.entry(name).or_insert(Some(0.0));
                *sum = sum.zip(factor).map(|(sum, factor)| sum + factor);
            }
            return;
        }
        NumericExpr::Operation(op, parts) => (op, parts),
    };
    let number = |part: &NumericExpr| match part {
        NumericExpr::Number(number) => Some(number.value()),
        _ => None,
    };
    for (at, part) in parts.iter().enumerate() {
        let others = || parts[..at].iter().chain(&parts[at + 1..]).map(number).product::<Option<f64>>();
        let own = match op {
            ArithmeticOp::Add => Some(1.0),
            ArithmeticOp::Subtract if at == 0 && parts.len() > 1 => Some(1.0),
            ArithmeticOp::Subtract => Some(-1.0),
            ArithmeticOp::Multiply => others(),
            ArithmeticOp::Divide if at == 0 => others().map(f64::recip),
            ArithmeticOp::Divide => None,
        };
        add_weights(part, factor.zip(own).map(|(factor, own)| factor * own), into);
    }
}
