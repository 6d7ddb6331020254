//! Puts plain commands in the place of set phrases that the network misreads.

use std::ops::Range;

use super::nouns::Noun;
use super::room::{Room, spaced};
use super::sentence::{Edit, Sentence, edited};
use super::text::listed;

/// Phrases that the network and the grammar do not know, and those that they know for them.
const SYNONYMS: [(&str, &str); 5] = [
    ("poach", "boil"),
    ("simmer", "boil"),
    ("poached", "boiled"),
    ("simmered", "boiled"),
    ("used to be", "was"),
];
/// The appliances that have a switch of their own and take a load.
const APPLIANCES: &str = "Microwave Toaster CoffeeMachine";
const DETERMINERS: &str = "the my our";

/// The text with plain words for its set phrases, and a note for each.
pub fn reworded(text: &str, room: &Room<'_>) -> (String, Vec<String>) {
    let sentence = Sentence::new(text);
    let mut edits = Vec::new();
    for at in 0..sentence.words.len() {
        let synonym =
            SYNONYMS.iter().find_map(|(phrase, plain)| Some((sentence.phrase_at(at, phrase)?, *plain)));
        edits.extend(synonym.map(|(span, plain)| (span, plain.to_owned())));
        edits.extend(kettle_on(&sentence, at));
        edits.extend(trip(&sentence, at));
    }
    for noun in &sentence.nouns {
        edits.extend(contents(&sentence, noun, room));
        edits.extend(emptied(&sentence, noun, room));
        edits.extend(loaded(&sentence, noun, room));
        edits.extend(replaced(&sentence, noun, room));
        edits.extend(taken_out(&sentence, noun, room));
    }
    let (new, applied) = edited(text, edits);
    (new, applied.into_iter().map(|(span, plain)| format!("\"{}\" is \"{plain}\"", &text[span])).collect())
}

/// "Put the kettle on" and "switch on the kettle". A kettle has no switch here.
fn kettle_on(sentence: &Sentence<'_>, at: usize) -> Option<Edit> {
    let rest =
        ["the kettle on", "on the kettle"].into_iter().find_map(|it| sentence.phrase_at(at + 1, it))?;
    // "On the stove" is a place.
    let is_end = !sentence.is_joined(at + 4) || listed("for and then so please now", &sentence.words[at + 4]);
    let is_command = listed("put pop stick get turn switch", &sentence.words[at]);
    (is_command && is_end).then(|| (sentence.spans[at].0..rest.end, "heat the kettle".to_owned()))
}

/// "Then return to the table" is a trip, and says nothing about where an item goes.
fn trip(sentence: &Sentence<'_>, at: usize) -> Option<Edit> {
    let is_command = !sentence.is_joined(at) || sentence.is_after(at, "and then afterwards finally please");
    let word = |offset: usize| sentence.words.get(at + offset).map_or("", String::as_str);
    let has_particle = listed("come go head walk drive return", word(0)) && listed("back over", word(1));
    let to = if has_particle { 2 } else { 1 };
    (is_command && (has_particle || word(0) == "return") && word(to) == "to")
        .then(|| (sentence.spans[at].0..sentence.spans[at + to].1, "go to".to_owned()))
}

fn is_furniture(noun: &Noun, room: &Room<'_>) -> bool {
    noun.candidates(room)
        .iter()
        .any(|kind| room.affords(kind, "receptacle") && !room.affords(kind, "pickupable"))
}

/// "The contents of the drawer" are items, unlike those of a mug.
fn contents(sentence: &Sentence<'_>, place: &Noun, room: &Room<'_>) -> Option<Edit> {
    let article = sentence.skip_back(sentence.index(place.span.start), DETERMINERS);
    let span = sentence.phrase_at(article.checked_sub(3)?, "the contents of")?;
    is_furniture(place, room).then(|| (span, "everything from".to_owned()))
}

/// "Empty the sink and put everything on the counter" is about what is in the sink.
fn emptied(sentence: &Sentence<'_>, place: &Noun, room: &Room<'_>) -> Option<Edit> {
    let article = sentence.skip_back(sentence.index(place.span.start), DETERMINERS);
    let particle = sentence.skip_back(article, "out off");
    if !sentence.is_after(particle, "empty clear unload") || !is_furniture(place, room) {
        return None;
    }
    let mut verb = sentence.index(place.span.end);
    verb += sentence.words[verb..].iter().take_while(|word| listed("out and then by", word)).count();
    let phrases =
        ["everything", "its contents", "the contents", "it all", "the things", "the items", "the stuff"];
    let objects = phrases.into_iter().find_map(|phrase| sentence.phrase_at(verb + 1, phrase))?;
    let is_placed = listed("put putting move moving place placing", &sentence.words[verb])
        && sentence.is_destination(sentence.index(objects.end));
    let source = &sentence.text[sentence.spans[article].0..place.span.end];
    is_placed.then(|| (sentence.spans[particle - 1].0..objects.end, format!("put everything from {source}")))
}

/// After "put the potato in the microwave", "it" is the microwave where it is switched, and otherwise the potato.
fn loaded(sentence: &Sentence<'_>, appliance: &Noun, room: &Room<'_>) -> Vec<Edit> {
    let preposition = sentence.skip_back(sentence.index(appliance.span.start), DETERMINERS);
    let is_load = |noun: &&Noun| {
        let is_item = |kind| room.affords(kind, "pickupable") && !room.has(kind, "isToggled");
        sentence.index(noun.span.end) + 1 == preposition && noun.kind(room).is_some_and(is_item)
    };
    let kind = appliance.kind(room).filter(|kind| listed(APPLIANCES, kind));
    let (Some(kind), Some(load), true) =
        (kind, sentence.nouns.iter().find(is_load), sentence.is_after(preposition, "in into inside under"))
    else {
        return Vec::new();
    };
    let (name, load) = (spaced(kind), &sentence.text[load.span.clone()]);
    let is_other = |noun: &&Noun| noun.span.start > appliance.span.start && noun.name != appliance.name;
    let end =
        sentence.nouns.iter().find(is_other).map_or(sentence.words.len(), |it| sentence.index(it.span.start));
    let (mut edits, mut is_switched) = (Vec::new(), false);
    for at in sentence.index(appliance.span.end)..end {
        let words = |from: usize, to: usize| -> Range<usize> { sentence.spans[from].0..sentence.spans[to].1 };
        let is_followed_by = |list: &str| sentence.is_joined(at + 1) && listed(list, &sentence.words[at + 1]);
        if sentence.words[at] != "it" {
            is_switched |= sentence.is_after(at, "turn switch") && listed("on the", &sentence.words[at]);
        } else if sentence.is_after(at, "turn switch") && is_followed_by("on off") {
            edits.push((words(at, at), format!("the {name}")));
            is_switched = true;
        } else if sentence.is_after(at, "start run") {
            edits.push((words(at - 1, at), format!("turn on the {name}")));
            is_switched = true;
        } else if is_switched && sentence.is_after(at, "take get") && is_followed_by("out") {
            edits.push((words(at - 1, at + 1), format!("pick up the {load}")));
        } else if is_switched && sentence.is_after(at, "put place move bring carry set heat warm cook toast")
        {
            edits.push((words(at, at), format!("the {load}")));
        }
    }
    edits
}

/// "Put the book in its place" after "take the laptop off the table". Without that, a thing goes to its own place.
fn replaced(sentence: &Sentence<'_>, item: &Noun, room: &Room<'_>) -> Option<Edit> {
    let span = sentence.phrase_at(sentence.index(item.span.end), "in its place")?;
    let is_moved = |noun: &&Noun| {
        let article = sentence.skip_back(sentence.index(noun.span.start), DETERMINERS);
        noun.span.end < item.span.start
            && noun.name != item.name
            && noun.kind(room).is_some_and(|kind| room.affords(kind, "pickupable"))
            && sentence.is_after_verb(article, "take remove move")
    };
    let moved = sentence.nouns.iter().rfind(is_moved)?;
    Some((span, format!("where the {} was", &sentence.text[moved.span.clone()])))
}

/// "Take out the egg" is no order to throw it away, if the instruction goes on to put it somewhere.
fn taken_out(sentence: &Sentence<'_>, item: &Noun, room: &Room<'_>) -> Option<Edit> {
    item.kind(room).filter(|kind| room.affords(kind, "pickupable") && !item.plural)?;
    let (article, end) =
        (sentence.skip_back(sentence.index(item.span.start), DETERMINERS), sentence.index(item.span.end));
    let particle = sentence.skip_back(article, "out");
    let is_split = particle == article && sentence.is_joined(end) && sentence.words[end] == "out";
    let next = end + usize::from(is_split);
    let is_whole = (is_split || particle < article)
        && (!sentence.is_joined(next) || listed("and then", &sentence.words[next]));
    let is_it = |at: usize| {
        let is_same = |noun: &Noun| noun.name == item.name && sentence.index(noun.span.end) == at + 1;
        sentence.words[at] == "it" || sentence.nouns.iter().any(is_same)
    };
    let is_placed_later = (next..sentence.words.len()).any(|at| is_it(at) && sentence.is_destination(at + 1));
    (sentence.is_after(particle, "take") && is_whole && is_placed_later).then(|| {
        let span = sentence.spans[particle - 1].0..sentence.spans[next - 1].1;
        (span, format!("pick up the {}", &sentence.text[item.span.clone()]))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn set_phrases_become_plain_commands() {
        let world = lamma_domains::setup("FloorPlan15", &[], None, 0).unwrap();
        let objects = lamma_domains::view::views(&world, world.facts());
        for (text, plain) in [
            ("Put the kettle on, please", "heat the kettle, please"),
            ("Put the kettle on the stove", "Put the kettle on the stove"),
            (
                "Empty the sink and put everything on the counter",
                "put everything from the sink on the counter",
            ),
            ("Take out the egg and put it in the bowl", "pick up the egg and put it in the bowl"),
            ("Take out the newspaper", "Take out the newspaper"),
            ("Slice the egg and come back to the sink", "Slice the egg and go to the sink"),
            ("Return the mug to the sink", "Return the mug to the sink"),
            (
                "Put the mug in the microwave, start it, then put it in the sink",
                "Put the mug in the microwave, turn on the microwave, then put the mug in the sink",
            ),
        ] {
            assert_eq!(reworded(text, &Room::new(&objects)).0, plain);
        }
    }
}
