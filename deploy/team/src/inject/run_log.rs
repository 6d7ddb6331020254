//! The record of a run that has ended, and what faults can be aimed at by it.

use std::collections::BTreeMap;
use std::path::Path;

use lamma_protocol::record::{Applied, Entry, Line};

use super::gaps::{self, Unrecorded};
use super::grip::HOLDING;
use crate::fault::sweep::Course;
use crate::record::LogReader;

/// The record of a run.
#[derive(Default)]
pub struct RunLog {
    /// Its lines, as they were written.
    pub lines: Vec<Line>,
    /// Of these only the simulator's journal tells.
    pub unrecorded: Unrecorded,
    /// What the host's monotonic clock showed at time 0.
    pub(super) zero_us: u64,
}

impl RunLog {
    /// Reads the record; what cannot be read, because a process was killed while it wrote, is passed over.
    pub fn read(folder: &Path, team: &[&str]) -> std::io::Result<RunLog> {
        let mut lines = Vec::new();
        for line in LogReader::open(folder)? {
            lines.extend(line?.parse());
        }
        let clock = lines.iter().find_map(|line| match &line.entry {
            Entry::Begin(begin) => Some(begin.clock.clone()),
            _ => None,
        });
        let clock = clock.unwrap_or_default();
        let killed = |line: &Line| matches!(&line.entry, Entry::Died { name, .. } if name == "simulator");
        let unrecorded = match lines.iter().any(killed) {
            true => gaps::fill(&mut lines, folder, team, clock.unix_us),
            false => Unrecorded::new(),
        };
        Ok(RunLog { lines, zero_us: clock.monotonic_us, unrecorded })
    }

    /// The time in the record at that time of the host's monotonic clock.
    pub(crate) fn time_of(&self, monotonic_us: u64) -> u64 {
        monotonic_us.saturating_sub(self.zero_us)
    }

    /// How the process of that name ended, if too early.
    pub(crate) fn ending(&self, of: &str) -> Option<&str> {
        self.lines.iter().find_map(|line| match &line.entry {
            Entry::Died { name, how } if name == of => Some(how.as_str()),
            _ => None,
        })
    }

    fn applied(&self) -> impl Iterator<Item = &Applied> {
        self.lines.iter().filter_map(|line| match &line.entry {
            Entry::Applied(applied) => Some(applied),
            _ => None,
        })
    }

    /// How many steps each of the team took.
    pub fn course<'a>(&self, team: impl IntoIterator<Item = &'a str>) -> Course {
        let mut starts: BTreeMap<String, Vec<u64>> = BTreeMap::new();
        for step in self.applied() {
            starts.entry(step.robot.clone()).or_default().push(step.start as u64);
        }
        let steps =
            team.into_iter().map(|name| (name.to_string(), starts.get(name).map_or(0, Vec::len) as u64));
        Course { steps: steps.collect(), starts }
    }

    /// For each object, the logical time of the first step that deleted a fact about it.
    pub fn first_changes(&self) -> BTreeMap<String, u64> {
        let mut first = BTreeMap::new();
        let begun = self.lines.iter().filter_map(|line| match &line.entry {
            Entry::Begun { step, .. } => Some(step),
            _ => None,
        });
        for step in begun.chain(self.applied()) {
            for object in
                step.change.deleted.iter().filter_map(|fact| fact.trim_end_matches(')').split(' ').nth(1))
            {
                let time = first.entry(object.to_string()).or_insert(u64::MAX);
                *time = (step.start as u64).min(*time);
            }
        }
        first
    }

    /// What the robots of a household have picked up.
    pub fn handled(&self) -> Vec<String> {
        let mut things = Vec::new();
        for fact in self.applied().flat_map(|step| &step.change.added) {
            if let [HOLDING, .., thing] = Vec::from_iter(fact.trim_matches(['(', ')']).split(' '))[..] {
                things.push(thing.to_owned());
            }
        }
        things
    }
}
