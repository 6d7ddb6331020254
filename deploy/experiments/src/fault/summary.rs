//! What the runs of an experiment say together: a row for each line that was tried.

use lamma_team::fault::grammar::{Fault, Weather};
use lamma_team::fault::sweep::is_drawn;

use super::experiment::Experiment;
use super::trial::Tried;
use super::verdict::Verdict;
use crate::statistics::{Rate, mcnemar, quantile};
use crate::table::Table;

/// A row.
#[derive(Clone, Debug, Default)]
pub struct Row {
    /// What was tried, as it was written.
    pub line: String,
    /// Runs.
    pub runs: usize,
    /// By verdict, in the order of [`Verdict::ALL`].
    pub verdicts: [usize; 6],
    /// Goals reached among those that could be.
    pub kept: Rate,
    /// Whether every case was tried, so that the rate is no estimate.
    pub whole: bool,
    /// McNemar's exact test against the clean twins.
    pub p: f64,
    /// Makespans by those of the twins, where the goal was reached.
    pub ratios: Vec<f64>,
    /// Steps done twice, in all.
    pub repeated: u64,
    /// Sub-tasks that went to somebody else, in all.
    pub reassigned: u64,
    /// Milliseconds until the fault was noticed.
    pub notice: Vec<f64>,
    /// From there until there was another plan.
    pub reassign: Vec<f64>,
    /// From the fault until the first step of that plan was done.
    pub useful: Vec<f64>,
    /// Robots that were gone for good, in each run.
    pub gone: usize,
    /// Share of statements lost.
    pub loss: Option<f64>,
}

/// The rows of an experiment: one for each line, and one for all if there are several.
pub fn rows(experiment: &Experiment) -> Vec<Row> {
    let arms = &experiment.plan.arms;
    let mut rows: Vec<Row> = (0..arms.len())
        .map(|arm| {
            let drawn = arms[arm].iter().any(|line| is_drawn(line)) || experiment.plan.seeds.len() > 1;
            row(experiment, arms[arm].join(" + "), !drawn, |of| of == arm)
        })
        .collect();
    if rows.len() > 1 {
        rows.push(row(experiment, "all".into(), rows.iter().all(|row| row.whole), |_| true));
    }
    rows
}

fn row(experiment: &Experiment, line: String, whole: bool, is_in: impl Fn(usize) -> bool) -> Row {
    let mut row = Row { line, whole: whole && !experiment.interrupted, ..Row::default() };
    for (_, case, pair, tried) in experiment.runs().filter(|(_, case, ..)| is_in(case.arm)) {
        let Ok(twin) = &pair.twin else { continue };
        let place = Verdict::ALL.iter().position(|verdict| *verdict == tried.verdict);
        row.verdicts[place.unwrap_or_default()] += 1;
        row.runs += 1;
        // What a bad link does to a run is chance, whatever was tried.
        row.whole &= !case.faults.iter().any(|fault| matches!(fault, Fault::Link(..)));
        row.loss = case.faults.iter().find_map(loss).or(row.loss);
        if !tried.verdict.counts() {
            continue;
        }
        row.kept.of += 1;
        row.kept.did += u64::from(tried.verdict.is_kept());
        row.gone = row
            .gone
            .max(tried.evidence.iter().zip(&case.faults).filter(|(e, f)| e.gone(f).is_some()).count());
        row.add(tried, twin.result.plan.makespan);
    }
    // The twins reached the goal, or there would have been no run.
    row.p = mcnemar(row.kept.of - row.kept.did, 0);
    row
}

fn loss(fault: &Fault) -> Option<f64> {
    match fault {
        Fault::Link(_, Weather::Loss(share, _), ..) => Some(*share),
        _ => None,
    }
}

impl Row {
    fn add(&mut self, tried: &Tried, clean: f64) {
        if tried.verdict.is_kept() && clean > 0.0 {
            self.ratios.push(tried.makespan / clean);
        }
        self.repeated += tried.repeated;
        self.reassigned += tried.reassigned;
        self.notice.extend(tried.times.notice);
        self.reassign.extend(tried.times.reassign);
        self.useful.extend(tried.times.useful);
    }

    /// `100 %`, with the interval where there is one.
    pub fn rate(&self) -> String {
        let percent = |share: f64| format!("{:.1}", 100.0 * share);
        match (self.kept.share(), self.kept.interval()) {
            (Some(share), _) if self.whole => format!("{} %, every case", percent(share)),
            (Some(share), Some((low, high))) => {
                format!("{} % ({}–{})", percent(share), percent(low), percent(high))
            }
            _ => "none possible".into(),
        }
    }
}

/// Median and 95th percentile.
fn spread(values: &[f64], digits: usize) -> String {
    match (quantile(values, 0.5), quantile(values, 0.95)) {
        (Some(half), Some(most)) => format!("{half:.digits$} / {most:.digits$}"),
        _ => "-".into(),
    }
}

/// What came of each line.
pub fn outcomes(rows: &[Row]) -> Table {
    let cells = |row: &Row| {
        let count = |n: usize| n.to_string();
        let verdicts = row.verdicts.iter().map(|n| count(*n));
        let p = if row.whole { "-".into() } else { format!("{:.3}", row.p) };
        let more =
            [row.rate(), p, spread(&row.ratios, 2), row.repeated.to_string(), row.reassigned.to_string()];
        [row.line.clone(), count(row.runs)].into_iter().chain(verdicts).chain(more).collect()
    };
    Table {
        title: "what came of it".into(),
        heads: vec![
            "fault", "runs", "unharmed", "recovered", "impossible", "lost", "unsafe", "not landed", "goal reached",
            "p", "makespan", "twice", "moved",
        ],
        rows: rows.iter().map(cells).collect(),
        notes: vec![
            "goal reached: unharmed and recovered among those that could be, with Wilson's 95 % interval, or none where \
             every case was tried"
                .into(),
            "p: McNemar's exact test against the clean runs of the same tasks and seeds; makespan: by theirs, median / \
             95th percentile"
                .into(),
            "twice: steps done again; moved: sub-tasks that went to another robot".into(),
        ],
        ..Table::default()
    }
}

/// How long it took.
pub fn times(rows: &[Row]) -> Table {
    let cells = |row: &Row| {
        vec![row.line.clone(), spread(&row.notice, 1), spread(&row.reassign, 1), spread(&row.useful, 1)]
    };
    Table {
        title: "how long it took, in ms: median / 95th percentile".into(),
        heads: vec!["fault", "to notice", "then to a new plan", "fault to next useful step"],
        rows: rows.iter().filter(|row| !row.notice.is_empty()).map(cells).collect(),
        ..Table::default()
    }
}
