//! Missions whose plan is committed whole while the other robots drive on.
//!
//! Those robots may have spoiled the plan by the time it is ready. Its robots and places are then reserved, and it is made
//! again for them. So the part of the team that waits is only as large as the mission needs.

use std::collections::BTreeSet;

use lamma_bidding::schema::named_objects;
use lamma_pddl::Name;
use lamma_planner::GroundCondition;
use lamma_protocol::message::Act;

use crate::dispatch::{Misfit, Ordering, WholePlan};
use crate::mission::result::OutcomeKind;
use crate::operations::conjuncts;
use crate::plan::team_plan::TimedStep;
use crate::standing::Standing;
use crate::standing::state::approach::Approach;
use crate::standing::state::store::{Key, Open};

/// A mission goes to the next stronger planner once so many of its plans have been outdated.
const MOST_OUTDATED: u32 = 5;

impl Standing {
    /// The robots and places that are kept for plans which are being made.
    pub(crate) fn reserved(&self) -> BTreeSet<Name> {
        let competing = self.store.submitted().filter(|mission| mission.competes());
        competing.flat_map(|mission| &mission.escalation.reserved).cloned().collect()
    }

    pub(super) fn commit_whole_plans(&mut self) {
        let ready = self.without_jobs().filter(|it| it.escalation.approach.is_whole());
        for whole in Vec::from_iter(ready.filter_map(|mission| self.whole_plan(mission))) {
            // Further envelopes would keep the epoch from ending.
            if (self.is_epoch_full() || self.has_missed_literal()) && self.core.has_envelopes_left() {
                return;
            }
            self.store.edit_in_memory(whole.mission, |mission| mission.not_before = None);
            self.set_duties();
            let appended = match self.append(&whole, Ordering::ByFootprint) {
                Err(Misfit::Outdated | Misfit::Breach) if self.needs_clock(&whole) => {
                    self.append_timed(&whole)
                }
                appended => appended,
            };
            match (appended, self.stuck_step_before(&whole)) {
                (Ok(()) | Err(Misfit::NotYet), _) => {}
                (Err(Misfit::Outdated), Some(step)) => {
                    // The step may hang for good, and other missions may need what is reserved.
                    self.store.edit_in_memory(whole.mission, |mission| mission.escalation.reserved.clear());
                    self.wait(whole.mission, format!("waits for {step}"));
                }
                (Err(misfit), _) => self.plan_again(&whole, misfit),
            }
            self.dispatching.advanced_at = None;
        }
    }

    /// A step that hangs or is in doubt, and has a robot or place of the plan.
    fn stuck_step_before(&self, whole: &WholePlan) -> Option<String> {
        let is_needed = |act: &&Act| whole.objects().any(|it| act.args.iter().any(|arg| *it == arg.as_str()));
        self.stuck_steps().map(|(_, act)| act).find(is_needed).map(|act| self.core.team().describe(act))
    }

    fn append(&mut self, whole: &WholePlan, ordering: Ordering) -> Result<(), Misfit> {
        let bidders = self.dispatching.enquiries.bidders();
        let (plan, semantics) =
            self.dispatching.plan.as_mut().zip(self.core.semantics()).ok_or(Misfit::NotYet)?;
        let before = plan.state().facts.clone();
        let (committed, changed) = plan.append(semantics, &bidders, whole, ordering)?;
        self.dispatching.enquiries.note_changes(changed);
        self.note_placed(whole.mission, &before);
        self.hand_out_steps(&committed);
        // Only the ways that open from now on are new to it.
        self.has_new_way();
        Ok(())
    }

    fn needs_clock(&self, whole: &WholePlan) -> bool {
        let prepared = self.store.get(whole.mission).and_then(|mission| mission.prepared.as_ref());
        prepared.zip(self.core.semantics()).is_some_and(|(prepared, semantics)| {
            whole.needs_clock(semantics, prepared.state.clone(), self.core.restraints(&prepared.state))
        })
    }

    fn append_timed(&mut self, whole: &WholePlan) -> Result<(), Misfit> {
        let key = whole.mission;
        let (plan, semantics) =
            self.dispatching.plan.as_mut().zip(self.core.semantics()).ok_or(Misfit::NotYet)?;
        let is_scheduled =
            self.store.get(key).is_some_and(|it| it.escalation.approach == Approach::Scheduled);
        if is_scheduled && plan.next_literal().is_none() {
            // Only the scheduler's overlaps may have needed the clock.
            self.store.edit_in_memory(key, |mission| {
                mission.prepared = None;
                mission.is_dispatched = true;
            });
            self.set_approach(key, Approach::Bids);
            return Ok(());
        }
        let due = plan.due(semantics, whole);
        self.store.edit_in_memory(key, |mission| mission.not_before = due);
        if due.is_some() && self.has_company(key) {
            self.defer_early_missions();
            return Err(Misfit::NotYet);
        }
        self.append(whole, Ordering::ByTime)
    }

    fn whole_plan(&self, mission: &Open) -> Option<WholePlan> {
        let acts = mission.planned_acts()?;
        let prepared = mission.prepared.as_ref()?;
        let (plan, is_search) = (&prepared.plan, prepared.is_search());
        let step = |it: &&TimedStep| (it.member, plan.steps[it.member][it.index.index()].clone());
        let steps = mission.planned_steps()?.iter().map(step).collect();
        let team = self.core.team();
        // A part of the goal that may be about any of several robots keeps none of them.
        let only_member = |part: &GroundCondition| {
            let args = part.literals().into_iter().flat_map(|literal| &literal.atom.args);
            let members = BTreeSet::from_iter(args.filter_map(|arg| team.member(arg)));
            members.first().copied().filter(|_| members.len() == 1)
        };
        let mut named = BTreeSet::new();
        for (_, subgoal) in mission.stage().filter(|_| !mission.is_idle_job()) {
            named.extend(named_objects(&subgoal.goal).iter().filter_map(|object| team.member(object)));
            let ground = self.core.interpreter().ground_condition(&subgoal.goal).ok();
            named.extend(ground.iter().flat_map(conjuncts).filter_map(only_member));
        }
        Some(WholePlan { mission: mission.key, acts, steps, is_search, named })
    }

    fn plan_again(&mut self, whole: &WholePlan, misfit: Misfit) {
        let key = whole.mission;
        let guarding = BTreeSet::from_iter(self.guarding().map(|it| it.key).filter(|other| *other != key));
        self.store.edit_in_memory(key, |mission| mission.prepared = None);
        if let Some(doubt) = self.core.doubt(|_| true).filter(|_| misfit == Misfit::Breach) {
            let why = format!("its plan may break a rule, since {doubt}");
            self.block(key, OutcomeKind::GaveUp, why, self.scheduling.generation);
        } else if misfit == Misfit::Breach && !guarding.is_empty() {
            self.set_approach(key, Approach::WholePlan);
            self.store.edit(key, |mission| mission.behind = guarding);
        } else {
            self.store
                .edit_in_memory(key, |mission| mission.escalation.reserved.extend(whole.objects().cloned()));
            self.count_outdated_plan(key);
        }
    }

    pub(super) fn count_outdated_plan(&mut self, key: Key) {
        self.store.edit_in_memory(key, |mission| mission.escalation.outdated += 1);
        if self.store.get(key).is_some_and(|mission| mission.escalation.outdated >= MOST_OUTDATED) {
            self.escalate(key);
        }
        self.scheduling.stale = true;
    }
}
