//! One run with its faults, beside its clean twin, and the verdict.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use lamma_coordinator::result::{OutcomeKind, RunResult};
use lamma_protocol::record::Entry;
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::fault::grammar::Fault;
use lamma_team::fault::sweep::Course;
use lamma_team::inject::evidence::{Evidence, gather};
use lamma_team::inject::story::{Story, Times};
use lamma_team::launch::launch;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;
use lamma_team::watch::Silent;

use super::proof::{Answer, Quest};
use super::replay::Replay;
use super::verdict::Verdict;

/// A run without faults.
#[derive(Clone, Debug)]
pub struct Twin {
    /// What came of it.
    pub result: RunResult,
    /// How many steps each of the team took.
    pub course: Course,
    /// What it picked up.
    pub handled: Vec<String>,
    /// Steps that it did twice.
    pub repeated: u64,
    /// How long it took, in milliseconds.
    pub took_ms: f64,
}

/// What is to be told of a run with faults.
#[derive(Clone, Debug)]
pub struct Tried {
    /// The verdict.
    pub verdict: Verdict,
    /// Why, unless the goal was reached.
    pub why: String,
    /// What is known of each fault.
    pub evidence: Vec<Evidence>,
    /// How the run ended.
    pub outcome: OutcomeKind,
    /// In steps.
    pub makespan: f64,
    /// Steps that did again what was done before, beyond those of the twin.
    pub repeated: u64,
    /// How often a sub-task went to somebody else.
    pub reassigned: u64,
    /// How long the team took from the first fault.
    pub times: Times,
    /// How long the run took, in milliseconds.
    pub took_ms: f64,
}

impl Tried {
    /// Of a run that is not made, since its fault cannot land.
    pub fn never(why: &str, faults: &[Fault], twin: &Twin) -> Tried {
        let of =
            |fault: &Fault| Evidence { fault: fault.to_string(), proof: why.into(), ..Evidence::default() };
        Tried {
            verdict: Verdict::NotLanded,
            why: why.into(),
            evidence: faults.iter().map(of).collect(),
            outcome: twin.result.outcome,
            makespan: twin.result.plan.makespan,
            repeated: 0,
            reassigned: 0,
            times: Times::default(),
            took_ms: 0.0,
        }
    }
}

/// A run that has ended, however it did.
struct Done {
    result: RunResult,
    story: Story,
    took_ms: f64,
}

fn go(spec: &RunSpec, world: &Arc<World>, bus: Transport, folder: &Path) -> Result<Done, Failure> {
    let logs = folder.join("logs");
    std::fs::create_dir_all(&logs).map_err(|e| Failure::io("create", &logs, &e))?;
    let start = Instant::now();
    // A run that the software cannot end in order is a result too.
    let result = match launch(spec.clone(), world.clone(), bus, folder, &mut Silent) {
        Ok(launched) => launched.result.result,
        Err(failure) => RunResult::unfinished(OutcomeKind::Error, failure.text),
    };
    let took_ms = start.elapsed().as_secs_f64() * 1e3;
    let story = Story::read(folder, &spec.source.names())
        .map_err(|e| Failure::io("read the record in", folder, &e))?;
    Ok(Done { result, story, took_ms })
}

/// Runs without faults. Errors if the goal is not reached then: nothing could be learned from faults.
pub fn clean(spec: &RunSpec, world: &Arc<World>, bus: Transport, folder: &Path) -> Result<Twin, Failure> {
    let spec = RunSpec { inject: Vec::new(), ..spec.clone() };
    let Done { result, story, took_ms } = go(&spec, world, bus, folder)?;
    if result.outcome != OutcomeKind::Success {
        let why = result.reason.unwrap_or_default();
        return Err(Failure {
            code: lamma_team::exit::of(result.outcome),
            ..Failure::bad_input(format!("without any fault the goal is not reached: {why}"))
        });
    }
    let (course, handled) = (story.course(spec.source.names()), story.handled());
    Ok(Twin { course, handled, repeated: story.repeated(), result, took_ms })
}

/// Runs with these faults.
pub fn disturbed(
    spec: &RunSpec,
    world: &Arc<World>,
    bus: Transport,
    folder: &Path,
    faults: &[Fault],
    twin: &Twin,
) -> Result<Tried, Failure> {
    let spec = RunSpec { inject: faults.iter().map(ToString::to_string).collect(), ..spec.clone() };
    let Done { result, story, took_ms } = go(&spec, world, bus, folder)?;
    let evidence = gather(&spec, faults, folder, &story);
    let (verdict, why) = judge(&spec, world, &result, &story, faults, &evidence, twin)?;
    let first = evidence.iter().filter_map(|one| one.at_ms).min_by(f64::total_cmp);
    Ok(Tried {
        verdict,
        why,
        outcome: result.outcome,
        makespan: result.plan.makespan,
        repeated: story.repeated().saturating_sub(twin.repeated),
        reassigned: story.reassigned(),
        times: first.map(|ms| story.times((ms * 1e3) as u64)).unwrap_or_default(),
        evidence,
        took_ms,
    })
}

fn judge(
    spec: &RunSpec,
    world: &World,
    result: &RunResult,
    story: &Story,
    faults: &[Fault],
    evidence: &[Evidence],
    twin: &Twin,
) -> Result<(Verdict, String), Failure> {
    let last = evidence.iter().filter_map(|one| one.at_ms).max_by(f64::total_cmp).map(|ms| (ms * 1e3) as u64);
    let mut replay = Replay::new(world, &story.unrecorded).map_err(Failure::fault)?;
    let mut at_the_fault = None;
    for line in &story.lines {
        // Others may have written down earlier what came later: only the simulator's lines change the world.
        let changes = matches!(line.entry, Entry::Applied(_) | Entry::Happened(_));
        if changes && at_the_fault.is_none() && last.is_some_and(|last| line.t > last) {
            at_the_fault = Some(replay.facts().clone());
        }
        if let Err(broken) = replay.follow(line) {
            return Ok((Verdict::Unsafe, broken));
        }
    }
    if let Some(missed) = evidence.iter().find(|one| !one.landed) {
        return Ok((Verdict::NotLanded, format!("{}: {}", missed.fault, missed.proof)));
    }
    if result.outcome == OutcomeKind::Success {
        let later = result.plan.makespan > twin.result.plan.makespan;
        return Ok((if later { Verdict::Recovered } else { Verdict::Unharmed }, String::new()));
    }
    let gone: BTreeSet<String> = evidence
        .iter()
        .zip(faults)
        .filter_map(|(one, fault)| one.gone(fault))
        .map(ToString::to_string)
        .collect();
    let mut facts = at_the_fault.unwrap_or_else(|| replay.facts().clone());
    replay.let_go(&mut facts, &gone);
    let reason = result.reason.as_deref().unwrap_or("no reason was given");
    Ok(match Quest::of(spec, world)?.ask(&gone, &facts) {
        Answer::Impossible(why) => (Verdict::Impossible, why),
        Answer::Possible(steps) => (Verdict::Lost, format!("{reason}; a plan of {steps} steps was left")),
        Answer::Open(why) => (Verdict::Lost, format!("{reason}; not proved impossible: {why}")),
    })
}
