//! Finds the objects that a sentence names: "tote 3", "shelves 1 and 2", "all dirty rooms".

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;

use self::Quantity::{Any, Each, The};
use crate::world::vocabulary::Vocabulary;
use crate::world::words::{Word, stems};

pub const PREPOSITIONS: &str = "to into onto in on at inside from of with using by for through aboard";
const DETERMINERS: &str = "the a an any all every each both another other";
const ORDINALS: [&str; 6] = ["first", "second", "third", "fourth", "fifth", "sixth"];
/// The longest name, in words.
const LONGEST: usize = 6;

/// How many of a mention's objects are meant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quantity {
    Each,
    /// This many that no earlier clause has named.
    Any(usize),
    /// A pronoun for this many that an earlier clause has chosen.
    Same(usize),
    /// "The tote": ambiguous unless only one is left.
    The,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Mention {
    pub objects: Vec<Name>,
    pub quantity: Quantity,
    /// Named by a type, so that "in bay 2" may narrow it down.
    pub by_type: bool,
}

/// A word, or a mention with its span, its first stem and no text.
pub type Item = (Word, Option<Mention>);

/// Objects by the stems of what they can be called.
#[derive(Default)]
pub struct Index {
    /// With a rank: a full name hides a type, which hides a derived name, which hides a part of a name.
    names: BTreeMap<String, (Rank, Vec<Name>)>,
    /// The objects of which a unary predicate holds now.
    adjectives: BTreeMap<String, BTreeSet<Name>>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Name,
    Type,
    Derived,
    Part,
}

/// Spaces count only between numbers: "fork lift" is `forklift`, but bay 1 2 is not bay 12.
fn key<'a>(stems: impl IntoIterator<Item = &'a String>) -> String {
    let is_apart = |stem: &String| stem.len() < 2 || stem.starts_with(char::is_numeric);
    stems.into_iter().map(|stem| if is_apart(stem) { format!(" {stem} ") } else { stem.clone() }).collect()
}

impl Index {
    pub fn new(vocabulary: &Vocabulary, facts: &BTreeSet<GroundAtom>) -> Self {
        let mut index = Self::default();
        for object in vocabulary.objects.iter().map(|object| &object.name) {
            let kinds = vocabulary.types[object].iter().flat_map(|kind| vocabulary.spellings(kind));
            let kinds = kinds.chain(vocabulary.robots.contains(object).then_some("robot")).map(stems);
            // A floor scrubber is also a scrubber.
            let kinds = Vec::from_iter(kinds.flat_map(|kind| [Vec::from_iter(kind.last().cloned()), kind]));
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
        }
        for fact in facts.iter().filter(|fact| fact.args.len() == 1) {
            let mut name = stems(fact.predicate.as_str());
            name.retain(|stem| stem != "is" && !index.is_type(stem));
            index.adjectives.entry(key(&name)).or_default().insert(fact.args[0].clone());
        }
        index
    }

    /// Whether a word is the name of a type.
    pub fn is_type(&self, stem: &str) -> bool {
        self.names.get(stem).is_some_and(|(rank, _)| *rank == Rank::Type)
    }

    /// The longest name that is `prefix` followed by the first of `words`.
    fn longest(&self, prefix: &[Word], words: &[Word]) -> Option<(usize, &(Rank, Vec<Name>))> {
        let named = |length: usize| {
            self.names.get(&key(prefix.iter().chain(&words[..length]).map(|word| &word.stem)))
        };
        (1..=words.len().min(LONGEST)).rev().find_map(|length| Some((length, named(length)?)))
    }

    fn numbered(&self, prefix: &[Word], number: usize) -> Option<Name> {
        let name = key(prefix.iter().map(|word| &word.stem).chain([&number.to_string()]));
        self.names.get(&name).filter(|(_, objects)| objects.len() == 1).map(|(_, objects)| objects[0].clone())
    }

    /// Replaces names by mentions. `is_verb` settles words that are both, as in "dock r1" and "r1 to the dock".
    pub fn items(&self, words: &[Word], is_verb: impl Fn(&Word) -> bool) -> Vec<Item> {
        let (mut items, mut at): (Vec<Item>, usize) = (Vec::new(), 0);
        while let Some(word) = words.get(at) {
            let nominal = words[..at].last().is_some_and(|last| {
                last.is(DETERMINERS) || last.is(PREPOSITIONS) && !last.is("to") || is_verb(last)
            });
            let next = self.longest(&[], &words[at + 1..]);
            let has_object = next.is_some()
                || words.get(at + 1).is_some_and(|next| next.is(DETERMINERS) || next.is("it them up down"));
            let verbal = is_verb(word) && (word.text.ends_with("ed") || !nominal && has_object)
                || word.is("a") && next.is_some();
            // The cargo hatch is not the cargo shed.
            let modifies = words.get(at + 1).is_some_and(|next| is_verb(next) && !next.is("on off"));
            let found = self.longest(&[], &words[at..]).filter(|(length, (rank, _))| {
                (!verbal || *length > 1 && *rank == Rank::Name) && !(modifies && *rank == Rank::Part)
            });
            // "The north and south fields" share their last word.
            let shared =
                words.get(at + 1..at + 4).filter(|rest| rest[0].is("and") && rest[2].is_plural() && !verbal);
            let shared = shared.and_then(|rest| self.longest(&words[at..=at], &rest[2..]));
            let Some((length, (rank, objects))) = shared.or(found) else {
                items.push((word.clone(), None));
                at += 1;
                continue;
            };
            let name = &words[at..at + length];
            let by_type = *rank == Rank::Type || objects.len() > 1;
            let quantity = if by_type && !name[length - 1].is_plural() { The } else { Each };
            let mut mention = Mention { objects: objects.clone(), quantity, by_type };
            at += length;
            at += if by_type { 0 } else { self.list(name, &words[at..], &mut mention.objects) };
            let span = self.determiners(&mut items, name, &mut mention)..words[at - 1].span.end;
            items.push((Word { text: String::new(), stem: word.stem.clone(), span }, Some(mention)));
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
            let ends = |length: usize| self.longest(&[], &rest[next + length..]).is_none();
            match found.filter(|_| next > used && self.longest(&[], &rest[next..]).is_none()) {
                Some((length, (_, more))) if more.len() == 1 && ends(length) => {
                    objects.push(more[0].clone());
                    used = next + length;
                }
                _ => return used,
            }
        }
    }

    /// Moves the determiners and adjectives before a name into its mention. Returns where they begin.
    fn determiners(&self, items: &mut Vec<Item>, name: &[Word], mention: &mut Mention) -> usize {
        let mut start = name[0].span.start;
        while let [earlier @ .., (word, None)] = items.as_slice() {
            let determined = earlier.last().is_some_and(|(w, _)| w.is(DETERMINERS) || w.number().is_some());
            let place = ORDINALS.iter().position(|ordinal| word.is(ordinal));
            let ordinal = place.and_then(|at| self.numbered(name, at + 1));
            match (word.text.as_str(), word.number(), self.adjectives.get(&word.stem)) {
                ("the", ..) => {}
                ("of", ..) if determined => {}
                ("both", ..) if mention.by_type && mention.objects.len() != 2 => mention.quantity = The,
                ("all" | "every" | "each" | "both", ..) => mention.quantity = Each,
                ("a" | "an" | "any" | "another", ..) => mention.quantity = Any(1),
                (_, Some(count @ 1..), _) if mention.by_type => mention.quantity = Any(count),
                (_, _, Some(such)) if determined => mention.objects.retain(|object| such.contains(object)),
                _ if determined && ordinal.is_some() => mention.objects = ordinal.into_iter().collect(),
                _ => break,
            }
            start = word.span.start;
            items.pop();
        }
        start
    }
}
