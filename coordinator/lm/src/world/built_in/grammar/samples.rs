//! Random commands for a world, each with its meaning, for training and for tests.

use std::collections::BTreeSet;

use lamma_domains::seed::Seed;
use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, GroundAtom, Term, TypedName};

use super::generate::{generate, leaf};
use super::sorts;
use super::tree::Node;
use super::world::World;
use crate::world::effects::achievable;
use crate::world::lexicon::lines;
use crate::world::meaning::Meaning;
use crate::world::vocabulary::Vocabulary;

/// The most sentences that are generated for each one that is asked for.
const TRIES: usize = 20;

/// Up to `count` sentences. Each is kept only if it is read as the goal that it was generated from.
pub fn samples(
    vocabulary: &Vocabulary,
    facts: &BTreeSet<GroundAtom>,
    seed: u64,
    count: usize,
) -> Vec<(String, Meaning)> {
    let vocabulary = sorts::typed(vocabulary, facts);
    let world = World::new(&vocabulary, facts);
    let mut random = Seed::from(seed);
    (0..count.saturating_mul(TRIES)).filter_map(|_| world.sample(&mut random)).take(count).collect()
}

pub fn any_of<T: Clone>(all: &[T], random: &mut Seed) -> Option<T> {
    all.get(random.below(all.len().max(1))).cloned()
}

impl World<'_> {
    /// A literal that some action may bring about.
    pub(crate) fn random_goal(&self, random: &mut Seed) -> Option<Condition> {
        let domain = &self.vocabulary.domain;
        let predicate = any_of(&Vec::from_iter(&domain.predicates), random)?;
        let is_set = random.below(4) > 0;
        let args = self.random_terms(&predicate.params, random)?;
        let atom = Condition::Atom(Atom { predicate: predicate.name.clone(), args });
        achievable(domain, &predicate.name, is_set)
            .then(|| if is_set { atom } else { Condition::Not(Box::new(atom)) })
    }

    pub(crate) fn random_terms(&self, params: &[TypedName], random: &mut Seed) -> Option<Vec<Term>> {
        let value = |param| {
            any_of(&Vec::from_iter(self.vocabulary.values(param).cloned()), random).map(Term::Constant)
        };
        params.iter().map(value).collect()
    }

    fn sample(&self, random: &mut Seed) -> Option<(String, Meaning)> {
        let goal = self.random_goal(random)?;
        let mut trees = self.goal_trees(&goal);
        // The last tree is the goal in PDDL, which is no English.
        trees.pop();
        let mut tree = any_of(&trees, random)?;
        if tree[0].word.as_ref().is_some_and(|verb| verb.text == "bring") {
            tree[0] =
                leaf("verb", any_of(&Vec::from_iter(lines("move").flat_map(str::split_whitespace)), random)?);
        }
        let places: Vec<&Name> = self.names.places.iter().collect();
        match random.below(8) {
            0 => tree = [vec![Node::mark("please"), Node::mark("begged")], tree].concat(),
            1 => tree.insert(0, Node::mark("polite")),
            2 => tree.insert(0, self.name("agent", &any_of(&self.robots(), random)?)),
            3 => tree.push(self.name("by", &any_of(&self.robots(), random)?)),
            4 => tree.push(self.name("via", any_of(&places, random)?)),
            _ => {}
        }
        let text = generate("Clause", &tree, Some(random))?;
        let meaning = self.sure(&text).filter(|it| it.steps.last().is_some_and(|last| last.goal == goal))?;
        Some((text, meaning))
    }
}
