//! Joint planning of a temporal or numeric task, from the current state and time.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_pddl::Timing;
use lamma_planner::plan::TimedStep;
use lamma_planner::timed::{Constraints, TemporalOutcome, TemporalPlanner};
use lamma_planner::{Countdown, GroundAct, Limits};

use crate::optimise::joint::{self, JointInput, JointPlan, MEMORY};
use crate::plan::allocation::NoAllocation;
use crate::plan::timed::{TimedTask, dispatch};
use crate::proof::bound::JointTask;
use crate::proof::reason::{Obstacles, with_causes};
use crate::team::Team;
use crate::team::costs::{changes_numbers, compares_numbers};
use crate::team::problem::joint_problem;

/// Plans any task for the whole team at the time `now`. The current numbers are those of `input.team`.
///
/// A robot does one step at a time, unless no such plan is found. "Infeasible" is proved of the task as written.
pub fn plan_jointly(
    input: &JointInput,
    timing: &Timing,
    now: f64,
    cancel: &AtomicBool,
) -> Result<JointPlan, NoAllocation> {
    plan_within(input, timing, now, None, cancel)
}

/// The same, where each temporal search ends after so many expanded states.
pub(crate) fn plan_within(
    input: &JointInput,
    timing: &Timing,
    now: f64,
    expansions: Option<u64>,
    cancel: &AtomicBool,
) -> Result<JointPlan, NoAllocation> {
    let team = &*input.team;
    if timing.is_empty() && !changes_numbers(&team.domain) && !compares_numbers(&input.goal) {
        return joint::plan_jointly(input, cancel);
    }
    let task = TimedTask::new(team, timing, &team.state(input.facts.clone()), now).map_err(gave_up)?;
    let actors = |act: &GroundAct| task.actors(act);
    let one_at_a_time = Constraints::default().actors(&actors).instant(task.instant());
    let time = Duration::from_millis(input.time_ms);
    let countdown = Countdown::from(time);
    let limits = |time| Limits { time: Some(time), memory_bytes: Some(MEMORY), expansions };
    let search = |constraints, time| search(input, &task, timing, constraints, &limits(time), cancel);
    let steps = match search(one_at_a_time, if task.temporal { time / 2 } else { time }) {
        Err(NoAllocation::GaveUp(_)) if task.temporal => {
            search(Constraints::default(), countdown.left().unwrap_or_default())
        }
        found => found,
    };
    let (plan, end) = dispatch(&task, &steps?, &one_at_a_time, &input.goal).map_err(gave_up)?;
    // The bound counts steps, which says nothing about durations.
    let floor = || JointTask::new(team, &input.available, &input.facts, &input.goal).ok()?.floor();
    let bound = if task.temporal { 0 } else { floor().unwrap_or(0) };
    Ok(JointPlan::of(plan, &input.goal, end.facts, f64::from(bound)))
}

fn search(
    input: &JointInput,
    task: &TimedTask<'_>,
    timing: &Timing,
    constraints: Constraints<'_>,
    limits: &Limits,
    cancel: &AtomicBool,
) -> Result<Vec<TimedStep>, NoAllocation> {
    // Packed, the durative actions get the conditions on skills too.
    let (mut packed, mut literals) = ((*task.team.domain).clone(), Vec::new());
    timing.pack(&mut packed, &mut literals);
    let (mut domain, skills) = Team { domain: Arc::new(packed), ..task.team.clone() }.joint(&input.available);
    let timing = Timing::unpack(&mut domain, &mut literals);
    let problem = joint_problem(task.team, &input.facts, &skills, &input.goal);
    let mut start = task.start.clone();
    start.facts.extend(skills);

    let planner = TemporalPlanner::new(&domain, &problem, &timing).from_state(&start, task.now);
    match planner.constraints(constraints).plan(limits, cancel).map_err(gave_up)? {
        TemporalOutcome::Found(plan) => Ok(plan.steps),
        TemporalOutcome::Unsolvable(why) => {
            let obstacles = Obstacles { team: task.team, available: &input.available };
            let reason = with_causes(obstacles, &input.facts, &input.goal, &why);
            Err(NoAllocation::Infeasible(format!("the team cannot reach the goal: {reason}")))
        }
        TemporalOutcome::GaveUp(limit) => Err(gave_up(limit)),
        _ => Err(gave_up("no timed plan was found, which does not prove that there is none")),
    }
}

fn gave_up(why: impl ToString) -> NoAllocation {
    NoAllocation::GaveUp(why.to_string())
}
