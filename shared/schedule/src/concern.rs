//! Limits a repair to the robots that new jobs concern: those that get one, and those that exchange jobs with them.

use crate::ids::{JobId, RobotId};
use crate::model::Model;
use crate::route::Route;

/// For each job, a robot whose route has it.
pub(crate) fn robots_of_jobs(model: &Model<'_>, routes: &[Route]) -> Vec<Option<RobotId>> {
    let mut robots = vec![None; model.jobs.len()];
    for route in routes {
        for &operation in &route.operations {
            robots[model.job_of(operation)] = Some(route.robot);
        }
    }
    robots
}

/// Gives all other robots their initial routes back, whatever the search has made of them.
pub(crate) fn restore_unconcerned(model: &Model<'_>, initial: Vec<Route>, routes: &mut [Route]) {
    let (before, after) = (robots_of_jobs(model, &initial), robots_of_jobs(model, routes));
    let mut partners: Vec<Vec<RobotId>> = vec![Vec::new(); routes.len()];
    let mut open = Vec::new();
    for job in JobId::all(model.jobs.len()) {
        match (before[job], after[job]) {
            (None, Some(robot)) => open.push(robot),
            (Some(giver), Some(taker)) => {
                partners[giver].push(taker);
                partners[taker].push(giver);
            }
            (_, None) => {}
        }
    }
    let mut is_concerned = vec![false; routes.len()];
    while let Some(robot) = open.pop() {
        is_concerned[robot] = true;
        open.append(&mut partners[robot]);
    }
    for route in initial.into_iter().filter(|route| !is_concerned[route.robot]) {
        let robot = route.robot;
        routes[robot] = route;
    }
}
