//! Completes the event log after the simulator was killed.
//!
//! A process journals a change, publishes it, and only then writes it to the event log. A restarted simulator therefore
//! derives the entries from its journal again, and appends those that the log lacks.

use std::path::Path;

use lamma_protocol::record::{Entry, RawLine};
use lamma_simulator::LogEntry;

use super::reader::LogReader;

/// Lines are parsed from the end, and only once so many have gathered, so that a long log does not delay the restart.
const BATCH: usize = 1_024;

/// The end of what the simulator has written.
pub(crate) struct LoggedTail {
    /// The last entry that [`is_landmark`].
    landmark: Option<Entry>,
    later: Vec<Entry>,
}

/// Whether an entry of this kind occurs only once with the same content.
fn is_landmark(entry: &Entry) -> bool {
    matches!(entry, Entry::Epoch { .. } | Entry::Begun { .. } | Entry::Applied(_) | Entry::Aborted { .. })
}

fn drop_before_last_landmark(lines: &mut Vec<RawLine>) {
    let last = lines.iter().rposition(|line| line.entry().is_some_and(|entry| is_landmark(&entry)));
    lines.drain(..last.unwrap_or(0));
}

/// `entry` is written and read back first, which may change the last bit of a number.
fn is_logged_as(entry: &Entry, logged: &Entry) -> bool {
    let json = serde_json::to_string(entry).and_then(|text| serde_json::from_str(&text));
    json.is_ok_and(|json| Entry::from_json(&json).as_ref() == Some(logged))
}

impl LoggedTail {
    /// Reads the event log in a run's folder.
    pub fn read(folder: &Path) -> std::io::Result<LoggedTail> {
        let (mut lines, mut limit) = (Vec::new(), BATCH);
        for line in LogReader::open(folder)? {
            let line = line?;
            if &*line.by == "simulator" {
                lines.push(line);
            }
            if lines.len() == limit {
                drop_before_last_landmark(&mut lines);
                limit = BATCH + 2 * lines.len();
            }
        }
        drop_before_last_landmark(&mut lines);
        let mut entries = lines.iter().filter_map(RawLine::entry).peekable();
        Ok(LoggedTail { landmark: entries.next_if(is_landmark), later: entries.collect() })
    }

    /// Whether the log ends somewhere among these entries.
    pub(crate) fn ends_among(&self, entries: &[LogEntry]) -> bool {
        self.after_landmark(entries).is_some()
    }

    fn after_landmark(&self, entries: &[LogEntry]) -> Option<usize> {
        let landmark = self.landmark.as_ref()?;
        Some(entries.iter().rposition(|(_, entry)| is_logged_as(entry, landmark))? + 1)
    }

    /// The entries that follow the last one in the log. `entries` must reach back to it.
    pub fn missing(&self, mut entries: Vec<LogEntry>) -> Vec<LogEntry> {
        let mut logged = match self.after_landmark(&entries) {
            Some(logged) => logged,
            None if self.landmark.is_none() => 0,
            None => return Vec::new(),
        };
        // The log also has refusals that pass by themselves, which are not journalled.
        for later in &self.later {
            logged += usize::from(entries.get(logged).is_some_and(|(_, entry)| is_logged_as(entry, later)));
        }
        entries.split_off(logged)
    }
}

#[cfg(test)]
mod tests {
    use lamma_protocol::Tick;

    use super::*;
    use crate::record::{FILE, line_text};

    #[test]
    fn only_what_follows_the_last_logged_entry_is_missing() {
        let note = |text: &str| Entry::Note { text: text.into() };
        let epoch = |epoch| Entry::Epoch { epoch, lost: Vec::new(), time: None };
        let all = [note("a"), epoch(1), note("a"), epoch(2), note("a"), note("b"), epoch(3)];
        let entries = Vec::from_iter(all.iter().map(|entry| (Tick(0), Box::new(entry.clone()))));
        let folder = tempfile::tempdir().unwrap();
        for logged in 0..=all.len() {
            let mut text = String::new();
            for entry in &all[..logged] {
                text += &line_text(1, "simulator", entry).unwrap();
                text += &line_text(1, "simulator", &note("not journalled")).unwrap().repeat(BATCH / 3);
                text += &line_text(1, "coordinator", &epoch(3)).unwrap();
            }
            std::fs::write(folder.path().join(FILE), text).unwrap();
            let tail = LoggedTail::read(folder.path()).unwrap();
            assert_eq!(tail.missing(entries.clone()), entries[logged..], "{logged}");
        }
    }
}
