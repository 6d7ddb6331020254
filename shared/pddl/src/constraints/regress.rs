//! Lifted regression: what must hold before an effect for a condition to hold after it.

use crate::ast::{Atom, Condition, Effect, FunctionTerm, NumericExpr, Term, TypedName};
use crate::formula::{all, any, equal, not, rename_bound};
use crate::name::Name;

/// The weakest precondition of `condition`. An error names an effect through which it cannot be computed.
pub(super) fn regress(condition: &Condition, effect: &Effect) -> Result<Condition, String> {
    check_assignments(condition, effect, false)?;
    Ok(after(&rename_bound(condition), effect))
}

/// The precondition under which an effect keeps a condition true that holds before it.
pub fn preserves(condition: &Condition, effect: &Effect) -> Result<Condition, String> {
    check_assignments(condition, effect, false)?;
    Ok(kept(&not(not(rename_bound(condition))), effect))
}

/// Whether an effect may change the truth of a condition.
pub(super) fn affects(effect: &Effect, condition: &Condition) -> bool {
    let reads = |name: &Name| condition.leaves().into_iter().any(|leaf| symbols(leaf).contains(&name));
    effect.leaves().into_iter().any(|leaf| match leaf {
        Effect::Add(atom) | Effect::Delete(atom) => reads(&atom.predicate),
        Effect::Assign(_, target, _) => reads(&target.function),
        _ => false,
    })
}

/// The predicate or the functions of a leaf.
pub(super) fn symbols(leaf: &Condition) -> Vec<&Name> {
    match leaf {
        Condition::Atom(atom) => vec![&atom.predicate],
        Condition::Compare(_, left, right) => {
            left.functions().into_iter().chain(right.functions()).map(|term| &term.function).collect()
        }
        _ => Vec::new(),
    }
}

fn check_assignments(condition: &Condition, effect: &Effect, quantified: bool) -> Result<(), String> {
    match effect {
        Effect::And(parts) => {
            parts.iter().try_for_each(|part| check_assignments(condition, part, quantified))
        }
        Effect::Forall(_, inner) => check_assignments(condition, inner, true),
        Effect::When(_, inner) => check_assignments(condition, inner, quantified),
        Effect::Assign(_, target, _) if quantified && affects(effect, condition) => {
            Err(format!("an action changes `{}` under `forall`", target.function))
        }
        _ => Ok(()),
    }
}

fn after(condition: &Condition, effect: &Effect) -> Condition {
    let each = |parts: &[Condition]| parts.iter().map(|part| after(part, effect)).collect::<Vec<_>>();
    match condition {
        _ if !affects(effect, condition) => condition.clone(),
        Condition::And(parts) => all(each(parts)),
        Condition::Or(parts) => any(each(parts)),
        Condition::Not(inner) => not(after(inner, effect)),
        Condition::Imply(left, right) => any([not(after(left, effect)), after(right, effect)]),
        Condition::Exists(own, inner) => Condition::Exists(own.clone(), Box::new(after(inner, effect))),
        Condition::Forall(own, inner) => Condition::Forall(own.clone(), Box::new(after(inner, effect))),
        Condition::Atom(atom) => {
            any([sets(effect, atom, true), all([condition.clone(), not(sets(effect, atom, false))])])
        }
        Condition::Compare(..) => any(cases(condition, effect).into_iter().map(|case| all([case.0, case.1]))),
        Condition::Equal(..) => condition.clone(),
    }
}

/// For a condition in negation normal form. Literals become tests on the action's parameters alone.
fn kept(condition: &Condition, effect: &Effect) -> Condition {
    match condition {
        _ if !affects(effect, condition) => Condition::TRUE,
        Condition::And(parts) => all(parts.iter().map(|part| kept(part, effect))),
        Condition::Forall(own, inner) => Condition::Forall(own.clone(), Box::new(kept(inner, effect))),
        Condition::Atom(atom) => any([sets(effect, atom, true), not(sets(effect, atom, false))]),
        Condition::Not(inner) => match inner.as_ref() {
            Condition::Atom(atom) => not(sets(effect, atom, true)),
            _ => after(condition, effect),
        },
        Condition::Compare(..) => {
            let changed = cases(condition, effect).into_iter().filter(|(_, new)| new != condition);
            all(changed.map(|(case, new)| any([not(case), new])))
        }
        _ => after(condition, effect),
    }
}

fn same(left: &[Term], right: &[Term]) -> Condition {
    all(left.iter().zip(right).map(|(left, right)| equal(left, right)))
}

/// When an effect adds (`value`) or deletes an atom.
fn sets(effect: &Effect, atom: &Atom, value: bool) -> Condition {
    match effect {
        Effect::And(parts) => any(parts.iter().map(|part| sets(part, atom, value))),
        Effect::When(condition, inner) => all([condition.clone(), sets(inner, atom, value)]),
        Effect::Forall(own, inner) => exists(own, sets(inner, atom, value)),
        Effect::Add(own) if value && own.predicate == atom.predicate => same(&own.args, &atom.args),
        Effect::Delete(own) if !value && own.predicate == atom.predicate => same(&own.args, &atom.args),
        _ => any([]),
    }
}

fn exists(variables: &[TypedName], body: Condition) -> Condition {
    if body == any([]) { body } else { Condition::Exists(variables.to_vec(), Box::new(body)) }
}

/// The assignments of an effect, each with the conditions around it.
fn assignments<'e>(effect: &'e Effect, around: &Condition) -> Vec<(Condition, &'e Effect)> {
    match effect {
        Effect::And(parts) => parts.iter().flat_map(|part| assignments(part, around)).collect(),
        Effect::When(condition, inner) => assignments(inner, &all([around.clone(), condition.clone()])),
        Effect::Assign(..) => vec![(around.clone(), effect)],
        _ => Vec::new(),
    }
}

/// A comparison after an effect: for each way in which assignments may hit its terms, that case and the comparison
/// in terms of the values before.
fn cases(comparison: &Condition, effect: &Effect) -> Vec<(Condition, Condition)> {
    let Condition::Compare(by, left, right) = comparison else { return Vec::new() };
    let mut terms: Vec<&FunctionTerm> = Vec::new();
    for term in left.functions().into_iter().chain(right.functions()) {
        if !terms.contains(&term) {
            terms.push(term);
        }
    }
    let mut cases: Vec<(Condition, Vec<Effect>)> = vec![(Condition::TRUE, Vec::new())];
    for (around, assignment) in assignments(effect, &Condition::TRUE) {
        let Effect::Assign(op, target, value) = assignment else { continue };
        for &term in terms.iter().filter(|term| term.function == target.function) {
            let hits = all([around.clone(), same(&target.args, &term.args)]);
            let hit = Effect::Assign(*op, term.clone(), value.clone());
            let split = |(case, done): (Condition, Vec<Effect>)| {
                let more = [done.clone(), vec![hit.clone()]].concat();
                [(all([case.clone(), hits.clone()]), more), (all([case, not(hits.clone())]), done)]
            };
            cases = cases.into_iter().flat_map(split).filter(|(case, _)| *case != any([])).collect();
        }
    }
    let compared = |(case, done): (Condition, Vec<Effect>)| {
        let before = |side: &NumericExpr| side.regress(&Vec::from_iter(&done));
        (case, Condition::Compare(*by, before(left), before(right)))
    };
    cases.into_iter().map(compared).collect()
}
