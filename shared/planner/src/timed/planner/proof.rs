//! Proofs that a temporal task has no plan.
//!
//! The search's compilations lose plans, so their failure proves nothing. This one only gains plans: time is ignored,
//! timed literals may happen whenever and as often as wanted, an action may end any number of times once its invariant
//! has held after its start, and comparisons of numbers that depend on durations come out as wanted.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Comparison, Condition, Domain, Effect, Problem};
use lamma_pddl::durative::{DURATION, DurativeAction, ELAPSED, Moment};

use super::input::Input;
use super::syntax::{constant, declare, extended, instantaneous, literal_action};
use crate::search::{Limits, Outcome, SearchOptions, Unsolvable, plan_with};
use crate::timed::action::symbols;
use crate::timed::halves::cut;

/// Why there is no plan, if that can be shown within the limits.
pub(super) fn refute(input: &Input<'_>, limits: &Limits, cancel: &AtomicBool) -> Option<Unsolvable> {
    let (domain, problem) = relax(input)?;
    let options = SearchOptions { improvement: Some(0), ..SearchOptions::default() };
    match plan_with(&domain, &problem, &options, limits, cancel) {
        Ok(Outcome::Unsolvable(reason)) => Some(reason),
        _ => None,
    }
}

fn relax(input: &Input<'_>) -> Option<(Domain, Problem)> {
    let mut domain = instantaneous(input.domain, input.timing);
    input.timing.actions_of(input.domain).for_each(|action| add_action(action, &mut domain));
    domain
        .actions
        .extend(input.literals().iter().enumerate().map(|(at, literal)| literal_action(at, literal)));
    let unknown = time_dependent(&domain);
    let is_unknown = |condition: &Condition| {
        let mut comparisons =
            condition.leaves().into_iter().filter(|leaf| matches!(leaf, Condition::Compare(..)));
        comparisons.any(|leaf| symbols(leaf).any(|name| unknown.contains(name)))
    };
    // In these places neither outcome of a comparison is always the better one.
    let of_effects = domain.actions.iter().flat_map(|action| action.effect.conditions());
    if of_effects.chain(domain.axioms.iter().map(|axiom| &axiom.body)).any(is_unknown) {
        return None;
    }
    let optimistic =
        |leaf: &Condition, positive| if is_unknown(leaf) { constant(positive) } else { leaf.clone() };
    for action in &mut domain.actions {
        action.precondition = action.precondition.map_leaves(true, &optimistic);
        action.effect = action.effect.map(&Condition::clone, &|leaf| match leaf {
            Effect::Assign(_, target, _) if unknown.contains(&target.function) => Effect::And(Vec::new()),
            other => other.clone(),
        });
    }
    let goal = input.problem.goal.map_leaves(true, &optimistic);
    Some((domain, Problem { goal, metric: None, ..input.problem.clone() }))
}

fn add_action(action: &DurativeAction, domain: &mut Domain) {
    let (start, end) = cut(action, &mut domain.predicates);
    let [started, held] =
        ["started", "held"].map(|what| declare(domain, format!("{} {what}", action.name), &action.params));
    let bounds = action.durations.iter().filter(|bound| bound.at == Moment::Start);
    let defined = bounds
        .map(|bound| Condition::Compare(Comparison::GreaterEqual, bound.value.clone(), bound.value.clone()));
    let hold = Action {
        name: held.predicate.clone(),
        precondition: Condition::And(vec![Condition::Atom(started.clone()), action.over_all.clone()]),
        effect: Effect::Add(held.clone()),
        ..start.clone()
    };
    let start = extended(start, defined.collect(), vec![Effect::Add(started)]);
    domain.actions.extend([start, hold, extended(end, vec![Condition::Atom(held)], Vec::new())]);
}

/// The functions whose values depend on durations, directly or through others.
fn time_dependent(domain: &Domain) -> BTreeSet<Name> {
    let mut found = BTreeSet::from([DURATION, ELAPSED].map(Name::new));
    loop {
        let before = found.len();
        for leaf in domain.actions.iter().flat_map(|action| action.effect.leaves()) {
            if let Effect::Assign(_, target, value) = leaf
                && value.functions().iter().any(|term| found.contains(&term.function))
            {
                found.insert(target.function.clone());
            }
        }
        if found.len() == before {
            return found;
        }
    }
}
