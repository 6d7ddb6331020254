//! Instructions in the household: the [`built_in`] reader, and the paper's modules, in which a [`chat`] model reads.
//!
//! This file has what the coordinator and a model exchange beyond a [`Request`] and an [`Answer`], whose fields are released.

pub mod built_in;
pub mod chat;
pub mod decode;
mod goals;
pub(crate) mod placements;
pub mod script;
pub mod single_prompt;
pub(crate) mod smart_llm;

use std::collections::{BTreeMap, BTreeSet};

use crate::household::built_in::instruments::Instrument;
use crate::household::built_in::parsed::{Constraints, Prohibition};
use crate::{Answer, Decomposition, Request};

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
    fn needs(&self, reading: &Decomposition, supplement: &Supplement) -> Vec<Option<Needs>>;

    /// Whether it is proved that the sub-task's robots cannot do it.
    fn is_beyond_crew(&self, reading: &Decomposition, supplement: &Supplement) -> Vec<bool>;
}

/// The parts of a mission that a [`Decomposition`] has no field for.
#[derive(Clone, Debug, Default)]
pub struct Supplement {
    /// Those that no [`Ban`](crate::Ban) can express.
    pub prohibitions: Vec<Prohibition>,
    /// What some of the bans stand for.
    pub instruments: Vec<Instrument>,
    /// The instruction names none of the goals, and the built-in model has inferred them.
    pub is_inferred: bool,
    /// The goals are those of a situation in the user's lexicon.
    pub is_defined: bool,
    /// Every word was read by the grammar or as a plain command, and none by the network.
    pub is_parsed: bool,
    /// A chat model is scored alone, so its doubtful goals are carried out and counted.
    pub is_scored: bool,
    /// The instruction without its restrictions, as the built-in model has corrected and reworded it.
    pub wording: Option<String>,
    /// States that objects must not get into, each a predicate and an object.
    pub avoided: Vec<(&'static str, String)>,
    /// The bans on taking those objects only stand in for that.
    pub has_stand_ins: bool,
    /// A prohibition forbids taking an object, where only cooking, heating or chilling it was forbidden.
    pub is_widened: bool,
    /// A deadline that the grammar has found and cannot keep, and why.
    pub unread_deadline: Option<String>,
    /// In steps, for all sub-tasks.
    pub deadline: Option<f64>,
    /// For single sub-tasks, by their ids.
    pub deadlines: BTreeMap<String, f64>,
    /// What a chat model says leads to no goal.
    pub unused: Vec<String>,
    /// The grammar has added a restriction that a chat model's answer lacks.
    pub is_completed_by_grammar: bool,
    /// The last reading that a question offers is the built-in model's, to which none of this applies.
    pub ends_with_built_in_reading: bool,
}

impl Supplement {
    /// What the grammar has read.
    pub fn of(constraints: &Constraints) -> Self {
        let prohibitions =
            constraints.prohibitions.iter().filter(|it| it.as_ban().is_none()).cloned().collect();
        Supplement {
            prohibitions,
            avoided: constraints.avoided.clone(),
            has_stand_ins: true,
            is_widened: constraints.is_widened,
            unread_deadline: constraints.unread_deadline.clone(),
            deadline: constraints.deadline,
            ..Supplement::default()
        }
    }

    /// Whether anything is due by a step.
    pub fn has_deadline(&self) -> bool {
        self.deadline.is_some() || !self.deadlines.is_empty()
    }
}

/// An answer, and what goes with each of its readings.
pub type HouseholdAnswer = (Answer, Supplement);
