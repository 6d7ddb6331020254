//! Reading a record, also while it grows.

use std::fs::File;
use std::io::{BufRead, BufReader, Read, Seek};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use lamma_protocol::record::{Begin, Entry, Line, VERSION};
use lamma_team::error::Failure;
use lamma_team::record::FILE;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::event::Event;

/// A record from its first line to the last that is there.
pub struct Reader {
    path: PathBuf,
    file: BufReader<File>,
    /// What the record says of itself.
    pub begin: Begin,
    /// A line that is not whole yet.
    part: Vec<u8>,
}

impl Reader {
    /// Opens the record of the run in `folder`.
    pub fn open(folder: &Path) -> Result<Reader, Failure> {
        let path = folder.join(FILE);
        let file = File::open(&path).map_err(|e| {
            let at = folder.display();
            Failure::bad_input(format!(
                "{at} does not contain a recorded run ({FILE}: {e}); use `lamma list runs` to list \
                 the recorded runs"
            ))
        })?;
        let mut reader = Reader {
            path: path.clone(),
            file: BufReader::new(file),
            begin: Begin::default(),
            part: Vec::new(),
        };
        // All that is sure of a later version's first line is what it says of its version.
        let first: Value = reader.next().unwrap_or_default();
        let theirs = first["record"].as_u64().filter(|_| first["kind"] == "begin").unwrap_or(0);
        if theirs > u64::from(VERSION) {
            let (path, program) = (path.display(), first["lamma"].as_str().unwrap_or("of that version"));
            return Err(Failure::bad_input(format!(
                "{path} uses format version {theirs}, but this program only supports versions up to \
                 {VERSION}: use lamma {program} or later"
            )));
        }
        match serde_json::from_value(first) {
            Ok(Line { entry: Entry::Begin(begin), .. }) => reader.begin = begin,
            _ => {
                let path = path.display();
                return Err(Failure::bad_input(format!(
                    "{path} is not an event log: its first line is not a `begin` event"
                )));
            }
        }
        Ok(reader)
    }

    /// Lines that have come since, in the order of time. What is no line of a record is passed over.
    pub fn more(&mut self) -> Vec<Line> {
        let mut lines: Vec<Line> = std::iter::from_fn(|| self.next()).collect();
        lines.sort_by_key(|line| line.t);
        lines
    }

    /// Like [`Reader::more`], with every kind of line, and across the rotations of a standing team's record.
    pub fn events(&mut self) -> Vec<Event> {
        let inode = |file: &File| file.metadata().map(|data| data.ino()).ok();
        let rotated = File::open(&self.path).ok().filter(|file| inode(file) != inode(self.file.get_ref()));
        let mut events: Vec<Event> = std::iter::from_fn(|| self.next()).collect();
        if let Some(file) = rotated {
            (self.file, self.part) = (BufReader::new(file), Vec::new());
            // The new file opens with a summary of the old one, which ends with the world state.
            let is_summary = |event: &Event| event.json["kind"] != "world";
            events.extend(std::iter::from_fn(|| self.next()).skip_while(is_summary).skip(1));
        }
        events.sort_by_key(|event| event.line.t);
        events
    }

    fn next<L: DeserializeOwned>(&mut self) -> Option<L> {
        loop {
            // What cannot be read now may be later.
            self.file.read_until(b'\n', &mut self.part).ok().filter(|read| *read > 0)?;
            if self.part.last() != Some(&b'\n') {
                return None;
            }
            let line = serde_json::from_slice(&self.part);
            self.part.clear();
            if let Ok(line) = line {
                return Some(line);
            }
        }
    }

    /// All that is left of a record that grows no more: its last line may have no end.
    fn rest<L: DeserializeOwned>(&mut self) -> Vec<L> {
        let mut lines: Vec<L> = std::iter::from_fn(|| self.next()).collect();
        lines.extend(serde_json::from_slice(&self.part));
        lines
    }
}

/// A whole record: what it says of itself, and its lines in the order of time.
pub fn read(folder: &Path) -> Result<(Begin, Vec<Line>), Failure> {
    let mut reader = Reader::open(folder)?;
    let mut lines: Vec<Line> = reader.rest();
    lines.sort_by_key(|line| line.t);
    Ok((reader.begin, lines))
}

/// The same as it was written, from the first line on, with what this version does not know.
pub fn read_raw(folder: &Path) -> Result<Vec<Value>, Failure> {
    let mut reader = Reader::open(folder)?;
    reader.file.rewind().map_err(|e| Failure::unreadable(&folder.join(FILE), &e))?;
    let mut lines: Vec<Value> = reader.rest();
    lines.sort_by_key(|line| line["t"].as_u64().unwrap_or(0));
    Ok(lines)
}

/// Whether the text after `from` could be read, and how it goes on.
pub fn grown(path: &Path, from: &mut u64) -> String {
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
        assert_eq!(reader.more().len(), 0, "half a line is none");
        let mut file = std::fs::OpenOptions::new().append(true).open(folder.join(FILE)).unwrap();
        writeln!(file, "xt\":\"b\"}}\nnonsense\n{{\"t\":4,\"by\":\"a\",\"kind\":\"sang\"}}").unwrap();
        let times: Vec<u64> = reader.more().iter().map(|line| line.t).collect();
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
        assert_eq!(reader.events().iter().map(|event| event.line.t).collect::<Vec<_>>(), [1, 2]);
        std::fs::remove_dir_all(folder).unwrap();
    }

    #[test]
    fn a_whole_record_needs_no_last_line_break() {
        let folder =
            folder("whole", &format!("{BEGIN}\n{{\"t\":4,\"by\":\"a\",\"kind\":\"sang\",\"song\":1}}"));
        assert_eq!(read(&folder).unwrap().1.len(), 1);
        let raw = read_raw(&folder).unwrap();
        assert_eq!((raw.len(), &raw[1]["song"]), (2, &Value::from(1)), "with what is not known");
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
