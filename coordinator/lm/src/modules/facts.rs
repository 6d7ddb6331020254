//! The facts that a chat model answers with: small flat objects, each about one thing. A grammar made of the schema lets
//! a model write only what the room has, in states that it can have; what a grammar cannot say is checked here.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::numbers;
use super::parts::Part;
use super::scene::STATES;
use crate::decode::spelt;
use crate::offline::reading::{Count, Reading, Wish};
use crate::offline::room::{Room, spaced};
use crate::offline::states::{FORBIDDEN, Label, States};
use crate::{Ban, Request};

/// One fact as it is written: `put` and `in`, `make` and `be`, or `never` and `object`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Fact {
    put: Option<String>,
    r#in: Option<String>,
    make: Option<String>,
    be: Option<String>,
    never: Option<String>,
    object: Option<String>,
    many: Option<Value>,
}

/// The schema of the answer to so many parts.
pub fn schema(request: &Request, parts: usize) -> Value {
    let room = Room::new(&request.objects);
    let those =
        |fits: &dyn Fn(&str) -> bool| -> Vec<&str> { room.kinds().filter(|kind| fits(kind)).collect() };
    let several = room.kinds().any(|kind| room.all(kind).len() > 1);
    let fact = |fields: [(&str, Vec<&str>); 2]| {
        let named = fields.iter().all(|(_, values)| !values.is_empty());
        let required: Vec<&str> = fields.iter().map(|(key, _)| *key).collect();
        let mut properties: Map<String, Value> =
            fields.iter().map(|(key, values)| ((*key).to_owned(), json!({"enum": values}))).collect();
        if several && required[0] != "never" {
            properties.insert("many".to_owned(), json!({"enum": ["2", "3", "all"]}));
        }
        named.then(|| {
            json!({"type": "object", "additionalProperties": false, "required": required, "properties": properties})
        })
    };
    let mut by_places: BTreeMap<Vec<&str>, Vec<&str>> = BTreeMap::new();
    for thing in those(&|kind| room.affords(kind, "pickupable")) {
        by_places
            .entry(those(&|place| place != thing && room.accepts(place, thing)))
            .or_default()
            .push(thing);
    }
    let mut facts: Vec<_> =
        by_places.into_iter().map(|(places, things)| fact([("put", things), ("in", places)])).collect();
    for (property, words) in STATES {
        facts.push(fact([("make", those(&|kind| room.has(kind, property))), ("be", words.to_vec())]));
    }
    let verbs = FORBIDDEN.iter().map(|(verb, _)| *verb).collect();
    facts.push(fact([("never", verbs), ("object", room.kinds().collect())]));
    // Without a way out, a grammar would turn a banana that is not there into the bread that is.
    let ask = json!({
        "type": "object", "additionalProperties": false, "required": ["ask"], "properties": {"ask": {"type": "string"}}
    });
    let facts: Vec<Value> = facts.into_iter().flatten().chain([ask]).collect();
    // Said once for all parts: services count the schema among the tokens of a question.
    let mut schema = numbers::schema(parts, &json!({"$ref": "#/$defs/facts"}));
    schema["$defs"] = json!({"facts": {"type": "array", "minItems": 1, "items": {"anyOf": facts}}});
    schema
}

/// What the model asks back instead of a fact, if it does.
pub fn question(body: &str) -> Option<String> {
    let facts: BTreeMap<String, Vec<Value>> = serde_json::from_str(body).ok()?;
    facts.values().flatten().find_map(|fact| fact["ask"].as_str()).map(str::to_owned)
}

/// What the facts of all parts come to, or everything that is wrong with them, in words a model can act on.
pub fn read(body: &str, parts: &[Part], request: &Request) -> Result<Reading, Vec<String>> {
    let facts: BTreeMap<String, Vec<Fact>> =
        serde_json::from_str(body).map_err(|error| vec![format!("not the format asked for: {error}")])?;
    let room = Room::new(&request.objects);
    let (mut reading, mut errors) = (Reading::default(), Vec::new());
    for (number, part) in (1..).zip(parts) {
        let said = facts.get(&number.to_string()).map(Vec::as_slice).unwrap_or_default();
        if said.is_empty() {
            errors.push(format!("\"{number}\": there is no fact for this part"));
        }
        let mut whole = Reading::default();
        for fact in said {
            match fact.read(&room) {
                Ok((mut wish, bans)) => {
                    wish.iter_mut().for_each(|wish| {
                        wish.said = vec![part.speaks_of(&wish.kind)];
                        wish.robots.clone_from(&part.robots);
                    });
                    whole.go_on(Reading { wishes: wish, bans, ..Reading::default() }, false, &room);
                }
                Err(why) => errors.push(format!("\"{number}\": {why}")),
            }
        }
        reading.go_on(whole, part.then, &room);
    }
    if errors.is_empty() { Ok(reading) } else { Err(errors) }
}

impl Fact {
    /// What it asks for or forbids.
    fn read(&self, room: &Room<'_>) -> Result<(Vec<Wish>, Vec<Ban>), String> {
        let known = |typed: &String| {
            let mut name = typed.clone();
            spelt(&mut name, room.kinds());
            let here = room.kinds().any(|kind| kind == name);
            if here { Ok(name) } else { Err(format!("{typed:?} is no type of this room")) }
        };
        let wish = |kind: String, states: States, place: Option<String>| {
            let count = match self.many.as_ref().map(|many| many.to_string().replace('"', "")) {
                Some(many) if many == "all" => Count::All,
                Some(many) => Count::Some(many.parse().map_err(|_| format!("many: {many:?} is no number"))?),
                None => Count::Some(1),
            };
            Ok((vec![Wish { count, states, place, ..Wish::new(&kind) }], Vec::new()))
        };
        match self {
            Self {
                put: Some(thing),
                r#in: Some(place),
                make: None,
                be: None,
                never: None,
                object: None,
                ..
            } => {
                let (thing, place) = (known(thing)?, known(place)?);
                if !room.accepts(&place, &thing) {
                    return Err(format!("a {} does not go in or on a {}", spaced(&thing), spaced(&place)));
                }
                wish(thing, States::new(), Some(place))
            }
            Self {
                make: Some(thing),
                be: Some(state),
                put: None,
                r#in: None,
                never: None,
                object: None,
                ..
            } => {
                let (thing, state) = (known(thing)?, state.to_lowercase());
                let has = |(property, words): &&(&str, &[&str])| {
                    words.contains(&state.as_str()) && room.has(&thing, property)
                };
                if !STATES.iter().any(|state| has(&state)) {
                    return Err(format!("a {} cannot be {state:?}", spaced(&thing)));
                }
                // "full of water" is two facts.
                let words = state.split(" of ").filter_map(Label::parse);
                let states = words.filter_map(|label| match label {
                    Label::State(property, value) => Some((property.to_owned(), value)),
                    _ => None,
                });
                wish(thing, states.collect(), None)
            }
            Self {
                never: Some(verb),
                object: Some(thing),
                put: None,
                r#in: None,
                make: None,
                be: None,
                ..
            } => {
                let object = known(thing)?;
                let Some((_, skills)) = FORBIDDEN.iter().find(|(known, _)| known.eq_ignore_ascii_case(verb))
                else {
                    return Err(format!("never: {verb:?} is not one of the verbs"));
                };
                let ban =
                    |skill: &&str| Ban { skill: (*skill).to_owned(), object: object.clone(), item: None };
                Ok((Vec::new(), skills.iter().map(ban).collect()))
            }
            _ => Err("a fact is put and in, make and be, or never and object".to_owned()),
        }
    }
}
