//! A grammar of noun phrases, evaluated in the current state: "the cabinet that has the pot in it", "everything on the
//! desk", "the second one".

mod predicates;

use super::clauses::{PLACING, STATES, VERBS};
use super::deadline::ordinal;
use super::markers::{is_excepted, marker};
use super::text::{Objects, Text, Words};
use crate::offline::nouns::Noun;
use crate::offline::room::spaced;
use crate::offline::text::{listed, number};
use predicates::{Description, description};
pub use predicates::{has_state, whereabouts};

pub const UNCLEAR: &str = "I cannot tell which objects that means now";

const DETERMINERS: &str =
    "the a an my our your any all every each both of either some whichever whatever that this those these";
/// They stand for whatever can be carried.
const EVERYTHING: &str = "everything anything whatever what contents stuff things items objects";
const THING: &str = "thing item object something";
const CLASSES: [(&str, &str); 5] = [
    ("vegetable vegetables veg veggie veggies", "Lettuce Potato Tomato"),
    ("fruit fruits", "Apple"),
    ("food foods groceries", "Apple Bread Egg Lettuce Potato Tomato"),
    ("cutlery silverware", "ButterKnife Fork Knife Spoon"),
    ("utensil utensils", "ButterKnife Fork Knife Ladle Spatula Spoon"),
];
/// After a noun they begin a description that the scene cannot tell.
const UNKNOWN_RELATIONS: &str =
    "nearest closest farthest furthest behind opposite between above below under underneath beneath";
const PARTICIPLES: &str =
    "lying sitting standing resting containing holding located stored kept belonging sharing";
/// How deep descriptions may be nested.
const DEEPEST: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quantity {
    /// "The vase"
    The,
    /// "A vase", "two vases"
    Some(usize),
    All,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// The network can read its words.
    Plain,
    /// Its words have to be replaced by names.
    Described,
    /// Nothing is known to fit its description.
    Unclear,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Head {
    Noun,
    /// "The one", "those"
    One,
    /// "The vegetables"
    Class,
    /// "Everything", "the thing", or an unknown word.
    Any,
}

#[derive(Clone, Debug)]
pub struct Phrase<'a> {
    pub words: Words,
    pub head: Head,
    pub quantity: Quantity,
    /// All that fit.
    pub objects: Objects<'a>,
    /// Those of its noun's own type: for "the knife", not the butter knife.
    pub exact: Objects<'a>,
    pub status: Status,
}

impl<'a> Phrase<'a> {
    /// The objects that fit, of the noun's own type if there are any and one is meant.
    pub fn meant(&self) -> Objects<'a> {
        let own = Vec::from_iter(self.objects.iter().copied().filter(|object| self.exact.contains(object)));
        if own.is_empty() { self.objects.clone() } else { own }
    }
}

/// The noun phrase that begins here.
pub fn phrase<'a>(text: &Text<'a>, at: usize, depth: usize) -> Option<Phrase<'a>> {
    let mut phrase = undescribed(text, at).filter(|_| depth <= DEEPEST)?;
    let is_selected = phrase.status == Status::Described;

    let mut is_applied = false;
    while let Some(said) = description(text, &phrase, is_applied, depth) {
        if is_applied && !said.is_marked && said.objects.is_empty() || !apply(text, &mut phrase, said, depth)
        {
            break;
        }
        is_applied = true;
    }
    let end = phrase.words.end;
    if is_applied
        && depth == 0
        && text.is(end, "that which")
        && text.gap(end).is_empty()
        && text.noun_of(end + 1).is_none()
    {
        (phrase.words.end, phrase.status) = (text.clause(end).end, Status::Unclear);
    } else if !is_applied && phrase.status != Status::Unclear && (depth == 0 || phrase.objects.len() > 1) {
        unread_description(text, &mut phrase, text.is(at, "whichever"));
    }
    let is_known = match phrase.head {
        Head::Noun | Head::Class => true,
        Head::One => phrase.status != Status::Plain || is_selected,
        Head::Any => phrase.status != Status::Plain,
    };
    is_known.then_some(phrase)
}

/// Determiners, adjectives and the head.
fn undescribed<'a>(text: &Text<'a>, at: usize) -> Option<Phrase<'a>> {
    let count =
        |at: usize| text.words.get(at).and_then(|word| number(word)).filter(|_| text.noun_of(at).is_none());
    let is_head = |at: usize| {
        text.is(at, "one") && !text.is(at + 1, "of") && text.noun_of(at + 1).is_none()
            || count(at).is_some()
                && text.follows(at, "the")
                && text.is(at + 1, "on in that which from with next")
            || text.is(at, "whatever those") && text.noun_of(at + 1).is_none() && !text.is(at + 1, THING)
    };
    let is_determiner = |next: &usize| {
        (text.is(*next, DETERMINERS) || count(*next).is_some())
            && !is_head(*next)
            && text.gap(next + 1).is_empty()
    };
    let first = at + (at..).take_while(is_determiner).count();
    if text.is(at, "of") || text.robot_at(at.saturating_sub(1)).is_some_and(|(_, end)| end > at + 1) {
        return None;
    }
    let is_one = |at: usize| text.is(at, "ones those") || count(at).is_some() && is_head(at);
    let class = |at: usize| CLASSES.iter().find(|(words, _)| text.is(at, words));
    let is_adjective = |next: &usize| {
        let is_name = text.noun_of(*next).is_some()
            || class(*next).is_some()
            || text.is(*next, EVERYTHING)
            || text.is(*next, THING);
        let is_word =
            !text.is_function_word(*next) && (!text.is(*next, VERBS) || text.is(*next, "open clean empty"));
        first > at
            && text.gap(next + 1).is_empty()
            && !is_one(*next)
            && (is_one(next + 1) || is_word && !is_name)
    };
    let mut head = first + (first..first + 2).take_while(is_adjective).count();
    let everything = || text.room.kinds().flat_map(|kind| text.room.all(kind).iter().copied());
    let (kind, objects, exact, end, is_plural) =
        if let Some((words, noun)) = text.noun_of(head).filter(|(words, _)| words.start == head) {
            let is_plural = noun.plural && noun.numbers.is_empty() || noun.numbers.len() > 1;
            let is_wide = is_plural || text.has(at..first, "every each all any whichever");
            (Head::Noun, text.objects(noun, true), text.objects(noun, is_wide), words.end, is_plural)
        } else if is_one(head) && (head > at || text.is(head, "those")) {
            (Head::One, antecedent(text, at, head)?, Vec::new(), head + 1, !text.is(head, "one"))
        } else if let Some((_, kinds)) = class(head) {
            let is_plural = !text.is(head, "vegetable veggie utensil");
            (
                Head::Class,
                everything().filter(|it| listed(kinds, &it.kind)).collect(),
                Vec::new(),
                head + 1,
                is_plural,
            )
        } else if text.is(head, "what") && text.follows(head, "see know check wonder me") {
            return None;
        } else if text.is(head, EVERYTHING) || text.is(head, THING) {
            let portable = everything().filter(|it| text.room.affords(&it.kind, "pickupable"));
            let is_all = text.is(head, EVERYTHING);
            let objects = if text.is(head + 1, "that which whatever") || !is_all {
                everything().collect()
            } else {
                portable.collect()
            };
            (Head::Any, objects, Vec::new(), head + 1, is_all)
        } else {
            // "The appliance that holds the egg"
            head = head.checked_sub(1).filter(|head| *head >= first && text.is(head + 1, "that which"))?;
            (Head::Any, everything().collect(), Vec::new(), head + 1, false)
        };
    let clause = text.clause(at);
    let is_negated = text.has(clause.start..at, "not t never no without avoid nobody");
    let quantity = match (at..first).find_map(count) {
        _ if text.has(at..first, "all every each both") || text.is(at, "any") && is_negated => Quantity::All,
        Some(count) => Quantity::Some(count),
        None if text.has(at..first, "a an any some either") || text.is(head, "something") => {
            Quantity::Some(1)
        }
        None if is_plural => Quantity::All,
        None => Quantity::The,
    };
    let mut phrase = Phrase { words: at..end, head: kind, quantity, objects, exact, status: Status::Plain };
    (first..head).for_each(|adjective| select(text, &mut phrase, adjective));
    Some(phrase)
}

/// What "the one" chooses from: the nearest noun with several objects, which may follow in "except for the one …, all vases".
fn antecedent<'a>(text: &Text<'a>, at: usize, head: usize) -> Option<Objects<'a>> {
    let sentence = text.sentence(at);
    let all = |(words, noun): &(Words, _)| (text.objects(noun, true), words.start);
    let is_open = |(objects, _): &(Objects<'_>, usize)| objects.len() > 1;
    let is_quantified = |found: &(Objects<'_>, usize)| {
        is_open(found)
            && (text.has(found.1.saturating_sub(3)..found.1, "all every each any both")
                || text.noun_of(found.1).is_some_and(|(_, noun)| noun.plural))
    };
    let earlier = || text.nouns_in(0..at).rev().map(all);
    let later = text.nouns_in(head + 1..sentence.end).map(all).find(is_quantified);
    let found = earlier().take_while(|(_, start)| *start >= sentence.start).find(is_quantified);
    // In "wash the cup and the fork, and put the first one away" the nouns are counted.
    let is_counted = ordinal(&text.words[head.saturating_sub(1)]).is_some() || text.follows(head, "last");
    let nearest = || earlier().find(is_open).or_else(|| earlier().next()).filter(|_| !is_counted);
    found.or(later).or_else(|| earlier().find(is_quantified)).or_else(nearest).map(|(objects, _)| objects)
}

/// Applies an adjective that tells some of the objects from the others.
fn select(text: &Text<'_>, phrase: &mut Phrase<'_>, adjective: usize) {
    let (word, all) = (text.words[adjective].as_str(), phrase.meant());
    let position = ordinal(word)
        .or((word == "last" && !text.follows(adjective, "every")).then_some(all.len()))
        .filter(|_| phrase.head != Head::Any);
    let some: Objects<'_> = match position {
        // "The first two drawers"
        Some(_) if phrase.quantity != Quantity::The => Vec::new(),
        Some(position) => all.iter().copied().skip(position.saturating_sub(1)).take(1).collect(),
        None if phrase.head == Head::One && has_state(text, adjective, &all).is_none() => {
            all.iter().copied().filter(|object| listed(&spaced(&object.kind), word)).collect()
        }
        // "A clean plate" may have to be washed first, and "the dirty mug" is the only mug.
        None => match has_state(text, adjective, &all) {
            Some(some) if !some.is_empty() && some.len() < all.len() && phrase.head != Head::Any => some,
            Some(some) if phrase.head == Head::One => some,
            _ => return,
        },
    };
    match some.is_empty() {
        true if position.is_some() && all.len() > 1 => phrase.status = Status::Unclear,
        true => {}
        false => (phrase.objects, phrase.status) = (some, Status::Described),
    }
}

/// Whether a phrase is the object of a command that needs a destination.
pub fn is_moved(text: &Text<'_>, phrase: &Phrase<'_>) -> bool {
    let (start, clause) = (phrase.words.start, text.clause(phrase.words.start));
    let is_fetched = text.has(clause.start..start, "take get fetch gather collect")
        && text.has(start..text.sentence(start).end, "it them");
    let is_placed = text.has_form(clause.start..start, PLACING) || !text.has_form(clause.start..start, VERBS);
    // "Don't move the vase on the dresser", "leave the one on the dresser"
    let is_spared = text.has(clause.start..start, "not t never without nobody")
        && text.has_form(clause.start..start, "move take carry lift")
        || text.has(start..clause.end, "alone untouched stay stays")
        || phrase.head == Head::One && text.has_form(clause.start..start, "leave keep spare");
    is_placed && !is_fetched && !is_spared && !text.is_oblique(start) && !is_excepted(text, start)
}

/// Narrows a phrase by the words after it, unless those say where the objects are to go.
fn apply<'a>(text: &Text<'a>, phrase: &mut Phrase<'a>, said: Description<'a>, depth: usize) -> bool {
    let Description { objects, end, is_marked, is_source } = said;
    let has_destination = has_destination(text, end);
    // Such a phrase is replaced with the one that it belongs to.
    let is_part = depth > 0 || is_excepted(text, phrase.words.start);
    let is_object = !is_part && !text.is_oblique(phrase.words.start);
    let has_noun = matches!(phrase.head, Head::Noun | Head::Class);
    if !is_marked && !is_source && is_object && is_moved(text, phrase) && !has_destination {
        return false;
    }
    if objects.is_empty() {
        // "Pour out whatever is in the mug" is about no object.
        let holds_liquid = |(_, noun): &(Words, Noun)| {
            noun.candidates(text.room).iter().any(|kind| text.room.has(kind, "isFilledWithLiquid"))
        };
        let is_liquid = phrase.head == Head::Any && text.noun_of(end - 1).is_some_and(holds_liquid);
        // "A plate containing an egg" may have to be filled first, as may "a plate with an egg".
        let is_to_be_filled = is_object
            && phrase.quantity == Quantity::Some(1)
            && text.is(phrase.words.end, "containing holding")
            && phrase.objects.iter().all(|it| text.room.affords(&it.kind, "pickupable"));
        if !is_liquid
            && !is_to_be_filled
            && (is_marked || !has_noun && (has_destination || is_source || is_part))
        {
            (phrase.words.end, phrase.status) = (end, Status::Unclear);
        }
        return false;
    }
    let narrows = objects.len() < phrase.objects.len();
    if !(is_marked || !has_noun || narrows || is_part || is_object && has_destination && !is_source) {
        return false;
    }
    (phrase.objects, phrase.status) = (objects, Status::Described);
    // Without a destination, "take the vase off the dresser" needs its source.
    if is_source && !has_destination && is_object && has_noun {
        return false;
    }
    phrase.words.end = end;
    if is_marked && !is_part && phrase.quantity == Quantity::The && phrase.meant().len() > 1 {
        phrase.status = Status::Unclear;
    }
    phrase.status == Status::Described
}

/// Whether the command goes on, here or after its exceptions, to say where things are to go.
pub fn has_destination(text: &Text<'_>, at: usize) -> bool {
    let Some(last) = at.checked_sub(1) else { return false };
    let mut end = text.clause(last).end;
    let sentence = text.sentence(last).end;
    if marker(text, text.skip(end, "and")).is_some() || marker(text, at).is_some() {
        let is_new =
            |clause: &&Words| clause.start >= end && text.is(text.skip(clause.start, "please also"), VERBS);
        end = text.clauses.iter().find(is_new).map_or(sentence, |clause| clause.start.min(sentence));
    }
    let leads_there = |next: usize| {
        let is_place = (next + 1..next + 4).any(|at| text.noun_of(at).is_some()) && !text.is(next + 1, VERBS);
        let lies_there = |(_, noun): &(Words, _)| {
            let places =
                text.noun_at(next + 1).map(|(_, place)| text.objects(place, true)).unwrap_or_default();
            text.objects(noun, true)
                .iter()
                .any(|it| places.iter().any(|place| it.parents.contains(&place.name)))
        };
        let is_description =
            text.follows(next, "one ones is are s those") || text.noun_of(next - 1).is_some_and(lies_there);
        text.is(next, "go goes should must belongs belong needs away")
            || is_place && (text.is(next, "into onto") || text.is(next, "to") && !text.follows(next, "next"))
            || is_place && text.is(next, "in on inside") && !is_description
    };
    (at..end).any(leads_there)
}

/// Words after the head that describe it in a way that is not understood. Of the only object of its type they tell nothing.
fn unread_description(text: &Text<'_>, phrase: &mut Phrase<'_>, is_announced: bool) {
    let (end, clause) = (phrase.words.end, text.clause(phrase.words.end - 1));
    let is_attached = text.gap(end).is_empty();
    let is_definite = !matches!(phrase.quantity, Quantity::Some(_));
    let is_relative = text.is(end, "that which whose") && text.noun_of(end + 1).is_none()
        || text.is(end, "where") && is_definite && text.is_oblique(phrase.words.start);
    let verb = text.skip(end + 1, "just ve have had");
    let has_subject = text.is(end, "i we you he she they")
        && (text.is_past_form(verb) && !text.is(verb, "got")
            || text.is_form(verb, "put like use keep")
            || text.is(verb, "want need") && phrase.objects.len() > 1)
        && !text.is(verb + 1, "the a an my it them to")
        && !(phrase.head == Head::Any && text.is(end, "you"));
    let is_participle =
        text.is(end, PARTICIPLES) && (!is_moved(text, phrase) || has_destination(text, end + 2));
    let is_reduced = is_definite
        && text.is(phrase.words.start, "the all every each whichever whatever everything")
        && (has_subject || is_participle);
    let is_spatial = phrase.quantity == Quantity::The
        && phrase.meant().len() > 1
        && phrase.head != Head::Any
        && !text.is_oblique(phrase.words.start)
        && !is_moved(text, phrase)
        && text.is(end, UNKNOWN_RELATIONS);
    if !is_announced && !(is_attached && (is_relative || is_reduced || is_spatial)) {
        return;
    }
    // The description ends before the destination, if the command still lacks one.
    let lacks_place =
        text.has(clause.start..phrase.words.start, PLACING) && !text.is_oblique(phrase.words.start);
    let is_destination = |at: &usize| text.is(*at, "in into on onto to") && text.noun_at(at + 1).is_some();
    let last =
        (end + 2..clause.end).find(is_destination).filter(|_| lacks_place).unwrap_or(clause.end.max(end));
    let is_only = phrase.head == Head::Noun && phrase.objects.len() == 1;
    if is_only && text.has_noun(end..last) && !is_relative {
        return;
    }
    let is_state = text.has(end..last, STATES) && !text.has(end..last, "i we you");
    if is_only && !text.has_noun(end..last) && !is_state {
        // With a verb of the main clause among them, the words stay for the network.
        if !text.has(end..last, "not t never should must needs wants goes is are s") {
            (phrase.words.end, phrase.status) = (last, Status::Described);
        }
        return;
    }
    (phrase.words.end, phrase.status) = (last, Status::Unclear);
}
