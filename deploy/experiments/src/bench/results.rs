//! What a benchmark writes into its `--out` folder, and how it is read again.
//!
//! `results.json` and `results.csv` hold what follows from the tasks and the seed alone and are the same, to the
//! byte, whenever the benchmark is repeated; clocks, process numbers and paths are in `timings.json`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use lamma_team::error::Failure;
use serde_json::{Value, json};

use crate::bench::finished::Finished;
use crate::bench::suite::{Suite, read_text};
use crate::bench::table::{Row, run_table};
use crate::engine::runs;
use crate::result_log::write_file;

/// Keys of a task's result that differ from run to run.
const OF_THE_RUN: [&str; 5] = ["run_dir", "processes", "time_ms", "elapsed_ms", "model_ms"];

/// Writes the results, the timings and the table of runs.
pub fn write(out: &Path, value: &Value, suite: &Suite, finished: &[Finished]) -> Result<(), Failure> {
    let put = |name: &str, text: String| write_file(out, name, &text);
    let pretty = |value: &Value| serde_json::to_string_pretty(value).map_err(Failure::fault);
    let mut same = value.clone();
    without_the_run(&mut same);
    put("results.json", pretty(&same)?)?;
    put("results.csv", Row::csv(suite, finished))?;
    let (method, seed) = (value["method"].as_str().unwrap_or("lamma-p"), value["seed"].as_u64().unwrap_or(0));
    put(runs::FILE, run_table(method, seed, &Vec::from_iter(finished)).csv(value["partial"] == true))?;
    let timings = finished.iter().map(|f| {
        let of_the_run = OF_THE_RUN.iter().map(|key| ((*key).to_string(), f.json[*key].clone()));
        let id = ("id".to_string(), f.json["id"].clone());
        Value::Object(std::iter::once(id).chain(of_the_run).collect())
    });
    let mut timings = json!({ "tasks": timings.collect::<Vec<_>>() });
    if let Some(ms) = value.get("question_ms") {
        timings["question_ms"] = ms.clone();
    }
    put("timings.json", pretty(&timings)?)
}

/// Removes the keys that differ between repetitions of a benchmark, such as times and paths.
fn without_the_run(value: &mut Value) {
    if let Value::Object(all) = value {
        all.remove("model_ms");
        all.remove("question_ms");
    }
    for task in value["tasks"].as_array_mut().into_iter().flatten() {
        let Value::Object(task) = task else { continue };
        OF_THE_RUN.iter().for_each(|key| drop(task.remove(*key)));
        for list in ["faults", "recoveries"] {
            for entry in task.get_mut(list).and_then(Value::as_array_mut).into_iter().flatten() {
                if let Value::Object(entry) = entry {
                    entry.remove("at_ms");
                }
            }
        }
    }
}

/// The results of one suite with one method and one model.
pub struct Results {
    /// Method and model.
    pub name: String,
    /// As `results.json` holds it.
    pub value: Value,
}

impl Results {
    /// Wraps the content of a `results.json`.
    pub fn new(value: Value) -> Results {
        let mut results = Results { name: String::new(), value };
        results.name = format!("{}, {}", results.method(), results.reader());
        results
    }

    /// Reads `results.json` of a folder; of an ablation's folder, that of each row.
    pub fn read(path: &Path) -> Result<Vec<Results>, Failure> {
        let file = if path.is_dir() { path.join("results.json") } else { path.to_path_buf() };
        let below = std::fs::read_dir(path).into_iter().flatten().flatten();
        let mut files: Vec<PathBuf> =
            below.map(|row| row.path().join("results.json")).filter(|row| row.is_file()).collect();
        files.sort();
        if file.exists() || files.is_empty() {
            files = vec![file];
        }
        let one = |file: &PathBuf| {
            let text = read_text(file).map_err(|failure| failure.text)?;
            match serde_json::from_str::<Value>(&text) {
                Ok(value) if value["tasks"].is_array() => Ok(Results::new(value)),
                Ok(_) => Err(format!("{}: the file contains no tasks", file.display())),
                Err(error) => Err(format!("{}: {error}", file.display())),
            }
        };
        let cure = |why: String| {
            Failure::bad_input(format!(
                "{why}; specify folders written by `lamma bench --out DIR` or `lamma fault --out DIR`"
            ))
        };
        files.iter().map(one).collect::<Result<_, _>>().map_err(cure)
    }

    /// The method's name, such as `lamma-p-without-PV`.
    pub fn method(&self) -> &str {
        self.value["method"].as_str().unwrap_or("lamma-p")
    }

    /// The name of the language model, followed by the options that change what the figures mean.
    pub(crate) fn reader(&self) -> String {
        let model = self.value["model"]["name"].as_str().unwrap_or("built-in model");
        let options = self.value["options"].as_array().into_iter().flatten().filter_map(Value::as_str);
        let partial = (self.value["partial"] == true).then_some("(PARTIAL)");
        std::iter::once(model).chain(options).chain(partial).collect::<Vec<_>>().join(" ")
    }

    /// The result of each task.
    pub fn tasks(&self) -> impl Iterator<Item = &Value> {
        self.value["tasks"].as_array().into_iter().flatten()
    }

    /// Each task by its id: whether it was a success, and its share of the goal.
    pub(crate) fn scores(&self) -> BTreeMap<&str, (bool, f64)> {
        let metric = |task: &Value, name: &str| task["metrics"][name].as_f64().unwrap_or_default();
        self.tasks()
            .filter_map(|task| Some((task["id"].as_str()?, (metric(task, "sr") >= 1.0, metric(task, "gcr")))))
            .collect()
    }
}
