//! The coordinator process of a standing team: resumes the `Standing` state machine from its journal, and runs it with
//! the control socket and with worker threads for planning and for *readings*, which turn instructions and rules into
//! PDDL.

use std::path::Path;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use lamma_bus::Bus;
use lamma_bus::driver::{Settings, Worker, drive};
use lamma_lm::LanguageModel;
use lamma_lm::world::Vocabulary;
use lamma_machine::household::decompose::interpret_in_household;
use lamma_machine::language::reference::ReadTurn;
use lamma_machine::language::rule::{NoRule, RuleMeaning, RuleReading};
use lamma_machine::language::turn::{TurnReader, TurnReading, Words};
use lamma_machine::machine::work::{Done, Work};
use lamma_pddl::multi_agent::TeamAgent;
use lamma_planning::mission::instruction::Instruction;
use lamma_planning::mission::understand::Understood;
use lamma_planning::team::{Member, Team};
use lamma_protocol::Node;
use lamma_standing::{IDLE_ROBOT, IdleRule, Rules, SPOKEN_UNIT, Standing, StandingDone, StandingJob};
use lamma_world::{idle, time_unit};

use super::folder::TeamDir;
use super::models::{Models, parallel_readings};
use super::port::{ControlPort, Present};
use crate::error::Failure;
use crate::record::recorded;
use crate::run::model_usage::JointAccount;
use crate::run::spec::{LmSpec, RunSpec};
use crate::run::user_world::vocabulary;
use crate::run::world::World;
use crate::team::journals::Kept;
use crate::team::machines::{Parts, coordinator_parts};
use crate::team::reader::language_model;
use crate::team::roster;

/// Worker threads: one each for the auction, a check, a long plan and a rule, and one for a search that is slow to
/// notice its cancellation. The workers that read instructions come on top.
const WORKERS: usize = 5;

/// Runs the coordinator and its control socket until the team goes down.
pub fn coordinate(
    team: TeamDir,
    spec: &RunSpec,
    kept: Kept,
    bus: &mut dyn Bus,
    settings: Settings<'_>,
) -> Result<(), Failure> {
    let spec = &spec.with_robots(roster::read(team.path()).unwrap_or_default());
    let world = Arc::new(spec.world()?);
    let Parts { machine, mut workers } = coordinator_parts(spec, team.path(), None, || Ok(world.clone()))?;
    let planner = workers.pop().ok_or_else(|| Failure::fault("the coordinator has no worker"))?;
    let machine = Standing::resume(machine, kept.lines(), kept.now()).map_err(Failure::fault)?;
    let present = Present::default();
    let decomposer = Decomposer::new(spec, team.path(), world, present.clone())?;
    let rules = Rules {
        is_project: crate::run::project::is_project(spec)?,
        has_slow_model: spec.lm.is_served(),
        parallel_readings: parallel_readings(&spec.lm),
        reconsiders: spec.method.refinements > 0 && !matches!(*decomposer.world, World::Household(_)),
        ..decomposer.user_world.as_deref().map(rules).unwrap_or_default()
    };
    let machine = machine.with_rules(rules);
    let shared = Arc::new((Mutex::new(planner), decomposer));
    let worker = || -> Worker<StandingJob, StandingDone> {
        let shared = shared.clone();
        Box::new(move |job, cancel| match job {
            StandingJob::Core(work) => StandingDone::Core(match work {
                Work::ReadRule(rule) => Done::RuleRead(shared.1.read_rule(&rule, cancel)),
                Work::ReadTurn(turn) => Done::TurnRead(
                    shared
                        .1
                        .read(&turn, cancel)
                        .unwrap_or_else(|failure| Understood::Failed(failure.text).into()),
                ),
                work => work.run_without_model(cancel).unwrap_or_else(|question| {
                    shared.0.lock().unwrap_or_else(PoisonError::into_inner)(Work::Ask(*question), cancel)
                }),
            }),
            StandingJob::Check(check) => StandingDone::Checked(check.run(cancel)),
        })
    };
    let socket = team.socket();
    let mut port =
        ControlPort::open(team, &machine, present).map_err(|e| Failure::io("open", &socket, &e))?;
    drop(kept.records);
    let settings = Settings { journal: Some(kept.journal), ..settings };
    drive(
        &mut [(Node::Coordinator, machine)],
        bus,
        settings,
        (0..WORKERS + parallel_readings(&spec.lm)).map(|_| worker()).collect(),
        Some(&mut port),
    )
    .map(drop)
    .map_err(Failure::fault)
}

fn rules(world: &lamma_world::World) -> Rules {
    let idle = idle(&world.settings)
        .map(|idle| IdleRule { when: idle.when(IDLE_ROBOT), goal: idle.goal(IDLE_ROBOT) });
    let drain_factor = lamma_world::drain_factor(&world.settings);
    Rules {
        time_unit: time_unit(&world.settings),
        drain_factor,
        idle,
        final_places: world.final_places.0.clone(),
        ..Rules::default()
    }
}

/// The team's models, which share the event log and the account of tokens.
fn models(spec: &RunSpec, folder: &Path, timeout: Duration) -> Result<Models, Failure> {
    let account = spec.lm.account.as_deref().filter(|_| spec.lm.spec != "offline");
    let account = account.map(|file| JointAccount::new(file, spec.lm.price));
    let (lm, seed, pen) = (LmSpec { account: None, ..spec.lm.clone() }, spec.seed, spec.pen(folder));
    let temperature = spec.options.lm_temperature;
    let make = move || {
        let mut model = language_model(&lm, seed)?;
        if let Some(temperature) = temperature {
            model.adjust(lamma_lm::Setting::Temperature(temperature));
        }
        if let Some(account) = &account {
            model = account.of(model);
        }
        Ok(match &pen {
            Some(pen) => recorded(model, pen.clone(), crate::record::Cause::default()),
            None => model,
        })
    };
    Models::new(Box::new(make), parallel_readings(&spec.lm) > 1, timeout)
}

/// Reads the instructions of all missions, and the rules.
struct Decomposer {
    models: Models,
    world: Arc<World>,
    /// The user's world, if there is one, for the names and phrases in its settings.
    user_world: Option<Arc<lamma_world::World>>,
    present: Present,
    /// The vocabulary, cached with the team whose objects it was built for.
    vocabulary: Mutex<Option<(Arc<Team>, Arc<Vocabulary>)>>,
    deadline: Duration,
    assume: bool,
}

impl Decomposer {
    fn new(spec: &RunSpec, folder: &Path, world: Arc<World>, present: Present) -> Result<Self, Failure> {
        let deadline = Duration::from_millis(spec.lm.timeout_ms.unwrap_or(spec.time_limit_ms / 2));
        let user_world = spec.source.user_world()?;
        // Mistakes in the names and phrases show at the start.
        user_world.as_deref().map(vocabulary).transpose()?;
        Ok(Decomposer {
            models: models(spec, folder, deadline)?,
            world,
            user_world,
            present,
            vocabulary: Mutex::default(),
            deadline,
            assume: spec.instruction().is_some_and(|given| given.assume),
        })
    }

    fn read(&self, turn: &TurnReading, cancel: &AtomicBool) -> Result<ReadTurn, Failure> {
        let (deadline, assume) = (self.deadline, self.assume);
        if let World::Household(setup) = &*self.world {
            let read = |model: &mut dyn LanguageModel, facts: &_, instruction: &Instruction| {
                interpret_in_household(model, setup, facts, instruction, turn.is_tidy, cancel)
            };
            return self.models.with(|model| {
                let words = Words::Household(&read);
                TurnReader { model, words, deadline, assume, cancel }.read_beside_others(turn)
            });
        }
        let vocabulary = self.present_words()?;
        self.models.with(|model| {
            let words = Words::World(&vocabulary);
            TurnReader { model, words, deadline, assume, cancel }.read_beside_others(turn)
        })
    }

    fn read_rule(&self, rule: &RuleReading, cancel: &AtomicBool) -> Result<RuleMeaning, NoRule> {
        if matches!(*self.world, World::Household(_)) {
            return Err(NoRule::Unsupported);
        }
        let unread = |failure: Failure| NoRule::Unread(failure.text);
        let words = self.present_words().map_err(unread)?;
        self.models
            .with(|model| rule.read(model, Vocabulary::clone(&words), self.deadline, cancel))
            .map_err(unread)?
    }

    fn present_words(&self) -> Result<Arc<Vocabulary>, Failure> {
        let team = self.present_team()?;
        let mut known = self.vocabulary.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, words)) = known.as_ref().filter(|(of_team, _)| Arc::ptr_eq(of_team, &team)) {
            return Ok(words.clone());
        }
        let words = Arc::new(words_for(self.user_world.as_deref(), &team)?);
        *known = Some((team, words.clone()));
        Ok(words)
    }

    /// The team with its present objects. It is waited for, since a job may begin a moment before the control port has
    /// shared it.
    fn present_team(&self) -> Result<Arc<Team>, Failure> {
        for _ in 0..1_000 {
            if let Some(team) = self.present.lock().unwrap_or_else(PoisonError::into_inner).upgrade() {
                return Ok(team);
            }
            std::thread::sleep(Duration::from_millis(10));
        }
        Err(Failure::fault("timed out waiting for the team's list of objects"))
    }
}

/// The words for a team's present objects and robots.
pub(super) fn words_for(user_world: Option<&lamma_world::World>, team: &Team) -> Result<Vocabulary, Failure> {
    let exists =
        |name: &str| team.objects.iter().chain(&team.domain.constants).any(|object| object.name == name);
    let robots = team.members.iter().filter(|member| exists(member.name.as_str()));
    let Some(mut world) = user_world.cloned() else {
        let robots: Vec<_> = robots.map(|robot| robot.name.clone()).collect();
        return Ok(Vocabulary::new(&team.domain, &team.objects, &robots).at_start(Some(SPOKEN_UNIT)));
    };
    let removed = world.task.objects.iter().filter(|object| !exists(object.name.as_str()));
    let removed: Vec<_> = removed.map(|object| object.name.clone()).collect();
    world.settings.names.retain(|name, _| removed.iter().all(|gone| gone != name.as_str()));
    world.task.objects.clone_from(&team.objects);
    let agent = |robot: &Member| TeamAgent {
        name: robot.name.clone(),
        actions: robot.domain.actions.iter().map(|action| action.name.clone()).collect(),
    };
    world.task.agents = robots.map(agent).collect();
    // A deadline counts from the mission's submission.
    Ok(vocabulary(&world)?.at_start(time_unit(&world.settings).or(Some(SPOKEN_UNIT))))
}
