//! The steps of earlier plans that are still running when a plan starts.
//!
//! They count as done in the request's state. A step of the new plan waits for those that it depends on, and for no others.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planner::GroundAct;
use lamma_planner::interpreter::Outcome;
use lamma_planner::partial_order::TeamStep;

use super::access::{numbered, reads, reads_number, writes};
use super::footprint::Footprint;
use super::lots::Lot;
use super::model::Model;
use super::request::RunningStep;
use super::resource::{Accesses, Mode, Occupation, Resource};
use super::trace::Trace;
use crate::mission::understand::Subgoal;

/// The model's running steps as the plan's steps contend with them.
pub(crate) fn occupations(model: &Model) -> &[Occupation] {
    let occupation = |step: &RunningStep| Occupation {
        left: (step.end - model.now).max(0.0),
        accesses: possible_accesses(model, &step.act),
    };
    model.occupations.get_or_init(|| model.running.iter().map(occupation).collect())
}

fn possible_accesses(model: &Model, act: &GroundAct) -> Accesses {
    let team = &model.team;
    let partners_are_busy = model.partners_are_busy || !model.timing.is_empty();
    let actor = act.args.first().filter(|_| !team.is_equipment_action(&act.action));
    let robots = model.members_in(team.participants(act).iter().filter(|_| partners_are_busy).chain(actor));
    let mut accesses = Accesses::from_iter(robots.map(|member| (Resource::Robot(member), Mode::Exclusive)));
    // A prohibition may have made the action impossible since it began.
    let action = model.statics().instantiate(&model.interpreter, act);
    let Some(action) = action.or_else(|| model.interpreter.instantiate(act).ok()) else { return accesses };
    reads(model, &action.precondition, None, &mut accesses);
    reads_number(model, &action.duration, &mut accesses);
    for effect in &action.effects {
        // The state is that after the step, so a conditional effect may have happened if its fact holds there.
        let may_happen = match &effect.outcome {
            Outcome::Literal(literal) => model.start.facts.contains(&literal.atom) == literal.holds,
            Outcome::Assign(..) => true,
        };
        if effect.condition.is_true() || may_happen {
            reads(model, &effect.condition, None, &mut accesses);
            writes(model, &effect.outcome, &mut accesses);
        }
    }
    accesses
}

/// The running steps that keep a member busy, each with the time until its end.
pub(crate) fn occupying(model: &Model, member: usize) -> impl Iterator<Item = (&GroundAct, f64)> {
    let all = model.running.iter().zip(occupations(model));
    let own = all.filter(move |(_, it)| it.accesses.contains(&(Resource::Robot(member), Mode::Exclusive)));
    own.map(|(step, occupation)| (&step.act, occupation.left))
}

/// Pairs of a running step and a step that reaches a sub-goal which must follow the running step's.
pub(crate) fn orderings(
    model: &Model,
    subgoals: &[Subgoal],
    lots: &[Lot],
    trace: &Trace,
) -> Vec<(usize, usize)> {
    let mut pairs = Vec::new();
    for (lot, achievers) in lots.iter().zip(&trace.achievers).filter(|_| !model.running.is_empty()) {
        let (mut earlier, mut open) = (BTreeSet::new(), subgoals[lot.subgoal].after.clone());
        while let Some(subgoal) = open.pop() {
            if earlier.insert(subgoal) {
                open.extend(&subgoals[subgoal].after);
            }
        }
        for (position, running) in model.running.iter().enumerate().filter(|_| !earlier.is_empty()) {
            if running.subgoals.iter().any(|subgoal| earlier.contains(subgoal)) {
                pairs.extend(achievers.iter().flatten().map(|&step| (position, step)));
            }
        }
    }
    pairs
}

/// For each step of a sequential plan, the running steps that it waits for and its robot has not waited for before.
pub(crate) fn awaited(
    model: &Model,
    steps: &[TeamStep],
    footprints: &[Footprint],
    orderings: &[(usize, usize)],
) -> Vec<BTreeSet<usize>> {
    let mut all = vec![BTreeSet::new(); steps.len()];
    if model.running.is_empty() {
        return all;
    }
    let mut users: BTreeMap<_, Vec<(usize, Mode)>> = BTreeMap::new();
    for (position, running) in occupations(model).iter().enumerate() {
        for (resource, mode) in numbered(model, &running.accesses) {
            users.entry(resource).or_default().push((position, mode));
        }
    }
    for &(position, step) in orderings {
        all[step].insert(position);
    }
    let mut waited = BTreeSet::new();
    for ((step, footprint), awaited) in steps.iter().zip(footprints).zip(&mut all) {
        for (resource, mode) in &footprint.accesses {
            let rivals =
                users.get(resource).into_iter().flatten().filter(|(_, other)| mode.conflicts(*other));
            awaited.extend(rivals.map(|(position, _)| position));
        }
        awaited.retain(|&position| waited.insert((step.agent, position)));
    }
    all
}
