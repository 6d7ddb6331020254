//! Puts the names of objects in the place of their descriptions, for the built-in model.

use std::ops::Range;

use super::{Description, Head, RESERVATIONS, descriptions};
use crate::Note;
use crate::ObjectView;
use crate::household::built_in::nouns::Noun;
use crate::household::built_in::reading::Count;
use crate::household::built_in::room::{Room, spaced};
use crate::household::built_in::sentence::{Edit, Sentence, edited};
use crate::household::built_in::text::{has_word, listed};
use crate::reading::assumption::Assumption;

const FETCHING: &str = "take get grab fetch remove pick clear collect gather lift pull retrieve unload";
/// Where an object is set down if the instruction only says to take it away, the likelier first.
const SURFACES: [&str; 9] = [
    "CounterTop",
    "DiningTable",
    "SideTable",
    "CoffeeTable",
    "Desk",
    "Dresser",
    "Shelf",
    "Chair",
    "ArmChair",
];

/// The text with names for its descriptions, and the notes on that. `is_known` says whether the grammar resolves the
/// description with these words, which it does with more regard to their context.
pub fn resolved(text: &str, room: &Room<'_>, is_known: &dyn Fn(&str) -> bool) -> (String, Vec<Note>) {
    let sentence = Sentence::new(text);
    let (mut edits, mut notes) = (Vec::from_iter(swap(&sentence, room)), Vec::new());
    for description in descriptions(text, room) {
        let said = &text[description.span()];
        let Some(objects) = chosen(&description, text) else { continue };
        let pronouns =
            if objects.len() > 1 { later_pronouns(&sentence, &description, room) } else { Vec::new() };
        // The grammar may resolve the description alone, and leave the pronoun to the network.
        if description.what.head == Head::Anything && pronouns.is_empty() && is_known(said) {
            continue;
        }
        let list = Vec::from_iter(objects.iter().map(|object| name(object, room))).join(" and ");
        if let Some((own, surface)) = set_aside(&sentence, &description, objects, &list, room) {
            edits.extend(own);
            notes.push(Assumption::OpenChoice.note(format!("{surface} taken")));
        } else if description.what.is_narrowed {
            edits.push(named(&sentence, &description, &list));
            edits.extend(pronouns.into_iter().map(|span| (span, "them".to_owned())));
        }
        if description.what.is_narrowed {
            notes.push(Note::remark(format!("\"{said}\" is {list}")));
        }
        if objects.len() < description.objects().len() {
            let names = Vec::from_iter(objects.iter().map(|object| object.name.as_str()));
            notes.push(Assumption::OpenChoice.note(format!("{} taken", names.join(", "))));
        }
    }
    (edited(text, edits).0, notes)
}

/// The bytes of each later "it" that stands for all the objects of a description, as in "wash everything and put it away".
fn later_pronouns(
    sentence: &Sentence<'_>,
    description: &Description<'_>,
    room: &Room<'_>,
) -> Vec<Range<usize>> {
    let is_item = |noun: &&Noun| {
        noun.span.start >= description.place.end
            && noun
                .candidates(room)
                .iter()
                .any(|kind| room.has(kind, "isPickedUp") || room.has(kind, "isOpen"))
    };
    let end =
        sentence.nouns.iter().find(is_item).map_or(sentence.words.len(), |it| sentence.index(it.span.start));
    let pronouns = (sentence.index(description.place.end)..end).filter(|at| sentence.words[*at] == "it");
    pronouns.map(|at| sentence.spans[at].0..sentence.spans[at].1).collect()
}

/// The objects that a description means, unless other words have a say in that.
fn chosen<'d, 'r>(description: &'d Description<'r>, text: &str) -> Option<&'d [&'r ObjectView]> {
    let all = description.objects();
    let has_choice = all.len() > 1 && has_word(text, RESERVATIONS);
    if all.is_empty() || has_choice || description.what.is_qualified || description.is_ambiguous(text) {
        return None;
    }
    match description.what.count {
        Count::All => Some(all),
        // "The vegetable in the fridge" takes for granted that there is only one.
        Count::Some(1)
            if all[0].kind != all[all.len() - 1].kind
                && has_word(&text[description.what.span.clone()], "the") =>
        {
            None
        }
        Count::Some(count) => all.get(..count).filter(|chosen| !chosen.is_empty()),
    }
}

/// "the mug", or `Vase_2` if there are several vases.
fn name(object: &ObjectView, room: &Room<'_>) -> String {
    if room.all(&object.kind).len() > 1 {
        object.name.clone()
    } else {
        format!("the {}", spaced(object.kind.trim_end_matches("Basin")))
    }
}

/// The index of the verb, if the described objects are fetched.
fn fetching_verb(sentence: &Sentence<'_>, description: &Description<'_>) -> Option<usize> {
    let particle = sentence.skip_back(sentence.index(description.what.span.start), "up out off");
    sentence.is_after_verb(particle, FETCHING).then(|| particle - 1)
}

/// The index of the first word of the next clause, if this one ends with the description.
fn next_clause(sentence: &Sentence<'_>, description: &Description<'_>) -> Option<usize> {
    let end = sentence.index(description.place.end);
    let end = end + usize::from(sentence.is_joined(end) && listed("out up", &sentence.words[end]));
    let joints = sentence.words[end..].iter().take_while(|word| listed("and then", word)).count();
    (end + joints < sentence.words.len() && (joints > 0 || !sentence.is_joined(end))).then_some(end + joints)
}

/// The edit that names the objects. "Take the dishes out of the sink and put them in a cupboard" becomes one plain
/// command, since fetching is a part of putting.
fn named(sentence: &Sentence<'_>, description: &Description<'_>, list: &str) -> Edit {
    let verb = fetching_verb(sentence, description);
    if let (Some(verb), Some(next)) = (verb, next_clause(sentence, description))
        && sentence.is_joined(next + 1)
        && listed("it them", &sentence.words[next + 1])
        && sentence.is_destination(next + 2)
    {
        let last = next + 1 + usize::from(sentence.words[next + 2] == "all");
        return (sentence.spans[verb].0..sentence.spans[last].1, format!("{} {list}", sentence.words[next]));
    }
    // Without a destination, "out of the sink" is all that the clause asks for.
    let keeps_place = description.is_source
        && verb.is_some()
        && !sentence.is_destination(sentence.index(description.place.end));
    (if keeps_place { description.what.span.clone() } else { description.span() }, list.to_owned())
}

/// The edits that give objects a surface to go to, and its type, if they are taken away to make room ("… and put the
/// newspaper there") or for another robot.
fn set_aside(
    sentence: &Sentence<'_>,
    description: &Description<'_>,
    objects: &[&ObjectView],
    list: &str,
    room: &Room<'_>,
) -> Option<(Vec<Edit>, &'static str)> {
    let verb = fetching_verb(sentence, description).filter(|_| description.is_source)?;
    let next = next_clause(sentence, description)?;
    let length = 1 + (next + 1..sentence.words.len()).take_while(|&at| sentence.is_joined(at)).count();
    let clause = &sentence.words[next..next + length];
    let is_robot = |word: &String| word.starts_with("robot");
    let is_handed_over = sentence.words[..verb].iter().any(is_robot) && clause.iter().take(2).any(is_robot);
    let refers_back = clause.iter().any(|word| listed("it them", word));
    let there = clause.iter().position(|word| word == "there").filter(|at| *at > 1 && !refers_back);
    if there.is_none() && !is_handed_over {
        return None;
    }
    let source = objects[0].parents.first()?;
    let fits = |surface: &&str| {
        *surface != room.kind_of(source) && objects.iter().all(|it| room.accepts(surface, &it.kind))
    };
    let surface = SURFACES.into_iter().find(fits)?;
    let command = format!("put {list} on the {}", spaced(surface));
    let mut edits = vec![(sentence.spans[verb].0..description.place.end, command)];
    if let Some(at) = there {
        let (from, to) = sentence.spans[next + at];
        edits.push((from..to, format!("on {}", name(room.all(source).first()?, room))));
    }
    Some((edits, surface))
}

/// "Swap the book and the pillow" sends each to the place of the other.
fn swap(sentence: &Sentence<'_>, room: &Room<'_>) -> Option<Edit> {
    sentence.nouns.windows(2).find_map(|pair| {
        let [one, other] = [0, 1].map(|at| sentence.skip_back(sentence.index(pair[at].span.start), "the my"));
        let is_pair = sentence.is_after(other, "and with") && sentence.index(pair[0].span.end) + 1 == other;
        if !is_pair || !sentence.is_after(one, "swap exchange") {
            return None;
        }
        let placed = |at: usize| {
            let [object] = room.all(pair[at].kind(room)?) else { return None };
            let place = room
                .all(object.parents.first().filter(|_| room.affords(&object.name, "pickupable"))?)
                .first()?;
            Some((name(object, room), name(place, room)))
        };
        let ((first, its_place), (second, other_place)) = (placed(0)?, placed(1)?);
        let commands = format!("put {first} on {other_place}, and put {second} on {its_place}");
        Some((sentence.spans[one - 1].0..pair[1].span.end, commands))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn descriptions_become_the_names_of_what_is_there() {
        let world = lamma_domains::setup("FloorPlan15", &[], None, 0).unwrap();
        let objects = lamma_domains::view::views(&world, world.facts());
        let resolved = |text: &str| resolved(text, &Room::new(&objects), &|_| false).0;
        for (text, plain) in [
            (
                "Take the food off the dining table and put it in the fridge",
                "put the apple and the lettuce in the fridge",
            ),
            ("Put the knife that's in the sink into a drawer", "Put the butter knife into a drawer"),
            ("The knife in the sink belongs in a drawer", "the butter knife belongs in a drawer"),
            ("Throw away everything in the fridge", "Throw away the bread and the egg"),
        ] {
            assert_eq!(resolved(text), plain);
        }
        let both = resolved("Put the food in the sink and on the counter into the fridge");
        assert_eq!(both, "Put the potato and the tomato into the fridge");
        for text in [
            "Put the dishes in the sink",
            "Make sure the food is in the fridge",
            "Put the mug in the sink, then take the dishes out of the sink",
            "Take the food from the fridge to the sink, except the egg",
        ] {
            assert_eq!(resolved(text), text);
        }
    }
}
