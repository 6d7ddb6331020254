//! The user's own steps as a [`Plan`]. None is added, dropped or given to another robot.

use lamma_planner::partial_order::TeamStep;
use lamma_planner::timed::{Constraints, Event};
use lamma_planner::{GroundAct, TimedStep};

use super::order::{Demands, order};
use super::task::DecomposedTask;
use super::team_plan::team_plan;
use super::timed::{ScheduleError, TimedTask, dispatch, earliest, end_state};
use super::{Plan, on_channels};
use crate::mission::result::Origin;

/// Stands for the allocator of such a plan.
pub const GIVEN: &str = "given";

/// A valid plan for the team's task. The first argument of each step is its robot.
#[derive(Clone, Debug)]
pub enum GivenPlan {
    /// Each step starts as soon as those that it depends on have ended.
    Sequence(Vec<GroundAct>),
    /// Only for a task with durations or timed literals. The steps keep their times.
    Timed(Vec<TimedStep>),
}

impl GivenPlan {
    /// The error says why the steps do not fit the state that the team is in.
    pub(crate) fn plan(&self, task: &DecomposedTask<'_>) -> Result<Plan, String> {
        // A constraint may rule out another order of steps that do not depend on each other.
        let keeps_order = !task.request.constraints.monitors.is_empty();
        let acts = match self {
            GivenPlan::Timed(steps) => {
                return timed(task, steps, keeps_order).map_err(|error| error.to_string());
            }
            GivenPlan::Sequence(acts) => acts,
        };
        let step = |act| task.model.step(act).ok_or_else(|| format!("{act} is not possible"));
        let steps = acts.iter().map(step).collect::<Result<Vec<_>, _>>()?;
        let chain = Vec::from_iter((1..steps.len()).map(|step| (step - 1, step)));
        let orderings = if keeps_order { chain.as_slice() } else { &[] };
        if task.model.timing.is_empty() {
            return classical(task, steps, orderings);
        }
        // One after the other, as the validator has taken them, the steps meet every timed literal in time.
        let scheduled = scheduled(task, &steps, orderings).or_else(|_| scheduled(task, &steps, &chain));
        scheduled.map_err(|error| error.to_string())
    }
}

fn classical(
    task: &DecomposedTask<'_>,
    steps: Vec<TeamStep>,
    orderings: &[(usize, usize)],
) -> Result<Plan, String> {
    let model = task.model;
    let mut state = model.start.clone();
    for step in &steps {
        model.interpreter.apply(&mut state, &step.action).map_err(|violation| violation.to_string())?;
    }
    let trace = task.trace(&steps, &state).ok_or("the goal does not hold at the end of the plan")?;
    let demands = Demands { goal: &task.final_goal().ground, orderings, milestones: &trace.milestones };
    let order = order(model, &model.start, &on_channels(task, &steps), &demands);
    let schedule = team_plan(&model.team, &order.map_err(|violation| violation.to_string())?, Vec::new());
    Ok(Plan { steps, schedule, trace, end: model.whole(&state), origin: Origin::Robots, bound: 0.0 })
}

fn scheduled(
    task: &DecomposedTask<'_>,
    steps: &[TeamStep],
    orderings: &[(usize, usize)],
) -> Result<Plan, ScheduleError> {
    let (model, request) = (task.model, task.request);
    let schedule = earliest(&TimedTask::of(task)?, steps, orderings, &task.final_goal().goal)?;
    let end = end_state(&model.team, &model.timing, &request.state, request.now, &schedule)?;
    Ok(Plan::with_times(task, schedule, end, Origin::Robots))
}

fn timed(task: &DecomposedTask<'_>, steps: &[TimedStep], keeps_order: bool) -> Result<Plan, ScheduleError> {
    let timed = TimedTask::of(task)?;
    let steps = with_durations(&timed, steps)?;
    let actors = |act: &GroundAct| timed.actors(act);
    let orderings = if keeps_order { successions(&steps) } else { Vec::new() };
    let constraints = Constraints::default().actors(&actors).orderings(&orderings);
    let (schedule, end) = dispatch(&timed, &steps, &constraints, &task.final_goal().goal)?;
    Ok(Plan::with_times(task, schedule, end, Origin::Robots))
}

/// A plan may leave a duration to the domain, or state one for an instantaneous action.
fn with_durations(task: &TimedTask<'_>, steps: &[TimedStep]) -> Result<Vec<TimedStep>, ScheduleError> {
    let mut settled = Vec::from_iter(steps.iter().map(|step| TimedStep { duration: None, ..step.clone() }));
    for happening in task.timed.happenings(&task.start, 0.0, steps, &Constraints::default())? {
        if let Event::End(at) = happening.event {
            settled[at].duration = steps[at].duration.or(Some(happening.time - steps[at].start));
        }
    }
    Ok(settled)
}

/// The pairs of a step and one that starts after its end, without those that follow from others.
fn successions(steps: &[TimedStep]) -> Vec<(usize, usize)> {
    let end = |at: usize| steps[at].start + steps[at].duration.unwrap_or(0.0);
    let mut by_end = Vec::from_iter(0..steps.len());
    by_end.sort_by(|&a, &b| end(a).total_cmp(&end(b)));
    let mut pairs = Vec::new();
    for (later, step) in steps.iter().enumerate() {
        let mut latest_start = f64::NEG_INFINITY;
        for &earlier in by_end[..by_end.partition_point(|&at| end(at) < step.start)].iter().rev() {
            if end(earlier) < latest_start {
                break;
            }
            latest_start = latest_start.max(steps[earlier].start);
            pairs.push((earlier, later));
        }
    }
    pairs
}
