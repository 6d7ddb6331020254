//! The durations that the search tries for an action whose duration is a range.

use lamma_pddl::ast::{
    ArithmeticOp, AssignOp, Comparison, Condition, Domain, Effect, FunctionTerm, NumericExpr, Term,
};
use lamma_pddl::durative::{DURATION, DurativeAction, ELAPSED};

use super::syntax::{all, binary, number};
use crate::timed::action::{margin, reads_duration};
use crate::timed::clock::SEPARATION;

/// Each candidate multiplies the number of ground actions.
const MAX_CANDIDATES: usize = 10;

/// The bounds themselves; and where effects depend on the duration, also those durations that bring a number exactly
/// to a value that some condition compares it with, and two in between.
pub(super) fn candidates(action: &DurativeAction, domain: &Domain, goal: &Condition) -> Vec<NumericExpr> {
    let bounds = |kinds: &[Comparison]| -> Vec<NumericExpr> {
        let of_kind = action.durations.iter().filter(|bound| kinds.contains(&bound.is));
        of_kind
            .map(|bound| match margin(bound.is) {
                0.0 => bound.value.clone(),
                margin => binary(ArithmeticOp::Add, &bound.value, &number(margin)),
            })
            .collect()
    };
    if let Some(exact) = bounds(&[Comparison::Equal]).pop() {
        return vec![exact];
    }
    let mut found = bounds(&[Comparison::GreaterEqual, Comparison::Greater]);
    let upper = bounds(&[Comparison::LessEqual, Comparison::Less]);
    if found.is_empty() {
        found.push(number(SEPARATION));
    }
    if !reads_duration(action) {
        return found;
    }
    let mut conditions = vec![&action.over_all, &action.at_end, goal];
    conditions.extend(
        domain.actions.iter().filter(|other| other.name != action.name).map(|other| &other.precondition),
    );
    let between = [0.5, 0.25]
        .map(|share| binary(ArithmeticOp::Multiply, &number(share), upper.first().unwrap_or(&number(100.0))));
    for candidate in upper.into_iter().chain(between).chain(to_thresholds(action, &conditions)) {
        if found.len() < MAX_CANDIDATES && !found.contains(&candidate) {
            found.push(candidate);
        }
    }
    // Among equally good actions the search takes the first, and many tiny steps make a poor plan.
    found.rotate_left(1);
    found
}

/// That the duration is defined and within the action's bounds.
pub(super) fn allowed(action: &DurativeAction, duration: &NumericExpr) -> Condition {
    let bounds = action.durations.iter().filter(|bound| bound.value != *duration);
    let mut parts: Vec<_> =
        bounds.map(|bound| Condition::Compare(bound.is, duration.clone(), bound.value.clone())).collect();
    if !matches!(duration, NumericExpr::Number(value) if value.value() >= 0.0) {
        parts.push(Condition::Compare(Comparison::GreaterEqual, duration.clone(), number(0.0)));
    }
    all(parts)
}

fn to_thresholds(action: &DurativeAction, conditions: &[&Condition]) -> Vec<NumericExpr> {
    let is_time = |term: &FunctionTerm| term.function == DURATION || term.function == ELAPSED;
    let plain = action.effects.iter().filter(|timed| timed.around.is_empty());
    let mut found = Vec::new();
    for effect in plain.flat_map(|timed| timed.effect.conjuncts()) {
        let Effect::Assign(op, target, change) = effect else { continue };
        let rate = change.substitute(&|term| is_time(term).then(|| number(1.0)));
        let current = NumericExpr::Function(target.clone());
        for leaf in conditions.iter().flat_map(|condition| condition.leaves()).filter(|_| rate != *change) {
            let Condition::Compare(_, left, right) = leaf else { continue };
            let Some(level) = threshold(target, left, right).or_else(|| threshold(target, right, left))
            else {
                continue;
            };
            let gap = match op {
                AssignOp::Increase => binary(ArithmeticOp::Subtract, &level, &current),
                AssignOp::Decrease => binary(ArithmeticOp::Subtract, &current, &level),
                _ => level,
            };
            found.push(binary(ArithmeticOp::Divide, &gap, &rate));
        }
    }
    found
}

/// `level` in terms of the arguments of `target`, if `compared` is the same function and binds all its variables.
fn threshold(target: &FunctionTerm, compared: &NumericExpr, level: &NumericExpr) -> Option<NumericExpr> {
    let NumericExpr::Function(compared) = compared else { return None };
    let rename = |term: &FunctionTerm| {
        let args = term.args.iter().map(|arg| match arg {
            Term::Constant(_) => Some(arg.clone()),
            Term::Variable(_) => {
                target.args.get(compared.args.iter().position(|other| other == arg)?).cloned()
            }
        });
        Some(NumericExpr::Function(FunctionTerm {
            function: term.function.clone(),
            args: args.collect::<Option<_>>()?,
        }))
    };
    let fits = compared.function == target.function
        && level.functions().into_iter().all(|term| rename(term).is_some());
    fits.then(|| level.substitute(&rename))
}
