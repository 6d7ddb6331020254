//! What a relative clause or a prepositional phrase says of objects: where they lie, what they hold, how they are.

use super::{Head, Phrase, Quantity, Status, has_destination, is_moved, phrase};
use crate::ObjectView;
use crate::offline::constraints::text::{DETERMINERS, Objects, Text};
use crate::offline::states::{holds, states_of};

/// They may stand between a noun and what is said of it.
const IS: &str = "that which is are s re was were currently still already now right just lying sitting standing lies sits stands \
    lives located kept stored resting left placed hidden tucked away over there up down been has";
const HAS: &str = "has got|have got|got|has|have|contains|contain|containing|holds|hold|holding|houses|with";
const HAS_TAIL: &str =
    "in it|on it|inside it|inside of it|on top of it|in them|on them|inside them|inside|on top";
const LIES: &str = "is are s was sits sit lies lie lives live stands rests";
const KEEPS: &str = "keep keeps kept left put store stored hid placed dropped found find see saw";
const AT: &str = "on top of|inside of|inside|in|on|at";
const FROM: &str = "from inside|from|out of|off of|off";
const BESIDE: &str = "next to|beside|alongside|near|by|close to|together with|along with|with";

/// The subject of a relative clause has few descriptions of its own.
const DEEPEST_INNER: usize = 2;

pub struct Description<'a> {
    /// Those of the phrase that it is true of.
    pub objects: Objects<'a>,
    pub end: usize,
    /// Its words can be nothing but a description.
    pub is_marked: bool,
    /// "From the shelf"
    pub is_source: bool,
}

/// The description that follows a phrase. A further one begins with "and" or a relative pronoun, or names a place.
pub fn description<'a>(
    text: &Text<'a>,
    of: &Phrase<'a>,
    is_further: bool,
    depth: usize,
) -> Option<Description<'a>> {
    let at = of.words.end;
    let is_apposed = text.is(at, "which")
        && [",", "("].contains(&text.gap(at))
        && of.quantity == Quantity::The
        && of.objects.len() > 1;
    if !text.gap(at).is_empty() && !is_apposed {
        return None;
    }
    let is_joined = is_further
        && text.is(at, "and but")
        && text.is(at + 1, "that which is are has have holds contains not");
    let start = at + usize::from(is_joined);
    // "The mug is in the sink" is a clause of its own.
    let has_pronoun = text.is(start, "that which")
        || is_joined
        || text.follows(at, "what whatever whichever")
        || text.is(of.words.start, "whichever whatever");
    if !has_pronoun && text.is(start, "is are s re was were lies sits stands lives been has have holds contains got left still already just now") {
        return None;
    }
    let is_filler = |next: &usize| {
        text.is(*next, IS)
            && (!text.is(*next, "has") || text.is(next + 1, "been"))
            && (has_pronoun || !text.is(*next, "away over there up down right"))
    };
    let next = start + (start..).take_while(is_filler).count();
    // "I want the pen lying on the desk"
    let is_marked =
        next > start && (has_pronoun || !is_moved(text, of) || has_destination(text, next + 1)) || is_joined;
    let such =
        |is: &dyn Fn(&ObjectView) -> bool| Vec::from_iter(of.objects.iter().copied().filter(|it| is(it)));
    let found = |objects, end, is_marked| Some(Description { objects, end, is_marked, is_source: false });
    let (is_negated, next) = match text
        .past(next, "not|isn t|aren t|doesn t|don t|does not|do not")
        .filter(|_| is_marked || text.is(next + 1, "in on"))
    {
        Some(end) => (true, text.skip(end, "currently already sitting lying")),
        None => (false, next),
    };
    let is_marked = is_marked || is_negated;

    // "The side table without the laptop"
    if let Some(thing) = text.past(next, "without").and_then(|at| inner(text, at, depth)) {
        let things = thing.meant();
        let others = such(&|place| things.iter().all(|it| !it.parents.contains(&place.name)));
        let end = text.past(thing.words.end, HAS_TAIL).unwrap_or(thing.words.end);
        let narrows = !others.is_empty() && others.len() < of.objects.len() && of.head != Head::Any;
        return found(others, end, true).filter(|_| narrows);
    }
    if let Some((contents, end)) = contained(text, next, of, depth) {
        let has = |place: &ObjectView| {
            contents.iter().all(|some| some.iter().any(|it| it.parents.contains(&place.name)))
        };
        let holders = such(&|place| has(place) != is_negated);
        let is_with = text.is(next, "with") && text.noun_of(end - 1).is_some();
        // "Stored with the sponge" is beside it, and "slice it with the knife" describes nothing.
        if !is_with || !holders.is_empty() {
            // "A bowl with a spoon in it" may have to be filled first.
            let is_furniture =
                of.quantity == Quantity::The && of.objects.iter().all(|it| it.parents.is_empty());
            return found(holders, end, is_marked || !text.is(next, "with") || !is_with && is_furniture);
        }
    }
    if let Some(end) =
        text.past(next, HAS).filter(|end| text.is(*end, "nothing something anything things stuff"))
    {
        let (is_empty, end) = (text.is(end, "nothing") != is_negated, text.past(end + 1, HAS_TAIL)?);
        return found(such(&|place| is_vacant(text, place) == is_empty), end, true);
    }
    let shared = text.past(next, "shares|share|sharing").and_then(|at| text.find(at..at + 5, "with"));
    let same = text
        .past(next, AT)
        .and_then(|at| text.past(at, "the same"))
        .and_then(|at| text.find(at..at + 4, "as"));
    let is_sure = shared.is_some() || same.is_some();
    if let Some(other) =
        shared.or(same).map(|word| word.end).or(text.past(next, BESIDE)).and_then(|at| inner(text, at, depth))
    {
        let others = other.meant();
        let is_beside = |it: &ObjectView| {
            others.iter().any(|other| {
                other.name != it.name && place_of(other).is_some() && place_of(other) == place_of(it)
            })
        };
        let is_company = text.is(next, "with together along by") && !is_marked && of.head == Head::Noun;
        let is_marked = is_marked || is_sure && !text.is(next, "in on");
        return found(such(&|it| is_beside(it) != is_negated), other.words.end, is_marked)
            .filter(|_| !is_company);
    }
    // "That I left on the dresser"
    let subject = text
        .past(next, "i|we|you|someone|somebody")
        .map(|at| text.skip(at, "ve have had just always usually ll will can"));
    let (next, is_marked) = subject
        .filter(|at| text.is(*at, KEEPS))
        .map_or((next, is_marked), |at| (text.skip(at + 1, "lying sitting"), true));
    let source = text.past(next, FROM).or(text.past(next, "of").filter(|_| text.follows(at, "contents")));
    if let Some((places, end)) = source.or(text.past(next, AT)).and_then(|at| places(text, at, of, depth)) {
        let lies_there = |it: &ObjectView| {
            let parents =
                if of.head == Head::Any { &it.parents[..it.parents.len().min(1)] } else { &it.parents[..] };
            places.iter().any(|place| parents.contains(&place.name))
        };
        let objects = such(&|it| lies_there(it) != is_negated && (!is_negated || !it.parents.is_empty()));
        return Some(Description { objects, end, is_marked, is_source: source.is_some() });
    }
    let state = text.skip(next, "switched turned");
    let some =
        has_state(text, state, &of.objects).filter(|_| is_marked && !text.is(state + 1, DETERMINERS))?;
    let applies = |it: &ObjectView| has_state(text, state, &[it]).is_some();
    found(such(&|it| applies(it) && some.contains(&it) != is_negated), state + 1, true)
}

/// A phrase inside a description.
fn inner<'a>(text: &Text<'a>, at: usize, depth: usize) -> Option<Phrase<'a>> {
    phrase(text, at, depth + 1).filter(|phrase| phrase.status != Status::Unclear && text.gap(at).is_empty())
}

/// A sink and its basin are one place.
fn place_of(object: &ObjectView) -> Option<String> {
    object.parents.first().map(|place| place.replace("Basin", ""))
}

fn is_vacant(text: &Text<'_>, place: &ObjectView) -> bool {
    text.room.kinds().flat_map(|kind| text.room.all(kind)).all(|it| !it.parents.contains(&place.name))
}

/// The places that a description names, and where it ends.
fn places<'a>(text: &Text<'a>, at: usize, of: &Phrase<'a>, depth: usize) -> Option<(Objects<'a>, usize)> {
    if text.is(at, "it them there") && matches!(of.head, Head::Any | Head::Class) {
        let is_place =
            |objects: &Objects<'_>| objects.iter().any(|it| text.room.affords(&it.kind, "receptacle"));
        let last = text.nouns_in(0..of.words.start).map(|(_, noun)| text.objects(noun, false)).next_back();
        return last.filter(is_place).map(|places| (places, at + 1));
    }
    let place = inner(text, at, depth)?;
    let mut filled = place.meant();
    filled.retain(|it| !is_vacant(text, it));
    let kind = |it: &ObjectView| it.kind.replace("Basin", "");
    // "Everything on the table" where there are tables of several kinds
    let is_ambiguous = of.head == Head::Any
        && place.quantity == Quantity::The
        && filled.iter().any(|it| kind(it) != kind(filled[0]));
    let mut end = place.words.end;
    // "Everything on the desk and the bed …"
    while let Some(next) = inner(text, end + 1, depth).filter(|next| {
        of.head == Head::Any && text.is(end, "and or") && next.objects.iter().all(|it| it.parents.is_empty())
    }) {
        filled.extend(next.meant());
        end = next.words.end;
    }
    Some((if is_ambiguous { Vec::new() } else { filled }, end))
}

/// "Has the pot in it", "where the pot is", "the pot is in", "I keep the pot in": for each noun its objects, and the end.
fn contained<'a>(
    text: &Text<'a>,
    at: usize,
    of: &Phrase<'a>,
    depth: usize,
) -> Option<(Vec<Objects<'a>>, usize)> {
    if let Some(first) = text.past(at, HAS).and_then(|at| inner(text, at, depth)) {
        let (mut contents, mut end) = (vec![first.meant()], first.words.end);
        let tail = |at: usize| {
            text.past(text.skip(at, "sitting lying standing stored"), HAS_TAIL)
                .filter(|end| !text.is(end - 1, "inside top") || text.noun_at(*end).is_none())
        };
        let is_with_first = |second: &Phrase<'_>| {
            text.ends_clause(second.words.end)
                && second
                    .meant()
                    .iter()
                    .any(|it| first.meant().iter().any(|other| other.parents == it.parents))
        };
        if let Some(second) = text
            .past(end, "and")
            .and_then(|at| inner(text, at, depth))
            .filter(|it| tail(it.words.end).is_some() || is_with_first(it))
        {
            contents.push(second.meant());
            end = second.words.end;
        }
        return Some((contents, tail(end).unwrap_or(end)));
    }
    let is_place = of.objects.iter().any(|it| text.room.affords(&it.kind, "receptacle"));
    // In "put the bowl where the apple is" the bowl is not described.
    let is_moved = of.objects.iter().all(|it| !it.parents.is_empty()) && !text.is_oblique(of.words.start);
    let pronoun = text.past(at, "where|in which|on which|inside which");
    whereabouts(text, pronoun.unwrap_or(at), pronoun.is_none(), depth)
        .filter(|_| is_place && !(is_moved && pronoun.is_some()))
        .map(|(objects, end)| (vec![objects], end))
}

/// "The pot is", "I keep the pot", with a preposition at the end if it is `stranded`.
pub fn whereabouts<'a>(
    text: &Text<'a>,
    at: usize,
    is_stranded: bool,
    depth: usize,
) -> Option<(Objects<'a>, usize)> {
    let verb = text
        .past(at, "i|we|you|he|she|they")
        .map(|at| text.skip(at, "ve have had just always usually ll will can"));
    let thing =
        inner(text, verb.filter(|at| text.is(*at, KEEPS)).map_or(at, |at| at + 1), DEEPEST_INNER.max(depth))?;
    let end = text.skip(thing.words.end, "currently now already");
    if verb.is_none() && !text.is(end, LIES) {
        return None;
    }
    let end = text.skip(
        end + usize::from(verb.is_none()),
        "currently now right already sitting lying standing kept stored resting located",
    );
    let preposition = text.past(end, "on top of|in|on|inside").filter(|_| text.gap(end).is_empty());
    match is_stranded {
        true => preposition.filter(|end| text.noun_at(*end).is_none() || !text.gap(*end).is_empty()),
        false => Some(text.past(end, "at the moment").unwrap_or(end)),
    }
    .map(|end| (thing.meant(), end))
}

/// Those of the objects that are as an adjective says; `None` if it applies to none.
pub fn has_state<'a>(text: &Text<'_>, adjective: usize, objects: &[&'a ObjectView]) -> Option<Objects<'a>> {
    let word = match text.words.get(adjective)?.as_str() {
        "shut" => "closed",
        "lit" | "running" => "on",
        "filled" => "full",
        other => other,
    };
    let states = states_of(word);
    let has_property = |it: &ObjectView| {
        !states.is_empty() && states.keys().all(|property| text.room.has(&it.kind, property))
    };
    let is_furniture =
        |it: &ObjectView| word == "empty" && !has_property(it) && text.room.affords(&it.kind, "receptacle");
    let fits = |it: &&ObjectView| {
        if is_furniture(it) { is_vacant(text, it) } else { has_property(it) && holds(it, &states) }
    };
    objects
        .iter()
        .any(|it| has_property(it) || is_furniture(it))
        .then(|| objects.iter().copied().filter(fits).collect())
}
