//! What the team believes of hidden predicates. It never reads the truth: the arbiter tells it what was seen.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Hidden, marker, parse_ground_atom};
use lamma_planner::interpreter::Change;
use serde::{Deserialize, Serialize};

#[derive(Debug, Default)]
pub(crate) struct Belief {
    pub hidden: Hidden,
    /// What the team takes to hold, known or assumed.
    believed: BTreeSet<GroundAtom>,
    unknown: BTreeSet<GroundAtom>,
    /// By group: its believed fact.
    values: BTreeMap<GroundAtom, GroundAtom>,
    /// By group whose value nobody has seen: the candidates that are left, the likeliest first.
    searches: BTreeMap<GroundAtom, Vec<GroundAtom>>,
    /// The facts that were touched since the last [`Belief::take_news`], as they were then.
    touched: BTreeMap<GroundAtom, Stance>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct Stance {
    is_believed: bool,
    is_unknown: bool,
}

/// How the believed and the unknown facts have changed.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct News {
    pub believed: Change,
    pub unknown: Change,
}

impl News {
    /// The change of the fact table.
    pub fn published(&self) -> Change {
        let both = |facts: &[GroundAtom], unknown: &[GroundAtom]| {
            facts.iter().cloned().chain(unknown.iter().map(marker)).collect()
        };
        Change {
            added: both(&self.believed.added, &self.unknown.added),
            deleted: both(&self.believed.deleted, &self.unknown.deleted),
            values: Vec::new(),
        }
    }
}

/// A belief in the journal.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct StoredBelief {
    pub believed: Vec<String>,
    unknown: Vec<String>,
    /// Each group's name and arguments, and its candidates.
    searches: Vec<(Vec<String>, Vec<String>)>,
}

impl Belief {
    pub fn new(hidden: Hidden) -> Belief {
        Belief { hidden, ..Belief::default() }
    }

    pub(crate) fn unknown(&self) -> &BTreeSet<GroundAtom> {
        &self.unknown
    }

    pub(crate) fn believes(&self, fact: &GroundAtom) -> bool {
        self.believed.contains(fact)
    }

    /// The believed facts and the markers of the unknown ones.
    pub(crate) fn published(&self) -> impl Iterator<Item = GroundAtom> {
        self.believed.iter().cloned().chain(self.unknown.iter().map(marker))
    }

    /// The groups that have no candidate left.
    pub(crate) fn not_found(&self) -> impl Iterator<Item = &GroundAtom> {
        self.searches.iter().filter(|(_, candidates)| candidates.is_empty()).map(|(group, _)| group)
    }

    /// Makes an independent fact unknown.
    pub fn assume(&mut self, fact: &GroundAtom, holds: bool) {
        self.set(fact, Stance { is_believed: holds, is_unknown: true });
    }

    /// Makes a group unknown. Its candidates are in order of likelihood.
    pub(crate) fn search(&mut self, group: GroundAtom, candidates: Vec<GroundAtom>) {
        self.settle(&group, None);
        // The last candidate is known to be the one.
        let is_unknown = candidates.len() > 1;
        for (rank, fact) in candidates.iter().enumerate() {
            self.set(fact, Stance { is_believed: rank == 0, is_unknown });
        }
        self.values.extend(candidates.first().map(|first| (group.clone(), first.clone())));
        self.searches.insert(group, candidates);
    }

    /// Takes the value of a fact as known. Gives its group if that has lost the value which the team had seen.
    pub(crate) fn learn(&mut self, fact: &GroundAtom, holds: bool) -> Option<GroundAtom> {
        let Some(group) = self.hidden.group(fact) else {
            self.set(fact, Stance { is_believed: holds, is_unknown: false });
            return None;
        };
        if holds {
            self.settle(&group, Some(fact));
        } else if let Some(candidates) = self.searches.get(&group) {
            if candidates.contains(fact) {
                let others = candidates.iter().filter(|other| *other != fact).cloned().collect();
                self.search(group, others);
            }
        } else if self.believes(fact) {
            self.settle(&group, None);
            return Some(group);
        }
        None
    }

    /// A fact has held, and is known to have ended. So no other of its group holds.
    pub(crate) fn learn_end(&mut self, fact: &GroundAtom) {
        match self.hidden.group(fact) {
            Some(group) => self.settle(&group, None),
            None => drop(self.learn(fact, false)),
        }
    }

    /// Ends the search for a group, if there is one, and gives the group this value.
    fn settle(&mut self, group: &GroundAtom, value: Option<&GroundAtom>) {
        let candidates = self.searches.remove(group).unwrap_or_default();
        for fact in candidates.into_iter().chain(self.values.remove(group)) {
            self.set(&fact, Stance { is_believed: false, is_unknown: false });
        }
        if let Some(value) = value {
            self.set(value, Stance { is_believed: true, is_unknown: false });
            self.values.insert(group.clone(), value.clone());
        }
    }

    /// Forgets the facts and groups about objects that are gone.
    pub(crate) fn retain(&mut self, exists: impl Fn(&GroundAtom) -> bool) {
        let gone = Vec::from_iter(self.believed.union(&self.unknown).filter(|fact| !exists(fact)).cloned());
        for fact in &gone {
            self.learn(fact, false);
        }
        self.searches.retain(|group, _| exists(group));
    }

    fn stance(&self, fact: &GroundAtom) -> Stance {
        Stance { is_believed: self.believed.contains(fact), is_unknown: self.unknown.contains(fact) }
    }

    fn set(&mut self, fact: &GroundAtom, stance: Stance) {
        let before = self.stance(fact);
        if before == stance {
            return;
        }
        self.touched.entry(fact.clone()).or_insert(before);
        for (facts, is_in) in
            [(&mut self.believed, stance.is_believed), (&mut self.unknown, stance.is_unknown)]
        {
            if is_in {
                facts.insert(fact.clone());
            } else {
                facts.remove(fact);
            }
        }
    }

    /// What has changed since the last call.
    pub(crate) fn take_news(&mut self) -> News {
        let mut news = News::default();
        for (fact, before) in std::mem::take(&mut self.touched) {
            let now = self.stance(&fact);
            let note = |change: &mut Change, before: bool, now: bool| match (before, now) {
                (false, true) => change.added.push(fact.clone()),
                (true, false) => change.deleted.push(fact.clone()),
                _ => {}
            };
            note(&mut news.believed, before.is_believed, now.is_believed);
            note(&mut news.unknown, before.is_unknown, now.is_unknown);
        }
        news
    }

    pub(crate) fn stored(&self) -> StoredBelief {
        let search = |(group, candidates): (&GroundAtom, &Vec<GroundAtom>)| {
            let words = [&group.predicate].into_iter().chain(&group.args).map(ToString::to_string);
            (words.collect(), candidates.iter().map(ToString::to_string).collect())
        };
        StoredBelief {
            believed: self.believed.iter().map(ToString::to_string).collect(),
            unknown: self.unknown.iter().map(ToString::to_string).collect(),
            searches: self.searches.iter().map(search).collect(),
        }
    }

    /// The stored belief, as far as it is about these predicates.
    pub fn restored(hidden: Hidden, stored: &StoredBelief) -> Result<Belief, String> {
        let mut belief = Belief::new(hidden);
        let facts = |belief: &Belief, texts: &[String]| -> Result<Vec<GroundAtom>, String> {
            let mut facts = parse_all(texts)?;
            facts.retain(|fact| belief.hidden.of(fact).is_some());
            Ok(facts)
        };
        for fact in facts(&belief, &stored.believed)? {
            belief.learn(&fact, true);
        }
        for fact in facts(&belief, &stored.unknown)? {
            if belief.hidden.group(&fact).is_none() {
                belief.assume(&fact, belief.believes(&fact));
            }
        }
        for (words, candidates) in &stored.searches {
            let Some((predicate, args)) = words.split_first() else { continue };
            let group = GroundAtom::new(predicate.as_str(), args.iter().map(String::as_str));
            if belief.hidden.is_group(&group) {
                belief.search(group, facts(&belief, candidates)?);
            }
        }
        Ok(belief)
    }
}

pub(crate) fn parse_all(texts: &[String]) -> Result<Vec<GroundAtom>, String> {
    texts.iter().map(|text| parse_ground_atom(text).map_err(|error| error.to_string())).collect()
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::{Condition, TypedName};
    use lamma_pddl::{Assumption, HiddenPredicate, Prior};

    use super::*;

    fn at(place: &str) -> GroundAtom {
        GroundAtom::new("at", [place])
    }

    fn searching() -> Belief {
        let predicate = HiddenPredicate {
            params: vec![TypedName::new("p", "place")],
            among: Condition::TRUE,
            prior: Prior::Uniform,
            assumption: Assumption::OneOf(0),
            listed_groups: BTreeMap::new(),
            seen_when: Condition::TRUE,
        };
        let mut belief = Belief::new(Hidden([("at".into(), predicate)].into()));
        belief.search(at("?p"), vec![at("a"), at("b"), at("c")]);
        belief
    }

    fn shown(belief: &Belief) -> String {
        belief.published().map(|fact| fact.to_string()).collect()
    }

    #[test]
    fn misses_lead_to_the_next_candidate_then_to_the_last_and_then_to_none() {
        let mut belief = searching();
        assert_eq!(shown(&belief), "(at a)(?at a)(?at b)(?at c)");
        belief.learn(&at("a"), false);
        assert_eq!(shown(&belief), "(at b)(?at b)(?at c)");
        belief.learn(&at("c"), false);
        assert_eq!(shown(&belief), "(at b)");
        assert_eq!(belief.learn(&at("b"), false), None);
        assert_eq!(Vec::from_iter(belief.not_found()), [&at("?p")]);
    }

    #[test]
    fn a_hit_clears_the_rivals_and_can_turn_out_stale() {
        let mut belief = searching();
        belief.take_news();
        belief.learn(&at("elsewhere"), true);
        let news = belief.take_news();
        assert_eq!((news.believed.added, news.believed.deleted), (vec![at("elsewhere")], vec![at("a")]));
        assert_eq!(news.unknown.deleted.len(), 3);
        assert_eq!(belief.learn(&at("elsewhere"), false), Some(at("?p")));
    }

    #[test]
    fn a_stored_belief_goes_on_alike() {
        let mut belief = searching();
        belief.learn(&at("b"), false);
        let mut restored = Belief::restored(belief.hidden.clone(), &belief.stored()).unwrap();
        assert_eq!(shown(&restored), shown(&belief));
        restored.learn(&at("a"), false);
        assert_eq!(shown(&restored), "(at c)");
    }
}
