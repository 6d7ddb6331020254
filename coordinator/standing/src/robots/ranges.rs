//! Which of a standing team's robots are *stranded*, with too little charge or fuel to reach a place to refill that
//! works, and whose range has to be checked for that.
//!
//! `chores::idle` notes the robots without work. `planning::checks` checks them, and stores the result here. The
//! dispatcher adds those that are *flat*: by its map they reach no charger at all, whether they have work or not.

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
    /// Those that a check has found stranded, and those that are flat, each with the reason.
    stranded: BTreeMap<AgentId, String>,
    flat: BTreeMap<AgentId, String>,
    /// Those that have been seen to reach a charger since they were last stranded.
    in_range: BTreeSet<AgentId>,
    /// What all ranges were last checked with: the refills that do not work, and the ids of the rules.
    limits: (BTreeSet<FailingStep>, Vec<String>),
}

impl Ranges {
    /// The stranded robots, each with the reason.
    pub(crate) fn stranded(&self) -> impl Iterator<Item = (AgentId, &str)> {
        let flat = self.flat.iter().filter(|(agent, _)| !self.stranded.contains_key(agent));
        self.stranded.iter().chain(flat).map(|(agent, why)| (*agent, why.as_str()))
    }

    pub(crate) fn why_stranded(&self, agent: AgentId) -> Option<&str> {
        self.stranded.get(&agent).or(self.flat.get(&agent)).map(String::as_str)
    }

    pub(crate) fn is_in_range(&self, agent: AgentId) -> bool {
        self.in_range.contains(&agent)
    }

    /// Takes the reason why a robot is stranded, or that it is not.
    pub fn set(&mut self, agent: AgentId, stranded: Option<String>) {
        if let Some(why) = stranded {
            self.stranded.insert(agent, why);
            self.in_range.remove(&agent);
        } else {
            self.stranded.remove(&agent);
            self.in_range.insert(agent);
        }
    }

    /// Whether a robot's situation has changed since its last check began. Another check then follows.
    pub(crate) fn has_changed(&self, agent: AgentId) -> bool {
        !self.situations.contains_key(&agent)
            || self.moved.contains(&agent)
            || self.unchecked.contains(&agent)
    }

    /// Takes the flat robots among those that the dispatcher `knows`. Says whether they are other ones than before.
    pub(crate) fn set_flat(
        &mut self,
        flat: BTreeMap<AgentId, String>,
        knows: impl Fn(AgentId) -> bool,
    ) -> bool {
        let before = std::mem::replace(&mut self.flat, flat);
        for &agent in before.keys().filter(|&&agent| knows(agent)) {
            if !self.flat.contains_key(&agent) {
                self.set(agent, None);
                self.situations.remove(&agent);
            }
        }
        self.in_range.retain(|agent| !self.flat.contains_key(agent));
        before.keys().ne(self.flat.keys())
    }

    pub fn forget(&mut self, agent: AgentId) {
        self.situations.remove(&agent);
        self.moved.remove(&agent);
        self.unchecked.remove(&agent);
        self.stranded.remove(&agent);
    }

    /// Has all ranges checked again if the dead refills or the rules have changed.
    pub(crate) fn follow_limits(&mut self, dead_refills: BTreeSet<FailingStep>, rules: Vec<String>) {
        let limits = (dead_refills, rules);
        if self.limits != limits {
            self.limits = limits;
            self.situations.clear();
        }
    }

    pub(crate) fn has_moved_robots(&self) -> bool {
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
