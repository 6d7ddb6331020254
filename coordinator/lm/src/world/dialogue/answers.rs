//! An answer to a question: a choice, a new instruction, or the words that the first one lacked.
//!
//! Answers travel as lines behind the instruction, so that any model gets the whole exchange as one text.

use std::ops::Range;

use super::phrases;
use crate::world::words::{Word, words};

const MARK: &str = "\nAnswer to your question: ";
/// Earlier answers are forgotten.
pub const MOST_ANSWERS: usize = 3;
/// So many ways to fit the answers in are tried.
const MOST_COMPLETIONS: usize = 24;

/// What somebody says to a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Response {
    /// This reading, from 1.
    Reading(usize),
    /// The one reading that is offered.
    Yes,
    /// Nothing shall be done.
    No,
    /// Words that have to be read.
    Words,
}

impl Response {
    /// What kind of answer a text is.
    pub fn of(text: &str) -> Self {
        let said = words(text);
        let is = |kind: &str| phrases::whole(kind, &said).is_some();
        let ordinal = ["first", "second", "third"].into_iter().position(is).map(|at| at + 1);
        let number = said.iter().find_map(Word::number).filter(|_| is("number"));
        match ordinal.or(number) {
            Some(number) => Response::Reading(number),
            None if is("no") || is("cancel") => Response::No,
            None if is("yes") => Response::Yes,
            None => Response::Words,
        }
    }
}

/// An instruction with one more answer.
pub fn with_answer(instruction: &str, answer: &str) -> String {
    format!("{instruction}{MARK}{}", answer.trim())
}

/// The instruction, and the answers to questions about it.
pub fn split(text: &str) -> (&str, Vec<&str>) {
    let mut parts = text.split(MARK);
    (parts.next().unwrap_or_default(), parts.collect())
}

/// Whether an answer says only that the work starts now.
pub fn is_at_once(answer: &str) -> bool {
    phrases::whole("at-once", &words(answer)).is_some()
}

/// The instructions that the answers may make of a text, in groups. A group counts only if none before it has one that
/// is understood. `is_named` tells whether some words name an object of the world: those are replaced last.
pub fn completions(text: &str, is_named: &dyn Fn(&str) -> bool) -> Vec<Vec<String>> {
    let (instruction, answers) = split(text);
    let answers = &answers[answers.len().saturating_sub(MOST_ANSWERS)..];
    let Some((last, earlier)) = answers.split_last() else { return vec![vec![instruction.to_owned()]] };
    // An earlier answer may have been a new instruction, a part of this one, or of no use.
    let mut bases = vec![instruction.to_owned()];
    for answer in earlier {
        let completed = bases.iter().flat_map(|base| fitted(base, answer, is_named).concat());
        let mut longer = Vec::from_iter(completed.take(MOST_COMPLETIONS));
        longer.push((*answer).to_owned());
        longer.append(&mut bases);
        bases = longer;
    }
    let mut groups = vec![vec![(*last).to_owned()], Vec::new(), Vec::new(), Vec::new()];
    for base in &bases {
        for (group, texts) in groups[1..].iter_mut().zip(fitted(base, last, is_named)) {
            group.extend(texts);
            group.truncate(MOST_COMPLETIONS);
        }
    }
    groups
}

/// The answer in the place of what is vague, behind or before the text, and in the place of a name.
fn fitted(text: &str, answer: &str, is_named: &dyn Fn(&str) -> bool) -> [Vec<String>; 3] {
    let said = words(text);
    if is_at_once(answer) {
        return [vec![phrases::without(text, &said, &phrases::all("later", &said))], Vec::new(), Vec::new()];
    }
    let answer = answer.trim_end_matches('.');
    let (names, vague): (Vec<_>, Vec<_>) = noun_phrases(&said)
        .into_iter()
        .take(MOST_COMPLETIONS)
        .partition(|range| is_named(&text[phrases::span(&said, range)]));
    let put = |ranges: Vec<Range<usize>>| {
        ranges.iter().map(|range| phrases::replaced(text, &said, range, answer)).collect()
    };
    let bare = text.trim_end_matches(['.', '!', ' ']);
    let joined = vec![format!("{bare} {answer}"), format!("{bare} to {answer}"), format!("{answer} {bare}")];
    [put(vague), joined, put(names)]
}

/// Pronouns, an article with one or two words, and a word with a number.
fn noun_phrases(said: &[Word]) -> Vec<Range<usize>> {
    let mut found = phrases::all("pronoun", said);
    for article in phrases::all("article", said) {
        let rest = said[article.end..].iter().take(2).take_while(|word| !phrases::is_mark(word));
        found.extend((1..=rest.count()).map(|length| article.start..article.end + length));
    }
    let numbered = (1..said.len()).filter(|&at| said[at].number().is_some());
    found.extend(numbered.map(|at| at - 1..at + 1));
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_answers_are_choices() {
        for (text, response) in [
            ("2", Response::Reading(2)),
            ("the first one, please", Response::Reading(1)),
            ("Yes.", Response::Yes),
            ("never mind", Response::No),
            ("tote 2", Response::Words),
            ("no, tote 2", Response::Words),
        ] {
            assert_eq!(Response::of(text), response, "{text}");
        }
    }

    #[test]
    fn an_answer_replaces_what_is_vague_before_what_is_named() {
        let groups = completions(&with_answer("take it to bay 3", "tote 2"), &|text| text == "bay 3");
        assert_eq!(groups[..2], [["tote 2"], ["take tote 2 to bay 3"]]);
        assert_eq!(groups[3], ["take it to tote 2"]);
    }
}
