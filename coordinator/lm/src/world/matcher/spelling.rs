//! Finds the words that mean nothing in a world, and corrects those that are one slip from a word that does.

use std::collections::BTreeSet;

use super::context::Matcher;
use super::lexicon::general_words;
use super::measures::measure_words;
use super::paraphrases::phrase_words;
use super::parts::WHOLE;
use super::phrases::PHRASE_WORDS;
use super::places::OWN;
use super::prohibitions::{KEEPING, USING};
use super::reading::POINTING;
use crate::world::words::{Word, stem, words};

/// No word is longer.
const LONGEST: usize = 32;

pub struct Speller<'m> {
    matcher: &'m Matcher<'m>,
    /// The words of the world's names, and those of general English.
    own: BTreeSet<String>,
    general: BTreeSet<&'static str>,
    stems: BTreeSet<String>,
}

impl<'m> Speller<'m> {
    pub fn new(matcher: &'m Matcher<'m>) -> Self {
        let (vocabulary, domain) = (matcher.vocabulary, &matcher.vocabulary.domain);
        let names = vocabulary
            .objects
            .declared
            .iter()
            .chain(&domain.types)
            .flat_map(|it| vocabulary.spellings(&it.name));
        let names =
            names.chain(domain.functions.iter().map(|function| function.name.as_str())).chain(["robot"]);
        let verbs = matcher.frames.iter().flat_map(|frame| frame.words.clone());
        let own: BTreeSet<String> = names.flat_map(words).chain(verbs).map(|word| word.text).collect();
        let lists =
            [WHOLE, PHRASE_WORDS, OWN, KEEPING, USING, POINTING].into_iter().flat_map(str::split_whitespace);
        let general: BTreeSet<&str> = general_words().chain(measure_words()).chain(lists).collect();
        let comments = vocabulary.comments.values().flat_map(|comment| words(comment)).map(|word| word.stem);
        let stems =
            own.iter().map(String::as_str).chain(general.iter().copied()).map(stem).chain(comments).collect();
        Speller { matcher, own, general, stems }
    }

    pub fn is_unknown(&self, word: &Word) -> bool {
        word.text.chars().all(char::is_alphabetic)
            && !self.stems.contains(&word.stem)
            && !self.matcher.index.has(&word.stem)
            && !self.matcher.is_verb(word)
    }

    /// Corrects the words, and says what was corrected.
    pub fn correct(&self, said: &mut [Word]) -> Vec<String> {
        let mut notes = Vec::new();
        for at in 0..said.len() {
            let word = &said[at];
            if word.text.len() > LONGEST
                || !self.is_unknown(word)
                || phrase_words().any(|known| known == word.text)
            {
                continue;
            }
            let is_name = said.get(at + 1).is_some_and(|next| next.number().is_some());
            let own = self.own.iter().flat_map(|own| {
                let base = own.trim_end_matches('e');
                [own.clone(), format!("{own}s"), format!("{base}ed"), format!("{base}ing")]
            });
            let mut near =
                Vec::from_iter(own.filter(|known| is_slip(&word.text, known, if is_name { 4 } else { 5 })));
            if near.is_empty() {
                near.extend(
                    self.general
                        .iter()
                        .filter(|known| is_slip(&word.text, known, 7))
                        .map(|known| known.to_string()),
                );
            }
            if let Some(known) =
                near.first().filter(|first| near.iter().all(|other| stem(other) == stem(first)))
            {
                notes.push(format!("\"{}\" is \"{known}\"", word.text));
                said[at] = Word::new(known, word.span.clone());
            }
        }
        notes
    }
}

/// Two letters swapped, or one left out, added, doubled or mistaken. In a short word these often give another English
/// word ("plan", "plant"; "paint", "print"), so most count only from `long` letters on.
fn is_slip(typed: &str, known: &str, long: usize) -> bool {
    let single = |word: &str| {
        let mut letters = word.as_bytes().to_vec();
        letters.dedup();
        letters
    };
    if known.len() >= 4 && single(typed) == single(known) {
        return true;
    }
    let (typed, known) = (typed.as_bytes(), known.as_bytes());
    let start = typed.iter().zip(known).take_while(|(a, b)| a == b).count();
    let end =
        typed[start..].iter().rev().zip(known[start..].iter().rev()).take_while(|(a, b)| a == b).count();
    let is_long = |letters: usize| start > 0 && known.len() >= letters;
    match (&typed[start..typed.len() - end], &known[start..known.len() - end]) {
        ([a, b], [c, d]) => a == d && b == c && known.len() >= 3,
        ([], [_]) => is_long(long.min(6) - 1) && end > 0 || is_long(long + 1),
        ([added], []) => {
            is_long(long.min(6)) && end > 0
                || is_long(6)
                || start > 0 && typed[start - 1] == *added && known.len() >= 3
        }
        ([a], [b])
            if is_long(5)
                && [b"sz", b"ck", b"cs", b"iy"]
                    .iter()
                    .any(|alike| alike.contains(a) && alike.contains(b)) =>
        {
            true
        }
        ([b'a' | b'e'], [b'a' | b'e']) if is_long(4) && known[start - 1] == b'e' => true,
        ([_], [_]) => is_long(if long < 5 { long } else { (long + 1).min(7) }),
        _ => false,
    }
}
