//! What the reader of a run's instruction knows of the world, and what its reading is judged by.

use lamma_lm::read_back;
use lamma_lm::world::{Meaning, Vocabulary};
use lamma_pddl::ast::Init;
use lamma_pddl::parse_condition;
use lamma_planning::mission::understand::{MissionSpec, ScoreGoal};
use lamma_world::{World, parse_goal};

use super::spec::RunSpec;
use super::user_world::{vocabulary, words};
use super::world::{self, Task, WorldSource};
use crate::error::Failure;

/// The world's words with its robots' actions and its initial numbers, for an instruction that is read at time 0.
pub(crate) fn at_start(world: &World) -> Result<Vocabulary, Failure> {
    Ok(with_start(vocabulary(world)?, world))
}

fn with_start(vocabulary: Vocabulary, world: &World) -> Vocabulary {
    let value = |item: &Init| {
        if let Init::Value(term, value) = item { Some((term.clone(), value.value())) } else { None }
    };
    let abilities = world.task.agents.iter().map(|agent| (agent.name.clone(), agent.actions.clone()));
    vocabulary
        .with_abilities(abilities.collect())
        .with_values(world.task.init.iter().filter_map(value).collect())
        .at_start(lamma_world::time_unit(&world.settings))
        .with_clock(!world.timing.durative.is_empty())
}

/// The goal of `--goal` in English, in a world of the user's own.
pub(crate) fn read_back_of_goal(source: &WorldSource) -> Option<String> {
    let Task::Condition(goal) = source.task()? else { return None };
    let world = source.user_world().ok()??;
    let fact = |item: &Init| if let Init::Fact(fact) = item { Some(fact.clone()) } else { None };
    let facts = world.task.init.iter().filter_map(fact).collect();
    Some(read_back(
        &Meaning::of_goal(&parse_condition(goal).ok()?),
        &with_start(words(&world).ok()?, &world),
        &facts,
    ))
}

impl RunSpec {
    /// The PDDL goal that judges the run, however its instruction is read.
    pub fn judging_goal(&self, world: &world::World) -> Result<Option<ScoreGoal>, Failure> {
        let Some(goal) = &self.options.judged_by else { return Ok(None) };
        let goal = match world {
            world::World::Household(setup) => parse_goal(goal, &setup.domain, &setup.objects)?,
            world::World::Team(task) => parse_goal(goal, &task.domain, &task.objects)?,
        };
        Ok(Some(MissionSpec::of_goal(&goal).goal))
    }
}
