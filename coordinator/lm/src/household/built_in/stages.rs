//! Keeps the order of the commands about one object. "Slice the apple and put it in the fridge" is a single wish, and the
//! shortest plan for it may slice the apple inside the fridge. A *stage* is what one clause asks of the object.

use std::collections::BTreeMap;

use lamma_domains::goal::PropertyValue;

use super::clauses::{Clause, clauses};
use super::commands::states_named;
use super::instruments::KNIVES;
use super::reading::{Count, Reading, Wish};
use super::room::Room;
use super::states::{States, states_of};
use super::subtasks::things;
use super::text::listed;
use crate::reading::assumption::Assumption;

/// The properties that a skill sets wherever the object lies. The others come from an appliance, and a plan has to visit
/// that before the destination anyway.
const SET_IN_PLACE: [(&str, &str); 6] = [
    ("isSliced", "SliceObject"),
    ("isBroken", "BreakObject"),
    ("isOpen", "OpenObject"),
    ("isToggled", "SwitchOn"),
    ("isDirty", "CleanObject"),
    ("isFilledWithLiquid", "FillObject"),
];

/// Verbs for a state, besides those of its plain commands.
const VERBS: [(&str, &str); 4] = [
    ("sliced", "cut dice"),
    ("broken", "crack"),
    ("hot", "warm reheat microwave"),
    ("cooked", "fry boil toast bake microwave"),
];

/// Divides each wish that several clauses have made into a sequence of stages.
pub fn divide(reading: &mut Reading, text: &str, room: &Room<'_>) {
    let clauses = clauses(text);
    keep_knife_for_slicing(reading, room);
    // From the last, since stages move the wishes after them.
    for at in (0..reading.wishes.len()).rev() {
        let has_stages = !reading.hint && stages(&reading.wishes[at], &clauses, room).len() > 1;
        if passes_only_one(&reading.wishes[at], &clauses, room) {
            let wish = reading.wishes[at].clone();
            let one = Wish {
                states: wish.first.clone(),
                first: States::new(),
                count: Count::Some(1),
                intermediate: true,
                ..wish.clone()
            };
            reading.wishes[at].first.clear();
            replace(reading, at, vec![one, Wish { first: States::new(), ..wish }]);
            choose_object(reading, at, room);
            continue;
        }
        if has_stages || !reading.wishes[at].first.is_empty() {
            choose_object(reading, at, room);
        }
        let wish = &reading.wishes[at];
        if has_stages && (wish.count == Count::All || room.all(&wish.kind).len() == 1) {
            let stages = stages(wish, &clauses, room);
            replace(reading, at, stages);
        }
    }
}

/// "Turn the stove on and off again" is read as all knobs off, but only one has to be on before.
fn passes_only_one(wish: &Wish, clauses: &[Clause], room: &Room<'_>) -> bool {
    let names_all =
        clauses.iter().flat_map(Clause::references).any(|reference| reference.count == Count::All);
    let has_several = wish.count == Count::All && room.all(&wish.kind).len() > 1;
    has_several
        && !wish.first.is_empty()
        && wish.place.is_none()
        && !names_all
        && !clauses
            .iter()
            .any(|clause| clause.pattern().split(' ').any(|word| listed("all every everything both", word)))
}

/// A wish's stages in their order. There is only one if the order of its parts does not matter.
fn stages(wish: &Wish, clauses: &[Clause], room: &Room<'_>) -> Vec<Wish> {
    let is_set_in_place =
        |(property, skill): &(&str, &str)| wish.states.contains_key(*property) && room.has_skill(skill);
    let Some(last) = clauses.iter().rposition(|clause| is_about(clause, wish, room)) else {
        return Vec::new();
    };
    // A plate can go into the microwave or the fridge with its food, so that the order is open there too.
    let is_in_vessel = wish.place.as_ref().is_some_and(|place| room.affords(place, "pickupable"));
    if !is_in_vessel && !SET_IN_PLACE.iter().any(is_set_in_place) {
        return Vec::new();
    }
    let placing = wish.place.as_ref().and_then(|place| clauses.iter().rposition(|it| names(it, place, room)));
    let placing = placing.unwrap_or(last);
    // What lies in a bowl cannot be worked on, so it is put there last.
    let latest = if is_in_vessel { placing } else { usize::MAX };
    let empty = Wish { states: States::new(), first: States::new(), place: None, ..wish.clone() };
    let mut by_clause: BTreeMap<usize, Wish> = BTreeMap::new();
    if wish.place.is_some() {
        by_clause.insert(placing, Wish { place: wish.place.clone(), ..empty.clone() });
    }
    let clause_of = |property: &String, value: &PropertyValue| {
        let asks = |clause: &Clause| {
            let words = Vec::from_iter(clause.pattern().split(' ').map(str::to_owned));
            let is_it = |state: &str| states_of(state).get(property) == Some(value);
            let by_other_verb =
                VERBS.iter().filter(|(_, verbs)| words.iter().any(|word| listed(verbs, word)));
            is_about(clause, wish, room)
                && states_named(&words).chain(by_other_verb.map(|(state, _)| *state)).any(is_it)
        };
        // The destination may change the temperature, which `subtasks` can only tell within one wish.
        let is_bound = wish.place.is_some() && !is_in_vessel && property == "temperature";
        clauses.iter().rposition(asks).filter(|_| !is_bound)
    };
    let first = wish.states.iter().filter_map(|(property, value)| clause_of(property, value)).min();
    for (property, value) in &wish.states {
        // Cutting and cracking that no clause names are a part of cooking, and cannot come later.
        let implied = first.filter(|_| listed("isSliced isBroken", property));
        let own = clause_of(property, value).or(implied).unwrap_or(placing).min(latest);
        by_clause.entry(own).or_insert_with(|| empty.clone()).states.insert(property.clone(), value.clone());
    }
    let said =
        |(at, stage): (usize, Wish)| Wish { said: vec![clauses[at].span.start], is_stage: true, ..stage };
    by_clause.into_iter().map(said).collect()
}

fn names(clause: &Clause, name: &str, room: &Room<'_>) -> bool {
    clause.references().any(|reference| reference.noun.candidates(room).contains(&room.kind_of(name)))
}

/// A clause that names no object goes on with the one before it.
fn is_about(clause: &Clause, wish: &Wish, room: &Room<'_>) -> bool {
    clause.references().next().is_none() || names(clause, &wish.kind, room)
}

/// Settles which of several objects a wish is about. Otherwise one drawer would be opened, and another count as closed.
fn choose_object(reading: &mut Reading, at: usize, room: &Room<'_>) {
    let wish = &reading.wishes[at];
    if wish.count != Count::Some(1) || room.all(&wish.kind).len() < 2 {
        return;
    }
    let states = if wish.first.is_empty() { &wish.states } else { &wish.first };
    let Some(chosen) = things(wish, states, &reading.bans, room).pop() else { return };
    let kind = std::mem::replace(&mut reading.wishes[at].kind, chosen.clone());
    for place in reading.wishes.iter_mut().flat_map(|wish| &mut wish.place).filter(|place| **place == kind) {
        place.clone_from(&chosen);
    }
    reading.notes.push(Assumption::OpenChoice.note(format!("{chosen} taken")));
}

/// Puts stages in the place of a wish. What waited for the wish waits for the last of them.
fn replace(reading: &mut Reading, at: usize, mut stages: Vec<Wish>) {
    let added = stages.len() - 1;
    stages[0].first = std::mem::take(&mut reading.wishes[at].first);
    reading.wishes.splice(at..=at, stages);
    for (earlier, later) in &mut reading.order {
        *earlier += if *earlier >= at { added } else { 0 };
        *later += if *later > at { added } else { 0 };
    }
    reading.order.extend((at..at + added).map(|stage| (stage, stage + 1)));
}

/// In "slice the bread and put the knife in the sink", the knife is the one that has sliced.
fn keep_knife_for_slicing(reading: &mut Reading, room: &Room<'_>) {
    let is_knife = |wish: &Wish| wish.place.is_some() && KNIVES.contains(&room.kind_of(&wish.kind));
    let knives = Vec::from_iter((0..reading.wishes.len()).filter(|&at| is_knife(&reading.wishes[at])));
    let [knife] = knives[..] else { return };
    let tool = reading.wishes[knife].kind.clone();
    for (at, wish) in reading.wishes.iter_mut().enumerate().take(knife) {
        if wish.states.contains_key("isSliced") && !reading.order.contains(&(knife, at)) {
            wish.tool.get_or_insert_with(|| tool.clone());
            reading.order.push((at, knife));
        }
    }
}
