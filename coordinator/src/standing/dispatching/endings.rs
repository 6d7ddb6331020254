//! What becomes of a dispatched mission whose jobs are over: it is done, has a next stage, or has to try again.

use lamma_planner::WorldState;

use crate::standing::Standing;
use crate::standing::api::State;
use crate::standing::state::approach::{Approach, Escalation};
use crate::standing::state::store::{Key, Open};

impl Standing {
    /// Ends the missions whose steps are all done. If the goal of one does not hold, it is bid for again.
    pub(super) fn end_spent_missions(&mut self) {
        let mut spent = self.dispatching.plan.as_ref().map(|plan| plan.spent()).unwrap_or_default();
        spent.retain(|&key| self.store.get(key).is_some_and(|it| it.competes() && it.attempts.is_empty()));
        if spent.is_empty() || !self.core.view().is_readable() {
            return;
        }
        for &key in &spent {
            self.store.set(key, State::Running, None, self.core.now());
        }
        spent.retain(|&key| !self.begins_next_stage(key));
        let is_at_its_end = |key: &Key| {
            self.store.get(*key).is_some_and(|it| !it.is_ordered() || it.stage().next().is_none())
        };
        self.complete_reached(spent.iter().copied().filter(is_at_its_end).collect());
        // A step that was carried over without a mission may be about to reach the goal.
        let is_settled = self.core.running_attempts().all(|attempt| attempt.epoch == self.core.epoch());
        for key in spent {
            if self.store.get(key).is_none() {
                if let Some(plan) = &mut self.dispatching.plan {
                    plan.withdraw(key);
                }
            } else if is_settled || !self.will_be_reached(key) {
                self.bid_again(key);
            }
        }
    }

    /// Notes that an ordered mission has reached its stage, if so. Says whether it goes on with another.
    fn begins_next_stage(&mut self, key: Key) -> bool {
        let Some(mission) = self.store.get(key).filter(|mission| mission.is_ordered()) else { return false };
        // Steps that overlap with the stage's own may have undone its goal again.
        let was_on_the_way =
            self.dispatching.plan.as_ref().is_some_and(|plan| plan.reaches_goal_on_the_way(key));
        if !was_on_the_way
            && !self.core.world_state().is_some_and(|state| self.reaches_stage(mission, &state))
        {
            return false;
        }
        let stage = Vec::from_iter(mission.stage().map(|(index, subgoal)| (index, subgoal.lasting)));
        self.store.edit(key, |mission| {
            for (index, is_lasting) in stage {
                if is_lasting {
                    mission.past.insert(index)
                } else {
                    mission.reached.insert(index)
                };
            }
        });
        let goes_on = self.store.get(key).is_some_and(|mission| mission.stage().next().is_some());
        if goes_on {
            if let Some(plan) = &mut self.dispatching.plan {
                plan.withdraw(key);
            }
            self.store.edit_in_memory(key, |mission| {
                // The next stage may be easier.
                let is_scheduled = mission.escalation.approach == Approach::Scheduled;
                mission.escalation =
                    Escalation::to(if is_scheduled { Approach::Scheduled } else { Approach::Bids });
            });
            self.dispatching.has_news = true;
        }
        goes_on
    }

    fn reaches_stage(&self, mission: &Open, state: &WorldState) -> bool {
        mission.stage().all(|(_, subgoal)| self.core.reaches(state, &subgoal.goal))
    }

    fn will_be_reached(&self, key: Key) -> bool {
        let mission = self.store.get(key).zip(self.dispatching.plan.as_ref());
        mission.is_some_and(|(mission, plan)| self.reaches_stage(mission, plan.state()))
    }
}
