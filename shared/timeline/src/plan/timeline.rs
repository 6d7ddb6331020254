//! The values of one fact or number over time, and who relies on them.

use crate::ids::{JobId, StepId};
use crate::value::{Change, NEVER, Range, Ticks};

/// Who reads or writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Owner {
    Literal,
    Step(StepId, JobId),
    /// The goal of a job that is done. It reads the final value.
    Goal(JobId),
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Entry {
    pub time: Ticks,
    pub owner: Owner,
    pub change: Change,
    /// After the change.
    pub value: f64,
}

/// The value must be in the range after the changes of each tick from `from` to `until`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Read {
    pub from: Ticks,
    pub until: Ticks,
    pub range: Range,
    pub owner: Owner,
    /// The condition of a start or an end. It happens one tick after `until`, when nobody else may write.
    pub is_instant: bool,
}

/// A read whose range does not hold, and from when.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Violation {
    pub read: Read,
    pub time: Ticks,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Timeline {
    initial: f64,
    /// By time.
    writes: Vec<Entry>,
    /// By `until`.
    reads: Vec<Read>,
}

impl Timeline {
    pub const fn new(initial: f64) -> Self {
        Timeline { initial, writes: Vec::new(), reads: Vec::new() }
    }

    pub fn writes(&self) -> &[Entry] {
        &self.writes
    }

    pub fn reads(&self) -> &[Read] {
        &self.reads
    }

    /// The number of writes up to this time.
    pub(crate) fn count_until(&self, time: Ticks) -> usize {
        self.writes.partition_point(|write| write.time <= time)
    }

    fn value_after(&self, count: usize) -> f64 {
        count.checked_sub(1).map_or(self.initial, |last| self.writes[last].value)
    }

    /// After the changes of this tick.
    pub(crate) fn value_at(&self, time: Ticks) -> f64 {
        self.value_after(self.count_until(time))
    }

    /// The first tick at or after `from` from which the value stays in the range for `length` more ticks.
    pub fn earliest(&self, range: Range, from: Ticks, length: Ticks) -> Option<Ticks> {
        let count = self.count_until(from);
        let mut since = range.contains(self.value_after(count)).then_some(from);
        for write in &self.writes[count..] {
            if since.is_some_and(|since| write.time > since + length) {
                break;
            }
            since = range.contains(write.value).then(|| since.unwrap_or(write.time));
        }
        since
    }

    /// The first tick at or after `from` at which the value is outside the range.
    pub fn leaves(&self, range: Range, from: Ticks) -> Option<Ticks> {
        let count = self.count_until(from);
        if !range.contains(self.value_after(count)) {
            return Some(from);
        }
        self.writes[count..].iter().find(|write| !range.contains(write.value)).map(|write| write.time)
    }

    /// The time of the first write after this one.
    pub(crate) fn next_change(&self, time: Ticks) -> Option<Ticks> {
        self.writes.get(self.count_until(time)).map(|write| write.time)
    }

    /// The time of the last write up to this one that sets the value, and does not only shift it.
    pub fn last_set(&self, time: Ticks) -> Option<Ticks> {
        let earlier = &self.writes[..self.count_until(time)];
        earlier.iter().rfind(|write| matches!(write.change, Change::Set(_))).map(|write| write.time)
    }

    /// The steps that give it its value at this time, each with the time of its effect.
    pub(crate) fn suppliers(&self, range: Range, time: Ticks) -> Vec<(Ticks, StepId)> {
        let mut suppliers = Vec::new();
        for write in self.writes[..self.count_until(time)].iter().rev() {
            let helps = match write.change {
                Change::Set(_) => true,
                Change::Shift(amount) => {
                    if amount > 0.0 {
                        range.low.is_finite()
                    } else {
                        range.high.is_finite()
                    }
                }
            };
            if let (Owner::Step(id, _), true) = (write.owner, helps) {
                suppliers.push((write.time, id));
            }
            if matches!(write.change, Change::Set(_)) {
                break;
            }
        }
        suppliers
    }

    /// From when on the value stays in the range. `None` if it ends outside.
    pub(crate) fn holds_since(&self, range: Range) -> Option<Ticks> {
        let count = self.writes.iter().rposition(|write| !range.contains(write.value)).map(|last| last + 1);
        match count.or((!range.contains(self.initial)).then_some(0)) {
            Some(count) => self.writes.get(count).map(|write| write.time),
            None => Some(0),
        }
    }

    /// When the last step has used it.
    pub(crate) fn last_use(&self) -> Ticks {
        let read = self.reads.iter().rfind(|read| read.until < NEVER).map_or(0, |read| read.until + 1);
        read.max(self.last_change())
    }

    /// From when on it has its final value.
    pub fn last_change(&self) -> Ticks {
        self.writes.last().map_or(0, |write| write.time)
    }

    /// The last read before this time, if it is that of a step which relied on the value throughout.
    pub(crate) fn last_hold(&self, time: Ticks) -> Option<&Read> {
        let earlier = &self.reads[..self.reads.partition_point(|read| read.until < time)];
        earlier.last().filter(|read| !read.is_instant)
    }

    /// Whether something writes at this tick.
    pub(crate) fn is_written_at(&self, time: Ticks) -> bool {
        self.count_until(time).checked_sub(1).is_some_and(|last| self.writes[last].time == time)
    }

    /// Whether this change would interfere with another happening of its tick.
    pub fn clashes(&self, time: Ticks, change: Change) -> bool {
        let writes = self.writes[..self.count_until(time)].iter().rev();
        let reads = self.reads[self.reads.partition_point(|read| read.until < time - 1)..].iter();
        writes.take_while(|write| write.time == time).any(|write| !write.change.commutes_with(change))
            || reads.take_while(|read| read.until == time - 1).any(|read| read.is_instant)
    }

    /// The first read that is broken at or after `from`, and before the first write after `until` that sets the value.
    pub(crate) fn first_violation(&self, from: Ticks, until: Ticks) -> Option<Violation> {
        let reads = &self.reads[self.reads.partition_point(|read| read.until < from)..];
        if reads.is_empty() {
            return None;
        }
        let mut later = self.writes[self.count_until(until)..].iter();
        let mut limit =
            later.find(|write| matches!(write.change, Change::Set(_))).map_or(NEVER + 1, |write| write.time);
        let mut first = None;
        for &read in reads {
            if read.from >= limit {
                continue;
            }
            let broken = self.leaves(read.range, read.from.max(from));
            if let Some(time) = broken.filter(|&time| time <= read.until && time < limit) {
                first = Some(Violation { read, time });
                limit = time;
            }
        }
        first
    }

    pub(crate) fn add_read(&mut self, read: Read) {
        self.reads.insert(self.reads.partition_point(|other| other.until <= read.until), read);
    }

    pub(crate) fn remove_read(&mut self, until: Ticks, owner: Owner) {
        let earlier = &self.reads[..self.reads.partition_point(|read| read.until <= until)];
        if let Some(index) = earlier.iter().rposition(|read| read.owner == owner) {
            self.reads.remove(index);
        }
    }

    /// Among the shifts of one tick, those of older steps come first, so that removing and adding a step changes nothing.
    pub(crate) fn add_write(&mut self, time: Ticks, owner: Owner, change: Change) {
        let rank = |owner: Owner| if let Owner::Step(id, _) = owner { Some(id) } else { None };
        let index =
            self.writes.partition_point(|write| (write.time, rank(write.owner)) <= (time, rank(owner)));
        self.writes.insert(index, Entry { time, owner, change, value: f64::NAN });
        self.update_from(index);
    }

    pub(crate) fn remove_write(&mut self, time: Ticks, owner: Owner) {
        let earlier = &self.writes[..self.count_until(time)];
        if let Some(index) = earlier.iter().rposition(|write| write.owner == owner) {
            self.writes.remove(index);
            self.update_from(index);
        }
    }

    fn update_from(&mut self, index: usize) {
        let mut value = self.value_after(index);
        for write in &mut self.writes[index..] {
            value = write.change.applied_to(value);
            if std::mem::replace(&mut write.value, value) == value {
                break;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::Id;

    fn step(index: usize) -> Owner {
        Owner::Step(StepId::new(index), JobId::new(0))
    }

    /// Two seats, taken from 10 to 30 and from 20 to 40.
    fn seats() -> Timeline {
        let mut seats = Timeline::new(2.0);
        for (index, (time, amount)) in [(10, -1.0), (30, 1.0), (20, -1.0), (40, 1.0)].into_iter().enumerate()
        {
            seats.add_write(time, step(index), Change::Shift(amount));
        }
        seats
    }

    const FREE: Range = Range { low: 1.0, high: f64::INFINITY };

    #[test]
    fn a_gap_is_found_only_if_it_is_long_enough() {
        assert_eq!(seats().earliest(FREE, 0, 19), Some(0));
        assert_eq!(seats().earliest(FREE, 0, 20), Some(30));
        assert_eq!(seats().earliest(Range::exactly(3.0), 0, 0), None);
    }

    #[test]
    fn an_earlier_shift_breaks_a_later_read_until_it_is_removed() {
        let mut seats = seats();
        let read = Read { from: 19, until: 19, range: FREE, owner: step(2), is_instant: true };
        seats.add_read(read);
        seats.add_write(5, step(4), Change::Shift(-1.0));
        assert_eq!(seats.first_violation(5, 5), Some(Violation { read, time: 19 }));
        seats.remove_write(5, step(4));
        assert_eq!(seats.first_violation(5, 5), None);
        assert!(seats.clashes(20, Change::Shift(1.0)));
        assert!(!seats.clashes(30, Change::Shift(1.0)));
    }
}
