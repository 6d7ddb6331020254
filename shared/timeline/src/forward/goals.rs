//! The required goals as nodes, with the order and the robots that the task names for them.

use super::state::State;
use crate::ground::Grounder;
use crate::ground::relaxation::Relaxation;
use crate::ids::{Map, NodeId, Object, Set};
use crate::task::Task;
use crate::value::Ticks;

/// What the task asks of one of its goals.
struct Demands {
    /// The positions of those that are reached first.
    after: Vec<usize>,
    /// The robots that may reach it. `None` for all.
    robots: Option<Vec<Object>>,
}

pub(super) struct Goals {
    pub nodes: Set<NodeId>,
    /// More work follows, so no robot may end where it cannot refill.
    pub keeps_reserve: bool,
    /// In the order of the task's goals.
    demands: Vec<Demands>,
    /// The position of the first goal that a node is, or that a step reaches by way of this node.
    owners: Map<NodeId, usize>,
}

impl Goals {
    pub fn new(task: &Task, graph: &Relaxation, ground: &Grounder, keeps_reserve: bool) -> Self {
        let mut owners = Map::default();
        for (position, nodes) in graph.goals.iter().enumerate() {
            let mut open = nodes.clone();
            while let Some(node) = open.pop() {
                if !owners.contains_key(&node) {
                    owners.insert(node, position);
                    let links = graph.achievers[node].iter().filter(|&&rule| graph.action(rule).is_none());
                    open.extend(links.flat_map(|&rule| &graph.rules[rule].needs));
                }
            }
        }
        let demands = task.goals.iter().map(|goal| Demands {
            after: goal.after.clone(),
            robots: goal
                .robots
                .as_ref()
                .map(|names| names.iter().filter_map(|it| ground.names.object(it).ok()).collect()),
        });
        Goals {
            nodes: graph.goals.iter().flatten().copied().collect(),
            keeps_reserve,
            demands: demands.collect(),
            owners,
        }
    }

    pub fn contains(&self, node: NodeId) -> bool {
        self.nodes.contains(&node)
    }

    /// From when on each of the task's goals may be reached. `None` while one that comes first is open.
    pub fn releases(&self, state: &State<'_>) -> Vec<Option<Ticks>> {
        let mut releases: Vec<Option<Ticks>> = Vec::new();
        let mut ends: Map<usize, Option<Ticks>> = Map::default();
        for demands in &self.demands {
            let release = demands.after.iter().try_fold(0, |release, &earlier| {
                let end = ends.entry(earlier).or_insert_with(|| {
                    let own =
                        |end: Ticks, &node| state.holds(node).then(|| end.max(state.reached_at(node) + 1));
                    state.graph.goals.get(earlier)?.iter().try_fold((*releases.get(earlier)?)?, own)
                });
                Some(release.max((*end)?))
            });
            releases.push(release);
        }
        releases
    }

    /// From when on a step may reach a node, by these releases.
    pub(crate) fn release(&self, node: NodeId, releases: &[Option<Ticks>]) -> Option<Ticks> {
        self.owners.get(&node).map_or(Some(0), |&position| releases[position])
    }

    /// Whether this robot may do the step that reaches a node.
    pub(crate) fn allows(&self, node: NodeId, actor: Object) -> bool {
        let robots = self.owners.get(&node).and_then(|&position| self.demands[position].robots.as_ref());
        robots.is_none_or(|robots| robots.contains(&actor))
    }
}
