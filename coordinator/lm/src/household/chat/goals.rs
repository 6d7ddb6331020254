//! The goals that are legal in a room, as the short texts of an answer: "Apple at Fridge", "all Drawer closed". The
//! schema of the Problem Generator's answer offers these and no others.

use std::collections::BTreeSet;

use lamma_domains::nearest::same;
use lamma_pddl::Name;
use serde_json::{Value, json};

use super::numbers;
use super::prohibitions::{self, ANYTHING};
use crate::Request;
use crate::household::built_in::nouns::nouns;
use crate::household::built_in::room::Room;
use crate::household::built_in::states::{FURTHER_STATES, STATES};
use crate::prompting::schema::{IMPOSSIBLE, defined, list, name_among, object, one_of, text};
use crate::text::letter_case::strip_prefix;

/// With the verbs and the counts, these stay below the 1,000 values that OpenAI allows in the enums of a schema.
const MOST_GOALS: usize = 700;
const MOST_NAMES: usize = 180;
const MOST_ROBOTS: usize = 40;
const MOST_COUNTS: usize = 30;

/// The facts that a part may have beyond two for each noun: "put everything away".
const FACTS_OF_A_PART: usize = 32;

/// The longest question, note or entry of `unused`, in characters.
const LONGEST_TEXT: usize = 120;

/// The type of an object. To people, a sink is its basin, and a stove its burners and knobs.
pub fn kind(name: &str, room: &Room<'_>) -> Name {
    Name::new(room.kind_of(name).trim_end_matches("Basin").replace("StoveKnob", "StoveBurner"))
}

/// The types of the room that a text may name.
pub fn named_types<'r>(text: &str, room: &Room<'r>) -> BTreeSet<&'r str> {
    nouns(text).iter().flat_map(|noun| noun.candidates(room)).collect()
}

/// What can be wanted of a type: "at Fridge", "sliced".
fn predicates(kind: &str, room: &Room<'_>) -> Vec<String> {
    let states = STATES.iter().chain(&FURTHER_STATES).filter(|(property, _)| room.has(kind, property));
    // The scene gives a fixture a temperature too, but no action changes that.
    let states =
        states.filter(|(property, _)| *property != "temperature" || room.affords(kind, "pickupable"));
    let mut found = Vec::from_iter(states.flat_map(|(_, words)| *words).map(|word| (*word).to_owned()));
    if room.affords(kind, "pickupable") {
        let takes_it =
            |place: &&str| room.accepts(place, kind) || room.accepts(&format!("{place}Basin"), kind);
        let places = room.kinds().filter(|place| *place != kind).filter(takes_it);
        found.extend(places.map(|place| format!("at {place}")));
    }
    found
}

/// The goals that an answer may have. Where they are too many, those that are farthest from the instruction's words
/// are left out. A count or a single object that is left out can still be given beside its goal.
pub fn offered(request: &Request) -> BTreeSet<String> {
    let room = Room::new(&request.objects);
    let (nouns, named) = (nouns(&request.instruction), named_types(&request.instruction, &room));
    let numbered = |kind: &str| {
        let own = nouns.iter().filter(|noun| noun.candidates(&room).contains(&kind));
        let names = own.flat_map(|noun| &noun.numbers).map(|number| format!("{kind}_{number}"));
        Vec::from_iter(names.filter(|name| !room.all(name).is_empty()))
    };
    let mut ranked = Vec::new();
    for kind in room.kinds() {
        let (is_named, count) = (named.contains(kind), room.all(kind).len());
        for predicate in predicates(kind, &room) {
            let place = predicate.strip_prefix("at ");
            let is_said = is_named && place.is_none_or(|place| named.contains(place));
            let is_rare = ["moved", "reached"].contains(&predicate.as_str());
            let rank = if is_named { 0 } else { 2 + usize::from(is_rare) };
            ranked.push((rank, format!("{kind} {predicate}")));
            if count > 1 && (is_named || !is_rare) {
                ranked.push((rank + 1, format!("all {kind} {predicate}")));
            }
            if count > 1 && is_said && !is_rare {
                let counts =
                    (2..=count.min(MOST_COUNTS)).map(|count| count.to_string()).chain(["another".into()]);
                ranked.extend(counts.map(|count| (1, format!("{count} {kind} {predicate}"))));
            }
            if is_said {
                let places = place.map(numbered).unwrap_or_default();
                for thing in numbered(kind).into_iter().chain([kind.to_owned()]) {
                    ranked.extend(places.iter().map(|place| (1, format!("{thing} at {place}"))));
                    ranked.extend((thing != kind).then(|| (1, format!("{thing} {predicate}"))));
                }
            }
        }
    }
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, goal)| goal).take(MOST_GOALS).collect()
}

/// The most facts that one part of the instruction may have.
pub fn most_facts(request: &Request) -> usize {
    FACTS_OF_A_PART + 2 * nouns(&request.instruction).len()
}

/// The schema of `unused`.
pub fn unused_schema(request: &Request) -> Value {
    list(&text(LONGEST_TEXT), 2 + request.instruction.split_whitespace().count() / 3)
}

/// The schema of the answer to so many parts, with the goals that are [`offered`].
pub fn schema(request: &Request, goals: &BTreeSet<String>, parts: usize) -> Value {
    let room = Room::new(&request.objects);
    let single = request.objects.iter().filter(|it| room.all(&it.kind).len() > 1).map(|it| it.name.as_str());
    let names = room.kinds().chain(single).map(String::from).collect();
    let robots = request.robots.iter().map(|robot| robot.name.clone()).collect();
    let most = room.kinds().map(|kind| room.all(kind).len()).max().unwrap_or(1);
    let counts = (1..=most).map(|count| count.to_string()).chain(["all", "another"].map(String::from));
    let (name, robot) = (defined("name"), defined("robot"));
    let optional = json!({"anyOf": [{"type": "null"}, name]});
    let further = [
        json!({
            "goal": defined("goal"),
            "many": name_among(counts.collect(), MOST_COUNTS),
            "which": list(&name, 2),
            "using": optional,
        }),
        json!({
            "never": {"enum": prohibitions::verbs()},
            "object": {"anyOf": [name, {"enum": [ANYTHING]}]},
            "item": optional,
            "robots": list(&robot, request.robots.len()),
        }),
        json!({"idle": robot}),
        json!({"within": {"type": "integer"}}),
        json!({"ask": text(LONGEST_TEXT)}),
        json!({"note": text(LONGEST_TEXT)}),
    ];
    let fact = json!({"anyOf": Vec::from_iter([defined("goal")].into_iter().chain(further.map(object)))});
    // Defined once for all parts: services count the schema among the input tokens.
    let mut schema = numbers::schema(parts, &defined("facts"));
    schema["properties"]["unused"] = unused_schema(request);
    schema["$defs"] = json!({
        "goal": one_of(goals.iter().cloned().chain([IMPOSSIBLE.to_owned()])),
        "name": name_among(names, MOST_NAMES),
        "robot": name_among(robots, MOST_ROBOTS),
        "facts": list(&fact, most_facts(request)),
    });
    schema
}

/// The same for a large model, whose prompt has the names and the format. The answer is checked against the room.
/// `names_which` is for a user's prompt that gives a goal's count and objects their own keys, as version 7 did.
pub fn open_schema(parts: usize, names_which: bool) -> Value {
    let text = json!({"type": "string"});
    let optional = json!({"anyOf": [{"type": "null"}, text]});
    let texts = json!({"type": "array", "items": text});
    let goal = if names_which {
        json!({"many": text, "goal": text, "using": optional, "which": texts})
    } else {
        json!({"goal": text, "using": text})
    };
    let further = [
        goal,
        json!({"never": {"enum": prohibitions::verbs()}, "object": text, "item": optional, "robots": texts}),
        json!({"idle": text}),
        json!({"within": {"type": "integer"}}),
        json!({"ask": text}),
        json!({"note": text}),
    ];
    let fact = json!({"anyOf": Vec::from_iter([text].into_iter().chain(further.map(object)))});
    let mut schema = numbers::schema(parts, &defined("facts"));
    schema["properties"]["unused"] = texts;
    schema["$defs"] = json!({"facts": {"type": "array", "items": fact}});
    schema
}

/// A short goal, alone or with its count, objects and tool, as the fact that it stands for. Other facts stay as they are.
pub fn expanded(fact: &Value, room: &Room<'_>) -> Result<Value, String> {
    let Some(goal) = fact.as_str().or(fact["goal"].as_str()).map(|it| it.trim().trim_end_matches('.')) else {
        return Ok(fact.clone());
    };
    if goal.eq_ignore_ascii_case(IMPOSSIBLE) {
        return Ok(json!({"ask": "the language model considers this impossible in this scene"}));
    }
    let is_count =
        |word: &str| ["all", "another"].iter().any(|it| same(it, word)) || word.parse::<u64>().is_ok();
    let (count, rest) = goal.split_once(' ').filter(|(first, _)| is_count(first)).unwrap_or(("1", goal));
    let (thing, predicate) = rest
        .split_once(' ')
        .ok_or_else(|| format!("{goal:?} is neither \"THING at PLACE\" nor \"THING STATE\""))?;
    let place = ["at ", "in ", "on "].iter().find_map(|word| strip_prefix(predicate, word));
    let (mut thing, mut place) = (thing, place);
    for object in fact["which"].as_array().into_iter().flatten().filter_map(Value::as_str) {
        match room.kind_of(object) {
            kind if same(kind, thing) || same(object, thing) => thing = object,
            kind if place.is_some_and(|place| same(kind, place) || same(object, place)) => {
                place = Some(object)
            }
            _ => {
                return Err(format!(
                    "which: {object:?} matches neither the object nor the place in {goal:?}"
                ));
            }
        }
    }
    let counts = [
        json!(count.to_lowercase()),
        fact["many"].as_str().map_or(fact["many"].clone(), |it| it.to_lowercase().into()),
    ];
    let other = counts.iter().any(|count| count == "another");
    let many = counts.into_iter().find(|count| count != "another" && count != "1");
    Ok(match place {
        Some(place) => json!({"put": thing, "in": place, "many": many, "other": other}),
        None => json!({"make": thing, "be": predicate, "many": many, "other": other, "using": fact["using"]}),
    })
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    /// An instruction in a kitchen, for two robots that have every skill.
    pub fn kitchen(instruction: &str) -> Request {
        let world = lamma_domains::setup("FloorPlan6", &[], None, 0).unwrap();
        let skills = lamma_domains::robots::SKILLS.map(String::from).to_vec();
        let robot =
            |name: &str| crate::RobotView { name: name.into(), skills: skills.clone(), capacity_kg: 9.0 };
        Request {
            instruction: instruction.into(),
            objects: lamma_domains::view::views(&world, world.facts()),
            robots: vec![robot("robot1"), robot("robot2")],
            assume: false,
            deadline: std::time::Duration::from_secs(600),
        }
    }

    #[test]
    fn only_legal_goals_are_offered_with_counts_and_objects_for_what_is_named() {
        let goals = offered(&kitchen("Put the fork in drawer 2 and open some cabinets"));
        for goal in ["Apple at Fridge", "Fork at Drawer_2", "3 Cabinet open", "all StoveKnob off"] {
            assert!(goals.contains(goal), "{goal}");
        }
        for goal in ["Mug sliced", "Pan at Mug", "Fridge at CounterTop", "2 Fork at Drawer"] {
            assert!(!goals.contains(goal), "{goal}");
        }
    }

    #[test]
    fn a_goal_takes_its_count_and_its_objects() {
        let request = kitchen("");
        let expand = |fact| expanded(&fact, &Room::new(&request.objects));
        let fact = expand(json!({"goal": "another Fork at Drawer", "many": "2", "which": ["Drawer_2"]}));
        assert_eq!(fact, Ok(json!({"put": "Fork", "in": "Drawer_2", "many": "2", "other": true})));
        assert!(expand(json!({"goal": "Fork clean", "which": ["Drawer_2"]})).is_err());
        assert!(expand(json!("Fork")).is_err());
    }
}
