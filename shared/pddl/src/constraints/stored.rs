//! Reads the monitor facts, such as `(sometime-1--checked-hall)`, that stored runs and teams of release adcfa98 have.

use std::collections::BTreeSet;

use super::encoding::fact_name;
use super::{Constraint, Formula, Phase};
use crate::ast::{Condition, Domain, GroundAtom};
use crate::formula::Objects;
use crate::name::Name;

const ROLES: [&str; 8] =
    ["always", "sometime", "within", "in-time", "seen", "at-most-once", "sometime-before", "sometime-after"];
/// That release refused more constraints than these.
const MOST: usize = 4096;
/// It closed the window of a `within` so long after its time.
const GRACE: f64 = 0.002;

/// Whether a predicate has the form of a monitor's.
pub fn is_monitor_fact(predicate: &Name) -> bool {
    let numbered = predicate.as_str().split_once("--").and_then(|(head, _)| head.rsplit_once('-'));
    numbered.is_some_and(|(role, number)| ROLES.contains(&role) && number.parse::<usize>().is_ok())
}

/// A stored goal without the monitor facts among its conjuncts.
pub fn without_monitor_facts(goal: &Condition, domain: &Domain) -> Condition {
    let is_monitor = |part: &&Condition| match part {
        Condition::Atom(atom) => {
            is_monitor_fact(&atom.predicate) && domain.predicates.iter().all(|it| it.name != atom.predicate)
        }
        _ => false,
    };
    let parts = goal.conjuncts();
    if !parts.iter().any(is_monitor) {
        return goal.clone();
    }
    Condition::And(parts.into_iter().filter(|part| !is_monitor(part)).cloned().collect())
}

/// What the monitor facts among `facts` remember of hard constraints. The present state has yet to be looked at.
pub fn phases(
    formulas: &[Formula],
    objects: &Objects,
    is_temporal: bool,
    facts: &BTreeSet<GroundAtom>,
) -> Vec<(Constraint, Phase)> {
    let (mut found, mut number) = (Vec::new(), 0);
    for (constraint, is_hard) in formulas.iter().flat_map(|formula| written_out(formula, objects)) {
        let mut holds = |role: &str, watched: &Condition| {
            number += 1;
            facts.contains(&GroundAtom { predicate: fact_name(role, number, watched), args: Vec::new() })
        };
        let phase = match &constraint {
            Constraint::Sometime(condition) => holds("sometime", condition).then_some(Phase::Met),
            Constraint::Within(_, condition) => {
                if is_temporal {
                    holds("in-time", condition);
                }
                holds("within", condition).then_some(Phase::Met)
            }
            Constraint::AtMostOnce(condition) => holds("seen", condition).then_some(Phase::Holding),
            Constraint::SometimeBefore(_, earlier) => holds("seen", earlier).then_some(Phase::Met),
            Constraint::SometimeAfter(trigger, _) => {
                (!holds("sometime-after", trigger)).then_some(Phase::Pending(None))
            }
            _ => None,
        };
        // A soft constraint that can be broken for good had one more fact.
        if !is_hard
            && matches!(
                constraint,
                Constraint::Always(_) | Constraint::AtMostOnce(_) | Constraint::SometimeBefore(..)
            )
        {
            number += 1;
        }
        found.extend(phase.filter(|_| is_hard).map(|phase| (constraint, phase)));
    }
    found
}

/// The times of the timed literals that it added to a temporal task: one for each `within`.
pub fn literal_times(formulas: &[Formula], objects: &Objects) -> Vec<f64> {
    let mut times = Vec::new();
    for (constraint, _) in formulas.iter().flat_map(|formula| written_out(formula, objects)) {
        if let Constraint::Within(time, _) = constraint {
            times.push(time + GRACE);
        }
    }
    times
}

/// The ground constraints in the order in which they were numbered, and whether each is hard.
fn written_out(formula: &Formula, objects: &Objects) -> Vec<(Constraint, bool)> {
    match formula {
        Formula::Is(constraint) => vec![(constraint.clone(), true)],
        Formula::And(parts) => parts.iter().flat_map(|part| written_out(part, objects)).collect(),
        Formula::Preference(_, body) => {
            written_out(body, objects).into_iter().map(|(it, _)| (it, false)).collect()
        }
        Formula::Forall(variables, body) => {
            variables.iter().fold(written_out(body, objects), |inner, variable| {
                let each = |object: &Name| {
                    let value = [(variable.name.clone(), object.clone())];
                    inner.iter().map(move |(constraint, is_hard)| (constraint.bind(&value), *is_hard))
                };
                objects.values(variable).flat_map(each).take(MOST).collect()
            })
        }
    }
}
