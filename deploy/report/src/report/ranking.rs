//! The data of the HTML report of `lamma fault rank`: the ranking, its paired tests, and a row for each run.

use std::path::Path;

use lamma_team::error::Failure;
use serde_json::{Value, json};

use super::suite::{Reports, Row, Suite, Summary, list, mean, pick, read};

/// The file that marks a folder as that of a ranking.
pub const FILE: &str = "ranking.json";

/// The ranking in `folder`; the reports of its runs are written beside `page`.
pub fn of(folder: &Path, page: &Path) -> Result<Suite, Failure> {
    let (ranking, reports) = (read(&folder.join(FILE))?, Reports::beside(page, folder));
    let mut rows = Vec::new();
    for run in list(&ranking["runs"]) {
        let mut cells = pick(run, &["run", "task", "seed", "fault", "method", "outcome", "makespan"]);
        cells.extend([json!(format!("{}/{}", run["goals_in_time"], run["goals"])), run["why"].clone()]);
        rows.push(Row { cells, link: reports.of(&run["run"], &json!(format!("runs/run-{}", run["run"]))) });
    }
    let partial = if ranking["partial"] == true { "PARTIAL: " } else { "" };
    Ok(Suite {
        kind: "Ranking report",
        title: format!("{partial}Ranking of {} methods", list(&ranking["rows"]).count()),
        lead: format!("Each method ran on the same cases ({} in all).", ranking["cases"]),
        command: ranking["command"].as_str().map(String::from),
        columns: vec![
            "Run",
            "Task",
            "Seed",
            "Fault",
            "Method",
            "Outcome",
            "Makespan",
            "Goals in time",
            "Reason",
        ],
        by: 5,
        group: Some(4),
        summaries: vec![methods(&ranking), pairs(&ranking)],
        plots: Vec::new(),
        rows,
    })
}

fn methods(ranking: &Value) -> Summary {
    let mut rows = Vec::new();
    for row in
        Some(&ranking["clairvoyant"]).filter(|it| it.is_object()).into_iter().chain(list(&ranking["rows"]))
    {
        rows.push(vec![
            row["name"].clone(),
            mean(&row["goals_in_time"], 3, false),
            json!(format!("{}/{}", row["completed"], ranking["cases"])),
            mean(&row["makespan_by_clairvoyant"], 2, false),
            row["unsafe"].clone(),
        ]);
    }
    Summary {
        title: "Ranking",
        lead: "Means with 95 % intervals. The makespan covers only completed missions.",
        columns: vec!["Method", "Goals in time", "Completed", "Makespan / clairvoyant", "Unsafe"],
        rows,
    }
}

fn pairs(ranking: &Value) -> Summary {
    let mut rows = Vec::new();
    for pair in list(&ranking["pairs"]) {
        let mut cells = pick(pair, &["first", "other"]);
        for test in [&pair["goals_in_time"], &pair["makespan_by_clairvoyant"]] {
            cells.push(mean(&test["difference"], 3, false));
            cells.push(json!(test["p_holm"].as_f64().map(|p| format!("{p:.3}"))));
        }
        rows.push(cells);
    }
    Summary {
        title: "Paired tests",
        lead: "A difference is the first method's value minus the other's. The p-values are those of an exact sign \
            test, with Holm's correction.",
        columns: vec![
            "First",
            "Other",
            "Difference in goals",
            "p (goals)",
            "Difference in makespan",
            "p (makespan)",
        ],
        rows,
    }
}
