//! The record and the processes' own logs as one text, in the order of time.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use lamma_protocol::is_channel;
use lamma_protocol::record::Entry;
use lamma_team::error::Failure;
use lamma_team::text::plain;
use serde_json::{Value, json};

use super::lifecycle::Lifecycle;
use super::reader::{Reader, grown};
use super::wording::{Level, about, sentence};

/// Who writes the record, as logs name it.
const PEN: &str = "::record::pen: {";

/// Something that was said.
#[derive(Clone, Debug)]
pub struct Said {
    /// Microseconds since the run began.
    pub t: u64,
    /// Who.
    pub by: String,
    /// How much it matters.
    pub level: Level,
    /// What, on one line.
    pub text: String,
    /// The line of the record, or what would be one.
    pub json: Value,
    /// Robots that it is about.
    pub about: Vec<String>,
}

/// All that is said in a run.
pub struct Journal {
    folder: PathBuf,
    reader: Reader,
    logs: BTreeMap<String, Log>,
    /// Who may speak.
    pub names: Vec<String>,
    lifecycle: Lifecycle,
}

/// How far a process's log is read.
#[derive(Default)]
struct Log {
    read: u64,
    /// Of the last line that had them.
    last: Option<(u64, Level)>,
}

impl Journal {
    /// Opens the journal of the run in `folder`.
    pub fn open(folder: &Path) -> Result<Journal, Failure> {
        let reader = Reader::open(folder)?;
        let names = ["launcher", "coordinator", "simulator"].map(String::from).to_vec();
        Ok(Journal {
            folder: folder.into(),
            reader,
            logs: BTreeMap::new(),
            names,
            lifecycle: Lifecycle::default(),
        })
    }

    /// Whether somebody of the run is alive.
    pub fn goes_on(&self) -> bool {
        self.lifecycle.goes_on(&self.reader.begin)
    }

    /// What was said since the last time, in the order of time.
    pub fn more(&mut self) -> Vec<Said> {
        let mut said = Vec::new();
        for line in self.reader.raw_lines() {
            let Some(entry) = line.entry() else { continue };
            let by = line.by.to_string();
            self.lifecycle.learn(&entry);
            if let Entry::Task(task) = &entry {
                self.names.extend(task.team.iter().map(|robot| robot.name.clone()));
            }
            if is_channel(&by) && !self.names.contains(&by) {
                self.names.push(by.clone());
            }
            if let Some((level, text)) = sentence(&entry) {
                let json = line.json().unwrap_or_default();
                said.push(Said { t: line.t, by, level, text, json, about: about(&entry) });
            }
        }
        let files = std::fs::read_dir(self.folder.join("logs")).into_iter().flatten().flatten();
        for path in files.map(|file| file.path()) {
            said.extend(self.log(&path));
        }
        said.sort_by_key(|said| said.t);
        said
    }

    /// What a process has written into its own log.
    fn log(&mut self, path: &Path) -> Vec<Said> {
        let by = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        let log = self.logs.entry(by.clone()).or_default();
        let text = grown(path, &mut log.read);
        if text.is_empty() {
            return Vec::new();
        }
        let zero = self.reader.begin.clock.unix_us;
        // A line without a time belongs to the one before; without one, to when the file was written.
        let written = std::fs::metadata(path).and_then(|data| data.modified()).ok();
        let written = written.and_then(|time| time.duration_since(UNIX_EPOCH).ok());
        let written = written.map_or(zero, |time| u64::try_from(time.as_micros()).unwrap_or(zero));
        let text = anstream::adapter::strip_str(&text).to_string();
        // With -v a process repeats there what it writes into the record.
        let own = |line: &&str| !line.trim().is_empty() && !line.contains(PEN);
        let lines = text.lines().filter(own).map(|line| {
            let (time, level, text) = parts(line);
            let time = time.map(|time| time.saturating_sub(zero));
            if let Some(time) = time {
                log.last = Some((time, level.unwrap_or(Level::Info)));
            }
            let (t, known) = log.last.unwrap_or((written.saturating_sub(zero), Level::Warn));
            let (level, text) = (level.unwrap_or(known), plain(text));
            let json = json!({"t": t, "by": by, "kind": "log", "text": text});
            Said { t, by: by.clone(), level, text, json, about: Vec::new() }
        });
        lines.collect()
    }
}

/// Time in microseconds since 1970, level and text of a line as `tracing` writes it.
fn parts(line: &str) -> (Option<u64>, Option<Level>, &str) {
    let Some((time, rest)) =
        line.split_once(' ').and_then(|(first, rest)| Some((moment(first)?, rest.trim_start())))
    else {
        return (None, None, line);
    };
    let (word, text) = rest.split_once(' ').unwrap_or((rest, ""));
    match word {
        "ERROR" | "WARN" => (Some(time), Some(Level::Warn), text),
        "INFO" => (Some(time), Some(Level::Info), text),
        "DEBUG" | "TRACE" => (Some(time), Some(Level::Debug), text),
        _ => (Some(time), None, rest),
    }
}

/// `2026-12-24T13:50:03.123456Z` in microseconds since 1970.
fn moment(text: &str) -> Option<u64> {
    humantime::parse_rfc3339(text).ok()?.duration_since(UNIX_EPOCH).ok()?.as_micros().try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_of_logs_have_time_level_and_text() {
        let day = 1_709_251_199_000_000;
        for (line, time, level, text) in [
            ("2024-02-29T23:59:59.5Z  INFO lamma: up", Some(day + 500_000), Some(Level::Info), "lamma: up"),
            ("2024-02-29T23:59:59Z TRACE x", Some(day), Some(Level::Debug), "x"),
            ("1970-01-01T00:00:00.000001Z WARN", Some(1), Some(Level::Warn), ""),
            ("thread 'main' panicked at", None, None, "thread 'main' panicked at"),
            ("2024-02-29 Z", None, None, "2024-02-29 Z"),
            ("2024-13-T1:2Z x", None, None, "2024-13-T1:2Z x"),
        ] {
            assert_eq!(parts(line), (time, level, text), "{line}");
        }
    }
}
