//! The facts that a standing team's recent missions have asked for, such as a finished plate at its output. The work for
//! one mission should *spare* those of the others: leave them true.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use lamma_pddl::ast::GroundAtom;

/// So many facts are remembered.
const MOST: usize = 4_000;

/// Oldest first. A clone is cheap.
#[derive(Clone, Debug, Default)]
pub struct GoalFacts(Arc<VecDeque<GroundAtom>>);

impl GoalFacts {
    pub fn note(&mut self, facts: Vec<GroundAtom>) {
        if !facts.is_empty() {
            let all = Arc::make_mut(&mut self.0);
            all.extend(facts);
            all.drain(..all.len().saturating_sub(MOST));
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Those of these facts that have been asked for.
    pub(crate) fn among(&self, facts: &BTreeSet<GroundAtom>) -> BTreeSet<GroundAtom> {
        self.0.iter().filter(|fact| !facts.is_empty() && facts.contains(fact)).cloned().collect()
    }
}
