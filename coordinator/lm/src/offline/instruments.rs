//! A named instrument ("in the microwave", "with the butter knife") is enforced by forbidding its alternatives.

use lamma_domains::goal::PropertyValue;

use super::nouns::nouns;
use super::reading::{Reading, Wish};
use super::room::Room;
use super::text::follows;
use crate::Ban;

const HEATERS: &[&str] = &["Microwave", "StoveBurner", "Toaster", "CoffeeMachine"];
const KNIVES: &[&str] = &["Knife", "ButterKnife"];

/// The instruments among which the planner would choose.
pub fn choices(wish: &Wish) -> impl Iterator<Item = &'static [&'static str]> {
    let heats = wish.states.contains_key("isCooked")
        || wish.states.get("temperature") == Some(&PropertyValue::Word("Hot".into()));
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
        let mut fitting: Vec<_> =
            reading.wishes.iter_mut().filter(|wish| choices(wish).any(|all| all.contains(&tool))).collect();
        fitting.retain(|wish| {
            wish.tool.is_none()
                || HEATERS.contains(&tool) && wish.tool.as_deref().is_some_and(|own| KNIVES.contains(&own))
        });
        fitting.sort_by_key(|wish| distance(wish));
        let nearest = fitting.first().map(|wish| (wish.states.clone(), distance(wish).map(|(side, _)| side)));
        for wish in fitting
            .into_iter()
            .filter(|wish| nearest == Some((wish.states.clone(), distance(wish).map(|(side, _)| side))))
        {
            wish.tool = Some(tool.to_owned());
        }
    }
}

/// Adds the prohibitions that leave each wish its instrument only.
pub fn enforce(reading: &mut Reading, room: &Room<'_>) {
    let Reading { wishes, bans, notes, .. } = reading;
    let is_wanted = |kind: &str| {
        wishes.iter().flat_map(|w| w.place.iter().chain([&w.kind])).any(|name| room.kind_of(name) == kind)
    };
    for (wish, tool) in wishes.iter().filter_map(|wish| Some((wish, room.kind_of(wish.tool.as_ref()?)))) {
        let Some(class) = choices(wish).find(|class| class.contains(&tool)) else { continue };
        for other in class.iter().filter(|other| **other != tool && !room.all(other).is_empty()) {
            let may_use = |w: &Wish| {
                choices(w).any(|own| own == class)
                    && w.tool.as_ref().is_none_or(|own| room.kind_of(own) == *other)
            };
            let switch = if *other == "StoveBurner" { "StoveKnob" } else { other };
            let mut ban = |skill: &str, object: &str, item: Option<&String>| {
                bans.push(Ban { skill: skill.to_owned(), object: object.to_owned(), item: item.cloned() });
            };
            match (class == HEATERS, is_wanted(other) || is_wanted(switch) || wishes.iter().any(may_use)) {
                (true, false) => [("PutObject", *other), ("SwitchOn", switch)]
                    .iter()
                    .for_each(|(skill, object)| ban(skill, object, None)),
                (true, true) => {
                    // Something else needs it, so only this object is kept off it and out of its cookware.
                    let cookware =
                        room.kinds().filter(|kind| room.accepts(other, kind) && !room.accepts(tool, kind));
                    let is_goal = |kind: &str| {
                        wishes.iter().any(|w| {
                            w.kind == wish.kind && w.place.as_ref().is_some_and(|p| room.kind_of(p) == kind)
                        })
                    };
                    let places = cookware
                        .chain([*other])
                        .filter(|kind| room.accepts(kind, &wish.kind) && !is_goal(kind));
                    places.for_each(|place| ban("PutObject", place, Some(&wish.kind)));
                }
                (false, false) => ban("PickupObject", other, None),
                (false, true) => {
                    notes.push(format!("either knife may slice {}, since both are needed", wish.kind))
                }
            }
        }
    }
}
