//! `lamma fault` and its subcommands: builds a campaign from the arguments or a file, has `lamma-experiments` run it,
//! and prints the results.
//!
//! A `Program` is a campaign that is ready to run. A `Pair` is a task with a seed, and its *twin* is its clean run.

use std::path::{Path, PathBuf};
use std::time::Instant;

use lamma_experiments::fault::campaign::{Campaign, Program};
use lamma_experiments::fault::experiment::{Experiment, Pair, Run, Workspace};
use lamma_experiments::fault::output::Output;
use lamma_experiments::fault::stored::older_rules;
use lamma_experiments::fault::verdict::Verdict;
use lamma_experiments::fault::{store, summary};
use lamma_experiments::method_identity;
use lamma_experiments::result_log::{Earlier, ResultLog, world_identity};
use lamma_experiments::table::Table;
use lamma_protocol::{counted, shell_word};
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::inject::evidence::Evidence;
use lamma_team::stale_world::refuse_stale;
use serde_json::{Value, json};

use crate::cli::{CampaignArgs, FaultArgs, FaultCommand, Format, RankArgs, ReplayArgs, SuiteArgs};
use crate::console::is_verbose;
use crate::out::{say, say_fitted, table_text, terminal_columns};
use crate::request::ranking::Request;
use crate::request::{campaign, suite};

/// The most runs that are listed one by one. Of more, only those that went wrong are listed.
const LISTED: usize = 60;
/// For this many runs, the list says all that a person at a terminal needs.
const FEW: usize = 10;

/// Carries out `lamma fault` or one of its subcommands, and returns the exit code.
pub fn fault(args: &FaultArgs) -> Result<u8, Failure> {
    match &args.what {
        None => {
            let program = campaign::of(args)?;
            let options = Options {
                out: args.out.as_deref(),
                runs: args.common.run_dir.as_deref(),
                jobs: args.jobs,
                format: args.common.format,
            };
            carry_out(program, &options)
        }
        Some(FaultCommand::Run(args)) => campaign(args),
        Some(FaultCommand::Rank(args)) => rank(args),
        Some(FaultCommand::Replay(args)) => replay(args),
        Some(FaultCommand::Suite(args)) => frozen(args),
        Some(FaultCommand::Sim(args)) => super::sim::sim(args),
    }
}

/// Where an experiment writes, how many runs it makes at once, and how it prints.
struct Options<'a> {
    out: Option<&'a Path>,
    runs: Option<&'a Path>,
    jobs: Option<u16>,
    format: Format,
}

/// The campaign in that file and its faults, for new runs.
fn read(file: &Path) -> Result<(Campaign, Vec<Vec<String>>), Failure> {
    let (campaign, arms) = Campaign::load(file)?;
    campaign.world.as_deref().map(Path::new).map_or(Ok(()), refuse_stale)?;
    Ok((campaign, arms))
}

fn campaign(args: &CampaignArgs) -> Result<u8, Failure> {
    let (campaign, arms) = read(&args.file)?;
    let program = campaign::program(&campaign, arms)?;
    let options = Options { out: args.out.as_deref(), runs: None, jobs: args.jobs, format: args.format };
    if args.dry_run { dry_run(&program, args.format) } else { carry_out(program, &options) }
}

fn rank(args: &RankArgs) -> Result<u8, Failure> {
    let (campaign, arms) = read(&args.file)?;
    let (allocators, deadline) = (args.allocator.clone(), args.deadline);
    let request = Request { campaign, arms, allocators, deadline };
    super::rank::rank(&request, args.out.as_deref(), jobs(args.jobs), args.format, &command_line())
}

fn frozen(args: &SuiteArgs) -> Result<u8, Failure> {
    if args.number == 3 {
        let request = suite::suite_3(args)?;
        return super::rank::rank(
            &request,
            args.out.as_deref(),
            jobs(args.jobs),
            args.format,
            &command_line(),
        );
    }
    let program = suite::program(args)?;
    carry_out(
        program,
        &Options { out: args.out.as_deref(), runs: None, jobs: args.jobs, format: args.format },
    )
}

/// The number of runs at once. By default one for each core, but at most four, since a run has several processes
/// itself.
fn jobs(asked: Option<u16>) -> usize {
    let all = std::thread::available_parallelism().map_or(1, std::num::NonZero::get);
    asked.map_or(all.min(4), usize::from)
}

/// Checks all that can be checked before something runs, and opens the experiment's folder.
fn prepare(program: &Program, options: &Options<'_>) -> Result<Workspace, Failure> {
    let plan = &program.plan;
    plan.check()?;
    let mut identity = format!("{}{:?}{:?}{:?}", program.text, plan.seeds, plan.arms, plan.policies);
    for subject in &plan.subjects {
        identity += &world_identity(&subject.spec)?;
    }
    identity.extend(plan.subjects.first().map(|subject| method_identity(&subject.spec)));
    let names = [&["clean-1", "runs/clean-1"], &Output::FILES[..]].concat();
    let log = ResultLog::open(options.out.or(options.runs), &identity, Earlier::Keep(&names))?;
    let runs = match (options.out, options.runs) {
        (Some(_), Some(runs)) => std::path::absolute(runs).map_err(|e| Failure::unreadable(runs, &e))?,
        (Some(_), None) => log.folder().join("runs"),
        (None, _) => log.folder().to_path_buf(),
    };
    if !log.resumed() && runs.join("clean-1").exists() {
        log.discard();
        return Err(Failure::bad_input(format!(
            "{} already contains an experiment: choose another folder",
            runs.display()
        )));
    }
    // An existing `campaign.toml` may be the user's own file, so it is kept.
    if !log.folder().join("campaign.toml").exists() {
        store(log.folder(), "campaign.toml", &program.text)?;
    }
    Ok(Workspace { log, runs, jobs: jobs(options.jobs) })
}

fn carry_out(program: Program, options: &Options<'_>) -> Result<u8, Failure> {
    let start = Instant::now();
    let place = prepare(&program, options)?;
    let Program { plan, expect, unread, .. } = program;
    let Some(pairs) = plan.twins(&place)? else { return Ok(exit::GAVE_UP) };
    // Where no task can be done even without faults, that is the answer.
    if let Some(Pair { twin: Err(failure), .. }) =
        pairs.first().filter(|_| pairs.iter().all(|pair| pair.twin.is_err()))
    {
        place.log.complete()?;
        return Err(Failure { code: failure.code, ..Failure::bad_input(&failure.text) });
    }
    let cases = plan.cases(&pairs)?;
    let experiment = plan.carry_out(&place, pairs, cases)?;
    let rows = summary::rows(&experiment);
    let output = Output { experiment: &experiment, rows: &rows, command: command_line(), unread: &unread };
    output.write(&place)?;
    let complete = experiment.partial().is_none();
    if complete {
        place.log.complete()?;
    }
    experiment.warnings().iter().for_each(|warning| eprintln!("warning: {warning}"));
    let broken = expect.map(|expect| expect.broken(&experiment, &rows, unread.len()));
    match options.format {
        Format::Json => {
            let mut json = output.results();
            json["out"] = json!(place.log.folder().to_string_lossy());
            if let Some(broken) = &broken {
                json["broken"] = json!(broken);
            }
            say(json);
        }
        Format::Text => {
            let is_brief =
                complete && experiment.runs().count() <= FEW && terminal_columns().is_some() && !is_verbose();
            let summaries = if is_brief { Vec::new() } else { output.tables()? };
            let tables = std::iter::once(listing(&experiment)).chain(summaries);
            tables.filter(|table| !table.rows.is_empty()).for_each(|table| say(table_text(&table)));
            if is_brief {
                say_fitted("the scores and recovery times are in tables.txt; pass -v to print them");
            }
            unread.iter().for_each(say);
            say_fitted(&last_line(
                &experiment,
                start.elapsed().as_secs_f64(),
                options.out.unwrap_or(place.log.folder()),
            ));
            broken.iter().flatten().for_each(|broken| say(format_args!("not as expected: {broken}")));
        }
    }
    Ok(match broken.filter(|_| complete) {
        Some(broken) if broken.is_empty() => exit::SUCCESS,
        Some(_) => exit::NOT_REACHED,
        None => experiment.exit(),
    })
}

fn last_line(experiment: &Experiment, seconds: f64, out: &Path) -> String {
    let (runs, clean) =
        (counted(experiment.runs().count(), "run"), counted(experiment.pairs.len(), "fault-free run"));
    let aside = match experiment.pairs.iter().filter(|pair| pair.twin.is_err()).count() {
        0 => String::new(),
        n => format!(" ({n} of which failed, so no faults were injected into those tasks)"),
    };
    format!(
        "{runs} with faults and {clean}{aside} in {seconds:.1} s; \
        results in {}",
        out.display()
    )
}

/// The runs one by one; of many, those that went wrong. Of several policies, the last.
fn listing(experiment: &Experiment) -> Table {
    let policy = experiment.plan.policies.last().copied().unwrap_or_default();
    let mut runs: Vec<Run<'_>> = experiment.runs().filter(|run| run.recovery == policy).collect();
    let all = runs.len() <= LISTED;
    runs.retain(|run| {
        all || !(run.tried.score.verdict.is_kept() || run.tried.score.verdict == Verdict::Impossible)
    });
    let proof = |evidence: &Evidence| match evidence.statements.as_slice() {
        [] => evidence.proof.clone(),
        hit => format!("{} {}", hit.iter().map(|(_, count)| count).sum::<u64>(), evidence.proof),
    };
    let row = |run: Run<'_>| {
        let Run { number, task, twin, tried, .. } = run;
        let score = &tried.score;
        let evidence: Vec<String> = tried.evidence.iter().map(proof).collect();
        vec![
            number.to_string(),
            task.to_string(),
            tried.faults(),
            score.verdict.to_string(),
            score
                .goal_share()
                .map_or("-".into(), |_| format!("{}/{}", score.goal.reached, score.goal.reachable)),
            run.makespan().map_or("-".into(), |makespan| format!("{makespan} ({})", twin.makespan)),
            if tried.why.is_empty() { evidence.join("; ") } else { tried.why.clone() },
        ]
    };
    Table {
        title: format!("{} (recovery: {policy})", if all { "Each run" } else { "Runs with problems" }),
        heads: vec![
            "run",
            "task",
            "fault",
            "verdict",
            "goal share",
            "makespan (clean)",
            "evidence or reason",
        ],
        rows: runs.into_iter().take(LISTED).map(row).collect(),
        ..Table::default()
    }
}

/// Checks the campaign, and says how large it is.
fn dry_run(program: &Program, format: Format) -> Result<u8, Failure> {
    let plan = &program.plan;
    plan.check()?;
    let (clean, faults) = (plan.subjects.len() * plan.seeds.len(), plan.arms.len());
    match format {
        Format::Json => say(json!({ "clean_runs": clean, "faults": faults, "recovery": plan.policies })),
        Format::Text => {
            let policies = Vec::from_iter(plan.policies.iter().map(ToString::to_string)).join(", ");
            say_fitted(&format!(
                "{}, each followed by the runs of {} (recovery: {policies}). A fault with `each` or `every` has a \
                 run for each robot or step of the fault-free run",
                counted(clean, "fault-free run"),
                counted(faults, "fault")
            ));
            program.unread.iter().for_each(say);
        }
    }
    Ok(exit::SUCCESS)
}

/// One run of an experiment again.
fn replay(args: &ReplayArgs) -> Result<u8, Failure> {
    let file = args.folder.join("results.json");
    let text = std::fs::read_to_string(&file).map_err(|e| Failure::unreadable(&file, &e))?;
    let results: Value =
        serde_json::from_str(&text).map_err(|e| Failure::bad_input(format!("{}: {e}", file.display())))?;
    let cases = results["cases"].as_array().map(Vec::as_slice).unwrap_or_default();
    let case = cases.iter().find(|case| case["run"] == args.run).ok_or_else(|| {
        let many = counted(cases.len(), "run");
        Failure::bad_input(format!(
            "{} contains {many}, so there is no run {}",
            args.folder.display(),
            args.run
        ))
    })?;
    let word = |key: &str| case[key].as_str().unwrap_or_default().to_string();
    let (campaign, arms) = Campaign::load(&args.folder.join("campaign.toml"))?;
    let mut program = campaign::program(&campaign, arms)?;
    // A single task is named by its path, which may differ in the stored campaign.
    if program.plan.subjects.len() > 1 {
        program.plan.subjects.retain(|subject| subject.name == word("task"));
    }
    if let Ok(policy) = serde_json::from_value(case["recovery"].clone()) {
        program.plan.policies = vec![policy];
    }
    if let Some(notice) = older_rules(&results) {
        eprintln!("note: {notice}");
    }
    program.plan.seeds = vec![case["seed"].as_u64().unwrap_or_default()];
    program.plan.arms = vec![word("fault").split(" + ").map(String::from).collect()];
    program.expect = None;
    let runs: Option<PathBuf> = args.run_dir.clone();
    // Standard output is for the result alone.
    eprintln!("run {} was {}", args.run, word("verdict"));
    carry_out(program, &Options { out: None, runs: runs.as_deref(), jobs: Some(1), format: args.format })
}

/// The command that this process was started with.
pub fn command_line() -> String {
    let words: Vec<String> =
        std::env::args_os().skip(1).map(|word| shell_word(word.to_string_lossy())).collect();
    format!("lamma {}", words.join(" "))
}
