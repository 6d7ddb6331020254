//! Splits names and sentences into comparable words.

use std::ops::Range;
use std::sync::{Arc, OnceLock};

use super::lexicon::Senses;
use super::stem::{is_irregular_past, stem};

const NUMBERS: &str = "zero one two three four five six seven eight nine ten eleven twelve thirteen fourteen fifteen \
                       sixteen seventeen eighteen nineteen";
const TENS: &str = "twenty thirty forty fifty sixty seventy eighty ninety hundred";
/// Signs, and the words for them.
const SIGNS: [(&str, &str); 23] = [
    ("->", "to"),
    ("=>", "to"),
    ("→", "to"),
    ("⇒", "to"),
    ("⟶", "to"),
    ("➔", "to"),
    ("➡", "to"),
    (">=", "atleast"),
    ("≥", "atleast"),
    ("<=", "atmost"),
    ("≤", "atmost"),
    (">", "above"),
    ("<", "below"),
    ("=", "exactly"),
    ("%", "percent"),
    ("°", "degrees"),
    ("@", "at"),
    ("+", "plus"),
    ("(", ","),
    (")", ","),
    ("…", ","),
    ("w/o", "without"),
    ("w/", "with"),
];
const CONTRACTIONS: [(&str, &str); 6] =
    [("t", "not"), ("ve", "have"), ("re", "are"), ("ll", "will"), ("d", "would"), ("m", "am")];

/// A word, a number or a punctuation mark.
#[derive(Clone, Debug)]
pub struct Word {
    /// In lower case; numbers in digits.
    pub text: String,
    pub stem: String,
    pub span: Range<usize>,
    senses: Arc<OnceLock<Senses>>,
}

impl PartialEq for Word {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text && self.span == other.span
    }
}

impl Word {
    pub fn new(text: &str, span: Range<usize>) -> Self {
        Word { text: text.to_owned(), stem: stem(text), span, senses: Arc::default() }
    }

    pub(crate) fn senses(&self) -> &Senses {
        self.senses.get_or_init(|| Senses::of(&self.text, &self.stem))
    }

    pub fn is(&self, list: &str) -> bool {
        listed(list, &self.text)
    }

    /// Whether it is a form of a word in a list.
    pub(crate) fn is_form_of(&self, list: &str) -> bool {
        let is_it = |known: &str| known.get(..1) == self.stem.get(..1) && stem(known) == self.stem;
        self.is(list) || list.split(' ').any(is_it)
    }

    pub fn number(&self) -> Option<usize> {
        self.text.parse().ok()
    }

    /// Whether it is a number that was written in letters.
    pub(crate) fn is_spelt_number(&self) -> bool {
        self.number().is_some() && self.span.len() > self.text.len()
    }

    /// Whether it is "one" in letters, which may be a pronoun.
    pub(crate) fn is_one(&self) -> bool {
        self.text == "1" && self.span.len() == "one".len()
    }

    /// A number that may have a sign and a fraction.
    pub fn value(&self) -> Option<f64> {
        let value = self.text.ends_with(|c: char| c.is_ascii_digit()).then(|| self.text.parse().ok());
        value.flatten().filter(|value: &f64| value.is_finite())
    }

    pub(crate) fn is_participle(&self) -> bool {
        let is_regular =
            self.text.ends_with("ing") || self.text.ends_with("ed") && !self.text.ends_with("eed");
        is_regular && !self.stem.starts_with(&self.text)
    }

    /// Whether it is a form in "-ed". "Bed", "shed" and "feed" are not.
    pub(crate) fn is_past(&self) -> bool {
        let has_root = |root: &str| root.contains(['a', 'e', 'i', 'o', 'u', 'y']) || self.stem != self.text;
        !self.text.ends_with("eed") && self.text.strip_suffix("ed").is_some_and(has_root)
    }

    pub(crate) fn is_irregular_past(&self) -> bool {
        is_irregular_past(&self.text)
    }

    pub(crate) fn is_past_participle(&self) -> bool {
        self.is_past() && self.stem != self.text || self.is_irregular_past()
    }

    pub(crate) fn is_plural(&self) -> bool {
        self.text.ends_with('s') && !self.text.ends_with("ss") && self.text != self.stem || self.is("people")
    }
}

/// Whether a word is in a space-separated list.
pub fn listed(list: &str, word: &str) -> bool {
    !word.is_empty() && crate::text::word_list::listed(list, word)
}

/// Whether a comma between these groups the digits of one number: "5,000", but not "rooms 101,102".
fn are_thousands(before: &str, after: &str) -> bool {
    after.bytes().take(4).take_while(u8::is_ascii_digit).count() == 3
        && (before.len() != 3 || after.starts_with('0'))
}

/// The first sign that is not read and may change what a text means: a tick, a cross, "≠", Markdown's strike-through.
/// Bullets, quotation marks and faces do not.
pub fn unread_sign(text: &str) -> Option<&str> {
    let is_symbol = |c: char| {
        matches!(c, '¬' | '±' | '×' | '\u{2190}'..='\u{24ff}' | '\u{2600}'..='\u{2bff}')
            || matches!(c, '\u{1f300}'..='\u{1f5ff}' | '\u{1f680}'..='\u{1faff}')
    };
    let is_unread = |symbol: &&str| SIGNS.iter().all(|(sign, _)| sign != symbol);
    let mut symbols = text.matches(|c: char| is_symbol(c) && c != '−' && !c.is_alphanumeric());
    symbols.find(is_unread).or(text.matches("~~").next())
}

/// `Tote_03`, `tote3` and "tote three" give the same words.
pub fn words(text: &str) -> Vec<Word> {
    let (mut spans, mut last): (Vec<Range<usize>>, char) = (Vec::new(), ' ');
    for (at, c) in text.char_indices() {
        if spans.last().is_some_and(|span| span.end > at) {
            continue;
        }
        let is_here =
            |(sign, _): &&(&str, &str)| text[at..].starts_with(sign) && !(c == 'w' && last.is_alphabetic());
        if let Some((sign, _)) = SIGNS.iter().find(is_here) {
            spans.push(at..at + sign.len());
            last = ' ';
            continue;
        }
        let before_digit = text[at + c.len_utf8()..].starts_with(|next: char| next.is_ascii_digit());
        let letters = last.is_alphabetic() && c.is_alphabetic() && !(last.is_lowercase() && c.is_uppercase());
        let digits = spans.last().filter(|_| last.is_numeric()).map(|span| &text[span.clone()]);
        let is_grouped = c == ',' && digits.is_some_and(|digits| are_thousands(digits, &text[at + 1..]));
        let is_point = c == '.' && last.is_numeric() && before_digit || is_grouped;
        let is_sign = matches!(c, '-' | '−') && last.is_whitespace() && before_digit;
        let is_dash = c == '-' && last == ' ' && text[at + 1..].starts_with(' ');
        match spans.last_mut() {
            Some(span) if letters || is_point || last.is_numeric() && c.is_numeric() => {
                span.end += c.len_utf8()
            }
            _ if c.is_alphanumeric() || is_sign || is_dash || ",.;:!?&\n—–".contains(c) => {
                spans.push(at..at + c.len_utf8())
            }
            _ => {}
        }
        last = if is_point || is_sign { '0' } else { c };
    }
    let mut found: Vec<Word> = Vec::new();
    for span in spans {
        let said = text[span.clone()].to_lowercase().replace('−', "-");
        let said = if said.len() > 1 { said.replace(',', "") } else { said };
        let contraction = CONTRACTIONS
            .iter()
            .find(|(short, _)| *short == said && text[..span.start].ends_with(['\'', '’']));
        if let Some(((short, long), verb)) = contraction.zip(found.last_mut()) {
            let base = match verb.text.as_str() {
                "won" => "will",
                "can" | "shan" => "can",
                other => other.strip_suffix('n').filter(|_| *short == "t").unwrap_or(other),
            };
            *verb = Word::new(base, verb.span.clone());
            found.push(Word::new(long, span));
            continue;
        }
        let position = |list: &str| list.split(' ').position(|number| number == said);
        let spelt = position(NUMBERS).or(position(TENS).map(|at| 10 * (at + 2)));
        // "A hundred and twenty"
        if spelt.is_some_and(|rest| rest < 100)
            && matches!(&found[..], [.., all, and] if and.is("and") && text[all.span.clone()].ends_with("hundred"))
        {
            found.pop();
        }
        let is_spelt = |word: &&mut Word| text[word.span.clone()].starts_with(char::is_alphabetic);
        let earlier = found.last_mut().filter(is_spelt).and_then(|word| Some((word.number()?, word)));
        match (earlier, spelt) {
            (Some((tens @ 20.., word)), Some(ones @ 1..10)) if tens % 10 == 0 => {
                *word = Word::new(&(tens + ones).to_string(), word.span.start..span.end);
            }
            (Some((hundreds @ 100.., word)), Some(rest @ 1..100)) if hundreds % 100 == 0 => {
                *word = Word::new(&(hundreds + rest).to_string(), word.span.start..span.end);
            }
            (Some((times @ 1..10, word)), Some(100)) => {
                *word = Word::new(&(times * 100).to_string(), word.span.start..span.end);
            }
            _ => {
                let plain = match (spelt.or_else(|| said.parse().ok()), said.as_str()) {
                    (Some(number), _) => number.to_string(),
                    (None, "—" | "–") if last_is_number(&found) && !text[..span.start].ends_with(' ') => {
                        continue;
                    }
                    (None, "—" | "–" | "-") => ",".to_owned(),
                    (None, _) => SIGNS
                        .iter()
                        .find(|(sign, _)| *sign == said)
                        .map_or(said, |(_, word)| (*word).to_owned()),
                };
                found.push(Word::new(&plain, span));
            }
        }
    }
    for at in 1..found.len() {
        if found[at].is("s")
            && text[..found[at].span.start].ends_with(['\'', '’'])
            && is_copula(&found[at - 1], found.get(at + 1))
        {
            found[at] = Word::new("is", found[at].span.clone());
        }
    }
    found
}

/// Whether an "'s" between these words is a verb, not a possessive.
fn is_copula(before: &Word, after: Option<&Word>) -> bool {
    let is_predicate = |word: &Word| {
        word.is("been got a an the not in at on down off out up just still already to due too very so being gone for all")
            || word.is_participle() && word.text.ends_with("ed")
    };
    before
        .is("it that there here he she what who where whatever whoever whichever everything anything nothing")
        || after.is_some_and(is_predicate)
}

fn last_is_number(words: &[Word]) -> bool {
    words.last().is_some_and(|word| word.number().is_some())
}

pub fn stems(text: &str) -> Vec<String> {
    words(text).into_iter().map(|word| word.stem).collect()
}
