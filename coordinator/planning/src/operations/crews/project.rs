//! Tasks as a problem for the scheduler, and its schedule as the crew of each task.

use lamma_schedule::{
    ANYWHERE, Effort, Job, Kind, Mode, Network, NoSchedule, Operation, Problem, Recipe, Robot, Site, Subjob,
};
use lamma_structure::{Clock, JobId, RobotId};

use super::tasks::Task;

/// A task with its crew.
pub(super) struct Assignment {
    pub task: JobId,
    /// Each robot with the number of the need that it fills.
    pub crew: Vec<(RobotId, usize)>,
}

/// The tasks in the order of their starts. `sites` has the site of each.
pub(super) fn assign(
    (tasks, sites): (&[Task], &[Site]),
    (robots, networks): (Vec<Robot>, Vec<Network>),
    clock: Clock,
    effort: Effort<'_>,
) -> Result<Vec<Assignment>, NoSchedule> {
    let team = robots.len();
    let mut problem = Problem { robots, networks, makespan_weight: 1.0, ..Problem::default() };
    for (task, &site) in tasks.iter().zip(sites) {
        let first_group = problem.groups.len();
        problem.groups.extend(task.needs.iter().cloned());
        if task.roles.is_empty() {
            // A task that takes only time gets a stand-in that does nothing else.
            problem.groups.push(vec![RobotId(problem.robots.len())]);
            problem.robots.push(Robot::at(0, ANYWHERE));
        }
        let seat = |need: &usize| {
            let operations = vec![Operation::at(site, clock.ticks(task.duration).max(1))];
            Subjob { modes: vec![Mode { group: first_group + need, operations }], ..Subjob::default() }
        };
        let subjobs =
            if task.roles.is_empty() { vec![seat(&0)] } else { task.roles.iter().map(seat).collect() };
        let after = task.after.iter().copied().collect();
        problem.jobs.push(Job { recipes: vec![Recipe { subjobs, is_crew: true }], after, ..Job::default() });
    }
    let schedule = lamma_schedule::solve(&problem, effort)?;
    if !schedule.left_out.is_empty() {
        return Err(NoSchedule::ImpossibleRoute);
    }
    let mut timed =
        Vec::from_iter(JobId::all(tasks.len()).map(|task| (0, Assignment { task, crew: Vec::new() })));
    for (robot, activities) in RobotId::each(&schedule.activities) {
        for activity in activities {
            let Kind::Operation(id) = activity.kind else { continue };
            let (start, assignment) = &mut timed[id.job];
            *start = activity.start;
            assignment.crew.extend((robot.0 < team).then(|| (robot, tasks[id.job].roles[id.subjob])));
        }
    }
    timed.sort_by_key(|(start, _)| *start);
    Ok(timed.into_iter().map(|(_, assignment)| assignment).collect())
}
