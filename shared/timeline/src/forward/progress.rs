//! Tells whether a pass gets anywhere, or goes round in cycles.

use lamma_roadmap::Random;

use super::exploration::is_stock;
use super::state::{Mark, State};
use crate::ids::{Id, Map, NodeId, RuleId, Set, Table};

/// A pass has stalled after so many choices in a row that bring no shared condition nearer than it has ever been, and
/// so many more for each robot, which may have to make way for the others.
const MOST_IDLE_CHOICES: usize = 50;
const PER_ROBOT: usize = 8;
/// Amounts are told apart down to this part of a unit.
const RESOLUTION: f64 = 1024.0;

pub(super) struct Progress {
    best_margins: Table<NodeId, f64>,
    idle_choices: usize,
    /// For each goal, the rules that were chosen for it, each with a hash of all that these have changed up to it.
    histories: Map<NodeId, Vec<(RuleId, u64)>>,
    /// The cycles that have been reported. If a pass comes back to one, it has no other way.
    reported: Set<(NodeId, u64)>,
}

impl Progress {
    pub fn new(state: &State<'_>) -> Self {
        let best_margins = state.graph.nodes.ids().map(|node| state.margin(node)).collect();
        Progress { best_margins, idle_choices: 0, histories: Map::default(), reported: Set::default() }
    }

    pub(crate) fn has_stalled(&self, state: &State<'_>) -> bool {
        self.idle_choices > MOST_IDLE_CHOICES + PER_ROBOT * state.graph.free.len()
    }

    /// If the steps since a mark undo all that was done for a goal from some choice on: the rule of that choice.
    pub(crate) fn find_cycle(&mut self, state: &State<'_>, mark: Mark, goal: NodeId) -> Option<RuleId> {
        let (history, hash) = (self.histories.get(&goal)?, self.hash(state, mark, goal));
        let first = history
            .iter()
            .rposition(|(_, own)| *own == hash)
            .map(|last| last + 1)
            .or((hash == 0).then_some(0))?;
        let (rule, _) = *history.get(first)?;
        (!self.reported.swap_remove(&(goal, hash)) && self.reported.insert((goal, hash))).then_some(rule)
    }

    pub(crate) fn record(
        &mut self,
        state: &State<'_>,
        mark: Mark,
        goal: NodeId,
        rule: RuleId,
        is_goal: impl Fn(NodeId) -> bool,
    ) {
        let hash = self.hash(state, mark, goal);
        self.histories.entry(goal).or_default().push((rule, hash));
        self.idle_choices += 1;
        let mut is_goal_reached = false;
        for &node in state.written_since(mark).iter().flat_map(|&fluent| state.graph.readers(fluent)) {
            let margin = state.margin(node);
            if margin > self.best_margins[node] && (!state.graph.is_own[node] || node == goal) {
                self.best_margins[node] = margin;
                self.idle_choices = 0;
                is_goal_reached |= node == goal && state.holds(goal);
            }
        }
        // The next goal may need the same stock to be built up again.
        for node in
            state.graph.nodes.ids().filter(|&node| is_goal_reached && is_stock(state, node) && !is_goal(node))
        {
            self.best_margins[node] = state.margin(node);
        }
    }

    /// It is linear in the changes of shared fluents, so that those which cancel each other leave it as it was.
    fn hash(&self, state: &State<'_>, mark: Mark, goal: NodeId) -> u64 {
        let before =
            self.histories.get(&goal).and_then(|history| history.last()).map_or(0, |(_, hash)| *hash);
        let shared =
            state.written_since(mark).into_iter().filter(|&it| state.model.ground.robot_in(it).is_none());
        shared.fold(before, |hash, fluent| {
            let amount =
                ((state.value(fluent) - state.value_before(mark, fluent)) * RESOLUTION).round() as i64;
            hash.wrapping_add(
                u64::from(Random::new(fluent.index() as u64).bits()).wrapping_mul(amount as u64),
            )
        })
    }
}
