//! The facts that an instruction may be read against under hidden state.

use std::collections::BTreeSet;

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::marked;

/// The facts of a table without its markers, and without those that they show to be only assumed.
pub fn known_facts(table: &BTreeSet<GroundAtom>) -> BTreeSet<GroundAtom> {
    let mut known = table.clone();
    for entry in table {
        if let Some(unknown) = marked(&entry.to_string()) {
            known.remove(entry);
            known.remove(&unknown);
        }
    }
    known
}

#[cfg(test)]
mod tests {
    use lamma_pddl::marker;

    use super::*;

    #[test]
    fn an_assumed_fact_is_not_known() {
        let [seen, assumed, rival] = ["a", "b", "c"].map(|place| GroundAtom::new("at", [place]));
        let table = [marker(&assumed), marker(&rival), assumed, seen.clone()].into();
        assert_eq!(known_facts(&table), [seen].into());
    }
}
