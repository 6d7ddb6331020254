//! The classes of `lexicon.txt`: verbs of moving, synonyms, opposites, measures.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::LazyLock;

use super::stem::stem;

static LEXICON: LazyLock<Lexicon> = LazyLock::new(|| Lexicon::new(include_str!("lexicon.txt")));

/// Where a word stands: its class, the line of that class, and the part of the line between bars.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Entry {
    pub class: &'static str,
    pub line: usize,
    pub part: usize,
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
const UNINFLECTED: [&str; 13] = [
    "wishing", "ended", "boundary", "pause", "function", "finite", "withheld", "period", "manner",
    "unusable", "ordinal", "particle", "harmless",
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
    pub entries: Vec<Entry>,
    /// Its roots and synonyms, each with false if the word is the opposite.
    pub meanings: Vec<(String, bool)>,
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
