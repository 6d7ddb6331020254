//! Lanes that depend on the robot's own state, such as those for empty robots only.
//!
//! The dispatcher gets one further graph for each *case*, a combination of the facts that such lanes ask for.

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_structure::{Edge, Graph, personal};

/// With more facts than this, a robot finds out at the lane, and looks for another way.
const MOST_FACTS: usize = 3;

pub(super) struct Restrictions {
    /// Anonymous. Bit `n` of a case says whether fact `n` holds.
    facts: Vec<GroundAtom>,
    /// The dispatcher's number for the graph of case 0.
    first_graph: usize,
}

impl Restrictions {
    /// Those of each graph. The graphs of their cases are numbered after these, in this order.
    pub fn of(graphs: &[std::sync::Arc<Graph>]) -> Vec<Restrictions> {
        let mut first_graph = graphs.len();
        let mut all = Vec::new();
        for graph in graphs {
            let literals = graph.edges.iter().flat_map(|edge| &edge.restrictions);
            let mut facts = BTreeSet::from_iter(literals.map(|literal| &literal.atom));
            if facts.len() > MOST_FACTS {
                facts.clear();
            }
            let own = Restrictions { facts: facts.into_iter().cloned().collect(), first_graph };
            first_graph += own.cases().len();
            all.push(own);
        }
        all
    }

    pub(crate) fn cases(&self) -> Range<usize> {
        0..if self.facts.is_empty() { 0 } else { 1 << self.facts.len() }
    }

    pub(crate) fn allows(&self, case: usize, edge: &Edge) -> bool {
        self.facts.iter().enumerate().all(|(bit, fact)| {
            let holds = case >> bit & 1 == 1;
            edge.restrictions.iter().all(|literal| literal.atom != *fact || literal.holds == holds)
        })
    }

    /// The graph of a robot's case in a state.
    pub(crate) fn graph(&self, robot: &Name, state: &WorldState) -> Option<usize> {
        let bits = self.facts.iter().map(|fact| usize::from(state.facts.contains(&personal(fact, robot))));
        let case: usize = bits.enumerate().map(|(bit, value)| value << bit).sum();
        (!self.facts.is_empty()).then_some(self.first_graph + case)
    }
}
