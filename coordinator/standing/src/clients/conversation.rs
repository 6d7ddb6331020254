//! What a standing team remembers of what it was told: the last submissions, and the readings of open questions.

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::language::turn::Directive;
use lamma_planning::mission::understand::MissionSpec;
use serde::{Deserialize, Serialize};

use crate::missions::Key;

/// A follow-up is read soon after its submission, so few submissions of its client are needed.
const RECENT: usize = 64;
/// So many of the clients that have spoken last are remembered. Each MCP connection is a new one.
const MOST_CLIENTS: usize = 16;
/// The readings of so many questions are kept. Older questions can be answered in words.
pub(crate) const MOST_QUESTIONS: usize = 100;

/// One submission.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Exchange {
    pub id: String,
    /// Who has handed it in. Older journals do not say, and no follow-up refers to their submissions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// No follow-up refers to it: it is a series' occurrence, or too old. It is kept while something of it waits.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_aside: bool,
    /// What its instruction was taken to mean.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mission: Option<MissionSpec>,
    /// Where its objects were when it began, as facts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub origins: Option<Vec<String>>,
    /// The readings that wait for an answer.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub offered: Vec<Directive>,
    /// What is done once the arbiter has accepted its rule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pending: Option<Directive>,
}

/// For the journal: exchanges to replace, or to forget.
pub(crate) type Changes = Vec<(Key, Option<Exchange>)>;

#[derive(Debug, Default)]
pub(crate) struct Conversation {
    exchanges: BTreeMap<Key, Exchange>,
    changed: BTreeSet<Key>,
}

impl Conversation {
    pub(crate) fn begin(&mut self, key: Key, id: &str, client: Option<String>) {
        self.exchanges.insert(key, Exchange { id: id.to_owned(), client, ..Exchange::default() });
        self.changed.insert(key);
        self.prune();
    }

    fn prune(&mut self) {
        let mut submissions: BTreeMap<&Option<String>, usize> = BTreeMap::new();
        let mut questions = 0;
        let (mut aged, mut stale) = (Vec::new(), Vec::new());
        for (key, exchange) in self.all().rev() {
            questions += usize::from(!exchange.offered.is_empty());
            let has_room = submissions.len() < MOST_CLIENTS || submissions.contains_key(&exchange.client);
            if has_room && !exchange.is_aside {
                let count = submissions.entry(&exchange.client).or_default();
                *count += 1;
                if *count <= RECENT {
                    continue;
                }
            }
            let is_asked = !exchange.offered.is_empty() && questions <= MOST_QUESTIONS;
            if !is_asked && exchange.pending.is_none() {
                stale.push(key);
            } else if !exchange.is_aside {
                aged.push(key);
            }
        }
        // The submissions after it may be forgotten, so it must not pass for its client's last one.
        for key in aged {
            self.exchanges.entry(key).and_modify(|exchange| exchange.is_aside = true);
            self.changed.insert(key);
        }
        for key in stale {
            self.forget(key);
        }
    }

    pub(crate) fn forget(&mut self, key: Key) {
        if self.exchanges.remove(&key).is_some() {
            self.changed.insert(key);
        }
    }

    pub(crate) fn get(&self, key: Key) -> Option<&Exchange> {
        self.exchanges.get(&key)
    }

    pub fn all(&self) -> impl DoubleEndedIterator<Item = (Key, &Exchange)> {
        self.exchanges.iter().map(|(key, exchange)| (*key, exchange))
    }

    /// What the same client has submitted before an exchange.
    pub fn before(&self, key: Key) -> Option<(Key, &Exchange)> {
        let client = self.get(key).filter(|exchange| !exchange.is_aside)?.client.as_ref()?;
        let mut earlier = self.exchanges.range(..key).rev().map(|(key, exchange)| (*key, exchange));
        earlier.find(|(_, exchange)| !exchange.is_aside && exchange.client.as_ref() == Some(client))
    }

    /// Changes an exchange, or sets one aside for a mission that has none.
    pub(crate) fn edit(&mut self, key: Key, id: &str, change: impl FnOnce(&mut Exchange)) {
        let fresh = || Exchange { id: id.to_owned(), is_aside: true, ..Exchange::default() };
        let exchange = self.exchanges.entry(key).or_insert_with(fresh);
        change(exchange);
        self.changed.insert(key);
        if exchange.is_aside {
            self.prune();
        }
    }

    pub(crate) fn has_changes(&self) -> bool {
        !self.changed.is_empty()
    }

    /// What has changed since the last call, or with `whole` everything.
    pub(crate) fn take_changes(&mut self, whole: bool) -> Changes {
        let mut keys = std::mem::take(&mut self.changed);
        if whole {
            keys = self.exchanges.keys().copied().collect();
        }
        keys.into_iter().map(|key| (key, self.exchanges.get(&key).cloned())).collect()
    }

    pub fn apply(&mut self, changes: Changes) {
        for (key, exchange) in changes {
            match exchange {
                Some(exchange) => self.exchanges.insert(key, exchange),
                None => self.exchanges.remove(&key),
            };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_outlives_a_stream_of_missions_and_the_journal_rebuilds_it() {
        let mut live = Conversation::default();
        let mut replayed = Conversation::default();
        live.begin(0, "asked", Some("a".into()));
        live.edit(0, "asked", |exchange| exchange.offered = vec![Directive::default()]);
        for key in 1..1_000 {
            live.begin(key, "other", Some("a".into()));
            replayed.apply(live.take_changes(false));
        }
        assert_eq!(replayed.exchanges, live.exchanges);
        assert_eq!(live.exchanges.len(), RECENT + 1);
        assert_eq!(live.get(0).unwrap().offered.len(), 1);
        assert_eq!(live.before(999).map(|(key, _)| key), Some(998));
        assert!(live.before(1_000 - RECENT as Key).is_none(), "the question is not the mission before it");
    }

    #[test]
    fn a_busy_client_hides_no_submission_of_another_and_clients_are_bounded() {
        let mut conversation = Conversation::default();
        conversation.begin(0, "mine", Some("quiet".into()));
        for key in 1..1_000 {
            conversation.begin(key, "other", Some("busy".into()));
        }
        conversation.begin(1_000, "follow-up", Some("quiet".into()));
        assert_eq!(conversation.before(1_000).map(|(key, _)| key), Some(0));
        for key in 1_001..2_000 {
            conversation.begin(key, "first", Some(key.to_string()));
            assert!(conversation.before(key).is_none());
        }
        assert_eq!(conversation.exchanges.len(), MOST_CLIENTS);
    }

    #[test]
    fn the_offers_of_a_series_are_bounded_and_hide_no_submission() {
        let mut conversation = Conversation::default();
        conversation.begin(0, "last", Some("a".into()));
        for key in 1..1_000 {
            conversation.edit(key, "series", |exchange| exchange.offered = vec![Directive::default()]);
        }
        assert_eq!(conversation.exchanges.len(), MOST_QUESTIONS + 1);
        conversation.begin(1_000, "follow-up", Some("a".into()));
        assert_eq!(conversation.before(1_000).map(|(key, _)| key), Some(0));
    }
}
