//! The coordinator's copy of the arbiter's fact table. Only facts that are new are parsed, and the set of those that hold
//! is kept up to date, since a standing team gets a new table for each object that comes or goes.
//!
//! The table gives each fact a bit. A *frame*, one published version of the world state, has the bits of the facts that
//! hold. A *marker* is an entry whose bit says that a hidden fact is unknown. `WorldView` feeds tables and frames in.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Name, marked, parse_ground_atom};
use lamma_planner::{Literal, WorldState};

#[derive(Debug, Default)]
pub(super) struct FactTable {
    /// By bit, each with its text as the arbiter has written it.
    entries: Vec<(String, Entry)>,
    /// The entries that hold, as in a frame. A new frame is compared with them word by word.
    bits: Vec<u64>,
    /// The facts that hold, and the numbers of the last call of `share`.
    state: Arc<WorldState>,
    /// The hidden facts that nobody has seen.
    unknown: BTreeSet<GroundAtom>,
    /// By predicate: how often one of its facts has come to hold, or ceased to.
    changes: BTreeMap<Name, u64>,
}

#[derive(Clone, Debug)]
struct Entry {
    fact: Option<GroundAtom>,
    /// Its bit says that the fact is unknown.
    is_marker: bool,
    /// Whether its bit is set.
    holds: bool,
}

impl Entry {
    fn new(text: &str) -> Entry {
        let unknown = marked(text);
        Entry {
            is_marker: unknown.is_some(),
            fact: unknown.or_else(|| parse_ground_atom(text).ok()),
            holds: false,
        }
    }
}

impl FactTable {
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    pub(crate) fn holding(&self) -> &BTreeSet<GroundAtom> {
        &self.state.facts
    }

    /// What holds, with the numbers as `edit` leaves them. The facts are copied only if they change while the result is kept.
    pub fn share(&mut self, edit: impl FnOnce(&mut BTreeMap<GroundAtom, f64>)) -> Arc<WorldState> {
        edit(&mut Arc::make_mut(&mut self.state).values);
        self.state.clone()
    }

    /// A counter that rises whenever a fact of this predicate becomes true or false.
    pub(crate) fn changes_of(&self, predicate: &Name) -> u64 {
        self.changes.get(predicate).copied().unwrap_or(0)
    }

    /// The fact with this bit, and whether it holds.
    pub(crate) fn literal(&self, bit: u32) -> Option<Literal> {
        let (_, entry) = self.entries.get(bit as usize).filter(|(_, entry)| !entry.is_marker)?;
        Some(Literal { atom: entry.fact.clone()?, holds: entry.holds })
    }

    pub(crate) fn unknown(&self) -> &BTreeSet<GroundAtom> {
        &self.unknown
    }

    /// Takes the facts from the bit `first` on, unless that would leave a gap.
    pub(crate) fn extend(&mut self, first: usize, texts: &[String]) {
        let Some(known) = self.len().checked_sub(first) else { return };
        self.entries.extend(texts.iter().skip(known).map(|text| (text.clone(), Entry::new(text))));
    }

    /// Takes a table in which the facts have other bits. As far as they have kept their order, no fact is looked up.
    pub(crate) fn renumber(&mut self, texts: Vec<String>) {
        let mut old =
            std::mem::replace(&mut self.entries, Vec::with_capacity(texts.len())).into_iter().peekable();
        let mut skipped = BTreeMap::new();
        self.bits = vec![0; texts.len().div_ceil(64)];
        for (bit, text) in texts.into_iter().enumerate() {
            let next = old.next_if(|(known, _)| *known == text).map(|(_, entry)| entry);
            let known = next.or_else(|| skipped.remove(&text)).or_else(|| {
                skipped.extend(std::iter::from_fn(|| old.next_if(|(known, _)| *known != text)));
                old.next().map(|(_, entry)| entry)
            });
            let entry = known.unwrap_or_else(|| Entry::new(&text));
            self.bits[bit / 64] |= u64::from(entry.holds) << (bit % 64);
            self.entries.push((text, entry));
        }
        for gone in skipped.into_values().chain(old.map(|(_, entry)| entry)).filter(|gone| gone.holds) {
            self.note(Entry { holds: false, ..gone });
        }
    }

    /// Takes the bits of a frame.
    pub(crate) fn follow(&mut self, words: &[u64]) {
        self.bits.resize(self.entries.len().div_ceil(64), 0);
        for index in 0..self.bits.len() {
            let mut flipped = self.bits[index] ^ words.get(index).copied().unwrap_or(0);
            while flipped != 0 {
                self.flip(64 * index + flipped.trailing_zeros() as usize);
                flipped &= flipped - 1;
            }
        }
    }

    fn flip(&mut self, bit: usize) {
        let Some((_, entry)) = self.entries.get_mut(bit) else { return };
        entry.holds = !entry.holds;
        self.bits[bit / 64] ^= 1 << (bit % 64);
        let entry = entry.clone();
        self.note(entry);
    }

    /// Brings the sets up to date with an entry whose bit has changed.
    fn note(&mut self, Entry { fact, is_marker, holds }: Entry) {
        let Some(fact) = fact else { return };
        let facts = if is_marker {
            &mut self.unknown
        } else {
            *self.changes.entry(fact.predicate.clone()).or_default() += 1;
            &mut Arc::make_mut(&mut self.state).facts
        };
        if holds {
            facts.insert(fact);
        } else {
            facts.remove(&fact);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_holds_follows_frames_growth_and_new_numberings() {
        let texts = |names: &str| Vec::from_iter(names.chars().map(|name| format!("(at {name})")));
        let holding = |table: &FactTable| Vec::from_iter(table.holding().iter().map(ToString::to_string));
        let mut table = FactTable::default();
        table.extend(0, &texts("abc"));
        table.follow(&[0b101]);
        assert_eq!(holding(&table), texts("ac"));
        table.extend(4, &texts("e"));
        table.extend(2, &texts("cd"));
        table.follow(&[0b1110]);
        assert_eq!(holding(&table), texts("bcd"));
        table.renumber(texts("edb"));
        table.follow(&[0b11]);
        assert_eq!(holding(&table), texts("de"));
        assert_eq!(table.changes_of(&Name::new("at")), 8);
        table.renumber(texts("dfg"));
        assert_eq!(holding(&table), texts("d"));
    }
}
