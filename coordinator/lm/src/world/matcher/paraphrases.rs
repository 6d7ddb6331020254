//! Replaces phrases by the plainest words for them. `paraphrases.txt` has the phrases and their notation.

use std::ops::Range;
use std::sync::LazyLock;

use super::lexicon::{DETERMINERS, ENDS, JOINTS, is_content, is_motion};
use crate::world::words::{Word, words};

/// What the words of a sentence are in its world.
pub trait Glossary {
    /// It is part of the name of an object or a type.
    fn is_name(&self, word: &Word) -> bool;
    /// It asks for something.
    fn is_verb(&self, _: &Word) -> bool {
        false
    }
    /// It is part of the name of a predicate, a function or an action.
    fn is_own(&self, word: &Word) -> bool;
}

struct Paraphrase {
    plain: Vec<Word>,
    tokens: Vec<Token>,
    /// The tokens that are replaced. The others are their context.
    replaced: Range<usize>,
    is_term: bool,
}

struct Token {
    options: Vec<&'static str>,
    is_optional: bool,
}

static PARAPHRASES: LazyLock<Vec<Paraphrase>> = LazyLock::new(|| {
    let (mut all, mut is_term) = (Vec::new(), true);
    for line in include_str!("paraphrases.txt").lines().filter(|line| !line.starts_with('#')) {
        is_term &= line != "----";
        let Some((plain, phrases)) = line.split_once('=') else { continue };
        for phrase in phrases.split('|') {
            let parts = Vec::from_iter(phrase.split_whitespace());
            let start = parts.iter().position(|part| part.starts_with('[')).unwrap_or(0);
            let end = parts.iter().position(|part| part.ends_with(']')).map_or(parts.len(), |at| at + 1);
            let token = |part: &'static str| Token {
                options: part.trim_matches(['[', ']', '?']).split('/').collect(),
                is_optional: part.trim_end_matches(']').ends_with('?'),
            };
            let tokens = parts.into_iter().map(token).collect();
            all.push(Paraphrase { plain: words(plain), tokens, replaced: start..end, is_term });
        }
    }
    all
});

/// Where each token begins, and where the last one ends, if they match from `at` on.
fn positions(tokens: &[Token], said: &[Word], at: usize, world: &dyn Glossary) -> Option<Vec<usize>> {
    let Some((token, rest)) = tokens.split_first() else { return Some(vec![at]) };
    let is_border = |word: Option<&Word>| word.is_none_or(|word| word.is(JOINTS) || word.is(ENDS));
    let fits = |option: &&str| {
        said.get(at).is_some_and(|word| match *option {
            "NAME" => world.is_name(word),
            "DET" => word.is(DETERMINERS),
            "VERB" => world.is_verb(word) && !is_motion(word) && !word.is_past(),
            "VERBING" => (world.is_verb(word) || is_motion(word)) && word.text.ends_with("ing"),
            "MOVE" => is_motion(word) && !world.is_name(word) && !word.is_participle(),
            "NUM" => word.value().is_some(),
            text => word.text == text,
        })
    };
    let length = match token.options[0] {
        "^" => is_border(said[..at].last()).then_some(0),
        "$" => is_border(said.get(at).filter(|word| !word.is("please"))).then_some(0),
        _ => token.options.iter().any(fits).then_some(1),
    };
    let mut lengths = length.into_iter().chain(token.is_optional.then_some(0));
    let mut found = lengths.find_map(|length| positions(rest, said, at + length, world))?;
    found.insert(0, at);
    Some(found)
}

fn replace(mut said: Vec<Word>, world: &dyn Glossary, terms_only: bool) -> Vec<Word> {
    for Paraphrase { plain, tokens, replaced, is_term } in PARAPHRASES.iter() {
        let mut at = 0;
        while at < said.len() && (*is_term || !terms_only) {
            let found =
                positions(tokens, &said, at, world).map(|found| found[replaced.start]..found[replaced.end]);
            let is_worlds = |range: &Range<usize>| {
                let content = Vec::from_iter(said[range.clone()].iter().filter(|word| is_content(word)));
                match &said[range.clone()] {
                    [] => true,
                    [word] if world.is_name(word) => true,
                    _ => !is_term && !content.is_empty() && content.iter().all(|word| world.is_own(word)),
                }
            };
            let Some(range) = found.filter(|range| !is_worlds(range)) else {
                at += 1;
                continue;
            };
            let span = said[range.start].span.start..said[range.end - 1].span.end;
            at = range.start + plain.len();
            said.splice(range, plain.iter().map(|word| Word { span: span.clone(), ..word.clone() }));
        }
    }
    said
}

/// A phrase that consists of the world's own words keeps the meaning that it has there.
pub fn plainer(said: Vec<Word>, world: &dyn Glossary) -> Vec<Word> {
    replace(said, world, false)
}

/// The words of one of the world's names, as a sentence has them after [`plainer`].
pub fn terms(name: &str, world: &dyn Glossary) -> Vec<Word> {
    replace(words(name), world, true)
}

/// Every word of the phrases.
pub fn phrase_words() -> impl Iterator<Item = &'static str> {
    PARAPHRASES.iter().flat_map(|phrase| {
        let options = phrase.tokens.iter().flat_map(|token| token.options.iter().copied());
        options.chain(phrase.plain.iter().map(|word| word.text.as_str()))
    })
}
