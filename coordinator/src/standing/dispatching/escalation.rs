//! The planners that a dispatched mission goes through while it does not get on.

use crate::mission::result::OutcomeKind;
use crate::standing::Standing;
use crate::standing::state::approach::{Approach, Escalation};
use crate::standing::state::store::{Hold, Key};

/// A mission whose jobs have come to nothing so often goes to the next stronger planner.
const MOST_FAILURES: u32 = 2;
/// The strongest planner begins anew at most so often.
const MOST_RESTARTS: u32 = 3;

impl Standing {
    /// Withdraws a mission's jobs, so that it is bid for from the present state.
    pub(super) fn renew_bids(&mut self, key: Key) {
        if let Some(plan) = &mut self.dispatching.plan {
            plan.withdraw(key);
        }
        self.dispatching.has_news = true;
    }

    /// The same for jobs that have come to nothing.
    pub(super) fn bid_again(&mut self, key: Key) {
        self.renew_bids(key);
        self.store.edit_in_memory(key, |mission| mission.escalation.failures += 1);
        if self.store.get(key).is_some_and(|mission| mission.escalation.failures >= MOST_FAILURES) {
            self.escalate(key);
        }
    }

    /// Gives a mission to the next stronger planner.
    ///
    /// A whole plan is at once the best while no other robots drive. While they do, a short search first checks that the
    /// mission is possible at all, since an impossible one would keep the planner from the others.
    pub(super) fn escalate(&mut self, key: Key) {
        let has_others = self.dispatching.eligible.iter().any(|other| *other != key);
        let Some(mission) = self.store.get(key).filter(|mission| mission.competes()) else { return };
        if let Some(agent) = mission.idle_robot().filter(|_| has_others && mission.is_dispatched) {
            return self.set_back(agent, "no way there was found, or none within its range".into());
        }
        let next = match mission.escalation.approach {
            Approach::Bids if has_others && !mission.is_idle_job() => Approach::PlannedWork,
            Approach::Bids | Approach::Scheduled | Approach::PlannedWork => Approach::WholePlan,
            Approach::WholePlan | Approach::Round => {
                if !self.plan_after_others(key) {
                    self.give_up(key, OutcomeKind::GaveUp, "its plans keep coming to nothing".into());
                }
                return;
            }
        };
        let needs_check = next == Approach::PlannedWork && mission.prepared.is_none();
        self.set_approach(key, next);
        self.store.edit(key, |mission| mission.needs_check = needs_check);
    }

    /// Has a mission whose whole plans have come to nothing planned anew, once the missions that are under way have ended.
    /// False if that has been tried often enough.
    pub(super) fn plan_after_others(&mut self, key: Key) -> bool {
        let restarts = self.store.get(key).filter(|it| !it.is_idle_job()).map(|it| it.escalation.restarts);
        let Some(restarts) = restarts.filter(|restarts| *restarts < MOST_RESTARTS) else { return false };
        let others = self.dispatching.eligible.iter().filter_map(|other| self.store.get(*other));
        let others = others
            .filter(|it| it.key != key && !it.is_idle_job() && self.store.ahead_of(it).is_none())
            .map(|it| it.key)
            .collect();
        self.set_approach(key, Approach::WholePlan);
        self.store.edit(key, |mission| {
            mission.escalation.restarts = restarts + 1;
            mission.behind = others;
        });
        true
    }

    pub(crate) fn require_whole_plan(&mut self, key: Key) {
        let approach = self.store.get(key).map(|mission| mission.escalation.approach);
        if !matches!(approach, Some(Approach::WholePlan | Approach::Round)) {
            self.renew_bids(key);
            self.store.edit_in_memory(key, |mission| mission.prepared = None);
            self.set_approach(key, Approach::WholePlan);
        }
    }

    pub(crate) fn set_approach(&mut self, key: Key, approach: Approach) {
        self.store.edit_in_memory(key, |mission| {
            mission.escalation = Escalation::to(approach);
            mission.hold.take_if(|hold| *hold == Hold::Planning);
        });
        self.scheduling.stale = true;
    }

    pub(super) fn choose_approaches(&mut self) {
        if !self.dispatching.has_news {
            return;
        }
        let is_alone = self.store.submitted().filter(|mission| mission.competes()).count() == 1;
        if !is_alone && !self.core.has_envelopes_left() && self.end_scheduled_plans() {
            return self.core.interrupt();
        }
        self.skip_useless_bids(is_alone);
        self.meet_obligations();
        self.request_plans(is_alone);
    }

    /// Hands the missions that have had the team to themselves to the dispatcher. Says whether steps have to be taken back.
    fn end_scheduled_plans(&mut self) -> bool {
        let scheduled = self.store.keys(|it| it.competes() && it.escalation.approach == Approach::Scheduled);
        for &key in &scheduled {
            self.set_approach(key, Approach::Bids);
            self.store.edit_in_memory(key, |mission| mission.prepared = None);
        }
        let plan = self.dispatching.plan.as_ref();
        scheduled.iter().any(|key| plan.is_some_and(|plan| plan.moving().contains(key)))
    }

    /// Sends the missions without jobs that bids cannot serve to a planner at once.
    fn skip_useless_bids(&mut self, is_alone: bool) {
        let first =
            self.without_jobs().filter(|it| it.escalation.approach == Approach::Bids).filter_map(|it| {
                if is_alone && !it.is_idle_job() && !it.is_dispatched && self.parts_of(it) > 1 {
                    return Some((it.key, Approach::Scheduled));
                }
                // Bids know nothing of one mission's prohibitions, nor when its later stages would end.
                let needs_plan = !it.bans().is_empty()
                    || it.status.submission.deadline_ms.is_some() && it.has_later_stage();
                let approach = if is_alone { Approach::WholePlan } else { Approach::PlannedWork };
                needs_plan.then_some((it.key, approach))
            });
        for (key, approach) in Vec::from_iter(first) {
            self.set_approach(key, approach);
        }
    }

    fn request_plans(&mut self, is_alone: bool) {
        // Until the first survey it is not known whether the world has a map.
        let unplanned = self.without_jobs().filter(|it| {
            let needs_plan = !matches!(it.escalation.approach, Approach::Bids | Approach::Round);
            needs_plan
                && it.prepared.is_none()
                && it.hold.is_none()
                && !it.needs_check
                && self.dispatching.plan.is_some()
        });
        let in_company = self.store.submitted().filter(|it| !is_alone && it.is_planned_while_running());
        for key in Vec::from_iter(unplanned.chain(in_company).map(|mission| mission.key)) {
            self.plan_aside(key);
        }
    }

    /// What a constraint still asks for, after a cancellation for example, is done by the whole plan of the next mission.
    fn meet_obligations(&mut self) {
        let Some(plan) = self.dispatching.plan.as_mut().filter(|plan| plan.has_obligations()) else { return };
        let is_taken_care_of =
            self.store.open().any(|it| it.competes() && !it.escalation.approach.makes_jobs());
        if let Some(&key) = self.dispatching.eligible.first().filter(|_| !is_taken_care_of) {
            plan.withdraw(key);
            self.set_approach(key, Approach::WholePlan);
        }
    }
}
