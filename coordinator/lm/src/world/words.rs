//! Splits names and sentences into comparable words.

use std::ops::Range;

const NUMBERS: &str = "zero one two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen \
                       sixteen seventeen eighteen nineteen twenty";
const IRREGULAR: [(&str, &str); 14] = [
    ("shelves", "shelf"),
    ("knives", "knife"),
    ("people", "person"),
    ("taken", "take"),
    ("brought", "bring"),
    ("sent", "send"),
    ("held", "hold"),
    ("fed", "feed"),
    ("swept", "sweep"),
    ("built", "build"),
    ("lit", "light"),
    ("dug", "dig"),
    ("made", "make"),
    ("frozen", "freeze"),
];

/// A word, a number or a punctuation mark.
#[derive(Clone, Debug)]
pub struct Word {
    /// In lower case; numbers in digits.
    pub text: String,
    pub stem: String,
    pub span: Range<usize>,
}

impl Word {
    pub fn is(&self, list: &str) -> bool {
        listed(list, &self.text)
    }

    pub fn number(&self) -> Option<usize> {
        self.text.parse().ok()
    }

    pub fn is_plural(&self) -> bool {
        self.text.ends_with('s') && !self.text.ends_with("ss") && self.text != self.stem
    }
}

/// Whether a word is in a space-separated list.
pub fn listed(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known == word)
}

/// `Tote_03`, `tote3` and "tote three" give the same words.
pub fn words(text: &str) -> Vec<Word> {
    let (mut spans, mut last): (Vec<Range<usize>>, char) = (Vec::new(), ' ');
    for (at, c) in text.char_indices() {
        let letters = last.is_alphabetic() && c.is_alphabetic() && !(last.is_lowercase() && c.is_uppercase());
        match spans.last_mut() {
            Some(span) if letters || last.is_numeric() && c.is_numeric() => span.end += c.len_utf8(),
            _ if c.is_alphanumeric() || ",.;:!?&\n".contains(c) => spans.push(at..at + c.len_utf8()),
            _ => {}
        }
        last = c;
    }
    let word = |span: Range<usize>| {
        let text = text[span.clone()].to_lowercase();
        let number = NUMBERS.split(' ').position(|number| number == text).or_else(|| text.parse().ok());
        let text = number.map_or(text, |number| number.to_string());
        Word { stem: stem(&text), text, span }
    };
    spans.into_iter().map(word).collect()
}

pub fn stems(text: &str) -> Vec<String> {
    words(text).into_iter().map(|word| word.stem).collect()
}

/// Strips inflection only. A derivational stemmer would confuse the charger with charging.
pub fn stem(word: &str) -> String {
    let word = IRREGULAR.iter().find(|(form, _)| *form == word).map_or(word, |(_, base)| base);
    if word.len() <= 3 || !word.bytes().all(|byte| byte.is_ascii_alphabetic()) {
        return word.replace('y', "i");
    }
    let mut stem = word;
    for ending in ["s", "ing", "ed", "e"] {
        let is_stem = |rest: &&str| rest.len() > 2 && rest.contains(['a', 'e', 'i', 'o', 'u', 'y']);
        if ending != "s" || !stem.ends_with("ss") {
            stem = stem.strip_suffix(ending).filter(is_stem).unwrap_or(stem);
        }
    }
    let doubled = stem.len() > 3 && matches!(stem.as_bytes(), [.., a, b] if a == b);
    stem[..stem.len() - usize::from(doubled)].replace('y', "i").replace("iz", "is")
}
