//! The world of a written scenario and the options of its team, from which it builds the state machines as `lamma up` does.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_domains::WorldSetup;
use lamma_lm::LanguageModel;
use lamma_lm::world::Vocabulary;
use lamma_machine::fleet::patience::Patience;
use lamma_machine::household::decompose::interpret_in_household;
use lamma_machine::household::team::household_limits;
use lamma_machine::language::reference::ReadTurn;
use lamma_machine::language::turn::{TurnReader, TurnReading, Words};
use lamma_machine::machine::{Coordinator, CoordinatorConfig};
use lamma_pddl::Name;
use lamma_pddl::multi_agent::TeamAgent;
use lamma_planner::MakespanLimits;
use lamma_planning::mission::Mission;
use lamma_planning::mission::instruction::Instruction;
use lamma_planning::mission::method::Method;
use lamma_planning::plan::allocation::AllocationRule;
use lamma_planning::team::Team;
use lamma_protocol::{AgentId, Tick, channel_name, is_channel};
use lamma_simulator::{AgentSpec, Arbiter, Site, WorldConfig, WorldOptions};
use lamma_standing::{IDLE_ROBOT, IdleRule, Rules, SPOKEN_UNIT, Standing};
use lamma_world::{World, drain_factor, idle, time_unit};

use crate::sites::load_world;

/// As few as a real team has at least.
const CHANNELS: usize = 4;
/// A real team's limit for one search.
pub(super) const EXPANSIONS: u64 = 200_000;
/// The built-in model reads the real clock, so this is never reached.
const READING_LIMIT: Duration = Duration::from_secs(3_600);

/// Who carries the steps out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Execution {
    Simulated,
    /// As with `--executor`.
    Robots,
    /// As with `--executor` and `--equipment`.
    RobotsAndEquipment,
}

#[derive(Clone)]
pub enum Source {
    World(Box<World>),
    Household(Box<WorldSetup>),
}

#[derive(Clone)]
pub struct Setup {
    pub source: Source,
    pub execution: Execution,
    /// For one plan, in counted effort.
    pub time_limit_ms: u64,
    /// How long the executor takes for a unit of the world's time.
    pub unit_us: u64,
    /// Draws the delays of messages, and varies the steps' times by a tenth.
    pub seed: u64,
}

impl Setup {
    fn new(source: Source) -> Setup {
        Setup { source, execution: Execution::Robots, time_limit_ms: 10_000, unit_us: 50_000, seed: 0 }
    }

    pub fn of_world(world: World) -> Setup {
        Setup::new(Source::World(Box::new(world)))
    }

    /// The world of a domain, a problem and a `world.toml`.
    pub fn of_texts(domain: &str, problem: &str, settings: &str) -> Setup {
        let files = [("domain.pddl", domain), ("problem.pddl", problem), ("world.toml", settings)];
        Setup::of_world(
            load_world(files.map(|(name, text)| (name, text.into()))).expect("the texts are a world"),
        )
    }

    pub fn of_household(scene: &str, robots: &[&str]) -> Setup {
        let find =
            |name: &&str| lamma_domains::robots::find(name).expect("the catalogue has the robot").clone();
        let household = lamma_domains::setup(scene, &Vec::from_iter(robots.iter().map(find)), None, 0);
        Setup::new(Source::Household(Box::new(household.expect("the scene exists"))))
    }

    pub fn with_equipment(self) -> Setup {
        Setup { execution: Execution::RobotsAndEquipment, ..self }
    }

    pub(super) fn team(&self) -> Team {
        match &self.source {
            Source::Household(household) => lamma_machine::household::team::team(household),
            Source::World(world) => {
                let mut task = world.task.clone();
                if self.execution == Execution::RobotsAndEquipment {
                    let channel =
                        |number| TeamAgent { name: Name::new(channel_name(number)), actions: Vec::new() };
                    task.agents.extend((1..=CHANNELS).map(channel));
                }
                Team::of_world(&task)
            }
        }
    }

    pub(super) fn arbiter(&self) -> Arbiter {
        let agents = Vec::from_iter(self.team().members.into_iter().map(|member| AgentSpec {
            skills: member.domain.actions.iter().map(|action| action.name.clone()).collect(),
            name: member.name,
        }));
        let robot_slots = agents.len() as u16;
        let executor_for_all = self.execution != Execution::Simulated;
        let options = WorldOptions::default()
            .with_executors((0..robot_slots).map(AgentId).filter(|_| executor_for_all));
        let options = match &self.source {
            Source::Household(_) => {
                options.with_reset_on_return(lamma_machine::household::team::reset_on_return())
            }
            Source::World(world) => {
                let site = Site { agent_types: world.agent_types.clone(), robot_slots, executor_for_all };
                let options = options.with_timing(world.timing.clone()).with_site(site);
                options.with_constraints(world.constraints.formulas.clone()).with_hidden(world.hidden.clone())
            }
        };
        let (domain, objects, init, on_lost) = match self.source.clone() {
            Source::Household(it) => (it.domain, it.objects, it.init, it.on_lost),
            Source::World(it) => (it.task.domain, it.task.objects, it.task.init, it.on_lost),
        };
        let config = WorldConfig {
            domain,
            objects,
            init,
            agents,
            on_lost,
            step_ms: 0,
            events: Vec::new(),
            travel: None,
        };
        Arbiter::with_options(config, options).expect("the world can be set up").with_batched_frames()
    }

    pub(super) fn coordinator(&self, journal: &[String], now: Tick) -> Standing {
        let config = CoordinatorConfig {
            team: Arc::new(self.team()),
            mission: Mission::Divide(None),
            score: None,
            reference: None,
            method: Method::default(),
            rule: AllocationRule::Shortest,
            solve_only: false,
            expansions: EXPANSIONS,
            makespan: match self.source {
                Source::Household(_) => household_limits(),
                Source::World(_) => MakespanLimits::default(),
            },
            time_limit_ms: self.time_limit_ms,
            step_ms: 0,
            patience: Patience::default(),
        };
        let mut core = Coordinator::new(config).expect("the team makes sense");
        let mut rules = Rules::default();
        if let Source::World(world) = &self.source {
            core = core.with_hidden(world.hidden.clone()).with_timing(world.timing.clone());
            core = core.with_constraints(world.constraints.clone());
            rules.time_unit = time_unit(&world.settings);
            rules.drain_factor = drain_factor(&world.settings);
            rules.final_places.clone_from(&world.final_places.0);
            rules.idle = idle(&world.settings)
                .map(|idle| IdleRule { when: idle.when(IDLE_ROBOT), goal: idle.goal(IDLE_ROBOT) });
        }
        let team = Standing::resume(core, journal.iter().map(String::as_str), now);
        team.expect("the journal is the team's own").with_rules(rules)
    }

    /// Reads an instruction with the built-in model.
    pub(super) fn read(&self, turn: &TurnReading) -> ReadTurn {
        let mut model =
            lamma_lm::from_spec("offline", &lamma_lm::Options::default()).expect("the model is built in");
        let (model, cancel) = (model.as_mut(), &AtomicBool::new(false));
        let mut read = |words: Words<'_>| {
            TurnReader { model, words, deadline: READING_LIMIT, assume: false, cancel }
                .read_beside_others(turn)
        };
        match &self.source {
            Source::World(world) => read(Words::World(&vocabulary(world, &turn.team))),
            Source::Household(household) => {
                read(Words::Household(&|model: &mut dyn LanguageModel,
                                        facts: &_,
                                        instruction: &Instruction| {
                    interpret_in_household(model, household, facts, instruction, turn.is_tidy, cancel)
                }))
            }
        }
    }
}

fn vocabulary(world: &World, team: &Team) -> Vocabulary {
    let members = team.members.iter().map(|member| member.name.clone());
    let robots = Vec::from_iter(members.filter(|name| !is_channel(name.as_str())));
    Vocabulary::new(&team.domain, &team.objects, &robots)
        .with_names(&world.settings.names)
        .and_then(|words| words.with_phrases(&world.settings.phrases))
        .expect("the names and phrases fit the world")
        .at_start(time_unit(&world.settings).or(Some(SPOKEN_UNIT)))
}
