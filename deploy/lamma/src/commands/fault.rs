//! `lamma fault`: experiments with faults.

use std::path::{Path, PathBuf};
use std::time::Instant;

use lamma_experiments::fault::campaign::{Campaign, Program};
use lamma_experiments::fault::experiment::{Case, Experiment, Pair, Plan, folder_of};
use lamma_experiments::fault::output::{self, Origin, faults_of};
use lamma_experiments::fault::summary::{self, outcomes, times};
use lamma_experiments::fault::trial::Tried;
use lamma_experiments::fault::verdict::Verdict;
use lamma_experiments::table::Table;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::folder::RunDir;
use serde_json::{Value, json};

use crate::cli::{CampaignArgs, FaultArgs, FaultCommand, Format, ReplayArgs, SuiteArgs};
use crate::out::say;
use crate::request::{campaign, suite};

/// Runs whose folders stay, whatever came of them. Of more, only those stay that something is to be learned from.
const FOLDERS: usize = 200;

/// Cases that are listed one by one.
const LISTED: usize = 60;

/// See the module.
pub fn fault(args: &FaultArgs) -> Result<u8, Failure> {
    match &args.what {
        None => {
            let program = campaign::of(args)?;
            let way = Way {
                out: args.out.as_deref(),
                runs: args.common.run_dir.as_deref(),
                jobs: args.jobs,
                format: args.common.format,
            };
            carry_out(program, &way)
        }
        Some(FaultCommand::Run(args)) => campaign(args),
        Some(FaultCommand::Replay(args)) => replay(args),
        Some(FaultCommand::Suite(args)) => frozen(args),
        Some(FaultCommand::Sim(args)) => super::sim::sim(args),
    }
}

/// How an experiment is run and told, whatever it is.
struct Way<'a> {
    out: Option<&'a Path>,
    runs: Option<&'a Path>,
    jobs: Option<u16>,
    format: Format,
}

/// The campaign in that file. One over a network goes to the program that speaks over it.
fn read(file: &Path) -> Result<Program, Failure> {
    let program = Campaign::read(file, campaign::resolve)?;
    #[cfg(not(feature = "zenoh"))]
    if program.bus == lamma_team::Transport::Zenoh {
        return Err(crate::network::hand_over());
    }
    Ok(program)
}

fn campaign(args: &CampaignArgs) -> Result<u8, Failure> {
    let program = read(&args.file)?;
    let way = Way { out: args.out.as_deref(), runs: None, jobs: args.jobs, format: args.format };
    if args.dry_run { dry_run(program, &way) } else { carry_out(program, &way) }
}

fn frozen(args: &SuiteArgs) -> Result<u8, Failure> {
    let program = suite::program(args)?;
    carry_out(program, &Way { out: args.out.as_deref(), runs: None, jobs: args.jobs, format: args.format })
}

/// One for each processor, but a run has a handful of processes itself.
fn jobs(asked: Option<u16>) -> usize {
    let all = std::thread::available_parallelism().map_or(1, std::num::NonZero::get);
    asked.map_or(all.min(4), usize::from)
}

/// Makes the folder and checks everything that can be checked before something runs.
fn plan(program: &mut Program, way: &Way<'_>) -> Result<Plan, Failure> {
    let folder = match (way.runs, way.out) {
        (None, Some(out)) => out.join("runs"),
        (given, _) => RunDir::create(given).map_err(Failure::bad_input)?.path().to_path_buf(),
    };
    let plan = Plan {
        subjects: std::mem::take(&mut program.subjects),
        seeds: program.seeds.clone(),
        arms: program.arms.clone(),
        bus: program.bus,
        jobs: jobs(way.jobs),
        folder,
    };
    plan.check()?;
    if plan.folder.join("clean-1").exists() {
        let folder = plan.folder.display();
        return Err(Failure::bad_input(format!(
            "{folder} holds an experiment already: choose another folder"
        )));
    }
    Ok(plan)
}

fn carry_out(mut program: Program, way: &Way<'_>) -> Result<u8, Failure> {
    let start = Instant::now();
    let plan = plan(&mut program, way)?;
    let (pairs, interrupted) = plan.twins()?;
    if interrupted {
        return Ok(exit::GAVE_UP);
    }
    // Where there is but one task, what is wrong with it is the answer.
    if let [pair] = pairs.as_slice()
        && let Err(failure) = &pair.twin
    {
        return Err(Failure { text: failure.text.clone(), diagnostics: Vec::new(), code: failure.code });
    }
    let cases = plan.cases(&pairs)?;
    let experiment = plan.carry_out(pairs, cases)?;
    let rows = summary::rows(&experiment);
    let command: Vec<String> = std::env::args().skip(1).map(quoted).collect();
    let origin = Origin { command: format!("lamma {}", command.join(" ")), seeds: program.seeds.clone() };
    if let Some(out) = way.out {
        output::write(out, &experiment, &rows, &origin, &program.text)?;
    }
    tidy(&experiment);
    let broken = program.expect.as_ref().map(|expect| expect.broken(&experiment, &rows));
    match way.format {
        Format::Json => {
            let mut json = output::results(&experiment, &rows, &origin);
            json["out"] = json!(way.out.map(std::path::absolute).and_then(Result::ok));
            if let Some(broken) = &broken {
                json["broken"] = json!(broken);
            }
            say(json);
        }
        Format::Text => {
            let listed = listing(&experiment);
            if !listed.rows.is_empty() {
                say(listed.text().trim_end());
                say("");
            }
            say(outcomes(&rows).text().trim_end());
            if rows.iter().any(|row| !row.notice.is_empty()) {
                say("");
                say(times(&rows).text().trim_end());
            }
            say(last_line(&experiment, start.elapsed().as_secs_f64(), way.out));
            broken.iter().flatten().for_each(|broken| say(format_args!("not as expected: {broken}")));
        }
    }
    Ok(match broken {
        Some(broken) if !experiment.interrupted => {
            if broken.is_empty() {
                exit::SUCCESS
            } else {
                exit::NOT_REACHED
            }
        }
        _ => experiment.exit(),
    })
}

fn last_line(experiment: &Experiment, seconds: f64, out: Option<&Path>) -> String {
    let place = out.unwrap_or(&experiment.plan.folder).display();
    let clean = experiment.pairs.len();
    let left_out = experiment.pairs.iter().filter(|pair| pair.twin.is_err()).count();
    let aside = match left_out {
        0 => String::new(),
        n => format!(" ({n} of them without success: no fault was tried there)"),
    };
    format!("{} runs and {clean} clean ones{aside} in {seconds:.1} s; {place}", experiment.tried.len())
}

/// The runs one by one; of many, those that went wrong.
fn listing(experiment: &Experiment) -> Table {
    let all = experiment.tried.len() <= LISTED;
    let wrong = |verdict| matches!(verdict, Verdict::Lost | Verdict::Unsafe | Verdict::NotLanded);
    let row = |(number, case, pair, tried): (usize, &Case, &Pair, &Tried)| {
        let clean = pair.twin.as_ref().map_or(0.0, |twin| twin.result.plan.makespan);
        let makespan =
            if tried.verdict.is_kept() { format!("{} ({clean})", tried.makespan) } else { "-".into() };
        let told = if tried.why.is_empty() { output::told(tried) } else { tried.why.clone() };
        vec![
            number.to_string(),
            experiment.plan.subjects[pair.subject].name.clone(),
            faults_of(&case.faults),
            tried.verdict.to_string(),
            makespan,
            told,
        ]
    };
    Table {
        title: if all { "each run".into() } else { "runs that went wrong".into() },
        heads: vec!["run", "task", "fault", "verdict", "makespan (clean)", "evidence, or why"],
        rows: experiment
            .runs()
            .filter(|(.., tried)| all || wrong(tried.verdict))
            .take(LISTED)
            .map(row)
            .collect(),
        ..Table::default()
    }
}

/// Removes the folders of runs that nothing is to be learned from, if there are many.
fn tidy(experiment: &Experiment) {
    if experiment.tried.len() <= FOLDERS {
        return;
    }
    for (number, .., tried) in experiment.runs() {
        if tried.verdict.is_kept() || tried.verdict == Verdict::Impossible {
            // What cannot be removed only takes room.
            let _ = std::fs::remove_dir_all(folder_of(&experiment.plan.folder, number));
        }
    }
}

/// Makes the clean runs only, and says what the campaign would be.
fn dry_run(mut program: Program, way: &Way<'_>) -> Result<u8, Failure> {
    let folder = std::env::temp_dir().join(format!("lamma-dry-run-{}", std::process::id()));
    let one = Way { out: None, runs: Some(&folder), jobs: way.jobs, format: way.format };
    let seeds = program.seeds.clone();
    // Tasks hardly differ in length between seeds: one of them tells.
    program.seeds.truncate(1);
    let planned = plan(&mut program, &one).and_then(|plan| {
        let (pairs, _) = plan.twins()?;
        let cases = plan.cases(&pairs)?;
        Ok((plan, pairs, cases))
    });
    let _ = std::fs::remove_dir_all(&folder);
    let (plan, pairs, cases) = planned?;
    let never: Vec<String> = cases.iter().filter_map(|case| case.never.clone()).collect();
    // A run with a fault takes the clean run, the stillness before it, and planning again.
    let took = |pair: &Pair| pair.twin.as_ref().map_or(0.0, |twin| twin.took_ms);
    let faulty: f64 =
        cases.iter().filter(|c| c.never.is_none()).map(|c| 2.0 * took(&pairs[c.pair]) + 300.0).sum();
    let clean: f64 = pairs.iter().map(took).sum();
    let seconds = (clean + faulty) * seeds.len() as f64 / 1e3 / plan.jobs as f64;
    let runs = (cases.len() - never.len()) * seeds.len();
    let failed: Vec<String> = pairs
        .iter()
        .filter_map(|pair| {
            Some(format!("{}: {}", plan.subjects[pair.subject].name, pair.twin.as_ref().err()?))
        })
        .collect();
    match way.format {
        Format::Json => say(json!({
            "runs": runs, "clean_runs": pairs.len() * seeds.len(), "seconds": seconds.ceil(),
            "cannot_land": never, "without_success": failed,
        })),
        Format::Text => {
            say(format_args!(
                "{runs} runs with faults and {} clean ones, about {} on {} at once",
                pairs.len() * seeds.len(),
                span(seconds),
                plan.jobs
            ));
            never.iter().for_each(say);
            failed
                .iter()
                .for_each(|line| say(format_args!("no fault is tried where the clean run fails: {line}")));
        }
    }
    Ok(if never.is_empty() { exit::SUCCESS } else { exit::NOT_REACHED })
}

fn span(seconds: f64) -> String {
    match seconds {
        s if s < 90.0 => format!("{:.0} s", s.ceil()),
        s if s < 5400.0 => format!("{:.0} min", s / 60.0),
        s => format!("{:.1} h", s / 3600.0),
    }
}

/// One run of an experiment again.
fn replay(args: &ReplayArgs) -> Result<u8, Failure> {
    let file = args.folder.join("results.json");
    let text = std::fs::read_to_string(&file).map_err(|e| Failure::unreadable(&file, &e))?;
    let results: Value =
        serde_json::from_str(&text).map_err(|e| Failure::bad_input(format!("{}: {e}", file.display())))?;
    let cases = results["cases"].as_array().map(Vec::as_slice).unwrap_or_default();
    let case = cases.iter().find(|case| case["run"] == args.run).ok_or_else(|| {
        let many = cases.len();
        Failure::bad_input(format!("{} has {many} runs, and no number {}", args.folder.display(), args.run))
    })?;
    let word = |key: &str| case[key].as_str().unwrap_or_default().to_string();
    let mut program = read(&args.folder.join("campaign.toml"))?;
    program.subjects.retain(|subject| subject.name == word("task"));
    program.seeds = vec![case["seed"].as_u64().unwrap_or_default()];
    program.arms = vec![word("fault").split(" + ").map(String::from).collect()];
    program.expect = None;
    let runs: Option<PathBuf> = args.run_dir.clone();
    // Standard output is for the result alone.
    eprintln!("run {} was {}", args.run, word("verdict"));
    carry_out(program, &Way { out: None, runs: runs.as_deref(), jobs: Some(1), format: args.format })
}

/// A word as a shell takes it.
fn quoted(word: String) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "-_./:=,%@+".contains(c);
    if !word.is_empty() && word.chars().all(plain) {
        word
    } else {
        format!("'{}'", word.replace('\'', "'\\''"))
    }
}
