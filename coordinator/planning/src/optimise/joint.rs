//! Heuristic search for all robots at once, as in the centralised track of CoDMAP 2015. [`JointSearch`] is an improver
//! that offers a second opinion on the robots' plan, and [`search`] is the fallback where they have none.
//!
//! A [`Space`] is the task, grounded for the robots among which a better plan is sought.

use lamma_bidding::price;
use lamma_bidding::schema::minimise_time;
use lamma_planner::{Countdown, Limits, Outcome, SearchOptions};

use super::space::Space;
use super::temporal::{self, MEMORY};
use super::time_limit::timed;
use super::{Optimiser, Proposal};
use crate::mission::result::Origin;
use crate::plan::Plan;
use crate::plan::allocation::NoAllocation;
use crate::plan::draft::Draft;
use crate::plan::stages::PlanningStage;
use crate::plan::task::DecomposedTask;
use crate::proof::bound::JointTask;
use crate::proof::reason::{Obstacles, why_infeasible, with_causes};
use crate::team::problem::joint_problem;

/// The most states that a search for the reason of infeasibility expands. If it gives up, the verdict stands with a
/// plainer reason.
const REASON_EXPANSIONS: u64 = 20_000;
/// What one search may cost as a second opinion: operators times expanded states.
const SECOND_OPINION: u64 = 20_000_000;
/// A temporal or numeric task gets a second opinion only up to this many operators, and with this many expanded states.
/// Extra time from the user lifts both limits.
const TIMED_OPERATORS: usize = 150;
const TIMED_EXPANSIONS: u64 = 50_000;

/// A second opinion on the robots' plan.
pub struct JointSearch;

/// Whether the classical planner suits, with each step's cost or duration as its length.
fn is_sequential(space: &Space<'_>) -> bool {
    let model = space.task.model;
    space.has_separable_parts() || model.timing.is_empty() && !model.objective.is_makespan()
}

impl Optimiser for JointSearch {
    fn stage(&self) -> PlanningStage {
        PlanningStage::JointSearch
    }

    fn suits(&self, space: &Space<'_>, _: &Plan) -> bool {
        let (task, request) = (space.task, space.task.request);
        let is_timed = !space.is_propositional() && temporal::is_needed(task) && space.has_everybody();
        let is_small = space.joint.task.operators.len() <= TIMED_OPERATORS || request.extra_time().is_some();
        request.is_unconstrained() && (is_sequential(space) || is_timed && is_small)
    }

    fn propose(&self, space: &Space<'_>, plan: &Plan) -> Proposal {
        let better = if is_sequential(space) {
            cheapest(space).and_then(|found| space.candidate(&found.acts, plan))
        } else {
            let expansions = space.task.request.extra_time().is_none().then_some(TIMED_EXPANSIONS);
            let found = temporal::alternative(space.task, space.countdown, expansions);
            found.map(|found| Plan { origin: plan.origin.max(Origin::Improved), ..found })
        };
        Proposal { plan: better, bound: 0 }
    }
}

/// A plan with few steps or, under a metric, with little cost.
fn cheapest(space: &Space<'_>) -> Option<lamma_planner::Plan> {
    let (model, cancel) = (space.task.model, space.task.cancel);
    let expansions = Some(SECOND_OPINION / space.joint.task.operators.len().max(1_000) as u64);
    let limits = Limits { expansions, time: space.countdown.left(), ..Limits::default() };
    let mut priced = None;
    if !model.objective.is_makespan() {
        let (mut domain, skills) = space.team.joint(&space.members);
        price(&mut domain, &model.objective.by_name());
        let mut problem =
            joint_problem(&space.team, &space.state.facts, &skills, &space.task.final_goal().goal);
        problem.metric = minimise_time(&mut domain);
        priced = Some(lamma_planner::ground(&domain, &problem, &limits.for_grounding(cancel)).ok()?);
    }
    match lamma_planner::solve(
        priced.as_ref().unwrap_or(&space.joint.task),
        &SearchOptions::default(),
        &limits,
        cancel,
    ) {
        Outcome::Found(plan) => Some(plan),
        Outcome::Unsolvable(_) | Outcome::GaveUp(_) => None,
    }
}

/// The grounded task and a plan for it, where the robots have none.
pub(super) fn search(
    task: &DecomposedTask<'_>,
    countdown: Countdown,
    expansions: Option<u64>,
) -> Result<(JointTask, Plan), NoAllocation> {
    let (team, request, goal) = (&*task.model.team, task.request, task.final_goal().goal);
    let (available, facts) = (&request.available[..], &request.state.facts);
    let grounding = task.model.time_limit.for_grounding(task.cancel);
    let joint = JointTask::within(team, available, facts, &goal, &grounding).map_err(NoAllocation::GaveUp)?;
    let outcome = timed(task, countdown, |time| {
        let limits = Limits { time, expansions, memory_bytes: Some(MEMORY) };
        lamma_planner::solve(&joint.task, &SearchOptions::default(), &limits, task.cancel)
    });
    match outcome {
        Outcome::Found(found) => {
            let draft = Draft::of(task.model, &found.acts);
            let draft = draft.ok_or(NoAllocation::GaveUp("the joint plan is not valid".into()))?;
            let plan =
                Plan::new(task, draft, Origin::Joint).map_err(|invalid| NoAllocation::GaveUp(invalid.why))?;
            Ok((joint, plan))
        }
        Outcome::GaveUp(why) => Err(NoAllocation::GaveUp(why.to_string())),
        Outcome::Unsolvable(proof) => {
            let limits = Limits { expansions: Some(REASON_EXPANSIONS), ..Limits::default() };
            let obstacles = Obstacles { team, available };
            let reason = why_infeasible(obstacles, facts, &goal, &limits, task.cancel);
            let reason = reason.unwrap_or_else(|| with_causes(obstacles, facts, &goal, &proof));
            Err(NoAllocation::Infeasible(format!("the team cannot reach the goal: {reason}")))
        }
    }
}
