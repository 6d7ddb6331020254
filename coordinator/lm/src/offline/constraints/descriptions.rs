//! Puts names for what a relative clause describes: "the cabinet that has the pot in it", "where the potato is".

use std::ops::Range;

use super::Constraints;
use super::text::{DETERMINERS, Text};
use crate::ObjectView;
use crate::offline::states::{holds, states_of};

const RELATIVE: &str = "that which whose where";
const IS: &str = "that which is are s currently still already now right lying sitting standing lies sits stands located kept stored resting";
const HAS: &str =
    "has got|has|have|contains|contain|containing|holds|hold|holding|with|where|in which|on which";
const TAIL: &str = "in it|on it|inside it|inside of it|on top of it|in them|on them|inside|on top|is in|is on|is kept|is stored|\
                    lives in|is sitting on|is sitting|is lying on|is lying|is now|currently is|sits on|sits|lies on|lies|is|are";
const PLACING: &str =
    "put place move bring take set leave carry drop throw toss stash store stick lay return want need";

/// Some objects, and where their description ends.
type Described<'a> = (Vec<&'a ObjectView>, usize);

pub fn read(text: &mut Text<'_>, found: &mut Constraints) {
    let clauses = text.clauses();
    if !clauses.iter().any(|clause| text.is_request(clause)) {
        return;
    }
    let mut at = 0;
    while at < text.words.len() {
        let clause = clauses.iter().find(|clause| clause.contains(&at)).cloned().unwrap_or(at..at + 1);
        at = match place_of(text, at, &clause).or_else(|| noun_phrase(text, at, &clause)) {
            Some((range, Some(names))) => {
                found.notes.push(format!(
                    "\"{}\" is {}",
                    text.quote(range.clone()),
                    names.trim_start_matches("on ")
                ));
                text.replace(range.clone(), names);
                range.end
            }
            Some((range, None)) => {
                let end = clauses
                    .iter()
                    .find(|clause| clause.end > range.end)
                    .map_or(range.end, |clause| clause.end);
                found.gaps.push(format!(
                    "\"{}\" (I cannot tell which objects that means now)",
                    text.quote(range.start..end)
                ));
                range.end
            }
            None => at + 1,
        };
    }
    if let Some(words) = text
        .find(0..text.words.len(), "before that|prior to that")
        .filter(|words| text.noun_at(words.end).is_none())
    {
        found.gaps.push(format!("\"{}\" (say the parts in their order)", text.quote(words)));
    }
    for clause in &clauses {
        let apart =
            text.find(clause.clone(), "different|separate").filter(|word| text.noun_at(word.end).is_some());
        if apart.is_some() {
            found.gaps.push(format!(
                "\"{}\" (name each place, such as drawer 1 and drawer 2)",
                text.quote(clause.clone())
            ));
        }
    }
}

/// The names for a list of objects; `None` if it is empty.
fn names(text: &Text<'_>, objects: &[&ObjectView]) -> Option<String> {
    let name = |object: &&ObjectView| match text.room.all(&object.kind) {
        [_] => format!("the {}", crate::offline::room::spaced(&object.kind)),
        _ => object.name.clone(),
    };
    (!objects.is_empty()).then(|| Vec::from_iter(objects.iter().map(name)).join(" and "))
}

/// "Where the potato is", "in the same place as the potato"
fn place_of(text: &Text<'_>, at: usize, clause: &Range<usize>) -> Option<(Range<usize>, Option<String>)> {
    let start = text.skip(at, "to in on into onto").min(at + 1);
    let same =
        text.past(start, "the same").and_then(|at| text.find(at + 1..at + 3, "as")).map(|word| word.end);
    let is_small = |at: &usize| {
        text.noun_at(*at).is_some_and(|(_, noun)| {
            noun.candidates(text.room).iter().all(|kind| text.room.affords(kind, "pickupable"))
        })
    };
    let lacks_place = text.has(clause.start..at, PLACING)
        && text.nouns_in(clause.start..at).count() == 1
        && !text.has(clause.clone(), "in on into onto");
    let same = same.or(text.past(at, "next to|beside|with").filter(|at| lacks_place && is_small(at)));
    let (range, noun) =
        text.noun_at(same.or_else(|| text.past(start, "where|wherever|the place where|the spot where"))?)?;
    let end = if same.is_some() { Some(range.end) } else { text.past(range.end, TAIL) };
    let mut places =
        Vec::from_iter(text.objects(noun, false).into_iter().filter_map(|object| object.parents.first()));
    places.dedup();
    let place = match places[..] {
        [place] if end.is_some() => names(text, text.room.all(place)),
        _ => None,
    };
    Some((at..end.unwrap_or(range.end), place.map(|place| format!("on {place}"))))
}

/// A noun, or "the one", with a description after it.
fn noun_phrase(text: &Text<'_>, at: usize, clause: &Range<usize>) -> Option<(Range<usize>, Option<String>)> {
    let head = text.skip(at, "the a an my our any all every each both whichever");
    let is_one = text.is(head, "one ones those")
        && (head > at || text.is(head, "those"))
        && text.noun_at(head + 1).is_none();
    let (end, noun) = match text.nouns.iter().find(|(range, _)| range.start == head) {
        Some((range, noun)) => (range.end, noun),
        None if is_one => {
            let is_open = |(_, noun): &&(Range<usize>, _)| text.objects(noun, false).len() > 1;
            (head + 1, &text.nouns_in(0..at).rev().find(is_open).or(text.nouns_in(0..at).next_back())?.1)
        }
        None => return any_object(text, at..head + 1).filter(|_| text.is_request(clause)),
    };
    // In "put the apple where the potato is" and "bin that CD" nothing is described.
    let is_moved = text.has(clause.start..at, PLACING) && text.nouns_in(clause.start..at).next().is_none();
    if text.is(end, "where") && is_moved || head == clause.start && text.is_request(clause) {
        return None;
    }
    let gap = text.gap(end);
    let is_relative = text.is(end, RELATIVE)
        && (gap.is_empty() || text.is(end, "which") && [",", "("].contains(&gap))
        || text.is(at, "whichever");
    let objects = text.objects(noun, true);
    let is_several =
        if is_one { !text.is(head, "one") } else { noun.plural } || text.has(at..head, "any all every each");
    let is_exception =
        text.has(clause.start.saturating_sub(1)..at, "except but apart other than excluding not");
    let described = if gap.is_empty() || is_relative { description(text, end, &objects) } else { None };
    let is_sure = is_relative || is_one || text.is(end, "containing holding");
    // "Put the book on the desk" names a destination, unless another follows.
    let narrows = |(some, last): &Described<'_>| {
        let is_source =
            is_exception || text.is(*last, "to into onto in on") || !text.has(clause.start..at, PLACING);
        let is_other = !some.is_empty() && some.len() < text.objects(noun, false).len();
        is_other
            && (text.is_request(clause) || is_exception)
            && (is_source || !text.is(end, "in on inside"))
            && !text.is(end, "open closed shut off dirty clean")
            && (*last > end + 1)
    };
    match described.filter(|described| is_sure || narrows(described)) {
        Some((some, last)) => {
            let is_clear = is_several || some.len() == 1 || text.has(at..head, "a an");
            let some = if is_several { &some[..] } else { &some[..some.len().min(1)] };
            Some((at..last, names(text, some).filter(|_| is_clear)))
        }
        None => (is_relative && (text.is_request(clause) || is_exception) || is_one && is_exception)
            .then_some((at..end, None)),
    }
}

/// "The appliance that holds the egg", "everything that is dirty": a word that names no type.
fn any_object(text: &Text<'_>, phrase: Range<usize>) -> Option<(Range<usize>, Option<String>)> {
    let is_all = text.is(phrase.end - 1, "everything anything things items objects");
    let is_relative = text.is(phrase.end, "that which")
        && text.gap(phrase.end).is_empty()
        && text.noun_at(phrase.end).is_none_or(|(noun, _)| noun.start > phrase.end + 1);
    let is_placed = text.is(text.skip(phrase.end, IS), "in on inside");
    let is_container = text.is(phrase.end - 1, "whatever")
        && text.is(phrase.end, "the")
        && text.noun_at(phrase.end).is_some();
    let is_relative =
        is_relative || is_container || text.is(phrase.end - 1, "thing item object") && is_placed;
    // What lies in a place is read together with "everything".
    if !is_relative
        || phrase.len() == 1 && !is_all && !is_container
        || is_all && is_placed && !text.has(phrase.end..phrase.end + 8, "same with")
    {
        return None;
    }
    let all = Vec::from_iter(text.room.kinds().flat_map(|kind| text.room.all(kind).iter().copied()));
    let described = description(text, phrase.end, &all).filter(|(some, _)| {
        some.len() == 1
            || is_all && !is_placed && !text.is(text.skip(phrase.end, IS), "not clean closed shut off empty")
    });
    Some(described.map_or((phrase.clone(), None), |(some, end)| (phrase.start..end, names(text, &some))))
}

/// Those of the objects that the words from here on are true of.
fn description<'a>(text: &Text<'a>, at: usize, objects: &[&'a ObjectView]) -> Option<Described<'a>> {
    let such = |is: &dyn Fn(&ObjectView) -> bool| {
        Vec::from_iter(objects.iter().copied().filter(|object| is(object)))
    };
    let next = text.skip(at, IS);
    let reversed = text
        .noun_at(next)
        .filter(|(range, _)| {
            text.is(range.end, "is are sits lies lives") && (next > at || text.is(range.end + 1, "in on"))
        })
        .map(|_| next);
    if let Some((range, noun)) = text.past(next, HAS).or(reversed).and_then(|at| text.noun_at(at)) {
        let mut contents = vec![text.objects(noun, false)];
        let mut end = range.end;
        let is_listed = |(range, _): &&(Range<usize>, _)| text.past(range.end, TAIL).is_some();
        if let Some((range, noun)) = text.past(end, "and").and_then(|at| text.noun_at(at)).filter(is_listed) {
            contents.push(text.objects(noun, false));
            end = range.end;
        }
        let has = |place: &ObjectView| {
            contents.iter().all(|some| some.iter().any(|it| it.parents.contains(&place.name)))
        };
        // In "the counter that the plate is on the table" no tail ends in a preposition that a noun follows.
        let tail = text.past(end, TAIL).filter(|last| {
            !text.is(last - 1, "on in inside") || !text.is(*last, DETERMINERS) || reversed.is_some()
        });
        return Some((such(&has), tail.unwrap_or(end)));
    }
    let (negated, next) =
        text.past(next, "not|isn t|aren t").map_or((false, next), |at| (true, text.skip(at, IS)));
    if let Some((range, noun)) =
        text.past(next, "on top of|inside of|inside|in|on").and_then(|at| text.noun_at(at))
    {
        let places = text.objects(noun, true);
        return Some((
            such(&|object| places.iter().any(|place| object.parents.contains(&place.name)) != negated),
            range.end,
        ));
    }
    let state = text.skip(next, "switched turned");
    let states = states_of(text.words.get(state).map(|word| if word == "shut" { "closed" } else { word })?);
    let applies = |object: &ObjectView| states.keys().all(|property| text.room.has(&object.kind, property));
    let is_known = !states.is_empty()
        && !text.is(state + 1, DETERMINERS)
        && objects.iter().any(|object| applies(object))
        && next > at;
    is_known.then(|| (such(&|object| applies(object) && holds(object, &states) != negated), state + 1))
}
