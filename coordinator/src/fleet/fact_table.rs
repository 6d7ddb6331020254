//! The coordinator's copy of the arbiter's fact table. Only facts that are new are parsed, and the set of those that hold
//! is kept up to date, since a standing team gets a new table for each object that comes or goes.

use std::collections::BTreeSet;

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::internal::marked;
use lamma_pddl::parse_ground_atom;

#[derive(Debug, Default)]
pub(super) struct FactTable {
    /// By bit, each with its text as the arbiter has written it.
    entries: Vec<(String, Entry)>,
    holding: BTreeSet<GroundAtom>,
    /// The hidden facts that nobody has seen.
    unknown: BTreeSet<GroundAtom>,
}

#[derive(Debug, Default)]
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

    pub fn holding(&self) -> &BTreeSet<GroundAtom> {
        &self.holding
    }

    pub fn unknown(&self) -> &BTreeSet<GroundAtom> {
        &self.unknown
    }

    /// Takes the facts from the bit `first` on, unless that would leave a gap.
    pub fn extend(&mut self, first: usize, texts: &[String]) {
        let Some(known) = self.len().checked_sub(first) else { return };
        self.entries.extend(texts.iter().skip(known).map(|text| (text.clone(), Entry::new(text))));
    }

    /// Takes a table in which the facts have other bits.
    pub fn renumber(&mut self, texts: Vec<String>) {
        let mut old = std::mem::take(&mut self.entries);
        old.sort_by(|a, b| a.0.cmp(&b.0));
        for text in texts {
            let entry = match old.binary_search_by(|(known, _)| known.cmp(&text)) {
                Ok(at) => std::mem::take(&mut old[at].1),
                Err(_) => Entry::new(&text),
            };
            self.entries.push((text, entry));
        }
        for (_, gone) in old.iter().filter(|(_, gone)| gone.holds) {
            let facts = if gone.is_marker { &mut self.unknown } else { &mut self.holding };
            if let Some(fact) = &gone.fact {
                facts.remove(fact);
            }
        }
    }

    /// Takes the bits that are set in a frame, in ascending order.
    pub fn follow(&mut self, bits: impl Iterator<Item = u32>) {
        let mut bits = bits.peekable();
        for (bit, (_, entry)) in (0..).zip(&mut self.entries) {
            let holds = bits.next_if_eq(&bit).is_some();
            let held = std::mem::replace(&mut entry.holds, holds);
            let facts = if entry.is_marker { &mut self.unknown } else { &mut self.holding };
            match &entry.fact {
                Some(fact) if holds && !held => drop(facts.insert(fact.clone())),
                Some(fact) if held && !holds => drop(facts.remove(fact)),
                _ => {}
            }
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
        table.follow([0, 2].into_iter());
        assert_eq!(holding(&table), texts("ac"));
        table.extend(4, &texts("e"));
        table.extend(2, &texts("cd"));
        table.follow([1, 2, 3].into_iter());
        assert_eq!(holding(&table), texts("bcd"));
        table.renumber(texts("edb"));
        table.follow([0, 1].into_iter());
        assert_eq!(holding(&table), texts("de"));
    }
}
