//! The jobs of a world's own goal that the readers of instructions may know.

use std::sync::Arc;

use lamma_lm::world::Job;
use lamma_pddl::ast::{Condition, Init};
use lamma_planning::auction::Request;
use lamma_planning::plan::job_index::only_fact;
use lamma_planning::plan::job_list::job_list;
use lamma_planning::team::Team;
use lamma_world::World;

/// The required jobs, the optional ones and those that they imply, but none that has yet to be discovered. There are none if the goal does not fit the present
/// objects, as in a standing team that has removed one.
pub(super) fn known_jobs(world: &World) -> Vec<Job> {
    let required = world.final_places.removed_from(&world.task.goal);
    let mut goals = Vec::from_iter(required.conjuncts().into_iter().cloned());
    if world.constraints.has_only_rewards() {
        let preferences = world.constraints.formulas.iter().flat_map(|formula| formula.preferences());
        let closed = preferences.filter(|(variables, ..)| variables.is_empty());
        goals.extend(closed.filter_map(|(.., formula)| formula.as_goal()));
    }
    let is_hidden =
        |goal: &Condition| only_fact(goal).is_some_and(|fact| world.found_by.0.contains_key(&fact));
    goals.retain(|goal| !is_hidden(goal));
    if goals.is_empty() {
        return Vec::new();
    }
    let team = Arc::new(Team::of_world(&world.task));
    let fact = |item: &Init| if let Init::Fact(fact) = item { Some(fact.clone()) } else { None };
    let state = team.state(world.task.init.iter().filter_map(fact).collect());
    let request = Request { timing: Arc::new(world.timing.clone()), ..Request::new(team, state) };
    let mut jobs = job_list(&request, &Condition::And(goals)).unwrap_or_default();
    if !world.found_by.0.is_empty() {
        jobs = without(jobs, |job| is_hidden(&job.goal));
    }
    // What is implied depends on the true state.
    if !world.hidden.is_empty() {
        jobs = without(jobs, |job| job.is_implied);
    }
    jobs
}

fn without(mut jobs: Vec<Job>, is_dropped: impl Fn(&Job) -> bool) -> Vec<Job> {
    let kept = Vec::from_iter((0..jobs.len()).filter(|&at| !is_dropped(&jobs[at])));
    jobs.retain(|job| !is_dropped(job));
    for job in &mut jobs {
        job.after = job.after.iter().filter_map(|at| kept.binary_search(at).ok()).collect();
    }
    jobs
}
