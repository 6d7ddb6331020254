//! Robots' final places. Each is a sub-goal that is no job: it does not arrive, and it lapses while its robot is lost.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_planner::WorldState;
use lamma_planning::mission::understand::Subgoal;

use super::Coordinator;

impl Coordinator {
    /// Sets where robots end unless the mission says otherwise, before the first input.
    #[must_use]
    pub fn with_final_places(mut self, places: BTreeMap<Name, Condition>) -> Self {
        self.final_places = places;
        self.add_final_places();
        self
    }

    pub(crate) fn add_final_places(&mut self) {
        if let Some(understanding) = &mut self.mission.understanding {
            understanding.end_at(&self.final_places, &self.config.team.domain);
            self.mission.table.take();
        }
    }

    pub(crate) fn has_lapsed(&self, subgoal: &Subgoal) -> bool {
        let is_lost = |robot: &Name| {
            self.fleet.roster.lost().into_iter().any(|agent| *robot == self.name_of(agent).as_str())
        };
        subgoal.final_place.as_ref().is_some_and(is_lost)
    }

    /// The sub-goals that are final places and have not lapsed.
    pub(crate) fn final_subgoals(&self) -> impl Iterator<Item = (usize, &Subgoal)> {
        let subgoals = self.mission.understanding.iter().flat_map(|it| it.subgoals.iter().enumerate());
        subgoals.filter(|(_, subgoal)| subgoal.final_place.is_some() && !self.has_lapsed(subgoal))
    }

    pub(crate) fn are_at_final_places(&self, state: &WorldState) -> bool {
        self.final_subgoals().all(|(_, subgoal)| self.would_reach(state, &subgoal.goal))
    }
}
