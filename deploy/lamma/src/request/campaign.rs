//! Fault campaigns from command-line arguments, and the runs that a campaign's `options` describe.

use clap::Parser;
use lamma_experiments::fault::campaign::{Campaign, EVERY_DEATH, Program, Seeds};
use lamma_experiments::fault::experiment::Subject;
use lamma_experiments::fault::frozen::Unpacked;
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::fault::sweep::lists;

use super::bench;
use super::run::{check_lm, spec_of};
use crate::cli::{BenchArgs, Cli, Command, CommonArgs, FaultArgs};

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
        faults: Vec::new(),
        options: options(&args.common),
        expect: None,
    };
    campaign.program(arms, resolve)
}

/// The runs of a campaign, and their transport.
pub fn resolve(campaign: &Campaign) -> Result<(Vec<Subject>, Transport), Failure> {
    match &campaign.tasks {
        Some(tasks) => suite(campaign, tasks),
        None => single(campaign),
    }
}

fn single(campaign: &Campaign) -> Result<(Vec<Subject>, Transport), Failure> {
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
    let Command::Run(args) = parse(&line)? else { return Err(Failure::fault("`run` is `run`")) };
    let spec = spec_of(&args)?;
    let name = match (&campaign.scene, &campaign.codmap, campaign.pddl.last()) {
        (Some(scene), ..) => scene.clone(),
        (_, Some(path), _) | (_, _, Some(path)) => path.clone(),
        _ => "the task".into(),
    };
    Ok((vec![Subject { name, spec }], args.common.bus))
}

fn suite(campaign: &Campaign, tasks: &str) -> Result<(Vec<Subject>, Transport), Failure> {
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
    Ok((subjects(&args)?, args.common.bus))
}

/// The tasks of a suite as subjects.
fn subjects(args: &BenchArgs) -> Result<Vec<Subject>, Failure> {
    let variants = bench::variants(args)?;
    let suite = bench::read(args)?;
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
        false => Ok(subjects),
    }
}

/// The words as the command line takes them.
fn parse(line: &[String]) -> Result<Command, Failure> {
    let words = std::iter::once("lamma").chain(line.iter().map(String::as_str));
    Cli::try_parse_from(words).map(|cli| cli.command).map_err(|error| {
        let text = error.to_string();
        Failure::bad_input(text.trim_start_matches("error: ").trim_end())
    })
}

/// The common options that say how the runs go, as they are written on a command line.
fn options(common: &CommonArgs) -> Vec<String> {
    let path = |path: &std::path::PathBuf| path.display().to_string();
    let number = |value: f64, usual: f64| (value != usual).then(|| value.to_string());
    let values = [
        ("--bus", Some(common.bus.name().to_string())),
        ("--lm", (common.lm != "offline").then(|| common.lm.clone())),
        ("--lm-url", common.lm_url.clone()),
        ("--lm-model", common.lm_model.clone()),
        ("--lexicon", common.lexicon.as_ref().map(path)),
        ("--time-limit", number(common.time_limit, 120.0)),
        ("--makespan-limit", common.makespan_limit.map(|s| s.to_string())),
        ("--workers", common.workers.map(|n| n.to_string())),
        ("--step-ms", (common.step_ms > 0).then(|| common.step_ms.to_string())),
        ("--events", common.events.as_ref().map(path)),
        ("--random-events", (common.random_events > 0).then(|| common.random_events.to_string())),
        ("--back", common.back.map(|s| s.to_string())),
        ("--stall-limit", number(common.stall_limit, 4.0)),
        ("--join-limit", number(common.join_limit, 15.0)),
        ("--fault-bus", common.fault_bus.clone()),
    ];
    let values = values.into_iter().filter_map(|(flag, value)| Some([flag.to_string(), value?])).flatten();
    let flags = [("--assume", common.assume), ("--travel", common.travel)];
    values.chain(flags.into_iter().filter(|(_, on)| *on).map(|(flag, _)| flag.to_string())).collect()
}
