//! Decides whether the scheduler plans a goal as a *project*: with the order among its jobs, their crews and the robots'
//! set-ups. Each bid then covers only its own job.

use lamma_structure::JobId;

use super::bidding::market::Market;
use crate::operations::{Analysis, Goal, Tooling, crew_actions, needs_crew, planned_tooling};
use crate::plan::jobs::{Division, table};
use crate::plan::request::Request;

/// The jobs of a project, each with its lot, and what the scheduler is to set up.
pub(super) struct Project<'a> {
    pub lots: Vec<usize>,
    pub goals: Vec<Goal>,
    pub tooling: Tooling<'a>,
}

/// Whether the scheduler is free to choose the robots for the least time, and they need no lift.
fn suits_a_project(request: &Request, analysis: &Analysis<'_>) -> bool {
    let is_plain = request.allocator.is_none() && request.uncertainty.is_none();
    is_plain && analysis.map.vehicles.is_empty() && analysis.model.objective.is_makespan()
}

fn needs_router(analysis: &Analysis<'_>) -> bool {
    analysis.map.has_traffic() || analysis.map.has_poses()
}

/// Whether the scheduler's times are also those of the plan.
pub(super) fn is_unrouted(request: &Request, analysis: &Analysis<'_>) -> bool {
    suits_a_project(request, analysis) && !needs_router(analysis)
}

/// `None` if the jobs have no order, crew or set-up, or if the world has what the search of a project lacks.
pub(super) fn project<'a>(
    market: &Market<'_>,
    analysis: &Analysis<'a>,
    lots: &[usize],
    goals: &[Goal],
) -> Option<Project<'a>> {
    let (request, model) = (market.request, market.model);
    if !suits_a_project(request, analysis) {
        return None;
    }
    let (state, given) = (analysis.world.state, goals.iter().map(|goal| goal.lot.clone()).collect());
    let jobs = table(model, state, &request.subgoals, given, Division::All);
    // A part of a divided lot may hold already. No job comes after such a part.
    let mut numbers = Vec::new();
    let mut project = Project { lots: Vec::new(), goals: Vec::new(), tooling: Tooling::default() };
    for job in &jobs {
        numbers.push(JobId(project.goals.len()));
        if !job.lot.holds(model, state) {
            project.goals.push(analysis.goal_for(&job.lot, goals[job.source].eligible.clone())?);
            project.lots.push(lots[job.source]);
        }
    }
    for (job, goal) in jobs.into_iter().filter(|job| !job.lot.holds(model, state)).zip(&mut project.goals) {
        goal.after = job.after.iter().map(|&other| numbers[other]).collect();
        (goal.given, goal.is_implied) = (job.given, job.is_implied);
    }
    project.tooling = planned_tooling(analysis, &project.goals);
    let crews = crew_actions(model);
    let has_crews = project.goals.iter().any(|goal| needs_crew(model, &crews, goal));
    let has_order = project.goals.iter().any(|goal| !goal.after.is_empty());
    // The router lets a robot wait for the end of another's step, but cannot have two begin together.
    let is_project =
        if has_crews { !needs_router(analysis) } else { has_order || !project.tooling.actions.is_empty() };
    is_project.then_some(project)
}
