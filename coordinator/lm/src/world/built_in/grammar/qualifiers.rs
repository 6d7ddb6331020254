//! Finds words after a prohibition that its reading passes over: "don't open the fridge *for long*".
//!
//! They may limit the prohibition, so a mission that it makes impossible is no proof. Words count as passed over if the
//! instruction reads the same without them.

use std::ops::Range;

use super::part::Content;
use super::sentence::Sentence;
use super::{MOST_WORK, Parsed, Reading};
use crate::Note;
use crate::reading::assumption::Assumption;

/// So many words after a prohibition's last name may begin a qualifier. The ones before it belong to the verb.
const MOST_STARTS: usize = 4;

impl Parsed<'_> {
    /// The assumption about the first such words in a reading, if there are any.
    pub(super) fn passed_over(&self, reading: &Reading) -> Option<Note> {
        let find = |clause: &str| {
            let all = self.text.match_indices(clause).map(|(at, _)| at..at + clause.len());
            Vec::from_iter(all.filter(|bytes| !bytes.is_empty()))
        };
        let prohibitions = Vec::from_iter(reading.prohibitions.iter().flat_map(|text| find(text)));
        let mut tails = prohibitions
            .iter()
            .flat_map(|clause| self.sentences.iter().flat_map(move |(sentence, _)| tails(sentence, clause)));
        let mut work = 0;
        let tail = tails.find(|tail| {
            // Where the check would take too long, the words stay in doubt.
            if work > MOST_WORK {
                return true;
            }
            let shorter = [&self.text[..tail.start], &self.text[tail.end..]].concat();
            let parsed = Parsed::new(self.world, &shorter);
            work += parsed.work;
            restricts_alike(reading, &parsed.reading(0))
        })?;
        Some(Assumption::Guessed.note(format!("\"{}\" does not limit the prohibition", &self.text[tail])))
    }
}

/// The bytes from each of the first words after a clause's last name to the next pause, the longest first. Then
/// the words between the pauses on either side, if they name nothing: "if possible".
fn tails(sentence: &Sentence<'_>, clause: &Range<usize>) -> Vec<Range<usize>> {
    let tokens = &sentence.tokens;
    let own = Vec::from_iter((0..tokens.len()).filter(|&at| clause.contains(&tokens[at].span.start)));
    let (Some(&first), Some(&last)) = (own.first(), own.last()) else { return Vec::new() };
    let names = own.iter().filter_map(|&at| sentence.named(at));
    let start = names.map(|name| name.span.end).max().unwrap_or(first + 1);
    let is_pause = |at: &usize| tokens[*at].is_a("pause") || tokens[*at].is("please");
    let end = (start.min(last + 1)..tokens.len()).find(is_pause).unwrap_or(tokens.len());
    // A number keeps its unit: "within 9" means the same as "within 9 steps".
    let starts = (start..end).take_while(|&at| tokens[at].value().is_none());
    let mut found = Vec::from_iter(starts.take(MOST_STARTS).map(|from| sentence.bytes(&(from..end))));
    let after = end..(end + 1..tokens.len()).find(is_pause).unwrap_or(tokens.len());
    let before = (0..first.saturating_sub(1)).rfind(is_pause).map_or(0, |at| at + 1)..first;
    let is_aside = |part: &Range<usize>| {
        part.clone().any(|at| tokens[at].is(","))
            && part.clone().filter(|at| !is_pause(at)).count() > 1
            && part.clone().all(|at| sentence.named(at).is_none() && tokens[at].value().is_none())
    };
    found.extend([after, before].iter().filter(|part| is_aside(part)).map(|part| sentence.bytes(part)));
    found
}

/// In the household the other words are the network's, so only the restrictions can be compared.
fn restricts_alike(one: &Reading, other: &Reading) -> bool {
    let deadlines = |reading: &Reading| {
        reading.parts.iter().filter(|it| matches!(it.content, Content::Deadline(_))).count()
    };
    let (meaning, without) = (&one.draft.meaning, &other.draft.meaning);
    if one.parts.is_empty() {
        return super::is_same(meaning, without);
    }
    meaning.forbidden == without.forbidden && deadlines(one) == deadlines(other)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use lamma_pddl::ast::{GroundAtom, TypedName};
    use lamma_pddl::{Name, Source, parse_domain};

    use super::super::world::World;
    use super::*;
    use crate::world::Vocabulary;

    const DOMAIN: &str = "(define (domain site) (:requirements :typing) (:types robot bay)
      (:predicates (at ?r - robot ?b - bay))
      (:action drive :parameters (?r - robot ?from ?to - bay)
        :precondition (at ?r ?from) :effect (and (not (at ?r ?from)) (at ?r ?to))))";

    #[test]
    fn only_words_without_an_effect_are_passed_over() {
        let domain = parse_domain(&Source::new("site", DOMAIN)).unwrap().value;
        let objects = [("r1", "robot"), ("bay1", "bay"), ("bay2", "bay"), ("bay3", "bay")];
        let objects = objects.map(|(name, kind)| TypedName::new(Name::new(name), kind));
        let vocabulary = Vocabulary::new(&domain, &objects, &[Name::new("r1")]);
        let facts = BTreeSet::from([GroundAtom::new("at", ["r1", "bay1"])]);
        let world = World::new(&vocabulary, &facts);
        let note = |prohibition: &str| {
            let text = format!("Send r1 to bay 3 {prohibition}");
            let parsed = Parsed::new(&world, &text);
            parsed.passed_over(&parsed.reading(0))
        };
        assert!(note("but don't enter bay 2 for long").is_some_and(|it| it.text.contains("\"for long\"")));
        assert_eq!(note("without entering bay 2"), None);
        assert_eq!(note("but don't enter bay 2 please"), None);
    }
}
