//! The jobs of a world's own goal as the readers of instructions take them: with the jobs that they imply, and their order.

use lamma_lm::world::Job as ListedJob;
use lamma_pddl::ast::Condition;
use lamma_planner::GroundCondition;
use lamma_planner::interpreter::InterpretError;

use super::lots::Lot;
use super::model::Model;
use super::project::{Division, project_jobs};
use super::request::Request;
use crate::jobs::index::{JobIndex, only_literal};
use crate::mission::understand::MissionSpec;

/// Lists the request's jobs, but none that has yet to be discovered. The state decides what they imply, so that is listed
/// only if `knows_state`.
pub fn job_list(
    request: &Request,
    index: &JobIndex,
    knows_state: bool,
) -> Result<Vec<ListedJob>, InterpretError> {
    let (model, jobs) = (Model::new(request)?, &request.jobs);
    let (mut lots, mut others) = (Vec::new(), Vec::new());
    for (_, job) in jobs.iter().filter(|(_, job)| job.found_by.is_none()) {
        match &job.ground {
            GroundCondition::Literal(it) if it.holds && model.changing.contains(&it.atom.predicate) => {
                lots.push(Lot::new(&model, 0, job.ground.clone()));
            }
            _ => others.push(ListedJob {
                name: job.name.clone(),
                goal: job.goal.clone(),
                after: Vec::new(),
                is_implied: false,
            }),
        }
    }
    let subgoals = MissionSpec::of_goal(&Condition::TRUE).subgoals;
    let all = project_jobs(&model, &model.start, &subgoals, lots, Division::All);
    let is_known = |lot: &Lot| !lot.is_implied || knows_state && jobs.find(&lot.goal).is_none();
    let known = Vec::from_iter((0..all.len()).filter(|&at| is_known(&all[at].lot)));
    let mut listed = Vec::new();
    for job in known.iter().map(|&at| &all[at]) {
        let goal = job.lot.goal.clone();
        listed.push(ListedJob {
            name: only_literal(&goal).map_or_else(|| goal.to_string(), |literal| index.name(&literal)),
            after: job.after.iter().filter_map(|at| known.binary_search(at).ok()).collect(),
            is_implied: job.lot.is_implied,
            goal,
        });
    }
    listed.extend(others);
    Ok(listed)
}
