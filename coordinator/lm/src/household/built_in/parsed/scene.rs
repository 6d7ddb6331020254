//! A scene as a world of the grammar: the objects and facts of `household.pddl`, and the nouns of one text.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::LazyLock;

use lamma_pddl::ast::{Domain, GroundAtom, TypedName};
use lamma_pddl::{Name, Source, parse_domain};

use crate::ObjectView;
use crate::household::built_in::descriptions::{CLASSES, FOOD};
use crate::household::built_in::nouns::nouns;
use crate::household::built_in::room::Room;
use crate::household::built_in::states::{holds, states_of};
use crate::household::built_in::text::{follows, has_word, listed, words};
use crate::world::Vocabulary;

static DOMAIN: LazyLock<Domain> = LazyLock::new(|| {
    let source = Source::new("household.pddl", include_str!("household.pddl"));
    parse_domain(&source).expect("it is part of the program, and a test reads it").value
});

/// The predicates of one object, with the states for true and for false.
pub const STATES: [(&str, &str, &str); 9] = [
    ("open", "open", "closed"),
    ("switched-on", "on", "off"),
    ("clean", "clean", "dirty"),
    ("sliced", "sliced", ""),
    ("broken", "broken", ""),
    ("cooked", "cooked", ""),
    ("hot", "hot", ""),
    ("cold", "cold", ""),
    ("full", "full of water", "empty"),
];

/// The types of the domain, with the property that their objects have.
const TYPES: [(&str, &str); 9] = [
    ("pickupable", "isPickedUp"),
    ("moveable", "isMoved"),
    ("openable", "isOpen"),
    ("toggleable", "isToggled"),
    ("dirtyable", "isDirty"),
    ("cookable", "isCooked"),
    ("fillable", "isFilledWithLiquid"),
    ("cuttable", "isSliced"),
    ("fragile", "isBroken"),
];

/// Other words for the predicates.
const PHRASES: [(&str, &str); 7] = [
    ("switched-on", "run {0}|start {0}"),
    ("sliced", "cut {0}|chop {0}|dice {0}"),
    ("broken", "smash {0}|shatter {0}"),
    ("cooked", "fry {0}|bake {0}"),
    ("hot", "warm {0}"),
    ("cold", "cool {0}"),
    ("discarded", "bin {0}|trash {0}"),
];

const CLAUSE_ENDS: [char; 6] = [',', '.', ';', ':', '!', '?'];
/// "t" is the last word of "don't".
const NEGATIONS: &str = "not t dont cannot no never nobody noone none neither nor without avoid forbidden";
/// A negation does not reach beyond these: "don't forget to bring a knife".
const SCOPE_ENDS: &str = "but then so forget hesitate";
const PROHIBITED: &str = "forbidden prohibited banned allowed permitted limits";

pub fn world(text: &str, room: &Room<'_>, robots: &[String]) -> (Vocabulary, BTreeSet<GroundAtom>) {
    let robots = Vec::from_iter(robots.iter().map(Name::from));
    let things = || room.kinds().flat_map(|kind| room.all(kind).iter().copied());
    let team = robots.iter().map(|robot| TypedName::new(robot.clone(), "robot"));
    let objects = Vec::from_iter(things().map(|object| declared(object, room)).chain(team));
    let phrases = PHRASES.map(|(name, all)| (name.to_owned(), all.split('|').map(str::to_owned).collect()));
    let vocabulary = Vocabulary::new(&DOMAIN, &objects, &robots)
        .with_phrases(&phrases.into())
        .expect("they are part of the program, and a test reads them");
    (vocabulary.of_household(kinds(text, room)), things().flat_map(|object| facts(object, room)).collect())
}

fn declared(object: &ObjectView, room: &Room<'_>) -> TypedName {
    let has = |(_, property): &&(&str, &str)| room.has(&object.name, property);
    let affords = |what: &str| room.affords(&object.name, what);
    let others =
        [affords("receptacle").then_some("receptacle"), (!affords("pickupable")).then_some("fixture")];
    let types = TYPES.iter().filter(has).map(|(kind, _)| *kind).chain(others.into_iter().flatten());
    let mut declared = TypedName::new(Name::from(&object.name), object.kind.as_str());
    declared.types.extend(types.map(Name::new));
    declared
}

fn facts(object: &ObjectView, room: &Room<'_>) -> Vec<GroundAtom> {
    let fact =
        |predicate: &str, args: &[&String]| GroundAtom::new(predicate, args.iter().map(|it| Name::from(*it)));
    let is_so = |(_, state, _): &&(&str, &str, &str)| {
        // Any liquid makes it full.
        let states = states_of(state.trim_end_matches(" of water"));
        holds(object, &states) && states.keys().all(|property| room.has(&object.name, property))
    };
    let qualities = ["sliceable", "breakable"].into_iter().filter(|it| room.affords(&object.name, it));
    let edible = listed(FOOD, &object.kind).then_some("edible");
    let own = STATES.iter().filter(is_so).map(|(predicate, ..)| *predicate).chain(qualities).chain(edible);
    let mut facts = Vec::from_iter(own.map(|predicate| fact(predicate, &[&object.name])));
    // Furniture is not said to be on the floor.
    let is_placed =
        |place: &&String| room.kind_of(place) != "Floor" || room.affords(&object.name, "pickupable");
    if let Some(place) = object.parents.first().filter(is_placed) {
        // What is in the sink is in its basin.
        let basin = room.all(&format!("{}Basin", room.kind_of(place))).first();
        let place = basin.map_or(place, |basin| &basin.name);
        facts.push(fact("in", &[&object.name, place]));
        facts.extend((!room.has(place, "isFilledWithLiquid")).then(|| fact("full", &[place])));
    }
    facts
}

/// The nouns of a text with their objects. "The knife" is no butter knife, though "the knives" and "any knife" include it.
fn kinds(text: &str, room: &Room<'_>) -> Vec<(String, Vec<Name>)> {
    let objects = |kinds: &[&str]| {
        Vec::from_iter(kinds.iter().flat_map(|kind| room.all(kind)).map(|it| Name::from(&it.name)))
    };
    let (mut found, mut meanings) = (Vec::new(), BTreeMap::new());
    for noun in nouns(text) {
        let is_all = is_any(text, &noun.span) || noun.plural && noun.numbers.is_empty();
        let mut kinds = noun.kind(room).filter(|_| !is_all).map_or(noun.candidates(room), |kind| vec![kind]);
        // A sink and its basin are one to people.
        let basins = Vec::from_iter(kinds.iter().filter_map(|kind| kind.strip_suffix("Basin")));
        kinds.retain(|kind| !basins.contains(kind));
        // The grammar does not tell a noun from its plural, so it is not given one that has two meanings.
        let meant = meanings.entry(noun.name).or_insert_with(|| objects(&kinds));
        if *meant != objects(&kinds) {
            meant.clear();
        }
        found.push((noun.unnumbered(text).to_owned(), noun.name));
    }
    let mut found = Vec::from_iter(found.into_iter().map(|(said, name)| (said, meanings[name].clone())));
    for word in words(text).into_iter().map(|(from, to)| text[from..to].to_lowercase()) {
        let class = CLASSES.iter().find(|(nouns, _)| listed(nouns, &word));
        found.extend(class.map(|(_, kinds)| (word, objects(&Vec::from_iter(kinds.split(' '))))));
    }
    found
}

/// Whether a noun stands for all of its kind: "any knife", "no knife", and "a knife" in a prohibition.
fn is_any(text: &str, noun: &Range<usize>) -> bool {
    let (before, after) = (&text[..noun.start], &text[noun.end..]);
    let is_indefinite = before.split_whitespace().next_back().is_some_and(|word| has_word(word, "a an"));
    let is_prohibited = || {
        let clause = before.rsplit(CLAUSE_ENDS).next().unwrap_or_default();
        let mut scope = clause.split_whitespace().rev().take_while(|word| !has_word(word, SCOPE_ENDS));
        scope.any(|word| has_word(word, NEGATIONS))
            || has_word(after.split(CLAUSE_ENDS).next().unwrap_or_default(), PROHIBITED)
    };
    follows(text, noun.start, "any every no")
        || after.starts_with(" of any ")
        || is_indefinite && is_prohibited()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_knife_is_any_knife_only_in_a_prohibition() {
        let is_any = |text: &str| {
            let at = text.find("knife").unwrap();
            is_any(text, &(at..at + "knife".len()))
        };
        assert!(is_any("Don't pick up a knife") && is_any("Using a knife is forbidden"));
        assert!(!is_any("Don't pick up the knife") && !is_any("Don't forget to wash a knife"));
        assert!(!is_any("Don't open the fridge but wash a knife"));
    }
}
