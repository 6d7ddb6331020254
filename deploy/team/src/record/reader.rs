//! The one reader of a run's event log.

use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use lamma_protocol::record::RawLine;
use serde::de::IgnoredAny;
use serde_json::Value;

/// The record's name in the folder of a run.
pub const FILE: &str = "record.jsonl";

/// Gives the lines of an event log as they were written, one at a time, and skips those that are no events.
///
/// The log may still grow. A last line that is not whole yet is held back, and iterating again gives what has come since.
pub struct LogReader {
    path: PathBuf,
    file: BufReader<File>,
    /// The line that is being read.
    part: Vec<u8>,
}

impl LogReader {
    /// Opens the event log of the run in `folder`.
    pub fn open(folder: &Path) -> io::Result<LogReader> {
        LogReader::of_file(folder.join(FILE))
    }

    fn of_file(path: PathBuf) -> io::Result<LogReader> {
        Ok(LogReader { file: BufReader::new(File::open(&path)?), path, part: Vec::new() })
    }

    /// The lines so far, beginning with those of the oldest rotated file.
    pub fn read_with_rotated(&mut self) -> io::Result<Vec<RawLine>> {
        let rotated = (1..).map_while(|number| LogReader::of_file(rotated_file(&self.path, number)).ok());
        let mut rotated = Vec::from_iter(rotated);
        let mut lines = Vec::new();
        for (index, file) in rotated.iter_mut().rev().chain([self]).enumerate() {
            if index > 0 {
                file.skip_summary()?;
            }
            file.read_into(&mut lines)?;
        }
        Ok(lines)
    }

    /// Appends the lines that have come since. If the log was rotated meanwhile, this goes on in the new file.
    pub fn follow(&mut self, lines: &mut Vec<RawLine>) -> io::Result<()> {
        // Asked first, since the old file may get more lines until it is replaced.
        let is_replaced = self.is_replaced();
        self.read_into(lines)?;
        if is_replaced {
            *self = LogReader::of_file(self.path.clone())?;
            self.skip_summary()?;
            self.read_into(lines)?;
        }
        Ok(())
    }

    /// Whether another file has taken the log's name.
    pub fn is_replaced(&self) -> bool {
        match (self.path.metadata(), self.file.get_ref().metadata()) {
            (Ok(named), Ok(open)) => named.ino() != open.ino(),
            _ => false,
        }
    }

    /// The next line that is JSON of any form, such as the first line of a later version of the format.
    pub fn next_json(&mut self) -> io::Result<Option<Value>> {
        self.next_parsed(|text| serde_json::from_str(text).ok())
    }

    fn read_into(&mut self, lines: &mut Vec<RawLine>) -> io::Result<()> {
        for line in self {
            lines.push(line?);
        }
        Ok(())
    }

    /// After a rotation, a file opens with a summary of the earlier ones.
    fn skip_summary(&mut self) -> io::Result<()> {
        self.next_parsed(|text| RawLine::new(text).filter(RawLine::is_world)).map(drop)
    }

    fn next_parsed<T>(&mut self, parse: impl Fn(&str) -> Option<T>) -> io::Result<Option<T>> {
        while self.file.read_until(b'\n', &mut self.part)? > 0 {
            if !self.part.ends_with(b"\n") && serde_json::from_slice::<IgnoredAny>(&self.part).is_err() {
                break;
            }
            let parsed = str::from_utf8(self.part.trim_ascii_end()).ok().and_then(&parse);
            self.part.clear();
            if parsed.is_some() {
                return Ok(parsed);
            }
        }
        Ok(None)
    }
}

impl Iterator for LogReader {
    type Item = io::Result<RawLine>;

    fn next(&mut self) -> Option<Self::Item> {
        self.next_parsed(RawLine::new).transpose()
    }
}

/// The file that was the log so many rotations ago.
pub(crate) fn rotated_file(log: &Path, number: u32) -> PathBuf {
    log.with_extension(format!("{number}.jsonl"))
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use super::*;

    fn line(t: u64, kind: &str) -> String {
        format!("{{\"t\":{t},\"by\":\"é\",\"kind\":\"{kind}\"}}\n")
    }

    fn times(lines: Vec<RawLine>) -> Vec<u64> {
        lines.iter().map(|line| line.t).collect()
    }

    #[test]
    fn a_log_that_grows_byte_by_byte_gives_each_event_once() {
        let folder = tempfile::tempdir().unwrap();
        let mut file = File::create(folder.path().join(FILE)).unwrap();
        let (mut reader, mut lines) = (LogReader::open(folder.path()).unwrap(), Vec::new());
        let (first, last) = (line(1, "a").replace('\n', "\r\n"), line(2, "b"));
        for byte in [first.as_bytes(), b"\nnonsense\n\xff\n", last.trim_end().as_bytes()].concat() {
            file.write_all(&[byte]).unwrap();
            reader.follow(&mut lines).unwrap();
        }
        assert!(lines.iter().all(|line| line.entry().is_some()));
        assert_eq!(times(lines), [1, 2]);
    }

    #[test]
    fn rotated_files_come_first_and_their_summaries_are_skipped() {
        let folder = tempfile::tempdir().unwrap();
        let log = folder.path().join(FILE);
        for (t, file) in (1..).zip([rotated_file(&log, 2), rotated_file(&log, 1), log]) {
            std::fs::write(file, line(0, "world") + &line(t, "a")).unwrap();
        }
        let lines = LogReader::open(folder.path()).unwrap().read_with_rotated().unwrap();
        assert_eq!(times(lines), [0, 1, 2, 3]);
    }
}
