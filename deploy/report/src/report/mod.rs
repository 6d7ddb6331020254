//! The report: one HTML file that shows a run, or a folder of runs, with nothing but what is written in it.
//!
//! The page gets its data as JSON and draws itself (`page/`); it asks nothing of a network.

mod animation;
mod data;
mod html;
pub(crate) mod live;
mod modules;
mod suite;

use std::path::{Path, PathBuf};

use lamma_team::error::Failure;
use lamma_team::record;
use lamma_team::run::output::OutputFile;

use self::data::Data;
use self::html::Page;
use crate::replay::Replay;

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
/// reports of its runs beside it. For a run, a file that ends in `.svg` gets its map as an animated image.
pub fn write(folder: &Path, out: Option<&Path>) -> Result<PathBuf, Failure> {
    let file = out.map_or_else(|| folder.join(FILE), Path::to_path_buf);
    let output = out.map_or(OutputFile::within(folder, FILE), OutputFile::at);
    output.check()?;
    let html = if folder.join(record::FILE).is_file() {
        of_run(&Replay::open(folder)?, &file)?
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
