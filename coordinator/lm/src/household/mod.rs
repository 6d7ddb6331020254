//! Instructions in the household: the [`built_in`] reader, and the paper's modules, in which a [`chat`] model reads.
//!
//! This file has what the coordinator tells a model beyond a [`Request`].

pub mod built_in;
pub mod chat;
pub mod decode;
mod goals;
pub(crate) mod placements;
pub mod script;
pub(crate) mod smart_llm;

use std::collections::BTreeSet;

use crate::Restrictions;
use crate::household::built_in::parsed::Constraints;
use crate::{Decomposition, Request};

/// An instruction in the household, with all that the coordinator knows.
#[derive(Clone, Copy)]
pub struct HouseholdRequest<'a> {
    /// The instruction, the objects and the team.
    pub request: &'a Request,
    /// What the grammar reads in the instruction.
    pub constraints: &'a Constraints,
    /// Where the fixtures are and what they act on, a phrase for each.
    pub fixtures: &'a [String],
    /// For a model that allocates.
    pub planner: Option<&'a dyn SubtaskPlanner>,
}

impl<'a> HouseholdRequest<'a> {
    /// A request without the fixtures and the planner, which only improve a chat model's answers.
    pub fn new(request: &'a Request, constraints: &'a Constraints) -> Self {
        HouseholdRequest { request, constraints, fixtures: &[], planner: None }
    }
}

/// What a plan for a sub-task takes.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Needs {
    /// The skills of its steps.
    pub skills: BTreeSet<String>,
    /// The objects that it lifts.
    pub carried: BTreeSet<String>,
}

/// Plans the sub-tasks of a reading. Both answers have an entry for each sub-task.
pub trait SubtaskPlanner {
    /// What the whole team's plan takes; `None` where none was found.
    fn needs(&self, reading: &Decomposition) -> Vec<Option<Needs>>;

    /// Whether it is proved that the sub-task's robots cannot do it.
    fn is_beyond_crew(&self, reading: &Decomposition) -> Vec<bool>;
}

impl Restrictions {
    /// What the grammar has read.
    pub fn of(constraints: &Constraints) -> Self {
        let prohibitions =
            constraints.prohibitions.iter().filter(|it| it.as_ban().is_none()).cloned().collect();
        Restrictions {
            prohibitions,
            avoided: constraints.avoided.clone(),
            has_stand_ins: true,
            is_widened: constraints.is_widened,
            unread_deadline: constraints.unread_deadline.clone(),
            deadline: constraints.deadline,
            ..Restrictions::default()
        }
    }

    /// Whether anything is due by a step.
    pub fn has_deadline(&self) -> bool {
        self.deadline.is_some() || !self.deadlines.is_empty()
    }
}
