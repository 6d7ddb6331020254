//! The mission store: open missions, the most recent finished ones, and what has changed since it was journalled.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lamma_protocol::Tick;
use serde::{Deserialize, Serialize};

use super::api::{MissionStatus, State, Submission};
use crate::result::OutcomeKind;
use crate::understand::Understanding;

/// Missions that may be open at once.
pub const MAX_OPEN: usize = 1_000;
/// Finished missions that stay in memory and in the journal.
pub const MAX_FINISHED: usize = 500;

/// A mission's place in the order of submission.
pub(super) type Key = u64;

/// A mission that has not reached a final state.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Open {
    pub key: Key,
    pub status: MissionStatus,
    pub submitted: Tick,
    /// When it entered its state.
    pub since: Tick,
    /// `None` until its instruction is read.
    pub understanding: Option<Understanding>,
    /// The objects whose state its goal prescribes.
    pub subjects: BTreeSet<String>,
    /// Its intermediate sub-goals that have been reached.
    pub reached: BTreeSet<usize>,
    /// Its executor steps that are running or in doubt.
    pub attempts: BTreeSet<String>,
    /// Its steps that failed or were refused.
    pub failures: u32,
    /// More urgent missions that finished while this was the oldest behind them.
    pub overtaken: u32,
    /// How often in a row a plan that included it was not found.
    pub misfits: u32,
    /// The missions that it could not be planned with.
    pub behind: BTreeSet<Key>,
    /// A search has to tell whether it is possible by itself.
    pub needs_check: bool,
}

impl Open {
    pub fn id(&self) -> &str {
        &self.status.submission.id
    }

    pub fn is(&self, state: State) -> bool {
        self.status.state == state
    }

    pub fn age_ms(&self, now: Tick) -> f64 {
        now.since_us(self.submitted) as f64 / 1e3
    }

    pub fn is_overdue(&self, now: Tick) -> bool {
        self.status.submission.time_limit_ms.is_some_and(|limit| self.age_ms(now) >= limit as f64)
    }
}

/// Missions to insert or replace. Applied to an empty store, the changes of [`Store::snapshot`] rebuild it.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Changes {
    pub open: Vec<Open>,
    pub finished: Vec<(Key, MissionStatus)>,
}

#[derive(Debug, Default)]
pub(super) struct Store {
    open: BTreeMap<Key, Open>,
    finished: VecDeque<(Key, MissionStatus)>,
    next: Key,
    edited: BTreeSet<Key>,
    ended: Vec<(Key, MissionStatus)>,
    /// Changes that clients and the record have not been told.
    pub news: Vec<MissionStatus>,
}

impl Store {
    pub fn add(&mut self, submission: Submission, now: Tick) -> Key {
        let key = self.next;
        self.next += 1;
        let status = MissionStatus {
            submission,
            state: State::Queued,
            reason: None,
            outcome: None,
            assumptions: Vec::new(),
            robots: Vec::new(),
            first_step_ms: None,
            total_ms: None,
        };
        self.news.push(status.clone());
        let mission = Open {
            key,
            status,
            submitted: now,
            since: now,
            understanding: None,
            subjects: BTreeSet::new(),
            reached: BTreeSet::new(),
            attempts: BTreeSet::new(),
            failures: 0,
            overtaken: 0,
            misfits: 0,
            behind: BTreeSet::new(),
            needs_check: false,
        };
        self.open.insert(key, mission);
        self.edited.insert(key);
        key
    }

    /// The open missions, oldest first.
    pub fn open(&self) -> impl ExactSizeIterator<Item = &Open> {
        self.open.values()
    }

    pub fn keys(&self, wanted: impl Fn(&Open) -> bool) -> Vec<Key> {
        self.open().filter(|mission| wanted(mission)).map(|mission| mission.key).collect()
    }

    pub fn get(&self, key: Key) -> Option<&Open> {
        self.open.get(&key)
    }

    pub fn is(&self, key: Key, state: State) -> bool {
        self.get(key).is_some_and(|mission| mission.is(state))
    }

    pub fn all(&self) -> impl DoubleEndedIterator<Item = &MissionStatus> {
        let finished = self.finished.iter().map(|(_, status)| status);
        finished.chain(self.open.values().map(|mission| &mission.status))
    }

    pub fn find(&self, id: &str) -> Option<&MissionStatus> {
        self.all().rfind(|status| status.submission.id == id)
    }

    /// Changes a mission, if it is open.
    pub fn edit(&mut self, key: Key, change: impl FnOnce(&mut Open)) {
        let Some(mission) = self.open.get_mut(&key) else { return };
        let visible = |status: &MissionStatus| (status.state, status.reason.clone(), status.outcome);
        let before = visible(&mission.status);
        change(mission);
        if visible(&mission.status) != before {
            self.news.push(mission.status.clone());
        }
        self.edited.insert(key);
    }

    /// Moves a mission to a state that is not final.
    pub fn set(&mut self, key: Key, state: State, reason: Option<String>, now: Tick) {
        if self.get(key).is_some_and(|mission| !mission.is(state) || mission.status.reason != reason) {
            self.edit(key, |mission| {
                mission.since = now;
                (mission.status.state, mission.status.reason, mission.status.outcome) = (state, reason, None);
            });
        }
    }

    /// Moves a mission to a final state.
    pub fn end(&mut self, key: Key, state: State, outcome: OutcomeKind, reason: Option<String>, now: Tick) {
        let Some(mission) = self.open.remove(&key) else { return };
        let total_ms = Some(mission.age_ms(now));
        let status = MissionStatus { state, outcome: Some(outcome), reason, total_ms, ..mission.status };
        self.news.push(status.clone());
        self.ended.push((key, status.clone()));
        self.apply(Changes { open: Vec::new(), finished: vec![(key, status)] });
    }

    pub fn has_changes(&self) -> bool {
        !self.edited.is_empty() || !self.ended.is_empty()
    }

    pub fn take_changes(&mut self) -> Changes {
        let edited = std::mem::take(&mut self.edited);
        let open = edited.iter().filter_map(|key| self.open.get(key)).cloned().collect();
        Changes { open, finished: std::mem::take(&mut self.ended) }
    }

    pub fn snapshot(&self) -> Changes {
        Changes { open: self.open().cloned().collect(), finished: self.finished.iter().cloned().collect() }
    }

    pub fn apply(&mut self, changes: Changes) {
        for mission in changes.open {
            self.next = self.next.max(mission.key + 1);
            self.open.insert(mission.key, mission);
        }
        for (key, status) in changes.finished {
            self.next = self.next.max(key + 1);
            self.open.remove(&key);
            if self.finished.len() == MAX_FINISHED {
                self.finished.pop_front();
            }
            self.finished.push_back((key, status));
        }
    }
}
