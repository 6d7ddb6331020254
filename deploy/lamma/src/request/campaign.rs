//! Fault campaigns from command-line arguments, and the runs that a campaign's `options` describe.

use clap::parser::ValueSource;
use clap::{CommandFactory, Parser};
use lamma_experiments::fault::campaign::{Campaign, EVERY_DEATH, Program, Seeds, Tasks};
use lamma_experiments::fault::experiment::Subject;
use lamma_experiments::fault::frozen::Unpacked;
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::fault::sweep::lists;
use lamma_team::run::spec::RunSpec;

use super::bench;
use super::run::{check_lm, spec_of};
use crate::cli::{BenchArgs, Cli, Command, FaultArgs};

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

/// The runs of a campaign, and their transport.
pub fn resolve(campaign: &Campaign) -> Result<Tasks, Failure> {
    match &campaign.tasks {
        Some(tasks) => suite(campaign, tasks),
        None => single(campaign),
    }
}

fn single(campaign: &Campaign) -> Result<Tasks, Failure> {
    let mut line = vec!["run".to_string()];
    let given = [campaign.instruction.is_some(), !campaign.pddl.is_empty(), campaign.codmap.is_some()];
    if given.iter().filter(|given| **given).count() != 1 {
        return Err(Failure::bad_input(
            "what is to be run? give one of `instruction` (with `scene` and `team`), `tasks`, `pddl` and `codmap`",
        ));
    }
    if let Some(instruction) = &campaign.instruction {
        let scene = campaign.scene.clone().unwrap_or_default();
        line.extend(["--scene".into(), scene]);
        line.extend(campaign.team.iter().flat_map(|team| ["--team".into(), team.clone()]));
        line.extend(campaign.robot.iter().flat_map(|robot| ["--robot".into(), robot.clone()]));
        line.extend(campaign.options.clone());
        // Behind `--`, a sentence may begin with a dash.
        line.extend(["--".into(), instruction.clone()]);
    } else {
        match &campaign.codmap {
            Some(folder) => line.extend(["--codmap".into(), folder.clone()]),
            None => line.extend(std::iter::once("--pddl".to_string()).chain(campaign.pddl.iter().cloned())),
        }
        line.extend(campaign.options.clone());
    }
    let (spec, bus) = run_of(&line)?;
    let name = match (&campaign.scene, &campaign.codmap, campaign.pddl.last()) {
        (Some(scene), ..) => scene.clone(),
        (_, Some(path), _) | (_, _, Some(path)) => path.clone(),
        _ => "the task".into(),
    };
    Ok(Tasks { subjects: vec![Subject { name, spec }], bus, unread: Vec::new() })
}

fn suite(campaign: &Campaign, tasks: &str) -> Result<Tasks, Failure> {
    if campaign.instruction.is_some() || campaign.codmap.is_some() || !campaign.pddl.is_empty() {
        return Err(Failure::bad_input(
            "`tasks` stands for itself: leave `instruction`, `pddl` and `codmap` out",
        ));
    }
    let frozen = Unpacked::of(tasks)?;
    let file = frozen.as_ref().map_or(tasks.to_string(), |frozen| frozen.path().display().to_string());
    let mut line = vec!["bench".to_string(), "--tasks".into(), file];
    line.extend(campaign.goals_given.then(|| "--goals-given".into()));
    line.extend(campaign.only.iter().flat_map(|only| ["--only".into(), only.clone()]));
    line.extend(campaign.options.clone());
    let Command::Bench(args) = parse(&line)? else { return Err(Failure::fault("`bench` is `bench`")) };
    check_lm(&args.common)?;
    subjects(&args)
}

/// The tasks of a suite as subjects.
fn subjects(args: &BenchArgs) -> Result<Tasks, Failure> {
    let variants = bench::variants(args)?;
    let suite = bench::read(args)?;
    suite.unread.iter().for_each(|unread| eprintln!("{unread}"));
    let is_asked = |id: &str| args.only.as_ref().is_none_or(|only| id.contains(only.as_str()));
    let mut subjects = Vec::new();
    for entry in suite.entries.iter().filter(|entry| is_asked(&entry.task.id)) {
        let mut spec = bench::spec(args, entry)?;
        variants.iter().for_each(|variant| variant.apply(&mut spec));
        subjects.push(Subject { name: entry.task.id.clone(), spec });
    }
    match subjects.is_empty() {
        true => Err(Failure::bad_input(format!(
            "{} has no task of which the id contains what `only` says",
            suite.name
        ))),
        false => Ok(Tasks { subjects, bus: args.common.bus, unread: suite.unread }),
    }
}

/// The run that a `lamma run` command line describes, and its transport.
pub fn run_of(line: &[String]) -> Result<(RunSpec, Transport), Failure> {
    let Command::Run(args) = parse(line)? else { return Err(Failure::fault("`run` is `run`")) };
    Ok((spec_of(&args)?, args.common.bus))
}

/// The words as the command line takes them.
fn parse(line: &[String]) -> Result<Command, Failure> {
    let words = std::iter::once("lamma").chain(line.iter().map(String::as_str));
    Cli::try_parse_from(words).map(|cli| cli.command).map_err(|error| {
        let text = error.to_string();
        Failure::bad_input(text.trim_start_matches("error: ").trim_end())
    })
}

/// The options of `lamma run` that this process's `lamma fault` was given, except those that a campaign has keys for.
/// They are taken from the parser, so that no option of a run can be accepted here and then ignored.
fn options() -> Vec<String> {
    const OWN: [&str; 12] = [
        "scene", "team", "robot", "pddl", "codmap", "world", "goal", "fault", "seed", "format", "run-dir",
        "verbose",
    ];
    let command = Cli::command();
    let matches = command.clone().get_matches();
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
