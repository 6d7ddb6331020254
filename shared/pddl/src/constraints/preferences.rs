//! Preferences as conditions on the last state, and the metric that counts their violations.

use super::IS_VIOLATED;
use crate::ast::{ArithmeticOp, Condition, Decimal, FunctionTerm, Metric, NumericExpr, Term};
use crate::name::Name;

/// One preference, after compilation.
#[derive(Clone, Debug, PartialEq)]
pub struct Preference {
    /// What the metric calls it. The instances of a `forall` share it.
    pub name: Name,
    /// It is kept if this holds at the end.
    pub kept: Condition,
    /// For a person.
    pub text: String,
}

/// The preferences of a problem.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Preferences {
    /// In the order of the text.
    pub all: Vec<Preference>,
    /// The metric as written.
    pub(super) metric: Option<Metric>,
}

impl Preferences {
    /// The plain metric of the plans that keep the preferences at these positions and no others.
    pub fn metric(&self, kept: &dyn Fn(usize) -> bool) -> Option<Metric> {
        let violations = |name: &Name| {
            self.all.iter().enumerate().filter(|(at, own)| own.name == *name && !kept(*at)).count()
        };
        self.metric.as_ref().map(|metric| with_violations(metric, &violations))
    }

    /// Refuses a metric that names no preference, is not linear in the violations, or rewards one.
    pub(super) fn check(&self, declared: &[&Name]) -> Result<(), String> {
        let Some(metric) = &self.metric else { return Ok(()) };
        for name in metric.expression.functions().into_iter().filter_map(counted) {
            if !declared.contains(&name) {
                return Err(format!("the metric counts `{name}`, but no preference has that name"));
            }
            let weight = weight(&metric.expression, name).ok_or_else(|| {
                format!("the metric is not linear in `({IS_VIOLATED} {name})`: multiply it by numbers only")
            })?;
            if weight != 0.0 && (weight > 0.0) != metric.minimize {
                return Err(format!("the metric rewards violating `{name}`: prefer the opposite instead"));
            }
        }
        Ok(())
    }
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

/// The factor of a preference's count in an expression, if that is a number.
fn weight(expression: &NumericExpr, name: &Name) -> Option<f64> {
    let has = |part: &&NumericExpr| part.functions().into_iter().any(|term| counted(term) == Some(name));
    let NumericExpr::Operation(op, parts) = expression else { return Some(f64::from(has(&expression))) };
    let Some(at) = parts.iter().position(|part| has(&part)) else { return Some(0.0) };
    let number = |part: &NumericExpr| match part {
        NumericExpr::Number(number) => Some(number.value()),
        _ => None,
    };
    let others = || parts.iter().enumerate().filter(|(other, _)| *other != at).map(|(_, part)| number(part));
    match op {
        ArithmeticOp::Add => parts.iter().map(|part| weight(part, name)).sum(),
        ArithmeticOp::Subtract => {
            let sign = |at: usize| if at == 0 && parts.len() > 1 { 1.0 } else { -1.0 };
            parts.iter().enumerate().map(|(at, part)| Some(sign(at) * weight(part, name)?)).sum()
        }
        ArithmeticOp::Multiply => Some(weight(&parts[at], name)? * others().product::<Option<f64>>()?),
        ArithmeticOp::Divide if at == 0 => {
            Some(weight(&parts[0], name)? / others().product::<Option<f64>>()?)
        }
        ArithmeticOp::Divide => None,
    }
}
