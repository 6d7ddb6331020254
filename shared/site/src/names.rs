//! PDDL names for the names in a site file, which may be any text.

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use crate::error::{Origin, Result};

const MAX_CHARACTERS: usize = 100;

/// PDDL's keywords, lamma's own processes, and the types and constants of a generated domain.
const RESERVED: &str = "and or not imply exists forall when at over start end all either object number increase \
                        decrease assign define domain problem coordinator simulator robot aerial ground place \
                        target item tool no-tool";

/// A name as it was written, with the PDDL name that stands for it. Labels with the same PDDL name are the same name.
#[derive(Clone, Debug)]
pub(crate) struct Label {
    pub text: String,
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
        match pddl_name(text) {
            Some(name) => Ok(Label { text: text.nfc().collect(), name, at: at.clone() }),
            None => Err(at.error(format!(
                "`{text}` cannot be a name in PDDL: use Latin letters, with or without accents, and digits"
            ))),
        }
    }

    /// Whether instructions need the original spelling in `[names]`, because the PDDL name has lost some of it.
    pub(crate) fn is_respelled(&self) -> bool {
        self.text.to_lowercase().replace(' ', "-") != self.name
    }
}

pub(crate) fn is_reserved(name: &str) -> bool {
    RESERVED.split_whitespace().any(|word| word == name)
}

/// The text in lower case and without accents, with a hyphen between words. `None` if it has letters of another
/// script, or has neither letters nor digits.
fn pddl_name(text: &str) -> Option<String> {
    let mut name = String::new();
    for letter in text.nfkd().filter(|it| !is_combining_mark(*it)).flat_map(char::to_lowercase) {
        match letter {
            'a'..='z' | '0'..='9' | '_' => name.push(letter),
            'ß' => name.push_str("ss"),
            'æ' => name.push_str("ae"),
            'œ' => name.push_str("oe"),
            'þ' => name.push_str("th"),
            'ø' => name.push('o'),
            'ł' => name.push('l'),
            'đ' | 'ð' => name.push('d'),
            'ı' => name.push('i'),
            _ if letter.is_alphanumeric() => return None,
            _ if name.is_empty() || name.ends_with('-') => {}
            _ => name.push('-'),
        }
    }
    let name = name.trim_end_matches('-');
    let prefix = if name.chars().next()?.is_ascii_alphabetic() { "" } else { "n" };
    Some(format!("{prefix}{name}"))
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
    fn any_latin_text_has_a_pddl_name() {
        let texts = ["North Field", "Café \"Größe\"", "<b>7</b>", "7", "a) (b; c"];
        let names = ["north-field", "cafe-grosse", "b-7-b", "n7", "a-b-c"];
        assert_eq!(texts.map(|text| pddl_name(text).unwrap()), names);
        assert_eq!(["入口", "", "()"].map(pddl_name), [None, None, None]);
    }

    #[test]
    fn regular_verbs_have_their_participles() {
        let verbs = ["wash", "prune", "empty", "spray", "mop", "water", "clean"];
        let expected = ["washed", "pruned", "emptied", "sprayed", "mopped", "watered", "cleaned"];
        assert_eq!(verbs.map(participle), expected);
    }
}
