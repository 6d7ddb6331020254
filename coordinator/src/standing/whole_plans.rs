//! Missions whose plan is committed whole while the other robots drive on.
//!
//! Those robots may have spoiled the plan by the time it is ready. Its robots and places are then reserved, and it is made
//! again for them. So the part of the team that waits is only as large as the mission needs.

use std::collections::BTreeSet;

use lamma_bidding::schema::named_objects;
use lamma_pddl::Name;
use lamma_planner::GroundCondition;

use super::Standing;
use super::approach::Approach;
use super::store::{Key, Open};
use crate::dispatch::{Misfit, WholePlan};
use crate::operations::conjuncts;

/// A mission goes to the next stronger planner once so many of its plans have been outdated.
const MOST_OUTDATED: u32 = 5;

impl Standing {
    /// The robots and places that are kept for plans which are being made.
    pub(super) fn reserved(&self) -> BTreeSet<Name> {
        let competing = self.store.submitted().filter(|mission| mission.competes());
        competing.flat_map(|mission| &mission.escalation.reserved).cloned().collect()
    }

    pub(super) fn commit_whole_plans(&mut self) {
        let ready = self.without_jobs().filter(|it| it.escalation.approach.is_whole());
        for whole in Vec::from_iter(ready.filter_map(|mission| self.whole_plan(mission))) {
            self.set_duties();
            let bidders = self.dispatching.enquiries.bidders();
            let (Some(plan), Some(semantics)) = (&mut self.dispatching.plan, self.core.semantics()) else {
                return;
            };
            let before = plan.state().facts.clone();
            match plan.append(semantics, &bidders, &whole) {
                Ok((committed, changed)) => {
                    self.dispatching.enquiries.note_changes(changed);
                    self.note_placed(whole.mission, &before);
                    self.hand_out_steps(&committed);
                    // Only the ways that open from now on are new to it.
                    self.has_new_way();
                }
                Err(Misfit::NotYet) => {}
                Err(misfit) => self.plan_again(&whole, misfit),
            }
            self.dispatching.advanced_at = None;
        }
    }

    fn whole_plan(&self, mission: &Open) -> Option<WholePlan> {
        let acts = mission.planned_acts()?;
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
        Some(WholePlan { mission: mission.key, acts, named })
    }

    fn plan_again(&mut self, whole: &WholePlan, misfit: Misfit) {
        let key = whole.mission;
        let Some((mission, semantics)) = self.store.get(key).zip(self.core.semantics()) else { return };
        let Some(state) = mission.prepared.as_ref().map(|prepared| prepared.state.clone()) else { return };
        let approach = mission.escalation.approach;
        let restraints = self.core.restraints(&state);
        let needs_clock = whole.needs_clock(semantics, state, restraints);
        let has_literals = semantics.timing.literals.iter().any(|literal| literal.time > semantics.now);
        let guarding = BTreeSet::from_iter(self.guarding().map(|it| it.key).filter(|other| *other != key));
        self.store.edit_in_memory(key, |mission| mission.prepared = None);
        if needs_clock && approach == Approach::Scheduled && !has_literals {
            // Only the scheduler's overlaps may have needed it.
            self.store.edit_in_memory(key, |mission| mission.is_dispatched = true);
            self.set_approach(key, Approach::Bids);
        } else if needs_clock {
            self.set_approach(key, Approach::Round);
        } else if misfit == Misfit::Breach && !guarding.is_empty() {
            self.set_approach(key, approach);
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
