//! Finds what an instruction asks for and its reading lacks: impossible clauses, absent objects, dropped objects.

use std::ops::Range;

use super::clauses::{PREPOSITIONS, is_remark, segments};
use super::nouns::{Noun, is_lookalike, is_part_of_name, nouns};
use super::reading::{Reading, Wish};
use super::room::{Room, spaced};
use super::tagger::Tag;
use super::text::{follows, listed, words};

/// The probabilities above which something is asked about. Each pair is for an unsure reading and for a sure one.
struct Thresholds {
    without_goal: [f32; 2],
    with_goal: [f32; 2],
    in_context: f32,
}

const IMPOSSIBLE: Thresholds =
    Thresholds { without_goal: [0.3, 0.5], with_goal: [0.4, 0.85], in_context: 0.97 };
const UNKNOWN: Thresholds =
    Thresholds { without_goal: [0.68, 0.68], with_goal: [0.6, 0.9], in_context: 0.995 };
/// With these, a thing has a place to go whatever else is said.
const IMPLIES_PLACE: &str = "away out bin trash discard dispose rid refrigerate chill";
const NO_PLACES: &str = "it them there here one both top place please now too first again";
const BASINS: &str = "Sink SinkBasin Bathtub BathtubBasin";
const ABSENT: f32 = 0.3;
const DROPPED: f32 = 0.98;
/// The confidence of a sure reading.
const SURE: f64 = 0.95;

fn mean(tags: &[Tag], span: &Range<usize>, of: fn(&Tag) -> f32) -> f32 {
    let inside = || tags.iter().filter(|tag| span.contains(&tag.span.start));
    inside().map(of).sum::<f32>() / inside().count().max(1) as f32
}

/// Whether a word belongs to the story around the commands: a remark, a reason, or a sentence that so far has neither a
/// goal nor the form of a request.
fn is_context(text: &str, at: usize, reading: &Reading) -> bool {
    let start = text[..at].rfind(['.', '!', '?', ';', ':']).map_or(0, |end| end + 1);
    let so_far: Vec<_> =
        segments(text).into_iter().filter(|span| (start..=at).contains(&span.start)).collect();
    let Some(own) = so_far.last() else { return true };
    let said = |span: Range<usize>| text[span].split_whitespace().map(str::to_lowercase).collect::<Vec<_>>();
    let requests = |span: &Range<usize>| {
        let said = said(span.clone());
        let after_verb = said.iter().skip_while(|word| listed("so but just now", word)).nth(1);
        let is_imperative = after_verb.is_some_and(|word| {
            listed("the a an my our me us some it them all on off up out away down", word)
        });
        reading.wishes.iter().any(|wish| wish.said.first().is_some_and(|at| span.contains(at)))
            || is_imperative && !is_remark(&text[span.clone()])
            || said
                .iter()
                .any(|word| listed("please you also too want like need needs should must goes", word))
    };
    reading.hint
        || is_remark(&text[own.clone()])
        || !so_far.iter().any(requests)
        || said(own.start..at).iter().skip(1).any(|word| listed("for because since so while", word))
}

/// Where the network has found a goal, or the words are only context, more evidence is needed against it.
fn exceeds(share: f32, least: &Thresholds, text: &str, span: &Range<usize>, reading: &Reading) -> bool {
    let has_goal = reading.wishes.iter().any(|wish| wish.said.first().is_some_and(|at| span.contains(at)));
    let pair = if has_goal { least.with_goal } else { least.without_goal };
    share > pair[usize::from(reading.confidence() > SURE)]
        && (share > least.in_context || !is_context(text, span.start, reading))
}

/// The clauses that ask for what no skill does.
pub fn impossible(text: &str, tags: &[Tag], reading: &Reading) -> Vec<Range<usize>> {
    let is_impossible = |span: &Range<usize>| {
        let inside: Vec<f32> =
            tags.iter().filter(|tag| span.contains(&tag.span.start)).map(|tag| tag.impossible).collect();
        let runs = inside.windows(inside.len().clamp(2, 3));
        let most = runs.map(|run| run.iter().sum::<f32>() / run.len() as f32).fold(0.0, f32::max);
        exceeds(most, &IMPOSSIBLE, text, span, reading)
    };
    segments(text).into_iter().filter(is_impossible).collect()
}

/// Records the requested objects that are in no goal, and removes the goals that the network has made up for them.
pub fn check_objects(reading: &mut Reading, text: &str, tags: &[Tag], room: &Room<'_>) {
    let (nouns, segments) = (nouns(text), segments(text));
    let clause =
        |at: usize| segments.iter().find(|span| span.contains(&at)).map_or("", |span| &text[span.clone()]);
    let mut absent: Vec<Range<usize>> = Vec::new();
    for span in words(text).into_iter().map(|(from, to)| from..to) {
        let is_wanted = |name: &Range<usize>| {
            !is_context(text, span.start, reading)
                && mean(tags, name, |tag| tag.requested + tag.unknown) > ABSENT
        };
        let is_lacking = match nouns.iter().find(|noun| noun.span.contains(&span.start)) {
            // Parts and portions are no objects of their own.
            _ if listed(
                "lid door doors roll rolls slice slices piece pieces water coffee",
                &text[span.clone()],
            ) =>
            {
                false
            }
            Some(noun) if !noun.numbers.is_empty() => noun
                .kind(room)
                .is_none_or(|kind| noun.numbers.iter().any(|n| room.all(&format!("{kind}_{n}")).is_empty())),
            Some(noun) => noun.candidates(room).is_empty() && is_wanted(&noun.span),
            None if is_lookalike(&text[span.clone()]) => is_wanted(&span),
            None => exceeds(mean(tags, &span, |tag| tag.unknown), &UNKNOWN, text, &span, reading),
        };
        match absent.last_mut() {
            Some(last) if is_lacking && last.end + 1 == span.start => last.end = span.end,
            _ => absent.extend(is_lacking.then_some(span)),
        }
    }
    for span in &absent {
        reading.gaps.push(format!("\"{}\" (there is no {} here)", clause(span.start), &text[span.clone()]));
    }
    for noun in nouns
        .iter()
        .filter(|noun| {
            absent.is_empty()
                && !reading.hint
                && !reading.wishes.is_empty()
                && !noun.candidates(room).is_empty()
        })
        .collect::<Vec<_>>()
    {
        if mean(tags, &noun.span, |tag| tag.requested + tag.unknown + tag.impossible) > DROPPED
            && !is_covered(noun, reading, room)
            && !clause(noun.span.start).contains(" or ")
        {
            reading.gaps.push(format!(
                "\"{}\" (I cannot tell what to do with the {})",
                clause(noun.span.start),
                &text[noun.span.clone()]
            ));
        }
    }

    let is_named = |name: &str| nouns.iter().any(|noun| noun.candidates(room).contains(&room.kind_of(name)));
    let guessed =
        reading.wishes.iter().filter(|wish| wish.place.as_ref().is_some_and(|place| !is_named(place)));
    let places = Vec::from_iter(guessed.filter_map(|wish| unknown_place(text, wish, &nouns)));
    for place in places.into_iter().filter(|_| !reading.hint) {
        if !absent.iter().any(|span| span.start < place.end && place.start < span.end) {
            reading.gaps.push(format!("\"{}\" (specify where to put it)", clause(place.start)));
            absent.push(place);
        }
    }
    let lacks_place = absent.iter().any(|span| follows(text, span.start, PREPOSITIONS));
    let mut origins = Vec::new();
    for (at, mut wish) in std::mem::take(&mut reading.wishes).into_iter().enumerate() {
        let substitutes = !is_named(&wish.kind)
            && absent.iter().any(|span| wish.said.first().is_none_or(|at| clause(*at) == clause(span.start)));
        wish.place.take_if(|place| lacks_place && !is_named(place));
        if !substitutes && (wish.place.is_some() || !wish.states.is_empty() || !wish.first.is_empty()) {
            drop_inapplicable(&mut wish, &mut reading.gaps, &clause, room);
            if wish.place.is_some() || !wish.states.is_empty() || !wish.first.is_empty() {
                reading.wishes.push(wish);
                origins.push(at);
            }
        }
    }
    reading.renumber(&origins);
}

/// The destination that follows a wish's object in its sentence, if it names nothing that is known: "on the whatsit". A scene
/// is one room, so "to the kitchen" is none either.
fn unknown_place(text: &str, wish: &Wish, nouns: &[Noun]) -> Option<Range<usize>> {
    let from = *wish.said.first()?;
    let end = text.get(from..)?.find(['.', '!', '?', ';']).map_or(text.len(), |length| from + length);
    let segments = segments(text);
    let is_place = |&(at, to): &(usize, usize)| {
        let before = text[..at].split_whitespace().next_back().unwrap_or_default();
        let is_bare = listed("in into on onto", before)
            && segments.iter().any(|span| span.end == to)
            && !listed(NO_PLACES, &text[at..to])
            && !text[at..to].ends_with("ly");
        is_bare || listed("the a an my our", before) && follows(text, at, "in into on onto to inside")
    };
    let (start, first) = words(text).into_iter().filter(|(at, _)| (from..end).contains(at)).find(is_place)?;
    let clause = segments.iter().find(|span| span.contains(&start))?;
    let is_known = nouns.iter().any(|noun| start < noun.span.end && noun.span.start < clause.end);
    let is_short_form = is_part_of_name(&text[start..first], wish.place.as_ref()?);
    let is_implied = text[..start].split_whitespace().any(|word| listed(IMPLIES_PLACE, &word.to_lowercase()));
    (!is_known && !is_short_form && !is_implied).then_some(start..clause.end)
}

fn drop_inapplicable<'t>(
    wish: &mut Wish,
    gaps: &mut Vec<String>,
    clause: &dyn Fn(usize) -> &'t str,
    room: &Room<'_>,
) {
    let said = clause(wish.said.first().copied().unwrap_or(0));
    wish.states.retain(|property, value| {
        let applies = room.has(&wish.kind, property);
        if !applies && property != "fillLiquid" {
            gaps.push(format!(
                "\"{said}\" (the {} cannot be {})",
                spaced(room.kind_of(&wish.kind)),
                super::states::in_words(property, value)
            ));
        }
        applies
    });
}

/// Whether a reading has a use for what a name stands for.
pub fn is_covered(noun: &Noun, reading: &Reading, room: &Room<'_>) -> bool {
    let candidates = noun.candidates(room);
    let is_it = |name: &String| candidates.iter().chain(noun.kinds).any(|kind| *kind == room.kind_of(name));
    let uses = |wish: &Wish| {
        let is_source = room.all(&wish.kind).iter().any(|object| object.parents.iter().any(is_it));
        // "The bathtub's tap" tells which tap is meant.
        let is_its_tap =
            room.kind_of(&wish.kind) == "Faucet" && noun.kinds.iter().any(|kind| listed(BASINS, kind));
        is_source
            || is_its_tap
            || wish.place.iter().chain(&wish.tool).chain([&wish.kind]).any(is_it)
            || wish.said.first().is_some_and(|at| noun.span.contains(at))
    };
    reading.wishes.iter().any(uses) || reading.bans.iter().any(|ban| is_it(&ban.object))
}
