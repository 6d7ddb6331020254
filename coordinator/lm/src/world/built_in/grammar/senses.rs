//! What the lexicon says of a word: its classes, synonyms, opposites and measures.

use crate::world::lexicon::{items, lines};
use crate::world::stem::stem;
use crate::world::words::Word;

impl Word {
    /// Whether it is in a class of the lexicon.
    pub(crate) fn is_a(&self, class: &str) -> bool {
        self.senses().entries.iter().any(|entry| entry.class == class)
    }

    /// True for synonyms, false for opposites.
    pub(crate) fn agreement(&self, other: &Word) -> Option<bool> {
        let theirs = &other.senses().meanings;
        let agrees = |(meaning, sign): &(String, bool)| {
            theirs.iter().find(|(own, _)| own == meaning).map(|(_, own)| own == sign)
        };
        self.senses().meanings.iter().find_map(agrees)
    }

    /// The measures that it speaks of, by their lines.
    pub(crate) fn measures(&self) -> impl Iterator<Item = usize> {
        self.senses().entries.iter().filter(|entry| entry.class == "measure").map(|entry| entry.line)
    }

    /// The measures of which it is a noun.
    pub(crate) fn measures_named(&self) -> impl Iterator<Item = usize> {
        let all = self.senses().entries.iter();
        all.filter(|entry| entry.class == "measure" && entry.part == 0).map(|entry| entry.line)
    }

    /// True if it asks for more of something, false for less.
    pub(crate) fn direction(&self) -> Option<bool> {
        let mut all = self.senses().entries.iter();
        all.find(|entry| entry.class == "measure" && entry.part > 0).map(|entry| entry.part == 1)
    }

    /// Whether it is a comparative or a superlative.
    pub(crate) fn is_degree(&self) -> bool {
        let is_inflected = self.text.ends_with("er") || self.text.ends_with("st") || self.is("more less");
        is_inflected && self.direction().is_some() && !self.is("water boost")
    }

    /// Its place among the ordinals, from 0.
    pub(crate) fn rank(&self) -> Option<usize> {
        lines("ordinal").flat_map(str::split_whitespace).position(|ordinal| ordinal == self.text)
    }

    /// Its scale and its size on that, if it is a unit that converts.
    pub(crate) fn size(&self) -> Option<(usize, f64)> {
        let entry = self.senses().entries.iter().find(|entry| entry.class == "scale")?;
        let mut rest = lines("scale").nth(entry.line)?.split(' ').skip_while(|unit| stem(unit) != self.stem);
        Some((entry.line, rest.nth(1)?.parse().ok()?))
    }
}

/// The words with each verb and particle replaced by the word that they mean; and as they are, if they can mean that.
pub fn phrasal_readings(words: &[Word]) -> Vec<Vec<Word>> {
    let mut readings = vec![words.to_vec()];
    for item in items("phrasal").filter(|_| words.len() > 1) {
        let [verb, particle, sign, meant] = item[..] else { continue };
        let Some(particle) = words.iter().position(|word| word.text == particle) else { continue };
        let Some(verb) = words.iter().position(|word| word.stem == stem(verb)) else { continue };
        let mut plain = words.to_vec();
        plain[verb] = Word::new(meant, words[verb].span.clone());
        plain.remove(particle);
        if sign == ">" {
            return vec![plain];
        }
        readings.push(plain);
    }
    readings
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::words::words;

    #[test]
    fn words_agree_by_root_synonym_and_prefix() {
        let agreement = |text: &str| words(text)[0].agreement(&words(text)[1]);
        assert_eq!(
            ["mended fix", "unsealed seal", "shut open"].map(agreement),
            [Some(true), Some(false), Some(false)]
        );
        assert_eq!(["charger charge", "2 clean"].map(agreement), [None, None]);
        assert_eq!(phrasal_readings(&words("power down")), [[Word::new("off", 0..5)]]);
    }
}
