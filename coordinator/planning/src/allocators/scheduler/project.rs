//! Decides whether the scheduler plans a goal as a *project*: with the order among its jobs, their crews and the robots'
//! set-ups. Each bid then covers only its own job.

use lamma_structure::JobId;

use crate::bidding::market::Market;
use crate::operations::{Analysis, Goal, Tooling, crew_actions, needs_crew, planned_tooling};
use crate::plan::project::{Division, project_jobs};
use crate::plan::request::Request;

/// The jobs of a project, each with its lot, and what the scheduler is to set up.
pub(super) struct Project<'a> {
    pub lots: Vec<usize>,
    pub goals: Vec<Goal>,
    pub tooling: Tooling<'a>,
}

/// Whether the scheduler knows all facts and plans for the least time, and the robots need no lift.
fn suits_a_project(request: &Request, analysis: &Analysis<'_>) -> bool {
    request.uncertainty.is_none()
        && analysis.map.vehicles.is_empty()
        && analysis.model.objective.is_makespan()
}

fn needs_router(analysis: &Analysis<'_>) -> bool {
    analysis.map.has_traffic() || analysis.map.has_poses()
}

/// Whether the scheduler's times and choices are also those of the plan.
pub(super) fn is_unrouted(request: &Request, analysis: &Analysis<'_>) -> bool {
    suits_a_project(request, analysis) && !needs_router(analysis) && request.allocator.is_none()
}

/// `None` if the jobs have no order, crew, set-up or reward, or if the world has what the search of a project lacks.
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
    // The user's allocator assigns lots, and these are divided already.
    let division = if request.allocator.is_some() { Division::Ordered } else { Division::All };
    let jobs = project_jobs(model, state, &request.subgoals, given, division);
    if request.allocator.is_some() && jobs.len() > lots.len() {
        return None;
    }
    // A part of a divided lot may hold already. No job comes after such a part.
    let mut numbers = Vec::new();
    let mut project = Project { lots: Vec::new(), goals: Vec::new(), tooling: Tooling::default() };
    for job in &jobs {
        numbers.push(JobId(project.goals.len()));
        if !job.lot.holds(model, state) {
            let eligible = if job.lot.is_implied && market.task.named.contains_key(&job.lot.subgoal) {
                analysis.robots_of(&market.task.helpers(job.lot.subgoal))
            } else {
                goals[job.source].eligible.clone()
            };
            project.goals.push(analysis.goal_for(&job.lot, eligible)?);
            project.lots.push(lots[job.source]);
        }
    }
    for (job, goal) in jobs.into_iter().filter(|job| !job.lot.holds(model, state)).zip(&mut project.goals) {
        goal.after = job.after.iter().map(|&other| numbers[other]).collect();
        (goal.given, goal.waits, goal.worth) = (job.given, job.waits, market.task.worth(&job.lot));
    }
    project.tooling = planned_tooling(analysis, &project.goals);
    let crews = crew_actions(model);
    let has_crews = project.goals.iter().any(|goal| needs_crew(model, &crews, goal));
    let has_order = project.goals.iter().any(|goal| !goal.after.is_empty() || !goal.waits.is_empty());
    // The router lets a robot wait for the end of another's step, but cannot have two begin together.
    let is_project = if has_crews {
        !needs_router(analysis)
    } else {
        has_order
            || request.is_ranked()
            || !project.tooling.actions.is_empty()
            || project.goals.iter().any(|goal| goal.worth.is_optional)
    };
    is_project.then_some(project)
}
