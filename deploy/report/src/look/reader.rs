//! Reading a record, also while it grows.

use std::fs::File;
use std::io::{Read, Seek};
use std::path::Path;

use lamma_protocol::record::{Begin, Entry, RawLine, VERSION};
use lamma_team::error::Failure;
use lamma_team::record::{FILE, LogReader};

/// A record from its first line to the last that is there.
pub struct Reader {
    log: LogReader,
    /// What the record says of itself.
    pub begin: Begin,
}

impl Reader {
    /// Opens the record of the run in `folder`.
    pub fn open(folder: &Path) -> Result<Reader, Failure> {
        let path = folder.join(FILE);
        let mut log = LogReader::open(folder).map_err(|e| {
            let at = folder.display();
            Failure::bad_input(format!(
                "{at} does not contain a recorded run ({FILE}: {e}); use `lamma list runs` to list \
                 the recorded runs"
            ))
        })?;
        // All that is sure of a later version's first line is what it says of its version.
        let first = log.next_json().ok().flatten().unwrap_or_default();
        let theirs = first["record"].as_u64().filter(|_| first["kind"] == "begin").unwrap_or(0);
        if theirs > u64::from(VERSION) {
            let (path, program) = (path.display(), first["lamma"].as_str().unwrap_or("of that version"));
            return Err(Failure::bad_input(format!(
                "{path} uses format version {theirs}, but this program only supports versions up to \
                 {VERSION}: use lamma {program} or later"
            )));
        }
        let Some(Entry::Begin(begin)) = Entry::from_json(&first) else {
            let path = path.display();
            return Err(Failure::bad_input(format!(
                "{path} is not an event log: its first line is not a `begin` event"
            )));
        };
        Ok(Reader { log, begin })
    }

    /// The lines that have come since, in the order of time and across the rotations of a standing team's record.
    pub(crate) fn raw_lines(&mut self) -> Vec<RawLine> {
        let mut lines = Vec::new();
        // What cannot be read now may be later.
        let _ = self.log.follow(&mut lines);
        lines.sort_by_key(|line| line.t);
        lines
    }
}

/// Whether the text after `from` could be read, and how it goes on.
pub(crate) fn grown(path: &Path, from: &mut u64) -> String {
    use std::io::SeekFrom;
    let mut text = Vec::new();
    let read = File::open(path).and_then(|mut file| {
        file.seek(SeekFrom::Start(*from))?;
        file.read_to_end(&mut text)
    });
    if read.is_err() {
        return String::new();
    }
    // Half a line is left for the next time.
    text.truncate(text.iter().rposition(|byte| *byte == b'\n').map_or(0, |at| at + 1));
    *from += text.len() as u64;
    String::from_utf8_lossy(&text).into_owned()
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use super::*;

    const BEGIN: &str = r#"{"t":0,"by":"launcher","kind":"begin","record":1,"lamma":"0.1.0","run":"x","clock":{"unix_us":1,"monotonic_us":1,"boot":"b"}}"#;

    fn folder(name: &str, text: &str) -> std::path::PathBuf {
        let folder = std::env::temp_dir().join(format!("lamma-reader-{name}-{}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        std::fs::write(folder.join(FILE), text).unwrap();
        folder
    }

    #[test]
    fn a_record_is_read_while_it_grows() {
        let folder = folder("grows", &format!("{BEGIN}\n{{\"t\":9,\"by\":\"a\",\"kind\":\"note\",\"te"));
        let mut reader = Reader::open(&folder).unwrap();
        assert_eq!(reader.raw_lines().len(), 0, "half a line is none");
        let mut file = std::fs::OpenOptions::new().append(true).open(folder.join(FILE)).unwrap();
        writeln!(file, "xt\":\"b\"}}\nnonsense\n{{\"t\":4,\"by\":\"a\",\"kind\":\"sang\"}}").unwrap();
        let times: Vec<u64> = reader.raw_lines().iter().map(|line| line.t).collect();
        assert_eq!(times, [4, 9], "in the order of time");
        std::fs::remove_dir_all(folder).unwrap();
    }

    #[test]
    fn a_rotated_record_is_followed_without_repeats() {
        let note = |t| format!(r#"{{"t":{t},"by":"a","kind":"note","text":""}}"#);
        let folder = folder("rotated", &format!("{BEGIN}\n{}\n", note(1)));
        let mut reader = Reader::open(&folder).unwrap();
        let world = r#"{"t":1,"by":"simulator","kind":"world","facts":[]}"#;
        std::fs::write(folder.join("new"), format!("{BEGIN}\n{}\n{world}\n{}\n", note(1), note(2))).unwrap();
        std::fs::rename(folder.join("new"), folder.join(FILE)).unwrap();
        assert_eq!(reader.raw_lines().iter().map(|event| event.t).collect::<Vec<_>>(), [1, 2]);
        std::fs::remove_dir_all(folder).unwrap();
    }

    #[test]
    fn what_is_no_record_is_refused_by_name() {
        for (name, text, says) in [
            ("empty", String::new(), "is not an event log"),
            ("other", "{\"t\":1}\n".into(), "is not an event log"),
            ("newer", BEGIN.replace("\"record\":1", "\"record\":99") + "\n", "version 99"),
        ] {
            let folder = folder(name, &text);
            let error = Reader::open(&folder).err().unwrap().text;
            assert!(error.contains(says), "{name}: {error}");
            std::fs::remove_dir_all(folder).unwrap();
        }
        assert!(
            Reader::open(Path::new("nowhere"))
                .err()
                .unwrap()
                .text
                .contains("does not contain a recorded run")
        );
    }
}
