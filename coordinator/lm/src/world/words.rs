//! Splits names and sentences into comparable words.

use std::ops::Range;

const NUMBERS: &str = "zero one two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen \
                       sixteen seventeen eighteen nineteen";
const TENS: &str = "twenty thirty forty fifty sixty seventy eighty ninety hundred";
const IRREGULAR: [(&str, &str); 21] = [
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
    ("driven", "drive"),
    ("flown", "fly"),
];

/// A word, a number or a punctuation mark.
#[derive(Clone, Debug, PartialEq)]
pub struct Word {
    /// In lower case; numbers in digits.
    pub text: String,
    pub stem: String,
    pub span: Range<usize>,
}

impl Word {
    pub fn new(text: &str, span: Range<usize>) -> Self {
        Word { text: text.to_owned(), stem: stem(text), span }
    }

    pub fn is(&self, list: &str) -> bool {
        listed(list, &self.text)
    }

    /// Whether it is a form of a word in a list.
    pub fn is_form_of(&self, list: &str) -> bool {
        let is_it = |known: &str| known.get(..1) == self.stem.get(..1) && stem(known) == self.stem;
        self.is(list) || list.split(' ').any(is_it)
    }

    pub fn number(&self) -> Option<usize> {
        self.text.parse().ok()
    }

    /// A number that may have a sign and a fraction.
    pub fn value(&self) -> Option<f64> {
        let value = self.text.ends_with(|c: char| c.is_ascii_digit()).then(|| self.text.parse().ok());
        value.flatten().filter(|value: &f64| value.is_finite())
    }

    pub fn is_plural(&self) -> bool {
        self.text.ends_with('s') && !self.text.ends_with("ss") && self.text != self.stem || self.is("people")
    }
}

/// Whether a word is in a space-separated list.
pub fn listed(list: &str, word: &str) -> bool {
    !word.is_empty() && list.split(' ').any(|known| known == word)
}

/// `Tote_03`, `tote3` and "tote three" give the same words.
pub fn words(text: &str) -> Vec<Word> {
    let (mut spans, mut last): (Vec<Range<usize>>, char) = (Vec::new(), ' ');
    for (at, c) in text.char_indices() {
        let before_digit = text[at + c.len_utf8()..].starts_with(|next: char| next.is_ascii_digit());
        let letters = last.is_alphabetic() && c.is_alphabetic() && !(last.is_lowercase() && c.is_uppercase());
        let is_point = c == '.' && last.is_numeric() && before_digit;
        let is_sign = c == '-' && last.is_whitespace() && before_digit;
        let is_dash = c == '-' && last == ' ' && text[at + 1..].starts_with(' ');
        match spans.last_mut() {
            Some(span) if letters || is_point || last.is_numeric() && c.is_numeric() => {
                span.end += c.len_utf8()
            }
            _ if c.is_alphanumeric() || is_sign || is_dash || ",.;:!?&%\n—–".contains(c) => {
                spans.push(at..at + c.len_utf8())
            }
            _ => {}
        }
        last = if is_point || is_sign { '0' } else { c };
    }
    let mut found: Vec<Word> = Vec::new();
    for span in spans {
        let said = text[span.clone()].to_lowercase();
        let position = |list: &str| list.split(' ').position(|number| number == said);
        let spelt = position(NUMBERS).or(position(TENS).map(|at| 10 * (at + 2)));
        let is_spelt = |word: &&mut Word| text[word.span.clone()].starts_with(char::is_alphabetic);
        let earlier = found.last_mut().filter(is_spelt).and_then(|word| Some((word.number()?, word)));
        match (earlier, spelt) {
            (Some((tens @ 20.., word)), Some(ones @ 1..10)) if tens % 10 == 0 => {
                *word = Word::new(&(tens + ones).to_string(), word.span.start..span.end);
            }
            (Some((times @ 1..10, word)), Some(100)) => {
                *word = Word::new(&(times * 100).to_string(), word.span.start..span.end);
            }
            _ => {
                let plain = match (spelt.or_else(|| said.parse().ok()), said.as_str()) {
                    (Some(number), _) => number.to_string(),
                    (None, "%") => "percent".to_owned(),
                    (None, "—" | "–") if last_is_number(&found) && !text[..span.start].ends_with(' ') => {
                        continue;
                    }
                    (None, "—" | "–" | "-") => ",".to_owned(),
                    (None, _) => said,
                };
                found.push(Word::new(&plain, span));
            }
        }
    }
    found
}

fn last_is_number(words: &[Word]) -> bool {
    words.last().is_some_and(|word| word.number().is_some())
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
