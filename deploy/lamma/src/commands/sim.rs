//! `lamma fault sim`: deterministic simulation testing. `lamma-testbed` runs a team in one process under virtual time,
//! with a *schedule* of faults drawn from each seed. This file starts those runs and prints the violated invariants.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use indicatif::ProgressBar;
use lamma_protocol::counted;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::stderr::progress_style;
use lamma_team::team::supervise::Interrupts;
use lamma_testbed::scenario::Scenario;
use lamma_testbed::schedules::{Summary, run_all, scenario_of};
use lamma_testbed::standing::{Batch, Schedules, Totals, run_batch};
use lamma_testbed::testbed::retell;
use serde_json::json;

use crate::cli::{Format, SimArgs};
use crate::out::say;

/// The most violations that are printed one by one.
const LISTED: usize = 20;

/// What came of the runs, in both formats.
struct Findings {
    /// What was violated, by seed.
    violations: BTreeMap<u64, String>,
    figures: serde_json::Value,
    /// What follows the number of runs in the text.
    text: String,
    runs: u64,
}

/// Runs the schedules of the given seeds, and returns the exit code.
pub fn sim(args: &SimArgs) -> Result<u8, Failure> {
    let start = Instant::now();
    let stop = Arc::new(AtomicBool::new(false));
    let _interrupts = Interrupts::noted_in(&stop);
    let findings = if args.standing { standing_teams(args, &stop) } else { single_runs(args, &stop) };
    let seconds = start.elapsed().as_secs_f64();
    match args.format {
        Format::Json => say(as_json(args, &findings, seconds)),
        Format::Text => print(args, &findings, seconds),
    }
    Ok(match () {
        () if !findings.violations.is_empty() => exit::NOT_REACHED,
        () if stop.load(Ordering::Relaxed) => exit::GAVE_UP,
        () => exit::SUCCESS,
    })
}

/// The seeds whose events are printed.
fn told<'a>(args: &'a SimArgs, stop: &'a AtomicBool) -> impl Iterator<Item = u64> + 'a {
    args.seeds.0.clone().take_while(|_| args.story && !stop.load(Ordering::Relaxed))
}

fn single_runs(args: &SimArgs, stop: &AtomicBool) -> Findings {
    let (scenarios, seeds) = (Scenario::all(), &args.seeds.0);
    for seed in told(args, stop) {
        let run = retell(&scenarios[scenario_of(&scenarios, seed)], seed);
        run.story.iter().for_each(say);
        say(format_args!("seed {seed}, {:#?}\n{:#?}", run.faults, run.end));
    }
    let Summary { runs, ends, inputs, restarts, hash, longest_us, violations } =
        watched(seeds.end - seeds.start, |done| {
            run_all(&scenarios, seeds.clone(), threads(args.jobs), done, stop)
        });
    let counts = Vec::from_iter(ends.iter().map(|(end, count)| format!("{count} {end}"))).join(", ");
    let (longest_ms, hash) = (longest_us as f64 / 1e3, format!("{hash:016x}"));
    let text = format!(
        "{counts}\n{restarts} process restarts, {inputs} inputs, longest run {:.1} s of virtual time, hash {hash}",
        longest_ms / 1e3
    );
    let figures =
        json!({"ends": ends, "restarts": restarts, "inputs": inputs, "longest_ms": longest_ms, "hash": hash});
    Findings { violations, figures, text, runs }
}

fn standing_teams(args: &SimArgs, stop: &AtomicBool) -> Findings {
    let seeds = &args.seeds.0;
    for seed in told(args, stop) {
        let mut schedules = Schedules::default();
        schedules.verbose = true;
        let end = schedules.run(seed, None);
        say(format_args!("seed {seed}: {end:?}"));
    }
    let Batch { runs, totals, violations } =
        watched(seeds.end - seeds.start, |done| run_batch(seeds.clone(), threads(args.jobs), done, stop));
    let Totals {
        missions,
        steps,
        restarts,
        item_changes,
        robot_changes,
        rules,
        ruled_steps,
        observations,
        steps_ahead,
        void_steps,
        urgent_missions,
        absences,
        routines,
        sites,
        lasting_faults,
        obstructed_missions,
        judged_missions,
        undecided_missions,
        edits,
        ..
    } = totals;
    let text = format!(
        "{missions} missions, {steps} steps, {sites} random sites\n{lasting_faults} permanent faults, which made {obstructed_missions} orders impossible, {edits} edited worlds\n{undecided_missions} of {judged_missions} missions on sites are undecided: neither a plan nor a proof was found\n{restarts} process restarts, {item_changes} items and {robot_changes} robots added or removed\n{routines} schedules with a series, a stay and a hold\n{rules} rules that applied to {ruled_steps} steps, {observations} pauses with observations\n{steps_ahead} steps granted in advance, {void_steps} of them after a failed step, {urgent_missions} urgent missions, {absences} unavailable robots"
    );
    let figures = json!({
        "missions": missions,
        "steps": steps,
        "restarts": restarts,
        "item_changes": item_changes,
        "robot_changes": robot_changes,
        "rules": rules,
        "ruled_steps": ruled_steps,
        "observations": observations,
        "steps_ahead": steps_ahead,
        "void_steps": void_steps,
        "urgent_missions": urgent_missions,
        "absences": absences,
        "routines": routines,
        "sites": sites,
        "lasting_faults": lasting_faults,
        "obstructed_missions": obstructed_missions,
        "judged_missions": judged_missions,
        "undecided_missions": undecided_missions,
        "edits": edits,
    });
    Findings { violations, figures, text, runs }
}

fn threads(jobs: Option<u16>) -> usize {
    jobs.map_or_else(|| std::thread::available_parallelism().map_or(1, std::num::NonZero::get), usize::from)
}

/// Does the work with a progress bar, which the work advances through the counter.
fn watched<T>(runs: u64, work: impl FnOnce(&AtomicU64) -> T) -> T {
    let bar = ProgressBar::new(runs).with_style(progress_style("schedules, {eta} left"));
    let (done, over) = (AtomicU64::new(0), AtomicBool::new(false));
    std::thread::scope(|scope| {
        scope.spawn(|| {
            while !over.load(Ordering::Relaxed) {
                bar.set_position(done.load(Ordering::Relaxed));
                std::thread::sleep(Duration::from_millis(50));
            }
            bar.finish_and_clear();
        });
        // After a panic the scope would wait for the bar for ever.
        let summary = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| work(&done)));
        over.store(true, Ordering::Relaxed);
        summary.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    })
}

/// The line that repeats a run.
fn again(args: &SimArgs, seed: u64) -> String {
    format!("lamma fault sim{} --seeds {seed} --story", if args.standing { " --standing" } else { "" })
}

fn as_json(args: &SimArgs, findings: &Findings, seconds: f64) -> serde_json::Value {
    let violations = findings.violations.iter();
    let mut value = findings.figures.clone();
    value["runs"] = json!(findings.runs);
    value["violations"] = violations
        .map(|(seed, what)| json!({"seed": seed, "what": what, "again": again(args, *seed)}))
        .collect();
    value["seconds"] = json!(seconds);
    value
}

fn print(args: &SimArgs, Findings { violations, text, runs, .. }: &Findings, seconds: f64) {
    say(format_args!("{} in {seconds:.1} s: {text}", counted(runs, "schedule")));
    for (seed, what) in violations.iter().take(LISTED) {
        say(format_args!("seed {seed}: {what}\n  to reproduce: {}", again(args, *seed)));
    }
    match violations.len() {
        0 => say("no violations, and every run terminated"),
        n => say(format_args!("{n} violations")),
    }
}
