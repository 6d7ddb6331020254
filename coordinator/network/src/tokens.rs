//! Words and parts of words, as the network knows them (`WordPiece`, lower case).

use std::ops::Range;

use unicode_normalization::UnicodeNormalization;

/// A token and the letters of the text that it stands for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Token {
    /// Its number in the vocabulary.
    pub id: usize,
    /// From where to where, in bytes; empty for marks that the text does not have.
    pub letters: Range<usize>,
}

/// The tokens that are known, in the order of the alphabet.
pub struct Vocabulary<'v> {
    known: Vec<&'v str>,
    begin: usize,
    end: usize,
    unknown: usize,
}

/// A word of more letters is none.
const LONGEST_WORD: usize = 100;

impl<'v> Vocabulary<'v> {
    /// From lines, which are sorted; none if the marks that every text gets are missing.
    pub fn new(lines: &'v str) -> Option<Self> {
        let known: Vec<&str> = lines.lines().collect();
        let number = |token: &str| known.binary_search(&token).ok();
        let (begin, end, unknown) = (number("[CLS]")?, number("[SEP]")?, number("[UNK]")?);
        Some(Self { known, begin, end, unknown })
    }

    /// How many are known.
    pub(crate) fn len(&self) -> usize {
        self.known.len()
    }

    /// The tokens of a text, without the marks at its ends.
    pub fn tokens(&self, text: &str) -> Vec<Token> {
        let mut found = Vec::new();
        let (mut word, mut letters): (String, Vec<Range<usize>>) = Default::default();
        for (at, c) in text.char_indices().filter(|(_, c)| !is_invisible(*c)) {
            let plain = plain(c);
            if plain.is_alphanumeric() {
                word.extend(plain.to_lowercase());
                letters.resize(word.len(), at..at + c.len_utf8());
                continue;
            }
            self.word(&word, &letters, &mut found);
            word.clear();
            letters.clear();
            if !plain.is_whitespace() && !plain.is_control() {
                let id = self.number(plain.encode_utf8(&mut [0; 4]));
                found.push(Token { id, letters: at..at + c.len_utf8() });
            }
        }
        self.word(&word, &letters, &mut found);
        found
    }

    /// With a mark before the first and one after the last.
    pub fn framed(&self, tokens: &[Token]) -> Vec<usize> {
        std::iter::once(self.begin).chain(tokens.iter().map(|token| token.id)).chain([self.end]).collect()
    }

    fn number(&self, token: &str) -> usize {
        self.known.binary_search(&token).unwrap_or(self.unknown)
    }

    /// The longest known beginning, then the longest that goes on from there, and so on.
    fn word(&self, word: &str, letters: &[Range<usize>], found: &mut Vec<Token>) {
        if word.is_empty() {
            return;
        }
        let whole = letters[0].start..letters[letters.len() - 1].end;
        let before = found.len();
        let mut from = 0;
        while from < word.len() && word.len() <= LONGEST_WORD {
            let ends = (from + 1..=word.len()).rev().filter(|&end| word.is_char_boundary(end));
            let part = ends.into_iter().find_map(|end| {
                let part = &word[from..end];
                let id = if from == 0 {
                    self.known.binary_search(&part)
                } else {
                    self.known.binary_search_by(|known| {
                        known.bytes().cmp(b"##".iter().copied().chain(part.bytes()))
                    })
                };
                id.ok().map(|id| (id, end))
            });
            let Some((id, end)) = part else { break };
            found.push(Token { id, letters: letters[from].start..letters[end - 1].end });
            from = end;
        }
        if from < word.len() {
            found.truncate(before);
            found.push(Token { id: self.unknown, letters: whole });
        }
    }
}

/// A letter without its marks, a quotation mark as one types it.
fn plain(c: char) -> char {
    match c {
        '\u{2018}' | '\u{2019}' | '\u{b4}' | '`' => '\'',
        '\u{201c}' | '\u{201d}' | '\u{201e}' => '"',
        '\u{2013}' | '\u{2014}' => '-',
        // Other decompositions, such as those of `≠` and Hangul, would lose more than an accent.
        c if c.is_alphabetic() && c.nfd().skip(1).all(is_invisible) => c.nfd().next().unwrap_or(c),
        c => c,
    }
}

/// Format characters and combining accents, which BERT's tokenizer removes.
pub fn is_invisible(c: char) -> bool {
    matches!(c, '\u{ad}' | '\u{300}'..='\u{36f}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}' | '\u{fffd}')
}

#[cfg(test)]
mod tests {
    use super::*;

    const KNOWN: &str = "##ing\n##s\n'\n.\n[CLS]\n[SEP]\n[UNK]\ncafe\nfork\nwash";

    #[test]
    fn words_are_taken_apart_and_know_where_they_stand() {
        let vocabulary = Vocabulary::new(KNOWN).expect("it has the marks");
        let text = "Washing forks. Caf\u{e9}\u{2019} zzz";
        let told: Vec<(&str, &str)> =
            vocabulary.tokens(text).into_iter().map(|t| (vocabulary.known[t.id], &text[t.letters])).collect();
        let expected = [
            ("wash", "Wash"),
            ("##ing", "ing"),
            ("fork", "fork"),
            ("##s", "s"),
            (".", "."),
            ("cafe", "Caf\u{e9}"),
            ("'", "\u{2019}"),
            ("[UNK]", "zzz"),
        ];
        assert_eq!(told, expected);
        let ids = |text: &str| vocabulary.framed(&vocabulary.tokens(text));
        assert_eq!(ids("\u{feff}wa\u{ad}sh fo\u{200b}rk cafe\u{301}"), ids("wash fork cafe"));
        assert_eq!(ids("Wąšh főřk"), ids("wash fork"));
        assert_eq!(['≠', '한'].map(plain), ['≠', '한']);
    }
}
