//! A run, replayed from its event log: where everything was at each logical time, and what took the time.

pub(crate) mod analysis;
pub(crate) mod beliefs;
pub(crate) mod deliveries;
pub(crate) mod facts;
mod household;
pub(crate) mod jobs;
pub(crate) mod layout;
pub(crate) mod missions;
pub(crate) mod motion;
mod notes;
pub(crate) mod progress;
mod resources;
mod restrictions;
pub(crate) mod run;
pub(crate) mod site;
pub(crate) mod subjects;
pub(crate) mod ways;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use lamma_protocol::record::{Begin, RawLine};
use lamma_team::account::RunAccount;
use lamma_team::error::Failure;
use lamma_team::record::LogReader;
use lamma_team::run::labels::WrittenNames;

use self::analysis::{Analysis, Bottleneck};
use self::missions::Missions;
use self::run::Run;
use crate::look::reader::Reader;

/// A run as far as its event log has been read.
pub struct Replay {
    pub folder: PathBuf,
    log: LogReader,
    begin: Begin,
    pub(crate) run: Run,
    /// How the user wrote the names that PDDL spells differently.
    pub(crate) written: BTreeMap<String, String>,
}

impl Replay {
    /// Reads the event log in a run's folder.
    pub fn open(folder: &Path) -> Result<Replay, Failure> {
        let begin = Reader::open(folder)?.begin;
        let run = Run::with_missions(Missions::archived(folder));
        let mut log = LogReader::open(folder).map_err(|e| Failure::unreadable(folder, &e))?;
        let lines = log.read_with_rotated().map_err(|e| Failure::unreadable(folder, &e))?;
        let written = WrittenNames::in_folder(folder).in_sentences();
        let mut replay = Replay { folder: folder.into(), log, begin, run, written };
        replay.learn(lines);
        Ok(replay)
    }

    /// Says whether a report shows any of the lines.
    fn learn(&mut self, mut lines: Vec<RawLine>) -> bool {
        // Other lines may have the time 0.
        lines.sort_by_key(|line| (!line.is_preamble(), line.t));
        lines.into_iter().filter_map(|line| self.run.learn(&line)).count() > 0
    }

    /// Reads what has been written since, and says whether a report shows any of it.
    pub fn catch_up(&mut self) -> Result<bool, Failure> {
        // Starting afresh after a rotation forgets what the team has deleted, which bounds the memory.
        if self.log.is_replaced() {
            *self = Replay::open(&self.folder)?;
            return Ok(true);
        }
        let lines: Result<_, _> = self.log.by_ref().collect();
        Ok(self.learn(lines.map_err(|e| Failure::unreadable(&self.folder, &e))?))
    }

    pub fn is_running(&self) -> bool {
        self.run.lifecycle.goes_on(&self.begin)
    }

    /// What limited the makespan most; `None` if no step took any time.
    pub fn bottleneck(&self) -> Option<Bottleneck> {
        Analysis::of(&self.run, &RunAccount::of(&self.run.history)).bottleneck
    }
}
