//! The auction's last pass over the team's plan: a step is replaced by an equally good one that changes fewer facts,
//! such as towing by driving where nobody needs the trailer moved.

use lamma_bidding::{Alternatives, Replacement};
use lamma_planner::GroundAction;

use super::Plan;
use super::lots::Lot;
use super::task::DecomposedTask;

/// The plan with its needless side effects avoided, at the same times. `None` if no step can be replaced, or if the
/// plan would become invalid or worse.
pub(crate) fn without_side_effects(task: &DecomposedTask<'_>, plan: &Plan) -> Option<Plan> {
    let model = task.model;
    let acts = plan.acts();
    let alternatives = Alternatives::of(&model.team.domain, &acts)?;
    let goal = Lot::all(task.wanted().map(|lot| &task.lots[lot])).ground;
    let is_allowed = |step: &GroundAction, other: &GroundAction| {
        let cost = |action: &GroundAction| model.step(&action.act).map(|it| model.objective.cost(&it.action));
        cost(step).zip(cost(other)).is_some_and(|(before, after)| after <= before)
    };
    let replacements =
        alternatives.replacements(&model.interpreter, &model.whole(&model.start), &goal, &is_allowed);
    if replacements.is_empty() {
        return None;
    }
    let mut steps = plan.planned_steps();
    let mut durations = Vec::from_iter(plan.schedule.timeline.iter().map(|step| step.duration));
    for Replacement { position, act, duration } in replacements {
        steps[position].action = act.action;
        steps[position].args = act.args;
        durations[position] = duration;
    }
    for (step, duration) in steps.iter_mut().zip(durations) {
        let is_durative = model.timing.durative.iter().any(|action| action.name == step.action);
        step.duration = is_durative.then_some(duration);
    }
    let mut judged = task.clone();
    let replaced = judged.plan_of(&steps, &task.goals(), plan.origin).ok()?;
    let is_as_good = judged.left_out.len() == task.left_out.len() && !plan.beats(&replaced, model);
    is_as_good.then_some(Plan { bound: plan.bound, ..replaced })
}
