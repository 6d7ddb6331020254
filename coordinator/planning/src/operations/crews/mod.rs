//! Plans goals whose robots join and leave their tasks by steps of their own. A crew that acts in one step is read in
//! `operations::seats` instead.
//!
//! No single robot has a bid for such a task, so its needs are found by trying it in the interpreter. A goal that needs
//! anything else is left to the other allocators, usually at its first literal.
//!
//! `tasks` reads the goal with a `trial` of each task, `travel` reads the map, `project` has the scheduler choose the
//! crews and their order, and `steps` turns the result into timed steps.

mod actions;
mod chaining;
mod declined;
mod project;
mod schemas;
mod script;
mod steps;
mod tasks;
mod templates;
mod timing;
mod travel;
mod trial;

use std::sync::atomic::Ordering;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundCondition;
use lamma_schedule::Effort;
use lamma_structure::{Finding, count, personal};

use super::expand::Budget;
use crate::mission::result::Origin;
use crate::plan::Plan;
use crate::plan::task::DecomposedTask;
use actions::Actions;
use declined::{Cause, Declined};
use steps::Steps;
use tasks::{MOST_TASKS, Tasks};
use travel::{Travel, map_for};
use trial::Trial;

/// A validated plan for the whole goal. `None` if the goal has no crews, or the request is not one for this scheduler.
pub(crate) fn plan(task: &mut DecomposedTask<'_>, budget: Budget<'_>) -> Result<Option<Plan>, Declined> {
    let Some(actions) = actions(task) else { return Ok(None) };
    let mut trial = Trial::new(&actions, task.cancel);
    let Some(tasks) = tasks(task, &mut trial)? else { return Ok(None) };
    let map = map_for(task, &tasks).ok_or_else(|| trial.declined(Cause::Travel))?;
    let mut travel = Travel::new(&map, &actions, &tasks).ok_or_else(|| trial.declined(Cause::Travel))?;
    let stop = || budget.is_over();
    let effort = Effort { factor: budget.factor, seed: 0, stop: &stop };
    let team = (travel.robots.clone(), travel.networks());
    let assignments = project::assign((&tasks.all, &travel.sites), team, map.clock, effort);
    // The trials have found a crew for each task, and no cycle, so only a missing way can prevent a schedule.
    let assignments = assignments.map_err(|_| trial.declined(Cause::Travel))?;
    let steps = Steps::of(&mut trial, &tasks.all, &assignments, &mut travel, &goal(task, &actions))?;
    task.plan_of(&steps, &task.goals(), Origin::Joint)
        .map(Some)
        .map_err(|why| trial.declined(Cause::Invalid(why)))
}

/// What `lamma show` says of such a goal.
pub(crate) fn finding(task: &DecomposedTask<'_>) -> Option<Finding> {
    let actions = actions(task)?;
    let tasks = tasks(task, &mut Trial::new(&actions, task.cancel)).ok()??;
    Travel::new(&map_for(task, &tasks)?, &actions, &tasks)?;
    let largest = tasks.all.iter().map(|task| task.roles.len()).max()?;
    let precedences = tasks.all.iter().map(|task| task.after.len()).sum();
    let text = format!(
        "{} for up to {largest} robots each, with {}",
        count(tasks.all.len(), "task"),
        count(precedences, "precedence constraint")
    );
    Some(Finding { kind: "crews", text })
}

/// For each need of a task at a place: how many robots it takes, and for each robot that can fill it the fact of its being there.
pub(crate) fn needs_at_places(task: &DecomposedTask<'_>) -> Vec<(usize, Vec<GroundAtom>)> {
    let Some(actions) = actions(task) else { return Vec::new() };
    let Ok(Some(tasks)) = tasks(task, &mut Trial::new(&actions, task.cancel)) else { return Vec::new() };
    let mut needs = Vec::new();
    for one in &tasks.all {
        let Some(place) = &one.place else { continue };
        for (need, robots) in one.needs.iter().enumerate() {
            let facts = robots.iter().map(|&robot| personal(place, actions.name(robot)));
            needs.push((one.roles.iter().filter(|&&own| own == need).count(), Vec::from_iter(facts)));
        }
    }
    needs
}

/// `None` unless a first plan of least makespan is wanted, in a world whose actions could make up a crew.
fn actions<'a>(task: &DecomposedTask<'a>) -> Option<Actions<'a>> {
    let (request, model) = (task.request, task.model);
    let is_first_plan = request.kept.is_empty() && request.delays.is_empty() && request.busy_for.is_empty();
    let is_plain = !request.is_provisional()
        && !request.has_own_method()
        && request.uncertainty.is_none()
        && request.hinted.is_none()
        && request.constraints.optional.is_empty()
        && model.minimises_makespan();
    let has_durations = !model.timing.durative.is_empty() && model.timing.literals.is_empty();
    if !is_first_plan || !is_plain || !has_durations || task.lots.len() > MOST_TASKS || task.has_demands() {
        return None;
    }
    Actions::new(model, &request.available)
}

fn goal(task: &DecomposedTask<'_>, actions: &Actions<'_>) -> GroundCondition {
    let mut goal = task.final_goal().ground;
    actions.define(&mut goal);
    goal
}

/// `None` if no task is seen to need several robots.
fn tasks(task: &DecomposedTask<'_>, trial: &mut Trial<'_>) -> Result<Option<Tasks>, Declined> {
    match Tasks::of(trial, &goal(task, trial.actions)) {
        Ok(tasks) => Ok(tasks.all.iter().any(|task| task.roles.len() > 1).then_some(tasks)),
        Err(declined) if trial.memory.has_crew && !task.cancel.load(Ordering::Relaxed) => Err(declined),
        Err(_) => Ok(None),
    }
}
