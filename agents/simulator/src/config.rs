//! What the arbiter is started with.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use lamma_pddl::ast::{Domain, Init, TypedName};
use lamma_pddl::{Formula, Hidden, Name, Timing};
use lamma_planner::Travel;
use lamma_protocol::AgentId;

use crate::events::Event;

/// A member of the team as the arbiter knows it.
#[derive(Clone, Debug)]
pub struct AgentSpec {
    /// The object that stands for it in the world.
    pub name: Name,
    /// The actions it may ask for: its skills.
    pub skills: BTreeSet<Name>,
}

/// The world at the start of a run.
#[derive(Clone, Debug)]
pub struct WorldConfig {
    /// The domain of all skills of all agents.
    pub domain: Domain,
    /// All objects, agents among them.
    pub objects: Vec<TypedName>,
    /// What holds at the start.
    pub init: Vec<Init>,
    /// The team, in roster order.
    pub agents: Vec<AgentSpec>,
    /// An action of one argument that happens to an agent whose process is gone (it lets go of things).
    pub on_lost: Option<Name>,
    /// How long a time step takes, in milliseconds: an action is applied that long after it was asked for.
    /// 0 applies it at once.
    pub step_ms: u64,
    /// What happens without the team.
    pub events: Vec<Event>,
    /// How long going takes, where it takes its time.
    pub travel: Option<Arc<Travel>>,
}

/// What a world may have beyond its [`WorldConfig`].
#[derive(Clone, Debug, Default)]
pub struct WorldOptions {
    pub(crate) timing: Timing,
    pub(crate) executors: BTreeSet<AgentId>,
    pub(crate) reset_on_return: BTreeSet<Name>,
    pub(crate) site: Option<Site>,
    pub(crate) time_unit_us: Option<u64>,
    pub(crate) constraints: Vec<Formula>,
    pub(crate) hidden: Hidden,
    pub(crate) reviewed: BTreeSet<Name>,
}

/// What the arbiter needs to add and remove objects.
#[derive(Clone, Debug)]
pub struct Site {
    /// The types whose objects are robots.
    pub agent_types: Vec<Name>,
    /// How many robots the bus has room for. Added robots take turns in the slots that the [`WorldConfig`] does not
    /// have, or has with an empty name.
    pub robot_slots: u16,
    /// An added robot gets an executor.
    pub executor_for_all: bool,
}

impl WorldOptions {
    /// Lets objects come and go.
    pub fn with_site(self, site: Site) -> Self {
        WorldOptions { site: Some(site), ..self }
    }

    /// Lets the arbiter watch the constraints and preferences of the task.
    pub fn with_constraints(self, constraints: Vec<Formula>) -> Self {
        WorldOptions { constraints, ..self }
    }

    /// Keeps the truth about hidden predicates from the team.
    pub fn with_hidden(self, hidden: Hidden) -> Self {
        WorldOptions { hidden, ..self }
    }

    /// Where steps continue, stops the clock at the end of each step of these actions until the coordinator has decided.
    pub fn with_reviewed_actions(self, reviewed: BTreeSet<Name>) -> Self {
        WorldOptions { reviewed, ..self }
    }

    /// Lets timed literals follow the wall clock, if there are executors.
    pub fn with_time_unit(self, unit: Duration) -> Self {
        WorldOptions { time_unit_us: u64::try_from(unit.as_micros().max(1)).ok(), ..self }
    }

    /// The durative actions and timed literals that belong to the flat domain.
    pub fn with_timing(self, timing: Timing) -> Self {
        WorldOptions { timing, ..self }
    }

    /// For an `on_lost` action that disables a robot: when a simulated robot returns, the facts of these predicates
    /// that have it as their first argument are as they were at the start.
    pub fn with_reset_on_return(self, predicates: impl IntoIterator<Item = Name>) -> Self {
        WorldOptions { reset_on_return: predicates.into_iter().collect(), ..self }
    }

    /// The robots whose steps an executor carries out.
    pub fn with_executors(self, robots: impl IntoIterator<Item = AgentId>) -> Self {
        WorldOptions { executors: robots.into_iter().collect(), ..self }
    }
}
