//! The facts of static relations, by their first arguments.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::name::Name;

/// By subject: the other arguments of each fact.
pub(crate) type Pairs = BTreeMap<Name, BTreeSet<Vec<Name>>>;

/// The facts of some static relations. A fact's first argument is its *subject*.
#[derive(Clone, Debug, Default)]
pub struct Relations(Arc<Index>);

#[derive(Debug, Default)]
struct Index {
    /// By predicate.
    facts: BTreeMap<Name, Pairs>,
    /// The objects whose facts are known. Those that are added later have none here, and are quantified over in full.
    subjects: BTreeSet<Name>,
}

/// They only repeat facts of a problem, and are no part of a domain's text.
impl PartialEq for Relations {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Relations {}

impl Relations {
    pub(crate) fn new(facts: BTreeMap<Name, Pairs>, subjects: BTreeSet<Name>) -> Relations {
        Relations(Arc::new(Index { facts, subjects }))
    }

    /// The same relations with these facts in place of theirs, which are also all there are of the `further` subjects. Each
    /// fact is a predicate with its arguments.
    #[must_use]
    pub fn restated(
        &self,
        facts: impl Iterator<Item = (Name, Vec<Name>)>,
        further: &BTreeSet<String>,
    ) -> Relations {
        let mut all =
            BTreeMap::from_iter(self.0.facts.keys().map(|predicate| (predicate.clone(), Pairs::new())));
        for (predicate, args) in facts {
            if let (Some(pairs), Some((subject, others))) = (all.get_mut(&predicate), args.split_first()) {
                pairs.entry(subject.clone()).or_default().insert(others.to_vec());
            }
        }
        Relations::new(all, self.0.subjects.iter().cloned().chain(further.iter().map(Name::new)).collect())
    }

    /// Whether a predicate is one of them.
    pub fn has(&self, predicate: &Name) -> bool {
        self.0.facts.contains_key(predicate)
    }

    /// The other arguments of a subject's facts. `None` if they are not known.
    pub fn of_subject(&self, predicate: &Name, subject: &Name) -> Option<&BTreeSet<Vec<Name>>> {
        static NONE: BTreeSet<Vec<Name>> = BTreeSet::new();
        let by_subject = self.0.facts.get(predicate)?;
        self.0.subjects.contains(subject).then(|| by_subject.get(subject).unwrap_or(&NONE))
    }

    /// The other arguments of all facts about a subject, in any relation.
    pub fn related(&self, subject: &Name) -> impl Iterator<Item = &Name> {
        self.0.facts.values().filter_map(move |by_subject| by_subject.get(subject)).flatten().flatten()
    }

    /// Whether quantifiers would overlook this fact if it became true.
    pub fn would_overlook(&self, predicate: &Name, args: &[Name]) -> bool {
        let Some((subject, others)) = args.split_first() else { return false };
        self.of_subject(predicate, subject).is_some_and(|known| !known.contains(others))
    }
}
