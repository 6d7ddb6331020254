//! When the fact table is published, and which of its changes frames carry until then.
//!
//! The message is the whole table, so it is not sent for each change.

use lamma_protocol::message::{ObjectChanges, ObjectEdit};
use lamma_protocol::{Message, Output, Repeat, Tick};

use crate::vocabulary::FactTable;

/// The pause between two publications of the fact table, in microseconds for each fact in it: several times
/// what it takes to send one.
const VOCABULARY_PAUSE_US: u64 = 5;
/// Multiplies the pause between publications of a large fact table, as long as frames can carry its changes.
const LARGE_VOCABULARY_PAUSES: u64 = 8;
/// A standing team's frames carry up to this many facts that the published table lacks. Otherwise a fleet
/// that keeps coming to new places would make nearly every frame unreadable.
const NEW_FACTS_IN_FRAME: usize = 64;
/// That limit rises to one new fact for this many in the table, if that is more, since a larger table is
/// published more rarely.
const FACTS_PER_NEW_FACT: usize = 16;

/// The least pause before the table is repeated, in microseconds for each fact in it. Where messages may be lost, it ends
/// after the time that readers may count on.
const REPEAT_PAUSE_US: u64 = 50;
const LONGEST_REPEAT_PAUSE_US: u64 = 1_900_000;

/// With more facts than this, frames carry the changes of objects that the published table lacks, as many as they carry new
/// facts, and always the last `EDITS_IN_FRAME`. Sending and renumbering the whole table for each change would take longer
/// than the change itself.
const LARGE_TABLE: usize = 2_000;
const EDITS_IN_FRAME: usize = 64;

/// The table as it was last published.
#[derive(Debug, Default)]
struct Published {
    at: Tick,
    facts: usize,
    generation: u64,
    numbering: u64,
}

#[derive(Debug, Default)]
pub(crate) struct Table {
    frames_carry_facts: bool,
    /// The table has changed since it was published.
    is_owed: bool,
    /// The earliest time at which it may be published again.
    free_at: Tick,
    repeat: Repeat,
    published: Published,
    /// The changes that lead to the present generation of the objects, as far back as frames show them.
    object_edits: Vec<ObjectEdit>,
}

impl Table {
    pub(super) fn new(frames_carry_facts: bool) -> Self {
        Table { frames_carry_facts, ..Table::default() }
    }

    pub(super) fn end_pause(&mut self) {
        (self.free_at, self.published.at, self.repeat) = Default::default();
    }

    /// The table has grown or was numbered afresh.
    pub(crate) fn changed(&mut self) {
        self.is_owed = true;
    }

    /// Notes what has led to this generation of the objects; `None` if no frame can carry that.
    pub(crate) fn note_edit(&mut self, edit: Option<ObjectEdit>, generation: u64, facts: &FactTable) {
        match edit.filter(|_| facts.facts().len() > LARGE_TABLE) {
            Some(edit) => self.object_edits.push(edit),
            None => self.object_edits.clear(),
        }
        let unpublished = generation.saturating_sub(self.published.generation) as usize;
        self.keep_edits(unpublished.min(most_in_frame(facts)));
    }

    fn keep_edits(&mut self, count: usize) {
        self.object_edits.drain(..self.object_edits.len().saturating_sub(count.max(EDITS_IN_FRAME)));
    }

    /// As `changed`. A client waits until the coordinator can read the frame, so the pause may end early.
    pub(crate) fn objects_changed(&mut self, now: Tick, facts: &FactTable) {
        self.is_owed = true;
        if self.object_edits.is_empty() || self.new_facts(facts).is_none() {
            self.free_at = now;
        }
    }

    pub(crate) fn object_edits(&self) -> &[ObjectEdit] {
        &self.object_edits
    }

    /// The facts that the published table lacks, unless they are too many for a frame.
    pub(crate) fn new_facts<'a>(&self, facts: &'a FactTable) -> Option<&'a [String]> {
        let new = facts.facts().get(self.published.facts..);
        new.filter(|new| self.frames_carry_facts && new.len() <= most_in_frame(facts))
    }

    pub(super) fn due(&self, facts: &FactTable, objects: &ObjectChanges) -> Option<Tick> {
        let pauses =
            if self.is_large_and_in_frames(facts, objects) { LARGE_VOCABULARY_PAUSES - 1 } else { 0 };
        let longer_us = pauses * VOCABULARY_PAUSE_US * self.published.facts as u64;
        self.is_owed.then(|| self.free_at.after_us(longer_us))
    }

    /// Whether the table is large, and frames tell all that has changed since it was published.
    fn is_large_and_in_frames(&self, facts: &FactTable, objects: &ObjectChanges) -> bool {
        let unpublished = objects.generation.saturating_sub(self.published.generation);
        self.published.facts > LARGE_TABLE
            && self.published.numbering == facts.numbering()
            && unpublished <= self.object_edits.len() as u64
            && self.new_facts(facts).is_some()
    }

    /// Publishes a changed table once its pause is over.
    pub(crate) fn publish_changed(
        &mut self,
        now: Tick,
        facts: &FactTable,
        objects: &ObjectChanges,
    ) -> Option<Output<()>> {
        if self.due(facts, objects)? > now {
            return None;
        }
        // Frames have told readers most of a large table, so it is repeated as rarely as old news.
        self.repeat.news(if self.is_large_and_in_frames(facts, objects) { Tick(0) } else { now });
        self.repeat.take(now);
        Some(self.publish(now, facts, objects))
    }

    /// Whether the table is to be sent again now, in case it was lost.
    pub(crate) fn take_repeat(&mut self, now: Tick, is_loss_rare: bool) -> bool {
        let longest = if is_loss_rare { u64::MAX } else { LONGEST_REPEAT_PAUSE_US };
        let pause_us = longest.min(REPEAT_PAUSE_US * self.published.facts as u64);
        (self.published.facts <= LARGE_TABLE || now.since_us(self.published.at) >= pause_us)
            && self.repeat.take(now)
    }

    pub fn publish(&mut self, now: Tick, table: &FactTable, objects: &ObjectChanges) -> Output<()> {
        let (facts, numbering) = (table.facts().to_vec(), table.numbering());
        self.is_owed = false;
        self.keep_edits(0);
        self.free_at = now.after_us(VOCABULARY_PAUSE_US * facts.len() as u64);
        self.published = Published { at: now, facts: facts.len(), generation: objects.generation, numbering };
        Message::FactTable { facts, numbering, objects: objects.clone() }.publish()
    }
}

fn most_in_frame(facts: &FactTable) -> usize {
    NEW_FACTS_IN_FRAME.max(facts.facts().len() / FACTS_PER_NEW_FACT)
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::GroundAtom;
    use lamma_planner::interpreter::Change;

    use super::*;

    #[test]
    fn frames_carry_a_new_fact_until_the_tables_pause_is_over() {
        let (mut table, mut facts, objects) =
            (Table::new(true), FactTable::default(), ObjectChanges::default());
        let adding =
            |place: &str| Change { added: vec![GroundAtom::new("at", [place])], ..Change::default() };
        facts.change(&adding("a"));
        table.publish(Tick(0), &facts, &objects);
        facts.change(&adding("b"));
        table.changed();
        assert_eq!(table.publish_changed(Tick(1), &facts, &objects), None);
        assert_eq!(table.new_facts(&facts).unwrap(), ["(at b)"]);
        assert!(table.publish_changed(Tick(VOCABULARY_PAUSE_US), &facts, &objects).is_some());
        assert!(table.new_facts(&facts).unwrap().is_empty());
    }
}
