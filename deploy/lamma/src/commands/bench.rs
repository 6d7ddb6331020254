//! `lamma bench`: runs each task of a suite as a run of its own, and prints the metric table.
//!
//! A *variant* is a method with the modules that it leaves out. The `Purse` shares the token budget among parallel
//! runs.

use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use lamma_experiments::bench::answers::Answers;
use lamma_experiments::bench::batch::Batch;
use lamma_experiments::bench::evaluator::{self, Compat};
use lamma_experiments::bench::finished::Finished;
use lamma_experiments::bench::purse::Purse;
use lamma_experiments::bench::results::{self, Results};
use lamma_experiments::bench::suite::{Entry, Suite};
use lamma_experiments::bench::table::{self, Row};
use lamma_experiments::bench::variant::Configuration;
use lamma_experiments::bench::{paper, published, references};
use lamma_experiments::result_log::{ResultLog, partial};
use lamma_experiments::{each_run, is_worth_repeating, measured, repeat_stored};
use lamma_planning::mission::result::{Deviation, OutcomeKind, RunResult};
use lamma_protocol::counted;
use lamma_team::error::Failure;
use lamma_team::run::model_usage::ModelUsage;
use lamma_team::run::spec::Allocator;
use lamma_team::run::world::World;
use lamma_team::text::plain;
use lamma_team::watch::Silent;
use lamma_team::{exit, json};
use serde_json::{Value, json};

use crate::cli::{BenchArgs, CombinerArg, Format};
use crate::console::is_verbose;
use crate::doctor;
use crate::out::{say, table_text};
use crate::request;
use crate::request::run::{check_lm, own_methods};

/// Runs the suite; 0 if every task could be run, whatever came of it. Interrupted, it reports what was done.
pub fn bench(args: &BenchArgs) -> Result<u8, Failure> {
    if let Some(folder) = &args.codmap {
        return super::codmap::codmap(args, folder);
    }
    let variants = request::bench::variants(args)?;
    let mut suite = request::bench::read(args)?;
    if let Some(only) = &args.only {
        suite.entries.retain(|e| e.task.id.contains(only.as_str()));
        if suite.entries.is_empty() {
            return Err(Failure::bad_input(format!(
                "no task in {} has an id that \
                contains {only:?}",
                suite.name
            )));
        }
    }
    match (&args.write_references, &args.tasks) {
        (None, _) => {}
        (Some(copy), Some(file)) => return references::write(file, copy.as_deref(), |line| say(line)),
        (Some(Some(file)), None) => return references::export(&suite, file, |line| say(line)),
        (Some(None), None) => {
            return Err(Failure::bad_input("these tasks have no task file: write --write-references FILE"));
        }
    }
    check_lm(&args.common)?;
    if suite.imported && !args.common.travel {
        references::add_to(&mut suite);
    }
    if !args.goals_given && (args.common.lm == "openai" || args.common.lm.starts_with("record:")) {
        doctor::model::warn(args.common.lm_url.clone(), args.common.lm_model.clone());
    }
    suite.unread.iter().for_each(|unread| eprintln!("{unread}"));
    suite.notes.iter().for_each(|note| eprintln!("{note}"));
    let names: Vec<String> = variants.iter().map(ToString::to_string).collect();
    let rows = names.iter().filter(|_| names.len() > 1).map(String::as_str);
    let files: Vec<&str> = rows.chain(["table.md", "table.tex"]).collect();
    let tasks: Vec<_> = suite.entries.iter().map(|entry| &entry.task).collect();
    let (log, folder) = request::bench::open_log(args, &format!("{tasks:?}{names:?}"), &files)?;
    // The budget is for the whole suite, however often that is resumed.
    let spent: u64 = log.all::<Finished>().filter_map(|f| f.model).map(|account| account.tokens()).sum();
    let purse = args.common.lm_budget.map(|tokens| Purse::new(tokens.saturating_sub(spent), args.jobs));
    let start = Instant::now();
    let (mut runs, mut interrupted) = (Vec::new(), false);
    for variant in variants {
        let runs_in = match names.len() == 1 {
            true => folder.path().to_path_buf(),
            false => folder.path().join(variant.to_string()),
        };
        // Variants that were not begun stay in the output, as partial.
        let batch = match interrupted {
            true => Batch { done: Vec::new(), interrupted },
            false => run_all(args, &log, &variant, &runs_in, &suite, purse.as_ref())?,
        };
        interrupted = batch.interrupted;
        runs.push((variant, batch.done.into_iter().map(|(_, finished)| finished).collect()));
    }
    report(args, &suite, &runs, start.elapsed().as_secs_f64())?;
    let is_complete =
        runs.iter().all(|(_, finished): &(_, Vec<Finished>)| finished.len() == suite.entries.len());
    if is_complete {
        log.complete()?;
    }
    let broken = |f: &Finished| f.result.outcome == OutcomeKind::Error;
    let broken = runs.iter().flat_map(|(_, f): &(_, Vec<Finished>)| f).any(broken);
    let has_disturbed = !is_complete && !interrupted;
    Ok(exit::of_batch(broken || has_disturbed, interrupted))
}

fn run_all(
    args: &BenchArgs,
    log: &ResultLog,
    variant: &Configuration,
    folder: &Path,
    suite: &Suite,
    purse: Option<&Purse>,
) -> Result<Batch<Finished>, Failure> {
    let names: Vec<String> = suite.entries.iter().map(|entry| entry.task.id.clone()).collect();
    let run = |index: usize, budget| run_one(args, variant, folder, index, &suite.entries[index], budget);
    let used = |f: &Finished| f.model.as_ref().map_or(0, ModelUsage::tokens);
    let work = |index: usize| match purse {
        Some(purse) => purse.share(|tokens| run(index, Some(tokens)), used),
        None => run(index, None),
    };
    let first = suite.entries.first().and_then(|entry| request::bench::spec(args, entry).ok());
    if first.is_some_and(|spec| is_worth_repeating(&spec)) {
        repeat_stored(log, &variant.to_string(), &names, |index, scratch| {
            Ok(run_one(args, variant, scratch, index, &suite.entries[index], None))
        })?;
    }
    each_run(
        log,
        &variant.to_string(),
        &names,
        args.jobs,
        |index| Ok(work(index)),
        |index, f| line(args, &suite.entries[index], &f.result),
    )
}

fn line(args: &BenchArgs, entry: &Entry, result: &RunResult) -> String {
    let outcome = serde_json::to_value(result.outcome).unwrap_or_default();
    let outcome = outcome.as_str().unwrap_or("?");
    let reason = plain(result.reason.as_deref().unwrap_or(""));
    let makespan = match result.outcome {
        OutcomeKind::Success if args.common.hide || result.plan.makespan_lower_bound == 0.0 => {
            format!("makespan {}", result.plan.makespan)
        }
        OutcomeKind::Success => {
            format!("makespan {} (at least {})", result.plan.makespan, result.plan.makespan_lower_bound)
        }
        _ => String::new(),
    };
    let first =
        result.time_ms.first_step.map_or(String::new(), |ms| format!("  first step after {ms:.0} ms"));
    format!("{:<28} {outcome:<20} {makespan}{reason}{first}", entry.task.id)
}

fn run_one(
    args: &BenchArgs,
    variant: &Configuration,
    folder: &Path,
    index: usize,
    entry: &Entry,
    budget: Option<u64>,
) -> Finished {
    let folder = folder.join(folder_name(index, &entry.task.id));
    let not_run = |kind, why: &str, deviations: Vec<Deviation>| {
        let result = RunResult::unfinished(kind, why);
        let mut json = serde_json::to_value(&result).unwrap_or_default();
        json["deviations"] = json!(deviations);
        (result, json, None)
    };
    let (result, mut json, compat) = match &entry.impossible {
        Some(why) => not_run(
            OutcomeKind::Infeasible,
            &format!("the goal is unreachable in this scene: {why}"),
            Vec::new(),
        ),
        // Bad input proves nothing about the task.
        None => try_one(args, variant, &folder, entry, budget)
            .unwrap_or_else(|failure| not_run(OutcomeKind::Error, &failure.text, failure.deviations.clone())),
    };
    if let Value::Object(object) = &mut json {
        object.insert("id".into(), json!(entry.task.id));
        object.insert("category".into(), json!(entry.task.category));
        object.insert("instruction".into(), json!(entry.task.instruction));
        if !entry.repairs.is_empty() {
            object.insert("repairs".into(), json!(entry.repairs));
        }
        if let Some(compat) = compat {
            object.insert("compat".into(), compat.json());
        }
        if let Some(why) = &entry.set_aside {
            object.insert("set_aside".into(), json!(why));
        }
    }
    Finished { index, result, json, model: ModelUsage::read(&folder), compat }
}

/// The folder of a task's run: its id, if that is a name and no path.
fn folder_name(index: usize, id: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
    match id.chars().all(plain) && !id.starts_with('.') && !id.is_empty() && id.len() <= 100 {
        true => id.to_string(),
        false => format!("task-{}", index + 1),
    }
}

fn try_one(
    args: &BenchArgs,
    variant: &Configuration,
    folder: &Path,
    entry: &Entry,
    budget: Option<u64>,
) -> Result<(RunResult, Value, Option<Compat>), Failure> {
    let mut spec = request::bench::spec(args, entry)?;
    variant.apply(&mut spec);
    spec.options.falls_back = args.fall_back;
    spec.lm.budget = budget;
    let world = Arc::new(spec.world()?);
    spec.faults()?;
    let lacks_reference = args.mat_thor.is_some() && spec.reference.is_none();
    let mut launched = measured(spec, world.clone(), args.common.bus, folder, &mut Silent)?.launched?;
    if lacks_reference {
        // The run would be compared with its own plan.
        let metrics = &mut launched.result.metrics;
        (metrics.ru, metrics.eff, metrics.measured_against) = (None, None, None);
    }
    let json = json::run(&launched, args.common.bus, args.common.seed, &args.common.lm);
    let compat = match &*world {
        World::Household(setup) if args.compat => evaluator::score(setup, &launched.result, &entry.truth),
        _ => None,
    };
    Ok((launched.result, json, compat))
}

fn report(
    args: &BenchArgs,
    suite: &Suite,
    runs: &[(Configuration, Vec<Finished>)],
    seconds: f64,
) -> Result<(), Failure> {
    let all: Vec<Results> =
        runs.iter().map(|(variant, f)| Results::new(value(args, variant, suite, f))).collect();
    let values: Vec<&Value> = all.iter().map(|results| &results.value).collect();
    if let Some(out) = &args.out {
        for ((variant, finished), value) in runs.iter().zip(&values) {
            let out = if runs.len() == 1 { out.clone() } else { out.join(variant.to_string()) };
            results::write(&out, value, suite, finished)?;
        }
        paper::write(out, &paper::tables(&all))?;
    }
    match args.common.format {
        Format::Json => {
            // Always one JSON object. Several methods, or the rows of an ablation, are a list in it.
            let json = match values.as_slice() {
                [one] => json!(one),
                several if args.without.is_empty() => {
                    json!({ "suite": suite.name, "seed": args.common.seed, "methods": several })
                }
                several => json!({ "suite": suite.name, "seed": args.common.seed, "ablation": several }),
            };
            say(serde_json::to_string(&json).map_err(Failure::fault)?);
        }
        Format::Text => {
            for (variant, finished) in runs {
                print(args, variant, suite, finished);
            }
            let tables = if all.len() > 1 {
                paper::tables(&all)
            } else {
                vec![paper::failures(&all), paper::deviations(&all).table()]
            };
            for table in tables.iter().filter(|table| !table.rows.is_empty()) {
                say(format_args!("\n{}", table_text(table).trim_end()));
            }
            if is_verbose() && (suite.imported || suite.has_the_papers_categories()) {
                say(published::text().trim_end());
            }
            suite.unread.iter().for_each(say);
            let n: usize = runs.iter().map(|(_, f)| f.len()).sum();
            say(format_args!(
                "{} in {seconds:.1} s; seed {}; goals checked against the simulator's state",
                counted(n, "task"),
                args.common.seed
            ));
        }
    }
    Ok(())
}

/// What the chat model did, where the suite is read by one.
fn answers(args: &BenchArgs, finished: &[Finished]) -> Option<Answers> {
    let asked = args.common.lm != "offline" && !args.goals_given;
    let name = args.common.lm_model.as_deref().unwrap_or("the model");
    asked.then(|| Answers::of(finished, name, args.fall_back))
}

fn rows(args: &BenchArgs, suite: &Suite, finished: &[Finished]) -> Vec<Row> {
    let rows = table::rows(suite, finished);
    if args.common.hide { rows.into_iter().map(Row::with_hidden_state).collect() } else { rows }
}

fn value(args: &BenchArgs, variant: &Configuration, suite: &Suite, finished: &[Finished]) -> Value {
    let rows = rows(args, suite, finished);
    let mut value = json!({
        "suite": suite.name,
        "seed": args.common.seed,
        "tasks": finished.iter().map(|f| &f.json).collect::<Vec<_>>(),
        "table": rows.iter().map(|r| (r.name.clone(), r.json())).collect::<serde_json::Map<_, _>>(),
    });
    if *variant != Configuration::default() || !args.without.is_empty() || args.method.len() > 1 {
        value["method"] = json!(variant.to_string());
    }
    if let Some(answers) = answers(args, finished) {
        value["model"] = answers.json();
        value["model_ms"] = json!(answers.ms());
        value["question_ms"] = answers.question_ms();
    }
    let options = [
        (args.goals_given, "--goals-given"),
        (args.common.hide, "--hide"),
        (args.fall_back, "--fall-back"),
        (args.common.assume, "--assume"),
        (args.common.allocator.built_in() == Allocator::Lm, "--allocator lm"),
        (args.common.combiner == CombinerArg::Lm, "--combiner lm"),
    ];
    let flags = options.iter().filter(|(given, _)| *given).map(|(_, name)| name.to_string());
    value["options"] = flags.chain(own_methods(&args.common).as_options()).collect();
    if finished.len() < suite.entries.len() {
        value["partial"] = json!(true);
        value["planned"] = json!(suite.entries.len());
    }
    if let Some(version) = &suite.version {
        value["version"] = json!(version);
    }
    if !suite.unread.is_empty() {
        value["not_read"] = json!(suite.unread);
    }
    value
}

fn print(args: &BenchArgs, variant: &Configuration, suite: &Suite, finished: &[Finished]) {
    let answers = answers(args, finished);
    let name = match &answers {
        Some(answers) => format!("{}, {variant} with {}", suite.name, answers.name()),
        None if *variant == Configuration::default() => suite.name.clone(),
        None => format!("{}, {variant} with {}", suite.name, args.common.lm),
    };
    partial(finished.len(), suite.entries.len()).into_iter().for_each(say);
    say(table::text(&name, &rows(args, suite, finished)).trim_end());
    if let Some(version) = &suite.version {
        say(format_args!("tasks: {version}. \"goal agrees\": without the lines that are set aside"));
    }
    if let Some(answers) = answers {
        say(&answers);
        say(answers.modules().text().trim_end());
    }
    if !args.common.hide {
        say(table::references_line(suite, args.common.travel));
    }
    if let Some(line) = table::first_steps(finished) {
        say(line);
    }
    if args.compat {
        say(table::compat(finished));
    }
    say(match args.common.hide {
        true => {
            "M/full: makespan / best known makespan with full knowledge. M/full, RU and Eff are computed \
             over the successful tasks that have a reference in the task file. With --travel, a task is \
                 only included if travel is also enabled in its definition"
        }
        false => {
            "M/LB: makespan / proved lower bound. proved: share of successful tasks whose makespan equals that bound"
        }
    });
}
