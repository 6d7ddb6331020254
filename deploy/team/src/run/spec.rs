//! A run, as it is written into its folder for the processes to find.

mod options;
pub(crate) mod stored_world;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use lamma_lm::{Extra, Wording};
use lamma_machine::fleet::patience::Patience;
use lamma_machine::machine::{Options, Tidy};
use lamma_pddl::Hidden;
use lamma_planning::mission::instruction::Instruction;
use lamma_planning::mission::method::Method;
use lamma_protocol::{AgentId, is_channel};
use lamma_world::{Conduct, conduct};
use serde::{Deserialize, Serialize};

use crate::error::Failure;
use crate::executor::{Endpoint, Executors, Site};
use crate::fault::grammar::Fault;
use crate::fault::{bus_faults, capability};
use crate::own_methods;
use crate::permissions::Permissions;
use crate::run::events::{self, ScriptLine};
use crate::run::model_usage::Price;
use crate::run::world::{Task, World, WorldSource};

pub use options::RunOptions;

/// Who allocates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Allocator {
    /// The allocator, for the shortest makespan.
    Shortest,
    /// The language model, taken as it is.
    Lm,
}

/// Everything the processes of a run need to know.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RunSpec {
    /// Names the run; unique on the host.
    pub id: String,
    /// Seed of everything drawn by chance.
    pub seed: u64,
    /// What it is about.
    pub source: WorldSource,
    /// Best known makespan and the robot-steps it needs.
    pub reference: Option<(f64, f64)>,
    /// Who decides which robot gets a sub-task.
    pub allocator: Allocator,
    /// The way from the instruction to a plan.
    #[serde(default)]
    pub method: Method,
    /// Stop when the plan is combined.
    pub solve_only: bool,
    /// The language model.
    pub lm: LmSpec,
    /// What may be spent on a shorter plan and the proof of how short it can be, in milliseconds; a little if
    /// nothing is said.
    pub makespan_ms: Option<u64>,
    /// Give up after this many milliseconds.
    pub time_limit_ms: u64,
    /// How long a time step takes, in milliseconds.
    pub step_ms: u64,
    /// What happens without the team, by script.
    pub events: Vec<ScriptLine>,
    /// And so many events more, drawn by the seed.
    pub random_events: u32,
    /// How long the others are waited for.
    #[serde(default)]
    pub patience: Patience,
    /// The optional settings.
    #[serde(default)]
    pub options: RunOptions,
    /// Robots that live on other hosts, by the host's name.
    #[serde(default)]
    pub away: BTreeMap<String, Vec<u16>>,
    /// Faults that are injected into every process's bus, as `--fault-bus` takes them.
    #[serde(default)]
    pub fault_bus: Option<String>,
    /// How long after its death a robot is started again, in milliseconds; if at all.
    #[serde(default)]
    pub back_ms: Option<u64>,
    /// Host the robots in so many processes instead of one each.
    #[serde(default)]
    pub workers: Option<u16>,
    /// Faults at their moments, as `--fault` takes them.
    #[serde(default)]
    pub inject: Vec<Fault>,
    /// The programs that carry out robots' steps.
    #[serde(default, skip_serializing_if = "Executors::is_empty")]
    pub executors: Executors,
    /// It leaves no record of what happened.
    #[serde(default)]
    pub unrecorded: bool,
    /// The `lamma` executable that the processes are started from; by default, the running one.
    #[serde(skip)]
    pub executable: Option<PathBuf>,
}

/// Which language model, without its key.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct LmSpec {
    /// `offline`, `openai`, `record:FILE`, `replay:FILE`.
    pub spec: String,
    /// Base URL.
    pub url: Option<String>,
    /// Model name.
    pub model: Option<String>,
    /// The server's only model when the team was started. A process that restarts does not need the server to know it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub listed_model: Option<String>,
    /// A file that adds to the embedded lexicon.
    #[serde(default)]
    pub lexicon: Option<PathBuf>,
    /// What a chat model is told and asked for.
    #[serde(default)]
    pub wording: Wording,
    /// A folder of questions in place of the built-in ones.
    #[serde(default)]
    pub prompts: Option<PathBuf>,
    /// Its first answer is taken; none is sent back for repair.
    #[serde(default)]
    pub unchecked: bool,
    /// The embedded default does not step in for it.
    #[serde(default)]
    pub alone: bool,
    /// How long it may take over an instruction; half of the run's time if nothing is said.
    #[serde(default)]
    pub timeout_ms: Option<u64>,
    /// Tokens of an answer.
    #[serde(default)]
    pub longest: Option<u32>,
    /// Tokens of all questions and answers together.
    #[serde(default)]
    pub budget: Option<u64>,
    /// Fields that are added to each request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extra: Option<Extra>,
    /// What its tokens cost.
    #[serde(default)]
    pub price: Option<Price>,
    /// Where it is written down what a chat model has done.
    #[serde(default)]
    pub account: Option<PathBuf>,
}

impl LmSpec {
    /// Whether it is the embedded default as it comes.
    pub fn is_built_in(&self) -> bool {
        self.spec == "offline" && self.lexicon.is_none()
    }

    /// Whether a server answers for it.
    pub fn is_served(&self) -> bool {
        self.spec == "openai" || self.spec.starts_with("record:")
    }

    /// Asks the server for its only model, if none is named. If it cannot tell, the last answer stays. Without one, the
    /// process that needs the model reports why.
    pub(crate) fn note_listed_model(&mut self) {
        let (base_url, model, insecure) =
            (self.url.clone(), self.model.clone(), Permissions::current().insecure);
        let options = lamma_lm::Options { base_url, model, insecure, ..Default::default() };
        if self.is_served()
            && options.model_name().is_none()
            && let Ok(name) = options.only_model()
        {
            self.listed_model = Some(name);
        }
    }
}

/// The host of the coordinator and the simulator.
pub const HUB: &str = "hub";

/// Bound of one search in a robot or the coordinator, in expanded states.
pub const EXPANSIONS: u64 = 200_000;

impl RunSpec {
    /// A run with the defaults of `lamma run`.
    pub fn new(source: WorldSource) -> RunSpec {
        let coordinator = Options { tidy: Tidy::Default, ..Options::default() };
        RunSpec {
            id: String::new(),
            seed: 0,
            source,
            reference: None,
            allocator: Allocator::Shortest,
            method: Method::default(),
            solve_only: false,
            lm: LmSpec { spec: "offline".into(), ..LmSpec::default() },
            makespan_ms: None,
            time_limit_ms: 120_000,
            step_ms: 0,
            events: Vec::new(),
            random_events: 0,
            patience: Patience::default(),
            options: RunOptions { coordinator, ..RunOptions::default() },
            away: BTreeMap::new(),
            fault_bus: None,
            back_ms: None,
            workers: None,
            inject: Vec::new(),
            executors: Executors::default(),
            unrecorded: false,
            executable: None,
        }
    }

    /// The world of the run; the same for the same spec, in every process.
    pub fn world(&self) -> Result<World, Failure> {
        let mut world = self.source.world(self.seed)?;
        if let World::Team(task) = &mut world {
            capability::guard(task, &self.inject);
        }
        Ok(world)
    }

    /// The durative actions and timed literals that belong to [`RunSpec::world`].
    pub fn timing(&self) -> Result<lamma_pddl::Timing, Failure> {
        let mut timing = self.source.timing()?;
        capability::guard_durative(&mut timing, &self.inject);
        Ok(timing)
    }

    /// What the team does not see of [`RunSpec::world`].
    pub fn hidden(&self) -> Result<Hidden, Failure> {
        if self.options.hide
            && let World::Household(setup) = self.world()?
        {
            return Ok(lamma_domains::hidden(&setup));
        }
        Ok(self.source.user_world()?.map(|world| world.hidden.clone()).unwrap_or_default())
    }

    /// The `[on_request]` and `[restore]` of `world`, which is [`RunSpec::world`]. Only a household needs it.
    pub fn conduct(&self, world: Option<&World>) -> Result<Conduct, Failure> {
        if let Some(World::Household(setup)) = world {
            let settings = lamma_domains::SETTINGS;
            return Conduct::parse(settings, &setup.domain, &setup.objects).map_err(Failure::fault);
        }
        Ok(self.source.user_world()?.map(|world| conduct(&world).clone()).unwrap_or_default())
    }

    /// How many robots the team has.
    pub fn team_size(&self) -> u16 {
        u16::try_from(self.source.names().len()).unwrap_or(u16::MAX)
    }

    /// The members of the team.
    pub fn agents(&self) -> impl Iterator<Item = (AgentId, &str)> {
        (0..).map(AgentId).zip(self.source.names())
    }

    /// The executor of each robot that has one. A run that only plans starts none.
    pub fn endpoints(&self) -> Result<BTreeMap<String, Endpoint>, Failure> {
        let endpoints = self.executors.assign(&self.source.names()).map_err(Failure::bad_input)?;
        Ok(if self.solve_only { BTreeMap::new() } else { endpoints })
    }

    /// The world as vehicles know it, if a robot is one.
    pub(crate) fn site(&self) -> Result<Option<Site>, Failure> {
        let mut vehicles = self.endpoints()?;
        vehicles.retain(|_, endpoint| matches!(endpoint, Endpoint::Vehicle { .. }));
        if vehicles.is_empty() {
            return Ok(None);
        }
        let unfit = |why: &dyn std::fmt::Display| Failure::bad_input(format!("--executor vda5050: {why}"));
        let world = self.source.user_world()?.ok_or_else(|| unfit(&"vehicles need a --world"))?;
        Site::of(&world, |robot| vehicles.contains_key(robot)).map(Some).map_err(|why| unfit(&why))
    }

    /// Brings the file up to date in which robots find what their vehicles know of the world.
    pub fn write_site(&self, folder: &Path) -> Result<(), Failure> {
        let Some(site) = self.site()? else { return Ok(()) };
        let path = Site::file(folder);
        let json = serde_json::to_vec(&site).map_err(Failure::fault)?;
        // A team must resume on a full disk too.
        if fs::read(&path).is_ok_and(|stored| stored == json) {
            return Ok(());
        }
        fs::write(&path, json).map_err(|e| Failure::io("write", &path, &e))
    }

    /// How many robots share a process.
    pub(crate) fn per_seat(&self) -> u16 {
        self.workers.map_or(1, |workers| self.first_slots().div_ceil(workers.max(1)).max(1))
    }

    /// The slots before the first that a standing team's added robots take turns in. Those have no name here. The
    /// equipment's channels share no process with robots, so they end these slots too.
    pub(crate) fn first_slots(&self) -> u16 {
        self.agents()
            .find(|(_, name)| name.is_empty() || is_channel(name))
            .map_or(self.team_size(), |(agent, _)| agent.0)
    }

    /// The spec with the names of added robots in their slots.
    pub fn with_robots(&self, robots: impl IntoIterator<Item = (u16, String)>) -> RunSpec {
        let mut spec = self.clone();
        if let WorldSource::Pddl(files) = &mut spec.source {
            for (slot, name) in robots {
                files.agents.resize(files.agents.len().max(usize::from(slot) + 1), String::new());
                files.agents[usize::from(slot)] = name;
            }
        }
        spec
    }

    /// The instruction, if the task is one.
    pub fn instruction(&self) -> Option<Instruction> {
        match self.source.task()? {
            Task::Instruction { text, assume } => Some(Instruction {
                text: text.clone(),
                assume: *assume,
                deadline: Duration::from_millis(self.lm.timeout_ms.unwrap_or(self.time_limit_ms / 2)),
            }),
            Task::Goal(_) | Task::Condition(_) | Task::OwnGoal(_) => None,
        }
    }

    /// The faults of `--fault`, in the order of their numbers: the [ongoing](Fault::is_ongoing) ones last.
    pub fn injected(&self) -> Vec<Fault> {
        let mut faults = self.inject.clone();
        faults.sort_by_key(Fault::is_ongoing);
        faults
    }

    /// All faults, in the order of their numbers: the [injected](RunSpec::injected) ones, the events, and those of the bus.
    pub fn faults(&self) -> Result<Vec<Fault>, Failure> {
        let mut faults = self.injected();
        if self.has_events()
            && let World::Household(setup) = self.source.world(self.seed)?
        {
            let script =
                [self.events.clone(), events::random(&setup, self.random_events, self.seed)].concat();
            for line in &script {
                faults.push(line.fault(&setup)?);
            }
        }
        if let Some(text) = &self.fault_bus {
            faults.extend(bus_faults::faults(text, &self.source.names()).map_err(Failure::bad_input)?);
        }
        Ok(faults)
    }

    /// Whether it has a script of events, or draws some.
    pub fn has_events(&self) -> bool {
        !self.events.is_empty() || self.random_events > 0
    }

    /// Writes the spec and each robot's own domain into the folder of the run.
    pub fn write(&self, folder: &Path, world: &World) -> Result<(), Failure> {
        self.endpoints()?;
        self.check_clock()?;
        own_methods::check(&self.options.coordinator.own_methods, self.method, &self.source.robot_names())?;
        let robots = folder.join("robots");
        fs::create_dir_all(&robots).map_err(|e| Failure::io("create", &robots, &e))?;
        let write =
            |path: PathBuf, text: String| fs::write(&path, text).map_err(|e| Failure::io("write", &path, &e));
        let json = serde_json::to_string_pretty(self).map_err(|e| Failure::fault(e.to_string()))?;
        write(folder.join("run.json"), json)?;
        self.write_site(folder)?;
        match (&self.source, world) {
            (_, World::Household(setup)) => {
                for member in &setup.members {
                    write(domain_file(folder, &member.name), member.domain.to_string())?;
                }
            }
            // Each agent has its own files.
            (WorldSource::Factored(_), World::Team(_)) => {}
            (_, World::Team(task)) => {
                for agent in task.agents.iter().filter(|agent| !is_channel(agent.name.as_str())) {
                    write(domain_file(folder, agent.name.as_str()), task.domain_of(agent).to_string())?;
                }
            }
        }
        Ok(())
    }

    /// Reads the spec back. A standing team's world is the copy in its folder, which no edit changes while it is up.
    pub fn read(folder: &Path) -> Result<Arc<RunSpec>, Failure> {
        let mut spec = RunSpec::read_as_written(folder)?;
        let copy = folder.join(stored_world::FOLDER);
        if let (WorldSource::Pddl(files), true) = (&mut spec.source, copy.is_dir()) {
            stored_world::point_to(files, &copy);
        }
        Ok(Arc::new(spec))
    }

    pub(crate) fn read_as_written(folder: &Path) -> Result<RunSpec, Failure> {
        let path = folder.join("run.json");
        let text = fs::read_to_string(&path).map_err(|e| Failure::io("read", &path, &e))?;
        serde_json::from_str(&text).map_err(|e| Failure::fault(format!("{}: {e}", path.display())))
    }
}

/// Where a robot finds its own domain: the only file of the run that it reads beside the spec.
pub fn domain_file(folder: &Path, robot: &str) -> PathBuf {
    folder.join("robots").join(format!("{robot}.pddl"))
}
