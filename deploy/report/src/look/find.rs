//! Which run is meant, and which there are.

use std::fmt;
use std::path::{Path, PathBuf};

use lamma_domains::nearest;
use lamma_protocol::record::{Entry, RawLine};
use lamma_team::error::Failure;
use lamma_team::record::FILE;
use lamma_team::run::folder::RUNS;
use serde::Serialize;

use super::lifecycle::Lifecycle;
use super::reader::Reader;

/// A run below the current folder.
#[derive(Clone, Debug, Serialize)]
pub struct Run {
    /// Its id.
    pub run: String,
    /// How it ended; absent while it goes on, and `broken off` where nobody could say so.
    pub outcome: Option<String>,
    /// What was asked for.
    pub task: String,
    /// Its folder.
    pub folder: PathBuf,
}

impl fmt::Display for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}  {:16}  {}", self.run, self.outcome.as_deref().unwrap_or("running"), self.task)
    }
}

/// The folders of the runs below the current folder, oldest first: their names begin with the time.
fn folders() -> Vec<(String, PathBuf)> {
    let listing = std::fs::read_dir(RUNS).into_iter().flatten().flatten();
    let mut found: Vec<(String, PathBuf)> = listing
        .map(|entry| (entry.file_name().to_string_lossy().into_owned(), entry.path()))
        .filter(|(_, path)| path.join(FILE).is_file())
        .collect();
    found.sort();
    found
}

/// All runs that have a record, oldest first.
pub fn all() -> Vec<Run> {
    folders().into_iter().filter_map(|(run, folder)| look(run, folder).ok()).collect()
}

fn look(run: String, folder: PathBuf) -> Result<Run, Failure> {
    let mut reader = Reader::open(&folder)?;
    let (mut lifecycle, mut task) = (Lifecycle::default(), None);
    for entry in reader.raw_lines().iter().filter_map(RawLine::entry) {
        lifecycle.learn(&entry);
        if let Entry::Task(about) = &entry {
            task.get_or_insert_with(|| super::wording::task(about));
        }
    }
    let ended = lifecycle.outcome.as_ref().map(|outcome| outcome.replace('_', " "));
    let outcome = ended.or_else(|| (!lifecycle.goes_on(&reader.begin)).then(|| "broken off".to_string()));
    Ok(Run { run, outcome, task: task.unwrap_or_default(), folder })
}

/// The folder of the run that is meant.
pub fn folder(run: Option<&str>) -> Result<PathBuf, Failure> {
    let Some(given) = run else {
        return folders().pop().map(|(_, path)| path).ok_or_else(|| {
            Failure::bad_input(format!("no recorded run was found in {RUNS}: specify a run's folder"))
        });
    };
    let path = Path::new(given);
    if path.is_dir() {
        return Ok(path.to_path_buf());
    }
    // The record itself, or another file of the run.
    if let Some(folder) = path.parent().filter(|folder| path.is_file() && folder.join(FILE).is_file()) {
        return Ok(folder.to_path_buf());
    }
    let runs = folders();
    let fits: Vec<&(String, PathBuf)> = runs.iter().filter(|(run, _)| run.starts_with(given)).collect();
    match fits.as_slice() {
        [(_, path)] => Ok(path.clone()),
        [] => {
            let hint = nearest::hint(given, runs.iter().map(|(run, _)| run.as_str()));
            Err(Failure::bad_input(format!(
                "`{given}` is neither a folder nor the id of a run in {RUNS}{hint}; use `lamma list runs` to list the runs"
            )))
        }
        many => Err(Failure::bad_input(format!(
            "{} run ids begin with `{given}`: specify a longer prefix",
            many.len()
        ))),
    }
}

/// The folder of the run that is meant; without a word, the newest that goes on.
pub fn going_on(run: Option<&str>) -> Result<PathBuf, Failure> {
    if run.is_some() {
        return folder(run);
    }
    let mut runs = folders().into_iter().rev().filter_map(|(run, folder)| look(run, folder).ok());
    runs.find(|run| run.outcome.is_none()).map(|run| run.folder).ok_or_else(|| {
        Failure::bad_input(format!(
            "no run is active in {RUNS}: start a run from this folder, or specify an existing run \
             (see `lamma list runs`)"
        ))
    })
}
