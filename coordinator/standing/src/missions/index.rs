//! The indices of the open missions. With them, the work for one input or one order does not grow with the number of
//! missions. `Missions` files a mission again after each change.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_protocol::Tick;

use super::escalation::Approach;
use super::mission::{Key, Mission};
use super::phase::Phase;
use crate::api::State;

/// Where a mission is filed.
#[derive(Clone, Debug, Default)]
pub(super) struct Filing {
    is_unusual: bool,
    /// Of an active submission: its rank, and whether it is queued.
    standing: Option<(i64, bool)>,
    expiry: Option<Tick>,
    objects: BTreeSet<Name>,
}

#[derive(Debug, Default)]
pub(super) struct Index {
    /// See [`is_plain`].
    pub unusual: BTreeSet<Key>,
    /// The active submissions: rank, whether it is queued, and key.
    active: BTreeSet<(i64, bool, Key)>,
    /// By the end of their time limits.
    expiries: BTreeSet<(Tick, Key)>,
    /// The submissions by the objects that their goals name.
    objects: BTreeSet<(Name, Key)>,
}

/// Whether a mission is an order like most in a large team: it waits for a robot or has one, its jobs come from bids, and
/// it has no option that a turn has to follow. All others are *unusual*.
fn is_plain(mission: &Mission) -> bool {
    let is_dispatched = matches!(mission.phase, Phase::Ready(_) | Phase::Running(_))
        && mission.escalation.approach == Approach::Bids
        && mission.escalation.reserved.is_empty()
        && mission.not_before.is_none();
    let recurs = mission.is_series()
        || mission.series.is_some()
        || mission.turns.last > 0
        || mission.status.submission.again
        || mission.owes_renewal;
    let is_restricted = !mission.bans().is_empty() || !mission.revoked.is_empty() || mission.is_diverted;
    is_dispatched
        && !recurs
        && !is_restricted
        && !mission.stays()
        && mission.ledger.found().is_empty()
        && !mission.subgoals().any(|subgoal| subgoal.goal.has_quantifier())
}

/// Replaces the entry that is `filed` in an index by the `present` one.
fn refile<T: Copy + PartialEq, E: Ord>(
    index: &mut BTreeSet<E>,
    filed: &mut Option<T>,
    present: Option<T>,
    entry: impl Fn(T) -> E,
) {
    if *filed != present {
        if let Some(old) = std::mem::replace(filed, present) {
            index.remove(&entry(old));
        }
        index.extend(present.map(entry));
    }
}

impl Index {
    /// Follows any change of a mission but that of the objects which its goal names.
    pub fn file(&mut self, mission: &mut Mission) {
        let standing = (mission.is_active() && !mission.is_chore())
            .then(|| (mission.rank(), mission.status.state == State::Queued));
        let expiry = mission.status.submission.time_limit_ms.map(|ms| mission.submitted.after_ms(ms));
        self.set(mission, !is_plain(mission), standing, expiry);
    }

    pub fn file_objects(&mut self, mission: &mut Mission) {
        let objects = mission.objects().filter(|_| !mission.is_chore()).collect();
        self.set_objects(mission, objects);
    }

    pub fn remove(&mut self, mission: &mut Mission) {
        self.set(mission, false, None, None);
        self.set_objects(mission, BTreeSet::new());
    }

    fn set(
        &mut self,
        mission: &mut Mission,
        is_unusual: bool,
        standing: Option<(i64, bool)>,
        expiry: Option<Tick>,
    ) {
        let (key, filed) = (mission.key, &mut mission.filing);
        if std::mem::replace(&mut filed.is_unusual, is_unusual) != is_unusual {
            if is_unusual {
                self.unusual.insert(key)
            } else {
                self.unusual.remove(&key)
            };
        }
        refile(&mut self.active, &mut filed.standing, standing, |(rank, is_queued)| (rank, is_queued, key));
        refile(&mut self.expiries, &mut filed.expiry, expiry, |at| (at, key));
    }

    fn set_objects(&mut self, mission: &mut Mission, objects: BTreeSet<Name>) {
        let (key, filed) = (mission.key, &mut mission.filing.objects);
        for gone in filed.difference(&objects) {
            self.objects.remove(&(gone.clone(), key));
        }
        self.objects.extend(objects.difference(filed).map(|new| (new.clone(), key)));
        *filed = objects;
    }

    pub fn active_count(&self) -> usize {
        self.active.len()
    }

    /// The oldest active submission of a lower rank.
    pub fn oldest_below(&self, rank: i64) -> Option<Key> {
        let next_class = |&(rank, is_queued, _): &(i64, bool, Key)| {
            self.active.range((rank, is_queued, Key::MAX)..).next()
        };
        let oldest_of_each = std::iter::successors(self.active.first(), |entry| next_class(entry));
        oldest_of_each.take_while(|(own, ..)| *own < rank).map(|(.., key)| *key).min()
    }

    /// The oldest queued submission of this rank that is active.
    pub fn oldest_queued(&self, rank: i64) -> Option<Key> {
        self.active.range((rank, true, 0)..=(rank, true, Key::MAX)).next().map(|(.., key)| *key)
    }

    pub fn expired(&self, now: Tick) -> impl Iterator<Item = Key> {
        self.expiries.range(..=(now, Key::MAX)).map(|(_, key)| *key)
    }

    pub fn naming(&self, object: &Name) -> impl Iterator<Item = Key> + use<'_> {
        self.objects.range((object.clone(), 0)..=(object.clone(), Key::MAX)).map(|(_, key)| *key)
    }
}
