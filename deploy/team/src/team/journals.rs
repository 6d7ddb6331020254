//! The journals of a run: what its simulator and its coordinator go on from when they are started again.

use std::path::Path;
use std::time::Duration;

use lamma_bus::journal::Journal;
use lamma_protocol::Tick;

use crate::error::Failure;
pub(crate) use crate::manifest::{STANDING, is_standing};
use crate::run::spec::RunSpec;
use crate::team::integrity::{Integrity, JournalFile};

/// How long a run may last beyond its time limit.
const OVERTIME: Duration = Duration::from_secs(60);

/// A process's journal, and what it has kept before this start of it.
pub struct Kept {
    /// Where more goes.
    pub journal: Journal,
    /// What is in it.
    pub records: Vec<String>,
}

impl Kept {
    /// Of the process in this run. A run that is over has nothing to go on from: its folder may serve for another.
    pub fn open(spec: &RunSpec, folder: &Path, of: &str) -> Result<Kept, Failure> {
        let journals = folder.join("journal");
        std::fs::create_dir_all(&journals).map_err(|e| Failure::io("create", &journals, &e))?;
        let longest = Duration::from_millis(spec.time_limit_ms) + OVERTIME;
        let file = JournalFile { folder, of };
        if !is_standing(folder) {
            let (journal, records) = Journal::open(&file.path(), of, longest).map_err(Failure::fault)?;
            // The simulator's journal is kept in full, since the event log is completed from it.
            let journal = if of == "coordinator" { journal.compacting() } else { journal };
            return Ok(Kept { journal, records });
        }
        if let Integrity::Lost { what, .. } = file.examine()? {
            return Err(file.refusal(&what));
        }
        let (journal, records) = Journal::open_durable(&file.path(), of).map_err(Failure::fault)?;
        Ok(Kept { journal: journal.with_count(file.open_count()?), records })
    }

    /// The records as they were written.
    pub(crate) fn lines(&self) -> impl Iterator<Item = &str> {
        self.records.iter().map(String::as_str)
    }

    /// What time it is in the run.
    pub fn now(&self) -> Tick {
        Tick(u64::try_from(self.journal.start().elapsed().as_micros()).unwrap_or(u64::MAX))
    }
}
