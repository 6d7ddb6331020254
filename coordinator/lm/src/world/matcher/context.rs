//! A world as the matcher reads it.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_pddl::internal::State;

use super::frames::{Frame, frames};
use super::items::Mention;
use super::mentions::Index;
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
