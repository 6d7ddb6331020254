//! A run, replayed from its event log: where everything was at each logical time, and what took the time.

pub(crate) mod analysis;
pub(crate) mod beliefs;
pub(crate) mod deliveries;
pub(crate) mod facts;
mod household;
pub(crate) mod layout;
mod log;
pub(crate) mod missions;
pub(crate) mod motion;
pub(crate) mod names;
mod notes;
pub(crate) mod progress;
mod resources;
mod restrictions;
pub(crate) mod run;
pub(crate) mod site;
pub(crate) mod steps;
pub(crate) mod subjects;
pub(crate) mod ways;

use std::path::{Path, PathBuf};

use lamma_protocol::record::Begin;
use lamma_team::error::Failure;

use self::analysis::{Analysis, Bottleneck};
use self::log::Log;
use self::missions::Missions;
use self::run::Run;
use crate::look::find;
use crate::look::reader::Reader;

/// A run as far as its event log has been read.
pub struct Replay {
    pub(crate) folder: PathBuf,
    log: Log,
    begin: Begin,
    pub(crate) run: Run,
}

impl Replay {
    /// Reads the event log in a run's folder.
    pub fn open(folder: &Path) -> Result<Replay, Failure> {
        let begin = Reader::open(folder)?.begin;
        let mut run = Run::with_missions(Missions::archived(folder));
        let (log, lines) = Log::open(folder).map_err(|e| Failure::unreadable(folder, &e))?;
        for line in lines {
            run.learn(&line);
        }
        Ok(Replay { folder: folder.into(), log, begin, run })
    }

    /// Reads what has been written since, and says whether a report shows any of it.
    pub(crate) fn catch_up(&mut self) -> Result<bool, Failure> {
        // Starting afresh after a rotation forgets what the team has deleted, which bounds the memory.
        if self.log.is_replaced() {
            *self = Replay::open(&self.folder)?;
            return Ok(true);
        }
        let lines = self.log.more().map_err(|e| Failure::unreadable(&self.folder, &e))?;
        Ok(lines.iter().filter_map(|line| self.run.learn(line)).count() > 0)
    }

    pub(crate) fn is_running(&self) -> bool {
        find::goes_on(&self.begin, &self.run.lifecycle)
    }

    /// What limited the makespan most; `None` if no step took any time.
    pub fn bottleneck(&self) -> Option<Bottleneck> {
        Analysis::of(&self.run).bottleneck
    }
}
