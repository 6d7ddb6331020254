//! Quick proofs that goals are unreachable, for teams too large to be grounded. They use [`super::relaxation`].
//!
//! A relaxed task can be as large for one goal as for all, so goals are checked together wherever they fit.

use std::collections::BTreeSet;

use lamma_bidding::schema::{conjuncts, effects};
use lamma_pddl::ast::{Atom, Condition, Effect, GroundAtom, Term};
use lamma_planner::{Literal, WorldState, hmax_unit};

use super::relaxation::{Detail, Query, relaxed_task, witness};
use crate::plan::focus::Focus;
use crate::plan::model::Model;

/// True proves that no plan in which only the `acting` members act reaches the goal. False proves nothing.
pub(crate) fn is_unreachable(model: &Model, focus: &Focus, goal: &Condition, acting: &[usize]) -> bool {
    are_unreachable(model, focus, &[goal], acting)[0]
}

/// [`is_unreachable`] for each of the goals.
pub(crate) fn are_unreachable(
    model: &Model,
    focus: &Focus,
    goals: &[&Condition],
    acting: &[usize],
) -> Vec<bool> {
    let mut verdicts = Vec::new();
    for goal in goals {
        verdicts.push(conjuncts(goal).iter().any(|part| stays(model, part, acting)).then_some(true));
    }
    decide(Query { model, focus, start: &model.start, acting, watched: None }, goals, &mut verdicts);
    verdicts.into_iter().map(|verdict| verdict == Some(true)).collect()
}

/// True proves that no continuation from a state reaches the goal. Negative goals are mostly taken to be reachable.
pub(crate) fn is_unreachable_from(
    model: &Model,
    focus: &Focus,
    start: &WorldState,
    goal: &Condition,
    acting: &[usize],
) -> bool {
    has_relaxed_plan(model, focus, start, goal, acting) == Some(false)
}

/// True proves that no step of the `acting` members ever has the literal as an effect, whether or not it holds now.
pub(crate) fn is_no_effect(model: &Model, focus: &Focus, literal: &Literal, acting: &[usize]) -> bool {
    let args = literal.atom.args.iter().cloned().map(Term::Constant).collect();
    let goal = Condition::Atom(Atom { predicate: witness(&literal.atom.predicate), args });
    verdict(Query { model, focus, start: &model.start, acting, watched: Some(literal) }, &goal) == Some(true)
}

/// Whether the relaxed task has a plan; `None` if it is too large to tell.
pub(super) fn has_relaxed_plan(
    model: &Model,
    focus: &Focus,
    start: &WorldState,
    goal: &Condition,
    acting: &[usize],
) -> Option<bool> {
    verdict(Query { model, focus, start, acting, watched: None }, goal).map(|is_refuted| !is_refuted)
}

/// Whether a relaxation refutes a goal; `None` if one that might is too large.
type Verdict = Option<bool>;

fn verdict(query: Query<'_>, goal: &Condition) -> Verdict {
    let mut verdicts = [None];
    decide(query, &[goal], &mut verdicts);
    verdicts[0]
}

/// Fills in the verdicts that are missing.
fn decide(query: Query<'_>, goals: &[&Condition], verdicts: &mut [Verdict]) {
    let model = query.model;
    // The most detailed relaxation proves all that the other two do, so its verdicts are final.
    if model.has_closures {
        decide_with(Detail::Robots, query, goals, verdicts);
    }
    let open = Vec::from_iter((0..goals.len()).filter(|&goal| verdicts[goal].is_none()));
    decide_with(Detail::Goal, query, goals, verdicts);
    if model.has_absent || model.has_closures {
        for goal in open {
            verdicts[goal].take_if(|is_refuted| !*is_refuted);
        }
        decide_with(Detail::Map, query, goals, verdicts);
    }
}

/// Fills in missing verdicts with one relaxation. It stops at the first goal whose task is too large even alone.
fn decide_with(detail: Detail, query: Query<'_>, goals: &[&Condition], verdicts: &mut [Verdict]) {
    let mut batches = vec![Vec::from_iter((0..goals.len()).filter(|&goal| verdicts[goal].is_none()))];
    while let Some(mut batch) = batches.pop() {
        if batch.is_empty() {
            continue;
        }
        let together = lamma_pddl::all(batch.iter().map(|&goal| goals[goal].clone()));
        match relaxed_task(query, &together, detail) {
            None if batch.len() == 1 => return,
            None => {}
            Some(task) => {
                let is_refuted = hmax_unit(&task).is_none();
                if !is_refuted || batch.len() == 1 {
                    batch.into_iter().for_each(|goal| verdicts[goal] = Some(is_refuted));
                    continue;
                }
                // Grounding names some of the parts that never hold, but perhaps not all.
                let impossible = BTreeSet::from_iter(task.impossible);
                for &goal in &batch {
                    let parts = conjuncts(goals[goal]);
                    verdicts[goal] =
                        parts.iter().any(|it| impossible.contains(&it.to_string())).then_some(true);
                }
                let before = batch.len();
                batch.retain(|&goal| verdicts[goal].is_none());
                if batch.len() < before {
                    batches.push(batch);
                    continue;
                }
            }
        }
        batches.extend([batch.split_off(batch.len() / 2), batch]);
    }
}

/// Whether the condition asks that a fact ceases to hold which nothing deletes.
fn stays(model: &Model, condition: &Condition, acting: &[usize]) -> bool {
    let Condition::Not(inner) = condition else { return false };
    let Condition::Atom(atom) = &**inner else { return false };
    let args = atom.args.iter().map(|(Term::Constant(name) | Term::Variable(name))| name.clone());
    let fact = GroundAtom::new(atom.predicate.clone(), args);
    let mut all =
        acting.iter().flat_map(|&member| model.skills(member)).flat_map(|action| effects(&action.effect));
    (model.start.facts.contains(&fact) || model.statics.facts.contains(&fact))
        && model.timing.literals.iter().all(|literal| literal.atom != fact)
        && !all.any(|effect| matches!(effect, Effect::Delete(deleted) if deleted.predicate == atom.predicate))
}
