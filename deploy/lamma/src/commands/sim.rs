//! `lamma fault sim`: a team under drawn faults, in one process and under virtual time.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressStyle};
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::team::supervise::Interrupts;
use lamma_testbed::scenario::Scenario;
use lamma_testbed::schedules::{Summary, run_all, scenario_of};
use lamma_testbed::testbed::retell;
use serde_json::json;

use crate::cli::{Format, SimArgs};
use crate::out::say;

/// Violations that are printed one by one.
const LISTED: usize = 20;

/// See the module.
pub fn sim(args: &SimArgs) -> Result<u8, Failure> {
    let scenarios = Scenario::all();
    if args.story {
        for seed in args.seeds.0.clone() {
            let run = retell(&scenarios[scenario_of(&scenarios, seed)], seed);
            run.story.iter().for_each(say);
            say(format_args!("seed {seed}, {:#?}\n{:#?}", run.faults, run.end));
        }
    }
    let start = Instant::now();
    let stop = Arc::new(AtomicBool::new(false));
    let _interrupts = Interrupts::noted_in(&stop);
    let seeds = args.seeds.0.clone();
    let summary = watched(seeds.end - seeds.start, |done| {
        run_all(&scenarios, seeds.clone(), threads(args.jobs), done, &stop)
    });
    let seconds = start.elapsed().as_secs_f64();
    match args.format {
        Format::Json => say(as_json(&summary, seconds)),
        Format::Text => print(&summary, seconds),
    }
    Ok(match () {
        () if !summary.violations.is_empty() => exit::NOT_REACHED,
        () if stop.load(Ordering::Relaxed) => exit::GAVE_UP,
        () => exit::SUCCESS,
    })
}

fn threads(jobs: Option<u16>) -> usize {
    jobs.map_or_else(|| std::thread::available_parallelism().map_or(1, std::num::NonZero::get), usize::from)
}

/// Does the work, and shows how far it is to whoever sits at a terminal.
fn watched(runs: u64, work: impl FnOnce(&AtomicU64) -> Summary) -> Summary {
    let style = ProgressStyle::with_template("{bar:40} {pos}/{len} schedules, {eta} left");
    let bar = ProgressBar::new(runs).with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()));
    let (done, over) = (AtomicU64::new(0), AtomicBool::new(false));
    std::thread::scope(|scope| {
        scope.spawn(|| {
            while !over.load(Ordering::Relaxed) {
                bar.set_position(done.load(Ordering::Relaxed));
                std::thread::sleep(Duration::from_millis(50));
            }
            bar.finish_and_clear();
        });
        let summary = work(&done);
        over.store(true, Ordering::Relaxed);
        summary
    })
}

/// The line that repeats a run.
fn again(seed: u64) -> String {
    format!("lamma fault sim --seeds {seed} --story")
}

fn as_json(summary: &Summary, seconds: f64) -> serde_json::Value {
    let violations = summary.violations.iter();
    let violations: Vec<_> =
        violations.map(|(seed, what)| json!({"seed": seed, "what": what, "again": again(*seed)})).collect();
    json!({
        "runs": summary.runs,
        "ends": summary.ends,
        "violations": violations,
        "restarts": summary.restarts,
        "inputs": summary.inputs,
        "longest_ms": summary.longest_us as f64 / 1e3,
        "hash": format!("{:016x}", summary.hash),
        "seconds": seconds,
    })
}

fn print(summary: &Summary, seconds: f64) {
    let Summary { runs, restarts, inputs, longest_us, hash, .. } = summary;
    let ends: Vec<String> = summary.ends.iter().map(|(end, count)| format!("{count} {end}")).collect();
    say(format_args!("{runs} schedules in {seconds:.1} s: {}", ends.join(", ")));
    say(format_args!(
        "{restarts} process restarts, {inputs} inputs, longest run {:.1} s of virtual time, hash {hash:016x}",
        *longest_us as f64 / 1e6
    ));
    for (seed, what) in summary.violations.iter().take(LISTED) {
        say(format_args!("seed {seed}: {what}\n  again: {}", again(*seed)));
    }
    match summary.violations.len() {
        0 => say("no violation, and every run ended"),
        n => say(format_args!("{n} violations")),
    }
}
