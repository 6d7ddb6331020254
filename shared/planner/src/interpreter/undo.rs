//! Taking changes of a state back, at a cost that does not grow with the state.

use std::collections::BTreeMap;

use lamma_pddl::ast::GroundAtom;

use super::{Change, WorldState};

/// The former values of what has changed in a state.
#[derive(Debug, Default)]
pub struct UndoLog {
    facts: BTreeMap<GroundAtom, bool>,
    values: BTreeMap<GroundAtom, Option<f64>>,
}

impl UndoLog {
    /// Notes a number that is about to change.
    pub fn note_number(&mut self, state: &WorldState, term: GroundAtom) {
        let value = state.values.get(&term).copied();
        self.values.entry(term).or_insert(value);
    }

    /// Notes the facts of a change that has been made.
    pub fn note_facts(&mut self, change: &Change) {
        for fact in &change.added {
            self.facts.entry(fact.clone()).or_insert(false);
        }
        for fact in &change.deleted {
            self.facts.entry(fact.clone()).or_insert(true);
        }
    }

    /// The facts that have changed, also those that have changed back.
    pub fn facts(&self) -> impl Iterator<Item = &GroundAtom> {
        self.facts.keys()
    }

    /// Makes the state as it was.
    pub fn revert(self, state: &mut WorldState) {
        for (fact, held) in self.facts {
            if held {
                state.facts.insert(fact);
            } else {
                state.facts.remove(&fact);
            }
        }
        for (term, value) in self.values {
            match value {
                Some(value) => state.values.insert(term, value),
                None => state.values.remove(&term),
            };
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::parse_ground_atom;

    use super::super::state::Effects;
    use super::*;

    #[test]
    fn several_changes_of_the_same_facts_and_numbers_are_taken_back() {
        let [here, there, charge, count] =
            ["(at a)", "(at b)", "(charge)", "(count)"].map(|text| parse_ground_atom(text).unwrap());
        let before = WorldState { facts: [here.clone()].into(), values: [(charge.clone(), 9.0)].into() };
        let mut state = before.clone();
        let mut log = UndoLog::default();
        for (from, to, value) in [(&here, &there, 1.0), (&there, &here, 2.0), (&here, &there, 3.0)] {
            log.note_number(&state, charge.clone());
            log.note_number(&state, count.clone());
            let values = [(charge.clone(), value), (count.clone(), value)].into();
            log.note_facts(&state.change(Effects {
                adds: [to.clone()].into(),
                deletes: [from.clone()].into(),
                values,
            }));
        }
        assert_ne!(state, before);
        log.revert(&mut state);
        assert_eq!(state, before);
    }
}
