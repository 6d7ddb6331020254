//! Finds the names of household objects in a text, whether or not the scene has them.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::LazyLock;

use lamma_domains::kinds::Kinds;

use super::room::{Room, last_word};
use super::text::{listed, number, squash, stems, words};

/// The longest name, in words.
const LONGEST: usize = 4;

/// No scene has more objects of one type.
const MOST_OF_A_TYPE: usize = 100;

/// What may follow the number of an object. Before other words it may count those: "drawer 2 and 3 cabinets".
const AFTER_NUMBER: &str = "and then in into inside on onto to from with using off up away open closed shut dirty clean please \
                            is should must goes needs before after but for so too without while first";

/// "Heat the egg 2 minutes" is not about `Egg_2`.
const UNITS: &str = "second sec minute min hour time more degree percent inch inche feet cm meter metre step";

/// The types that each name may mean: the names that the network was trained on.
static NAMES: LazyLock<BTreeMap<String, Vec<&'static str>>> = LazyLock::new(|| {
    type Table = BTreeMap<String, Vec<String>>;
    let file: BTreeMap<String, Table> =
        toml::from_str(include_str!("../../../training/names.toml")).unwrap_or_default();
    let pairs = |table: &str| {
        file.get(table).into_iter().flatten().flat_map(|(key, all)| all.iter().map(move |one| (key, one)))
    };
    let mut names: BTreeMap<_, _> =
        Kinds::get().names().map(|kind| (squash(kind), vec![Kinds::get().whole(kind)])).collect();
    names.retain(|name, kinds| *name == squash(kinds[0]));
    for (name, kind) in pairs("words").chain(pairs("types").map(|(kind, name)| (name, kind))) {
        let kinds = names.entry(squash(name)).or_default();
        kinds.extend(Kinds::get().names().find(|known| known == kind && !kinds.contains(known)));
    }
    pairs("lookalikes").for_each(|(_, name)| drop(names.insert(squash(name), Vec::new())));
    names
});

/// A name in a text.
#[derive(Clone, Debug)]
pub struct Noun {
    /// Its numbers included.
    pub span: Range<usize>,
    /// In the singular, without spaces.
    pub name: &'static str,
    /// The likelier first; never empty.
    pub kinds: &'static [&'static str],
    pub plural: bool,
    /// `Drawer_2`, "cabinets 5 and 7".
    pub numbers: Vec<usize>,
}

impl Noun {
    pub fn is_exact(&self) -> bool {
        squash(self.kinds[0]) == self.name
    }

    /// Its words in the text, without the numbers.
    pub(crate) fn unnumbered<'t>(&self, text: &'t str) -> &'t str {
        let said = &text[self.span.clone()];
        let is_label = |&(from, to): &(usize, usize)| {
            let word = said[from..to].to_lowercase();
            from > 0 && (word == "number" || number(&word).is_some())
        };
        let end = words(said).into_iter().find(is_label).map_or(said.len(), |(from, _)| from);
        said[..end].trim_end_matches(|c: char| !c.is_alphabetic())
    }

    /// The types of the scene that it may mean. An armchair does not stand in for a sofa, but it is a chair.
    pub fn candidates<'r>(&self, room: &Room<'r>) -> Vec<&'r str> {
        let strict = self.is_exact() && !listed("cup shelf desktop stool curtains", self.name);
        let fits = |kind: &&str| {
            let is_head = last_word(kind.trim_end_matches("Basin")).eq_ignore_ascii_case(self.name);
            is_head || if strict { self.kinds[0] == *kind } else { self.kinds.contains(kind) }
        };
        room.kinds().filter(fits).collect()
    }

    /// The type, if there is no doubt.
    pub fn kind<'r>(&self, room: &Room<'r>) -> Option<&'r str> {
        let all = self.candidates(room);
        let is_plain =
            self.is_exact() || listed("light counter", self.name) && !self.plural || !self.numbers.is_empty();
        let basin =
            all.iter().find(|kind| kind.ends_with("Basin") && self.numbers.is_empty() && self.is_exact());
        basin.or(all.iter().find(|kind| **kind == self.kinds[0] && (is_plain || all.len() == 1))).copied()
    }
}

/// Whether the network may take the word for a household object that it does not name.
pub fn is_lookalike(word: &str) -> bool {
    NAMES.get(&squash(word)).is_some_and(Vec::is_empty)
}

/// The names of the scene's types, without spaces.
pub fn names_in(room: &Room<'_>) -> Vec<&'static str> {
    let is_here = |kinds: &[&str]| kinds.iter().any(|kind| !room.all(kind).is_empty());
    NAMES.iter().filter(|(_, kinds)| is_here(kinds)).map(|(name, _)| name.as_str()).collect()
}

/// Whether a name of a type begins or ends with a word: "the micro", "the ring" of "gas ring".
pub fn is_part_of_name(word: &str, kind: &str) -> bool {
    let word = squash(word);
    let has_it = |name: &String| word.len() > 3 && (name.starts_with(&word) || name.ends_with(&word));
    NAMES.iter().any(|(name, kinds)| has_it(name) && kinds.contains(&kind))
}

/// The types that the names in a text may mean.
pub fn named_types(text: &str) -> Vec<&str> {
    nouns(text).iter().flat_map(|noun| noun.kinds).copied().collect()
}

/// Whether a clause has one of the words, other than in a longer name such as "frying pan" or "coffee table".
pub fn says(clause: &str, list: &str) -> bool {
    let nouns = nouns(clause);
    words(clause).into_iter().any(|(from, to)| {
        let word = clause[from..to].to_lowercase();
        let is_in_name = nouns.iter().any(|noun| noun.span.contains(&from) && noun.span.end > to);
        !is_in_name && (listed(list, &word) || stems(&word).any(|stem| listed(list, &stem)))
    })
}

pub fn nouns(text: &str) -> Vec<Noun> {
    let (words, mut found, mut at) = (words(text), Vec::new(), 0);
    let word = |at: usize| words.get(at).map_or(String::new(), |&(from, to)| text[from..to].to_lowercase());
    let gap = |at: usize| words.get(at).map_or(".", |next| &text[words[at - 1].1..next.0]);
    while at < words.len() {
        // "Throw Pillow_1" is not about a throw pillow, nor "light the candle" about the light.
        let is_verb = listed("switch throw", &word(at))
            && (at == 0 || !listed("the a that this every each main", &word(at - 1)))
            || word(at) == "light" && gap(at + 1) == " " && listed("the a", &word(at + 1));
        let named = |end: usize| {
            let said = &text[words[at].0..words[end - 1].1];
            let name = said.trim_end_matches(|c: char| c.is_ascii_digit());
            let (digits, key) = (said[name.len()..].parse::<usize>().ok(), squash(name));
            let singular =
                |(plural, ending)| NAMES.get_key_value(&format!("{}{ending}", key.strip_suffix(plural)?));
            let entry = [("", ""), ("s", ""), ("es", ""), ("ves", "f"), ("ves", "fe")]
                .into_iter()
                .find_map(singular)?;
            (name.ends_with(char::is_alphabetic) && !name.contains([',', '.', ';']))
                .then(|| (end, entry, *entry.0 != key, digits))
        };
        let Some((mut end, (name, kinds), plural, digits)) =
            (at + 1..=words.len().min(at + LONGEST)).rev().find_map(named).filter(|_| !is_verb)
        else {
            at += 1;
            continue;
        };
        let mut numbers: Vec<usize> = digits.into_iter().collect();
        // "Drawers 1 to 4"
        let (from, to) = (number(&word(end)), number(&word(end + 2)));
        if let (Some(from), Some(to @ ..=MOST_OF_A_TYPE), true) =
            (from, to, plural && listed("to through", &word(end + 1)))
        {
            (numbers, end) = ((from..=to).collect(), end + 3);
        }
        loop {
            let next = end + usize::from(word(end) == if numbers.is_empty() { "number" } else { "and" });
            let attached =
                ["_", " ", " #", "-"].contains(&gap(end)) || !numbers.is_empty() && gap(end) == ", ";
            let ends = |_: &usize| {
                gap(end) == "_"
                    || word(end) == "number"
                    || numbers.is_empty()
                        && word(next).parse::<usize>().is_ok()
                        && !listed(UNITS, word(next + 1).trim_end_matches('s'))
                    || !listed(" -", gap(next + 1).trim())
                    || listed(AFTER_NUMBER, &word(next + 1))
            };
            let Some(number) =
                number(&word(next)).filter(|_| attached && word(next + 2) != "other").filter(ends)
            else {
                break;
            };
            numbers.push(number);
            end = next + 1;
        }

        if !kinds.is_empty() {
            found.push(Noun { span: words[at].0..words[end - 1].1, name, kinds, plural, numbers });
        }
        at = end;
    }
    found
}
