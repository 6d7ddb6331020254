//! The tables that `lamma fault` prints: a row for each entry of the plan's faults (an *arm*) under each recovery
//! policy.
//!
//! A run's `twin` is the clean run of the same task and seed. A run is *kept* if it completed its mission.

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::machine::Recovery;
use lamma_measures::response::Response;
use lamma_team::account::Detector;
use lamma_team::fault::grammar::Fault;
use lamma_team::fault::sweep::is_drawn;
use serde::Serialize;

use super::experiment::{Experiment, Run};
use super::judge::Score;
use super::verdict::Verdict;
use crate::statistics::{Mean, Rate, quantile};
use crate::table::Table;

/// The scores of some runs together.
#[derive(Serialize)]
pub struct Totals {
    /// Missions completed among those not proved impossible.
    #[serde(skip)]
    pub kept: Rate,
    goal_share: Option<Mean>,
    makespan_by_clairvoyant: Option<Mean>,
    extra_steps: Option<Mean>,
    replanned_robots: Option<Mean>,
    repeated: u64,
    reassigned: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    lost_reward: Option<Mean>,
}

impl Totals {
    /// Sums and averages the scores of some runs.
    pub fn of<'a>(scores: impl IntoIterator<Item = &'a Score>) -> Totals {
        let scores: Vec<&Score> = scores.into_iter().collect();
        let mean = |of: fn(&Score) -> Option<f64>| Mean::of(scores.iter().copied().filter_map(of));
        let sum = |of: fn(&Score) -> u64| {
            scores.iter().copied().filter(|score| score.verdict.counts()).map(of).sum()
        };
        Totals {
            kept: Rate { of: sum(|_| 1), did: sum(|score| score.verdict.is_kept().into()) },
            goal_share: mean(Score::goal_share),
            makespan_by_clairvoyant: mean(|score| {
                Some(score.completed_in()? / score.clairvoyant_makespan.filter(|best| *best > 0.0)?)
            }),
            extra_steps: mean(|score| Some(score.extra_steps? as f64)),
            replanned_robots: mean(|score| Some(score.replanned_robots? as f64)),
            repeated: sum(|score| score.repeated),
            reassigned: sum(|score| score.reassigned),
            lost_reward: mean(|score| score.lost_reward),
        }
    }

    /// A table of named totals. A row that is `exact` has every case, so nothing in it is an estimate.
    pub(crate) fn table(first: &'static str, rows: impl Iterator<Item = (String, Totals, bool)>) -> Table {
        let cells = |(name, totals, exact): (String, Totals, bool)| {
            let text = |mean: Option<Mean>, digits| {
                Mean::text(
                    mean.map(|mean| Mean { interval: mean.interval.filter(|_| !exact), ..mean }),
                    digits,
                )
            };
            vec![
                name,
                totals.kept.text(exact),
                text(totals.goal_share, 3),
                text(totals.makespan_by_clairvoyant, 2),
                text(totals.extra_steps, 1),
                text(totals.replanned_robots, 1),
            ]
        };
        Table {
            title: "Scores".into(),
            heads: vec![first, "goal reached", "goal share", "makespan", "extra steps", "new plans"],
            rows: rows.map(cells).collect(),
            notes: vec![
                "goal reached: success rate, excluding runs proved impossible; goal share: fraction of the \
                 reachable goal that was achieved, over all runs; 95 % intervals"
                    .into(),
                "makespan: relative to the clairvoyant makespan; extra steps: compared with the clean run; \
                 new plans: robots given a new plan (all three for completed missions only)"
                    .into(),
            ],
            ..Table::default()
        }
    }
}

/// The runs of one arm, or of all arms, under one policy.
pub struct Row<'a> {
    /// What was tried, as it was written.
    pub line: String,
    /// Under which policy.
    pub recovery: Recovery,
    /// The line, with the policy if there are several.
    pub label: String,
    /// Its runs.
    pub runs: Vec<Run<'a>>,
    /// Whether every case was tried, so that the rate is no estimate.
    pub whole: bool,
}

/// The rows of an experiment: for each line, and for all lines if there are several.
pub fn rows(experiment: &Experiment) -> Vec<Row<'_>> {
    let plan = &experiment.plan;
    let all = (plan.arms.len() > 1).then_some(None);
    // Seeds that only repeat the first one's cases are no sample of anything.
    let is_exhaustive = |runs: &[Run<'_>]| {
        let first_seed = runs.iter().filter(|run| run.seed == plan.seeds[0]);
        let cases = BTreeSet::from_iter(first_seed.map(|run| experiment.identity(run.number)));
        experiment.partial().is_none()
            && runs.iter().all(|run| cases.contains(&experiment.identity(run.number)))
    };
    // What a bad link does to a run is chance, whatever was tried.
    let by_chance = |run: &Run<'_>| {
        plan.arms[run.case.arm].iter().any(|line| is_drawn(line))
            || run.case.faults.iter().any(|fault| matches!(fault, Fault::Link(..)))
    };
    let mut rows = Vec::new();
    for arm in (0..plan.arms.len()).map(Some).chain(all) {
        let line = arm.map_or("all".into(), |arm| plan.arms[arm].join(" + "));
        let short = arm.map_or("all".into(), |arm| counted(&plan.arms[arm]));
        for &recovery in &plan.policies {
            let runs: Vec<Run<'_>> = experiment
                .runs()
                .filter(|run| run.recovery == recovery && arm.is_none_or(|arm| arm == run.case.arm))
                .collect();
            let label = if plan.policies.len() > 1 { format!("{short} ({recovery})") } else { short.clone() };
            rows.push(Row {
                line: line.clone(),
                recovery,
                label,
                whole: is_exhaustive(&runs) && !runs.iter().any(by_chance),
                runs,
            });
        }
    }
    rows
}

/// `3 x kill any before random` for three such lines.
fn counted(lines: &[String]) -> String {
    let one = |same: &[String]| {
        if same.len() > 1 { format!("{} x {}", same.len(), same[0]) } else { same[0].clone() }
    };
    lines.chunk_by(|a, b| a == b).map(one).collect::<Vec<_>>().join(" + ")
}

impl Row<'_> {
    /// Its scores together.
    pub fn totals(&self) -> Totals {
        Totals::of(self.runs.iter().map(|run| &run.tried.score))
    }

    /// Runs with that verdict.
    pub fn count(&self, verdict: Verdict) -> usize {
        self.runs.iter().filter(|run| run.tried.score.verdict == verdict).count()
    }

    /// How many of its runs have one of these numbers.
    pub(super) fn count_among(&self, numbers: &BTreeSet<usize>) -> usize {
        self.runs.iter().filter(|run| numbers.contains(&run.number)).count()
    }

    /// The makespans of completed missions, divided by those of their clean runs.
    pub(crate) fn ratios(&self) -> Vec<f64> {
        let runs = self.runs.iter().filter(|run| run.twin.makespan > 0.0);
        runs.filter_map(|run| Some(run.makespan()? / run.twin.makespan)).collect()
    }

    /// How many milliseconds longer than their clean runs the completed missions took.
    pub(super) fn extra_ms(&self) -> Vec<f64> {
        self.runs.iter().filter_map(Run::extra_ms).collect()
    }

    /// One of the recovery times, of all runs that count.
    pub fn times(&self, of: fn(Response) -> Option<f64>) -> Vec<f64> {
        self.runs
            .iter()
            .filter(|run| run.tried.score.verdict.counts())
            .filter_map(|run| of(run.response?))
            .collect()
    }
}

/// Median and 95th percentile.
pub(super) fn spread(values: &[f64], digits: usize) -> String {
    match (quantile(values, 0.5), quantile(values, 0.95)) {
        (Some(half), Some(most)) => format!("{half:.digits$} / {most:.digits$}"),
        _ => "-".into(),
    }
}

/// The table of impossible runs, split by whether only goals about lost robots were open. `only_lost_goals_open` has
/// the numbers of such runs; None if it is empty.
pub(super) fn impossible(rows: &[Row<'_>], only_lost_goals_open: &BTreeSet<usize>) -> Option<Table> {
    let cells = |row: &Row<'_>| {
        let (all, done) = (row.count(Verdict::Impossible), row.count_among(only_lost_goals_open));
        vec![row.label.clone(), all.to_string(), done.to_string(), (all - done).to_string()]
    };
    (!only_lost_goals_open.is_empty()).then(|| Table {
        title: "Impossible runs".into(),
        heads: vec!["fault", "runs", "work done", "work left"],
        rows: rows.iter().map(cells).collect(),
        notes: vec![
            "work done: the only unmet goals concern the lost robots themselves (for example, \
            parking them)"
                .into(),
        ],
        ..Table::default()
    })
}

/// Outage, recovery, the extra wall time and the detectors.
pub(super) fn time_on_the_clock(rows: &[Row<'_>]) -> Table {
    let cells = |row: &Row<'_>| {
        let responses = Vec::from_iter(row.runs.iter().filter_map(|run| run.response));
        let times =
            |of: fn(&Response) -> Option<f64>| spread(&Vec::from_iter(responses.iter().filter_map(of)), 1);
        let mut detectors: BTreeMap<Detector, usize> = BTreeMap::new();
        responses.iter().for_each(|response| *detectors.entry(response.detector).or_default() += 1);
        let detectors = detectors.iter().map(|(detector, runs)| format!("{} ({runs})", detector.name()));
        vec![
            row.label.clone(),
            times(|response| Some(response.outage)),
            times(|response| response.recovery),
            spread(&row.extra_ms(), 0),
            Vec::from_iter(detectors).join(", "),
        ]
    };
    Table {
        title: "Wall-clock time: median / 95th percentile".into(),
        heads: vec!["fault", "outage ms", "recovery ms", "extra ms", "noticed by (runs)"],
        rows: rows.iter().map(cells).collect(),
        notes: vec![
            "outage: the longest time after the fault in which no step ended; recovery: the time until the \
             team resumed work; extra: the wall time beyond that of the clean run"
                .into(),
        ],
        ..Table::default()
    }
}

/// The verdicts, the scores and the costs.
pub(super) fn tables(rows: &[Row<'_>]) -> Vec<Table> {
    let counts = |row: &Row<'_>| {
        let counts = std::iter::once(row.runs.len()).chain(Verdict::ALL.map(|verdict| row.count(verdict)));
        std::iter::once(row.label.clone()).chain(counts.map(|n| n.to_string())).collect()
    };
    let verdicts = Table {
        title: "Verdicts".into(),
        heads: vec![
            "fault",
            "runs",
            "unharmed",
            "recovered",
            "impossible",
            "lost",
            "unsafe",
            "not landed",
            "undecided",
        ],
        rows: rows.iter().map(counts).collect(),
        ..Table::default()
    };
    let cost = |row: &Row<'_>| {
        let (totals, ms) = (row.totals(), |of| spread(&row.times(of), 1));
        vec![
            row.label.clone(),
            spread(&row.ratios(), 2),
            totals.repeated.to_string(),
            totals.reassigned.to_string(),
            ms(|response| response.detection),
            ms(|response| response.replanning),
            ms(|response| response.resumption),
        ]
    };
    let mut costs = Table {
        title: "Cost of recovery: median / 95th percentile".into(),
        heads: vec!["fault", "slowdown", "repeated", "reassigned", "detect ms", "replan ms", "resume ms"],
        rows: rows.iter().map(cost).collect(),
        notes: vec![
            "slowdown: makespan relative to the clean run; repeated: steps done again, except moves; reassigned: \
             jobs that went to another robot".into(),
            "detect: time since the fault; replan: time since detection; resume: time from the fault to the \
             first step of the new plan".into(),
        ],
        ..Table::default()
    };
    let losses =
        |row: &Row<'_>| Vec::from_iter(row.runs.iter().filter_map(|run| run.tried.score.lost_reward));
    if rows.iter().any(|row| !losses(row).is_empty()) {
        costs.heads.insert(1, "lost reward");
        for (cells, row) in costs.rows.iter_mut().zip(rows) {
            cells.insert(1, spread(&losses(row), 1));
        }
        costs.notes.insert(0, "lost reward: how much less the run collected than the clean run".into());
    }
    if !rows.iter().flat_map(|row| &row.runs).all(|run| run.is_priced) {
        costs.notes.push(
            "faults on the wall clock have no makespan, and so no slowdown: see the wall-clock time".into(),
        );
    }
    vec![
        verdicts,
        Totals::table("fault", rows.iter().map(|row| (row.label.clone(), row.totals(), row.whole))),
        costs,
    ]
}
