//! Every finished mission, on disk: an id stays known after the coordinator has dropped it from memory.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use lamma_standing::{MissionStatus, State};

/// JSON lines in 251 files, chosen by a hash of the id, so that a look-up reads little and needs no index.
pub(super) struct Archive(PathBuf);

impl Archive {
    pub fn open(folder: &Path) -> io::Result<Archive> {
        let path = folder.join("missions");
        fs::create_dir_all(&path).map(|()| Archive(path))
    }

    fn file(&self, id: &str) -> PathBuf {
        let shard = id.bytes().fold(0, |hash, byte| (hash * 31 + u32::from(byte)) % 251);
        self.0.join(format!("{shard:03}.jsonl"))
    }

    fn read(&self, id: &str) -> io::Result<Vec<u8>> {
        match fs::read(self.file(id)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
            read => read,
        }
    }

    pub fn find(&self, id: &str) -> io::Result<Option<MissionStatus>> {
        Ok(find(&self.read(id)?, id))
    }

    /// Adds a mission unless it is there. One that has been answered, or whose job is repeated, ends again. Its last line counts.
    pub fn add(&self, mission: &MissionStatus) -> io::Result<()> {
        let id = &mission.submission.id;
        let known = self.read(id)?;
        let opened = |mission: &MissionStatus| mission.row.as_ref().map(|row| row.opened);
        let is_final =
            |last: &MissionStatus| last.state != State::NeedsClarification && opened(last) >= opened(mission);
        if find(&known, id).is_some_and(|last| is_final(&last) || last == *mission) {
            return Ok(());
        }
        // A full disk may have left half a line.
        let fresh = if known.last().is_some_and(|last| *last != b'\n') { "\n" } else { "" };
        let line = format!("{fresh}{}\n", serde_json::to_string(mission)?);
        OpenOptions::new().create(true).append(true).open(self.file(id))?.write_all(line.as_bytes())
    }
}

fn find(lines: &[u8], id: &str) -> Option<MissionStatus> {
    let head = format!("{{\"id\":{},", serde_json::Value::from(id));
    let lines = String::from_utf8_lossy(lines);
    lines
        .lines()
        .rev()
        .filter(|line| line.starts_with(&head))
        .find_map(|line| serde_json::from_str(line).ok())
}
