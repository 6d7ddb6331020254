//! PDDL names for the names in a site file, which may be any text.

use std::collections::{BTreeMap, BTreeSet};

use deunicode::deunicode;
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use crate::error::{Origin, Result};

const MAX_CHARACTERS: usize = 100;

/// The words that lamma's parser, VAL's or that of unified-planning does not take for names.
const KEYWORDS: &str = "and or not imply exists forall when at over start end all either object number increase decrease \
                        assign scale-up scale-down define domain problem duration minimize maximize total-time total-cost \
                        preference is-violated always sometime within at-most-once sometime-after sometime-before \
                        always-within hold-during hold-after after supply-demand name";
/// lamma's own processes, and the names that `world.toml`, the folder `robots` and steps use.
const OWN: &str = "coordinator simulator robot no-tool";

/// A name as it was written, and what stands for it.
#[derive(Clone, Debug)]
pub(crate) struct Label {
    pub text: String,
    /// Labels with the same key are the same name.
    pub key: String,
    /// The name in the PDDL. `check::naming` makes it unique.
    pub name: String,
    pub at: Origin,
}

impl Label {
    pub fn new(text: &str, at: &Origin) -> Result<Label> {
        let text = text.trim();
        if text.chars().count() > MAX_CHARACTERS {
            let start = String::from_iter(text.chars().take(30));
            return Err(at.error(format!(
                "the name `{start}…` has more than {MAX_CHARACTERS} characters: shorten it"
            )));
        }
        if text.contains(['\n', '\r']) {
            return Err(
                at.error(format!("the name `{text}` contains a line break: check the quotation marks"))
            );
        }
        if text.contains('\u{fffd}') {
            return Err(at.error(format!(
                "the name `{text}` lost a letter when the file was converted: type the name again"
            )));
        }
        // A name may consist of signs, such as emoji.
        match key(&with_signs_as_words(text)).or_else(|| key(&deunicode(text))) {
            Some(key) => {
                let text = text.nfc().map(|letter| if letter.is_control() { ' ' } else { letter }).collect();
                Ok(Label { text, name: pddl_name(&key), key, at: at.clone() })
            }
            None => Err(at.error(format!("`{text}` cannot be a name: it needs a letter or a digit"))),
        }
    }

    /// Refuses another spelling of `first`, for names that nothing declares. It might be meant as a different name.
    pub(crate) fn check_spelling(&self, first: &Label, noun: &str) -> Result<()> {
        let letters = |label: &Label| {
            String::from_iter(label.text.nfkc().flat_map(char::to_uppercase).filter(|it| !it.is_whitespace()))
        };
        if self.text == first.text || letters(self) == letters(first) {
            return Ok(());
        }
        Err(self.at.error(format!(
            "the {noun} `{}` differs from `{}` on {} only in punctuation or accents: use one spelling, or rename one \
             if they are different {noun}s",
            self.text,
            first.text,
            first.at.seen_from(&self.at)
        )))
    }
}

/// Spells out the signs that tell names apart, as in "Level -1", "A+" and "C#". Other punctuation only separates words.
fn with_signs_as_words(text: &str) -> String {
    let letters = Vec::from_iter(text.nfkc());
    let mut spelt = String::new();
    for (at, &letter) in letters.iter().enumerate() {
        let back = |steps: usize| at.checked_sub(steps).map_or(' ', |at| letters[at]);
        let next = letters.get(at + 1).copied();
        let is_word_end = (back(1).is_alphanumeric() || back(1) == letter)
            && next.is_none_or(|next| !next.is_alphanumeric());
        let is_before_number = next.is_some_and(|next| next.is_ascii_digit());
        let word = match letter {
            '-' | '−' | '–' if is_before_number && " ([,;:=/".contains(back(1)) => "minus",
            // A hyphen before a space stands for the rest of a compound, as in "in- and outbound".
            '-' | '−' | '–' if back(1).is_alphanumeric() && next.is_none_or(|next| ")]".contains(next)) => {
                "minus"
            }
            '+' if is_before_number || is_word_end => "plus",
            '#' if is_word_end => "sharp",
            // Asterisks on both sides are emphasis.
            '*' if is_word_end && letters[0] != '*' => "star",
            // After a longer word, it is an apostrophe or a quotation mark.
            '\'' | '’' | '′' if is_word_end && (back(2) == ' ' || letter == '′') => "prime",
            _ => {
                spelt.push(letter);
                continue;
            }
        };
        spelt.extend([" ", word, " "]);
    }
    spelt
}

pub(crate) fn is_reserved(name: &str) -> bool {
    KEYWORDS.split(' ').chain(OWN.split(' ')).any(|word| word == name)
}

/// Gives out each PDDL name once.
#[derive(Clone, Default)]
pub(crate) struct Namer {
    taken: BTreeSet<String>,
    /// For each name that was wanted several times: the last number put behind it.
    numbers: BTreeMap<String, usize>,
}

impl Namer {
    pub(crate) fn is_free(&self, name: &str) -> bool {
        !self.taken.contains(name) && !is_reserved(name)
    }

    /// Takes a name if it is free.
    pub fn take(&mut self, name: &str) -> bool {
        self.is_free(name) && self.taken.insert(name.to_owned())
    }

    /// The wanted name, or else that name with the suffix, and with a number if that is taken too.
    pub(crate) fn claim(&mut self, wanted: &str, suffix: &str) -> String {
        if self.take(wanted) {
            return wanted.to_owned();
        }
        let stem = format!("{wanted}-{suffix}");
        let mut name = stem.clone();
        while !self.take(&name) {
            let number = self.numbers.entry(stem.clone()).or_insert(1);
            *number += 1;
            name = format!("{stem}-{number}");
        }
        name
    }
}

/// The text in lower case, without the accents of Latin letters, and with a hyphen between words. `None` if it has
/// neither letters nor digits.
fn key(text: &str) -> Option<String> {
    let mut key = String::new();
    for letter in text.nfkd().flat_map(char::to_lowercase) {
        match letter {
            'ß' | 'æ' | 'œ' | 'þ' | 'ø' | 'ł' | 'đ' | 'ð' | 'ı' => {
                key.push_str(&deunicode(&letter.to_string()))
            }
            'ς' => key.push('σ'),
            // In other scripts, a mark makes another letter.
            _ if is_combining_mark(letter) => {
                key.extend(key.ends_with(|it: char| !it.is_ascii()).then_some(letter))
            }
            _ if letter.is_alphanumeric() || letter == '_' => key.push(letter),
            _ if key.is_empty() || key.ends_with('-') => {}
            _ => key.push('-'),
        }
    }
    let key = key.trim_end_matches('-');
    let first = key.chars().next()?;
    let prefix = if first.is_ascii() && !first.is_ascii_alphabetic() { "n" } else { "" };
    Some(prefix.chars().chain(key.nfc()).collect())
}

/// A key in Latin letters. Different keys may give the same name.
pub(crate) fn pddl_name(key: &str) -> String {
    if key.is_ascii() {
        return key.to_owned();
    }
    // An apostrophe stands for a soft sign or the like, within a word.
    let mut name = self::key(&deunicode(key).replace('\'', "")).unwrap_or_else(|| "n".into());
    name.truncate(MAX_CHARACTERS);
    name
}

/// The past participle of a regular English verb.
pub(crate) fn participle(verb: &str) -> String {
    let is_vowel = |letter: &u8| b"aeiou".contains(letter);
    match verb.as_bytes() {
        [.., b'e'] => format!("{verb}d"),
        [.., before, b'y'] if !is_vowel(before) => format!("{}ied", &verb[..verb.len() - 1]),
        // A single syllable with a short vowel, as in "mop" and "scan".
        [start @ .., vowel, last]
            if is_vowel(vowel) && b"bdgmnpt".contains(last) && !start.iter().any(is_vowel) =>
        {
            format!("{verb}{}ed", char::from(*last))
        }
        _ => format!("{verb}ed"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_text_has_a_pddl_name() {
        let texts = ["North Field", "Café \"Größe\"", "<b>7</b>", "7", "a) (b; c", "Łódź", "Склад 2", "Þórð"];
        let names = ["north-field", "cafe-grosse", "b-7-b", "n7", "a-b-c", "lodz", "sklad-2", "thord"];
        assert_eq!(texts.map(|text| pddl_name(&key(text).unwrap())), names);
        assert_eq!(["", "()"].map(key), [None, None]);
    }

    #[test]
    fn signs_are_part_of_a_name_and_hyphens_are_not() {
        for (text, name) in [
            ("Level -1", "level-minus-1"),
            ("Level (−1)", "level-minus-1"),
            ("-1", "minus-1"),
            ("L+1", "l-plus-1"),
            ("blood A-", "blood-a-minus"),
            ("C++", "c-plus-plus"),
            ("C#", "c-sharp"),
            ("Gate A'", "gate-a-prime"),
            ("Level-1", "level-1"),
            ("**Dock**", "dock"),
            ("Hall - 1", "hall-1"),
            ("in- and outbound", "in-and-outbound"),
            ("R+D #2", "r-d-2"),
            ("Nurses' Room 'A'", "nurses-room-a"),
            ("台车-1", "tai-che-1"),
        ] {
            assert_eq!(pddl_name(&key(&with_signs_as_words(text)).unwrap()), name, "{text}");
        }
    }

    #[test]
    fn marks_tell_names_apart_in_other_scripts() {
        assert_ne!(key("かき"), key("かぎ"));
        assert_ne!(key("мои"), key("мой"));
        assert_eq!(key("ΟΔΟΣ"), key("οδος"));
    }

    #[test]
    fn regular_verbs_have_their_participles() {
        let verbs = ["wash", "prune", "empty", "spray", "mop", "water", "clean"];
        let expected = ["washed", "pruned", "emptied", "sprayed", "mopped", "watered", "cleaned"];
        assert_eq!(verbs.map(participle), expected);
    }
}
