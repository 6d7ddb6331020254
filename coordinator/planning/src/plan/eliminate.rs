//! Removes the steps that a plan does not need (action elimination: Nakhost & Müller, ICAPS 2010).

use std::sync::atomic::Ordering;

use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAct, WorldState};

use super::draft::Draft;
use super::task::DecomposedTask;

/// Up to so many steps, needless ones are looked for. The search is quadratic.
const SHORT: usize = 400;
/// Up to so many, they are also looked for in groups.
const VERY_SHORT: usize = 40;

/// The plan without steps that it works without, such as the way to a door that another robot has opened.
pub(crate) fn without_needless_steps(task: &DecomposedTask<'_>, draft: Draft) -> Draft {
    let model = task.model;
    let (mut steps, mut before, mut at) = (draft.steps.clone(), model.start.clone(), 0);
    let apply =
        |state: &mut WorldState, step: &TeamStep| model.interpreter.apply(state, &step.action).is_ok();
    let orderings = |steps: &[TeamStep], end: &WorldState| Some(task.trace(steps, end)?.orderings.len());
    let mut ordered = None;
    while at < steps.len() && steps.len() <= SHORT && !task.cancel.load(Ordering::Relaxed) {
        let (mut state, mut rest) = (before.clone(), steps[..at].to_vec());
        let possible = steps[at + 1..].iter().all(|step| {
            let applies = apply(&mut state, step);
            rest.extend(applies.then(|| step.clone()));
            applies || steps.len() <= VERY_SHORT
        });
        // Fewer orderings would mean that something is now reached before its turn.
        let without = possible.then(|| orderings(&rest, &state)).flatten();
        if without.is_some()
            && without >= *ordered.get_or_insert_with(|| orderings(&draft.steps, &draft.state))
        {
            steps = rest;
        } else {
            apply(&mut before, &steps[at]);
            at += 1;
        }
    }
    let shorter =
        (steps.len() < draft.steps.len()).then(|| Draft::of(model, steps.iter().map(|s| &s.action.act)));
    shorter.flatten().unwrap_or(draft)
}

/// The same, where a step may also be needed only by accident: a shortest schedule is free to have one robot put a
/// bowl into the fridge, and another reach the fridge by going to the bowl.
pub(crate) fn without_needless_errands(task: &DecomposedTask<'_>, draft: Draft) -> Draft {
    let draft = without_needless_steps(task, draft);
    let direct = (draft.steps.len() <= VERY_SHORT).then(|| with_direct_moves(task, &draft)).flatten();
    let direct = direct.map(|direct| without_needless_steps(task, direct));
    direct.filter(|direct| direct.steps.len() < draft.steps.len()).unwrap_or(draft)
}

/// The plan in which moves go to what their robot's next step names, where that works; `None` if none changes.
fn with_direct_moves(task: &DecomposedTask<'_>, draft: &Draft) -> Option<Draft> {
    let (mut acts, mut changed): (Vec<GroundAct>, _) = (draft.acts().cloned().collect(), None);
    for (at, step) in draft.steps.iter().enumerate() {
        let own = &step.action.act;
        let Some(next) = draft.steps[at + 1..].iter().find(|next| next.agent == step.agent) else { continue };
        let (named, target) = (&next.action.act.args[1..], own.args.len() - 1);
        if !task.model.is_move(own) || target == 0 || named.last() == own.args.last() {
            continue;
        }
        let valid = named.iter().rev().find_map(|object| {
            acts[at].args[target] = object.clone();
            Draft::of(task.model, &acts).filter(|other| task.trace_of(other).is_some())
        });
        match valid {
            Some(valid) => changed = Some(valid),
            None => acts[at] = own.clone(),
        }
    }
    changed
}
