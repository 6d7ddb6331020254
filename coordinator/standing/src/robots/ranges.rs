//! Which of a standing team's robots are *stranded*, with too little charge or fuel to reach a place to refill that
//! works, and whose range has to be checked for that.
//!
//! `chores::idle` notes the robots without work. `planning::checks` checks them, and stores the result here.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_protocol::AgentId;
use lamma_rolling::FailingStep;

/// What a robot's range depends on: the facts and numbers that name it.
#[derive(Debug, Default, PartialEq)]
struct Situation {
    facts: Vec<GroundAtom>,
    values: Vec<f64>,
}

#[derive(Debug, Default)]
pub(crate) struct Ranges {
    situations: BTreeMap<AgentId, Situation>,
    /// Robots whose situation has changed at the last look. Most get work before the next, and need no check.
    moved: BTreeSet<AgentId>,
    /// Robots that have stayed in a new situation.
    pub unchecked: BTreeSet<AgentId>,
    pub stranded: BTreeMap<AgentId, String>,
    /// What all ranges were last checked with: the refills that do not work, and the ids of the rules.
    limits: (BTreeSet<FailingStep>, Vec<String>),
}

impl Ranges {
    pub fn forget(&mut self, agent: AgentId) {
        self.situations.remove(&agent);
        self.moved.remove(&agent);
        self.unchecked.remove(&agent);
        self.stranded.remove(&agent);
    }

    /// Has all ranges checked again if the dead refills or the rules have changed.
    pub fn follow_limits(&mut self, dead_refills: BTreeSet<FailingStep>, rules: Vec<String>) {
        let limits = (dead_refills, rules);
        if self.limits != limits {
            self.limits = limits;
            self.situations.clear();
        }
    }

    pub fn has_moved_robots(&self) -> bool {
        !self.moved.is_empty()
    }

    /// Looks at a robot without work.
    pub fn note(&mut self, agent: AgentId, name: &Name, state: &WorldState) {
        let own_values = state.values.iter().filter(|(term, _)| term.args.contains(name));
        let situation = Situation {
            facts: state.facts.iter().filter(|fact| fact.args.contains(name)).cloned().collect(),
            values: own_values.map(|(_, value)| *value).collect(),
        };
        if self.situations.get(&agent) != Some(&situation) {
            self.situations.insert(agent, situation);
            self.moved.insert(agent);
        } else if self.moved.remove(&agent) {
            self.unchecked.insert(agent);
        }
    }
}
