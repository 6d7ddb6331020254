//! Whether a standing team's journal still holds all that the team has acknowledged.

use std::fs::{self, File, OpenOptions};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use lamma_bus::journal::replaced_records;
use lamma_protocol::journal::{self, Damage};
use lamma_protocol::shell_word;

use crate::error::Failure;

/// One of the two journals of a team.
pub(crate) struct JournalFile<'a> {
    pub folder: &'a Path,
    /// `simulator` or `coordinator`.
    pub of: &'a str,
}

#[derive(Debug)]
pub(crate) enum Integrity {
    Whole,
    /// All that was acknowledged is there, and a damaged append follows it from this byte on.
    TornAt(usize),
    /// Acknowledged records are missing or damaged. So many bytes can be used.
    Lost {
        usable: usize,
        what: String,
    },
}

fn read_or_nothing(path: &Path) -> Result<Vec<u8>, Failure> {
    match fs::read(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
        read => read.map_err(|error| Failure::io("read", path, &error)),
    }
}

impl JournalFile<'_> {
    pub fn path(&self) -> PathBuf {
        self.folder.join("journal").join(format!("{}.jsonl", self.of))
    }

    /// Outside the journals' folder, so that it outlasts what happens to that.
    fn count_path(&self) -> PathBuf {
        self.folder.join(format!("{}.count", self.of))
    }

    pub(crate) fn open_count(&self) -> Result<File, Failure> {
        let path = self.count_path();
        let opened = OpenOptions::new().create(true).write(true).truncate(false).open(&path);
        opened.map_err(|error| Failure::io("write", &path, &error))
    }

    /// The records that can be read, without opening the journal for writing.
    pub fn records(&self) -> Vec<String> {
        let bytes = read_or_nothing(&self.path()).unwrap_or_default();
        let contents = journal::read(&bytes, self.of).ok().flatten();
        contents.iter().flat_map(|contents| &contents.records).map(|record| (*record).to_owned()).collect()
    }

    pub fn examine(&self) -> Result<Integrity, Failure> {
        // The count is read first: a writer may be at work, and its count lags.
        let count = read_or_nothing(&self.count_path())?;
        let acknowledged: Option<u64> = String::from_utf8_lossy(&count).trim().parse().ok();
        let bytes = read_or_nothing(&self.path())?;
        let (contents, damage) = match journal::read(&bytes, self.of) {
            Ok(contents) => (contents, None),
            Err(damage @ Damage::Line { offset, .. }) => {
                (journal::read(&bytes[..offset], self.of).ok().flatten(), Some(damage))
            }
            Err(foreign) => return Err(Failure::bad_input(format!("{}: {foreign}", self.path().display()))),
        };
        let usable = contents.as_ref().map_or(0, |contents| contents.whole);
        let kept =
            contents.as_ref().map_or(0, |contents| replaced_records(&bytes) + contents.records.len() as u64);
        let lost = |what: String| Ok(Integrity::Lost { usable, what });
        // Without a count, only the archive shows that it has worked.
        let archive = fs::read_dir(self.folder.join("missions"));
        let has_worked = archive.is_ok_and(|mut files| contents.is_none() || files.next().is_some());
        // After a power failure the count may lag far, so it does not justify cutting more than one line.
        let lines_after = bytes[usable..].iter().filter(|byte| **byte == b'\n').count();
        match (damage, acknowledged) {
            (Some(_), Some(count)) if kept >= count && kept > 0 && lines_after <= 1 => {
                Ok(Integrity::TornAt(usable))
            }
            (Some(damage), _) => lost(damage.to_string()),
            (None, Some(count)) if kept >= count => Ok(Integrity::Whole),
            (None, None) if kept > 0 || !has_worked => Ok(Integrity::Whole),
            (None, Some(count)) if kept > 0 => {
                lost(format!("it contains only {kept} of the {count} records that were written"))
            }
            (None, _) => lost("it is missing or empty, even though the team has run before".into()),
        }
    }

    /// Why the team is not resumed, and how to go on.
    pub fn refusal(&self, what: &str) -> Failure {
        let (path, folder) = (self.path(), shell_word(self.folder.display()));
        let lacking = if self.of == "simulator" {
            "the world state would be out of date"
        } else {
            "missions would be lost"
        };
        Failure::bad_input(format!(
            "{}: {what}. The team was not resumed, because {lacking}. Restore the whole folder from a backup, \
             or continue from the remaining records with `lamma up --run-dir {folder} --repair`",
            path.display()
        ))
    }

    /// Cuts the journal to its first bytes, and keeps the whole of it beside. It is then taken to be complete.
    pub fn cut(&self, usable: usize) -> Result<(), Failure> {
        let path = self.path();
        let cut = || -> io::Result<()> {
            if path.exists() {
                fs::copy(&path, path.with_extension("damaged"))?;
                let file = OpenOptions::new().write(true).open(&path)?;
                file.set_len(usable as u64)?;
                file.sync_all()?;
            }
            Ok(())
        };
        cut().map_err(|error| Failure::io("cut", &path, &error))?;
        self.reset_count()
    }

    pub(crate) fn reset_count(&self) -> Result<(), Failure> {
        let path = self.count_path();
        fs::write(&path, "0\n").map_err(|error| Failure::io("write", &path, &error))
    }
}
