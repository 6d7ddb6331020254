//! What happened in a run, by its record: when a fault was noticed, who took over, what was done again.
//!
//! This is the released form of `RunLog`, which lamma itself uses.

use std::collections::BTreeMap;
use std::path::Path;

use lamma_protocol::record::{Entry, Line, StepEntry};
use serde::de::IgnoredAny;

use super::gaps::Unrecorded;
use super::run_log::RunLog;
pub use super::run_log::Times;
use crate::fault::sweep::Course;

/// The record of a run.
#[derive(Default)]
pub struct Story {
    /// Its lines, as they were written.
    pub lines: Vec<Line>,
    /// Of these only the simulator's journal tells.
    pub unrecorded: Unrecorded,
    zero_us: u64,
}

impl Story {
    /// Reads the record; what cannot be read, because a process was killed while it wrote, is passed over.
    pub fn read(folder: &Path, team: &[&str]) -> std::io::Result<Story> {
        let RunLog { lines, unrecorded, zero_us } = RunLog::read(folder, team)?;
        let mut lines = Vec::from_iter(lines.into_iter().map(Line::from));
        // Released programs expect no other extensions here than those of steps.
        for Line { entry, .. } in &mut lines {
            if entry.as_extension::<IgnoredAny>().is_some() && entry.as_extension::<StepEntry>().is_none() {
                *entry = Entry::Unknown;
            }
        }
        Ok(Story { lines, unrecorded, zero_us })
    }

    pub(super) fn typed(&self) -> RunLog {
        let lines = self.lines.iter().cloned().map(Into::into).collect();
        RunLog { lines, unrecorded: self.unrecorded.clone(), zero_us: self.zero_us }
    }

    /// The time in the record at that time of the host's monotonic clock.
    pub fn time_of(&self, monotonic_us: u64) -> u64 {
        monotonic_us.saturating_sub(self.zero_us)
    }

    /// How the process of that name ended, if too early.
    pub fn ending(&self, of: &str) -> Option<&str> {
        self.lines.iter().find_map(|line| match &line.entry {
            Entry::Died { name, how } if name == of => Some(how.as_str()),
            _ => None,
        })
    }

    /// How many steps each of the team took.
    pub fn course<'a>(&self, team: impl IntoIterator<Item = &'a str>) -> Course {
        self.typed().course(team)
    }

    /// For each object, the logical time of the first step that deleted a fact about it.
    pub fn first_changes(&self) -> BTreeMap<String, u64> {
        self.typed().first_changes()
    }

    /// How many robots were given steps other than the rest of their previous plan.
    pub fn replanned_robots(&self) -> u64 {
        self.typed().replanned_robots()
    }

    /// What the team picked up.
    pub fn handled(&self) -> Vec<String> {
        self.typed().handled()
    }

    /// Steps that did again what another had done before, going apart.
    pub fn repeated(&self) -> u64 {
        self.typed().repeated()
    }

    /// How often a sub-task went to somebody who did not have it in the plan before.
    pub fn reassigned(&self) -> u64 {
        self.typed().reassigned()
    }

    /// How long the team took from a fault that landed at `t`.
    pub fn times(&self, t: u64) -> Times {
        self.typed().times(t)
    }
}
