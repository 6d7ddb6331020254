//! The report: one HTML file that shows a run, or a folder of runs, with nothing but what is written in it.
//!
//! The page gets its data as JSON and draws itself (`page/`); it asks nothing of a network.

mod account;
mod animation;
mod data;
mod html;
mod modules;
mod ranking;
mod short;
mod suite;
mod tags;

use std::path::{Path, PathBuf};

use lamma_team::error::Failure;
use lamma_team::record;
use lamma_team::run::output::OutputFile;

use self::data::Data;
pub use self::html::Page;
use crate::replay::Replay;

/// The file that a report is written to when nobody says otherwise, in the folder it is about.
const FILE: &str = "report.html";

/// The JSON from which a live page draws itself. The page asks for a later `version` than the one that it has.
pub fn live_data(replay: &Replay, version: u64) -> Result<Vec<u8>, Failure> {
    serde_json::to_vec(&Data::of(replay, Some(version))).map_err(Failure::fault)
}

/// The newest run or experiment below the current folder.
pub fn newest() -> Option<PathBuf> {
    let written = |folder: &Path| {
        [record::FILE, suite::FILE, ranking::FILE]
            .iter()
            .find_map(|file| folder.join(file).metadata().ok()?.modified().ok())
    };
    let folders = std::fs::read_dir(lamma_team::run::folder::RUNS).ok()?.flatten().map(|entry| entry.path());
    folders.filter_map(|folder| Some((written(&folder)?, folder))).max().map(|(_, folder)| folder)
}

/// Writes the report of a folder and gives the file: that of a run, or that of a benchmark or an experiment with the
/// reports of its runs beside it. For a run, a file that ends in `.svg` gets its map as an animated image.
pub fn write(folder: &Path, out: Option<&Path>) -> Result<PathBuf, Failure> {
    let file = out.map_or_else(|| folder.join(FILE), Path::to_path_buf);
    let output = out.map_or(OutputFile::within(folder, FILE), OutputFile::at);
    let is_run = folder.join(record::FILE).is_file();
    check_extension(&file, is_run)?;
    output.check()?;
    let html = if is_run {
        of_run(&Replay::open(folder)?, &file)?
    } else if folder.join(ranking::FILE).is_file() {
        Page::Suite.of(&ranking::of(folder, &file)?)?
    } else if folder.join(suite::FILE).is_file() {
        Page::Suite.of(&suite::of(folder, &file)?)?
    } else if folder.join(suite::LOG).is_file() {
        return Err(Failure::bad_input(format!(
            "the experiment in {} has not written its results: if it was interrupted, run the same command again to resume it",
            folder.display()
        )));
    } else {
        let (folder, record, suite) = (folder.display(), record::FILE, suite::FILE);
        return Err(Failure::bad_input(format!(
            "{folder} is not a result folder: it contains neither {record} (written by a run) nor {suite} \
             (written by `lamma bench --out` or `lamma fault --out`)"
        )));
    };
    output.write(html.as_bytes()).map(|()| file)
}

/// Refuses the name of a document or an image that a report is not. Only a run has a map to write as SVG.
pub fn check_extension(file: &Path, is_run: bool) -> Result<(), Failure> {
    let Some(extension) = file.extension().map(|it| it.to_string_lossy().to_lowercase()) else {
        return Ok(());
    };
    if matches!(extension.as_str(), "html" | "htm") || extension == "svg" && is_run {
        return Ok(());
    }
    let image = if is_run { ", or in .svg for the animated map" } else { "" };
    Err(Failure::bad_input(format!(
        "cannot write a report as .{extension} ({}): choose a name that ends in .html{image}. For a PDF, print the page \
         from a browser",
        file.display()
    )))
}

impl Replay {
    /// Writes the report into the run's folder, and gives the file.
    pub fn write_report(&self) -> Result<PathBuf, Failure> {
        let html = Page::Run.of(&Data::of(self, None))?;
        OutputFile::within(&self.folder, FILE).write(html.as_bytes()).map(|()| self.folder.join(FILE))
    }
}

fn of_run(replay: &Replay, file: &Path) -> Result<String, Failure> {
    if !file.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("svg")) {
        return Page::Run.of(&Data::of(replay, None));
    }
    animation::svg(&replay.run).ok_or_else(|| {
        Failure::bad_input("this run has no map to animate: write the report to an .html file instead")
    })
}
