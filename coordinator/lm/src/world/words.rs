//! Splits names and sentences into comparable words.

use std::ops::Range;

const NUMBERS: &str = "zero one two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen \
                       sixteen seventeen eighteen nineteen twenty";
const IRREGULAR: [(&str, &str); 19] = [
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
    ("icing", "ice"),
    ("iced", "ice"),
    ("hung", "hang"),
    ("mown", "mow"),
    ("sown", "sow"),
];

/// Phrases, and what they come to.
const PARAPHRASES: [(&str, &str); 7] = [
    (
        "then",
        "after that|once done|once that is done|once that s done|when done|when that s done|followed by",
    ),
    ("except", "except for|apart from|other than|but not"),
    ("and", "as well as|along with|together with"),
    ("from", "out of"),
    ("turn off", "shut down|shut off|power down|power off"),
    ("turn on", "power up"),
    ("", "number"),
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

/// Replaces phrases by the plainest words for them.
pub fn plainer(mut said: Vec<Word>) -> Vec<Word> {
    for (plain, phrase) in
        PARAPHRASES.iter().flat_map(|(plain, all)| all.split('|').map(move |one| (plain, one)))
    {
        let length = phrase.split(' ').count();
        let is_it = |run: &[Word]| run.iter().map(|word| word.text.as_str()).eq(phrase.split(' '));
        while let Some(at) = said.windows(length).position(is_it) {
            let span = said[at].span.start..said[at + length - 1].span.end;
            said.splice(
                at..at + length,
                words(plain).into_iter().map(|word| Word { span: span.clone(), ..word }),
            );
        }
    }
    said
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
