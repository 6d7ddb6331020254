//! Finds the words that mean nothing in a world, and corrects those that are one slip from a word that does.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use super::rules::ENGLISH;
use super::world::World;
use crate::world::lexicon::general_words;
use crate::world::stem::stem;
use crate::world::words::Word;

/// No word is longer.
const LONGEST: usize = 32;

static GENERAL: LazyLock<BTreeSet<&str>> =
    LazyLock::new(|| ENGLISH.words.union(general_words()).copied().collect());
static STEMS: LazyLock<BTreeSet<String>> = LazyLock::new(|| GENERAL.iter().map(|word| stem(word)).collect());

impl World<'_> {
    pub(crate) fn is_unknown(&self, word: &Word) -> bool {
        let alone = std::slice::from_ref(word);
        let tables = [&self.names.own, &self.names.kinds, &self.names.labels];
        word.text.chars().all(char::is_alphabetic)
            && !STEMS.contains(&word.stem)
            && tables.iter().all(|table| table.get(alone).is_none())
            && !self.names.spelt.iter().any(|known| stem(known) == word.stem)
            && !self.is_word(word)
    }

    /// The words of a predicate or an action that an unknown word runs together: "deice".
    pub(crate) fn compound(&self, word: &Word) -> Option<&[Word]> {
        let is_it = |own: &&[Word]| {
            own.len() > 1 && stem(&String::from_iter(own.iter().map(|it| it.text.as_str()))) == word.stem
        };
        self.frames
            .iter()
            .map(|frame| self.words_of(&frame.name))
            .find(is_it)
            .filter(|_| self.is_unknown(word))
    }

    /// The one word that an unknown word is a slip for. Before a number it is likely to be a name.
    pub(crate) fn correction(&self, word: &Word, is_before_number: bool) -> Option<String> {
        // People talk freely in the household, so an unknown word is rarely a slip.
        if word.text.len() > LONGEST || self.vocabulary.is_household() || !self.is_unknown(word) {
            return None;
        }
        let forms = |own: &String| {
            let base = own.trim_end_matches('e');
            [own.clone(), format!("{own}s"), format!("{base}ed"), format!("{base}ing")]
        };
        let own = self.names.spelt.iter().chain(self.terms.iter().map(|term| &term.text)).flat_map(forms);
        let long = if is_before_number { 4 } else { 5 };
        let mut near = Vec::from_iter(own.filter(|known| is_slip(&word.text, known, long)));
        if near.is_empty() {
            near.extend(
                GENERAL.iter().filter(|known| is_slip(&word.text, known, 7)).map(ToString::to_string),
            );
        }
        near.first().filter(|first| near.iter().all(|other| stem(other) == stem(first))).cloned()
    }
}

/// Two letters swapped, or one left out, added, doubled or mistaken. In a short word these often give another English
/// word ("plan", "plant"; "paint", "print"), so most count only from `long` letters on.
pub fn is_slip(typed: &str, known: &str, long: usize) -> bool {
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
