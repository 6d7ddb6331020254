//! The table of jobs of a problem's own goal, as the readers of instructions take it.

use std::collections::BTreeSet;

use lamma_lm::world::Job;
use lamma_pddl::ast::Condition;
use lamma_planner::GroundCondition;
use lamma_planner::interpreter::InterpretError;

use super::job_index::{JobIndex, only_fact};
use super::project::{Division, project_jobs};
use super::lots::Lot;
use super::model::Model;
use super::request::Request;
use crate::mission::understand::MissionSpec;

/// A job for each part of a goal, and for each that they imply in the request's state.
pub fn job_list(request: &Request, goal: &Condition) -> Result<Vec<Job>, InterpretError> {
    let (model, index) = (Model::new(request)?, JobIndex::new(&request.team, &request.timing));
    let (mut lots, mut others, mut seen) = (Vec::new(), Vec::new(), BTreeSet::new());
    for part in goal.conjuncts().into_iter().filter(|part| seen.insert(part.to_string())) {
        match (only_fact(part), model.interpreter.ground_condition(part)?) {
            (Some(fact), literal @ GroundCondition::Literal(_))
                if model.changing.contains(&fact.predicate) =>
            {
                lots.push(Lot::new(&model, 0, literal));
            }
            _ => others.push(Job {
                name: part.to_string(),
                goal: part.clone(),
                after: Vec::new(),
                is_implied: false,
            }),
        }
    }
    let subgoals = MissionSpec::of_goal(goal).subgoals;
    let jobs = project_jobs(&model, &model.start, &subgoals, lots, Division::All).into_iter().map(|job| Job {
        name: only_fact(&job.lot.goal).map_or_else(|| job.lot.goal.to_string(), |fact| index.name(&fact)),
        after: job.after.into_iter().collect(),
        is_implied: job.lot.is_implied,
        goal: job.lot.goal,
    });
    Ok(jobs.chain(others).collect())
}
