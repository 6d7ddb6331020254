//! When the facts and numbers that running steps use become available to a new plan.
//!
//! The plan's initial state has the running steps' effects already. Without these times, a planner would take a station
//! for idle that another robot has just begun to use.

use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundAction;
use lamma_planner::timed::{TimedInterpreter, Use};

use super::access::{Accesses, Mode, Resource, reads, writes};
use super::availability::Pending;
use super::model::Model;
use super::request::RunningStep;
use super::running::occupations;

/// What running steps use, apart from the state of their own robots, which are busy in any case.
pub(crate) fn pending(model: &Model) -> &Pending {
    model.pending.get_or_init(|| {
        let mut pending = Pending::new();
        let is_temporal = !model.timing.is_empty() && !model.running.is_empty();
        let timed = is_temporal
            .then(|| TimedInterpreter::new(&model.team.domain, &model.team.objects, &model.timing));
        let state =
            if is_temporal { model.whole(&model.start) } else { lamma_planner::WorldState::default() };
        for (step, occupation) in model.running.iter().zip(occupations(model)).filter(|(_, it)| it.left > 0.0)
        {
            let uses = match &timed {
                Some(Ok(timed)) => uses_until_end(timed, &state, step),
                _ => occupation.accesses.clone(),
            };
            let is_own = |atom: &GroundAtom| {
                let mut members = model.members_in(&atom.args);
                members
                    .any(|member| occupation.accesses.contains(&(Resource::Robot(member), Mode::Exclusive)))
            };
            for (resource, mode) in uses {
                let Resource::Atom(atom) = resource else { continue };
                if is_own(&atom) || !model.changing.contains(&atom.predicate) {
                    continue;
                }
                let available = pending.entry(atom).or_default();
                available.writable = available.writable.max(occupation.left);
                if mode != Mode::Read {
                    available.readable = available.readable.max(occupation.left);
                }
                if mode == Mode::Shift {
                    available.returns.push(occupation.left);
                }
            }
        }
        pending
    })
}

/// What a durative step still uses. Its start is in the past.
fn uses_until_end(
    timed: &TimedInterpreter,
    state: &lamma_planner::WorldState,
    step: &RunningStep,
) -> Accesses {
    let Ok(action) = timed.action(&step.act) else { return Accesses::new() };
    let [_, at_end] = timed.running_footprints(state, &action);
    let mode = |how: Use| match how {
        Use::Reads | Use::Holds => Mode::Read,
        Use::Adds => Mode::Add,
        Use::Deletes => Mode::Delete,
        Use::Shifts => Mode::Shift,
        Use::Sets => Mode::Exclusive,
    };
    at_end.into_iter().map(|(target, how)| (Resource::Atom(target.atom().clone()), mode(how))).collect()
}

/// The earliest start of a step beside the running ones. The caller sees to the units of the counters in `pools`.
pub(crate) fn release(model: &Model, action: &GroundAction, pools: &[&GroundAtom]) -> f64 {
    let mut uses: Accesses = Accesses::new();
    reads(model, &action.precondition, None, &mut uses);
    for effect in action.effects.iter().filter(|effect| effect.condition.is_true()) {
        writes(model, &effect.outcome, &mut uses);
    }
    let mut release: f64 = 0.0;
    for (resource, mode) in &uses {
        let Resource::Atom(atom) = resource else { continue };
        let Some(available) = pending(model).get(atom).filter(|_| !pools.contains(&atom)) else { continue };
        release = release.max(match mode {
            Mode::Read => available.readable,
            Mode::Shift => 0.0,
            Mode::Add | Mode::Delete | Mode::Exclusive => available.writable,
        });
    }
    release
}
