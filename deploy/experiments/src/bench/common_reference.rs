//! RU and Eff of several benchmarks, against one reference for each task.
//!
//! A run without a reference in its task file is measured against its own first plan, which would flatter a method that
//! plans badly from the start.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::bench::results::Results;

/// A metric that is the reference's amount divided by the run's own.
struct Metric {
    key: &'static str,
    amount: fn(&Value) -> f64,
}

const METRICS: [Metric; 2] =
    [Metric { key: "eff", amount: makespan }, Metric { key: "ru", amount: busy_time }];

fn makespan(task: &Value) -> f64 {
    task["plan"]["makespan"].as_f64().unwrap_or_default()
}

fn busy_time(task: &Value) -> f64 {
    let steps = task["plan"]["actions"].as_array().into_iter().flatten();
    steps.map(|step| step["duration"].as_f64().unwrap_or(1.0)).sum()
}

impl Metric {
    /// By task: the least reference, if some run of it was measured against its own first plan.
    fn references<'a>(&self, all: &'a [Results]) -> BTreeMap<&'a str, f64> {
        let mut runs: BTreeMap<&str, Vec<&Value>> = BTreeMap::new();
        for task in all.iter().flat_map(Results::tasks) {
            runs.entry(task["id"].as_str().unwrap_or_default()).or_default().push(task);
        }
        runs.retain(|_, runs| runs.iter().any(|run| run["metrics"]["measured_against"] == "first_plan"));
        let reference = |run: &&Value| Some(run["metrics"][self.key].as_f64()? * (self.amount)(run));
        let least = |runs: &[&Value]| runs.iter().filter_map(reference).min_by(f64::total_cmp);
        runs.into_iter().filter_map(|(id, runs)| Some((id, least(&runs)?))).collect()
    }

    /// Of a run that succeeded.
    fn of(&self, task: &Value, references: &BTreeMap<&str, f64>) -> Option<f64> {
        let amount = (self.amount)(task);
        match references.get(task["id"].as_str()?) {
            Some(reference) if task["outcome"] == "success" && amount > 0.0 => Some(reference / amount),
            _ => task["metrics"][self.key].as_f64(),
        }
    }
}

/// Whether the task counts in the row of that name. The rows are those of [`super::table::rows`].
fn is_in_row(task: &Value, row: &str) -> bool {
    let is_in = |category: &str| category == "all" || task["category"] == category;
    match row.strip_suffix(", goal agrees") {
        Some(category) => is_in(category) && task["set_aside"].is_null(),
        None => is_in(row) || row == "all, not proved out of reach",
    }
}

/// The `table` of each of the results.
pub(super) fn tables(all: &[Results]) -> Vec<Value> {
    let mut tables = Vec::from_iter(all.iter().map(|results| results.value["table"].clone()));
    for metric in METRICS {
        let references = metric.references(all);
        if references.is_empty() {
            continue;
        }
        for (results, table) in all.iter().zip(&mut tables) {
            for (name, row) in table.as_object_mut().into_iter().flatten() {
                let Some(cell) = row.get_mut(metric.key) else { continue };
                let tasks = results.tasks().filter(|task| is_in_row(task, name));
                let values = Vec::from_iter(tasks.filter_map(|task| metric.of(task, &references)));
                if !values.is_empty() {
                    *cell = json!(values.iter().sum::<f64>() / values.len() as f64);
                }
            }
        }
    }
    tables
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Of one task, whose first plan had half of the steps that were taken, one after the other.
    fn replanned(steps: usize) -> Results {
        let task = json!({
            "id": "t", "category": "compound", "outcome": "success",
            "metrics": {"eff": 0.5, "ru": 0.5, "measured_against": "first_plan"},
            "plan": {"makespan": steps, "actions": vec![json!({}); steps]},
        });
        let row = json!({"eff": 0.5, "ru": 0.5});
        Results::new(json!({"tasks": [task], "table": {"compound": row, "all": row}}))
    }

    #[test]
    fn a_method_with_a_long_first_plan_gains_nothing_by_it() {
        let [fast, slow] = &tables(&[replanned(8), replanned(16)])[..] else { panic!("two tables") };
        assert_eq!(fast["all"], json!({"eff": 0.5, "ru": 0.5}));
        assert_eq!(slow["compound"], json!({"eff": 0.25, "ru": 0.25}));
    }
}
