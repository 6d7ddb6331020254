//! Builds the state machines of a run (robot, simulator, coordinator) with what they need from the outside: files, a
//! language model, a clock.
//!
//! Each `…_parts` builds a machine and its workers from the spec; whether they then run as a process over
//! shared memory or as a thread is the caller's affair.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use lamma_bus::driver::Worker;
use lamma_domains::world::WorldSetup;
use lamma_machine::household::decompose::{given, score_goal};
use lamma_machine::household::team::{household_limits, team, travel};
use lamma_machine::machine::work::{Done, Work};
use lamma_machine::machine::{Coordinator, CoordinatorConfig, Objective, separate_hidden_jobs};
use lamma_pddl::ast::{Domain, Metric};
use lamma_pddl::multi_agent::{Part, TeamTask};
use lamma_pddl::{Name, Source, Timing, check_domain, parse_domain};
use lamma_planner::MakespanLimits;
use lamma_planning::mission::method::Steps;
use lamma_planning::mission::understand::{MissionSpec, ScoreGoal, Understood};
use lamma_planning::mission::{Mission, Subjects};
use lamma_planning::plan::allocation::AllocationRule;
use lamma_planning::team::Team;
use lamma_protocol::message::Share;
use lamma_protocol::{AgentId, Node};
use lamma_robot::{Bidder, Robot, RobotConfig, RobotDone, RobotJob};
use lamma_simulator::{AgentSpec, Arbiter, ArbiterError, WorldConfig, WorldOptions};
use lamma_world::FinalPlaces;
use lamma_world::parse_goal;

use crate::error::Failure;
use crate::fault::grammar::Fault;
use crate::inject::arrivals::Arrivals;
use crate::inject::clock::Clock;
use crate::inject::noise;
use crate::inject::sequencer::{self, Sequencer};
use crate::own_methods::{allocator, with_own_planners};
use crate::record::PlanningLog;
use crate::record::completion::LoggedTail;
use crate::run::artefacts::write_mission;
use crate::run::given_plan;
use crate::run::reading::read_back_of_goal;
use crate::run::spec::{Allocator, EXPANSIONS, RunSpec, domain_file};
use crate::run::world::{AgentFiles, Privacy, Task, World, WorldSource};
use crate::team::journals::{Kept, is_standing};
use crate::team::options::{with_wall_clock, world_options};
use crate::team::reader::Reader;

/// A machine and the workers that do its long work.
pub struct Parts<M, Job, Done> {
    /// The machine.
    pub machine: M,
    /// Its workers.
    pub workers: Vec<Worker<Job, Done>>,
}

/// The robot: it reads its own domain, and nothing of the others.
pub fn robot_parts(
    spec: &RunSpec,
    folder: &Path,
    agent: AgentId,
) -> Result<Parts<Robot, RobotJob, RobotDone>, Failure> {
    let name = spec.source.name(agent.index()).ok_or_else(|| {
        Failure::bad_input(format!(
            "this run's team has only {} robots, so there is no robot number \
            {}",
            spec.team_size(),
            agent.0 + 1
        ))
    })?;
    let (domain, share) = match &spec.source {
        WorldSource::Household(_) | WorldSource::Pddl(_) => {
            let domain = own_domain(folder, name);
            let share = domain
                .as_ref()
                .ok()
                .map(|domain| Share { domain: domain.to_string(), problem: String::new() });
            (domain, share)
        }
        WorldSource::Factored(files) => own_files(&files.agents[agent.index()], files.privacy),
    };
    let machine = Robot::new(RobotConfig {
        id: agent,
        pid: std::process::id(),
        domain: domain.map(Arc::new),
        expansions: EXPANSIONS,
        share,
    });
    let machine = machine.repeating_after(spec.options.coordinator.repeat_ms.unwrap_or(0));
    // Executability counts the steps that the arbiter refuses, so a baseline's written steps have to get there.
    let machine = machine.checking_steps(spec.method.steps == Steps::Planned);
    Ok(Parts { machine, workers: vec![planner_of(spec, folder, name)?] })
}

/// What plans in the process whose first robot is `first`: the user's planners, or else [`planner`].
pub fn planner_of(
    spec: &RunSpec,
    folder: &Path,
    first: &str,
) -> Result<Worker<RobotJob, RobotDone>, Failure> {
    with_own_planners(planner(), &spec.options.coordinator.own_methods, spec.time_limit_ms, folder, first)
}

/// The worker that answers a robot's calls for bids with the built-in planner, and measures how long each takes.
pub fn planner() -> Worker<RobotJob, RobotDone> {
    let mut bidder = Bidder::default();
    Box::new(move |job: RobotJob, cancel: &AtomicBool| {
        let start = Instant::now();
        let mut done = job.run_with(&mut bidder, cancel);
        done.elapsed_us = u64::try_from(start.elapsed().as_micros()).unwrap_or(u64::MAX);
        done
    })
}

/// What an agent of a factored task has: its own two files. Of them it shares what its privacy allows.
fn own_files(files: &AgentFiles, privacy: Privacy) -> (Result<Domain, String>, Option<Share>) {
    let shared = |part: &Part| match privacy {
        Privacy::Trusted => files.text(),
        Privacy::Strict => Ok((part.domain.to_string(), part.problem().to_string())),
    };
    let both = files.part_for(privacy).and_then(|part| Ok((shared(&part)?, part.domain)));
    match both {
        Ok(((domain, problem), mut own)) => {
            Timing::unpack(&mut own, &mut Vec::new());
            (Ok(own), Some(Share { domain, problem }))
        }
        Err(failure) => (Err(failure.text), None),
    }
}

fn own_domain(folder: &Path, name: &str) -> Result<Domain, String> {
    let path = domain_file(folder, name);
    let text = std::fs::read_to_string(&path).map_err(|e| format!("cannot read {}: {e}", path.display()))?;
    let source = Source::new(path.display().to_string(), text);
    let domain = parse_domain(&source).map_err(|report| report.to_string())?.value;
    let report = check_domain(&domain, &source);
    if report.has_errors() { Err(report.to_string()) } else { Ok(domain) }
}

/// The simulator's state machine. With `kept`, it continues from its journal.
pub fn arbiter_parts(
    spec: &RunSpec,
    world: &World,
    folder: &Path,
    kept: Option<&Kept>,
) -> Result<Parts<Sequencer, (), ()>, Failure> {
    let mut config = match world {
        World::Household(world) => household_world(spec, world),
        World::Team(task) => task_world(spec, task)?,
    };
    let clock = Clock::of(spec, folder)?;
    let timed = sequencer::configure(spec, &clock, world, &mut config)?;

    let options = with_wall_clock(world_options(spec, world, is_standing(folder))?, spec)?;
    let options = options.with_reviewed_actions(sequencer::reviewed_actions(spec, &config.domain)?);
    let arbiter = match kept {
        Some(kept) => restored_arbiter(spec, folder, kept, config, options),
        None => Arbiter::with_options(config, options),
    };
    let arbiter =
        arbiter.map_err(Failure::fault)?.repeating_after(spec.options.coordinator.repeat_ms.unwrap_or(0));
    let machine = Sequencer::new(arbiter.with_batched_frames(), timed, spec, &clock, folder)?;
    Ok(Parts { machine, workers: Vec::new() })
}

/// The arbiter at the end of its journal. What an earlier process did not write to the event log is added there.
fn restored_arbiter(
    spec: &RunSpec,
    folder: &Path,
    kept: &Kept,
    config: WorldConfig,
    options: WorldOptions,
) -> Result<Arbiter, ArbiterError> {
    let pen = spec.pen(folder).filter(|_| !kept.records.is_empty());
    let spare = (pen.is_some() && !is_standing(folder)).then(|| (config.clone(), options.clone()));
    let (arbiter, mut entries) = Arbiter::with_options(config, options)?.replay_with_log(kept.lines())?;
    let Some(pen) = pen else { return Ok(arbiter) };
    let tail = LoggedTail::read(folder).inspect_err(|e| {
        tracing::warn!(
            "cannot restore missing entries in \
        the event log: {e}"
        )
    });
    let Ok(tail) = tail else { return Ok(arbiter) };
    if !tail.ends_among(&entries) {
        // A standing team's log may have been rotated, and its journal keeps nothing from before its last snapshot.
        let Some((config, options)) = spare else { return Ok(arbiter) };
        entries = Arbiter::with_options(config, options)?.whole_log(kept.lines())?;
    }
    let missing = tail.missing(entries).into_iter().map(|(at, entry)| (at, Node::Simulator, entry));
    pen.sink(kept.journal.start(), 0, Vec::new())(&Vec::from_iter(missing));
    Ok(arbiter)
}

fn household_world(spec: &RunSpec, world: &WorldSetup) -> WorldConfig {
    let agents = world.members.iter().map(|m| AgentSpec {
        name: Name::new(&m.name),
        skills: m.domain.actions.iter().map(|a| a.name.clone()).collect(),
    });
    WorldConfig {
        domain: world.domain.clone(),
        objects: world.objects.clone(),
        init: world.init.clone(),
        agents: agents.collect(),
        on_lost: world.on_lost.clone(),
        step_ms: spec.step_ms,
        events: Vec::new(),
        travel: travel(world).map(Arc::new),
    }
}

pub(crate) fn task_world(spec: &RunSpec, task: &TeamTask) -> Result<WorldConfig, Failure> {
    let agents = task
        .agents
        .iter()
        .map(|agent| AgentSpec { name: agent.name.clone(), skills: agent.actions.iter().cloned().collect() });
    Ok(WorldConfig {
        domain: task.domain.clone(),
        objects: task.objects.clone(),
        init: task.init.clone(),
        agents: agents.collect(),
        on_lost: spec.source.user_world()?.and_then(|world| world.on_lost.clone()),
        step_ms: spec.step_ms,
        events: Vec::new(),
        travel: None,
    })
}

/// What the coordinator is there for, who acts, and what the outcome is judged by.
struct Briefing {
    team: Team,
    mission: Mission,
    score: Option<ScoreGoal>,
    metric: Option<Metric>,
    /// The household's world, which the language model needs to read an instruction.
    household: Option<Arc<World>>,
}

/// Gathers the team and the mission. `world` is not called for a factored task, whose coordinator may not see the whole
/// world.
fn briefing(
    spec: &RunSpec,
    world: impl FnOnce() -> Result<Arc<World>, Failure>,
) -> Result<Briefing, Failure> {
    match &spec.source {
        WorldSource::Household(household) => {
            let world = world()?;
            let World::Household(setup) = &*world else {
                return Err(Failure::fault("expected a household scene, but found a PDDL task"));
            };
            let given = match &household.task {
                Task::Goal(entries) => Some(given(setup, entries).map_err(Failure::bad_input)?),
                Task::Condition(goal) => Some(MissionSpec::of_parts(
                    &parse_goal(goal, &setup.domain, &setup.objects)?,
                    &Subjects::of(&setup.domain),
                )),
                Task::Instruction { .. } | Task::OwnGoal(_) => None,
            };
            let score = household.score.as_ref().map(|entries| score_goal(setup, entries));
            Ok(Briefing {
                team: team(setup),
                mission: Mission::Divide(given),
                score: score.transpose().map_err(Failure::bad_input)?.or(spec.judging_goal(&world)?),
                metric: None,
                household: Some(world.clone()),
            })
        }
        WorldSource::Pddl(files) => {
            let world = world()?;
            let World::Team(task) = &*world else {
                return Err(Failure::fault("expected a PDDL task, but found a household scene"));
            };
            if files.world.is_some() {
                let given = spec.instruction().is_none().then(|| {
                    spec.source
                        .with_preferences(MissionSpec::of_parts(&task.goal, &Subjects::of(&task.domain)))
                });
                return Ok(Briefing {
                    team: Team::of_world(task),
                    mission: Mission::Divide(given),
                    score: spec.judging_goal(&world)?,
                    metric: task.metric.clone(),
                    household: None,
                });
            }
            let names: Vec<Name> = task.agents.iter().map(|agent| agent.name.clone()).collect();
            let metric =
                task.metric.clone().filter(|_| spec.options.coordinator.objective == Objective::Metric);
            Ok(Briefing {
                // A constraint may read a number that nothing else does.
                team: if metric.is_some() || !spec.source.task_constraints()?.is_empty() {
                    Team::of_priced_task(task, &names)
                } else {
                    Team::of_task(task, &names)
                },
                metric,
                mission: Mission::Joint(spec.source.with_preferences(MissionSpec::of_goal(&task.goal))),
                score: None,
                household: None,
            })
        }
        WorldSource::Factored(_) => Ok(Briefing {
            team: Team::of_names(spec.source.names().into_iter().map(Name::new)),
            mission: Mission::JointAsTold,
            metric: None,
            score: None,
            household: None,
        }),
    }
}

/// The coordinator's state machine, and its worker with the language model. With `kept`, it continues from its journal.
pub fn coordinator_parts(
    spec: &RunSpec,
    folder: &Path,
    kept: Option<&Kept>,
    world: impl FnOnce() -> Result<Arc<World>, Failure>,
) -> Result<Parts<Coordinator, Work, Done>, Failure> {
    let Briefing { team, mut mission, score, metric, household } = briefing(spec, world)?;
    let given_plan = given_plan::of_run(spec)?;
    let (mut arrivals, found_by) = (Vec::new(), spec.found_by()?.0);
    if let Mission::Divide(Some(given)) | Mission::Joint(given) = &mut mission {
        let times = Arrivals::times(spec, given.subgoals.len())?;
        let sources = separate_hidden_jobs(given, &found_by);
        arrivals.extend(sources.into_iter().filter_map(|source| times.get(source).copied()));
        write_mission(folder, given);
    }
    let choice_ms = spec.options.coordinator.choice_ms.filter(|_| !is_standing(folder)).unwrap_or(0);
    let config = CoordinatorConfig {
        team: Arc::new(team),
        mission,
        score,
        reference: spec.reference,
        rule: match spec.allocator {
            Allocator::Shortest => AllocationRule::Shortest,
            Allocator::Lm => AllocationRule::AsAdvised,
        },
        method: match spec.method.steps {
            // SMART-LLM divides and allocates in prompts of its own.
            Steps::WrittenForAdvice if !lamma_lm::stored::has_plans_after_modules(&spec.lm.spec) => {
                lamma_planning::mission::method::Method { steps: Steps::Written, ..spec.method }
            }
            _ => spec.method,
        },
        solve_only: spec.solve_only,
        expansions: EXPANSIONS,
        makespan: makespan_limits(spec, household.is_some()),
        time_limit_ms: spec.time_limit_ms - choice_ms.min(spec.time_limit_ms * 3 / 4),
        step_ms: spec.step_ms,
        patience: spec.patience,
    };
    let machine = match kept {
        Some(kept) => Coordinator::resume(config, kept.lines(), kept.now()),
        None => Coordinator::new(config),
    };
    let mut options = spec.options.coordinator.clone();
    options.is_model_alone = spec.lm.alone && spec.lm.spec != "offline";
    options.is_sequenced = Clock::of(spec, folder)?.has_timed_events()?;
    options.spread = noise::variations(spec).map(|it| it.spread).fold(0.0, f64::max);
    options.has_failure_rate = spec.inject.iter().any(|fault| matches!(fault, Fault::Failures(_)));
    let machine = machine
        .map_err(Failure::fault)?
        .with_options(options)
        .with_metric(metric)
        .with_given_plan(given_plan);
    let machine = machine
        .with_allocator(allocator(&spec.options.coordinator.own_methods, spec.seed))
        .with_arrivals(arrivals)
        .with_found_by(&found_by);
    let machine = machine.with_read_back(read_back_of_goal(&spec.source)).with_hidden(spec.hidden()?);
    let final_places = match &spec.options.coordinator.given_plan {
        // A standing team's robots wait there between missions.
        _ if is_standing(folder) => FinalPlaces::default(),
        Some(_) => given_plan::final_places(spec)?,
        None => spec.source.user_world()?.map(|world| world.final_places.clone()).unwrap_or_default(),
    };
    let machine = machine.with_final_places(final_places.0).with_site(spec.source.is_site()?);
    let machine = machine.with_conduct(spec.conduct(household.as_deref())?, household.is_some());
    let machine = match spec.source {
        // The agents of a factored task send their timing themselves.
        WorldSource::Factored(_) => machine,
        _ => machine.with_timing(spec.timing()?).with_constraints(spec.source.task_constraints()?),
    };
    let mut reader = Reader::new(spec, folder, household, machine.tidies_after_instructions());
    // A restarted coordinator may have read the instruction already.
    if kept.is_none_or(|kept| kept.records.is_empty()) {
        reader.load()?;
    }
    let machine = machine.with_model_allocator(reader.allocator.take());
    // A standing team plans many times a second, and keeps only its readings.
    let mut log = PlanningLog::of(spec, folder).filter(|_| !is_standing(folder));
    let folder = folder.to_path_buf();
    let work = move |job: Work, cancel: &AtomicBool| {
        if let Some(log) = &mut log {
            log.before(&job);
        }
        if let Work::Ask(question) = &job {
            reader.set_cause(question.cause());
        }
        let done = job.run(&mut reader, cancel);
        if let Some(log) = &mut log {
            log.after(&done);
        }
        if let Some(Understood::Yes(mission)) = done.understood() {
            write_mission(&folder, mission);
        }
        done
    };
    Ok(Parts { machine, workers: vec![Box::new(work)] })
}

/// The limits of the search for a shorter plan. Without `--makespan-limit` they count work and not time, so that the
/// same input gives the same plan on every host. Higher limits may find shorter plans, and delay the first step.
fn makespan_limits(spec: &RunSpec, household: bool) -> MakespanLimits {
    match spec.makespan_ms {
        None if household => household_limits(),
        None => MakespanLimits {
            conflicts: 1_000,
            size: 1_000_000,
            shortest_work: 4_000_000,
            ..MakespanLimits::default()
        },
        Some(ms) => MakespanLimits {
            conflicts: u64::MAX,
            size: 50_000_000,
            work: u64::MAX,
            wide_work: u64::MAX,
            shortest_work: u64::MAX,
            time: Some(Duration::from_millis(ms)),
        },
    }
}
