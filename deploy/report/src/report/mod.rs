//! The report: one HTML file that shows a run, or a folder of runs, with nothing but what is written in it.
//!
//! The page gets its data as JSON and draws itself (`page/`); it asks nothing of a network.

mod lines;
mod suite;

use std::path::{Path, PathBuf};

use lamma_team::error::Failure;
use lamma_team::record;
use serde::Serialize;

const STYLE: &str = include_str!("page/style.css");
const SCRIPT: &str = concat!(
    include_str!("page/base.js"),
    include_str!("page/model.js"),
    include_str!("page/verdict.js"),
    include_str!("page/gantt.js"),
    include_str!("page/numbers.js"),
    include_str!("page/missions.js"),
    include_str!("page/words.js"),
    include_str!("page/room.js"),
    include_str!("page/figures.js"),
    include_str!("page/suite.js"),
    include_str!("page/main.js"),
);

/// The file that a report is written to when nobody says otherwise, in the folder it is about.
const FILE: &str = "report.html";

/// The newest run or experiment below the current folder.
pub fn newest() -> Option<PathBuf> {
    let written = |folder: &Path| {
        [record::FILE, suite::FILE].iter().find_map(|file| folder.join(file).metadata().ok()?.modified().ok())
    };
    let folders = std::fs::read_dir(lamma_team::run::folder::RUNS).ok()?.flatten().map(|entry| entry.path());
    folders.filter_map(|folder| Some((written(&folder)?, folder))).max().map(|(_, folder)| folder)
}

/// Writes the report of a folder and gives the file: that of a run, or that of a benchmark or an experiment with the
/// reports of its runs beside it.
pub fn write(folder: &Path, out: Option<&Path>) -> Result<PathBuf, Failure> {
    let file = out.map_or_else(|| folder.join(FILE), Path::to_path_buf);
    let html = if folder.join(record::FILE).is_file() {
        page("record", "Report of a run", &lines::of(folder)?)?
    } else if folder.join(suite::FILE).is_file() {
        page("suite", "Report of many runs", &suite::of(folder, &file)?)?
    } else if folder.join(suite::LOG).is_file() {
        return Err(Failure::bad_input(format!(
            "the experiment in {} has not written its results: if it was interrupted, the same command resumes it",
            folder.display()
        )));
    } else {
        let (folder, record, suite) = (folder.display(), record::FILE, suite::FILE);
        return Err(Failure::bad_input(format!(
            "{folder} is not a result folder: it has neither {record} (a run) nor {suite} (`lamma bench --out`, `lamma fault --out`)"
        )));
    };
    std::fs::write(&file, html)
        .map_err(|e| Failure::bad_input(format!("cannot write {}: {e}", file.display())))?;
    Ok(file)
}

/// The page with its data. What users wrote is in there as JSON, where no `<` is left that could end the element.
fn page(id: &str, title: &str, data: &impl Serialize) -> Result<String, Failure> {
    let data = serde_json::to_string(data).map_err(Failure::fault)?.replace('<', "\\u003c");
    Ok(format!(
        r#"<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'">
<title>{title} · lamma</title>
<style>
{STYLE}</style>
</head>
<body>
<main id="page"><p>This page draws itself with a script, which is switched off or has failed.</p></main>
<script type="application/json" id="{id}">{data}</script>
<script>
{SCRIPT}</script>
</body>
</html>
"#
    ))
}
