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

/// Whether the scheduler's times are those of the plan, and it is free to choose the robots for the least time.
pub(super) fn is_unrouted(request: &Request, analysis: &Analysis<'_>) -> bool {
    let map = &analysis.map;
    let needs_router = map.has_traffic() || map.has_poses() || !map.vehicles.is_empty();
    let is_plain = request.allocator.is_none() && request.uncertainty.is_none();
    !needs_router && is_plain && analysis.model.objective.is_makespan()
}

/// `None` if the jobs have no order, crew or set-up, or if the world has what the search of a project lacks.
pub(super) fn project<'a>(
    market: &Market<'_>,
    analysis: &Analysis<'a>,
    lots: &[usize],
    goals: &[Goal],
) -> Option<Project<'a>> {
    let (request, model) = (market.request, market.model);
    if !is_unrouted(request, analysis) {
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
    let is_coupled = |goal: &Goal| !goal.after.is_empty() || needs_crew(model, &crews, goal);
    (!project.tooling.actions.is_empty() || project.goals.iter().any(is_coupled)).then_some(project)
}
