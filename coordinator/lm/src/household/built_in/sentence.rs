//! Looks at a text word by word, and replaces parts of it.

use std::ops::Range;

use lamma_domains::kinds::Kinds;

use super::nouns::{Noun, nouns};
use super::text::{listed, stems, words};

pub const ARTICLES: &str = "the a an my our your that this those these all any every each both some of";
pub const DESTINATIONS: &str = "in into inside on onto to";

/// A text as words and nouns.
pub struct Sentence<'t> {
    pub text: &'t str,
    pub spans: Vec<(usize, usize)>,
    /// In lower case.
    pub words: Vec<String>,
    pub nouns: Vec<Noun>,
}

impl<'t> Sentence<'t> {
    pub fn new(text: &'t str) -> Self {
        let spans = words(text);
        let words = spans.iter().map(|&(from, to)| text[from..to].to_lowercase()).collect();
        Sentence { text, spans, words, nouns: nouns(text) }
    }

    /// The index of the first word that does not begin before a byte.
    pub fn index(&self, byte: usize) -> usize {
        self.spans.partition_point(|&(from, _)| from < byte)
    }

    /// Whether no punctuation mark stands before a word.
    pub fn is_joined(&self, at: usize) -> bool {
        (1..self.spans.len()).contains(&at)
            && !self.text[self.spans[at - 1].1..self.spans[at].0]
                .contains([',', '.', ';', ':', '!', '?', '\n'])
    }

    /// Whether the word before another is in a list, with no punctuation between them.
    pub fn is_after(&self, at: usize, list: &str) -> bool {
        self.is_joined(at) && listed(list, &self.words[at - 1])
    }

    /// Where a run of words from a list begins that ends before `end`.
    pub fn skip_back(&self, mut end: usize, list: &str) -> usize {
        while self.is_after(end, list) {
            end -= 1;
        }
        end
    }

    /// Where the first of some phrases begins that ends before `end`.
    pub fn phrase_before(&self, end: usize, phrases: &[&str]) -> Option<usize> {
        phrases.iter().find_map(|phrase| {
            let start = end.checked_sub(phrase.split(' ').count())?;
            (phrase.split(' ').eq(self.words[start..end].iter().map(String::as_str)) && self.is_joined(end))
                .then_some(start)
        })
    }

    /// Whether the word before another is a form of one of these verbs.
    pub fn is_after_verb(&self, at: usize, verbs: &str) -> bool {
        self.is_after(at, verbs)
            || self.is_joined(at) && stems(&self.words[at - 1]).any(|it| listed(verbs, &it))
    }

    /// Whether the words from `at` on say where something goes: "into a drawer", "away".
    pub fn is_destination(&self, mut at: usize) -> bool {
        while self.is_joined(at) && listed("over back down all", &self.words[at]) {
            at += 1;
        }
        // "To toast" is no place.
        let is_receptacle = |kind: &&str| Kinds::get().find(kind).is_some_and(|it| it.is("receptacle"));
        let is_place = |noun: &Noun| {
            self.skip_back(self.index(noun.span.start), ARTICLES) == at + 1
                && noun.kinds.iter().any(is_receptacle)
        };
        self.is_joined(at)
            && (self.words[at] == "away" && self.phrase_at(at, "away from").is_none()
                || listed(DESTINATIONS, &self.words[at]) && self.nouns.iter().any(is_place))
    }

    /// The bytes of a phrase, if it begins with the word `at`.
    pub fn phrase_at(&self, at: usize, phrase: &str) -> Option<Range<usize>> {
        let end = at + phrase.split(' ').count();
        let is_said = phrase.split(' ').eq(self.words.get(at..end)?.iter().map(String::as_str));
        is_said.then(|| self.spans[at].0..self.spans[end - 1].1)
    }
}

/// Other words for some bytes of a text.
pub type Edit = (Range<usize>, String);

/// The text after some edits, and those that were made: of two that overlap, only the first is.
pub fn edited(text: &str, mut edits: Vec<Edit>) -> (String, Vec<Edit>) {
    edits.sort_by_key(|(span, _)| span.start);
    let (mut new, mut done, mut applied) = (String::new(), 0, Vec::new());
    for (span, words) in edits {
        if span.start >= done {
            new.extend([&text[done..span.start], &words]);
            done = span.end;
            applied.push((span, words));
        }
    }
    (new + &text[done..], applied)
}
