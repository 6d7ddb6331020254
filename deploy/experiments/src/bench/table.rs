//! The metric table of `lamma bench`, laid out like the LaMMA-P paper's: one row per category of tasks.
//!
//! The metrics are success rate (SR), goal condition recall (GCR), executability (Exe), robot utilisation (RU) and
//! efficiency (Eff); see `docs/results.md`.

use std::collections::BTreeMap;
use std::fmt::Write;

use lamma_planning::mission::result::{OutcomeKind, RunResult};
use serde_json::{Value, json};

use crate::bench::finished::Finished;
use crate::bench::suite::Suite;
use crate::engine::deviations::{self, RunRecord};
use crate::engine::runs::{Measure, Run, RunTable};
use crate::statistics::Mean;
use crate::table::csv;

/// A row: means over the tasks of a category; RU and Eff over its successes.
#[derive(Clone, Debug, Default)]
pub struct Row {
    /// The category.
    pub name: String,
    /// How many tasks.
    pub n: usize,
    /// Success rate.
    pub sr: f64,
    /// Executability, over the tasks in which some robot acted.
    pub exe: Option<f64>,
    /// Goal condition recall.
    pub gcr: f64,
    /// Robot utilisation, over successes.
    pub ru: Option<f64>,
    /// Efficiency, over successes.
    pub eff: Option<f64>,
    /// Makespan / proved lower bound, over the successes that have one.
    ratio: Option<f64>,
    /// Share of the successes whose makespan is the proved lower bound.
    proved: Option<f64>,
    /// Whether the team had to search. Then no lower bound is proved.
    is_hidden: bool,
    /// Makespan / the best known with full knowledge, over the successes that have such a reference.
    over_full_knowledge: Option<f64>,
    /// How many goals a chat model has stated that their tasks lack.
    unrequested: Option<usize>,
}

/// The rows: a category each, all together, and for imported suites those that were not set aside.
pub fn rows(suite: &Suite, finished: &[Finished]) -> Vec<Row> {
    let mut by_category: BTreeMap<&str, Vec<&Finished>> = BTreeMap::new();
    for f in finished {
        by_category.entry(suite.entries[f.index].task.category.as_str()).or_default().push(f);
    }
    let mut rows: Vec<Row> = by_category.iter().map(|(name, tasks)| Row::of(name, tasks)).collect();
    let all: Vec<&Finished> = finished.iter().collect();
    rows.push(Row::of("all", &all));
    if suite.imported {
        let kept = |f: &&Finished| suite.entries[f.index].set_aside.is_none();
        for (name, tasks) in &by_category {
            let kept: Vec<&Finished> = tasks.iter().copied().filter(kept).collect();
            rows.push(Row::of(&format!("{name}, goal agrees"), &kept));
        }
        let agreeing: Vec<&Finished> = all.iter().copied().filter(kept).collect();
        rows.push(Row::of("all, goal agrees", &agreeing));
        rows.retain(|row| row.n > 0 || row.name == "all");
    }
    // With the tasks' labelled goals given, a goal that is neither reached nor proved unreachable is a failure.
    if suite.imported && suite.goals_given {
        let reachable: Vec<&Finished> =
            all.into_iter().filter(|f| f.result.outcome != OutcomeKind::Infeasible).collect();
        rows.push(Row::of("all, not proved out of reach", &reachable));
    }
    rows
}

impl Row {
    fn of(name: &str, tasks: &[&Finished]) -> Row {
        let table = run_table(name, 0, tasks);
        let mean = |key| Mean::of(table.sample(&[0], Measure::of_all(key))).map(|mean| mean.mean);
        Row {
            name: name.to_string(),
            n: tasks.len(),
            sr: mean("sr").unwrap_or(0.0),
            exe: mean("exe"),
            gcr: mean("gcr").unwrap_or(0.0),
            ru: mean("ru"),
            eff: mean("eff"),
            ratio: mean("makespan_ratio"),
            proved: mean("proved"),
            is_hidden: false,
            over_full_knowledge: mean("makespan_by_reference"),
            unrequested: tasks
                .iter()
                .filter(|it| it.model.is_some())
                .filter_map(|it| unrequested(it))
                .reduce(|a, b| a + b),
        }
    }

    /// The row of runs with `--hide`, which are measured against full knowledge instead of a lower bound.
    #[must_use]
    pub fn with_hidden_state(self) -> Row {
        Row { is_hidden: true, ratio: None, proved: None, ..self }
    }

    /// The row as `results.json` holds it.
    pub fn json(&self) -> Value {
        let mut value = json!({
            "n": self.n, "sr": self.sr, "exe": self.exe, "gcr": self.gcr, "ru": self.ru, "eff": self.eff,
            "makespan_ratio": self.ratio, "proved": self.proved,
        });
        if let Some(count) = self.unrequested {
            value["unrequested"] = json!(count);
        }
        if self.is_hidden {
            value["makespan_over_full_knowledge"] = json!(self.over_full_knowledge);
        }
        value
    }

    /// One line per task, for spreadsheets.
    pub(crate) fn csv(suite: &Suite, finished: &[Finished]) -> String {
        let row = |f: &Finished| {
            let (entry, m, plan) = (&suite.entries[f.index], &f.result.metrics, &f.result.plan);
            json!([
                entry.task.id,
                entry.task.category,
                f.result.outcome,
                m.sr,
                m.gcr,
                m.exe,
                m.ru,
                m.eff,
                plan.length,
                plan.makespan,
                plan.makespan_lower_bound,
                u8::from(entry.set_aside.is_some())
            ])
        };
        let columns = "id,category,outcome,sr,gcr,exe,ru,eff,steps,makespan,makespan_lower_bound,set_aside";
        csv(columns, finished.iter().map(row), finished.len() < suite.entries.len())
    }
}

/// The table of these runs of one method. Each task is a case.
pub(super) fn run_table(method: &str, seed: u64, tasks: &[&Finished]) -> RunTable {
    let mut table = RunTable::by("method", vec![method.into()]);
    for task in tasks {
        let RunResult { outcome, metrics, plan, .. } = &task.result;
        let is_completed = *outcome == OutcomeKind::Success;
        let ratio = over_bound(plan.makespan, plan.makespan_lower_bound).filter(|_| is_completed);
        let fields = [
            ("task", task.json["id"].clone()),
            ("category", task.json["category"].clone()),
            ("outcome", json!(outcome)),
            ("makespan", json!(is_completed.then_some(plan.makespan))),
            ("steps", json!(plan.length)),
            ("wall_ms", task.json["elapsed_ms"].clone()),
            ("sr", json!(metrics.sr)),
            ("gcr", json!(metrics.gcr)),
            ("exe", json!((plan.length > 0).then_some(metrics.exe))),
            ("ru", json!(metrics.ru)),
            ("eff", json!(metrics.eff)),
            ("makespan_ratio", json!(ratio)),
            ("proved", json!(is_completed.then(|| u8::from(ratio.is_some_and(|ratio| ratio <= 1.0))))),
            ("makespan_by_reference", json!(over_reference(task))),
            deviations::field(&task.deviations()),
            ("unrequested", json!(unrequested(task))),
        ];
        table.push(Run { seed, cell: vec![0], case: task.index as u64, is_completed }, fields);
    }
    table
}

fn unrequested(finished: &Finished) -> Option<usize> {
    finished.json["understood"]["unrequested"].as_array().map(Vec::len)
}

/// Makespan / proved lower bound; 1 where there was nothing to do, and `None` where no bound was proved.
fn over_bound(makespan: f64, bound: f64) -> Option<f64> {
    if makespan > 0.0 { (bound > 0.0).then(|| makespan / bound.max(1.0)) } else { Some(1.0) }
}

/// Makespan / the reference's, which is the inverse of Eff.
fn over_reference(finished: &Finished) -> Option<f64> {
    finished.result.metrics.eff.filter(|eff| *eff > 0.0).map(f64::recip)
}

/// The table for people.
pub fn text(name: &str, rows: &[Row]) -> String {
    let width = rows.iter().map(|r| r.name.len()).max().unwrap_or(0).max(8);
    let last = if rows.iter().any(|r| r.is_hidden) { "M/full" } else { "M/LB  proved" };
    let further = if rows.iter().any(|r| r.unrequested.is_some()) { "  unrequested" } else { "" };
    let mut out =
        format!("\n{name}\n{:width$}    n    SR    RU   GCR   Eff   Exe  {last}{further}\n", "category");
    let optional = |v: Option<f64>| v.map_or("   -".to_string(), |v| format!("{v:.2}"));
    for r in rows {
        let last = match r.is_hidden {
            true => format!("  {}", optional(r.over_full_knowledge)),
            false => format!("{}    {}", optional(r.ratio), optional(r.proved)),
        };
        let further = r.unrequested.map(|count| format!("  {count:11}")).unwrap_or_default();
        let _ = writeln!(
            out,
            "{:width$}  {:3}  {:.2}  {}  {:.2}  {}  {}  {last}{further}",
            r.name,
            r.n,
            r.sr,
            optional(r.ru),
            r.gcr,
            optional(r.eff),
            optional(r.exe),
        );
    }
    out
}

/// What RU and Eff were measured against.
pub fn references_line(suite: &Suite, travel: bool) -> String {
    if travel && suite.imported {
        return "RU and Eff: not measured, since the references are in unit steps and do not apply with --travel".into();
    }
    if travel {
        return "RU and Eff: relative to the run's own first plan, if that plan was proved shortest or the run \
            had to replan (with --travel, the references in task files do not apply because they are in unit \
            steps)"
            .into();
    }
    let n = suite.entries.len();
    let known = || suite.entries.iter().filter_map(|e| e.task.reference);
    let tight = known().filter(|r| r.makespan == r.lower_bound).count();
    if suite.imported {
        return format!(
            "RU and Eff: relative to the shortest schedule that a central solver finds from the task's own goal, for \
             {} of {n} tasks ({tight} of them proved to be the shortest)",
            known().count()
        );
    }
    format!(
        "RU and Eff: relative to the best known schedule, which is the \
         file's reference for {} of {n} tasks ({tight} of \
         them proved to be the shortest), otherwise the run's own first plan, if that plan was proved \
         shortest or the run had to replan",
        known().count()
    )
}

/// A line with the time until the first step (median and 95th percentile) and the sum of the makespans.
pub fn first_steps(finished: &[Finished]) -> Option<String> {
    let mut times: Vec<f64> = finished.iter().filter_map(|f| f.result.time_ms.first_step).collect();
    times.sort_by(f64::total_cmp);
    let at =
        |share: f64| times.get(((times.len() as f64 * share) as usize).min(times.len().saturating_sub(1)));
    let makespans: f64 = finished.iter().map(|f| f.result.plan.makespan).sum();
    Some(format!(
        "first step: median {:.0} ms, 95 % within {:.0} ms of the start, over {} runs; sum of makespans: \
         {makespans}",
        at(0.5)?,
        at(0.95)?,
        times.len()
    ))
}

/// A line with the scores by the formulas of MAT-THOR's released evaluator, over the runs to which they apply.
pub fn compat(finished: &[Finished]) -> String {
    let scores: Vec<_> = finished.iter().filter_map(|f| f.compat).collect();
    let n = scores.len().max(1) as f64;
    let (tc, gcr) = scores.iter().fold((0.0, 0.0), |(tc, gcr), s| (tc + s.tc, gcr + s.gcr));
    format!(
        "released evaluator's formulas, for comparison only: TC {:.2} GCR {:.2} (based on {} of \
         {} runs; GCR can exceed 1). That evaluator does not define Eff, and its RU counts blank lines in \
         the generated Python code",
        tc / n,
        gcr / n,
        scores.len(),
        finished.len()
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bench::suite::generated;

    #[test]
    fn references_are_counted_among_all_tasks_of_the_suite() {
        let mut suite = generated(1, 1).unwrap();
        suite.entries.truncate(3);
        for (entry, lower_bound) in suite.entries.iter_mut().zip([Some(6), Some(5), None]) {
            let reference = lower_bound.map(|bound| json!({"makespan": 6, "lower_bound": bound, "steps": 9}));
            entry.task.reference = reference.map(|it| serde_json::from_value(it).unwrap());
        }
        let line = references_line(&suite, false);
        assert!(line.contains("the file's reference for 2 of 3 tasks (1 of them proved"), "{line}");
        assert!(references_line(&suite, true).contains("--travel"));
    }

    #[test]
    fn a_plan_without_a_proved_bound_has_no_ratio_to_it() {
        assert_eq!(
            [over_bound(6.0, 4.0), over_bound(6.0, 0.0), over_bound(0.0, 0.0)],
            [Some(1.5), None, Some(1.0)]
        );
    }
}
