//! A user's own PDDL world as the source of a run: where its files are, how each process loads them, and the vocabulary
//! in which instructions for it are read.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use lamma_lm::world::{Job, Vocabulary};
use lamma_pddl::Name;
use lamma_pddl::ast::Init;
use lamma_pddl::multi_agent::TeamTask;
use lamma_planning::auction::Request;
use lamma_planning::jobs::index::JobIndex;
use lamma_planning::jobs::{Jobs, Scene};
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::job_list::job_list;
use lamma_planning::team::Team;
use lamma_world::{Sight, World, WorldError};
use serde::{Deserialize, Serialize};

use crate::error::{Failure, diagnostics};
use crate::pddl_task::{domain_of_robots, warn_of_repairs};

/// The longest name of a robot, in bytes: with a suffix it must fit a file name.
const LONGEST_NAME: usize = 200;

/// Where a world's files are.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Location {
    /// A world's folder.
    Folder(PathBuf),
    /// An ordinary domain and problem.
    Task(PathBuf, PathBuf),
}

/// How a world is loaded, in every process that sees it whole.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct UserWorld {
    /// Its files.
    pub location: Location,
    /// The types of the robots; if empty, the world's own or inferred ones.
    pub agent_types: Vec<String>,
    /// Only so many robots take part.
    pub first: Option<usize>,
    /// The team sees what the world hides.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reveal: bool,
}

impl UserWorld {
    /// The world in a folder.
    pub fn folder(folder: &Path) -> Result<Self, Failure> {
        Ok(UserWorld {
            location: Location::Folder(absolute(folder)?),
            agent_types: Vec::new(),
            first: None,
            reveal: false,
        })
    }

    /// An ordinary PDDL task as a world.
    pub fn task(domain: &Path, problem: &Path) -> Result<Self, Failure> {
        let location = Location::Task(absolute(domain)?, absolute(problem)?);
        Ok(UserWorld { location, agent_types: Vec::new(), first: None, reveal: false })
    }

    /// Sets the agent types from `--agent-type`. The value `auto` names none, so that they are inferred.
    #[must_use]
    pub fn with_agent_types(self, types: &[String]) -> Self {
        let types = types.iter().map(|name| name.trim()).filter(|name| !name.is_empty() && *name != "auto");
        UserWorld { agent_types: types.map(String::from).collect(), ..self }
    }

    /// With `--reveal`, or without.
    #[must_use]
    pub fn revealing(self, reveal: bool) -> Self {
        UserWorld { reveal, ..self }
    }

    /// Reads the files.
    pub fn load(&self) -> Result<World, Failure> {
        let sight = if self.reveal { Sight::Revealed } else { Sight::AsDeclared };
        let world = match &self.location {
            Location::Folder(folder) => World::load_seeing(folder, &self.agent_types, sight)?,
            Location::Task(domain, problem) => {
                World::of_task_seeing(domain, problem, &self.agent_types, sight)?
            }
        };
        if let Some((problem, domains)) = world.sources.split_last() {
            domains.iter().for_each(|domain| warn_of_repairs(domain, problem));
            check_robot_names(&world.task, Path::new(&*problem.name))?;
        }
        Ok(world.first(self.first.unwrap_or(usize::MAX)))
    }
}

/// Refuses robot names that cannot be part of a file name, since a robot's files in the run's folder are named after
/// it.
pub(super) fn check_robot_names(task: &TeamTask, problem: &Path) -> Result<(), Failure> {
    let mut names = task.agents.iter().map(|agent| agent.name.as_str());
    let Some(name) = names.find(|name| name.contains('/') || name.len() > LONGEST_NAME) else {
        return Ok(());
    };
    Err(Failure::bad_input(format!(
        "{}: rename the robot `{name}`: its name is used for files, so it cannot contain `/` or have more than \
         {LONGEST_NAME} characters",
        problem.display()
    )))
}

/// The words in which instructions for a world are read, with its table of jobs.
pub fn vocabulary(world: &World) -> Result<Vocabulary, Failure> {
    Ok(words(world)?.with_jobs(known_jobs(world).unwrap_or_default()))
}

/// The jobs of a world's own goal that the readers of instructions may know. `None` if it has none, or if they do not fit the
/// present objects, as in a standing team that has removed one.
fn known_jobs(world: &World) -> Option<Vec<Job>> {
    let required = MissionSpec::of_goal(&world.final_places.removed_from(&world.task.goal)).goal;
    if required.groups.is_empty() && !world.constraints.has_only_rewards() {
        return None;
    }
    let team = Arc::new(Team::of_world(&world.task));
    let fact = |item: &Init| if let Init::Fact(fact) = item { Some(fact.clone()) } else { None };
    let state = team.state(world.task.init.iter().filter_map(fact).collect());
    let (interpreter, index) = (&team.interpreter().ok()?, &JobIndex::new(&team, &world.timing));
    interpreter.ground_condition(&required.joint()).ok()?;
    let hidden = world.hidden.0.keys().cloned().collect();
    let scene = Scene { interpreter, index, state: &|| Some(state.clone()), hidden };
    let jobs = Arc::new(Jobs::of(&scene, &required, Some(&world.constraints)).found_by(&world.found_by.0));
    let request = Request { timing: Arc::new(world.timing.clone()), jobs, ..Request::new(team, state) };
    job_list(&request, index, world.hidden.is_empty()).ok()
}

/// The same without the jobs.
pub(super) fn words(world: &World) -> Result<Vocabulary, Failure> {
    let domain = domain_of_robots(&world.task.domain, world.on_lost.as_ref());
    let robots = Vec::from_iter(world.task.agents.iter().map(|agent| agent.name.clone()));
    let vocabulary = Vocabulary::new(&domain, &world.task.objects, &robots)
        .with_timed_literals(world.timing.literals.clone());
    let vocabulary = world.sources.iter().fold(vocabulary, |words, source| words.with_comments(&source.text));
    let named =
        vocabulary.with_names(&world.settings.names).and_then(|words| words.with_names(&node_names(world)));
    named.and_then(|words| words.with_phrases(&world.settings.phrases)).map_err(Failure::bad_input)
}

/// The ids of the layout's nodes whose letters PDDL cannot spell. People know those places by no other name.
fn node_names(world: &World) -> BTreeMap<String, Vec<String>> {
    let objects = BTreeSet::from_iter(world.task.objects.iter().map(|object| &object.name));
    let is_object = |place: &str| objects.contains(&Name::new(place));
    let nodes = lamma_world::layout(&world.settings).places.iter();
    let foreign = nodes.filter(|(place, node)| !node.id.is_ascii() && is_object(place));
    foreign.map(|(place, node)| (place.clone(), vec![node.id.clone()])).collect()
}

pub(super) fn absolute(path: &Path) -> Result<PathBuf, Failure> {
    std::path::absolute(path).map_err(|e| Failure::unreadable(path, &e))
}

impl From<WorldError> for Failure {
    fn from(error: WorldError) -> Self {
        let diagnostics = match &error {
            WorldError::Pddl(report) => diagnostics(report),
            WorldError::Disagreement(both) => both.iter().flat_map(diagnostics).collect(),
            _ => Vec::new(),
        };
        Failure { diagnostics, ..Failure::bad_input(error) }
    }
}
