//! Writes to the event log (the record) which goals are pursued. Each entry lists them all, so with many goals entries are rarer.

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::ast::Condition;
use lamma_protocol::Tick;
use lamma_protocol::record::{Entry, Subtask, Understood};
use lamma_rolling::RollingPlan;

use crate::missions::{Mission, Missions};

/// For each goal beyond a few, the next list of them in the record comes this much later. A longer pause keeps the record
/// smaller, and less up to date.
const FEW_GOALS: usize = 16;
const PAUSE_PER_GOAL_MS: u64 = 50;

#[derive(Default)]
pub(super) struct GoalRecord {
    /// The record lacks some missions' goals.
    pub has_news: bool,
    /// The earliest time for the next entry.
    due_at: Tick,
}

impl GoalRecord {
    /// The next entry, if one is due.
    pub fn next_entry(
        &mut self,
        core: &ServiceView,
        missions: &Missions,
        plan: Option<&RollingPlan>,
    ) -> Option<Entry> {
        let plan = plan.filter(|_| self.has_news && core.now() >= self.due_at)?;
        let subtask = |mission: &Mission| {
            let mut goals = Vec::from_iter(mission.subgoals().map(|subgoal| subgoal.goal.clone()));
            let goal = if goals.len() == 1 { goals.remove(0) } else { Condition::And(goals) };
            let text = mission.status.submission.objective.text().into();
            Subtask { id: mission.subtask_id(), text, goal: goal.to_string(), ..Subtask::default() }
        };
        let subtasks = Vec::from_iter(plan.missions().filter_map(|key| missions.get(key)).map(subtask));
        let beyond_few = subtasks.len().saturating_sub(FEW_GOALS) as u64;
        *self = GoalRecord { has_news: false, due_at: core.now().after_ms(beyond_few * PAUSE_PER_GOAL_MS) };
        Some(Entry::Understood(Understood { subtasks, ..Understood::default() }))
    }
}
