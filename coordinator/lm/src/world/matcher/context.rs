//! A world as the matcher reads it.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_pddl::internal::State;

use super::choices::Choices;
use super::frames::{Frame, frames};
use super::items::{Item, Mention};
use super::lexicon::{DETERMINERS, JOINTS, LOGIC, NEGATIONS, OPERATORS, PRONOUNS, is_common, is_motion};
use super::measures::direction;
use super::mentions::Index;
use super::paraphrases::Glossary;
use crate::world::effects::is_static;
use crate::world::vocabulary::Vocabulary;
use crate::world::words::Word;

pub struct Matcher<'a> {
    pub vocabulary: &'a Vocabulary,
    pub facts: &'a BTreeSet<GroundAtom>,
    pub index: Index,
    pub frames: Vec<Frame>,
}

impl<'a> Matcher<'a> {
    pub fn new(vocabulary: &'a Vocabulary, facts: &'a BTreeSet<GroundAtom>) -> Self {
        let index = Index::new(vocabulary, facts);
        Self { vocabulary, facts, frames: frames(vocabulary, &index), index }
    }

    pub fn state(&self) -> State<'a> {
        self.vocabulary.state(self.facts)
    }

    /// Whether a predicate or an action has this word.
    pub fn is_verb(&self, word: &Word) -> bool {
        self.frames.iter().any(|frame| !frame.is_place() && frame.knows(word))
    }

    /// Whether a word names an action, or something that actions change.
    pub fn is_deed(&self, word: &Word) -> bool {
        let changes = |frame: &&Frame| !frame.is_place() && !is_static(&self.vocabulary.domain, &frame.name);
        !word.is("on off") && self.frames.iter().filter(changes).any(|frame| frame.knows(word))
    }

    /// Whether a word means nothing to the world or to the grammar.
    pub fn is_foreign(&self, word: &Word) -> bool {
        let is_grammar =
            [DETERMINERS, JOINTS, LOGIC, NEGATIONS, PRONOUNS, OPERATORS].iter().any(|list| word.is(list));
        word.text.starts_with(char::is_alphabetic)
            && !(is_grammar
                || is_common(word)
                || direction(word).is_some()
                || self.index.is_own(word)
                || self.is_verb(word))
    }

    /// The words with the names of objects read.
    pub fn names(&self, said: &[Word], choices: &mut Choices) -> Vec<Item> {
        self.index.items(
            said,
            |word| {
                self.is_verb(word)
                    || is_motion(word)
                    || self.index.is_own(word) && !self.index.is_type(&word.stem)
                    || direction(word).is_some()
            },
            choices,
        )
    }

    pub fn are_places(&self, mention: &Mention) -> bool {
        !mention.objects.is_empty() && mention.objects.iter().all(|it| self.index.places.contains(it))
    }

    pub fn are_robots(&self, mention: &Mention) -> bool {
        !mention.objects.is_empty() && mention.objects.iter().all(|it| self.vocabulary.robots.contains(it))
    }

    /// The robots other than these.
    pub fn other_robots(&self, robots: &[Name]) -> Vec<Name> {
        self.vocabulary.robots.iter().filter(|robot| !robots.contains(robot)).cloned().collect()
    }

    /// The facts that say where an object is.
    pub fn places_of(&self, object: &Name) -> Vec<&'a GroundAtom> {
        let frames = self.frames.iter().filter(|frame| frame.is_place());
        frames
            .flat_map(|frame| self.facts_of(&frame.name))
            .filter(|fact| fact.args.first() == Some(object))
            .collect()
    }

    pub fn facts_of(&self, predicate: &Name) -> impl Iterator<Item = &'a GroundAtom> {
        let first = GroundAtom { predicate: predicate.clone(), args: Vec::new() };
        self.facts.range(first..).take_while(move |fact| fact.predicate == *predicate)
    }
}

impl Glossary for Matcher<'_> {
    fn is_name(&self, word: &Word) -> bool {
        self.index.is_name(word)
    }

    fn is_verb(&self, word: &Word) -> bool {
        self.is_deed(word)
    }

    fn is_own(&self, word: &Word) -> bool {
        Glossary::is_own(&self.index, word)
    }
}
