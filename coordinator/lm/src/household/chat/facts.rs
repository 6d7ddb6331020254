//! The parser for a chat model's answer to the Problem Generator's prompt in the household.
//!
//! For each numbered *part* of the instruction, the model lists *facts*: short goals, or flat JSON objects such as
//! `{"never": "open", "object": "Fridge"}`, not PDDL facts. They are checked against the scene (the *room*) and
//! become *wishes* (wanted places and states of objects), prohibitions and deadlines.

use std::collections::BTreeMap;

use lamma_chat::repair::wrong_format;
use serde::Deserialize;
use serde_json::Value;

use super::parts::Part;
use super::prohibitions::{self, ANYTHING, Never};
use super::{goals, repairs, requested};
use crate::Note;
use crate::household::built_in::commands::for_each_visitor;
use crate::household::built_in::reading::{Count, Reading, Wish};
use crate::household::built_in::room::{Room, spaced};
use crate::household::built_in::sequence::{Stage, join};
use crate::household::built_in::states::{FURTHER_STATES, STATES, States, states_of};
use crate::household::built_in::{amounts, instruments};
use crate::household::decode::{MOST_SUBTASKS, nearest, spelt};
use crate::prompting::checks::Check;
use crate::text::quotations::is_sequel;
use crate::world::completeness::negations;
use crate::world::dialogue::answers::split;
use crate::{Prohibition, Request};

/// The largest count that is read.
const MOST: usize = 1000;

/// One fact, once a short goal is expanded. The crate's README explains the keys.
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
    robots: Option<Vec<String>>,
    idle: Option<String>,
    within: Option<f64>,
}

/// An answer, checked against the scene.
#[derive(Default)]
pub struct Facts {
    pub reading: Reading,
    /// The prohibitions that bind only some robots, or apply to any object.
    pub prohibitions: Vec<Prohibition>,
    /// States that objects must not get into, each a predicate and an object.
    pub avoided: Vec<(&'static str, String)>,
    /// In steps, for the whole instruction.
    pub deadline: Option<u32>,
    /// The types and objects that it names as instruments.
    pub instruments: Vec<String>,
    /// The names in each prohibition, and the words that it comes from, if they are known.
    pub restrictions: Vec<(Vec<String>, String)>,
    pub unused: Vec<String>,
    /// The goals that their parts do not ask for, each after the words of its part.
    pub unrequested: Vec<(String, String)>,
    /// The amounts that it does not keep, each as a sentence.
    pub doubts: Vec<String>,
}

/// What the model asks back instead of a fact, if it does.
pub fn question(body: &str) -> Option<String> {
    let facts: BTreeMap<String, Vec<Value>> = serde_json::from_str(body).ok()?;
    facts.values().flatten().find_map(|fact| fact["ask"].as_str()).map(str::to_owned)
}

type ByPart = BTreeMap<String, Vec<Fact>>;

/// The facts of each part, and `unused`.
fn parse(body: &str, room: &Room<'_>) -> Result<(ByPart, Vec<String>), String> {
    let mut answer: serde_json::Map<String, Value> =
        serde_json::from_str(body).map_err(|it| it.to_string())?;
    let unused = serde_json::from_value::<Option<Vec<String>>>(answer.remove("unused").unwrap_or_default());
    let unused = unused.map_err(|error| format!("unused: {error}"))?.unwrap_or_default();
    for facts in answer.values_mut().filter_map(Value::as_array_mut) {
        if facts.len() > MOST_SUBTASKS {
            return Err(format!("too many facts: the limit is {MOST_SUBTASKS}"));
        }
        let expanded: Result<Vec<_>, _> = facts.iter().map(|fact| goals::expanded(fact, room)).collect();
        *facts = repairs::distinct(&expanded?, room);
    }
    Ok((serde_json::from_value(answer.into()).map_err(|it| it.to_string())?, unused))
}

/// What the facts of all parts come to, or everything that is wrong with them.
pub fn read(body: &str, parts: &[Part], request: &Request) -> Result<Facts, Vec<String>> {
    let room = Room::of(request);
    let (facts, unused) = parse(body, &room).map_err(|why| vec![wrong_format(why)])?;
    if facts.values().flatten().count() > MOST_SUBTASKS {
        return Err(vec![format!("too many facts: the limit is {MOST_SUBTASKS}")]);
    }
    let robots: Vec<String> = request.robots.iter().map(|robot| robot.name.clone()).collect();
    let (mut all, mut stages, mut errors) = (Facts { unused, ..Facts::default() }, Vec::new(), Vec::new());
    // If the parts have lost a negation of the instruction, its prohibition may be listed under any goal,
    // whose text is then not its source.
    let divided: usize = parts.iter().map(|part| negations::count(&part.text)).sum();
    let has_all_negations = divided >= negations::count(&request.instruction);
    for (number, part) in (1..).zip(parts) {
        let mut own = Facts::default();
        match facts.get(&number.to_string()).map(Vec::as_slice) {
            Some([]) => own.reading.notes.push(Note::remark(format!("\"{}\" asks for nothing", part.text))),
            None => errors.push(format!("\"{number}\": the answer has no facts for this part")),
            Some(said) => {
                let failures =
                    said.iter().filter_map(|fact| fact.add_to(&mut own, part, request, &room).err());
                errors.extend(failures.map(|why| format!("\"{number}\": {why}")));
            }
        }
        let Facts { mut reading, prohibitions, avoided, deadline, instruments, restrictions, .. } = own;
        let source = if has_all_negations || reading.wishes.is_empty() { part.text.as_str() } else { "" };
        all.restrictions.extend(restrictions.into_iter().map(|(names, _)| (names, source.to_owned())));
        if reading.wishes.is_empty() {
            all.deadline = all.deadline.into_iter().chain(deadline).min();
        }
        let goals = Check::Unrequested
            .run(|| requested::unrequested(&reading.wishes, &part.text, &request.instruction, &room));
        all.unrequested.extend(goals.into_iter().map(|goal| (part.text.clone(), goal)));
        let wishes = reading.wishes.into_iter().map(|wish| Wish { deadline, ..wish });
        reading.wishes = wishes.flat_map(|wish| for_each_visitor(wish, &robots)).collect();
        all.prohibitions.extend(prohibitions);
        all.avoided.extend(avoided);
        all.instruments.extend(instruments);
        let is_sequel = part.after.is_empty() && is_sequel(&part.text);
        stages.push(Stage { reading, then: part.then || is_sequel, after: part.after.clone() });
    }
    if !errors.is_empty() {
        return Err(errors);
    }
    all.reading = join(stages, &room);
    // The user's answers may take any part of the instruction back.
    if Check::Unkept.is_on() && split(&request.instruction).1.is_empty() {
        let unkept = amounts::unkept(&all.reading.wishes, &request.instruction, &room);
        all.doubts.extend(unkept.iter().map(|amount| format!("the answer does not account for {amount}")));
    }
    Ok(all)
}

/// A robot of the team, as the team spells it.
fn member(typed: &str, request: &Request) -> Result<String, String> {
    let mut name = typed.to_owned();
    spelt(&mut name, request.robots.iter().map(|robot| robot.name.as_str()));
    let is_member = request.robots.iter().any(|robot| robot.name == name);
    if is_member { Ok(name) } else { Err(format!("{typed:?} is not a robot in the team")) }
}

impl Fact {
    fn count(&self) -> Result<Count, String> {
        match self.many.as_ref().map(|many| many.to_string().replace('"', "")) {
            Some(many) if many == "all" => Ok(Count::All),
            Some(many) => match many.parse() {
                Ok(count @ 1..=MOST) => Ok(Count::Some(count)),
                Ok(_) => Err(format!("many: expected a number from 1 to {MOST}, or \"all\"")),
                Err(_) => Err(format!("many: {many:?} is not a number")),
            },
            None => Ok(Count::Some(1)),
        }
    }

    fn add_to(
        &self,
        facts: &mut Facts,
        part: &Part,
        request: &Request,
        room: &Room<'_>,
    ) -> Result<(), String> {
        let reading = &mut facts.reading;
        let known = |typed: &String| {
            let mut name = typed.clone();
            spelt(&mut name, room.kinds().chain(request.objects.iter().map(|object| object.name.as_str())));
            if room.all(&name).is_empty() {
                let kinds = room.kinds().collect();
                Err(format!("{typed:?} is not an object type in this room{}", nearest(typed, &kinds)))
            } else {
                Ok(name)
            }
        };
        let advise =
            |problem: String, choices: Vec<&str>| format!("{problem}; possible: {}", choices.join(", "));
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
                    let problem = format!("a {} cannot be put in or on a {}", spaced(&thing), spaced(&place));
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
                facts.instruments.extend(tool.clone());
                wish.tool = tool.filter(|tool| instruments::can_serve(room.kind_of(tool), &wish, room));
                reading.wishes.push(wish);
            }
            [None, None, None, None, Some(verb), Some(thing)] => {
                let is_anything = thing.eq_ignore_ascii_case(ANYTHING);
                let object = if is_anything { None } else { Some(known(thing)?) };
                let item = self.item.as_ref().map(known).transpose()?;
                let verbs = prohibitions::verbs();
                let Some(&verb) = verbs.iter().find(|known| known.eq_ignore_ascii_case(verb)) else {
                    return Err(advise(format!("never: {verb:?} is not one of the verbs"), verbs));
                };
                let robots = self.robots.iter().flatten().map(|robot| member(robot, request));
                let never = Never { verb, object, item, robots: robots.collect::<Result<_, _>>()? };
                facts.restrictions.extend(never.names().into_iter().map(|names| (names, String::new())));
                reading.bans.extend(never.bans());
                reading.notes.extend(never.widening());
                facts.prohibitions.extend(never.prohibitions(room));
                facts.avoided.extend(never.avoided(room)?);
            }
            [None, None, None, None, None, None]
                if self.ask.is_some()
                    || self.note.is_some()
                    || self.idle.is_some()
                    || self.within.is_some() => {}
            _ => {
                return Err("a fact must have exactly one of these pairs of keys: `put` and `in`, `make` \
                and `be`, or `never` and `object`"
                    .to_owned());
            }
        }
        if self.never.is_none() && self.robots.as_ref().is_some_and(|robots| !robots.is_empty()) {
            return Err("`robots` is only allowed in a fact that has `never`".to_owned());
        }
        if let Some(robot) = &self.idle {
            let robots = vec![member(robot, request)?];
            facts.restrictions.push((robots.clone(), String::new()));
            facts.prohibitions.push(Prohibition { robots, skill: None, args: Vec::new() });
        }
        if let Some(steps) = self.within {
            if !(1.0..=1e6).contains(&steps) {
                return Err("within: expected a number of steps from 1 to 1000000".to_owned());
            }
            facts.deadline = facts.deadline.into_iter().chain([steps as u32]).min();
        }
        reading.gaps.extend(self.ask.iter().map(|question| format!("\"{}\" ({question})", part.text)));
        reading.notes.extend(self.note.clone().map(Note::remark));
        Ok(())
    }
}
