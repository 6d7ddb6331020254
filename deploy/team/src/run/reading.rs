//! What the reader of a run's instruction knows of the world.

use lamma_lm::world::Vocabulary;
use lamma_pddl::ast::Init;
use lamma_world::World;

use super::user_world::vocabulary;
use crate::error::Failure;

/// The world's words with its robots' actions and its initial numbers, for an instruction that is read at time 0.
pub(crate) fn at_start(world: &World) -> Result<Vocabulary, Failure> {
    let value = |item: &Init| {
        if let Init::Value(term, value) = item { Some((term.clone(), value.value())) } else { None }
    };
    let abilities = world.task.agents.iter().map(|agent| (agent.name.clone(), agent.actions.clone()));
    Ok(vocabulary(world)?
        .with_abilities(abilities.collect())
        .with_values(world.task.init.iter().filter_map(value).collect())
        .at_start(lamma_world::internal::time_unit(&world.settings)))
}
