//! What the arbiter is told of a run beside its world.

use lamma_coordinator::house::reset_on_return;
use lamma_pddl::Name;
use lamma_pddl::multi_agent::TeamTask;
use lamma_simulator::WorldOptions;
use lamma_simulator::internal::{Site, with_constraints, with_hidden, with_site, with_time_unit};
use lamma_world::internal::time_unit;

use crate::error::Failure;
use crate::run::spec::RunSpec;
use crate::run::world::World;

/// Timing and executors. Only a standing team's objects may change.
pub(crate) fn world_options(spec: &RunSpec, world: &World, standing: bool) -> Result<WorldOptions, Failure> {
    let endpoints = spec.endpoints()?;
    let real = spec.agents().filter(|(_, name)| endpoints.contains_key(*name)).map(|(agent, _)| agent);
    let options = WorldOptions::default().with_timing(spec.timing()?).with_executors(real);
    let options = with_constraints(options, spec.source.task_constraints()?.formulas);
    let options = with_hidden(options, spec.hidden()?);
    match world {
        World::Household(_) => Ok(options.with_reset_on_return(reset_on_return())),
        World::Team(task) if standing => Ok(with_site(options, site(spec, task)?)),
        World::Team(_) => Ok(options),
    }
}

/// With the `time_unit` of the world, if it has one and there are executors.
pub(crate) fn with_wall_clock(options: WorldOptions, spec: &RunSpec) -> Result<WorldOptions, Failure> {
    if spec.executors.is_empty() {
        return Ok(options);
    }
    Ok(match spec.source.user_world()?.and_then(|world| time_unit(&world.settings)) {
        Some(unit) => with_time_unit(options, unit),
        None => options,
    })
}

/// What to say at the start of a run whose executors would meet timed literals at no defined time.
pub fn clock_note(spec: &RunSpec) -> Option<&'static str> {
    if spec.executors.is_empty() || spec.solve_only || spec.timing().ok()?.literals.is_empty() {
        return None;
    }
    let unit = spec.source.user_world().ok()?.and_then(|world| time_unit(&world.settings));
    unit.is_none().then_some(
        "timed literals are not tied to the wall clock, so executors will start \
         each step as soon as the plan's \
         order allows; to change this, set `time_unit` in world.toml (for example, time_unit = \"1s\")",
    )
}

fn site(spec: &RunSpec, task: &TeamTask) -> Result<Site, Failure> {
    let agent_types: Vec<Name> = match spec.source.user_world()? {
        Some(world) => world.agent_types,
        None => {
            let robots =
                task.objects.iter().filter(|object| task.agents.iter().any(|a| a.name == object.name));
            robots.flat_map(|robot| robot.types.clone()).collect()
        }
    };
    // No robot has the empty name, so only a value for all robots applies to it.
    let with_another = [spec.source.names(), vec![""]].concat();
    let executor_for_all = spec.executors.assign(&with_another).is_ok_and(|all| all.contains_key(""));
    Ok(Site { agent_types, robot_slots: spec.options.robot_slots.unwrap_or(0), executor_for_all })
}
