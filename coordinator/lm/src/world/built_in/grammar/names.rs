//! What the objects of a world can be called: by name, by kind, or by a kind and a label, as in "shelves 1 and 2".

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::rc::Rc;

use lamma_pddl::Name;

use super::tree::Cost;
use crate::world::effects::is_static;
use crate::world::lexicon::{items, lines};
use crate::world::vocabulary::Vocabulary;
use crate::world::words::{Word, words};

/// The longest name, in words.
const LONGEST: usize = 10;

/// Costs: the lower hides the higher under the same words.
const OWN: Cost = 0;
const PART_OF_TYPE: Cost = 1;
const HEAD_OF_NAME: Cost = 2;
const GENERAL: Cost = 3;
const PART_OF_NAME: Cost = 4;

/// Objects by the stems of what they are called.
#[derive(Default)]
pub struct Table(HashMap<String, (Cost, Rc<[Name]>)>);

#[derive(Default)]
struct Draft(HashMap<String, (Cost, Vec<Name>)>);

pub struct Names {
    pub own: Table,
    pub kinds: Table,
    /// By one word of their names.
    pub labels: Table,
    /// By the first letter of a numbered name, for "t3".
    pub initials: Table,
    /// The words of names and types, as they are spelt.
    pub spelt: BTreeSet<String>,
    /// The objects at which a robot can be.
    pub places: BTreeSet<Name>,
    /// Equal for objects of the same types.
    sorts: HashMap<Name, usize>,
}

/// Spaces count only around numbers and letters: "fork lift" is `forklift`, but bay 1 2 is not bay 12.
fn key(words: &[Word]) -> String {
    let is_apart = |word: &Word| word.stem.len() < 2 || word.stem.starts_with(char::is_numeric);
    words.iter().map(|it| if is_apart(it) { format!(" {} ", it.stem) } else { it.stem.clone() }).collect()
}

impl Draft {
    fn add(&mut self, words: &[Word], cost: Cost, objects: &[Name]) {
        let entry = self.0.entry(key(words)).or_insert((cost, Vec::new()));
        if cost < entry.0 {
            *entry = (cost, Vec::new());
        }
        if cost == entry.0 {
            entry.1.extend_from_slice(objects);
        }
    }

    /// Adds the lexicon's other words for what the world has.
    fn add_synonyms(&mut self) {
        for item in items("noun") {
            let keys = Vec::from_iter(item.iter().map(|noun| key(&words(noun))));
            let known =
                Vec::from_iter(keys.iter().filter_map(|key| self.0.get(key)).filter(|it| it.0 < GENERAL));
            if let [(cost, objects)] = known[..] {
                let entry = (cost + HEAD_OF_NAME, objects.clone());
                for key in keys {
                    let own = self.0.entry(key).or_insert(entry.clone());
                    if own.0 > entry.0 {
                        *own = entry.clone();
                    }
                }
            }
        }
    }

    /// Objects are kept in the order of their declaration.
    fn finish(self, order: &HashMap<&Name, usize>) -> Table {
        let entry = |(key, (cost, mut objects)): (String, (Cost, Vec<Name>))| {
            if objects.len() > 1 {
                objects.sort_by_cached_key(|object| order[object]);
                objects.dedup();
            }
            (!objects.is_empty()).then(|| (key, (cost, objects.into())))
        };
        Table(self.0.into_iter().filter_map(entry).collect())
    }
}

impl Table {
    pub(crate) fn get(&self, words: &[Word]) -> Option<&(Cost, Rc<[Name]>)> {
        self.0.get(&key(words))
    }

    /// The entries with which the words begin, each with its length.
    pub(crate) fn beginning<'a>(
        &'a self,
        words: &'a [Word],
    ) -> impl Iterator<Item = (usize, Cost, &'a Rc<[Name]>)> {
        let entry =
            |length: usize| self.get(&words[..length]).map(|(cost, objects)| (length, *cost, objects));
        (1..=words.len().min(LONGEST)).filter_map(entry)
    }
}

impl Names {
    pub fn new(vocabulary: &Vocabulary) -> Self {
        let [mut own, mut kinds, mut labels, mut initials] = <[Draft; 4]>::default();
        let mut spelt = BTreeSet::new();
        let mut members: BTreeMap<&Name, Vec<Name>> = BTreeMap::new();
        let mut signatures = BTreeMap::new();
        let mut sorts = HashMap::new();
        for object in vocabulary.objects.declared.iter().map(|object| &object.name) {
            let types = &vocabulary.objects.types[object];
            let count = signatures.len();
            let sort = signatures.entry((types, vocabulary.robots.contains(object))).or_insert(count);
            sorts.insert(object.clone(), *sort);
            types.iter().for_each(|kind| members.entry(kind).or_default().push(object.clone()));
            let one = std::slice::from_ref(object);
            for name in vocabulary.spellings(object).map(words) {
                own.add(&name, OWN, one);
                if vocabulary.is_household() {
                    labels.add(&name[name.len().saturating_sub(1)..], OWN, one);
                    continue;
                }
                let head = name.iter().rposition(is_noun);
                for (at, word) in name.iter().enumerate() {
                    let word_alone = &name[at..=at];
                    labels.add(word_alone, OWN, one);
                    if Some(at) == head {
                        kinds.add(word_alone, HEAD_OF_NAME, one);
                        kinds.add(&name[..=at], HEAD_OF_NAME, one);
                        initials.add(&[Word::new(word.text.get(..1).unwrap_or(""), 0..0)], OWN, one);
                    } else if is_noun(word) {
                        own.add(word_alone, PART_OF_NAME, one);
                    }
                    spelt.extend(
                        Some(&word.text)
                            .filter(|it| word.number().is_none() && !spelt.contains(*it))
                            .cloned(),
                    );
                }
            }
        }
        for (kind, objects) in
            members.iter().filter(|(kind, _)| **kind != "object" && !vocabulary.is_household())
        {
            for name in vocabulary.spellings(kind).map(words).filter(|name| is_kind(name, vocabulary)) {
                kinds.add(&name, OWN, objects);
                // A floor scrubber is also a scrubber, and a trolley bot a trolley.
                let heads = [name.len().checked_sub(1), name.iter().rposition(|word| !word.is_a("robot"))];
                heads.into_iter().flatten().for_each(|at| kinds.add(&name[at..=at], PART_OF_TYPE, objects));
                spelt.extend(name.into_iter().map(|word| word.text));
            }
        }
        let places = places(vocabulary);
        if let Some(nouns) = &vocabulary.nouns {
            nouns.iter().for_each(|(noun, objects)| kinds.add(&words(noun), OWN, objects));
            let robots = Vec::from_iter(vocabulary.robots.iter().cloned());
            words("robot bot").into_iter().for_each(|noun| kinds.add(&[noun], OWN, &robots));
        } else {
            add_general_kinds(&mut kinds, vocabulary, &places);
            own.add_synonyms();
            kinds.add_synonyms();
        }
        let order = HashMap::from_iter(vocabulary.objects.declared.iter().map(|it| &it.name).zip(0..));
        let [own, kinds, labels, initials] = [own, kinds, labels, initials].map(|draft| draft.finish(&order));
        Names { own, kinds, labels, initials, spelt, places, sorts }
    }

    pub(crate) fn sort(&self, object: &Name) -> usize {
        self.sorts.get(object).copied().unwrap_or(usize::MAX)
    }

    /// "Atlas" only looks like a plural.
    pub(crate) fn is_plural(&self, word: &Word) -> bool {
        let looks_so = ["as", "is", "os", "us", "ns"].iter().any(|end| word.text.ends_with(end));
        word.is_plural() && !(looks_so && self.spelt.contains(&word.text))
    }
}

fn is_noun(word: &Word) -> bool {
    word.text.len() > 1 && word.number().is_none() && !word.is_a("function")
}

/// Without declared types, `has-charger` is one of an object's types, but no noun for it.
fn is_kind(name: &[Word], vocabulary: &Vocabulary) -> bool {
    let is_untyped = vocabulary.domain.types.is_empty();
    name.first().is_some_and(|word| !(is_untyped && (word.is_a("function") || word.is_participle())))
}

fn places(vocabulary: &Vocabulary) -> BTreeSet<Name> {
    let domain = &vocabulary.domain;
    let mut places = BTreeSet::new();
    for predicate in domain.predicates.iter().filter(|it| vocabulary.is_robots_value(&it.name)) {
        let [one, other] = &predicate.params[..] else { continue };
        let (who, place) =
            if vocabulary.has_place_first(&predicate.name) { (other, one) } else { (one, other) };
        if vocabulary.robots.iter().any(|robot| vocabulary.fits(robot, who)) {
            places.extend(vocabulary.values(place).filter(|it| !vocabulary.robots.contains(*it)).cloned());
        }
    }
    places
}

/// "Robot" and "area" in any world, and the noun of a property: the lids of `lid-open`, the zones of `quiet-zone`.
fn add_general_kinds(kinds: &mut Draft, vocabulary: &Vocabulary, places: &BTreeSet<Name>) {
    for (class, objects) in [("robot", &vocabulary.robots), ("place", places)] {
        let objects = Vec::from_iter(objects.iter().cloned());
        for noun in lines(class).flat_map(words) {
            let cost = if noun.text == "robot" { OWN } else { GENERAL };
            kinds.add(&[noun], cost, &objects);
        }
    }
    for predicate in &vocabulary.domain.predicates {
        let name = words(predicate.name.as_str());
        if let ([param], [noun, _]) = (&predicate.params[..], &name[..])
            && is_noun(noun)
            && !is_static(&vocabulary.domain, &predicate.name)
        {
            kinds.add(&name[..1], PART_OF_NAME, &Vec::from_iter(vocabulary.values(param).cloned()));
        }
    }
}
