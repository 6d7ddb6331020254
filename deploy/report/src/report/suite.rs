//! The data of the HTML report of many runs, from the results of `lamma bench`, `lamma fault` or `lamma scale`: a table
//! with a row for each run, summaries and plots. `page/suite.js` draws them. The reports of the single runs are written
//! too.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use lamma_team::error::Failure;
use lamma_team::record;
use lamma_team::run::output::OutputFile;
use serde::Serialize;
use serde_json::{Value, json};

use super::data::Data;
use super::html::Page;
use crate::replay::Replay;

/// The file that marks a folder as that of an experiment with results.
pub const FILE: &str = "results.json";

/// The log that an experiment's folder has even before its results are written.
pub const LOG: &str = "progress.jsonl";

/// The file with the runs' timings and folders, beside the results.
const TIMINGS: &str = "timings.json";

/// The table of a suite.
#[derive(Debug, Default, Serialize)]
pub struct Suite {
    pub kind: &'static str,
    pub title: String,
    pub lead: String,
    pub command: Option<String>,
    pub columns: Vec<&'static str>,
    /// The index of the column with a run's outcome or verdict.
    pub by: usize,
    /// The index of the column by which the runs are grouped.
    pub group: Option<usize>,
    pub summaries: Vec<Summary>,
    pub plots: Vec<Value>,
    pub rows: Vec<Row>,
}

/// A table above that of the runs.
#[derive(Debug, Serialize)]
pub struct Summary {
    pub title: &'static str,
    pub lead: &'static str,
    pub columns: Vec<&'static str>,
    pub rows: Vec<Vec<Value>>,
}

#[derive(Debug, Serialize)]
pub struct Row {
    pub cells: Vec<Value>,
    pub link: Option<String>,
}

/// The suite in `folder`; the reports of its runs are written beside `page`.
pub fn of(folder: &Path, page: &Path) -> Result<Suite, Failure> {
    let results = read(&folder.join(FILE))?;
    let timings = read(&folder.join(TIMINGS)).unwrap_or_default();
    let reports = Reports::beside(page, folder);
    let mut suite =
        match ["cases", "samples", "levels", "tasks"].into_iter().find(|key| results[key].is_array()) {
            Some("cases") => faults(&results, &timings, &reports),
            Some("samples") => missions(&results, &reports),
            Some("levels") => levels(&results),
            Some(_) => tasks(&results, &timings, &reports),
            None => {
                return Err(Failure::bad_input(format!(
                    "{} has no `tasks`, `cases` or `levels` to show",
                    folder.join(FILE).display()
                )));
            }
        };
    suite.command = results["command"].as_str().map(String::from);
    if results["partial"] == true {
        suite.title =
            format!("PARTIAL, {} of {} runs: {}", suite.rows.len(), results["planned"], suite.title);
    }
    Ok(suite)
}

pub(super) fn read(path: &Path) -> Result<Value, Failure> {
    let bytes = std::fs::read(path).map_err(|e| Failure::unreadable(path, &e))?;
    serde_json::from_slice(&bytes).map_err(|e| Failure::bad_input(format!("{}: {e}", path.display())))
}

fn tasks(results: &Value, timings: &Value, reports: &Reports) -> Suite {
    let timing = |id: &Value| {
        timings["tasks"]
            .as_array()
            .into_iter()
            .flatten()
            .find(|task| task["id"] == *id)
            .unwrap_or(&Value::Null)
    };
    let rows = results["tasks"].as_array().into_iter().flatten().map(|task| {
        let timing = timing(&task["id"]);
        let seconds = timing["elapsed_ms"].as_f64().map(|ms| (ms / 10.0).round() / 100.0);
        let cells = vec![
            task["id"].clone(),
            task["category"].clone(),
            task["instruction"].clone(),
            task["outcome"].clone(),
            task["metrics"]["gcr"].clone(),
            task["plan"]["makespan"].clone(),
            task["plan"]["makespan_lower_bound"].clone(),
            json!(seconds),
            task["reason"].clone(),
        ];
        Row { cells, link: reports.of(&task["id"], &timing["run_dir"]) }
    });
    let rows: Vec<Row> = rows.collect();
    let reached = rows.iter().filter(|row| row.cells[3] == "success").count();
    Suite {
        kind: "Benchmark report",
        title: name_of(results["suite"].as_str().unwrap_or("tasks")),
        lead: format!(
            "{reached} of {} tasks reached their goal, according to the simulator's state.",
            rows.len()
        ),
        command: None,
        summaries: Vec::new(),
        columns: vec![
            "Task",
            "Category",
            "Instruction",
            "Outcome",
            "GCR",
            "Makespan",
            "Bound",
            "Seconds",
            "Reason for failure",
        ],
        by: 3,
        group: Some(1),
        plots: vec![json!({"x": 6, "y": 5, "title": "Makespan against its proven lower bound"})],
        rows,
    }
}

/// The title of a suite: as a rule, the name of its file without the folders.
fn name_of(suite: &str) -> String {
    Path::new(suite).file_name().map_or_else(|| suite.into(), |name| name.to_string_lossy().into_owned())
}

pub(super) fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

pub(super) fn pick(value: &Value, keys: &[&str]) -> Vec<Value> {
    keys.iter().map(|key| value[*key].clone()).collect()
}

/// `1.25 ± 0.04` of a stored mean; without the interval if it is `exact`.
pub(super) fn mean(value: &Value, digits: usize, exact: bool) -> Value {
    json!(value["mean"].as_f64().map(|mean| match value["interval"][1].as_f64().filter(|_| !exact) {
        Some(high) => format!("{mean:.digits$}\u{a0}±\u{a0}{:.digits$}", high - mean),
        None => format!("{mean:.digits$}"),
    }))
}

fn faults(results: &Value, timings: &Value, reports: &Reports) -> Suite {
    let folders: BTreeMap<Option<u64>, &Value> =
        list(&timings["runs"]).map(|run| (run["run"].as_u64(), &run["run_dir"])).collect();
    let rows = list(&results["cases"]).map(|case| {
        let mut cells = pick(
            case,
            &["run", "task", "seed", "fault", "recovery", "verdict", "makespan", "clean_makespan"],
        );
        let completed = case["verdict"] == "unharmed" || case["verdict"] == "recovered";
        if !completed || list(&case["deviations"]).any(|it| it["code"] == "wall-clock-fault") {
            cells[6] = Value::Null;
        }
        let goal = &case["goal"];
        cells.push(json!(
            goal["reachable"].as_u64().filter(|n| *n > 0).map(|n| format!("{}/{n}", goal["reached"]))
        ));
        cells.push(case[if completed { "evidence" } else { "why" }].clone());
        let usual = json!(format!("runs/run-{}", case["run"]));
        let folder = folders.get(&case["run"].as_u64()).copied().filter(|folder| folder.is_string());
        Row { cells, link: reports.of(&case["run"], folder.unwrap_or(&usual)) }
    });
    let rows: Vec<Row> = rows.collect();
    let verdicts = results["verdicts"].as_object().into_iter().flatten().filter(|(_, count)| **count != 0);
    let verdicts: Vec<String> =
        verdicts.map(|(verdict, count)| format!("{count} {}", verdict.replace('_', " "))).collect();
    let title = match results["subjects"].as_array().map(Vec::as_slice) {
        Some([one]) => one["instruction"].as_str().or(one["task"].as_str()).unwrap_or_default().to_string(),
        Some(many) => format!("Faults in {} tasks", many.len()),
        None => "Faults".into(),
    };
    let several_policies = rows.iter().any(|row| row.cells[4] != rows[0].cells[4]);
    Suite {
        kind: "Fault experiment report",
        title,
        lead: format!("{} runs: {}.", rows.len(), verdicts.join(", ")),
        columns: vec![
            "Run",
            "Task",
            "Seed",
            "Fault",
            "Recovery",
            "Verdict",
            "Makespan",
            "Without fault",
            "Goal share",
            "Evidence or reason",
        ],
        by: 5,
        group: Some(if several_policies { 4 } else { 1 }),
        summaries: fault_summaries(results, timings),
        plots: vec![
            json!({"x": 7, "y": 6, "title": "Makespan of completed missions, with and without the fault"}),
        ],
        rows,
        ..Suite::default()
    }
}

fn fault_summaries(results: &Value, timings: &Value) -> Vec<Summary> {
    let on_the_clock =
        list(&timings["summary"]).filter(|row| row["outage_ms"]["median"].is_number()).map(|row| {
            let ms = |key: &str, quantile: &str| json!(row[key][quantile].as_f64().map(f64::round));
            let times = [
                ms("outage_ms", "median"),
                ms("outage_ms", "p95"),
                ms("recovery_ms", "median"),
                ms("recovery_ms", "p95"),
            ];
            [pick(row, &["fault", "recovery"]), times.into()].concat()
        });
    let by_fault = list(&results["summary"]).map(|row| {
        let percent = |share: &Value| share.as_f64().map(|share| format!("{:.1}", 100.0 * share));
        let exact = row["every_case"] == true;
        let interval = percent(&row["interval"][0]).zip(percent(&row["interval"][1]));
        vec![
            row.get("label").unwrap_or(&row["fault"]).clone(),
            row["runs"].clone(),
            json!(format!("{}/{}", row["kept"], row["possible"])),
            json!(
                interval
                    .map(|(low, high)| format!("{low}–\u{2060}{high}\u{a0}%"))
                    .or(exact.then(|| "every case was run".into()))
            ),
            mean(&row["goal_share"], 3, exact),
            mean(&row["makespan_by_clairvoyant"], 2, exact),
            mean(&row["extra_steps"], 1, exact),
            mean(&row["replanned_robots"], 1, exact),
        ]
    });
    let tasks = list(&results["subjects"]).map(|task| {
        let team: Vec<&str> = list(&task["team"]).filter_map(Value::as_str).collect();
        let team = if team.len() > 8 { format!("{} robots", team.len()) } else { team.join(", ") };
        vec![
            task["task"].clone(),
            json!(task["instruction"].as_str().unwrap_or("the task's goal")),
            json!(team),
        ]
    });
    let unread = list(&results["not_read"])
        .map(|task| vec![json!(format!("line {}", task["line"])), task["what"].clone()]);
    vec![
        Summary {
            title: "By fault",
            lead: "“Goal reached” excludes runs whose goal was proven impossible. “Goal share” is relative to the reachable part of the goal. The last three columns cover only completed missions.",
            columns: vec![
                "Fault",
                "Runs",
                "Goal reached",
                "95 % interval",
                "Goal share",
                "Makespan / clairvoyant",
                "Extra steps",
                "New plans",
            ],
            rows: by_fault.collect(),
        },
        Summary {
            title: "Real time",
            lead: "The outage is the longest time after a fault during which no step finished. Times are in milliseconds.",
            columns: vec![
                "Fault",
                "Policy",
                "Outage, median",
                "Outage, p95",
                "Recovery, median",
                "Recovery, p95",
            ],
            rows: on_the_clock.collect(),
        },
        Summary { title: "Tasks", lead: "", columns: vec!["Task", "Mission", "Team"], rows: tasks.collect() },
        Summary {
            title: "Excluded tasks",
            lead: "",
            columns: vec!["Task", "Reason"],
            rows: list(&results["left_out"]).map(|task| pick(task, &["task", "why"])).chain(unread).collect(),
        },
    ]
}

/// `lamma scale` with a task.
fn missions(results: &Value, reports: &Reports) -> Suite {
    let mut figures = vec![
        ("first_step_s", "First step, s", 2),
        ("makespan", "Makespan", 1),
        ("job_share", "Share of jobs", 2),
        ("reward_share", "Share of reward", 2),
        ("messages", "Messages", 0),
        ("coordinator_mib", "Coordinator, MiB", 1),
        ("cpu_ms_per_robot", "CPU per robot, ms", 2),
        ("kib_per_robot", "Memory per robot, KiB", 0),
    ];
    let falls_short = |key| list(&results["samples"]).any(|run| run[key].as_f64().is_some_and(|it| it < 1.0));
    figures.retain(|&(key, ..)| !key.ends_with("_share") || falls_short(key));
    let (keys, heads): (Vec<_>, Vec<_>) = figures.iter().map(|&(key, head, _)| (key, head)).unzip();
    let columns = [&["Run", "Robots", "Outcome"], heads.as_slice(), &["Reason for failure"]].concat();
    let cells = [&["run_dir", "agents", "outcome"], keys.as_slice(), &["reason"]].concat();
    let level = |level: &Value| {
        let means = figures.iter().map(|&(key, _, digits)| mean(&level[key], digits, false));
        [level["agents"].clone(), json!(format!("{}/{}", level["succeeded"], level["runs"]))]
            .into_iter()
            .chain(means)
            .chain([level["bottleneck"]["text"].clone()])
            .collect()
    };
    let plot = |at: usize| {
        let bar = |level: &Value| Some(json!([level["agents"], level[keys[at]]["interval"].as_array()?]));
        json!({"x": 1, "y": 3 + at, "title": heads[at], "sizes": true, "bars": list(&results["levels"]).filter_map(bar).collect::<Value>()})
    };
    Suite {
        kind: "Scaling report",
        title: results["task"].as_str().unwrap_or_default().into(),
        lead: format!(
            "Measured on the whole system, with communication over {}.",
            results["bus"].as_str().unwrap_or("the bus")
        ),
        columns,
        by: 2,
        summaries: vec![Summary {
            title: "By team size",
            lead: "Values are means over the successful runs. The table and the plots show 95 % confidence \
                intervals.",
            columns: [&["Robots", "Succeeded"], heads.as_slice(), &["Bottleneck"]].concat(),
            rows: list(&results["levels"]).map(level).collect(),
        }],
        plots: (0..keys.len()).map(plot).collect(),
        rows: list(&results["samples"])
            .map(|run| Row { cells: pick(run, &cells), link: reports.of(&run["run_dir"], &run["run_dir"]) })
            .collect(),
        ..Suite::default()
    }
}

fn levels(results: &Value) -> Suite {
    let row = |level: &Value| {
        let figures = ["agents", "processes", "start_s", "act_s", "actions_per_s", "total_s", "cpu_s"];
        let mut cells: Vec<Value> = figures.iter().map(|key| level[*key].clone()).collect();
        cells.extend([level["private_kib"]["p50"].clone(), level["barrier_us"]["p50"].clone()]);
        let left = level["processes_left"].as_u64() == Some(0) && level["files_left"].as_u64() == Some(0);
        cells.push(json!(if left { "nothing" } else { "something" }));
        Row { cells, link: None }
    };
    let plot = |y: usize, title: &str| json!({"x": 0, "y": y, "title": title, "sizes": true});
    Suite {
        kind: "Measurement report",
        title: "Transport benchmark".into(),
        lead: format!(
            "Measured over {}, with a dummy coordinator that does no allocation.",
            results["bus"].as_str().unwrap_or("the bus")
        ),
        command: None,
        summaries: Vec::new(),
        columns: vec![
            "Robots",
            "Processes",
            "Start, s",
            "Acting, s",
            "Actions/s",
            "Total, s",
            "CPU, s",
            "KiB a robot",
            "Barrier, µs",
            "Left behind",
        ],
        by: 9,
        group: None,
        plots: vec![plot(2, "Startup time"), plot(8, "Barrier latency"), plot(4, "Actions per second")],
        rows: results["levels"].as_array().into_iter().flatten().map(row).collect(),
    }
}

/// The reports of the single runs, in a folder beside the page.
pub(super) struct Reports {
    /// What relative run folders are in.
    base: PathBuf,
    folder: PathBuf,
}

impl Reports {
    pub(super) fn beside(page: &Path, base: &Path) -> Reports {
        Reports { base: base.into(), folder: page.with_extension("runs") }
    }

    /// Writes the report of the run in `run_dir`, if that has an event log, and returns the link to it from the suite's
    /// page.
    pub(super) fn of(&self, id: &Value, run_dir: &Value) -> Option<String> {
        let run = &self.base.join(run_dir.as_str()?);
        if !run.join(record::FILE).is_file() {
            return None;
        }
        let id = id.as_str().map_or_else(|| id.to_string(), String::from);
        let plain = |c: char| if c.is_ascii_alphanumeric() || "-_".contains(c) { c } else { '-' };
        let name = format!("{}.html", id.chars().take(100).map(plain).collect::<String>());
        // A run whose record cannot be read has no link, and the table is shown all the same.
        let html = Page::Run.of(&Data::of(&Replay::open(run).ok()?, None)).ok()?;
        let link = format!("{}/{name}", self.folder.file_name()?.to_str()?);
        let written = OutputFile::within(self.folder.parent()?, &link).write(html.as_bytes());
        written.inspect_err(|failure| eprintln!("warning: {failure}")).ok().map(|()| link)
    }
}
