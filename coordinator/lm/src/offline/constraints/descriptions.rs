//! Puts names for what is described: "the cabinet that has the pot in it", "where the potato is", "everything on the desk".

use super::markers::is_excepted;
use super::phrases::{Head, Phrase, Quantity, Status, UNCLEAR, has_destination, phrase, whereabouts};
use super::text::{Objects, Text, Words};
use super::{Constraints, exceptions};

pub fn read(text: &mut Text<'_>, found: &mut Constraints) {
    let has_request = text.requests().next().is_some() || text.has(text.all(), "except");
    let (mut phrases, mut at) = (Vec::new(), 0);
    while at < text.words.len() {
        if let Some((words, place)) = place(text, at).filter(|_| has_request) {
            match &place[..] {
                [_] => name(text, found, words.clone(), format!("on {}", text.names(&place))),
                _ => found.gaps.push(text.question(words.clone(), UNCLEAR)),
            }
            at = words.end;
        } else if let Some(next) = contents(text, at).or_else(|| phrase(text, at, 0)) {
            at = next.words.end;
            phrases.push(next);
        } else {
            at += 1;
        }
    }
    // A hint describes things in passing.
    phrases.retain(|phrase| {
        has_request
            || phrase.head == Head::Any && phrase.quantity == Quantity::All && !is_question(text, phrase)
    });
    exceptions::subtract(text, &mut phrases, found);
    for phrase in phrases.into_iter().filter(|phrase| phrase.status != Status::Plain) {
        let mut objects = phrase.meant();
        let count = match phrase.quantity {
            Quantity::The => 1,
            Quantity::Some(count) => count,
            Quantity::All => objects.len().max(1),
        };
        let is_one_kind = phrase.head != Head::Any || phrase.quantity != Quantity::The || objects.len() == 1;
        if phrase.status == Status::Unclear || objects.len() < count || !is_one_kind {
            let clause = text.clause(phrase.words.start);
            let matters = text.is_request(&clause)
                || is_excepted(text, phrase.words.start)
                || !is_remark(text, &clause, &phrase);
            found.gaps.extend((matters && has_request).then(|| text.question(phrase.words, UNCLEAR)));
            continue;
        }
        objects.truncate(count);
        if phrase.quantity == Quantity::All
            && !text.has(text.clause(phrase.words.start).start..phrase.words.start, "not t never no without")
        {
            found.members.extend(objects.iter().map(|object| object.name.clone()));
        }
        let verb = if is_cleared(text, phrase.words.start) { "move " } else { "" };
        name(text, found, phrase.words.clone(), format!("{verb}{}", text.names(&objects)));
    }
    for clause in &text.clauses {
        if text
            .find(clause.clone(), "different|separate")
            .is_some_and(|word| text.noun_at(word.end).is_some())
        {
            found.gaps.push(text.question(clause.clone(), "name each place, such as drawer 1 and drawer 2"));
        }
    }
}

fn name(text: &mut Text<'_>, found: &mut Constraints, words: Words, names: String) {
    let shown = names.trim_start_matches("on ").trim_start_matches("move ");
    found.notes.push(format!("\"{}\" is {shown}", text.quote(words.clone())));
    text.replace(words, names);
}

fn is_question(text: &Text<'_>, phrase: &Phrase<'_>) -> bool {
    text.is(phrase.words.start, "what")
        || text.has(text.clause(phrase.words.start), "is are i we")
            && !text.is(phrase.words.start, "whatever everything")
}

/// Whether a clause has a subject of its own before the phrase: "it's the pen that leaks".
fn is_remark(text: &Text<'_>, clause: &Words, phrase: &Phrase<'_>) -> bool {
    let before = clause.start..phrase.words.start;
    (text.has(before.clone(), "i we he she they it there is are s was that")
        || text.has_noun(before.clone())
        || phrase.head == Head::Any)
        && !text.has(clause.clone(), "not t never no")
}

fn is_cleared(text: &Text<'_>, at: usize) -> bool {
    text.is(at, "clear empty unload")
}

/// "Clear the table onto the sofa" is about what lies there.
fn contents<'a>(text: &Text<'a>, at: usize) -> Option<Phrase<'a>> {
    let place = phrase(text, text.skip(at + 1, "out off"), 1)
        .filter(|place| is_cleared(text, at) && place.head == Head::Noun)?;
    let places = place.meant();
    let all = text.room.kinds().flat_map(|kind| text.room.all(kind).iter().copied());
    let objects =
        Vec::from_iter(all.filter(|it| places.iter().any(|place| it.parents.first() == Some(&place.name))));
    let words = at..place.words.end;
    (!objects.is_empty() && has_destination(text, words.end) && !text.follows(at, "the an")).then_some(
        Phrase {
            words,
            head: Head::Any,
            quantity: Quantity::All,
            objects,
            exact: Vec::new(),
            status: Status::Described,
        },
    )
}

/// A destination that is told by what lies there: "where the potato is", "in the same place as the potato".
fn place<'a>(text: &Text<'a>, at: usize) -> Option<(Words, Objects<'a>)> {
    let (clause, start) = (text.clause(at), text.skip(at, "to in on into onto").min(at + 1));
    let same = text.past(start, "the same").and_then(|at| text.find(at + 1..at + 4, "as"));
    let lacks_place = text.has(clause.start..at, "put place move bring set leave store stick lay return")
        && text.nouns_in(clause.start..at).all(|(noun, _)| !text.is_oblique(noun.start))
        && (text.has_noun(clause.start..at) || text.follows(at, "it them"))
        && !text.has(clause.clone(), "in on into onto");
    let is_small =
        |other: &Phrase<'_>| other.objects.iter().all(|it| text.room.affords(&it.kind, "pickupable"));
    let beside = text
        .past(at, "next to|beside|alongside|with")
        .filter(|_| lacks_place && !has_destination(text, at + 2));
    let (things, end) = if let Some(word) = &same {
        phrase(text, word.end, 1).map(|other| (other.meant(), other.words.end))?
    } else if let Some(other) = beside.and_then(|at| phrase(text, at, 1)).filter(is_small) {
        (other.meant(), other.words.end)
    } else {
        let subject = text.past(
            start,
            "where|wherever|the place where|the spot where|whichever place|the same place|the same spot",
        )?;
        let unread = || text.noun_at(subject).map(|(noun, _)| (Vec::new(), noun.end));
        whereabouts(text, subject, false, 0)
            .or_else(unread)
            .filter(|_| text.is_request(&clause) || (clause.start..at).all(|at| text.is_in_list(at)))?
    };
    let kinds = same
        .and_then(|word| text.nouns_in(start..word.start).next())
        .map(|(_, noun)| text.objects(noun, true));
    let mut places =
        Vec::from_iter(things.iter().filter_map(|it| text.room.all(it.parents.first()?).first().copied()));
    places.dedup();
    places.retain(|place| kinds.as_ref().is_none_or(|kinds| kinds.contains(place)));
    Some((at..end, places))
}
