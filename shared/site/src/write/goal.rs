//! What a site's problem asks for: its required jobs, the robots' final places, and a preference for each reward.

use super::pddl::Goal;
use super::symbols::Symbols;
use super::work::result;
use crate::site::{Robot, Site};

pub(super) fn final_place(site: &Site, robot: &Robot) -> Option<String> {
    Some(format!("(robot-at {} {})", robot.label.name, site.place_name(robot.end?)))
}

impl Goal {
    pub fn of(site: &Site, symbols: &Symbols) -> Goal {
        let mut jobs =
            Vec::from_iter(site.jobs.iter().zip(required(site)).filter(|(job, _)| !job.is_implied));
        // Goals arrive object by object, in the order of the file.
        jobs.sort_by_key(|(job, _)| (job.object, job.verb));
        let mut goal = Goal::default();
        for (job, is_required) in jobs {
            let (fact, name) = (result(site, symbols, job), &job.label.name);
            goal.parts.extend(is_required.then(|| fact.clone()));
            if let Some(reward) = job.reward {
                goal.parts.push(format!("(preference {name} {fact})"));
                goal.penalties.push(format!("(* {reward} (is-violated {name}))"));
            }
        }
        goal.parts.extend(site.robots.iter().filter_map(|robot| final_place(site, robot)));
        goal
    }
}

/// For each job: whether it has no reward, finds another, or must come before such a job.
fn required(site: &Site) -> Vec<bool> {
    let before = site.predecessors();
    let mut is_required = Vec::from_iter(site.jobs.iter().map(|job| job.reward.is_none() && !job.is_implied));
    for finder in site.jobs.iter().filter_map(|job| job.found_by) {
        is_required[finder] = true;
    }
    let mut open = Vec::from_iter((0..site.jobs.len()).filter(|&job| is_required[job]));
    while let Some(job) = open.pop() {
        for &first in &before[job] {
            if !std::mem::replace(&mut is_required[first], true) {
                open.push(first);
            }
        }
    }
    is_required
}
