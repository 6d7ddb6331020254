//! The launcher's own lines: the task, who was started, who died, and the end.

use std::collections::VecDeque;
use std::fs::OpenOptions;
use std::io::Write;
use std::path::{Path, PathBuf};

use lamma_planning::mission::result::{Deviation, RunResult};
use lamma_protocol::record::{Entry, RawLine};
use serde::Serialize;

use super::pen::Pen;
use super::reader::LogReader;
use super::{map, opening};
use crate::run::folder::log_file;
use crate::run::spec::RunSpec;
use crate::run::world::World;

/// A process of the run, for the record.
#[derive(Clone, Debug, Serialize)]
pub struct ProcessRecord {
    /// `robot`, `coordinator` or `simulator`.
    pub role: &'static str,
    /// `robot1`, or the role.
    pub name: String,
    /// Its process id.
    pub pid: u32,
    /// How often it was started again.
    pub restarts: u32,
}

/// Lines that a killed process is remembered by in its log.
const LAST_WORDS: usize = 5;

/// Who writes them.
pub struct Chronicle {
    pen: Option<Pen>,
    folder: PathBuf,
}

impl Chronicle {
    /// Begins the record, unless the run has none, with what the run is about.
    pub fn begin(spec: &RunSpec, world: &World, bus: &str, folder: &Path) -> Chronicle {
        let chronicle = Chronicle::of(spec, folder);
        chronicle.write(&opening::task(spec, bus));
        if let Some(room) = opening::room(world) {
            chronicle.write(&room);
        }
        if let Some(map) = chronicle.pen.as_ref().and_then(|_| map::entry(&spec.source, world)) {
            chronicle.write(&map);
        }
        chronicle
    }

    /// More lines for a record that has begun.
    pub fn of(spec: &RunSpec, folder: &Path) -> Chronicle {
        Chronicle { pen: spec.pen(folder), folder: folder.into() }
    }

    pub(crate) fn folder(&self) -> &Path {
        &self.folder
    }

    /// A line, if there is a record.
    pub fn write(&self, entry: &Entry) {
        if let Some(pen) = &self.pen {
            pen.write("launcher", entry);
        }
    }

    /// Who takes part.
    pub fn started(&self, processes: &[ProcessRecord]) {
        for ProcessRecord { role, name, pid, restarts } in processes {
            let (role, name) = ((*role).to_string(), name.clone());
            self.write(&Entry::Started { role, name, pid: *pid, restarts: *restarts });
        }
    }

    /// A process has ended too early: its log gets the last that it wrote into the record.
    pub(crate) fn died(&self, name: &str, how: &str) {
        self.write(&Entry::Died { name: name.into(), how: how.into() });
        let last = last_lines(&self.folder, name);
        let log = OpenOptions::new().create(true).append(true).open(log_file(&self.folder, name));
        // A log that cannot be written is no reason to end the run.
        if let Ok(mut log) = log {
            let _ = writeln!(log, "{name} {how}; its last events:");
            last.iter().for_each(|line| drop(writeln!(log, "  {}", line.text())));
        }
    }

    /// A robot is no longer part of a standing team.
    pub(crate) fn removed(&self, name: &str) {
        self.write(&Entry::Removed { name: name.into() });
    }

    pub(crate) fn deviation(&self, Deviation { code, text, .. }: &Deviation) {
        self.write(&Entry::Deviation { code: code.to_string(), text: text.clone() });
    }

    /// The run is over.
    pub(crate) fn end(&self, result: &RunResult) {
        let outcome = result.outcome.name().to_string();
        self.write(&Entry::End { outcome, reason: result.reason.clone() });
    }
}

fn last_lines(folder: &Path, by: &str) -> VecDeque<RawLine> {
    let mut last = VecDeque::new();
    let lines = LogReader::open(folder).into_iter().flatten().map_while(Result::ok);
    for line in lines.filter(|line| *line.by == *by) {
        if last.len() == LAST_WORDS {
            last.pop_front();
        }
        last.push_back(line);
    }
    last
}
