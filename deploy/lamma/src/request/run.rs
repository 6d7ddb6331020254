//! From the arguments of a command to the run that they ask for, in a folder of its own.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lamma_domains::world::Rules;
use lamma_lm::Wording;
use lamma_machine::fleet::patience::Patience;
use lamma_machine::machine::{Options, Tidy};
use lamma_planning::mission::method::Method;
use lamma_planning::plan::own_methods::OwnMethods;
use lamma_team::error::Failure;
use lamma_team::executor::Executors;
use lamma_team::run::spec::RunOptions;

use lamma_planning::central::preferences::share_of;
use lamma_team::json;
use lamma_team::launch::{Launched, launch};
use lamma_team::run::events;
use lamma_team::run::faults::single_faults;
use lamma_team::run::folder::RunDir;
use lamma_team::run::given_plan;
use lamma_team::run::members::robots;
use lamma_team::run::spec::Allocator;
use lamma_team::run::spec::{LmSpec, RunSpec};
use lamma_team::run::user_world::UserWorld;
use lamma_team::run::world::{Household, Task, World, WorldSource};
use lamma_team::watch::Watcher;

use super::world::folder_of;
use crate::cli::{CombinerArg, CommonArgs, RunArgs};

/// The run that the arguments ask for, checked as far as that needs no world.
pub fn spec_of(args: &RunArgs) -> Result<RunSpec, Failure> {
    let mut spec = experiment_of(args)?;
    spec.options.coordinator.tidy = args.common.tidy.or(Tidy::Default);
    Ok(spec)
}

/// The same as a run of an experiment, which tidies only if it is told to, so that its results stay comparable.
pub fn experiment_of(args: &RunArgs) -> Result<RunSpec, Failure> {
    let started = Instant::now();
    let mut spec = spec_from(&args.common, source(args)?).with_equipment()?;
    if args.confirm {
        spec.options.coordinator.confirm = Some(true);
    }
    spec.options.arrivals.clone_from(&args.arrivals);
    if let Some(file) = &args.execute_plan {
        given_plan::attach(&mut spec, file)?;
    } else if spec.source.has_preferences() {
        spec.options.coordinator.choice_ms = u64::try_from(started.elapsed().as_millis()).ok();
    }
    spec.source.constraints()?.iter().for_each(|line| eprintln!("{line}"));
    // Where nobody reads, the embedded default is not loaded; what else was asked for is checked all the same.
    if spec.instruction().is_some() || !spec.lm.is_built_in() {
        check_lm(&args.common)?;
    }
    spec.events = script(&args.common)?;
    spec.inject = single_faults(&args.fault, &spec)?;
    Ok(spec)
}

/// Why `--hide` is refused for PDDL files.
pub const HIDE_NEEDS_A_SCENE: &str = "--hide only applies to scenes: with --world, declare unknown facts in the [hidden.PREDICATE] tables of world.toml";

/// What the run is about.
fn source(args: &RunArgs) -> Result<WorldSource, Failure> {
    if args.common.travel && args.scene.is_none() {
        return Err(Failure::bad_input(
            "--travel only applies to scenes: PDDL files define their own durations (:durative-action)",
        ));
    }
    if args.common.hide && args.scene.is_none() {
        return Err(Failure::bad_input(HIDE_NEEDS_A_SCENE));
    }
    let task = match (&args.instruction, &args.goal) {
        (Some(text), _) => Some(Task::Instruction { text: instruction(text)?, assume: args.common.assume }),
        (None, goal) => goal.clone().map(Task::Condition),
    };
    let choice = share_of(Duration::try_from_secs_f64(args.common.time_limit).unwrap_or(Duration::MAX));
    let choice = args.execute_plan.is_none().then_some(choice);
    if let Some(world) = &args.world {
        return WorldSource::of_world_within(
            UserWorld::folder(&folder_of(world)?)?.with_agent_types(&args.agent_type).revealing(args.reveal),
            task,
            choice,
        );
    }
    if let Some([domain, problem]) = args.pddl.as_deref() {
        if !args.agent_type.is_empty() {
            return WorldSource::of_world_within(
                UserWorld::task(domain, problem)?.with_agent_types(&args.agent_type).revealing(args.reveal),
                task,
                choice,
            );
        }
        if args.instruction.is_some() {
            return Err(Failure::bad_input(
                "using an instruction with --pddl requires an agent type: add --agent-type auto, or use \
                 --goal instead",
            ));
        }
        return WorldSource::pddl_within(domain, problem, task, choice);
    }
    if let Some(folder) = &args.codmap {
        return WorldSource::factored(folder, args.privacy);
    }

    Ok(WorldSource::Household(Household {
        scene: args.scene.clone().unwrap_or_default(),
        team: robots(&args.team.team, &args.team.robot)?,
        objects: None,
        rules: Rules { travel: args.common.travel, ..Rules::default() },
        task: task.ok_or_else(|| Failure::bad_input("no task was given: pass an instruction or --goal"))?,
        score: None,
    }))
}

fn instruction(text: &str) -> Result<String, Failure> {
    match text.trim() {
        "" => Err(Failure::bad_input("the instruction is empty; describe the team's task")),
        text => Ok(text.to_string()),
    }
}

/// So often a chat model is asked again where a planner proves that its reading is out of reach.
const REFINEMENTS: u32 = 2;

/// A spec with what the common options say.
pub fn spec_from(common: &CommonArgs, source: WorldSource) -> RunSpec {
    let coordinator = Options {
        improve: !common.no_improve,
        best_effort: common.best_effort,
        recovery: common.recovery,
        confirm: common.no_confirm.then_some(false),
        tidy: common.tidy.or(Tidy::Off),
        objective: common.objective,
        effort: common.effort.unwrap_or_default(),
        return_timeout_ms: (common.return_limit * 1e3) as u64,
        own_methods: own_methods(common),
        ..Options::default()
    };
    let options = RunOptions {
        coordinator,
        hide: common.hide,
        detection_delay: common.detection_delay,
        lm_temperature: common.lm_temperature,
        ..RunOptions::default()
    };
    RunSpec {
        options,
        seed: common.seed,
        allocator: common.allocator.built_in(),
        method: Method {
            // The embedded default would say the same again.
            refinements: if common.lm == "offline" { 0 } else { REFINEMENTS },
            model_combines: common.combiner == CombinerArg::Lm,
            ..Method::default()
        },
        lm: lm_spec(common),
        // Bounded by the parser of the option.
        makespan_ms: common.makespan_limit.map(|s| (s * 1e3) as u64),
        time_limit_ms: (common.time_limit * 1e3) as u64,
        step_ms: common.step_ms,
        executors: Executors::new(common.executor.clone()).with_equipment(common.equipment.clone()),
        random_events: common.random_events,
        back_ms: common.back.map(|s| (s * 1e3) as u64),
        workers: common.workers,
        unrecorded: common.no_record,
        patience: Patience {
            join_ms: (common.join_limit * 1e3) as u64,
            stall_ms: (common.stall_limit * 1e3) as u64,
        },
        fault_bus: common.fault_bus.clone(),
        ..RunSpec::new(source)
    }
}

/// The user's own allocator and planners.
pub fn own_methods(common: &CommonArgs) -> OwnMethods {
    let allocator = common.allocator.command().map(String::from);
    let mut own = OwnMethods { allocator, planners: common.planner.clone(), directory: String::new() };
    if !own.is_empty() {
        own.directory = std::env::current_dir().unwrap_or_default().display().to_string();
    }
    own
}

/// The script of `--events`, if there is one.
pub fn script(common: &CommonArgs) -> Result<Vec<events::ScriptLine>, Failure> {
    common.events.as_deref().map_or(Ok(Vec::new()), events::read)
}

/// A wrong `--lm` is the user's mistake and is told before anything starts.
pub fn check_lm(common: &CommonArgs) -> Result<(), Failure> {
    let time_limit_ms = (common.time_limit * 1e3) as u64;
    check_lm_settings(&lm_spec(common), time_limit_ms, common.combiner == CombinerArg::Lm, common.seed)
}

/// [`check_lm`] for settings that come partly from a stored team.
pub fn check_lm_settings(
    lm: &LmSpec,
    time_limit_ms: u64,
    model_combines: bool,
    seed: u64,
) -> Result<(), Failure> {
    if let Some(timeout_ms) = lm.timeout_ms.filter(|&timeout_ms| timeout_ms >= time_limit_ms) {
        let [timeout, limit] = [timeout_ms, time_limit_ms].map(|ms| ms as f64 / 1e3);
        return Err(Failure::bad_input(format!(
            "--lm-timeout {timeout} must be less than --time-limit {limit}, which covers the whole run: raise --time-limit"
        )));
    }
    if model_combines && lm.spec == "offline" {
        return Err(Failure::bad_input(
            "--combiner lm needs a chat model, because the built-in model only decomposes instructions: pass \
             --lm-url and --lm-model",
        ));
    }
    lamma_team::team::reader::language_model(lm, seed).map(drop)
}

fn lm_spec(common: &CommonArgs) -> LmSpec {
    LmSpec {
        spec: common.lm.clone(),
        url: common.lm_url.clone(),
        model: common.lm_model.clone(),
        lexicon: common.lexicon.clone(),
        wording: Wording { allocate: common.allocator.built_in() == Allocator::Lm, ..Wording::default() },
        prompts: common.lm_prompts.clone(),
        timeout_ms: common.lm_timeout.map(|s| (s * 1e3) as u64),
        longest: common.lm_max_tokens,
        budget: common.lm_budget,
        extra: common.lm_extra.clone(),
        price: common.lm_price,
        ..LmSpec::default()
    }
}

/// Makes the run's folder and launches.
pub fn in_folder(
    mut spec: RunSpec,
    world: Arc<World>,
    common: &CommonArgs,
    watcher: &mut dyn Watcher,
) -> Result<Launched, Failure> {
    let folder = new_folder(common)?;
    spec.id = folder.id().to_string();
    let path: PathBuf = folder.path().to_path_buf();
    let launched = launch(spec, world, common.bus, &path, watcher)?;
    json::save(&launched, common.bus, common.seed, &common.lm)?;
    Ok(launched)
}

/// A folder that holds no run yet.
pub fn new_folder(common: &CommonArgs) -> Result<RunDir, Failure> {
    let folder = RunDir::create(common.run_dir.as_deref()).map_err(Failure::bad_input)?;
    if folder.path().join("run.json").exists() {
        let path = folder.path().display();
        return Err(Failure::bad_input(format!("{path} already contains a run: choose another --run-dir")));
    }
    Ok(folder)
}
