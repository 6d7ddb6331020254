//! The lines of a run's event log, from the oldest rotated file to the end of the one that grows.

use std::fs::File;
use std::io::{self, Read};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use lamma_team::record::FILE;
use serde::Deserialize;
use serde::de::DeserializeOwned;

/// A line of which only the time and the kind have been parsed.
#[derive(Deserialize)]
pub(super) struct RawLine {
    pub t: u64,
    pub kind: String,
    #[serde(skip)]
    text: Vec<u8>,
}

impl RawLine {
    pub fn new(text: &[u8]) -> Option<RawLine> {
        serde_json::from_slice(text).ok().map(|line| RawLine { text: text.to_vec(), ..line })
    }

    /// By time, except that what the run is about comes first: in logs up to 15a6256 other lines have the time 0.
    fn order(&self) -> (bool, u64) {
        (!["begin", "task", "room", "map"].contains(&self.kind.as_str()), self.t)
    }

    pub fn parse<T: DeserializeOwned>(&self) -> Option<T> {
        serde_json::from_slice(&self.text).ok()
    }
}

pub(super) struct Log {
    path: PathBuf,
    file: File,
    /// A last line that is not whole yet.
    part: Vec<u8>,
}

impl Log {
    /// The log, and all its lines so far.
    pub fn open(folder: &Path) -> io::Result<(Log, Vec<RawLine>)> {
        let path = folder.join(FILE);
        let mut log = Log { file: File::open(&path)?, path, part: Vec::new() };
        let rotated = (1..).map_while(|n| std::fs::read(log.path.with_extension(format!("{n}.jsonl"))).ok());
        let mut files: Vec<Vec<RawLine>> = rotated.map(|text| lines(&text)).collect();
        files.insert(0, log.read()?);
        let mut all = files.pop().unwrap_or_default();
        for file in files.into_iter().rev() {
            // A later file opens with a summary of the earlier ones, which ends with the world state.
            all.extend(file.into_iter().skip_while(|line| line.kind != "world").skip(1));
        }
        all.sort_by_key(RawLine::order);
        Ok((log, all))
    }

    /// The lines that have come since.
    pub fn more(&mut self) -> io::Result<Vec<RawLine>> {
        let mut lines = self.read()?;
        lines.sort_by_key(RawLine::order);
        Ok(lines)
    }

    /// Whether another file has taken the log's name.
    pub fn is_replaced(&self) -> bool {
        matches!((self.path.metadata(), self.file.metadata()), (Ok(named), Ok(open)) if named.ino() != open.ino())
    }

    fn read(&mut self) -> io::Result<Vec<RawLine>> {
        let mut text = std::mem::take(&mut self.part);
        self.file.read_to_end(&mut text)?;
        let last = text.iter().rposition(|byte| *byte == b'\n').map_or(0, |at| at + 1);
        if RawLine::new(&text[last..]).is_none() {
            self.part = text.split_off(last);
        }
        Ok(lines(&text))
    }
}

fn lines(text: &[u8]) -> Vec<RawLine> {
    text.split(|byte| *byte == b'\n').filter_map(RawLine::new).collect()
}
