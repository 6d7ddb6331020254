//! An instrument that is named ("in the microwave", "with the butter knife") or implied ("fry") is enforced by forbidding
//! its alternatives, as far as no other part of the instruction may need them.

use crate::Instrument;
use crate::Note;
use lamma_domains::goal::{Content, GoalEntry, PropertyValue};

use super::nouns::nouns;
use super::reading::{Reading, Wish};
use super::room::{Room, spaced};
use super::states::States;
use super::text::follows;
use crate::{Ban, Decomposition};

pub const STOVE: &str = "StoveBurner";
pub const HEATERS: &[&str] = &["Microwave", STOVE, "Toaster", "CoffeeMachine"];
pub const COOKWARE: &[&str] = &["Pan", "Pot"];
pub const KNIVES: &[&str] = &["Knife", "ButterKnife"];

/// The instruments among which the planner would choose.
pub fn choices(wish: &Wish) -> impl Iterator<Item = &'static [&'static str]> {
    let asks = |property: &'static str| wish.states.get(property).into_iter().chain(wish.first.get(property));
    let is_hot = |value: &PropertyValue| *value == PropertyValue::Word("Hot".into());
    let heats = asks("isCooked").next().is_some() || asks("temperature").any(is_hot);
    heats.then_some(HEATERS).into_iter().chain(wish.states.contains_key("isSliced").then_some(KNIVES))
}

/// Whether a type is among those instruments, or is cookware that takes the wish's object.
pub fn can_serve(tool: &str, wish: &Wish, room: &Room<'_>) -> bool {
    choices(wish).any(|class| class.contains(&heater_of(tool)))
        && (!COOKWARE.contains(&tool) || room.accepts(tool, &wish.kind))
}

/// Gives each instrument that the text names to the wishes that it is named for.
pub fn find(reading: &mut Reading, text: &str, room: &Room<'_>) {
    for noun in nouns(text).iter().filter(|_| !reading.hint) {
        let mut kinds = noun.candidates(room);
        kinds.retain(|kind| *kind != "StoveKnob" && reading.bans.iter().all(|ban| ban.object != *kind));
        let [tool] = kinds[..] else { continue };
        let leads = follows(text, noun.span.start, "use")
            || noun.name == "microwave" && text[noun.span.end..].starts_with(" the ");
        if !leads && !follows(text, noun.span.start, "in on with using") {
            continue;
        }
        let distance = |wish: &Wish| {
            wish.said.first().map(|at| ((*at > noun.span.start) != leads, at.abs_diff(noun.span.start)))
        };
        // "Put the mug in the microwave and heat the kettle" names a place for the mug, and no instrument for the kettle.
        let is_in_tool = |wish: &&Wish| wish.place.as_ref().is_some_and(|place| room.kind_of(place) == tool);
        let placed = Vec::from_iter(reading.wishes.iter().filter(is_in_tool).map(|wish| wish.kind.clone()));
        let is_concerned = |wish: &Wish| {
            placed.is_empty() || wish.place.iter().chain([&wish.kind]).any(|name| placed.contains(name))
        };
        let mut fitting: Vec<_> =
            reading.wishes.iter_mut().filter(|wish| choices(wish).any(|all| all.contains(&tool))).collect();
        fitting.retain(|wish| is_concerned(wish));
        fitting.retain(|wish| {
            wish.tool.is_none()
                || HEATERS.contains(&tool) && wish.tool.as_deref().is_some_and(|own| KNIVES.contains(&own))
        });
        fitting.sort_by_key(|wish| distance(wish));
        let nearest = fitting.first().map(|wish| (wish.states.clone(), distance(wish).map(|(side, _)| side)));
        for (rank, wish) in fitting.into_iter().enumerate() {
            let is_alike = nearest == Some((wish.states.clone(), distance(wish).map(|(side, _)| side)));
            // That it is also meant for an object farther away is a guess, which must not make the goal impossible.
            if is_alike && (rank == 0 || works_on(tool, &wish.kind, room)) {
                wish.tool = Some(tool.to_owned());
            }
        }
    }
}

/// An appliance takes the object itself, or in a vessel.
pub fn works_on(tool: &str, kind: &str, room: &Room<'_>) -> bool {
    let carries = |vessel: &str| room.accepts(tool, vessel) && room.accepts(vessel, kind);
    KNIVES.contains(&tool) || room.accepts(tool, kind) || room.kinds().any(carries)
}

pub fn switch_of(appliance: &str) -> &str {
    if appliance == STOVE { "StoveKnob" } else { appliance }
}

/// The heater on which cookware stands, and any other instrument itself.
pub fn heater_of(tool: &str) -> &str {
    if COOKWARE.contains(&tool) { STOVE } else { tool }
}

/// The types of a wish's instruments. Implied cookware takes the place of the stove that it stands on.
fn tools<'w>(wish: &'w Wish, room: &'w Room<'_>) -> impl Iterator<Item = &'w str> {
    let named = wish.tool.as_ref().map(|tool| room.kind_of(tool));
    named.filter(|named| Some(*named) != wish.appliance.map(heater_of)).into_iter().chain(wish.appliance)
}

/// Whether a wish is about an instrument, names it, or asks for what it alone makes.
fn needs(wish: &Wish, instrument: &str, room: &Room<'_>) -> bool {
    let is_it = |name: &str| [instrument, switch_of(instrument)].contains(&room.kind_of(name));
    let takes_coffee = |states: &States| match states.get("fillLiquid") {
        Some(liquid) => *liquid == PropertyValue::Word("coffee".into()),
        None => states.get("isFilledWithLiquid") == Some(&PropertyValue::Flag(true)),
    };
    wish.place.iter().chain([&wish.kind]).any(|name| is_it(name))
        || tools(wish, room).map(heater_of).any(is_it)
        || instrument == "CoffeeMachine" && (takes_coffee(&wish.states) || takes_coffee(&wish.first))
}

/// Whether a wish leaves the choice within a class of instruments to the planner.
fn is_free(wish: &Wish, class: &[&str], room: &Room<'_>) -> bool {
    let is_bound = tools(wish, room).any(|tool| class.contains(&heater_of(tool)));
    choices(wish).any(|own| own == class) && !is_bound
}

impl Instrument {
    /// "the microwave"
    pub fn in_words(&self) -> String {
        match self.tool.as_str() {
            STOVE => "the stove".to_owned(),
            tool if COOKWARE.contains(&tool) => format!("the {} on the stove", spaced(tool)),
            tool => format!("the {}", spaced(tool)),
        }
    }

    /// Its type, if it heats objects of this type.
    pub(crate) fn heater_for(&self, kind: &str) -> Option<&str> {
        (self.object == kind && HEATERS.contains(&heater_of(&self.tool))).then_some(&self.tool)
    }

    /// Whether a goal asks for its work.
    pub fn serves(&self, entry: &GoalEntry) -> bool {
        let is_object = entry.object.split('_').next() == Some(&self.object);
        let asked = Wish { states: entry.is.clone(), ..Wish::new(&self.object) };
        let serves_inner = |content: &Content| matches!(content, Content::With(inner) if self.serves(inner));
        is_object && choices(&asked).any(|class| class.contains(&heater_of(&self.tool)))
            || entry.contains.iter().any(serves_inner)
    }
}

/// Adds the prohibitions that leave each wish its instruments only.
pub fn enforce(reading: &mut Reading, room: &Room<'_>) {
    for Instrument { bans, notes, .. } in all(reading, room) {
        reading.bans.extend(bans);
        reading.notes.extend(notes);
    }
}

/// Adds to `answer` the prohibitions that leave the wishes of `reading` their implied appliances only. These take the place
/// of the `named` instruments that they are more exact than, as the pan does for the stove.
pub fn enforce_implied(
    reading: &Reading,
    answer: &mut Decomposition,
    named: &mut Vec<Instrument>,
    room: &Room<'_>,
) {
    for wish in &reading.wishes {
        let Some(appliance) = wish.appliance else { continue };
        let mut instrument = restricted(wish, appliance, HEATERS, &reading.wishes, room);
        instrument.bans.retain(|ban| !reading.bans.contains(ban));
        answer.bans.extend(instrument.bans.iter().cloned());
        for note in &instrument.notes {
            if !answer.assumptions.contains(note) {
                answer.assumptions.push(note.clone());
            }
        }
        if instrument.notes.is_empty() {
            let is_replaced = |other: &mut Instrument| {
                other
                    .heater_for(&instrument.object)
                    .is_some_and(|tool| [appliance, heater_of(appliance)].contains(&tool))
            };
            let replaced = Vec::from_iter(named.extract_if(.., is_replaced).flat_map(|other| other.bans));
            instrument.bans.extend(replaced);
            named.push(instrument);
        }
    }
    answer.bans.sort();
    answer.bans.dedup();
}

/// The instruments that a read-back can name in the place of their prohibitions, for a reading and its alternatives.
pub fn enforced(reading: &Reading, room: &Room<'_>) -> Vec<Instrument> {
    let readings = [reading].into_iter().chain(&reading.others).chain(reading.doubted.as_deref());
    readings.flat_map(|reading| all(reading, room)).filter(|instrument| instrument.notes.is_empty()).collect()
}

fn all(reading: &Reading, room: &Room<'_>) -> Vec<Instrument> {
    let mut found = Vec::new();
    for wish in &reading.wishes {
        for tool in tools(wish, room) {
            let Some(class) = choices(wish).find(|class| class.contains(&heater_of(tool))) else { continue };
            let mut instrument = restricted(wish, tool, class, &reading.wishes, room);
            instrument.bans.retain(|ban| !reading.bans.contains(ban));
            found.push(instrument);
        }
    }
    found
}

/// A wish's instrument, with the bans on the others of its class.
fn restricted(wish: &Wish, tool: &str, class: &[&str], wishes: &[Wish], room: &Room<'_>) -> Instrument {
    let (mut bans, mut notes) = (Vec::new(), Vec::new());
    let mut ban = |skill: &str, object: &str, item: Option<&String>| {
        bans.push(Ban { skill: skill.to_owned(), object: object.to_owned(), item: item.cloned() });
    };
    let same = || wishes.iter().filter(|it| room.kind_of(&it.kind) == room.kind_of(&wish.kind));
    let is_goal = |kind: &str| same().flat_map(|it| &it.place).any(|it| room.kind_of(it) == kind);
    let chosen = heater_of(tool);
    for &other in class.iter().filter(|other| **other != chosen && !room.all(other).is_empty()) {
        let is_shared = wishes.iter().any(|it| needs(it, other, room) || is_free(it, class, room));
        match (class == HEATERS, is_shared) {
            (true, false) => {
                ban("PutObject", other, None);
                ban("SwitchOn", switch_of(other), None);
            }
            (true, true) if same().any(|it| needs(it, other, room)) => {
                notes.push(Note::remark(format!(
                    "{} may also be heated by the {other}, since \
                     the task requires both",
                    wish.kind
                )));
            }
            (true, true) => {
                // Something else needs it, so only this object is kept off it and out of its cookware.
                let is_cookware = |kind: &&str| room.accepts(other, kind) && !room.accepts(chosen, kind);
                for place in room.kinds().filter(is_cookware).chain([other]) {
                    if room.accepts(place, &wish.kind) && !is_goal(place) {
                        ban("PutObject", place, Some(&wish.kind));
                    }
                }
            }
            (false, false) => ban("PickupObject", other, None),
            (false, true) => notes.push(Note::remark(format!(
                "either knife may be used to slice {}, since \
                     the task needs both knives",
                wish.kind
            ))),
        }
    }
    let other_cookware = COOKWARE.iter().filter(|other| COOKWARE.contains(&tool) && **other != tool);
    for &other in other_cookware.filter(|other| room.accepts(other, &wish.kind)) {
        if is_goal(other) || same().any(|it| tools(it, room).any(|tool| tool == other)) {
            notes.push(Note::remark(format!(
                "{} may also be heated in the {other}, since \
                     the task requires both",
                wish.kind
            )));
        } else {
            ban("PutObject", other, Some(&wish.kind));
        }
    }
    Instrument { object: room.kind_of(&wish.kind).to_owned(), tool: tool.to_owned(), bans, notes }
}
