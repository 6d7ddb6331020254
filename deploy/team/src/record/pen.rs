//! The writer of a run's event log (the *record*). Each process of the run appends to the same file through a `Pen`.

use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use lamma_bus::driver::Sink;
use lamma_protocol::Node;
use lamma_protocol::record::{Begin, Clock, Entry, VERSION};
use serde::Serialize;

use super::clock;
use super::modules::folder::remove_calls;
use super::reader::{FILE, LogReader};
use crate::manifest::is_standing;
use crate::run::spec::RunSpec;
use crate::run::storage::note_failed_write;

/// A line with borrowed fields, for serialising.
#[derive(Serialize)]
struct Written<'e> {
    t: u64,
    by: &'e str,
    #[serde(flatten)]
    entry: &'e Entry,
}

/// Appends whole lines to the record, by one `write` to a file opened for appending: the lines of many processes do
/// not mix, and what a process has written stays when it is killed. Clones write to the same file.
#[derive(Clone, Debug)]
pub struct Pen {
    /// Opened for each write, so that the file can be rotated, and its loss is noticed.
    path: Arc<Path>,
    /// Where the file is never rotated: for the event loops, which write at each step.
    kept_open: Option<Arc<File>>,
    /// What this host's clock showed when the record began.
    origin_us: u64,
    failed: Arc<AtomicBool>,
}

impl RunSpec {
    /// What a process of the run in `folder` writes its record with, if it has one.
    pub fn pen(&self, folder: &Path) -> Option<Pen> {
        if self.unrecorded { None } else { Pen::open(folder, &self.id) }
    }
}

impl Pen {
    /// The pen of a process of the run in `folder`, if its launcher has begun a record.
    pub fn join(folder: &Path) -> Option<Pen> {
        folder.join(FILE).exists().then(|| Pen::open(folder, "")).flatten()
    }

    /// Opens the record of the run in `folder`; the first to come begins it. A run goes on without its record where
    /// that cannot be written.
    pub fn open(folder: &Path, run: &str) -> Option<Pen> {
        let pen = Pen::try_open(folder, run);
        if pen.is_err() {
            note_failed_write(folder);
        }
        pen.inspect_err(|e| tracing::warn!("this run has no event log: {}: {e}", folder.join(FILE).display()))
            .ok()
    }

    fn try_open(folder: &Path, run: &str) -> io::Result<Pen> {
        let (path, now) = (&folder.join(FILE), clock::now());
        let zero = match begin(path, run, &now) {
            Ok(()) => now.clone(),
            Err(e) if e.kind() == io::ErrorKind::AlreadyExists => beginning(folder)?.clock,
            Err(e) => return Err(e),
        };
        let file = OpenOptions::new().append(true).open(path)?;
        let is_rotated = is_standing(folder);
        let pen = Pen {
            kept_open: (!is_rotated).then(|| Arc::new(file)),
            path: std::path::absolute(path)?.into(),
            origin_us: clock::origin_us(&zero, &now),
            failed: Arc::default(),
        };
        Ok(pen)
    }

    /// The folder of the run.
    pub(super) fn folder(&self) -> &Path {
        self.path.parent().unwrap_or(&self.path)
    }

    /// Microseconds since the record began.
    pub fn now(&self) -> u64 {
        clock::monotonic_us().saturating_sub(self.origin_us)
    }

    /// Writes down what has happened now.
    pub fn write(&self, by: &str, entry: &Entry) {
        let mut text = Vec::new();
        self.line(&mut text, self.now(), by, entry);
        self.append(None, &text);
    }

    fn line(&self, text: &mut Vec<u8>, t: u64, by: &str, entry: &Entry) {
        let start = text.len();
        // Not as a `Line`: a large team writes tens of thousands a second, and each entry would be copied.
        if let Err(error) = serde_json::to_writer(&mut *text, &Written { t, by, entry }) {
            text.truncate(start);
            tracing::warn!("an event log line was lost: {error}");
            return;
        }
        tracing::info!("{}", String::from_utf8_lossy(&text[start..]));
        text.push(b'\n');
    }

    fn append(&self, open: Option<&File>, lines: &[u8]) {
        let append = |mut file: &File| {
            // The write that failed may have left half a line.
            if self.failed.load(Ordering::Relaxed) {
                file.write_all(b"\n")?;
            }
            file.write_all(lines)
        };
        let written = match open {
            Some(file) => append(file),
            None => OpenOptions::new().append(true).open(&self.path).and_then(|file| append(&file)),
        };
        // One warning is enough: a full disk must not end a run.
        if !self.failed.swap(written.is_err(), Ordering::Relaxed)
            && let Err(error) = written
        {
            note_failed_write(self.folder());
            tracing::warn!("event log lines were lost: {error}");
        }
    }

    /// The sink to which an event loop hands the log entries of its state machines. `start` is when the loop's tick 0
    /// was. The names are those of the robots from the index `first` in the team.
    pub fn sink(self, start: Instant, first: usize, names: Vec<String>) -> Sink<'static> {
        // A standing team's journals are older than its record, so tick 0 may lie before time 0.
        let (time, tick) = (self.now(), u64::try_from(start.elapsed().as_micros()).unwrap_or(u64::MAX));
        let mut text = Vec::new();
        Box::new(move |entries| {
            text.clear();
            for (at, node, entry) in entries {
                let by = match node {
                    Node::Supervisor => "launcher",
                    Node::Coordinator => "coordinator",
                    Node::Simulator => "simulator",
                    Node::Robot(agent) => {
                        let name = agent.index().checked_sub(first).and_then(|at| names.get(at));
                        name.map_or("robot", String::as_str)
                    }
                };
                self.line(&mut text, (time + at.0).saturating_sub(tick), by, entry);
            }
            self.append(self.kept_open.as_deref(), &text);
        })
    }
}

/// Puts the record of an earlier run in this folder aside, and removes that run's files from `modules/`.
pub fn put_aside(folder: &Path) {
    // As a rule there is no earlier record, and the rename fails.
    if std::fs::rename(folder.join(FILE), folder.join(FILE).with_extension("old.jsonl")).is_ok() {
        remove_calls(folder);
    }
}

/// Makes the file with its first line, at once and only if there is none.
fn begin(path: &Path, run: &str, now: &Clock) -> io::Result<()> {
    if path.exists() {
        return Err(io::ErrorKind::AlreadyExists.into());
    }
    let begin = Begin {
        record: VERSION,
        lamma: env!("CARGO_PKG_VERSION").into(),
        run: run.into(),
        clock: now.clone(),
    };
    let text = line_text(0, "launcher", &Entry::Begin(begin))?;
    // Processes that were started by hand may come at the same moment: none sees a file without its first line.
    let own = path.with_extension(format!("{}.new", std::process::id()));
    std::fs::write(&own, text)?;
    let made = std::fs::hard_link(&own, path);
    std::fs::remove_file(&own)?;
    made
}

/// The first line.
fn beginning(folder: &Path) -> io::Result<Begin> {
    match LogReader::open(folder)?.next_json()?.as_ref().and_then(Entry::from_json) {
        Some(Entry::Begin(begin)) => Ok(begin),
        _ => Err(io::Error::new(io::ErrorKind::InvalidData, "the first line is not a `begin` event")),
    }
}

/// An event as a line of the log, with its line break.
pub(crate) fn line_text(t: u64, by: &str, entry: &Entry) -> io::Result<String> {
    Ok(serde_json::to_string(&Written { t, by, entry })? + "\n")
}

#[test]
fn only_a_standing_teams_event_loops_follow_a_new_file() {
    for is_rotated in [false, true] {
        let folder = tempfile::tempdir().unwrap();
        let (record, earlier) = (folder.path().join(FILE), folder.path().join("earlier"));
        if is_rotated {
            File::create(folder.path().join(crate::manifest::STANDING)).unwrap();
        }
        let mut sink = Pen::open(folder.path(), "run").unwrap().sink(Instant::now(), 0, Vec::new());
        std::fs::rename(&record, &earlier).unwrap();
        File::create(&record).unwrap();
        sink(&[(
            lamma_protocol::Tick(0),
            Node::Simulator,
            Box::new(Entry::Note { text: "afterwards".into() }),
        )]);
        let text = std::fs::read_to_string(if is_rotated { record } else { earlier }).unwrap();
        assert!(text.contains("afterwards"), "{text}");
    }
}
