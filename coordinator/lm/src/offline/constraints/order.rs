//! "Before", "after", "first", "then": gives the wishes the order that these words state, whatever the network made of them.

use super::text::{PREPOSITIONS, Text, Words};
use crate::offline::reading::Reading;

const EARLIER: &str =
    "only after|after|only once|once|as soon as|only when|when|not until|until|till|not before|having";
const LATER: &str = "before|prior to|ahead of|followed by";
const THEN: &str = "only after that|only once that|only when that|then|after that|after this|afterwards|afterward|after which|finally|lastly|subsequently|once that|when that|\
    once done|when done|once you re done|when you re done";
const FIRST: &str =
    "first|firstly|beforehand|start by|start with|begin by|begin with|before anything|before doing anything";
const LAST: &str = "last|lastly|at the end|at the very end|finish by|finish with|end by|end with";
const UNREAD: &str = "before that|prior to that|before this|before doing that|before you do that|in reverse|reverse order|opposite order";

/// The words of an earlier and of a later part.
type Pair = (Words, Words);

pub fn impose(text: &Text<'_>, reading: &mut Reading) {
    let mut stated: Vec<(usize, usize)> = Vec::new();
    let mut next = 0;
    for at in text.all() {
        if at < next || text.noun_of(at).is_some() {
            continue;
        }
        if let Some(end) = text.past(at, UNREAD).filter(|end| text.noun_of(*end).is_none()) {
            return reading.gaps.push(text.question(at..end, SAY_IN_ORDER));
        }
        let Some((end, pairs)) = pairs(text, at) else { continue };
        next = end;
        for (earlier, later) in pairs {
            let (earlier, later) = (wishes(text, &earlier, reading), wishes(text, &later, reading));
            let own = earlier.iter().filter(|wish| !later.contains(wish));
            stated.extend(own.flat_map(|one| {
                later.iter().filter(|wish| !earlier.contains(wish)).map(move |other| (*one, *other))
            }));
        }
    }
    if stated.iter().any(|(one, other)| stated.contains(&(*other, *one))) {
        return reading.gaps.push(text.question(text.all(), SAY_IN_ORDER));
    }
    reading.order.retain(|(one, other)| !stated.contains(&(*other, *one)));
    stated.retain(|pair| !reading.order.contains(pair));
    reading.order.extend(stated);
}

const SAY_IN_ORDER: &str = "say the parts in their order, with \"then\" between them";

/// What a word for an order that begins here says, and where it ends.
fn pairs(text: &Text<'_>, at: usize) -> Option<(usize, Vec<Pair>)> {
    let (clause, sentence, all) = (text.clause(at), text.sentence(at), text.all());
    // The nearest clause with a noun, and those that "and" joins to it.
    let previous = |end: usize| {
        let noun = text.nouns_in(0..end).next_back()?.0.start;
        let start = (text.sentence(noun).start..noun)
            .rfind(|at| text.past(*at, THEN).is_some() || text.is(*at, "before after meanwhile"));
        Some(
            if text.is(at, "then") {
                start.unwrap_or(text.sentence(noun).start)
            } else {
                text.clause(noun).start
            }..end,
        )
    };
    let following =
        |start: usize| Some(start..text.clause(text.nouns_in(start..sentence.end).next()?.0.start).end);
    if let Some(end) =
        text.past(at, THEN).filter(|end| text.noun_of(*end).is_none() || text.is(at, "then finally"))
    {
        let is_conditional = text.has(sentence.start..at, "if");
        // "Slice the bread, and wash the mug afterwards"
        let is_trailing = text.ends_clause(end) && text.has_noun(clause.start..at);
        let pair = if is_trailing {
            previous(clause.start).zip(Some(clause))
        } else {
            previous(at).zip(following(end))
        };
        return Some((end, Vec::from_iter(pair.filter(|_| !is_conditional))));
    }
    if let Some(end) = text
        .past(at, "in that order|in this order|in order|one after the other")
        .filter(|end| !text.is(*end, "to"))
    {
        let listed = if text.has_noun(sentence.start..at) { sentence.start..at } else { end..all.end };
        let nouns = Vec::from_iter(
            text.nouns_in(listed).map(|(noun, _)| noun.clone()).filter(|noun| !text.is_oblique(noun.start)),
        );
        return Some((end, nouns.windows(2).map(|pair| (pair[0].clone(), pair[1].clone())).collect()));
    }
    let is_adverb = |end: &usize| {
        !text.follows(at, "the at a my")
            && (text.is(at, "first last")
                && (text.ends_clause(*end)
                    || at == clause.start && text.is(at, "first")
                    || text.is(*end, "of"))
                || !text.is(at, "first last"))
    };
    for (words, is_first) in [(FIRST, true), (LAST, false)] {
        let Some(end) = text.past(at, words).filter(is_adverb) else { continue };
        let own = if text.has_noun(clause.clone()) { clause.clone() } else { following(end)? };
        let has_others = text.has_noun(sentence.start..own.start) || text.has_noun(own.end..sentence.end);
        let scope = if has_others { sentence } else { all };
        // "First wash the mug and slice the bread, then …" does not order those two.
        let then = text
            .find(own.end..scope.end, THEN)
            .filter(|_| is_first && at <= own.start)
            .map_or(own.end, |word| word.start);
        let pair = |others: Words| if is_first { (own.clone(), others) } else { (others, own.clone()) };
        return Some((end, vec![pair(scope.start..own.start), pair(then..scope.end)]));
    }
    let (end, mut is_earlier) =
        text.past(at, EARLIER).map(|end| (end, true)).or(text.past(at, LATER).map(|end| (end, false)))?;
    // "… and straight after, …", "… and once it is clean …"
    if is_earlier
        && !text.has_noun(clause.start..at)
        && (text.ends_clause(end) || text.is(end, "it they both"))
    {
        return Some((end, Vec::from_iter(previous(at).zip(following(end)))));
    }
    let own = end..(end + 1..sentence.end)
        .find(|at| !text.gap(*at).is_empty() || text.is(*at, "then but so"))
        .unwrap_or(sentence.end);
    let is_fronted = !text.has_noun(clause.start..at)
        && !text.has(clause.start..at, "it them")
        && own.end < sentence.end
        && (!text.has_noun(sentence.start..at) || text.follows(at, "and but") && !text.is(at, "only not"));
    let main = if is_fronted { following(own.end) } else { previous(at) };
    // "Don't slice it before you have washed it"
    let is_negated = main
        .as_ref()
        .is_some_and(|main| text.has(main.clone(), "not t never") && !text.has(main.clone(), "forget"));
    is_earlier |= is_negated && text.is(at, "before");
    let own = if is_fronted { own } else { own.start..own.end.min(text.clause(end).end) };
    Some((end, Vec::from_iter(main.map(|main| if is_earlier { (own, main) } else { (main, own) }))))
}

/// The wishes for the direct objects among some words, where only one wish is about that object.
pub fn wishes(text: &Text<'_>, words: &Words, reading: &Reading) -> Vec<usize> {
    let nouns = text
        .nouns_in(words.clone())
        .filter(|(noun, _)| !text.is_oblique(noun.start) || !text.has(words.start..noun.start, PREPOSITIONS));
    let objects = Vec::from_iter(nouns.flat_map(|(_, noun)| text.objects(noun, false)));
    let is_meant = |at: &usize| {
        let kind = &reading.wishes[*at].kind;
        text.room.all(kind).iter().any(|it| objects.contains(it))
            && reading.wishes.iter().filter(|wish| wish.kind == *kind).count() == 1
    };
    (0..reading.wishes.len()).filter(is_meant).collect()
}
