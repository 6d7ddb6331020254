//! The temporal planner's local search, from a small team's plan. It edits single steps, so it finds what no change of
//! whole jobs does: a truck that takes more on its way, a driver who changes trucks.

use std::ops::RangeInclusive;
use std::time::Duration;

use lamma_planner::timed::Constraints;
use lamma_planner::{Countdown, GroundAct, GroundLimits, Improving, Limits};

use super::temporal::{self, MEMORY};
use super::time_limit::{self, part_of};
use crate::mission::result::Origin;
use crate::plan::Plan;
use crate::plan::request::Effort;
use crate::plan::task::DecomposedTask;
use crate::plan::timed::{TimedTask, dispatch};
use crate::proof::bound::JointTask;

/// The largest team and task, in instances of actions and effects.
const MOST_ROBOTS: usize = 20;
const INSTANCES: usize = 50_000;
/// The lengths of the plans that are searched. Shorter plans are left to joint search, and in longer ones local search
/// makes too few edits.
const STEPS: RangeInclusive<usize> = 16..=250;
/// Beyond so many steps, only a search that gains at once goes on, and a scheduler's plan is not worth the grounding.
const LONG_PLAN: usize = 100;
/// The planner's work for each pair of steps, and in all. A hundred million take about a second.
const PER_STEP_PAIR: f64 = 100_000.0;
const MOST_WORK: f64 = 400_000_000.0;

/// Replaces the plan if local search finds a better one, and returns whether a search has run. The search stops unless
/// it gains early if the plan is scheduled or long, or if it keeps the robots busy and the user has asked for no extra
/// effort.
pub(crate) fn improve_locally(
    task: &DecomposedTask<'_>,
    plan: &mut Plan,
    is_scheduled: bool,
    is_idle: bool,
    countdown: Countdown,
) -> bool {
    let (model, request) = (task.model, task.request);
    let is_open = request.improvement.is_some() && request.kept.is_empty() && task.left_out.is_empty();
    let is_small = request.available.len() <= MOST_ROBOTS
        && STEPS.contains(&plan.steps.len())
        && !(is_scheduled && plan.steps.len() > LONG_PLAN);
    // Single edits seldom lower a cost that the scheduler has minimised, and take as long as it did.
    let is_settled = is_scheduled && !model.objective.is_makespan();
    if !is_open
        || is_settled
        || !is_small
        || model.timing.is_empty()
        || !request.is_unconstrained()
        || !request.knowledge.is_empty()
    {
        return false;
    }
    let is_wanted_in_full = is_idle || request.effort == Effort::Thorough || request.extra_time().is_some();
    let needs_early_gain = is_scheduled || !is_wanted_in_full || plan.steps.len() > LONG_PLAN;
    let found =
        time_limit::timed(task, part_of(countdown, 2), |time| search(task, plan, needs_early_gain, time));
    if let Some(better) = found.filter(|it| it.beats(plan, model)) {
        *plan = better;
    }
    true
}

fn search(
    task: &DecomposedTask<'_>,
    plan: &Plan,
    needs_early_gain: bool,
    time: Option<Duration>,
) -> Option<Plan> {
    let (model, request) = (task.model, task.request);
    let goal = task.final_goal().goal;
    let limits = Limits { time, memory_bytes: Some(MEMORY), expansions: None };
    let grounding = GroundLimits { instances: INSTANCES, ..limits.for_grounding(task.cancel) };
    JointTask::within(&model.team, &request.available, &request.state.facts, &goal, &grounding).ok()?;
    let timed = TimedTask::of(task).ok()?;
    let actors = |act: &GroundAct| timed.actors(act);
    let one_at_a_time = Constraints::default().actors(&actors);
    let acts = plan.acts();
    let work = (PER_STEP_PAIR * (acts.len() as f64).powi(2)).min(MOST_WORK) * request.effort_factor();
    let improving = Improving { acts: &acts, work: work as u64, needs_early_gain };
    let steps = temporal::steps(task, &timed, one_at_a_time, &limits, Some(improving)).ok()?;
    let (schedule, end) = dispatch(&timed, &steps, &one_at_a_time, &goal).ok()?;
    Some(Plan::with_times(task, schedule, end, plan.origin.max(Origin::Improved)))
}
