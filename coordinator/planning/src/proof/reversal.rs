//! A quick proof that a lot needs a change which no step makes, such as emptying a cup that an earlier sub-goal fills.
//!
//! The other proofs ask whether a goal is reachable from the start, where the cup is still empty. Without this one, every
//! allocator would search in vain.

use std::collections::BTreeSet;

use lamma_bidding::schema::effects;
use lamma_pddl::ast::{Action, Effect};
use lamma_planner::{GroundCondition, Literal};

use super::unreachable::is_no_effect;
use crate::plan::focus::Focus;
use crate::plan::lots::Lot;
use crate::plan::task::DecomposedTask;

/// A literal of the lot that some step has to bring about, and that none does.
pub(super) fn impossible_change<'l>(
    task: &DecomposedTask<'_>,
    focus: &Focus,
    lot: &'l Lot,
) -> Option<&'l Literal> {
    let model = task.model;
    let earlier = required_earlier(task, lot.subgoal);
    required(&lot.ground).into_iter().find(|literal| {
        let Literal { atom, holds } = literal;
        let is_reversed = earlier.contains(&Literal { atom: atom.clone(), holds: !holds });
        // The plain relaxation covers a fact that has to become true, but not one that has to become false.
        let has_to_end = !holds && model.start.facts.contains(atom);
        let changes_by_itself = model.derived.contains(&atom.predicate)
            || model.timing.literals.iter().any(|timed| timed.atom == *atom);
        (is_reversed || has_to_end)
            && !changes_by_itself
            && is_no_effect(model, focus, literal, &task.request.available)
    })
}

/// Why no step brings the literal about: the missing skill that does so with the fewest other effects, if there is one.
pub(super) fn in_words(task: &DecomposedTask<'_>, literal: &Literal) -> String {
    let is_the_change = |effect: &Effect| match effect {
        Effect::Add(atom) => literal.holds && atom.predicate == literal.atom.predicate,
        Effect::Delete(atom) => !literal.holds && atom.predicate == literal.atom.predicate,
        _ => false,
    };
    let team = &task.model.team;
    let missing = team.missing_skills(&task.request.available);
    let would_help = |action: &&Action| {
        missing.iter().any(|(skill, _)| *skill == action.name)
            && effects(&action.effect).into_iter().any(is_the_change)
    };
    match team.domain.actions.iter().filter(would_help).min_by_key(|action| action.effect.leaves().len()) {
        Some(action) => format!("no available robot has the skill {}", action.name),
        None => format!("no step available to the team can make {} {}", literal.atom, literal.holds),
    }
}

/// The literals that hold whenever the condition does.
fn required(condition: &GroundCondition) -> Vec<&Literal> {
    match condition {
        GroundCondition::And(parts) => parts.iter().flat_map(required).collect(),
        GroundCondition::Literal(literal) => vec![literal],
        GroundCondition::Or(_) | GroundCondition::Compare(..) => Vec::new(),
    }
}

/// The literals that the sub-goals before this one require, directly or through others.
fn required_earlier<'t>(task: &'t DecomposedTask<'_>, subgoal: usize) -> BTreeSet<&'t Literal> {
    let (mut open, mut earlier) = (vec![subgoal], BTreeSet::new());
    while let Some(later) = open.pop() {
        open.extend(task.request.subgoals[later].after.iter().filter(|before| earlier.insert(**before)));
    }
    task.lots
        .iter()
        .filter(|lot| earlier.contains(&lot.subgoal))
        .flat_map(|lot| required(&lot.ground))
        .collect()
}
