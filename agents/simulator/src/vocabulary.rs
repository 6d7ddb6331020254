//! Which bit of the frame stands for which fact.

use std::collections::BTreeMap;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::interpreter::{Change, WorldState};
use lamma_protocol::codec::MAX_FACT_TABLE_BYTES;

/// The table keeps facts that no longer hold, up to half the bytes of those that do and within these bounds.
const MIN_STALE_BYTES: usize = 256 << 10;
const MAX_STALE_BYTES: usize = MAX_FACT_TABLE_BYTES / 8;

/// Facts by bit, bits by fact, and the bits of the state. It grows when a fact becomes true for the first time, and a bit
/// keeps its meaning within a numbering. It follows the changes, so that an action costs what it changes and not what
/// the world holds.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct FactTable {
    bits: BTreeMap<GroundAtom, u32>,
    facts: Vec<String>,
    words: Vec<u64>,
    numbering: u64,
    /// The text of all facts, and of those that hold.
    total_bytes: usize,
    live_bytes: usize,
}

impl FactTable {
    /// The table of a state.
    pub fn of(state: &WorldState) -> Self {
        let mut table = FactTable::default();
        state.facts.iter().for_each(|fact| table.set(fact));
        table
    }

    /// The table in which the facts have this order.
    pub fn again(facts: Vec<GroundAtom>, numbering: u64, state: &WorldState) -> Self {
        let mut table = FactTable { numbering, ..FactTable::default() };
        facts.iter().for_each(|fact| table.set(fact));
        table.words.fill(0);
        table.live_bytes = 0;
        state.facts.iter().for_each(|fact| table.set(fact));
        // A stored table may have any size.
        table.compact_if_stale();
        table
    }

    /// Follows a change. True if the table has grown or was numbered afresh.
    pub fn change(&mut self, change: &Change) -> bool {
        let before = self.facts.len();
        for bit in change.deleted.iter().filter_map(|fact| self.bits.get(fact)) {
            if self.holds(*bit) {
                self.words[(bit / 64) as usize] &= !(1 << (bit % 64));
                self.live_bytes -= self.facts[*bit as usize].len();
            }
        }
        change.added.iter().for_each(|fact| self.set(fact));
        self.compact_if_stale() || self.facts.len() > before
    }

    /// Drops the facts that do not hold, if there are many. True if so.
    fn compact_if_stale(&mut self) -> bool {
        let allowed = (self.live_bytes / 2).clamp(MIN_STALE_BYTES, MAX_STALE_BYTES);
        if self.total_bytes - self.live_bytes <= allowed {
            return false;
        }
        self.compact();
        true
    }

    /// Keeps the facts that hold, under a new numbering. They stay in their order, so a reader can follow in one pass.
    pub(crate) fn compact(&mut self) {
        self.numbering += 1;
        let mut new_bits = vec![None; self.facts.len()];
        for (bit, text) in (0..).zip(std::mem::take(&mut self.facts)) {
            if self.holds(bit) {
                new_bits[bit as usize] = Some(self.facts.len() as u32);
                self.facts.push(text);
            }
        }
        self.bits.retain(|_, bit| new_bits[*bit as usize].map(|new| *bit = new).is_some());
        self.words = vec![u64::MAX; self.facts.len() / 64];
        let rest = self.facts.len() % 64;
        self.words.extend((rest > 0).then(|| (1 << rest) - 1));
        self.total_bytes = self.live_bytes;
    }

    fn holds(&self, bit: u32) -> bool {
        self.words[(bit / 64) as usize] >> (bit % 64) & 1 == 1
    }

    fn set(&mut self, fact: &GroundAtom) {
        let bit = match self.bits.get(fact) {
            Some(bit) => *bit,
            None => {
                // 2^32 facts do not fit into memory.
                let bit = self.facts.len() as u32;
                let text = fact.to_string();
                self.bits.insert(fact.clone(), bit);
                self.total_bytes += text.len();
                self.facts.push(text);
                self.words.resize(self.facts.len().div_ceil(64), 0);
                bit
            }
        };
        if !self.holds(bit) {
            self.words[(bit / 64) as usize] |= 1 << (bit % 64);
            self.live_bytes += self.facts[bit as usize].len();
        }
    }

    pub(crate) fn bit_of(&self, fact: &GroundAtom) -> Option<u32> {
        self.bits.get(fact).copied()
    }

    /// How often the table was compacted.
    pub(crate) fn numbering(&self) -> u64 {
        self.numbering
    }

    /// The size of the facts that hold, as text.
    pub(crate) fn live_bytes(&self) -> usize {
        self.live_bytes
    }

    pub fn facts(&self) -> &[String] {
        &self.facts
    }

    /// The state as bits.
    pub(crate) fn words(&self) -> &[u64] {
        &self.words
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fact(n: usize) -> GroundAtom {
        GroundAtom::new("at", [format!("x{n}")])
    }

    #[test]
    fn bits_follow_the_changes_and_keep_their_meaning() {
        let state = WorldState { facts: (0..70).map(fact).collect(), ..WorldState::default() };
        let mut table = FactTable::of(&state);
        let holds = |table: &FactTable, n: usize| {
            let bit = table.facts().iter().position(|f| *f == fact(n).to_string()).expect("known");
            table.words()[bit / 64] >> (bit % 64) & 1 == 1
        };
        let before = table.facts().to_vec();
        assert!(table.change(&Change { added: vec![fact(99)], deleted: vec![fact(7)], values: vec![] }));
        assert!(holds(&table, 99) && !holds(&table, 7) && holds(&table, 69));
        assert_eq!(table.facts()[..70], before);
        assert!(!table.change(&Change { added: vec![fact(7)], deleted: vec![], values: vec![] }), "known");
        assert!(holds(&table, 7));
        table.change(&Change { deleted: vec![fact(3), fact(99)], ..Change::default() });
        table.compact();
        let rest =
            WorldState { facts: (0..70).filter(|n| *n != 3).map(fact).collect(), ..WorldState::default() };
        assert_eq!(table, FactTable { numbering: 1, ..FactTable::of(&rest) });
    }

    #[test]
    fn the_table_follows_the_facts_that_hold_also_after_a_restart() {
        let long = |n: usize| GroundAtom::new("at", [format!("x{n:0>1000}")]);
        let step = |n: usize| Change { added: vec![long(n + 1)], deleted: vec![long(n)], values: vec![] };
        let state = |n: usize| WorldState { facts: [fact(1), long(n)].into(), ..WorldState::default() };
        let mut table = FactTable::of(&state(0));
        for n in 0..1000 {
            table.change(&step(n));
            assert!(table.facts().iter().map(String::len).sum::<usize>() < MIN_STALE_BYTES + 2000);
            assert_eq!(table.words().iter().map(|word| word.count_ones()).sum::<u32>(), 2);
        }
        assert_eq!(table.numbering(), 3);
        let stored = table.facts().iter().map(|text| lamma_pddl::parse_ground_atom(text).unwrap());
        let mut restarted = FactTable::again(stored.collect(), table.numbering(), &state(1000));
        for n in 1000..1300 {
            assert_eq!(restarted.change(&step(n)), table.change(&step(n)));
        }
        assert_eq!(restarted.numbering(), table.numbering());
        assert_eq!((restarted.facts(), restarted.words()), (table.facts(), table.words()));
    }
}
