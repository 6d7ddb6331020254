//! The objects and actions that some words may mean: by spelling, by abbreviation, or by the encoder's word vectors.

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use lamma_network::algebra::dot;
use lamma_pddl::Name;

use super::tagger::{ACTION, FIXED, MOVABLE, ROBOT, Tagger};
use crate::world::WorldRequest;
use crate::world::effects::{achievable, effects};
use crate::world::words::{Word, words};

/// Words that tell nothing about which object is meant.
const DETERMINERS: &str = "the my this that some our your his her both of number no";
const ORDINALS: [&str; 5] = ["first", "second", "third", "fourth", "fifth"];
/// A worse match is no candidate.
const LEAST_SCORE: f32 = 0.25;
/// The least score of an object that has more than its number in common with a phrase.
const SHARED_NOUN: f32 = 0.75;
/// What a score of nought would cost.
const COST: f32 = 4.0;
const MOST_CANDIDATES: usize = 3;

/// A name as indices into [`Names::words`], and its numbers.
#[derive(Default)]
struct Spelling {
    words: Vec<usize>,
    numbers: Vec<usize>,
}

struct Object<'a> {
    name: &'a Name,
    /// [`ROBOT`], [`MOVABLE`] or [`FIXED`].
    kind: usize,
    spellings: Vec<Spelling>,
    /// The words for its types.
    types: Vec<usize>,
}

/// A name, and how badly it matches.
pub type Candidate<'a> = (&'a Name, f32);

pub struct Names<'a> {
    request: &'a WorldRequest<'a>,
    tagger: &'static Tagger,
    /// The distinct words of all names, each with what the world uses it for.
    words: Vec<(Word, usize)>,
    by_stem: BTreeMap<String, usize>,
    objects: Vec<Object<'a>>,
    /// Each action with its name, and with the names of the predicates that it makes true.
    actions: Vec<(&'a Name, Vec<Spelling>)>,
    vectors: OnceCell<Vec<Vec<f32>>>,
    likenesses: RefCell<BTreeMap<String, Rc<[f32]>>>,
}

/// The objects whose place some action changes, and the others of their types.
fn movable<'a>(request: &WorldRequest<'a>) -> BTreeSet<&'a Name> {
    let vocabulary = request.vocabulary;
    let domain = &vocabulary.domain;
    let changes = |name: &&Name| achievable(domain, name, true) && achievable(domain, name, false);
    let places =
        domain.predicates.iter().filter(|it| it.params.len() == 2).map(|it| &it.name).filter(changes);
    let subjects =
        BTreeMap::from_iter(places.map(|name| (name, usize::from(vocabulary.has_place_first(name)))));
    let placed = request.facts.iter().filter_map(|fact| fact.args.get(*subjects.get(&fact.predicate)?));
    let mut found = BTreeSet::from_iter(placed);
    if !domain.types.is_empty() {
        let types = Vec::from_iter(BTreeSet::from_iter(
            found.iter().filter_map(|it| vocabulary.objects.types.get(*it)),
        ));
        found.extend(
            vocabulary.objects.types.iter().filter(|(_, own)| types.contains(own)).map(|(name, _)| name),
        );
    }
    found
}

/// Whether one letter is added, dropped, changed or swapped with the next.
fn is_typo(a: &str, b: &str) -> bool {
    let start = a.bytes().zip(b.bytes()).take_while(|(a, b)| a == b).count();
    let (a, b) = (&a.as_bytes()[start..], &b.as_bytes()[start..]);
    let end = a.iter().rev().zip(b.iter().rev()).take_while(|(a, b)| a == b).count();
    match (&a[..a.len() - end], &b[..b.len() - end]) {
        ([] | [_], [] | [_]) => true,
        ([a, b], [c, d]) => a == d && b == c,
        _ => false,
    }
}

fn mean(values: impl ExactSizeIterator<Item = f32>) -> f32 {
    let count = values.len().max(1) as f32;
    values.sum::<f32>() / count
}

/// How like each word of the world some words are.
struct Said(Vec<Rc<[f32]>>);

impl Said {
    /// How well a word of a name is among them.
    fn has(&self, word: usize) -> f32 {
        self.0.iter().map(|likeness| likeness[word]).fold(0.0, f32::max)
    }

    /// How well each of them is among the words of a name.
    fn among<'s>(
        &'s self,
        name: &'s [usize],
    ) -> impl ExactSizeIterator<Item = f32> + DoubleEndedIterator + 's {
        self.0.iter().map(|likeness| name.iter().map(|&word| likeness[word]).fold(0.0, f32::max))
    }
}

impl<'a> Names<'a> {
    pub fn new(request: &'a WorldRequest<'a>, tagger: &'static Tagger) -> Self {
        let vocabulary = request.vocabulary;
        let mut names = Names {
            request,
            tagger,
            words: Vec::new(),
            by_stem: BTreeMap::new(),
            objects: Vec::new(),
            actions: Vec::new(),
            vectors: OnceCell::new(),
            likenesses: RefCell::default(),
        };
        let movable = movable(request);
        let mut type_words: BTreeMap<(&Name, usize), Vec<usize>> = BTreeMap::new();
        for (name, types) in &vocabulary.objects.types {
            let kind = match () {
                () if vocabulary.robots.contains(name) => ROBOT,
                () if movable.contains(name) => MOVABLE,
                () => FIXED,
            };
            let spellings = vocabulary.spellings(name).map(|text| names.spell(text, kind)).collect();
            let mut own = Vec::new();
            for parent in types.iter().filter(|parent| **parent != "object") {
                let spell =
                    || vocabulary.spellings(parent).flat_map(|text| names.spell(text, kind).words).collect();
                own.extend(type_words.entry((parent, kind)).or_insert_with(spell).iter());
            }
            names.objects.push(Object { name, kind, spellings, types: own });
        }
        for action in &vocabulary.domain.actions {
            let added = effects(&action.effect)
                .into_iter()
                .filter(|(atom, is_added)| *is_added && atom.args.len() == 1);
            let texts = std::iter::once(&action.name).chain(added.map(|(atom, _)| &atom.predicate));
            let spellings = texts.map(|text| names.spell(text.as_str(), ACTION)).collect();
            names.actions.push((&action.name, spellings));
        }
        names
    }

    fn spell(&mut self, text: &str, kind: usize) -> Spelling {
        let mut spelling = Spelling::default();
        for word in words(text) {
            if let Some(number) = word.number() {
                spelling.numbers.push(number);
                continue;
            }
            let at = *self.by_stem.entry(word.stem.clone()).or_insert(self.words.len());
            if at == self.words.len() {
                self.words.push((word, 0));
            }
            self.words[at].1 |= kind;
            spelling.words.push(at);
        }
        spelling
    }

    /// What the world uses a word for. A single letter may stand for a name that it begins.
    pub(crate) fn marks(&self, word: &Word) -> usize {
        match self.by_stem.get(&word.stem) {
            Some(&at) => self.words[at].1,
            None if word.text.len() == 1 && !word.is("a i") => {
                let begun = self.words.iter().filter(|(known, _)| known.text.starts_with(&word.text));
                begun.fold(0, |marks, (_, kind)| marks | kind) & !ACTION
            }
            None => 0,
        }
    }

    /// How like each word of the world a word is, from 0 to 1.
    fn likeness(&self, word: &Word) -> Rc<[f32]> {
        let compute = || {
            let vectors = self
                .vectors
                .get_or_init(|| self.words.iter().map(|(it, _)| self.tagger.vector(it)).collect());
            let vector = self.tagger.vector(word);
            let is_known = self.by_stem.contains_key(&word.stem);
            let like = |((known, _), other): (&(Word, usize), &Vec<f32>)| {
                let (a, b) = (known.text.as_str(), word.text.as_str());
                // Unrelated words have a cosine of about 0.15, and close synonyms one of 0.8.
                let by_meaning =
                    ((dot(&vector, other) - 0.15) / 0.65).clamp(0.0, 1.0) * if is_known { 0.6 } else { 0.9 };
                let by_spelling = match () {
                    () if known.stem == word.stem => 1.0,
                    () if a.len().min(b.len()) > 3 && is_typo(a, b) && !is_known => 0.85,
                    () if a.starts_with(b) || b.starts_with(a) => 0.75,
                    () if a.len().min(b.len()) > 2 && (a.ends_with(b) || b.ends_with(a)) => 0.7,
                    () => 0.0,
                };
                by_meaning.max(by_spelling)
            };
            self.words.iter().zip(vectors).map(like).collect()
        };
        self.likenesses.borrow_mut().entry(word.text.clone()).or_insert_with(compute).clone()
    }

    /// The objects that one noun phrase may mean, the likeliest first. Objects of the `kinds` are preferred, and so are
    /// those that the rest of the `sentence` fits: "the table in the kitchen".
    pub fn objects(&self, phrase: &[Word], kinds: usize, sentence: &[Word]) -> Vec<Candidate<'a>> {
        let ordinal = |word: &Word| ORDINALS.iter().position(|it| *it == word.text).map(|at| at + 1);
        // In "the red one", "one" is no number.
        let is_one =
            |word: &&Word| word.is("1") && word.is_spelt_number() && phrase[0].is("the") && phrase.len() > 2;
        let phrase = Vec::from_iter(phrase.iter().filter(|word| !is_one(word)));
        let numbers = Vec::from_iter(phrase.iter().filter_map(|word| word.number().or(ordinal(word))));
        let is_content = |(at, word): &(usize, &&Word)| {
            let is_article = word.is("a an") && *at == 0;
            word.number().is_none() && ordinal(word).is_none() && !word.is(DETERMINERS) && !is_article
        };
        let said =
            Said(phrase.iter().enumerate().filter(is_content).map(|(_, word)| self.likeness(word)).collect());
        let around =
            BTreeSet::from_iter(sentence.iter().filter_map(|word| self.by_stem.get(&word.stem).copied()));
        let related = self.related_to(&around);
        let score = |object: &Object<'_>| {
            let of = |spelling| self.score(&said, &numbers, spelling, object, &around);
            let best = object.spellings.iter().map(of).fold(0.0, f32::max);
            let bonus = if related.contains(object.name) { 0.05 } else { 0.0 };
            match object.kind & kinds {
                // Its number alone does not make a robot of "crate 2".
                0 if !numbers.is_empty() && best < SHARED_NOUN => 0.0,
                0 => best * 0.65,
                _ => best + bonus * best,
            }
        };
        let scored = self.objects.iter().map(|object| (object.name, score(object)));
        let mut found = Vec::from_iter(scored.filter(|(_, score)| *score >= LEAST_SCORE));
        found.sort_by(|a, b| b.1.total_cmp(&a.1));
        // Beside a name that is said in full, others would only be noise.
        let least = found.first().map_or(0.0, |(_, best)| if *best >= 1.0 { 0.9 } else { best / 2.0 });
        found.retain(|(_, score)| *score >= least);
        found.into_iter().take(MOST_CANDIDATES).map(|(name, score)| (name, COST * (1.05 - score))).collect()
    }

    fn score(
        &self,
        said: &Said,
        numbers: &[usize],
        name: &Spelling,
        object: &Object<'_>,
        around: &BTreeSet<usize>,
    ) -> f32 {
        if !numbers.is_empty() && numbers != name.numbers {
            return 0.0;
        }
        let all = [&name.words[..], &object.types].concat();
        let recall = mean(
            name.words.iter().map(|word| said.has(*word).max(if around.contains(word) { 0.6 } else { 0.0 })),
        );
        let head = said.among(&all).next_back().unwrap_or(0.0);
        let precision = mean(said.among(&all));
        let score =
            (0.5 * recall + 0.3 * head + 0.2 * precision).min(1.5 * said.among(&all).fold(0.0, f32::max));
        match (numbers.is_empty(), name.numbers.is_empty()) {
            (true, true) => score,
            (true, false) => 0.5 * score,
            // The number says much, whatever the noun.
            (false, _) if said.0.is_empty() => 0.85,
            (false, _) => 0.5 + 0.5 * score.max(0.9 * head),
        }
    }

    /// The objects that share a fact with one whose whole name is among these words.
    fn related_to(&self, around: &BTreeSet<usize>) -> BTreeSet<&'a Name> {
        let is_said =
            |it: &Spelling| it.numbers.is_empty() && it.words.iter().all(|word| around.contains(word));
        let named = BTreeSet::from_iter(
            self.objects.iter().filter(|it| it.spellings.iter().any(is_said)).map(|it| it.name),
        );
        let facts =
            self.request.facts.iter().filter(|fact| fact.args.iter().skip(1).any(|arg| named.contains(arg)));
        facts.filter_map(|fact| fact.args.first()).collect()
    }

    pub(crate) fn kind_of(&self, name: &Name) -> usize {
        self.objects.iter().find(|object| object.name == name).map_or(0, |object| object.kind)
    }

    /// The actions on an object that a verb may mean, the likeliest first.
    pub(crate) fn actions(&self, verb: &[Word], object: Option<&Name>) -> Vec<Candidate<'a>> {
        let vocabulary = self.request.vocabulary;
        let said = Said(verb.iter().map(|word| self.likeness(word)).collect());
        let takes = |name: &Name| {
            let action = vocabulary.domain.actions.iter().find(|action| action.name == *name);
            let mut params = action.into_iter().flat_map(|action| &action.params);
            params.any(|param| object.is_none_or(|object| vocabulary.fits(object, param)))
        };
        let score = |name: &Spelling| {
            0.5 * mean(name.words.iter().map(|word| said.has(*word))) + 0.5 * mean(said.among(&name.words))
        };
        let fitting = self.actions.iter().filter(|(name, _)| takes(name));
        let mut found =
            Vec::from_iter(fitting.map(|(name, all)| (*name, all.iter().map(score).fold(0.0, f32::max))));
        found.retain(|(_, score)| *score >= LEAST_SCORE / 2.0);
        found.sort_by(|a, b| b.1.total_cmp(&a.1));
        found
            .into_iter()
            .take(MOST_CANDIDATES + 1)
            .map(|(name, score)| (name, COST * (1.05 - score)))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_typo_is_one_edit() {
        for (a, b) in [("kitchen", "kitchn"), ("shelf", "shlef"), ("table", "tabke"), ("été", "éte")] {
            assert_eq!(is_typo(a, b), a.is_ascii(), "{a} {b}");
        }
        assert!(!is_typo("table", "cabin"));
    }
}
