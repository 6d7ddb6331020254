//! The earliest schedule of a sequence of operators, kept up to date as operators are pushed and popped.
//!
//! An operator is placed after the earlier ones that it interferes with. Only the end of a split action can move
//! anything backwards in the sequence: it may delay its own start, after which the operators in between are placed again.

use super::compile::Part;
use super::model::{Activity, Model, TIME};
use super::windows::fit;
use crate::numeric::NumericEffect;
use crate::task::OperatorId;
use crate::timed::clock::{FOREVER, Ticks, seconds};
use crate::timed::footprint::Release;

/// A start that has to be delayed more often than this is taken to be on a cycle of constraints.
const MAX_DELAYS: usize = 8;

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Entry {
    pub operator: OperatorId,
    pub time: Ticks,
    pub length: Ticks,
    /// Of an end, the index of its start.
    pub start: usize,
    not_before: Ticks,
    /// Up to and including this entry.
    makespan: Ticks,
    lateness: Ticks,
    /// The lengths of the undo logs before this entry.
    releases: usize,
    numbers: usize,
    delays: usize,
}

pub(super) struct Timetable<'a> {
    pub model: &'a Model,
    pub entries: Vec<Entry>,
    /// The indices of the starts that have no end yet.
    pub running: Vec<usize>,
    pub numbers: Vec<u64>,
    /// A deterministic measure of effort; a unit takes about ten nanoseconds.
    pub work: u64,
    releases: Vec<Release>,
    release_log: Vec<(u32, Release)>,
    number_log: Vec<(usize, u64)>,
    delay_log: Vec<(usize, Ticks)>,
}

impl<'a> Timetable<'a> {
    pub fn new(model: &'a Model) -> Self {
        let (entries, running, release_log, number_log, delay_log) = Default::default();
        let (numbers, releases) = (model.numbers.clone(), vec![Release::default(); model.resources]);
        Timetable { model, entries, running, numbers, work: 0, releases, release_log, number_log, delay_log }
    }

    pub(crate) fn activity(&self, operator: OperatorId) -> &'a Activity {
        &self.model.activities[operator.index()]
    }

    pub fn makespan(&self) -> Ticks {
        self.entries.last().map_or(self.model.now, |last| last.makespan)
    }

    /// By how much windows and timed literals are missed in total.
    pub(crate) fn lateness(&self) -> Ticks {
        self.entries.last().map_or(0, |last| last.lateness)
            + fit(&self.model.goal_windows, self.makespan(), 0).1
    }

    /// The objective for the present numbers and this makespan.
    pub(crate) fn objective(&mut self, makespan: Ticks) -> f64 {
        self.numbers[TIME] = seconds(makespan).to_bits();
        self.model.objective.value(&self.numbers)
    }

    /// When the activity would happen if it were appended, and how late that is.
    #[inline]
    pub(crate) fn earliest(&self, activity: &Activity, length: Ticks, not_before: Ticks) -> (Ticks, Ticks) {
        let offset = if activity.part == Part::End { 0 } else { length.max(activity.longest) };
        let mut time = not_before.max(self.model.now);
        for access in &activity.accesses {
            let release = self.releases[access.resource as usize].earliest(access.how);
            time = time.max(if access.at_end { release - offset } else { release });
        }
        match activity.part {
            Part::Literal(_) => (activity.length, (time - activity.length).max(0)),
            Part::End => (time, 0),
            _ => fit(&activity.windows, time, length),
        }
    }

    /// Appends an operator, unless it breaks an invariant or a running action would end too early.
    pub(crate) fn push(&mut self, operator: OperatorId) -> bool {
        let (activity, index) = (self.activity(operator), self.entries.len());
        let of = |start: &usize| self.activity(self.entries[*start].operator);
        let own = self
            .running
            .iter()
            .copied()
            .find(|start| activity.part == Part::End && of(start).act == activity.act);
        let mut forbidden =
            self.running.iter().filter(|start| Some(**start) != own).flat_map(|start| &of(start).forbids);
        let accesses =
            || activity.accesses.iter().filter(|access| !access.at_end || activity.part != Part::Start);
        if forbidden.any(|&forbidden| accesses().any(|access| (access.resource, access.how) == forbidden)) {
            return false;
        }
        let length = own.map_or_else(|| activity.length(&self.numbers), |start| self.entries[start].length);
        let (releases, numbers, delays) =
            (self.release_log.len(), self.number_log.len(), self.delay_log.len());
        self.entries.push(Entry {
            operator,
            length,
            start: own.unwrap_or(index),
            releases,
            numbers,
            delays,
            ..Entry::default()
        });
        self.running.retain(|start| Some(*start) != own);
        self.running.extend((activity.part == Part::Start).then_some(index));
        self.numbers[TIME] = seconds(length).to_bits();
        for (op, target, value) in &activity.changes {
            let before = self.numbers[*target];
            self.number_log.push((*target, before));
            self.numbers[*target] =
                NumericEffect::result(*op, f64::from_bits(before), value.value(&self.numbers)).to_bits();
        }
        let mut from = index;
        for _ in 0..MAX_DELAYS + self.running.len() {
            let Some((start, time)) = self.place_from(from).or_else(|| self.overrun()) else { return true };
            self.delay_log.push((start, std::mem::replace(&mut self.entries[start].not_before, time)));
            from = start;
        }
        self.truncate(index);
        false
    }

    /// Keeps the first `length` operators.
    pub(crate) fn truncate(&mut self, length: usize) {
        let Some(&first) = self.entries.get(length) else { return };
        let mut from = length;
        for (start, before) in self.delay_log.drain(first.delays..).rev() {
            self.entries[start].not_before = before;
            from = from.min(start);
        }
        self.number_log
            .drain(first.numbers..)
            .rev()
            .for_each(|(target, before)| self.numbers[target] = before);
        self.release_before(from);
        self.running.retain(|&start| start < length);
        self.running
            .extend(self.entries.drain(length..).map(|entry| entry.start).filter(|&start| start < length));
        self.running.sort_unstable();
        if from < length {
            self.place_from(from);
        }
    }

    fn release_before(&mut self, index: usize) {
        for (resource, before) in self.release_log.drain(self.entries[index].releases..).rev() {
            self.releases[resource as usize] = before;
        }
    }

    /// Places the entries from `from` on. Stops at a start that must be delayed, and returns it with its new time.
    fn place_from(&mut self, from: usize) -> Option<(usize, Ticks)> {
        self.release_before(from);
        for index in from..self.entries.len() {
            let Entry { operator, length, start, not_before, .. } = self.entries[index];
            let (activity, started) = (self.activity(operator), self.entries[start].time);
            let is_end = activity.part == Part::End;
            let (time, late) =
                self.earliest(activity, length, if is_end { started + length } else { not_before });
            let longest = length.max(activity.longest);
            if is_end && time > started + longest {
                return Some((start, time - longest));
            }
            let (first, last, end) = match activity.part {
                Part::Instant => (time + length, None, time + length),
                Part::Whole => (time, Some(time + length), time + length),
                Part::Start => (time, None, time + length),
                Part::End => (time, Some(time), time),
                Part::Literal(_) => (time, None, 0),
            };
            let before =
                self.entries[..index].last().map_or((self.model.now, 0), |e| (e.makespan, e.lateness));
            let entry = &mut self.entries[index];
            (entry.time, entry.releases) = (time, self.release_log.len());
            (entry.makespan, entry.lateness) = (before.0.max(end), (before.1 + late).min(FOREVER));
            for access in &activity.accesses {
                let Some(time) = (if access.at_end { last } else { Some(first) }) else { continue };
                let release = &mut self.releases[access.resource as usize];
                self.release_log.push((access.resource, *release));
                release.record(access.how, time.min(FOREVER));
            }
            self.work += 8 + 2 * activity.accesses.len() as u64;
        }
        None
    }

    /// A running action that must start later for its end to follow everything so far.
    fn overrun(&self) -> Option<(usize, Ticks)> {
        self.running.iter().find_map(|&start| {
            let entry = &self.entries[start];
            let activity = self.activity(entry.operator);
            let ends = activity.accesses.iter().filter(|access| access.at_end);
            let end =
                ends.map(|access| self.releases[access.resource as usize].earliest(access.how)).max()?;
            let time = end - entry.length.max(activity.longest);
            (time > entry.time).then_some((start, time))
        })
    }
}
