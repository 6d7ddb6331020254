//! Whether a run has equipment, and with how many channels.

use lamma_pddl::Name;
use lamma_pddl::ast::Action;
use lamma_pddl::multi_agent::TeamTask;
use lamma_planner::Interpreter;
use lamma_protocol::{AgentId, EQUIPMENT, channel_name, is_channel};
use lamma_structure::actions::needs_no_robot;
use lamma_structure::fillers;

use super::spec::{RunSpec, stored_world};
use super::world::WorldSource;
use crate::error::Failure;

/// A standing team may get further objects.
const LEAST_CHANNELS: usize = 4;
/// Each has a thread and an endpoint on the bus.
const MOST_CHANNELS: usize = 32;

impl RunSpec {
    /// Gives the equipment its channels, if the world has actions without a robot. These stay with the robots where robots
    /// have executors and the equipment has none, since nothing may be simulated there that the user did not ask for.
    pub fn with_equipment(mut self) -> Result<RunSpec, Failure> {
        let has_executor = self.executors.has_equipment();
        if !has_executor && !self.executors.is_empty() {
            return Ok(self);
        }
        let count = self.source.user_world()?.map_or(0, |world| channel_count(&world.task));
        let is_name_taken = self.source.names().iter().any(|name| name.eq_ignore_ascii_case(EQUIPMENT));
        match &mut self.source {
            WorldSource::Pddl(files) if count > 0 && !is_name_taken => {
                files.agents.extend((1..=count).map(channel_name))
            }
            _ if !has_executor => {}
            _ if is_name_taken => {
                return Err(Failure::bad_input(format!("--equipment: rename the robot `{EQUIPMENT}`")));
            }
            _ => {
                return Err(Failure::bad_input(
                    "--equipment has no actions to execute: it needs a --world whose domain.pddl has an \
                     action without a robot. `lamma new --map FILE --controlled` generates such actions for \
                     doors and lifts",
                ));
            }
        }
        Ok(self)
    }

    /// Gives a standing team on a site channels for the waits that later rows may have, unless it has some.
    #[must_use]
    pub(crate) fn with_channels_for_rows(mut self) -> RunSpec {
        let is_needed = self.executors.is_empty()
            && self
                .source
                .names()
                .iter()
                .all(|name| !is_channel(name) && !name.eq_ignore_ascii_case(EQUIPMENT));
        if let WorldSource::Pddl(files) = &mut self.source
            && is_needed
            && stored_world::read(files)
                .is_ok_and(|contents| is_amendable(&lamma_site::for_service(contents)))
        {
            files.agents.extend((1..=LEAST_CHANNELS).map(channel_name));
        }
        self
    }

    /// The same run with robots that do all actions.
    #[must_use]
    pub fn without_equipment(mut self) -> RunSpec {
        if let WorldSource::Pddl(files) = &mut self.source {
            files.agents.retain(|name| !is_channel(name));
        }
        self
    }

    /// The members of the roster that are channels of the equipment.
    pub fn channels(&self) -> impl Iterator<Item = (AgentId, &str)> {
        self.agents().filter(|(_, name)| is_channel(name))
    }
}

impl WorldSource {
    /// The names of the roster without the equipment's channels.
    pub fn robot_names(&self) -> Vec<&str> {
        self.names().into_iter().filter(|name| !is_channel(name)).collect()
    }
}

fn is_amendable(contents: &stored_world::Contents) -> bool {
    let settings = contents
        .get(std::path::Path::new("world.toml"))
        .and_then(|it| toml::from_slice::<toml::Table>(it).ok());
    settings.is_some_and(|settings| settings.contains_key("is_amendable"))
}

/// One for each step without a robot that the types allow, within the limits.
fn channel_count(task: &TeamTask) -> usize {
    let actions = Vec::from_iter(task.domain.actions.iter().filter(|action| needs_no_robot(action)));
    // Where no action names a robot, the robots are all that acts.
    if actions.is_empty() || actions.len() == task.domain.actions.len() {
        return 0;
    }
    let Ok(interpreter) = Interpreter::new(&task.domain, &task.objects) else { return 0 };
    let instances = |action: &Action| {
        action.params[1..]
            .iter()
            .map(|param| fillers(&interpreter, param).len())
            .fold(1, usize::saturating_mul)
    };
    actions.into_iter().map(instances).fold(0, usize::saturating_add).clamp(LEAST_CHANNELS, MOST_CHANNELS)
}

/// The task's action and arguments for a recorded step. One of a channel gets any robot that has the action.
pub fn recorded_act(task: &TeamTask, member: &str, action: &str, args: &[String]) -> (Name, Vec<Name>) {
    let able =
        task.agents.iter().find(|agent| is_channel(member) && agent.actions.iter().any(|own| *own == action));
    task.compiled_act(able.map_or(member, |agent| agent.name.as_str()), action, args)
}
