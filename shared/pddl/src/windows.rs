//! Changes the timed literals of a task that is under way.

use std::collections::{BTreeMap, BTreeSet};

use crate::timing::{TimedLiteral, Timing};
use crate::{Relations, parse_ground_atom};

impl Timing {
    /// The same, in which these changes replace the timed literals of their facts.
    #[must_use]
    pub fn with_windows<'a>(&self, windows: impl Iterator<Item = (&'a str, Vec<(f64, bool)>)>) -> Timing {
        let windows = BTreeMap::from_iter(
            windows.filter_map(|(fact, changes)| Some((parse_ground_atom(fact).ok()?, changes))),
        );
        let mut timing = self.clone();
        timing.literals.retain(|literal| !windows.contains_key(&literal.atom));
        for (atom, changes) in windows {
            let literal = |(time, holds)| TimedLiteral { time, atom: atom.clone(), holds };
            timing.literals.extend(changes.into_iter().map(literal));
        }
        timing
    }
}

impl Relations {
    /// The same, in which these facts replace all others. They are also all there are of the `further` subjects.
    #[must_use]
    pub fn with_order(&self, facts: &BTreeSet<String>, further: &BTreeSet<String>) -> Relations {
        let facts = facts.iter().filter_map(|text| parse_ground_atom(text).ok());
        self.restated(facts.map(|fact| (fact.predicate, fact.args)), further)
    }
}
