//! What the team believed of hidden predicates over time, beside the truth.

use lamma_protocol::record::Change;
use lamma_team::account::{Names, words};

use super::facts::Facts;

#[derive(Default)]
pub(crate) struct Beliefs {
    pub predicates: Names,
    pub believed: Facts,
    pub unknown: Facts,
}

impl Beliefs {
    /// Begins anew with the hidden facts, and adds them to `truth`, since the `world` entry may have left them out.
    pub fn start(&mut self, now: f64, facts: Vec<String>, truth: &mut Facts) {
        self.note_predicates(&facts);
        self.believed.end_all(now);
        self.unknown.end_all(now);
        truth.apply(now, &Change { added: facts, deleted: Vec::new() });
    }

    pub fn change(&mut self, time: f64, believed: &Change, unknown: &Change) {
        self.note_predicates(believed.added.iter().chain(&unknown.added));
        self.believed.apply(time, believed);
        self.unknown.apply(time, unknown);
    }

    fn note_predicates<'a>(&mut self, facts: impl IntoIterator<Item = &'a String>) {
        for fact in facts {
            self.predicates.insert(words(fact).0);
        }
    }
}
