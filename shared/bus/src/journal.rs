//! A machine's journal as a file: see [`lamma_protocol::journal`] for its format.
//!
//! A record is kept once `write` has returned: it is the kernel's then, and outlives the process, however that ends. It
//! need not outlive the kernel: nothing is synchronised with the disk, which would hold up each action of a team by
//! milliseconds. A standing team pays that price: see [`Journal::open_durable`].

use std::fs::{File, OpenOptions, TryLockError};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use lamma_protocol::journal::{self, Damage, END, Head, JOURNAL_VERSION};
use thiserror::Error;

use crate::disk;

/// How a record begins that makes all records before it redundant.
const SNAPSHOT: &str = "{\"whole\":";

/// Disk space that a durable journal holds in advance, so that work in hand goes on when the disk fills up.
const RESERVED_BYTES: u64 = 8 << 20;

/// A journal that is being written.
#[derive(Debug)]
pub struct Journal {
    file: File,
    path: PathBuf,
    sum: u32,
    head: Head,
    durable: bool,
    /// A snapshot replaces everything before it.
    compacts: bool,
    /// How many records were ever written, those that snapshots have replaced included.
    written: u64,
    /// Where that number is noted after each append.
    count: Option<File>,
}

/// How many records snapshots have replaced, as the first line of a journal says.
pub fn replaced_records(journal: &[u8]) -> u64 {
    let first = journal.split(|byte| *byte == b'\n').next().unwrap_or_default();
    let head = first.splitn(2, |byte| *byte == b' ').nth(1).unwrap_or_default();
    let head: serde_json::Value = serde_json::from_slice(head).unwrap_or_default();
    head["replaced"].as_u64().unwrap_or(0)
}

/// Why a journal cannot be used.
#[derive(Debug, Error)]
pub enum JournalError {
    /// It is not as it was written.
    #[error("{path}: {damage}; the journal cannot be trusted: start a new run in another folder")]
    Damaged {
        /// The file.
        path: PathBuf,
        /// Where, and what.
        damage: Damage,
    },
    /// Another process writes it.
    #[error("{path} is being written by another process: a run can have only one {of}")]
    Taken {
        /// The file.
        path: PathBuf,
        /// Whose it is.
        of: String,
    },
    /// The system does not let us.
    #[error("cannot {verb} the journal {path} ({source}): is the disk full?")]
    Io {
        /// `read`, `write`.
        verb: &'static str,
        /// The file.
        path: PathBuf,
        /// What the system said.
        source: io::Error,
    },
}

impl Journal {
    /// Opens the journal of `of` and gives what is in it; a new one if there is none. What a killed writer has left half
    /// written is cut off. One of a run that is over, or that began longer ago than a run may last, is put aside.
    pub fn open(path: &Path, of: &str, longest: Duration) -> Result<(Journal, Vec<String>), JournalError> {
        let (journal, records) = Journal::read(path, of)?;
        if records.last().is_none_or(|last| last != END) && journal.start().elapsed() <= longest {
            return Ok((journal, records));
        }
        let fail = |source| JournalError::Io { verb: "put aside", path: path.into(), source };
        std::fs::rename(path, path.with_extension("old")).map_err(fail)?;
        Journal::read(path, of)
    }

    /// Opens a journal that neither ends nor expires. Each append is synchronised with the disk, and a snapshot (a
    /// record that begins with `{"whole":`) atomically replaces everything before it.
    pub fn open_durable(path: &Path, of: &str) -> Result<(Journal, Vec<String>), JournalError> {
        let (journal, records) = Journal::read(path, of)?;
        let synced = journal.file.sync_all().and_then(|()| disk::sync_parent(path));
        synced.map_err(|source| journal.unwritable(source))?;
        disk::reserve(&journal.file, RESERVED_BYTES);
        Ok((Journal { durable: true, compacts: true, ..journal }, records))
    }

    /// After each append, the journal notes in `count` how many records it has ever kept, as 20 digits and a line feed.
    /// The number never runs ahead of the disk, so a journal with fewer records has lost some.
    pub fn with_count(self, count: File) -> Journal {
        let journal = Journal { count: Some(count), ..self };
        journal.note_count();
        journal
    }

    /// Lets a snapshot replace everything before it, as in a durable journal.
    pub fn compacting(self) -> Journal {
        Journal { compacts: true, ..self }
    }

    fn read(path: &Path, of: &str) -> Result<(Journal, Vec<String>), JournalError> {
        let fail = |verb| move |source| JournalError::Io { verb, path: path.into(), source };
        let mut options = OpenOptions::new();
        let mut file =
            options.create(true).read(true).write(true).truncate(false).open(path).map_err(fail("open"))?;
        match file.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => {
                return Err(JournalError::Taken { path: path.into(), of: of.into() });
            }
            Err(TryLockError::Error(error)) => return Err(fail("lock")(error)),
        }
        // A writer that compacted since we opened the file holds the lock on its successor.
        if file.metadata().map_err(fail("read"))?.ino() != path.metadata().map_err(fail("read"))?.ino() {
            return Err(JournalError::Taken { path: path.into(), of: of.into() });
        }
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes).map_err(fail("read"))?;
        let contents = journal::read(&bytes, of)
            .map_err(|damage| JournalError::Damaged { path: path.into(), damage })?;
        let whole = contents.as_ref().map_or(0, |contents| contents.whole);
        if whole < bytes.len() {
            tracing::info!(
                "{}: discarded an incomplete line ({} bytes)",
                path.display(),
                bytes.len() - whole
            );
            file.set_len(whole as u64).map_err(fail("cut"))?;
        }
        file.seek(SeekFrom::Start(whole as u64)).map_err(fail("read"))?;
        let path = path.to_path_buf();
        if let Some(contents) = contents {
            let written = replaced_records(&bytes) + contents.records.len() as u64;
            let records = contents.records.into_iter().map(str::to_owned).collect();
            return Ok((
                Journal {
                    file,
                    path,
                    sum: contents.sum,
                    head: contents.head,
                    durable: false,
                    compacts: false,
                    written,
                    count: None,
                },
                records,
            ));
        }
        let head = Head { version: JOURNAL_VERSION, of: of.into(), began_us: now_us() };
        let mut journal =
            Journal { file, path, sum: 0, head, durable: false, compacts: false, written: 0, count: None };
        journal.write_records(&[journal.head_record(0)])?;
        Ok((journal, Vec::new()))
    }

    /// Keeps records: when this returns they outlive the process.
    pub fn append(&mut self, records: impl IntoIterator<Item = String>) -> Result<(), JournalError> {
        let records: Vec<String> = records.into_iter().collect();
        self.write_records(&records)?;
        self.written += records.len() as u64;
        self.note_count();
        Ok(())
    }

    /// Not synchronised: a count that lags behind raises no false alarm.
    fn note_count(&self) {
        let text = || format!("{:020}\n", self.written);
        if let Some(Err(error)) = self.count.as_ref().map(|file| file.write_all_at(text().as_bytes(), 0)) {
            tracing::warn!("the record count of {} could not be written: {error}", self.path.display());
        }
    }

    fn write_records(&mut self, records: &[String]) -> Result<(), JournalError> {
        if self.compacts
            && let Some(at) = records.iter().rposition(|record| record.starts_with(SNAPSHOT))
        {
            match self.replace(self.written + at as u64, &records[at..]) {
                Ok(()) if !self.durable => return Ok(()),
                Ok(()) => return disk::sync_parent(&self.path).map_err(|source| self.unwritable(source)),
                Err(error) => tracing::warn!("{} could not be compacted: {error}", self.path.display()),
            }
        }
        self.sum = write(&self.file, self.sum, records).map_err(|source| self.unwritable(source))?;
        if self.durable {
            self.file.sync_data().map_err(|source| self.unwritable(source))?;
        }
        Ok(())
    }

    /// Replaces the file by one with these records. After an error the old file is still the journal.
    fn replace(&mut self, replaced: u64, records: &[String]) -> io::Result<()> {
        let new = self.path.with_extension("new");
        let file = File::create(&new)?;
        file.try_lock()?;
        let sum = write(&file, write(&file, 0, &[self.head_record(replaced)])?, records)?;
        if self.durable {
            file.sync_all()?;
        }
        std::fs::rename(&new, &self.path)?;
        (self.file, self.sum) = (file, sum);
        if self.durable {
            disk::reserve(&self.file, RESERVED_BYTES);
        }
        Ok(())
    }

    fn head_record(&self, replaced: u64) -> String {
        // Three plain fields do encode.
        let head = serde_json::to_string(&self.head).unwrap_or_default();
        match head.strip_suffix('}').filter(|_| replaced > 0) {
            Some(fields) => format!("{fields},\"replaced\":{replaced}}}"),
            None => head,
        }
    }

    fn unwritable(&self, source: io::Error) -> JournalError {
        JournalError::Io { verb: "write", path: self.path.clone(), source }
    }

    /// The run is over: nobody shall go on from here, unless the journal is durable.
    pub(crate) fn end(&mut self) -> Result<(), JournalError> {
        if self.durable { Ok(()) } else { self.append([END.to_owned()]) }
    }

    /// When tick 0 of the run was. The clock must not be set while a process is away.
    pub fn start(&self) -> Instant {
        let age = Duration::from_micros(now_us().saturating_sub(self.head.began_us));
        Instant::now().checked_sub(age).unwrap_or_else(Instant::now)
    }
}

/// Writes records after one with the checksum `sum`, and returns the last checksum.
fn write(mut file: &File, sum: u32, records: &[String]) -> io::Result<u32> {
    let mut text = String::new();
    let sum = records.iter().fold(sum, |sum, record| journal::write(&mut text, sum, record));
    file.write_all(text.as_bytes()).map(|()| sum)
}

fn now_us() -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(now.as_micros()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

    use super::*;

    const LONG: Duration = Duration::from_secs(1_000);

    fn new_path(name: &str) -> PathBuf {
        let path = std::env::temp_dir().join(format!("lamma-journal-{name}-{}", std::process::id()));
        let _ = std::fs::remove_file(&path);
        path
    }

    #[test]
    fn records_outlive_their_writer_and_a_torn_tail_does_not() {
        let path = new_path("torn");
        let (mut journal, records) = Journal::open(&path, "simulator", LONG).unwrap();
        assert!(records.is_empty());
        journal.append(["1".to_owned(), "2".to_owned()]).unwrap();
        assert!(matches!(Journal::open(&path, "simulator", LONG), Err(JournalError::Taken { .. })));
        drop(journal);
        OpenOptions::new().append(true).open(&path).unwrap().write_all(b"0123").unwrap();
        let (mut journal, records) = Journal::open(&path, "simulator", LONG).unwrap();
        assert_eq!(records, ["1", "2"]);
        journal.append(["3".to_owned()]).unwrap();
        drop(journal);
        assert_eq!(Journal::open(&path, "simulator", LONG).unwrap().1, ["1", "2", "3"]);

        let mut bytes = std::fs::read(&path).unwrap();
        bytes[20] ^= 1;
        std::fs::write(&path, &bytes).unwrap();
        let error = Journal::open(&path, "simulator", LONG).unwrap_err().to_string();
        assert!(error.contains(&path.display().to_string()) && error.contains("line 1"), "{error}");
        assert_eq!(std::fs::read(&path).unwrap(), bytes, "a damaged journal is left as it is");
        std::fs::remove_file(&path).unwrap();
    }

    #[test]
    fn a_durable_journal_is_compacted_at_a_snapshot_and_keeps_its_lock() {
        let path = new_path("durable");
        let (mut journal, _) = Journal::open_durable(&path, "simulator").unwrap();
        journal.append(["1", "{\"whole\":1}", "2"].map(String::from)).unwrap();
        assert!(matches!(Journal::open_durable(&path, "simulator"), Err(JournalError::Taken { .. })));
        // Compaction fails from here on, and appending goes on.
        std::fs::create_dir(path.with_extension("new")).unwrap();
        journal.append(["{\"whole\":2}".to_owned()]).unwrap();
        journal.end().unwrap();
        drop(journal);
        let records = Journal::open_durable(&path, "simulator").unwrap().1;
        assert_eq!(records, ["{\"whole\":1}", "2", "{\"whole\":2}"]);
        std::fs::remove_dir(path.with_extension("new")).unwrap();
        std::fs::remove_file(&path).unwrap();
    }

    #[test]
    fn nobody_goes_on_from_a_run_that_is_over() {
        let path = new_path("over");
        for records in [0, 0] {
            let (mut journal, kept) = Journal::open(&path, "simulator", LONG).unwrap();
            assert_eq!(kept.len(), records);
            journal.append(["1".to_owned()]).unwrap();
            journal.end().unwrap();
        }
        Journal::open(&path, "simulator", LONG).unwrap().0.append(["1".to_owned()]).unwrap();
        assert_eq!(Journal::open(&path, "simulator", LONG).unwrap().1.len(), 1);
        assert_eq!(Journal::open(&path, "simulator", Duration::ZERO).unwrap().1.len(), 0);
        std::fs::remove_file(&path).unwrap();
        std::fs::remove_file(path.with_extension("old")).unwrap();
    }
}
