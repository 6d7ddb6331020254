//! What a request asks, apart from its wording. A cassette stores this with each answer, so that the answer is still found
//! after a prompt has been reworded.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::key::key;

/// The world that a question is about.
#[derive(Clone, Debug, Default)]
pub struct World {
    /// The names that an answer may use, such as those of types.
    pub names: BTreeSet<String>,
    /// The names of the robots.
    pub robots: BTreeSet<String>,
    /// What holds, each as a predicate and its arguments.
    pub facts: BTreeSet<String>,
    /// The model is told the names, but not what holds.
    pub is_bare: bool,
}

/// What a module is asked about.
#[derive(Clone, Debug, Default)]
pub struct Subject {
    /// The user's words.
    pub instruction: String,
    /// What earlier modules have made of them, such as the parts or the plans.
    pub items: Vec<String>,
    /// How many of the module's earlier answers the planner has rejected.
    pub objections: usize,
    /// The world.
    pub world: World,
}

/// A module's subject as a cassette stores it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    module: String,
    instruction: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    items: Vec<String>,
    objections: usize,
    /// A hash, since the request describes the world already.
    world: String,
}

impl Question {
    /// `module` is the name of the answer's schema.
    pub fn new(module: &str, subject: &Subject) -> Self {
        let World { names, robots, facts, is_bare } = &subject.world;
        Question {
            module: module.to_owned(),
            instruction: subject.instruction.clone(),
            items: subject.items.clone(),
            objections: subject.objections,
            world: key(&json!([names, robots, facts, is_bare])),
        }
    }
}
