//! The goals that a run is judged by.

use std::collections::BTreeSet;

use lamma_machine::household::decompose::score_goal;
use lamma_pddl::ast::Condition;
use lamma_pddl::multi_agent::TeamTask;
use lamma_planning::mission::understand::MissionSpec;
use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::{World, WorldSource};

/// What a run is judged by: what the coordinator understood, with the task's own final goal where it has one.
pub fn mission(
    spec: &RunSpec,
    world: &World,
    understood: Option<MissionSpec>,
) -> Result<MissionSpec, Failure> {
    let given = if let World::Team(task) = world { &task.goal } else { &Condition::TRUE };
    let mut mission = understood.unwrap_or_else(|| MissionSpec::of_goal(given));
    if !spec.method.divide {
        mission = mission.undivided();
    }
    if let (WorldSource::Household(household), World::Household(setup)) = (&spec.source, world)
        && let Some(entries) = &household.score
    {
        mission.goal = score_goal(setup, entries).map_err(Failure::bad_input)?;
    }
    mission.goal = spec.judging_goal(world)?.unwrap_or(mission.goal);
    Ok(mission)
}

/// The task, if its goal is the run's: a fact for each job, required or not, and none for a final place.
fn given_task<'w>(spec: &RunSpec, world: &'w World) -> Option<&'w TeamTask> {
    match (&spec.source, world) {
        (WorldSource::Pddl(_), World::Team(task)) if task.goal != Condition::TRUE => Some(task),
        _ => None,
    }
}

/// The facts of the run's goal that its mission is not judged by.
pub fn optional_facts<'w>(spec: &RunSpec, world: &'w World, mission: &'w MissionSpec) -> Vec<&'w Condition> {
    if spec.instruction().is_some() {
        return mission.optional_subgoals().map(|subgoal| &subgoal.goal).collect();
    }
    let mut facts = given_task(spec, world).map(|task| task.goal.conjuncts()).unwrap_or_default();
    let items = mission.goal.groups.iter().flat_map(|group| &group.items);
    let required = BTreeSet::from_iter(items.map(|item| &item.condition));
    facts.retain(|fact| !required.contains(fact));
    facts
}
