//! "Everything on the side table": the network does not see where things lie, so it is given their names.

use super::room::{Room, spaced};
use super::text::{Reworded, words};

const ALL: &str = "everything|whatever|the contents|the stuff|the things|the items|all things|all items|all objects|\
                   all the things|all the items|all the objects|all the stuff";
const LIES: &str = "that s|that is|that are|that lies|s|is|lies|lying|sitting";
const FROM: &str = "from|out of|off|of";
const AT: &str = "in|on|inside";
/// "Put everything in the box" says where things go. It says where they are after a verb that needs no place, or before another place.
const NO_PLACE: &str = "wash|clean|rinse|slice|chop|break|bin|trash|discard";
const ONWARD: &str = "to|into|onto|in|on";
const PREDICATE: &str = "goes|should|must|needs|belongs";
/// Only some are meant, and the network has to tell which.
const SOME: &str = "that|which|you|except|but|apart|other than";

/// Puts names for what lies in a place, and says so.
pub fn reworded(text: &str, room: &Room<'_>) -> (Reworded, Vec<String>) {
    let letters = words(text);
    let said: Vec<String> = letters.iter().map(|&(from, to)| text[from..to].to_lowercase()).collect();
    let (mut new, mut notes, mut done) = (Reworded::default(), Vec::new(), 0);
    for at in 0..said.len() {
        let Some((names, end)) = contents(&said, at, room).filter(|_| letters[at].0 >= done) else {
            continue;
        };
        let (from, to) = (letters[at].0, letters[end - 1].1);
        notes.push(format!("\"{}\" is {names}", &text[from..to]));
        new.push(text, done, from, None);
        new.push(text, from, to, Some(&names));
        done = to;
    }
    new.push(text, done, text.len(), None);
    (new, notes)
}

/// What the words from one on stand for, and where they end.
fn contents(said: &[String], first: usize, room: &Room<'_>) -> Option<(String, usize)> {
    let past = |phrases: &str, at: usize| {
        let end = |phrase: &str| {
            phrase.split(' ').try_fold(at, |at, word| (said.get(at)? == word).then_some(at + 1))
        };
        phrases.split('|').find_map(end)
    };
    let all = past(ALL, first)?;
    let surely = past(FROM, all).or_else(|| past(AT, past(LIES, all)?));
    let name = past("the|my|our", surely.or_else(|| past(AT, all))?)?;
    let places = room.kinds().filter_map(|kind| Some((kind, past(&called(kind), name)?)));
    let filled: Vec<_> = places.filter(|(place, _)| inside(place, room).next().is_some()).collect();
    let [(place, end)] = filled[..] else { return None };
    // "In the fridge to keep it cool" and "in the box on the desk" name no second destination.
    let onward = past(ONWARD, end).and_then(|at| past("the|a|an|my|our", at)).filter(|&at| {
        let stands_on = |kind: &str| {
            past(&called(kind), at).is_some() && room.all(place).iter().any(|it| room.lies_in(it, kind))
        };
        let is_place = super::nouns::nouns(&said[at..said.len().min(at + 3)].join(" "))
            .iter()
            .any(|noun| !noun.candidates(room).is_empty());
        is_place && (past(AT, end).is_none() || !room.kinds().any(stands_on))
    });
    let is_source =
        surely.or(onward).or_else(|| past(PREDICATE, end)).or_else(|| past(NO_PLACE, first.checked_sub(1)?));
    is_source.filter(|_| past(SOME, end).is_none())?;
    // A goal speaks of types: it cannot tell this book from one that lies elsewhere.
    let name = |kind: &str| match room.all(kind) {
        [_] => Some(format!("the {}", spaced(kind))),
        all => all.iter().all(|thing| room.lies_in(thing, place)).then(|| format!("every {}", spaced(kind))),
    };
    let mut names = inside(place, room).map(name).collect::<Option<Vec<_>>>()?;
    let last = names.pop()?;
    Some((if names.is_empty() { last } else { format!("{} and {last}", names.join(", ")) }, end))
}

/// What a place is called, the longest name first.
fn called(kind: &str) -> String {
    let name = spaced(kind);
    let short = match kind {
        "CounterTop" => "counter",
        "SinkBasin" => "sink",
        "BathtubBasin" => "bathtub",
        "Shelf" => "shelves",
        _ => name.rsplit(' ').next().unwrap_or_default(),
    };
    format!("{name}|{name}s|{}|{short}", kind.to_lowercase())
}

/// The types of what lies there and can be carried.
fn inside<'r>(place: &str, room: &Room<'r>) -> impl Iterator<Item = &'r str> {
    let is_there = move |kind: &&str| room.all(kind).iter().any(|thing| room.lies_in(thing, place));
    room.kinds().filter(|kind| room.affords(kind, "pickupable")).filter(is_there)
}
