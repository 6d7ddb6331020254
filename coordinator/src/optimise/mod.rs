//! Central search: a better plan than the robots' where the task is small, and the fallback where they have none.
//!
//! Each [`Optimiser`] says by the task's properties whether it suits. Its effort is counted, and what it proposes
//! replaces the plan only if it is valid and better.

mod joint;
mod local;
mod milestones;
mod relocation;
mod shortest;
mod space;
mod temporal;
mod windows;

use lamma_planner::Countdown;

use crate::plan::Plan;
use crate::plan::allocation::NoAllocation;
use crate::plan::task::DecomposedTask;
pub(crate) use local::improve_locally;
pub(crate) use space::Hints;
use space::Space;

/// A way to a better plan.
trait Optimiser {
    fn suits(&self, space: &Space<'_>, plan: &Plan) -> bool;

    fn propose(&self, space: &Space<'_>, plan: &Plan) -> Proposal;
}

/// What an optimiser has found.
#[derive(Default)]
struct Proposal {
    plan: Option<Plan>,
    /// No plan of the robots in the search space is shorter.
    bound: u32,
}

/// In the order of their use. The first starts afresh, and the others from the best plan so far.
const OPTIMISERS: [&dyn Optimiser; 4] =
    [&joint::JointSearch, &windows::Windows, &shortest::Shortest, &relocation::Relocation];

/// The plan or a better one, with a lower bound.
pub(crate) fn improve(
    task: &DecomposedTask<'_>,
    plan: Plan,
    hints: &Hints<'_>,
    countdown: Countdown,
) -> Plan {
    match Space::around(task, &plan, hints, countdown) {
        Some(space) => optimise(&space, plan, &OPTIMISERS),
        None => plan,
    }
}

/// One search for the whole team and the whole final goal. "Infeasible" is proved of the task as written.
pub(crate) fn plan_jointly(task: &DecomposedTask<'_>, countdown: Countdown) -> Result<Plan, NoAllocation> {
    if temporal::is_needed(task) {
        return temporal::search(task, countdown, None);
    }
    let (joint, plan) = joint::search(task, countdown)?;
    let space = Space::whole(task, joint, countdown);
    Ok(optimise(&space, plan, if task.request.improvement.is_some() { &OPTIMISERS[1..] } else { &[] }))
}

fn optimise(space: &Space<'_>, mut best: Plan, optimisers: &[&dyn Optimiser]) -> Plan {
    let model = space.task.model;
    best.bound = best.bound.max(f64::from(space.floor()));
    for optimiser in optimisers {
        let is_optimal = model.objective.is_makespan() && best.makespan() <= best.bound;
        if is_optimal || space.is_over() || !optimiser.suits(space, &best) {
            continue;
        }
        let Proposal { plan, bound } = optimiser.propose(space, &best);
        let bound = best.bound.max(f64::from(bound));
        best = plan.filter(|plan| plan.beats(&best, model)).unwrap_or(best);
        best.bound = bound;
    }
    // What is proved of some robots is no bound for all.
    best.bound = if space.has_everybody() { best.bound.min(best.makespan()) } else { 0.0 };
    best
}
