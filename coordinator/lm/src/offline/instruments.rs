//! A named instrument ("in the microwave", "with the butter knife") is enforced by forbidding its alternatives, as far as
//! no other part of the instruction may need them.

use lamma_domains::goal::PropertyValue;

use super::nouns::nouns;
use super::reading::{Reading, Wish};
use super::room::Room;
use super::states::States;
use super::text::follows;
use crate::Ban;

const HEATERS: &[&str] = &["Microwave", "StoveBurner", "Toaster", "CoffeeMachine"];
const KNIVES: &[&str] = &["Knife", "ButterKnife"];

/// The instruments among which the planner would choose.
pub fn choices(wish: &Wish) -> impl Iterator<Item = &'static [&'static str]> {
    let asks = |property: &'static str| wish.states.get(property).into_iter().chain(wish.first.get(property));
    let is_hot = |value: &PropertyValue| *value == PropertyValue::Word("Hot".into());
    let heats = asks("isCooked").next().is_some() || asks("temperature").any(is_hot);
    heats.then_some(HEATERS).into_iter().chain(wish.states.contains_key("isSliced").then_some(KNIVES))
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
fn works_on(tool: &str, kind: &str, room: &Room<'_>) -> bool {
    let carries = |vessel: &str| room.accepts(tool, vessel) && room.accepts(vessel, kind);
    KNIVES.contains(&tool) || room.accepts(tool, kind) || room.kinds().any(carries)
}

fn switch_of(appliance: &str) -> &str {
    if appliance == "StoveBurner" { "StoveKnob" } else { appliance }
}

/// Whether a wish is about an instrument, names it, or asks for what it alone makes.
fn needs(wish: &Wish, instrument: &str, room: &Room<'_>) -> bool {
    let is_it = |name: &String| [instrument, switch_of(instrument)].contains(&room.kind_of(name));
    let takes_coffee = |states: &States| match states.get("fillLiquid") {
        Some(liquid) => *liquid == PropertyValue::Word("coffee".into()),
        None => states.get("isFilledWithLiquid") == Some(&PropertyValue::Flag(true)),
    };
    wish.place.iter().chain(&wish.tool).chain([&wish.kind]).any(is_it)
        || instrument == "CoffeeMachine" && (takes_coffee(&wish.states) || takes_coffee(&wish.first))
}

/// Whether a wish leaves the choice within a class of instruments to the planner.
fn is_free(wish: &Wish, class: &[&str], room: &Room<'_>) -> bool {
    let is_bound = wish.tool.as_ref().is_some_and(|tool| class.contains(&room.kind_of(tool)));
    choices(wish).any(|own| own == class) && !is_bound
}

/// Adds the prohibitions that leave each wish its instrument only.
pub fn enforce(reading: &mut Reading, room: &Room<'_>) {
    let Reading { wishes, bans, notes, .. } = reading;
    let mut ban = |skill: &str, object: &str, item: Option<&String>| {
        bans.push(Ban { skill: skill.to_owned(), object: object.to_owned(), item: item.cloned() });
    };
    for (wish, tool) in wishes.iter().filter_map(|wish| Some((wish, room.kind_of(wish.tool.as_ref()?)))) {
        let Some(class) = choices(wish).find(|class| class.contains(&tool)) else { continue };
        let same = || wishes.iter().filter(|it| room.kind_of(&it.kind) == room.kind_of(&wish.kind));
        for &other in class.iter().filter(|other| **other != tool && !room.all(other).is_empty()) {
            let is_shared = wishes.iter().any(|it| needs(it, other, room) || is_free(it, class, room));
            match (class == HEATERS, is_shared) {
                (true, false) => {
                    ban("PutObject", other, None);
                    ban("SwitchOn", switch_of(other), None);
                }
                (true, true) if same().any(|it| needs(it, other, room)) => {
                    notes.push(format!("{} may also be heated by the {other}, which it needs", wish.kind));
                }
                (true, true) => {
                    // Something else needs it, so only this object is kept off it and out of its cookware.
                    let is_cookware = |kind: &&str| room.accepts(other, kind) && !room.accepts(tool, kind);
                    let is_goal =
                        |kind: &str| same().flat_map(|it| &it.place).any(|it| room.kind_of(it) == kind);
                    for place in room.kinds().filter(is_cookware).chain([other]) {
                        if room.accepts(place, &wish.kind) && !is_goal(place) {
                            ban("PutObject", place, Some(&wish.kind));
                        }
                    }
                }
                (false, false) => ban("PickupObject", other, None),
                (false, true) => {
                    notes.push(format!("either knife may slice {}, since both are needed", wish.kind))
                }
            }
        }
    }
}
