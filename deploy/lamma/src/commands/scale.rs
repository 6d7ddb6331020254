//! `lamma scale`: measures teams of growing size, and writes a table and a plot. With a world or a scene it measures
//! the whole system on a mission; without one, only the transport.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::Duration;

use lamma_experiments::bench::batch;
use lamma_experiments::result_log::{
    Earlier, ResultLog, fresh_run_folder, partial, world_identity, write_file,
};
use lamma_experiments::scale::{Level, Sizes, mission, run, svg};
use lamma_experiments::table::Table;
use lamma_experiments::{
    RunRecord, adopt_orphans, each_run_with_disturbed, is_worth_repeating, method_identity, repeat_stored,
};
use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::counted;
use lamma_report::Replay;
use lamma_team::error::Failure;
use lamma_team::run::output::OutputFile;
use lamma_team::{Transport, exit};
use serde_json::{Value, json};

use super::fault::command_line;
use crate::cli::{Format, ScaleArgs};
use crate::out::{say, say_fitted, table_text};
use crate::request;

const TRANSPORT: &str = "transport benchmark: this measures only messaging, with a dummy coordinator; pass a task to measure the whole system";

const TRANSPORT_HEADS: [&str; 13] = [
    "robots",
    "procs",
    "start s",
    "plan s",
    "act s",
    "private KiB/robot",
    "max",
    "barrier us",
    "p99",
    "actions/s",
    "total s",
    "cpu s",
    "left",
];

/// Measures each size, prints the table and writes the plot; 0 if all came to their end and left nothing.
pub fn scale(args: &ScaleArgs) -> Result<u8, Failure> {
    match args.bus {
        Transport::Inproc => {
            return Err(Failure::bad_input("a multi-process team requires --bus iceoryx2 or zenoh"));
        }
        Transport::Zenoh if args.workers.is_some() => {
            return Err(Failure::bad_input(
                "--workers requires --bus iceoryx2: with zenoh, each robot has its own process",
            ));
        }
        Transport::Zenoh | Transport::Iceoryx2 => {}
    }
    args.plot.as_deref().map(OutputFile::at).map_or(Ok(()), OutputFile::check)?;
    let folder = args.world.as_ref().map(|folder| folder.display().to_string());
    match args.scene.clone().or(folder).or(args.example.map(|example| example.to_string())) {
        Some(world) => missions(args, world),
        None => transport(args),
    }
}

/// The log of a measurement that will write these files and folders.
fn open_log(args: &ScaleArgs, task: &str, names: &[String]) -> Result<ResultLog, Failure> {
    let settings =
        (args.bus, args.workers, args.rounds, args.seed, args.time_limit, args.no_record, args.run_options());
    let files: Vec<&str> =
        names.iter().map(String::as_str).chain(["scale.svg", "table.md", "table.tex"]).collect();
    ResultLog::open(
        args.run_dir.as_deref(),
        &format!("scale {settings:?}{names:?}{task}"),
        Earlier::MoveAside(&files),
    )
}

/// The whole system on a mission.
fn missions(args: &ScaleArgs, world: String) -> Result<u8, Failure> {
    let sizes: BTreeSet<u16> = args.agents.0.iter().map(|n| n.get()).collect();
    let seeds = || (0..u64::from(args.repeats)).map(|repeat| args.seed.wrapping_add(repeat));
    let runs: Vec<(u16, u64)> = sizes.iter().flat_map(|size| seeds().map(|seed| (*size, seed))).collect();
    let names: Vec<String> = runs.iter().map(|(size, seed)| run_name(*size, *seed)).collect();
    // Every size is checked before the first run starts.
    let mut identity = format!("{:?}", args.instruction);
    let mut is_checked = false;
    for size in &sizes {
        let scratch =
            tempfile::tempdir().map_err(|e| Failure::io("create a folder in", &std::env::temp_dir(), &e))?;
        let spec = request::scale::spec(args, *size, args.seed, scratch.path())?;
        identity += &(world_identity(&spec)? + &method_identity(&spec));
        is_checked = is_worth_repeating(&spec);
    }
    let log = open_log(args, &identity, &names)?;
    let work_in = |i: usize, parent: &Path| {
        let folder = parent.join(&names[i]);
        fresh_run_folder(&folder)?;
        mission::measure(
            request::scale::spec(args, runs[i].0, runs[i].1, &folder.join("world"))?,
            args.bus,
            &folder,
        )
    };
    adopt_orphans()?;
    if is_checked {
        repeat_stored(&log, "run", &names, work_in)?;
    }
    let work = |i: usize| work_in(i, log.folder());
    let batch = each_run_with_disturbed(&log, "run", &names, 1, work, |i, run| {
        format!("{:<28} {} {}", names[i], run.outcome.name(), run.reason.as_deref().unwrap_or_default())
    })?;
    let samples: Vec<_> = batch.done.into_iter().map(|(_, sample)| sample).collect();
    let notice = partial(samples.len(), names.len());
    let task =
        args.instruction.iter().chain(&args.goal).fold(world, |world, wanted| format!("{world}: {wanted}"));
    let mut table = mission::table(
        &samples,
        notice.iter().fold(task.clone(), |task, notice| format!("{task}. {notice}")),
    );
    let mut levels = mission::levels(&samples);
    table.heads.push("bottleneck");
    table.notes.push(
        "bottleneck: the most common limiting factor across the runs, and its mean share of \
         the time"
            .into(),
    );
    if !args.run_options().is_empty() {
        table.notes.push(format!("options: {}", args.run_options().join(" ")));
    }
    let sizes = samples.chunk_by(|a, b| a.agents == b.agents).zip(&mut table.rows);
    for (index, (runs, row)) in sizes.enumerate() {
        let found = bottleneck(log.folder(), runs);
        row.push(found["text"].as_str().unwrap_or("-").into());
        levels[index]["bottleneck"] = found;
    }
    write_file(log.folder(), "results.csv", &mission::csv(&samples, notice.is_some()))?;
    write_file(log.folder(), "runs.csv", &mission::runs_csv(&samples, notice.is_some()))?;
    write_file(log.folder(), "table.md", &table.markdown())?;
    write_file(log.folder(), "table.tex", &table.latex())?;
    let results = json!({
        "benchmark": "mission", "task": task, "partial": notice.is_some(), "planned": names.len(),
        "options": args.run_options(), "levels": levels, "samples": samples,
    });
    finish(args, &log, results, &table_text(&table), &mission::svg(&samples, notice.is_some()))?;
    Ok(match samples.iter().find(|run| run.outcome != OutcomeKind::Success) {
        _ if notice.is_some() => exit::GAVE_UP,
        _ if samples.iter().any(|run| run.disturbance().is_some()) => exit::FAULT,
        Some(failed) => exit::of(failed.outcome),
        None => exit::SUCCESS,
    })
}

fn run_name(size: u16, seed: u64) -> String {
    format!("{size}-robots-seed-{seed}")
}

/// The most frequent bottleneck of the successful runs; null without their event logs.
fn bottleneck(folder: &Path, runs: &[mission::Sample]) -> Value {
    let mut shares: BTreeMap<String, Vec<f64>> = BTreeMap::new();
    for run in runs.iter().filter(|run| run.outcome == OutcomeKind::Success) {
        let replay = Replay::open(&folder.join(run_name(run.agents, run.seed)));
        if let Some(found) = replay.ok().and_then(|replay| replay.bottleneck()) {
            shares.entry(found.label().into()).or_default().push(found.share());
        }
    }
    let Some((name, shares)) = shares.into_iter().max_by_key(|(_, shares)| shares.len()) else {
        return Value::Null;
    };
    let share = shares.iter().sum::<f64>() / shares.len() as f64;
    json!({"text": format!("{name}, {:.0} %", 100.0 * share), "name": name, "share": share, "runs": shares.len()})
}

/// The transport alone.
fn transport(args: &ScaleArgs) -> Result<u8, Failure> {
    let mut names: Vec<String> = args.agents.0.iter().map(|n| format!("{n}-robots")).collect();
    for i in 0..names.len() {
        if names[..i].contains(&names[i]) {
            names[i] += &format!("-{}", i + 1);
        }
    }
    let log = open_log(args, "", &names)?;
    let work = |i: usize| {
        let agents = args.agents.0[i].get();
        let sizes = Sizes {
            bus: args.bus,
            agents,
            workers: args.workers,
            rounds: args.rounds.unwrap_or(Sizes::default_rounds(agents)),
            seed: args.seed,
            // Bounded by the parser of the option.
            limit: Duration::from_secs_f64(args.time_limit),
            recorded: !args.no_record,
        };
        let folder = log.folder().join(&names[i]);
        fresh_run_folder(&folder)?;
        run(&sizes, &folder)
    };
    let batch = batch::each(&log, "level", &names, 1, work, |_, level| {
        format!("{}: {:.2} s", counted(level.agents, "robot"), level.total_s)
    })?;
    let levels: Vec<Level> = batch.done.into_iter().map(|(_, level)| level).collect();
    let notice = partial(levels.len(), names.len());
    let table = Table {
        title: TRANSPORT.into(),
        heads: TRANSPORT_HEADS.into(),
        rows: levels.iter().map(row).collect(),
        notes: notice.iter().cloned().collect(),
        ..Table::default()
    };
    let results = json!({ "benchmark": "transport", "partial": notice.is_some(), "planned": names.len(), "levels": levels });
    finish(args, &log, results, &table_text(&table), &svg(&levels))?;
    Ok(exit::of_batch(levels.iter().any(|l| l.processes_left + l.files_left > 0), notice.is_some()))
}

/// Writes results and plot, and prints them.
fn finish(
    args: &ScaleArgs,
    log: &ResultLog,
    mut results: Value,
    text: &str,
    plot: &str,
) -> Result<(), Failure> {
    results["command"] = json!(command_line());
    results["bus"] = json!(args.bus.name());
    results["seed"] = json!(args.seed);
    results["workers"] = json!(args.workers);
    let plot_file = args.plot.clone().unwrap_or_else(|| log.folder().join("scale.svg"));
    results["plot"] = json!(plot_file.to_string_lossy());
    results["run_dir"] = json!(log.folder().to_string_lossy());
    write_file(log.folder(), "scale.svg", plot)?;
    write_file(log.folder(), "results.json", &results.to_string())?;
    if let Some(file) = &args.plot {
        OutputFile::at(file).write(plot.as_bytes())?;
    }
    if results["partial"] == false {
        log.complete()?;
    }
    match args.format {
        Format::Text => {
            say(text.trim_end());
            let plot = args
                .plot
                .as_ref()
                .map_or("scale.svg and".into(), |file| format!("plot in {};", file.display()));
            say_fitted(&format!("{plot} logs in {}", log.folder().display()));
        }
        Format::Json => say(results),
    }
    Ok(())
}

fn row(level: &Level) -> Vec<String> {
    let left = match (level.processes_left, level.files_left) {
        (0, 0) => "none".to_owned(),
        (processes, files) => format!("{processes} processes, {files} files"),
    };
    vec![
        level.agents.to_string(),
        level.processes.to_string(),
        format!("{:.2}", level.start_s),
        format!("{:.2}", level.plan_s),
        format!("{:.2}", level.act_s),
        format!("{:.0}", level.private_kib.p50),
        format!("{:.0}", level.private_kib.max),
        format!("{:.0}", level.barrier_us.p50),
        format!("{:.0}", level.barrier_us.p99),
        format!("{:.0}", level.actions_per_s),
        format!("{:.2}", level.total_s),
        format!("{:.2}", level.cpu_s),
        left,
    ]
}
