//! Finds the objects that a sentence names: "tote 3", "shelves 1 and 2", "rooms".

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;

use super::choices::Choices;
use super::items::{Item, Kind, Mention, Quantity};
use super::lexicon::{DETERMINERS, PREPOSITIONS, is_content, is_function_word};
use super::paraphrases::Glossary;
use crate::world::effects::{has_place_first, is_position, is_static};
use crate::world::vocabulary::Vocabulary;
use crate::world::words::{Word, listed, stems, words};

const PLACES: &str = "zone area station room point spot site bay";
/// In any world, they name the places at which a robot can be, and the other objects.
const ANY_PLACE: &str = "area place room location spot zone";
const ANY_THING: &str = "thing item stuff";
/// The longest name, in words.
const LONGEST: usize = 6;

/// Objects by the stems of what they can be called.
#[derive(Default)]
pub struct Index {
    /// With a rank: a full name hides a type, which hides a derived name, which hides a part of a name.
    names: BTreeMap<String, (Rank, Vec<Name>)>,
    /// The stems in the names of objects and types, and in those of predicates, functions and actions.
    nouns: BTreeSet<String>,
    verbs: BTreeSet<String>,
    /// The latter as they are spelt.
    spelt: BTreeSet<String>,
    /// The words of names that only look like plurals: "atlas", "cactus".
    singulars: BTreeSet<String>,
    /// The objects at which a robot can be.
    pub places: Vec<Name>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Name,
    Type,
    Derived,
    Part,
    General,
}

/// Spaces count only between numbers: "fork lift" is `forklift`, but bay 1 2 is not bay 12.
fn key<'a>(stems: impl IntoIterator<Item = &'a String>) -> String {
    let is_apart = |stem: &String| stem.len() < 2 || stem.starts_with(char::is_numeric);
    stems.into_iter().map(|stem| if is_apart(stem) { format!(" {stem} ") } else { stem.clone() }).collect()
}

impl Index {
    pub fn new(vocabulary: &Vocabulary, facts: &BTreeSet<GroundAtom>) -> Self {
        let (mut index, domain) = (Self::default(), &vocabulary.domain);
        let signatures = domain.predicates.iter().chain(&domain.functions).map(|it| &it.name);
        let own =
            signatures.chain(domain.actions.iter().map(|it| &it.name)).flat_map(|name| words(name.as_str()));
        (index.verbs, index.spelt) = own.filter(is_content).map(|word| (word.stem, word.text)).unzip();
        let positions = Vec::from_iter(domain.predicates.iter().filter_map(|predicate| {
            let [one, other] = &predicate.params[..] else { return None };
            let (who, place) =
                if has_place_first(domain, &predicate.name) { (other, one) } else { (one, other) };
            let moves = vocabulary.robots.iter().any(|robot| vocabulary.fits(robot, who))
                && is_position(domain, &predicate.name);
            moves.then_some(place)
        }));
        // A static predicate such as `quiet-zone` says what an object is.
        let is_noun = |predicate: &Name| {
            let own = stems(predicate.as_str());
            let is_type = |stem: &String| {
                vocabulary.domain.types.iter().any(|kind| stems(kind.name.as_str()).contains(stem))
            };
            let names_place = own.len() > 1
                && own.last().is_some_and(|last| stems(PLACES).contains(last))
                && !own.iter().any(is_type);
            names_place && !listed("is has", &own[0])
        };
        let mut sorts: BTreeMap<&Name, Vec<&Name>> = BTreeMap::new();
        for fact in facts.iter().filter(|fact| fact.args.len() == 1 && is_noun(&fact.predicate)) {
            if let [object] = &fact.args[..]
                && is_static(&vocabulary.domain, &fact.predicate)
            {
                sorts.entry(object).or_default().push(&fact.predicate);
            }
        }
        for object in vocabulary.objects.declared.iter().map(|object| &object.name) {
            let kinds = vocabulary.objects.types[object]
                .iter()
                .chain(sorts.get(object).into_iter().flatten().copied());
            // Without declared types, `has-charger` is one of an object's types, but no noun for it.
            let kinds = kinds.filter(|kind| {
                !words(kind.as_str()).first().is_some_and(|word| {
                    word.is("has can for needs") || word.is_participle() && domain.types.is_empty()
                })
            });
            let kinds = Vec::from_iter(kinds.flat_map(|kind| vocabulary.spellings(kind)));
            let spelt = kinds
                .iter()
                .copied()
                .chain(vocabulary.spellings(object))
                .flat_map(words)
                .map(|word| word.text);
            index.singulars.extend(
                spelt.filter(|text| ["as", "is", "os", "us", "ns"].iter().any(|end| text.ends_with(end))),
            );
            let kinds =
                kinds.into_iter().chain(vocabulary.robots.contains(object).then_some("robot")).map(stems);
            // A floor scrubber is also a scrubber, and a trolley bot a trolley.
            let head = |kind: &[String]| {
                kind.iter().rfind(|stem| kind.len() < 2 || !listed("bot robot", stem)).cloned()
            };
            let kinds = kinds
                .flat_map(|kind| [Vec::from_iter(head(&kind)), Vec::from_iter(kind.last().cloned()), kind]);
            let kinds = Vec::from_iter(kinds);
            let is_robot = vocabulary.robots.contains(object);
            let is_place = !is_robot && positions.iter().any(|place| vocabulary.fits(object, place));
            index.places.extend(is_place.then(|| object.clone()));
            index
                .nouns
                .extend(kinds.iter().flatten().cloned().chain(vocabulary.spellings(object).flat_map(stems)));
            let general = stems(if is_robot {
                "bot"
            } else if is_place {
                ANY_PLACE
            } else {
                ANY_THING
            });
            let mut add = |rank: Rank, a: &[String], b: &[String]| {
                let entry = index.names.entry(key(a.iter().chain(b))).or_insert((rank, Vec::new()));
                if rank < entry.0 {
                    *entry = (rank, Vec::new());
                }
                if rank == entry.0 && entry.1.last() != Some(object) {
                    entry.1.push(object.clone());
                }
            };
            for name in vocabulary.spellings(object).map(stems).filter(|name| !name.is_empty()) {
                let (head, tail) = name.split_at(1);
                let is_word = |part: &[String]| {
                    part.first().is_some_and(|stem| stem.len() > 2 && !stem.starts_with(char::is_numeric))
                };
                add(Rank::Name, &name, &[]);
                // "The lobby area"
                general
                    .chunks(1)
                    .filter(|_| is_place || is_robot)
                    .for_each(|noun| add(Rank::Part, &name, noun));
                for part in [head, tail].into_iter().filter(|part| is_word(part)) {
                    add(Rank::Part, part, &[]);
                }
                for kind in kinds.iter().map(Vec::as_slice).chain([head]) {
                    for rest in [&name, tail].into_iter().filter(|rest| !rest.is_empty() && *rest != kind) {
                        add(Rank::Derived, kind, rest);
                        if is_word(rest) {
                            add(Rank::Derived, rest, kind);
                        }
                    }
                }
            }
            kinds.iter().for_each(|kind| add(Rank::Type, kind, &[]));
            general.chunks(1).for_each(|noun| add(Rank::General, noun, &[]));
        }
        index
    }

    /// Whether a word is the name of a type.
    pub fn is_type(&self, stem: &str) -> bool {
        self.names.get(stem).is_some_and(|(rank, _)| *rank == Rank::Type)
    }

    /// Whether a word is a name by itself.
    pub fn has(&self, stem: &str) -> bool {
        self.names.contains_key(stem)
    }

    /// Whether a word is part of the name of a predicate, a function or an action.
    pub fn is_own(&self, word: &Word) -> bool {
        self.verbs.contains(&word.stem)
    }

    fn is_plural(&self, word: &Word) -> bool {
        word.is_plural() && !self.singulars.contains(&word.text)
    }

    /// The longest name that is `prefix` followed by the first of `words`.
    fn longest(&self, prefix: &[Word], words: &[Word]) -> Option<(usize, &(Rank, Vec<Name>))> {
        let named = |length: usize| {
            self.names.get(&key(prefix.iter().chain(&words[..length]).map(|word| &word.stem)))
        };
        (1..=words.len().min(LONGEST)).rev().find_map(|length| Some((length, named(length)?)))
    }

    /// The object that a name and a number stand for.
    pub fn numbered(&self, prefix: &[Word], number: impl ToString) -> Option<Name> {
        let name = key(prefix.iter().map(|word| &word.stem).chain([&number.to_string()]));
        self.names.get(&name).filter(|(_, objects)| objects.len() == 1).map(|(_, objects)| objects[0].clone())
    }

    /// Replaces names by mentions. `is_verb` settles words that are both, as in "dock r1" and "r1 to the dock".
    pub fn items(&self, words: &[Word], is_verb: impl Fn(&Word) -> bool, choices: &mut Choices) -> Vec<Item> {
        let (mut items, mut at): (Vec<Item>, usize) = (Vec::new(), 0);
        while let Some(word) = words.get(at) {
            let nominal = words[..at].last().is_some_and(|last| {
                last.is(DETERMINERS)
                    || last.is(PREPOSITIONS) && !last.is("to")
                    || is_verb(last)
                    || last.is("same different separate")
                    || last.number().is_some() && word.is_plural()
            });
            let next = self.longest(&[], &words[at + 1..]);
            let has_object = next.is_some()
                || words.get(at + 1).is_some_and(|next| next.is(DETERMINERS) || next.is("it them up down"));
            let verbal =
                is_verb(word) && (word.is_past() || !nominal && has_object) || word.is("a") && next.is_some();
            // The cargo hatch is not the cargo shed.
            let modifies = words.get(at + 1).is_some_and(|next| is_verb(next) && !next.is("on off"));
            let follows = |list: &str| words[..at].last().is_some_and(|last| last.is(list));
            // "The organic one" is not bed 1, although that is organic.
            let is_counted = follows("the") && words.get(at + 1).is_some_and(Word::is_spelt_number);
            let found = match self.longest(&[], &words[at..]) {
                Some((2, (Rank::Derived, _))) if is_counted => self.longest(&[], &words[at..=at]),
                found => found,
            };
            let found = found.filter(|(length, (rank, objects))| match rank {
                Rank::Part if (modifies || word.is_plural() && objects.len() == 1) && *length == 1 => false,
                Rank::Part if *length == 1 && is_function_word(word) && !follows("the") => false,
                _ if *length > 1 => !verbal || *rank == Rank::Name,
                _ if !is_verb(word) => !verbal,
                // "Paint" is the paint shed in "to the paint", and nowhere else.
                Rank::Part => follows("the to in at") && !verbal && !word.is_participle() && !choices.next(),
                Rank::General => !verbal && (nominal || word.is_plural()),
                _ => verbal == (!word.is_past() && choices.next()),
            });
            // "The north and south fields" share their last word.
            let shared =
                words.get(at + 1..at + 4).filter(|rest| rest[0].is("and") && rest[2].is_plural() && !verbal);
            let shared = shared.and_then(|rest| self.longest(&words[at..=at], &rest[2..]));
            let Some((length, (rank, objects))) = shared.or(found) else {
                items.push(Item::word(word.clone()));
                at += 1;
                continue;
            };
            let name = &words[at..at + length];
            let by_type = matches!(rank, Rank::Type | Rank::General) || objects.len() > 1;
            let quantity =
                if by_type && !self.is_plural(&name[length - 1]) { Quantity::The(1) } else { Quantity::Each };
            let mut mention = Mention {
                by_type,
                generic: *rank == Rank::General,
                ..Mention::new(objects.clone(), quantity)
            };
            at += length;
            at += if by_type { 0 } else { self.list(name, &words[at..], &mut mention.objects) };
            let span = word.span.start..words[at - 1].span.end;
            items.push(Item::new(Kind::Objects(mention), &word.stem, span));
        }
        items
    }

    /// Continues "shelves 1" with ", 2 and 4" or "to 5". Returns the number of words used.
    fn list(&self, name: &[Word], rest: &[Word], objects: &mut Vec<Name>) -> usize {
        let (prefix, last) = (&name[..name.len() - 1], &name[name.len() - 1]);
        // A hyphen leaves no word: "shelves 1-3".
        let joint = usize::from(rest.first().is_some_and(|word| word.is("to through")));
        if let (Some(from), Some(to)) = (last.number(), rest.get(joint).and_then(Word::number))
            && to > from
            && (rest[0].is("through") || name.iter().any(Word::is_plural))
            && let Some(range) = (from + 1..=to).map(|n| self.numbered(prefix, n)).collect::<Option<Vec<_>>>()
        {
            objects.extend(range);
            return joint + 1;
        }
        let mut used = 0;
        loop {
            let next = used + rest[used..].iter().take_while(|word| word.is(", and &")).count();
            let found = (1..name.len()).find_map(|kept| self.longest(&name[..kept], &rest[next..]));
            // In "bay 1 and 2 totes" the number is a count.
            let ends = |length: usize| {
                self.longest(&[], &rest[next + length..]).is_none_or(|(_, (rank, _))| *rank == Rank::Name)
            };
            match found.filter(|_| next > used && self.longest(&[], &rest[next..]).is_none()) {
                Some((length, (_, more))) if more.len() == 1 && ends(length) => {
                    objects.push(more[0].clone());
                    used = next + length;
                }
                _ => return used,
            }
        }
    }
}

impl Glossary for Index {
    fn is_name(&self, word: &Word) -> bool {
        self.nouns.contains(&word.stem)
    }

    fn is_own(&self, word: &Word) -> bool {
        self.spelt.contains(&word.text)
    }
}
