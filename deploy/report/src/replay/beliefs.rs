//! What the team believed of hidden predicates over time, beside the truth.

use lamma_protocol::record::{Change, StepEntry};

use super::facts::Facts;
use super::names::{Names, words};

#[derive(Default)]
pub(crate) struct Beliefs {
    pub predicates: Names,
    pub believed: Facts,
    pub unknown: Facts,
}

impl Beliefs {
    /// Takes in an entry, and adds to `truth` what the `world` entry may have left out.
    pub fn learn(&mut self, now: f64, entry: StepEntry, truth: &mut Facts) {
        match entry {
            StepEntry::Truth { facts } => {
                self.note_predicates(&facts);
                self.believed.end_all(now);
                self.unknown.end_all(now);
                truth.apply(now, &Change { added: facts, deleted: Vec::new() });
            }
            StepEntry::Belief { time, change, unknown, known } => {
                self.note_predicates(change.added.iter().chain(&unknown));
                self.believed.apply(time, &change);
                self.unknown.apply(time, &Change { added: unknown, deleted: known });
            }
            _ => {}
        }
    }

    fn note_predicates<'a>(&mut self, facts: impl IntoIterator<Item = &'a String>) {
        for fact in facts {
            self.predicates.insert(words(fact).0);
        }
    }
}
