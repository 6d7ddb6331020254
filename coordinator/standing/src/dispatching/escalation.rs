//! Chooses where a dispatched mission's steps come from, and *escalates* to a stronger `Approach` while it does not get on.
//!
//! First the robots' bids become jobs. Next a planner's work steps become jobs. Last comes a *whole plan*, which is committed
//! with its travel. A *chore* is a mission that the team gives itself, such as parking or setting a load down.

use lamma_machine::machine::service::{Service, ServiceView};
use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::Epoch;
use lamma_protocol::message::{Cause as RefusalCause, Refusal};
use lamma_rolling::Outage;

use super::Dispatching;
use crate::context::Context;
use crate::epochs::{Cause, Epochs};
use crate::lifecycle::endings::fail;
use crate::lifecycle::goals::parts_of;
use crate::lifecycle::tidying::tidies;
use crate::lifecycle::verdicts::{give_up, no_plan, request_plan, verdict};
use crate::missions::escalation::Approach;
use crate::missions::retry::Company;
use crate::missions::retry::NextApproach;
use crate::missions::{Event, Key, Mission, Missions, Phase};
use crate::progress::Progress;
use crate::vocabulary::Vocabulary;

impl Dispatching {
    /// Withdraws a mission's jobs, so that it is bid for from the present state.
    pub(super) fn renew_bids(&mut self, key: Key) {
        if let Some(plan) = &mut self.plan {
            plan.withdraw(key);
        }
        self.has_news = true;
    }

    /// Has a mission bid for again whose jobs have come to nothing.
    pub(super) fn bid_again(&mut self, cx: &Context, missions: &mut Missions, key: Key) {
        self.renew_bids(key);
        let next = missions.decide(key, |mission| mission.escalation.tries.after_failure());
        if next == Some(NextApproach::Stronger) {
            self.escalate(cx, missions, key);
        }
    }

    pub(crate) fn count_outdated_plan(&mut self, cx: &Context, missions: &mut Missions, key: Key) {
        let next = missions.decide(key, |mission| mission.escalation.tries.after_outdated_plan());
        if next == Some(NextApproach::Stronger) {
            self.escalate(cx, missions, key);
        }
        self.seen.missions = None;
    }

    /// Gives a mission to the next stronger planner.
    ///
    /// While other robots drive, a short search first checks that the mission is possible at all, since an impossible one would
    /// keep the planner from the others.
    pub(super) fn escalate(&mut self, cx: &Context, missions: &mut Missions, key: Key) {
        let has_others = self.has_others_than(key);
        let Some(mission) = missions.get(key).filter(|mission| mission.phase().is_admissible()) else {
            return;
        };
        if mission.is_chore() && has_others && mission.history.has_had_jobs {
            return fail(
                &cx.core,
                &cx.vocabulary,
                missions,
                key,
                OutcomeKind::GaveUp,
                "no route to the destination was found within the robot's range".into(),
            );
        }
        let has_plan = mission.prepared().is_some();

        let shares_machines = self.plan.as_ref().is_some_and(|plan| !plan.has_map())
            && missions.submitted().any(|other| other.key != key && other.is_active());
        let (approach, is_chore) = (mission.escalation.approach, mission.is_chore());
        let is_due_to_fault = match approach {
            Approach::Bids => cx.unavailable.in_force().any(Outage::is_fault),
            _ => mission.escalation.is_due_to_fault,
        };
        if approach == Approach::Bids {
            missions.note(key, |mission| mission.history.retry.note_failed_bids(cx.generation));
        }
        match approach.stronger(Company { has_others, shares_machines }, is_chore) {
            Some(next) => {
                // Its plan has not allowed for the other robots' work, and would be outdated.
                if approach == Approach::PlannedWork && has_others {
                    missions.drop_plan(key);
                }
                missions.set_approach(key, next);
                if next == Approach::PlannedWork && !has_plan {
                    missions.apply(key, Event::Suspected(None));
                }
            }
            None if self.plan_after_others(missions, key) => {}
            None => {
                let why = "its plans have repeatedly made no progress".to_owned();
                if cx.unavailable.suspects_of(key).next().is_some() {
                    let verdict = verdict(cx, OutcomeKind::GaveUp, why);
                    no_plan(cx, missions, self.plan(), key, verdict);
                } else {
                    give_up(cx, missions, self.plan(), key, OutcomeKind::GaveUp, why);
                }
                return;
            }
        }
        missions.note(key, |mission| mission.escalation.is_due_to_fault = is_due_to_fault);
    }

    /// Has a mission whose whole plans have come to nothing planned anew, once the missions that are under way have ended.
    /// False if that has been tried often enough.
    pub(crate) fn plan_after_others(&self, missions: &mut Missions, key: Key) -> bool {
        let tries =
            missions.get(key).filter(|it| !it.is_chore()).and_then(|it| it.escalation.tries.restarted());
        let Some(tries) = tries else { return false };
        let others = self.eligible.iter().filter_map(|other| missions.get(*other));
        // Waiting only for missions that wait for none rules out a circle, also after a repair.
        let waits = |it: &Mission| it.behind.iter().any(|other| missions.is(*other, Mission::competes));
        let others =
            others.filter(|it| it.key != key && !it.is_chore() && !waits(it)).map(|it| it.key).collect();
        missions.set_approach(key, Approach::WholePlan);
        missions.edit(key, |mission| {
            mission.escalation.tries = tries;
            mission.behind = others;
        });
        true
    }

    /// Only a planner finds another way to do work that keeps failing, or has robots look for what a step depends on. The
    /// roadmap has a way round a failing move by itself.
    pub(crate) fn leave_refused_to_planners(
        &mut self,
        core: &ServiceView,
        progress: &Progress,
        missions: &mut Missions,
    ) {
        let closed = Epoch(core.epoch().0.saturating_sub(1));
        let is_failing_work = |refusal: &Refusal| {
            core.avoided().contains(&refusal.act)
                && self.plan.as_ref().is_some_and(|it| it.is_work(&refusal.act.action))
        };
        let needs_planner =
            |refusal: &Refusal| is_failing_work(refusal) || refusal.cause == RefusalCause::Unseen;
        let refused = core.view().refusals().into_iter().filter(|(_, refusal)| needs_planner(refusal));
        let owners = refused.flat_map(|(agent, refusal)| progress.owners(closed, agent, refusal.step));
        for key in Vec::from_iter(owners) {
            let has_jobs = |it: &Mission| {
                it.escalation.approach != Approach::WholePlan && !it.escalation.approach.needs_round()
            };
            if missions.is(key, |mission| mission.competes() && has_jobs(mission)) {
                self.renew_bids(key);
                missions.drop_plan(key);
                missions.set_approach(key, Approach::WholePlan);
            }
        }
    }

    /// Picks the approach of each mission without jobs, and requests the plans that they need. False if the epoch has ended.
    pub(super) fn choose_approaches(
        &mut self,
        core: &mut Service,
        vocabulary: &Vocabulary,
        epochs: &mut Epochs,
        missions: &mut Missions,
    ) -> bool {
        if !self.has_news {
            return true;
        }
        let is_alone = missions.active_count() == 1;
        if !is_alone && epochs.allows(core, Cause::Admission) && self.end_scheduled_plans(missions) {
            return !epochs.request(core, Cause::Admission);
        }
        self.skip_useless_bids(core, vocabulary, missions, is_alone);
        self.meet_obligations(missions);
        self.request_plans(core, missions, is_alone);
        true
    }

    /// Hands the missions that have had the team to themselves to the dispatcher. Says whether steps have to be taken back.
    fn end_scheduled_plans(&self, missions: &mut Missions) -> bool {
        let scheduled =
            missions.unusual_keys(|it| it.competes() && it.escalation.approach == Approach::Scheduled);
        for &key in &scheduled {
            missions.set_approach(key, Approach::Bids);
            missions.drop_plan(key);
        }
        scheduled.iter().any(|key| self.plan.as_ref().is_some_and(|plan| plan.moving().contains(key)))
    }

    /// Sends the missions without jobs that bids cannot serve to a planner at once.
    fn skip_useless_bids(
        &self,
        core: &ServiceView,
        vocabulary: &Vocabulary,
        missions: &mut Missions,
        is_alone: bool,
    ) {
        let first = self
            .without_jobs(missions)
            .filter(|it| it.escalation.approach == Approach::Bids)
            .filter_map(|it| {
                if is_alone
                    && !it.is_chore()
                    && !it.history.has_had_jobs
                    && parts_of(core, vocabulary, it) > 1
                {
                    return Some((it.key, Approach::Scheduled));
                }
                // Bids know nothing of one mission's prohibitions or tidying, nor when its later stages would end.
                let needs_plan = !it.bans().is_empty()
                    || tidies(core, it)
                    || it.status.submission.deadline_ms.is_some() && it.has_later_stage();
                let approach = if is_alone { Approach::WholePlan } else { Approach::PlannedWork };
                needs_plan.then_some((it.key, approach))
            });
        for (key, approach) in Vec::from_iter(first) {
            missions.set_approach(key, approach);
        }
    }

    fn request_plans(&self, core: &ServiceView, missions: &mut Missions, is_alone: bool) {
        // Until the first survey it is not known whether the world can be dispatched.
        let unplanned = self.without_jobs(missions).filter(|it| {
            let needs_plan =
                it.escalation.approach != Approach::Bids && !it.escalation.approach.needs_round();
            needs_plan && it.prepared().is_none() && self.plan.is_some()
        });
        let has_got_company =
            |it: &Mission| !is_alone && matches!(it.phase(), Phase::Planning { is_alone: true });
        let keys = unplanned.chain(missions.unusual(has_got_company)).map(|mission| mission.key);
        for key in Vec::from_iter(keys) {
            request_plan(core, missions, key);
        }
    }

    /// What a constraint still asks for, after a cancellation for example, is done by the whole plan of the next mission.
    fn meet_obligations(&mut self, missions: &mut Missions) {
        let Some(plan) = self.plan.as_mut().filter(|plan| plan.has_obligations()) else { return };
        let is_taken_care_of =
            missions.open().any(|it| it.competes() && !it.escalation.approach.makes_jobs());
        if let Some(&key) = self.eligible.first().filter(|_| !is_taken_care_of) {
            plan.withdraw(key);
            missions.set_approach(key, Approach::WholePlan);
        }
    }
}
