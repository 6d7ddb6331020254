//! Makes one run of a study in a worker process, and measures and judges it without the runs of other methods.
//!
//! The judge needs a `Twin`, the same run without faults. Where possible it is estimated from the run's first plan.

use std::collections::BTreeSet;
use std::path::Path;

use lamma_measures::constraints::TOLERANCE;
use lamma_measures::response::{Response, step_ends};
use lamma_measures::run::RunMeasures;
use lamma_planning::mission::result::{Deviation, DeviationCode, JobState, OutcomeKind};
use lamma_protocol::record::{Entry, Line};
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::fault::grammar::{Fault, Mishap};
use lamma_team::fault::{Onset, Outage};
use lamma_team::run::model_usage::ModelUsage;
use lamma_team::run::spec::RunSpec;
use serde::{Deserialize, Serialize};

use super::judge::Outlook;
use super::reading::own_reading;
use super::trial::{Trial, Twin};
use super::verdict::Verdict;
use crate::engine::deviations::RunRecord;
use crate::engine::launch::Cost;

/// A run's steps are divided into this many equal shares, and the time at which each share was done is kept. More
/// shares give smoother progress curves and a larger `runs.csv`.
pub const SHARES: usize = 20;

/// All that a study keeps of a run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Observation {
    pub outcome: OutcomeKind,
    pub verdict: Verdict,
    /// Why the mission was not completed, or a fault did not land.
    pub why: String,
    /// None unless the mission was completed.
    pub makespan: Option<f64>,
    pub steps: Option<u64>,
    pub faults_landed: usize,
    pub cut_short: bool,
    pub cost: Option<Cost>,
    pub response: Option<Response>,
    pub progress: Option<Progress>,
    #[serde(default)]
    pub deviations: Vec<Deviation>,
    /// Equal for equal readings of an instruction. None if the task has its own goal to judge by.
    #[serde(default)]
    pub reading: Option<u64>,
    /// The stages of planning that it went through, separated by spaces.
    #[serde(default)]
    pub stages: Option<String>,
    /// None after an error, and where the log has none.
    #[serde(default)]
    pub measures: Option<RunMeasures>,
    /// The chat model that was asked.
    #[serde(default)]
    pub model: Option<String>,
}

impl RunRecord for Observation {
    fn deviations(&self) -> Vec<Deviation> {
        // A log may have only the flag.
        if self.cut_short && self.deviations.is_empty() {
            return vec![Deviation::new(DeviationCode::CutShort, "a search reached its time limit")];
        }
        self.deviations.clone()
    }

    fn is_unsafe(&self) -> bool {
        self.verdict == Verdict::Unsafe
    }
}

/// The steps of a run with faults over time.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Progress {
    /// Whether the times are logical, as those of all its faults are. Otherwise they are milliseconds.
    pub is_logical: bool,
    /// See [`SHARES`].
    pub times: Vec<f64>,
    pub fault_start: f64,
    /// None if a fault lasts for good.
    pub fault_end: Option<f64>,
}

impl Observation {
    /// Makes the run, with the faults in its spec.
    pub fn of(spec: &RunSpec, bus: Transport, folder: &Path) -> Result<Observation, Failure> {
        let faults = spec.inject.clone();
        let trial = Trial::run(spec, bus, folder, &faults, None)?;
        if trial.result.is_interrupted {
            return Err(Failure::fault("interrupted"));
        }
        let model = ModelUsage::read(folder).map(|account| account.name);
        let faults_landed = trial.evidence.iter().filter(|one| one.landed).count();
        let disturbance = trial.disturbance().map(|cause| cause.text);
        if disturbance.is_some() || trial.result.outcome == OutcomeKind::Error && !trial.is_unsafe() {
            // The software or the host has failed, so it does not matter what was still possible.
            let why = disturbance.or_else(|| trial.result.reason.clone()).unwrap_or_default();
            let failed = Observation::failed(why, trial.deviations());
            return Ok(Observation {
                faults_landed,
                cost: Some(trial.cost),
                response: trial.response(false),
                model,
                ..failed
            });
        }
        let mut deviations = trial.deviations();
        let twin = reference(&trial, bus, folder, &mut deviations)?;
        let judged = Outlook::of(&trial, &[], &twin, &folder.join("impossible"))?.judge(&trial, &twin, None);
        let failure = trial.failure(&twin.early);
        let is_completed = failure.is_none();
        // A fault that has not landed does not explain why the mission failed.
        let own_failure = failure.filter(|_| judged.tried.score.verdict == Verdict::NotLanded);
        let progress = judged.response.map(|response| Progress::of(&trial, &faults, response));
        Ok(Observation {
            outcome: trial.result.outcome,
            verdict: judged.tried.score.verdict,
            why: own_failure.unwrap_or(judged.tried.why),
            makespan: is_completed.then_some(trial.result.plan.makespan),
            steps: Some(step_ends(&trial.story.lines).len() as u64),
            faults_landed,
            cut_short: trial.result.plan.details.cut_short,
            cost: Some(trial.cost),
            response: judged.response,
            progress,
            deviations,
            reading: own_reading(spec, &trial.mission),
            stages: Some(stages(&trial.story.lines)),
            measures: Some(RunMeasures::of(&trial.ended(), is_completed, folder)?),
            model,
        })
    }

    /// The observation of a run that ended with an error.
    pub fn failed(why: String, deviations: Vec<Deviation>) -> Observation {
        Observation {
            outcome: OutcomeKind::Error,
            verdict: Verdict::Undecided,
            why,
            makespan: None,
            steps: None,
            faults_landed: 0,
            cut_short: false,
            cost: None,
            response: None,
            progress: None,
            deviations,
            reading: None,
            stages: None,
            measures: None,
            model: None,
        }
    }
}

/// The clean run to judge against. As a rule it is estimated from the first plan, which spares a study half of its
/// runs. The deviations of a real one are added to `deviations`.
fn reference(
    trial: &Trial,
    bus: Transport,
    folder: &Path,
    deviations: &mut Vec<Deviation>,
) -> Result<Twin, Failure> {
    let own = trial.as_twin();
    if trial.spec.inject.is_empty() {
        return Ok(own);
    }
    let onset_ms = trial.response(false).map_or(f64::INFINITY, |response| response.onset);
    let first_plan = trial.story.lines.iter().find_map(|line| match &line.entry {
        Entry::Plan(plan) if line.t as f64 / 1e3 < onset_ms => Some(plan.makespan),
        _ => None,
    });
    // Only a clean run shows which sub-goals come early by themselves, and what discoveries, events or arrivals cost.
    let has_surprises = !trial.spec.hidden()?.is_empty()
        || !trial.spec.found_by()?.0.is_empty()
        || trial.spec.has_events()
        || trial.spec.options.arrivals.is_some();
    // Nor does the first plan show whether a job was skipped because of the faults.
    let has_skipped = trial.result.jobs.iter().any(|job| job.state == JobState::Skipped);
    match first_plan.filter(|_| own.early.is_empty() && !has_surprises && !has_skipped) {
        Some(makespan) => Ok(Twin { makespan: makespan + TOLERANCE, ..own }),
        None => {
            let scratch = folder.join("clean");
            let clean = Trial::run(&trial.spec, bus, &scratch, &[], None)?;
            let named = |it: Deviation| Deviation::new(it.code, format!("in the clean run: {}", it.text));
            deviations.extend(clean.deviations().into_iter().map(named));
            // What cannot be removed only takes space.
            let _ = std::fs::remove_dir_all(scratch);
            Ok(if clean.failure(&clean.audit.early).is_none() { clean.as_twin() } else { own })
        }
    }
}

/// The names of the stages in a run's event log, in alphabetical order.
fn stages(lines: &[Line]) -> String {
    let names = BTreeSet::from_iter(lines.iter().filter_map(|line| match &line.entry {
        Entry::Stage(entry) => Some(entry.stage.replace(' ', "-")),
        _ => None,
    }));
    Vec::from_iter(names).join(" ")
}

impl Progress {
    fn of(trial: &Trial, faults: &[Fault], response: Response) -> Progress {
        let lines = &trial.story.lines;
        let Some(spans) = logical_spans(faults) else {
            let times = shares(&step_ends(lines));
            return Progress {
                is_logical: false,
                times,
                fault_start: response.onset,
                fault_end: response.end,
            };
        };
        let mut ends = Vec::from_iter(lines.iter().filter_map(|line| match &line.entry {
            Entry::Applied(step) => Some(step.end),
            _ => None,
        }));
        ends.sort_by(f64::total_cmp);
        let fault_start = spans.iter().map(|(start, _)| *start).reduce(f64::min).unwrap_or(0.0);
        let fault_end = spans.iter().try_fold(0.0, |last: f64, (_, end)| Some(last.max((*end)?)));
        Progress { is_logical: true, times: shares(&ends), fault_start, fault_end }
    }
}

/// When each fault begins and ends, if all are at logical times.
fn logical_spans(faults: &[Fault]) -> Option<Vec<(f64, Option<f64>)>> {
    let span = |fault: &Fault| {
        let length = match fault {
            Fault::Slowdown(slow) => slow.length,
            Fault::Outage(Outage { onset: Onset::Time(_), length, .. }) => *length,
            Fault::Outage(_)
            | Fault::Failures(_)
            | Fault::Variation(_)
            | Fault::World(_, _, Mishap::Unable(_)) => None,
            _ => (!fault.loses_a_robot()).then_some(0.0),
        };
        fault.time().map(|start| (start, length.map(|length| start + length)))
    };
    faults.iter().map(span).collect()
}

/// The times by which each further share of the steps had ended.
fn shares(ends: &[f64]) -> Vec<f64> {
    let time = |share: usize| ends.get((share * ends.len()).div_ceil(SHARES).checked_sub(1)?);
    (1..=SHARES).filter_map(time).map(|time| (time * 100.0).round() / 100.0).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_is_reached_with_the_step_that_completes_it() {
        assert_eq!(shares(&[1.0, 5.0]), [[1.0; SHARES / 2], [5.0; SHARES / 2]].concat());
        assert!(shares(&[]).is_empty());
    }

    #[test]
    fn one_fault_on_the_clock_makes_all_times_those_of_the_clock() {
        let faults = ["kill r1 at time 4", "fail r2 at time 2.5", "cut r2 at time 1 for 5", "loss 10%"];
        let faults = faults.map(|fault| fault.parse().unwrap());
        assert_eq!(logical_spans(&faults[..3]), Some(vec![(4.0, None), (2.5, Some(2.5)), (1.0, Some(6.0))]));
        assert_eq!(logical_spans(&faults), None);
    }
}
