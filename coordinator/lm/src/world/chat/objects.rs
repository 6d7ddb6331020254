//! How a prompt lists objects, and which of those of a large world.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::TypedName;

use crate::world::effects::is_static;
use crate::world::{Vocabulary, WorldRequest};

/// More objects whose names differ only in their numbers make a series.
const SERIES: usize = 8;
/// Of a series of more than so many, only the beginning and the end are listed.
const LONG_SERIES: usize = 100;
const BEGINNING: usize = 40;
/// Fewer letters in a name may be an abbreviation.
const SHORTEST_WORD: usize = 4;
/// An alias is compared with all others, so with more of them, commands keep to the names.
const MOST_ALIASES: usize = 200;
const MOST_OF_A_TYPE: usize = 1_000;

/// Tells the objects that people know by name from those that are only numbered.
pub struct Distinction<'a> {
    /// Those with another name, or with a property that never changes: stations, among places.
    marked: BTreeSet<&'a Name>,
    /// Each object's position in its series, and the length of that.
    series: BTreeMap<&'a Name, (usize, usize)>,
}

impl<'a> Distinction<'a> {
    pub fn of(request: &WorldRequest<'a>) -> Self {
        let vocabulary = request.vocabulary;
        let mut marked = BTreeSet::from_iter(vocabulary.aliases.keys());
        let declared = &vocabulary.objects.declared;
        for predicate in &vocabulary.domain.predicates {
            if predicate.params.len() == 1 && is_static(&vocabulary.domain, &predicate.name) {
                let own = request.facts.iter().filter(|fact| fact.predicate == predicate.name);
                marked.extend(own.flat_map(|fact| &fact.args));
            }
        }
        let mut by_stem: BTreeMap<String, Vec<&Name>> = BTreeMap::new();
        for object in declared {
            let stem = object.name.as_str().replace(|c: char| c.is_ascii_digit(), "");
            by_stem.entry(stem).or_default().push(&object.name);
        }
        let mut series = BTreeMap::new();
        for names in by_stem.values() {
            series.extend(names.iter().enumerate().map(|(at, name)| (*name, (at, names.len()))));
        }
        Distinction { marked, series }
    }

    pub fn is_only_numbered(&self, object: &Name) -> bool {
        !self.marked.contains(object) && self.series.get(object).is_some_and(|(_, length)| *length > SERIES)
    }

    /// Those of a type's objects that are listed.
    pub fn listed<'n>(&self, objects: &[&'n Name]) -> Vec<&'n Name> {
        let is_listed = |object: &&Name| {
            let (at, length) = self.series.get(*object).copied().unwrap_or_default();
            self.marked.contains(*object) || length <= LONG_SERIES || at < BEGINNING || at + 1 == length
        };
        objects.iter().copied().filter(is_listed).take(MOST_OF_A_TYPE).collect()
    }
}

/// What commands call an object: its name, or its first alias if the name is a code such as `j104`, or abbreviates that.
pub fn shown<'a>(vocabulary: &'a Vocabulary, name: &'a Name) -> &'a str {
    let is_code = name.as_str().split(|c: char| !c.is_alphabetic()).all(|word| word.len() < SHORTEST_WORD);
    let is_usable = |alias: &&String| {
        (is_code || alias.starts_with(name.as_str()))
            && vocabulary.aliases.len() <= MOST_ALIASES
            && alias.chars().all(|c| c.is_alphanumeric() || " -_'".contains(c))
            && !vocabulary.objects.types.contains_key(&Name::new(alias))
            && vocabulary.aliases.values().filter(|all| all.contains(alias)).count() == 1
    };
    vocabulary
        .aliases
        .get(name)
        .and_then(|all| all.first())
        .filter(is_usable)
        .map_or(name.as_str(), String::as_str)
}

pub fn joined<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(" ")
}

pub fn type_of(name: &TypedName) -> &str {
    name.types.first().map_or("object", Name::as_str)
}
