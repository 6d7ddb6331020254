//! Schedules jobs for which robots wait: jobs with an order, a crew or a set-up, together with stations, time windows,
//! loads and batteries.
//!
//! A job is one or two *nodes*, such as loading and unloading. A node has a *seat* for each *agent* that it occupies, and
//! an agent is a robot or a station. A solution is a topological list of the nodes, with their seats filled. One pass
//! over the list gives the earliest starts. A reverse pass gives each node's *tail*, the longest path from its start to
//! the end, and the latest start that the deadlines allow. These price an insertion in constant time, including the
//! delay to other robots.
//!
//! The search is ruin and recreate under simulated annealing. A removed node stays in the list without agents, which
//! preserves the order among the others. Lateness is a penalty, so a first schedule always exists. If jobs are optional, or
//! stay late, `selection` chooses among them with the same moves.

mod activities;
mod aim;
mod choice;
mod course;
mod crew;
mod gap;
mod insertion;
mod kept;
mod margins;
mod model;
mod repair;
mod ruin;
mod search;
mod selection;
mod stage;
#[cfg(test)]
mod tests;
mod timetable;
mod ways;

use crate::effort::Effort;
use crate::ids::{JobId, RobotId};
use crate::problem::{NEVER, Problem};
use crate::schedule::{NoSchedule, Schedule};

/// Beyond so many pairs of a job and a robot, polishing would take longer than the search before it.
const MOST_POLISHED: usize = 50_000;

/// Whether some job has an order, a crew or a set-up, or is optional.
pub(crate) fn is_project(problem: &Problem) -> bool {
    let mut recipes = problem.jobs.iter().flat_map(|job| &job.recipes);
    !problem.setups.is_empty()
        || problem.jobs.iter().any(|job| {
            !job.after.is_empty() || !job.follows.is_empty() || job.wait > 0 || job.worth.is_optional
        })
        || recipes.any(|recipe| recipe.is_crew)
}

/// Whether independent jobs have deadlines, and nothing that the search of a project would ignore.
pub(crate) fn may_choose(problem: &Problem) -> bool {
    has_only_deadlines(problem) && problem.robots.iter().all(|robot| robot.initial.is_empty())
}

/// Whether independent jobs need margins, which only the search of a project plans.
pub(crate) fn needs_margins(problem: &Problem) -> bool {
    problem.spread > 0.0 && has_only_deadlines(problem) && model::Project::new(problem).is_ok()
}

/// Whether the search of a project ignores nothing of a problem.
pub(crate) fn can_search(problem: &Problem) -> bool {
    !has_costs(problem) && model::Project::new(problem).is_ok()
}

fn operations(problem: &Problem) -> impl Iterator<Item = &crate::Operation> {
    let subjobs = problem.jobs.iter().flat_map(|job| &job.recipes).flat_map(|recipe| &recipe.subjobs);
    subjobs.flat_map(|subjob| &subjob.modes).flat_map(|mode| &mode.operations)
}

fn has_costs(problem: &Problem) -> bool {
    let mut legs = problem.networks.iter().flat_map(|network| &network.legs);
    operations(problem).any(|operation| operation.cost != 0.0) || legs.any(|leg| leg.cost != 0.0)
}

fn has_only_deadlines(problem: &Problem) -> bool {
    operations(problem).any(|operation| operation.latest < NEVER) && !has_costs(problem)
}

/// Whether so many independent jobs are late in a first schedule that the choice among them is all that matters.
pub(crate) fn is_overloaded(problem: &Problem, effort: Effort<'_>) -> bool {
    may_choose(problem) && model::Project::new(problem).is_ok_and(|it| search::is_overloaded(&it, effort))
}

pub(crate) fn solve(problem: &Problem, effort: Effort<'_>) -> Result<Schedule, NoSchedule> {
    let project = model::Project::new(problem)?;
    let timetable = repair::search(&project, effort)?;
    Ok(activities::schedule(&project, &timetable))
}

pub(crate) fn cannot_finish(problem: &Problem) -> Vec<RobotId> {
    let Ok(project) = model::Project::new(problem) else { return Vec::new() };
    let effort = Effort { factor: 0.0, seed: 0, stop: &|| false };
    let mut best = search::Search::new(&project, kept::Kept::new(), effort).best;
    best.find_starts(&project);
    let is_stuck = |robot: &RobotId| {
        best.routes[robot.0].faults > 0 || best.is_late(&project, project.origin_node(robot.0) + 1)
    };
    RobotId::all(project.robots()).filter(is_stuck).collect()
}

pub(crate) fn fit_alone(problem: &Problem, jobs: &[JobId]) -> Option<Vec<bool>> {
    let project = model::Project::new(problem).ok()?;
    let effort = Effort { factor: 1.0, seed: 0, stop: &|| false };
    Some(search::Search::new(&project, kept::Kept::new(), effort).fit_alone(jobs))
}

/// A schedule that is no longer than the given one, with less travel and earlier ends. `None` if that is not wanted, or if
/// the problem has what a project cannot.
pub(crate) fn polished(problem: &Problem, schedule: &Schedule, effort: Effort<'_>) -> Option<Schedule> {
    let is_first_plan = problem.robots.iter().all(|robot| robot.initial.is_empty());
    let is_small = problem.jobs.len() * problem.robots.len() <= MOST_POLISHED;
    if !problem.is_polished
        || !is_first_plan
        || !is_small
        || schedule.cost != 0.0
        || !schedule.left_out.is_empty()
    {
        return None;
    }
    let project = model::Project::new(problem).ok()?;
    let timetable = search::polish(&project, schedule, effort)?;
    Some(activities::schedule(&project, &timetable))
}
