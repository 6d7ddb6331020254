//! The schema of the Problem Generator's answer for a user's prompt that asks for each fact as a JSON object.

use serde_json::{Value, json};

use crate::Request;
use crate::household::built_in::room::Room;
use crate::household::built_in::states::{FURTHER_STATES, STATES};
use crate::household::chat::prohibitions::{self, ANYTHING};
use crate::household::chat::{goals, numbers};
use crate::prompting::schema::{list, object};

/// Up to this many robots are listed by name in the schema, whose size services limit.
const MOST_LISTED_ROBOTS: usize = 100;

/// The schema of the answer to so many parts.
pub fn schema(request: &Request, parts: usize) -> Value {
    let robot = json!({"$ref": "#/$defs/robot"});
    let mut schema = facts_schema(request, parts, &robot);
    let team = Vec::from_iter(request.robots.iter().map(|robot| robot.name.as_str()));
    let is_listed = (1..=MOST_LISTED_ROBOTS).contains(&team.len());
    schema["$defs"]["robot"] = if is_listed { json!({"enum": team}) } else { json!({"type": "string"}) };
    schema["properties"]["unused"] = goals::unused_schema(request);
    schema["$defs"]["facts"]["maxItems"] = goals::most_facts(request).into();
    schema
}

/// The schema without `unused`, and without the definition of a `robot`.
fn facts_schema(request: &Request, parts: usize, robot: &Value) -> Value {
    let room = Room::new(&request.objects);
    let names = |affordance: Option<&str>| {
        let kinds = room.kinds().filter(|kind| {
            affordance
                .is_none_or(|what| room.affords(kind, what) || room.affords(&format!("{kind}Basin"), what))
        });
        let objects = |kind| {
            room.all(kind)
                .iter()
                .filter(|_| room.all(kind).len() > 1)
                .map(|object| object.name.as_str())
                .chain([kind])
                .collect::<Vec<_>>()
        };
        let names: Vec<&str> = kinds.flat_map(objects).collect();
        if names.is_empty() { json!({"type": "string"}) } else { json!({"enum": names}) }
    };
    let (name, text, other) =
        (json!({"$ref": "#/$defs/name"}), json!({"type": "string"}), json!({"type": "boolean"}));
    let optional = json!({"anyOf": [{"type": "null"}, name]});
    let most = room.kinds().map(|kind| room.all(kind).len()).max().unwrap_or(1);
    let many = json!({"enum": (1..=most).map(|count| count.to_string()).chain(["all".to_owned()]).collect::<Vec<_>>()});
    let states: Vec<_> = STATES.iter().chain(&FURTHER_STATES).flat_map(|(_, words)| *words).collect();
    let never = json!({
        "never": {"enum": prohibitions::verbs()},
        "object": {"anyOf": [name, {"enum": [ANYTHING]}]},
        "item": optional,
        "robots": list(robot, request.robots.len()),
    });
    let facts = [
        json!({"put": names(Some("pickupable")), "in": names(Some("receptacle")), "many": many, "other": other}),
        json!({"make": name, "be": {"enum": states}, "many": many, "other": other, "using": optional}),
        never,
        // Without a way out, constrained decoding would turn a banana that is not there into the bread that is.
        json!({"ask": text}),
        json!({"note": text}),
        json!({"idle": robot}),
        json!({"within": {"type": "integer"}}),
    ];
    let facts = Vec::from_iter(facts.map(object));
    // Defined once for all parts: services count the schema among the input tokens.
    let mut schema = numbers::schema(parts, &json!({"$ref": "#/$defs/facts"}));
    schema["$defs"] = json!({"name": names(None), "facts": {"type": "array", "items": {"anyOf": facts}}});
    schema
}
