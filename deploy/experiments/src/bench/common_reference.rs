//! RU and Eff of several benchmarks, against one reference for each task.
//!
//! A run without a reference in its task file is measured against its own first plan, which would flatter a method that
//! plans badly from the start, or against nothing. So it takes the best reference that any run of its task has.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::bench::results::Results;

/// A metric that is the reference's amount divided by the run's own.
struct Metric {
    key: &'static str,
    amount: fn(&Value) -> f64,
}

/// By task: the amount, and the run that it comes from.
type References<'a> = BTreeMap<&'a str, (f64, &'a Value)>;

const METRICS: [Metric; 2] =
    [Metric { key: "eff", amount: makespan }, Metric { key: "ru", amount: busy_time }];

fn makespan(task: &Value) -> f64 {
    task["plan"]["makespan"].as_f64().unwrap_or_default()
}

fn busy_time(task: &Value) -> f64 {
    let steps = task["plan"]["actions"].as_array().into_iter().flatten();
    steps.map(|step| step["duration"].as_f64().unwrap_or(1.0)).sum()
}

fn is_own_reference(task: &Value) -> bool {
    task["metrics"]["measured_against"] == "proved_shortest" && task["metrics"]["ru"] == 1.0
}

impl Metric {
    /// By task: the least reference, if some run of it has none from the task file.
    fn references<'a>(&self, all: &'a [Results]) -> References<'a> {
        let mut runs: BTreeMap<&str, Vec<&Value>> = BTreeMap::new();
        for task in all.iter().flat_map(Results::tasks) {
            runs.entry(task["id"].as_str().unwrap_or_default()).or_default().push(task);
        }
        let lacks_reference =
            |run: &&Value| run["outcome"] == "success" && run["metrics"]["measured_against"] != "best_known";
        runs.retain(|_, runs| runs.iter().any(lacks_reference));
        let reference = |run: &'a Value| Some((run["metrics"][self.key].as_f64()? * (self.amount)(run), run));
        let least = |runs: &[&'a Value]| {
            runs.iter().copied().filter_map(reference).min_by(|a, b| a.0.total_cmp(&b.0))
        };
        runs.into_iter().filter_map(|(id, runs)| Some((id, least(&runs)?))).collect()
    }

    /// Of a run that succeeded.
    fn of(&self, task: &Value, references: &References<'_>) -> Option<f64> {
        let amount = (self.amount)(task);
        match references.get(task["id"].as_str()?) {
            // A plan's makespan can be compared with its proved bound, but its steps only with themselves.
            Some((_, run)) if std::ptr::eq(*run, task) && self.key == "ru" && is_own_reference(task) => None,
            Some((reference, _)) if task["outcome"] == "success" && amount > 0.0 => Some(reference / amount),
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
                *cell = json!((!values.is_empty()).then(|| values.iter().sum::<f64>() / values.len() as f64));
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
    fn a_proved_plan_is_the_reference_of_the_others_but_not_of_its_own_steps() {
        let [mut proved, mut other] = [replanned(2), replanned(4)];
        proved.value["tasks"][0]["metrics"] =
            json!({"eff": 1.0, "ru": 1.0, "measured_against": "proved_shortest"});
        other.value["tasks"][0]["metrics"] = json!({});
        let rows = Vec::from_iter(tables(&[proved, other]).into_iter().map(|table| table["all"].clone()));
        assert_eq!(rows, [json!({"eff": 1.0, "ru": null}), json!({"eff": 0.5, "ru": 0.5})]);
    }

    #[test]
    fn a_method_with_a_long_first_plan_gains_nothing_by_it() {
        let [fast, slow] = &tables(&[replanned(8), replanned(16)])[..] else { panic!("two tables") };
        assert_eq!(fast["all"], json!({"eff": 0.5, "ru": 0.5}));
        assert_eq!(slow["compound"], json!({"eff": 0.25, "ru": 0.25}));
    }
}
