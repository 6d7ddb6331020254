//! Missions whose plan would stand still until a timed literal, such as an opening hour.
//!
//! A committed plan holds the places on its way. So beside other missions, such a mission stays queued until it is nearly due.

use crate::dispatch::RollingPlan;
use crate::standing::Standing;
use crate::standing::api::State;
use crate::standing::missions::admission::independent;
use crate::standing::state::store::{Hold, Key, Open};

impl Standing {
    /// Whether other missions are under way or being planned, or are put off and due sooner.
    pub(super) fn has_company(&self, key: Key) -> bool {
        let (eligible, _) = independent(&self.store);
        let due = self.store.get(key).and_then(|mission| mission.not_before);
        let is_active = |it: &Open| match it.hold {
            Some(Hold::Planning) => true,
            Some(Hold::Deferred) => it.not_before < due,
            _ => eligible.contains(&it.key),
        };
        self.store.submitted().any(|it| it.key != key && it.competes() && is_active(it))
    }

    /// Holds the missions that are not due while others have work, and lets them go on otherwise. A logical clock advances
    /// only by steps, so there the plan itself has to bring the time about.
    pub(super) fn defer_early_missions(&mut self) {
        let now = self.core.logical_time();
        let is_early = |mission: &Open| mission.not_before.is_some_and(|due| due > now);
        for key in self.store.keys(|it| it.competes() && it.hold.is_none() && is_early(it)) {
            if self.has_company(key) {
                self.defer(key);
            }
        }
        for key in self.store.keys(|mission| mission.hold == Some(Hold::Deferred)) {
            if !self.store.get(key).is_some_and(is_early) || !self.has_company(key) {
                self.store.edit(key, |mission| mission.hold = None);
            }
        }
    }

    fn defer(&mut self, key: Key) {
        let Some(due) = self.store.get(key).and_then(|mission| mission.not_before) else { return };
        let why = format!("waits for a timed literal, and goes on at time {due:.0}");
        self.store.set(key, State::Queued, Some(why), self.core.now());
        self.store.edit(key, |mission| {
            mission.hold = Some(Hold::Deferred);
            mission.prepared = None;
            mission.escalation.reserved.clear();
        });
    }

    /// Whether the robots have to wait for a mission's plan, since their steps would take the logical clock past its time.
    pub(super) fn holds_logical_clock(&self) -> bool {
        let is_planned = |it: &Open| it.competes() && it.hold == Some(Hold::Planning);
        if self.dispatching.plan.as_ref().is_some_and(RollingPlan::has_timed_obligations) {
            let is_next =
                |it: &Open| it.escalation.approach.is_whole() && self.dispatching.eligible.contains(&it.key);
            // A step that hangs may keep that plan waiting for good.
            return self.stuck_steps().next().is_none()
                && self.store.submitted().any(|it| is_planned(it) || is_next(it));
        }
        // Simulated steps need not take any longer than a search.
        let is_due = |it: &Open| is_planned(it) && it.not_before.is_some();
        !self.core.view().status().has_executors && self.store.submitted().any(is_due)
    }

    pub(super) fn end_deferral(&mut self, key: Key) {
        self.store.edit(key, |mission| {
            mission.not_before = None;
            mission.hold.take_if(|hold| *hold == Hold::Deferred);
        });
    }
}
