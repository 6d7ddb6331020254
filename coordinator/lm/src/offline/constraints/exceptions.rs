//! "Every drawer but the second", "everything on the desk except the laptop and the pen": takes objects out of a phrase.
//! What is excepted from no phrase is left to `prohibitions`.

use std::ops::Range;

use super::Constraints;
use super::clauses::STATES;
use super::markers::EXCEPTIONS;
use super::phrases::{Phrase, Quantity, Status, UNCLEAR, has_state};

use super::text::{Objects, Text, Words};

/// They begin an exception only before a list that nothing else is said of.
const WEAK: &str = "all but|everything but|but not|just not|only not|but|not|without|leave|leaving|keep|keeping|spare|sparing|forget";
const TAIL: &str = "alone|out of it|out|behind|be|where it is|where they are|as it is|as they are|untouched|in place|there|though|\
    of course|please|for now|this time";
/// After ", which" they say what is to happen instead.
const OTHER_FATE: &str = "go goes belong belongs safer better";

/// Takes each list of exceptions out of the phrases that include it, and out of the text.
pub fn subtract(text: &mut Text<'_>, phrases: &mut Vec<Phrase<'_>>, found: &mut Constraints) {
    let mut at = 0;
    while at < text.words.len() {
        let Some(Exception { words, items }) = exception(text, at, phrases) else {
            at += 1;
            continue;
        };
        let mut excepted = Vec::new();
        for item in Vec::from_iter(phrases.drain(items)) {
            let Some(set) = set_of(text, &item, phrases) else {
                // The network may find it in a word such as "the dishes".
                found.excepted.extend(item.meant().iter().map(|object| object.name.clone()));
                continue;
            };
            let objects = within(&item, &phrases[set]);
            let is_left_in = |(other, phrase): (usize, &Phrase<'_>)| {
                other != set
                    && phrase.quantity == Quantity::All
                    && !within(&item, phrase).is_empty()
                    && (text.sentence(at).contains(&phrase.words.start)
                        || !text.is_request(&text.clause(phrase.words.start)))
            };
            if item.status == Status::Unclear
                || item.quantity != Quantity::All && objects.len() > 1
                || phrases.iter().enumerate().any(is_left_in)
            {
                found.gaps.push(text.question(item.words.clone(), UNCLEAR));
            }
            let own = &mut phrases[set];
            own.objects = own.meant();
            own.objects.retain(|object| !objects.contains(object));
            own.status = if own.status == Status::Unclear { Status::Unclear } else { Status::Described };
            excepted.extend(objects);
        }
        found.notes.push(format!("\"{}\" leaves out {}", text.quote(words.clone()), text.names(&excepted)));
        at = remove(text, &words, &excepted, found);
        phrases.retain(|phrase| !(words.start..at).contains(&phrase.words.start));
    }
}

struct Exception {
    words: Words,
    /// Positions among the phrases.
    items: Range<usize>,
}

/// The objects of a set that an item of the list means.
fn within<'a>(item: &Phrase<'a>, set: &Phrase<'a>) -> Objects<'a> {
    let all = set.meant();
    Phrase { objects: item.objects.iter().copied().filter(|it| all.contains(it)).collect(), ..item.clone() }
        .meant()
}

/// The nearest phrase that an item can be excepted from. It may follow: "except for the pen, put everything …".
fn set_of(text: &Text<'_>, item: &Phrase<'_>, phrases: &[Phrase<'_>]) -> Option<usize> {
    let is_set = |set: &usize| {
        let own = &phrases[*set];
        own.words != item.words
            && own.quantity != Quantity::The
            && own.meant().len() > 1
            && !within(item, own).is_empty()
    };
    let first_later = phrases.partition_point(|phrase| phrase.words.start < item.words.start);
    let later = (first_later..phrases.len())
        .take_while(|set| phrases[*set].words.start < text.sentence(item.words.start).end);
    (0..first_later).rev().chain(later).find(is_set)
}

fn exception(text: &Text<'_>, at: usize, phrases: &[Phrase<'_>]) -> Option<Exception> {
    let strong = text.past(at, EXCEPTIONS);
    let start =
        text.skip(strong.or(text.past(at, WEAK)).filter(|_| text.noun_of(at).is_none())?, "in on into from");
    let first = phrases.iter().position(|phrase| phrase.words.start == start)?;
    let set = set_of(text, &phrases[first], phrases).filter(|set| *set < first || strong.is_some())?;
    // "Put everything on the desk but the pen | on the bed"
    let is_inline = set < first && phrases[set].words.end + 1 >= at;
    let list_end = |item: &Phrase<'_>| {
        let is_kept = text.is(item.words.end, STATES)
            && has_state(text, item.words.end, &item.meant()).is_some_and(|so| so == item.meant());
        let tail = text
            .past(item.words.end, TAIL)
            .or((is_kept && text.is_form(at, "leave keep")).then_some(item.words.end + 1));
        let end = tail
            .filter(|end| text.gap(item.words.end).is_empty() && text.ends_clause(*end))
            .unwrap_or(item.words.end);
        let goes_on = is_inline
            && (text.is(end, "in into on onto to over away go goes should must needs belongs")
                || text.is(end, STATES));
        (text.ends_clause(end) || text.is(end, "or nor which") || goes_on).then_some(end)
    };
    let (mut last, mut end) = (first, list_end(&phrases[first])?);
    while let Some(next) = phrases.get(last + 1).filter(|_| last + 1 != set) {
        let joint = phrases[last].words.end;
        let is_next =
            text.skip(joint, "and or nor not") == next.words.start && [",", ""].contains(&text.gap(joint));
        let Some(further) = list_end(next).filter(|_| is_next) else { break };
        (last, end) = (last + 1, further);
    }
    Some(Exception { words: at..end, items: first..last + 1 })
}

/// Removes an exception, and what a relative clause says of it unless that is a request. Returns where that ends.
fn remove(text: &mut Text<'_>, words: &Words, excepted: &Objects<'_>, found: &mut Constraints) -> usize {
    let has_relative = text.is(words.end, "which") && !text.opens_sentence(words.end);
    let relative = words.end..if has_relative { text.clause(words.end).end } else { words.end };
    let place = text.nouns_in(relative.clone()).find(|(noun, _)| text.is_oblique(noun.start));
    let is_there = place.is_some_and(|(_, place)| {
        let places = text.objects(place, true);
        excepted.iter().all(|it| places.iter().any(|place| it.parents.contains(&place.name)))
    });
    let preposition = text
        .find(relative.clone(), "in|into|on|onto|to")
        .filter(|word| place.is_some_and(|(noun, _)| noun.start <= word.end + 2));
    if let Some(word) = preposition
        .filter(|_| text.has(relative.clone(), OTHER_FATE) && !text.has(relative.clone(), "not t never"))
    {
        text.remove(words.clone());
        text.replace(words.end..word.start, format!("and put {}", text.names(excepted)));
        return word.start;
    }
    let is_wish = text.has(relative.clone(), "should must need needs want wants")
        && (text.has(relative.clone(), STATES) || relative.clone().any(|at| text.ends_in(at, "ing")));
    if !text.has(relative.clone(), "stay stays remain remains")
        && (is_wish || text.has_noun(relative.clone()) && !is_there)
    {
        found.gaps.push(text.question(relative.clone(), "say that in a sentence of its own"));
    }
    let refers = |clause: &&Words| {
        let pronoun = text.find((*clause).clone(), "that one|that|those|it|them");
        clause.start >= relative.end
            && pronoun.is_some_and(|word| {
                !text.has_noun(relative.end..word.start)
                    && text.noun_of(word.end).is_none()
                    && !text.follows(word.start, "after")
            })
    };
    // In "take all but the box and put it on the chair" the command is not complete yet.
    let is_complete = !text
        .has(text.sentence(words.start).start..words.start, "take get bring fetch grab gather collect pick");
    let unclear = text.requests().find(refers).filter(|_| is_complete).cloned();
    found.gaps.extend(unclear.map(|clause| text.question(clause, "name the objects that are meant")));
    text.remove(words.start..relative.end);
    relative.end
}
