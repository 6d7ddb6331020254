//! What the arbiter is told of a run beside its world.

use lamma_machine::household::team::reset_on_return;
use lamma_pddl::Name;
use lamma_pddl::multi_agent::TeamTask;
use lamma_simulator::{Site, WorldOptions};
use lamma_world::time_unit;

use crate::error::Failure;
use crate::run::spec::RunSpec;
use crate::run::world::World;

/// Timing and executors. Only a standing team's objects may change.
pub(crate) fn world_options(spec: &RunSpec, world: &World, standing: bool) -> Result<WorldOptions, Failure> {
    let endpoints = spec.endpoints()?;
    let real = spec.agents().filter(|(_, name)| endpoints.contains_key(*name)).map(|(agent, _)| agent);
    let options = WorldOptions::default().with_timing(spec.timing()?).with_executors(real);
    let options = options.with_constraints(spec.source.task_constraints()?.formulas);
    let options = options.with_hidden(spec.hidden()?);
    match world {
        World::Household(_) => Ok(options.with_reset_on_return(reset_on_return())),
        World::Team(task) if standing => Ok(options.with_site(site(spec, task)?)),
        World::Team(_) => Ok(options),
    }
}

/// With the `time_unit` of the world, if it has one and there are executors.
pub(crate) fn with_wall_clock(options: WorldOptions, spec: &RunSpec) -> Result<WorldOptions, Failure> {
    if spec.executors.is_empty() {
        return Ok(options);
    }
    Ok(match spec.source.user_world()?.and_then(|world| time_unit(&world.settings)) {
        Some(unit) => options.with_time_unit(unit),
        None => options,
    })
}

impl RunSpec {
    /// Refuses executors that would meet timed literals at no defined time, and so keep no window or deadline.
    pub fn check_clock(&self) -> Result<(), Failure> {
        if self.executors.is_empty() || self.solve_only || self.timing()?.literals.is_empty() {
            return Ok(());
        }
        if self.source.user_world()?.is_some_and(|world| time_unit(&world.settings).is_some()) {
            return Ok(());
        }
        Err(Failure::bad_input(
            "the problem has timed literals, and executors can only keep them if a unit of time has a real duration: \
             put a line such as `time_unit = \"1s\"` at the top of world.toml in the folder that you pass as --world",
        ))
    }
}

fn site(spec: &RunSpec, task: &TeamTask) -> Result<Site, Failure> {
    let agent_types: Vec<Name> = match spec.source.user_world()? {
        Some(world) => world.agent_types.clone(),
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
