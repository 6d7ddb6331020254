//! Finds the fixed phrases of `phrases.txt` among the words of a text.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::LazyLock;

use crate::world::words::Word;

/// For each kind its phrases, and for each word of a phrase its alternatives.
type Table = BTreeMap<&'static str, Vec<Vec<Vec<&'static str>>>>;

/// `*` stands for at most so many words.
const LONGEST_GAP: usize = 40;

static PHRASES: LazyLock<Table> = LazyLock::new(|| {
    let mut table = Table::new();
    let lines = include_str!("phrases.txt").lines().filter(|line| !line.starts_with('#'));
    for (kind, phrases) in lines.filter_map(|line| line.split_once(' ')) {
        let alternatives = |word: &'static str| word.trim_matches(['{', '}']).split('/').collect();
        let words = |phrase: &'static str| phrase.split_whitespace().map(alternatives).collect();
        table.entry(kind).or_default().extend(phrases.split('|').map(words));
    }
    table
});

/// A phrase in a text, in indices of words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    pub words: Range<usize>,
    /// What `*` stands for.
    pub gap: Option<Range<usize>>,
}

/// Words come with their numbers in digits, and the file spells "that one".
fn spelling(word: &Word) -> &str {
    if word.is("1") && word.is_spelt_number() { "one" } else { &word.text }
}

fn extend(phrase: &[Vec<&str>], words: &[Word], so_far: Found, found: &mut Vec<Found>) {
    let Some((next, rest)) = phrase.split_first() else { return found.push(so_far) };
    let Range { start, end: at } = so_far.words;
    if next[..] == ["*"] {
        for end in at + 1..=words.len().min(at + LONGEST_GAP) {
            extend(rest, words, Found { words: start..end, gap: Some(at..end) }, found);
        }
    } else if let Some(word) = words.get(at)
        && (next.contains(&spelling(word)) || next[..] == ["#"] && word.number().is_some())
    {
        extend(rest, words, Found { words: start..at + 1, ..so_far }, found);
    }
}

/// The phrases of a kind that begin at a word, in the order of the file.
pub fn at(kind: &str, words: &[Word], start: usize) -> Vec<Found> {
    let mut found = Vec::new();
    for phrase in PHRASES.get(kind).into_iter().flatten() {
        extend(phrase, words, Found { words: start..start, gap: None }, &mut found);
    }
    found
}

/// The longest phrase of a kind at each word, without overlaps.
pub fn all(kind: &str, words: &[Word]) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    let mut start = 0;
    while start < words.len() {
        let longest = at(kind, words, start).into_iter().map(|it| it.words).max_by_key(|it| it.end);
        start = longest.as_ref().map_or(start + 1, |it| it.end);
        found.extend(longest);
    }
    found
}

pub fn occurs(kind: &str, words: &[Word]) -> bool {
    (0..words.len()).any(|start| !at(kind, words, start).is_empty())
}

pub fn is_mark(word: &Word) -> bool {
    word.is(", . ; : !") || word.text == "\n"
}

/// Where the fillers and marks from a word on may end, the nearest first.
fn after_fillers(words: &[Word], start: usize) -> Vec<usize> {
    let mut ends = vec![start];
    while let Some(&last) = ends.last().filter(|last| **last < words.len()) {
        let filler = at("filler", words, last).into_iter().map(|it| it.words.end).max();
        match filler.or(is_mark(&words[last]).then_some(last + 1)) {
            Some(end) => ends.push(end),
            None => break,
        }
    }
    ends
}

/// Whether the words from one on say nothing.
pub fn is_empty_from(words: &[Word], start: usize) -> bool {
    after_fillers(words, start).contains(&words.len())
}

/// The phrase of a kind that is all that the words say.
pub fn whole(kind: &str, words: &[Word]) -> Option<Found> {
    let mut found = after_fillers(words, 0).into_iter().flat_map(|start| at(kind, words, start));
    found.find(|it| is_empty_from(words, it.words.end))
}

/// The characters of some words.
pub fn span(words: &[Word], range: &Range<usize>) -> Range<usize> {
    words[range.start].span.start..words[range.end - 1].span.end
}

/// A text with other characters in the place of some words.
pub fn replaced(text: &str, words: &[Word], range: &Range<usize>, new: &str) -> String {
    let span = span(words, range);
    format!("{}{new}{}", &text[..span.start], &text[span.end..])
}

/// A text without some of its words, and without the commas that they leave at its ends.
pub fn without(text: &str, words: &[Word], ranges: &[Range<usize>]) -> String {
    let rest = ranges.iter().rev().fold(text.to_owned(), |text, range| replaced(&text, words, range, ""));
    rest.trim_matches(|c: char| c.is_whitespace() || ",:.".contains(c)).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::words::words;

    #[test]
    fn a_phrase_counts_only_if_nothing_but_fillers_surrounds_it() {
        assert!(whole("cancel", &words("Oh, sorry, cancel that please!")).is_some());
        assert!(whole("cancel", &words("don't cancel that")).is_none());
        assert!(whole("cancel", &words("cancel that?")).is_none());
        assert_eq!(whole("same", &words("and the same for tote 2 too")).unwrap().gap, Some(4..6));
    }
}
