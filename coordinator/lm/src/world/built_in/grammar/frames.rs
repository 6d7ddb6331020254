//! The ways to ask for something in a world: its phrases, predicates and actions, and plain movement.

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Domain, Signature, Term, TypedName};

use super::senses::phrasal_readings;
use super::tree::Cost;
use crate::world::effects::{achievable, effects, is_static};
use crate::world::vocabulary::Vocabulary;
use crate::world::words::{Word, words};

/// Where a frame comes from. Of two that fit equally well, the earlier wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Source {
    Phrase,
    Predicate,
    /// A predicate that says where something is.
    Location,
    Action,
    /// Another predicate that takes an object from where it was: `installed`, `has`.
    Relation,
    Comment,
}

pub struct Frame {
    pub source: Source,
    /// The predicate or action.
    pub name: Name,
    /// The words of its name or phrase.
    pub words: Vec<Word>,
    /// Those that are neither types nor function words.
    pub keys: Vec<Word>,
    /// Words that may accompany them.
    pub context: Vec<Word>,
    pub params: Vec<TypedName>,
    pub literals: Vec<(Atom, bool)>,
    pub is_action: bool,
    /// How many of the first parameters a clause has to fill.
    pub required: usize,
}

/// How a frame accounts for every word of a clause.
pub struct Fit<'a> {
    pub frame: &'a Frame,
    pub cost: Cost,
    /// False if the words ask for its opposite.
    pub wanted: bool,
}

pub fn frames(vocabulary: &Vocabulary) -> Vec<Frame> {
    let domain = &vocabulary.domain;
    let mut all = Vec::new();
    for (predicate, phrase) in &vocabulary.phrases {
        let mut frame = Frame::of_predicate(Source::Phrase, predicate, phrase, vocabulary);
        let mut order = Vec::from_iter(predicate.params.iter().zip(0..));
        order.sort_by_key(|(_, at)| phrase.find(&format!("{{{at}}}")).unwrap_or(usize::MAX));
        frame.params = order.into_iter().map(|(param, _)| param.clone()).collect();
        frame.required = phrase.matches('{').count();
        all.push(frame);
    }
    for predicate in &domain.predicates {
        let frame = |source, text: &str| Frame::of_predicate(source, predicate, text, vocabulary);
        all.push(frame(Source::Predicate, predicate.name.as_str()));
        // Only a change that cannot be undone is sure to be what its comment describes: "clear of debris".
        let is_plain = |comment: &&String| !words(comment).iter().any(|word| word.is_a("negation"));
        let comment = vocabulary.comments.get(&predicate.name).filter(is_plain);
        let comment = comment.filter(|_| !achievable(domain, &predicate.name, false));
        all.extend(comment.map(|comment| frame(Source::Comment, comment)));
        if let Some(source) = place_source(predicate, vocabulary) {
            let mut frame = frame(source, predicate.name.as_str());
            if vocabulary.has_place_first(&predicate.name) {
                frame.params.reverse();
            }
            all.push(frame);
        }
    }
    for action in &domain.actions {
        all.push(Frame::of_action(Source::Action, action, action.name.as_str(), vocabulary));
        // A comment such as "Irrigate one plant" begins with another verb for the action.
        let comment = vocabulary.comments.get(&action.name).map(|comment| words(comment)).unwrap_or_default();
        if let [verb, article, ..] = &comment[..]
            && article.is("a an the 1")
            && !["move", "light", "loaded", "function", "boundary", "negation"]
                .iter()
                .any(|class| verb.is_a(class))
        {
            all.push(Frame::of_action(Source::Comment, action, &verb.text, vocabulary));
        }
    }
    all
}

fn place_source(predicate: &Signature, vocabulary: &Vocabulary) -> Option<Source> {
    let domain = &vocabulary.domain;
    let [thing, _] = &predicate.params[..] else { return None };
    let is_location = |it: &Signature| {
        let is_named_so = words(it.name.as_str()).iter().any(|word| word.is_a("location"));
        it.params.len() == 2 && (is_named_so || vocabulary.is_position(&it.name))
    };
    // Of something that can be moved, a fixed place such as `belongs-in` is not where it is.
    let moves_it = |other: &Signature| {
        is_location(other)
            && !is_static(domain, &other.name)
            && vocabulary.values(thing).all(|it| vocabulary.fits(it, &other.params[0]))
    };
    let is_fixed = is_static(domain, &predicate.name);
    if is_location(predicate) && !(is_fixed && domain.predicates.iter().any(moves_it)) {
        return Some(Source::Location);
    }
    displaces(domain, &predicate.name).then_some(Source::Relation)
}

/// Whether reaching a predicate takes one of its objects from somewhere.
fn displaces(domain: &Domain, predicate: &Name) -> bool {
    domain.actions.iter().map(|action| effects(&action.effect)).any(|all| {
        let added = all.iter().filter(|(new, set)| *set && new.predicate == *predicate);
        let moved = Vec::from_iter(added.flat_map(|(new, _)| &new.args));
        all.iter()
            .any(|(old, set)| !set && old.args.len() > 1 && old.args.iter().any(|arg| moved.contains(&arg)))
    })
}

impl Frame {
    fn new(source: Source, name: &Name, text: &str, params: &[TypedName], vocabulary: &Vocabulary) -> Self {
        let mut own = words(text);
        own.retain(|word| word.number().is_none());
        let own = phrasal_readings(&own).swap_remove(0);
        let types = params.iter().flat_map(|param| &param.types).filter(|kind| *kind != name);
        let types = Vec::from_iter(types.flat_map(|kind| words(kind.as_str())));
        let is_key = |(at, word): &(usize, &Word)| {
            let is_verb = *at == 0 && source != Source::Predicate || word.is_past();
            let is_switch = word.text == "on" && (params.len() < 2 || own[0].is_a("light") || own.len() == 1);
            let is_type = types.iter().any(|kind| kind.stem == word.stem);
            let is_small = word.is_a("function") || word.is_a("negation");
            is_switch || !is_small && (is_verb || !is_type)
        };
        let keys = own.iter().enumerate().filter(is_key).map(|(_, word)| word.clone()).collect();
        let comment = vocabulary.comments.get(name).map(|comment| words(comment)).unwrap_or_default();
        let mut context = [own.clone(), comment, types].concat();
        context.retain(|word| !word.is_a("function") && !word.is_a("boundary") && !word.is_a("particle"));
        let (name, params) = (name.clone(), params.to_vec());
        Frame {
            source,
            name,
            words: own,
            keys,
            context,
            params,
            literals: Vec::new(),
            is_action: false,
            required: 0,
        }
    }

    fn of_predicate(source: Source, predicate: &Signature, text: &str, vocabulary: &Vocabulary) -> Self {
        let args = predicate.params.iter().map(|param| Term::Variable(param.name.clone())).collect();
        let literals = vec![(Atom { predicate: predicate.name.clone(), args }, true)];
        Frame { literals, ..Frame::new(source, &predicate.name, text, &predicate.params, vocabulary) }
    }

    fn of_action(source: Source, action: &Action, text: &str, vocabulary: &Vocabulary) -> Self {
        let is_bound = |term: &Term| match term {
            Term::Variable(name) => action.params.iter().any(|param| param.name == *name),
            Term::Constant(_) => true,
        };
        let mut frame = Frame::new(source, &action.name, text, &action.params, vocabulary);
        for (atom, set) in
            effects(&action.effect).into_iter().filter(|(atom, _)| atom.args.iter().all(is_bound))
        {
            frame.literals.push((atom.clone(), set));
            // "Repair the hole", "disconnect ground power"
            let own = words(atom.predicate.as_str()).into_iter();
            frame.context.extend(own.filter(|word| !word.is_a("function") && !word.is_a("particle")));
        }
        Frame { is_action: true, ..frame }
    }

    pub(crate) fn is_place(&self) -> bool {
        matches!(self.source, Source::Location | Source::Relation)
    }

    /// Whether the words ask for this frame or its opposite. `is_verb` tells the words that ask for something else.
    pub(crate) fn fit(&self, said: &[Word], is_verb: &dyn Fn(&Word) -> bool) -> Option<Fit<'_>> {
        let (mut cost, mut wanted) = self.keys_in(said)?;
        let is_own = |word: &Word| self.words.iter().any(|own| own.stem == word.stem);
        let has_light_verb = said.iter().any(|word| word.is_a("light"));
        let mut removes = false;
        for word in said.iter().filter(|word| self.keys.iter().all(|key| key.agreement(word).is_none())) {
            let is_off = word.is("off away");
            cost += if is_own(word) || word.is_a("light") {
                0
            } else if !self.is_action && (is_off || word.is_a("remove")) {
                // "Take the net off", but "sand it off" undoes nothing.
                removes = true;
                if word.is_a("remove") || has_light_verb || said[0].is_plural() { 1 } else { return None }
            } else if is_off {
                if has_light_verb { return None } else { 2 }
            } else if word.is_a("particle") {
                let is_contrary =
                    |own: &Word| own.direction().zip(word.direction()).is_some_and(|(a, b)| a != b);
                if self.words.iter().filter(|own| own.is_a("particle")).any(is_contrary) {
                    return None;
                } else {
                    1
                }
            } else if word.is_a("move") && self.words.last().is_some_and(|last| last.is_a("location")) {
                0
            } else if word.is_a("part")
                || self.context.iter().any(|it| it.stem == word.stem) && !is_verb(word)
            {
                1
            } else {
                return None;
            };
        }
        let denies = self.source == Source::Predicate && self.words.iter().any(|word| word.is_a("negation"));
        wanted ^= denies ^ removes;
        Some(Fit { frame: self, cost, wanted })
    }

    /// The cost of the keys that are left out or said in other words, and whether they are said and not their opposites.
    fn keys_in(&self, said: &[Word]) -> Option<(Cost, bool)> {
        let mut cost = 0;
        let mut wanted = true;
        let mut found = Vec::new();
        for (at, key) in self.keys.iter().enumerate() {
            // In "repair the hole" the verb decides.
            let akin = said.iter().find_map(|word| Some((key.agreement(word)?, word.stem == key.stem)));
            match akin {
                Some((true, is_same)) => cost += Cost::from(!is_same),
                Some((false, _)) if self.source == Source::Predicate => {
                    cost += 1;
                    wanted = !wanted;
                }
                None if self.is_optional(at, key) => cost += Cost::from(!key.is_a("light")),
                _ => return None,
            }
            found.extend(akin.map(|_| at));
        }
        let is_telling = |at: &usize| !self.is_optional(*at, &self.keys[*at]);
        let is_noun = |at: &usize| !["light", "particle", "move"].iter().any(|it| self.keys[*at].is_a(it));
        let is_enough = found.len() == self.keys.len()
            || found.iter().any(is_telling)
            || self.source == Source::Comment && found.len() > 1
            || self.is_action && found.iter().any(is_noun) && self.keys[0].is_a("light");
        (is_enough && !found.is_empty()).then_some((cost, wanted))
    }

    /// Whether a key can be left out: the "lid" of `lid-open` and `open-lid`.
    fn is_optional(&self, at: usize, key: &Word) -> bool {
        if key.is("on off") {
            false
        } else if self.is_action || self.source == Source::Phrase {
            at > 0 && self.is_action || key.is_a("light")
        } else {
            let is_quality =
                key.is_a("sense") && !key.is_plural() || key.is_participle() || key.is_irregular_past();
            key.is_a("light") || self.source == Source::Comment || !is_quality && !key.is_a("particle")
        }
    }
}
