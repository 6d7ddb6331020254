//! Joint search in a temporal or numeric task, from the current state and time.
//!
//! It builds the whole team's PDDL task, runs the temporal planner on it, and divides the resulting steps among the
//! robots.

use std::sync::Arc;

use lamma_pddl::Timing;
use lamma_planner::plan::TimedStep;
use lamma_planner::timed::{Constraints, TemporalOutcome, TemporalPlanner};
use lamma_planner::{Countdown, GroundAct, Improving, Limits};
use lamma_structure::{ALLOW_OVERLAPS, Occupancy};

use super::time_limit::{self, part_of};
use crate::mission::result::Origin;
use crate::operations::crews;
use crate::plan::Plan;
use crate::plan::allocation::NoAllocation;
use crate::plan::draft::Draft;
use crate::plan::task::DecomposedTask;
use crate::plan::team_plan::ground_act;
use crate::plan::timed::{TimedTask, dispatch};
use crate::proof::reason::{Failed, Obstacles};
use crate::team::Team;
use crate::team::costs::{changes_numbers, compares_numbers, without_costs};
use crate::team::problem::joint_problem;

/// Memory that a search may use: what a small host has left beside the team.
pub(super) const MEMORY: usize = 3 << 30;

/// The most states that are expanded to learn whether overlapping steps would give a plan.
const ADVICE_EXPANSIONS: u64 = 2_000;

/// Whether the task has durations, timed literals, or numbers other than costs.
pub(super) fn is_needed(task: &DecomposedTask<'_>) -> bool {
    let (model, goal) = (task.model, task.final_goal().goal);
    !model.timing.is_empty()
        || compares_numbers(&goal)
        || changes_numbers(&without_costs(&model.team.domain, &goal))
}

/// Plans for the whole team. A robot does one step at a time. If no such plan is found, a second search lets those steps
/// overlap that may. Each search ends after so many `expansions`.
pub(super) fn search(
    task: &DecomposedTask<'_>,
    countdown: Countdown,
    expansions: Option<u64>,
) -> Result<Plan, NoAllocation> {
    plan(task, countdown, expansions, true)
}

/// [`search`] for a task that has a plan already, so that no work goes into explaining a failure.
pub(super) fn alternative(
    task: &DecomposedTask<'_>,
    countdown: Countdown,
    expansions: Option<u64>,
) -> Option<Plan> {
    plan(task, countdown, expansions, false).ok()
}

fn plan(
    task: &DecomposedTask<'_>,
    countdown: Countdown,
    expansions: Option<u64>,
    advises: bool,
) -> Result<Plan, NoAllocation> {
    let model = task.model;
    let timed = TimedTask::of(task).map_err(gave_up)?;
    let actors = |act: &GroundAct| timed.actors(act);
    let one_at_a_time = Constraints::default().actors(&actors).instant(timed.instant());
    let attempt = |constraints, parts: u32, expansions: Option<u64>| {
        time_limit::timed(task, part_of(countdown, parts), |time| {
            steps(task, &timed, constraints, &Limits { time, memory_bytes: Some(MEMORY), expansions }, None)
        })
    };
    let problem = joint_problem(timed.team, &timed.start.facts, &[], &task.final_goal().goal);
    let robots = timed.team.members.iter().map(|member| &member.name);
    let occupancy =
        Occupancy::new(&timed.team.domain, &problem, &model.timing, robots).starting(&timed.start, timed.now);
    let locks = |act: &GroundAct| occupancy.locks(act);
    let may_overlap = timed.temporal && !occupancy.is_exclusive();
    let mut steps = attempt(one_at_a_time, if may_overlap { 2 } else { 1 }, expansions);
    // A plan that only the rule forbids.
    let mut refused = None;
    if may_overlap && matches!(steps, Err(NoAllocation::GaveUp(_))) {
        match attempt(Constraints::default().actors(&locks), 1, expansions) {
            Ok(found) => match occupancy.separated(&found) {
                Some(separated) => steps = Ok(separated),
                None => refused = Some(found),
            },
            Err(failure) => steps = Err(failure),
        }
    }
    if let Err(NoAllocation::GaveUp(why)) = &mut steps
        && advises
        && timed.temporal
        && !model.timing.overlapping_steps
    {
        if refused.is_none() && countdown.left().is_none_or(|left| !left.is_zero()) {
            refused = attempt(Constraints::default(), 1, Some(ADVICE_EXPANSIONS)).ok();
        }
        if refused.is_some_and(|found| matches!(occupancy.forbidden(&found), Ok(Some(_)))) {
            *why = format!("{why}; a robot would have to do several steps at once: {ALLOW_OVERLAPS}");
        }
    }
    let (schedule, end) =
        dispatch(&timed, &steps?, &one_at_a_time, &task.final_goal().goal).map_err(gave_up)?;
    if timed.temporal {
        return Ok(Plan::with_times(task, schedule, end, Origin::Joint));
    }
    let acts = Vec::from_iter(schedule.timeline.iter().map(|step| ground_act(&step.act)));
    let draft = Draft::of(model, &acts).ok_or_else(|| gave_up("the joint plan is not valid"))?;
    Plan::new(task, draft, Origin::Joint).map_err(|invalid| gave_up(invalid.why))
}

pub(super) fn steps(
    task: &DecomposedTask<'_>,
    timed: &TimedTask<'_>,
    constraints: Constraints<'_>,
    limits: &Limits,
    improving: Option<Improving<'_>>,
) -> Result<Vec<TimedStep>, NoAllocation> {
    let (team, goal) = (timed.team, task.final_goal().goal);
    let (available, facts) = (&task.request.available[..], &task.request.state.facts);
    // `pack` encodes the durative actions in the plain domain, so that `Team::joint` adds the conditions on skills to
    // them too.
    let (mut packed, mut literals) = ((*team.domain).clone(), Vec::new());
    task.model.timing.pack(&mut packed, &mut literals);
    let (mut domain, skills) = Team { domain: Arc::new(packed), ..team.clone() }.joint(available);
    let timing = Timing::unpack(&mut domain, &mut literals);
    let mut problem = joint_problem(team, facts, &skills, &goal);
    problem.metric =
        task.request.metric.clone().filter(|_| improving.is_some() && !task.model.objective.is_makespan());
    let mut start = timed.start.clone();
    start.facts.extend(skills);

    let planner = TemporalPlanner::new(&domain, &problem, &timing).from_state(&start, timed.now);
    match planner.constraints(constraints).improving(improving).plan(limits, task.cancel).map_err(gave_up)? {
        TemporalOutcome::Found(plan) => Ok(plan.steps),
        TemporalOutcome::Unsolvable(why) => {
            let obstacles = Obstacles { team, available };
            let failed = Failed { obstacles, timing: &timing, facts, goal: &goal };
            let reason = match failed.missing_crew(&crews::needs_at_places(task)) {
                Some(cause) => format!("{why}; {cause}"),
                None => failed.with_causes(&why),
            };
            Err(NoAllocation::Infeasible(format!("the team cannot reach the goal: {reason}")))
        }
        TemporalOutcome::GaveUp(limit) => Err(gave_up(limit)),
        _ => Err(gave_up("no timed plan was found, which does not prove that there is none")),
    }
}

fn gave_up(why: impl ToString) -> NoAllocation {
    NoAllocation::GaveUp(why.to_string())
}
