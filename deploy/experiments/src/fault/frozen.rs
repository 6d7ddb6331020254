//! The tasks of the frozen suites. They travel with the program: whoever has it has them.

use std::path::{Path, PathBuf};

use lamma_team::error::Failure;

/// The faults of suite 1, each for itself: every single death, one fault of each other kind drawn by the
/// seed, and bad links.
pub const FAULTS_1: [&str; 8] = [
    "kill each before every",
    "kill any before random back 500ms",
    "pause any before random for 1s",
    "fail any at random",
    "disturb any before random",
    "loss 10%",
    "loss 30%",
    "duplicate 50%",
];

/// Suite 1: the tasks, as they were when it was frozen.
const TASKS_1: &str = include_str!("suite-1.jsonl");

/// The tasks of a suite as a file, while this is kept.
pub struct Unpacked(PathBuf);

impl Unpacked {
    /// Of the suite that `tasks` names; None if it names a file.
    pub fn of(tasks: &str) -> Result<Option<Unpacked>, Failure> {
        if tasks != "suite-1" || Path::new(tasks).exists() {
            return Ok(None);
        }
        let file = std::env::temp_dir().join(format!("lamma-{tasks}-{}.jsonl", std::process::id()));
        std::fs::write(&file, TASKS_1).map_err(|e| Failure::io("write", &file, &e))?;
        Ok(Some(Unpacked(file)))
    }

    /// Where it is.
    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Unpacked {
    fn drop(&mut self) {
        // If it stays, it takes a few kilobytes until the host starts again.
        let _ = std::fs::remove_file(&self.0);
    }
}
