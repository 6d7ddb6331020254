//! Assigns jobs to robots and sequences their operations. Internal to lamma, and no interface.
//!
//! The scheduler knows nothing of PDDL. Jobs that have an order, a crew, a set-up or a reward form a *project*, whose search prices
//! waiting, and chooses among the jobs if time is short. For other jobs, ruin and recreate builds routes as if robots never waited for each other. Where they share
//! resources or hand work over, simulated annealing then improves the routes and the order on each resource together.
//!
//! Effort is counted and the random numbers have a fixed seed, so a problem always gives the same schedule.

mod annealing;
mod classes;
mod concern;
mod construction;
mod edit;
mod effort;
mod events;
mod ids;
mod insertion;
mod margin;
mod matching;
mod model;
mod neighbourhood;
mod problem;
mod project;
mod ranking;
mod recharging;
mod route;
mod route_cache;
mod ruin_recreate;
mod schedule;
mod sequencing;
#[cfg(test)]
mod tests;

pub use effort::Effort;
pub use events::Kind;
pub use ids::{ANYWHERE, JobId, RobotId, Site};
use lamma_roadmap::Random;
pub use margin::{margin, typical_step};
pub use matching::Matching;
pub use problem::*;
pub use ranking::MOST_TIERS;
pub use schedule::{Activity, ActivityId, NoSchedule, Schedule};

use model::Model;

/// The best schedule that is found, with the jobs that fit nowhere left out.
pub fn solve(problem: &Problem, effort: Effort<'_>) -> Result<Schedule, NoSchedule> {
    if !ranking::is_ranked(problem) {
        solve_unranked(problem, effort)
    } else if project::can_search(problem) {
        ranking::solve(problem, effort, &project::solve)
    } else {
        ranking::solve(problem, effort, &solve_unranked)
    }
}

fn solve_unranked(problem: &Problem, effort: Effort<'_>) -> Result<Schedule, NoSchedule> {
    if is_searched_as_project(problem) || project::is_overloaded(problem, effort) {
        return project::solve(problem, effort);
    }
    let schedule = solve_independent(problem, effort)?;
    // Only the search of a project exchanges jobs for those that are left out.
    let could_fit = |&job: &JobId| !problem.jobs[job].recipes.is_empty();
    if project::may_choose(problem)
        && schedule.left_out.iter().any(could_fit)
        && let Ok(other) = project::solve(problem, effort)
        && other.left_out.len() < schedule.left_out.len()
    {
        return Ok(other);
    }
    Ok(schedule)
}

/// Whether [`Problem::repair`] and [`Problem::spread`] apply to a problem.
pub fn is_searched_as_project(problem: &Problem) -> bool {
    project::is_project(problem)
        || project::needs_margins(problem)
        || ranking::is_ranked(problem) && project::can_search(problem)
}

/// The robots that lack the time or the charge for the way to their ends, even without jobs. Empty if that is not known.
pub fn cannot_finish(problem: &Problem) -> Vec<RobotId> {
    project::cannot_finish(problem)
}

/// For each of these jobs: whether a schedule is found that has only it and the jobs before it. `None` if the problem has
/// what a project cannot.
pub fn fit_alone(problem: &Problem, jobs: &[JobId]) -> Option<Vec<bool>> {
    project::fit_alone(problem, jobs)
}

fn solve_independent(problem: &Problem, effort: Effort<'_>) -> Result<Schedule, NoSchedule> {
    let model = Model::new(problem);
    let mut random = Random::new(effort.seed);
    let mut routes = ruin_recreate::search(&model, effort, &mut random).ok_or(NoSchedule::ImpossibleRoute)?;
    let appended = construction::append_chains(&model, &mut routes);
    let mut sequencing =
        construction::first_sequencing(&model, &routes, &appended).ok_or(NoSchedule::Deadlock)?;
    if model.is_coupled {
        sequencing = annealing::search(&model, sequencing, effort, &mut random);
    }
    let sequencing = construction::without_late_jobs(&model, sequencing).ok_or(NoSchedule::Late)?;
    let schedule = Schedule::of(&model, &sequencing);
    Ok(project::polished(problem, &schedule, effort).unwrap_or(schedule))
}
