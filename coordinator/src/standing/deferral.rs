//! Missions whose plan would stand still until a timed literal, such as an opening hour.
//!
//! A committed plan holds the places on its way. So beside other missions, such a mission stays queued until it is nearly due.

use super::Standing;
use super::admission::independent;
use super::api::State;
use super::store::{Hold, Key, Open};

impl Standing {
    /// Whether other missions are under way or being planned.
    pub(super) fn has_company(&self, key: Key) -> bool {
        let (eligible, _) = independent(&self.store);
        let is_active = |it: &Open| it.hold == Some(Hold::Planning) || eligible.contains(&it.key);
        self.store.submitted().any(|it| it.key != key && it.competes() && is_active(it))
    }

    /// Holds the missions that are not due while others have work, and lets them go on otherwise. A logical clock advances
    /// only by steps, so there the plan itself has to bring the time about.
    pub(super) fn defer_early_missions(&mut self) {
        let competing = self.store.open().filter(|mission| mission.competes());
        let mut early = Vec::from_iter(competing.filter_map(|it| Some((it.not_before?, it.key))));
        early.sort_by(|a, b| a.0.total_cmp(&b.0));
        for (due, key) in early {
            let is_due = due <= self.core.logical_time();
            let has_to_wait = !is_due && self.has_company(key);
            let hold = self.store.get(key).and_then(|mission| mission.hold);
            if has_to_wait && hold.is_none() {
                let why = format!("waits for a timed literal, and goes on at time {due:.0}");
                self.store.set(key, State::Queued, Some(why), self.core.now());
                self.store.edit(key, |mission| {
                    mission.hold = Some(Hold::Deferred);
                    mission.prepared = None;
                });
            } else if !has_to_wait && (is_due || hold == Some(Hold::Deferred)) {
                self.end_deferral(key);
            }
        }
    }

    pub(super) fn end_deferral(&mut self, key: Key) {
        self.store.edit(key, |mission| {
            mission.not_before = None;
            mission.hold.take_if(|hold| *hold == Hold::Deferred);
        });
    }
}
