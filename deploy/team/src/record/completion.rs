//! Completes the event log after the simulator was killed.
//!
//! A process journals a change, publishes it, and only then writes it to the event log. A restarted simulator therefore
//! derives the entries from its journal again, and appends those that the log lacks.

use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::Path;

use lamma_protocol::record::Entry;
use lamma_simulator::internal::LogEntry;

use super::pen::FILE;

/// What precedes the entry's own fields in a line of the simulator.
const AUTHOR: &str = ",\"by\":\"simulator\",";
/// The kinds of entry that occur only once with the same content.
const LANDMARKS: [&str; 4] = ["epoch", "begun", "applied", "aborted"];

/// The end of what the simulator has written, each entry as the text of its fields.
#[derive(Default)]
pub(crate) struct LoggedTail {
    /// The last entry of one of the [`LANDMARKS`].
    landmark: Option<String>,
    later: Vec<String>,
}

fn is_landmark(fields: &str) -> bool {
    let kind = fields.strip_prefix("\"kind\":\"").and_then(|rest| rest.split('"').next());
    kind.is_some_and(|kind| LANDMARKS.contains(&kind))
}

/// Texts are compared, since a number that is read back may differ in its last bit.
fn fields(entry: &Entry) -> String {
    serde_json::to_string(entry).map(|json| json[1..].to_owned()).unwrap_or_default()
}

impl LoggedTail {
    /// Reads the event log in a run's folder.
    pub fn read(folder: &Path) -> std::io::Result<LoggedTail> {
        let mut tail = LoggedTail::default();
        for line in BufReader::new(File::open(folder.join(FILE))?).split(b'\n') {
            tail.add(&String::from_utf8_lossy(&line?));
        }
        Ok(tail)
    }

    fn add(&mut self, line: &str) {
        let Some(fields) = line.find(',').and_then(|at| line[at..].strip_prefix(AUTHOR)) else { return };
        if is_landmark(fields) {
            *self = LoggedTail { landmark: Some(fields.to_owned()), later: Vec::new() };
        } else {
            self.later.push(fields.to_owned());
        }
    }

    /// Whether the log ends somewhere among these entries.
    pub fn ends_among(&self, entries: &[LogEntry]) -> bool {
        self.after_landmark(entries).is_some()
    }

    fn after_landmark(&self, entries: &[LogEntry]) -> Option<usize> {
        let landmark = self.landmark.as_ref()?;
        Some(entries.iter().rposition(|(_, entry)| fields(entry) == *landmark)? + 1)
    }

    /// The entries that follow the last one in the log. `entries` must reach back to it.
    pub fn missing(&self, mut entries: Vec<LogEntry>) -> Vec<LogEntry> {
        let mut logged = match self.after_landmark(&entries) {
            Some(logged) => logged,
            None if self.landmark.is_none() => 0,
            None => return Vec::new(),
        };
        // The log also has refusals that pass by themselves, which are not journalled.
        for line in &self.later {
            logged += usize::from(entries.get(logged).is_some_and(|(_, entry)| fields(entry) == *line));
        }
        entries.split_off(logged)
    }
}

#[cfg(test)]
mod tests {
    use lamma_protocol::Tick;

    use super::*;

    #[test]
    fn only_what_follows_the_last_logged_entry_is_missing() {
        let note = |text: &str| Entry::Note { text: text.into() };
        let epoch = |epoch| Entry::Epoch { epoch, lost: Vec::new() };
        let all = [note("a"), epoch(1), note("a"), epoch(2), note("a"), note("b"), epoch(3)];
        let entries = Vec::from_iter(all.iter().map(|entry| (Tick(0), Box::new(entry.clone()))));
        for logged in 0..=all.len() {
            let mut tail = LoggedTail::default();
            for entry in &all[..logged] {
                tail.add(&format!("{{\"t\":1{AUTHOR}{}", fields(entry)));
                tail.add(&format!("{{\"t\":1{AUTHOR}{}", fields(&note("not journalled"))));
                tail.add(&format!("{{\"t\":1,\"by\":\"coordinator\",{}", fields(&epoch(3))));
            }
            assert_eq!(tail.missing(entries.clone()), entries[logged..], "{logged}");
        }
    }
}
