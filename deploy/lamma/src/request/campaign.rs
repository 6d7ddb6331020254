//! Builds a fault campaign from the arguments of `lamma fault`, and turns a campaign's task and `options` into runs by
//! parsing them as a command line of `lamma run` or `lamma bench`. Studies use `resolve` too.
//!
//! A `Program` is a campaign that is ready to run, a `Subject` one of its tasks, and an *arm* the faults of one run.

use clap::parser::ValueSource;
use clap::{CommandFactory, Parser};
use lamma_experiments::bench::variant::Configuration;
use lamma_experiments::fault::campaign::{Campaign, EVERY_DEATH, Program, Seeds, Tasks};
use lamma_experiments::fault::experiment::Subject;
use lamma_experiments::fault::frozen::{TASKS_2, Unpacked};
use lamma_experiments::fault::{FrozenCase, task_name};
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::fault::sweep::lists;
use lamma_team::run::spec::RunSpec;

use super::bench;
use super::run::{check_lm, experiment_of};
use crate::cli::{BenchArgs, Cli, Command, ExperimentCommand, FaultArgs};

/// The options of `lamma bench` that a run in a scene may have too.
pub const METHOD_OPTIONS: [&str; 2] = ["method", "without"];

/// What the arguments of `lamma fault` say.
pub fn of(args: &FaultArgs) -> Result<Program, Failure> {
    let path = |path: &std::path::PathBuf| path.display().to_string();
    let mut arms = Vec::new();
    for line in &args.fault {
        arms.extend(lists(line).map_err(Failure::bad_input)?.into_iter().map(|line| vec![line]));
    }
    if arms.is_empty() {
        arms.push(vec![EVERY_DEATH.into()]);
    }
    let campaign = Campaign {
        instruction: args.instruction.clone(),
        goal: args.goal.clone(),
        world: args.world.as_ref().map(path),
        scene: args.scene.clone(),
        team: args.team.clone(),
        robot: args.robot.clone(),
        tasks: args.tasks.as_ref().map(path),
        goals_given: args.goals_given,
        only: args.only.clone(),
        pddl: args.pddl.iter().flatten().map(path).collect(),
        codmap: args.codmap.as_ref().map(path),
        seeds: Seeds::These(vec![args.common.seed]),
        options: options(),
        ..Campaign::default()
    };
    campaign.program(arms, resolve)
}

/// Prepares a campaign from a file.
pub fn program(campaign: &Campaign, arms: Vec<Vec<String>>) -> Result<Program, Failure> {
    let program = campaign.program(arms, resolve)?;
    #[cfg(not(feature = "zenoh"))]
    if program.plan.bus == Transport::Zenoh {
        return Err(crate::features::missing("zenoh"));
    }
    Ok(program)
}

/// The runs of a campaign, and their transport.
pub fn resolve(campaign: &Campaign) -> Result<Tasks, Failure> {
    match &campaign.tasks {
        Some(_) if campaign.instruction.is_some() || campaign.goal.is_some() || sources(campaign) > 0 => {
            Err(Failure::bad_input(
                "`tasks` cannot be combined with `instruction`, `goal`, `scene`, `world`, `pddl` or `codmap`",
            ))
        }
        Some(tasks) if tasks == "suite-2" => suite_2(campaign),
        Some(tasks) if tasks == "suite-3" => suite_3(campaign),
        Some(tasks) => suite(campaign, tasks),
        None => single(campaign),
    }
}

/// How many of the keys are given that say where the task is.
fn sources(campaign: &Campaign) -> usize {
    [&campaign.scene, &campaign.world, &campaign.codmap].into_iter().flatten().count()
        + usize::from(!campaign.pddl.is_empty())
}

fn single(campaign: &Campaign) -> Result<Tasks, Failure> {
    if sources(campaign) != 1 {
        return Err(Failure::bad_input(
            "specify the task with exactly one of `scene` (with `team` and `instruction`), `world`, \
             `tasks`, `pddl` or `codmap`",
        ));
    }
    let Campaign { scene, world, codmap, goal, team, robot, pddl, .. } = campaign;
    let mut line = vec!["run".to_string()];
    for (flag, value) in [("scene", scene), ("world", world), ("codmap", codmap), ("goal", goal)] {
        line.extend(value.iter().map(|value| format!("--{flag}={value}")));
    }
    for (flag, values) in [("team", team), ("robot", robot)] {
        line.extend(values.iter().map(|value| format!("--{flag}={value}")));
    }
    line.extend(pddl.first().map(|_| "--pddl".to_string()).into_iter().chain(pddl.iter().cloned()));
    let of_run = without_method(&campaign.options);
    let has_method = of_run != campaign.options;
    line.extend(of_run);
    // Behind `--`, a sentence may begin with a dash.
    line.extend(campaign.instruction.iter().flat_map(|text| ["--".into(), text.clone()]));
    let (spec, bus) = if has_method { run_with_method(campaign, &line)? } else { run_of(&line)? };
    let name =
        [scene, world, codmap].into_iter().flatten().chain(pddl.last()).map(|path| task_name(path)).collect();
    Ok(Tasks { subjects: vec![Subject { name, spec }], bus, unread: Vec::new() })
}

/// The words without the [`METHOD_OPTIONS`] and their values.
fn without_method(options: &[String]) -> Vec<String> {
    let (mut others, mut words) = (Vec::new(), options.iter());
    while let Some(word) = words.next() {
        let name = word.strip_prefix("--").and_then(|rest| rest.split('=').next());
        if !name.is_some_and(|name| METHOD_OPTIONS.contains(&name)) {
            others.push(word.clone());
        } else if !word.contains('=') {
            words.next();
        }
    }
    others
}

/// As [`run_of`], with the campaign's options read as `lamma bench` reads them.
fn run_with_method(campaign: &Campaign, line: &[String]) -> Result<(RunSpec, Transport), Failure> {
    if campaign.scene.is_none() || campaign.instruction.is_none() {
        return Err(Failure::bad_input(
            "--method and --without need `tasks`, or a `scene` with an `instruction`",
        ));
    }
    let as_bench = [vec!["bench".into(), "--generated=1".into()], campaign.options.clone()].concat();
    let (Command::Run(mut run), Command::Experiment(ExperimentCommand::Bench(bench))) =
        (parse(line)?, parse(&as_bench)?)
    else {
        return Err(Failure::fault("the arguments for `run` or `bench` were parsed as a different command"));
    };
    let configuration = configuration(&bench)?;
    run.common = bench.common.clone();
    let mut spec = experiment_of(&run)?;
    configuration.apply(&mut spec);
    Ok((spec, run.common.bus))
}

/// The one row of a benchmark's table that the arguments name.
fn configuration(args: &BenchArgs) -> Result<Configuration, Failure> {
    if args.method.len() > 1 || args.without.len() > 1 {
        return Err(Failure::bad_input(
            "a run accepts only one --method value and one --without value (such as PV): to compare \
             several values, add a separate method or factor level for each",
        ));
    }
    Ok(bench::variants(args)?.pop().unwrap_or_default())
}

fn suite_2(campaign: &Campaign) -> Result<Tasks, Failure> {
    let only = campaign.only.as_deref().unwrap_or_default();
    let (mut subjects, mut bus) = (Vec::new(), None);
    for task in TASKS_2.iter().filter(|task| task.name().contains(only)) {
        let (spec, over) =
            run_of(&[vec!["run".to_string()], task.arguments()?, campaign.options.clone()].concat())?;
        subjects.push(Subject { name: task.name(), spec });
        bus = Some(over);
    }
    let names = TASKS_2.map(|task| task.name()).join(", ");
    let bus = bus.ok_or_else(|| {
        Failure::bad_input(format!(
            "no task in suite 2 has a name containing `{only}`; the available \
            tasks are {names}"
        ))
    })?;
    Ok(Tasks { subjects, bus, unread: Vec::new() })
}

fn suite_3(campaign: &Campaign) -> Result<Tasks, Failure> {
    let mut tasks = Tasks { subjects: Vec::new(), bus: Transport::Inproc, unread: Vec::new() };
    for case in FrozenCase::named(campaign.only.as_deref())? {
        let world = format!("--world={}", case.world()?.display());
        let (spec, bus) = run_of(&[vec!["run".into(), world], campaign.options.clone()].concat())?;
        tasks.subjects.push(Subject { name: case.name, spec });
        tasks.bus = bus;
    }
    Ok(tasks)
}

fn suite(campaign: &Campaign, tasks: &str) -> Result<Tasks, Failure> {
    if campaign.options.iter().any(|word| word.starts_with("--arrivals")) {
        return Err(Failure::bad_input(
            "--arrivals cannot be combined with `tasks`: use a world, or a scene with a goal",
        ));
    }
    let frozen = Unpacked::of(tasks)?;
    let file = frozen.as_ref().map_or(tasks.to_string(), |frozen| frozen.path().display().to_string());
    let mut line = vec!["bench".to_string(), "--tasks".into(), file];
    line.extend(campaign.goals_given.then(|| "--goals-given".into()));
    line.extend(campaign.only.iter().flat_map(|only| ["--only".into(), only.clone()]));
    line.extend(campaign.options.clone());
    let Command::Experiment(ExperimentCommand::Bench(args)) = parse(&line)? else {
        return Err(Failure::fault("`bench` is `bench`"));
    };
    check_lm(&args.common)?;
    subjects(&args)
}

/// The tasks of a suite as subjects.
fn subjects(args: &BenchArgs) -> Result<Tasks, Failure> {
    let configuration = configuration(args)?;
    let suite = bench::read(args)?;
    suite.unread.iter().for_each(|unread| eprintln!("{unread}"));
    let is_asked = |id: &str| args.only.as_ref().is_none_or(|only| id.contains(only.as_str()));
    let mut subjects = Vec::new();
    for entry in suite.entries.iter().filter(|entry| is_asked(&entry.task.id)) {
        let mut spec = bench::spec(args, entry)?;
        configuration.apply(&mut spec);
        spec.options.falls_back = args.fall_back;
        subjects.push(Subject { name: entry.task.id.clone(), spec });
    }
    match subjects.is_empty() {
        true => Err(Failure::bad_input(format!(
            "no task in {} has an id containing the value \
            of `only`",
            suite.name
        ))),
        false => Ok(Tasks { subjects, bus: args.common.bus, unread: suite.unread }),
    }
}

/// The run that a `lamma run` command line describes, and its transport.
pub fn run_of(line: &[String]) -> Result<(RunSpec, Transport), Failure> {
    let Command::Run(args) = parse(line)? else { return Err(Failure::fault("`run` is `run`")) };
    Ok((experiment_of(&args)?, args.common.bus))
}

/// Parses the words as the arguments of `lamma`.
fn parse(line: &[String]) -> Result<Command, Failure> {
    let words = std::iter::once("lamma").chain(line.iter().map(String::as_str));
    let cli = Cli::try_parse_from(words).map_err(|error| {
        let text = error.to_string();
        Failure::bad_input(text.trim_start_matches("error: ").trim_end())
    })?;
    if !cli.permissions.permissions().is_empty() {
        return Err(Failure::bad_input(
            "--insecure and --pass-env cannot be set in a file: pass them to the command that runs it",
        ));
    }
    Ok(cli.command)
}

/// The options of `lamma run` that this process's `lamma fault` was given, except those that a campaign has keys for,
/// and those that belong to the process.
/// They are taken from the parser, so that no option of a run can be accepted here and then ignored.
fn options() -> Vec<String> {
    const OWN: [&str; 14] = [
        "scene", "team", "robot", "pddl", "codmap", "world", "goal", "fault", "seed", "format", "run-dir",
        "verbose", "insecure", "pass-env",
    ];
    let mut command = Cli::command();
    let matches = command.clone().get_matches();
    // The arguments of a subcommand exist only once it is built.
    command.build();
    let (Some(run), Some(given)) = (command.find_subcommand("run"), matches.subcommand_matches("fault"))
    else {
        return Vec::new();
    };
    let mut options = Vec::new();
    for arg in run.get_arguments().filter(|arg| given.ids().any(|id| id == arg.get_id())) {
        let id = arg.get_id().as_str();
        let is_passed =
            |flag: &&str| !OWN.contains(flag) && given.value_source(id) == Some(ValueSource::CommandLine);
        let Some(flag) = arg.get_long().filter(is_passed) else { continue };
        match arg.get_action().takes_values() {
            true => options.extend(
                given.get_raw(id).into_iter().flatten().map(|value| format!("--{flag}={}", value.display())),
            ),
            false => options.push(format!("--{flag}")),
        }
    }
    options
}
