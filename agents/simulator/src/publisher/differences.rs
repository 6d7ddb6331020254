//! The facts that the last disturbances have changed, by their bits. With these the coordinator need not compare whole
//! states after an observation.

use std::collections::VecDeque;

use lamma_planner::interpreter::Change;

use crate::vocabulary::FactTable;

/// A frame tells of so many disturbances, each of at most so many facts. A reader that needs more reads the state.
const MOST_DISTURBANCES: usize = 64;
const MOST_FACTS: usize = 16;

#[derive(Default)]
pub(crate) struct Differences {
    /// Those of consecutive disturbances, the newest last.
    bits: VecDeque<Vec<u32>>,
    /// The number of the newest, and the table's numbering at that time.
    newest: (u64, u64),
}

impl Differences {
    /// The disturbance with this number has done nothing but this change, which the table has followed.
    pub(crate) fn note(&mut self, number: u64, change: &Change, table: &FactTable) {
        let facts = change.added.iter().chain(&change.deleted);
        if !change.values.is_empty() || facts.clone().count() > MOST_FACTS {
            return;
        }
        let Some(bits) = facts.map(|fact| table.bit_of(fact)).collect() else { return };
        if self.newest != (number - 1, table.numbering()) {
            self.bits.clear();
        }
        if self.bits.len() == MOST_DISTURBANCES {
            self.bits.pop_front();
        }
        self.bits.push_back(bits);
        self.newest = (number, table.numbering());
    }

    /// Those of the disturbances that lead up to this one without a gap.
    pub(crate) fn up_to(&self, number: u64, table: &FactTable) -> Vec<Vec<u32>> {
        if self.newest == (number, table.numbering()) { self.bits.clone().into() } else { Vec::new() }
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::GroundAtom;

    use super::*;

    #[test]
    fn another_kind_of_disturbance_or_a_new_numbering_ends_the_list() {
        let (mut table, mut differences) = (FactTable::default(), Differences::default());
        let mut observe = |number: u64, object: &str| {
            let change = Change { added: vec![GroundAtom::new("wet", [object])], ..Change::default() };
            table.change(&change);
            differences.note(number, &change, &table);
            differences.up_to(number, &table)
        };
        observe(1, "a");
        assert_eq!(observe(2, "b"), [[0], [1]]);
        assert_eq!(observe(4, "c"), [[2]]);
        assert!(differences.up_to(5, &table).is_empty());
        table.compact();
        assert!(differences.up_to(4, &table).is_empty());
    }
}
