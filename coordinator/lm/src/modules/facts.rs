//! The facts that a chat model answers with: small flat objects, each about one type or object, checked against the scene.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::{Value, json};

use super::numbers;
use super::parts::Part;
use crate::decode::{MOST_SUBTASKS, spelt};
use crate::offline::commands::for_each_visitor;
use crate::offline::instruments;
use crate::offline::reading::{Count, Reading, Wish};
use crate::offline::room::{Room, spaced};
use crate::offline::sequence::{Stage, join};
use crate::offline::states::{FORBIDDEN, FURTHER_STATES, STATES, States, states_of};
use crate::schema::object;
use crate::{Ban, Request};

/// The largest count that is read.
const MOST: usize = 1000;

/// One fact as it is written; `facts.txt` explains the keys.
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
    other: Option<bool>,
    using: Option<String>,
    item: Option<String>,
    ask: Option<String>,
    note: Option<String>,
}

/// The schema of the answer to so many parts.
pub fn schema(request: &Request, parts: usize) -> Value {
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
    let facts = [
        json!({"put": names(Some("pickupable")), "in": names(Some("receptacle")), "many": many, "other": other}),
        json!({"make": name, "be": {"enum": states}, "many": many, "other": other, "using": optional}),
        json!({"never": {"enum": FORBIDDEN.map(|(verb, _)| verb)}, "object": name, "item": optional}),
        // Without a way out, constrained decoding would turn a banana that is not there into the bread that is.
        json!({"ask": text}),
        json!({"note": text}),
    ];
    // Defined once for all parts: services count the schema among the input tokens.
    let mut schema = numbers::schema(parts, &json!({"$ref": "#/$defs/facts"}));
    schema["$defs"] =
        json!({"name": names(None), "facts": {"type": "array", "items": {"anyOf": facts.map(object)}}});
    schema
}

/// What the model asks back instead of a fact, if it does.
pub fn question(body: &str) -> Option<String> {
    let facts: BTreeMap<String, Vec<Value>> = serde_json::from_str(body).ok()?;
    facts.values().flatten().find_map(|fact| fact["ask"].as_str()).map(str::to_owned)
}

/// What the facts of all parts come to, or everything that is wrong with them. With `v3` they are merged by type, as
/// the later requests in a cassette of that version expect.
pub fn read(body: &str, parts: &[Part], request: &Request, v3: bool) -> Result<Reading, Vec<String>> {
    let facts: BTreeMap<String, Vec<Fact>> = serde_json::from_str(body).map_err(|error| {
        let error = error.to_string();
        let newer = if v3 { ", `other`, `using`, `item`, `ask`, `note`" } else { "" };
        vec![format!("not the format asked for: {}", error.replace(newer, ""))]
    })?;
    if facts.values().flatten().count() > MOST_SUBTASKS {
        return Err(vec![format!("give at most {MOST_SUBTASKS} facts")]);
    }
    let room = Room::new(&request.objects);
    let robots: Vec<String> = request.robots.iter().map(|robot| robot.name.clone()).collect();
    let (mut stages, mut errors) = (Vec::new(), Vec::new());
    for (number, part) in (1..).zip(parts) {
        let mut reading = Reading::default();
        match facts.get(&number.to_string()).map(Vec::as_slice) {
            Some([]) if !v3 => reading.notes.push(format!("\"{}\" asks for nothing", part.text)),
            None | Some([]) => errors.push(format!("\"{number}\": there is no fact for this part")),
            Some(said) => {
                let failures =
                    said.iter().filter_map(|fact| fact.add_to(&mut reading, part, request, &room, v3).err());
                errors.extend(failures.map(|why| format!("\"{number}\": {why}")));
            }
        }
        reading.wishes =
            reading.wishes.into_iter().flat_map(|wish| for_each_visitor(wish, &robots)).collect();
        stages.push(Stage { reading, then: part.then, after: part.after.clone() });
    }
    if !errors.is_empty() {
        return Err(errors);
    }
    Ok(if v3 { super::v3::merge(stages, &room) } else { join(stages, &room) })
}

impl Fact {
    fn count(&self) -> Result<Count, String> {
        match self.many.as_ref().map(|many| many.to_string().replace('"', "")) {
            Some(many) if many == "all" => Ok(Count::All),
            Some(many) => match many.parse() {
                Ok(count @ 1..=MOST) => Ok(Count::Some(count)),
                Ok(_) => Err(format!("many: give 1 to {MOST}, or \"all\"")),
                Err(_) => Err(format!("many: {many:?} is no number")),
            },
            None => Ok(Count::Some(1)),
        }
    }

    fn add_to(
        &self,
        reading: &mut Reading,
        part: &Part,
        request: &Request,
        room: &Room<'_>,
        v3: bool,
    ) -> Result<(), String> {
        let known = |typed: &String| {
            let mut name = typed.clone();
            spelt(&mut name, room.kinds().chain(request.objects.iter().map(|object| object.name.as_str())));
            if room.all(&name).is_empty() {
                Err(format!("{typed:?} is no type of this room"))
            } else {
                Ok(name)
            }
        };
        let advise = |problem: String, choices: Vec<&str>| {
            if v3 { problem } else { format!("{problem}; possible: {}", choices.join(", ")) }
        };
        let wish = |kind: String, states: States, place: Option<String>| -> Result<Wish, String> {
            Ok(Wish {
                count: self.count()?,
                states,
                place,
                others: self.other.filter(|other| *other).map(|_| kind.clone()).into_iter().collect(),
                said: vec![part.speaks_of(room.kind_of(&kind))],
                robots: part.robots.clone(),
                ..Wish::new(&kind)
            })
        };
        match [&self.put, &self.r#in, &self.make, &self.be, &self.never, &self.object] {
            [Some(thing), Some(place), None, None, None, None] => {
                let thing = known(thing)?;
                let basin = known(&format!("{place}Basin")).ok().filter(|_| !room.accepts(place, &thing));
                let place = basin.map_or_else(|| known(place), Ok)?;
                if !room.accepts(&place, &thing) {
                    let problem = format!("a {} does not go in or on a {}", spaced(&thing), spaced(&place));
                    return Err(advise(
                        problem,
                        room.kinds().filter(|place| room.accepts(place, &thing)).collect(),
                    ));
                }
                reading.wishes.push(wish(thing, States::new(), Some(place))?);
            }
            [None, None, Some(thing), Some(state), None, None] => {
                let (thing, state) = (known(thing)?, state.to_lowercase());
                let possible =
                    STATES.iter().chain(&FURTHER_STATES).filter(|(property, _)| room.has(&thing, property));
                let possible: Vec<&str> = possible.flat_map(|(_, words)| *words).copied().collect();
                if !possible.contains(&state.as_str()) {
                    return Err(advise(format!("a {} cannot be {state:?}", spaced(&thing)), possible));
                }
                let mut wish = wish(thing, states_of(&state), None)?;
                let tool = self.using.as_ref().map(known).transpose()?;
                wish.tool = tool
                    .filter(|tool| instruments::choices(&wish).any(|all| all.contains(&room.kind_of(tool))));
                reading.wishes.push(wish);
            }
            [None, None, None, None, Some(verb), Some(thing)] => {
                let (object, item) = (known(thing)?, self.item.as_ref().map(known).transpose()?);
                let Some((_, skills)) = FORBIDDEN.iter().find(|(known, _)| known.eq_ignore_ascii_case(verb))
                else {
                    return Err(advise(
                        format!("never: {verb:?} is not one of the verbs"),
                        FORBIDDEN.map(|(verb, _)| verb).into(),
                    ));
                };
                let ban = |skill: &&str| Ban {
                    skill: (*skill).to_owned(),
                    object: object.clone(),
                    item: item.clone().filter(|_| *skill == "PutObject"),
                };
                reading.bans.extend(skills.iter().map(ban));
            }
            [None, None, None, None, None, None] if self.ask.is_some() || self.note.is_some() => {}
            _ => return Err("a fact is put and in, make and be, or never and object".to_owned()),
        }
        reading.gaps.extend(self.ask.iter().map(|question| format!("\"{}\" ({question})", part.text)));
        reading.notes.extend(self.note.clone());
        Ok(())
    }
}
