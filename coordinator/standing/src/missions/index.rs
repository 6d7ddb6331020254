//! The indices of the open missions. With them, the work for one input or one order does not grow with the number of
//! missions. `Missions` files a mission again after each change.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_protocol::Tick;

use super::escalation::Approach;
use super::mission::{Key, Mission};
use super::phase::Phase;
use crate::api::State;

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
    pub(crate) fn file(&mut self, mission: &mut Mission) {
        let standing = (mission.is_active() && !mission.is_chore())
            .then(|| (mission.rank(), mission.status.state == State::Queued));
        let expiry = mission.status.submission.time_limit_ms.map(|ms| mission.submitted.after_ms(ms));
        self.set(mission, !is_plain(mission), standing, expiry);
    }

    pub(crate) fn file_objects(&mut self, mission: &mut Mission) {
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

    pub(crate) fn active_count(&self) -> usize {
        self.active.len()
    }

    /// The oldest active submission of a lower rank.
    pub(crate) fn oldest_below(&self, rank: i64) -> Option<Key> {
        let next_class = |&(rank, is_queued, _): &(i64, bool, Key)| {
            self.active.range((rank, is_queued, Key::MAX)..).next()
        };
        let oldest_of_each = std::iter::successors(self.active.first(), |entry| next_class(entry));
        oldest_of_each.take_while(|(own, ..)| *own < rank).map(|(.., key)| *key).min()
    }

    /// The oldest queued submission of this rank that is active.
    pub(crate) fn oldest_queued(&self, rank: i64) -> Option<Key> {
        self.active.range((rank, true, 0)..=(rank, true, Key::MAX)).next().map(|(.., key)| *key)
    }

    pub(crate) fn expired(&self, now: Tick) -> impl Iterator<Item = Key> {
        self.expiries.range(..=(now, Key::MAX)).map(|(_, key)| *key)
    }

    pub(crate) fn naming(&self, object: &Name) -> impl Iterator<Item = Key> + use<'_> {
        self.objects.range((object.clone(), 0)..=(object.clone(), Key::MAX)).map(|(_, key)| *key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Objective, Submission};

    fn order(key: Key, priority: i32) -> Mission {
        let submission = Submission { priority, ..Submission::new("order", Objective::Goal(String::new())) };
        let mut mission = Mission::new(key, submission, Tick(0));
        mission.phase = Phase::Ready(None);
        mission
    }

    #[test]
    fn the_oldest_below_a_rank_is_found_among_all_lower_ranks() {
        let mut index = Index::default();
        let mut missions = [order(0, 2), order(1, 1), order(2, 0), order(3, 1)];
        missions.iter_mut().for_each(|mission| index.file(mission));
        let oldest_below = |index: &Index, priority| index.oldest_below(order(9, priority).rank());
        assert_eq!(
            [0, 1, 2, 3].map(|priority| oldest_below(&index, priority)),
            [None, Some(2), Some(1), Some(0)]
        );
        index.remove(&mut missions[1]);
        assert_eq!((oldest_below(&index, 2), index.active_count()), (Some(2), 3));
    }

    #[test]
    fn a_mission_is_filed_again_after_a_change() {
        let (mut index, mut mission) = (Index::default(), order(7, 0));
        mission.status.submission.time_limit_ms = Some(5);
        index.file(&mut mission);
        assert!(index.unusual.is_empty() && index.expired(Tick(5_000)).eq([7]));
        (mission.phase, mission.submitted) = (Phase::Checking(None), Tick(1_000));
        index.file(&mut mission);
        assert!(index.unusual.contains(&7) && index.expired(Tick(5_000)).next().is_none());
        index.remove(&mut mission);
        assert!(index.unusual.is_empty() && index.expired(Tick(6_000)).next().is_none());
    }
}
