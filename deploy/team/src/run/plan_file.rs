//! What a team did or plans to do, as a plan for the user's own PDDL files.

use lamma_pddl::Name;
use lamma_planner::GroundAct;
use lamma_planning::mission::result::{ActionResult, RunResult};

use super::world::{World, WorldSource};
use crate::error::Failure;

/// One action a line, in the format that validators read; with times and durations if the task is temporal.
pub fn plan_text(source: &WorldSource, seed: u64, result: &RunResult) -> Result<String, Failure> {
    let source = source.unveiled();
    let (world, user_world, timing) = (source.world(seed)?, source.user_world()?, source.timing()?);
    let line = |step: &ActionResult| {
        let (action, mut args) = match &world {
            World::Team(task) => task.compiled_act(&step.robot, &step.action, &step.args),
            World::Household(_) => (
                Name::new(&step.action),
                [&step.robot].into_iter().chain(&step.args).map(Name::new).collect(),
            ),
        };
        match (&user_world, &world) {
            (Some(world), _) => args = world.written_order(&action, args),
            (None, World::Team(task)) if task.agentless.contains(&action) => drop(args.remove(0)),
            _ => {}
        }
        let durative = timing.durative.iter().any(|durative| durative.name == action);
        let act = GroundAct { action, args };
        match (timing.is_empty(), durative) {
            (true, _) => format!("{act}\n"),
            (false, false) => format!("{:.6}: {act}\n", step.start),
            (false, true) => format!("{:.6}: {act} [{}]\n", step.start, step.duration),
        }
    };
    Ok(result.plan.actions.iter().map(line).collect())
}
