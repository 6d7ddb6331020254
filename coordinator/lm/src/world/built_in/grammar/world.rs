//! A world as the grammar sees it: its names, its words, and where things are. A [`World`] is built from the
//! vocabulary and the current facts for each instruction; the grammar's other files add methods to it.
//!
//! A *frame* is a way to ask for something: a predicate, an action or a phrase of `world.toml`, with its key
//! words and parameters. `Word::is_a` tests for a word class of the lexicon.

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet, HashMap};

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom, Term, TypedName};

use super::frames::{Frame, Source, frames};
use super::group::Group;
use super::names::Names;
use crate::world::effects::is_static;
use crate::world::lexicon::items;
use crate::world::stem::stem;
use crate::world::vocabulary::Vocabulary;
use crate::world::words::{Word, words};

/// Why a phrase has no meaning.
#[derive(Clone, Debug, PartialEq)]
pub enum Unread {
    /// It refers to something that has not been said.
    Context,
    /// Hardly anyone means the words this way, so there is nothing to explain.
    Unlikely,
    Because(String),
}

impl<T: Into<String>> From<T> for Unread {
    fn from(why: T) -> Self {
        Unread::Because(why.into())
    }
}

pub struct World<'a> {
    pub vocabulary: &'a Vocabulary,
    pub facts: &'a BTreeSet<GroundAtom>,
    pub names: Names,
    pub frames: Vec<Frame>,
    /// The words of the names of predicates, functions and actions.
    pub terms: Vec<Word>,
    /// The words of predicates and actions that ask for a change.
    verbs: Vec<Word>,
    /// The name of each predicate, function and action in words, and its comment.
    spelt: BTreeMap<Name, [Vec<Word>; 2]>,
    /// The stems of comments.
    described: BTreeSet<String>,
    containers: OnceCell<BTreeMap<Name, Vec<Name>>>,
    relatives: OnceCell<BTreeMap<Name, Vec<Name>>>,
    /// What a read-back calls the objects that do not go by their names in PDDL.
    pub shown: BTreeMap<Name, String>,
    /// The words of the standing rule that is read, if its descriptions are kept.
    pub rule: Option<Vec<Word>>,
    /// Noun phrases that need no context, by their keys.
    pub groups: RefCell<HashMap<u64, Result<Group, Unread>>>,
}

impl<'a> World<'a> {
    pub fn new(vocabulary: &'a Vocabulary, facts: &'a BTreeSet<GroundAtom>) -> Self {
        let domain = &vocabulary.domain;
        let frames = frames(vocabulary);
        let named = frames.iter().filter(|frame| frame.is_action || frame.source != Source::Comment);
        let functions = domain.functions.iter().flat_map(|function| words(function.name.as_str()));
        let terms = frames
            .iter()
            .filter(|it| it.source != Source::Comment || it.is_action)
            .flat_map(|frame| frame.keys.clone())
            .chain(functions)
            .collect();
        let verb_keys = |frame: &Frame| {
            let count = if frame.source == Source::Predicate { frame.keys.len() } else { 1 };
            let is_verb = |(at, key): &(usize, &Word)| *at < count || key.is("on off");
            Vec::from_iter(frame.keys.iter().enumerate().filter(is_verb).map(|(_, key)| key.clone()))
        };
        let changing = named.filter(|frame| !frame.is_place() && !is_static(domain, &frame.name));
        let verbs = changing.flat_map(verb_keys).collect();
        let declared =
            frames.iter().map(|frame| &frame.name).chain(domain.functions.iter().map(|it| &it.name));
        let comment = |name: &Name| vocabulary.comments.get(name).map_or("", String::as_str);
        let spelt = BTreeMap::from_iter(
            declared.map(|name| (name.clone(), [name.as_str(), comment(name)].map(words))),
        );
        let described =
            spelt.values().flat_map(|[_, comment]| comment).map(|word| word.stem.clone()).collect();
        let names = Names::new(vocabulary);
        let (containers, relatives, groups) = Default::default();
        World {
            vocabulary,
            facts,
            names,
            frames,
            terms,
            verbs,
            spelt,
            described,
            containers,
            relatives,
            shown: BTreeMap::new(),
            rule: None,
            groups,
        }
    }

    pub(crate) fn words_of(&self, name: &Name) -> &[Word] {
        self.spelt.get(name).map_or(&[], |[own, _]| own)
    }

    /// The words of a name and of its comment.
    pub(crate) fn description(&self, name: &Name) -> Vec<&Word> {
        self.spelt.get(name).into_iter().flatten().flatten().collect()
    }

    /// Whether a word is of a predicate, a function or an action, or akin to one.
    pub(crate) fn is_term(&self, word: &Word) -> bool {
        let is_small = ["function", "boundary", "particle", "negation"].iter().any(|class| word.is_a(class));
        let measures = || {
            word.measures().any(|line| self.terms.iter().any(|it| it.measures_named().any(|own| own == line)))
        };
        !is_small
            && word.value().is_none()
            && (self.terms.iter().any(|term| term.agreement(word).is_some())
                || !word.is_degree() && measures())
    }

    /// Whether a word can have a part in the meaning of a clause.
    pub(crate) fn is_word(&self, word: &Word) -> bool {
        let is_small =
            ["function", "boundary", "particle", "loaded", "manner"].iter().any(|class| word.is_a(class));
        let measures = !self.vocabulary.domain.functions.is_empty() && word.measures().next().is_some();
        let is_kind = self.names.kinds.get(std::slice::from_ref(word)).is_some_and(|(cost, _)| *cost == 0);
        self.is_term(word)
            || !is_small
                && word.value().is_none()
                && (self.described.contains(&word.stem) && !is_kind || measures && !word.is_degree())
    }

    /// Whether a word says what some objects are for good, as "porcelain" does.
    pub(crate) fn is_sort(&self, word: &Word) -> bool {
        let is_its =
            |frame: &&Frame| frame.params.len() == 1 && frame.keys.iter().any(|key| key.stem == word.stem);
        self.frames
            .iter()
            .filter(is_its)
            .any(|it| it.source == Source::Predicate && is_static(&self.vocabulary.domain, &it.name))
    }

    /// Whether a word asks for a change of its own in this world.
    pub(crate) fn is_own_verb(&self, word: &Word) -> bool {
        self.verbs.iter().any(|verb| verb.agreement(word).is_some())
    }

    /// Whether it is a form of any verb that can be understood here.
    pub(crate) fn is_verb(&self, word: &Word) -> bool {
        let has_numbers = !self.vocabulary.domain.functions.is_empty();
        let is_phrasal = || {
            items("phrasal").any(|item| item[0].get(..1) == word.stem.get(..1) && stem(item[0]) == word.stem)
        };
        !["function", "particle"].iter().any(|class| word.is_a(class))
            && (["move", "halt", "light", "remove"].iter().any(|class| word.is_a(class))
                || has_numbers
                    && (word.is_a("adjust")
                        || word.direction().is_some() && !word.is("more less most least"))
                || self.is_own_verb(word)
                || is_phrasal())
    }

    pub(crate) fn is_robot(&self, object: &Name) -> bool {
        self.vocabulary.robots.contains(object)
    }

    pub fn objects(&self) -> impl Iterator<Item = &'a Name> + use<'a> {
        self.vocabulary.objects.declared.iter().map(|object| &object.name)
    }

    pub fn robots(&self) -> Vec<Name> {
        self.objects().filter(|object| self.is_robot(object)).cloned().collect()
    }

    /// Every way to give the objects to parameters of their types.
    pub(crate) fn placings(&self, params: &[TypedName], objects: &[&Name]) -> Vec<Vec<usize>> {
        let Some((last, earlier)) = objects.split_last() else { return vec![Vec::new()] };
        let extend = |taken: Vec<usize>| {
            let free = (0..params.len())
                .filter(|at| !taken.contains(at) && self.vocabulary.fits(last, &params[*at]));
            Vec::from_iter(free.map(|at| [&taken[..], &[at]].concat()))
        };
        self.placings(params, earlier).into_iter().flat_map(extend).collect()
    }

    pub(crate) fn holds(&self, condition: &Condition) -> bool {
        self.vocabulary.state(self.facts).holds(condition)
    }

    pub(crate) fn facts_of(&self, predicate: &Name) -> impl Iterator<Item = &'a GroundAtom> + use<'a> {
        let first = GroundAtom { predicate: predicate.clone(), args: Vec::new() };
        self.facts.range(first.clone()..).take_while(move |fact| fact.predicate == first.predicate)
    }

    /// What an object is in, at or held by, the nearest first.
    pub(crate) fn containers(&self, object: &Name) -> Vec<&Name> {
        const DEEPEST: usize = 8;
        let direct = self.containers.get_or_init(|| self.direct_containers());
        let mut found = Vec::from_iter(direct.get(object).into_iter().flatten());
        for at in 0..DEEPEST {
            let outer =
                found.get(at).filter(|inner| !self.is_robot(inner)).and_then(|inner| direct.get(*inner));
            found.extend(outer.into_iter().flatten().filter(|outer| *outer != object));
        }
        found
    }

    /// The objects with which an object shares a fact of two arguments.
    pub(crate) fn related(&self, object: &Name) -> Vec<&Name> {
        let relatives = self.relatives.get_or_init(|| {
            let mut all: BTreeMap<_, Vec<_>> = BTreeMap::new();
            for fact in self.facts {
                if let [one, other] = &fact.args[..] {
                    all.entry(one.clone()).or_default().push(other.clone());
                    all.entry(other.clone()).or_default().push(one.clone());
                }
            }
            all
        });
        relatives.get(object).into_iter().flatten().collect()
    }

    fn direct_containers(&self) -> BTreeMap<Name, Vec<Name>> {
        let mut direct: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for frame in self.frames.iter().filter(|frame| frame.is_place()) {
            let is_reversed = frame.literals[0].0.args[0] != Term::Variable(frame.params[0].name.clone());
            for fact in self.facts_of(&frame.name) {
                let [one, other] = &fact.args[..] else { continue };
                // A robot is not in what it holds.
                let holds = self.is_robot(one) && !self.names.places.contains(other);
                let (inner, outer) = if is_reversed || holds { (other, one) } else { (one, other) };
                direct.entry(inner.clone()).or_default().push(outer.clone());
            }
        }
        direct
    }
}
