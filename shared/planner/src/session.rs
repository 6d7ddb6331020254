//! Using one grounded task for several queries.

use std::collections::BTreeSet;

use lamma_pddl::ast::GroundAtom;

use crate::heuristic::{Costs, Relaxation};
use crate::plan::GroundAct;
use crate::task::{FactId, OperatorId, Task};

impl Task {
    /// Makes `facts` the initial state, as far as the task has variables for them. Numbers keep their values.
    ///
    /// What grounding took for constant stays compiled in. So a plan found afterwards must be validated, and finding
    /// none proves nothing.
    pub fn restart(&mut self, facts: &BTreeSet<&GroundAtom>) {
        let mut init = std::mem::take(&mut self.init);
        for variable in &self.variables[..self.primary_variables] {
            let mut values = (variable.first.0..variable.first.0 + variable.size).map(FactId);
            // "None of these atoms" has no literal and is the last value of its variable.
            let holds =
                |fact: &FactId| self.literal(*fact).is_none_or(|l| facts.contains(&l.atom) == l.holds);
            if let Some(fact) = values.find(holds) {
                self.facts[fact.index()].set(&mut init);
            }
        }
        self.evaluate_axioms(&mut init);
        self.init = init;
    }

    /// The actions of a relaxed plan under these costs, in no order; `None` if the goal is unreachable.
    pub fn relaxed_plan(&self, cost: impl Fn(OperatorId) -> u32) -> Option<Vec<GroundAct>> {
        if !self.impossible.is_empty() {
            return None;
        }
        let mut relaxation = Relaxation::new(self, Costs::Unit);
        relaxation.set_costs(cost);
        relaxation.hff(&self.init, &mut Vec::new())?;
        Some(relaxation.relaxed_plan().iter().map(|&operator| self.act(operator)).collect())
    }
}
