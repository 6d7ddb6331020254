//! What becomes of a dispatched mission whose jobs are over: it is done, has a next stage, or has to try again.
//!
//! A mission is *spent* when it has no job left, and no pending step but those of robots that make way. The sub-goals
//! of an ordered mission are pursued in *stages*: the present stage has the sub-goals whose predecessors are reached.

use std::collections::BTreeSet;

use lamma_machine::machine::service::ServiceView;
use lamma_planner::WorldState;
use lamma_protocol::AgentId;
use lamma_rolling::RollingPlan;

use super::Dispatching;
use crate::context::Context;
use crate::lifecycle::endings::complete_reached;
use crate::lifecycle::followers::settle_followers;
use crate::lifecycle::goals::has_open_work;
use crate::missions::escalation::{Approach, Escalation};
use crate::missions::{Event, Key, Mission, Missions, Phase};

fn reaches_stage(core: &ServiceView, mission: &Mission, state: &WorldState) -> bool {
    mission.stage().all(|(_, subgoal)| core.reaches(state, &subgoal.goal))
}

/// Whether a stage that is not reached yet will be, by the steps and the begun jobs of other missions.
fn awaits_other_missions(core: &ServiceView, mission: &Mission, plan: &mut RollingPlan) -> bool {
    let Some(semantics) = core.semantics().filter(|_| !mission.is_chore()) else { return false };
    let has_other_work = plan.moving().union(&plan.begun()).any(|other| *other != mission.key);
    has_other_work
        && (reaches_stage(core, mission, plan.state())
            || reaches_stage(core, mission, &plan.state_for_bids(semantics)))
        && core.world_state().is_some_and(|state| !reaches_stage(core, mission, &state))
}

impl Dispatching {
    /// Ends the missions whose steps are all done. If the goal of one does not hold, it is bid for again.
    pub(super) fn end_spent_missions(&mut self, cx: &mut Context, missions: &mut Missions) {
        let mut spent = self.plan.as_ref().map(|plan| plan.spent()).unwrap_or_default();
        spent
            .retain(|&key| missions.is(key, |it| it.phase().is_admissible() && !has_open_work(&cx.core, it)));
        if spent.is_empty() || !cx.core.view().is_readable() {
            return;
        }
        for &key in &spent {
            missions.apply(key, Event::Started);
        }
        spent.retain(|&key| !self.begins_next_stage(&cx.core, missions, key));
        let is_at_its_end =
            |key: &Key| missions.is(*key, |it| !it.is_ordered() || it.stage().next().is_none());
        let ended = BTreeSet::from_iter(spent.iter().copied().filter(is_at_its_end));
        for &key in &ended {
            let arrivals = self.plan.iter().flat_map(|plan| plan.arrivals(key));
            let arrivals = BTreeSet::from_iter(arrivals.map(|member| AgentId(member as u16)));
            if !arrivals.is_empty() {
                missions.note(key, |mission| mission.arrived = arrivals);
            }
        }
        complete_reached(&mut cx.core, &cx.vocabulary, &cx.robots, &cx.progress, missions, ended);
        // A step that was carried over without a mission may be about to reach the goal.
        let is_settled = cx.core.carried_attempts().next().is_none();
        for key in spent {
            let Some(plan) = &mut self.plan else { return };
            match missions.get(key).filter(|mission| !matches!(mission.phase(), Phase::Staying(_))) {
                None => plan.withdraw(key),
                Some(mission) if awaits_other_missions(&cx.core, mission, plan) => {}
                Some(mission) if is_settled || !reaches_stage(&cx.core, mission, plan.state()) => {
                    self.bid_again(cx, missions, key)
                }
                Some(_) => {}
            }
        }
    }

    /// Notes that an ordered mission has reached its stage, if so. Says whether it goes on with another.
    fn begins_next_stage(&mut self, core: &ServiceView, missions: &mut Missions, key: Key) -> bool {
        let Some(mission) = missions.get(key).filter(|mission| mission.is_ordered()) else { return false };
        // Steps that overlap with the stage's own may have undone its goal again.
        let was_on_the_way = self.plan.as_ref().is_some_and(|plan| plan.reaches_goal_on_the_way(key));
        if !was_on_the_way && !core.world_state().is_some_and(|state| reaches_stage(core, mission, &state)) {
            return false;
        }
        let stage = Vec::from_iter(mission.stage().map(|(index, subgoal)| (index, subgoal.lasting)));
        missions.edit(key, |mission| {
            for (index, is_lasting) in stage {
                if is_lasting {
                    mission.past.insert(index)
                } else {
                    mission.reached.insert(index)
                };
            }
        });
        settle_followers(core, missions, key);
        let goes_on = missions.get(key).is_some_and(|mission| mission.stage().next().is_some());
        if goes_on {
            if let Some(plan) = &mut self.plan {
                plan.withdraw(key);
            }
            missions.note(key, |mission| {
                // The next stage may be easier.
                let is_scheduled = mission.escalation.approach == Approach::Scheduled;
                mission.escalation =
                    Escalation::to(if is_scheduled { Approach::Scheduled } else { Approach::Bids });
            });
            self.has_news = true;
        }
        goes_on
    }
}
