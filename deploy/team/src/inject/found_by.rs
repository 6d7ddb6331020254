//! The jobs of a run that other jobs discover, and what they cannot be combined with.

use std::collections::BTreeSet;

use lamma_pddl::ast::Condition;
use lamma_planning::jobs::index::only_fact;
use lamma_planning::mission::understand::MissionSpec;
use lamma_world::FoundBy;

use crate::error::Failure;
use crate::run::spec::RunSpec;
use crate::run::world::World;

fn refusal(what: &str) -> Failure {
    Failure::bad_input(format!(
        "the world has jobs that other jobs discover (`found_by`), which cannot be combined with {what}. With --reveal, \
         the team knows all jobs from the start"
    ))
}

impl RunSpec {
    /// The hidden jobs of its world. There are none with `--reveal`.
    pub fn found_by(&self) -> Result<FoundBy, Failure> {
        Ok(self.source.user_world()?.map(|world| world.found_by.clone()).unwrap_or_default())
    }

    /// Refuses hidden jobs in a standing team.
    pub fn check_standing_jobs(&self) -> Result<(), Failure> {
        if self.found_by()?.0.is_empty() {
            return Ok(());
        }
        Err(refusal(
            "a standing team: use `lamma run`, or remove `found_by` and submit each job when it is found",
        ))
    }
}

/// Whether the run has hidden jobs. Refuses what they cannot be combined with.
pub(super) fn check(spec: &RunSpec, world: &World) -> Result<bool, Failure> {
    let (found_by, World::Team(task)) = (spec.found_by()?.0, world) else { return Ok(false) };
    if found_by.is_empty() {
        return Ok(false);
    }
    let parts = task.goal.conjuncts();
    let conflicts = [
        (spec.solve_only, "`solve`, which carries out no step: use `lamma run`"),
        (!spec.executors.is_empty(), "executors: remove --executor"),
        (spec.options.coordinator.given_plan.is_some(), "--execute-plan, since a fixed plan cannot react"),
        (!spec.method.divide, "--without S, which merges all goals into one job"),
        (!spec.hidden()?.is_empty(), "hidden state"),
        (!spec.source.has_at_most_rewards()?, "constraints, or preferences other than rewards"),
        (parts.iter().any(|part| matches!(part, Condition::Forall(..))), "a `forall` goal: list its facts"),
    ];
    if let Some((_, what)) = conflicts.into_iter().find(|(applies, _)| *applies) {
        return Err(refusal(what));
    }
    let required = spec.source.with_preferences(MissionSpec::of_goal(&task.goal)).goal;
    let items = required.groups.iter().flat_map(|group| &group.items);
    let required = BTreeSet::from_iter(items.filter_map(|item| only_fact(&item.condition)));
    for job in parts.into_iter().filter_map(only_fact) {
        if let Some(finder) = found_by.get(&job).filter(|finder| !required.contains(*finder)) {
            return Err(Failure::bad_input(format!(
                "{job} is found by {finder}, which the goal does not require: add that fact to the goal, or pass --reveal"
            )));
        }
    }
    Ok(true)
}
