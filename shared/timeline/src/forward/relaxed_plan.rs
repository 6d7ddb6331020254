//! The relaxed plan for the open goals, and those of its steps that can come next.
//!
//! A step that only gets a robot into a place or state is no choice of its own, and neither is an envelope. Both are
//! added with the step that needs them.

use std::cmp::Reverse;

use smallvec::SmallVec;

use super::exploration::{Exploration, helps};
use super::state::State;
use super::threats::hurts;
use crate::ground::relaxation::{Node, Relaxation};
use crate::ids::{Map, NodeId, RuleId, SchemaId, Set, Table};
use crate::value::{NEVER, Ticks};

/// Why a node is in the plan.
#[derive(Clone, Copy)]
pub(super) struct Purpose {
    /// The first goal that needs it, by its position among the open ones.
    pub goal: usize,
    /// By when it is needed, if no goal is to be reached later than it can be.
    pub due: Ticks,
    /// The longest chain of steps from it to a goal.
    pub tail: Ticks,
    /// Whether a step with a deadline waits for it.
    pub is_urgent: bool,
    /// Whether it serves only banned steps.
    is_futile: bool,
    /// The nearest action that needs it; `None` for a goal.
    user: Option<RuleId>,
}

/// A step of the plan needs a shared condition.
#[derive(Clone, Copy)]
pub(super) struct Use {
    /// What the step is for.
    pub node: NodeId,
    pub goal: usize,
    /// Whether it uses up what it needs, and so merely competes with others that do.
    pub is_consuming: bool,
}

pub(super) struct RelaxedPlan {
    purposes: Table<NodeId, Option<Purpose>>,
    /// Each after those that it needs.
    nodes: Set<NodeId>,
    uses: Map<NodeId, SmallVec<Use, 2>>,
    /// Further actions that are no choices. A lift has to be at both ends of a ride, and so is called on the way.
    pub on_demand: Set<SchemaId>,
}

impl RelaxedPlan {
    pub fn new(graph: &Relaxation) -> Self {
        let purposes = graph.nodes.ids().map(|_| None).collect();
        RelaxedPlan { purposes, nodes: Set::default(), uses: Map::default(), on_demand: Set::default() }
    }

    pub fn len(&self) -> usize {
        self.nodes.len()
    }

    pub fn contains(&self, node: NodeId) -> bool {
        self.purposes[node].is_some()
    }

    pub fn uses(&self, node: NodeId) -> &[Use] {
        self.uses.get(&node).map_or(&[], |uses| uses)
    }

    /// Replaces it by the one for these goals. `deadlines` are the conditions that hold only for a while, and only once.
    pub fn extract(
        &mut self,
        state: &mut State<'_>,
        exploration: &mut Exploration,
        goals: &[NodeId],
        deadlines: &Set<NodeId>,
    ) {
        self.nodes.drain(..).for_each(|node| self.purposes[node] = None);
        self.uses.clear();
        for (goal, &node) in goals.iter().enumerate() {
            let due = exploration.labels[node].time;
            let purpose = Purpose { goal, due, tail: 0, is_urgent: false, is_futile: false, user: None };
            self.add(state, exploration, node, purpose);
            self.purposes[node] = self.purposes[node].map(|old| old.merged(purpose));
        }
        self.hand_down_purposes(state, exploration, deadlines);
        let shared = self.nodes.iter().filter(|&&node| !state.graph.is_own[node]);
        let achievers: usize = shared.map(|&node| state.graph.achievers[node].len()).sum();
        state.model.ground.effort += (3 * self.nodes.len() + achievers / 8) as u64;
    }

    /// Adds a node with all that it needs, depth first.
    fn add(&mut self, state: &State<'_>, exploration: &mut Exploration, node: NodeId, purpose: Purpose) {
        let graph = state.graph;
        // A node comes off a second time, without a purpose, once its needs are in.
        let mut stack = vec![(node, Some(purpose))];
        while let Some((node, purpose)) = stack.pop() {
            let Some(purpose) = purpose else {
                self.nodes.insert(node);
                continue;
            };
            let Some(earliest) = exploration.labels[node].supporter.filter(|_| !self.contains(node)) else {
                continue;
            };
            let id = self.cheapest_achiever(state, exploration, node, purpose).unwrap_or(earliest);
            exploration.labels[node].supporter = Some(id);
            // It stays futile unless a user turns out not to be.
            self.purposes[node] = Some(Purpose { is_futile: true, ..purpose });
            stack.push((node, None));
            let first = stack.len();
            let open =
                graph.rules[id].needs.iter().filter(|&&need| exploration.labels[need].supporter.is_some());
            stack.extend(open.map(|&need| (need, Some(purpose.of_needs(graph, id)))));
            // Facts with few achievers come first, so that the other needs can use what these have brought in.
            stack[first..].sort_by_key(|&(need, _)| {
                let is_number = graph.fluent(need).is_none_or(|fluent| state.model.ground.is_number(fluent));
                Reverse((is_number, graph.achievers[need].len()))
            });
        }
    }

    /// Of a shared node, the achiever that adds least to what the plan has for the same goal. The exploration has taken
    /// the earliest, but to be there before it is due counts for nothing.
    fn cheapest_achiever(
        &self,
        state: &State<'_>,
        exploration: &Exploration,
        node: NodeId,
        purpose: Purpose,
    ) -> Option<RuleId> {
        let (graph, labels) = (state.graph, &exploration.labels);
        let cost = |id: RuleId| {
            let (mut time, mut work) = (exploration.release(id), exploration.work(graph, id));
            for &need in &graph.rules[id].needs {
                let added = self.purposes[need].filter(|_| self.nodes.contains(&need));
                // Any other need might be reached by way of this node.
                (labels[need].time < NEVER && (added.is_some() || labels[need].rank < labels[node].rank))
                    .then_some(())?;
                time = time.max(labels[need].time);
                work += if added.is_some_and(|it| it.goal == purpose.goal) { 0 } else { labels[need].work };
            }
            let time = time + graph.rules[id].delay;
            helps(state, id).then_some((time.max(purpose.due) + work, time, id))
        };
        let achievers = Some(&graph.achievers[node]).filter(|all| all.len() > 1 && !graph.is_own[node])?;
        achievers.iter().filter_map(|&id| cost(id)).min().map(|(.., id)| id)
    }

    /// Gives each node the purposes of all its users, and notes the uses.
    fn hand_down_purposes(&mut self, state: &State<'_>, exploration: &Exploration, deadlines: &Set<NodeId>) {
        let graph = state.graph;
        for &node in self.nodes.iter().rev() {
            let (Some(own), Some(id)) = (&mut self.purposes[node], exploration.labels[node].supporter) else {
                continue;
            };
            let needs = &graph.rules[id].needs;
            own.is_urgent |= needs.iter().any(|need| deadlines.contains(need));
            own.is_futile |= exploration.is_banned(id);
            let new = own.of_needs(graph, id);
            for &need in needs {
                if !graph.is_own[need] && matches!(graph.nodes[need], Node::Simple(_)) {
                    let uses_up =
                        |user| graph.fluent(need).is_some() && hurts(state, need, graph.changes(user));
                    let is_consuming = new.user.is_none_or(uses_up);
                    self.uses.entry(need).or_default().push(Use { node, goal: new.goal, is_consuming });
                }
                self.purposes[need] = self.purposes[need].map(|old| old.merged(new));
            }
        }
    }

    /// The nodes whose supporters can come next, with only such steps before them as are no choices.
    pub fn choices(&self, graph: &Relaxation, exploration: &Exploration) -> Vec<(NodeId, RuleId, Purpose)> {
        let mut choices = Vec::new();
        let mut at_hand = Set::default();
        for &node in &self.nodes {
            let (Some(purpose), Some(id)) = (self.purposes[node], exploration.labels[node].supporter) else {
                continue;
            };
            let is_at_hand = |&need: &NodeId| !self.contains(need) || at_hand.contains(&need);
            if exploration.is_banned(id) || !graph.rules[id].needs.iter().all(is_at_hand) {
                continue;
            }
            let is_action = graph.action(id).is_some();
            let is_on_demand = graph.schema(id).is_none_or(|schema| self.on_demand.contains(&schema));
            let is_choice = !is_on_demand && !graph.is_own[node] && !graph.is_envelope(id);
            if !is_choice {
                at_hand.insert(node);
            }
            if (is_choice || is_action && purpose.user.is_none()) && !purpose.is_futile {
                choices.push((node, id, purpose));
            }
        }
        choices
    }

    /// A node and all that need it, directly or not.
    pub fn followers(&self, graph: &Relaxation, exploration: &Exploration, node: NodeId) -> Set<NodeId> {
        let mut followers = Set::from_iter([node]);
        for &later in self.nodes.iter().skip(self.nodes.get_index_of(&node).unwrap_or(0)) {
            let mut needs =
                exploration.labels[later].supporter.into_iter().flat_map(|id| &graph.rules[id].needs);
            if needs.any(|need| followers.contains(need)) {
                followers.insert(later);
            }
        }
        followers
    }
}

impl Purpose {
    fn of_needs(self, graph: &Relaxation, rule: RuleId) -> Purpose {
        let (delay, user) = (graph.rules[rule].delay, graph.action(rule).map_or(self.user, |_| Some(rule)));
        Purpose { due: self.due - delay, tail: self.tail + delay, user, ..self }
    }

    fn merged(self, other: Purpose) -> Purpose {
        Purpose {
            goal: self.goal.min(other.goal),
            due: self.due.min(other.due),
            tail: self.tail.max(other.tail),
            is_urgent: self.is_urgent || other.is_urgent,
            is_futile: self.is_futile && other.is_futile,
            // A goal stays one.
            user: self.user.and(other.user),
        }
    }
}
