//! An instruction as words and nouns, with the edits that a pass makes to it.

use std::ops::Range;

use crate::offline::nouns::{Noun, nouns};
use crate::offline::robots::robot;
use crate::offline::room::{Room, spaced};
use crate::offline::text::{Reworded, listed, stems, words};
use crate::{ObjectView, RobotView};

pub const DETERMINERS: &str = "the a an my our your any all every each both either this those these that of";
pub const PREPOSITIONS: &str = "in into inside on onto to from off of at with using by near beside under";
pub const JOINTS: &str = "and but so then while because since though although yet";
/// Names of objects that are also verbs or particles.
const HOMONYMS: &str =
    "switch stand bin trash water toast microwave plate box watch light shelve brush spray roll";

/// Positions of words.
pub type Words = Range<usize>;
pub type Objects<'a> = Vec<&'a ObjectView>;

pub struct Text<'a> {
    said: &'a str,
    pub room: &'a Room<'a>,
    team: &'a [RobotView],
    spans: Vec<(usize, usize)>,
    /// In lower case.
    pub words: Vec<String>,
    pub nouns: Vec<(Words, Noun)>,
    /// Without the conjunctions between them.
    pub clauses: Vec<Words>,
    edits: Vec<(Range<usize>, String)>,
}

impl<'a> Text<'a> {
    pub fn new(said: &'a str, room: &'a Room<'a>, team: &'a [RobotView]) -> Self {
        let spans = words(said);
        let words = spans.iter().map(|&(from, to)| said[from..to].to_lowercase()).collect();
        let mut text = Text {
            said,
            room,
            team,
            spans,
            words,
            nouns: Vec::new(),
            clauses: Vec::new(),
            edits: Vec::new(),
        };
        let position = |byte: usize| text.spans.partition_point(|(from, _)| *from < byte);
        let found =
            nouns(said).into_iter().map(|noun| (position(noun.span.start)..position(noun.span.end), noun));
        text.nouns = found.filter(|(words, _)| !text.is_homonym(words)).collect();
        text.clauses = text.split();
        text
    }

    /// "Bin the apple", "that can go", "every vase bar one"
    fn is_homonym(&self, noun: &Words) -> bool {
        let has_object = self.gap(noun.end).is_empty()
            && (self
                .is(noun.end, "the a an my it them that this all every both each everything whatever what")
                || self.gap_as_written(noun.end + 1) == "_");
        noun.len() == 1
            && !self.follows(noun.start, "the a an my our every each")
            && (self.is(noun.start, "can bar") || self.is(noun.start, HOMONYMS) && has_object)
    }

    pub fn all(&self) -> Words {
        0..self.words.len()
    }

    pub fn is(&self, at: usize, list: &str) -> bool {
        self.words.get(at).is_some_and(|word| listed(list, word))
    }

    /// Whether the word before this one is in the list.
    pub fn follows(&self, at: usize, list: &str) -> bool {
        at > 0 && self.is(at - 1, list)
    }

    pub fn ends_in(&self, at: usize, ending: &str) -> bool {
        self.words.get(at).is_some_and(|word| word.len() > ending.len() + 2 && word.ends_with(ending))
    }

    /// Whether the word is one of the list in any form.
    pub fn is_form(&self, at: usize, list: &str) -> bool {
        self.is(at, list)
            || self.words.get(at).is_some_and(|word| stems(word).any(|stem| listed(list, &stem)))
    }

    pub fn has(&self, mut range: Words, list: &str) -> bool {
        range.any(|at| self.is(at, list))
    }

    pub fn has_form(&self, mut range: Words, list: &str) -> bool {
        range.any(|at| self.is_form(at, list) && self.noun_of(at).is_none())
    }

    /// Where the first of some phrases, with `|` between them, ends if it begins here.
    pub fn past(&self, at: usize, phrases: &str) -> Option<usize> {
        let end =
            |phrase: &str| phrase.split(' ').try_fold(at, |at, word| self.is(at, word).then_some(at + 1));
        phrases.split('|').find_map(end)
    }

    /// The first of some phrases in a range.
    pub fn find(&self, range: Words, phrases: &str) -> Option<Words> {
        range.clone().find_map(|at| Some(at..self.past(at, phrases).filter(|end| *end <= range.end)?))
    }

    pub fn skip(&self, at: usize, list: &str) -> usize {
        (at..self.words.len()).find(|at| !self.is(*at, list)).unwrap_or(self.words.len().max(at))
    }

    /// The punctuation before a word.
    pub fn gap(&self, at: usize) -> &str {
        self.gap_as_written(at).trim_matches([' ', '\'', '’', '_'])
    }

    pub fn gap_as_written(&self, at: usize) -> &str {
        match (at.checked_sub(1).and_then(|last| self.spans.get(last)), self.spans.get(at)) {
            (Some(last), Some(next)) => &self.said[last.1..next.0],
            _ => ".",
        }
    }

    pub fn opens_sentence(&self, at: usize) -> bool {
        self.gap(at).contains(['.', '!', '?', ';', '\n'])
    }

    pub fn sentence(&self, at: usize) -> Words {
        let start = (0..=at).rfind(|at| self.opens_sentence(*at)).unwrap_or(0);
        start..(at + 1..).find(|at| self.opens_sentence(*at)).unwrap_or(at + 1).min(self.words.len())
    }

    /// The clause of a word; a conjunction is its own.
    pub fn clause(&self, at: usize) -> Words {
        let next = self.clauses.get(self.clauses.partition_point(|clause| clause.end <= at));
        next.filter(|clause| clause.start <= at).cloned().unwrap_or(at..at + 1)
    }

    pub fn quote(&self, range: Words) -> &str {
        &self.said[self.bytes(range)]
    }

    /// Some words, and why they cannot be acted on.
    pub fn question(&self, range: Words, why: &str) -> String {
        format!("\"{}\" ({why})", self.quote(range))
    }

    fn bytes(&self, range: Words) -> Range<usize> {
        let end = range.end.min(self.spans.len());
        if range.start < end { self.spans[range.start].0..self.spans[end - 1].1 } else { 0..0 }
    }

    /// The noun that a word is part of.
    pub fn noun_of(&self, at: usize) -> Option<&(Words, Noun)> {
        let next = self.nouns.get(self.nouns.partition_point(|(words, _)| words.end <= at));
        next.filter(|(words, _)| words.start <= at)
    }

    /// The noun that begins here, after its determiners.
    pub fn noun_at(&self, at: usize) -> Option<&(Words, Noun)> {
        let at = self.skip(at, DETERMINERS);
        self.noun_of(at).filter(|(words, _)| words.start == at)
    }

    pub fn nouns_in(&self, range: Words) -> impl DoubleEndedIterator<Item = &(Words, Noun)> {
        let first = |at: usize| self.nouns.partition_point(|(words, _)| words.start < at);
        self.nouns[first(range.start)..first(range.end.max(range.start))].iter()
    }

    pub fn has_noun(&self, range: Words) -> bool {
        self.nouns_in(range).next().is_some()
    }

    /// Whether a preposition governs the noun or pronoun that begins here. That of "turn on" does not.
    pub fn is_oblique(&self, noun: usize) -> bool {
        let is_modifier = |at: &usize| {
            self.gap(at + 1).is_empty()
                && (self.is(*at, DETERMINERS) && !self.is(*at, "of")
                    || self.follows(*at, "the a an my") && self.noun_of(*at).is_none())
        };
        let start = noun - (0..noun).rev().take_while(is_modifier).count();
        let is_particle = start > 1
            && (self.is(start - 1, "on off") && self.is_form(start - 2, "turn switch power toggle put flip")
                || self.is(start - 1, "of") && self.is(start - 2, "all both each one two three rid"));
        self.follows(start, PREPOSITIONS) && self.gap(start).is_empty() && !is_particle
    }

    /// The objects that a noun may mean. A knife is no butter knife here, unless `widely`.
    pub fn objects(&self, noun: &Noun, widely: bool) -> Objects<'a> {
        let exact = noun.kind(self.room).filter(|_| !widely || !noun.numbers.is_empty());
        let is_meant = |kind: &&str| {
            exact.is_none_or(|own| own.trim_end_matches("Basin") == kind.trim_end_matches("Basin"))
        };
        let is_numbered = |object: &&ObjectView| {
            noun.numbers.is_empty()
                || noun.numbers.iter().any(|number| object.name.ends_with(&format!("_{number}")))
        };
        let kinds = noun.candidates(self.room).into_iter().filter(is_meant);
        kinds.flat_map(|kind| self.room.all(kind).iter().copied()).filter(is_numbered).collect()
    }

    /// Words that mean these objects and no others.
    pub fn names(&self, objects: &[&ObjectView]) -> String {
        let name = |object: &&ObjectView| match self.room.all(&object.kind) {
            [_] => format!("the {}", spaced(&object.kind)),
            _ => object.name.clone(),
        };
        Vec::from_iter(objects.iter().map(name)).join(" and ")
    }

    /// The robot whose name begins here, and where that ends.
    pub fn robot_at(&self, at: usize) -> Option<(String, usize)> {
        let is_name = self.noun_of(at).is_none() && !self.is(at, "number unit");
        robot(self.spans.get(at..).filter(|_| is_name)?, self.said, self.team)
            .map(|(name, length)| (name, at + length))
    }

    pub fn robots_in(&self, range: Words) -> impl Iterator<Item = (String, Words)> {
        range.filter_map(|at| self.robot_at(at).map(|(name, end)| (name, at..end)))
    }

    pub fn team(&self) -> impl Iterator<Item = &str> {
        self.team.iter().map(|robot| robot.name.as_str())
    }

    pub fn replace(&mut self, range: Words, new: String) {
        self.edits.push((self.bytes(range), new));
    }

    /// Removes some words with the conjunction or comma that ties them to the rest. "Then" stays.
    pub fn remove(&mut self, range: Words) {
        let ends = self.is(range.end, "yet though") && !self.gap(range.end + 1).is_empty();
        let range = range.start..range.end + usize::from(ends);
        let is_joint =
            |at: &usize| self.is(*at, JOINTS) && !self.is(*at, "then") && !self.opens_sentence(at + 1);
        let start = range.start - (0..range.start).rev().take_while(is_joint).count();
        let bytes = if self.opens_sentence(start) {
            let next = self.skip(range.end, "and but so");
            self.spans[start].0..self.spans.get(next).map_or(self.said.len(), |span| span.0)
        } else {
            // In "put the laptop, but not the box, on the sofa" both commas go.
            let is_inserted = !self.gap(start).is_empty()
                && !self.opens_sentence(range.end)
                && self.is(range.end, "in into on onto to go goes should must belongs");
            let end = if is_inserted { self.spans[range.end].0 } else { self.bytes(range).end };
            self.edits.push((self.spans[start - 1].1..end, if is_inserted { " " } else { "" }.to_owned()));
            return;
        };
        self.edits.push((bytes, String::new()));
    }

    pub fn edited(mut self) -> Reworded {
        let (mut new, mut done) = (Reworded::default(), 0);
        self.edits.sort_by_key(|(range, _)| range.start);
        for (range, text) in &self.edits {
            if range.end > done {
                new.push(self.said, done, range.start.max(done), None);
                new.push(self.said, range.start.max(done), range.end, Some(text));
                done = range.end;
            }
        }
        new.push(self.said, done, self.said.len(), None);
        new
    }
}
