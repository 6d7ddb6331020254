//! A folder of many runs: what `lamma bench --out`, `lamma fault --out` and `lamma scale` leave.

use std::path::{Path, PathBuf};

use lamma_team::error::Failure;
use lamma_team::record;
use serde::Serialize;
use serde_json::{Value, json};

use super::lines;

/// What such a folder is known by.
pub const FILE: &str = "results.json";

/// Where the runs are, beside the results.
const TIMINGS: &str = "timings.json";

/// The table of a suite.
#[derive(Debug, Serialize)]
pub struct Suite {
    kind: &'static str,
    title: String,
    lead: String,
    command: Option<String>,
    columns: Vec<&'static str>,
    /// The column that says how it came out.
    by: usize,
    /// The column that groups.
    group: Option<usize>,
    plots: Vec<Value>,
    rows: Vec<Row>,
}

#[derive(Debug, Serialize)]
struct Row {
    cells: Vec<Value>,
    link: Option<String>,
}

/// The suite in `folder`; the reports of its runs are written beside `page`.
pub fn of(folder: &Path, page: &Path) -> Result<Suite, Failure> {
    let results = read(&folder.join(FILE))?;
    let timings = read(&folder.join(TIMINGS)).unwrap_or_default();
    let reports = Reports { folder: page.with_extension("runs") };
    if results["cases"].is_array() {
        return Ok(faults(&results, &timings, &reports));
    }
    if results["levels"].is_array() {
        return Ok(levels(&results));
    }
    if results["tasks"].is_array() {
        return Ok(tasks(&results, &timings, &reports));
    }
    let path = folder.join(FILE);
    Err(Failure::bad_input(format!("{} has no `tasks`, `cases` or `levels` to show", path.display())))
}

fn read(path: &Path) -> Result<Value, Failure> {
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
        kind: "Report of a benchmark",
        title: name_of(results["suite"].as_str().unwrap_or("tasks")),
        lead: format!(
            "{reached} of {} tasks reached their goal, judged on the simulator's state.",
            rows.len()
        ),
        command: None,
        columns: vec![
            "Task",
            "Category",
            "Instruction",
            "Outcome",
            "GCR",
            "Makespan",
            "Bound",
            "Seconds",
            "Why not",
        ],
        by: 3,
        group: Some(1),
        plots: vec![json!({"x": 6, "y": 5, "title": "Makespan against its proved lower bound"})],
        rows,
    }
}

/// A suite is called by its file, as a rule.
fn name_of(suite: &str) -> String {
    Path::new(suite).file_name().map_or_else(|| suite.into(), |name| name.to_string_lossy().into_owned())
}

fn faults(results: &Value, timings: &Value, reports: &Reports) -> Suite {
    let timing = |run: &Value| {
        let runs = timings["runs"].as_array().or(timings["cases"].as_array());
        runs.into_iter().flatten().find(|timing| timing["run"] == *run).unwrap_or(&Value::Null)
    };
    let rows = results["cases"].as_array().into_iter().flatten().map(|case| {
        let keys =
            ["run", "task", "seed", "fault", "verdict", "makespan", "clean_makespan", "evidence", "why"];
        let cells = keys.iter().map(|key| case[*key].clone()).collect();
        Row { cells, link: reports.of(&case["run"], &timing(&case["run"])["run_dir"]) }
    });
    let rows: Vec<Row> = rows.collect();
    let count = |verdict: &str| rows.iter().filter(|row| row.cells[4] == verdict).count();
    let lead = format!(
        "{} faults: {} did no harm, {} were recovered from, {} left an impossible task, {} were lost.",
        rows.len(),
        count("unharmed"),
        count("recovered"),
        count("impossible"),
        count("lost") + count("unsafe"),
    );
    Suite {
        kind: "Report of a fault experiment",
        title: "What faults did".into(),
        lead,
        command: results["command"].as_str().map(String::from),
        columns: vec![
            "Run",
            "Task",
            "Seed",
            "Fault",
            "Verdict",
            "Makespan",
            "Without fault",
            "Evidence",
            "Why",
        ],
        by: 4,
        group: Some(1),
        plots: vec![json!({"x": 6, "y": 5, "title": "Makespan with the fault against that without"})],
        rows,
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
    let plot = |y: usize, title: &str| json!({"x": 0, "y": y, "title": title, "log": true});
    Suite {
        kind: "Report of a measurement",
        title: "Teams of growing size".into(),
        lead: format!("Over {}.", results["bus"].as_str().unwrap_or("the bus")),
        command: None,
        columns: vec![
            "Robots",
            "Processes",
            "Start, s",
            "Acting, s",
            "Actions/s",
            "Total, s",
            "CPU, s",
            "KiB a robot",
            "Meeting, µs",
            "Left behind",
        ],
        by: 9,
        group: None,
        plots: vec![plot(2, "Time to start"), plot(8, "Time for all to meet"), plot(4, "Actions a second")],
        rows: results["levels"].as_array().into_iter().flatten().map(row).collect(),
    }
}

/// The reports of the single runs, in a folder beside the page.
struct Reports {
    folder: PathBuf,
}

impl Reports {
    /// Writes the report of the run in `run_dir`, if that has a record, and gives the way to it from the page.
    fn of(&self, id: &Value, run_dir: &Value) -> Option<String> {
        let run = Path::new(run_dir.as_str()?);
        if !run.join(record::FILE).is_file() {
            return None;
        }
        let id = id.as_str().map_or_else(|| id.to_string(), String::from);
        let plain = |c: char| if c.is_ascii_alphanumeric() || "-_".contains(c) { c } else { '-' };
        let name = format!("{}.html", id.chars().take(100).map(plain).collect::<String>());
        // A run whose record cannot be read has no link, and the table is shown all the same.
        let html = super::page("record", "Report of a run", &lines::of(run).ok()?).ok()?;
        std::fs::create_dir_all(&self.folder).ok()?;
        std::fs::write(self.folder.join(&name), html).ok()?;
        Some(format!("{}/{name}", self.folder.file_name()?.to_str()?))
    }
}
