//! The public interface to `proof::unreachable`: a quick proof that a goal is unreachable, for teams too large to be
//! grounded. `lamma show` and the fault experiments use it.

use std::collections::BTreeMap;
use std::sync::Arc;

use lamma_pddl::Timing;
use lamma_pddl::ast::Condition;
use lamma_planner::WorldState;
use lamma_planner::interpreter::InterpretError;

use crate::bidding::classes::Classes;
use crate::mission::bans::Ban;
use crate::plan::focus::Focus;
use crate::plan::model::Model;
use crate::plan::request::Request;
use crate::proof::reason::{Failed, Obstacles};
use crate::proof::unreachable::are_unreachable;
use crate::team::Team;

/// Says which goals a team cannot reach from one state.
pub struct Reachability {
    model: Model,
    focus: Focus,
}

impl Reachability {
    /// For the `alive` members (ascending indices) under these prohibitions. Timed literals count as still to come.
    pub fn new(
        team: Arc<Team>,
        timing: &Timing,
        state: WorldState,
        alive: &[usize],
        bans: &[Ban],
    ) -> Result<Self, InterpretError> {
        let (timing, available, bans) = (Arc::new(timing.clone()), alive.to_vec(), bans.to_vec());
        let model = Model::new(&Request { timing, available, bans, ..Request::new(team, state) })?;
        Ok(Reachability { focus: Focus::new(&model), model })
    }

    /// The members, grouped so that those of a group differ only in what they can change, such as their position.
    pub fn classes(&self) -> Vec<Vec<usize>> {
        let mut groups: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for (member, class) in Classes::new(&self.model).class.into_iter().enumerate() {
            groups.entry(class).or_default().push(member);
        }
        groups.into_values().collect()
    }

    /// Those of the goals that provably no plan reaches in which only these members act.
    pub fn unreachable<'g>(&self, goals: &[&'g Condition], acting: &[usize]) -> Vec<&'g Condition> {
        let verdicts = are_unreachable(&self.model, &self.focus, goals, acting);
        goals.iter().zip(verdicts).filter_map(|(goal, is_refuted)| is_refuted.then_some(*goal)).collect()
    }

    /// Why these members never reach the goal, if a single cause is found.
    pub fn cause(&self, goal: &Condition, acting: &[usize]) -> Option<String> {
        let obstacles = Obstacles { team: &self.model.team, available: acting };
        let facts = &self.model.whole(&self.model.start).facts;
        Failed { obstacles, timing: &self.model.timing, facts, goal }.causes(&[goal.to_string()]).pop()
    }
}
