//! Finds the amounts in a text that its wishes do not keep: counts, portions, and the end of a running device. The
//! built-in model and chat models share it.

use std::collections::BTreeMap;
use std::ops::Range;

use lamma_domains::goal::PropertyValue;

use super::clauses::{is_remark, segments};
use super::nouns::{Noun, nouns};
use super::reading::{Count, Wish};
use super::room::{Room, spaced};
use super::text::has_word;
use crate::world::completeness::negations;
use crate::world::words::{Word, words};

const PORTIONS: &str = "pieces slices bits chunks wedges halves quarters parts portions rolls bars sheets";
/// After these, a number is a label, the size of a choice or an exception.
const NO_COUNT: &str = "robot step number of not but except";
const UNCUT: &str = "an object is sliced and moved as a whole";

#[derive(Clone, Copy)]
enum Amount {
    Exactly(usize),
    Several,
    Half,
}

/// A gap for each such amount.
pub fn unkept(wishes: &[Wish], text: &str, room: &Room<'_>) -> Vec<String> {
    let (all_nouns, mut gaps) = (nouns(text), Vec::new());
    for clause in segments(text).into_iter().map(|bytes| &text[bytes]) {
        if is_remark(clause) || has_word(clause, "if unless because since") {
            continue;
        }
        let (said, nouns) = (words(clause), nouns(clause));
        let mut found = Vec::from_iter(pieces(&said, wishes).map(|bytes| (bytes, UNCUT.to_owned())));
        for (at, noun) in nouns.iter().enumerate() {
            let from = nouns[..at].last().map_or(0, |earlier| earlier.span.end);
            let Some((bytes, amount)) = amount(noun, &said, from) else { continue };
            let is_only_mention = all_nouns.iter().filter(|it| it.kinds[0] == noun.kinds[0]).count() == 1;
            found.extend(shortfall(amount, noun, wishes, is_only_mention, room).map(|why| (bytes, why)));
        }
        found
            .extend(ending(clause, &nouns, wishes, room).map(|bytes| (bytes, "it would stay on".to_owned())));
        gaps.extend(found.into_iter().map(|(bytes, why)| format!("\"{}\" ({why})", &clause[bytes])));
    }
    gaps
}

/// The amount of a noun, in the words from a byte on: "four of the big vases", "three pieces of bread", "two bread slices".
fn amount(noun: &Noun, said: &[Word], from: usize) -> Option<(Range<usize>, Amount)> {
    let before = said.iter().filter(|it| (from..noun.span.start).contains(&it.span.start));
    let mut back = before.rev().peekable();
    let portion = said.iter().find(|it| it.span.start >= noun.span.end).filter(|next| next.is(PORTIONS));
    let is_amount = |word: &Word| word.number().is_some() || word.is("both couple few several half");
    for _adjective in 0..2 {
        back.next_if(|it| !is_amount(it) && !it.is_a("function") && !it.is("my our these those"));
    }
    let has_article = back.next_if(|it| it.is("the a an my our these those")).is_some();
    let has_of = back.next_if(|it| it.is("of")).is_some();
    let is_portion = back.next_if(|it| has_of && it.is(PORTIONS)).is_some() || portion.is_some();
    back.next_if(|it| is_portion && !is_amount(it));
    let word = back.next().filter(|it| is_amount(it) && noun.numbers.is_empty())?;
    let earlier = back.find(|it| !it.is("the"));
    let amount = match word.text.as_str() {
        "half" if has_article && !earlier.is_some_and(|it| it.is("in")) => Amount::Half,
        _ if has_article && !has_of || !noun.plural && !is_portion => return None,
        _ if earlier.is_some_and(|it| it.is(NO_COUNT)) => return None,
        "few" | "several" => Amount::Several,
        "both" | "couple" => Amount::Exactly(2),
        _ => Amount::Exactly(word.number().filter(|count| *count > 1)?),
    };
    Some((word.span.start..portion.map_or(noun.span.end, |it| it.span.end), amount))
}

/// Why the wishes do not keep a noun's amount. A noun that no wish is about asks for nothing.
fn shortfall(
    amount: Amount,
    noun: &Noun,
    wishes: &[Wish],
    is_only_mention: bool,
    room: &Room<'_>,
) -> Option<String> {
    let kinds = noun.candidates(room);
    let is_it = |name: &String| kinds.contains(&room.kind_of(name));
    let is_thing = wishes.iter().any(|wish| is_it(&wish.kind));
    // A class such as "vegetables" may have more members than its dictionary entry.
    let is_class = is_thing && !noun.is_exact() && noun.kinds.len() > 1;
    let mut taken = BTreeMap::new();
    for wish in wishes.iter().filter(|wish| is_class || is_it(&wish.kind)) {
        let count = if let Count::Some(count) = wish.count { count } else { usize::MAX };
        let known = taken.entry(&wish.kind).or_insert(0usize);
        *known = known.saturating_add(count).min(room.all(&wish.kind).len());
    }
    for place in wishes.iter().filter_map(|wish| wish.place.as_ref()).filter(|it| !is_thing && is_it(it)) {
        taken.insert(place, 1);
    }
    let taken = Some(taken.values().sum::<usize>()).filter(|count| *count > 0)?;
    let takes_all = wishes.iter().any(|wish| is_it(&wish.kind) && wish.count == Count::All);
    let there: usize = kinds.iter().map(|kind| room.all(kind).len()).sum();
    match amount {
        Amount::Half if is_thing && !noun.plural => Some(UNCUT.to_owned()),
        Amount::Several if taken < 2 => Some("say how many".to_owned()),
        Amount::Exactly(count) if count > there.max(taken) => {
            Some(format!("this scene has only {there} × {}", spaced(kinds[0])))
        }
        Amount::Exactly(count)
            if count > taken || count < taken && takes_all && is_only_mention && !is_class =>
        {
            Some(format!("this would select {taken} of them: name the objects that you mean"))
        }
        _ => None,
    }
}

/// "Into four pieces", of what is sliced. To halve something is only a way to say that.
fn pieces(said: &[Word], wishes: &[Wish]) -> Option<Range<usize>> {
    let is_sliced = wishes.iter().any(|wish| wish.states.contains_key("isSliced"));
    (1..said.len()).filter(|_| is_sliced).find_map(|at| {
        let is_count = said[at - 1].is("in into") && said[at].number().is_some_and(|count| count > 2);
        let portion = said[at..].iter().take(3).find(|it| it.is(PORTIONS));
        let last = portion.or(said[at..].last().filter(|_| at + 1 == said.len()))?;
        is_count.then_some(said[at - 1].span.start..last.span.end)
    })
}

/// "Until the pot is full", after a device that no wish switches off again.
fn ending(clause: &str, nouns: &[Noun], wishes: &[Wish], room: &Room<'_>) -> Option<Range<usize>> {
    let start = words(clause).iter().find(|it| it.is("until till"))?.span.start;
    let stays_on = |noun: &Noun| {
        let mut own = wishes.iter().filter(|it| noun.candidates(room).contains(&room.kind_of(&it.kind)));
        own.any(|it| !it.intermediate && it.states.get("isToggled") == Some(&PropertyValue::Flag(true)))
    };
    let (before, after): (Vec<&Noun>, Vec<&Noun>) = nouns.iter().partition(|noun| noun.span.start < start);
    let is_lost =
        negations::count(&clause[..start]) == 0 && !after.is_empty() && before.into_iter().any(stays_on);
    is_lost.then_some(start..clause.len())
}
