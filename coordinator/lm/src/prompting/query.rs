//! One question to a chat model: its wording, and what it is about.

use lamma_chat::client::Schema;
use lamma_chat::question::{Subject, World};
use serde_json::Value;

use crate::Request;

/// The first request of a question.
pub struct Query {
    pub messages: Vec<Value>,
    pub schema: Schema,
    /// A cassette finds the answer by this, if the messages or the schema have changed.
    pub subject: Subject,
}

/// The subject of a question about an instruction in the household. Cassettes store its hash, so it may not change.
pub fn household_subject(request: &Request, is_bare: bool) -> Subject {
    let mut world = World { is_bare, ..World::default() };
    for object in &request.objects {
        world.names.insert(object.kind.clone());
        world.facts.insert(format!("object {}", object.name));
        world.facts.extend(object.parents.iter().map(|place| format!("in {} {place}", object.name)));
        world.facts.extend(object.states.iter().map(|state| format!("{state} {}", object.name)));
    }
    for robot in &request.robots {
        world.robots.insert(robot.name.clone());
        world.facts.insert(format!("lifts {} {}", robot.name, robot.capacity_kg));
        world.facts.extend(robot.skills.iter().map(|skill| format!("has {} {skill}", robot.name)));
    }
    Subject { instruction: request.instruction.clone(), world, ..Subject::default() }
}
