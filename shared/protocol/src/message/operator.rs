//! What an operator changes in the world, and how its objects then differ from the declared ones.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::book::{Amendment, Book};
use super::object::Object;
use crate::id::AgentId;
use crate::prohibition::Prohibition;
use crate::timing::Time;

/// How many inputs may be unacknowledged at once. The frame keeps as many refusals.
pub const MAX_INTERVENTIONS: usize = 64;

/// Input to the world state from outside the plan. Its serde form is that of the journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OperatorInput {
    /// PDDL literals and assignments that are so; all are applied, or none.
    Observe(Vec<String>),
    /// Settles an attempt that is in doubt.
    Resolve {
        /// Its id.
        attempt: String,
        /// Whether the action had its effects.
        done: bool,
        /// Corrections, applied afterwards.
        observed: Vec<String>,
    },
    /// Asks an executor to stop.
    Stop {
        /// The attempt's id.
        attempt: String,
    },
    /// A new object.
    Add {
        /// Its name and type.
        object: Object,
        /// As for [`OperatorInput::Observe`].
        facts: Vec<String>,
    },
    /// Forgets an object with its facts.
    Remove {
        /// Its name.
        name: String,
    },
    /// The plan goes on from the time at which [it was paused](crate::Status::paused_at).
    GoOn(Time),
    /// A constraint that binds from now on.
    AddRule {
        /// What it is listed and removed by.
        id: String,
        /// In PDDL 3.
        constraint: String,
        /// The user's own words, if it was given so.
        source: Option<String>,
        /// The actions that it forbids beside that.
        prohibitions: Vec<Prohibition>,
    },
    /// Forgets a rule.
    RemoveRule {
        /// Its id.
        id: String,
    },
    /// The run is over, and is judged on the truth: nothing is hidden any more.
    Reveal,
    /// From now on these robots, and no others, are to hold their running steps.
    Hold(BTreeSet<AgentId>),
    /// Makes these facts false, so that their work is done again.
    Withdraw(Vec<String>),
    /// Makes withdrawn facts true again, but for those that have been observed since.
    Restore(Vec<String>),
    /// Settles an attempt that still runs, since the operator has seen it come to a stop.
    Overrule {
        /// Its id.
        attempt: String,
        /// Whether the action had its effects.
        done: bool,
        /// Corrections, applied afterwards.
        observed: Vec<String>,
    },
    /// Rows of jobs and shifts.
    Amend(Box<Amendment>),
}

/// How the objects differ from those that the world's files declare.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectChanges {
    /// Rises with each change.
    pub generation: u64,
    /// Declared objects that were removed. One that was added again is in both lists.
    pub removed: BTreeSet<String>,
    /// Objects that were added and not removed since.
    pub added: Vec<Object>,
    /// The robots among them.
    pub robots: Vec<AddedRobot>,
    /// What the rows of a site have changed.
    #[serde(default)]
    pub book: Box<Book>,
}

/// A change of an object that is no robot, and that the world's files do not declare.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ObjectEdit {
    /// It was added.
    Added(Object),
    /// The object of this name was removed.
    Removed(String),
}

impl ObjectChanges {
    /// Advances to `generation` by the `edits` that led up to it. Does nothing if they do not reach back far enough.
    pub fn catch_up(&mut self, generation: u64, edits: &[ObjectEdit]) {
        let missed = generation.checked_sub(self.generation).and_then(|it| usize::try_from(it).ok());
        let Some(first) = missed.and_then(|missed| edits.len().checked_sub(missed)) else { return };
        for edit in &edits[first..] {
            match edit {
                ObjectEdit::Added(object) => self.added.push(object.clone()),
                ObjectEdit::Removed(name) => self.added.retain(|object| object.name != *name),
            }
        }
        self.generation = generation;
    }
}

/// A robot that was added while the team was up.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddedRobot {
    /// Its place in the roster. A declared robot gets its old place back; any other robot gets the first free place.
    pub agent: AgentId,
    /// Its name.
    pub name: String,
    /// The actions that it can do.
    pub skills: Vec<String>,
}
