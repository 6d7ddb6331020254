//! Joins the readings of separate clauses without losing instances, order, robots or intermediate goals. The built-in
//! model and chat models share it.

use std::collections::{BTreeMap, BTreeSet};

use lamma_domains::goal::PropertyValue;

use super::reading::{Count, Reading, Wish};
use super::room::{Room, spaced};
use super::states::{REACHED, States, holds, states_of};
use crate::reading::assumption::Assumption;

/// A clause's reading and its place in the order.
pub struct Stage {
    pub reading: Reading,
    /// It and what follows wait for everything before.
    pub then: bool,
    /// Indices of single earlier clauses that it waits for.
    pub after: Vec<usize>,
}

pub fn join(stages: Vec<Stage>, room: &Room<'_>) -> Reading {
    let (mut all, mut previous, mut of_stage) = (Reading::default(), 0..0, Vec::<Vec<usize>>::new());
    for Stage { mut reading, then, after } in stages {
        if then && previous.end < all.wishes.len() {
            previous = previous.end..all.wishes.len();
        }
        if !reading.wishes.is_empty() {
            all.sure = all.sure.min(reading.sure);
        }
        let since = if after.is_empty() { previous.end } else { all.wishes.len() };
        let own: Vec<usize> =
            reading.wishes.into_iter().map(|wish| add(&mut all.wishes, since, wish, room)).collect();
        let earlier =
            previous.clone().chain(after.iter().filter_map(|at| of_stage.get(*at)).flatten().copied());
        all.order.extend(earlier.flat_map(|one| own.iter().map(move |&other| (one, other))));
        all.order.extend(
            reading
                .order
                .iter()
                .map(|&(one, other)| (own[one], own[other]))
                .filter(|(one, other)| one != other),
        );
        all.bans.append(&mut reading.bans);
        all.notes.append(&mut reading.notes);
        all.gaps.append(&mut reading.gaps);
        of_stage.push(own);
    }
    choose_instances(&mut all, room);
    mark_intermediate(&mut all, room);
    all
}

/// Adds a wish, or merges it into a compatible one from `since` on. Returns its index.
fn add(wishes: &mut Vec<Wish>, since: usize, mut wish: Wish, room: &Room<'_>) -> usize {
    if let Some(at) = wishes.iter().rposition(|known| known.kind == wish.kind).filter(|at| *at >= since) {
        let known = &mut wishes[at];
        let alike = (known.count, &known.robots, known.deadline) == (wish.count, &wish.robots, wish.deadline)
            && wish.others.is_empty();
        if alike && wish.place.is_some() {
            // Picking up is part of putting.
            known.states.remove("isPickedUp");
        }
        if known.place.is_some() && wish.place.is_some() {
            // "A book on the bed and a book on the desk" are two books.
            let spare = matches!((known.count, wish.count), (Count::Some(a), Count::Some(b)) if a.saturating_add(b) <= room.all(&wish.kind).len());
            wish.others.extend(spare.then(|| wish.kind.clone()));
        } else if alike && undone(known, &wish, room) == (States::new(), false) {
            known.states.extend(wish.states);
            known.first.extend(wish.first);
            known.place = known.place.take().or(wish.place);
            known.tool = known.tool.take().or(wish.tool);
            return at;
        }
    }
    wishes.push(wish);
    wishes.len() - 1
}

/// Chooses objects for the types that several wishes speak of. For the others the choice is the planner's.
fn choose_instances(reading: &mut Reading, room: &Room<'_>) {
    let wishes = std::mem::take(&mut reading.wishes);
    let is_shared = |name: &str| {
        let kind = room.kind_of(name);
        wishes.iter().filter(|wish| room.kind_of(&wish.kind) == kind).count() > 1
            || wishes.iter().any(|wish| wish.others.iter().any(|other| other == kind))
            || wishes
                .iter()
                .flat_map(|wish| wish.place.iter().chain([&wish.kind]))
                .any(|own| own != kind && room.kind_of(own) == kind)
    };
    let (mut last, mut used) = (BTreeMap::<String, Vec<String>>::new(), BTreeSet::new());
    let (bans, mut open_choices) = (reading.bans.clone(), BTreeSet::new());
    let mut choose = |name: &str, count: Count, wish: &Wish| {
        let (other, kind) = (wish.others.iter().any(|other| other == name), room.kind_of(name));
        let mut free: Vec<_> =
            room.all(name).iter().filter(|object| !other || !used.contains(&object.name)).collect();
        let last = last.entry(kind.to_owned()).or_default();
        free.sort_by_key(|object| {
            let is_obstructed = room.is_obstructed(object, name == wish.kind && wish.is_carried(), &bans);
            (!last.contains(&object.name), is_obstructed, name == wish.kind && holds(object, &wish.states))
        });
        let count = if let Count::Some(count) = count { count } else { free.len() };
        let Some(chosen @ [_, ..]) = free.get(..count) else {
            let wanted = if other { "another".to_owned() } else { format!("{count} ×") };
            return Err(format!(
                "\"{wanted} {}\" (this scene has only {})",
                spaced(kind),
                room.all(name).len()
            ));
        };
        *last = chosen.iter().map(|object| object.name.clone()).collect();
        used.extend(last.iter().cloned());
        if is_shared(name) && chosen.len() < room.all(name).len() {
            open_choices.extend(last.iter().cloned());
        }
        Ok(is_shared(name).then(|| {
            if room.all(kind).len() > 1 || !room.all(&format!("{kind}Basin")).is_empty() {
                last.clone()
            } else {
                vec![kind.to_owned()]
            }
        }))
    };
    let mut origins = Vec::new();
    for (at, wish) in wishes.iter().enumerate() {
        let mut wish = wish.clone();
        let there = room.all(&wish.kind).len();
        if let (Count::Some(count), 2..) = (wish.count, there)
            && count > there
        {
            reading.gaps.push(room.shortage(&wish.kind, count));
            wish.count = Count::All;
        }
        let place = wish.place.as_ref().map_or(Ok(None), |place| choose(place, Count::Some(1), &wish));
        match (choose(&wish.kind, wish.count, &wish), place) {
            (Err(gap), _) | (_, Err(gap)) => reading.gaps.push(gap),
            (Ok(objects), Ok(place)) => {
                wish.place = place.and_then(|mut place| place.pop()).or(wish.place);
                let one = |kind| Wish { kind, count: Count::Some(1), ..wish.clone() };
                reading.wishes.extend(
                    objects.map_or(vec![wish.clone()], |objects| objects.into_iter().map(one).collect()),
                );
            }
        }
        origins.resize(reading.wishes.len(), at);
    }
    if !open_choices.is_empty() {
        reading
            .notes
            .push(Assumption::OpenChoice.note(format!("{} taken", Vec::from_iter(open_choices).join(", "))));
    }
    reading.renumber(&origins);
}

/// The states of a wish that a later one ends, and whether it ends its place.
fn undone(wish: &Wish, later: &Wish, room: &Room<'_>) -> (States, bool) {
    let same = wish.kind == later.kind;
    let sets = |property: &str, value: bool| later.states.get(property) == Some(&PropertyValue::Flag(value));
    let goes_to = |what: &str| later.place.as_ref().is_some_and(|place| room.affords(place, what));
    let mut states = wish.states.clone();
    states.retain(|property, value| match (property.as_str(), &*value) {
        (REACHED, _) => wish.robots == later.robots,
        ("isPickedUp", _) if same => true,
        _ if !same => false,
        _ if later.states.get(property).is_some_and(|new| new != value) => true,
        ("temperature", PropertyValue::Word(word)) => {
            word == "Hot" && goes_to("isColdSource") || word == "Cold" && sets("isCooked", true)
        }
        ("fillLiquid" | "isFilledWithLiquid", _) => {
            sets("isFilledWithLiquid", false) || sets("isBroken", true)
        }
        ("isToggled", PropertyValue::Flag(true)) => sets("isBroken", true),
        _ => false,
    });
    let moves = later.place.is_some() && later.place != wish.place || sets("isPickedUp", true);
    (states, same && wish.place.is_some() && moves)
}

/// Whether a wish switches an appliance on, and a later one takes out what an earlier one has put into it.
fn unloads(wish: &Wish, earlier: &[Wish], later: &Wish) -> bool {
    let is_inside = |load: &Wish| load.place.as_ref() == Some(&wish.kind);
    let moves = later.place.is_some() && !is_inside(later) || later.states.contains_key("isPickedUp");
    let load = earlier.iter().rfind(|load| load.kind == later.kind && load.place.is_some());
    wish.states == states_of("on") && moves && load.is_some_and(is_inside)
}

/// Orders the wishes about one object, and splits off what does not last.
fn mark_intermediate(reading: &mut Reading, room: &Room<'_>) {
    let (wishes, mut origins) = (std::mem::take(&mut reading.wishes), Vec::new());
    for (at, wish) in wishes.iter().enumerate() {
        let (mut lasting, mut passes) = (wish.clone(), false);
        for (next, later) in wishes.iter().enumerate().skip(at + 1) {
            let (mut states, moves) = undone(&lasting, later, room);
            if unloads(wish, &wishes[..at], later) {
                states.extend(states_of("on"));
            }
            if !states.is_empty() || wish.kind == later.kind && !wish.states.contains_key(REACHED) {
                reading.order.push((at, next));
            }
            passes |= moves || !states.is_empty();
            lasting.states.retain(|property, _| !states.contains_key(property));
            lasting.place.take_if(|_| moves);
        }
        let remains = lasting.place.is_some() || !lasting.states.is_empty();
        reading.wishes.extend(passes.then(|| Wish { intermediate: true, ..wish.clone() }));
        reading.wishes.extend(remains.then_some(lasting));
        origins.resize(reading.wishes.len(), at);
    }
    reading.renumber(&origins);
}
