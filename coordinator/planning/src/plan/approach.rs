//! Has each move name what the robot then works on. Where several objects are within reach of each other, a planner takes
//! any of them, and a robot seems to fetch the knife when it is going to the sink.

use super::Plan;
use super::advance::{LONG, NOISE, in_time, is_as_good_but_for_time};
use super::draft::Draft;
use super::task::DecomposedTask;

/// The plan with such moves; `None` if it has them already, or would be longer.
pub(crate) fn with_plain_moves(task: &DecomposedTask<'_>, plan: &Plan) -> Option<Plan> {
    if plan.steps.len() > LONG {
        return None;
    }
    let model = task.model;
    let steps = in_time(task, plan)?.steps;
    let (mut acts, mut changed) = (plan.acts(), None);
    for (at, step) in steps.iter().enumerate().filter(|(_, step)| model.is_move(&step.action.act)) {
        let Some(next) = steps[at + 1..].iter().find(|other| other.agent == step.agent) else { continue };
        let (work, target) = (&next.action.act, step.action.act.args.last()?);
        if model.is_move(work) || work.args.contains(target) {
            continue;
        }
        for object in work.args.iter().skip(1).rev() {
            let mut other = acts.clone();
            *other[at].args.last_mut()? = object.clone();
            let draft = Draft::of(model, &other).filter(|it| task.trace_of(it).is_some());
            if draft.is_some() {
                (acts, changed) = (other, draft);
                break;
            }
        }
    }
    let other = Plan::new(task, changed?, plan.origin).ok()?;
    let is_as_good =
        other.makespan() <= plan.makespan() + NOISE && is_as_good_but_for_time(task, &other, plan);
    is_as_good.then(|| Plan { bound: plan.bound.min(other.makespan()), ..other })
}
