//! What happened in a run, by its record: when a fault was noticed, who took over, what was done again.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lamma_protocol::record::{Applied, Entry, Line};
use serde::{Deserialize, Serialize};

use super::gaps::{self, Unrecorded};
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

/// How long it took from a fault, in milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Times {
    /// Until the coordinator knew of it.
    pub notice: Option<f64>,
    /// From there until there was another plan.
    pub reassign: Option<f64>,
    /// From the fault until the first step of that plan was done.
    pub useful: Option<f64>,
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

    fn applied(&self) -> impl Iterator<Item = (u64, &Applied)> {
        self.lines.iter().filter_map(|line| match &line.entry {
            Entry::Applied(applied) => Some((line.t, applied)),
            _ => None,
        })
    }

    /// How many steps each of the team took.
    pub fn course<'a>(&self, team: impl IntoIterator<Item = &'a str>) -> Course {
        let mut starts: BTreeMap<String, Vec<u64>> = BTreeMap::new();
        for (_, step) in self.applied() {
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
        for step in begun.chain(self.applied().map(|(_, step)| step)) {
            for object in
                step.change.deleted.iter().filter_map(|fact| fact.trim_end_matches(')').split(' ').nth(1))
            {
                let time = first.entry(object.to_string()).or_insert(u64::MAX);
                *time = (step.start as u64).min(*time);
            }
        }
        first
    }

    /// How many robots were given steps other than the rest of their previous plan.
    pub fn replanned_robots(&self) -> u64 {
        let mut changed = BTreeSet::new();
        let mut before: Option<BTreeMap<&str, Vec<_>>> = None;
        for line in &self.lines {
            let Entry::Plan(plan) = &line.entry else { continue };
            let mut now: BTreeMap<&str, Vec<_>> = BTreeMap::new();
            for step in &plan.steps {
                now.entry(&step.robot).or_default().push((&step.action, &step.args));
            }
            if let Some(before) = &before {
                let kept = |robot: &str| before.get(robot).is_some_and(|old| old.ends_with(&now[robot]));
                changed.extend(now.keys().copied().filter(|robot| !kept(robot)));
            }
            before = Some(now);
        }
        changed.len() as u64
    }

    /// What the team picked up.
    pub fn handled(&self) -> Vec<String> {
        let picked = self.applied().filter(|(_, step)| step.action.eq_ignore_ascii_case("PickupObject"));
        picked.filter_map(|(_, step)| step.args.first().cloned()).collect()
    }

    /// Steps that did again what another had done before, going apart.
    pub fn repeated(&self) -> u64 {
        let mut seen = BTreeSet::new();
        let acts = self.applied().filter(|(_, step)| !step.action.eq_ignore_ascii_case("GoToObject"));
        acts.filter(|(_, step)| !seen.insert((&step.action, &step.args))).count() as u64
    }

    /// How often a sub-task went to somebody who did not have it in the plan before.
    pub fn reassigned(&self) -> u64 {
        let (mut before, mut now): (BTreeMap<&str, BTreeSet<&str>>, BTreeMap<&str, BTreeSet<&str>>) =
            Default::default();
        let mut count = 0;
        for line in &self.lines {
            match &line.entry {
                Entry::Awarded(award) => {
                    let new = now.entry(&award.subtask).or_default().insert(&award.winner);
                    let had = before.get(award.subtask.as_str());
                    count += u64::from(new && had.is_some_and(|had| !had.contains(award.winner.as_str())));
                }
                // Awards that led to no plan were nobody's.
                Entry::Plan(_) => before.extend(std::mem::take(&mut now)),
                Entry::Epoch { .. } => now.clear(),
                _ => {}
            }
        }
        count
    }

    /// How long the team took from a fault that landed at `t`.
    pub fn times(&self, t: u64) -> Times {
        let ms = |from: u64, to: u64| to.saturating_sub(from) as f64 / 1e3;
        let after = |t: u64, is: fn(&Entry) -> bool| {
            self.lines.iter().filter(|line| line.t >= t && is(&line.entry)).map(|line| line.t).min()
        };
        let noticed = after(t, |entry| matches!(entry, Entry::Lost { .. } | Entry::Fault { .. }));
        let planned = noticed.and_then(|noticed| after(noticed, |entry| matches!(entry, Entry::Plan(_))));
        let useful = planned.and_then(|planned| after(planned, |entry| matches!(entry, Entry::Applied(_))));
        Times {
            notice: noticed.map(|noticed| ms(t, noticed)),
            reassign: noticed.zip(planned).map(|(noticed, planned)| ms(noticed, planned)),
            useful: useful.map(|useful| ms(t, useful)),
        }
    }
}
