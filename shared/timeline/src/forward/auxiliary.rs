//! Steps that no relaxed plan asks for. It sees no gain in more robots, tools or supplies, as long as one will do.

use super::exploration::{Exploration, Label, is_stock};
use super::policy::Policy;
use super::state::State;
use crate::ground::relaxation::Relaxation;
use crate::ids::{Map, NodeId, RuleId, SchemaId, Set};

pub(super) struct AuxiliaryGoals {
    /// How many more steps of each action the policy has done ahead.
    ahead: Map<SchemaId, usize>,
    /// The changes that raise a stock which a choice would have used up for good.
    supplies: Set<NodeId>,
}

impl AuxiliaryGoals {
    pub fn new(policy: &Policy) -> Self {
        AuxiliaryGoals { ahead: policy.ahead().collect(), supplies: Set::default() }
    }

    /// Notes the stocks that the exploration of a dead end has not reached.
    pub(crate) fn note_dead_end(&mut self, state: &State<'_>, exploration: &Exploration) {
        let graph = state.graph;
        for stock in graph.nodes.ids().filter(|&node| !exploration.is_reached(node) && is_stock(state, node))
        {
            self.supplies.extend(graph.achievers[stock].iter().flat_map(|&rule| &graph.rules[rule].needs));
        }
    }

    /// The nodes that count as goals for now.
    pub fn goals(&mut self, graph: &Relaxation, exploration: &Exploration) -> Vec<NodeId> {
        self.supplies.retain(|&supply| exploration.is_reached(supply));
        let nearest = self.ahead.iter().filter(|(_, count)| **count > 0).filter_map(|(&schema, _)| {
            let is_by_it =
                |label: &Label| label.supporter.and_then(|rule| graph.schema(rule)) == Some(schema);
            let heads = exploration.labels.iter().filter(|(_, label)| is_by_it(label));
            heads.min_by_key(|(_, label)| label.time + label.work).map(|(node, _)| node)
        });
        nearest.chain(self.supplies.iter().copied()).collect()
    }

    pub(crate) fn count_choice(&mut self, graph: &Relaxation, rule: RuleId) {
        self.supplies.shift_remove(&graph.rules[rule].head);
        if let Some(count) = graph.schema(rule).and_then(|schema| self.ahead.get_mut(&schema)) {
            *count = count.saturating_sub(1);
        }
    }
}
