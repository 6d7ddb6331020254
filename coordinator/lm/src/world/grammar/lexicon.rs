//! The classes of `lexicon.txt`: verbs of moving, synonyms, opposites, measures.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::LazyLock;

use crate::world::words::{Word, stem};

static LEXICON: LazyLock<Lexicon> = LazyLock::new(|| Lexicon::new(include_str!("lexicon.txt")));

/// Where a word stands: its class, the line of that class, and the part of the line between bars.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Entry {
    class: &'static str,
    line: usize,
    part: usize,
}

#[derive(Default)]
struct Lexicon {
    lines: BTreeMap<&'static str, Vec<&'static str>>,
    items: BTreeMap<&'static str, Vec<Vec<&'static str>>>,
    /// By stem; an inflected word by itself.
    entries: HashMap<String, Vec<Entry>>,
    words: BTreeSet<&'static str>,
}

/// Their words are not inflected: "even" is no form of "evening", nor "waiting" of the "wait" that withholds.
const UNINFLECTED: [&str; 11] = [
    "boundary", "pause", "function", "finite", "withheld", "period", "manner", "unusable", "ordinal",
    "particle", "harmless",
];

impl Lexicon {
    fn new(file: &'static str) -> Self {
        let mut lexicon = Lexicon::default();
        for (class, text) in
            file.lines().filter(|it| !it.starts_with('#')).filter_map(|it| it.split_once(" = "))
        {
            let lines = lexicon.lines.entry(class).or_default();
            for (part, words) in text.split('|').enumerate() {
                for word in words.split_whitespace() {
                    let is_exact = UNINFLECTED.contains(&class)
                        || (word.ends_with("ing") || word.ends_with("ed")) && stem(word) != word;
                    let key = if is_exact { format!("={word}") } else { stem(word) };
                    lexicon.entries.entry(key).or_default().push(Entry { class, line: lines.len(), part });
                    lexicon.words.insert(word.trim_end_matches(','));
                }
            }
            lines.push(text);
            let items = text.split(", ").map(|item| item.split_whitespace().collect());
            lexicon.items.entry(class).or_default().extend(items);
        }
        lexicon
    }
}

fn entries(text: &str, stem: &str) -> impl Iterator<Item = Entry> + use<> {
    let exact = LEXICON.entries.get(&format!("={text}"));
    exact.into_iter().chain(LEXICON.entries.get(stem)).flatten().copied()
}

/// The comma-separated items of a class, as words.
pub fn items(class: &str) -> impl Iterator<Item = &'static Vec<&'static str>> + use<> {
    LEXICON.items.get(class).into_iter().flatten()
}

pub fn lines(class: &str) -> impl Iterator<Item = &'static str> {
    LEXICON.lines.get(class).into_iter().flatten().copied()
}

pub fn general_words() -> &'static BTreeSet<&'static str> {
    &LEXICON.words
}

/// A word's place in the lexicon, looked up once.
#[derive(Debug)]
pub struct Senses {
    entries: Vec<Entry>,
    /// Its roots and synonyms, each with false if the word is the opposite.
    meanings: Vec<(String, bool)>,
}

impl Senses {
    pub fn of(text: &str, stem: &str) -> Self {
        let without = |prefix| stem.strip_prefix(prefix).filter(|rest| rest.len() > 2 && *rest != "mov");
        let opposite = without("un").or(without("dis"));
        let root = opposite.or(without("re")).unwrap_or(stem);
        let synonyms = |entry: Entry, sign: bool| {
            (entry.class == "sense").then(|| (format!("#{}", entry.line), (entry.part == 0) == sign))
        };
        let own = Vec::from_iter(entries(text, stem));
        let mut meanings = Vec::from_iter(own.iter().filter_map(|entry| synonyms(*entry, true)));
        meanings.push((root.to_owned(), opposite.is_none()));
        // An inspection is inspecting.
        let verbs = ["ion", "ation", "ment"].into_iter().filter_map(|ending| root.strip_suffix(ending));
        meanings
            .extend(verbs.filter(|verb| verb.len() > 4).map(|verb| (verb.to_owned(), opposite.is_none())));
        meanings.extend(
            opposite.into_iter().flat_map(|root| entries(root, root)).filter_map(|it| synonyms(it, false)),
        );
        Senses { entries: own, meanings }
    }
}

impl Word {
    /// Whether it is in a class of the lexicon.
    pub fn is_a(&self, class: &str) -> bool {
        self.senses().entries.iter().any(|entry| entry.class == class)
    }

    /// True for synonyms, false for opposites.
    pub fn agreement(&self, other: &Word) -> Option<bool> {
        let theirs = &other.senses().meanings;
        let agrees = |(meaning, sign): &(String, bool)| {
            theirs.iter().find(|(own, _)| own == meaning).map(|(_, own)| own == sign)
        };
        self.senses().meanings.iter().find_map(agrees)
    }

    /// The measures that it speaks of, by their lines.
    pub fn measures(&self) -> impl Iterator<Item = usize> {
        self.senses().entries.iter().filter(|entry| entry.class == "measure").map(|entry| entry.line)
    }

    /// The measures of which it is a noun.
    pub fn measures_named(&self) -> impl Iterator<Item = usize> {
        let all = self.senses().entries.iter();
        all.filter(|entry| entry.class == "measure" && entry.part == 0).map(|entry| entry.line)
    }

    /// True if it asks for more of something, false for less.
    pub fn direction(&self) -> Option<bool> {
        let mut all = self.senses().entries.iter();
        all.find(|entry| entry.class == "measure" && entry.part > 0).map(|entry| entry.part == 1)
    }

    /// Whether it is a comparative or a superlative.
    pub fn is_degree(&self) -> bool {
        let is_inflected = self.text.ends_with("er") || self.text.ends_with("st") || self.is("more less");
        is_inflected && self.direction().is_some() && !self.is("water boost")
    }

    /// Its place among the ordinals, from 0.
    pub fn rank(&self) -> Option<usize> {
        lines("ordinal").flat_map(str::split_whitespace).position(|ordinal| ordinal == self.text)
    }

    /// Its scale and its size on that, if it is a unit that converts.
    pub fn size(&self) -> Option<(usize, f64)> {
        let entry = self.senses().entries.iter().find(|entry| entry.class == "scale")?;
        let mut rest = lines("scale").nth(entry.line)?.split(' ').skip_while(|unit| stem(unit) != self.stem);
        Some((entry.line, rest.nth(1)?.parse().ok()?))
    }
}

/// The words with each verb and particle replaced by the word that they mean; and as they are, if they can mean that.
pub fn phrasal_readings(words: &[Word]) -> Vec<Vec<Word>> {
    let mut readings = vec![words.to_vec()];
    for item in items("phrasal").filter(|_| words.len() > 1) {
        let [verb, particle, sign, meant] = item[..] else { continue };
        let Some(particle) = words.iter().position(|word| word.text == particle) else { continue };
        let Some(verb) = words.iter().position(|word| word.stem == stem(verb)) else { continue };
        let mut plain = words.to_vec();
        plain[verb] = Word::new(meant, words[verb].span.clone());
        plain.remove(particle);
        if sign == ">" {
            return vec![plain];
        }
        readings.push(plain);
    }
    readings
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::words::words;

    #[test]
    fn words_agree_by_root_synonym_and_prefix() {
        let agreement = |text: &str| words(text)[0].agreement(&words(text)[1]);
        assert_eq!(
            ["mended fix", "unsealed seal", "shut open"].map(agreement),
            [Some(true), Some(false), Some(false)]
        );
        assert_eq!(["charger charge", "2 clean"].map(agreement), [None, None]);
        assert_eq!(phrasal_readings(&words("power down")), [[Word::new("off", 0..5)]]);
    }
}
